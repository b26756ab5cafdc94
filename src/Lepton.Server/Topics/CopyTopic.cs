using System.Text.Json.Nodes;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Orders, pins and drops copies of data sets for a team.</summary>
internal sealed class CopyTopic(
    Caller caller,
    RegionDirectory directory,
    MachineAsker asker,
    JobIntake intake,
    InputPinning inputs,
    DataSetTopic dataSets)
{
    public async Task<CopyChanged> ChangeAsync(CopyChange change, CancellationToken cancel)
    {
        var regions = directory.Regions.Select(one => one.Region).ToList();
        if (!regions.Exists(one => one.Value == change.Region))
        {
            throw Refusal($"There is no region {change.Region}.", $"Use one of: {string.Join(", ", regions)}.");
        }

        var (to, team) = (new RegionId(change.Region), TeamChoice.Of(caller, change.Team));
        if (ObjectUri.Parse(change.Uri) is not { Kind: not StoreKind.Hub } uri)
        {
            throw Refusal($"{change.Uri} is not in a store of a region.", "Name an s3://, az:// or https:// URI.");
        }

        switch (change.Action.ToLowerInvariant())
        {
            case "copy" or "pin":
                var order = await OrderOf(change, team, to, cancel);
                return new() { Job = (await asker.Ask<CopyOrdered>(Address.Of(to), order, cancel)).Job?.ToString() };
            case "unpin" or "drop":
                var drops = change.Action.Equals("drop", StringComparison.OrdinalIgnoreCase);
                var known = drops ? (await dataSets.ListAsync(null, cancel)).Items : [];
                var keys = known.Where(set => set.Uri == $"{uri}" && set.Team == team.Value).Select(set => set.Id);
                var release = new ReleaseCopy(team, $"{uri}", drops) { Keys = [.. keys] };
                await asker.Ask<Ack>(Address.Of(to), release, cancel);
                return new();
            default:
                throw Refusal($"{change.Action} is not an action.", "Use Copy, Pin, Unpin or Drop.");
        }
    }

    /// <summary>The input is pinned like that of a job, so the same stores and teams apply.</summary>
    private async Task<OrderCopy> OrderOf(CopyChange change, TenantId team, RegionId to, CancellationToken cancel)
    {
        var text = new JsonObject
        {
            ["apiVersion"] = "lepton.dev/v1",
            ["kind"] = "Task",
            ["name"] = "copy",
            ["inputs"] = new JsonObject { ["data"] = change.Uri },
            ["run"] = new JsonObject { ["command"] = new JsonArray("true") },
        };
        var queue = change.Queue ?? QueueSettings.DefaultName;
        caller.RequireQueue(queue);
        var job = new Submission(intake.Read(text.ToJsonString(), caller with { Team = team }).Spec, null, to);
        var reader = (await inputs.Pin(job, to, cancel)).Spec.Groups[0].Template;
        if (reader.Inputs[0].Region == to) throw Refusal($"{change.Uri} lies in {to}.", "Name another region.");
        if (!CachedInput.IsKept(reader.Inputs[0]))
        {
            throw Refusal($"{change.Uri} has less than 16 MiB.", "Tasks fetch such inputs without a copy.");
        }

        var pins = change.Action.Equals("pin", StringComparison.OrdinalIgnoreCase);
        return new(team, queue, reader) { User = caller.Name, Pins = pins };
    }

    private static LeptonException Refusal(string why, string hint) =>
        LeptonException.Of(ProblemCodes.BadParameter, why, hint);
}
