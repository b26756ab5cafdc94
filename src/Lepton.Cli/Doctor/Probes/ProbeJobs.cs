using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Cli.Doctor.Probes;

/// <summary>Runs the job of a probe on given nodes, and leaves none behind.</summary>
internal sealed class ProbeJobs(CommandContext context, ProbePlan plan)
{
    private static readonly TimeSpan s_every = TimeSpan.FromMilliseconds(250), s_toCancel = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_toSettle = TimeSpan.FromSeconds(10);

    private readonly ILepton _lepton = context.Lepton;

    /// <summary>The spec of a small task that may run on these nodes only. They are of one region.</summary>
    public JsonObject Spec(string name, string script, params NodeDetail[] nodes)
    {
        var names = string.Join(',', nodes.Select(node => node.Id.Split('/')[^1]));
        var only = new JsonObject { ["attribute"] = "node", ["operator"] = "in", ["value"] = names };
        var placement = new JsonObject
        {
            ["regions"] = new JsonArray(JsonValue.Create(nodes[0].Region)),
            ["constraints"] = new JsonArray(only),
        };
        JsonNode[] tolerations =
        [
            .. nodes.SelectMany(node => node.Taints).Select(taint => taint.Split('=', ':')[0]).Distinct()
                .Select(key => new JsonObject { ["key"] = key, ["operator"] = "Exists" }),
        ];
        if (tolerations.Length > 0) placement["tolerations"] = new JsonArray(tolerations);
        var spec = new JsonObject
        {
            ["apiVersion"] = "lepton.dev/v1",
            ["kind"] = "Task",
            ["name"] = $"doctor-{name}",

            // The lowest priority preempts nobody's work in its queue.
            ["priority"] = 0,

            // A probe reports what has failed, so it must continue after that.
            ["run"] = new JsonObject { ["script"] = $"#!/bin/sh\n{script}" },
            ["resources"] = new JsonObject { ["cpus"] = "500m", ["memory"] = "128MiB" },
            ["placement"] = placement,
            ["retry"] = new JsonObject { ["max"] = 0 },
            ["timeLimit"] = string.Create(CultureInfo.InvariantCulture, $"{Math.Ceiling(plan.Wait.TotalSeconds)}s"),
        };
        if (plan.Queue is { } queue) spec["queue"] = queue;
        if (nodes.Any(node => node.Spot == true)) spec["spot"] = "allow";
        return spec;
    }

    public async Task<ProbeResult> Run(JsonObject spec)
    {
        SubmitAccepted? job = null;
        ProbeResult? result = null;
        try
        {
            job = await _lepton.SubmitAsync(spec.ToJsonString(), new SubmitOptions(), context.Cancel);
            var began = context.Time.GetTimestamp();
            while ((result = await Look(job, isLate: context.Time.GetElapsedTime(began) > plan.Wait)) is null)
            {
                await Task.Delay(s_every, context.Time, context.Cancel);
            }

            return result with { Hint = $"See `lepton logs {job.Job}`." };
        }
        catch (LeptonException refused) when (refused.Problem.Status != 401)
        {
            // The advice for a job that never fits is to change its spec, which the operator did not write.
            var hint = refused.Code == ProblemCodes.NeverFits ? null : refused.Problem.Hint;
            return new(ProbeResult.Failed, refused.Message) { Hint = hint };
        }
        finally
        {
            if (job is not null && result?.End != ProbeResult.Completed) await Cancel(job.Job);
        }
    }

    /// <summary>Reads the devices of a node until they are as expected, for a few seconds at most.</summary>
    public async Task<List<DeviceDetail>> Devices(string node, Func<List<DeviceDetail>, bool> areExpected)
    {
        var filter = new DeviceFilter { Filter = $"node:{node}", Limit = ListLimits.Longest };
        for (var began = context.Time.GetTimestamp(); ; await Task.Delay(s_every, context.Time, context.Cancel))
        {
            var page = await _lepton.ListDevicesAsync(filter, context.Cancel);
            var devices = page.Items.Where(item => item.Node == node).Select(item => item.Device).ToList();
            if (areExpected(devices) || context.Time.GetElapsedTime(began) > s_toSettle) return devices;
        }
    }

    /// <summary>The first failed attempt decides, as a node's fault would be retried for ever. Null: not yet.</summary>
    private async Task<ProbeResult?> Look(SubmitAccepted accepted, bool isLate)
    {
        var job = await _lepton.GetJobAsync(accepted.Job, context.Cancel);
        var tasks = await Task.WhenAll(
            Enumerable.Range(0, accepted.Tasks).Select(i => _lepton.GetTaskAsync($"{job.Id}/{i}", context.Cancel)));
        if (TaskStates.HasSucceeded(job.State)) return new(ProbeResult.Completed, "", await Logs(tasks));
        var attempts = tasks.SelectMany(task => task.Attempts).ToList();
        if (attempts.Find(HasFailed) is { End: { } end } failed) return new(end, failed.Message ?? end);
        if (TaskStates.IsOver(job.State)) return new(ProbeResult.Failed, job.Message ?? tasks[0].Message ?? job.State);
        if (!isLate) return null;
        if (attempts.FindLast(attempt => attempt.End == "NotStarted") is { Message: { } why })
        {
            return new(ProbeResult.Failed, why);
        }

        if (tasks[0].State != "Pending") return new(ProbeResult.Failed, "the job has not ended within --wait");
        var waits = await _lepton.ExplainAsync(tasks[0].Id, context.Cancel);
        return new(ProbeResult.Waiting, $"the job has not started: {waits.Evidence}");
    }

    private static bool HasFailed(TaskAttempt attempt) =>
        attempt.End is not (null or ProbeResult.Completed or "SetUp" or "NotStarted" or "Preempted" or "Migrated");

    private async Task<string> Logs(TaskDetail[] tasks)
    {
        var log = new StringBuilder();
        foreach (var task in tasks)
        {
            await foreach (var page in _lepton.Follow(task.Id, new LogRead(), context.Time, context.Cancel))
            {
                log.Append(Encoding.UTF8.GetString(page.Bytes.Span));
            }
        }

        return log.ToString();
    }

    private async Task Cancel(string job)
    {
        using var limit = new CancellationTokenSource(s_toCancel, context.Time);
        try
        {
            if (TaskStates.IsOver((await _lepton.GetJobAsync(job, limit.Token)).State)) return;
            await _lepton.CancelJobAsync(job, new CancelOptions("lepton doctor has ended", Force: true), limit.Token);
        }
        catch (Exception failure) when (failure is LeptonException or OperationCanceledException)
        {
            context.Print.Warn($"{job} may still be active. Use `lepton cancel {job}`.");
        }
    }
}
