namespace Lepton.Api.SignIn;

/// <summary>
/// Keeps the steps of sign-ins that are under way, for some minutes. All silos of a region share one instance, because
/// a balancer may send each step to another silo.
/// </summary>
internal interface ISignInNotes
{
    /// <param name="from">The network address of an anonymous caller; null: the caller has signed in.</param>
    /// <returns>False: the key is taken, or there are too many notes.</returns>
    Task<bool> Add(string key, string text, string? from);

    Task<string?> Read(string key);

    /// <summary>Reads a note and removes it.</summary>
    Task<string?> Take(string key);
}

/// <summary>The notes are in memory only: after a restart a person begins again.</summary>
internal sealed class SignInNotes(TimeProvider time) : ISignInNotes
{
    public static readonly TimeSpan Life = TimeSpan.FromMinutes(5);

    /// <summary>Anonymous callers have a limit of their own, so that they cannot crowd out the others.</summary>
    private const int Most = 1_000;

    private const int MostFromOne = 20;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, Note> _notes = new(StringComparer.Ordinal);

    public Task<bool> Add(string key, string text, string? from)
    {
        lock (_gate)
        {
            Forget();
            var alike = _notes.Values.Where(note => note.From is null == from is null).ToList();
            var isFull = alike.Count >= Most || (from is not null && alike.Count(n => n.From == from) >= MostFromOne);
            return Task.FromResult(!isFull && _notes.TryAdd(key, new Note(text, from, time.GetUtcNow() + Life)));
        }
    }

    public Task<string?> Read(string key)
    {
        lock (_gate)
        {
            Forget();
            return Task.FromResult(_notes.GetValueOrDefault(key)?.Text);
        }
    }

    public Task<string?> Take(string key)
    {
        lock (_gate)
        {
            Forget();
            return Task.FromResult(_notes.Remove(key, out var note) ? note.Text : null);
        }
    }

    private void Forget()
    {
        var now = time.GetUtcNow();
        foreach (var (key, note) in _notes)
        {
            if (note.Until < now) _notes.Remove(key);
        }
    }

    private sealed record Note(string Text, string? From, DateTimeOffset Until);
}
