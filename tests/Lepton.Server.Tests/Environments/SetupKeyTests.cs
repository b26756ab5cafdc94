using System.Collections.Immutable;
using System.Formats.Tar;
using System.IO.Compression;
using System.Text;
using Lepton.Model;
using Lepton.Server.Environments;

namespace Lepton.Server.Tests.Environments;

public sealed class SetupKeyTests
{
    private static readonly TaskTemplate Auto = new()
    {
        Group = "main",
        Command = ["python"],
        Demand = new Demand(new Capacity(1, 1)),
        Setup = new TaskSetup(SetupKind.Auto, null),
    };

    [Theory]
    [InlineData("requirements.txt", "numpy", "train.py", false)]
    [InlineData("requirements.txt", "models  # see train.py", "models/net.py", false)]
    [InlineData("requirements.txt", "--find-links wheels\r\ntiny", "wheels/tiny.whl", true)]
    [InlineData("requirements.txt", "-r more/base.txt", "more/base.txt", true)]
    [InlineData("requirements.txt", "./wheels/tiny.whl[extra]", "wheels/tiny.whl", true)]
    [InlineData("requirements.txt", "tiny @ file:wheels/tiny.whl", "wheels/tiny.whl", true)]
    [InlineData("requirements.txt", "-e .", "train.py", true)]
    [InlineData("requirements.txt", "numpy", "pyproject.toml", true)]
    [InlineData("requirements.txt", "numpy", ".python-version", true)]
    [InlineData("setup.sh", "uv pip install numpy", "uv.toml", true)]
    [InlineData("environment.yml", "dependencies:\n  - pip:\n    - -r more/base.txt", "more/base.txt", true)]
    [InlineData("uv.lock", "source = { editable = \".\" }", "train.py", false)]
    [InlineData("uv.lock", "source = { editable = \"models\" }", "models/net.py", true)]
    [InlineData("uv.lock", "", "pyproject.toml", true)]
    [InlineData("setup.sh", "pip install -r more/base.txt", "more/base.txt", true)]
    [InlineData("setup.sh", "pip install -r more/base.txt", "train.py", false)]
    public async Task Only_what_the_build_reads_makes_a_new_environment(
        string file, string text, string changed, bool isNew)
    {
        var before = await Of(Auto, (file, text), ("pyproject.toml", ""), (changed, "one"));
        var after = await Of(Auto, (file, text), ("pyproject.toml", ""), (changed, "two"));

        Assert.Equal(file, before.File);
        Assert.Equal(isNew, before.Key != after.Key);
    }

    [Fact]
    public async Task Team_image_and_index_are_part_of_the_key_and_other_variables_are_not()
    {
        var files = await Listing(("requirements.txt", "numpy"));
        static TaskTemplate With(string name) =>
            Auto with { Env = ImmutableSortedDictionary<string, string>.Empty.Add(name, "x") };
        string KeyOf(TaskTemplate task, string team = "a") => SetupKey.Of(task, new TenantId(team), files).Key;

        string[] keys = [KeyOf(Auto), KeyOf(Auto, "b"), KeyOf(Auto with { Image = "i" }), KeyOf(With("UV_INDEX"))];
        Assert.Equal(4, keys.Distinct().Count());
        Assert.Equal(keys[0], KeyOf(With("EPOCHS")));
    }

    [Theory]
    [InlineData("pyproject.toml", "", "Run `uv lock` first.")]
    [InlineData("uv.lock", "", "pyproject.toml is not among the task's files")]
    [InlineData("setup.sh", "true\r\n", "Windows line ends")]
    public async Task What_could_only_fail_on_the_node_is_refused(string file, string text, string says)
    {
        var refused = await Assert.ThrowsAsync<LeptonException>(() => Of(Auto, (file, text)));

        Assert.Contains(says, refused.Message + refused.Problem.Hint, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("environment.yml", "", true)]
    [InlineData("setup.sh", "micromamba install pytorch", true)]
    [InlineData("requirements.txt", "torch", false)]
    public async Task Tasks_with_GPUs_have_a_conda_environment_of_their_own(string file, string text, bool isOwn)
    {
        var withGpu = Auto with { Demand = Auto.Demand with { Asks = [new() { Kind = DeviceKind.Gpu, Count = 1 }] } };

        var (cpu, gpu) = (await Of(Auto, (file, text)), await Of(withGpu, (file, text)));

        Assert.Equal((false, isOwn, isOwn), (cpu.NeedsCuda, gpu.NeedsCuda, cpu.Key != gpu.Key));
    }

    [Fact]
    public async Task Extras_count_in_any_order_and_need_a_lock_file()
    {
        var files = await Listing(("uv.lock", ""), ("pyproject.toml", ""));
        static TaskTemplate With(params string[] all) => Auto with { Setup = Auto.Setup! with { Extras = [.. all] } };
        string KeyOf(params string[] extras) => SetupKey.Of(With(extras), TenantId.Default, files).Key;

        Assert.Equal(KeyOf("a", "b"), KeyOf("b", "a"));
        Assert.NotEqual(KeyOf("a"), KeyOf("b"));
        await Assert.ThrowsAsync<LeptonException>(() => Of(With("a"), ("requirements.txt", "")));
    }

    [Fact]
    public async Task An_index_from_a_secret_and_a_file_that_a_variable_names_are_part_of_the_key()
    {
        var task = Auto with { Env = Auto.Env.Add("PIP_CONSTRAINT", "pins") };
        static async Task<string> KeyOf(TaskTemplate task, string pins) =>
            (await Of(task, ("requirements.txt", "a"), ("pins", pins))).Key;

        var key = await KeyOf(task, "a==1");

        Assert.NotEqual(key, await KeyOf(task, "a==2"));
        Assert.NotEqual(key, await KeyOf(task with { Secrets = Auto.Env.Add("PIP_INDEX_URL", "index") }, "a==1"));
    }

    private static async Task<TaskSetup> Of(TaskTemplate task, params (string Name, string Text)[] files) =>
        SetupKey.Of(task, TenantId.Default, await Listing(files));

    private static async Task<FileListing> Listing(params (string Name, string Text)[] files)
    {
        using var archive = new MemoryStream();
        await using (var zipped = new GZipStream(archive, CompressionLevel.Fastest, leaveOpen: true))
        await using (var tar = new TarWriter(zipped))
        {
            foreach (var (name, text) in files)
            {
                var content = new MemoryStream(Encoding.UTF8.GetBytes(text));
                var entry = new PaxTarEntry(TarEntryType.RegularFile, $"./{name}") { DataStream = content };
                await tar.WriteEntryAsync(entry);
            }
        }

        archive.Position = 0;
        return await FileListing.Read(archive, new HashSet<string>(), CancellationToken.None);
    }
}
