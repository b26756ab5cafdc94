namespace Lepton.Cli.Settings;

/// <summary>The user's home folder. Windows names it in USERPROFILE, and has HOME only in some shells.</summary>
internal static class UserFolder
{
    public static string? Of(Func<string, string?> environment) =>
        environment("HOME") is { Length: > 0 } home ? home
        : environment("USERPROFILE") is { Length: > 0 } profile ? profile
        : null;
}
