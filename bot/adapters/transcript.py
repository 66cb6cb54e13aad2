r"""Transcripts: conversations in a text format, which any adapter can play. This module has no I/O.

    # a comment
    @ada > /login ada            a message from ada; without a name, from the previous speaker
    @ada/class > /assignments    the same in the group "class", where the replies are for the last speaker
    > :file essay.md caption     a file, with a path relative to the transcript
    > :file a.md :file b.md      two files in one message
    > :press 2                   presses the second button of the last reply; also `:press Confirm`
    > :reply Because.            replies to the last message; `:reply "Q3" Because.` to one with Q3
    < Send files…                the next reply; … matches any text, including line breaks
    < Code {C=\w+}…              stores the match of a regular expression as C
    < Saved… => {S=S\d+}         the part after => is searched in the data of the buttons, which has the ids
    > /grade {S} 18              inserts S
    << A question was answered   a later reply or notification contains this
    <! Only instructors…         `<` or `<<` for a rule, such as a refusal: no recording changes it
    ! kill leader                an action of the test environment

A reply is compared as its text, `[Label]` for each button and `(name)` for each file, with single spaces. `<`
skips notifications.
"""

import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field

from bot.core.messages import NOTIFICATION_MARK

_LINE = re.compile(r"(?:@([\w./-]+)\s+)?(<<?!?|>)(?:\s+(.*))?")
_VARIABLE = re.compile(r"\{([A-Za-z_]\w*)(=?)")
_QUOTED = re.compile(r'"([^"]+)"\s*')
_FILE = re.compile(r':file\s+(?:"([^"]+)"|(\S+))(?:\s+|$)')
_VARIABLE_USE = re.compile(r"\{([A-Za-z_]\w*)\}")


class TranscriptError(ValueError):
    """The transcript is invalid; the message names file and line."""


@dataclass(frozen=True, slots=True)
class Line:
    text: str


@dataclass(frozen=True, slots=True)
class SendFiles:
    """The user sends these files in one message."""

    paths: tuple[str, ...]
    caption: str = ""


@dataclass(frozen=True, slots=True)
class Press:
    button: str
    """A label, or a number from 1."""

    def chosen(self, labels: Iterable[str]) -> int | None:
        """The index of the button in `labels`; None if there is none."""
        shown = list(labels)
        if self.button in shown:
            return shown.index(self.button)
        return self.number_chosen(len(shown))

    def number_chosen(self, count: int) -> int | None:
        """The index of one of `count` buttons, if this is a number."""
        if re.fullmatch(r"[0-9]{1,9}", self.button) and 1 <= int(self.button) <= count:
            return int(self.button) - 1
        return None


@dataclass(frozen=True, slots=True)
class ReplyTo:
    """A reply to the latest message that contains `words`, which may be empty."""

    words: str
    content: Line | SendFiles

    def meant(self, texts: Iterable[str]) -> int | None:
        """The index of the message in `texts`, whose last one is the latest; None if there is none."""
        shown = list(texts)
        return next((at for at in reversed(range(len(shown))) if self.words in shown[at]), None)


Action = Line | SendFiles | Press | ReplyTo


@dataclass(frozen=True, slots=True)
class Step:
    place: str
    """As "name:line"."""
    speaker: str
    text: str


@dataclass(frozen=True, slots=True)
class Say(Step):
    """`text` may contain variables."""


@dataclass(frozen=True, slots=True)
class Expect(Step):
    """`text` is the pattern; `later` for `<<`; `fixed` if `!` follows the arrow."""

    later: bool
    fixed: bool = False


@dataclass(frozen=True, slots=True)
class Do(Step):
    """`text` is the action."""


def parse(name: str, content: str) -> list[Step]:
    """Raises TranscriptError."""
    steps: list[Step] = []
    speaker = ""
    for number, raw in enumerate(content.splitlines(), start=1):
        line, place = raw.strip(), f"{name}:{number}"
        if not line or line.startswith("#"):
            continue
        if line.startswith("!"):
            steps.append(Do(place, speaker, line[1:].strip()))
            continue
        match = _LINE.fullmatch(line)
        if match is None:
            raise TranscriptError(f"{place}: expected > or < or << or # or !, not: {line}")
        speaker = match[1] or speaker
        text = match[3] or ""
        if match[2] == ">":
            steps.append(Say(place, speaker, text))
        else:
            steps.append(Expect(place, speaker, text, later="<<" in match[2], fixed="!" in match[2]))
    return steps


