using System.Diagnostics.CodeAnalysis;
using Lepton.Model;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Serialization.Configuration;

[assembly: TypeManifestProvider(typeof(ManifestFilter<OrleansCodeGen.LeptonModel.Metadata_LeptonModel>))]

namespace Lepton.Model;

/// <summary>Keeps a generated type manifest out of the Orleans of a program that does not refer to its types.</summary>
/// <remarks>
/// Orleans registers the manifests of all assemblies that it finds, and fails if two have the same alias. It skips a
/// manifest whose key it has seen. The filter runs first, because generated attributes follow written ones, and takes
/// the key of a manifest that the program does not need.
/// </remarks>
internal sealed class ManifestFilter<TManifest> : TypeManifestProviderBase
    where TManifest : TypeManifestProviderBase, new()
{
    private const string Contracts = "Lepton.Contracts";

    /// <summary>These assemblies come with the client's package, and are not part of the program.</summary>
    private static readonly string?[] s_packaged = [Contracts, "Lepton.Specs", "Lepton.Server"];

    private readonly IServiceProvider _services;
    private readonly bool _callsGrains;
    private readonly bool _usesTypes;

    public ManifestFilter(IServiceProvider services)
    {
        _services = services;
        var referenced = ReferencedByProgram();
        _callsGrains = referenced.Contains(Contracts);
        _usesTypes = referenced.Contains(typeof(TManifest).Assembly.GetName().Name);
    }

    public override object Key => _callsGrains || _usesTypes ? GetType() : typeof(TManifest);

    /// <summary>A program that calls no grain of Lepton gets the serializers, and its own aliases prevail.</summary>
    protected override void ConfigureInner(TypeManifestOptions options)
    {
        if (_callsGrains || !_usesTypes) return;
        foreach (var other in _services.GetServices<IConfigureOptions<TypeManifestOptions>>())
        {
            if (other is TypeManifestProviderBase and not TManifest) other.Configure(options);
        }

        var aliases = options.WellKnownTypeAliases;
        var own = aliases.ToArray();
        aliases.Clear();
        ((ITypeManifestProvider)new TManifest()).Configure(options);
        foreach (var (alias, type) in own) aliases[alias] = type;
    }

    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "The native command line has no serializer.")]
    private static HashSet<string?> ReferencedByProgram() =>
    [
        .. AppDomain.CurrentDomain.GetAssemblies()
            .Where(assembly => !assembly.IsDynamic && !s_packaged.Contains(assembly.GetName().Name))
            .SelectMany(assembly => assembly.GetReferencedAssemblies())
            .Select(reference => reference.Name),
    ];
}
