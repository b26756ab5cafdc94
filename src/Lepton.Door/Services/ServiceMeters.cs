using System.Diagnostics.Metrics;
using Lepton.Model;

namespace Lepton.Door;

/// <summary>Publishes the requests and replicas of services as metrics.</summary>
internal sealed class ServiceMeters
{
    private static readonly string[] s_outcomes = ["answered", "error", "refused", "abandoned"];

    private readonly Histogram<double> _latency;

    public ServiceMeters(Meter meter, ServiceBook book)
    {
        _latency = meter.CreateHistogram(
            "lepton.service.latency",
            "s",
            "Time until the answer to a request began, or until the request ended without one.",
            tags: null,
            new InstrumentAdvice<double>
            {
                HistogramBucketBoundaries = [0.002, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 10, 30, 120],
            });
        Gauge("lepton.service.replicas.ready", "Replicas that take requests.", route => route.Status.Ready);
        Gauge("lepton.service.replicas.desired", "Replicas that the region wants.", route => route.Status.Desired);
        Gauge("lepton.service.failures", "Replicas that have failed in a row.", route => route.Status.Failures);
        Gauge("lepton.service.waiting", "Requests that wait at this silo.", route => route.Waiting);

        void Gauge(string name, string description, Func<ServiceRoute, int> value) => meter.CreateObservableGauge(
            name,
            () => book.Routes.Select(route => new Measurement<int>(
                value(route), Team(route.Definition.Service), Name(route.Definition.Service))),
            description: description);
    }

    public void Count(ServiceId service, CallOutcome outcome, TimeSpan latency) =>
        _latency.Record(latency.TotalSeconds, Team(service), Name(service), new("outcome", s_outcomes[(int)outcome]));

    private static KeyValuePair<string, object?> Team(ServiceId service) => new("team", service.Team.Value);

    private static KeyValuePair<string, object?> Name(ServiceId service) => new("service", service.Name);
}
