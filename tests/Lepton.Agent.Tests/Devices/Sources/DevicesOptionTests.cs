using System.Text;
using Lepton.Agent.Devices.Sources;
using Lepton.Model;
using Lepton.Tests.Shared;

namespace Lepton.Agent.Tests.Devices.Sources;

public sealed class DevicesOptionTests
{
    [Fact]
    public void Asks_the_driver_and_emulates_nothing_unless_told()
    {
        var (option, errors) = DevicesOption.Parse([], "n01");
        Assert.Empty(errors);
        Assert.True(option.Nvml);
        Assert.Empty(option.Emulated);
    }

    [Theory]
    [InlineData("cuda", "it takes auto, none, emulated:8xH100")]
    [InlineData("emulated:H100", "a count and a model are needed. For example emulated:8xH100")]
    [InlineData("emulated:0xH100", "a count and a model are needed")]
    [InlineData("emulated:8xH900", "the model 'H900', which is not known. Use one of A10, A100")]
    [InlineData("emulated:99xT4", "more than 64 devices")]
    [InlineData("inventory:/nowhere/devices.yaml", "cannot be read")]
    public void Refuses_by_name(string value, string why) => Assert.Contains(why, Assert.Single(DevicesOption.Parse([value], "n01").Errors), StringComparison.Ordinal);

    [Fact]
    public void Does_not_mix_real_and_emulated_devices()
    {
        Assert.Contains("do not mix", Assert.Single(DevicesOption.Parse(["auto", "emulated:1xT4"], "n01").Errors), StringComparison.Ordinal);
        Assert.Contains(
            "cannot be combined with other values", Assert.Single(DevicesOption.Parse(["none", "auto"], "n01").Errors),
            StringComparison.Ordinal);
    }

    [Fact]
    public void Reads_the_inventory_that_the_manual_shows()
    {
        var page = File.ReadAllText(RepositoryRoot.PathOf("infra", "docs", "concepts", "devices.md")).ReplaceLineEndings("\n");
        var begin = page.IndexOf("\ndevices:\n  -", StringComparison.Ordinal) + 1;
        var shown = page[begin..page.IndexOf("```", begin, StringComparison.Ordinal)];
        var errors = new List<string>();
        var device = Assert.Single(InventoryFile.Parse(shown.Replace("/dev/accel0", "/dev/null", StringComparison.Ordinal), "devices.md", errors));
        Assert.Empty(errors);
        Assert.Equal("TPU-v5e", device.Model);
    }

    [Theory]
    [InlineData("devices:\n  - id: tpu-0\n    kind: tpu\n    model: TPU-v5e\n    memory: 16GiB\n    path: /dev/null\n    env: { TPU_VISIBLE_CHIPS: \"0\" }\n")]
    [InlineData("{\"devices\": [{\"id\": \"tpu-0\", \"kind\": \"tpu\", \"model\": \"TPU-v5e\", \"memory\": \"16GiB\", \"path\": \"/dev/null\", \"env\": {\"TPU_VISIBLE_CHIPS\": \"0\"}}]}")]
    public void Reads_a_declared_device_from_YAML_and_from_JSON(string text)
    {
        var errors = new List<string>();
        var device = Assert.Single(InventoryFile.Parse(text, "f", errors));
        Assert.Empty(errors);
        Assert.Equal(("tpu-0", DeviceKind.Tpu, "TPU-v5e", 16L << 30, "/dev/null", "0"), (device.Id, device.Kind, device.Model, device.MemoryBytes, device.Path, device.Variables["TPU_VISIBLE_CHIPS"]));
    }

    [Theory]
    [InlineData("TPU", "16Gi", 16L << 30)]
    [InlineData("Tpu", "16gib", 16L << 30)]
    [InlineData("tpu", "512 MiB", 512L << 20)]
    [InlineData("tpu", "17179869184", 16L << 30)]
    public void Takes_kinds_and_units_in_any_case(string kind, string memory, long bytes)
    {
        var errors = new List<string>();
        var device = Assert.Single(InventoryFile.Parse($"devices: [{{id: a, kind: {kind}, model: X, memory: {memory}}}]", "f", errors));
        Assert.Empty(errors);
        Assert.Equal((DeviceKind.Tpu, bytes), (device.Kind, device.MemoryBytes));
    }

