"""Reads the part of YAML that a settings file needs: maps of maps and of text."""

import json
import re
from typing import Any

_TOKEN = re.compile(
    r"""\s*(?:(?P<comment>\#.*)|(?P<mark>[{},:])|(?P<double>"(?:[^"\\]|\\.)*")|(?P<single>'(?:[^']|'')*')"""
    r"""|(?P<plain>(?!-\s)[^\s"'\[\]&*!|>](?:[^\s{},:]|:(?=[^\s{},])|\ +(?=[^\s\#{},:]))*))"""
)
# A token is its kind (a mark or "text"), its text, its line and its column.
_Token = tuple[str, str, int, int]


def read_maps(text: str) -> dict[str, Any]:
    """Raises ValueError, with the line, for all other YAML."""
    tokens = _tokens(text)[::-1]
    found = _value(tokens, line=0, column=-1) or {}
    if tokens or not isinstance(found, dict):
        raise _unreadable(tokens[-1][2] if tokens else 1)
    return found


def _unreadable(line: int) -> ValueError:
    return ValueError(f"line {line} is not of the form 'name: value'")


def _tokens(text: str) -> list[_Token]:
    tokens: list[_Token] = []
    for number, line in enumerate(text.splitlines(), 1):
        at = 0
        while line[at:].strip() not in ("", "---"):
            match = _TOKEN.match(line, at)
            if not match or not match.lastgroup:
                raise _unreadable(number)
            kind, at = match.lastgroup, match.end()
            word = match[kind]
            if kind == "double":
                word = json.loads(word)
            elif kind == "single":
                word = word[1:-1].replace("''", "'")
            if kind != "comment":
                tokens.append((word if kind == "mark" else "text", word, number, match.start(kind)))
    return tokens


def _take(tokens: list[_Token], kind: str, line: int) -> _Token:
    if not tokens or tokens[-1][0] != kind:
        raise _unreadable(line)
    return tokens.pop()


def _value(tokens: list[_Token], line: int, column: int) -> Any:
    """Takes the value of the name at this place. The next token is the last of the list."""
    if not tokens or (tokens[-1][2] > line and tokens[-1][3] <= column):
        return None
    kind, _, first, indent = tokens[-1]
    found: dict[str, Any] = {}
    if kind == "{":
        tokens.pop()
        while tokens and tokens[-1][0] != "}":
            _entry(tokens, found, -1)
            if tokens and tokens[-1][0] == ",":
                tokens.pop()
        _take(tokens, "}", first)
    elif first > line and len(tokens) > 1 and tokens[-2][0] == ":":
        while tokens and tokens[-1][3] == indent:
            _entry(tokens, found, indent)
    else:
        return _take(tokens, "text", first)[1]
    return found


def _entry(tokens: list[_Token], found: dict[str, Any], column: int) -> None:
    _, name, line, _ = _take(tokens, "text", tokens[-1][2])
    _take(tokens, ":", line)
    found[name] = _value(tokens, line, column)
