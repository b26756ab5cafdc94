namespace Lepton.Specs;

/// <summary>Notes on tasks that ask for GPUs and leave cpus or memory at defaults that suit no GPU program.</summary>
internal static class GpuRemarks
{
    /// <param name="job">What the task inherits; null if the spec has one task only.</param>
    /// <param name="own">What the task asks for itself.</param>
    /// <param name="at">The task.</param>
    /// <param name="notes">Where the note goes.</param>
    public static void Add(ResourcesDocument? job, ResourcesDocument? own, SpecPath at, NoteList notes)
    {
        if (own?.HasNoGpus == true || (own?.Accelerators ?? job?.Accelerators) is not { } devices) return;
        if (devices.Choices.All(choice => choice.Model.ToUpperInvariant() is "TPU" or "FPGA")) return;
        var (gets, field) = (own?.MilliCpu ?? job?.MilliCpu, own?.MemoryBytes ?? job?.MemoryBytes) switch
        {
            (null, null) => ("1 cpu and 512MiB of memory", "resources.cpus and resources.memory"),
            (null, _) => ("1 cpu", "resources.cpus"),
            (_, null) => ("512MiB of memory", "resources.memory"),
            _ => (null, null),
        };
        if (gets is null) return;
        notes.Add(at.Field("resources"), $"beside its GPUs, each task gets the default of {gets}.", $"Set {field}.");
    }
}
