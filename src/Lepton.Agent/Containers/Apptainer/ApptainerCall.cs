using Lepton.Agent.Attempts;

namespace Lepton.Agent.Containers.Apptainer;

/// <summary>How commands enter the container of an attempt. Its folder keeps this for sessions.</summary>
/// <param name="Options">What follows <c>exec</c> or <c>run</c>, up to and including the image.</param>
internal sealed record ApptainerCall(string Program, IReadOnlyList<string> Options)
{
    /// <summary>Returns null for an attempt that does not run under Apptainer.</summary>
    public static ApptainerCall? Read(AttemptFolder folder) =>
        File.Exists(FileIn(folder)) ? AgentJson.Read<ApptainerCall>(File.ReadAllText(FileIn(folder))) : null;

    public void Save(AttemptFolder folder) => WholeFile.Write(FileIn(folder), AgentJson.Write(this));

    /// <param name="isForEntryPoint">The command holds only arguments, for the image's entry point.</param>
    public string[] Wrap(IEnumerable<string> command, bool isForEntryPoint = false) =>
        [Program, "--silent", "--nocolor", isForEntryPoint ? "run" : "exec", .. Options, .. command];

    private static string FileIn(AttemptFolder folder) => Path.Combine(folder.Path, "apptainer.json");
}
