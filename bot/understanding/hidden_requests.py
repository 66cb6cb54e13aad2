"""Finds a request within that for a new assignment: "create Lab 2, in random teams of 3, due Friday".

The tagger takes such a clause for a part of the request around it, whose command cannot use its words. So
if words are left unused, the clauses are read once more, each alone.
"""

import re
from collections.abc import Awaitable, Callable, Mapping
from dataclasses import replace

from bot.core.command import Command
from bot.core.declarations.understanding import CREATED_BY, Reading, Sense
from bot.core.i18n import _
from bot.core.phrases import capitalize
from bot.understanding.chains import ASSIGNMENT, created_by, creates_assignment, needs_assignment
from bot.understanding.guess import Guess
from bot.understanding.intents import intents
from bot.understanding.message import OFFERED_MIN

SURE_MIN = 0.9
CLAUSES_READ_MAX = 3
_CLAUSE = re.compile(
    r"(?:[,;] (?:and |und |with |mit )?| (?:and|und|with|mit) )(?P<words>(?:(?! (?:and|und) )[^,;\n])+)"
)

Read = Callable[[str], Awaitable[Reading | None]]


async def with_hidden_request(
    reading: Reading, line: str, read: Read, commands: Mapping[str, Command]
) -> Reading:
    """The clause becomes the second request, if the first then leaves fewer words unused."""
    if not (_saves(reading) and reading.unused):
        return reading
    clauses = [each for each in _CLAUSE.finditer(line) if " " in each["words"]]
    clauses.sort(key=lambda clause: not any(words in clause[0] for words in reading.unused))
    for clause in clauses[:CLAUSES_READ_MAX]:
        hidden = await read(clause["words"])
        if not (hidden and _saves(hidden) and _adds_to_assignment(hidden, commands[hidden.command])):
            continue
        if hidden.words.items() <= reading.words.items():
            continue  # the first request has these values already
        first = await read(line[: clause.start()] + line[clause.end() :])
        is_better = first and _saves(first) and len(first.unused) < len(reading.unused)
        if first and is_better and (assignment := created_by(first, commands)):
            words = {**hidden.words, ASSIGNMENT: assignment}
            return replace(first, rest=replace(hidden, words=words, part=clause["words"], rest=first.rest))
    return reading


def after_new_assignment(reading: Reading, line: str) -> Reading:
    """In a course without assignments, a policy for one waits until the user has created it."""
    if not (_saves(reading) and (name := intents()[reading.intent].first)):
        return reading
    intent, title = intents()[name], capitalize(reading.words.get(ASSIGNMENT, ""))
    command = intent.templates[0].command
    rest = replace(reading, words={**reading.words, ASSIGNMENT: CREATED_BY + command}, part=line, others=())
    words = {"title": title} if title else {}
    return Reading(Sense.COMMAND, reading.probability, name, _(intent.label), command, words, rest=rest)


def may_create_assignment(whole: Guess, commands: Mapping[str, Command]) -> bool:
    likely = (intents()[name] for name, share in whole.request.ranked if share >= OFFERED_MIN)
    return any(creates_assignment(commands[each.command]) for intent in likely for each in intent.templates)


def _saves(reading: Reading) -> bool:
    return reading.sense is Sense.COMMAND and bool(reading.intent) and intents()[reading.intent].saves


def _adds_to_assignment(reading: Reading, command: Command) -> bool:
    """Whether it surely is one whole request, which lacks only its assignment."""
    is_whole = bool(reading.words) and not (reading.unused or reading.rest or reading.more_rows)
    lacks_assignment = needs_assignment(command) and ASSIGNMENT not in reading.words
    creates = creates_assignment(command)
    return is_whole and lacks_assignment and not creates and reading.probability >= SURE_MIN
