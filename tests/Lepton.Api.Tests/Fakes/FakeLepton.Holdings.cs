using Lepton.Client.Wire;

namespace Lepton.Fakes;

public sealed partial class FakeLepton
{
    public List<HoldingDetail> Holdings { get; } = [];

    /// <summary>What the calls of an evacuation are answered, in order.</summary>
    public Queue<Evacuation> Evacuations { get; } = [];

    public List<string> EvacuationCalls { get; } = [];

    public Func<bool, string?, Takeover>? Takeover { get; set; }

    public static HoldingDetail AHolding(string holder, string? buddy) => new()
    {
        Home = Region,
        Holder = holder,
        Buddy = buddy,
        State = buddy is null ? HoldingDetail.Alone : HoldingDetail.Copied,
        Epoch = 3,
        IsEvacuated = false,
    };

    public Task<Page<HoldingDetail>> ListHoldingsAsync(CancellationToken cancel = default) =>
        Told(new Page<HoldingDetail> { Items = [.. Holdings], Total = Holdings.Count, Truncated = false });

    public Task<Evacuation> EvacuateRegionAsync(
        string region, TimeSpan? deadline = null, bool dryRun = false, CancellationToken cancel = default) =>
        Step($"{(dryRun ? "look" : "evacuate")} {region} {deadline}");

    public Task<Evacuation> ResumeRegionAsync(string region, bool dryRun = false, CancellationToken cancel = default) =>
        Step($"{(dryRun ? "look" : "resume")} {region}");

    public Task<Takeover> TakeOverRegionAsync(
        string region, bool force = false, string? target = null, CancellationToken cancel = default) =>
        Failure is null ? Task.FromResult(Takeover!(force, target)) : throw Failure;

    private Task<Evacuation> Step(string call)
    {
        Fail();
        EvacuationCalls.Add(call.TrimEnd());
        return Task.FromResult(Evacuations.Dequeue());
    }
}
