using System.Globalization;
using Lepton.Agent.Processes;
using Lepton.Model;

namespace Lepton.Agent.Metrics;

/// <summary>Samples the cpus and memory that the processes of one attempt use.</summary>
internal sealed class HostMeter(ProcessTable table, ProcessTree tree, bool isContained, DateTimeOffset startedAt)
{
    public const string Cpu = "host.cpu", Memory = "host.memory";

    private static readonly TimeSpan s_first = TimeSpan.FromSeconds(1), s_every = TimeSpan.FromSeconds(5);

    private TimeSpan _sampledAfter;
    private long _ticks;
    private long _peakBytes;

    /// <summary>Null: the attempt was never sampled.</summary>
    public PeakUsage? Peak => _peakBytes == 0
        ? null
        : new((long)(_ticks * 1000.0 / ProcStat.TicksPerSecond / _sampledAfter.TotalSeconds), _peakBytes, null);

    /// <summary>Samples each second at first, and then every few. Returns nothing if no sample is due.</summary>
    public IReadOnlyList<MetricPoint> Sample(DateTimeOffset now)
    {
        if (now - startedAt - _sampledAfter < (_sampledAfter < s_every ? s_first : s_every)) return [];
        var (members, at) = table.MembersOf(tree, isContained);
        var passed = at - startedAt - _sampledAfter;
        if (members.Count == 0 || passed < s_first / 2) return [];

        // Workers of a data loader share most of their pages, so each counts with its part of them.
        var bytes = members.Sum(
            member => (members.Count > 1 ? Bytes(member.Pid, "smaps_rollup", "Pss:") : null)
                ?? Bytes(member.Pid, "status", "VmRSS:") ?? 0);
        var highest = members.Max(member => Bytes(member.Pid, "status", "VmHWM:") ?? 0);
        var ticks = Math.Max(_ticks, members.Sum(member => member.CpuTicks));
        var cores = (ticks - _ticks) / passed.TotalSeconds / ProcStat.TicksPerSecond;
        (_sampledAfter, _ticks, _peakBytes) = (at - startedAt, ticks, Math.Max(_peakBytes, Math.Max(bytes, highest)));
        return [new(Cpu, Math.Round(cores, 2), 0), new(Memory, bytes, 0)];
    }

    private static long? Bytes(int pid, string file, string label)
    {
        Span<byte> buffer = stackalloc byte[4096];
        var length = ProcFile.Read(string.Create(CultureInfo.InvariantCulture, $"/proc/{pid}/{file}"), buffer);
        foreach (var line in System.Text.Encoding.ASCII.GetString(buffer[..Math.Max(0, length)]).Split('\n'))
        {
            if (line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries) is not [var name, var size, _]) continue;
            if (name == label && long.TryParse(size, CultureInfo.InvariantCulture, out var kib)) return kib * 1024;
        }

        return null;
    }
}
