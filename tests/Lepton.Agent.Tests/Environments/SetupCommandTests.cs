using System.Collections.Immutable;
using System.Diagnostics;
using Lepton.Agent.Environments;
using Lepton.Agent.Tests.Kit;
using Lepton.Model;

namespace Lepton.Agent.Tests.Environments;

/// <summary>Runs the scripts that build and enter an environment, with stand-ins that print what they get.</summary>
[IntegrationTier]
public sealed class SetupCommandTests : IAsyncDisposable
{
    private static readonly TaskSetup s_pip = new(SetupKind.Requirements, "requirements.txt");
    private static readonly TaskSetup s_conda = new(SetupKind.Conda, "environment.yml");

    private readonly Bench _bench = new();

    public SetupCommandTests()
    {
        Tool("uv", "echo \"uv $*\"; env");
        Tool("micromamba", "env");
        Tool("sync", "[ -e \"$2/ready\" ] || echo synced before the mark");
        Write("files/requirements.txt", "inhouse");
        Write("home/lock", "");
    }

    public ValueTask DisposeAsync() => _bench.DisposeAsync();

    [Theory]
    [InlineData("PIP_INDEX_URL=file:///own", "^UV_INDEX_URL=file:///own$")]
    [InlineData("PIP_INDEX_URL=file:///own;UV_INDEX_URL=file:///uv", "^UV_INDEX_URL=file:///uv$")]
    [InlineData("PIP_EXTRA_INDEX_URL=file:///a file:///b", "^UV_EXTRA_INDEX_URL=file:///a file:///b$")]
    [InlineData("PIP_FIND_LINKS=/a  /b ", "^UV_FIND_LINKS=/a,/b$")]
    [InlineData("PIP_NO_INDEX=True", "^uv pip install --no-index ")]
    [InlineData("PIP_NO_INDEX=0", "^uv pip install --python ")]
    [InlineData("PIP_CONSTRAINT=pins.txt", "^UV_CONSTRAINT=pins.txt$")]
    [InlineData("PIP_NO_BINARY=:all:", "does not read PIP_NO_BINARY")]
    public async Task The_variables_of_pip_reach_uv_or_are_named(string variables, string line) =>
        Assert.Matches($"(?m){line}", await Run(s_pip, variables));

    [Theory]
    [InlineData("base.txt", "numpy", true)]
    [InlineData("base.txt", "--index-url file:///named", false)]
    [InlineData("uv.toml", "index-url = 'file:///named'", false)]
    [InlineData("uv.toml", "[[index]]\nurl = 'file:///named'\ndefault = true", false)]
    [InlineData("pyproject.toml", "[[tool.uv.index]]\nurl = 'file:///torch'\nexplicit = true", true)]
    public async Task The_index_of_pip_conf_counts_unless_the_project_names_one(string file, string text, bool counts)
    {
        Assert.SkipWhen(File.Exists("/etc/uv/uv.toml"), "This machine's settings of uv would win.");
        Write(".config/pip/pip.conf", "[global]\r\nindex-url = file:///own\r\n[download]\r\nindex-url = file:///no");
        Write("files/requirements.txt", "-r base.txt");
        Write($"files/{file}", text);

        Assert.Equal(counts, (await Run(s_pip)).Split('\n').Contains("UV_INDEX_URL=file:///own"));
    }

    [Theory]
    [InlineData("extra-index-url = file:///a", "^UV_EXTRA_INDEX_URL=file:///a$")]
    [InlineData("Extra_Index_URL:\r\n\tfile:///a \n# no\n\n  file:///b", "^UV_EXTRA_INDEX_URL=file:///a file:///b$")]
    [InlineData("  timeout = 5\n  extra-index-url=file:///a?b=c\n  a = 2", @"^UV_EXTRA_INDEX_URL=file:///a\?b=c$")]
    [InlineData("[install]\nindex-url = file:///a\n[global]\nindex-url = file:///b", "^UV_INDEX_URL=file:///a$")]
    [InlineData("find-links = /a\n  /b", "^UV_FIND_LINKS=/a,/b$")]
    [InlineData("trusted-host =\n  a\n  b:8080", "^UV_INSECURE_HOST=a b:8080$")]
    [InlineData("client-cert = /own.pem", "^SSL_CLIENT_CERT=/own.pem$")]
    [InlineData("no-index = yes", "^uv pip install --no-index ")]
    public async Task Each_source_of_packages_in_pip_conf_reaches_uv(string settings, string line)
    {
        Assert.SkipWhen(File.Exists("/etc/uv/uv.toml"), "This machine's settings of uv would win.");
        Write(".config/pip/pip.conf", $"[global]\n{settings}");

        Assert.Matches($"(?m){line}", await Run(s_pip));
    }

