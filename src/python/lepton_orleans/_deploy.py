"""Creates, updates and finds services, and creates schedules from specs."""

import os
from collections.abc import Iterable, Mapping, Sequence
from contextlib import AbstractContextManager
from pathlib import Path
from typing import Any
from urllib.parse import quote

from . import _options, _schedule, _script, _spec_file
from ._archive import Archive, pack
from ._client import Client
from ._errors import LeptonError
from ._files import File, Folder, StrPath, name_in
from ._http import Connection, Json, whole
from ._project import Project
from ._run import Run
from ._service import ROUTE, Service
from ._spec_file import Spec


def deploy(spec: Mapping[str, Any] | StrPath, *, client: Client | None = None) -> Service:
    """Creates or updates the service of a spec or of its file. The folder that `files` names is uploaded first."""
    _script.refuse_while_importing()
    connection = (client or Client())._connection
    given = _with_uris(spec) if isinstance(spec, Mapping) else _spec_file.read(Path(spec))
    if (kind := _spec_file.field(given, "kind")) not in ("Service", None):
        raise LeptonError(f"kind is {kind}, not Service.", "Give a job to lp.Client().submit().", "InvalidSpec")
    return _apply(connection, _with_files(connection, given, spec))


def apply_schedule(spec: Mapping[str, Any] | StrPath, *, client: Client | None = None) -> _schedule.Schedule:
    """Creates or updates the schedule of a spec or of its file. The folder that `files` names is uploaded first."""
    _script.refuse_while_importing()
    connection = (client or Client())._connection
    given = _with_uris(spec) if isinstance(spec, Mapping) else _spec_file.read(Path(spec))
    return _schedule.apply(connection, _with_files(connection, given, spec))


def _with_files(connection: Connection, given: Spec, source: Mapping[str, Any] | StrPath) -> Spec:
    own = None if isinstance(source, Mapping) else Path(source)
    base = own.parent if own else Path()
    files = _spec_file.field(given, "files")
    if isinstance(files, (str, os.PathLike)) and not str(files).startswith("artifact:"):
        packing = _pack((base / str(files).removeprefix("file://")).resolve(), own)
        given = _spec_file.with_field(given, "files", _upload(connection, given, packing))
    return given


def serve(
    name: str,
    command: str | Sequence[str] = (),
    *,
    replicas: int | tuple[int, int] | None = None,
    ready: str | None = None,
    access: str | None = None,
    cpus: float | str | None = None,
    memory: str | None = None,
    gpus: int | str | None = None,
    gpu_memory: str | None = None,
    whole_node: bool | None = None,
    env: Mapping[str, str] | None = None,
    secrets: Mapping[str, str] | None = None,
    image: str | None = None,
    args: Sequence[str] | None = None,
    regions: Sequence[str] | None = None,
    labels: Mapping[str, str] | None = None,
    inputs: Mapping[str, str | dict[str, Any] | File | Folder | Run[Any]] | None = None,
    folder: StrPath | None = ".",
    include: Iterable[StrPath] = (),
    setup: str | Mapping[str, Any] | None = "auto",
    spec: Mapping[str, Any] | None = None,
    client: Client | None = None,
) -> Service:
    """Creates or updates a service of a command, which listens on 127.0.0.1 at `$PORT`."""
    _script.refuse_while_importing()
    connection = (client or Client())._connection
    project = Project(folder, include, _options.setup_of(setup, spec))
    bounds = replicas if isinstance(replicas, int | None) else dict(zip(("min", "max"), replicas, strict=True))
    short = {"replicas": bounds, "ready": ready and {"path": ready}, "access": access, "setup": project.setup}
    whole: Json = {"apiVersion": "lepton.dev/v1", "kind": "Service", "name": name}
    whole |= {key: value for key, value in short.items() if value is not None}
    options: Json = {"cpus": cpus, "memory": memory, "gpus": gpus, "gpu_memory": gpu_memory, "env": env}
    options |= {"secrets": secrets, "image": image, "regions": regions, "labels": labels}
    options |= {"inputs": inputs, "whole_node": whole_node, "args": args, "spec": spec}
    whole["run"] = _options.program(command, options)
    whole = _with_uris(_options.merged(whole, _options.fields_of(options)))
    if project.folder:
        _options.refuse_fields(spec, files="Give folder=..., or folder=None.")
        path = project.python_path(whole["run"].get("env", {}).get("PYTHONPATH"))
        project.announce(connection.say)
        whole = _options.merged(whole, {"run": {"env": {"PYTHONPATH": path}}})
        whole["files"] = _upload(connection, whole, project.pack())
    return _apply(connection, whole)


def service(name: str, *, team: str | None = None, client: Client | None = None) -> Service:
    """Finds a service from any process, also one that the command line submitted."""
    connection = (client or Client())._connection
    return Service(connection, connection.get(f"{ROUTE}/{quote(name, safe='')}", team=team))


def services(*, team: str | None = None, client: Client | None = None) -> list[Service]:
    """Lists the services of a team. Without one, an operator gets those of all teams."""
    connection = (client or Client())._connection
    return [Service(connection, detail) for detail in whole(connection.get(ROUTE, team=team))]


def _with_uris(spec: Mapping[str, Any]) -> Json:
    if not isinstance(inputs := spec.get("inputs"), Mapping):
        return dict(spec)
    return {**spec, "inputs": {name: _uri(name, value) for name, value in inputs.items()}}


def _uri(name: str, value: object) -> object:
    """A run is awaited. It stands for the file or folder that it returns, or else for all its outputs."""
    if isinstance(value, Run):
        result = value.result()
        value = result if isinstance(result, File | Folder) else value.outputs
    if isinstance(value, File | Folder) and value._stored and value._stored.task:
        return f"output:{value._stored.task}" + ("" if value._name == "." else f":{value._name}")
    if not isinstance(value, str | list | dict):
        hint = "Give a URI, a run, or a file or folder that a run has returned. Local files travel in the folder."
        raise LeptonError(f"inputs.{name}: {value!r} is not an output of a job.", hint, "InvalidSpec")
    return value


def _pack(path: Path, spec: Path | None) -> AbstractContextManager[Archive]:
    """The archive has neither the SDK nor the spec file, because a change of either would make a new revision."""
    if path.is_file():
        return pack(path.parent, {path.name}, set(os.listdir(path.parent)) - {path.name}, {}, with_sdk=False)
    if not path.is_dir():
        raise LeptonError(f"files: there is no folder '{path}'.")
    names = [name_in(path, form) for form in (spec, spec.resolve())] if spec else []
    return pack(path, (), set(filter(None, names)), {}, with_sdk=False)


def _upload(connection: Connection, spec: Spec, packing: AbstractContextManager[Archive]) -> Json:
    """The server checks the spec first, and says in which regions its files may be."""
    bare = _spec_file.with_field(_spec_file.with_field(spec, "files", None), "setup", None)
    checked = connection.post_spec("/api/v1/tasks:validate", bare)
    with packing as archive:
        return archive.upload(connection, checked.get("residency"))


def _apply(connection: Connection, spec: Spec) -> Service:
    if connection.failover.others:
        connection.region()
    # The region that has just answered has the files, so the spec goes to no other.
    changed = connection.post_spec(ROUTE, spec, at=connection.server)
    return Service(connection, changed)._note(changed)
