"""Makes training messages from the examples, as different people would type them in different courses."""

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cache
from random import Random

from bot.core.declarations.meanings import Sort
from bot.core.messages import Role
from bot.understanding.course_words import CourseWords, NameKind
from bot.understanding.examples.courses import MadeUpCourse
from bot.understanding.examples.expansion import PLACEHOLDER, Expansion, Piece
from bot.understanding.examples.slots import commands, slots_of_placeholders
from bot.understanding.intents import CORRECTION, NONE, QUESTION, Intent, family
from bot.understanding.tagger.inputs import Situation
from bot.understanding.tags import OLD, Span
from bot.understanding.values.readers import meaning_of
from documents.language.languages import GERMAN, language_of

COURSES = 1000
FOLLOWS = "> "
SIZE_EXPONENT = 0.75
"""An intent with 16 times as many examples gets 8 times as many messages."""
EXAMPLES_COUNTED = range(30, 4000)
DAILY_WORK = {
    **dict.fromkeys(("extend", "grade", "announce", "message", "students", "excuse", "takeattendance"), 2.5),
    **dict.fromkeys(("changeassignment", "newassignment", "release", "move", "poll", "preparepoll"), 2),
    **dict.fromkeys(("stats", "attendance", "grades", "regrade", "changequiz", "missing"), 1.4),
    **dict.fromkeys(("progress", "gradenext", "newquiz"), 1.7),
    **dict.fromkeys(("set_weights", "set_latedays", "set_letters"), 1.7),
}
"""People ask for these most often and with the most values, so they get so many times their messages."""
_GERMAN_SIGN = re.compile(
    r"[äöüß]|\b(?:aufgabe|dozent|bis|und|der|das|auf|bei|von|ist|nicht|nein|ich|zeig|punkte|bitte|wer|wie|mit)\b",
    re.IGNORECASE,
)
_POLITE_QUESTION = re.compile("(?:can|could|would|will) you ", re.IGNORECASE)
_LONG_WORD = re.compile(r"[^\W\d_]{4,}")
_SMALL_WORD = re.compile(r"\b(?:the|an?|is|are) ")
SECOND_REQUEST_SHARES = {(True, False): 0.2, (True, True): 0.08, (False, False): 0.06, (False, True): 0.0}
"""By whether staff write, and whether the first request ends in a text."""
WORK_SHARE = 0.006
NO_ORDER_SHARE = 0.05
SHORT_WORDS_MAX = 13
"""A longer request gets no reason and no second request."""
VALUE_WORDS_MAX = 5
"""A longer value is a text."""
_TELLING = frozenset({"announce", "message"})
"""The commonest second requests."""
_STOPS = (".", "?", "!")
_STUDENTS = frozenset({"student", "students", "submission"})
_OFTEN_CORRECTED = frozenset({"assignment", "student", "section", "due"})
_SLIPS = frozenset({"due", "points", "section", "minutes", "closes"})


@dataclass(frozen=True, slots=True)
class ExampleRequest:
    """One request in a training message: its intent, and its words with their tags."""

    intent: str
    pieces: Sequence[Piece]
    corrects: str = ""
    """The command of a correction."""

    @property
    def text(self) -> str:
        return "".join(piece.text for piece in self.pieces)

    @property
    def tags_key(self) -> str:
        return f"/{self.corrects}" if self.corrects else self.intent


