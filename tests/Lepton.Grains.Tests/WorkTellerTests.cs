using System.Diagnostics.Metrics;
using Lepton.Grains.Telemetry;
using Lepton.Model;

namespace Lepton.Grains.Tests;

public sealed class WorkTellerTests
{
    [Theory]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public void A_restarted_silo_does_not_count_again_what_a_stored_row_holds(bool wasRead, bool isCounted)
    {
        var (region, at) = (new RegionId($"teller-{wasRead}".ToLowerInvariant()), DateTimeOffset.UnixEpoch);
        var end = AttemptEnd.Bare(AttemptEndCause.Completed, "", at.AddMinutes(2)) with { StartedAt = at };
        var row = new TaskRow
        {
            Task = new(new(region, "job"), 0),
            Tenant = TenantId.Default,
            Name = "task",
            Phase = TaskPhase.Succeeded,
            Attempt = 1,
            Attempts = [new(1, region, new NodeId(region, "n01"), at, end)],
            SubmittedAt = at,
        };
        var seconds = 0.0;
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, self) => self.EnableMeasurementEvents(instrument);
        listener.SetMeasurementEventCallback<double>((instrument, value, tags, _) =>
        {
            var isOurs = tags.ToArray().Any(tag => Equals(tag.Value, region.Value));
            if (isOurs && instrument.Name == "lepton.goodput") seconds += value;
        });
        listener.Start();
        using var meters = new WorkMeters(region, null);
        using var trace = new JobTrace(region);
        var teller = new WorkTeller(meters, trace);

        if (wasRead) teller.Skip(row);
        teller.Tell(row, isNew: false);

        Assert.Equal(isCounted, seconds > 0);
    }
}
