using System.Globalization;
using System.Text.Json.Nodes;
using Lepton.Client.Testing;
using Microsoft.Extensions.DependencyInjection;

namespace Lepton.Client.Tests.Methods;

/// <summary>This process has no data of cultures, as a worker without ICU.</summary>
public sealed class CallerLocaleTests
{
    [Fact]
    public void The_callers_time_zone_travels_unless_the_spec_names_one()
    {
        var named = new SpecRun { Env = new() { ["TZ"] = "Asia/Tokyo" } };

        Assert.Equal(TimeZoneInfo.Local.Id, CallerLocale.AddTo(new()).Env!["TZ"]);
        Assert.Equal("Asia/Tokyo", CallerLocale.AddTo(named).Env!["TZ"]);
        Assert.DoesNotContain("TZ", CallerLocale.AddTo(new(), named).Env!.Keys);
        Assert.DoesNotContain("offsets", CallerLocale.AddTo(named).Env![CallerLocale.Variable]);
    }

    [Theory]
    [InlineData("offsets", "09:01:00 09:01:00", "tzdata")]
    [InlineData("culture", "de-DE", "ICU")]
    public void A_worker_that_lacks_the_zone_or_the_culture_fails(string part, string value, string remedy)
    {
        var variables = CallerLocale.AddTo(new()).Env!;
        var locale = JsonNode.Parse(variables[CallerLocale.Variable])!;
        locale[part] = value;
        variables[CallerLocale.Variable] = locale.ToJsonString();

        var refused = Assert.Throws<NotSupportedException>(
            () => CallerLocale.Enter(new(variables.GetValueOrDefault, default)));

        Assert.Contains(remedy, refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_handler_of_a_map_has_the_culture_of_its_caller()
    {
        var parse = new MapFunction<string, double>("parse");
        using var services =
            new ServiceCollection().AddMapHandler<Parser, string, double>(parse).BuildServiceProvider();
        await using var lepton = new TestLepton(services);
        CultureInfo.CurrentCulture = new("")
        {
            NumberFormat = new() { NumberDecimalSeparator = ",", NumberGroupSeparator = "." },
        };

        var map = await lepton.MapAsync(parse, ["1,5"]);

        Assert.Equal(1.5, await map.ResultsAsync().SingleAsync());
    }

    private sealed class Parser : IMapHandler<string, double>
    {
        public ValueTask<double> HandleAsync(string item, CancellationToken cancel) =>
            new(double.Parse(item, CultureInfo.CurrentCulture));
    }
}
