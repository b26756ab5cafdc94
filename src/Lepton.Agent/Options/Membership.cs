using Lepton.Identity;
using Lepton.Model;

namespace Lepton.Agent.Options;

/// <summary>How the agent belongs to its region by a certificate.</summary>
/// <param name="Invitation">To join by; null: the machine has joined.</param>
/// <param name="Papers">What it has; null: nothing yet.</param>
internal sealed record Membership(Invitation? Invitation, Papers? Papers)
{
    /// <summary>Beside the agent's other state, for its own eyes.</summary>
    public static string FileIn(string stateFolder) => Path.Combine(stateFolder, "identity", "papers.json");

    /// <summary>Which node this is. An invitation that was not used yet comes before what the machine was until now.</summary>
    /// <param name="given">What the command line says; null: nothing.</param>
    /// <param name="machine">Name of the machine.</param>
    public NodeId Node(string? given, string machine)
    {
        var isNew = Invitation is not null && Papers?.Text.JoinedBy != Invitation.HashOf(Invitation.Secret);
        var region = isNew || Papers is null ? Invitation!.Region : Papers.Name.Region;
        var name = isNew ? given ?? Invitation!.Name ?? Papers?.Name.Node : Papers?.Name.Node ?? given;
        return new NodeId(new RegionId(region), name ?? NameOf(machine));
    }

    /// <summary>A host name as a name of a node: <c>GPU_07.example.com</c> is <c>gpu-07</c>.</summary>
    public static string NameOf(string machine)
    {
        var text = new string([.. machine.Split('.')[0].ToLowerInvariant().Select(c => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) ? c : '-')]).Trim('-');
        return text.Length == 0 ? "node" : text.Length > MachineName.Longest ? text[..MachineName.Longest].Trim('-') : text;
    }
}
