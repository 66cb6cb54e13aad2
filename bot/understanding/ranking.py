"""Chooses the command for a request. The tagger sees only words, so its likeliest intents are filled, and
weighed by what the course and the chat say about them. DESIGN.md explains the factors."""

from collections.abc import Sequence
from dataclasses import dataclass, replace

from bot.core.command import Command
from bot.core.declarations.meanings import Sort
from bot.core.declarations.understanding import Reading, Sense, Suitability
from bot.core.turn.dialog_steps import files_arg
from bot.understanding.guess import Guess
from bot.understanding.intents import NONE, QUESTION, Intent, family, intents
from bot.understanding.message import OFFERED_MIN, Message
from bot.understanding.values.implied import assignments_named_in
from bot.understanding.values.readers import meaning_of
from bot.understanding.wording import frequent_words, wording_of
from documents.language.words import split, words_of

CANDIDATES, CANDIDATE_MIN = 4, 0.01
SUPPORTED = 4.0
"""It lifts a probability of 0.5 to the floor."""
IGNORES_FILES = 0.001
NO_TALK = 0.001
"""Talk about something else has words of its own, so it is no rival to a read with its usual wording."""
FLAWED_READ, FLAWED_WRITE, IMPOSSIBLE = 0.1, 0.5, 0.001
"""A flawed write asks or shows a card, and another write in its place would be the worse mistake."""
CANNOT = "cannot"
_FIRST_PERSON = words_of("i im ive my ich mein meine meinen meiner")
_TARGETS = (Sort.ITEM, Sort.PEOPLE)


@dataclass(frozen=True, slots=True)
class Candidate:
    intent: Intent
    reading: Reading | None
    probability: float
    support: float = 1.0
    """Counts against the tutor and mere talk too."""
    fit: float = 1.0
    """Only orders the reads among themselves, and the writes."""
    is_own: bool = False
    """It shows a student their own record."""

    @property
    def weight(self) -> float:
        return self.probability * self.support

    @property
    def is_command(self) -> bool:
        return self.reading is not None and self.reading.sense is Sense.COMMAND and bool(self.reading.intent)


@dataclass(frozen=True, slots=True)
class Ranking:
    guess: Guess
    """The intents with their shares of all weights, the best first."""
    best: Candidate
    offers: Sequence[Reading]
    """The likely commands, with the best reading if it is one."""


async def ranking(message: Message, guess: Guess, claim: Reading | None, *, is_in_dialog: bool) -> Ranking:
    """A command's `claim` takes the place of the likeliest intent."""
    (name, probability), *rivals = guess.request.ranked
    if claim:
        first = Candidate(intents()[claim.intent], claim, claim.probability, SUPPORTED)
    else:
        first = await _candidate(message, guess, name, probability, is_in_dialog)
    # Nothing overtakes a sure reading that fits, so only its buttons are filled.
    least = OFFERED_MIN if guess.is_sure and first.fit == 1 else CANDIDATE_MIN
    rivals = [each for each in rivals if family(each[0]) != family(first.intent.name)]
    likely = [each for each in rivals[: CANDIDATES - 1] if each[1] >= least]
    candidates = [first, *[await _candidate(message, guess, *each, is_in_dialog) for each in likely]]
    if not claim and any(_is_usual_read(message, guess, each) for each in candidates):
        candidates[0] = replace(first, support=NO_TALK)
    candidates.sort(key=lambda each: -each.weight)
    total = 1 - probability - sum(dict(likely).values()) + sum(each.weight for each in candidates)
    best, weight = _best(message, candidates)
    others = [each for each in candidates if each is not best]
    weights = [(best.intent.name, weight), *((each.intent.name, each.weight) for each in others)]
    shares = [(name, weight / total) for name, weight in (*weights, *rivals[len(likely) :])]
    commands = (each for each in (best, *others) if each.is_command)
    offered = (each for each in commands if each.probability >= OFFERED_MIN or each.support > best.support)
    own = claim.others if claim and not first.is_command else ()
    return Ranking(
        guess.with_ranked(shares), best, [*own, *(each.reading for each in offered if each.reading)]
    )


def _best(message: Message, candidates: Sequence[Candidate]) -> tuple[Candidate, float]:
    """Returns the best, and the weight for starting it. A doubt about which part of a student's record is
    meant is no reason to ask the tutor, so those that fit add up."""
    first = candidates[0]
    if not first.is_command:
        return first, first.weight
    peers = [each for each in candidates if each.is_command and each.intent.saves == first.intent.saves]
    fitting = (each for each in peers if each is first or _explains_more(message, each, first))
    best = max(fitting, key=lambda each: each.weight * each.fit)
    own = (each for each in peers[1:] if first.is_own and each.is_own and each.fit == 1)
    return best, first.weight + sum(each.weight for each in own)


def _explains_more(message: Message, rival: Candidate, first: Candidate) -> bool:
    """A text takes any words, and a check can overlook unused ones. So neither is a sign of a better fit."""
    if rival.fit < 1 or rival.reading is None or first.reading is None:
        return False
    command, fixed = message.chat.registry.commands[rival.reading.command], rival.intent.templates[0].words
    said = {name: word for name, word in rival.reading.words.items() if name not in fixed}
    if any(arg.name in said and meaning_of(arg).sort is Sort.TEXT for arg in command.args):
        return False
    if first.reading.unused:
        return not set(said.values()).issubset(first.reading.words.values())
    return bool(said) or not rival.intent.saves