def parse_action(line: str) -> Action:
    """Parse `:file PATH caption`, `:press N`, `:reply words`, or a plain line."""
    word, _, rest = line.partition(" ")
    rest = rest.strip()
    if word == ":press" and rest:
        return Press(rest)
    if word == ":reply" and rest:
        quoted = _QUOTED.match(rest)
        if quoted is not None and rest[quoted.end() :]:
            return ReplyTo(quoted[1], _content(rest[quoted.end() :]))
        return ReplyTo("", _content(rest))
    return _content(line)


def _content(line: str) -> Line | SendFiles:
    paths: list[str] = []
    rest = line
    while (file := _FILE.match(rest)) is not None:
        paths.append(file[1] or file[2])
        rest = rest[file.end() :]
    return SendFiles(tuple(paths), rest.strip()) if paths else Line(line)


def shown(text: str, labels: Iterable[str] = (), files: Iterable[str] = ()) -> str:
    """The form of a reply that expectations are compared with."""
    parts = (text, *(f"[{label}]" for label in labels), *(f"({name})" for name in files))
    return " ".join(" ".join(parts).split())


@dataclass(slots=True)
class Memory:
    """The unread replies and the variables while a transcript is played."""

    variables: dict[str, str] = field(default_factory=dict)
    _unread: dict[str, list[tuple[str, str]]] = field(default_factory=dict)
    """The replies, and the data of their buttons."""

    def receive(self, speaker: str, reply: str, data: Iterable[str] = ()) -> None:
        """`reply` is formatted by `shown`. `data` is that of its buttons."""
        self._unread.setdefault(speaker, []).append((reply, " ".join(data)))

    def say(self, step: Say) -> tuple[Action, str]:
        """The message, and its line with variables replaced. Discards the speaker's unread replies, except
        notifications."""
        kept = [each for each in self._unread.get(step.speaker, ()) if _is_notification(each[0])]
        self._unread[step.speaker] = kept
        line = _VARIABLE_USE.sub(lambda use: self.variables.get(use[1], use[0]), step.text)
        return parse_action(line), line

    def met(self, step: Expect) -> bool | None:
        """Whether a reply matches; None if it may still arrive.

        A match removes the reply and stores its variables. Raises TranscriptError for an invalid pattern.
        """
        unread = self._unread.setdefault(step.speaker, [])
        in_text, _arrow, in_data = step.text.partition(" => ")
        pattern, data_pattern = (_pattern(step, each, self.variables) for each in (in_text, in_data))
        for at, (reply, data) in enumerate(unread):
            if not step.later and _is_notification(reply):
                continue
            match = pattern.search(reply) if step.later else pattern.fullmatch(reply)
            if match is not None and (ids := data_pattern.search(data)) is not None:
                del unread[at]
                self.variables.update(match.groupdict() | ids.groupdict())
                return True
            if not step.later:
                return False
        return None

    def unread(self, speaker: str) -> tuple[str, ...]:
        return tuple(reply for reply, _data in self._unread.get(speaker, ()))


def _is_notification(reply: str) -> bool:
    return reply.startswith(NOTIFICATION_MARK)


def _pattern(step: Expect, expected: str, variables: Mapping[str, str]) -> re.Pattern[str]:
    """Raises TranscriptError."""
    text = " ".join(expected.split())
    pattern, at = "", 0
    while at < len(text):
        variable = _VARIABLE.match(text, at)
        if text[at] == "…":
            pattern += ".*?"
            at += 1
        elif variable is not None and variable[2]:
            end = _closing_brace(step, text, variable.end())
            pattern += f"(?P<{variable[1]}>{text[variable.end() : end]})"
            at = end + 1
        elif variable is not None and text[variable.end() : variable.end() + 1] == "}":
            name = variable[1]
            if name not in variables:
                raise TranscriptError(f"{step.place}: nothing was captured as {name}")
            pattern += re.escape(variables[name])
            at = variable.end() + 1
        else:
            pattern += re.escape(text[at])
            at += 1
    # … also matches nothing, including the space next to it.
    pattern = pattern.replace(r"\ .*?", r"\ ?.*?")
    try:
        return re.compile(pattern, re.DOTALL)
    except re.error as error:
        raise TranscriptError(f"{step.place}: {error} in {step.text}") from None


def _closing_brace(step: Expect, text: str, at: int) -> int:
    depth = 1
    for end in range(at, len(text)):
        depth += (text[end] == "{") - (text[end] == "}")
        if depth == 0:
            return end
    raise TranscriptError(f"{step.place}: a {{ is never closed")
