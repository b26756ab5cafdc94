using Lepton.Contracts;
using Lepton.Model;
using Orleans;
using Orleans.Concurrency;

namespace Lepton.Grains.Queries;

/// <summary>Reads the rows of the region's store.</summary>
[StatelessWorker]
public sealed class AuditGrain(IRegionStore store) : Grain, IAuditGrain
{
    public async Task<AuditPage> List(AuditQuery query)
    {
        var list = new RowList(
            AuditRow.Prefix, [.. query.Outcomes.Select(o => o.ToString())], query.Who, false, query.Limit, query.Cursor, query.Until)
        {
            Tenant = query.Team,
            Queue = query.Call,
            Since = query.Since,
        };
        var page = await store.List(list, CancellationToken.None);
        return new AuditPage([.. page.Records.Select(r => (AuditRow)r.Value.Row)], page.Next, page.Total);
    }
}
