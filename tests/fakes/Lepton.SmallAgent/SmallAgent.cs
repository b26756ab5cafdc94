using Lepton.Agent;
using Lepton.Agent.Holding;
using Lepton.Agent.Options;
using Lepton.Conservation.Tests.Drawing;

namespace Lepton.Fakes;

/// <summary>The real agent with the small limits of the test of conservation.</summary>
public static class SmallAgent
{
    /// <summary>A file of this name in the state folder sets off the planted deletion, which then removes it.</summary>
    public const string Planted = "planted";

    public static Task<int> Run(string[] arguments)
    {
        var (options, errors) = AgentOptionsParser.Read(AgentCommand.Parse(arguments));
        return AgentProcess.Run(options ?? throw new ArgumentException(string.Join(' ', errors)), Shrink);
    }

    private static AgentParts Shrink(AgentParts parts)
    {
        var limits = new HeldOptions
        {
            WithEnd = (Limits.UploadedFiles, Limits.UploadedBytes, TimeSpan.FromSeconds(2)),
            Batch = (Limits.UploadedFiles, Limits.UploadedBytes),
            InRecord = Limits.WorkingFilesInRecord,
            InList = Limits.WorkingFilesInRecord,
            Retry = TimeSpan.FromSeconds(2),
        };
        var held = new HeldFiles(parts.StateFolder, parts.Node, parts.Data, limits);
        _ = DeleteWhenPlanted(held, Path.Combine(parts.StateFolder, Planted));
        return parts with { Held = held, KeepFileWithin = TimeSpan.FromSeconds(2) };
    }

    /// <summary>Tells the agent's owner of deletion that the store has files which it has not.</summary>
    private static async Task DeleteWhenPlanted(HeldFiles held, string trigger)
    {
        while (!File.Exists(trigger)) await Task.Delay(500);
        foreach (var set in held.Sets) held.DeleteSent(set);
        File.Delete(trigger);
    }
}
