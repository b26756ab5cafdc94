namespace Lepton.Client;

/// <summary>How a program reaches the gateway of a region.</summary>
public sealed class OrleansLeptonOptions
{
    /// <summary>The region's name, such as <c>us-east</c>. It is required.</summary>
    public string? Region { get; set; }

    /// <summary>Its gateway, such as <c>127.0.0.1:30001</c>, or several, separated by commas. It is required.</summary>
    public string? Gateway { get; set; }

    /// <summary>An API key. Null: nobody signs in, or <see cref="TokenProvider"/> does.</summary>
    public string? Token { get; set; }

    /// <inheritdoc cref="OrleansLepton.TokenProvider"/>
    public Func<CancellationToken, ValueTask<string?>>? TokenProvider { get; set; }

    /// <inheritdoc cref="OrleansLepton.Authority"/>
    public string? Authority { get; set; }
}
