using System.CommandLine;
using System.Reflection;
using Lepton.House.Tests.Manual;

namespace Lepton.House.Tests.Surface;

/// <summary>
/// Programs and scripts that were written against a release go on working: all that it offered is still there.
/// At a release, <c>LEPTON_RELEASE=write</c> writes each list anew after its check has passed, so no line is lost.
/// </summary>
[IntegrationTier]
public sealed class ReleasedSurfaceTests
{
    /// <summary>The client packages. Nothing else is for programs to reference.</summary>
    public static TheoryData<string> Libraries() =>
        ["Lepton.Client.Http", "Lepton.Client.Orleans", "Lepton.Client.Testing"];

    [Theory]
    [MemberData(nameof(Libraries))]
    public void Has_all_that_the_last_release_had(string library)
    {
        var file = PathOf($"{library}.txt");
        var now = PublicSurface.Of(Assembly.Load(library)).ToDictionary(t => t.Type, t => t.Members);
        var lines = now.SelectMany(t => t.Value.Select(m => $"  {m}").Prepend(t.Key));
        if (!File.Exists(file)) WriteAtRelease(file, lines);

        var broken = new List<string>();
        foreach (var (type, members) in Released(file))
        {
            if (!now.TryGetValue(type, out var there))
            {
                broken.Add($"{type}: gone");
                continue;
            }

            broken.AddRange(members.Except(there).Select(m => $"{type}: gone: {m}"));
        }

        Assert.True(broken.Count == 0, string.Join('\n', broken));
        WriteAtRelease(file, lines);
    }

    /// <summary>A script of the last release meets every command and option that it uses.</summary>
    [Fact]
    public void Has_every_command_and_option_of_the_last_release()
    {
        var gone = new List<string>();
        foreach (var words in Lines("lepton.txt").Select(line => line.Split(' ')[1..]))
        {
            Command command = CommandRules.Lepton;
            var known = command.Options.ToList();
            foreach (var word in words.TakeWhile(w => w[0] != '-'))
            {
                if (command.Subcommands.FirstOrDefault(c => c.Name == word || c.Aliases.Contains(word)) is not { } next)
                {
                    gone.Add($"{string.Join(' ', words)}: {word}");
                    break;
                }

                command = next;
                known.AddRange(command.Options);
            }

            gone.AddRange(words.Where(w => w[0] == '-')
                .Where(w => !known.Exists(o => o.Name == w || o.Aliases.Contains(w)))
                .Select(w => $"{command.Name} {w}"));
        }

        Assert.Empty(gone);
        WriteAtRelease(PathOf("lepton.txt"), CommandLines(CommandRules.Lepton, "lepton", []));
    }

    [Fact]
    public async Task Has_every_route_parameter_and_field_of_the_last_release()
    {
        var now = new ApiSurface((await ApiRules.Read()).Document).Lines();
        Assert.Empty(Lines("api.txt").Except(now));
        WriteAtRelease(PathOf("api.txt"), now);
    }

    /// <summary>A line for each name of each command, with every name of its own and its inherited options.</summary>
    private static IEnumerable<string> CommandLines(Command command, string path, Option[] inherited)
    {
        Option[] options = [.. inherited, .. command.Options];
        var names = options.SelectMany(o => o.Aliases.Append(o.Name)).Where(name => name[0] == '-');
        return command.Subcommands
            .SelectMany(sub => sub.Aliases.Prepend(sub.Name)
                .SelectMany(name => CommandLines(sub, $"{path} {name}", [.. options.Where(o => o.Recursive)])))
            .Prepend($"{path} {string.Join(' ', names.Distinct().Order(StringComparer.Ordinal))}");
    }

    private static void WriteAtRelease(string file, IEnumerable<string> lines)
    {
        if (Environment.GetEnvironmentVariable("LEPTON_RELEASE") == "write") File.WriteAllLines(file, lines);
    }

    private static string PathOf(string file) =>
        Path.Combine(House.Root, "tests", "Lepton.House.Tests", "Surface", file);

    private static string[] Lines(string file) => File.ReadAllLines(PathOf(file));

    private static Dictionary<string, List<string>> Released(string file)
    {
        var types = new Dictionary<string, List<string>>();
        foreach (var line in File.ReadLines(file))
        {
            if (line.StartsWith("  ", StringComparison.Ordinal)) types.Last().Value.Add(line[2..]);
            else types.Add(line, []);
        }

        Assert.NotEmpty(types);
        return types;
    }
}
