using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.StateMachines.Regions.Books;

namespace Lepton.Scheduling.StateMachines.Regions.Answers;

/// <summary>Tells lists where jobs run, and which devices they hold.</summary>
internal static class JobPlacements
{
    /// <param name="tasks">One task of each job.</param>
    /// <remarks>Cost: O(running tasks of the region).</remarks>
    public static ImmutableArray<JobPlacement?> Of(RegionBooks books, ImmutableArray<TaskId> tasks)
    {
        var jobs = tasks.Select(task => task.Job).ToHashSet();
        var running = books.Flights.Values.Where(one => jobs.Contains(one.Task.Job)).ToLookup(one => one.Task.Job);
        return [.. tasks.Select(task => running.Contains(task.Job) ? Of(books, running[task.Job]) : null)];
    }

    private static JobPlacement Of(RegionBooks books, IEnumerable<Flight> flights)
    {
        var held = flights.Select(flight => DevicesOf(books, flight)).Where(one => one.Milli > 0).ToList();
        return new(
            held.Sum(one => one.Milli) / (double)DeviceAsk.Whole,
            [.. held.Select(one => one.Model).OfType<string>().Distinct().Order(StringComparer.Ordinal)],
            [.. flights.Select(flight => flight.Region).Distinct().Order()]);
    }

    /// <summary>Until another region has reported its devices, the request stands for them.</summary>
    private static (long Milli, string? Model) DevicesOf(RegionBooks books, Flight flight) => flight switch
    {
        { IsSetup: true } or { IsReleased: true } => default,
        { Devices: { IsDefaultOrEmpty: false } own } =>
            (own.Sum(one => one.ShareMilli), flight.EntryIn(books.Ledger)?.Devices.Find(own[0].Uuid)?.Model),
        { Rate: { } rate } => (rate.DeviceMilli, rate.Model),
        _ when flight.Shape.Demand.DeviceAsks() is [var ask, ..] asks =>
            (ask.Count * ask.ShareMilli, asks.Length == 1 && ask.Models.OrEmpty() is [var model] ? model : null),
        _ => default,
    };
}
