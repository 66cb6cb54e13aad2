"""Reads a message as an answer to the open dialog, or as a change of the last request: "and for Lab B?"."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from bot.core.chat_state import Dialog
from bot.core.command import Arg, Command
from bot.core.meanings import Sort
from bot.core.messages import Role
from bot.core.understanding import Reading, Sense
from bot.understanding.guess import CANCEL, FLOOR, STAFF_FLOOR, Guess
from bot.understanding.intents import CORRECTION, NONE, QUESTION, Intent, Template, intents
from bot.understanding.message import Message
from bot.understanding.tags import GENERAL_TAGS, Span
from bot.understanding.values.readers import meaning_of
from bot.understanding.wording import frequent_words

LIKELY = 0.5
STUDENTS = "students"
LISTS_OF_STUDENTS = {STUDENTS: {}, "outstanding": {"state": "outstanding"}, "behind": {"behind": "yes"}}
"""For each command, the conditions with which /students lists the same people."""
_IN_EVERY_LIST = frozenset({"assignment", "section", "search"})


def command_before(dialog: Dialog | None) -> str:
    """The command that the tagger is told about. What follows a question for the tutor is a new one."""
    if dialog is None or (dialog.confirmed and dialog.command == "ask"):
        return ""
    return STUDENTS if dialog.confirmed and dialog.command in LISTS_OF_STUDENTS else dialog.command


async def correction_of(dialog: Dialog, message: Message, guess: Guess) -> Reading | None:
    """None if the message is something else."""
    if guess.intent.name == f"{CORRECTION}.command" and guess.is_sure:
        instead = "ask" if message.chat.role is Role.STUDENT else ""
        return Reading(Sense.WRONG_COMMAND, guess.probability, QUESTION, "", instead, {"to": "tutor"})
    command, intent = message.chat.registry.commands[dialog.command], _intent_of(dialog)
    asked = command.arg(dialog.asking)
    if intent is None or (asked and not any(map(str.isalpha, message.text))):
        return None  # the command itself reads "8+1" and "17/20"
    may_be_text = command.collects or (dialog.confirmed and not guess.is_staff)
    corrects = guess.intent.name == CORRECTION and guess.probability >= (
        FLOOR if may_be_text else STAFF_FLOOR
    )
    spans = message.tagged.spans(guess.request, f"/{command.name}")
    if not (corrects or (not dialog.confirmed and _answers(command, asked, message, guess, spans))):
        return None
    if dialog.confirmed and (narrowed := await _narrowed(dialog, message, guess, spans)):
        return narrowed
    spans = _for_question(command, asked, spans) if asked else spans
    known = {name: word for name, word in dialog.words.items() if name != dialog.asking}
    reading = await replace(message, known_words=known).with_values(
        Reading(Sense.ANSWER, 1.0, intent.name, command.page_title, command.name),
        guess,
        Template(command.name, {}),
        spans,
    )
    if reading.sense is Sense.UNCLEAR:
        return reading
    if spans:
        removed = dict.fromkeys(known.keys() - reading.words.keys(), "")
    else:  # "no, the other one"
        removed = {arg.name: "" for arg in command.args if arg.name in dialog.words and _names_something(arg)}
    words = {**reading.words, **removed}
    # A draft takes any answer for a part of the work.
    sense = Sense.WRONG_ITEM if corrects and command.collects and words != known else Sense.ANSWER
    answer = Reading(sense, 1.0, words=words, unused=reading.unused, more_rows=reading.more_rows)
    return answer if spans or (removed and not reading.unused) else None


def _intent_of(dialog: Dialog) -> Intent | None:
    """Returns the dialog's intent, or one that could have begun it. Only a card is of one that saves."""
    own = (
        each for each in intents().values() if each.templates and each.templates[0].command == dialog.command
    )

    def fit(intent: Intent) -> tuple[bool, ...]:
        has_its_words = intent.templates[0].fixed_words.items() <= dialog.words.items()
        return intent.name == dialog.intent, has_its_words, intent.saves != dialog.confirmed

    return max(own, key=fit, default=None)


def _answers(
    command: Command, asked: Arg | None, message: Message, guess: Guess, spans: Sequence[Span]
) -> bool:
    """Whether the message repeats the request with the missing value, or has hardly more than values."""
    args = [command.arg(span.arg) for span in spans]
    if not any(arg and not _is_text(arg) for arg in args) or (asked and _is_text(asked) and not asked.files):
        return False
    if guess.is_sure and guess.intent.templates and guess.intent.templates[0].command == command.name:
        return asked is not None and not command.collects
    values = [span for span, arg in zip(spans, args, strict=True) if arg and not _is_text(arg)]
    rest = [
        word.text
        for word in message.tagged.inputs.words
        if word.text.isalnum() and not any(span.start <= word.start < span.end for span in values)
    ]
    if guess.family not in {CORRECTION, NONE} and guess.probability >= LIKELY:
        return not rest and asked in args and guess.family != CANCEL
    return frequent_words().issuperset(rest)


def _for_question(command: Command, asked: Arg, spans: Sequence[Span]) -> list[Span]:
    """The tagger does not know what was asked. An only value of that sort answers it. A text stays whole."""
    if _is_text(asked):
        return [span for span in spans if span.arg != asked.name]
    names = {span.arg for span in spans} - GENERAL_TAGS
    other = command.arg(names.pop()) if len(names) == 1 else None
    if other is None or meaning_of(other) != meaning_of(asked):
        return list(spans)
    return [
        replace(span, tag=asked.name + span.tag.removeprefix(span.arg)) if span.arg == other.name else span
        for span in spans
    ]


async def _narrowed(dialog: Dialog, message: Message, guess: Guess, own: Sequence[Span]) -> Reading | None:
    """The same list by /students, if the message adds a condition that the dialog's command does not have."""
    conditions = LISTS_OF_STUDENTS.get(dialog.command)
    if not conditions:
        return None
    commands = message.chat.registry.commands
    spans = message.tagged.spans(guess.request, f"/{STUDENTS}")
    fits = all(commands[dialog.command].arg(span.arg) for span in spans if span.arg not in GENERAL_TAGS)
    surely_own = {span.arg for span in own if span.probability > FLOOR} - GENERAL_TAGS
    if fits or not all(map(commands[STUDENTS].arg, surely_own)):
        return None
    words = {name: word for name, word in dialog.words.items() if name in _IN_EVERY_LIST}
    lost = [f"{name}={word}" for name, word in dialog.words.items() if name not in {*words, "page"}]
    reading = await replace(message, known_words=words | conditions).reading(guess, STUDENTS, spans)
    return reading and replace(reading, probability=guess.probability, unused=(*reading.unused, *lost))


def _is_text(arg: Arg) -> bool:
    return meaning_of(arg).sort is Sort.TEXT


def _names_something(arg: Arg) -> bool:
    return meaning_of(arg).sort in {Sort.ITEM, Sort.PEOPLE}
