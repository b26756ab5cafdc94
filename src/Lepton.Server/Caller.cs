using System.Collections.Immutable;
using Lepton.Client.Wire;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Who asks. Every call into the fleet is made in somebody's name.</summary>
/// <param name="Team">Owns what the caller submits, and is part of a job's id under an idempotency key.</param>
/// <param name="Name">For people who read why something was done.</param>
public sealed record Caller(TenantId Team, string Name, ImmutableArray<string> Roles)
{
    /// <summary>The role that sees and changes the work of every team.</summary>
    public const string Operator = "operator";

    /// <summary>The owner of a server without sign-in: one team for all, everything allowed.</summary>
    public static readonly Caller Local = new(TenantId.Default, "local", [Operator]);

    /// <summary>The only queues whose jobs it may submit and change; empty: all.</summary>
    public ImmutableArray<string> Queues { get; init; } = [];

    public bool IsOperator => Roles.Contains(Operator);

    /// <summary>Whether the work of a team exists for this caller.</summary>
    public bool Sees(TenantId team) => team == Team || IsOperator;

    /// <exception cref="LeptonException">The caller is kept to other queues.</exception>
    public void RequireQueue(string queue)
    {
        if (Queues.IsDefaultOrEmpty || Queues.Contains(queue)) return;
        throw LeptonException.Of(
            ProblemCodes.NotAllowed,
            $"'{Name}' may submit and change jobs in the queue{(Queues.Length > 1 ? "s" : "")} {string.Join(", ", Queues)} only; this is {queue}.",
            "Name an allowed queue in the spec, or ask an admin for a key for this queue.");
    }
}
