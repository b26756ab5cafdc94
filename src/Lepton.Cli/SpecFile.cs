using Lepton.Cli.Output;
using Lepton.Cli.Sending;
using Lepton.Client.Wire;
using Lepton.Linux;
using Lepton.Model;
using Lepton.Specs;

namespace Lepton.Cli;

/// <summary>Reads a spec from a file or stdin, applies <c>--set</c>, and gives the JSON the server takes; every error with its line and column.</summary>
internal static class SpecFile
{
    private const string WhatToGive = "Give the path of a job spec, or - for stdin.";

    /// <summary>What may be a slip is noted on the way, with its line.</summary>
    /// <exception cref="UsageException">No such file, or a spec with errors.</exception>
    /// <param name="from">The command that reads it.</param>
    /// <param name="file">Its path; - for stdin.</param>
    /// <param name="overrides">Changes in the form of <c>--set</c>.</param>
    /// <param name="isToSubmit">Folders that travel along are sent; false: only packed, and the JSON is without them.</param>
    public static async Task<string> ReadJson(CommandContext from, string file, IReadOnlyList<string> overrides, bool isToSubmit)
    {
        var (document, _) = await Read(from, file, overrides);

        // Among a service's files, its spec would make a revision of each edit.
        var own = document.Kind == SpecKind.Service && file != "-" ? Path.GetFullPath(file) : null;
        return SpecText.ToJson(await new SentFiles(from, [], isToSubmit) { Excluded = own }.Of(document));
    }

    /// <summary>The document as it was written, and what it comes to by this program's own reading.</summary>
    /// <exception cref="UsageException">No such file, or a spec with errors.</exception>
    public static async Task<(JobDocument Document, JobSpec Spec)> Read(CommandContext from, string file, IReadOnlyList<string> overrides)
    {
        var fromInput = file == "-";
        var bytes = await Bytes(from, file);
        var folder = fromInput ? Environment.CurrentDirectory : Path.GetDirectoryName(Path.GetFullPath(file));
        var context = SpecContext.None with { BaseFolder = folder, Overrides = [.. overrides] };
        var result = SpecReader.Read(bytes, FormatOf(file), context);
        var name = fromInput ? "stdin" : file;
        foreach (var note in result.Notes)
        {
            from.Remarks.Add(note.Text);
            from.Print.Note($"note: {name}{(note.Line > 0 ? $":{note.Line}:{note.Column}" : "")}: {note.Text}");
        }

        if (result is { Document: { } document, Spec: { } spec }) return (document, spec);
        throw new UsageException(string.Join(
            $"{Environment.NewLine}       ",
            result.Errors.Select(e => e.Line > 0 ? $"{name}:{e.Line}:{e.Column}: {WithoutPlace(e)}" : $"{name}: {e}")));
    }

    /// <summary>The content of a file or, for <c>-</c>, of stdin.</summary>
    /// <exception cref="UsageException">It cannot be read, or is larger than a spec may be.</exception>
    public static Task<byte[]> Bytes(CommandContext from, string file) =>
        file == "-" ? ReadAll(from.Terminal.In, "stdin", from.Cancel) : ReadAll(file, from.Cancel);

    /// <summary>Tells what the server remarks on the spec and this program could not know.</summary>
    public static void TellRemarks(CommandContext from, IEnumerable<string>? notes)
    {
        foreach (var remark in (notes ?? []).Where(from.Remarks.Add)) from.Print.Note($"note: {remark}");
    }

    /// <summary>A spec that was made here, with the changes of <c>--set</c>.</summary>
    /// <param name="json">The spec.</param>
    /// <param name="overrides">The changes.</param>
    /// <param name="reword">A sentence about a field, as its author knows it.</param>
    /// <exception cref="UsageException">It has errors with them.</exception>
    public static JobDocument Made(string json, IReadOnlyList<string> overrides, Func<string?, string, string> reword)
    {
        var context = SpecContext.None with { BaseFolder = Environment.CurrentDirectory, Overrides = [.. overrides] };
        var result = SpecReader.Read(json, SpecFormat.Json, context);
        return result.Document ?? throw new UsageException(
            string.Join($"{Environment.NewLine}       ", result.Errors.Select(e => reword(e.Path, WithoutPlace(e)))));
    }

    private static string WithoutPlace(SpecError e) => e.Hint is null ? e.Message : $"{e.Message} {e.Hint}";

    private static SpecFormat FormatOf(string file) => Path.GetExtension(file).ToUpperInvariant() switch
    {
        ".JSON" => SpecFormat.Json,
        ".YAML" or ".YML" => SpecFormat.Yaml,
        _ => SpecFormat.Detect,
    };

    private static async Task<byte[]> ReadAll(string file, CancellationToken cancel)
    {
        if (Directory.Exists(file)) throw new UsageException($"'{file}' is a folder.", WhatToGive);
        try
        {
            await using var stream = FileCalls.ReadUnlocked(file);
            return await ReadAll(stream, $"'{file}'", cancel);
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException || !Path.Exists(file))
        {
            throw new UsageException($"There is no file '{file}' in {Environment.CurrentDirectory}.", WhatToGive);
        }
        catch (UnauthorizedAccessException)
        {
            throw new UsageException(
                $"'{file}' may not be read by {Environment.UserName}.", "Use `chmod u+r`, or name another file.");
        }
        catch (IOException e)
        {
            throw new UsageException($"'{file}' cannot be read: {e.Message.Split(" : '")[0]}", WhatToGive);
        }
    }

    private static async Task<byte[]> ReadAll(Stream stream, string name, CancellationToken cancel)
    {
        using var memory = new MemoryStream();
        var piece = new byte[64 * 1024];
        int read;
        while ((read = await stream.ReadAsync(piece, cancel)) > 0)
        {
            if (memory.Length + read > SpecLimits.TextBytes)
            {
                throw new UsageException(
                    $"{name} is larger than {Words.Bytes(SpecLimits.TextBytes)}.",
                    "List the inputs in fewer, larger shards.");
            }

            memory.Write(piece, 0, read);
        }

        return memory.ToArray();
    }
}
