using System.Collections.Immutable;
using Lepton.Cli.Output;
using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Cli.Doctor;

/// <summary>Whether the fleet answers and holds together, as the server and each region's own server tell it.</summary>
internal sealed class FleetChecks(ILepton lepton, Uri server, Func<Uri, ILepton> serverOf, TimeProvider time, string ownVersion)
{
    public const string StartFleet = "start a fleet here: lepton up.";

    private static readonly TimeSpan Skewed = TimeSpan.FromSeconds(2);

    /// <summary>A margin of the leases by default: beyond, a node may be given up while it still works.</summary>
    private static readonly TimeSpan BadlySkewed = TimeSpan.FromSeconds(5);

    /// <summary>How long a region's own server may take to say its version.</summary>
    private static readonly TimeSpan PeerLimit = TimeSpan.FromSeconds(3);

    private const string RepairStart = "It comes back by itself once it answers and a context opens on it.";

    private const int MostNodes = ListLimits.Longest;

    /// <summary>What to do when no server answers.</summary>
    public string HowToStart { get; init; } = StartFleet;

    public async Task<ImmutableArray<Finding>> All(CancellationToken cancel)
    {
        ServerVersion version;
        try
        {
            version = await lepton.GetVersionAsync(cancel);
        }
        catch (LeptonException e)
        {
            return [Finding.Fail("api", $"{server}: {e.Message}", e.Problem.Hint is { } hint ? $"{hint} Or {HowToStart}" : char.ToUpperInvariant(HowToStart[0]) + HowToStart[1..])];
        }

        var found = ImmutableArray.CreateBuilder<Finding>();
        found.Add(Api(version));
        try
        {
            var asked = time.GetUtcNow();
            var regions = (await lepton.ListRegionsAsync(cancel)).Items;
            var answered = time.GetUtcNow();
            var pools = (await lepton.ListPoolsAsync(null, cancel)).Items;
            foreach (var region in regions)
            {
                var hasPools = pools.Any(pool => pool.Region == region.Region);
                found.AddRange(await Region(region, hasPools, version, cancel));
                if (Skew(region, asked, answered) is { } skew) found.Add(skew);
            }

            found.AddRange(PoolChecks.All(pools));
            found.AddRange(CertificateChecks.All(regions, time.GetUtcNow()));
            found.AddRange(ClusterChecks.All(regions, bridge => Same(bridge, version.Version)));
            found.AddRange(BucketChecks.All(regions));
            if (regions.Length > 1) found.AddRange(await CacheChecks.All(lepton, cancel));
            found.AddRange(DatabaseChecks.All(regions));
            var (voters, elections) = await Coordinator(regions, cancel);
            found.AddRange(elections);
            found.AddRange(BuddyChecks.All(regions, await lepton.Holdings(cancel), voters));
            var queues = await lepton.ListQueuesAsync(null, cancel);
            var keys = (await UnattendedChecks.IfAllowed(() => lepton.ListKeysAsync(cancel)))?.Items ?? [];
            var week = new CostFilter { From = asked.AddDays(-7), Source = "ledger", Filter = "kind:work" };
            var used = (await UnattendedChecks.IfAllowed(() => lepton.GetCostAsync(week, cancel)))?.Items ?? [];
            var settings = await UnattendedChecks.IfAllowed(() => lepton.GetFleetSettingsAsync(null, cancel));
            found.AddRange(SettingsChecks.All(settings));
            found.AddRange(BuddyChecks.Settings(regions, queues.Items));
            found.AddRange(QueueChecks.All(queues.Items));
            found.AddRange(QueueChecks.LostShares(queues));
            found.AddRange(QueueChecks.Unlimited(queues.Items, keys, used.SelectMany(item => item.Key.Values)));
            found.AddRange(await UnattendedChecks.All(lepton, keys, cancel));
            found.AddRange(Nodes(await lepton.ListNodesAsync(new NodeFilter { Limit = MostNodes }, cancel), version));
        }
        catch (LeptonException e)
        {
            found.Add(Finding.Fail("api", $"{server}: {e.Message}", e.Problem.Hint ?? "The silo's log says more."));
        }

        return found.ToImmutable();
    }

