namespace Lepton.Tests.Shared;

/// <summary>The cluster of <c>infra/lab/slurm.sh</c>, and a user without root on it.</summary>
internal sealed class TestSlurm : IAsyncDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("lepton-slurm-").FullName;
    private ServerProcess? _daemons;

    /// <summary>Why tests that need it are skipped; null: it can run.</summary>
    public static string? Missing =>
        Environment.IsPrivilegedProcess && ServerProcess.Find("slurmctld") is not null
            ? null
            : "The Slurm lab needs root and Slurm. Install it: apt-get install slurmctld slurmd";

    /// <summary>The same for a cluster with accounting.</summary>
    public static string? MissingAccounting => Missing
        ?? (ServerProcess.Find("slurmdbd") is not null && ServerProcess.Find("mariadbd") is not null
            ? null
            : "Slurm's accounting needs a database. Install it: apt-get install slurmdbd mariadb-server");

    public string Home => Path.Combine(_folder, "home");

    /// <summary>Put in front of a command, this runs it as the user, in the home folder.</summary>
    public string[] AsUser =>
    [
        "setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups", "env", "-i", "-C", Home, $"HOME={Home}",
        $"PATH={Home}/bin:/usr/bin:/bin", Configuration,
    ];

    private string Configuration => $"SLURM_CONF={_folder}/slurm.conf";

    public static async Task<TestSlurm> Start(bool hasAccounting = false)
    {
        var slurm = new TestSlurm();
        var (folder, script) = (slurm._folder, RepositoryRoot.PathOf("infra/lab/slurm.sh"));
        await slurm.RunAsRoot("install", "-d", "-o", "nobody", slurm.Home, $"{slurm.Home}/bin");
        string[] options = hasAccounting ? ["--accounting"] : [];
        string[] command = ["bash", script, folder, $"{ReservedPorts.Block(4)}", .. options];
        slurm._daemons = await ServerProcess.Start(
            folder, () => Task.FromResult(File.Exists($"{folder}/ready")), command);
        return slurm;
    }

    public async Task<string> Run(string script, string input = "") =>
        (await CommandResult.Of([.. AsUser, "sh", "-ec", script], input)).OrThrow();

    public async Task<string> RunAsRoot(params string[] command) =>
        (await CommandResult.Of(["env", Configuration, .. command])).OrThrow();

    /// <summary>Puts a shell script first on the user's PATH.</summary>
    public Task Install(string name, string script) =>
        Run($"cat >bin/{name}; chmod +x bin/{name}", $"#!/bin/sh\n{script}\n");

    /// <summary>One line for each job that has not ended.</summary>
    public async Task<string[]> Jobs(string format = "%i") =>
        (await RunAsRoot("squeue", "-h", "-o", format)).Split('\n', StringSplitOptions.RemoveEmptyEntries);

    public async ValueTask DisposeAsync()
    {
        if (_daemons is not null) await _daemons.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }
}
