namespace Lepton.Cli.Settings;

/// <summary>The user's home folder. Windows names it in USERPROFILE, and has HOME only in some shells.</summary>
internal static class UserFolder
{
    public static string? Of(Func<string, string?> environment) =>
        environment("HOME") is { Length: > 0 } home ? home
        : environment("USERPROFILE") is { Length: > 0 } profile ? profile
        : null;

    /// <summary><c>$XDG_STATE_HOME/lepton</c>, else under <c>~/.local/state</c>; null where neither is known.</summary>
    public static string? State(Func<string, string?> environment) =>
        environment("XDG_STATE_HOME") is { Length: > 0 } folder && Path.IsPathRooted(folder)
            ? Path.Combine(folder, "lepton")
            : Of(environment) is { } home ? Path.Combine(home, ".local", "state", "lepton") : null;
}
