using Lepton.Model;

namespace Lepton.Server;

/// <summary>A <see cref="SubmitKey"/> for programs that work with the types of the model.</summary>
/// <param name="Owner">The region that the key belongs to; null for a bare key.</param>
public readonly record struct IdempotencyKey(string Text, RegionId? Owner)
{
    public const int LongestCharacters = SubmitKey.LongestCharacters;

    /// <inheritdoc cref="SubmitKey.NewFor"/>
    public static string NewFor(string region) => SubmitKey.NewFor(region);

    /// <inheritdoc cref="SubmitKey.Parse"/>
    public static IdempotencyKey Parse(string text)
    {
        var key = SubmitKey.Parse(text);
        return new(key.Text, key.Region is { } region ? new RegionId(region) : null);
    }
}
