using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Cloud;

/// <summary>
/// Rents machines. Each call is safe to repeat. A call that throws may or may not have had its effect, like one that
/// answers <see cref="ProviderOutcome.Unknown"/>.
/// </summary>
internal interface IMachineProvider
{
    /// <summary>A repeated launch makes no second machine, even if it brings another invitation.</summary>
    Task<ProviderAnswer> Launch(MachineOrder order, CancellationToken cancel);

    /// <summary>Answers <see cref="MachineList"/> only with a whole list, else <see cref="ProviderAnswer"/>.</summary>
    Task<Reply> List(PoolScope scope, CancellationToken cancel);

    /// <summary>For a provider whose list holds no prices. The default array says that there is no news.</summary>
    Task<ImmutableArray<SpotPrice>> SpotPrices(
        IReadOnlyList<string> types, DateTimeOffset now, CancellationToken cancel) =>
        Task.FromResult(default(ImmutableArray<SpotPrice>));

    /// <summary>A machine that does not exist counts as ended.</summary>
    Task<ProviderAnswer> Terminate(PoolScope scope, string name, CancellationToken cancel);
}
