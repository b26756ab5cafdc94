using System.Collections.Immutable;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Filters lists by who made a job, which silos of version 0.3.0 do not record.</summary>
internal static class UserFilter
{
    public const string Key = "user";

    /// <exception cref="LeptonException">The text of the filter is wrong.</exception>
    public static ImmutableArray<ListTerm> Terms(this JobFilter filter) =>
        With(FilterText.Terms(filter.Filter, JobQuery.TermKeys), filter.User);

    /// <inheritdoc cref="Terms(JobFilter)"/>
    public static ImmutableArray<ListTerm> Terms(this TaskFilter filter) =>
        With(FilterText.Terms(filter.Filter, TaskQuery.TermKeys), filter.User);

    /// <summary>Reads a page of another region. One that refuses to filter by user is named as missing.</summary>
    public static async Task<Page<T>> AskPeer<T>(
        RegionId region, ImmutableArray<ListTerm> terms, string? cursor, Func<Task<Page<T>>> read)
    {
        try
        {
            return await read();
        }
        catch (LeptonException e)
            when (e.Code == ProblemCodes.BadParameter && cursor is null && terms.Any(term => term.Key == Key))
        {
            return Without<T>(region);
        }
    }

    /// <summary>Whether a silo has applied the terms on users. An older one ignores them in a list of tasks.</summary>
    public static bool WasApplied(ImmutableArray<ListTerm> terms, TaskPage page) =>
        terms.Where(term => term.Key == Key).All(term => page.Items.All(task => term.Allows(task.User)));

    public static Page<T> Without<T>(RegionId region) => new()
    {
        Items = [],
        Total = 0,
        Truncated = true,
        Missing = [new() { Region = region.Value, Why = "it runs a version that records no users" }],
    };

    private static ImmutableArray<ListTerm> With(ImmutableArray<ListTerm> terms, string? user) =>
        user is null ? terms : terms.Add(new ListTerm(Key, [user]));
}
