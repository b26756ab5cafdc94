using Lepton.Agent.Devices;
using Lepton.Agent.Processes;
using Lepton.Model;
using Microsoft.Extensions.Logging;

namespace Lepton.Agent.Repairs;

/// <summary>Runs the command that this machine's own file has for a repair. Of the order it takes the kind and which devices: nothing else of it reaches the command.</summary>
internal sealed class RepairRunner(RepairCommands commands, DeviceSession devices, TimeProvider clock, ILogger log)
{
    private const int LongestOutput = 4000;

    /// <summary>A command that takes longer is killed.</summary>
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(5);

    public async Task<RepairOutcome> Run(RepairOrder order)
    {
        var known = order.Devices.Select(devices.Picture.Find).OfType<Device>().ToList();
        var words = commands.Of(order.Kind);
        if (words.IsEmpty) return Ended(null, $"This agent has no command for {order.Kind}.");
        // A GPU that is away is no reason not to restart its machine; what cannot be named cannot be reset.
        if (order.Kind == DeviceRepair.Reset && known.Count < order.Devices.Length) return Ended(null, "Some of the devices are not listed on this machine now.");
        var filled = RepairCommands.Fill(words, known);
        RepairEvents.Begins(log, order.Kind, string.Join(' ', filled));
        // The driver resets no device that somebody has open, and the agent has them all.
        var call = await devices.WithoutDriver(() => EngineCall.Run(filled[0], filled.Skip(1), s_limit, CancellationToken.None));
        if (order.Kind == DeviceRepair.Reset && call.Ok) devices.WereReset(order.Devices);
        RepairEvents.Ended(log, order.Kind, call.Code);
        return Ended(call.Code < 0 ? null : call.Code, $"{call.Output}{call.Error}".Trim());

        RepairOutcome Ended(int? code, string output) =>
            new(order.Number, code, output.Length > LongestOutput ? output[^LongestOutput..] : output, clock.GetUtcNow());
    }
}
