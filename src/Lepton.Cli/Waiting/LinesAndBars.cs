using System.Text;
using System.Text.RegularExpressions;

namespace Lepton.Cli.Waiting;

/// <summary>
/// What several tasks print at once: whole lines that scroll and, where a person looks on, their progress bars below
/// them, each of which moves in its place.
/// </summary>
internal sealed partial class LinesAndBars(CommandContext context) : IDisposable
{
    /// <summary>More would leave no room for lines.</summary>
    private const int MostBars = 10;

    private static readonly TimeSpan s_drawEvery = TimeSpan.FromMilliseconds(100);

    private readonly SemaphoreSlim _turn = new(1);
    private readonly SortedDictionary<int, string> _bars = [];
    private int _drawn;
    private long _drawnAt;

    public bool BarsMove => context.Terminal.IsTerminal;

    /// <param name="lines">Whole lines, or none.</param>
    /// <param name="bar">The bar of this task now; empty: it has none.</param>
    public async Task Write(ReadOnlyMemory<byte> lines, int task, string bar, string? prefix = null)
    {
        await _turn.WaitAsync(context.Cancel);
        try
        {
            var before = _bars.GetValueOrDefault(task, "");
            if (bar.Length == 0) _bars.Remove(task);
            else _bars[task] = (prefix ?? $"{task}| ") + Plain(bar);
            var isNews = !lines.IsEmpty || (before.Length == 0) != (bar.Length == 0);
            if (!isNews && (bar.Length == 0 || context.Time.GetElapsedTime(_drawnAt) < s_drawEvery)) return;
            if (_drawn + _bars.Count == 0) await context.Terminal.Raw(lines, context.Cancel);
            else await Draw(lines);
        }
        finally
        {
            _turn.Release();
        }
    }

    public void Dispose() => _turn.Dispose();

    /// <remarks>Without automatic line breaks the screen itself cuts what is too long for it.</remarks>
    private async Task Draw(ReadOnlyMemory<byte> lines)
    {
        if (_drawn > 0) await context.Terminal.Raw(Encoding.UTF8.GetBytes($"\e[{_drawn}A\e[J"), context.Cancel);
        var below = new StringBuilder("\e[?7l");
        foreach (var bar in _bars.Values.Take(MostBars)) below.Append(bar).Append('\n');
        if (_bars.Count > MostBars) below.Append($"   and {_bars.Count - MostBars} more bars\n");
        below.Append("\e[?7h");
        (_drawn, _drawnAt) = (Math.Min(_bars.Count, MostBars + 1), context.Time.GetTimestamp());
        await context.Terminal.Raw((byte[])[.. lines.Span, .. Encoding.UTF8.GetBytes(below.ToString())], context.Cancel);
    }

    /// <summary>A bar that steers the terminal itself would leave its place.</summary>
    private static string Plain(string bar) =>
        new([.. Sequences().Replace(bar, "").Select(c => char.IsControl(c) ? ' ' : c)]);

    [GeneratedRegex(@"\e\[[0-9;?]*[ -/]*[@-~]")]
    private static partial Regex Sequences();
}
