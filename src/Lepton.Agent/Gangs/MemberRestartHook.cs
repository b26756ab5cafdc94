using Lepton.Agent.Attempts;
using Lepton.Model;

namespace Lepton.Agent.Gangs;

/// <summary>Restarts the failed program of a gang member within its attempt, so its address and GPUs stay.</summary>
internal sealed class MemberRestartHook(RetryPolicy retry, AttemptFolder folder) : IAttemptHook
{
    /// <summary>The command is in the script, so a search for the program's name does not find its shell.</summary>
    public async Task Prepare(WorkloadDraft draft, CancellationToken cancel)
    {
        using var loop = new StreamReader(typeof(MemberRestartHook).Assembly.GetManifestResourceStream("restart.sh")!);
        var words = draft.Command.Select(word => $"'{word.Replace("'", "'\\''", StringComparison.Ordinal)}'");
        var script = $"set -- {retry.Max} {string.Join(' ', words)}\n{await loop.ReadToEndAsync(cancel)}";
        draft.Command.Clear();
        draft.Command.AddRange("/bin/sh", folder.Write(folder.Inputs, ".restart", script));
    }
}
