using k8s.Models;
using Lepton.Model;

namespace Lepton.Kubernetes.Nodes;

/// <summary>Reads lists of resources. The library's own conversions to integers drop the thousandths.</summary>
internal static class Quantities
{
    public const string Cpu = "cpu", Memory = "memory";

    /// <summary>Anybody who may create a pod chooses its requests, and their sum must not overflow.</summary>
    private const decimal Most = 1L << 50;

    private const int MostUnits = 1 << 16;

    public static decimal Of(IDictionary<string, ResourceQuantity>? resources, string name)
    {
        if (resources is null || !resources.TryGetValue(name, out var quantity) || quantity is null) return 0;
        try
        {
            return Math.Clamp(quantity.ToDecimal(), 0, Most);
        }
        catch (OverflowException)
        {
            return Most;
        }
    }

    public static int Units(IDictionary<string, ResourceQuantity>? resources, string name) =>
        Units(Of(resources, name));

    public static int Units(decimal amount) => (int)Math.Min(amount, MostUnits);

    public static Capacity Capacity(decimal cpus, decimal bytes) =>
        new((long)Math.Min(Math.Ceiling(cpus * 1000), Most), (long)Math.Min(Math.Ceiling(bytes), Most));
}
