using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Json.Schema;
using Lepton.Specs;
using Lepton.Tests.Shared;

namespace Lepton.Hosting.Tests.Configuration;

public sealed class RegionFieldsTests
{
    private static readonly JsonSerializerOptions s_indented =
        new() { WriteIndented = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    [Fact]
    public void The_manual_has_the_declared_settings() => IsCommitted("region-settings.md", SettingsPage.Create());

    [Fact]
    public void The_schema_has_the_declared_settings() =>
        IsCommitted("region.schema.json", RegionSchema.Create().ToJsonString(s_indented) + "\n");

    [Fact]
    public void Every_setting_has_an_example_that_it_accepts()
    {
        foreach (var (table, field) in Fields(RegionFields.File).Where(one => one.Field.Type.Table is null))
        {
            var example = RegionSchema.ExampleOf(field) ?? RegionSchema.DefaultOf(field, table);
            Assert.True(example is not null, $"{field.Name} has neither an example nor a default.");
            var file = SettingsFile.Parse(new JsonObject { [field.Name] = example }.ToJsonString(), "example");
            var errors = new RegionConfigurationValidator.Found();

            field.Type.Check(field.Type.Read(file.Root!, field.Name)!, field.Name, errors);

            Assert.Empty(file.Errors);
            Assert.DoesNotContain(errors.All, error => !error.Hint.Contains("PEM file", StringComparison.Ordinal));
        }
    }

    [Fact]
    public void Every_public_property_is_a_setting_or_is_known_to_be_none()
    {
        var undeclared =
            from table in Fields(RegionFields.File).Select(one => one.Table).Distinct()
            from property in table.Defaults().GetType().GetProperties()
            where property.CanWrite && table.Fields.All(field => field.Property.Name != property.Name)
            select property.Name;

        // The file writes the first five in another form. The others are set by programs only.
        string[] known =
        [
            "Pools", "Providers", "Pool", "Download", "Platform",
            "BeginAnew", "Invitation", "IsFirst", "FreshArtifacts", "MostEvents", "RowsPerBatch",
        ];
        Assert.Equal(known.Order(StringComparer.Ordinal), undeclared.Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData("""{"queues": [{"name": "a", "weight": 1000, "quotas": [{"kind": "gpu", "fleet": 8}]}]}""", true)]
    [InlineData("""{"budgets": [{"team": "a", "fleetMonthlyUsd": 5, "shares": {"us-east": 1}}]}""", true)]
    [InlineData("""{"times": {"nodeLease": "20s"}, "log": "debug"}""", true)]
    [InlineData("""{"queues": [{"name": "a", "weight": 1001}]}""", false)]
    [InlineData("""{"queues": [{"name": "a", "quotas": [{"kind": "gpu"}]}]}""", false)]
    [InlineData("""{"queues": [{"name": "a", "quotas": [{"kind": "gpu", "fleet": 8, "nominal": 8}]}]}""", false)]
    [InlineData("""{"queues": [{"weight": 1}]}""", false)]
    [InlineData("""{"times": {"nodeLaese": "20s"}}""", false)]
    [InlineData("""{"log": "loud"}""", false)]
    public void Schema_and_reader_agree(string sections, bool isValid)
    {
        var file = JsonNode.Parse(sections)!;
        (file["region"], file["dataFolder"]) = ("us-east", "data");
        file["fleet"] = JsonNode.Parse("""[{"region": "us-east", "https": "https://10.0.0.1:8443/"}]""");

        var refusal = Record.Exception(() => RegionConfigurationFile.Parse(file.ToJsonString(), "file"));

        Assert.Equal(isValid, refusal is null);
        var schema = JsonSchema.FromText(RegionSchema.Create().ToJsonString(), new() { SchemaRegistry = new() });
        Assert.Equal(isValid, schema.Evaluate(System.Text.Json.JsonElement.Parse(file.ToJsonString())).IsValid);
    }

    private static IEnumerable<(SettingTable Table, Setting Field)> Fields(SettingTable table) => table.Fields
        .SelectMany(field => (field.Type.Table is { } inner ? Fields(inner) : []).Prepend((table, field)));

    private static void IsCommitted(string name, string text)
    {
        var file = RepositoryRoot.PathOf("infra", "docs", "reference", name);
        if (Environment.GetEnvironmentVariable("LEPTON_SETTINGS") == "write") File.WriteAllText(file, text);
        Assert.True(
            File.ReadAllText(file) == text,
            $"{name} differs from the declared settings. Run RegionFieldsTests with LEPTON_SETTINGS=write.");
    }
}
