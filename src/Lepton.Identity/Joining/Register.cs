using System.Collections.Frozen;
using System.Text.Json;

namespace Lepton.Identity;

/// <summary>
/// The register of a region in its file. A change is on disk before anybody hears of it. Several silos of a region share the
/// file: each changes what the others have left there.
/// </summary>
public sealed class Register
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan s_tick = TimeSpan.FromSeconds(3);

    private readonly string _path;
    private readonly bool _isShared;
    private readonly Lock _gate = new();
    private volatile Known _known;
    private DateTime _written;

    /// <exception cref="InvalidDataException">The file is damaged, or others can read it.</exception>
    public Register(string path, bool isShared = false)
    {
        (_path, _isShared) = (path, isShared);
        _known = new Known(Read());
    }

    public RegisterState State => _known.State;

    /// <exception cref="IdentityRefusedException">The change is refused; nothing was changed.</exception>
    public void Change(Func<RegisterState, RegisterState> change)
    {
        lock (_gate)
        {
            using var turn = _isShared ? Turn() : null;
            if (_isShared) _known = new Known(Read());
            var next = change(_known.State);
            if (ReferenceEquals(next, _known.State)) return;
            PrivateFile.Write(_path, JsonSerializer.Serialize(next, PapersJson.Default.RegisterState));
            _written = File.GetLastWriteTimeUtc(_path);
            _known = new Known(next);
        }
    }

    /// <summary>Takes in what other silos have changed. What was known before; null: nothing is new.</summary>
    public RegisterState? Refresh()
    {
        if (!_isShared) return null;
        lock (_gate)
        {
            // Of two changes within a tick of the file system the time tells one.
            if (File.GetLastWriteTimeUtc(_path) == _written && DateTime.UtcNow - _written > s_tick) return null;
            var before = _known.State;
            _known = new Known(Read());
            return before;
        }
    }

    /// <summary>Asked for every request of a machine.</summary>
    public IdentityRefusedException? Judge(MachineName name, string keyShown) =>
        RegisterState.Judge(_known.ByName.GetValueOrDefault(name.HostName), name, keyShown);

    private RegisterState Read()
    {
        try
        {
            _written = File.GetLastWriteTimeUtc(_path);
            return (PrivateFile.Read(_path) is { } text ? JsonSerializer.Deserialize(text, PapersJson.Default.RegisterState) : null) ?? new RegisterState();
        }
        catch (JsonException e)
        {
            throw new InvalidDataException(
                $"'{_path}', which says who has joined, is damaged: {e.Message.TrimEnd('.')}. Put a copy back.", e);
        }
    }

    /// <summary>The system lets it go when the process ends, however it ends.</summary>
    private FileStream Turn()
    {
        while (true)
        {
            try
            {
                return new FileStream(_path + ".turn", FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
            }
            catch (IOException) when (File.Exists(_path + ".turn"))
            {
                Thread.Sleep(s_pause);
            }
        }
    }

    private sealed class Known(RegisterState state)
    {
        public RegisterState State => state;

        public FrozenDictionary<string, Member> ByName { get; } = state.Members.ToFrozenDictionary(m => m.HostName);
    }
}
