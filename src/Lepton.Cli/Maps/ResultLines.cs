using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Cli.Maps;

/// <summary>Copies the result lines of a map to stdout, each exactly once.</summary>
/// <remarks>It keeps its place by range and byte, so it continues after a broken download or an interrupt.</remarks>
/// <param name="step">Null: the job's only map.</param>
internal sealed class ResultLines(string job, string? step, bool isOrdered)
{
    /// <summary>A map needs no client, so its reader outwaits a slow restart of the server.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan s_longestSilence = TimeSpan.FromSeconds(60);
    private static readonly Backoff s_backoff = new(TimeSpan.FromMilliseconds(50), TimeSpan.FromSeconds(2));

    private readonly MapBar _bar = new();
    private readonly byte[] _buffer = new byte[1 << 16];
    private MapQuery _query = new() { Step = step, Ordered = isOrdered, Wait = true };
    private long _bytesOfRange;
    private int _linesOfRange;
    private int _printed;

    /// <summary>Is called while items are running or done.</summary>
    public Action? Begun { get; set; }

    /// <summary>Prints until no result follows, and returns the last counts.</summary>
    public async Task<MapProgress> Print(CommandContext context)
    {
        try
        {
            while (true)
            {
                var page = await Patiently(context, cancel => context.Lepton.ReadMapAsync(job, _query, cancel));
                if (page.Progress is not { Running: 0, Succeeded: 0, Failed: 0 }) Begun?.Invoke();
                var bar = _bar.Line(page.Progress, context.Time);
                foreach (var range in page.Ranges)
                {
                    context.Print.Status.Show(bar);
                    _printed += await Patiently(context, cancel => Copy(context, range, cancel));
                    _query = _query with { From = _query.From + (isOrdered ? range.Count : 1) };
                    (_bytesOfRange, _linesOfRange) = (0, 0);
                }

                if (page.Ended) return Checked(context, page);
                context.Print.Status.Show(bar);
            }
        }
        finally
        {
            context.Print.Status.Clear();
        }
    }

    private MapProgress Checked(CommandContext context, MapPage last)
    {
        var finished = last.Progress.Succeeded + last.Progress.Failed;
        if (_printed == finished) return last.Progress;
        var again = $"lepton map results {job}{(step is null ? "" : $" --step {step}")}";
        if (!isOrdered || finished == last.Progress.Total)
        {
            throw LeptonException.Of(
                ProblemCodes.Conflict,
                $"{_printed} results were printed, but the map has {finished}. Another region may have taken it over.",
                $"Read them again: {again}");
        }

        context.Print.Warn($"the results stop at unfinished item {_printed}. For all:\n  {again} --unordered");
        return last.Progress;
    }

    private Task<T> Patiently<T>(CommandContext context, Func<CancellationToken, Task<T>> call)
    {
        var (isTold, bytes) = (false, _bytesOfRange);
        return s_backoff.Retry(call, IsTransient, s_patience, context.Time, context.Cancel, HasAdvanced);

        bool IsTransient(Exception e) => e is LeptonException known && ProblemCodes.IsTransient(known.Code);

        bool HasAdvanced()
        {
            if (!isTold) context.Print.Note($"the results of {job} are not available; trying again");
            var before = bytes;
            (isTold, bytes) = (true, _bytesOfRange);
            return bytes > before;
        }
    }

    /// <summary>Writes whole lines, unless one is longer than the buffer. Returns the number of lines.</summary>
    private async Task<int> Copy(CommandContext context, MapRange range, CancellationToken cancel)
    {
        await using var lines = await context.Lepton.OpenMapRangeAsync(job, range.First, step, cancel);
        for (var skip = _bytesOfRange; skip > 0;)
        {
            skip -= await Read(context, lines, _buffer.AsMemory(0, (int)Math.Min(skip, _buffer.Length)));
        }

        for (var held = 0; _linesOfRange < range.Count;)
        {
            held += await Read(context, lines, _buffer.AsMemory(held));
            var end = _buffer.AsSpan(0, held).LastIndexOf((byte)'\n') + 1;
            if (end == 0 && held < _buffer.Length) continue;
            var piece = _buffer.AsMemory(0, end == 0 ? held : end);
            context.Print.Status.Clear();

            // A write that was cancelled halfway would leave the place unknown.
            await context.Terminal.Raw(piece, CancellationToken.None);
            _bytesOfRange += piece.Length;
            _linesOfRange += piece.Span.Count((byte)'\n');
            _buffer.AsSpan(piece.Length..held).CopyTo(_buffer);
            held -= piece.Length;
        }

        return _linesOfRange;
    }

    /// <summary>Reads at least one byte.</summary>
    /// <exception cref="LeptonException">The download has broken, stalled or ended early.</exception>
    private async Task<int> Read(CommandContext context, Stream lines, Memory<byte> into)
    {
        using var silence = new CancellationTokenSource(s_longestSilence, context.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(silence.Token, context.Cancel);
        try
        {
            return await lines.ReadAtLeastAsync(into, 1, throwOnEndOfStream: true, either.Token);
        }
        catch (Exception e) when (e is IOException or HttpRequestException or OperationCanceledException)
        {
            context.Cancel.ThrowIfCancellationRequested();
            throw LeptonException.Of(
                ProblemCodes.ServerUnreachable,
                $"The download of results has broken off: {e.Message}",
                $"Read them again: lepton map results {job}",
                inner: e);
        }
    }
}
