using System.Text;
using Lepton.Cli;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Conservation.Tests.Drawing;
using Lepton.Conservation.Tests.Fleets;

namespace Lepton.Conservation.Tests.Judging;

/// <summary>Fetches what a job has left, as its user would, and compares that with the plain folder.</summary>
internal sealed class Judge(SmallFleet fleet, SeedJob job)
{
    private readonly Excuses _excuses = new(fleet, job);
    private readonly string _got = Path.Combine(job.Folder, $"got-{Guid.NewGuid():N}");
    private Shell _download = new(0, "");
    private bool _isFinal;

    private string Unsaved => $"{_got}/.unsaved";

    /// <summary>While a fault lasts a download may fail. One that reports success must be whole.</summary>
    public async Task<List<Loss>> Early()
    {
        _download = await fleet.Run("download", job.Id, "-o", _got);
        return _download.Exit == ExitCodes.Done ? await Compare() : [];
    }

    /// <summary>In a sound fleet, the download is repeated while a region cannot be reached.</summary>
    public async Task<List<Loss>> Final()
    {
        _isFinal = true;
        if (job.Plan.Kind == Kind.Workspace) _download = await job.ContinueWorkspace(_got);
        else _download = await Fetch("download", job.Id, "-o", _got);

        // Files that a workspace could not save count only if its user is told where they are.
        if (job.HasUnsavedFiles) await Fetch("download", job.Id, "-o", Unsaved);
        return await Compare();
    }

    private async Task<Shell> Fetch(params string[] arguments)
    {
        var answer = await fleet.Run(arguments);
        for (var left = 3; left > 0 && answer.Exit == ExitCodes.Unreachable; left--)
        {
            answer = await fleet.Run(arguments);
        }

        return answer;
    }

    private async Task<List<Loss>> Compare()
    {
        try
        {
            return await Missing() is [_, ..] losses
                ? [.. losses, new("", $"The download has ended with {_download.Exit}: {_download.Said}")]
                : [];
        }
        catch (LeptonException gone) when (gone.Code == ProblemCodes.NotFound)
        {
            return _excuses.IsDeleted(gone.Message) ? [] : [new("the whole job is gone", gone.Message)];
        }
        finally
        {
            if (Directory.Exists(_got)) Directory.Delete(_got, recursive: true);
        }
    }

    private async Task<List<Loss>> Missing()
    {
        var (losses, record) = (new List<Loss>(), await Patiently.Ask(() => fleet.Lepton.GetJobAsync(job.Id)));
        foreach (var plain in job.Tasks)
        {
            if (plain.Runs() is not [.., var last]) continue;
            var task = await Patiently.Ask(() => fleet.Lepton.GetTaskAsync(last.Task));
            var at = job.Tasks.Count == 1 ? _got : $"{_got}/{task.Index}";
            foreach (var file in plain.Files())
            {
                if (_excuses.IsDeleted(file, task, record) || _excuses.IsLost(file, task)) continue;
                if (await IsThere(file, at) || IsReplacedByFinalSave(file, last, at)) continue;
                var how = PlainFolder.Read($"{at}/{file.Name}") is null ? "is missing" : "has other bytes";
                losses.Add(Loss.Of(file, file.Writer == last, how));
            }

            losses.AddRange(await LostLogs(plain, task));
            if (plain.GivenTo(last) is { } given) losses.AddRange(NotPassedOn(given));
        }

        return losses;
    }

    private async Task<bool> IsThere(PlainFile file, string at)
    {
        var content = PlainFolder.Read(file.Path);
        bool IsIn(string folder) => PlainFolder.Read($"{folder}/{file.Name}") is { } got && got.SequenceEqual(content);

        // One download holds several of a task's folders, so a name that is taken moves aside.
        if (IsIn(at) || IsIn(Unsaved) || IsIn($"{Unsaved}/unsent-checkpoint/files")) return true;
        if (file.Area == PlainFolder.Work) return IsIn($"{at}/working-folder") || IsIn($"{at}/work");
        if (file.Area == PlainFolder.Out) return false;
        if (IsIn($"{at}/unsent-checkpoint")) return true;
        var task = file.Writer.Task;
        foreach (var set in (await Patiently.Ask(() => fleet.Lepton.ListCheckpointsAsync(task))).Items)
        {
            var folder = $"{_got}/.sets/{set.Id}";
            string[] download = ["checkpoints", task, "--checkpoint", set.Id, "--download", folder];
            if (!Directory.Exists(folder)) await Fetch(download);
            if (IsIn(folder)) return true;
        }

        return false;
    }

    /// <summary>A final checkpoint folder becomes outputs, and so replaces those of earlier attempts.</summary>
    private static bool IsReplacedByFinalSave(PlainFile file, Run last, string at) =>
        file.Area == PlainFolder.Out && file.Writer != last
        && PlainFolder.Read($"{last.Files}/{PlainFolder.Checkpoint}/{file.Name}") is { } save
        && PlainFolder.Read($"{at}/{file.Name}") is { } got && got.SequenceEqual(save);

    private async Task<List<Loss>> LostLogs(PlainFolder plain, TaskDetail task)
    {
        var losses = new List<Loss>();

        // The log of a task that has just ended may be on its way.
        if (!_isFinal || job.Plan.Kind == Kind.Workspace) return losses;
        foreach (var run in plain.Runs().Where(run => run.HasWritten && !_excuses.IsLost(run, task)))
        {
            // A plain disk that refuses a run's files refuses the lines of its log too.
            if (run.MetFullDisk) continue;
            var page = await Patiently.Ask(() => fleet.Lepton.ReadLogAsync(task.Id, new(run.Attempt)));
            var log = Encoding.UTF8.GetString(page.Bytes.Span);
            if (log.Contains($"This is run {run.Number} of", StringComparison.Ordinal)) continue;
            losses.Add(new("log is missing", $"{task.Id}, attempt {run.Attempt} on {run.Node}: {log}"));
        }

        return losses;
    }

    /// <summary>The next step gets the declared outputs of the successful run, or all if none are declared.</summary>
    private IEnumerable<Loss> NotPassedOn(string given) =>
        from plain in job.Tasks
        where plain.Step == job.Plan.Steps[0]
        from file in plain.Files()
        where file.Area == PlainFolder.Out && file.Writer == plain.Runs()[^1] && IsDeclared(plain.Step, file.Name)
        let got = PlainFolder.Read($"{given}/{plain.Index}/{file.Name}")
        where got is null || !got.SequenceEqual(PlainFolder.Read(file.Path))
        select Loss.Of(file, isLast: true, "has not reached the next step");

    private static bool IsDeclared(Step step, string name) => step.Outputs switch
    {
        null => true,
        DrawnFiles.Declared => name.StartsWith($"{DrawnFiles.Declared}/", StringComparison.Ordinal),
        _ => name.Split('/') is [DrawnFiles.Declared, [.., '.', 'p', 't']],
    };
}
