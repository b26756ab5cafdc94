using Lepton.Client;
using Lepton.Client.Wire;
using static Lepton.Worlds.Tests.Scene;

namespace Lepton.Worlds.Tests;

/// <summary>Deletions of jobs, sent through a region that does not own them.</summary>
public sealed class DeletionTests
{
    [Fact]
    public void Only_its_team_deletes_an_ended_job_that_is_not_kept_and_hears_who_did()
    {
        using var scene = new Scene();
        var (job, ada) = (scene.Submit(), scene.User("ada"));
        DeletedJob Delete(ILepton who, bool dryRun = false) =>
            Assert.Single(scene.Do(who.DeleteJobsAsync(new() { Ids = [job], DryRun = dryRun })).Items);

        Assert.EndsWith("has not ended.", Delete(ada).Skipped?.Detail);
        scene.Pass(RunSeconds + 30);
        scene.Do(ada.KeepJobAsync(job));
        Assert.EndsWith("is kept.", Delete(ada).Skipped?.Detail);
        scene.Do(ada.KeepJobAsync(job, keep: false));
        Assert.Equal(ProblemCodes.NotFound, Delete(scene.User("eve", "vision")).Skipped?.Code);
        Assert.Equal(ProblemCodes.NotAllowed, Delete(scene.User("bob", "nlp", "night")).Skipped?.Code);
        Assert.Null(Delete(ada, dryRun: true).Skipped);
        Assert.Null(scene.Do(ada.GetJobAsync(job)).ExpiresAt);

        Assert.True(Delete(ada) is { Skipped: null, Earlier: null });
        scene.Restart(East);

        Assert.StartsWith("deleted by ada on ", Delete(scene.User("bob")).Earlier);
        Assert.StartsWith($"Job {job} was deleted by ada on ", scene.Refusal(ada.GetJobAsync(job)).Message);
        Assert.DoesNotContain("ada", scene.Refusal(scene.User("eve", "vision").GetJobAsync(job)).Message);
    }

    [Fact]
    public void The_deletion_of_working_files_is_recorded_once()
    {
        using var scene = new Scene();
        var job = scene.Submit();
        scene.Pass(RunSeconds + 30);

        foreach (var name in (string[])["ada", "bob"])
        {
            scene.Do(scene.User(name).DeleteJobsAsync(new() { Ids = [job], WorkingFilesOnly = true }));
        }

        var deletion = Assert.Single(scene.Do(scene.Operator.GetJobAsync(job)).Deleted!.Value);
        Assert.Equal(("workingFiles", "ada"), (deletion.Part, deletion.By));
    }

    [Fact]
    public void No_choice_or_an_empty_one_never_means_all_jobs()
    {
        using var scene = new Scene();
        DeleteOptions[] unclear =
        [
            new(), new() { Filter = new() }, new() { Ids = [""] },
            new() { OlderThan = TimeSpan.Zero, Filter = new() { Name = "" } },
            new() { Ids = ["job1"], OlderThan = TimeSpan.Zero },
        ];

        Assert.All(
            unclear,
            options => Assert.Equal(
                ProblemCodes.BadParameter, scene.Refusal(scene.Operator.DeleteJobsAsync(options)).Code));
    }
}
