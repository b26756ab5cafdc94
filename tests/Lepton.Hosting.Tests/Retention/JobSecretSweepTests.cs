using System.Collections.Immutable;
using System.Net;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Hosting.Tests;

public sealed class JobSecretSweepTests : IRegionGateway
{
    private static readonly DateTimeOffset s_longAgo = Some.Noon.AddDays(-200);

    private readonly List<Secret> _removed = [];

    private readonly ImmutableArray<Secret> _vault =
    [
        Of("job:here:ada", s_longAgo), Of("job:there:ada", s_longAgo), Of("job:unnamed:ada", s_longAgo),
        Of("job:fresh:ada", Some.Noon.AddHours(-1)), Of("of-the-team", s_longAgo),
    ];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Removes_only_an_old_job_secret_that_no_region_names()
    {
        using var peer = new ClaimingPeer();
        await Name(peer.Store, "job:there:ada", null);
        await Sweep(peer, Some.Noon.AddDays(-6));

        var removal = Assert.Single(_removed);
        Assert.Equal(("job:unnamed:ada", null, false), (removal.Name, removal.Value, removal.IsForgotten(Some.Noon)));
        Assert.NotNull(Secret.Merge(removal, Of(removal.Name, Some.Noon.AddMinutes(-1))).Value);
    }

    [Fact]
    public async Task Removes_the_secret_of_a_job_that_stays_a_week_after_its_end()
    {
        using var peer = new ClaimingPeer();
        await Sweep(peer, Some.Noon.AddDays(-8));

        Assert.Contains(_removed, secret => secret.Name == "job:here:ada");
    }

    [Theory]
    [InlineData(HttpStatusCode.ServiceUnavailable)]
    [InlineData(HttpStatusCode.MethodNotAllowed)]
    public async Task Removes_nothing_while_a_region_is_silent_or_too_old_to_say(HttpStatusCode answer)
    {
        using var peer = new ClaimingPeer { Status = answer };
        await Sweep(peer, s_longAgo);

        Assert.Empty(_removed);
    }

    Task<Reply> IRegionGateway.Ask(Address to, Message message, CancellationToken cancel)
    {
        if (message is not ShareSecrets share) return Task.FromResult<Reply>(new SecretsKnown(1, _vault, []));
        _removed.AddRange(share.Secrets);
        return Task.FromResult<Reply>(Ack.Done);
    }

    private async Task Sweep(ClaimingPeer peer, DateTimeOffset ownJobEnded)
    {
        var store = new MemoryRegionStore();
        await Name(store, "job:here:ada", ownJobEnded);
        await new JobSecretSweep(store, this, Some.Region, new(), peer.Claims).Run(Some.Noon, Cancel);
    }

    private static async Task Name(MemoryRegionStore store, string secret, DateTimeOffset? endedAt)
    {
        var task = new TaskTemplate
        {
            Group = "train",
            Command = ["true"],
            Demand = new Demand(new Capacity(1000, 1 << 30)),
            Secrets = ImmutableSortedDictionary<string, string>.Empty.Add("TOKEN", secret),
        };
        var spec = new JobSpec { Kind = "Task", Name = "j", Groups = [new TaskGroup("train", 0, 1, task, [], [], [])] };
        var job = new JobRow
        {
            Job = Some.Job(), Spec = spec, BodyHash = "", SubmittedAt = s_longAgo, Phase = JobPhase.Failed,
            EndedAt = endedAt,
        };
        await store.Write([Some.New(new StoredMachine(job, []))], Cancel);
    }

    private static Secret Of(string name, DateTimeOffset at) => new()
    {
        Team = TenantId.Default, Name = name, ChangedAt = at, ChangedBy = "ada", Value = new(new byte[1], []),
    };
}
