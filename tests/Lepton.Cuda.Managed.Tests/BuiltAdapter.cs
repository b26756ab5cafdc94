using System.Reflection;
using System.Runtime.Loader;
using System.Text.RegularExpressions;
using Lepton.Tests.Shared;

namespace Lepton.Cuda.Managed.Tests;

/// <summary>The adapter as whoever asks for it gets it: built once against the real package, and loaded anew for each test, so that each finds its own library of the driver.</summary>
internal sealed partial class BuiltAdapter(Type probe)
{
    private const string Name = "Lepton.Cuda.Managed";

    private static readonly Lazy<Task<(string? Folder, string? Missing)>> Built = new(Build);

    /// <summary>Where the package cannot be had, the test is skipped.</summary>
    public static async Task<BuiltAdapter> Load()
    {
        var (folder, missing) = await Built.Value;
        Assert.SkipWhen(missing is not null, missing ?? "");
        return new BuiltAdapter(new Context(folder!).LoadFromAssemblyPath(Path.Combine(folder!, $"{Name}.dll")).GetType($"{Name}.ManagedCudaProbe", throwOnError: true)!);
    }

    /// <summary>Opens the adapter's probe over the library that the variable names.</summary>
    public async Task<ProbeResult<IDeviceProbe>> Open(TimeSpan limit, CancellationToken cancel)
    {
        var task = (Task)probe.GetMethod("OpenAsync")!.Invoke(null, [limit, cancel])!;
        await task;
        var result = Of(task, "Result")!;
        return Of(result, "Error") is ProbeError error ? error : new ProbeResult<IDeviceProbe>((IDeviceProbe)Of(result, "Value")!, null);
    }

    private static object? Of(object from, string property) => from.GetType().GetProperty(property)!.GetValue(from);

    private static async Task<(string?, string?)> Build()
    {
        var project = RepositoryRoot.PathOf("src", Name, $"{Name}.csproj");
        var restored = await Programs.Run("dotnet", "restore", project, "-p:UseManagedCuda=true", "-nodeReuse:false");
        if (restored is null) return (null, "No program 'dotnet' is in the PATH to build the adapter with.");
        var (code, said) = restored.Value;
        if (code != 0 && NotToBeHad().Match(said) is { Success: true, Value: var why })
        {
            return (null, $"The package of ManagedCuda cannot be had here, so the adapter was not built: {why}");
        }

        Assert.True(code == 0, $"The project of the adapter cannot be restored: {said}");
        // What it references was built with these tests, in the same configuration. No server of the compiler may stay behind: it would hold the pipes open.
        var configuration = new DirectoryInfo(AppContext.BaseDirectory).Parent!.Name;
        // That it compiles is asked here, not its style: analyzers would take ten times as long.
        var built = (await Programs.Run(
            "dotnet", "build", project, "-c", configuration, "--no-restore", "-p:UseManagedCuda=true", "-p:BuildProjectReferences=false",
            "-p:UseSharedCompilation=false", "-nodeReuse:false", "-p:RunAnalyzers=false", "-p:EnforceCodeStyleInBuild=false"))!.Value;
        Assert.True(built.Code == 0, $"The adapter does not build against the package: {built.Text}");
        return (RepositoryRoot.PathOf("src", Name, "bin", configuration, new DirectoryInfo(AppContext.BaseDirectory).Name), null);
    }

    /// <summary>How NuGet says that a source does not answer, or that none gives the package.</summary>
    [GeneratedRegex("error (NU1301|(NU110[012]|.*Failed to download package).*ManagedCuda-80).*")]
    private static partial Regex NotToBeHad();

    /// <summary>Only the adapter and the package are its own: what the tests know as well is the same for both.</summary>
    private sealed class Context(string folder) : AssemblyLoadContext(isCollectible: false)
    {
        protected override Assembly? Load(AssemblyName assemblyName) =>
            assemblyName.Name == "ManagedCuda" ? LoadFromAssemblyPath(Path.Combine(folder, "ManagedCuda.dll")) : null;
    }
}