    public Finding Api(ServerVersion version)
    {
        var said = $"{server} answers: region {version.Region}, version {version.Version}, {version.Runtime}";
        return Same(version.Version, ownVersion)
            ? Finding.Ok("api", said)
            : Finding.Warn("api", $"{said}; this program is {ownVersion}", "Use one version everywhere: upgrade the older one.");
    }

    /// <param name="regions">Regions with work.</param>
    /// <param name="voters">The same and witnesses.</param>
    /// <param name="able">The voters that can vote now; null: all.</param>
    public static Finding Voters(int regions, int voters, int? able = null) => (regions, voters) switch
    {
        (1, _) => Finding.Warn(
            "regions",
            "1 region: nothing takes over when it is lost",
            "Add regions; three of them keep a majority when one is lost."),
        (_, 2) => Finding.Warn(
            "regions",
            "2 regions and no witness: when one is lost the other is no majority, so there is no election and no "
            + "takeover",
            "Add a third region, or a witness (seatOnly in the fleet of the region files)."),
        _ when able <= (voters / 2) + 1 => Finding.Warn(
            "regions",
            able > voters / 2
                ? $"{able} of {voters} voters can vote now: no majority is left when one more is lost"
                : $"no majority of the {voters} voters is known to vote now, so there is no election and no takeover",
            "Bring the others back. A new or restored seat votes only after it has heard from half of all voters."),
        _ when voters > regions => Finding.Ok(
            "regions", $"{regions} regions and {voters - regions} witness: a majority is left when one is lost"),
        _ => Finding.Ok("regions", $"{regions} regions: a majority is left when one is lost"),
    };

    private async Task<(int Voters, List<Finding> Found)> Coordinator(
        ImmutableArray<RegionDetail> all, CancellationToken cancel)
    {
        var regions = all.Length;
        RebalancingDetail told;
        try
        {
            told = await lepton.GetRebalancingAsync(cancel);
        }
        catch (LeptonException unanswered)
        {
            return (regions,
            [
                Voters(regions, regions, able: 0),
                Finding.Warn("coordinator", $"Nobody knows who leads: {unanswered.Message}", unanswered.Problem.Hint ?? "Ask again."),
            ]);
        }

        var voters = Math.Max(regions, told.Voters.Length);
        var away = all.Where(region => region.State == RegionDetail.Unreachable).Select(r => r.Region).ToList();
        var able = told.Leader is null ? 0 : told.Ready.IsEmpty ? voters - away.Count : told.Ready.Except(away).Count();
        var found = new List<Finding> { Voters(regions, voters, able) };
        var silent = told.Voters.Except(told.Ready).ToList();
        if (told.Leader is not null && silent.Count > 0 && !told.Ready.IsEmpty)
        {
            found.Add(Finding.Warn(
                "coordinator",
                $"{told.Leader} leads; {string.Join(", ", silent)} could not vote for another one now",
                "It is starting, or does not answer: see the regions."));
        }

        if (told.Leader is null && away.Count > 0)
        {
            found.Add(Finding.Warn(
                "coordinator",
                "no region coordinates: that takes a majority, and a region that has restarted votes only after it "
                + "has heard from half of all voters",
                $"Bring back {Some(away)}. Remove one that is lost for good: lepton region remove NAME --force."));
        }

        return (voters, found);
    }

