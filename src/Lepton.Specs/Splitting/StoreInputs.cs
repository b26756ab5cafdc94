using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Specs;

/// <summary>Sorts the <c>inputs</c> of a spec into lists to split by, and what each task is given.</summary>
internal sealed class StoreInputs(JobDocument document, SplitScope scope, SpecContext context)
{
    private readonly Dictionary<object, ValueList<InputDocument>> _expanded = new(ReferenceEqualityComparer.Instance);

    /// <summary>A list that one step is split by is given to no other.</summary>
    private readonly HashSet<string?> _splitBy =
    [
        .. from task in document.Tasks ?? []
           where task.Split?.By == SplitBy.Inputs && task.Inputs?.Any(own => own.Name == task.Split.Of) != true
           select task.Split!.Of,
    ];

    public static bool IsPrefix(InputDocument input) => ObjectUri.Parse(input.Uri)?.IsPrefix == true;

    /// <summary>The objects and prefixes that a task finds by name. Its own replace those of its job.</summary>
    /// <param name="task">Null: the spec is no Job.</param>
    public ImmutableArray<PinnedInput> Named(TaskDocument? task, SpecPath path)
    {
        var named = new SortedDictionary<string, PinnedInput>(StringComparer.Ordinal);
        foreach (var (name, list) in document.Inputs ?? [])
        {
            // A Job may declare lists of files and artifacts that no step uses.
            var isUnused = task is not null && !list.Any(CanBeNamed);
            if (!_splitBy.Contains(name) && !isUnused) Add(name, list, SpecPath.Root);
        }

        foreach (var (name, list) in task?.Inputs ?? [])
        {
            if (task!.Split?.Of == name) named.Remove(name);
            else Add(name, list, path);
        }

        return [.. named.Values];

        void Add(string name, ValueList<InputDocument> list, SpecPath owner)
        {
            if (list is [var one] && CanBeNamed(one))
            {
                named[name] = new(name, one.Uri) { Include = one.Include is { } all ? string.Join('\n', all) : null };
            }
            else
            {
                scope.Add(
                    owner.Field("inputs").Field(name),
                    "is not one object or prefix of a store, and no task is split by it.",
                    "Name one s3://, az://, https:// or output: URI, "
                    + $"or use `split: {{by: inputs, of: {name}}}` in a Job.");
            }
        }
    }

    /// <summary>The list with the objects that the submit has pinned in the place of their prefixes.</summary>
    public ValueList<InputDocument> Expanded(ValueList<InputDocument> list)
    {
        if (context.Pinned.Count == 0) return list;
        if (_expanded.TryGetValue(list, out var known)) return known;
        return _expanded[list] = [.. list.SelectMany(input => context.Pinned.TryGetValue(input.Uri, out var objects)
            ? objects.Select(found => Document(found) with { PrefixLength = IsPrefix(input) ? input.Uri.Length : 0 })
            : [input])];
    }

    private static bool CanBeNamed(InputDocument input) =>
        ObjectUri.Parse(input.Uri) is not null || OutputUri.Parse(input.Uri) is not null;

    private static InputDocument Document(InputRef input) =>
        new() { Uri = input.Uri, Region = input.Region?.Value, SizeBytes = input.SizeBytes, Version = input.Version };
}
