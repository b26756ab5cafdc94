using Lepton.Contracts;
using Lepton.Model;
using Lepton.Server;

namespace Lepton.Regions.SignIn;

/// <summary>
/// The key with which this region asks others for itself, and which its agents and Orleans clients get from it. Its record
/// is made anew at each start, and prolonged while the region runs.
/// </summary>
internal sealed class RegionKey(RegionDirectory directory, TimeProvider time, IRegionDuty? duty = null) : IMachineKey
{
    private static readonly TimeSpan s_life = TimeSpan.FromDays(7);
    private static readonly TimeSpan s_renewEvery = TimeSpan.FromDays(1);
    private static readonly string s_process = ApiToken.NewId();

    private readonly string _name = $"region-{directory.Self}";

    /// <summary>Of several silos each has a key of its own, or each that starts would take away that of the others.</summary>
    private readonly string _id = $"region-{directory.Self}{(duty is null ? "" : $"-{s_process}")}";
    private readonly TaskCompletionSource _isStored = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private ApiKey? _record;

    public string Token { get; } = ApiToken.New($"region-{directory.Self}{(duty is null ? "" : $"-{s_process}")}");

    /// <summary>What the fleet has to know now; null: it knows.</summary>
    public ApiKey? Due
    {
        get
        {
            var now = time.GetUtcNow();
            return _record is { } known && now - known.CreatedAt < s_renewEvery ? null : new ApiKey
            {
                Id = _id,
                Name = _name,
                Hash = ApiToken.HashOf(Token),
                Kind = ApiKeyKind.Region,
                Role = AccessRole.Machine,
                Team = TenantId.Default,
                CreatedAt = now,
                CreatedBy = _name,
                ExpiresAt = now + s_life,
            };
        }
    }

    public void Known(ApiKey record)
    {
        _record = record;
        _isStored.TrySetResult();
    }

    /// <summary>Makes sure that a region knows the key. It would log a call with an unknown one as refused.</summary>
    public async Task<bool> Introduce(RegionId to, IRegionGateway gateway, CancellationToken cancel)
    {
        await _isStored.Task.WaitAsync(cancel);
        return await gateway.Ask(Address.Access(to), new ShareKeys([_record!]), cancel) is Ack;
    }
}
