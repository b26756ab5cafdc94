using System.Diagnostics;
using Lepton.Tests.Shared;

namespace Lepton.EndToEnd.Tests.Sessions;

/// <summary>The real ssh, scp, rsync and git, through a real silo and agents.</summary>
[IntegrationTier]
public sealed class SshTests(SshFleet fleet) : IClassFixture<SshFleet>
{
    [Fact]
    public async Task The_lines_of_the_manual_work_and_files_outlive_a_preemption_and_the_job()
    {
        var ada = await fleet.SignIn("ada", "vision");
        var page = await File.ReadAllTextAsync(RepositoryRoot.PathOf("infra", "docs", "guides", "ssh.md"));
        var blocks = page.Split("```sh\n")[1..].Select(rest => rest.Split("\n```")[0].Split('\n')).ToList();
        Assert.Equal(2, blocks.Count);
        await ada.Run($"echo old >train.py; echo sent >sent; {new Manual.Guides.GuidePage(page).Steps[0].Command}");
        var expected = await ada.Run("""
            echo new >train.py; mkdir data; head -c 5000000 /dev/urandom >data/blob
            git init -q; git add train.py; git -c user.name=a -c user.email=a@example.org commit -qm first
            cat sent train.py; sha256sum data/blob; git rev-parse HEAD
            """);
        await ada.Run(string.Join('\n', [.. blocks[0][..^1], "scp -O work.lepton:sent back; cmp sent back"]));

        var (here, there) = (ReservedPorts.Next(), ReservedPorts.Next());
        using var shell = ada.Start(blocks[0][^1].Replace("6006:localhost:6006", $"{here}:localhost:{there}"));
        Assert.Matches(@"^7\d{4} \S", await Ask(shell, "echo $(id -u) $LEPTON_DEVICES"));
        Assert.StartsWith("Serving", await Ask(shell, $"python3 -m http.server -b 127.0.0.1 {there} &"));
        var listening = await Ask(shell, "echo $(ss -Hltunp | grep users: | awk '{print $5}')");
        Assert.Equal($"127.0.0.1:{there}", listening);
        Assert.Equal("new\n", await ada.Run($"curl -sS --noproxy '*' http://127.0.0.1:{here}/train.py"));

        Assert.Equal("saved", await Ask(shell, "echo saved >notes; cat notes"));
        await ada.Run("lepton run --gpus 1 --priority 90 true");
        await shell.WaitForExitAsync().WaitAsync(Fleet.Patience);
        Assert.Matches("is stopping|has ended", await shell.StandardError.ReadToEndAsync().WaitAsync(Fleet.Patience));
        const string look = "cat sent train.py; sha256sum data/blob; git -C repo rev-parse laptop; cat notes";
        Assert.Equal($"{expected}saved\n", await ada.Run($"ssh work.lepton '{look}; echo last >notes'"));
        var first = await ada.Api.GetTaskAsync("work");
        Assert.Equal("Preempted", first.Attempts[0].End);

        await ada.Run(string.Join('\n', blocks[1]));
        Assert.Equal($"{expected}last\n", await ada.Run($"ssh work.lepton '{look}'"));
        Assert.NotEqual(first.Job, (await ada.Api.GetTaskAsync("work")).Job);
        await ada.IsRefused("lepton dev work --gpus 2", "has not ended");
        await ada.IsRefused("lepton cancel work --wait; ssh work.lepton true", "Continue it with `lepton dev work`");
        await ada.IsRefused("lepton dev work --gpus 2", "--gpus is for a new workspace");
    }

    [Fact]
    public async Task A_token_of_the_shell_reaches_the_task_and_no_teammate()
    {
        var (kim, lee) = (await fleet.SignIn("kim", "nlp"), await fleet.SignIn("lee", "nlp"));
        await kim.Run("HF_TOKEN=made-up-token lepton run -d --name private -e HF_TOKEN sleep 600");

        Assert.Equal("made-up-token\n", await kim.Run("lepton ssh private printenv HF_TOKEN"));
        Assert.DoesNotContain("made-up", await lee.Run("lepton get job private -o yaml"), StringComparison.Ordinal);
        await lee.IsRefused("lepton exec private printenv HF_TOKEN", "only kim may enter it");
        await kim.Run("lepton cancel private");
    }

    [Fact]
    public async Task Only_a_valid_key_of_the_team_enters_and_ssh_checks_the_host_key()
    {
        var (bob, eve) = (await fleet.SignIn("bob", "nlp"), await fleet.SignIn("eve", "vision", "operator"));
        await bob.Run("""lepton run -d --name plain -e ODD=$'it\'s\n$(é) \\' sleep 600""");
        await bob.Run("lepton ssh-config plain >>~/.ssh/config");
        Assert.Equal((3, "it's\n$(é) \\\n", ""), await bob.Try("lepton ssh plain -C 'printenv ODD; exit 3'"));
        Assert.Equal("xxx", await bob.Run("for i in 1 2 3; do ssh plain.lepton printf x & done; wait"));

        await bob.IsRefused(
            "echo plain.lepton $(cat ~/.local/state/lepton/ssh/*.pub) >wrong; "
            + "ssh -o UserKnownHostsFile=wrong plain.lepton true",
            "Host key verification failed");
        await eve.IsRefused("lepton ssh plain true", "belongs to team nlp");
        await eve.IsRefused("cp ~/../bob*/.ssh/config ~/.ssh; ssh plain.lepton true", "belongs to team nlp");

        using var shell = bob.Start("ssh plain.lepton");
        Assert.Equal("plain", await Ask(shell, "echo $LEPTON_JOB_NAME"));
        await fleet.Owner.Run("lepton key revoke bob");
        await shell.WaitForExitAsync().WaitAsync(Fleet.Patience);
        await bob.IsRefused("ssh plain.lepton true", "revoked");

        Assert.Matches("lepton-ssh.{1,20}serve", await fleet.Owner.Run("lepton audit --who bob -o json"));
        Assert.Contains("ExecInTask", await fleet.Owner.Run("lepton audit --who eve --outcome refused -o json"));
    }

