using Lepton.Model;

namespace Lepton.Hosting.Tests;

/// <summary>What people write into region files, and that no file which an earlier version took keeps a silo from starting.</summary>
public sealed class RegionWordsTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("lepton-words-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData("gpus", "gpu", 2_000)]
    [InlineData("GPU", "gpu", 2_000)]
    [InlineData("Cpus", "cpu", 2_000)]
    [InlineData("cores", "cpu", 2_000)]
    [InlineData("RAM", "memory", 2L << 30)]
    [InlineData("Memory", "memory", 2L << 30)]
    [InlineData("H100", "H100", 2_000)]
    public void A_quota_holds_by_whatever_word(string word, string kind, long nominal)
    {
        var quota = Assert.Single(Read($"queues: [{{name: a, quotas: [{{kind: {word}, nominal: 2}}]}}]").ToSettings().Queues[0].Quotas);
        Assert.Equal((kind, nominal), (quota.Kind, quota.Nominal));
    }

    [Theory]
    [InlineData("gpus, nominal: 1}, {kind: gpu, nominal: 2}, {kind: GPUs2, nominal: 3", "queues[0].quotas[0].kind: 'gpus' says the same as 'gpu'")]
    [InlineData("gpu, nominal: 2}, {kind: gpus, nominal: 1}, {kind: X, nominal: 3", "queues[0].quotas[1].kind: 'gpus' says the same as 'gpu'")]
    public void Where_two_words_say_the_same_the_one_counts_that_counted_before(string quotas, string warning)
    {
        var configuration = Read($"queues: [{{name: a, quotas: [{{kind: {quotas}}}]}}]");
        Assert.Equal(2_000, configuration.ToSettings().Queues[0].Quotas.Single(q => q.Kind == "gpu").Nominal);
        Assert.StartsWith(warning, Assert.Single(RegionWarnings.Of(configuration)), StringComparison.Ordinal);
    }

    [Fact]
    public void A_price_for_cpu_holds_before_one_in_other_words() =>
        Assert.Equal(2_000_000, Read("prices: [{item: cpus, usdPerHour: 1}, {item: cpu, usdPerHour: 2}]").ToSettings().Prices.Prices[0].UsdMicrosPerHour);

    [Theory]
    [InlineData("cpus", "cpu", 0)]
    [InlineData("H100", "h100", 1)]
    public void Of_two_prices_for_the_same_the_file_is_told_which_counts(string first, string second, int idle)
    {
        var read = Read($"prices: [{{item: {first}, usdPerHour: 1}}, {{item: {second}, usdPerHour: 2}}]");
        Assert.StartsWith($"prices[{idle}].item: ", Assert.Single(RegionWarnings.Of(read)), StringComparison.Ordinal);
        Assert.Equal(idle == 0 ? 2_000_000 : 1_000_000, read.ToSettings().Prices.Of(second));
    }

    [Fact]
    public void A_quota_of_memory_with_a_unit_is_told_how_memory_is_counted() => Assert.Contains(
        "\"16GiB\" is not a number. For example 64: memory is counted in GiB.",
        Assert.Throws<InvalidDataException>(() => Read("queues: [{name: a, quotas: [{kind: ram, nominal: 16GiB}]}]")).Message,
        StringComparison.Ordinal);

    [Fact]
    public void A_number_in_quotes_and_a_last_rule_change_nothing() => Assert.Equal(21_580, Read("log: error\n---", port: "\"21580\"").SiloPort);

    [Theory]
    [InlineData("$HOME/lepton")]
    [InlineData("${DATA}/lepton")]
    [InlineData("/srv/$USER")]
    [InlineData("~/lepton")]
    public void A_folder_that_only_a_shell_knows_is_refused(string folder) =>
        Assert.Contains("only shells know what", Assert.Throws<InvalidDataException>(() => Read("", folder)).Message, StringComparison.Ordinal);

    [Fact]
    public void Unless_a_region_lies_there_already()
    {
        _folder.CreateSubdirectory("$HOME/lepton");
        var configuration = Read("", "$HOME/lepton");
        Assert.Equal(Path.Combine(_folder.FullName, "$HOME/lepton"), configuration.DataFolder);
        Assert.Contains("only shells know what that is", Assert.Single(RegionWarnings.Of(configuration)), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Host=db.example.org", false)]
    [InlineData("Host=db.example.org;SSL Mode=Require", true)]
    [InlineData("Host=localhost,10.0.0.2:5433;SSL Mode=Prefer", true)]
    [InlineData("Host=localhost.example.org;SSL Mode=Disable", true)]
    [InlineData("Host=db.example.org;SSL Mode=VerifyFull", false)]
    [InlineData("Host=db.example.org;sslmode=verifyca", false)]
    [InlineData("Host=LocalHost:5433,127.0.0.1:5434,[::1]:5435", false)]
    [InlineData("Host=/run/postgresql", false)]
    public void A_database_elsewhere_gives_a_warning_unless_its_certificate_is_checked(string text, bool warns)
    {
        var warnings = RegionWarnings.Of(Read($"store: {{postgres: \"{text}\"}}"));

        Assert.Equal(warns, warnings.Any(warning => warning.Contains("VerifyFull", StringComparison.Ordinal)));
    }

    [Fact]
    public void An_ordinary_file_gives_no_warning() => Assert.Empty(RegionWarnings.Of(Read("prices: [{item: cpus, usdPerHour: 1}]", "a$/data")));

    private RegionConfiguration Read(string more, string dataFolder = "data", string port = "21580")
    {
        var file = Path.Combine(_folder.FullName, "region.yaml");
        File.WriteAllText(file, $"region: q\ndataFolder: \"{dataFolder}\"\nsiloPort: {port}\nfleet: [{{region: q, gateway: \"127.0.0.1:31580\", http: \"http://127.0.0.1:28580/\"}}]\n{more}\n");
        return RegionConfigurationFile.Read(file);
    }
}
