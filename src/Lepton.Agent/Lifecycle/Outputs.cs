using System.Collections.Immutable;
using Lepton.Agent.Attempts;
using Lepton.Agent.Checkpoints;
using Lepton.Agent.Transfers;
using Lepton.Contracts;
using Lepton.Linux;
using Lepton.Model;

namespace Lepton.Agent.Lifecycle;

/// <summary>
/// Keeps all that an attempt left in its output folder, however it ended. What its spec declares and is not there, or
/// what does not reach the region, fails an attempt that exited with 0 as <see cref="AttemptEndCause.Internal"/>:
/// "exit non-zero" would be a lie, and such an end is not retried by default.
/// </summary>
internal sealed class Outputs(
    Assignment assignment, AttemptFolder folder, RegionCopies copies, SecretFiles secrets, NodeId node)
{
    /// <summary>The folder of a checkpoint that the region lacks, among the files that stay on the node.</summary>
    private const string UnsentCheckpoint = "unsent-checkpoint";

    private LeftList _left = LeftList.None;
    private OutputFiles _files = new([], [], []);
    private IReadOnlyList<string> _fromWork = [], _shrunk = [], _secret = [];
    private IReadOnlyList<ArtifactRef> _inherited = [];
    private List<LeftEntry> _unsent = [];

    /// <summary>The declared outputs that were taken from the working folder.</summary>
    public IReadOnlyList<string> FromWork => _fromWork;

    private TaskTemplate Template => assignment.Run.Template;

    private ImmutableArray<string> Declared => Template.Outputs.OrEmpty();

    /// <summary>
    /// The processes of a gang have one result, and the first of them writes it: so do PyTorch's and those of MPI.
    /// </summary>
    public bool MayLack => assignment.Run is { Gang: { } gang } run
        && gang.Members[0] + (run.Template.Gang?.EndsWith?.First ?? 0) != assignment.Attempt.Task.Index;

    /// <summary>Sees what is there, and tells the log of what will not be kept.</summary>
    /// <param name="isEmpty">Nobody has touched the output folder. What the spec declares is looked for all the same.</param>
    /// <param name="earlier">What earlier attempts wrote. It counts unless a later file has the same name.</param>
    public void Look(bool isEmpty, EarlierResults earlier)
    {
        if (isEmpty && Declared.IsEmpty && earlier.Outputs.IsEmpty) return;
        _left = LeftList.OfOutputs(folder, Template);
        _files = OutputFiles.Choose(_left, Declared, MayLack);
        _fromWork = WorkOutputs.Adopt(folder, _files.Lacking);
        if (_fromWork.Count > 0) _left = LeftList.OfOutputs(folder, Template);
        if (_fromWork.Count > 0) _files = OutputFiles.Choose(_left, Declared, MayLack);
        if (!earlier.Outputs.IsEmpty) Inherit(earlier);
        folder.AddToLog([.. _files.Missing, .. Notes()]);
    }

    /// <summary>The end with everything that could be kept.</summary>
    /// <param name="end">How the attempt ended.</param>
    /// <param name="cancel">The time for keeping is over.</param>
    public async Task<AttemptEnd> Keep(AttemptEnd end, CancellationToken cancel)
    {
        var secret = await secrets.Among(folder.Out, [.. _left.Entries.Where(one => IsUndeclared(one.Name))], cancel);
        var isResult = end.Cause is AttemptEndCause.Completed or AttemptEndCause.StoppedEarly;
        var upload = new FileUpload(folder, copies, "output", name => isResult && !IsUndeclared(name));

        // What later steps need comes first, in case the time is short.
        var wanted = _left.Entries.Where(one => !secret.Contains(one.Name)).OrderBy(one => IsUndeclared(one.Name));
        var sent = await upload.Send(folder.Out, [.. wanted], cancel);
        ImmutableArray<ArtifactRef> kept =
        [
            .. sent.Concat(_inherited).Select(one => one with { IsUndeclared = IsUndeclared(one.Name) })
                .OrderBy(one => one.Name, StringComparer.Ordinal),
        ];
        if (kept.Length > OutputList.InRecordAtMost)
        {
            var patterns = Declared.Select(p => new OutputPattern(p)).ToList();
            var first = kept.OrderByDescending(a => patterns.Exists(p => p.Names(a.Name))).ThenBy(a => a.IsUndeclared);
            kept = await upload.WithList(OutputList.Name, kept, [.. first.Take(OutputList.InRecordAtMost - 1)], cancel);
        }

        var unsent = upload.Unsent.ToHashSet();
        _secret = [.. secret];
        _unsent = [.. _left.Entries.Where(one => unsent.Contains(one.Name))];
        var isDone = end.Cause == AttemptEndCause.Completed;
        List<string> failures = isDone ? [.. _files.Missing, .. upload.Lost] : upload.Lost;
        List<string> notes = isDone && _files.Missing.Count > 0 ? [] : [.. Notes()];
        if (secret.Count > 0) notes.Add($"not uploaded, as it may hold a secret: {OutputFiles.Listing([.. secret])}");
        var hasFailed = failures.Count > 0 || _left.LeftOut.Any(one => one.IsLoss && !IsUndeclared(one.Name));
        string[] said = [end.Message, .. failures, .. notes];
        return end with
        {
            Cause = isDone && hasFailed ? AttemptEndCause.Internal : end.Cause,
            Message = string.Join("; ", said.Where(s => s.Length > 0)),
            Artifacts = kept,
        };
    }

    /// <summary>Stands in for <see cref="Keep"/> where the region has no space.</summary>
    public void SendNone() => _unsent = [.. _left.Entries];

    /// <summary>Leaves what the region lacks to <see cref="WorkingFiles"/>. Says so, if it was meant to go.</summary>
    /// <param name="withCheckpoint">The region lacks the last state of the checkpoint folder too.</param>
    public string? SetAside(bool withCheckpoint)
    {
        if (withCheckpoint) AddCheckpoint();
        folder.Unsent = [.. _unsent.Select(one => one.Name).Union(_secret)];
        return _unsent.Count > 0 ? $"{node} keeps the outputs that were not sent as working files" : null;
    }

    private void AddCheckpoint()
    {
        try
        {
            folder.Confine(folder.Out).MakeLink(UnsentCheckpoint, folder.Checkpoint);
        }
        catch (IOException)
        {
            // An earlier agent has made the link, or the disk has no room even for that.
        }

        var all = LeftList.OfOutputs(folder, Template).Entries;
        var saves = all.Where(one => one.Name.StartsWith($"{UnsentCheckpoint}/", StringComparison.Ordinal));
        _unsent = [.. _unsent.UnionBy(saves, one => one.Name)];
    }

    private bool IsUndeclared(string name) => _files.IsUndeclared(Template, name);

    private void Inherit(EarlierResults earlier)
    {
        (_inherited, var own) = earlier.Beside(_left.Entries);
        var sizes = own.Where(one => one.IsFile).ToDictionary(one => one.Name, one => one.SizeBytes);
        _shrunk = [.. earlier.Outputs.Where(o => sizes.TryGetValue(o.Name, out var size) && size < o.SizeBytes)
            .Select(o => o.Name)];
        _left = _left with { Entries = own };
        var file = default(FileState) with { Kind = FileKind.File };
        var before = _inherited.Select(o => new LeftEntry(o.Name, file) { Target = o.Link });
        _files = OutputFiles.Choose(_left with { Entries = [.. own, .. before] }, Declared, MayLack);
    }

    /// <summary>What the user should know though nothing went wrong.</summary>
    private IEnumerable<string> Notes()
    {
        if (_fromWork.Count > 0)
            yield return $"kept from the working folder, as LEPTON_OUTPUT_DIR has none: {OutputFiles.Listing(_fromWork)}";
        if (_shrunk.Count > 0)
            yield return $"shorter files replace those of an earlier attempt: {OutputFiles.Listing(_shrunk)}";
        if (_left.Note is { } note) yield return $"left out of the outputs, as it is {note}";
        if (_left.Entries.Select(one => one.Name).Where(RawName.HasBytes).ToList() is { Count: > 0 } raw)
            yield return $"names that are not UTF-8 are written with \\xHH for a byte: {OutputFiles.Listing(raw)}";
    }
}
