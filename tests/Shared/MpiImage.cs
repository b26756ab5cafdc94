namespace Lepton.Tests.Shared;

/// <summary>An image with conda-forge's Open MPI and mpi4py, and gangs that run in it under any engine.</summary>
internal static class MpiImage
{
    public const string Name = "localhost/lepton-test-mpi:1";

    /// <summary>Open MPI finds its parts by the path of its installation, so the image has that path.</summary>
    private const string Collect = """
        mkdir -p root/{bin,etc,usr/bin} && mkdir -m 1777 root/tmp
        echo root:x:0:0::/:/bin/sh >root/etc/passwd
        ln -s "$1/bin/bash" root/bin/sh && ln -s "$1/bin/env" root/usr/bin/
        cp -L --parents $(type -P grep) $(ldd "$1"/bin/{python3,bash,mpirun} $(type -P grep) | grep -oP '\s\K/\S+' |
          grep -v "^$1" | sort -u) /usr/lib/*/lib{rt,util,dl,pthread}.so.? root
        [ -d root/lib/*-linux-gnu ] && cp root/usr/lib/*/* root/lib/*-linux-gnu/
        tar -cf "$2" --exclude=__pycache__ --exclude='*.a' --exclude=include --exclude=man -C root . -C / "${1#/}"
        """;

    private static readonly string? s_prefix = Environment.GetEnvironmentVariable("LEPTON_TEST_MPI");

    public static string Path => $"PATH={s_prefix}/bin:/usr/bin:/bin";

    /// <summary>Returns the path of an archive with the image's files.</summary>
    public static async Task<string> Files(string folder)
    {
        Assert.SkipWhen(s_prefix is null, "This needs Open MPI, which bash infra/test.sh --all installs.");
        var tar = $"{folder}/mpi.tar";
        (await CommandResult.Of(["env", "-C", folder, "bash", "-ec", Collect, "bash", s_prefix, tar])).OrThrow();
        return tar;
    }

    /// <summary>Imports the image into Podman.</summary>
    public static async Task Import(string tar) =>
        (await CommandResult.Of(["podman", "import", "--change", $"ENV {Path}", tar, Name])).OrThrow();

    /// <summary>Runs the manual's example for MPI, and a gang with roles.</summary>
    /// <param name="lepton">Runs the command line, and returns what it has printed.</param>
    public static async Task RunGangs(string image, string folder, Func<string[], Task<string>> lepton)
    {
        var examples = RepositoryRoot.PathOf("infra", "examples", "frameworks");
        folder = Directory.CreateDirectory($"{folder}/{Guid.NewGuid():N}").FullName;
        File.Copy($"{examples}/with_mpi.py", $"{folder}/with_mpi.py");
        var mpi = (await File.ReadAllTextAsync($"{examples}/mpi.yaml"))
            .Replace("1, memory: 1GiB", "0.5, memory: 256MiB");
        Assert.Contains("The sum is 500500, from 2 ranks in 2 folders.", await Run($"{mpi}  image: {image}", "0"));

        var heard = await Run($$"""
            apiVersion: lepton.dev/v1
            kind: Gang
            name: roles
            resources: {cpus: 0.3, memory: 128MiB}
            run: {image: "{{image}}"}
            gang:
              endsWith: chief
              roles:
                - name: ps
                  restartAlone: true
                  run:
                    script: |
                      [ "$LEPTON_RESTART_COUNT" != 0 ] || exit 3
                      echo "$LEPTON_ROLE after $LEPTON_RESTART_COUNT restart" >answer
                      exec python3 -m http.server "$LEPTON_ROLE_PS_PORTS"
                - name: chief
                  run:
                    script: |
                      url=http://$LEPTON_ROLE_PS_ADDRESSES:$LEPTON_ROLE_PS_PORTS/answer
                      read='import sys, urllib.request as r; print(r.urlopen(sys.argv[1]).read())'
                      until python3 -c "$read" "$url" 2>/dev/null; do sleep 0.2; done
            """, "chief");
        Assert.Contains("ps after 1 restart", heard);

        async Task<string> Run(string spec, string member)
        {
            await File.WriteAllTextAsync($"{folder}/job.yaml", $"{spec}\ntimeLimit: 10m\n");
            var job = (await lepton(["submit", $"{folder}/job.yaml", "-o", "name"])).Trim();
            await lepton(["logs", "-f", job]);
            await lepton(["wait", job]);
            return await lepton(["logs", $"{job}/{member}"]);
        }
    }
}
