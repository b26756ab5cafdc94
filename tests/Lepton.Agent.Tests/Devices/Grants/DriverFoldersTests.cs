using Lepton.Agent.Devices.Grants;

namespace Lepton.Agent.Tests.Devices.Grants;

public sealed class DriverFoldersTests : IDisposable
{
    private const string Cuda = "libcuda.so.1", Nvml = "libnvidia-ml.so.1";

    private readonly string _root = Directory.CreateTempSubdirectory("lepton-driver-").FullName;

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Fact]
    public void Only_the_folders_from_which_the_agent_loads_the_driver_are_passed_on()
    {
        var (toolkit, compat) = (Folder("toolkit", "libcudnn.so"), Folder("compat", Cuda));
        var driver = Folder("driver", Cuda, Nvml);

        Assert.Equal([compat, driver], DriverFolders.Of([Cuda, Nvml], $"{toolkit}::{compat}:{driver}/"));
        Assert.Equal([driver], DriverFolders.Of([Cuda, $"{driver}/{Nvml}"], null));
        Assert.Empty(DriverFolders.Of([Cuda, Nvml], toolkit));
    }

    [Fact]
    public void A_folder_of_the_system_is_not_put_before_the_libraries_of_an_environment() =>
        Assert.Empty(DriverFolders.Of([Cuda, Nvml], Folder("system", Cuda, Nvml, "libc.so.6")));

    private string Folder(string name, params string[] files)
    {
        var folder = Directory.CreateDirectory(Path.Combine(_root, name)).FullName;
        foreach (var file in files) File.WriteAllText(Path.Combine(folder, file), "");
        return folder;
    }
}
