using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using Lepton.Cli.Settings;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Linux;

namespace Lepton.Cli.Downloads;

/// <summary>
/// Brings outputs into a folder. Each comes into a hidden file, which is named by content and place: a download that
/// was stopped goes on there, in this run or the next. Only what has the right hash gets its name.
/// </summary>
/// <param name="replace">Replace files that hold something else.</param>
/// <param name="came">Told of each piece that is there.</param>
internal sealed class Downloader(ILepton lepton, TimeProvider time, string folder, bool replace, Action<long> came)
{
    /// <summary>Where what is not whole lies, below the folder.</summary>
    public const string Unfinished = ".lepton-unfinished";

    private const int BufferBytes = 128 << 10;

    /// <summary>How long a transfer may bring nothing before it is given up.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(500);

    private readonly ConcurrentQueue<string> _written = [];

    /// <summary>The nodes and regions that were given up. Their other files fail at once.</summary>
    private readonly ConcurrentDictionary<string, LeptonException> _silent = [];

    /// <summary>The id of the checkpoint whose files are brought; null: they are outputs.</summary>
    public string? Checkpoint { get; init; }

    /// <summary>Returns the path of the file.</summary>
    /// <param name="place">Its path below the folder, as its task and job have named it.</param>
    /// <exception cref="LeptonException">The server does not give it, or there is no place for it.</exception>
    public async Task<string> Bring(ChosenOutput output, string place, CancellationToken cancel)
    {
        var (file, why) = TargetPath.Below(folder, place);
        if (file is null) throw Conflict($"'{output.File.Name}' of {output.Task} is left out: {why}.");
        if (File.Exists(file))
        {
            if (await IsThere(file, output, cancel)) return file;
            if (!replace) throw Conflict($"'{file}' exists and has other contents.", ", or --force to replace it");
        }

        Directory.CreateDirectory(Path.Combine(folder, Unfinished));
        var part = Path.Combine(folder, Unfinished, PartName(output, place));
        await Fill(part, output, cancel);
        if (output.File.Executable == true) FileRights.MakeExecutable(part);
        try
        {
            Directory.CreateDirectory(Path.GetDirectoryName(file)!);
            AtomicFile.Commit(part, file, AtomicFile.Options.NoSync);
            _written.Enqueue(file);
            return file;
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            throw Conflict($"'{output.File.Name}' of {output.Task} cannot be saved as '{file}': {refused.Message}");
        }
    }

    /// <summary>Counts a link or an empty folder among the new files.</summary>
    public string Made(string path)
    {
        _written.Enqueue(path);
        return path;
    }

    /// <summary>Keeps the new files from being uploaded with the next job.</summary>
    public void Remember(CommandContext context) =>
        new DownloadedFolders(context.Terminal.Environment).Keep(folder, _written);

    /// <summary>Removes the place of unfinished files when there are none.</summary>
    public void Tidy()
    {
        var place = new DirectoryInfo(Path.Combine(folder, Unfinished));
        if (place.Exists && !place.EnumerateFileSystemInfos().Any()) place.Delete();
    }

    private async Task<bool> IsThere(string file, ChosenOutput output, CancellationToken cancel)
    {
        await using var content = File.OpenRead(file);
        if (content.Length != output.File.SizeBytes) return false;
        if (Convert.ToHexStringLower(await SHA256.HashDataAsync(content, cancel)) != output.File.Sha256) return false;
        came(content.Length);
        return true;
    }

    private async Task Fill(string part, ChosenOutput output, CancellationToken cancel)
    {
        await using var file = new FileStream(part, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        if (file.Length > output.File.SizeBytes) file.SetLength(0);
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var buffer = new byte[BufferBytes];
        while (await file.ReadAsync(buffer, cancel) is var count and > 0) Take(count);

        var (moved, source) = (time.GetTimestamp(), output.File.Node ?? output.File.Region);
        while (file.Length < output.File.SizeBytes)
        {
            if (_silent.TryGetValue(source, out var failure)) throw failure;
            var before = file.Length;
            try
            {
                await Continue();
            }
            catch (LeptonException e) when (ProblemCodes.IsTransient(e.Code))
            {
                if (file.Length > before) moved = time.GetTimestamp();
                else if (time.GetElapsedTime(moved) > s_patience) throw _silent.GetOrAdd(source, e);
                await Task.Delay(s_pause, time, cancel);
            }
        }

        if (Convert.ToHexStringLower(hash.GetHashAndReset()) == output.File.Sha256) return;
        file.SetLength(0);
        throw LeptonException.Of(
            ProblemCodes.UnexpectedAnswer,
            $"What came as '{output.File.Name}' of {output.Task} is not what the task has written: its hash differs.",
            "Try again; if it stays so, run the task again.");

        async Task Continue()
        {
            await using var content = await (Checkpoint is { } set
                ? lepton.OpenCheckpointFileAsync(output.Task, set, output.File.Name, file.Length, cancel)
                : lepton.OpenOutputAsync(output.Task, output.File.Name, file.Length, cancel));
            if (content.Sha256 != output.File.Sha256)
            {
                throw Conflict($"'{output.File.Name}' of {output.Task} has changed meanwhile: it ran again.");
            }

            while (await Read(content.Content, buffer, output, cancel) is var count and > 0)
            {
                await file.WriteAsync(buffer.AsMemory(0, count), cancel);
                Take(count);
            }
        }

        void Take(int count)
        {
            hash.AppendData(buffer, 0, count);
            came(count);
        }
    }

    /// <summary>A way that broke, or brings nothing, is worth another try; a full disk is not.</summary>
    private async Task<int> Read(Stream content, byte[] buffer, ChosenOutput output, CancellationToken cancel)
    {
        using var late = new CancellationTokenSource(s_patience, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancel, late.Token);
        try
        {
            return await content.ReadAsync(buffer, either.Token);
        }
        catch (Exception e) when (e is IOException or HttpRequestException || !cancel.IsCancellationRequested)
        {
            throw LeptonException.Of(
                ProblemCodes.ServerUnreachable,
                $"The transfer of '{output.File.Name}' of {output.Task} broke: {e.Message}",
                "Run the same command again to resume.",
                inner: e);
        }
    }

    /// <summary>Of this content for this place: two names may stand for one content, and come together.</summary>
    private static string PartName(ChosenOutput output, string place) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{output.File.Sha256} {place}")));

    private LeptonException Conflict(string says, string more = "") => LeptonException.Of(
        ProblemCodes.Conflict, says, $"Choose another folder{(Checkpoint is null ? " with -o" : "")}{more}.");
}
