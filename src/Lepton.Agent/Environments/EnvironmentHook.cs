using Lepton.Agent.Attempts;
using Lepton.Model;

namespace Lepton.Agent.Environments;

/// <summary>Holds the cache folder and the environment of an attempt, and runs its command in that.</summary>
/// <param name="cudaVersion">Returns the CUDA version of the node's driver, or null.</param>
internal sealed class EnvironmentHook(Assignment assignment, EnvironmentStore store, Func<string?> cudaVersion)
    : IAttemptHook
{
    public Task Prepare(WorkloadDraft draft, CancellationToken cancel)
    {
        var run = assignment.Run;
        var (cache, environment) = store.Enter(assignment, draft.User);
        draft.Variables["LEPTON_CACHE_DIR"] = cache;
        draft.SharedFolders.Add(cache);
        if (environment is null) return Task.CompletedTask;

        var hasOwnHome = draft.User is null && run.Template.Image is null;
        draft.Wrappers.AddRange(SetupCommand.Wrap(run, [], environment, hasOwnHome, cudaVersion(), draft.Variables));
        draft.SharedFolders.Add(environment.Home);
        if (run.IsSetupOnly) draft.Command.Clear();
        return Task.CompletedTask;
    }

    public void Adopt() => store.Adopt(assignment);

    public Task<AttemptEnd> Ended(AttemptEnd end, EndedExecution execution, CancellationToken cancel)
    {
        var isBuilt = store.HasBuilt(assignment.Run);
        if (isBuilt) store.Tell();
        return Task.FromResult(SetupEnd.Of(assignment.Run, end, isBuilt));
    }

    public void Release() => store.Leave(assignment.Attempt);
}
