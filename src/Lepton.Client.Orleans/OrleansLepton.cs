using Lepton.Client.Connecting;

namespace Lepton.Client;

/// <summary>
/// Lepton for programs on the machine of a region, or in its private network. It sends the requests of
/// <see cref="HttpLepton"/> to a grain of the region, and gets the same answers.
/// </summary>
/// <remarks>
/// It connects with the first call. Files and watches of the fleet use the HTTP address that the gateway names. So do
/// all calls with a key that is no admin's, because Orleans trusts whoever is connected.
/// </remarks>
public sealed class OrleansLepton : LeptonClient, IAsyncDisposable, IDisposable
{
    private readonly RegionConnection _connection;

    /// <param name="region">For example <c>us-east</c>.</param>
    /// <param name="gateway">Its Orleans gateway: <c>127.0.0.1:30001</c>.</param>
    public OrleansLepton(string region, string gateway)
        : this(region, gateway, null)
    {
    }

    /// <param name="region">For example <c>us-east</c>.</param>
    /// <param name="gateway">
    /// Its Orleans gateway: <c>127.0.0.1:30001</c>, or several, separated by commas. The client learns the others.
    /// </param>
    /// <param name="key">
    /// Where callers sign in, the program may do what this key gives, whoever runs it. Programs of root and of the user
    /// who runs the region need none.
    /// </param>
    public OrleansLepton(string region, string gateway, string? key)
        : this(new RegionConnection(region, gateway, key?.Trim()))
    {
    }

    private OrleansLepton(RegionConnection connection)
        : base(connection.NewClient(HttpLepton.DefaultTimeout), TimeProvider.System)
    {
        _connection = connection;
        Uploads = connection.NewClient(HttpLepton.UploadTimeout);
        (Sender.TokenProvider, Sender.Recovers) = (connection.Prepare, connection.Recovers);
    }

    /// <summary>
    /// For a gateway on another machine: a copy of <c>identity/authority.pem</c> of the first region. Null: the
    /// gateway is on this machine, or a tunnel leads there.
    /// </summary>
    public string? Authority
    {
        get => _connection.Authority;
        init => _connection.Authority = value;
    }

    /// <summary>
    /// Gives the key or token of now, in place of a fixed key. It is asked for each call and each connection, so it
    /// should keep a token until shortly before that expires.
    /// </summary>
    public Func<CancellationToken, ValueTask<string?>>? TokenProvider
    {
        get => _connection.TokenProvider;
        init => _connection.TokenProvider = value;
    }

    public ValueTask DisposeAsync() => _connection.Close();

    /// <remarks>The caller's synchronization context is left out, because it is blocked meanwhile.</remarks>
    public void Dispose() => Task.Run(() => DisposeAsync().AsTask()).GetAwaiter().GetResult();
}
