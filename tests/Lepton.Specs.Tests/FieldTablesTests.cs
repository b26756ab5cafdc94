using System.Text.RegularExpressions;
using Lepton.Tests.Shared;

namespace Lepton.Specs.Tests;

/// <summary>A section <c>fields: run files</c> of a page is the table of these fields.</summary>
public sealed class FieldTablesTests
{
    private static readonly (string Page, string Fields)[] s_sections =
    [
        .. from page in (string[])["infra/docs/reference/job-spec.md", "infra/docs/reference/service-spec.md"]
           from section in Regex.Matches(File.ReadAllText(RepositoryRoot.PathOf(page)), "<!-- begin fields: (.+) -->")
           select (page, section.Groups[1].Value),
    ];

    [Fact]
    public void Each_field_is_in_one_table() => Assert.Equal(
        FieldTable.TopLevel.Order(StringComparer.Ordinal),
        s_sections.SelectMany(section => section.Fields.Split(' ')).Order(StringComparer.Ordinal));

    [Fact]
    public void The_tables_say_what_the_schemas_do() => Assert.All(
        s_sections,
        one => DocSection.IsTrue(one.Page, $"fields: {one.Fields}", FieldTable.Of(one.Fields.Split(' '))));
}