    public IEnumerable<Finding> Nodes(Page<NodeDetail> nodes, ServerVersion version)
    {
        // Of the nodes of a region that does not answer nothing is known; the region has a finding of its own.
        nodes =
            nodes with { Items = [.. nodes.Items.Where(n => n.LastHeardAt is null && n.State != NodeDetail.NoAgent)] };
        if (version.SignIn == true && TeamWords.NotApart(nodes.Items) is { } open)
        {
            yield return Finding.Warn("teams", open, TeamWords.Advice);
        }

        var silent = nodes.Items
            .Where(n => n is { State: "Lost", Conditions: not [{ Kind: "Version" }] }
                or { State: "Suspect", Conditions: null })
            .ToList();
        foreach (var node in silent)
        {
            var heard = $"{node.Id} is {node.State}, last seen {Words.Span(time.GetUtcNow() - node.LastBeat)} ago"
                + (node.Cluster?.Reason is { } reason ? $": {reason}" : "");
            yield return node.State == "Lost"
                ? Finding.Warn("nodes", heard, "Its lease has run out. Start its agent again, or leave it: its tasks run elsewhere.")
                : Finding.Warn("nodes", heard, "Its lease still runs: look at its machine and its agent's log.");
        }

        foreach (var line in ConditionWords.Of(nodes.Items))
        {
            yield return Finding.Warn("nodes", line, ConditionWords.Advice);
        }

        foreach (var line in RepairWords.Of(nodes.Items)) yield return Finding.Warn("devices", line, RepairStart);

        var live = nodes.Items.Where(n => n.State is not "Lost").ToList();
        foreach (var others in live.Where(n => !Same(n.AgentVersion, version.Version)).GroupBy(n => n.AgentVersion))
        {
            yield return Finding.Warn("nodes", $"{Words.Count(others.Count(), "agent")} of version {others.Key}, the server is {version.Version}: {Some(others.Select(n => n.Id))}", "Upgrade them.");
        }

        if (silent.Count == 0 && live.Count > 0) yield return Finding.Ok("nodes", $"{Words.Count(live.Count, "node")}, all leases are renewed{(nodes.Items.Length < nodes.Total ? $" ({nodes.Total:N0} in all)" : "")}");
    }

    private async Task<IReadOnlyList<Finding>> Region(
        RegionDetail region, bool hasPools, ServerVersion version, CancellationToken cancel)
    {
        var state = hasPools && region is { State: RegionDetail.NoNodes, IsEvacuated: not true }
            ? Finding.Ok("region", $"{region.Region} has no ready node now, and rents machines when work waits")
            : State(region);
        var found = new List<Finding>();
        if (region.IsDegraded != true || region.State == RegionDetail.StoreFailing) found.Add(state);
        if (region is { Failure: { } failure, State: not RegionDetail.StoreFailing })
        {
            found.Add(Finding.Fail(
                "scheduler",
                $"{region.Region}{(region.IsDegraded == true ? " is degraded" : "")}: {failure}",
                "The silo's log has the details. If writes fail, check its database and disk. An exception is a "
                + "fault in Lepton: undo the last change of settings or the job that causes it, and report it."));
        }

        if (region.DiskFull is { } full)
        {
            found.Add(Finding.Fail(
                "storage",
                $"{region.Region} is short of space. {full}",
                $"Find large jobs with `lepton storage --region {region.Region}`, and free space with `lepton delete`. "
                + "Or enlarge the disk."));
        }

        if (region.State == RegionDetail.Unreachable) return found;
        if (region is { Disagreement: { } other, Server: ['h', 't', 't', 'p', 's', ..] })
        {
            found.Add(Finding.Fail(
                "fleet", other, "Regions tell each other who belongs to the fleet: look whether they all reach each other."));
        }

        // Over HTTPS regions ask each other in their own names and compare their fleets themselves; this program has no such name.
        if (!region.Here && region.Server is { } server && new Uri(server) is { Scheme: "http" } address) found.Add(await Peer(region.Region, address, version, cancel));
        return found;
    }

