using System.Collections;
using System.Collections.Immutable;
using System.Reflection;
using System.Runtime.CompilerServices;
using Lepton.Contracts;
using Lepton.Model;
using Lepton.Tests.Shared;
using Orleans;

namespace Lepton.Hosting.Tests;

/// <summary>The last release reads the rows and messages of this version, and writes them back.</summary>
[IntegrationTier]
public sealed class LastReleaseTests : IDisposable
{
    private const int SamplesPerType = 20;

    private const string Echo = """
        using Orleans.Serialization;

        var services = new ServiceCollection().AddSerializer(s => s.AddAssembly(typeof(Lepton.Model.Row).Assembly));
        var codec = services.BuildServiceProvider().GetRequiredService<Serializer>();
        foreach (var file in Directory.GetFiles(args[0], "*.bin"))
        {
            var bytes = File.ReadAllBytes(file);
            try { File.WriteAllBytes(file, codec.SerializeToArray(codec.Deserialize<object>(bytes))); }
            catch (Exception e) { Console.WriteLine($"unreadable: {Path.GetFileName(file)}: {e.Message}"); }
        }
        """;

    /// <summary>The types and members of the released schemas, such as "TaskRow" and "TaskRow 0 Task".</summary>
    private static readonly HashSet<string> s_released =
        [.. StoredMembersTests.Released.Select(line => line.Split(':')[0])];

    private readonly string _folder = Directory.CreateTempSubdirectory("lepton-echo-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task New_members_leave_the_released_ones_intact()
    {
        var samples = (
            from type in typeof(Row).Assembly.GetTypes()
            where !type.IsAbstract && (type.IsSubclassOf(typeof(Row)) || type.IsSubclassOf(typeof(Message)))
            where s_released.Contains(NameOf(type))
            from seed in Enumerable.Range(0, SamplesPerType)
            select (File: Path.Combine(_folder, $"{type.Name}-{seed}.bin"), Value: new Sampler(seed).Make(type))
        ).ToList();
        foreach (var (file, value) in samples) File.WriteAllBytes(file, Codecs.Serializer.SerializeToArray(value));

        var output = await LastRelease.RunProgram(_folder, Echo);

        Assert.False(output.Contains("unreadable", StringComparison.Ordinal), output);
        Assert.Contains(samples, sample => sample.Value is ShipRows);
        var changed = string.Join(
            '\n',
            from sample in samples
            let back = Codecs.Serializer.Deserialize<object>(File.ReadAllBytes(sample.File))
            from lost in Released(sample.File, sample.Value).Except(Released(sample.File, back))
            select lost);
        Assert.True(changed.Length == 0, changed);
    }

    private static string NameOf(Type type) => type.GetCustomAttribute<AliasAttribute>(false)?.Alias ?? type.Name;

    private static IEnumerable<(PropertyInfo Member, bool IsReleased)> MembersOf(Type type) =>
        from member in type.GetProperties(BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance)
        from id in member.GetCustomAttributes<IdAttribute>()
        select (member, s_released.Contains($"{NameOf(type)} {id.Id} {member.Name}"));

    /// <summary>A line for each value that the last release knows.</summary>
    private static IEnumerable<string> Released(string path, object? value) => value switch
    {
        IList when value.GetType().GetProperty("IsDefault")?.GetValue(value) is true => [$"{path} = default"],
        IList { Count: 0 } => [$"{path} = []"],
        IList items => items.Cast<object>().SelectMany((item, i) => Released($"{path}[{i}]", item)),
        IDictionary items => items.Keys.Cast<object>().SelectMany(key => Released($"{path}[{key}]", items[key])),
        not null when MembersOf(value.GetType()).Any() => MembersOf(value.GetType())
            .Where(one => one.IsReleased)
            .SelectMany(one => Released($"{path}.{one.Member.Name}", one.Member.GetValue(value))),
        _ => [$"{path} = {value}"],
    };

    /// <summary>
    /// Sets every member, and uses some objects twice. Orleans writes the second use as a reference, which may point
    /// into a member that the reader has skipped. It resolves only strings and empty collections there reliably, so new
    /// and released members must share nothing else.
    /// </summary>
    private sealed class Sampler(int seed)
    {
        private readonly Random _random = new(seed);
        private readonly Maker _maker = new();
        private readonly Dictionary<(Type Type, bool IsSkipped), List<object>> _made = [];
        private bool _isSkipped;

        public object Make(Type type)
        {
            if (Nullable.GetUnderlyingType(type) is { } inner) return Make(inner);
            var pool = (type, _isSkipped && type != typeof(string));
            if (!_made.TryGetValue(pool, out var made)) _made[pool] = made = [];
            if (made.Count > 0 && _random.Next(2 * SamplesPerType) < seed) return made[_random.Next(made.Count)];
            made.Add(New(type));
            return made[^1];
        }

        private object New(Type type)
        {
            if (type == typeof(Message)) return Make(typeof(GuestOffer));
            if (type == typeof(Row)) return Make(_random.Next(2) == 0 ? typeof(TaskRow) : typeof(JobRow));
            var parts = type.GetGenericArguments();
            if (type.IsAssignableTo(typeof(ITuple))) return Activator.CreateInstance(type, [.. parts.Select(Make)])!;
            if (type.Namespace == typeof(ImmutableArray).Namespace)
            {
                var empty = type.GetField("Empty")!.GetValue(null);
                if (_random.Next(4) == 0) return empty!;
                return type.GetMethod("Add", parts)!.Invoke(empty, [.. parts.Select(Make)])!;
            }

            if (!MembersOf(type).Any()) return _maker.Make(type);
            var value = RuntimeHelpers.GetUninitializedObject(type);
            var wasSkipped = _isSkipped;
            foreach (var (member, isReleased) in MembersOf(type))
            {
                _isSkipped = wasSkipped || !isReleased;
                member.SetValue(value, Make(member.PropertyType));
            }

            _isSkipped = wasSkipped;
            return value;
        }
    }
}
