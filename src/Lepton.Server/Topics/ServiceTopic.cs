using System.Collections.Immutable;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;
using Lepton.Server.Services;

namespace Lepton.Server;

/// <summary>Creates, shows, changes and removes services. Any region takes a change, and tells the others.</summary>
internal sealed class ServiceTopic(
    Caller caller,
    RegionDirectory directory,
    TimeProvider time,
    MachineAsker asker,
    OwnGrains own,
    JobIntake intake,
    SubmitChecks checks,
    ServiceRegions regions,
    ServiceMap map)
{
    private const int MostOfTeam = 200;
    private const int Tries = 5;

    /// <summary>A list takes a region for unreachable when it has been silent for this long.</summary>
    private static readonly TimeSpan s_silence = TimeSpan.FromSeconds(10);

    public async Task<ServiceDetail> ApplyServiceAsync(string specJson, CancellationToken cancel)
    {
        var (spec, notes) = intake.Read(specJson, caller);
        if (spec.Service is null)
        {
            throw LeptonException.Of(
                ProblemCodes.InvalidSpec, $"kind is {spec.Kind}, not Service.", "Submit a job to POST /api/v1/tasks.");
        }

        var submission = new Submission(spec, notes, directory.Self)
        {
            Text = specJson,
            KeptRevisions = async () =>
                Newest(await AskAll(new(spec.Tenant, spec.Name), cancel))?.Revisions.Select(one => one.Spec) ?? [],
        };
        await checks.Run(submission, cancel);
        (spec, notes) = (submission.Spec, submission.Notes);
        var (id, rules, group) = (new ServiceId(spec.Tenant, spec.Name), spec.Service!, spec.Groups[0]);
        // Replicas in all regions fetch the files from where they were sent.
        var files = group.Template.Files is { } sent ? sent with { Region = sent.Region ?? directory.Self } : null;
        var replica = spec with
        {
            Service = null,
            RevisionText = null,
            Source = spec.RevisionText!,
            Groups = [group with { Template = group.Template with { Files = files } }],
        };
        var changed = await Change(id, mayCreate: true, Applied, cancel);
        return changed with { Notes = [.. notes ?? [], .. changed.Notes!] };

        async Task<(ServiceDefinition?, string)> Applied(ServiceDefinition next)
        {
            if (next.Revisions.IsEmpty) await RequireRoom(id);
            var known = next.Regions.RemoveRange(next.Unchecked.OrEmpty());
            var (chosen, away) = await regions.For(rules.AsChecked(replica), known, cancel);
            next = next with { Unchecked = away, Fleet = [.. directory.RegionIds()] };
            return ServiceChanges.Apply(next, replica, rules, chosen);
        }
    }

    public async Task<Page<ServiceDetail>> ListServicesAsync(string? team, CancellationToken cancel)
    {
        var only = team is null && caller.IsOperator ? (TenantId?)null : TeamChoice.Of(caller, team);
        var asked = (await Known()).Where(id => only is null || id.Team == only).Select(
            id => asker.Find<ServiceDescription>(id.In(directory.Self), new DescribeService(), cancel));
        ImmutableArray<ServiceDetail> items =
        [
            .. from told in await Task.WhenAll(asked)
               where told is { Definition.IsRemoved: false }
               select map.Of(told.Definition!, Hearsay(told), isWhole: false),
        ];
        return new Page<ServiceDetail> { Items = items, Total = items.Length, Truncated = false };
    }

    public async Task<ServiceDetail> GetServiceAsync(string name, string? team, CancellationToken cancel)
    {
        var id = IdOf(name, team);
        var words = await AskAll(id, cancel);
        // A removed service is shown until its last replica has ended.
        return Newest(words) is { } service && (!service.IsRemoved || words.Any(w => w.Whole?.Replicas.Length > 0))
            ? map.Of(service, words, isWhole: true)
            : throw Unknown(id);
    }

    public Task<ServiceDetail> ScaleServiceAsync(
        string name, ServiceScale scale, string? team, CancellationToken cancel) =>
        Change(IdOf(name, team), next => ServiceChanges.Scale(next, scale), cancel);

    public Task<ServiceDetail> PromoteServiceAsync(string name, string? team, CancellationToken cancel) =>
        Change(IdOf(name, team), ServiceChanges.Promote, cancel);

    public Task<ServiceDetail> StopServiceAsync(string name, string? team, CancellationToken cancel) =>
        Change(IdOf(name, team), ServiceChanges.Stop, cancel);

    public Task<ServiceDetail> StartServiceAsync(string name, string? team, CancellationToken cancel) =>
        Change(IdOf(name, team), ServiceChanges.Start, cancel);

    public Task<ServiceDetail> RestartServiceAsync(string name, string? team, CancellationToken cancel) =>
        Change(IdOf(name, team), ServiceChanges.Restart, cancel);

    public Task<ServiceDetail> RollBackServiceAsync(
        string name, int? revision, string? team, CancellationToken cancel) =>
        Change(IdOf(name, team), next => ServiceChanges.RollBack(next, revision), cancel);

    public Task<ServiceDetail> RemoveServiceAsync(string name, string? team, CancellationToken cancel) =>
        Change(
            IdOf(name, team),
            mayCreate: false,
            next => Task.FromResult<(ServiceDefinition?, string)>(
                (next.Removed(), "its replicas end when they have drained")),
            cancel,
            needsSpec: !caller.IsOperator);

    private Task<ServiceDetail> Change(
        ServiceId id, Func<ServiceDefinition, (ServiceDefinition?, string)> change, CancellationToken cancel) =>
        Change(id, mayCreate: false, next => Task.FromResult(change(next)), cancel);

    /// <summary>
    /// Changes the newest definition that any region has, at the first region that may keep the result.
    /// </summary>
    /// <remarks>A restore can take the spec from all regions that may keep it. Operators can still remove it.</remarks>
    private async Task<ServiceDetail> Change(
        ServiceId id,
        bool mayCreate,
        Func<ServiceDefinition, Task<(ServiceDefinition? Next, string Note)>> change,
        CancellationToken cancel,
        bool needsSpec = true)
    {
        for (var attempt = 1; ; attempt++)
        {
            var words = await AskAll(id, cancel);
            var known = Newest(words) ?? new ServiceDefinition { Service = id, IsRemoved = true };
            if (known.IsRemoved && !mayCreate) throw Unknown(id);
            var running = known.IsRemoved ? null : known.Find(known.Current) ?? (needsSpec ? throw Away(known) : null);
            if (running is not null) caller.RequireQueue(running.Spec.Queue);
            var (next, note) = await change(known.Next(directory.Self, caller.Name, time.GetUtcNow()));
            if (next is null) return map.Of(known, words, isWhole: true) with { Notes = [note] };
            if (next.Find(next.Current) is { } current) caller.RequireQueue(current.Spec.Queue);
            var settled = words.Select(word => word.Status?.Settled).ToList();
            next = ServiceChanges.WithPredecessor(next, known, settled);
            (next, note) = ServiceChanges.WithCanary(next, note, settled);
            await regions.RequireSupport(known, next, cancel);
            var at = words.FirstOrDefault(word => word.Silence is null && next.Allows(word.Region)) ?? throw Away(next);
            try
            {
                await asker.Ask<Ack>(id.In(at.Region), new DefineService(next, at.Status?.Version ?? default), cancel);
                return map.Of(next, words, isWhole: true) with { Notes = [note] };
            }
            catch (LeptonException stale) when (stale.Code == ProblemCodes.Stale && attempt < Tries)
            {
                // Somebody else has changed it meanwhile, and this change is made on top of that.
            }
        }
    }

    private async Task<RegionWord[]> AskAll(ServiceId id, CancellationToken cancel)
    {
        var able = await regions.Able(cancel);
        return await Task.WhenAll(able.Union(directory.RegionIds()).Select(async region =>
        {
            if (!able.Contains(region)) return new RegionWord(region, null, null, "It does not answer.");
            try
            {
                var told = await asker.Find<ServiceDescription>(id.In(region), new DescribeService(), cancel);
                return new RegionWord(region, told?.Status, told, null);
            }
            catch (LeptonException silent) when (region != directory.Self)
            {
                return new RegionWord(region, null, null, silent.Message);
            }
        }));
    }

    /// <summary>Of equal versions, that of a region within the residency has the revisions.</summary>
    private static ServiceDefinition? Newest(RegionWord[] words) => words.Select(word => word.Whole?.Definition)
        .OfType<ServiceDefinition>()
        .OrderByDescending(service => service.Revisions.Length)
        .Aggregate((ServiceDefinition?)null, (best, next) => best is null || next.Version.IsNewerThan(best.Version)
            ? next
            : best);

    private List<RegionWord> Hearsay(ServiceDescription told) =>
    [
        new RegionWord(directory.Self, told.Status, null, null),
        .. told.Definition!.Regions.Where(region => region != directory.Self).Select(region =>
            told.Peers.FirstOrDefault(peer => peer.Status.Region == region && peer.Age < s_silence) is { } heard
                ? new RegionWord(region, heard.Status, null, null)
                : new RegionWord(region, null, null, $"It has not answered {directory.Self} lately.")),
        .. from peer in told.Peers
           where !told.Definition.Regions.Contains(peer.Status.Region) && peer.Age < 6 * s_silence
           select new RegionWord(peer.Status.Region, peer.Status, null, null),
    ];

    private async Task<IEnumerable<ServiceId>> Known() =>
        (await own.Read(grains => grains.GetGrain<IServiceListGrain>(0).List()))
            .Select(name => ServiceId.TryParse(name, out var id) ? id : default);

    private async Task RequireRoom(ServiceId id)
    {
        if ((await Known()).Count(other => other.Team == id.Team) < MostOfTeam) return;
        throw LeptonException.Of(
            ProblemCodes.Conflict, $"Team {id.Team} has {MostOfTeam} services, which is the limit.", "Remove one.");
    }

    private ServiceId IdOf(string name, string? team)
    {
        var id = new ServiceId(TeamChoice.Of(caller, team), name);
        var isName = name.Length is > 0 and < 64 && name.All(c => char.IsAsciiLetterOrDigit(c) || c == '-');
        return isName ? id : throw Unknown(id);
    }

    private static LeptonException Unknown(ServiceId id) => LeptonException.Of(
        ProblemCodes.NotFound, $"Team {id.Team} has no service '{id.Name}'.", "`lepton services` lists them.");

    private static LeptonException Away(ServiceDefinition service) => LeptonException.Of(
        ProblemCodes.RegionUnreachable,
        $"Service {service.Service} may be in {service.Residency}, and no such region answers.",
        "Try again when one is back.",
        retryAfter: TimeSpan.FromSeconds(2));
}
