using System.CommandLine;
using Lepton.Cli.Commands;
using Lepton.Cli.Running;

namespace Lepton.Cli.Sessions;

/// <summary>Submits the programs that run a notebook or a workspace, keep its files, and end it when idle.</summary>
internal static class Launchers
{
    public const string Label = "lepton.dev/interactive";

    private const string Future = "from __future__ import annotations\n";
    private const string Credentials = "from lepton_orleans._credentials import holds_credentials\n";

    /// <summary>A launcher keeps the changed files of the working folder as a checkpoint.</summary>
    private static readonly string[] s_saving = ["checkpoint.every=30s", "preemption.graceSeconds=60"];

    public static Option<TimeSpan?> Idle() => new("--idle")
    {
        Description = "End it when it was unused for so long. Default: 1h.",
        HelpName = "TIME",
        CustomParser = Durations.Parse,
    };

    public static string IdleVariable(string name, TimeSpan? idle) =>
        FormattableString.Invariant($"{name}={(idle ?? TimeSpan.FromHours(1)).TotalSeconds}");

    /// <summary>Returns shell lines that run a launcher. With -I, no file of the user hides a module.</summary>
    public static string Python(string launcher)
    {
        var shared = Read("changes.py").Replace(Future, "", StringComparison.Ordinal)
            .Replace(Credentials, Read("_credentials.py"), StringComparison.Ordinal);
        var whole = Read(launcher).Replace("from changes import OUTPUTS, Changes\n", shared, StringComparison.Ordinal);
        return $"exec python3 -I - <<'PYTHON'\n{whole}PYTHON\n";
    }

    public static string Read(string resource)
    {
        using var reader = new StreamReader(typeof(Launchers).Assembly.GetManifestResourceStream(resource)!);
        return reader.ReadToEnd().ReplaceLineEndings("\n");
    }

    /// <summary>Returns the id of the job.</summary>
    public static async Task<string> Submit(CommandContext context, RunAsked asked, params string[] changes)
    {
        var files = asked.Files ?? (asked.Setup is null ? null : ".");
        asked = asked with
        {
            Files = files, NoFiles = files is null, Labels = [.. asked.Labels, $"{Label}=yes"],
        };
        var (json, _) = await RunCommand.Spec(context, asked, [.. s_saving, .. changes]);
        var job = (await RunCommand.Submit(context, json, null)).Job;
        context.Print.Note($"{job} accepted  {asked.Name}");
        return job;
    }
}
