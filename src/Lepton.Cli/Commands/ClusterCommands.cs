using System.CommandLine;
using Lepton.Cli.Output;
using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Cli.Commands;

/// <summary><c>lepton clusters</c> and <c>lepton cluster</c>: the Kubernetes clusters of the regions.</summary>
internal static class ClusterCommands
{
    public static Command List(Runner runner)
    {
        var command = new Command("clusters", "List the Kubernetes clusters that have joined.");
        runner.Bind(command, async (_, context) =>
        {
            var regions = (await context.Lepton.ListRegionsAsync(context.Cancel)).Items;
            ClusterDetail[] clusters = [.. regions.SelectMany(region => region.Clusters ?? [])];
            context.Print.Data(
                clusters,
                CliJson.Default.ClusterDetailArray,
                all => all.Select(cluster => cluster.Name),
                all => context.Print.Table(GridOf(all)));
            foreach (var cluster in clusters.Where(cluster => cluster.Message is not null))
            {
                context.Print.Note($"{cluster.Name}: {cluster.Message}");
            }

            foreach (var region in regions.Where(region => region.State == RegionDetail.Unreachable))
            {
                context.Print.Warn($"{region.Region} is missing");
            }

            return ExitCodes.Done;
        });
        return command;
    }

    public static Command Create(Runner runner) =>
        new("cluster", "Let a Kubernetes cluster join the region of the server, or remove it.")
        {
            Invite(runner),
            Remove(runner),
        };

    private static Command Invite(Runner runner)
    {
        var (name, life) = (Name(), MachineCommands.Life());
        var command = new Command("invite", "Print the invitation for the bridge of one cluster.") { name, life };
        runner.Bind(command, async (parsed, context) =>
        {
            var request = new InvitationRequest("bridge", null, parsed.GetRequiredValue(name), parsed.GetValue(life));
            var made = await context.Lepton.InviteAsync(request, context.Cancel);
            context.Print.Data(
                made, LeptonJson.Default.InvitationDetail, i => [i.Invitation], i => context.Print.Line(i.Invitation));
            context.Print.Note(
                $"Give it to the Helm chart. Valid for one bridge, until {made.Until.ToLocalTime():HH:mm}. "
                + $"Whoever has it can add nodes named {made.Name}--*.");
            return ExitCodes.Done;
        });
        return command;
    }

    private static Command Remove(Runner runner)
    {
        var name = Name();
        var command = new Command(
            "remove",
            "Revoke the certificates of a cluster's bridge and nodes: their tasks continue elsewhere.") { name };
        runner.Bind(command, async (parsed, context) =>
        {
            var removed = await context.Lepton.RemoveClusterAsync(parsed.GetRequiredValue(name), context.Cancel);
            context.Print.Data(
                removed,
                LeptonJson.Default.ClusterRemoved,
                r => [r.Name],
                r => context.Print.Line($"{r.Name} removed"));
            return ExitCodes.Done;
        });
        return command;
    }

    private static Argument<string> Name() =>
        new("name") { Description = "The cluster. Its nodes are named NAME--NODE.", HelpName = "NAME" };

    private static Grid GridOf(ClusterDetail[] clusters)
    {
        var grid = new Grid("CLUSTER", "REGION", "STATE", "NODES", "NO AGENT", "SEEN", "BRIDGE");
        foreach (var c in clusters)
        {
            var seen = c.AgeSeconds is { } age ? $"{Words.Span(TimeSpan.FromSeconds(age))} ago" : null;
            var version = c.BridgeVersion?.Split('+')[0];
            grid.Add(c.Name, c.Region, c.State, $"{c.Nodes}", $"{c.NodesWithoutAgent}", seen, version);
        }

        return grid;
    }
}
