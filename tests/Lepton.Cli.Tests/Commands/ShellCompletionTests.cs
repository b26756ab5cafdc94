using System.Diagnostics;

namespace Lepton.Cli.Tests.Commands;

/// <summary>The scripts of zsh and fish, loaded into the real shells; skipped where a shell is not installed.</summary>
[IntegrationTier]
public sealed class ShellCompletionTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    [Theory]
    [InlineData("lepton expl", "explain")]
    [InlineData("lepton config use", "use-context")]
    [InlineData("lepton completion f", "fish")]
    [InlineData("lepton tasks --lim", "--limit")]
    [InlineData("lepton tasks -o ya", "yaml")]
    [InlineData("lepton submit my-tr", "my-train.yaml")]
    public async Task Fish_completes_it(string line, string word)
    {
        Assert.SkipUnless(IsInstalled("fish"), "There is no fish in the PATH. Run: apt-get install fish");
        using var folder = await Scripts("fish");
        var (output, error) = await Run(folder, "fish", "--no-config", "-c", $"source lepton.fish; complete -C '{line}'");
        Assert.Equal("", error);
        Assert.Equal([word], output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(l => l.Split('\t')[0]));
    }

    /// <summary>A zsh at a terminal of its own: the line is typed with the tab key, and what the shell makes of it is read.</summary>
    [Fact]
    public async Task Zsh_completes_what_is_typed()
    {
        Assert.SkipUnless(IsInstalled("zsh"), "There is no zsh in the PATH. Run: apt-get install zsh");
        using var folder = await Scripts("zsh");
        string[] typed = ["lepton expl", "lepton config use", "lepton completion f", "lepton tasks --lim", "lepton tasks -o ya", "lepton submit my-tr"];
        string[] whole = ["lepton explain", "lepton config use-context", "lepton completion fish", "lepton tasks --limit", "lepton tasks -o yaml", "lepton submit my-train.yaml"];
        var (output, error) = await Run(
            folder,
            "zsh",
            ["-f", "-c",
            """
            zmodload zsh/zpty
            zpty shell zsh -f -i
            zpty -w shell 'PROMPT="% "; unsetopt beep; autoload -U compinit; compinit -u -D; source ./lepton.zsh; print rea""dy'
            zpty -r shell seen '*ready*'
            for pair in "$@"; do
              zpty -n -w shell "${pair%%=*}"$'\t'
              zpty -r shell seen "*${pair#*=}*" && print -r -- "${pair#*=}"
              zpty -n -w shell $'\C-u'
            done
            zpty -d shell
            """,
            "zsh", .. typed.Zip(whole, (t, w) => $"{t}={w}")]);
        Assert.Equal("", error);
        Assert.Equal(whole, output.Split('\n', StringSplitOptions.RemoveEmptyEntries));
    }

    [Fact]
    public async Task PowerShell_completes_commands_options_values_and_paths()
    {
        Assert.SkipUnless(IsInstalled("pwsh"), "There is no pwsh in the PATH. infra/test.sh --all installs one.");
        using var folder = await Scripts("powershell");
        const string Script = """
            Get-Content lepton.powershell | Out-String | Invoke-Expression
            foreach ($words in 'expl', 'config use', 'tasks --lim', 'tasks -o ya', 'submit my-tr') {
              (TabExpansion2 "lepton $words" "lepton $words".Length).CompletionMatches.CompletionText -join ' '
            }
            """;
        var (output, error) = await Run(
            folder, "env", "POWERSHELL_TELEMETRY_OPTOUT=1", "POWERSHELL_UPDATECHECK=Off", "pwsh", "-nop", "-c", Script);
        Assert.Equal(("explain\nuse-context\n--limit\nyaml\n./my-train.yaml\n", ""), (output, error));
    }

    private static async Task<SpecOnDisk> Scripts(string shell)
    {
        var folder = CliRun.Spec("kind: Task", "my-train.yaml");
        await File.WriteAllTextAsync(Path.Combine(folder.Folder, $"lepton.{shell}"), (await CliRun.Of("completion", shell)).Out);
        return folder;
    }

    private static async Task<(string Output, string Error)> Run(SpecOnDisk folder, string program, params string[] arguments)
    {
        var start = new ProcessStartInfo(program, arguments) { RedirectStandardInput = true, RedirectStandardOutput = true, RedirectStandardError = true, WorkingDirectory = folder.Folder };
        start.Environment["HOME"] = folder.Folder;
        start.Environment["TERM"] = "dumb";
        using var shell = Process.Start(start)!;
        shell.StandardInput.Close();
        var (output, error) = (shell.StandardOutput.ReadToEndAsync(), shell.StandardError.ReadToEndAsync());
        using var limit = new CancellationTokenSource(Patience);
        try
        {
            await shell.WaitForExitAsync(limit.Token);
        }
        catch (OperationCanceledException)
        {
            shell.Kill(entireProcessTree: true);
            Assert.Fail($"{program} did not end within {Patience}; it printed: {await output}");
        }

        return (await output, await error);
    }

    private static bool IsInstalled(string program) =>
        (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':').Any(folder => File.Exists(Path.Combine(folder, program)));
}