@dataclass(frozen=True, slots=True)
class Message:
    parts: Sequence[ExampleRequest]
    situation: Situation
    example: str = ""
    """The one that it was made from, if any."""

    @property
    def text(self) -> str:
        return "".join(part.text for part in self.parts)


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
        self._weights = [_weight(intent) for intent in self._intents]
        self._courses = [MadeUpCourse(random) for _number in range(COURSES)]
        self._examples = {intent.name: self._in_turn(intent.examples) for intent in self._intents}

    def message(self) -> Message:
        if self._chance(WORK_SHARE):
            return self._part_of_work()
        intent = self._intent()
        return self._from_example(intent, next(self._examples[intent.name]))

    def _part_of_work(self) -> Message:
        """What a student types into a hand-in corrects nothing."""
        course = self._random.choice(self._courses)
        pieces = Expansion(course, self._random, self._chance(0.1)).pieces("[aside: {work_text}]", {})
        return Message([ExampleRequest(NONE, pieces)], Situation(course.words_for_students, False, "submit"))

    def _from_example(self, intent: Intent, example: str) -> Message:
        course = self._random.choice(self._courses)
        is_staff = is_for(intent, is_staff=True) and (Role.STUDENT not in intent.roles or self._chance(0.3))
        expansion = Expansion(course, self._random, is_german(example))
        parts = self._varied(intent, self._part(intent, example, expansion), expansion, is_staff)
        parts[-1] = self._punctuated(parts[-1])
        last_command = parts[0].corrects
        if not last_command and (family(intent.name) == CORRECTION or self._chance(0.5)):
            is_repeated = intent.templates and not _refers_back(parts[0]) and self._chance(0.15)
            last_command = (intent if is_repeated else self._request(is_staff)).templates[0].command
        words = course.words_for_staff if is_staff else course.words_for_students
        message = Message(self._as_typed(parts), Situation(words, is_staff, last_command), example)
        if not message.text.strip():
            return self.message()
        if family(intent.name) in {QUESTION, NONE} and self._chance(0.4):
            return self._with_terms_as_titles(message)
        return message

    def talk(self, text: str) -> Message:
        """What somebody wrote elsewhere. It asks for nothing in a course."""
        course, is_staff = self._random.choice(self._courses), self._chance(0.4)
        last_command = self._request(is_staff).templates[0].command if self._chance(0.3) else ""
        words = course.words_for_staff if is_staff else course.words_for_students
        message = Message([ExampleRequest(NONE, [Piece(text)])], Situation(words, is_staff, last_command))
        return self._with_terms_as_titles(message) if self._chance(0.2) else message

    def question(self, text: str) -> Message:
        """A student's text for the tutor, which does not come from the examples."""
        last_command = self._request(is_staff=False).templates[0].command if self._chance(0.3) else ""
        situation = Situation(self._random.choice(self._courses).words_for_students, False, last_command)
        message = Message([ExampleRequest(QUESTION, [Piece(text)])], situation)
        return self._with_terms_as_titles(message) if self._chance(0.4) else message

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

    def _part(self, intent: Intent, example: str, expansion: Expansion) -> ExampleRequest:
        pieces = expansion.pieces(example.removeprefix(FOLLOWS), slots_of_placeholders(intent))
        if example.startswith(FOLLOWS):
            return ExampleRequest(CORRECTION, pieces, intent.templates[0].command)
        return ExampleRequest(intent.name, pieces)

    def _varied(
        self, intent: Intent, part: ExampleRequest, expansion: Expansion, is_staff: bool
    ) -> list[ExampleRequest]:
        """Sometimes makes a correction or a negation of the request, or adds a second one or politeness."""
        if not intent.templates:
            return [part]
        if not part.corrects and self._chance(0.05):
            part = self._correction(intent, part, expansion) or part
        if part.corrects:
            return [self._explained(intent, part, expansion, is_staff)]
        if is_staff and _can_be_negated(intent, part) and self._chance(NO_ORDER_SHARE):
            words = (part.text if piece.tag else piece.text for piece in expansion.pieces("{no_order}", {}))
            return [ExampleRequest(NONE, [Piece("".join(words))])]
        has_text = _has_text(intent, part)
        if is_staff and not has_text and self._chance(0.04):
            part = self._with_second_thought(intent, part, expansion)
        if self._chance(SECOND_REQUEST_SHARES[is_staff, has_text]):
            second = self._second_request(expansion, part, is_staff)
            opening = expansion.pieces("{opening} ", {}) if self._chance(0.15) else []
            return [replace(part, pieces=[*opening, *part.pieces]), *second]
        if _passes_message_on(intent) and family(intent.name) != QUESTION:
            return [part]
        pieces = list(self._explained(intent, part, expansion, is_staff).pieces)
        if self._chance(0.15):
            pieces[:0] = expansion.pieces("{opening} ", {})
        if not has_text and self._chance(0.15):
            pieces += expansion.pieces("{closing}", {})
        elif is_staff and _POLITE_QUESTION.match(part.text) and part.text[-1].isalnum():
            pieces += expansion.pieces("(?|?|? Thanks!|? Many thanks.|, please?|? Thank you|)", {})
        return [replace(part, pieces=pieces)]

    def _explained(
        self, intent: Intent, part: ExampleRequest, expansion: Expansion, is_staff: bool
    ) -> ExampleRequest:
        """Sometimes adds why the person asks. That holds no value, despite its names and dates."""
        if len(part.text.split()) > SHORT_WORDS_MAX or not self._chance(0.12 if is_staff else 0.05):
            return part
        reason = "{staff_circumstance}" if is_staff else "{student_circumstance}"
        takes_text = _passes_message_on(intent) or (intent.saves and bool(_texts_of(intent)))
        if not takes_text and (part.corrects or self._chance(0.6)):
            if is_staff and intent.saves and any(_arg_of(piece) in _STUDENTS for piece in part.pieces):
                reason = "{circumstance_of_student}"
            link = "" if part.text.endswith(_STOPS) else "(,|,|.| -|;)"
            return replace(part, pieces=[*part.pieces, *expansion.pieces(f"{link} [aside: {reason}]", {})])
        if part.corrects:
            return part
        return replace(part, pieces=[*expansion.pieces(f"[aside: {reason}](.|.|,| -) ", {}), *part.pieces])

    def _punctuated(self, part: ExampleRequest) -> ExampleRequest:
        """A stop is no part of the value before it, unless that is a text."""
        if not part.text[-1:].isalnum() or not self._chance(0.25):
            return part
        *others, last = part.pieces
        if last.tag and len(last.text.split()) > VALUE_WORDS_MAX:
            return replace(part, pieces=[*others, Piece(f"{last.text}.", last.tag)])
        return replace(part, pieces=[*part.pieces, Piece(self._random.choice("..?"))])

    def _second_request(
        self, expansion: Expansion, first: ExampleRequest, is_staff: bool
    ) -> list[ExampleRequest]:
        intent = self._request(is_staff)
        if is_staff and self._chance(0.25):
            intent = self._random.choice([each for each in self._intents if each.name in _TELLING])
        elif family(intent.name) not in DAILY_WORK:
            intent = self._request(is_staff)
        examples = self._random.choices(intent.examples, k=6)
        # A second request is short, and often refers to the first.
        if self._chance(0.6):
            examples.sort(key=lambda each: ("=that" not in each, len(each)))
        example = next((each for each in examples if is_german(each) == expansion.is_german), FOLLOWS)
        if example.startswith(FOLLOWS) or (is_staff and family(intent.name) == QUESTION):
            return []
        second = self._part(intent, example, expansion)
        if not (1 < len(first.text.split()) <= SHORT_WORDS_MAX and 2 < len(second.text.split()) < 22):
            return []
        link = " {next_sentence} " if first.text.endswith(_STOPS) else "{next_request} "
        return [replace(second, pieces=[*expansion.pieces(link, {}), *second.pieces])]

    def _correction(
        self, intent: Intent, part: ExampleRequest, expansion: Expansion
    ) -> ExampleRequest | None:
        """Puts one value of the request into a phrase such as "no, I meant …"."""
        command = commands()[intent.templates[0].command]
        names = {arg.name for arg in command.args if arg.required and not arg.rest} | _OFTEN_CORRECTED
        values = [each for each in part.pieces if "=" not in each.tag and _arg_of(each) in names]
        if not values:
            return None
        value = self._random.choice(values)
        filled = {"value": value, OLD: self._old_value(intent, value, expansion)}
        phrase = expansion.pieces("{corrected_value}", {})
        return ExampleRequest(CORRECTION, [filled.get(piece.tag, piece) for piece in phrase], command.name)

    def _with_second_thought(
        self, intent: Intent, part: ExampleRequest, expansion: Expansion
    ) -> ExampleRequest:
        """The writer corrects a value within the message."""
        tags = [piece.tag for piece in part.pieces]
        places = [at for at, tag in enumerate(tags) if tag in _SLIPS and tags.count(tag) == 1]
        if not places or OLD in tags or not part.text[-1].isalnum():
            return part
        pieces, at = list(part.pieces), self._random.choice(places)
        value, pieces[at] = pieces[at], self._old_value(intent, pieces[at], expansion)
        end = self._random.choice((at + 1, len(pieces)))
        pieces[end:end] = [*expansion.pieces("{second_thought} ", {}), value]
        return replace(part, pieces=pieces)

    def _old_value(self, intent: Intent, value: Piece, expansion: Expansion) -> Piece:
        others = (self._part(intent, self._random.choice(intent.examples), expansion) for _try in range(9))
        old = next((piece for other in others for piece in other.pieces if piece.tag == value.tag), value)
        return Piece(old.text, OLD)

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

    def _as_typed(self, parts: Sequence[ExampleRequest]) -> list[ExampleRequest]:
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
        first, second = word[at], word[at + 1]
        wrong = (second, second + first, first + first + second, self._random.choice("aeinorst") + second)
        return word[:at] + self._random.choice(wrong) + word[at + 2 :]


