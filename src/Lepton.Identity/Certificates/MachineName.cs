using System.Security.Cryptography.X509Certificates;

namespace Lepton.Identity;

/// <summary>What a machine is for.</summary>
public enum MachineRole
{
    /// <summary>The silo of a region.</summary>
    Region,

    /// <summary>A silo that only votes for the coordinator.</summary>
    Witness,

    /// <summary>A machine that runs tasks.</summary>
    Node,

    /// <summary>Admits, describes and removes the nodes of one Kubernetes cluster.</summary>
    Bridge,
}

/// <summary>Who a machine is, as its certificate says: <c>us-east</c>, or <c>us-east/n01</c>.</summary>
/// <param name="Node">Name of the node in its region, or of the cluster of a bridge; null: it is neither.</param>
public sealed record MachineName(MachineRole Role, string Region, string? Node = null)
{
    /// <summary>Longest name of a region or a node.</summary>
    public const int Longest = 63;

    private const string Ending = ".lepton";

    /// <summary>
    /// The name in the certificate, <c>us-east.region.lepton</c> or <c>n01.us-east.node.lepton</c>. No name server knows it: machines call each
    /// other by it on connections that they open to an address.
    /// </summary>
    public string HostName => Role switch
    {
        MachineRole.Node => $"{Node}.{Region}.node{Ending}",
        MachineRole.Bridge => $"{Node}.{Region}.bridge{Ending}",
        MachineRole.Witness => $"{Region}.witness{Ending}",
        _ => $"{Region}.region{Ending}",
    };

    /// <summary>Its own region signs it and keeps it in the register, not the organisation.</summary>
    internal bool IsLocal => Role is MachineRole.Node or MachineRole.Bridge;

    /// <summary>Null: it is the host name of no machine.</summary>
    public static MachineName? Parse(string host)
    {
        var parts = host.Split('.');
        if (parts.Length < 3 || !host.EndsWith(Ending, StringComparison.Ordinal) || !parts[..^2].All(IsPart)) return null;
        return parts switch
        {
            [var region, "region", _] => new MachineName(MachineRole.Region, region),
            [var region, "witness", _] => new MachineName(MachineRole.Witness, region),
            [var node, var region, "node", _] => new MachineName(MachineRole.Node, region, node),
            [var cluster, var region, "bridge", _] => new MachineName(MachineRole.Bridge, region, cluster),
            _ => null,
        };
    }

    /// <summary>Null: the certificate is none of a machine, or says more than one name.</summary>
    public static MachineName? Of(X509Certificate2 certificate)
    {
        var names = certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>()
            .SelectMany(e => e.EnumerateDnsNames())
            .Where(name => name.EndsWith(Ending, StringComparison.Ordinal))
            .ToList();
        return names.Count == 1 ? Parse(names[0]) : null;
    }

    /// <summary>Lower-case letters, digits and '-', which neither begins nor ends it.</summary>
    public static bool IsPart(string? text) =>
        text is { Length: > 0 and <= Longest }
        && text.All(c => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c == '-')
        && text[0] != '-' && text[^1] != '-';

    public override string ToString() => Node is null ? Region : $"{Region}/{Node}";
}
