using System.Text.Json.Serialization;
using Lepton.Client.Testing;
using Lepton.TestWorker;
using Microsoft.Extensions.DependencyInjection;

namespace Lepton.Client.Tests.Methods;

/// <summary>Each lazy sequence in a value is enumerated once, and its elements are still checked.</summary>
public sealed partial class SequenceTests : IDisposable
{
    private static readonly MapFunction<Draws, Draws> s_reflected = new("reflected");

    private static readonly MapFunction<Draws, Draws> s_generated =
        new("generated", DrawsJson.Default.Draws, DrawsJson.Default.Draws);

    private readonly ServiceProvider _services = new ServiceCollection()
        .AddSingleton<Sampler>()
        .AddMapHandler<Sampler, Draws, Draws>(s_reflected).AddMapHandler<Sampler, Draws, Draws>(s_generated)
        .AddTestLepton()
        .BuildServiceProvider();

    private ILepton Lepton => _services.GetRequiredService<ILepton>();

    private Sampler Source => _services.GetRequiredService<Sampler>();

    [Fact]
    public async Task A_result()
    {
        var plain = await (await Lepton.RunAsync<Sampler, IEnumerable<int>>(s => s.Draw())).ResultAsync();
        var nested = await (await Lepton.RunAsync<Sampler, Draws>(s => s.Nested())).ResultAsync();

        Assert.Equal([1, 2, 3, 4, 5, 6, 7, 8], plain.Concat(nested.All()));
        Assert.Equal(8, Source.Drawn);
    }

    [Fact]
    public async Task An_argument_that_is_passed_twice()
    {
        var draws = Source.Nested();

        var run = await Lepton.RunAsync<Sampler, int>(s => s.Sum(draws, draws.First));

        Assert.Equal((21 + 3, 6), (await run.ResultAsync(), Source.Drawn));
    }

    [Fact]
    public async Task The_value_of_a_sweep()
    {
        var sweep = await Lepton.SweepAsync<Sampler, Draws, int>((s, one) => s.Sum(one, one.First), [Source.Nested()]);

        Assert.Equal((21 + 3, 6), (await (await sweep.RunsAsync())[0].ResultAsync(), Source.Drawn));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_items_and_results_of_a_map(bool isGenerated)
    {
        var map = await Lepton.MapAsync(isGenerated ? s_generated : s_reflected, [Source.Nested()]);

        Assert.Equal([7, 8, 9, 10, 11, 12], (await map.ResultsAsync().SingleAsync()).All());
        Assert.Equal(12, Source.Drawn);
    }

    [Fact]
    public async Task An_element_that_would_not_arrive_whole_fails_the_task()
    {
        var run = await Lepton.RunAsync<Sampler, IEnumerable<Shapes.Animal>>(s => s.Dogs());

        var thrown = await Assert.ThrowsAsync<RemoteException>(() => run.ResultAsync());

        Assert.Contains("The result[0] is a Dog", thrown.Message, StringComparison.Ordinal);
        Assert.Equal(2, Source.Drawn);
    }

    [Fact]
    public async Task The_exception_of_a_sequence_is_that_of_its_method()
    {
        var run = await Lepton.RunAsync<Sampler, IEnumerable<int>>(s => s.Broken());

        var thrown = await Assert.ThrowsAsync<RemoteException>(() => run.ResultAsync());

        Assert.Equal(("System.InvalidOperationException: 1", 1), (thrown.Message, Source.Drawn));
    }

    public void Dispose() => _services.Dispose();

    internal sealed record Draws(IEnumerable<int> First, Dictionary<string, IEnumerable<IEnumerable<int>>> Rows)
    {
        public IEnumerable<int> All() => First.Concat(Rows["a"].SelectMany(row => row));
    }

    [JsonSerializable(typeof(Draws))]
    private sealed partial class DrawsJson : JsonSerializerContext;

    private sealed class Sampler : IMapHandler<Draws, Draws>
    {
        public int Drawn { get; private set; }

        public IEnumerable<int> Draw()
        {
            yield return ++Drawn;
            yield return ++Drawn;
        }

        public Draws Nested() => new(Draw(), new() { ["a"] = Enumerable.Range(0, 2).Select(_ => Draw()) });

        public int Sum(Draws draws, IEnumerable<int> more) => Drawn > 0 ? draws.All().Sum() + more.Sum() : 0;

        public IEnumerable<Shapes.Animal> Dogs() => Draw().Select(legs => new Shapes.Dog("rex", legs));

        public IEnumerable<int> Broken() =>
            Draw().Select<int, int>(one => throw new InvalidOperationException($"{one}"));

        public ValueTask<Draws> HandleAsync(Draws item, CancellationToken cancel) => new(Nested());
    }
}
