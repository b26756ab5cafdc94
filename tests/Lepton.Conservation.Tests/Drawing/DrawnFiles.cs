namespace Lepton.Conservation.Tests.Drawing;

/// <summary>Writes the files of one run of a program into a plain folder.</summary>
/// <param name="run">"first" or "later". The two have some names in common.</param>
internal sealed class DrawnFiles(Dice dice, string folder, string run)
{
    /// <summary>The folder that a spec names in <c>outputs</c>. Programs write other outputs too.</summary>
    public const string Declared = "result";

    private static readonly string[] s_folders =
        ["", "", "", "data/", ".checkpoints/", "store.zarr/0/", "cache/", $"{Declared}/", $"{Declared}/.hidden/"];

    private static readonly string[] s_names =
        ["model.pt", "model.pt", "notes.txt", ".zarray", ".metadata", "a b.csv", "größe.bin", "run.sh", "0.0"];

    public void Write(Step step, Kind kind, int index)
    {
        Fill("work", "");
        if (dice.Percent(8)) Many("work", Limits.UploadedFiles);
        if (kind == Kind.Workspace) return;
        if (dice.Percent(70)) Fill("out", "");
        if (dice.Between(1, 250) == 1) Many("out", Limits.OutputsInRecord);
        if (step.Outputs is not null) Add($"out/{Declared}/weights.pt");
        if (dice.Percent(5)) Link("out/exported", $"../{Add($"work/{run}-export.bin")}");

        // The members of a gang share their checkpoint, so each has names of its own there.
        if (step.Saves != Saves.None) Fill("checkpoint", kind == Kind.Gang ? $"rank-{index}/" : "");
    }

    private void Fill(string top, string below)
    {
        var at = $"{top}/{below}";
        for (var left = dice.Between(0, 3); left > 0; left--) Add(at + dice.OneOf(s_folders) + dice.OneOf(s_names));
        if (dice.Percent(12)) Link($"{at}latest", Add($"{at}{run}-{top}.pt")[at.Length..]);
        if (!dice.Percent(6)) return;
        Add($"{at}{run}-{top}/shard.bin");
        Link($"{at}best", $"{run}-{top}");
    }

    private void Many(string top, int limit)
    {
        for (var i = dice.Between(limit - 4, limit + 2); i > 0; i--) Add($"{top}/images/{i}.png", dice.Bytes(8));
    }

    private string Add(string name, byte[]? content = null)
    {
        var path = Path.Combine(folder, name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllBytes(path, content ?? Content());
        return name;
    }

    private void Link(string name, string target)
    {
        var path = Path.Combine(folder, name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.CreateSymbolicLink(path, target);
    }

    /// <summary>The store keeps equal contents once, so some files equal those of jobs that are deleted.</summary>
    private byte[] Content() =>
        dice.Percent(12) ? new Dice($"content {dice.Between(1, 12)}").Bytes(100)
        : dice.Percent(12) ? dice.Bytes(Limits.UploadedBytes / dice.OneOf(1, 1, 2, 3) + dice.Between(-2, 2))
        : dice.Bytes(dice.Percent(5) ? 0 : dice.Between(16, 5000));
}
