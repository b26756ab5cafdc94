using System.Collections.Immutable;

namespace Lepton.Model;

/// <summary>
/// The names of what agents and silos can do. Names are stored and sent between versions, so none ever changes.
/// </summary>
internal static class Ability
{
    public const string Apptainer = "image:apptainer";
    public const string EntryPoint = "entryPoint";
    public const string Prefetch = "checkpoint:prefetch";
    public const string SetupMicromamba = "setup:micromamba";
    public const string SetupUv = "setup:uv";
    public const string SharedCheckpoints = "checkpoint:shared";
    public const string SoftDeadline = "deadline:soft";
    public const string Update = "update";
    public const string Volumes = "volumes";

    /// <summary>Nothing here asks for these. They are reported because a region of 0.6.0 does.</summary>
    public static ImmutableArray<string> OfEveryAgent { get; } =
    [
        "checkpoint:folder", "checkpoint:resumeArgs", "disconnect:pause", "disconnect:run", "earlyStopping", "files",
        "firstIndex", "gang:address", "gang:key", "gang:roles", "inputs", "inputs:copy", "inputs:hub", "inputs:output",
        "interpreter:sbatch", "map", "map:tables", "map:tables:v2", "preemption:requeue", "preemption:signal",
        "progress", "progress:pattern", "results", "retry:memory", "script", "secrets", "service", "service:probe",
        "setup", "setup:extras", "split:key", "workspace",
    ];

    /// <inheritdoc cref="OfEveryAgent"/>
    public static ImmutableArray<string> OfEverySilo { get; } =
    [
        .. OfEveryAgent, "after", "budget", "durability:buddy", "map:outputsTo", "map:segments", "maxEgressUsd",
        "maxMoves", "minSucceeded", "notify", "outputsTo", "schedule", "service:fleetMax", "service:paths",
        "service:rules", "speed", "spot", "spot:offers", Update, "wholeNode",
    ];
}
