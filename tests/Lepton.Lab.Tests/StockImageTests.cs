using Lepton.Lab.Tests.Kit;

namespace Lepton.Lab.Tests;

/// <summary>A pool whose machine is a Debian without Lepton. The test does what cloud-init would do.</summary>
[MachinesTier]
[Collection(nameof(StockImageTests))]
[CollectionDefinition(nameof(StockImageTests), DisableParallelization = true)]
public sealed class StockImageTests
{
    /// <summary>A machine is a file with its user data.</summary>
    private const string Provider = """
        import json, pathlib, sys
        asked = json.load(sys.stdin)
        machine = pathlib.Path("share", f"{asked['pool']}.{asked.get('name')}")
        if asked["call"] == "launch": machine.write_text(asked["userData"])
        if asked["call"] == "terminate": machine.unlink(missing_ok=True)
        names = [{"name": one.suffix[1:]} for one in machine.parent.glob(asked["pool"] + ".*")]
        print(json.dumps({"outcome": "ok", "machines": names}))
        """;

    private const string Pools = """
        pools:
          - name: stock
            provider: {command: python3, arguments: [provider.py]}
            max: 1
            types: [{name: small, cpus: 1, memory: 1GiB, usdPerHour: 1}]
          - name: forged
            provider:
              command: python3
              arguments: [provider.py]
              agent:
                download:
                  linux-x64:
                    url: http://10.99.0.1:8000/other.tar.gz
                    sha256: "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"
            max: 1
            listEvery: 2s
            types: [{name: small, cpus: 1, memory: 1GiB, usdPerHour: 1}]
        """;

    [Fact]
    public async Task It_runs_nothing_with_a_wrong_hash_and_otherwise_joins_by_its_user_data()
    {
        await using var lab = new MachineLab { Settings = Pools };
        await File.WriteAllTextAsync($"{lab.Folder}/provider.py", Provider);
        await lab.Region();
        var machine = new Machine(lab, 13);
        await machine.Power("boot");
        await machine.Run("! command -v lepton; test ! -e /opt/lepton");
        (await lab.Beside("sh", "-ec", """
            mkdir -p other/lepton
            printf '%s\n' '#!/bin/sh' 'touch /forged' >other/lepton/lepton
            chmod +x other/lepton/lepton
            tar -czf other/other.tar.gz -C other lepton
            python3 -m http.server -d other -b 10.99.0.1 8000 >/dev/null 2>&1 &
            """)).Checked();

        await Submit(lab, "forged");
        Assert.Equal(2, (await machine.Try("sh /mnt/forged.*")).Exit);

        await machine.Run("test ! -e /forged; test ! -e /var/lib/lepton/release; ! systemctl is-active lepton-agent");
        await Shell.Until(() => Task.FromResult(Machines(lab, "forged")), count => count == 0);
        var told = await lab.TryLepton("pools");
        Assert.Matches(@"has\s+the\s+SHA-256\s+[0-9a-f]{64},\s+and\s+not\s+0123", told.Out + told.Error);

        var job = await Submit(lab, "stock");
        await machine.Run("sh /mnt/stock.*");

        await job.Prints("debian13");
        await job.FirstAttemptEnds("Completed");
    }

    private static int Machines(MachineLab lab, string pool) =>
        Directory.GetFiles($"{lab.Folder}/share", $"{pool}.*").Length;

    /// <summary>Returns when the pool has launched a machine for the job.</summary>
    private static async Task<LabJob> Submit(MachineLab lab, string pool)
    {
        var words = $"run -d -q --no-files --memory 128MiB --set placement.nodeSelector.pool={pool} -- hostname";
        var job = new LabJob(lab, await lab.Lepton(words.Split(' ')));
        await Shell.Until(() => Task.FromResult(Machines(lab, pool)), count => count == 1);
        return job;
    }
}
