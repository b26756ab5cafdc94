using System.Diagnostics;

namespace Lepton.Agent.Tests.Teams;

/// <summary>Root owns <c>fixed</c>, a user <c>own</c>, and only root enters <c>closed</c>.</summary>
internal sealed class TeamInputs : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("lepton-inputs-").FullName;

    public TeamInputs() => Shell($"""
        umask 022; cd {_root}; chmod 755 .; mkdir -p fixed own/data closed/data; chmod 700 closed
        echo fixed >fixed/rows; echo own >own/data/rows; echo closed >closed/data/rows
        ln -s ../fixed/rows own/link; ln -s ../own/data/rows fixed/link; chown -Rh 70001 own
        """);

    public string this[string name] => Path.Combine(_root, name);

    public static void Shell(string script)
    {
        using var shell = Process.Start("/bin/sh", ["-ec", script]);
        shell.WaitForExit();
        Assert.Equal(0, shell.ExitCode);
    }

    public void Dispose() => Directory.Delete(_root, recursive: true);
}
