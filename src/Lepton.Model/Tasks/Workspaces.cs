namespace Lepton.Model;

/// <summary>
/// A workspace is a task of <c>lepton dev</c>. Its checkpoint holds its user's files, so a later job continues from it
/// even if the task has succeeded or was cancelled.
/// </summary>
internal static class Workspaces
{
    public const string Label = "lepton.dev/workspace";

    /// <summary>The grace period that the command line gives workspaces and notebooks by default.</summary>
    public static readonly TimeSpan Grace = TimeSpan.FromSeconds(60);

    /// <summary>The last job of a workspace and its files are kept for at least this long.</summary>
    public static readonly TimeSpan Retention = TimeSpan.FromDays(60);

    public static bool IsWorkspace(this JobSpec job) =>
        job.Groups.OrEmpty() is [var only] && only.Template.IsWorkspace();

    public static TimeSpan? RetentionOf(JobSpec job, TimeSpan? usual) =>
        job.IsWorkspace() && usual < Retention ? Retention : usual;

    public static bool IsWorkspace(this TaskTemplate task) => task.Labels.ContainsKey(Label);

    /// <summary>Whether the task is a workspace or a notebook.</summary>
    /// <remarks>Its checkpoint has its files but not its kernels, so it makes no restart cheaper.</remarks>
    public static bool IsInteractive(this TaskTemplate task) => task.Labels.ContainsKey("lepton.dev/interactive");
}
