using System.Text;
using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Cli.Serving;

/// <summary>Writes the logs of all replicas of a service, each line with its replica before it.</summary>
/// <param name="tail">How many lines of each replica that is there at the start; null: all.</param>
internal sealed class ServiceLogs(CommandContext context, string name, string? team, int? tail)
{
    private const int ShownOfKey = 6;

    /// <summary>A longer line is written in pieces.</summary>
    private const int LongestLine = 1 << 20;

    private static readonly TimeSpan s_lookEvery = TimeSpan.FromSeconds(1);

    private readonly Dictionary<string, Reader> _readers = [];

    public async Task Print()
    {
        await Look(isFirst: true);
        foreach (var reader in _readers.Values) await Flush(reader);
        if (_readers.Count == 0) context.Print.Note($"service {name} has no replicas now");
    }

    public async Task Follow()
    {
        for (var isFirst = true; ; isFirst = false)
        {
            await Look(isFirst);
            if (context.Terminal.HasReaderLeft()) throw new ReaderLeftException();
            await Task.Delay(s_lookEvery, context.Time, context.Cancel);
        }
    }

    private async Task Look(bool isFirst)
    {
        var service = await context.Lepton.GetServiceAsync(name, team, context.Cancel);
        foreach (var region in service.Regions)
        {
            if (region.State == ServiceStates.Unreachable && isFirst) context.Print.Warn($"{region.Region} is missing");
            var failed = region.State == ServiceStates.Failing ? region.LastFailure?.Job : null;
            foreach (var job in (region.Replicas ?? []).Select(replica => replica.Job).Prepend(failed).OfType<string>())
            {
                if (_readers.ContainsKey(job)) continue;
                var start = isFirst && tail is { } lines
                    ? await context.Lepton.LastLines($"{job}/0", new LogRead(), lines, context.Cancel)
                    : new LogRead();
                _readers[job] = new Reader(job, start);
            }
        }

        var silent = service.Regions.Where(r => r.State == ServiceStates.Unreachable).Select(r => $"{r.Region}.");
        foreach (var reader in _readers.Values.Where(reader => !reader.IsOver))
        {
            if (!silent.Any(region => reader.Job.StartsWith(region, StringComparison.Ordinal))) await Read(reader);
        }
    }

    private async Task Read(Reader reader)
    {
        LogPage page;
        do
        {
            page = await context.Lepton.ReadLogAsync($"{reader.Job}/0", reader.Next, context.Cancel);
            if (page.Attempt == 0) break;
            foreach (var next in page.Bytes.ToArray())
            {
                if (next != '\n') reader.Line.Add(next);
                if (next == '\n' || reader.Line.Count >= LongestLine) await Write(reader);
            }

            reader.Next = new LogRead(page.Attempt, page.Next);
        }
        while (page.Bytes.Length > 0 && page.Next < page.Length);

        if (!page.Complete) return;
        await Flush(reader);
        // A set-up, or a node that was drained, is followed by another attempt.
        reader.IsOver = page.NewestAttempt == page.Attempt && TaskStates.IsOver(page.TaskState);
        if (page.NewestAttempt > page.Attempt) reader.Next = new LogRead(page.NewestAttempt);
    }

    private Task Flush(Reader reader) => reader.Line.Count == 0 ? Task.CompletedTask : Write(reader);

    private async Task Write(Reader reader)
    {
        var label = reader.Job[..(reader.Job.IndexOf('.') + 1 + ShownOfKey)];
        byte[] line = [.. Encoding.UTF8.GetBytes($"{label}| "), .. reader.Line, (byte)'\n'];
        reader.Line.Clear();
        await context.Terminal.Raw(line, context.Cancel);
    }

    private sealed class Reader(string job, LogRead start)
    {
        public string Job => job;

        public LogRead Next { get; set; } = start;

        public List<byte> Line { get; } = [];

        public bool IsOver { get; set; }
    }
}
