namespace Lepton.Agent.Attempts;

/// <summary>What hooks have taken for an attempt, as far as its preparation has to know.</summary>
internal sealed class Reservation
{
    /// <summary>The user of the task's team; null: it runs as the agent's user.</summary>
    public TeamUser? User { get; set; }

    /// <summary>Further placeholders by name, such as <c>port</c>.</summary>
    public Dictionary<string, string> Placeholders { get; } = [];
}
