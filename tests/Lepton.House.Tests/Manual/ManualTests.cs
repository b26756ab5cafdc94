namespace Lepton.House.Tests.Manual;

/// <summary>The manual says what the product does: commands, specs, code, calls and links of each page are held against it.</summary>
[IntegrationTier]
public sealed class ManualTests
{
    /// <summary>The API describes itself once for all pages.</summary>
    private static readonly Lazy<Task<ApiRules>> s_api = new(ApiRules.Read);

    public static TheoryData<string> Pages() => [.. ManualPage.Paths];

    [Theory]
    [MemberData(nameof(Pages))]
    public async Task Page_agrees_with_the_product(string page)
    {
        var faults = ManualFaults.Of(ManualPage.Of(page), await s_api.Value).ToList();
        Assert.True(faults.Count == 0, string.Join('\n', faults));
    }

    [Theory]
    [InlineData("```sh\nlepton sbumit hello.yaml\n```")]
    [InlineData("```sh\nlepton submit hello.yaml --wiat\n```")]
    [InlineData("```sh\nlepton get job x | lepton submit\n```")]
    [InlineData("```sh\ndotnet run --project src/Lepton.Clii -- regions\n```")]
    [InlineData("```sh\ndotnet run --project src/Lepton.Cli -- regoins\n```")]
    [InlineData("```sh\ndotnet run --project tests/Lepton.Benchmarks -- que\n```")]
    [InlineData("```sh\nbash infra/tests.sh\n```")]
    [InlineData("```sh\nbash infra/test.sh Schedulling\n```")]
    [InlineData("```sh\ndist/silo/Lepton.Silo us-east.yaml --chekc\n```")]
    [InlineData("```sh\ndist/agent/Lepton.Agent --regoin us-east\n```")]
    [InlineData("```sh\ncurl -s http://127.0.0.1:8080/api/v1/tusks\n```")]
    [InlineData("```sh\ncurl -s -X PUT http://127.0.0.1:8080/api/v1/tasks\n```")]
    [InlineData("```sh\ncurl -s 'http://127.0.0.1:8080/api/v1/tasks?lmit=5'\n```")]
    [InlineData("```sh\ncurl -s http://127.0.0.1:8080/api/v1/tasks -d '{\"apiVersion\": \"lepton.dev/v1\", \"kind\": \"Tusk\"}'\n```")]
    [InlineData("```sh\ncurl -s http://127.0.0.1:8080/api/v1/version\n```\n```json\n{\"versoin\": \"1\"}\n```")]
    [InlineData("```sh\ncurl -s http://127.0.0.1:8080/api/v1/jobs\n```\n```json\n{\"items\": [{\"naem\": \"1\"}]}\n```")]
    [InlineData("```yaml\napiVersion: lepton.dev/v1\nkind: Task\nname: a\nrun: {comand: [a]}\n```")]
    [InlineData("```yaml\nplacement: {regoins: [us-east]}\n```")]
    [InlineData("```yaml\nplanning: {standbyNodse: 1}\n```")]
    [InlineData("```csharp\nvar x = no.Such(thing);\n```")]
    [InlineData("```ini\nExecStart=/opt/lepton/agent/Lepton.Agent --nmae n01\n```")]
    [InlineData("```console\n$ lepton jobs\n```")]
    [InlineData("```bash\ntrue\n```")]
    [InlineData("See [this](infra/nowhere.md).")]
    [InlineData("See [this](infra/architecture.md#nowhere).")]
    [InlineData("Run `lepton tusks`.")]
    [InlineData("Run `lepton submit FILE --dryrun`.")]
    public async Task Page_with_a_mistake_is_found(string text) => Assert.NotEmpty(ManualFaults.Of(new ManualPage("README.md", text), await s_api.Value));
}
