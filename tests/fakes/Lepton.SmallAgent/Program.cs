using System.Diagnostics.CodeAnalysis;
using Lepton.Fakes;

/// <summary>Runs in place of the agent's program where DOTNET_STARTUP_HOOKS names this assembly.</summary>
[SuppressMessage("Design", "CA1050", Justification = "The runtime looks for it outside of all namespaces.")]
internal static class StartupHook
{
    public static void Initialize()
    {
        // The keeper is the same program.
        Environment.SetEnvironmentVariable("DOTNET_STARTUP_HOOKS", null);
        Environment.Exit(SmallAgent.Run(Environment.GetCommandLineArgs()[1..]).GetAwaiter().GetResult());
    }
}
