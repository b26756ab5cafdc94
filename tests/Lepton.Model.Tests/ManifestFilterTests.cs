using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Serialization;
using Orleans.Serialization.Configuration;

namespace Lepton.Model.Tests;

/// <summary>This process stands for a program that refers to types of the model, but to no grain.</summary>
public sealed class ManifestFilterTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_program_keeps_its_aliases_and_serializes_the_model(bool programFirst)
    {
        var services = new ServiceCollection();
        services.AddSerializer();
        services.Insert(
            programFirst ? 0 : services.Count,
            ServiceDescriptor.Singleton<IConfigureOptions<TypeManifestOptions>, ProgramManifest>());
        using var provider = services.BuildServiceProvider();

        var aliases = provider.GetRequiredService<IOptions<TypeManifestOptions>>().Value.WellKnownTypeAliases;
        Assert.Equal(typeof(ProgramManifest), aliases["JobId"]);
        Assert.Equal(typeof(Message), aliases["Message"]);
        var serializer = provider.GetRequiredService<Serializer>();
        var job = new JobId(new RegionId("us-east"), "nightly");
        Assert.Equal(job, serializer.Deserialize<object>(serializer.SerializeToArray<object>(job)));
    }

    private sealed class ProgramManifest : TypeManifestProviderBase
    {
        protected override void ConfigureInner(TypeManifestOptions options) =>
            options.WellKnownTypeAliases.Add("JobId", typeof(ProgramManifest));
    }
}
