"""Lets Open MPI's mpirun start its daemons on the members of a gang, over the links that srun uses.

  member PORTS SLOTS COMMAND...   runs the command on the first member; any other member waits for daemons
  ssh PORTS HOST WORDS...         is what mpirun calls in the place of ssh
"""

from __future__ import annotations

import ipaddress
import os
import re
import shlex
import shutil
import signal
import socket
import subprocess
import sys
import time
from pathlib import Path

from link import Link, Message
from listener import BACKLOG, Listener
from sbatch import ADDRESSES, GANG_VARIABLE, KEY
from tasks import exit_code, release_signals

RANK = int(os.environ["LEPTON_GANG_RANK"])
HOST = "lepton-member-"
HOME = Path(os.environ["LEPTON_MPI_DIR"])
# Each rank starts in the working folder of its own member.
IN_OWN_FOLDER = 'case "$*" in *"-wdir "*) ;; *) set -- --wdir /proc/self/cwd "$@" ;; esac'


def prefer(name: str, value: str) -> None:
    """Sets a parameter under its names since and before Open MPI 5, unless the spec has."""
    os.environ.setdefault(f"PRTE_MCA_{name}", value)
    os.environ.setdefault(f"OMPI_MCA_{name.replace('ssh', 'rsh').replace('prte', 'orte')}", value)


def write_script(path: Path, command: list[str], before: str = "") -> None:
    path.write_text(f'#!/bin/sh\n{before}\nexec {shlex.join(command)} "$@"\n')
    path.chmod(0o755)


def choose_network(mpirun: str) -> str:
    """Returns shell code that keeps Open MPI from interfaces such as docker0, whose address all nodes have.

    mpirun forwards the values to all members, so they name a subnet. A second choice of interfaces is an error.
    """
    try:
        first, *others = map(ipaddress.IPv4Address, ADDRESSES)
    except ValueError:
        return ""
    bits = min([24, *(32 - (int(first) ^ int(other)).bit_length() for other in others)])
    # The agent names an interface if one has the member's address.
    if first.is_loopback or bits < 8 or "GLOO_SOCKET_IFNAME" not in os.environ:
        return ""
    subnet = ipaddress.IPv4Network((first, bits), strict=False)
    names = ("OMPI_MCA_btl_tcp", "OMPI_MCA_oob_tcp", "PRTE_MCA_prte")
    folders = (shlex.quote(f"{Path(mpirun).resolve().parent}/../etc"), "/etc/openmpi", "~/.openmpi", "~/.prte")
    files = " ".join(f"{folder}/*mca-params.conf" for folder in folders)
    values = " ".join(f"{name}_if_include={subnet}" for name in names)
    return f'echo "$* $(env)" | grep -Eqs "^[^#]*(tcp|prte)_if_(in|ex)clude" - {files} || export {values}'


def run_command(ports: str, slots: str, command: list[str]) -> None:
    write_script(HOME / "launch", [sys.executable, "-EBS", __file__, "ssh", ports])
    counts = slots.split(",")
    hosts = ["localhost", *(f"{HOST}{rank}" for rank in range(1, len(counts)))]
    (HOME / "hosts").write_text("".join(f"{host} slots={counts[rank]}\n" for rank, host in enumerate(hosts)))
    for name in ("OMPI_MCA_orte_default_hostfile", "PRTE_MCA_prte_default_hostfile"):
        os.environ[name] = str(HOME / "hosts")
    prefer("plm_ssh_agent", str(HOME / "launch"))
    prefer("plm_ssh_no_tree_spawn", "1")
    prefer("prte_leave_session_attached", "1")
    # Other tasks share the node's cores, and many containers run as root.
    usual = {"PRTE_MCA_hwloc_default_binding_policy": "none", "OMPI_MCA_hwloc_base_binding_policy": "none"}
    usual |= {"OMPI_ALLOW_RUN_AS_ROOT": "1", "OMPI_ALLOW_RUN_AS_ROOT_CONFIRM": "1"}
    os.environ.update(usual | os.environ)
    for name in ("mpirun", "mpiexec"):
        if program := shutil.which(name):
            write_script(HOME / name, [program], f"{IN_OWN_FOLDER}\n{choose_network(program)}")
    os.environ["PATH"] = f"{HOME}:{os.environ.get('PATH', os.defpath)}"
    os.environ["LEPTON_GANG_KEY"] = os.fsdecode(KEY)
    release_signals()
    os.execv("/usr/bin/env", ["env", *command])


def with_own_name(line: str) -> str:
    """Open MPI 5 merges daemons of one host name. Only its component for Slurm takes another name."""
    if ADDRESSES[RANK] not in ADDRESSES[:RANK]:
        return line
    line = re.sub(r'prtemca ess "?env"?', "prtemca ess slurm", line)
    return f"export SLURM_JOBID=0 SLURM_NODEID=0 SLURMD_NODENAME={HOST}{RANK} TMPDIR={shlex.quote(str(HOME))}; {line}"


def serve(port: int) -> None:
    def answer(request: Message, link: Link) -> None:
        code = subprocess.call(["/bin/sh", "-c", with_own_name(request["line"])], stdin=subprocess.DEVNULL)
        link.send(code=exit_code(code))
        link.close()

    family = socket.AF_INET6 if ":" in ADDRESSES[RANK] else socket.AF_INET
    address = ADDRESSES[RANK] if ADDRESSES[RANK].startswith("127.") else ""
    with socket.create_server((address, port), family=family, backlog=BACKLOG) as server:
        Listener(KEY, is_first=False, members=1, admit=answer).serve(server)


def launch(ports: str, host: str, words: list[str]) -> int:
    """A member may still fetch its inputs. If it has failed, the whole gang is stopped."""
    known = {f"{HOST}{rank}": (ADDRESSES[rank], int(port)) for rank, port in enumerate(ports.split(",")) if rank}
    if host not in known:
        sys.exit(f"mpirun: {host} is no member of this gang. Leave out the list of hosts.")
    while True:
        try:
            link = Link(socket.create_connection(known[host]))
            break
        except OSError:
            time.sleep(0.2)
    link.require_key(KEY, is_first=True)
    link.send(line=" ".join(words))
    answer = next(iter(link), None)
    return int(answer[0]["code"]) if answer else 255


def main(mode: str, ports: str, argument: str, *words: str) -> int:
    # With Python's own handler, the agent would take this process for one that saves at SIGINT.
    signal.signal(signal.SIGINT, signal.SIG_DFL)
    if "," in ports and not KEY:
        sys.exit("gang.mpi needs the key of the gang, and this member has not got it.")
    if mode == "ssh":
        return launch(ports, argument, list(words))
    for name in list(filter(GANG_VARIABLE.fullmatch, os.environ)):
        del os.environ[name]
    if len(set(ADDRESSES)) < len(ADDRESSES):
        # Open MPI finds no route to its own address, and names shared memory by host and local rank.
        os.environ.setdefault("OMPI_MCA_reachable", "weighted")
        os.environ.setdefault("OMPI_MCA_btl", "^vader,sm,smcuda")
    HOME.mkdir(exist_ok=True)
    if RANK == 0:
        run_command(ports, argument, list(words))
    serve(int(ports.split(",")[RANK]))
    return 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