def _weight(intent: Intent) -> float:
    size = min(max(len(intent.examples), EXAMPLES_COUNTED.start), EXAMPLES_COUNTED.stop)
    return float(size**SIZE_EXPONENT) * DAILY_WORK.get(family(intent.name), 1)


def _texts_of(intent: Intent) -> set[str]:
    args = commands()[intent.templates[0].command].args
    return {arg.name for arg in args if arg.rest and meaning_of(arg).sort is Sort.TEXT}


def _arg_of(piece: Piece) -> str:
    return Span(piece.tag, 0, 0).arg


def _refers_back(part: ExampleRequest) -> bool:
    return any(piece.tag.endswith("=that") for piece in part.pieces)


def _passes_message_on(intent: Intent) -> bool:
    return intent.templates[0].passes_message_on


def _has_text(intent: Intent, part: ExampleRequest) -> bool:
    """Whether words after the request could belong to its text."""
    return _passes_message_on(intent) or any(piece.tag in _texts_of(intent) for piece in part.pieces[-1:])


def _can_be_negated(intent: Intent, part: ExampleRequest) -> bool:
    """ "Don't release the grades" asks for nothing, but "don't shuffle" sets a switch."""
    has_fixed_value = intent.templates[0].words or any("=" in piece.tag for piece in part.pieces)
    return intent.saves and not has_fixed_value and bool(part.pieces) and not part.pieces[0].tag
