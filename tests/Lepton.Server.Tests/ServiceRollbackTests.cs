using Lepton.Model;
using Lepton.Server.Services;

namespace Lepton.Server.Tests;

/// <summary>A step submits a revision with this model name, or is a command. With '!' the revision settles.</summary>
public sealed class ServiceRollbackTests
{
    [Theory]
    [InlineData("a! b!", "a")]
    [InlineData("a! b c!", "a")]
    [InlineData("a! b! c!", "b")]
    [InlineData("a! b! back c!", "a")]
    [InlineData("a! b! c! back", "a")]
    [InlineData("a! b c d e f g h i j k l m!", "a")]
    public void A_rollback_returns_to_the_last_revision_that_served_and_to_its_models(string steps, string model)
    {
        var (east, settled) = (new RegionId("us-east"), default(ServiceVersion));
        var service = new ServiceDefinition { Service = new(TenantId.Default, "chat") };
        foreach (var step in steps.Split(' ').Append("back"))
        {
            var next = service.Next(east, "ann", DateTimeOffset.UnixEpoch);
            var spec = new JobSpec { Kind = "Service", Name = "chat", Groups = [], Source = step };
            var (changed, _) = step == "back"
                ? ServiceChanges.RollBack(next, null)
                : ServiceChanges.Apply(next, spec, new() { Callers = new() { Models = [step[..1]] } }, [east]);
            service = ServiceChanges.WithPredecessor(changed!, service, [settled]);
            if (step[^1] == '!') settled = service.Current;
        }

        Assert.Equal($"{model}!", service.Find(service.Current)!.Spec.Source);
        Assert.Equal([model], service.Rules.Callers!.Models);
    }
}
