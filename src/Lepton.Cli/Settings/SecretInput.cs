using System.Text;
using Lepton.Linux;

namespace Lepton.Cli.Settings;

/// <summary>Reads the value of a secret: all of a file or of stdin. A single line loses its line break.</summary>
internal static class SecretInput
{
    private const int MostChars = 32 * 1024;
    private const string Hint = "Type it, or pipe it in: lepton secret set NAME < FILE";

    /// <summary>Refuses what it cannot read, instead of putting other characters there.</summary>
    private static readonly UTF8Encoding s_text = new(encoderShouldEmitUTF8Identifier: true, throwOnInvalidBytes: true);

    /// <param name="path">Null: from stdin, or as a person types it.</param>
    /// <exception cref="UsageException">There is no such text.</exception>
    public static string Read(CommandContext context, string? path)
    {
        if (path is null && context.Terminal.IsInputTerminal) return KeyInput.Read(context, "Value", Hint);
        var name = path is null ? "stdin" : $"'{path}'";
        try
        {
            using var file = path is null ? null : FileCalls.ReadUnlocked(path);
            var text = Text(file ?? context.Terminal.In, name);
            var line = path is null ? text.Trim() : text.TrimEnd('\r', '\n');
            if (line.Length == 0 && path is null) throw new UsageException("Nothing was entered.", Hint);
            return line.Contains('\n', StringComparison.Ordinal) ? text : line;
        }
        catch (DecoderFallbackException)
        {
            throw new UsageException(
                $"{name} is not UTF-8 text, and a program gets a secret as text.", "Encode it first: base64 FILE.");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new UsageException($"{name} cannot be read: {e.Message}", "Check the path.");
        }
    }

    /// <remarks>The region counts the characters exactly.</remarks>
    private static string Text(Stream stream, string name)
    {
        using var reader = new StreamReader(stream, s_text, leaveOpen: true);
        var buffer = new char[(4 * MostChars) + 1];
        var count = reader.ReadBlock(buffer);
        return count < buffer.Length ? new string(buffer, 0, count) : throw new UsageException(
            $"{name} is too large: a secret has at most 32,768 characters.",
            "A secret is passed as an environment variable. Store a key to the data in it, not the data.");
    }
}
