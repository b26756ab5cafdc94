namespace Lepton.Benchmarks.Serving;

/// <summary>Opens 5,000 streams to one replica. None ends before all have had their first event.</summary>
internal static class OpenStreams
{
    private const int Count = 5000;

    public static async Task Measure(BenchService service)
    {
        await service.Deploy(
            BenchReplica.Command, BenchService.Small, BenchService.InFirstRegion, $"requests: {{limit: {Count + 1}}}");
        var streams = new StreamReader?[Count];
        var pace = new ParallelOptions { MaxDegreeOfParallelism = 64, CancellationToken = service.Cancel };
        await Parallel.ForAsync(0, Count, pace, async (i, cancel) =>
        {
            var stream = new StreamReader(await service.Http.GetStreamAsync(service.Address("stream"), cancel));
            if (await stream.ReadLineAsync(cancel) == BenchReplica.First) streams[i] = stream;
        });
        await service.Http.GetStringAsync(service.Address("release"), service.Cancel);
        var ends = await Task.WhenAll(streams.OfType<StreamReader>().Select(stream => stream.ReadToEndAsync()));
        var well = ends.Count(end => end.Trim() == BenchReplica.Last);
        service.Print("streams_ended_well", well, "streams", ("opened", Count));
    }
}