    [Theory]
    [InlineData("devices: []", "f, line 1: 'devices' must be a list of at least one device")]
    [InlineData(
        "devices:\n- id: a\n  kind: npu\n  model: X",
        "f, line 2: the kind 'npu' is not known. Use one of tpu, fpga, gpu")]
    [InlineData("devices:\n- id: a\n  kind: tpu", "f, line 2: the device has no 'model'. Add it")]
    [InlineData("devices:\n- id: GPU-1\n  kind: tpu\n  model: X", "begins like one that a driver")]
    [InlineData("devices:\n- id: a\n  kind: tpu\n  model: TPU v5e",
        "that is how jobs ask for it. For example 'TPU-v5e'")]
    [InlineData(
        "devices:\n- id: a\n  kind: tpu\n  model: X\n  colour: red", "f, line 5: 'colour' is not a field of a device")]
    [InlineData(
        "devices:\n- id: a\n  kind: tpu\n  model: X\n  memory: lots",
        "the memory 'lots' is not a size with a unit, or less than 1MiB. For example '16GiB'.")]
    [InlineData(
        "devices:\n- id: a\n  kind: tpu\n  model: X\n  memory: 16",
        "the memory '16' is not a size with a unit, or less than 1MiB. Did you mean '16GiB'?")]
    [InlineData("devices:\n- id: a\n  kind: tpu\n  model: X\n  memory: 1000KiB", "or less than 1MiB")]
    [InlineData("devices:\n- id: a\n  kind: tpu\n  model: X\n  memory: 80", "Did you mean '80GiB'?")]
    [InlineData("devices:\n- id: a\n  kind: tpu\n  model: X\n  path: /dev/nowhere", "the path '/dev/nowhere' does not exist")]
    [InlineData("devices:\n- id: a\n  kind: tpu\n  model: X\n  env: {CUDA_VISIBLE_DEVICES: 1}", "f, line 5: 'CUDA_VISIBLE_DEVICES' is set by the agent itself")]
    [InlineData("devices:\n- id: [", "f, line")]
    [InlineData("- a", "a map with 'devices' is needed")]
    public void Names_line_and_remedy_of_an_error(string text, string why)
    {
        var errors = new List<string>();
        InventoryFile.Parse(text, "f", errors);
        Assert.Contains(errors, e => e.Contains(why, StringComparison.Ordinal));
    }

    [Fact]
    public void Gives_no_task_a_text_that_was_saved_in_another_encoding()
    {
        var file = Path.GetTempFileName();
        const string Text = "# f\u00fcr die TPU\ndevices:\n- {id: a, kind: tpu, model: X, env: {SITE: Z\u00fcrich}}\n";
        foreach (var encoding in new[] { Encoding.UTF8, Encoding.Unicode })
        {
            File.WriteAllText(file, Text, encoding);
            Assert.Equal("Z\u00fcrich", Assert.Single(InventoryFile.Read(file, [])).Variables["SITE"]);
        }

        File.WriteAllText(file, Text, Encoding.Latin1);
        var errors = new List<string>();
        Assert.Empty(InventoryFile.Read(file, errors));
        Assert.EndsWith(
            "line 3: the value of 'SITE' is not UTF-8. Save the file as UTF-8.", Assert.Single(errors),
            StringComparison.Ordinal);
        File.Delete(file);
    }

    [Theory]
    [InlineData("NVIDIA H100 80GB HBM3", "H100", null)]
    [InlineData("NVIDIA A100-SXM4-40GB MIG 3g.20gb", "A100", "3g.20gb")]
    [InlineData("Tesla V100-SXM2-16GB", "V100", null)]
    [InlineData("Tesla T4", "T4", null)]
    [InlineData("NVIDIA GeForce RTX 4090", "RTX-4090", null)]
    [InlineData("NVIDIA GeForce RTX 3080 Ti", "RTX-3080-Ti", null)]
    [InlineData("NVIDIA RTX A6000", "RTX-A6000", null)]
    [InlineData("NVIDIA RTX PRO 6000 Blackwell Server Edition", "RTX-PRO-6000", null)]
    [InlineData("NVIDIA RTX PRO 6000 Blackwell Max-Q Workstation Edition MIG 1g.24gb", "RTX-PRO-6000", "1g.24gb")]
    [InlineData("NVIDIA RTX PRO 4500 Blackwell", "RTX-PRO-4500", null)]
    [InlineData("Quadro RTX 6000", "RTX-6000", null)]
    [InlineData("NVIDIA RTX 6000 Ada Generation", "RTX-6000-Ada", null)]
    [InlineData("NVIDIA RTX 4000 SFF Ada Generation", "RTX-4000-Ada", null)]
    [InlineData("NVIDIA GeForce RTX 4070 SUPER", "RTX-4070-SUPER", null)]
    [InlineData("NVIDIA GeForce RTX 4070 Ti SUPER", "RTX-4070-Ti-SUPER", null)]
    [InlineData("NVIDIA TITAN V", "TITAN-V", null)]
    [InlineData("NVIDIA GH200 480GB", "GH200", null)]
    public void Shortens_the_names_of_drivers(string name, string model, string? profile) =>
        Assert.Equal((model, profile), (ModelNames.Short(name), ModelNames.MigProfile(name)));
}
