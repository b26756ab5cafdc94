using Lepton.Model;

namespace Lepton.Specs.Tests;

/// <summary>Specs of <c>kind: Service</c>.</summary>
public sealed class ServiceSpecTests
{
    private const string Head = "apiVersion: lepton.dev/v1\nkind: Service\nrun: [serve, --port, '${port}']\n";

    [Fact]
    public void A_replica_is_not_preempted_not_retried_and_outlives_its_lease()
    {
        var spec = Read("name: chat").Spec!;

        var template = Assert.Single(spec.Groups).Template;
        Assert.Equal((80, false, 0), (spec.Priority, template.Preemptible, template.Retry.Max));
        Assert.Equal(new DisconnectPolicy(DisconnectAction.Run, TimeSpan.FromHours(1)), template.Disconnect);
        Assert.Equal(new ReplicaSpec("chat", null, TimeSpan.FromMinutes(20)), template.Replica);
        Assert.True(Assert.Single(template.AntiAffinity).Preferred);
        Assert.Equal(new ServiceRules(), spec.Service);
    }

    [Theory]
    [InlineData("access: anybody", 1)]
    [InlineData("access: anybody\npaths: /*", 0)]
    [InlineData("access: team", 0)]
    public void A_service_for_anybody_must_list_its_paths(string fields, int errors)
    {
        var text = $"apiVersion: lepton.dev/v1\nkind: Service\nname: chat\nrun: serve\n{fields}";

        var read = SpecReader.Read(text, SpecFormat.Yaml, SpecContext.None);

        Assert.Equal(Enumerable.Repeat("access", errors), read.Errors.Select(error => error.Path));
    }

    [Theory]
    [InlineData("replicas: 3", 3, 3, 16, 32)]
    [InlineData("replicas: 0", 0, 1, 16, 32)]
    [InlineData("replicas: {max: 8, target: 100}", 1, 8, 100, 200)]
    [InlineData("requests: {limit: 1}", 1, 1, 1, 1)]
    public void What_is_left_out_follows_from_what_is_given(string fields, int min, int max, int target, int limit)
    {
        var rules = Read($"name: chat\n{fields}").Spec!.Service!;

        Assert.Equal((min, max, target, limit), (rules.Min, rules.Max, rules.Target, rules.Limit));
    }

    [Theory]
    [InlineData("replicas: 3\nrequests: {route: prefix}\nupdate: {steady: 1s}\naccess: anybody\npaths: /a", true)]
    [InlineData("placement: {regions: [eu-west]}", true)]
    [InlineData("notify: chat\nupdate: {canary: 5}\nrequests: {host: localhost, affinity: {cookie: true}}", true)]
    [InlineData("paths: [/predict, /static/*]", true)]
    [InlineData("ready: /health", false)]
    [InlineData("resources: {gpus: 1}", false)]
    [InlineData("gang: 2", false)]
    [InlineData("models: a/b\norigins: ['http://a.test:81']\nrateLimit: {tokens: 9}\nmetricsPath: /m", true)]
    public void Only_what_replicas_run_makes_a_revision(string fields, bool isSame) => Assert.Equal(
        isSame, Read("name: chat").Spec!.RevisionText == Read($"name: chat\n{fields}").Spec!.RevisionText);

    [Theory]
    [InlineData("name: a--b", "name: is part of the service's host name")]
    [InlineData("name: a\nreplicas: {min: 3, max: 2}", "replicas.max: is less than min")]
    [InlineData("name: a\nreplicas: {target: 9}\nrequests: {limit: 8}", "is more than requests.limit")]
    [InlineData("name: a\nrequests: {hedgeAfter: 5ms}", "Add idempotent: true")]
    [InlineData("name: a\nrequests: {hedgeAfter: 5ms, idempotent: true, deadline: 5ms}", "before the deadline")]
    [InlineData("name: a\nready: health", "does not begin with /")]
    [InlineData("name: a\nready: {body: {prompt: hi}}", "needs ready.path")]
    [InlineData("name: a\nupdate: {canary: {percent: 0, promoteAfter: 1m}}", "gets no requests")]
    [InlineData("name: a\nupdate: {canary: {percent: 5, minRequests: 9}}", "Add promoteAfter")]
    [InlineData("name: a\nrequests: {affinity: {header: authorization}}", "the proxy removes")]
    [InlineData("name: a\nrequests: {host: 'http://a/'}", "is not a host name")]
    [InlineData("name: a\nmodels: [small@nlp]", "is not a model's name")]
    [InlineData("name: a\norigins: ['https://app.test/']", "is not an origin")]
    [InlineData("name: a\npaths: [predict]", "does not begin with /")]
    [InlineData("name: a\npaths: [/v1*]", "not its whole last part")]
    [InlineData("name: a\npaths: ['/a?b=c']", "Leave out the query")]
    [InlineData("name: a\npaths: [/a/../b]", "has . or .. in it")]
    [InlineData("name: a\nrateLimit: {tokens: 5}", "only to a service with models")]
    [InlineData("name: a\ntimeLimit: 1h", "a service has no such setting")]
    [InlineData("name: a\ndisconnect: pause", "a service has no such setting")]
    [InlineData("name: a\npreemption: {preemptible: true}", "a service has no such setting")]
    public void Refuses_what_a_service_cannot_do(string fields, string says) =>
        Assert.Contains(says, Assert.Single(Read(fields).Errors).ToString());

    [Theory]
    [InlineData("[a, b]", true)]
    [InlineData("[a, c]", false)]
    public void Rules_compare_their_lists_by_value(string models, bool isSame) => Assert.Equal(
        isSame, Read("name: a\nmodels: [a, b]").Spec!.Service == Read($"name: a\nmodels: {models}").Spec!.Service);

    [Fact]
    public void A_job_has_neither_replicas_nor_a_port()
    {
        var text = Head.Replace("Service", "Task") + "name: a\nreplicas: 2";

        var errors = SpecReader.Read(text, SpecFormat.Yaml, SpecContext.None).Errors.Select(error => error.ToString());

        Assert.Contains(errors, error => error.Contains("Use `kind: Service`."));
        Assert.Contains(errors, error => error.Contains("${port} is not a placeholder"));
    }

    private static SpecResult Read(string fields) => SpecReader.Read(Head + fields, SpecFormat.Yaml, SpecContext.None);
}