    [Theory]
    [InlineData("hint: use --index-strategy unsafe-best-match", "UV_INDEX_STRATEGY=unsafe-best-match.\n")]
    [InlineData("no such package", "no such package\n")]
    public async Task A_failure_of_uv_ends_with_its_cause_or_remedy(string error, string end)
    {
        Tool("uv", $"[ $1 = venv ] || {{ echo {error} >&2; exit 3; }}");

        Assert.EndsWith(end, await Run(s_pip, exit: 3), StringComparison.Ordinal);
        Assert.False(File.Exists(PathOf("home/ready")));
    }

    [Fact]
    public async Task Extras_are_installed_and_the_environment_is_synced_before_it_is_ready()
    {
        var said = await Run(new(SetupKind.UvLock, "uv.lock") { Extras = ["cu128", "dev"] });

        Assert.Matches("(?s)uv sync .* --extra cu128 --extra dev\n.*synced before the mark", said);
        Assert.True(File.Exists(PathOf("home/ready")));
    }

    [Theory]
    [InlineData(true, null, "", "12.9")]
    [InlineData(true, "13.0", "", "13.0")]
    [InlineData(true, "13.0", "CONDA_OVERRIDE_CUDA=", "")]
    [InlineData(false, "13.0", "", null)]
    public async Task Conda_is_told_of_CUDA_for_a_task_with_GPUs(bool hasGpus, string? driver, string own, string? told)
    {
        var said = await Run(s_conda with { NeedsCuda = hasGpus }, own, driver);

        var pairs = said.Split('\n').Select(line => line.Split('='));
        Assert.Equal(told, pairs.FirstOrDefault(pair => pair[0] == "CONDA_OVERRIDE_CUDA")?[1]);
    }

    [Fact]
    public async Task The_variables_of_a_conda_environment_stay_text_and_yield_to_those_of_the_task()
    {
        Write("home/ready", "");
        Write("home/env/etc/conda/env_vars.d/a.json", """{"OF_PACKAGE":"1","SPLIT":"all"}""");
        Write("home/env/conda-meta/state", """
            {"env_vars": {"SPLIT": "held-out", "OWN": "file", "ODD": "it's \"$(id)\" \\n ü\nb=c"}}
            """);

        var said = (await Run(s_conda, "OWN=task")).Split('\n').ToHashSet();

        HashSet<string> expected = ["OF_PACKAGE=1", "SPLIT=held-out", "OWN=task", "ODD=it's \"$(id)\" \\n ü", "b=c"];
        Assert.Superset(expected, said);
    }

    /// <summary>Returns what the build prints, and then the variables of the task.</summary>
    private async Task<string> Run(TaskSetup setup, string own = "", string? cuda = null, int exit = 0)
    {
        var env = own.Split(';', StringSplitOptions.RemoveEmptyEntries).Select(pair => pair.Split('=', 2))
            .ToImmutableSortedDictionary(pair => pair[0], pair => pair[1]);
        var run = _bench.Assignment(["env"], task => task with { Setup = setup, Env = env }).Run;
        var variables = env.ToDictionary();
        (variables["PATH"], variables["HOME"]) = ($"{PathOf("bin")}:/usr/bin:/bin", PathOf(""));
        variables["LEPTON_FILES_DIR"] = PathOf("files");
        var command = SetupCommand.Wrap(run, ["env"], new(PathOf("home"), false), true, cuda, variables);
        var start = new ProcessStartInfo("/bin/sh", ["-c", "\"$@\" 2>&1", "sh", .. command]);
        start.RedirectStandardOutput = true;
        start.Environment.Clear();
        foreach (var (name, value) in variables) start.Environment[name] = value;
        using var process = Process.Start(start)!;
        var said = await process.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken);
        await process.WaitForExitAsync(TestContext.Current.CancellationToken);
        Assert.True(process.ExitCode == exit, said);
        return said;
    }

    /// <summary>A child writes the file, as one that this process has open for writing may be busy for exec.</summary>
    private void Tool(string name, string script)
    {
        Write(name, $"#!/bin/sh\nunset LEPTON_SETUP_BUILD\n{script}\n");
        using var install = Process.Start("install", ["-D", PathOf(name), PathOf($"bin/{name}")]);
        install.WaitForExit();
    }

    private void Write(string name, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(PathOf(name))!);
        File.WriteAllText(PathOf(name), text);
    }

    private string PathOf(string name) => Path.Combine(_bench.Folder, "setup", name);
}
