using Lepton.Agent.Attempts;
using Lepton.Model;

namespace Lepton.Agent.Environments;

/// <summary>Holds the cache folder and the environment of an attempt, and runs its command in that.</summary>
/// <param name="cudaVersion">Returns the CUDA version of the node's driver, or null.</param>
internal sealed class EnvironmentHook(
    Assignment assignment, AttemptFolder folder, EnvironmentStore store, Func<string?> cudaVersion) : IAttemptHook
{
    private const string Changed = "a task has changed the environment, so it is built again for later tasks. "
        + "Install packages in the setup, and write to the working folder or to LEPTON_CACHE_DIR";

    private bool _mayWrite = assignment.Run.Template.Setup is not null;
    private Task<bool> _sealing = Task.FromResult(false);

    /// <summary>Names the folder of the attempt's environment, if that is not the first one of its key.</summary>
    private string HomeFile => Path.Combine(folder.Path, "environment");

    public async Task Prepare(WorkloadDraft draft, CancellationToken cancel)
    {
        var run = assignment.Run;
        var hasMounts = run.Template.Setup is not null && await draft.HasMounts();
        var (cache, environment) = store.Enter(assignment, draft.User, hasMounts);
        draft.Variables["LEPTON_CACHE_DIR"] = cache;
        draft.SharedFolders.Add(cache);
        if (environment is null) return;

        if (Path.HasExtension(environment.Home)) WholeFile.Write(HomeFile, environment.Home + "\n");
        var hasOwnHome = draft.User is null && run.Template.Image is null;
        draft.Wrappers.AddRange(SetupCommand.Wrap(run, [], environment, hasOwnHome, cudaVersion(), draft.Variables));
        if (run.IsSetupOnly) draft.Command.Clear();
        _mayWrite = !environment.IsReadOnly;
        (_mayWrite ? draft.SharedFolders : draft.ReadOnlyFolders).Add(environment.Home);
        if (!_mayWrite) draft.ProtectedFolders.Add(environment.Home);
        if (environment.WasReady) return;

        // The command starts only when the files of the build are recorded.
        draft.Variables["LEPTON_SETUP_SEAL"] = Path.Combine(environment.Home, EnvironmentSeal.Name);

        // A task that wrote to a hard link would also change the cache that the next build installs from.
        if (!hasMounts || !run.IsSetupOnly) draft.Variables["LEPTON_SETUP_COPIES"] = "yes";
    }

    public void Adopt() => store.Adopt(assignment, _mayWrite ? WholeFile.Line(HomeFile) : null);

    public void Poll()
    {
        if (_mayWrite && _sealing is { IsCompletedSuccessfully: true, Result: false }) _sealing = Task.Run(TrySeal);
    }

    public async Task<AttemptEnd> Ended(AttemptEnd end, EndedExecution execution, CancellationToken cancel)
    {
        // The scheduler then has the node build it without holding GPUs.
        if (_mayWrite && (await _sealing || TrySeal()) && !assignment.Run.IsSetupOnly && IsDropped())
        {
            folder.AddToLog([Changed]);
        }

        var isBuilt = store.HasBuilt(assignment.Attempt);
        if (isBuilt) store.Tell();
        return SetupEnd.Of(assignment.Run, end, isBuilt);
    }

    public void Release() => store.Leave(assignment.Attempt);

    /// <summary>After a fault of the disk, the next poll or the next attempt does the same again.</summary>
    private static bool Tried(Func<bool> call)
    {
        try
        {
            return call();
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private bool TrySeal() => Tried(() => store.Seal(assignment.Attempt));

    private bool IsDropped() => Tried(() => store.DropIfChanged(assignment.Attempt));
}
