using Lepton.Model;

namespace Lepton.Door.Tests.Services;

/// <summary>Picker and detector under seeded traffic of ten requests a second. Errors come at once.</summary>
public sealed class OutlierTests
{
    private static readonly HttpMessageInvoker s_tunnel = new(new SocketsHttpHandler());
    private static readonly ServiceDefinition s_service = new() { Service = TestDoor.Service };

    [Theory]
    [InlineData(2, 1, 1.0)]
    [InlineData(4, 1, 1.0)]
    [InlineData(4, 1, 0.5)]
    [InlineData(4, 2, 1.0)]
    [InlineData(16, 3, 1.0)]
    public void Sick_replicas_are_ejected_for_a_growing_time(int count, int sick, double rate)
    {
        for (var seed = 0; seed < 10; seed++)
        {
            var (ejections, errors) = Run(count, seed, (_, to, chance) => to < sick && chance.NextDouble() < rate);

            Assert.All(ejections[..sick], times => Assert.InRange(times, 2, 7));
            Assert.All(ejections[sick..], times => Assert.Equal(0, times));
            Assert.InRange(errors, 1, 150 * sick);
        }
    }

    [Theory]
    [InlineData("random")]
    [InlineData("every second")]
    [InlineData("every fourth")]
    [InlineData("bursts")]
    [InlineData("all")]
    [InlineData("one session")]
    [InlineData("one prompt")]
    public void Bad_requests_eject_nobody(string kind)
    {
        for (var seed = 0; seed < 20; seed++)
        {
            var (ejections, _) = Run(2 + (seed % 5), seed, (request, _, chance) => kind switch
            {
                "random" => chance.Next(3) == 0,
                "every fourth" => request % 4 == 0,
                "bursts" => request % 300 < 30,
                _ => kind == "all" || request % 2 == 0,
            }, request => request % 2 != 0 ? default : new RouteWish(kind == "one prompt" ? 7UL : null, false)
            {
                Session = kind == "one session" ? new Session(7, null) : null,
            });

            Assert.True(ejections.Sum() == 0, $"seed {seed}: {string.Join(' ', ejections)}");
        }
    }

    private static (int[] Ejections, int Errors) Run(
        int count, int seed, Func<int, int, Random, bool> fails, Func<int, RouteWish>? wishOf = null)
    {
        var (detector, chance, errors) = (new OutlierDetector(), new Random(seed), 0);
        var replicas = Enumerable.Range(0, count).Select(i => new ReplicaDestination(
            new(new(new(new("us-east"), $"R{i}"), 0), 1), default) { Tunnel = s_tunnel }).ToArray();
        var picker = new ReplicaPicker((ulong)seed) { Replicas = replicas };
        var health = Array.ConvertAll(replicas, replica => replica.Health);
        var open = new PriorityQueue<ReplicaDestination, int>();
        for (var request = 0; request < 6_000; request++)
        {
            for (; open.TryPeek(out var done, out var at) && at <= request; open.Dequeue().Open--)
            {
                detector.Count(done.Health, isError: false, null);
            }

            var wish = wishOf?.Invoke(request) ?? default;
            var to = picker.Pick(wish, s_service)!;
            if (fails(request, Array.IndexOf(replicas, to), chance))
            {
                errors++;
                detector.Count(to.Health, isError: true, wish.Session?.Id);
                picker.NoteError(to);
            }
            else
            {
                to.Open++;
                open.Enqueue(to, request + chance.Next(seed % 2 == 0 ? 1 : 30));
            }

            detector.Review(health, DateTimeOffset.UnixEpoch.AddSeconds(request / 10.0));
            Assert.True(health.Count(replica => replica.IsEjected) <= count / 2);
        }

        return (Array.ConvertAll(health, replica => replica.Ejections), errors);
    }
}
