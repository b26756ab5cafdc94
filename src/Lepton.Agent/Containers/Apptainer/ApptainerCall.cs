using Lepton.Agent.Attempts;
using Lepton.Agent.Devices.Grants;

namespace Lepton.Agent.Containers.Apptainer;

/// <summary>How commands enter the container of an attempt. It is stored in the attempt's folder for sessions.</summary>
/// <param name="Options">What follows <c>exec</c> or <c>run</c>, up to and including the image.</param>
internal sealed record ApptainerCall(string Program, IReadOnlyList<string> Options)
{
    public static ApptainerCall Of(string program, Workload workload, UnpackedImage image, ContainerDevices devices)
    {
        var (task, folder) = (workload.Template, workload.Folder);
        var input = workload.Input is { } path && !path.StartsWith($"{folder.Home}/", StringComparison.Ordinal)
            ? path
            : null;
        var shared = workload.SharedFolders.Concat(devices.MpsPipes is { } pipes ? [pipes] : []);
        var mounts = TaskMounts.Of(folder, input, shared, workload.ReadOnlyFolders)
            .Select(mount => (Source: mount.Path, Target: mount.Path, mount.ReadOnly))
            .Concat(workload.MappedFolders.Select(mount => (mount.Source, mount.Target, ReadOnly: false)));

        // An entry point expects the working folder of its image.
        var start = task is { UsesEntryPoint: true, Files: null } ? image.WorkFolder : folder.Work;
        List<string> options =
        [
            .. ApptainerEngine.Options, "--cwd", workload.WorkFolder ?? start,
            "--home", workload.Variables.GetValueOrDefault("HOME") ?? folder.Work,
        ];
        if (devices.Uuids.Count > 0) options.Add("--nv");

        // Apptainer mounts in the given order, and a later mount would hide those below it.
        foreach (var (source, target, isReadOnly) in mounts.OrderBy(mount => mount.Target.Length))
        {
            var fields = $"{Field($"source={source}")},{Field($"destination={target}")}";
            options.AddRange("--mount", $"type=bind,{fields}{(isReadOnly ? ",ro" : "")}");
        }

        return new(program, [.. options, image.Root]);
    }

    /// <summary>Returns null for an attempt that does not run under Apptainer.</summary>
    public static ApptainerCall? Read(AttemptFolder folder) =>
        File.Exists(FileIn(folder)) ? AgentJson.Read<ApptainerCall>(File.ReadAllText(FileIn(folder))) : null;

    public void Save(AttemptFolder folder) => WholeFile.Write(FileIn(folder), AgentJson.Write(this));

    /// <param name="isForEntryPoint">The command holds only arguments, for the image's entry point.</param>
    public string[] Wrap(IEnumerable<string> command, bool isForEntryPoint = false) =>
        [Program, "--silent", "--nocolor", isForEntryPoint ? "run" : "exec", .. Options, .. command];

    /// <summary>The value of <c>--mount</c> is a line of CSV.</summary>
    private static string Field(string text) => $"\"{text.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";

    private static string FileIn(AttemptFolder folder) => Path.Combine(folder.Path, "apptainer.json");
}
