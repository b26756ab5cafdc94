using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Lepton.Linux;

namespace Lepton.Cli.Maps;

/// <summary>A local file of items with its hash, ready to be uploaded as an artifact.</summary>
internal sealed class ItemUpload(Stream content, string sha256) : IDisposable
{
    /// <summary>So many items do not limit the number of workers, whatever the batch.</summary>
    private const int ManyItems = 100_000_000;

    public string Sha256 => sha256;

    public string Uri => $"artifact:{sha256}";

    public long SizeBytes => content.Length;

    /// <param name="file">A path, or <c>-</c> for stdin.</param>
    /// <exception cref="UsageException">The file cannot be read.</exception>
    public static async Task<ItemUpload> Of(CommandContext context, string file)
    {
        if (file != "-" && !File.Exists(file))
        {
            throw new UsageException(
                Directory.Exists(file) ? $"'{file}' is a folder." : $"There is no file '{file}'.",
                "Give a file with one item on each line, a URI, or - for stdin.");
        }

        if (file == "-" && context.Terminal.IsInputTerminal) context.Print.Note("type the items, and end with Ctrl-D");
        Stream? content = null;
        try
        {
            content = file == "-" ? await Copy(context.Terminal.In, context.Cancel) : FileCalls.ReadUnlocked(file);
            if (!content.CanSeek)
            {
                await using var pipe = content;
                content = await Copy(pipe, context.Cancel);
            }

            var hash = await SHA256.HashDataAsync(content, context.Cancel);
            var upload = new ItemUpload(content, Convert.ToHexStringLower(hash));
            content = null;
            return upload;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new UsageException($"The items of '{file}' cannot be read: {e.Message}");
        }
        finally
        {
            if (content is not null) await content.DisposeAsync();
        }
    }

    /// <summary>The content from its beginning.</summary>
    public Stream Open()
    {
        content.Position = 0;
        return content;
    }

    /// <summary>The spec with a count in place of these items, which a server would miss before the upload.</summary>
    public string LeftOutOf(string json)
    {
        var spec = JsonNode.Parse(json)!;
        foreach (var map in spec["tasks"]!.AsArray().Select(step => step!["map"]).OfType<JsonObject>())
        {
            if (map.FirstOrDefault(field => field.Value?.ToString() == Uri).Key is not { } source) continue;
            map.Remove(source);
            map["count"] = ManyItems;
        }

        return spec.ToJsonString();
    }

    public void Dispose() => content.Dispose();

    /// <summary>An upload begins with its hash and may be repeated, so a pipe is copied to a temporary file.</summary>
    private static async Task<Stream> Copy(Stream pipe, CancellationToken cancel)
    {
        var copy = new FileStream(
            Path.GetTempFileName(), FileMode.Open, FileAccess.ReadWrite, FileShare.None, 0, FileOptions.DeleteOnClose);
        try
        {
            // A read of stdin ignores its token.
            await pipe.CopyToAsync(copy, cancel).WaitAsync(cancel);
            copy.Position = 0;
            return copy;
        }
        catch
        {
            await copy.DisposeAsync();
            throw;
        }
    }
}
