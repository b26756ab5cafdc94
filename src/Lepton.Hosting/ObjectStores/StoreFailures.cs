using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Hosting.ObjectStores;

/// <summary>The failures of all kinds of store, in the same words. No message holds a key or a signed URL.</summary>
internal static class StoreFailures
{
    public static readonly TimeSpan CallLimit = TimeSpan.FromSeconds(30);

    public static bool IsFinal(int status) => status is >= 300 and < 500 and not (408 or 429);

    /// <summary>Whether a store denies an optional call, or does not implement it.</summary>
    public static bool IsUnsupported(int status) => IsFinal(status) || status == 501;

    public static bool IsOfNetwork(Exception failure) => failure is HttpRequestException or IOException
        or TimeoutException or OperationCanceledException or System.Net.Sockets.SocketException;

    public static StoreRefusedException Refused(StoreEntry store, int status, string? code, Exception? inner)
    {
        var advice = status switch
        {
            301 or 307 => " Check its s3Region in the region file.",
            401 or 403 => " Check its keys in the region file, and their rights.",
            404 => " Check that the bucket exists.",
            _ => "",
        };
        return new($"The store {store.Prefix} refuses with {$"{status} {code}".TrimEnd()}.{advice}", inner);
    }

    public static StoreRefusedException NoSize(ObjectUri uri) => new($"The store lists {uri} without its size.");

    public static StoreUnavailableException Silent(StoreEntry store, Exception failure) => new(
        $"The store {store.Prefix} does not answer: {failure.GetBaseException().Message.Split('\n')[0].TrimEnd('.')}.",
        unknown: true,
        failure);
}
