using Lepton.Client.Wire;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Finds the key of a grain from a name, or from the start of an id.</summary>
internal sealed class GrainNames(
    IdResolver ids, JobFinder jobs, ScheduleFinder schedules, NodeListTopic nodes, ServiceTopic services)
{
    public async Task<string> KeyOf(ActorKind kind, string typed, CancellationToken cancel) => kind switch
    {
        _ when BuddyRoutes.IsStandIn(typed) => typed,
        ActorKind.Job => $"{await ids.Job(typed, cancel)}",
        ActorKind.Task when await jobs.Resolve(typed, cancel) is var (job, index) => $"{new TaskId(job, index ?? 0)}",
        ActorKind.Schedule when !typed.Contains('.', StringComparison.Ordinal) => await Schedule(typed, cancel),
        _ when typed.Contains('/', StringComparison.Ordinal) => typed,
        ActorKind.Service => One("service", typed, (await services.ListServicesAsync(null, cancel)).Items
            .Where(service => service.Name == typed).Select(service => $"{service.Team}/{service.Name}")),
        ActorKind.Node => One("node", typed, await Nodes(typed, cancel)),
        _ => typed,
    };

    private async Task<string> Schedule(string name, CancellationToken cancel) =>
        (await schedules.List(null, cancel)).Named(name)?.ToString() ?? throw LeptonException.Of(
            ProblemCodes.NotFound, $"There is no schedule '{name}'.", "List them with `lepton schedules`.");

    private async Task<IEnumerable<string>> Nodes(string name, CancellationToken cancel) =>
        name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_' or '.')
            ? (await nodes.ListNodesAsync(new() { Filter = $"name:{name}" }, cancel)).Items.Select(node => node.Id)
            : [];

    private static string One(string kind, string name, IEnumerable<string> keys) => keys.ToList() switch
    {
        [var only] => only,
        [] => throw LeptonException.Of(
            ProblemCodes.NotFound, $"No {kind} has the name '{name}'.", $"List the {kind}s with `lepton {kind}s`."),
        var several => throw LeptonException.Of(
            ProblemCodes.AmbiguousId,
            $"Several {kind}s have the name '{name}'.",
            $"Use one of: {string.Join(", ", several)}."),
    };
}
