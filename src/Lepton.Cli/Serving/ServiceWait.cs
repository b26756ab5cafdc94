using Lepton.Cli.Output;
using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Cli.Serving;

/// <summary>Reports a change of a service, and waits for it to take effect if that is asked.</summary>
internal static class ServiceWait
{
    /// <summary>A wait gives a revision up after this many replicas have failed in one region.</summary>
    private const int Failures = 3;

    private static readonly TimeSpan s_lookEvery = TimeSpan.FromMilliseconds(250);

    public static async Task<int> Report(CommandContext context, ServiceDetail changed, bool waits)
    {
        foreach (var note in changed.Notes ?? [])
        {
            if (context.Remarks.Add(note)) context.Print.Note($"{changed.Name}: {note}");
        }

        var (service, failure) = waits ? await Until(context, changed) : (changed, null);
        context.Print.Data(service, LeptonJson.Default.ServiceDetail, s => [s.Name], s =>
        {
            context.Print.Line(s.State == ServiceStates.Removed ? $"service {s.Name} removed" : ServiceView.Summary(s));
            if (s.State != ServiceStates.Removed) ServiceView.Addresses(context.Print, s);
            ServiceView.Canary(context.Print, s);
        });
        foreach (var region in service.Regions.Where(region => region.State == ServiceStates.Unreachable))
        {
            context.Print.Warn($"{region.Region} does not answer, and follows when it does");
        }

        if (failure is null) return ExitCodes.Done;
        context.Print.Warn(failure);
        return ExitCodes.TaskFailed;
    }

    private static async Task<(ServiceDetail Service, string? Failure)> Until(
        CommandContext context, ServiceDetail changed)
    {
        var (failed, said) = (new HashSet<(string Region, string Job)>(), new HashSet<string>());
        while (true)
        {
            ServiceDetail service;
            try
            {
                service = await context.Lepton.GetServiceAsync(changed.Name, changed.Team, context.Cancel);
            }
            catch (LeptonException gone) when (gone.Code == ProblemCodes.NotFound && changed.Revision is null)
            {
                return (changed, null);
            }

            if (service.Revision != changed.Revision) return (service, Superseded(service, changed.Revision));
            if (IsDone(service)) return (service, null);
            foreach (var region in service.Regions)
            {
                if (region is { State: ServiceStates.Failing, LastFailure: { } last })
                {
                    if (failed.Add((region.Region, last.Job))) context.Print.Note($"{region.Region}: {last.Message}");
                    if (failed.Count(one => one.Region == region.Region) < Failures) continue;
                    return (service, $"replicas keep failing in {region.Region}; see: lepton logs {last.Job}");
                }

                var line = $"{region.Region}: {region.Waits}";
                if (region.Waits is not null && said.Add(line)) context.Print.Note(line);
            }

            await Task.Delay(s_lookEvery, context.Time, context.Cancel);
        }
    }

    /// <summary>A canary that a person must promote has taken effect when it serves.</summary>
    private static bool IsDone(ServiceDetail service) => service.State switch
    {
        ServiceStates.Canary => service.Canary is { PromoteAfterSeconds: null },
        ServiceStates.Stopped => service.Regions.All(region => region.Replicas is null or []),
        var state => state is ServiceStates.Ready or ServiceStates.Idle,
    };

    private static string Superseded(ServiceDetail service, int? awaited) =>
        service.Revisions?.FirstOrDefault(revision => revision.Number == awaited)?.Failure is { } why
            ? $"revision {awaited} was rolled back: {why}"
            : $"{service.ChangedBy} has changed the service meanwhile";
}
