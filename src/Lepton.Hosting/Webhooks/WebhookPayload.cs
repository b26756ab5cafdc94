using System.Text.Json.Nodes;
using Lepton.Model;

namespace Lepton.Hosting.Webhooks;

/// <summary>One message to one webhook.</summary>
/// <param name="Subject">Names the job or the service in the log.</param>
/// <param name="At">When the event happened.</param>
internal sealed record WebhookPayload(
    string Webhook, TenantId Team, string Subject, string Id, DateTimeOffset At, string Body)
{
    public static WebhookPayload Of(CallWebhook order, JobRow job) => new(
        order.Name,
        job.Spec.Tenant,
        $"job {job.Job}",
        $"{job.Job}/{order.Name}{(order.At is { } heard ? $"_stalled_{heard.ToUnixTimeMilliseconds()}" : "")}",
        order.At ?? job.EndedAt!.Value,
        order.Stall is { } stall ? BodyOf(job, stall, order.At) : BodyOf(job));

    public static WebhookPayload Of(CallServiceWebhook order) => new(
        order.Name,
        order.Service.Team,
        $"service {order.Service}",
        $"{order.Region}/{order.Service}/{order.Name}_{order.Type}_{order.At.ToUnixTimeMilliseconds()}",
        order.At,
        new JsonObject
        {
            ["type"] = $"service.{order.Type}",
            ["timestamp"] = order.At,
            ["text"] = order.Text,
            ["data"] = new JsonObject
            {
                ["name"] = order.Service.Name,
                ["team"] = order.Service.Team.Value,
                ["region"] = order.Region.Value,
                ["revision"] = order.Revision,
                ["message"] = order.Cause,
            },
        }.ToJsonString());

    public static WebhookPayload Of(CallWarningWebhook order) => new(
        order.Name,
        order.Team,
        $"{order.Type.Split('.')[0]} {order.Subject}",
        $"{order.Team}/{Uri.EscapeDataString(order.Subject)}/{order.Name}_{order.Type}_{order.At.ToUnixTimeSeconds()}",
        order.At,
        new JsonObject
        {
            ["type"] = order.Type,
            ["timestamp"] = order.At,
            ["text"] = order.Text,
            ["data"] = new JsonObject { ["name"] = order.Subject, ["team"] = order.Team.Value },
        }.ToJsonString());

    /// <summary><c>text</c> is what chat services show, so it holds nothing that a task has printed.</summary>
    private static string BodyOf(JobRow job) => new JsonObject
    {
        ["type"] = "job.ended",
        ["timestamp"] = job.EndedAt,
        ["text"] = $"Job {job.Spec.Name} ({job.Job}) ended as {job.Phase}: "
            + $"{job.Succeeded} of {Counted.Of(job.Spec.TaskCount, "task")} succeeded.",
        ["data"] = new JsonObject
        {
            ["job"] = job.Job.ToString(),
            ["name"] = job.Spec.Name,
            ["team"] = job.Spec.Tenant.Value,
            ["state"] = job.Phase.ToString(),
            ["message"] = job.Message,
            ["tasks"] = job.Spec.TaskCount,
            ["succeeded"] = job.Succeeded,
            ["failed"] = job.Failed,
            ["cancelled"] = job.CancelledCount,
            ["submittedAt"] = job.SubmittedAt,
        },
    }.ToJsonString();

    private static string BodyOf(JobRow job, TaskStalled stall, DateTimeOffset? at) => new JsonObject
    {
        ["type"] = "job.stalled",
        ["timestamp"] = at,
        ["text"] = $"Job {job.Spec.Name} ({job.Job}) is stalled: "
            + $"task {stall.Attempt.Task.Index} has made no progress since {stall.Since:u}.",
        ["data"] = new JsonObject
        {
            ["job"] = job.Job.ToString(),
            ["name"] = job.Spec.Name,
            ["team"] = job.Spec.Tenant.Value,
            ["state"] = nameof(JobPhase.Active),
            ["task"] = stall.Attempt.Task.ToString(),
            ["attempt"] = stall.Attempt.Number,
            ["stalledSince"] = stall.Since,
        },
    }.ToJsonString();
}
