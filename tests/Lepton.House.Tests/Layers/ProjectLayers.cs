namespace Lepton.House.Tests.Layers;

/// <summary>The order of a project's folders. A folder may use only those before it, so they form no cycle.</summary>
/// <param name="Order">From the bottom up: folders, single files outside of folders, and <see cref="Others"/>.</param>
/// <param name="BackEdges">Uses against the order that are still there. Remove from the list, and never add.</param>
internal sealed record ProjectLayers(string[] Order, string[] BackEdges)
{
    /// <summary>Stands for all files outside of folders that the order does not name.</summary>
    public const string Others = "*.cs";

    public static readonly Dictionary<string, ProjectLayers> All = new()
    {
        ["Lepton.Agent"] = new(
            [
                Others, "Processes", "StateLock.cs", "ParentWatch.cs", "Bars", "Keeping", "Data", "Logs",
                "Attempts",
                "Disks", "Spot", "PowerOff", "Environments", "Gangs", "Metrics", "Caching", "Devices", "Teams",
                "Transfers", "Maps", "Pods", "Repairs", "Volumes", "Checkpoints", "Health", "Containers", "Runners",
                "Sessions", "Serving", "Stalls", "Holding",
                "Options", "Services", "Cluster", "Tunnels", "Link",
                "Lifecycle",
                "AgentLoop.cs", "AgentParts.cs", "CheckpointWiring.cs", "AttemptWiring.cs", "AgentProcess.cs",
                "Bridge", "Program.cs",
            ],
            []),
        ["Lepton.Hosting"] = new(
            [
                "Blobs", "Artifacts", "Storage", "Silos", "Logs", "Retention", "Configuration", "Federation",
                "Machines", "Maps", "ObjectStores", "Pools", "Inputs", "Webhooks", Others, "Buckets", "Data",
            ],
            [
                "Artifacts -> Configuration", "Artifacts -> Retention", "Blobs -> Artifacts", "Blobs -> Buckets",
                "Buckets -> Data", "Configuration -> Machines", "Federation -> Machines", "Logs -> Configuration",
                "Retention -> Buckets", "Retention -> Configuration", "Retention -> Machines", "Storage -> Buckets",
                "Storage -> Configuration", "Storage -> Retention",
            ]),
        ["Lepton.Server"] = new(
            [
                "Metrics", "Environments", "Costs", "Callers", Others, "Holdings", "Watching", "Lists", "Memory",
                "Serving", "Services", "Schedules", "Inputs", "Pools", "Settings", "Topics",
            ],
            [
                "*.cs -> Inputs", "*.cs -> Pools", "*.cs -> Serving", "*.cs -> Topics",
                "Callers -> *.cs", "Holdings -> Serving", "Holdings -> Topics", "Schedules -> Topics",
                "Serving -> Inputs", "Serving -> Schedules", "Serving -> Services", "Serving -> Topics",
            ]),
        ["Lepton.Cli"] = new(
            [
                "Comparing", "Output", Others, "Tuning", "Settings", "Maps", "Completion", "Downloads", "Waiting",
                "Running", "Sessions", "Fleets", "Drills", "Help", "Doctor", "Serving", "Sending", "Replaying",
                "Commands",
            ],
            [
                "*.cs -> Commands", "*.cs -> Doctor", "*.cs -> Help", "*.cs -> Running", "*.cs -> Sending",
                "*.cs -> Settings", "Maps -> Commands", "Maps -> Running", "Maps -> Waiting", "Output -> *.cs",
                "Output -> Doctor", "Output -> Tuning", "Running -> Commands", "Sessions -> Commands",
            ]),
    };

    public string LayerOf(string path) =>
        FolderUses.PartOf(path) is var part && (part != path || Order.Contains(part)) ? part : Others;

    /// <summary>One sentence for each back edge that is not listed, and for each listed one that is gone.</summary>
    public IEnumerable<string> Faults(IEnumerable<TypeUse> uses)
    {
        var found = uses
            .Where(use => Array.IndexOf(Order, LayerOf(use.File)) < Array.IndexOf(Order, LayerOf(use.DeclaredIn)))
            .ToLookup(use => $"{LayerOf(use.File)} -> {LayerOf(use.DeclaredIn)}");
        var added =
            from edge in found
            where !BackEdges.Contains(edge.Key)
            from use in edge
            select $"{edge.Key} is a new back edge: {use.File} uses {use.Type}.";
        var gone = BackEdges.Where(edge => !found.Contains(edge));
        return added.Concat(gone.Select(edge => $"{edge} is gone. Remove it from the list."));
    }
}
