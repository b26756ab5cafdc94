using System.Security.Cryptography;
using System.Text;

namespace Lepton.Model;

/// <summary>What the specs, the region and the agent agree on about images under Apptainer.</summary>
internal static class TaskImages
{
    /// <summary>An agent that runs images with Apptainer gives its node this label and value.</summary>
    public const string EngineLabel = "container-engine", Apptainer = "apptainer";

    private const string KeyPrefix = "image-";

    /// <summary>Whether the image is a SIF file of the node or of a volume, and not a name in a registry.</summary>
    public static bool IsFile(string? image) => image is ['/' or '$', ..];

    /// <summary>The key under which a node lists the image among its environments.</summary>
    public static string KeyOf(string image) =>
        KeyPrefix + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(image)).AsSpan(0, 12));

    /// <summary>Whether a set-up attempt of this task brings its image. A copy for a region brings only data.</summary>
    public static bool PullsImage(this TaskTemplate task) => task.CopyTarget is null or { AheadOf: not null };

    public static bool IsKey(string key) => key.StartsWith(KeyPrefix, StringComparison.Ordinal);
}
