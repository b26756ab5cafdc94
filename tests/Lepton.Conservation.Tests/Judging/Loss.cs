namespace Lepton.Conservation.Tests.Judging;

/// <summary>Something that a user does not get back.</summary>
/// <param name="What">Its kind, by which a report counts the losses.</param>
internal sealed record Loss(string What, string Detail)
{
    public static Loss Of(PlainFile file, bool isLast, string how)
    {
        var area = file.Area switch { PlainFolder.Work => "working file", PlainFolder.Out => "output", var own => own };
        var kind = file.Name.Split('/')[^1] is "latest" or "exported" || file.Name.Contains("best/") ? "linked "
            : file.Name.Split('/').Any(part => part[0] == '.') ? "hidden "
            : "";
        var by = file.Writer;
        return new(
            $"{kind}{area}{(isLast ? "" : " of an earlier attempt")} {how}",
            $"'{file.Name}' of {by.Task}, attempt {by.Attempt} on {by.Node}");
    }

    public override string ToString() => $"{What}: {Detail}";
}
