using System.Diagnostics;

namespace Lepton.House.Tests;

/// <summary>
/// <c>infra/test.sh</c> in a made-up repository, on a machine without the programs that some tests need. Nothing is
/// built or installed.
/// </summary>
[IntegrationTier]
public sealed class TestCommandTests : IDisposable
{
    private const string Passes = "Total: 3, Errors: 0, Failed: 0, Skipped: 0";

    private static readonly string[] Found =
    [
        "bash", "sh", "setsid", "env", "dirname", "basename", "cat", "grep", "head", "mkdir", "mktemp", "rm", "sed",
        "nice", "sort", "tail", "chmod", "timeout", "sleep",
    ];

    private readonly string _root = Directory.CreateTempSubdirectory("lepton-test-command-").FullName;
    private string? _containersConf;
    private string? _ci;

    public TestCommandTests()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "The command is a shell script.");
        var parts = Directory.GetFiles(Path.Combine(House.Root, "infra", "testing"), "*.sh");
        foreach (var script in parts.Append(Path.Combine(House.Root, "infra", "test.sh")))
        {
            File.Copy(script, At(Path.GetRelativePath(House.Root, script)));
        }

        foreach (var name in Found) File.CreateSymbolicLink(At($"bin/{name}"), Real(name));
        Put("bin/id", "echo 1000");
        Put("bin/nproc", "echo 2");
        Put("bin/unshare", "exit 1");
        Put("bin/apt-get", "echo \"$*\" >>installed");
        Put("bin/dpkg-query", "echo installed base");
        Put("bin/dotnet", "case $1 in --version) echo 11.0.100;; build) cat \"$2\" >built;; esac");
        Put("Lepton.Orleans.sln", "everything");
        Put("infra/lint.sh", "exit 0");
        Put("infra/pack.sh", "exit 0");
        Put("infra/testing/precompile.sh", "exit 0");
        Project("Model", "\"../../silos/Lepton.Silo/Lepton.Silo.csproj\" Started=\"false\"");
        Project("EndToEnd", "\"../../silos/Lepton.Local/Lepton.Local.csproj\" ReferenceOutputAssembly=\"false\"");
        Project("Store", "../Shared/Servers/*.cs");
    }

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Fact]
    public async Task Installs_on_request_what_tests_would_be_skipped_without()
    {
        Put("bin/id", "echo 0");
        await Run("--all", "--install", "Model");
        var installed = await File.ReadAllLinesAsync(At("installed"));
        Assert.StartsWith("update", installed[0], StringComparison.Ordinal);
        string[] packages =
        [
            "fish", "zsh", "podman", "busybox-static", "chromium", "redis-server", "postgresql",
            "iproute2", "nftables", "vde-wirefilter", "nginx-light", "pgbouncer", "python3", "python3-venv",
            "containerd", "dnsmasq-base", "gcc", "shellcheck", "--no-remove",
        ];
        foreach (var name in packages)
        {
            Assert.Contains(name, installed[1].Split(' '));
        }
    }

    [Fact]
    public async Task Keeps_the_programs_of_Docker_and_disables_only_the_new_services()
    {
        Put("bin/id", "echo 0");
        Put("bin/runc", "");
        Put("bin/containerd", "");
        Put("bin/systemctl", "echo \"$*\" >>disabled");
        Put("bin/dpkg-query", """
            if [ "$1" = -L ]; then shift; printf '/lib/systemd/system/%s.service\n' "$@"; exit; fi
            echo installed docker
            [ ! -e installed ] || echo installed nginx
            """);
        await Run("--all", "--install", "Model");
        Assert.Empty(File.ReadAllLines(At("installed"))[1].Split(' ').Intersect(["runc", "containerd"]));
        Assert.Equal(["-q disable nginx.service"], File.ReadAllLines(At("disabled")));
    }

    [Theory]
    [InlineData(0, 0, "--all")]
    [InlineData(1000, 2, "--all", "--install")]
    public async Task Otherwise_says_what_to_install(int user, int expected, params string[] options)
    {
        Put("bin/id", $"echo {user}");
        var (_, error, exit) = await Run(options);
        Assert.Contains("sudo bash infra/testing/packages.sh --install", error, StringComparison.Ordinal);
        Assert.Contains("fish zsh", error, StringComparison.Ordinal);
        Assert.Equal((false, expected), (File.Exists(At("installed")), exit));
    }

    [Theory]
    [InlineData("-trait- Tier=Machines -trait- Tier=Long -trait- Tier=Integration")]
    [InlineData("-trait- Tier=Machines -trait- Tier=Long", "--all")]
    [InlineData("-trait Tier=Long", "--long")]
    [InlineData("-trait Tier=Machines", "--machines")]
    public async Task Each_tier_runs_its_own_tests_and_installs_nothing_unasked(string filter, params string[] options)
    {
        Put("bin/id", "echo 0");
        Put("tests/Lepton.Model.Tests/ReleaseTests.cs", "[MachinesTier]\n[Fact, LongTier]");
        Project("Model", "", Passes, "shift 6; echo \"$*\" >seen");
        await Run(options);
        Assert.Equal([$"{filter} -longRunning 300 -reporter verbose"], File.ReadAllLines(At("seen")));
        Assert.False(File.Exists(At("installed")));
    }

    [Theory]
    [InlineData("22f46593", "--all")]
    [InlineData("")]
    public async Task Builds_the_last_release_before_the_tests_that_need_it(string built, params string[] options)
    {
        Put("tests/Shared/LastRelease.cs", "private const string Commit = \"22f46593\";");
        Put("infra/testing/release.sh", "echo \"$1\" >release");
        Project("Store", "../Shared/LastRelease.cs", Passes, "cat release >seen");
        await Run(options);
        Assert.Equal(built, File.ReadAllText(At("seen")).Trim());
    }

    [Fact]
    public async Task The_tests_of_the_agent_run_beside_those_of_fleets_on_four_cores()
    {
        Put("bin/nproc", "echo 4");

        // Each project ends only when the other one has begun.
        static string Meets(string own, string other) =>
            $": >{own}; timeout 180 sh -c 'until [ -e {other} ]; do timeout 0.1 tail -f /dev/null; done; :'";
        Project("Agent", "../Shared/PodmanImage.cs", Passes, Meets("agent", "fleets"));
        Project("EndToEnd", "../Shared/Servers/*.cs", Passes, Meets("fleets", "agent"));
        var (output, _, exit) = await Run("--all", "Agent", "EndToEnd");
        Assert.Equal(("6 passed, 0 failed, 0 skipped", 0), (output[^1], exit));
    }

    [Fact]
    public async Task A_project_that_hangs_is_ended_as_a_failure()
    {
        FakeClock(load: 1, "until [ -e begun ]; do :; done");
        Project("Model", "", Passes, ": >begun; exec tail -f /dev/null");
        var (output, _, exit) = await Run("Model");
        Assert.Equal(("3 passed, 1 failed, 0 skipped", 1), (output[^1], exit));
        Assert.Contains("No test has finished for 900 seconds, so the project is ended.", output);
    }

    [Theory]
    [InlineData(1, "A.Test [FINISHED]", 0)]
    [InlineData(8, "", 0)]
    [InlineData(1, "[Long Running Test] A.Test", 1)]
    public async Task A_project_outlasts_the_limit_while_tests_finish_or_cores_are_busy(int load, string line, int code)
    {
        // The project ends at the 120th look at it, after 1,200 seconds of the fake clock.
        FakeClock(load, $"""
            echo '{line}'; echo >>looks
            [ "$(grep -c '' looks)" -lt 120 ] || (: >over; {Real("sleep")} 1)
            """);
        Project("Model", "", Passes, $"until [ -e over ]; do {Real("sleep")} 0.1; done");
        Assert.Equal(code, (await Run("Model")).Exit);
    }

    [Theory]
    [InlineData("")]
    [InlineData("true", "--all")]
    public async Task Only_the_whole_run_lints_and_builds_with_analyzers(string checks, params string[] options)
    {
        Put("bin/dotnet", "case $1 in --version) echo 11.0.100;; build) echo \"$LeptonChecks\" >built;; esac");
        Put("infra/lint.sh", ": >linted");
        await Run(options);
        Assert.Equal((checks, checks != ""), (File.ReadAllText(At("built")).Trim(), File.Exists(At("linted"))));
    }

    [Theory]
    [InlineData("true", 1)]
    [InlineData(null, 0)]
    public async Task A_skip_fails_in_CI(string? ci, int expected)
    {
        _ci = ci;
        Project("Model", "", "Total: 5, Errors: 0, Failed: 0, Skipped: 1");
        var (output, _, exit) = await Run("--all", "Model");
        Assert.Equal(("4 passed, 0 failed, 1 skipped", expected), (output[^1], exit));
    }

    [Fact]
    public async Task Prints_the_new_seed_that_it_gives_the_tests()
    {
        Project("Model", "", Passes, "echo \"$LEPTON_TEST_SEED\" >seen");
        var (_, error, _) = await Run("--new-seeds", "Model");
        Assert.Contains($"LEPTON_TEST_SEED={File.ReadAllLines(At("seen"))[0]}.", error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Counts_all_projects_and_names_the_one_that_failed()
    {
        Project("Model", "", "Total: 5, Errors: 0, Failed: 1, Skipped: 1", "exit 1");
        var (output, error, exit) = await Run();
        Assert.Equal("9 passed, 1 failed, 1 skipped", output[^1]);
        Assert.Equal(3, output.Count(line => line.Contains(".Tests ") && line.Contains(" s CPU")));
        Assert.Contains("Failed: Lepton.Model.Tests", error, StringComparison.Ordinal);
        Assert.Equal(1, exit);
    }

    [Theory]
    [InlineData("infra/lint.sh", "9 passed, 1 failed, 0 skipped")]
    [InlineData("tests/Lepton.Store.Tests/bin/Release/net11.0/Lepton.Store.Tests", "7 passed, 1 failed, 0 skipped")]
    public async Task A_linter_that_complains_and_a_project_that_crashes_count_as_a_failure(string program, string last)
    {
        Put(program, "echo it broke >&2; exit 1");
        var (output, _, exit) = await Run("--all");
        Assert.Equal((last, 1), (output[^1], exit));
        Assert.Contains("it broke", output);
    }

    [Fact]
    public async Task Linters_that_cannot_be_installed_count_as_skipped()
    {
        Put("infra/lint.sh", "echo '[SKIP] no ruff' >&2; exit 77");
        var (output, _, exit) = await Run("--all");
        Assert.Equal(("9 passed, 0 failed, 1 skipped", 0), (output[^1], exit));
        Assert.Contains("[SKIP] no ruff", output);
    }

    [Theory]
    [InlineData(true, "4 passed, 1 failed, 0 skipped")]
    [InlineData(false, "0 passed, 0 failed, 1 skipped")]
    public async Task Counts_the_tests_in_Python_and_skips_them_without_it(bool hasPython, string last)
    {
        const string Counts = "Lepton.Python.Tests Total: 5, Errors: 0, Failed: 1, Skipped: 0, Not Run: 0,";
        Put("tests/Lepton.Python.Tests/run.py", $"echo '{Counts}'");
        if (hasPython) Put("bin/python3", "exec \"$2\"");
        var (output, _, _) = await Run("--all", "Python");
        Assert.Equal(last, output[^1]);
    }

    [Fact]
    public async Task Gives_the_tests_uv_and_installs_it_once()
    {
        foreach (var name in new[] { "sha256sum", "flock", "ln" })
        {
            File.CreateSymbolicLink(At($"bin/{name}"), Real(name));
        }

        Put("infra/testing/python-tools.txt", "uv==1");
        Put("made/uv", "echo the pinned uv");
        Put("bin/micromamba", "echo \"$5\" >>created; mkdir \"$5\"; ln -s \"$PWD/made\" \"$5/bin\"");
        Project("Store", "Shared/Servers", Passes, "uv >>seen");
        await Run("--all", "Store");
        await Run("--all", "Store");
        Assert.Equal(["the pinned uv", "the pinned uv"], File.ReadAllLines(At("seen")));
        Assert.Distinct(File.ReadAllLines(At("created")));
    }

    [Fact]
    public async Task Runs_no_test_after_a_build_that_failed()
    {
        Put("bin/dotnet", "case $1 in --version) echo 11.0.100;; build) echo error CS0103; exit 1;; esac");
        var (output, _, exit) = await Run();
        Assert.Equal(("0 passed, 1 failed, 0 skipped", 1), (output[^1], exit));
        Assert.Contains("error CS0103", output);
    }

    [Theory]
    [InlineData("--quick", "3 passed, 0 failed, 0 skipped")]
    [InlineData("Model", "3 passed, 0 failed, 0 skipped")]
    public async Task Builds_only_the_projects_that_it_runs(string choice, string last)
    {
        Put("bin/id", "echo 0");
        Project("Kubernetes", "../Shared/Kubernetes/*.cs");
        var (output, _, exit) = await Run(choice);
        Assert.Equal((last, 0), (output[^1], exit));
        Assert.False(File.Exists(At("installed")));
        Assert.Contains(
            """["tests/Lepton.Model.Tests/Lepton.Model.Tests.csproj"]""",
            File.ReadAllText(At("built")),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Lists_the_slowest_tests_first()
    {
        const string Tests = """<test name="Lepton.A.Fast" time="9.5" /><test name="Lepton.A.Slow" time="12.1" />""";
        Project("Model", "", Passes, $"echo '{Tests}' >\"$4\"");
        var (output, _, _) = await Run("--slowest", "Model");
        Assert.Equal(["   12 s  A.Slow", "    9 s  A.Fast"], output.Where(line => line.Contains(" s  A.")));
    }

    [Theory]
    [InlineData("error setting rlimit type 7", null, "nofile=4096:4096")]
    [InlineData("error setting rlimit type 7", "own.conf", "the user's own")]
    [InlineData("no such file", null, "none")]
    public async Task Lowers_the_limits_of_podman_only_where_it_must(string podman, string? own, string seen)
    {
        _containersConf = own;
        Put("own.conf", "the user's own");
        Put("bin/podman", $"echo {podman} >&2; exit 126");
        Project("Store", "Shared/Servers", Passes, "{ cat \"$CONTAINERS_CONF\" || echo none; } >seen");
        await Run("--all", "Store");
        Assert.Contains(seen, File.ReadAllText(At("seen")), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--fast")]
    [InlineData("--install")]
    [InlineData("Modell")]
    public async Task Refuses_what_it_does_not_know(string argument)
    {
        var (_, error, exit) = await Run(argument);
        Assert.Equal(2, exit);
        Assert.Contains(argument, error, StringComparison.Ordinal);
    }

    private static string Real(string name) => (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':')
        .Select(folder => Path.Combine(folder, name)).FirstOrDefault(File.Exists) ?? throw new FileNotFoundException($"There is no {name} in the PATH.");

    private string At(string path)
    {
        var whole = Path.Combine(_root, path);
        Directory.CreateDirectory(Path.GetDirectoryName(whole)!);
        return whole;
    }

    /// <summary>Makes each sleep of the watchdog run a script instead, on a machine with this load average.</summary>
    private void FakeClock(int load, string sleep)
    {
        File.Delete(At("bin/sleep"));
        File.Delete(At("bin/head"));
        Put("bin/sleep", sleep);
        Put("bin/head", $"if [ \"$3\" = /proc/loadavg ]; then echo {load}.00; else {Real("head")} \"$@\"; fi");
    }

    private void Project(string word, string uses, string counts = Passes, string then = "")
    {
        var name = $"Lepton.{word}.Tests";
        Put($"tests/{name}/{name}.csproj", uses);
        Put($"tests/{name}/bin/Release/net11.0/{name}", $"echo '   {name}  {counts}, Not Run: 0, Time: 1s'\n{then}");
    }

    private void Put(string path, string script)
    {
        File.WriteAllText(At(path), $"#!{Real("sh")}\n{script}\n");
        if (OperatingSystem.IsWindows()) return;
        File.SetUnixFileMode(At(path), UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
    }

    private async Task<(string[] Output, string Error, int Exit)> Run(params string[] arguments)
    {
        var start = new ProcessStartInfo(Real("bash"), [At("infra/test.sh"), .. arguments])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        start.Environment["PATH"] = Path.Combine(_root, "bin");
        start.Environment["CONTAINERS_CONF"] = _containersConf;
        start.Environment["XDG_CACHE_HOME"] = At("cache");
        start.Environment["LEPTON_TEST_PYTHON"] = null;
        start.Environment["LEPTON_TEST_SEED"] = null;
        start.Environment["LEPTON_TEST_JOBS"] = null;
        start.Environment["LeptonChecks"] = null;
        start.Environment["CI"] = _ci;
        using var process = Process.Start(start)!;
        var (output, error) = (process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        await process.WaitForExitAsync(TestContext.Current.CancellationToken);
        return ((await output).TrimEnd().Split('\n'), await error, process.ExitCode);
    }
}
