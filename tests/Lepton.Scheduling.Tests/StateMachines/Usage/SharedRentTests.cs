using Lepton.Model;
using Lepton.Scheduling.StateMachines.Nodes;

namespace Lepton.Scheduling.Tests.StateMachines.Usage;

/// <summary>The machine has 64 cores and 2 GPUs, and costs 6400 an hour. Each attempt has one core.</summary>
public sealed class SharedRentTests
{
    private readonly MachineHarness _node;
    private readonly Dictionary<long, Charge> _charges = [];
    private readonly Dictionary<int, AgentAttempt> _held = [];
    private AttemptEnd? _lastEnd;
    private int _beats;

    public SharedRentTests()
    {
        var settings = Some.Settings() with { ChargeEvery = new(0, 0, 30), NodeLease = TimeSpan.FromDays(9) };
        _node = new MachineHarness(() => new NodeMachine(Some.N1, settings)) { Agrees = Hear }.Activate();
        Beat();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Cores_pay_only_for_the_part_of_the_machine_whose_devices_are_free(bool restarts)
    {
        Start(0, rent: 100);
        PassHour();
        Start(1, rent: 3200, Gpus.Grant("GPU-0"));
        PassHour();
        Start(2, rent: 3200, Gpus.Grant("GPU-1"));
        if (restarts) _node.Restart();
        PassHour();
        End(1);
        PassHour();
        End(0);
        PassHour();

        var paid = _charges.Values.SelectMany(charge => charge.Spans).Where(span => span.Key.Model == "")
            .Sum(span => span.Minutes * span.Each.CoreSeconds * span.Key.Rent!.Value / 3600);
        Assert.Equal(100 + 50 + 0 + 50, paid, 0.01);
        Assert.Equal(200 / 4, _lastEnd!.MeanRent);
    }

    private void Start(int index, long rent, params DeviceGrant[] devices)
    {
        var run = Some.Run(index, devices.Length == 0 ? Some.Template() : Gpus.Template(Gpus.Ask()));
        var offer = new Offer(new(run.Task, 1), run, Some.Epoch1) { Devices = [.. devices], Rent = rent };
        var granted = Assert.IsType<Granted>(_node.Ask(offer));
        _held[index] = new AgentAttempt(offer.Attempt, granted.NodeEpoch, TaskPhase.Running, _node.Now, null, []);
        Beat();
    }

    private void End(int index)
    {
        var end = Some.End() with { StartedAt = _held[index].StartedAt, EndedAt = _node.Now };
        _held[index] = _held[index] with { End = end };
        Beat();
        _held.Remove(index);
    }

    private void PassHour()
    {
        Beat();
        _node.Pass(TimeSpan.FromHours(1));
        Beat();
    }

    private void Beat() => _node.Ask(
        new AgentBeat(Some.N1, 1, ++_beats, Gpus.Node(Gpus.H100(0), Gpus.H100(1)), [.. _held.Values], false));

    private Ack Hear(Message message)
    {
        if (message is Charge charge) _charges[charge.Number] = charge;
        if (message is AttemptEnded ended) _lastEnd = ended.End;
        return Ack.Done;
    }
}
