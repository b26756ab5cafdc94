using System.Collections.Immutable;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Filters lists by who made a job.</summary>
internal static class UserFilter
{
    public const string Key = "user";

    /// <exception cref="LeptonException">The text of the filter is wrong.</exception>
    public static ImmutableArray<ListTerm> Terms(this JobFilter filter) =>
        With(FilterText.Terms(filter.Filter, JobQuery.TermKeys), filter.User);

    /// <inheritdoc cref="Terms(JobFilter)"/>
    public static ImmutableArray<ListTerm> Terms(this TaskFilter filter) =>
        With(FilterText.Terms(filter.Filter, TaskQuery.TermKeys), filter.User);

    private static ImmutableArray<ListTerm> With(ImmutableArray<ListTerm> terms, string? user) =>
        user is null ? terms : terms.Add(new ListTerm(Key, [user]));
}
