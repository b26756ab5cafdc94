using System.Text.Json.Serialization;

namespace Lepton.Hosting;

/// <summary>What the jobs of one region name, wherever it lies. Other regions ask before they remove files.</summary>
/// <param name="Jobs">The ids of its active jobs.</param>
/// <param name="Live">The hashes that active jobs name.</param>
/// <param name="Ended">The hashes that only ended jobs name.</param>
/// <param name="Indexes">Those of the hashes that list further files: checkpoints and lists of outputs.</param>
internal sealed record Claims(string[] Jobs, string[] Live, string[] Ended, string[] Indexes)
{
    public const string Route = "data/claims";

    public static readonly Claims None = new([], [], [], []);

    /// <summary>A <see cref="HashFilter"/> of the results of active maps, if the caller asks for filters.</summary>
    public byte[]? LiveResults { get; init; }

    /// <summary>The same for the maps of ended jobs.</summary>
    public byte[]? EndedResults { get; init; }

    /// <summary>The ids of the job secrets that its jobs, schedules and services name; null: it does not say.</summary>
    public string[]? Secrets { get; init; }
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(Claims))]
internal sealed partial class ClaimsJson : JsonSerializerContext;