async def _candidate(
    message: Message, guess: Guess, name: str, probability: float, is_in_dialog: bool
) -> Candidate:
    intent = intents()[name]
    reading = None if family(name) == QUESTION else await message.reading(guess, name)
    candidate = Candidate(intent, reading, probability)
    if reading is None or not candidate.is_command:
        return candidate
    command = message.chat.registry.commands[reading.command]
    suitability = await message.source.suitability(command, reading.words)
    fit = (FLAWED_WRITE if intent.saves else FLAWED_READ) if _is_flawed(command, intent, reading) else 1.0
    is_own = command.shows_own_record and family(name) == command.name and not guess.is_staff
    fit = IMPOSSIBLE if suitability is Suitability.IMPOSSIBLE else fit
    candidate = replace(candidate, fit=fit, is_own=is_own)
    # Only files speak for one command against a likelier one.
    may_gain = name == guess.intent.name or guess.family in {QUESTION, NONE} or message.chat.incoming.files
    if is_in_dialog or guess.may_have_password or not may_gain:
        return candidate
    is_supported = suitability is Suitability.EXPECTED or _is_supported(message, guess, candidate, reading)
    return replace(candidate, support=SUPPORTED) if is_supported else candidate


def _is_supported(message: Message, guess: Guess, candidate: Candidate, reading: Reading) -> bool:
    """The floor protects questions on the subject. These are signs that the message is none."""
    intent, assignments = candidate.intent, message.course.assignments
    has_work = any(each.id in reading.words.values() for each in assignments)
    if message.chat.incoming.files:  # something new would take the name of an assignment for its title
        is_for_work = has_work or ("title" not in reading.words and assignments_named_in(message.source))
        return bool(is_for_work) and _takes_files(message, intent) and not _contradicts_files(message, guess)
    if guess.is_staff or guess.may_be_personal:
        return False
    words = {word.text for word in message.tagged.inputs.words if word.text.isalpha()}
    if candidate.is_own and (has_work or not _FIRST_PERSON.isdisjoint(words)):
        return True
    return bool(words) and words <= frequent_words() | {family(intent.name)}


def _is_usual_read(message: Message, guess: Guess, candidate: Candidate) -> bool:
    """Whether an example of this read has the message's words, apart from its values and the commonest. Only
    mere talk and an impossible wish give way to that."""
    is_wish, is_talk = guess.family == CANNOT, guess.family == NONE and not guess.is_staff
    if not (is_wish or is_talk) or not candidate.is_command or candidate.intent.saves:
        return False
    spans = message.tagged.spans(guess.request, candidate.intent.name)
    free = {word.text for word in split(message.source.free_text(spans)) if word.text.isalpha()}
    rare = free - frequent_words()
    is_specific = bool(rare) or (is_wish and bool(spans) and candidate.fit == 1)
    return is_specific and any(rare <= example for example in wording_of(candidate.intent.name))


def _is_flawed(command: Command, intent: Intent, reading: Reading) -> bool:
    """Whether it leaves words unused, lacks its item or its people, or is a read with a bad value."""
    words = reading.words
    needed = (arg for arg in command.args if arg.required and meaning_of(arg).sort in _TARGETS)
    if reading.unused or any(words.keys().isdisjoint((arg.name, *arg.replaced_by)) for arg in needed):
        return True
    return not intent.saves and any(
        words.get(arg.name) and not arg.takes(words[arg.name]) for arg in command.args
    )


def with_files(message: Message, guess: Guess) -> Guess:
    """Nobody sends a file to be shown a list. This factor needs no values, so it weighs all intents."""
    if _contradicts_files(message, guess):
        return guess
    weights = dict(guess.request.ranked)
    for name in weights:
        if family(name) != NONE and not _takes_files(message, intents()[name]):
            weights[name] *= IGNORES_FILES
    total = sum(weights.values())
    ranked = sorted(weights.items(), key=lambda each: -each[1])
    return guess.with_ranked([(name, weight / total) for name, weight in ranked])


def _contradicts_files(message: Message, guess: Guess) -> bool:
    """Whether a student's caption names other work than their files do."""
    named = [] if guess.is_staff else message.assignments_named(guess, "submit")
    files = replace(message.source, text=" ".join(file.name for file in message.chat.incoming.files))
    return any(ids and not assignments_named_in(files).issubset(ids) for ids in named)


def _takes_files(message: Message, intent: Intent) -> bool:
    commands = message.chat.registry.commands
    return bool(intent.templates and files_arg(commands[message.template_of(intent).command]))


async def claim_of(message: Message, guess: Guess) -> Reading | None:
    """The reading of a command that knows better than the tagger, from the state of the course."""
    for command in message.chat.registry.for_roles(message.chat.roles):
        if command.sentence_claim and (reading := await command.sentence_claim(message, guess)):
            return reading
    return None
