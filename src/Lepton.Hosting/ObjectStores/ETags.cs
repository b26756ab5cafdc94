namespace Lepton.Hosting.ObjectStores;

internal static class ETags
{
    /// <summary>Listings give an ETag with or without the quotes that <c>If-Match</c> needs.</summary>
    public static string Quoted(string? tag) => $"\"{tag?.Trim('"')}\"";
}
