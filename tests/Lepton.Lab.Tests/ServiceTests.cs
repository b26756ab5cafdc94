using Lepton.Lab.Tests.Kit;
using Lepton.Tests.Shared;

namespace Lepton.Lab.Tests;

/// <summary>The units are installed, upgraded and removed as the manual says.</summary>
public abstract class ServiceTests(MachineLab lab, int version) : MachineTest(lab, version)
{
    private const string Unit = "/etc/systemd/system/lepton-agent.service";

    [Fact]
    public async Task A_misspelt_option_is_reported_and_the_earlier_service_continues()
    {
        var (job, unit) = (await Begin(), await Node.Run($"cat {Unit}"));

        var said = await Node.Try($"lepton {await Node.JoinArguments()} --container docker");

        Assert.Equal((2, ""), (said.Exit, said.Out));
        Assert.Contains("'--container' is not an option", said.Error);
        Assert.Equal(unit, await Node.Run($"cat {Unit}"));
        await job.RunsItsFirstAttempt();
    }

    [Fact]
    public async Task A_node_of_the_last_release_is_upgraded_and_loses_no_task()
    {
        await JoinWith(LastRelease.Commit);
        var jobs = await BeginBoth(Sleeps);

        await Node.Run("sudo apt-get install -qq /mnt/lepton_*_amd64.deb; sudo lepton node upgrade-service");

        Assert.StartsWith("/opt/lepton/", await Node.Run($"readlink /proc/{await Node.AgentPid()}/exe"));
        foreach (var job in jobs) await job.RunsItsFirstAttempt();
        await Begin();
    }

    [Fact]
    public async Task The_service_gets_the_path_and_the_proxies_of_its_installer()
    {
        const string Proxy = "https_proxy=http://user:p%40$s@127.0.0.1:9";
        var variables = $"PATH=/opt/tools:$PATH '{Proxy}' no_proxy={MachineLab.RegionAddress}";

        await Node.Run($"env {variables} lepton {await Node.JoinArguments()}; rm /etc/lepton/proxy.env");

        var environment = await Node.Run($"cat /proc/{await Node.AgentPid()}/environ");
        Assert.Contains(Proxy, environment.Split('\0'));
        Assert.Contains("PATH=/opt/tools:", environment);
    }

    [Fact]
    public async Task An_agent_in_a_terminal_leaves_the_terminals_cgroup_alone()
    {
        var line = await Lab.Lepton("node", "invite", "--name", $"{Node.Name}-terminal", "-q");

        var groups = await Node.Run($"""
            cat /proc/self/cgroup
            {line} --state /var/lib/terminal -- --devices none >/tmp/terminal.log 2>&1 &
            until grep -qs 'region answers' /tmp/terminal.log; do kill -0 $!; sleep 1; done
            cat /proc/self/cgroup /proc/$!/cgroup
            test $(ls -d /sys/fs/cgroup/system.slice/lepton-tasks-*/lepton-attempts | wc -l) = 2
            kill $!; wait $!
            """);

        await Lab.Lepton("node", "remove", $"{Node.Name}-terminal");
        Assert.Single(groups.Split('\n').Distinct());
        await Node.Until("test $(ls -d /sys/fs/cgroup/system.slice/lepton-tasks-* | wc -l) = 1");
    }

    [Fact]
    public async Task The_unit_of_the_silo_serves_and_stops_in_order()
    {
        await Node.Run("""
            useradd --system --create-home --home-dir /var/lib/lepton/us-east lepton
            mkdir -p /etc/lepton
            sed 's|^dataFolder: data|dataFolder: /var/lib/lepton|; /^  - {region: [ea]/d' \
              /mnt/examples/us-east.yaml >/etc/lepton/us-east.yaml
            cp /mnt/examples/systemd/lepton-silo.service /etc/systemd/system/lepton-us-east.service
            systemctl enable --now lepton-us-east
            until busybox wget -qO- http://127.0.0.1:8080/readyz; do systemctl is-active lepton-us-east; sleep 2; done
            """);
        Assert.Contains("us-east", await Node.Run("lepton regions"));

        await Node.Run("systemctl disable --now lepton-us-east");

        Assert.Equal("inactive", (await Node.Try("systemctl is-active lepton-us-east")).Out);
        await Node.Until("journalctl -u lepton-us-east | grep 'us-east: stopping'");
    }

    /// <summary>Replaces the node's agent with that of an earlier release.</summary>
    private async Task JoinWith(string commit)
    {
        (await Lab.Script("release", commit)).Checked();
        await Node.Run($"apt-get remove -qq lepton; test ! -e {Unit}");
        await Node.Until("! ls /sys/fs/cgroup/system.slice/lepton-tasks-*");
        await Node.Run("rm -r /var/lib/lepton/node");
        await Node.Run($"DOTNET_ROOT=/mnt/{commit}/dotnet /mnt/{commit}/app/lepton {await Node.JoinArguments()}");
        await Node.Until("journalctl _PID=$(systemctl show --value -p MainPID lepton-agent) | grep 'region answers'");
    }
}
