using System.Text.RegularExpressions;
using Lepton.Client;
using Lepton.Tests.Shared;

namespace Lepton.EndToEnd.Tests.Converting;

/// <summary>Each of the scripts runs in a copy of the project: under Slurm and, converted, under Lepton.</summary>
/// <remarks>A script names its arguments in a comment, with bars between them. A job's id may follow "job-".</remarks>
[IntegrationTier]
public sealed partial class SlurmReferenceTests(SharedFleet shared)
{
    private const string ExitCode = "(exit code)";

    private static readonly string s_folder = RepositoryRoot.PathOf("tests/Lepton.EndToEnd.Tests/Converting");

    [Fact]
    public async Task Batch_scripts_leave_the_same_files_and_exit_codes_as_under_slurm()
    {
        Assert.SkipWhen(TestSlurm.Missing is not null, TestSlurm.Missing ?? "");
        var fleet = await shared.Ready();
        await using var slurm = await TestSlurm.Start();
        var scripts = Directory.GetFiles($"{s_folder}/scripts").Order(StringComparer.Ordinal).ToList();

        var references = scripts.ConvertAll(script => UnderSlurm(slurm, script));
        var differences = new List<string>();
        foreach (var (script, reference) in scripts.Zip(references))
        {
            var (found, expected) = (await UnderLepton(fleet, script), await reference);
            Assert.True(expected.Count > 1, $"{script} has made no file under Slurm: exit code {expected[ExitCode]}.");
            differences.AddRange(Differences(Path.GetFileNameWithoutExtension(script), expected, found));
        }

        string[] ofControl =
        [
            "control: (exit code): 5 | 6", "control: differs: one | two", "control: extra: (none) | ",
            "control: missing:  | (none)", "control: mode:  | (executable)",
        ];
        Assert.True(differences.SequenceEqual(ofControl), $"Slurm | Lepton\n{string.Join('\n', differences)}");
    }

    private static IEnumerable<string> Differences(
        string script, Dictionary<string, string> expected, Dictionary<string, string> found) =>
        from name in expected.Keys.Union(found.Keys).Order(StringComparer.Ordinal)
        let slurm = expected.GetValueOrDefault(name, "(none)")
        let lepton = found.GetValueOrDefault(name, "(none)")
        where slurm != lepton
        select $"{script}: {name}: {Start(slurm)} | {Start(lepton)}";

    private static string Start(string text) => text[..Math.Min(text.Length, 1000)].TrimEnd('\n');

    private static string[] ArgumentsOf(string script) =>
        ArgumentsLine().Match(File.ReadAllText(script)).Value.Split('|', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>For an array, sbatch exits with the highest code of its tasks.</summary>
    private static async Task<Dictionary<string, string>> UnderSlurm(TestSlurm slurm, string script)
    {
        var folder = Path.Combine(slurm.Home, Path.GetFileNameWithoutExtension(script));
        await slurm.RunAsRoot("cp", "-r", $"{s_folder}/project", folder);
        File.Copy(script, $"{folder}.sbatch");
        await slurm.RunAsRoot("chown", "-R", "nobody", folder, $"{folder}.sbatch");
        var run = await CommandResult.Of(
            [.. slurm.AsUser, "env", "-C", folder, "sbatch", "--wait", $"{folder}.sbatch", .. ArgumentsOf(script)]);

        // Lepton has its log in place of the output file that no option names.
        foreach (var log in Directory.GetFiles(folder, "slurm-*.out")) File.Delete(log);
        return Outcome(folder, run.Exit);
    }

    private static async Task<Dictionary<string, string>> UnderLepton(Fleet fleet, string script)
    {
        async Task<string> Lepton(params string[] arguments)
        {
            var (exit, output, error) = await CommandLine.RunHere(fleet.Server, arguments);
            Assert.True(exit == 0, $"lepton {string.Join(' ', arguments)} has ended with {exit}: {error}");
            return output;
        }

        var folder = Path.Combine(fleet.Home, $"reference-{Path.GetFileNameWithoutExtension(script)}");
        (await CommandResult.Of(["cp", "-r", $"{s_folder}/project", folder])).OrThrow();
        var spec = await Lepton(["convert", script, "--", .. ArgumentsOf(script)]);
        await File.WriteAllTextAsync($"{folder}/spec.yaml", spec);
        var job = (await Lepton("submit", $"{folder}/spec.yaml", "-o", "name")).Trim();
        await fleet.Eventually($"{script} to end", async client =>
            (await client.GetJobAsync(job)).State is "Succeeded" or "Failed");

        // The first member of a gang runs the script, and has the files of all.
        var isGang = spec.Contains("\nkind: Gang\n", StringComparison.Ordinal);
        var tasks = (await fleet.Client().ListTasksAsync(new TaskFilter { Job = job })).Items
            .Where(task => !isGang || task.Id == $"{job}/0").ToList();
        foreach (var task in tasks) await Lepton("download", task.Id, "--dir", $"{folder}-results");
        return Outcome($"{folder}-results", tasks.Max(task => task.ExitCode));
    }

    /// <summary>The exit code, and the text of each file that the project lacks or has with another text.</summary>
    private static Dictionary<string, string> Outcome(string folder, int? exit)
    {
        var outcome = new Dictionary<string, string> { [ExitCode] = $"{exit}" };
        foreach (var file in Directory.GetFiles(folder, "*", new EnumerationOptions { RecurseSubdirectories = true }))
        {
            var (name, text) = (Path.GetRelativePath(folder, file), File.ReadAllText(file));
            var original = $"{s_folder}/project/{name}";
            if (File.Exists(original) && File.ReadAllText(original) == text) continue;
            var isProgram = new FileInfo(file).UnixFileMode.HasFlag(UnixFileMode.UserExecute);
            outcome.Add(JobId().Replace(name, "job-ID"), isProgram ? $"(executable){text}" : text);
        }

        return outcome;
    }

    [GeneratedRegex("(?<=^# Arguments: ).*", RegexOptions.Multiline)]
    private static partial Regex ArgumentsLine();

    [GeneratedRegex("job-[0-9]+")]
    private static partial Regex JobId();
}
