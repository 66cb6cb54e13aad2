"""Finds words such as `tries=3` that look like an option and would become text, and asks about them.

Students write `x=5` in questions and solutions, so they are asked only about names that resemble an option
of the command. Instructors and administrators write for the class: they are also asked about any name in
the command's line, or at the end of their text. Nobody is asked about code in backticks, a formula
between dollar signs, or a text in quotes.
"""

import re
from collections.abc import Iterator, Sequence
from dataclasses import replace
from difflib import get_close_matches

from bot.core.chat_state import Dialog
from bot.core.command import Command
from bot.core.declarations.arg_kinds import TextArg
from bot.core.declarations.args import Arg
from bot.core.declarations.listeners import AnswerListener
from bot.core.drafts.draft_versions import with_version
from bot.core.i18n import _
from bot.core.messages import Button, Reply, Role
from bot.core.parsing import parser
from bot.core.parsing.formulas import is_formula
from bot.core.phrases import shorten
from bot.core.richtext import lines
from bot.core.turn import dialog_steps as steps
from documents.formulas import FORMULA

KEEP, LEAVE_OUT = "keep", "omit"
"""The answers, in the data of their buttons."""
SIMILARITY_MIN = 0.8
PREFIX_CHARACTERS_MIN = 4
"""`latepenalty` resembles `late`, but `minimize` does not resemble `min`."""

_WRITE_FOR_THE_CLASS = frozenset({Role.INSTRUCTOR, Role.ASSISTANT, Role.ADMINISTRATOR})
_CODE = re.compile(r"(?<!`)(`++)[^`].*?\1", re.DOTALL)
# A value without quotes can go on with a time, as in `at=mon 9:00`.
_OPTION = re.compile(
    r"""(?<!\S)-{0,2}(?P<name>[^\W\d_][\w-]{1,31})=
    (?:["“„][^"“”\n]*["“”](?!\S) | [^\s=]\S*(?:[ ](?:at[ ])?\d\d?(?::\d\d|[ ]?[ap]m)(?!\S))?)""",
    re.VERBOSE,
)
_PUNCTUATION = ".,;:!?"


def find(
    command: Command, dialog: Dialog, given: Sequence[Arg], typed: str, roles: frozenset[Role]
) -> tuple[str, ...]:
    """The doubtful words in the arguments that were `given` with the message `typed`."""
    is_plain_answer = isinstance(command.listener, AnswerListener) and not typed.lstrip().startswith("/")
    if command.aside or is_plain_answer:
        return ()
    command = _as_called(command, dialog)
    for_class = not roles.isdisjoint(_WRITE_FOR_THE_CLASS)
    # An answer to a question for a text has no places for options.
    any_name = for_class and parser.parse_call(typed.lstrip()) is not None
    names = {arg.name for arg in command.args if arg.named}
    found = []
    for arg in given:
        text = dialog.words.get(arg.name, "")
        if re.search(f'["“„]{re.escape(text)}["“”]', typed):
            continue
        options = list(_options(text))
        outer = _at_the_ends(text, [each for each in options if each[0][-1] not in _PUNCTUATION])
        unknown = [each for each in outer if each["name"] not in names]
        for option in options:
            if option[0] not in typed or not isinstance(arg.parse(text), str):
                continue
            if any_name and unknown and option in outer and option not in unknown:
                continue  # it is an option again when its unknown neighbour is left out
            if _resembles_option(option["name"], command):
                is_doubtful = for_class or option in outer
            elif isinstance(arg, TextArg) and arg.has_formulas and is_formula(option[0].rstrip(_PUNCTUATION)):
                is_doubtful = False
            else:
                is_doubtful = any_name and (option in outer or "\n" not in text[: option.start()])
            if is_doubtful:
                found.append(option[0])
    return tuple(dict.fromkeys(found))


