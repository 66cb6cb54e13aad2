"""Compares the types that handlers and hooks declare with those that the parsers of the arguments return."""

import inspect
from collections.abc import Callable, Iterator
from functools import partial
from types import NoneType, UnionType
from typing import Any, Literal, TypeVar, Union, get_args, get_origin, get_type_hints, is_typeddict

from bot.core.command import Command
from bot.core.declarations.arg_kinds import FilesArg, SecretArg
from bot.core.declarations.args import Arg, CountedChoices
from bot.core.declarations.collecting import SENT_AT
from bot.core.declarations.confirmation import AMENDMENTS, PREPARED, AmendableConfirmation, Confirmation
from bot.core.declarations.inputs import Parser
from bot.core.messages import FileRef

Function = Callable[..., object]
Types = set[object]
"""The members of a union."""

_FROM_THE_CORE = {PREPARED: str, AMENDMENTS: str, SENT_AT: float}


def members(hint: object) -> Types:
    return set(get_args(hint)) if get_origin(hint) in {Union, UnionType} else {hint}


def parsed_types(parse: Function) -> Types:
    """A generic parser returns its choices, or what the parser returns that it extends."""
    if isinstance(parse, type):
        return {parse}
    if isinstance(parse, partial):
        return parsed_types(parse.func)
    if isinstance(parse, Parser):
        return {type(parse(word)) for word, _label in parse.input.choices} or parsed_types(parse.read)
    found = members(get_type_hints(parse).get("return", Any))
    if variables := {each for each in found if isinstance(each, TypeVar)}:
        found = (found - variables) | parsed_types(inspect.getclosurevars(parse).nonlocals["parse"])
    return found - {Literal[""]} if str in found else found


def given_types(command: Command, asked: Arg | None = None) -> dict[str, Types]:
    """While an argument is `asked` for, it and the later ones can be missing."""
    order = sorted(
        command.args,
        key=lambda arg: (not arg.required, isinstance(arg, SecretArg), isinstance(arg, FilesArg)),
    )
    missing = order[order.index(asked) :] if asked else []

    def types(arg: Arg) -> Types:
        if isinstance(arg, FilesArg):
            return {tuple[FileRef, ...]}
        is_there = arg.required and not arg.replaced_by and arg not in missing
        return parsed_types(arg.parse) | (set() if is_there else {NoneType})

    return {arg.name: types(arg) for arg in command.args}


def _hooks(owner: Command | Confirmation | Arg) -> Iterator[Function]:
    names = {
        Command: ("run", "present"),
        Confirmation: ("card",),
        AmendableConfirmation: ("card", "amend"),
        Arg: ("choices", "other_ways", "parts", "known"),
    }
    for hook in filter(None, (getattr(owner, name) for name in names.get(type(owner), names[Arg]))):
        if isinstance(hook, CountedChoices):
            yield from (hook.read, hook.count)
        else:
            yield hook


def functions(command: Command) -> Iterator[tuple[Function, dict[str, Types]]]:
    """Each handler and hook, with the types that it gets."""
    for hook in (*_hooks(command), *(_hooks(command.confirm) if command.confirm else ())):
        yield hook, given_types(command)
    for arg in command.args:
        for hook in _hooks(arg):
            yield hook, given_types(command, arg)


def mistakes(command: Command) -> Iterator[str]:
    for function, given in functions(command):
        # All take the chat first, except the pure ones.
        hint = _parameter_type(function, 1 if _takes_chat(function) else 0)
        where = f"/{command.name}: {getattr(function, '__name__', function)}"
        if is_typeddict(hint):
            yield from (f"{where} {each}" for each in _differences(hint, given))
        elif hint is not object:
            yield f"{where} needs a TypedDict for its arguments, or `object` if it reads none"
    for arg in command.args:
        if arg.check and not parsed_types(arg.parse) <= members(_parameter_type(arg.check, 1)):
            yield f"/{command.name}: the check of {arg.name} gets {_written(parsed_types(arg.parse))}"


def _differences(declared: Any, given: dict[str, Types]) -> Iterator[str]:
    given = given | {name: {kind} for name, kind in _FROM_THE_CORE.items()}
    for name, hint in get_type_hints(declared).items():
        if name not in given:
            yield f"declares {name}, which is no argument"
        elif Any in given[name]:
            yield f"declares {name}, whose parser has no return type"
        elif members(hint) not in (given[name], given[name] | {NoneType}):
            yield f"gets {name}: {_written(given[name])}"


def _takes_chat(function: Function) -> bool:
    return next(iter(inspect.signature(function).parameters)).endswith("chat")


def _parameter_type(function: Function, place: int) -> object:
    return [*inspect.signature(function, eval_str=True).parameters.values()][place].annotation


def _written(types: Types) -> str:
    return " | ".join(sorted(map(inspect.formatannotation, types)))
