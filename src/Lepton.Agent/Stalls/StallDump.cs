using System.Net.Sockets;
using System.Text;
using Lepton.Agent.Attempts;
using Lepton.Agent.Sessions;
using Lepton.Agent.Transfers;
using Lepton.Links;
using Lepton.Model;

namespace Lepton.Agent.Stalls;

/// <summary>Runs <c>progress.onStall</c> as a session of a stalled attempt, and then kills the attempt.</summary>
/// <remarks>There is no SIGTERM: a hung program cannot save, and half a gang must not.</remarks>
/// <param name="dumpLimit">How long the command may run.</param>
internal sealed class StallDump(
    Assignment assignment, AttemptFolder folder, AttemptSessions sessions, Staging staging, TimeSpan dumpLimit)
{
    private const int MostBytes = 1 << 20;

    /// <summary>The program gets this time to answer a signal, and other members to finish their dumps.</summary>
    private static readonly TimeSpan s_linger = TimeSpan.FromSeconds(1);

    public async Task RunAndKill(IExecution execution)
    {
        try
        {
            folder.TellLog("the attempt is stalled: it has had no new step or checkpoint for too long");
            if (assignment.Run.Template.Progress is not { OnStall: { IsDefaultOrEmpty: false } command }) return;
            using var limit = new CancellationTokenSource(dumpLimit);
            var outcome = await Run(new ExecRequest(command, HasInput: false, null, null), limit.Token);
            folder.TellLog($"progress.onStall {outcome}");
            await TaskWait.EndsWithin(execution.Exited, s_linger);
        }
        finally
        {
            execution.Stop(null);
        }
    }

    private async Task<string> Run(ExecRequest request, CancellationToken limit)
    {
        try
        {
            if (folder.Secrets.Count == 0)
            {
                // An agent that has adopted the attempt does not know yet what to mask.
                folder.Secrets = [.. (await staging.Secrets(assignment, limit)).Values];
            }

            using var process = sessions.Start(await sessions.Plan(request, limit), request);
            process.Input.Dispose();
            var printed = await Task.WhenAll(Read(process.Output, limit), Read(process.Errors!, limit));
            Native.Append(folder.Log, string.Concat(printed));
            return $"ended with exit code {await process.ExitCode.WaitAsync(limit)}";
        }
        catch (OperationCanceledException)
        {
            return $"was killed after {dumpLimit.TotalSeconds:0} s";
        }
        catch (Exception refused) when (refused is SessionRefusedException or PreparationException)
        {
            return $"could not be started: {refused.Message}";
        }
    }

    private async Task<string> Read(Socket stream, CancellationToken limit)
    {
        using var kept = new MemoryStream();
        var buffer = new byte[16 << 10];
        try
        {
            while (await stream.ReceiveAsync(buffer, limit) is > 0 and var length)
            {
                if (kept.Length < MostBytes) await kept.WriteAsync(buffer.AsMemory(0, length), limit);
            }
        }
        catch (Exception cut) when (cut is OperationCanceledException or SocketException)
        {
            // What it has printed so far is kept.
        }

        var text = folder.Masked(Encoding.UTF8.GetString(kept.ToArray()));
        if (kept.Length < MostBytes) return text is "" or [.., '\n'] ? text : text + "\n";

        // The last line is dropped, because it may end in the middle of a secret.
        return text[..(text.LastIndexOf('\n') + 1)] + "[lepton: further output of progress.onStall is not kept]\n";
    }
}
