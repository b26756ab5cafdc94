using System.Diagnostics;
using System.IO.Pipes;
using System.Text;
using Lepton.Agent.Keeping;
using Lepton.Agent.Maps.Tables.Decoding;

namespace Lepton.Agent.Maps.Tables;

/// <summary>Starts the Parquet decoder of one worker, calls it, and hands it the bytes that it asks for.</summary>
/// <remarks>A call throws <see cref="InvalidDataException"/> if the file is at fault.</remarks>
internal sealed class DecoderProcess : IDisposable
{
    /// <summary>These are SIGHUP, SIGINT, SIGKILL and SIGTERM. They come from outside, and not from a file.</summary>
    private static readonly int[] s_stopped = [129, 130, 137, 143];

    private readonly Process _process;
    private readonly Task<string> _lastWords;
    private bool _hasStarted;

    public DecoderProcess(long memoryBytes)
    {
        var command = Keepers.AgentCommand([DecoderProgram.Verb, $"{memoryBytes}"]);
        var start = new ProcessStartInfo(command[0], command[1..]) { WorkingDirectory = "/" };
        start.RedirectStandardInput = start.RedirectStandardOutput = start.RedirectStandardError = true;

        // The agent's variables may hold credentials.
        foreach (var name in start.Environment.Keys.Where(name => !FindsRuntime(name)).ToList())
        {
            start.Environment.Remove(name);
        }

        start.Environment["DOTNET_EnableDiagnostics"] = start.Environment["DOTNET_gcConcurrent"] = "0";
        start.Environment["DOTNET_GCgen0size"] = "0x400000";

        // Arrow's own allocators reserve far more than they use, and the limit counts that.
        start.Environment["ARROW_DEFAULT_MEMORY_POOL"] = "system";
        _process = Process.Start(start)!;
        _lastWords = FirstLine(_process.StandardError);
    }

    public int Pid => _process.Id;

    /// <summary>Returns the names of the file's columns, and the number of rows in each row group.</summary>
    public async Task<(string[] Names, long[] Groups)> Open(TableStream file, CancellationToken cancel)
    {
        var bytes = await Call(file, DecoderCall.Open, call => call.Write(file.Length), cancel);
        using var answer = new BinaryReader(new MemoryStream(bytes));
        return (answer.ReadList(answer.ReadString), answer.ReadList(answer.ReadInt64));
    }

    public Task Choose(TableStream file, TableColumn[] columns, bool isTyped, CancellationToken cancel)
    {
        return Call(file, DecoderCall.Choose, Write, cancel);

        void Write(BinaryWriter call)
        {
            call.WriteList(columns.Select(column => column.Name), call.Write);
            call.WriteList(columns.Select(column => column.Constant), call.Write);
            call.Write(isTyped);
        }
    }

    /// <summary>Returns this row of a row group and some that follow it, as JSON lines.</summary>
    public Task<byte[]> Read(TableStream file, int group, int row, CancellationToken cancel) =>
        Call(file, DecoderCall.Read, call => call.WriteList([group, row], call.Write), cancel);

    public void Dispose()
    {
        using (_process)
        using (_process.StandardInput.BaseStream)
        using (_process.StandardOutput)
        {
            if (!_process.HasExited) Native.Kill(Pid, Native.SigKill);
        }
    }

    private static bool FindsRuntime(string name) =>
        name == "LD_LIBRARY_PATH" || name.StartsWith("DOTNET_ROOT", StringComparison.Ordinal);

    private static async Task<string> FirstLine(StreamReader errors)
    {
        using (errors)
        {
            var start = new char[400];
            var count = await errors.ReadBlockAsync(start);
            await errors.BaseStream.CopyToAsync(Stream.Null);
            return new string(start, 0, count).Trim().Split('\n')[0];
        }
    }

    private async Task<byte[]> Call(
        TableStream file, DecoderCall call, Action<BinaryWriter> arguments, CancellationToken cancel)
    {
        var (input, output) = (_process.StandardInput.BaseStream, _process.StandardOutput.BaseStream);
        try
        {
            await input.WriteAsync((byte[])[(byte)call, .. DecoderProtocol.Encode(arguments)], cancel);
            for (var head = new byte[1 + sizeof(int)]; ; _hasStarted = true)
            {
                await output.ReadExactlyAsync(head, cancel);
                var body = BitConverter.ToInt32(head, 1) is >= 0 and <= ByteLines.BytesAtMost and var length
                    ? new byte[length]
                    : throw new InvalidDataException($"a row has over {ByteLines.BytesAtMost >> 20} MiB");
                await output.ReadExactlyAsync(body, cancel);
                if (head[0] == (byte)DecoderReply.Answer) return body;
                if (head[0] != (byte)DecoderReply.Fetch) throw new InvalidDataException(Encoding.UTF8.GetString(body));
                await file.CopyRange(BitConverter.ToInt64(body), BitConverter.ToInt64(body, 8), input, cancel);
            }
        }
        catch (IOException closed) when (closed is EndOfStreamException || input is PipeStream { IsConnected: false })
        {
            await _process.WaitForExitAsync(cancel);
            var why = $"the Parquet decoder has ended with code {_process.ExitCode}. {await _lastWords}".TrimEnd();
            throw _hasStarted && !s_stopped.Contains(_process.ExitCode)
                ? new InvalidDataException($"it is damaged or too large: {why}")
                : new IOException(why);
        }
    }
}
