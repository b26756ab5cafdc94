# One mpirun of Open MPI 5 for a whole gang, without ssh. Replace PROGRAM with yours.
apiVersion: lepton.dev/v1
kind: Gang
name: mpi
gang: {size: 2}
run:
  interpreter: python3
  script: |
    import os, socket, subprocess, sys, threading, time

    PROGRAM = ["python3", "-c", "from mpi4py.MPI import COMM_WORLD as c; print('rank', c.rank, 'of', c.size)"]
    rank, size = int(os.environ["LEPTON_GANG_RANK"]), int(os.environ["LEPTON_GANG_SIZE"])
    first = (os.environ["MASTER_ADDR"], int(os.environ["MASTER_PORT"]))
    del os.environ["PRTE_MCA_prte_default_hostfile"], os.environ["OMPI_MCA_orte_default_hostfile"]

    # Each other member runs the command that starts its daemon, and stays until the first member hangs up.
    if rank > 0:
        while (line := socket.socket()).connect_ex(first) != 0:
            time.sleep(0.5)
        line.sendall(b"member%d\n" % rank)
        code = subprocess.call(line.makefile().readline(), shell=True)
        line.recv(1)
        sys.exit(code)

    # mpirun calls this script in the place of ssh. It writes the command to a pipe that is named like the host.
    with open("remote", "w") as remote:
        remote.write('#!/bin/sh\nhost=$1; shift; echo "$@" >"$host"\n')
    os.chmod("remote", 0o755)

    def forward(host, line):
        with open(host, "rb") as pipe:
            line.sendall(pipe.read())

    with socket.create_server(first) as door:
        lines = [door.accept()[0] for _ in range(1, size)]
    for line in lines:
        host = os.path.basename(line.makefile().readline().strip())
        os.mkfifo(host)
        threading.Thread(target=forward, args=(host, line), daemon=True).start()

    hosts = ",".join(["localhost"] + [f"member{member}" for member in range(1, size)])
    sys.exit(subprocess.call([
        "mpirun", "--allow-run-as-root", "--bind-to", "none", "--host", hosts, "-n", str(size),
        "--prtemca", "plm_ssh_agent", os.path.abspath("remote"), "--prtemca", "plm_ssh_no_tree_spawn", "1",
        "--mca", "btl_tcp_if_include", os.environ["GLOO_SOCKET_IFNAME"], *PROGRAM,
    ]))
