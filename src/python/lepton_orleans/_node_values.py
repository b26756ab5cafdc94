"""Tells the globals that describe the machine. For these, the import on the node has made the right value."""

import argparse
import ast
import dataclasses
import ntpath
import os
import re
from collections.abc import Mapping
from pathlib import PurePath
from typing import Any

from . import _script
from ._runtime import say

_FOLDERS = ("LEPTON_OUTPUT_DIR", "LEPTON_CHECKPOINT_DIR", "LEPTON_CACHE_DIR")
_VARIABLES = r"LEPTON_\w+|CUDA_\w+|MASTER_\w+|(LOCAL_|NODE_)?RANK|(LOCAL_)?WORLD_SIZE|CHECKPOINT_DIR|RESTORE_FROM"
_CALLS = r"\b(is_available|device_count|cpu_count)\("


def is_of_node(module: Mapping[str, Any], name: str, own: object, sent: object, call: Mapping[str, Any]) -> bool:
    """`own` is the value from the import, and `sent` that of the driver."""
    if _differ_by_folders(own, sent, *call["folders"]):
        return True
    if not (_is_simple(own) and _is_simple(sent)) or own == sent:
        return False
    if name not in _read_from_machine(module.get("__file__") or "", call["variables"]):
        return False
    say(f"the global '{name}' describes the machine, so it has this node's value.")
    return True


def _is_simple(value: object) -> bool:
    return value is None or isinstance(value, (str, int, float, PurePath)) or type(value).__name__ == "device"


def _differ_by_folders(own: object, sent: object, project: str, scratch: str) -> bool:
    has_paths = isinstance(own, (str, PurePath, list, tuple, dict, argparse.Namespace)) or dataclasses.is_dataclass(own)
    if type(own) is not type(sent) or not has_paths:
        return False
    places = {os.environ[name]: os.path.join(scratch, name.lower()) for name in _FOLDERS if name in os.environ}
    places[os.getcwd()] = project
    here = repr(own)
    there = re.sub("|".join(map(re.escape, sorted(places, reverse=True))), lambda found: places[found[0]], here)
    of_driver = repr(sent)
    if ntpath.splitdrive(project)[0]:
        there, of_driver = (re.sub(r"\\+", "/", text).replace("//", "/") for text in (there, of_driver))
    # A text that leaves something out, by dots, may hide another difference.
    return there != here and "..." not in here and there == of_driver


def _read_from_machine(file: str, variables: list[str]) -> set[str]:
    """The globals that are set once, at the top level, from the devices or the variables of the task."""
    machine = re.compile(f"{_CALLS}|'({'|'.join([_VARIABLES, *map(re.escape, variables)])})'")
    statements, found = _script.statements(file), set[str]()
    stored = [name for top in statements for name in _stored(top, ast.Name, "id")]
    # The script may have set it too, as in `config.DEVICE = options.device`.
    for top in _script.statements(_script.path() or ""):
        stored += _stored(top, ast.Attribute, "attr")
    for top in statements:
        if isinstance(top, (ast.Assign, ast.AnnAssign)):
            is_derived = any(isinstance(node, ast.Name) and node.id in found for node in ast.walk(top))
            if is_derived or machine.search(ast.unparse(top)):
                found.update(name for name in _stored(top, ast.Name, "id") if stored.count(name) == 1)
    return found


def _stored(top: ast.stmt, kind: type[ast.Name | ast.Attribute], field: str) -> list[str]:
    return [getattr(node, field) for node in ast.walk(top) if isinstance(node, kind) and type(node.ctx) is ast.Store]