    [Fact]
    public async Task The_entry_of_a_regions_owner_works_without_the_owners_variables()
    {
        await fleet.SignIn("gil", "nlp");
        await fleet.Owner.Run("lepton run -d --name own sleep 600; lepton ssh-config own >>~/.ssh/config");

        Assert.Equal("own\n", await fleet.Owner.Run("env -u LEPTON_DATA ssh own.lepton printenv LEPTON_JOB_NAME"));
    }

    [Fact]
    public async Task An_idle_workspace_ends_with_its_files_kept_and_no_program_outlives_a_workspace()
    {
        var cy = await fleet.SignIn("cy", "vision");
        await cy.Run("lepton dev nap");
        var pid = await cy.Run("lepton ssh nap 'echo kept >file; nohup sleep 600 >/dev/null 2>&1 & echo $!'");
        var sleeper = int.Parse(pid, null);
        await cy.Run("lepton ssh nap 'until [ -e $CHECKPOINT_DIR/manifest.json ]; do sleep 0.2; done'");
        Assert.Equal("sleep 600 ", Programs.CommandLine(sleeper));
        await cy.Run("lepton cancel nap --force --wait");
        await fleet.Eventually("sleep to end", cy, _ => Task.FromResult(Programs.CommandLine(sleeper) == ""));

        // The task may end before the command has seen it run.
        await cy.Try("lepton dev nap --idle 1s");
        Assert.Contains("was idle for 1 s", await cy.Run("lepton wait last; lepton logs last"));
        Assert.EndsWith("\nkept\n", await cy.Run("lepton dev nap --idle 1h; lepton ssh nap cat file"));
    }

    [Fact]
    public async Task A_workspace_of_the_last_release_continues_with_its_files_and_today_s_rules()
    {
        var hal = await fleet.SignIn("hal", "nlp");
        await hal.Run($"dotnet '{await LastRelease.Folder()}/lepton.dll' dev older --cpus 0.1");
        await hal.Run("lepton ssh older 'echo before >notes'; lepton cancel older --wait; lepton dev older");

        // That release left out all of .cache, and kept credentials.
        await hal.Run("lepton ssh older 'mkdir .cache; echo after >.cache/mine; echo A_TOKEN=made-up >.env'");
        await hal.Run("lepton cancel older --wait; lepton dev older");

        Assert.Equal("before\nafter\n", await hal.Run("lepton ssh older 'cat notes .cache/mine; [ ! -e .env ]'"));
        await hal.Run("lepton cancel older --wait");
    }

    /// <summary>Root's sshd needs a capability for a terminal, which Podman may not grant.</summary>
    [Theory]
    [InlineData("vision", "-tt", @"/dev/pts/\d+")]
    [InlineData("nlp", "-T", "not a tty")]
    public async Task A_workspace_in_a_container_takes_commands_and_files(string team, string option, string tty)
    {
        var dee = await fleet.SignIn($"dee-{team}", team);
        await fleet.Image();
        try
        {
            await dee.Run($"lepton dev box --image {SshImage.Name}; lepton ssh-config box >>~/.ssh/config");
            await dee.Run("echo copied >file; scp file box.lepton:");
            var said = await dee.Run($"ssh {option} box.lepton 'cat file; tty; echo $LEPTON_JOB_NAME /usr/sbin/*'");
            Assert.Matches($@"^copied\s+{tty}\s+box /usr/sbin/sshd\s+$", said);
        }
        finally
        {
            await dee.Try("lepton cancel box --wait");
        }
    }

    [Fact]
    public async Task An_image_without_sshd_or_Python_is_refused_with_the_remedy()
    {
        var fay = await fleet.SignIn("fay", "nlp");
        await PodmanImage.MadeOrSkip((await fay.Run("pwd")).Trim());
        await fay.IsRefused($"lepton dev bare --image {PodmanImage.Name}", "needs python3");
        await fay.IsRefused(
            $"lepton run -d --image {PodmanImage.Name} sleep 600; trap 'lepton cancel last --wait' EXIT; "
            + "lepton ssh last",
            "Install openssh-server");
    }

    private static async Task<string> Ask(Process shell, string line)
    {
        await shell.StandardInput.WriteLineAsync(line);
        return await shell.StandardOutput.ReadLineAsync().WaitAsync(Fleet.Patience)
            ?? throw new EndOfStreamException(await shell.StandardError.ReadToEndAsync());
    }
}
