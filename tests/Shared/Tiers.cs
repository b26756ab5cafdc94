using Xunit.v3;

namespace Lepton.Tests.Tiers;

/// <summary>Takes tests out of the default tier. The test command and <c>dotnet test</c> filter by its trait.</summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
internal abstract class TierAttribute(string tier) : Attribute, ITraitAttribute
{
    public IReadOnlyCollection<KeyValuePair<string, string>> GetTraits() => [new("Tier", tier)];
}

/// <summary>
/// These tests run with <c>--all</c>. They need root or a program beyond the SDK and Node, start or kill real
/// servers, wait in real time, or compute for long.
/// </summary>
internal sealed class IntegrationTierAttribute() : TierAttribute("Integration");

/// <summary>These integration tests run with <c>--long</c>. Each takes minutes, so CI leaves them out.</summary>
internal sealed class LongTierAttribute() : TierAttribute("Long");

/// <summary>These tests run with <c>--machines</c>. They build and install the files of a release.</summary>
internal sealed class MachinesTierAttribute() : TierAttribute("Machines");