    public static Finding State(RegionDetail region) => region.State switch
    {
        RegionDetail.Ready when region.QuarantinedUntil is not null => Finding.Warn(
            "region",
            $"{region.Region} is in quarantine: {region.Message}",
            "Read the logs of the failed attempts. After the repair, cordon and resume its nodes."),
        RegionDetail.Ready => Finding.Ok("region", $"{region.Region} is ready: {region.ReadyNodes} of {Words.Count(region.Nodes ?? 0, "node")}"),
        RegionDetail.NoNodes when region.IsEvacuated == true => Finding.Warn(
            "region",
            $"{region.Region} is evacuated, and starts nothing",
            $"To use it again: lepton region evacuate {region.Region} --undo"),
        RegionDetail.NoNodes => Finding.Warn("region", $"{region.Region} has no ready node ({region.Nodes ?? 0} known): it accepts jobs and runs none", "Start an agent there; its log says why it does not join."),
        RegionDetail.StoreFailing => Finding.Fail(
            "region",
            $"{region.Region} answers and cannot write: {region.Message}",
            "It takes no new work until its store can be written again."),
        _ => Finding.Fail(
            "region",
            (region.Message ?? $"{region.Region} does not answer")
            + (region.AgeSeconds is { } age ? $" (last seen {Words.Span(TimeSpan.FromSeconds(age))} ago)" : ""),
            "Start its silo, or repair the connection to its gateway. Its plain jobs wait, other regions continue."),
    };

    public static Finding? Skew(RegionDetail region, DateTimeOffset asked, DateTimeOffset answered)
    {
        // What was heard a while ago says nothing of a clock.
        if (region is not { AsOf: { } at, AgeSeconds: not > 0, State: not RegionDetail.Unreachable }) return null;

        // The region read its clock during the call, however long that took.
        var skew = at < asked ? asked - at : at - answered;
        if (skew < Skewed) return null;
        var said = FormattableString.Invariant(
            $"the clock of {region.Region} is {skew.TotalSeconds:0.0} s off this machine's");
        const string set = "Keep both by NTP.";
        return skew < BadlySkewed ? Finding.Warn("clock", said, set) : Finding.Fail("clock", said, set);
    }

    private async Task<Finding> Peer(string region, Uri address, ServerVersion version, CancellationToken cancel)
    {
        try
        {
            var peer = await VersionAt(address, cancel);
            if (peer.Region != region) return Finding.Fail("peer", $"{address} is said to be {region} and answers as {peer.Region}", "Correct `fleet` in the regions' files: it is the same in all.");
            if (FleetLists.Difference(version, peer) is { } difference) return Finding.Fail("fleet", difference, "Make `fleet` and `signIn` the same in the files of all regions, and start their silos again.");
            return Same(peer.Version, version.Version)
                ? Finding.Ok("peer", $"{region} answers at {address}, version {peer.Version}")
                : Finding.Warn("peer", $"{region} at {address} is version {peer.Version}, {version.Region} is {version.Version}", "Upgrade the older one.");
        }
        catch (LeptonException e)
        {
            return Finding.Warn(
                "peer", $"{region} answers other regions, and not this machine at {address}: {e.Message}",
                "Lists of the whole fleet need that connection as well: open it, or correct `http` in `fleet`.");
        }
    }

    /// <exception cref="LeptonException">It refuses, or does not answer in time.</exception>
    private async Task<ServerVersion> VersionAt(Uri address, CancellationToken cancel)
    {
        using var limit = new CancellationTokenSource(PeerLimit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancel, limit.Token);
        try
        {
            return await serverOf(address).GetVersionAsync(either.Token);
        }
        catch (OperationCanceledException late) when (!cancel.IsCancellationRequested)
        {
            throw LeptonException.Of(
                ProblemCodes.ServerUnreachable,
                $"{address} did not answer within {PeerLimit.TotalSeconds:0} s.",
                "It may be overloaded.",
                inner: late);
        }
    }

    /// <summary>What stands behind a plus says which build it is, not which version.</summary>
    private static bool Same(string one, string other) => one.Split('+')[0] == other.Split('+')[0];

    private static string Some(IEnumerable<string> ids)
    {
        var all = ids.ToList();
        return string.Join(", ", all.Take(3)) + (all.Count > 3 ? $" and {all.Count - 3} more" : "");
    }
}
