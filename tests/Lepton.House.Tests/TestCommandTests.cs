using System.Diagnostics;

namespace Lepton.House.Tests;

/// <summary>
/// <c>infra/test.sh</c> on a machine without the programs that some tests need. All that it calls is made up here: nothing is built or installed.
/// </summary>
public sealed class TestCommandTests : IDisposable
{
    private static readonly string[] Found = ["bash", "sh", "setsid", "dirname", "basename", "cat", "grep", "head", "ls", "mkdir", "mktemp", "rm", "sed", "tail"];

    private readonly string _programs = Directory.CreateTempSubdirectory("lepton-test-command-").FullName;

    public TestCommandTests()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "The command is a shell script.");
        foreach (var name in Found) File.CreateSymbolicLink(Path.Combine(_programs, name), Real(name));
        Put("nproc", "echo 2");
        Put("unshare", "exit 1");
        Put("apt-get", $"echo \"$*\" >>'{_programs}/installed'");
        Put("dotnet", """
            case "$1" in
              --version) echo 10.0.100;;
              run) case "$3" in *Model*) echo '   Lepton.Model.Tests  Total: 5, Errors: 0, Failed: 1, Skipped: 1, Not Run: 0, Time: 1s'; exit 1;; esac
                   echo '   Lepton.Some.Tests  Total: 3, Errors: 0, Failed: 0, Skipped: 0, Not Run: 0, Time: 1s';;
            esac
            """);
    }

    public void Dispose() => Directory.Delete(_programs, recursive: true);

    [Fact]
    public async Task Installs_as_root_what_tests_would_be_skipped_without()
    {
        Put("id", "echo 0");
        await Run("House");
        var installed = await File.ReadAllLinesAsync(Path.Combine(_programs, "installed"));
        Assert.StartsWith("update", installed[0], StringComparison.Ordinal);
        string[] packages =
        [
            "fish", "zsh", "podman", "busybox-static", "chromium", "redis-server", "postgresql",
            "iproute2", "nftables", "vde-wirefilter",
        ];
        foreach (var name in packages)
        {
            Assert.Contains(name, installed[1].Split(' '));
        }
    }

    [Fact]
    public async Task Says_to_everybody_else_what_to_install()
    {
        Put("id", "echo 1000");
        var (_, error, _) = await Run("House");
        Assert.Contains("Maybe: sudo apt-get install", error, StringComparison.Ordinal);
        Assert.Contains("fish zsh podman", error, StringComparison.Ordinal);
        Assert.False(File.Exists(Path.Combine(_programs, "installed")));
    }

    [Fact]
    public async Task Counts_all_projects_and_names_the_one_that_failed()
    {
        Put("id", "echo 1000");
        var projects = Directory.GetDirectories(Path.Combine(House.Root, "tests"), "*.Tests").Count(d => Directory.EnumerateFiles(d, "*.csproj").Any());
        var (output, error, exit) = await Run();
        Assert.Equal($"{(3 * (projects - 1)) + 3} passed, 1 failed, 1 skipped", output.TrimEnd().Split('\n')[^1]);
        Assert.Equal(projects, output.Split('\n').Count(l => l.Contains(" passed ", StringComparison.Ordinal)));
        Assert.Contains("Failed: Lepton.Model.Tests", error, StringComparison.Ordinal);
        Assert.Equal(1, exit);
    }

    private static string Real(string name) => (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':')
        .Select(folder => Path.Combine(folder, name)).FirstOrDefault(File.Exists) ?? throw new FileNotFoundException($"There is no {name} in the PATH.");

    private void Put(string name, string script)
    {
        var path = Path.Combine(_programs, name);
        File.WriteAllText(path, $"#!{Real("sh")}\n{script}\n");
        if (!OperatingSystem.IsWindows()) File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserExecute);
    }

    private async Task<(string Output, string Error, int Exit)> Run(params string[] arguments)
    {
        var start = new ProcessStartInfo(Real("bash"), [Path.Combine(House.Root, "infra", "test.sh"), .. arguments]) { RedirectStandardOutput = true, RedirectStandardError = true };
        start.Environment["PATH"] = _programs;
        using var process = Process.Start(start)!;
        var (output, error) = (process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        await process.WaitForExitAsync(TestContext.Current.CancellationToken);
        return (await output, await error, process.ExitCode);
    }
}
