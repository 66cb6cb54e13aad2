"""Reads the requests of a message in turn. A later one can refer to the one before: "… and remind them"."""

import re
from collections.abc import Mapping, Sequence
from dataclasses import replace

from bot.core.command import Command
from bot.core.declarations.understanding import CREATED_BY, Addressee, Reading, Recent, Sense
from bot.understanding.corrections import LISTS_OF_STUDENTS
from bot.understanding.guess import Guess
from bot.understanding.intents import QUESTION, Intent, intents
from bot.understanding.message import OFFERED_MIN, Message
from bot.understanding.pronouns import untagged_pronoun
from bot.understanding.reported_speech import only_says_to_tell, says_to_tell
from bot.understanding.tags import EXCEPT, OLD, Span

ASSIGNMENT, MESSAGE = "assignment", "message"
_ID = re.compile(r"[A-Z]\d+")


async def chained(message: Message, parts: Sequence[Guess], whole: Guess) -> Reading | None:
    """Links the readings by `rest`. If one is refused, none is begun."""
    readings: list[Reading] = []
    unread: list[str] = []
    spans: list[Span] = []
    for part in parts:
        if part.starts_command:
            follows_list = bool(readings) and readings[-1].command in LISTS_OF_STUDENTS
            intent = _for_those_listed(message, part) if follows_list else part.intent
            created = created_by(readings[0], message.chat.registry.commands) if readings else ""
            command = message.chat.registry.commands[intent.templates[0].command]
            own = message.tagged.spans(part.request, intent.name)
            if readings:
                own += untagged_pronoun(command, message.tagged.inputs.words, part.request, own)
            spans = _spans_after(readings[-1], spans, command, own) if readings else own
            # The other parts of a student's message may be the reason for this one.
            is_letter = not part.is_staff and intent.templates[0].passes_message_on
            reading = await message.reading(whole if is_letter else part, intent.name, spans)
            if reading and reading.command and created and _names_no_other(command, reading, own):
                reading = _about(reading, created)
        else:
            reading = await message.reading(part, QUESTION) if part.family == QUESTION else None
        if reading is None:
            unread += [] if part.intent.reply else [message.words_of(part)]
        elif reading.sense is Sense.UNCLEAR:
            others = [message.words_of(each) for each in parts if each is not part and not each.intent.reply]
            return _leaving_out(reading, others)
        elif readings and (both := _as_one_change(message, readings[-1], reading)):
            readings[-1] = replace(both, part=f"{both.part} {message.words_of(part)}")
        elif not any((each.command, each.words) == (reading.command, reading.words) for each in readings):
            only_notifies = (
                says_to_tell(message.words_of(part))
                and bool(readings)
                and _only_notifies(message, readings[-1], reading)
            )
            reading = replace(reading, only_notifies=only_notifies)
            readings.append(replace(reading, probability=part.probability, part=message.words_of(part)))
            message = replace(message, recent=_recent_after(message, reading))
        else:
            unread += reading.unused
    chain = None
    # Only a button sends a part of a message to the tutor.
    readings.sort(key=lambda each: each.sense is Sense.QUESTION)
    for reading in reversed(readings):
        chain = replace(reading, rest=chain)
    if any(message.chat.registry.commands[each.command].takes_secret for each in readings):
        return chain  # words beside a password may be one
    return chain and replace(chain, unused=(*chain.unused, *unread))


def _leaving_out(refusal: Reading, other_parts: Sequence[str]) -> Reading:
    """The buttons of a refusal go on with that request alone, so their cards name the other parts."""
    offers = [replace(each, unused=(*each.unused, *other_parts)) for each in refusal.others]
    return replace(refusal, others=offers)


def needs_assignment(command: Command) -> bool:
    return any(arg.name == ASSIGNMENT and arg.required for arg in command.args)


def creates_assignment(command: Command) -> bool:
    return {"title", "due"} <= {arg.name for arg in command.args if arg.required}


def created_by(reading: Reading, commands: Mapping[str, Command]) -> str:
    """The word for the only assignment that the request creates; empty if there is none."""
    creates = not reading.more_rows and creates_assignment(commands[reading.command])
    return CREATED_BY + reading.command if creates else ""


