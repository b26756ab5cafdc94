using System.Text;
using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Cli.Running;

/// <summary>
/// What Ctrl-C means to a program that runs elsewhere: it goes on. Whoever pressed the keys is told how to come back to
/// it, and asked whether it shall end.
/// </summary>
internal static class LastQuestion
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(10);

    /// <summary>True: it was asked to end.</summary>
    public static async Task<bool> Ask(CommandContext context, string job, string comeBack)
    {
        var terminal = context.Terminal;
        await terminal.Out.FlushAsync(CancellationToken.None);
        if (terminal.MayAsk()) await terminal.Error.WriteLineAsync();       // behind the ^C
        await terminal.Error.WriteLineAsync($"{job} is still running. Come back with:\n  {comeBack}");
        if (!terminal.MayAsk())
        {
            await terminal.Error.WriteLineAsync($"or end it with:\n  lepton cancel {job}");
            return false;
        }

        await terminal.Error.WriteAsync("Cancel it? [y/N] ");
        if (!IsYes(terminal.In)) return false;
        using var limit = new CancellationTokenSource(s_patience, context.Time);
        try
        {
            var why = new CancelOptions("cancelled with Ctrl-C");
            await context.Until(limit.Token).Lepton.CancelJobAsync(job, why, limit.Token);
        }
        catch (LeptonException over) when (over.Code == ProblemCodes.AlreadyEnded)
        {
            // That is what was wanted.
        }

        return true;
    }

    private static bool IsYes(Stream input)
    {
        using var reader = new StreamReader(input, Encoding.UTF8, false, 256, leaveOpen: true);
        return reader.ReadLine()?.Trim().ToUpperInvariant() is "Y" or "YES";
    }
}
