using System.Net;
using Lepton.Contracts;
using Lepton.Identity;
using Lepton.Links;
using Lepton.Model;
using Microsoft.Extensions.Logging;

namespace Lepton.Hosting;

/// <summary>Answers what machines say on their held connections. Who speaks is what the certificate says, whatever the message says.</summary>
internal sealed partial class MachineTalk(
    IGrainFactory grains, HolderGateway holders, RegionDirectory directory, AttemptPlaces places, NodeClaims claims,
    MessageCodec codec, ILogger<MachineTalk> log, ILocalSiloDetails self, OldRegions oldRegions,
    MachineRefused? audit = null, SiloWatch? otherSilos = null)
{
    /// <summary>Serves one connection until it ends.</summary>
    public async Task Serve(MachineName who, IPAddress? from, Stream input, Stream output, CancellationToken ends)
    {
        if (who.Role != MachineRole.Node)
        {
            await new MessageStream(input, output)
            {
                Answer = (question, cancel) => OfRegion(who, from, question, cancel),
            }.Run(ends);
            return;
        }

        var node = new NodeId(new RegionId(who.Region), who.Node!);
        MessageStream? stream = null;
        var hints = new Hints(() => stream?.Note());     // held here: grains hold observers weakly
        var reference = grains.CreateObjectReference<IAgentHints>(hints);
        var agent = new Agent(node, from, grains.GetGrain<INodeGrain>(node.ToString()), reference);
        try
        {
            stream = new MessageStream(input, output)
            {
                Answer = (question, cancel) => OfNode(agent, question, cancel),
            };
            await stream.Run(ends);
        }
        finally
        {
            grains.DeleteObjectReference<IAgentHints>(reference);
            GC.KeepAlive(hints);
        }
    }

    private async Task<byte[]> OfNode(Agent agent, ReadOnlyMemory<byte> question, CancellationToken cancel)
    {
        var (node, from, grain, hints) = agent;
        var beat = agent.LastBeat = codec.Decode<Message>(question) switch
        {
            AgentBeat whole => whole,
            BeatDelta delta => delta.ApplyTo(agent.LastBeat),
            _ => throw new InvalidDataException($"Something else than a {nameof(AgentBeat)} came."),
        };
        if (beat is null) return codec.Encode(WantFull.Please);
        if (beat.Node == node)
        {
            var judged = await claims.Judge(beat, cancel);
            if (otherSilos is not null) AgentSilo.Set(self.SiloAddress);
            var reply = await grain.Beat(judged, hints);
            foreach (var given in (reply as LeaseReply)?.Assign.OrEmpty() ?? []) places.Note(given.Attempt, node);
            return codec.Encode(reply);
        }

        Refuse(node.ToString(), from, $"{node} may not speak for {beat.Node}.");
        return codec.Encode(new Refused(RefusalCode.NotOwner, $"The certificate is that of {node}, the heartbeat that of {beat.Node}."));
    }

    private async Task<byte[]> OfRegion(
        MachineName who, IPAddress? from, ReadOnlyMemory<byte> question, CancellationToken cancel)
    {
        var region = new RegionId(who.Region);
        var (to, message) = codec.DecodeAddressed(question);
        var refusal = who.Role == MachineRole.Witness && !RegionSpeech.IsForWitness(message)
            ? $"{region} is a witness: it may not say {message.GetType().Name}."
            : RegionSpeech.Refusal(region, directory.Self, to, message);
        if (refusal is null)
        {
            // A refusal would count as an answer. After a failure, the region repeats its message once it is upgraded.
            if (oldRegions.Judge(region, message) is { } tooOld) throw new IOException(tooOld);
            if (RegionSpeech.NeedsHolder(to, message) is { } home && (await holders.Known()).HolderOf(home) != region)
            {
                // This region may only not have heard of the takeover yet.
                var why = $"{directory.Self} does not know {region} as the holder of the buddy jobs of {home}.";
                return codec.Encode(new Refused(RefusalCode.RegionUnreachable, why));
            }

            MessageSender.Set(region);

            // What came to nothing here is a failure there, and its reason is told.
            var reply = await holders.Direct.Ask(to, message, cancel);
            return reply is Unanswered silent ? throw new IOException(silent.Why) : codec.Encode(reply);
        }

        Refuse(region.Value, from, refusal);
        return codec.Encode(new Refused(RefusalCode.NotOwner, refusal));
    }

    private void Refuse(string who, IPAddress? from, string why)
    {
        LogForeign(who, why);
        audit?.Invoke(from, "SpeakAsMachine", why);
    }

    [LoggerMessage(1, LogLevel.Error, "Machine {Who} was refused a message: {Why}")]
    private partial void LogForeign(string who, string why);

    private sealed record Agent(NodeId Node, IPAddress? From, INodeGrain Grain, IAgentHints Hints)
    {
        /// <summary>The heartbeat to which the connection's next delta applies.</summary>
        public AgentBeat? LastBeat { get; set; }
    }

    private sealed class Hints(Action hint) : IAgentHints
    {
        public Task WorkAvailable()
        {
            hint();
            return Task.CompletedTask;
        }
    }
}
