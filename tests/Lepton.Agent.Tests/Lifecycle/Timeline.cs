using System.Runtime.CompilerServices;

namespace Lepton.Agent.Tests.Lifecycle;

/// <summary>Records calls in their order. Before each, it notes which facts became true (+) or false (-).</summary>
internal sealed class Timeline
{
    private readonly Lock _gate = new();
    private readonly List<string> _entries = [];
    private readonly HashSet<string> _true = [];

    public OrderedDictionary<string, Func<bool>> Facts { get; } = [];

    /// <summary>Hears each call after it was recorded.</summary>
    public Action<string> Recorded { get; set; } = static _ => { };

    public string Text
    {
        get
        {
            lock (_gate) return string.Join(", ", _entries);
        }
    }

    public void Record(string call)
    {
        // The look at a fact may itself cause a call.
        if (_gate.IsHeldByCurrentThread) return;
        lock (_gate)
        {
            foreach (var (name, holds) in Facts)
            {
                var isTrue = holds();
                if (isTrue ? _true.Add(name) : _true.Remove(name)) _entries.Add((isTrue ? "+" : "-") + name);
            }

            _entries.Add(call);
        }

        Recorded(call);
    }

    /// <summary>Records the call that asks, and passes its result on.</summary>
    public T Record<T>(Func<T> call, [CallerMemberName] string name = "")
    {
        Record(name);
        return call();
    }
}
