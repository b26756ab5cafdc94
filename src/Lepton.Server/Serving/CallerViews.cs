using Lepton.Model;

namespace Lepton.Server;

/// <summary>Fits queries and answers to the caller.</summary>
internal static class CallerViews
{
    /// <summary>Returns the team whose work the caller's lists show, or null for all teams.</summary>
    public static TenantId? ShownTeam(this Caller caller) => caller.IsOperator ? null : caller.Team;

    /// <summary>An operator sees the answer as it is. Others see what <paramref name="hide"/> leaves of it.</summary>
    public static T Shows<T>(this Caller caller, T answer, Func<T, T> hide) =>
        caller.IsOperator ? answer : hide(answer);

    /// <summary>A cancellation without a reason names the caller.</summary>
    public static string ReasonOf(this Caller caller, CancelOptions options) =>
        options.Reason ?? (caller == Caller.Local ? "cancelled" : $"cancelled by {caller.Name}");
}
