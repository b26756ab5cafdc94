using System.IO.Pipelines;
using System.Text;
using Lepton.Cli;

namespace Lepton.EndToEnd.Tests.Sessions;

/// <summary>A command of <c>lepton</c> in this process, whose output a test reads while it runs.</summary>
internal sealed class OpenCommand : IDisposable
{
    private readonly Pipe _output = new(new PipeOptions(pauseWriterThreshold: 0));
    private readonly MemoryStream _errors = new();
    private readonly CancellationTokenSource _interrupt = new();
    private readonly StreamReader _lines;

    public OpenCommand(Uri server, string[] words, byte[]? input = null, string? key = null)
    {
        _lines = new StreamReader(_output.Reader.AsStream());
        Exit = Task.Run(async () =>
        {
            using var terminal = new Terminal(
                new MemoryStream(input ?? []),
                _output.Writer.AsStream(),
                _errors,
                isTerminal: false,
                120,
                name => name == "LEPTON_TOKEN" ? key : null);
            string[] all = ["--server", server.ToString(), "--timeout", "4m", .. words];
            return await LeptonCommand.Run(all, terminal, TimeProvider.System, _interrupt.Token);
        });
    }

    public Task<int> Exit { get; }

    public string Errors => Encoding.UTF8.GetString(_errors.ToArray());

    /// <summary>Returns the first line that a command prints in a task. It must succeed.</summary>
    public static async Task<string> InTask(Uri server, string task, string script, string? key = null)
    {
        using var command = new OpenCommand(server, ["exec", task, "sh", "-c", script], key: key);
        Assert.True(await command.Exit == 0, command.Errors);
        return await command.Line();
    }

    public async Task<string> Line() => await _lines.ReadLineAsync() ?? throw new EndOfStreamException(Errors);

    public async Task<byte[]> Bytes()
    {
        using var all = new MemoryStream();
        await _output.Reader.CopyToAsync(all);
        return all.ToArray();
    }

    public void Interrupt() => _interrupt.Cancel();

    public void Dispose()
    {
        Interrupt();
        _lines.Dispose();
        _errors.Dispose();
        _interrupt.Dispose();
    }
}
