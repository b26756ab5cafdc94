using System.Text;
using Lepton.Cli;

namespace Lepton.Conservation.Tests.Fleets;

/// <summary>What a call of <c>lepton</c> has printed, and its exit code.</summary>
internal sealed record Shell(int Exit, string Said)
{
    /// <summary>Runs the command line in this process.</summary>
    public static async Task<Shell> Lepton(Uri server, params string[] arguments)
    {
        using var output = new MemoryStream();
        using var error = new MemoryStream();
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(3));
        int exit;
        using (var terminal = new Terminal(Stream.Null, output, error, isTerminal: false, width: 120, _ => null))
        {
            string[] all = ["--server", $"{server}", .. arguments];
            exit = await LeptonCommand.Run(all, terminal, new Impatient(), limit.Token);
        }

        return new(exit, Encoding.UTF8.GetString([.. output.ToArray(), .. error.ToArray()]).Trim());
    }

    /// <summary>Measured times seem ten times as long, so a download gives a silent node up after 3 s.</summary>
    private sealed class Impatient : TimeProvider
    {
        public override long TimestampFrequency => base.TimestampFrequency / 10;
    }
}
