using Lepton.Model;

namespace Lepton.Scheduling.StateMachines.Regions.Books;

/// <summary>A notebook's checkpoint has its files but not its kernels, so it makes no restart cheaper.</summary>
internal static class InteractiveWork
{
    public static bool IsInteractive(this TaskTemplate task) => task.Labels.ContainsKey("lepton.dev/interactive");
}
