"""What the model makes of a text, and whether that is sure enough to start a command."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import dataclass, replace
from itertools import islice

from bot.core.i18n import _
from bot.understanding.address import end_of_address
from bot.understanding.intents import NONE, QUESTION, Intent, family, intents
from bot.understanding.mentions import Kind
from bot.understanding.model import Model
from bot.understanding.sentence import Sentence
from protos.shared.words import split

FLOOR = 0.77
"""A less likely command is only offered. `python -m tests.understanding.floor` calibrates it."""
LOOK_UP_FLOOR = 0.5
"""The floor for a command of the staff that only reads. `FLOOR` protects the questions of students."""
RESPELLINGS_MAX = 8
FOR_INSTRUCTORS = "ask_instructor"
_NO_LOOK_UPS = frozenset({QUESTION, "cancel", "login", "draftquiz"})
"""These save nothing, but they begin or end something."""
_FOUND_BY_PERSON = frozenset({"student", "person", "submission", "work_of"})
_TO_PEOPLE = frozenset({FOR_INSTRUCTORS, "announce"})


@dataclass(frozen=True, slots=True)
class Guess:
    sentence: Sentence
    ranked: Sequence[tuple[str, float]]
    """The best intent of each family, such as "gradebook.export", with the probability of the whole family.
    The most likely first."""

    @property
    def intent(self) -> str:
        return self.ranked[0][0]

    @property
    def probability(self) -> float:
        return self.ranked[0][1]

    @property
    def is_request(self) -> bool:
        """Whether it is surely something else than a question for the tutor."""
        if family(self.intent) in _TO_PEOPLE and end_of_address(self.sentence):
            return True  # "tell the professor:" is no guess, whatever follows
        return family(self.intent) not in {QUESTION, NONE} and self.probability >= FLOOR

    @property
    def is_likely_look_up(self) -> bool:
        """Whether it probably asks for a command that only reads, and nothing else is half as likely."""
        rival = max((share for _name, share in self.ranked[1:]), default=0.0)
        return _only_reads(intents()[self.intent]) and self.probability >= max(LOOK_UP_FLOOR, 2 * rival)

    @property
    def expects_person(self) -> bool:
        """Also true for a request that saves or has an exception: it must not overlook a name."""
        likely = [intents()[name] for name, share in self.ranked if 2 * share > self.probability]
        takes_one = any(
            template.value_names & _FOUND_BY_PERSON for each in likely for template in each.templates
        )
        return takes_one or bool(self.sentence.exclusions) or (self.is_request and likely[0].saves)

    def probability_of(self, name: str) -> float:
        return next((share for each, share in self.ranked if family(each) == name), 0.0)


def guess(model: Model, sentence: Sentence, allowed: Collection[str]) -> Guess:
    ranked = model.ranked(sentence, allowed)
    if _is_label(sentence, ranked[0][0]):
        return Guess(sentence, [(ranked[0][0], 1.0)])
    families: dict[str, tuple[str, float]] = {}
    for name, probability in ranked:
        best, share = families.get(family(name), (name, 0.0))
        families[family(name)] = best, share + probability
    return Guess(sentence, sorted(families.values(), key=lambda each: -each[1]))


def respelled(model: Model, first: Guess, allowed: Collection[str]) -> Guess:
    """The surest request that correcting one more typo makes of an unclear message, or else `first`."""
    if first.is_request or first.probability_of(QUESTION) >= FLOOR:
        return first
    tokens = first.sentence.tokens
    sentences = (
        replace(first.sentence, tokens=[*tokens[:at], replace(token, text=word), *tokens[at + 1 :]])
        for at, token in enumerate(tokens)
        for word in model.vocabulary.respellings(token.text)
    )
    guesses = (guess(model, each, allowed) for each in islice(sentences, RESPELLINGS_MAX))
    requests = (each for each in guesses if each.is_request or each.is_likely_look_up)
    commands = (
        each
        for each in requests
        if intents()[each.intent].templates and family(each.intent) not in _NO_LOOK_UPS
    )
    return max(commands, key=lambda each: each.probability, default=first)


def about_person(guessed: Guess) -> Guess:
    """If the model wavers between two look-ups, the one that can use the named student gets both shares."""
    names_person = any(each.text == Kind.PERSON.value for each in guessed.sentence.tokens)
    best = [intents()[name] for name, share in guessed.ranked[:2] if 2 * share > guessed.probability]
    look_ups = [each for each in best if _only_reads(each)]
    fitting = [each.name for each in look_ups if "student" in each.templates[0].value_names]
    if not (names_person and len(look_ups) == 2 and len(fitting) == 1):
        return guessed
    return replace(
        guessed, ranked=[(fitting[0], guessed.probability + guessed.ranked[1][1]), *guessed.ranked[2:]]
    )


def _only_reads(intent: Intent) -> bool:
    return bool(intent.templates) and not intent.saves and family(intent.name) not in _NO_LOOK_UPS


def _is_label(sentence: Sentence, intent: str) -> bool:
    """Whether the message repeats the intent's button, such as "What is due". Who writes the bot's own words
    means what the bot means by them, even if questions on a subject begin alike."""
    typed = [word.text for word in sentence.words if word.text.isalnum()]
    label = intents()[intent].label
    return len(typed) > 1 and bool(label) and typed == [word.text for word in split(_(label))]
