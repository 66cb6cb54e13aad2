"""A tagged message, and the reading that one of its requests has with a given intent."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace

from bot.chat import Chat
from bot.client import ListSlice, SearchHit
from bot.core.command import Command
from bot.core.dates import elapsed
from bot.core.declarations.meanings import Sort
from bot.core.declarations.understanding import Reading, Recent, Sense
from bot.core.dialogs.access import needs_teaching
from bot.core.errors import unless_failed
from bot.core.i18n import _
from bot.core.messages import Role
from bot.core.phrases import shorten
from bot.understanding.course import Course
from bot.understanding.guess import CANCEL, Guess
from bot.understanding.intents import QUESTION, Intent, Template, family, intents
from bot.understanding.pronouns import with_fitting_people
from bot.understanding.reported_speech import with_own_words
from bot.understanding.safeguards import (
    swallowed_words,
    with_exceptions,
    with_short_orders,
    with_whole_work,
)
from bot.understanding.tagger.model import Tagged
from bot.understanding.tags import EXCEPT, Span
from bot.understanding.unused import WordCheck, quoted
from bot.understanding.values import Source, fill
from bot.understanding.values.items import assignment_items
from bot.understanding.values.names import items_like
from bot.understanding.values.probes import Probe
from bot.understanding.values.readers import meaning_of
from bot.understanding.wording import frequent_words, is_known
from documents.language.words import split

OFFERED_MIN = 0.05
"""A less likely command is not offered."""
OFFERS_MAX = 2
SEARCH_WORDS_MAX = 8
_SENSES = {QUESTION: Sense.QUESTION, CANCEL: Sense.CANCEL}


@dataclass(frozen=True, slots=True)
class Message:
    chat: Chat
    course: Course
    text: str
    tagged: Tagged
    recent: Recent
    known_words: Mapping[str, str] = field(default_factory=dict)
    """Those of the request that it corrects."""
    differences: Mapping[str, str] = field(default_factory=dict)
    """Those of that request too."""
    preferred: str = ""
    """The item to take if a name fits several."""

    @property
    def source(self) -> Source:
        return Source(self.chat, self.course, self.text)

    def template_of(self, intent: Intent) -> Template:
        """The first one whose command the user may use."""
        commands = self.chat.registry.commands
        permitted = (each for each in intent.templates if self.chat.roles & commands[each.command].roles)
        return next(permitted, intent.templates[0])

    def reading_with(self, intent: str, probability: float, words: Mapping[str, str]) -> Reading:
        """The intent's command with exactly these words."""
        label, template = _(intents()[intent].label), self.template_of(intents()[intent])
        return Reading(Sense.COMMAND, probability, intent, label, template.command, words)

    async def reading(
        self, guess: Guess, name: str = "", spans: Sequence[Span] | None = None
    ) -> Reading | None:
        """By default, with the likeliest intent and its spans."""
        chat, intent = self.chat, intents()[name] if name else guess.intent
        probability = guess.probability_of(family(intent.name))
        if not intent.templates:
            if chat.role is Role.ANYONE and intent.name == "greeting":
                return Reading(Sense.COMMAND, probability, command="start")
            return Reading(Sense.REMARK, probability, intent.name, _(intent.reply)) if intent.reply else None
        template = self.template_of(intent)
        command = chat.registry.commands[template.command]
        if not chat.signed_in and not chat.roles & command.roles:
            return Reading(Sense.COMMAND, probability, command="start", label=_("Sign in"))
        if chat.role is Role.GROUP and intent.saves and command.works_in_groups:
            return None  # a group has no cards
        sense = _SENSES.get(family(intent.name), Sense.COMMAND)
        reading = Reading(sense, probability, intent.name, _(intent.label), command.name)
        if sense is Sense.QUESTION:
            return await self._as_question(reading, guess, template)
        if spans is None:
            spans = self.tagged.spans(guess.request, intent.name)
        if not needs_teaching(command, chat.roles):  # its refusal offers /teach, whatever the values
            reading = await self.with_values(reading, guess, template, spans)
        return with_own_words(chat, reading, self.words_of(guess)) if reading.command else reading

    async def offers(self, *guesses: Guess, besides: str = "") -> list[Reading]:
        """The likely commands, each once."""
        ranked = ((guess, *each) for guess in guesses for each in guess.request.ranked)
        likely = {name: guess for guess, name, share in ranked if share >= OFFERED_MIN and name != besides}
        offers: list[Reading] = []
        for name, guess in likely.items():
            if family(name) != QUESTION and len(offers) < OFFERS_MAX:
                reading = await self.reading(guess, name)
                if reading and reading.intent and reading.sense is Sense.COMMAND:
                    offers.append(reading)
        return offers

    async def question(self, guess: Guess) -> list[Reading]:
        """The reading that asks the tutor or searches the materials, if the user has one."""
        reading = await self.reading(guess, QUESTION)
        return [reading] if reading else []

    def assignments_named(self, guess: Guess, intent: str) -> list[list[str]]:
        """For each name of an assignment, the ids that fit it."""
        spans = (
            span for span in self.tagged.spans(guess.request, intent) if span.tag in {"assignment", "on"}
        )
        return [self.assignments_like(self.text[span.start : span.end]) for span in spans]

    def words_of(self, guess: Guess) -> str:
        words = self.text[guess.request.start : guess.request.end]
        return words.lstrip(",.;& \n") if guess.request.start else words

    async def with_values(
        self, reading: Reading, guess: Guess, template: Template, spans: Sequence[Span]
    ) -> Reading:
        """Adds the values and the unused words. The result is unclear if it would do more than was asked."""
        intent, command = intents()[reading.intent], self.chat.registry.commands[template.command]
        place, said = range(guess.request.start, guess.request.end), spans
        takes_text = intent.saves and any(
            arg.rest and meaning_of(arg).sort is Sort.TEXT for arg in command.args
        )
        check = WordCheck(self.text, self.course.words, intent, takes_text)
        if template.passes_message_on:
            # A part of the message must not replace the whole.
            texts = template.words.keys() - template.fixed_words.keys()
            spans = with_short_orders(check, [span for span in spans if span.tag not in texts])
        if not self.known_words:
            spans = with_exceptions(check, spans)
        recent = with_fitting_people(self.recent, command, self.text, spans)
        source = Source(
            self.chat,
            self.course,
            self.text,
            recent,
            self.known_words,
            place,
            self.preferred,
            self.differences,
        )
        filled = await fill(source, template, with_whole_work(command, place, spans))
        if filled.refusal:
            begun = reading.intent if filled.answers else ""
            return Reading(Sense.UNCLEAR, 1.0, begun, filled.refusal, others=filled.answers)
        others = await self._for_other_items(reading, guess, template, said, filled.passed_over)
        reading = replace(reading, words=filled.rows[0], more_rows=filled.rows[1:], others=others)
        reading = replace(reading, differences=filled.differences)
        if template.passes_message_on or command.takes_secret:
            return reading if template.passes_message_on else _without_other_words(reading)
        spans = filled.spans
        lost = [span for span in (*filled.unused, *filled.not_excluded) if not check.only_leads(span, spans)]
        places = [*check.overlooked(place, spans), *(check.place_of(span, spans) for span in lost)]
        swallowed = swallowed_words(Probe(source, command), filled) if intent.saves else ()
        reading = replace(reading, unused=quoted(self.text, [*places, *swallowed]))
        if not intent.saves:
            return reading if guess.is_staff else self._without_unknown_work(command, reading)
        if exceptions := [check.place_of(span, spans) for span in filled.not_excluded]:
            return _refusal(quoted(self.text, exceptions))
        is_everybody_else = not self.known_words and _names_only_exceptions(command, spans)
        if guess.is_staff and (is_everybody_else or not _has_audience(command, reading)):
            audience = [check.place_of(span, spans) for span in lost if _limits_audience(command, span)]
            asked = [check.place_of(span, spans) for span in lost if _is_asked_for(command, reading, span)]
            names = (place for place in places if place not in asked and check.names_people(place))
            if unplaced := [*audience, *names]:
                return _warning(reading, quoted(self.text, unplaced))
        return reading

    async def _for_other_items(
        self, reading: Reading, guess: Guess, template: Template, spans: Sequence[Span], ids: Sequence[str]
    ) -> list[Reading]:
        """The same request for the assignments that fit its words too, the nearest due date first."""
        if self.preferred or self.known_words:
            return []
        now, found = self.chat.calendar.now(), []
        fitting = (each for each in self.course.assignments if each.id in ids)
        for each in sorted(fitting, key=lambda each: abs(elapsed(each.due, now)))[:OFFERS_MAX]:
            other = await replace(self, preferred=each.id).with_values(reading, guess, template, spans)
            if other.sense is Sense.COMMAND:
                found.append(replace(other, label=_("For {subject}", subject=shorten(each.title))))
        return found

    def _without_unknown_work(self, command: Command, reading: Reading) -> Reading:
        """A student who asks about work that the course does not have gets their whole list."""
        arg = command.arg("assignment")
        if arg is None or arg.required or self.known_words or not self.course.assignments:
            return reading
        names = (row.get(arg.name, "") for row in reading.rows)
        unknown = [name for name in names if name and not (arg.takes(name) or self.assignments_like(name))]
        whole_list = {name: word for name, word in reading.words.items() if name != arg.name}
        first, *others = [row for row in reading.rows if row.get(arg.name) not in unknown] or [whole_list]
        return replace(reading, words=first, more_rows=tuple(others), unused=(*unknown, *reading.unused))

    def assignments_like(self, name: str) -> list[str]:
        return items_like(name, assignment_items(self.source))

    async def _as_question(self, reading: Reading, guess: Guess, template: Template) -> Reading | None:
        text = self.words_of(guess)
        if template is not intents()[reading.intent].templates[0]:
            text, reading = await self._search_terms(text), replace(reading, label=_("Search the materials"))
        words = dict.fromkeys(template.words, text) | template.fixed_words
        return replace(reading, words=words) if text else None

    async def _search_terms(self, text: str) -> str:
        """A search needs all of its words, so the commonest are left out until it finds something."""
        words = [word for word in split(text) if word.text.isalpha() and word.text not in frequent_words()]
        del words[SEARCH_WORDS_MAX:]
        rarest = sorted(words, key=lambda word: (is_known(word.text), -len(word.text)))
        attempts = [
            " ".join(text[word.start : word.end][:60] for word in words if word in rarest[:count])
            for count in range(len(words), 0, -1)
        ]
        for terms in attempts:
            hits = await unless_failed(self.chat.lms.get_part(SearchHit, ListSlice(0, 1), words=terms))
            if hits is None or hits.total:
                return terms
        return "".join(attempts[:1])


