"""Collects steps, and compiles them to one spec."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterable, Mapping, Sequence
from contextvars import ContextVar, Token
from typing import Any

from . import _generators, _items, _options, _schedule, _script
from ._client import Client
from ._errors import LeptonError
from ._files import StrPath
from ._http import Json
from ._job import Job, Map, new_key, submit
from ._project import Project
from ._run import Run
from ._space import Space
from ._sweep import GOAL_LABELS, Sweep
from ._tags import TAG, Tagged
from ._values import command_text, parameter_text

_LONGEST_CALL = 32_768
# A spec takes 1 MiB. Calls beyond this many characters in a job travel in its folder.
_ROOM_FOR_CALLS = 256_000

current: ContextVar[Pipeline | None] = ContextVar("lepton_pipeline", default=None)


class Pipeline(Job):
    """A job that is submitted at the end of its `with` block. The steps inside the block are its tasks."""

    def __init__(
        self,
        name: str,
        *,
        folder: StrPath | None = ".",
        include: Iterable[StrPath] = (),
        setup: str | Mapping[str, Any] | None = "auto",
        python: str = "python3",
        queue: str | None = None,
        priority: int | None = None,
        parallel: int | None = None,
        after: Job | str | Sequence[Job | str] | None = None,
        notify: str | Sequence[str] | None = None,
        schedule: str | Mapping[str, str] | None = None,
        spec: Mapping[str, Any] | None = None,
        idempotency_key: str | None = None,
        dry_run: bool = False,
        client: Client | None = None,
    ) -> None:
        _script.refuse_while_importing()
        super().__init__((client or Client())._connection, None)
        _options.refuse_fields(spec, files="Give folder=...", tasks="Add steps, or use lp.Client().submit().")
        self._project = Project(folder, include, _options.setup_of(setup, spec))
        self._python, self._key, self._is_dry = python, idempotency_key, dry_run
        jobs = [job.id if isinstance(job, Job) else job for job in _options.listed(after)]
        given: Json = {"queue": queue, "priority": priority, "parallelism": parallel, "after": jobs or None}
        given.update({"notify": _options.listed(notify) or None, "schedule": schedule})
        header = {"apiVersion": "lepton.dev/v1", "kind": "Job", "name": name}
        self._top = _options.merged({**header, **{k: v for k, v in given.items() if v is not None}}, spec or {})
        if idempotency_key and "schedule" in self._top:
            raise LeptonError("A schedule takes no idempotency_key.", "Leave it out: the same name updates it.")
        self._tasks: list[Json] = []
        self._room = _ROOM_FOR_CALLS
        self._goals: dict[str, dict[str, str] | None] = {}
        self._entered: Token[Pipeline | None] | None = None

    @property
    def id(self) -> str:
        if "schedule" in self._top:
            hint = f"Use lp.schedule({self._top['name']!r}), and its run() or jobs()."
            raise LeptonError("The job has a schedule, which submits it later.", hint)
        return super().id

    def __enter__(self) -> Pipeline:
        if self._entered:
            raise LeptonError("The `with` block of a job is entered once.", "Call lp.job() again for another job.")
        self._entered = current.set(self)
        return self

    def __exit__(self, failure: type[BaseException] | None, *_: object) -> None:
        if self._entered:
            current.reset(self._entered)
        if failure is None and not self._is_dry:
            self._submit()

    def spec(self) -> Json:
        """The ordinary job spec that the steps compile to. Nothing is uploaded for it."""
        if self._project.sent:
            return self._spec(self._project.sent)
        with self._project.pack() as archive:
            return self._spec({"uri": f"artifact:{archive.sha256}"})

    def _spec(self, files: Json) -> Json:
        setup = {"setup": self._project.setup} if self._project.setup else {}
        return _options.merged(self._top, {"files": files, **setup, "tasks": self._tasks})

    def _submit(self) -> None:
        if not self._tasks:
            raise LeptonError("The job has no steps.", "Inside the block, call f.submit(), f.sweep() or lp.run().")
        failover = self._connection.failover
        if not self._project.sent or (failover.others and self._project.sent["region"] != self._connection.region()):
            self._project.announce(self._connection.say)
            residency = self._residency()
            with self._project.pack() as archive:
                self._project.sent = archive.upload(self._connection, residency)
        if "schedule" in self._top:
            _schedule.apply(self._connection, self.spec())
            return
        files = self._project.sent
        keepers = {None, files["region"]}

        def bring(server: str) -> None:
            if (region := failover.region_of(server)) not in keepers:
                self._bring(files, server, region)
                keepers.add(region)

        self._id = submit(self._connection, self.spec(), self._key or new_key(files["region"]), bring)
        self._connection.trusted_jobs.add(self._id)
        self._watched()

    def _bring(self, files: Json, server: str, region: str | None) -> None:
        """The spec stays as it is, as the lost region may have accepted it."""
        residency = self._residency()
        if residency and region not in residency:
            return
        with self._project.pack() as archive:
            if files["uri"] != f"artifact:{archive.sha256}":
                message = f"{files['region']} was lost, and the folder has changed since its upload."
                raise LeptonError(message, "The job may have been accepted.", "UnknownWhetherAccepted")
            archive.put(self._connection, server, residency)

    def _residency(self) -> list[str] | None:
        if "residency" not in self._top.get("placement", {}):
            return None
        checked = self._connection.send("POST", "/api/v1/tasks:validate", {**self._top, "tasks": self._tasks})
        return list(checked["residency"])

    def _add_command(self, command: str | Sequence[str], options: Mapping[str, Any], space: Space | None) -> Sweep[Any]:
        def written(_: str, value: object) -> str:
            return command_text(value)

        words = command.split() if isinstance(command, str) else [str(word) for word in command]
        program = next((word for word in words[:3] if word.endswith((".py", ".sh"))), words[0] if words else "run")
        fields = {"run": _options.program(command, options)}
        return self._add(program.rpartition("/")[2].partition(".")[0], fields, options, space, written, [])

    def _add_call(
        self,
        function: Callable[..., Any],
        args: Sequence[object],
        kwargs: Mapping[str, object],
        options: Mapping[str, Any],
        space: Space | None,
    ) -> Sweep[Any]:
        earlier: dict[str, str] = {}
        labelled = space.labelled() if space else {}
        own = _options.fields_of(options)

        def warn(generators: dict[int, str]) -> None:
            swept = {id(value) for values in labelled.values() for value in values.values()}
            if (space and space.size > 1) or "split" in own:
                self._warn(name for key, name in generators.items() if key not in swept)

        call = self._pack(function, args, {**kwargs, **labelled}, own, earlier, warn)
        retry = own.get("retry", self._top.get("retry"))
        call["noRetry"] = bool(retry) and not (isinstance(retry, Mapping) and ("on" in retry or retry.get("max") == 0))
        call["swept"] = space.names if space else []
        call["outputs"] = _options.listed(own.get("outputs"))
        fields = self._program("_worker", call, earlier)
        whole = {**options, "spec": {**(options.get("spec") or {}), "outputs": ["**", *call["outputs"]]}}
        labels = {(name, id(value)): label for name, values in labelled.items() for label, value in values.items()}

        def written(name: str, value: object) -> str:
            return labels.get((name, id(value))) or parameter_text(value)

        step = self._add(_script.name_of(function), fields, whole, space, written, earlier)
        for run in step:
            run._labelled = labelled
        return step

    def _add_map(
        self,
        function: Callable[..., Any],
        items: object,
        args: Sequence[object],
        kwargs: Mapping[str, object],
        options: Mapping[str, Any],
        settings: Json,
    ) -> Map[Any]:
        earlier: dict[str, str] = {}
        own = _options.fields_of(options)
        call = self._pack(function, args, kwargs, own, earlier, lambda names: self._warn(names.values(), is_map=True))
        call["isPublished"] = "outputsTo" in own
        source, call["items"] = self._items(items)
        fields = {**self._program("_map_worker", call, earlier), "map": {**source, **settings, "channel": "pipes"}}
        after = [*earlier, *([self._own(items)] if isinstance(items, (Run, Map)) else [])]
        return Map(self, self._add(_script.name_of(function), fields, options, None, lambda *_: "", after).step)

    def _warn(self, generators: Iterable[str], is_map: bool = False) -> None:
        for name in sorted(set(generators)):
            self._connection.say(_generators.warning(name, is_map))

    def _items(self, items: object) -> tuple[Json, str]:
        if isinstance(items, Map):
            return {"results": self._own(items)}, "encoded"
        if not isinstance(items, (Run, Sweep)):
            return _items.fields_of(items, self._project)
        step = self._own(items)
        command = next(task for task in self._tasks if task["name"] == step)["run"].get("command", [])
        if step in self._goals or command[2:3] != ["lepton_orleans._worker"]:
            hint = "Pass it to a function that returns the items, and map over that."
            raise LeptonError(f"{items!r} is not one call of a function.", hint)
        command.append(f"{_items.ITEMS_FILE}=")
        return {"jsonLines": f"${{outputs.{step}}}/{_items.ITEMS_FILE}"}, "encoded"

    def _pack(
        self,
        function: Callable[..., Any],
        args: Sequence[object],
        kwargs: Mapping[str, object],
        own: Json,
        earlier: dict[str, str],
        warn: Callable[[dict[int, str]], None],
    ) -> Json:
        from ._packing import pack_call  # Commands need no cloudpickle.

        run_fields = _options.merged(self._top.get("run", {}), own.get("run", {}))
        variables = [*run_fields.get("env", ()), *run_fields.get("secrets", ())]
        return pack_call(function, args, kwargs, self._project, lambda one: self._link(one, earlier), variables, warn)

    def _program(self, module: str, call: Json, earlier: Mapping[str, str]) -> Json:
        from ._packing import save

        # A node expands ${...} in a command, so JSON's own escape hides the dollar sign of the user's text.
        text = json.dumps(call, separators=(",", ":")).replace("${", "\\u0024{")
        if len(text) > min(_LONGEST_CALL, self._room):
            text = "@" + save(self._project, text.encode())
        self._room -= len(text)
        # Parameters come as words, since the names of variables know no case.
        given = [f"grid.{name}=${{grid.{name}}}" for name in call.get("swept", ())]
        given += [f"{step}=${{{kind}.{step}}}" for step, kind in earlier.items()]
        return {"run": {"command": [self._python, "-m", f"lepton_orleans.{module}", text, *given]}}

    def _link(self, item: object, earlier: dict[str, str]) -> Tagged | None:
        if isinstance(item, Map):
            earlier[self._own(item)] = "results"
            return {TAG: "map", "step": item.step}
        if not isinstance(item, (Run, Sweep)):
            return None
        step = self._own(item)
        if isinstance(item, Sweep):
            earlier[step] = "results"
            return {TAG: "results", "step": step, "goal": self._goals[step]}
        if step in self._goals:
            raise LeptonError(f"{item!r} is one run of a sweep.", "Pass the whole sweep, and choose in the step.")
        earlier[step] = "outputs"
        return {TAG: "result", "step": step}

    def _own(self, item: Run[Any] | Sweep[Any] | Map[Any]) -> str:
        if isinstance(item, Map):
            if item.job is not self or item.step is None:
                raise LeptonError(f"{item!r} belongs to another job.", "Pass iter() of it, or use one `with lp.job()`.")
            return item.step
        step = self._steps.get(item.step)
        if step is None or not (item is step or any(item is run for run in step)):
            raise LeptonError(f"{item!r} belongs to another job.", "Pass its result(), or use one `with lp.job()`.")
        return item.step

    def _add(
        self,
        called: str,
        fields: Json,
        options: Mapping[str, Any],
        space: Space | None,
        text: Callable[[str, object], str],
        earlier: Iterable[str],
    ) -> Sweep[Any]:
        _options.refuse_fields(options.get("spec"), name="Give name=...")
        name = options.get("name") or _options.spec_name(called, self._steps)
        if name in self._steps:
            raise LeptonError(f"The job has a step '{name}' already.", "Give this one another name.")
        task = _options.merged({"name": name, **fields}, _options.fields_of(options))
        if options.get("resume_args") and "lepton_orleans._worker" in task.get("run", {}).get("command", []):
            raise LeptonError("resume_args are for commands.", "Let the function look into lp.checkpoint_dir().")
        after = map(self._own, _options.listed(options.get("after")))
        if needs := sorted({*earlier, *after, *_options.listed(task.get("dependsOn"))}):
            task["dependsOn"] = needs
        if "workdir" in {**self._top.get("run", {}), **task["run"]}:
            raise LeptonError("A step runs in the folder that travels with it.", "Change the folder in your code.")
        inherited = self._top.get("run", {}).get("env", {})
        own_path = task["run"].get("env", {}).get("PYTHONPATH") or inherited.get("PYTHONPATH")
        task = _options.merged(task, {"run": {"env": {"PYTHONPATH": self._project.python_path(own_path)}}})
        if space:
            task = _options.merged(task, space.fields(text))
            if space.goal:
                task = _options.merged(task, {"labels": {GOAL_LABELS[k]: v for k, v in space.goal.items()}})
            if space.parallel is not None and self._top.setdefault("parallelism", space.parallel) != space.parallel:
                message = f"parallel limits the whole job, and is {self._top['parallelism']} already."
                raise LeptonError(message, "Give it once, or use a job for each sweep.")
            self._goals[name] = space.goal
        self._tasks.append(task)
        self._steps[name] = Sweep(name, [Run(name, index) for index in range(space.size if space else 1)])
        return self._steps[name]
