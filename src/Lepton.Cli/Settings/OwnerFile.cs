using System.Text.Json;

namespace Lepton.Cli.Settings;

/// <summary>The key that a running region leaves in its folder, for whoever may read that folder's private files.</summary>
internal sealed record OwnerFile(Uri Server, string Key)
{
    private const string Name = "owner-key.json";

    /// <exception cref="UsageException">There is none, or this user may not read it.</exception>
    public static OwnerFile Read(string folder, string namedBy = "--data")
    {
        var path = Path.Combine(Path.GetFullPath(folder), Name);
        try
        {
            using var content = JsonDocument.Parse(File.ReadAllBytes(path));
            PrivateFile.Require(path, "remove it and start the silo again");
            var root = content.RootElement;
            return new OwnerFile(new Uri(root.GetProperty("server").GetString()!), root.GetProperty("key").GetString()!);
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            throw new UsageException(
                $"There is no '{path}'.",
                $"Check that {namedBy} is the dataFolder of a region that has run and whose region file has signIn.");
        }
        catch (UnauthorizedAccessException)
        {
            throw new UsageException(
                $"{Environment.UserName} may not read '{path}'.",
                "Only the user that runs the silo may read it. Use `sudo -u` with that user.");
        }
        catch (Exception e) when (e is JsonException or KeyNotFoundException or InvalidOperationException or UriFormatException)
        {
            throw new UsageException(
                $"'{path}' is not a key of a region: {e.Message}", "Start the silo again: it writes a new one.");
        }
    }
}