def _without_other_words(reading: Reading) -> Reading:
    """Words beside a password may be one. A further row is quoted, so it stays only if it adds a name."""

    def adds_name(row: Mapping[str, str]) -> bool:
        added = (word for name, word in row.items() if reading.words.get(name) != word)
        return any((word.istitle() or " " in word) and not any(map(str.isdigit, word)) for word in added)

    return replace(reading, more_rows=tuple(filter(adds_name, reading.more_rows)))


def _has_audience(command: Command, reading: Reading) -> bool:
    """Whether the command has the people whom it concerns, or will ask for them."""
    asked = {name for group in intents()[reading.intent].asks for name in group}
    return any(arg.people and (arg.required or arg.name in {*asked, *reading.words}) for arg in command.args)


def _names_only_exceptions(command: Command, spans: Sequence[Span]) -> bool:
    has_exception = any(span.arg == EXCEPT for span in spans)
    return has_exception and not any(_limits_audience(command, span) for span in spans)


def _is_asked_for(command: Command, reading: Reading, span: Span) -> bool:
    """Whether the span describes a thread, which the user then chooses. Its author may be hidden."""
    arg = command.arg(span.arg)
    return bool(arg and arg.required and arg.name not in reading.words and "Q" in meaning_of(arg).letters)


def _limits_audience(command: Command, span: Span) -> bool:
    arg = command.arg(span.arg)
    return arg is not None and (bool(arg.people) or arg.name in {"section", "outstanding"})


def _refusal(words: Sequence[str]) -> Reading:
    reply = _(
        "I cannot make an exception (“{words}”), so nothing has changed. Please name only the people or "
        "items that you mean, one at a time.",
        words=", ".join(words),
    )
    return Reading(Sense.UNCLEAR, 1.0, label=reply)


def _warning(reading: Reading, words: Sequence[str]) -> Reading:
    reply = _(
        "I could not use “{words}”, so this might concern more people than you mean. Please say it in "
        "another way, or go on without these words.",
        words=shorten(", ".join(words)),
    )
    return Reading(Sense.UNCLEAR, 1.0, label=reply, others=[replace(reading, sense=Sense.COMMAND, others=())])
