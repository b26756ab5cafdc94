using System.Runtime.InteropServices;

namespace Lepton.EndToEnd.Tests;

/// <summary>The built programs, found beside these tests' own output.</summary>
internal static partial class Programs
{
    public const int SigInt = 2;
    public const int SigKill = 9;
    public const int SigTerm = 15;
    public const int SigStop = 19;
    public const int SigCont = 18;

    private static readonly string Root = FindRoot(AppContext.BaseDirectory);

    /// <summary>bin/CONFIGURATION/FRAMEWORK of these tests is that of the programs too.</summary>
    private static readonly string Flavour = string.Join('/', AppContext.BaseDirectory.TrimEnd('/').Split('/')[^2..]);

    /// <summary>The copy that <c>infra/test.sh</c> has compiled ahead of time; null: there is none.</summary>
    private static readonly string? Precompiled = Environment.GetEnvironmentVariable("LEPTON_TEST_PROGRAMS");

    public static string Local => Built("silos/Lepton.Local", "local", "Lepton.Local.dll");

    public static string SampleFolder => Path.Combine(Path.GetDirectoryName(Local)!, "sample");

    public static string Silo => Built("silos/Lepton.Silo", "local/silo", "Lepton.Silo.dll");

    public static string Agent => Built("src/Lepton.Agent", "local/agent", "Lepton.Agent.dll");

    public static string Cli => Built("src/Lepton.Cli", "", "lepton.dll");

    public static string TestWorker =>
        Path.Combine(Root, "tests/fakes/Lepton.TestWorker/bin", Flavour, "Lepton.TestWorker.dll");

    public static string Scoring => Path.Combine(Root, "infra/examples/scoring/bin", Flavour, "Scoring.dll");

    public static string Training => Path.Combine(Root, "infra/examples/training/bin", Flavour, "Training.dll");

    public static string AddVectors => Path.Combine(Root, "infra/examples/cuda/bin", Flavour, "AddVectors.dll");

    /// <summary>Sends a signal to one process that these tests started or know by their own home folder.</summary>
    /// <remarks>Threads run on after SIGSTOP until one of them takes the signal, so this waits for them.</remarks>
    public static void Signal(int pid, int signal)
    {
        if (Kill(pid, signal) != 0 || signal != SigStop) return;
        Assert.True(SpinWait.SpinUntil(() => StandsStill(pid), Fleet.Patience), $"Process {pid} does not stop.");
    }

    private static bool StandsStill(int pid)
    {
        try
        {
            // A thread in state D may wait for a stopped child. It takes the signal before it leaves the kernel.
            var states = Directory.EnumerateDirectories($"/proc/{pid}/task")
                .Select(thread => File.ReadAllText($"{thread}/stat"))
                .Select(stat => stat[stat.LastIndexOf(')') + 2]);
            return states.All(state => state is 'T' or 'Z' or 'D');
        }
        catch (IOException)
        {
            return !Directory.Exists($"/proc/{pid}");
        }
    }

    /// <summary>Live processes (zombies left out) whose command line or environment names the folder: everything that belongs to a fleet's home.</summary>
    public static IReadOnlyList<int> OfHome(string home)
    {
        var found = new List<int>();
        foreach (var folder in Directory.EnumerateDirectories("/proc"))
        {
            if (!int.TryParse(Path.GetFileName(folder), out var pid) || pid == Environment.ProcessId) continue;
            if (Names(folder, home)) found.Add(pid);
        }

        return found;
    }

    public static string CommandLine(int pid)
    {
        try
        {
            return File.ReadAllText($"/proc/{pid}/cmdline").Replace('\0', ' ');
        }
        catch (IOException)
        {
            return "";
        }
    }

    private static bool Names(string folder, string home)
    {
        try
        {
            var status = File.ReadAllText(Path.Combine(folder, "stat"));
            if (status[(status.LastIndexOf(')') + 2)..].StartsWith('Z')) return false;
            return File.ReadAllText(Path.Combine(folder, "cmdline")).Contains(home, StringComparison.Ordinal)
                || File.ReadAllText(Path.Combine(folder, "environ")).Contains(home, StringComparison.Ordinal);
        }
        catch (Exception gone) when (gone is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private static string Built(string project, string published, string file)
    {
        var path = Precompiled is null
            ? Path.Combine(Root, project, "bin", Flavour, file)
            : Path.Combine(Precompiled, published, file);
        return File.Exists(path) ? path : throw new FileNotFoundException($"{path} was not built. Build the solution first.");
    }

    private static string FindRoot(string folder) =>
        File.Exists(Path.Combine(folder, "Lepton.Orleans.sln"))
            ? folder
            : FindRoot(Path.GetDirectoryName(folder) ?? throw new DirectoryNotFoundException("Lepton.Orleans.sln stands in no folder above the tests."));

    [LibraryImport("libc", EntryPoint = "kill", SetLastError = true)]
    private static partial int Kill(int pid, int signal);
}