def _names_no_other(command: Command, reading: Reading, own: Sequence[Span]) -> bool:
    said = {span.fixed for span in own if span.arg == ASSIGNMENT}
    return needs_assignment(command) and (said == {"that"} if said else ASSIGNMENT not in reading.words)


def _about(reading: Reading, assignment: str) -> Reading:
    first, *others = ({**row, ASSIGNMENT: assignment} for row in reading.rows)
    return replace(reading, words=first, more_rows=tuple(others))


def _only_notifies(message: Message, first: Reading, second: Reading) -> bool:
    """Whether the second request has no text of its own, and is for people whom the first concerns."""
    readers = message.chat.registry.commands[second.command].writes_to
    has_text = second.suggested or second.words.keys() - {"students", "section"}
    if Addressee.STUDENTS not in readers or has_text or not all(map(only_says_to_tell, second.unused)):
        return False
    args = (arg for arg in message.chat.registry.commands[first.command].args if arg.name in first.words)
    if not any(arg.people or arg.name == "section" for arg in args):
        return True
    concerned, told = (_recent_after(message, each).people for each in (first, second))
    is_pronoun = Addressee.STUDENT in readers and not second.words
    return is_pronoun or set() < set(told) <= set(concerned)


def _as_one_change(message: Message, first: Reading, second: Reading) -> Reading | None:
    """Different settings of one assignment share a card, so that "the same for Lab B" has them all."""
    is_change = first.command == second.command and message.chat.registry.commands[first.command].present
    if not is_change or first.more_rows or second.more_rows:
        return None
    shared = first.words.keys() & second.words.keys()
    if shared != {ASSIGNMENT} or first.words[ASSIGNMENT] != second.words[ASSIGNMENT]:
        return None
    words = {**first.words, **second.words}
    if any(
        arg.replaced_by and arg.name in words for arg in message.chat.registry.commands[first.command].args
    ):
        return None  # one of them still has to ask for its value
    differences = {**first.differences, **second.differences}
    return replace(first, words=words, unused=first.unused + second.unused, differences=differences)


def _for_those_listed(message: Message, part: Guess) -> Intent:
    """After "who is missing?", an announcement would reach the whole class instead of "them"."""
    if part.family == "announce" and part.probability_of(MESSAGE) >= OFFERED_MIN:
        spans = message.tagged.spans(part.request, MESSAGE)
        if any(span.fixed == "that" for span in spans):
            return intents()[MESSAGE]
    return part.intent


def _recent_after(message: Message, reading: Reading) -> Recent:
    values = (value for row in (reading.words, *reading.more_rows) for value in row.values())
    usernames = {user.username for user in message.course.users}
    lists = (value.replace(",", " ").split() for value in values)
    # A text is no list of names.
    names = dict.fromkeys(
        word
        for words in lists
        if all(word in usernames or _ID.fullmatch(word) for word in words)
        for word in words
    )
    people = tuple(name for name in names if name in usernames)
    return Recent(people, tuple(filter(_ID.fullmatch, names)), reading)


def _spans_after(
    before: Reading, earlier: Sequence[Span], command: Command, own: Sequence[Span]
) -> list[Span]:
    """The list of the request before has not been made yet, so its conditions take the place of "them"."""
    spans = list(own)
    people = {f"{arg.name}{ending}=that" for arg in command.args if arg.people for ending in ("", ".names")}
    them = next((span for span in spans if span.tag in people), None)
    if them and before.command in LISTS_OF_STUDENTS:
        spans.remove(them)
        for name, word in LISTS_OF_STUDENTS[before.command].items():
            spans.append(replace(them, tag=f"{them.arg}.{name}={word}"))
        for span in earlier:
            spans.append(span if span.arg in {EXCEPT, OLD} else replace(span, tag=f"{them.arg}.{span.tag}"))
    if needs_assignment(command) and all(span.arg != ASSIGNMENT for span in spans):
        spans += (replace(span, tag=ASSIGNMENT) for span in earlier if span.tag.endswith(ASSIGNMENT))
    return spans
