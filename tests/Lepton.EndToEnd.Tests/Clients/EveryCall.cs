using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.EndToEnd.Tests.Clients;

/// <param name="IsRepeatable">Both clients ask about one scene. Otherwise each changes a scene of its own.</param>
internal sealed record Call(string Method, bool IsRepeatable, Func<ILepton, Scene, Task<object>> Make);

/// <summary>A call of each method of <see cref="ILepton"/>, in an order in which each finds what it needs.</summary>
internal static class EveryCall
{
    public const string Region = "us-east", Node = $"{Region}/n01";

    private static readonly DateTimeOffset s_since = DateTimeOffset.UtcNow.AddHours(-1);
    private static readonly FleetSettingsRequest s_settings =
        new() { File = "queues: [{name: default}]", Merge = true };

    public static Call[] All { get; } =
    [
        Repeatable(async (l, _) => await l.GetVersionAsync()),
        Repeatable(async (l, _) => await l.GetSchemaAsync("Task")),
        Repeatable(async (l, _) => await l.WhoAmIAsync()),
        Repeatable(async (l, s) => await l.ValidateAsync(s.JobSpec)),
        Repeatable(async (l, s) => await l.DryRunAsync(s.JobSpec)),
        Repeatable(async (l, s) => await l.GetJobAsync(s.Ended)),
        Repeatable(async (l, s) => await l.WaitForEndsAsync(s.Ended, new() { Inline = ["model"] })),
        Repeatable(async (l, s) => await l.GetGoodputAsync(s.Ended)),
        Repeatable(async (l, s) => await l.GetProgressAsync(s.Waiting)),
        Repeatable(async (l, s) => await l.ReadMapAsync(s.Map, new())),
        Repeatable(async (l, s) => await l.OpenMapRangeAsync(s.Map, 0)),
        Repeatable(async (l, s) => await l.WatchJobsAsync(new() { Job = s.Ended }).FirstAsync()),
        Repeatable(async (l, s) => await l.ReadJobEventsAsync(new() { Job = s.Ended })),
        Repeatable(async (l, s) => await l.ListJobsAsync(new() { Filter = $"name={s.Name}-ended" })),
        Repeatable(async (l, s) => await l.GetTaskAsync(s.Task)),
        Repeatable(async (l, s) => await l.ListTasksAsync(new() { Job = s.Waiting })),
        Repeatable(async (l, s) => await l.GetMetricsAsync(s.Task, new())),
        Repeatable(async (l, s) => await l.CompareAsync(new() { Job = s.Ended })),
        Repeatable(async (l, s) => await l.ExplainAsync($"{s.Waiting}/0")),
        Repeatable(async (l, s) => await l.ReadLogAsync(s.Task, new LogRead())),
        Repeatable(async (l, s) => await l.OpenOutputAsync(s.Task, "model", offset: 1)),
        Repeatable(async (l, s) => await l.ListCheckpointsAsync(s.Task)),
        Repeatable(async (l, s) => await l.OpenCheckpointFileAsync(s.Task, await s.Checkpoint(l), "step")),
        Repeatable(async (l, _) => await l.ListRegionsAsync()),
        Repeatable(async (l, _) => await l.GetRegionAsync(Region)),
        Repeatable(async (l, _) => await l.ListNodesAsync(new())),
        Repeatable(async (l, _) => await l.ListDevicesAsync(new())),
        Repeatable(async (l, _) => (await l.WatchAsync(new()).FirstAsync()).Kind),
        Repeatable(async (l, _) => await l.ListEventsAsync(new())),
        Repeatable(async (l, _) => await l.GetCostAsync(new() { From = s_since })),
        Repeatable(async (l, _) => await l.GetFeedbackAsync(s_since)),
        Repeatable(async (l, _) => await l.GetTimelineAsync(s_since)),
        Repeatable(async (l, _) => await l.ListDataSetsAsync()),
        Repeatable(async (l, _) => await l.GetStorageAsync()),
        Repeatable(async (l, _) => await l.ListSilosAsync()),
        Repeatable(async (l, _) => await l.ListQueuesAsync()),
        Repeatable(async (l, _) => await l.ListPoolsAsync()),
        Repeatable(async (l, _) => await l.ListHoldingsAsync()),
        Repeatable(async (l, s) => await l.GetGrainAsync("Job", s.Ended)),
        Repeatable(async (l, _) => await l.InspectGrainAsync("Node", Node, new())),
        Repeatable(async (l, _) => await l.GetRebalancingAsync()),
        Repeatable(async (l, _) => await l.ListPlansAsync()),
        Repeatable(async (l, _) => await l.GetPlanAsync()),
        Repeatable(async (l, _) => await l.GetPlanInputsAsync()),
        Repeatable(async (l, _) => await l.ListAuditAsync(new() { Call = "SubmitTask" })),
        Repeatable(async (l, _) => await l.GetFleetSettingsAsync()),
        Repeatable(async (l, _) => await l.GetRegionSettingsAsync(Region)),
        Repeatable(async (l, _) => await l.DiffFleetSettingsAsync(s_settings)),
        Repeatable(async (l, _) => await l.ApplySettingsAsync($"region: {Region}", dryRun: true)),
        Repeatable(async (l, _) => await l.EvacuateRegionAsync(Region, dryRun: true)),
        Repeatable(async (l, _) => await l.ResumeRegionAsync(Region, dryRun: true)),
        Once(async (l, s) => await l.SubmitAsync(s.JobSpec, new($"{Region}/{s.Name}"))),
        Once(async (l, _) => await l.UploadAsync(new MemoryStream("data"u8.ToArray()))),
        Once(async (l, s) => await l.RetryJobAsync(s.Ended, new())),
        Once(async (l, s) => await l.UpdateJobAsync(s.Waiting, new() { TimeLimit = TimeSpan.FromHours(1) })),
        Once(async (l, s) => await l.HoldJobAsync(s.Waiting, "ünïcode & more")),
        Once(async (l, s) => await l.ReleaseJobAsync(s.Waiting)),
        Once(async (l, s) => await l.KeepJobAsync(s.Ended)),
        Once(async (l, s) => await l.MoveTaskAsync($"{s.Waiting}/0", new("eu-west"))),
        Once(async (l, s) => await l.CancelTaskAsync($"{s.Waiting}/1", new())),
        Once(async (l, s) => await l.CancelJobAsync(s.Waiting, new("enough"))),
        Once(async (l, s) => await l.DeleteJobsAsync(new() { Ids = [s.Map] })),
        Once(async (l, s) => await l.SetSecretAsync(new() { Name = s.Name, Value = "hidden" })),
        Repeatable(async (l, _) => await l.ListSecretsAsync()),
        Once(async (l, s) => await l.RemoveSecretAsync(s.Name)),
        Once(async (l, s) => await l.ApplyServiceAsync(s.ServiceSpec)),
        Repeatable(async (l, _) => await l.ListServicesAsync()),
        Repeatable(async (l, s) => await l.GetServiceAsync(s.Name)),
        Once(async (l, s) => await l.ScaleServiceAsync(s.Name, new() { Max = 2 })),
        Once(async (l, s) => await l.RestartServiceAsync(s.Name)),
        Once(async (l, s) => await l.PromoteServiceAsync(s.Name)),
        Once(async (l, s) => await l.RollBackServiceAsync(s.Name, 1)),
        Once(async (l, s) => await l.StopServiceAsync(s.Name)),
        Once(async (l, s) => await l.StartServiceAsync(s.Name)),
        Once(async (l, s) => await l.RemoveServiceAsync(s.Name)),
        Once(async (l, s) => await l.ApplyScheduleAsync(s.ScheduleSpec)),
        Repeatable(async (l, _) => await l.ListSchedulesAsync()),
        Repeatable(async (l, s) => await l.GetScheduleAsync(s.Name)),
        Once(async (l, s) => await l.PauseScheduleAsync(s.Name)),
        Once(async (l, s) => await l.ResumeScheduleAsync(s.Name)),
        Once(async (l, s) => await l.RunScheduleAsync(s.Name)),
        Once(async (l, s) => await l.RemoveScheduleAsync(s.Name)),
        Once(async (l, s) => await l.CreateKeyAsync(s.NewKey)),
        Repeatable(async (l, _) => await l.ListKeysAsync()),
        Once(async (l, s) => await l.RevokeKeyAsync(s.Name)),
        Repeatable(async (l, _) => await l.SignOutAsync()),
        Repeatable(async (l, _) => await l.SetQueueStateAsync("default", QueueAction.Open)),
        Repeatable(async (l, _) => await l.ApplyFleetSettingsAsync(s_settings)),
        Repeatable(async (l, _) =>
            await l.ChangeCopyAsync(new() { Action = "Copy", Uri = "s3://none/data", Region = Region })),
        Repeatable(async (l, _) => await l.RebalanceAsync(apply: false)),
        Repeatable(async (l, _) => await l.DecidePlanAsync("999", PlanAction.Reject)),
        Repeatable(async (l, _) => await l.HoldNodeAsync(Node, NodeAction.Cordon)),
        Repeatable(async (l, _) => await l.ScheduleDrainAsync(Node, s_since.AddDays(3))),
        Repeatable(async (l, _) => await l.DrainNodeAsync(Node, TimeSpan.FromHours(1))),
        Repeatable(async (l, _) => await l.RepairNodeAsync($"{Region}/none")),
        Repeatable(async (l, _) => await l.GetRepairAsync(Node)),
        Repeatable(async (l, _) => await l.InviteAsync(new())),
        Repeatable(async (l, _) => await l.RemoveNodeAsync($"{Region}/none")),
        Repeatable(async (l, _) => await l.ForceRemoveNodeAsync($"{Region}/none")),
        Repeatable(async (l, _) => await l.RemoveClusterAsync("none")),
        Repeatable(async (l, _) => await l.RemoveRegionAsync("none")),
        Repeatable(async (l, _) => await l.ForceRemoveRegionAsync("none")),
        Repeatable(async (l, _) => await l.TakeOverRegionAsync("none")),
    ];

    private static Call Repeatable(
        Func<ILepton, Scene, Task<object>> make, [CallerArgumentExpression(nameof(make))] string code = "") =>
        Once(make, code) with { IsRepeatable = true };

    private static Call Once(
        Func<ILepton, Scene, Task<object>> make, [CallerArgumentExpression(nameof(make))] string code = "") =>
        new(Regex.Match(code, @"await l\.(\w+)").Groups[1].Value, false, make);
}
