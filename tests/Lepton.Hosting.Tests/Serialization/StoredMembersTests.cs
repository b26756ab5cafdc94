using System.Reflection;
using Lepton.Contracts;
using Lepton.Model;
using Lepton.Tests.Shared;
using Orleans;

namespace Lepton.Hosting.Tests;

/// <summary>
/// Nothing new gets into a store without a decision on the schema. Each schema has a list in <c>stores/members</c> of
/// what it added: rows, messages that a row may owe, their members, and the values of their enums. What is newer than
/// the last release has a list of its own.
/// </summary>
public sealed class StoredMembersTests
{
    private static readonly string s_folder = RepositoryRoot.PathOf("tests", "Lepton.Hosting.Tests", "stores/members");

    private static readonly string s_current = Path.Combine(s_folder, "unreleased.txt");

    internal static IEnumerable<string> Released => ReleasedLists.SelectMany(File.ReadLines);

    /// <summary>Members that no release has set in a store: parts of replies, and switches of the simulator.</summary>
    private static IEnumerable<string> Retired => File.ReadLines(Path.Combine(s_folder, "retired.txt"));

    private static IEnumerable<string> ReleasedLists => Directory.EnumerateFiles(s_folder, "sqlite-*");

    [Fact]
    public void Everything_that_can_be_stored_is_in_the_list_of_a_schema()
    {
        var added = Stored().Except(Released).ToList();
        if (Environment.GetEnvironmentVariable("LEPTON_SCHEMA") == "write") File.WriteAllLines(s_current, added);
        var listed = File.Exists(s_current) ? File.ReadAllLines(s_current) : [];
        var changes = added.Except(listed).Select(m => $"+ {m}").Concat(listed.Except(added).Select(m => $"- {m}"));

        Assert.True(
            added.ToHashSet().SetEquals(listed),
            $"""
            What can be stored differs from {s_current}:
            {string.Join('\n', changes)}
            An older silo drops members that it does not know, and cannot read new types. If this schema is released
            and that would do harm, raise StoreFormat.Schema and PostgresSchema.Version, each with a migration.
            Then, or if the schema can stay, run this test with LEPTON_SCHEMA=write and commit the list.
            """);
    }

    [Fact]
    public void Nothing_that_an_earlier_schema_stored_is_removed_or_renumbered()
    {
        Assert.NotEmpty(Released);
        Assert.Equal(Retired.Order(), Released.Except(Stored()).Order());
    }

    [Fact]
    public void The_ids_of_retired_members_are_not_used_again()
    {
        static string IdOf(string line) => string.Join(' ', line.Split(' ').Take(2));

        Assert.Empty(Stored().Select(IdOf).Intersect(Retired.Select(IdOf)));
    }

    [Fact]
    public void The_schemas_of_SQLite_and_PostgreSQL_are_raised_together()
    {
        var numbers = ReleasedLists.Select(file => Path.GetFileNameWithoutExtension(file))
            .Union([$"sqlite-{StoreFormat.Schema}-postgres-{PostgresSchema.Version}"])
            .Select(name => name.Split('-')).ToList();

        Assert.Distinct(numbers.Select(words => words[1]));
        Assert.Distinct(numbers.Select(words => words[3]));
    }

    /// <summary>A line for each type that a stored value can reach, and for each of its members.</summary>
    private static SortedSet<string> Stored()
    {
        var model = typeof(Row).Assembly;
        var (lines, seen) = (new SortedSet<string>(StringComparer.Ordinal), new HashSet<Type>());
        Visit(typeof(StoredMachine));
        return lines;

        void Visit(Type type)
        {
            if (!seen.Add(type)) return;
            foreach (var part in Parts(type)) Visit(part);
            if (type.Assembly != model || type.IsArray) return;
            lines.Add(Name(type));
            foreach (var value in type.IsEnum ? type.GetFields(BindingFlags.Public | BindingFlags.Static) : [])
            {
                lines.Add($"{Name(type)} {value.GetRawConstantValue()} {value.Name}");
            }

            foreach (var (id, member, of) in Members(type))
            {
                lines.Add($"{Name(type)} {id} {member}: {Name(of)}");
                Visit(of);
            }

            foreach (var related in model.GetTypes().Where(t => t != type && type.IsAssignableFrom(t))) Visit(related);
        }
    }

    private static Type[] Parts(Type type) => type.IsArray ? [type.GetElementType()!] : type.GetGenericArguments();

    /// <summary>Orleans stores members with an id, and the parameters of a record's primary constructor.</summary>
    private static IEnumerable<(string Id, string Name, Type Type)> Members(Type type)
    {
        const BindingFlags All = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance;
        var positional = type.GetMethods().Where(m => m.Name == "Deconstruct" && m.DeclaringType == type)
            .SelectMany(m => m.GetParameters()).Select(p => p.Name).ToList();
        foreach (var member in type.GetProperties(All).Concat<MemberInfo>(type.GetFields(All)))
        {
            var of = member is PropertyInfo property ? property.PropertyType : ((FieldInfo)member).FieldType;
            if (member.GetCustomAttribute<IdAttribute>() is { } id) yield return ($"{id.Id}", member.Name, of);
            else if (positional.IndexOf(member.Name) is >= 0 and var at) yield return ($"({at})", member.Name, of);
        }
    }

    private static string Name(Type type) => type.IsGenericType
        ? $"{type.Name.Split('`')[0]}<{string.Join(", ", Parts(type).Select(Name))}>"
        : type.GetCustomAttribute<AliasAttribute>(inherit: false)?.Alias ?? type.Name;
}