def question(command: Command, dialog: Dialog) -> Reply:
    names = ", ".join(f"{arg.name}=" for arg in _as_called(command, dialog).args_for_people if arg.named)
    called = f"/{command.name}"
    text = lines(
        _(
            "Did you mean an option? “{words}” would become part of your text.",
            words=shorten(" ".join(dialog.doubtful)),
        ),
        _(
            "The options of {command} are {options}. They go in the line of the command, before or after the "
            "text.",
            command=called,
            options=names,
        )
        if names
        else _("{command} has no such option. Example: {example}", command=called, example=command.example),
    )
    tag = steps.tag(dialog)
    buttons = [
        Button(_("Keep as text"), f"pick:{tag}:{KEEP}"),
        with_version(Button(_("Cancel"), f"cancel:{tag}"), dialog),
    ]
    if _text_with_all(command, dialog) is not None:
        buttons.insert(1, Button(_("Leave it out"), f"pick:{tag}:{LEAVE_OUT}"))
    return Reply(text, (tuple(buttons),))


def left_out(command: Command, dialog: Dialog) -> tuple[Dialog, dict[str, str]]:
    """The dialog without its text, and the words that replace it: the text without the doubtful words, and
    the options that these had separated from its ends. Raises BadLine."""
    arg = _text_with_all(command, dialog)
    if arg is None:
        return dialog, {}
    text = dialog.words[arg.name]
    free = [each for each in _as_called(command, dialog).args if each.named and each.name not in dialog.words]
    for option in reversed(list(_options(text))):
        if option[0] in dialog.doubtful:
            before, after = text[: option.start()], text[option.end() :]
            text = before + after.lstrip(" ") if after.startswith(" ") else before.rstrip(" ") + after
    words = parser.parse_arguments(text.strip(), [arg, *free]).words
    return replace(steps.without(dialog, arg), doubtful=()), words


def _as_called(command: Command, dialog: Dialog) -> Command:
    """Without the options that the given arguments rule out (Arg.replaced_by)."""
    are_text = {name for arg in command.args if arg.name in dialog.words for name in arg.replaced_by}
    return replace(
        command, args=tuple(arg for arg in command.args if not (arg.named and arg.name in are_text))
    )


def _text_with_all(command: Command, dialog: Dialog) -> Arg | None:
    """The text argument that contains all doubtful words. None if a doubtful word took the place of another
    argument, such as a title: all that follows it is in the wrong place then."""
    arg = next((arg for arg in command.args if arg.rest), None)
    text = dialog.words.get(arg.name, "") if arg is not None else ""
    return arg if all(word in text for word in dialog.doubtful) else None


def _options(text: str) -> Iterator[re.Match[str]]:
    literal = [found.span() for pattern in (_CODE, FORMULA) for found in pattern.finditer(text)]
    for option in _OPTION.finditer(text):
        if not any(start <= option.start() < end for start, end in literal):
            yield option


def _at_the_ends(text: str, options: Sequence[re.Match[str]]) -> list[re.Match[str]]:
    """The options in a row at the start of the text, at its end, or at the end of its first line."""
    found, edge = [], 0
    for option in options:
        if text[edge : option.start()].strip():
            break
        found.append(option)
        edge = option.end()
    for edge in (len(text), len(text.partition("\n")[0])):
        start = edge
        for option in reversed([each for each in options if each.end() <= edge]):
            if text[option.end() : start].strip():
                break
            found.append(option)
            start = option.start()
    return found


def _resembles_option(name: str, command: Command) -> bool:
    typed = re.sub(r"[-_]", "", name.casefold())
    optional = (arg for arg in command.args if arg.named or not (arg.required or arg.takes_content))
    names = [arg.name for arg in optional]
    begins_alike = any(len(each) >= PREFIX_CHARACTERS_MIN and typed.startswith(each) for each in names)
    return begins_alike or bool(get_close_matches(typed, names, n=1, cutoff=SIMILARITY_MIN))
