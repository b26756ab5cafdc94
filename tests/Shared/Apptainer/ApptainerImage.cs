namespace Lepton.Tests.Shared;

/// <summary>An image of this machine's static busybox, in a registry on loopback.</summary>
internal sealed class ApptainerImage : IDisposable
{
    private const string Collect = """
        mkdir -p "$1"/{bin,etc,only-in-the-image}
        cp /usr/bin/busybox "$1/bin"
        for applet in $(/usr/bin/busybox --list | grep -vx busybox); do ln -s busybox "$1/bin/$applet"; done
        chmod -R a+rX "$1"
        tar -cf "$2" -C "$1" .
        """;

    private readonly string _folder = Directory.CreateTempSubdirectory("lepton-image-").FullName;
    private readonly TinyRegistry _registry;

    private ApptainerImage() => _registry = new(_folder);

    /// <summary>The program, with links followed; null: this machine has none.</summary>
    public static string? Program { get; } = ServerProcess.Find("apptainer") is { } path
        ? File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path
        : null;

    /// <summary>Why tests that need it are skipped; null: they can run.</summary>
    public static string? Missing => Program is null || !File.Exists("/usr/bin/busybox")
        ? "This needs busybox-static, and apptainer on the PATH. conda-forge has it."
        : null;

    public string Name { get; private set; } = "";

    public static async Task<ApptainerImage> Make()
    {
        var image = new ApptainerImage();
        var tar = image._registry.NewFile();
        (await CommandResult.Of(["bash", "-ec", Collect, "bash", image._registry.NewFile(), tar])).OrThrow();
        string[] variables = ["PATH=/bin", "OF_IMAGE=kept", "OF_BOTH=image"], entry = ["sh", "-c", "pwd; echo \"$0\""];
        image.Name = await image._registry.Publish(
            "busybox", tar, new { Env = variables, Entrypoint = entry, WorkingDir = "/only-in-the-image" });
        return image;
    }

    /// <summary>Writes the image as a SIF file.</summary>
    public async Task Save(string file)
    {
        var path = $"PATH={Path.GetDirectoryName(Program)}:/usr/bin:/bin";
        string[] pull = ["build", "--force", "--disable-cache", file, $"docker://{Name}"];
        (await CommandResult.Of(["env", path, Program!, .. pull])).OrThrow();
    }

    public void Dispose()
    {
        _registry.Dispose();
        if (Directory.Exists(_folder)) Directory.Delete(_folder, recursive: true);
    }
}
