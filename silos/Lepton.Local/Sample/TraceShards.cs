namespace Lepton.Local.Sample;

/// <summary>Divides the user's copy of the openb trace into the shards of the duration example.</summary>
internal static class TraceShards
{
    public const string ListName = "openb_pod_list_default.csv";

    /// <summary>The trace's list of tasks in a folder, as published or compressed; null if it has none.</summary>
    public static string? ListIn(string folder) =>
        Array.Find([Path.Combine(folder, ListName), Path.Combine(folder, $"{ListName}.gz")], File.Exists);

    /// <summary>Writes a file for each region into <paramref name="shards"/>.</summary>
    public static async Task Write(string trace, string shards, CancellationToken cancel)
    {
        string[] command = [.. SampleSpec.Command, "deal", "--input", ListIn(trace) ?? trace, "--out", shards];
        var deal = await ChildProcess.Run(new(command[0], command[1..]), cancel);
        if (deal.ExitStatus.ExitCode == 0) return;
        var cause = deal.StandardError.Split('\n')[0].Replace("error: ", "", StringComparison.Ordinal);
        throw new InvalidOperationException($"The trace in {trace} cannot be read: {cause}");
    }
}
