"""Makes training messages from the examples, as different people would type them in different courses."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cache
from random import Random

from bot.core.messages import Role
from bot.understanding.course_words import CourseWords, NameKind
from bot.understanding.examples.courses import MadeUpCourse
from bot.understanding.examples.expansion import PLACEHOLDER, Expansion, Piece
from bot.understanding.examples.slots import commands, slots_of_placeholders
from bot.understanding.intents import CORRECTION, NONE, QUESTION, Intent, family
from bot.understanding.tagger.inputs import Situation
from bot.understanding.tags import OLD, Span
from protos.shared.languages import GERMAN, language_of

COURSES = 300
FOLLOWS = "> "
SIZE_EXPONENT = 0.75
"""An intent with 16 times as many examples gets 8 times as many messages."""
_GERMAN_SIGN = re.compile(
    r"[äöüß]|\b(?:aufgabe|dozent|bis|und|der|das|auf|bei|von|ist|nicht|nein|ich|zeig|punkte|bitte|wer|wie|mit)\b",
    re.IGNORECASE,
)
_LONG_WORD = re.compile(r"[^\W\d_]{4,}")
_SMALL_WORD = re.compile(r"\b(?:the|an?|is|are) ")
_OFTEN_CORRECTED = frozenset({"assignment", "student", "section", "due", "at"})


@dataclass(frozen=True, slots=True)
class Part:
    """One request of a message."""

    intent: str
    pieces: Sequence[Piece]
    corrects: str = ""
    """The command of a correction."""

    @property
    def tags_key(self) -> str:
        return f"/{self.corrects}" if self.corrects else self.intent


@dataclass(frozen=True, slots=True)
class Message:
    parts: Sequence[Part]
    situation: Situation

    @property
    def text(self) -> str:
        return "".join(piece.text for part in self.parts for piece in part.pieces)


@cache
def is_german(example: str) -> bool:
    words = re.sub(r"\[\S+: |[()|\]]", " ", PLACEHOLDER.sub("", example))
    return bool(_GERMAN_SIGN.search(example)) or language_of(words) == GERMAN


def is_for(intent: Intent, *, is_staff: bool) -> bool:
    return bool(intent.roles - {Role.STUDENT}) if is_staff else Role.STUDENT in intent.roles


class Messages:
    def __init__(self, intents: Mapping[str, Intent], random: Random) -> None:
        self._random = random
        self._intents = [intent for intent in intents.values() if intent.examples]
        self._weights = [len(intent.examples) ** SIZE_EXPONENT for intent in self._intents]
        self._courses = [MadeUpCourse(random) for _number in range(COURSES)]
        self._examples = {intent.name: self._in_turn(intent.examples) for intent in self._intents}

    def message(self) -> Message:
        intent, course = self._intent(), self._random.choice(self._courses)
        is_staff = is_for(intent, is_staff=True) and (Role.STUDENT not in intent.roles or self._chance(0.3))
        example = next(self._examples[intent.name])
        expansion = Expansion(course, self._random, is_german(example))
        parts = self._varied(intent, self._part(intent, example, expansion), expansion, is_staff)
        last_command = parts[0].corrects
        if not last_command and (family(intent.name) == CORRECTION or self._chance(0.5)):
            is_repeated = intent.templates and not _refers_back(parts[0]) and self._chance(0.15)
            last_command = (intent if is_repeated else self._request(is_staff)).templates[0].command
        words = course.words_for_staff if is_staff else course.words_for_students
        message = Message(self._as_typed(parts), Situation(words, is_staff, last_command))
        if not message.text.strip():
            return self.message()
        if family(intent.name) in {QUESTION, NONE} and self._chance(0.4):
            return self._with_terms_as_titles(message)
        return message

    def _chance(self, share: float) -> bool:
        return self._random.random() < share

    def _in_turn(self, examples: Sequence[str]) -> Iterator[str]:
        while True:
            yield from self._random.sample(examples, len(examples))

    def _intent(self) -> Intent:
        return self._random.choices(self._intents, self._weights)[0]

    def _request(self, is_staff: bool) -> Intent:
        intents = iter(self._intent, None)
        return next(each for each in intents if each.templates and is_for(each, is_staff=is_staff))

    def _part(self, intent: Intent, example: str, expansion: Expansion) -> Part:
        pieces = expansion.pieces(example.removeprefix(FOLLOWS), slots_of_placeholders(intent))
        if example.startswith(FOLLOWS):
            return Part(CORRECTION, pieces, intent.templates[0].command)
        return Part(intent.name, pieces)

    def _varied(self, intent: Intent, part: Part, expansion: Expansion, is_staff: bool) -> list[Part]:
        """Sometimes makes a correction or a negation of the request, or adds a second one or politeness."""
        if part.corrects or not intent.templates:
            return [part]
        if self._chance(0.05) and (correction := self._correction(intent, part, expansion)):
            return [correction]
        if is_staff and _can_be_negated(intent, part) and self._chance(0.02):
            negation = expansion.pieces("{negation} ", {})
            return [Part(NONE, [*negation, *(Piece(piece.text) for piece in part.pieces)])]
        has_text = _has_text(intent, part)
        if not has_text and self._chance(0.08):
            return [part, *self._second_request(expansion, part, is_staff)]
        if _passes_message_on(intent) and family(intent.name) != QUESTION:
            return [part]
        pieces = list(part.pieces)
        if self._chance(0.15):
            pieces[:0] = expansion.pieces("{opening} ", {})
        if not has_text and self._chance(0.15):
            pieces += expansion.pieces("{closing}", {})
        return [replace(part, pieces=pieces)]

    def _second_request(self, expansion: Expansion, first: Part, is_staff: bool) -> list[Part]:
        intent = self._request(is_staff)
        examples = (self._random.choice(intent.examples) for _attempt in range(20))
        example = next((each for each in examples if is_german(each) == expansion.is_german), FOLLOWS)
        if example.startswith(FOLLOWS) or (is_staff and family(intent.name) == QUESTION):
            return []
        second = self._part(intent, example, expansion)
        texts = ["".join(piece.text for piece in part.pieces) for part in (first, second)]
        if not all(2 < len(text.split()) < 18 for text in texts):
            return []
        link = " {next_sentence} " if texts[0].endswith((".", "?", "!")) else "{next_request} "
        return [replace(second, pieces=[*expansion.pieces(link, {}), *second.pieces])]

    def _correction(self, intent: Intent, part: Part, expansion: Expansion) -> Part | None:
        """Puts one value of the request into a phrase such as "no, I meant …"."""
        command = commands()[intent.templates[0].command]
        names = {arg.name for arg in command.args if arg.required and not arg.rest} | _OFTEN_CORRECTED
        values = [each for each in part.pieces if "=" not in each.tag and _arg_of(each) in names]
        if not values:
            return None
        value = self._random.choice(values)
        others = (self._part(intent, self._random.choice(intent.examples), expansion) for _try in range(9))
        old = next((piece for other in others for piece in other.pieces if piece.tag == value.tag), value)
        filled = {"value": value, OLD: Piece(old.text, OLD)}
        phrase = expansion.pieces("{corrected_value}", {})
        return Part(CORRECTION, [filled.get(piece.tag, piece) for piece in phrase], command.name)

    def _with_terms_as_titles(self, message: Message) -> Message:
        """In some course, the terms of a question are also titles."""
        words, names = message.text.split(), {}
        longest = sorted(range(len(words)), key=lambda at: -len(words[at]))[:3]
        for kind in self._random.sample(
            [NameKind.ASSIGNMENT, NameKind.MATERIAL, NameKind.WEEK, NameKind.QUIZ], 2
        ):
            start = self._random.choice(longest)
            names[kind] = [" ".join(words[start : start + self._random.choice((1, 1, 2))]) + " 99"]
        return replace(message, situation=replace(message.situation, course_words=CourseWords(names)))

    def _as_typed(self, parts: Sequence[Part]) -> list[Part]:
        is_lower_case, is_hurried = self._chance(0.4), self._chance(0.25)

        def typed(piece: Piece) -> Piece:
            text = piece.text.lower() if is_lower_case else piece.text
            if is_hurried:
                text = _LONG_WORD.sub(self._mistyped, text).replace("'", self._random.choice(("'", "")))
            if is_hurried and not piece.tag and self._chance(0.3):
                text = _SMALL_WORD.sub("", text).replace(", ", " ").replace("?", "")
            return Piece(text, piece.tag)

        return [replace(part, pieces=[*map(typed, part.pieces)]) for part in parts]

    def _mistyped(self, found: re.Match[str]) -> str:
        word = found[0]
        if not self._chance(0.15):
            return word
        at = self._random.randrange(1, len(word) - 1)
        first, second = word[at : at + 2]
        wrong = (second, second + first, first + first + second, self._random.choice("aeinorst") + second)
        return word[:at] + self._random.choice(wrong) + word[at + 2 :]


def _arg_of(piece: Piece) -> str:
    return Span(piece.tag, 0, 0).arg


def _refers_back(part: Part) -> bool:
    return any(piece.tag.endswith("=that") for piece in part.pieces)


def _passes_message_on(intent: Intent) -> bool:
    return intent.templates[0].passes_message_on


def _has_text(intent: Intent, part: Part) -> bool:
    """Whether words after the request could belong to its text."""
    texts = {arg.name for arg in commands()[intent.templates[0].command].args if arg.rest}
    return _passes_message_on(intent) or any(piece.tag in texts for piece in part.pieces[-1:])


def _can_be_negated(intent: Intent, part: Part) -> bool:
    """ "Don't release the grades" asks for nothing, but "don't shuffle" sets a switch."""
    has_fixed_value = intent.templates[0].words or any("=" in piece.tag for piece in part.pieces)
    return intent.saves and not has_fixed_value and bool(part.pieces) and not part.pieces[0].tag
