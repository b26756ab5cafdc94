using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Hosting.Tests.Machines;

public sealed class AttemptPlacesTests
{
    private static readonly TaskId s_own = new(Some.Job(), 0);
    private static readonly TaskId s_guest = new(new JobId(new RegionId("eu-west"), "j"), 0);
    private static readonly NodeId s_n01 = new(Some.Region, "n01");
    private static readonly NodeId s_n02 = new(Some.Region, "n02");

    private readonly MemoryRegionStore _store = new();
    private readonly Owner _owner = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Every_attempt_in_a_task_s_record_has_its_node_also_when_it_is_over()
    {
        await Write(Task(s_own, (1, s_n01), (2, s_n02)));
        var places = Places();
        Assert.Equal(s_n01, await places.Of(new AttemptId(s_own, 1), Cancel));
        Assert.Equal(s_n02, await places.Of(new AttemptId(s_own, 2), Cancel));
        Assert.Null(await places.Of(new AttemptId(s_own, 3), Cancel));
    }

    [Fact]
    public async Task Of_a_guest_s_earlier_attempts_the_owner_is_asked()
    {
        await Write(new GuestRow { Attempt = new AttemptId(s_guest, 3), Phase = GuestPhase.Leased, Node = s_n02, AcceptedAt = Some.Noon, Tenant = TenantId.Default });
        var places = Places();
        Assert.Equal(s_n02, await places.Of(new AttemptId(s_guest, 3), Cancel));
        await Assert.ThrowsAsync<StoreUnavailableException>(() => places.Of(new AttemptId(s_guest, 2), Cancel).AsTask());

        _owner.Says = new TaskDescription(Task(s_guest, (1, new NodeId(new RegionId("eu-west"), "n01")), (2, s_n01), (3, s_n02)));
        Assert.Equal(s_n01, await places.Of(new AttemptId(s_guest, 2), Cancel));
        Assert.Null(await places.Of(new AttemptId(s_guest, 1), Cancel));
        Assert.Null(await places.Of(new AttemptId(s_guest, 4), Cancel));
    }

    [Fact]
    public async Task What_a_region_hands_out_is_known_for_long_and_not_for_ever()
    {
        const int Many = 50_000;
        var places = Places();
        for (var i = 0; i < Many; i++) places.Note(new AttemptId(s_own with { Index = i }, 1), s_n01);

        Assert.Equal(s_n01, await places.Of(new AttemptId(s_own with { Index = Many - 1 }, 1), Cancel));
        Assert.Equal(s_n01, await places.Of(new AttemptId(s_own with { Index = Many - 20_000 }, 1), Cancel));
        Assert.Null(await places.Of(new AttemptId(s_own, 1), Cancel));       // nor has the store a record of it
    }

    [Fact]
    public async Task An_owner_that_is_busy_has_not_said_no()
    {
        var guest = new TaskId(new JobId(new RegionId("eu-west"), "01GUEST"), 0);
        _owner.Says = new Busy(TimeSpan.FromSeconds(1));

        await Assert.ThrowsAsync<StoreUnavailableException>(() => Places().Of(new(guest, 1), Cancel).AsTask());
    }

    private AttemptPlaces Places() => new(_store, _owner, new RegionDirectory(Some.Region, []));

    private static TaskRow Task(TaskId task, params (int Number, NodeId Node)[] attempts) => (TaskRow)Some.Task(0).Row with
    {
        Task = task,
        Attempts = [.. attempts.Select(a => new AttemptRecord(a.Number, a.Node.Region, a.Node, Some.Noon, null))],
    };

    private async Task Write(Row row) => Assert.NotNull(await _store.Write([Some.New(new StoredMachine(row, []))], Cancel));

    private sealed class Owner : IRegionGateway
    {
        public Reply Says { get; set; } = new Unanswered("It is cut off.");

        public Task<Reply> Ask(Address to, Message message, CancellationToken cancel) => System.Threading.Tasks.Task.FromResult(Says);
    }
}
