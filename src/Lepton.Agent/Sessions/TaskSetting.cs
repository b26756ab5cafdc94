using Lepton.Agent.Attempts;

namespace Lepton.Agent.Sessions;

/// <summary>The variables, working folder and user that a task was started with. It holds no secret.</summary>
internal sealed record TaskSetting(IReadOnlyDictionary<string, string> Variables, string WorkFolder, TeamUser? User)
{
    public ReadOnlyMounts? ReadOnlyMounts { get; init; }

    public static TaskSetting Of(Workload workload) => new(
        workload.Variables,
        Path.GetFullPath(Path.Combine(workload.Folder.Work, workload.WorkFolder ?? "")),
        workload.User)
    {
        ReadOnlyMounts = workload.ReadOnlyMounts,
    };

    /// <summary>Returns null if the agent that started the task left no record.</summary>
    public static TaskSetting? Read(AttemptFolder folder) =>
        File.Exists(FileIn(folder)) ? AgentJson.Read<TaskSetting>(File.ReadAllText(FileIn(folder))) : null;

    public void Save(AttemptFolder folder)
    {
        try
        {
            WholeFile.Write(FileIn(folder), AgentJson.Write(this));
        }
        catch (Exception full) when (full is IOException or UnauthorizedAccessException)
        {
            // Only an agent that adopts the attempt misses the record, and it says so.
        }
    }

    private static string FileIn(AttemptFolder folder) => Path.Combine(folder.Path, "setting.json");
}
