using Lepton.Server;

namespace Lepton.Regions.SignIn;

/// <summary>Admits the owner of a region without sign-in where the kernel names another caller, or none.</summary>
/// <remarks>The token is stored nowhere. All regions of a process share it, and it ends with the process.</remarks>
internal static class OwnerLink
{
    public const string Parameter = "token";

    public static string Token { get; } = ApiToken.New("link");

    private static string Hash { get; } = ApiToken.HashOf(Token);

    /// <summary>The line that gives the owner the link to a region's address.</summary>
    public static string Line(Uri server) => $"Owner's link, for a forwarded port: {server}?{Parameter}={Token}";

    public static bool Admits(string? token) => token is not null && ApiToken.IsOf(token, Hash);
}
