namespace Lepton.Specs;

/// <summary>
/// Keeps each member of a gang until the scripts of all members have ended, so that a daemon outlives the script that
/// has started it. <c>gang.endsWith</c> would stop workers that still compute.
/// </summary>
internal static class SkyPilotGang
{
    public const string Note = "Each member stays until all scripts have ended, and so do its daemons. "
        + "This needs python3.";

    /// <summary>A member that is stopped does not wait. The trap runs when its script has ended.</summary>
    private const string Shell = """
        command -v python3 >/dev/null || { echo "This gang needs python3 on the PATH." >&2; exit 127; }
        trap 'exit $?' TERM
        /bin/bash "$2" || exit
        [ -z "$LEPTON_GANG_PORT" ] || exec python3 -IS -c "$1"

        """;

    /// <summary>The head's script may use the gang's port, so a worker sends nothing before it is greeted.</summary>
    private const string Barrier = """
        # Waits until the scripts of all members have ended.
        import contextlib, os, socket, time
        addresses, rank = os.environ["LEPTON_GANG_ADDRESSES"].split(","), os.environ["LEPTON_GANG_RANK"]
        head, port = addresses[0], int(os.environ["LEPTON_GANG_PORT"])
        job = os.environ["LEPTON_TASK_ID"].rpartition("/")[0].encode() + b"\n"
        while rank != "0":
            with contextlib.suppress(OSError), socket.create_connection((head, port)) as link:
                lines = link.makefile("rb")
                if lines.readline(200) == job:
                    link.sendall(rank.encode() + b"\n")
                    if lines.readline(200) == b"end\n":
                        raise SystemExit
            time.sleep(1)
        server = socket.socket(socket.AF_INET6 if ":" in head else socket.AF_INET)
        server.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        server.bind((head if head.startswith("127.") else "", port))
        server.listen(4096)
        workers = dict.fromkeys(b"%d\n" % worker for worker in range(1, len(addresses)))
        while None in workers.values():
            link = server.accept()[0]
            link.settimeout(10)
            with contextlib.suppress(OSError):
                link.sendall(job)
                worker = link.makefile("rb").readline(200)
                if worker in workers:
                    workers[worker] = link
                    continue
            link.close()
        for link in workers.values():
            link.sendall(b"end\n")

        """;

    /// <summary>The value of <c>run.interpreter</c>, which gets the script as its last argument.</summary>
    public static SpecNode Interpreter => Draft.Texts("/bin/bash", "-c", Shell, "sh", Barrier);
}
