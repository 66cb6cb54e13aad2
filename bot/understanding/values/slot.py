"""What a reader gets: one argument, its spans, and the values that were read before it."""

from collections.abc import Awaitable, Callable, Hashable, Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from typing import Any, cast

from bot.chat import Chat
from bot.client import Assignment, LmsError
from bot.core.bad_values import BadValue
from bot.core.command import Command, Present
from bot.core.declarations.args import Arg
from bot.core.declarations.meanings import Meaning
from bot.core.declarations.understanding import Reading, Recent, Suitability
from bot.understanding.course import Course
from bot.understanding.tags import Span

Row = dict[str, str]
"""Words by argument."""


@dataclass(frozen=True, slots=True)
class Source:
    chat: Chat
    course: Course
    text: str
    recent: Recent = field(default_factory=Recent)
    words: Mapping[str, str] = field(default_factory=dict)
    """Those of the request that is corrected."""
    place: range | None = None
    """The characters of this request, if the text has several."""
    preferred: str = ""
    """The item to take if a name fits several."""
    differences: Mapping[str, str] = field(default_factory=dict)
    """Those of the request that is corrected, as in Reading."""

    def difference(self, name: str) -> str:
        """What the corrected request has added to the stored value. Empty if it has named the new one."""
        return self.differences.get(f"{name}={self.words.get(name)}", "")

    async def suitability(self, command: Command, words: Mapping[str, str]) -> Suitability:
        named = [each for each in self.course.assignments if each.id in words.values()]
        return (
            await command.sentence_fit(self.chat, words, named) if command.sentence_fit else Suitability.FITS
        )

    def typed(self, span: Span) -> str:
        return self.text[span.start : span.end].strip()

    def free_text(self, spans: Iterable[Span]) -> str:
        """The text with "|" for each character of these spans and of other requests."""
        free = set(self.place or range(len(self.text)))
        free.difference_update(*(range(span.start, span.end) for span in spans))
        return "".join(character if at in free else "|" for at, character in enumerate(self.text))


@dataclass(slots=True)
class Job:
    """The filling of one request."""

    source: Source
    command: Command
    spans: Sequence[Span]
    read_rows: Callable[[Job, Row], Awaitable[list[Row]]]
    """For a value that consists of another command's arguments."""
    taken: set[Span] = field(default_factory=set)
    failed: set[Span] = field(default_factory=set)
    """They gave no value in at least one row."""
    matched: list[str] = field(default_factory=list)
    """The texts in which the words of a description were found."""
    passed_over: list[str] = field(default_factory=list)
    """The other items that fit a name, if the course has decided for one."""
    differences: dict[str, str] = field(default_factory=dict)
    """As in Reading."""
    refusal: str = ""
    """Says why the command cannot express the request."""
    answers: list[Reading] = field(default_factory=list)
    """If the refusal asks for a missing part: the whole request with each likely answer."""
    more_rows: list[Row] = field(default_factory=list)
    """Those that `sentence_row` has added."""
    _read: dict[Hashable, Any] = field(default_factory=dict)

    @property
    def unused(self) -> list[Span]:
        return [span for span in self.spans if span in self.failed or span not in self.taken]

    def tagged(self, tag: str) -> list[Span]:
        """The spans with a general tag. /approve has an argument that is called like one."""
        return [] if self.command.arg(tag) else [span for span in self.spans if span.arg == tag]

    async def once[T](self, key: Hashable, read: Callable[[], Awaitable[T]]) -> T:
        if key not in self._read:
            self._read[key] = await read()
        return cast(T, self._read[key])

    def values(self, row: Mapping[str, str]) -> dict[str, Any]:
        """The values for the command's hooks. An invalid one counts as missing."""
        values: dict[str, Any] = {arg.name: arg.absent for arg in self.command.args}
        for arg in self.command.args:
            if arg.name in row:
                with suppress(BadValue):
                    values[arg.name] = arg.parse(row[arg.name])
        return values

    async def present(self, row: Mapping[str, str]) -> Present | None:
        """What the command would change, as its form shows it."""
        values = self.values(row)
        needed = (arg for arg in self.command.args if arg.required and not arg.replaced_by)
        if self.command.present and all(values[arg.name] is not None for arg in needed):
            with suppress(BadValue, LmsError):
                return await self.command.present(self.source.chat, values)
        return None


@dataclass(frozen=True, slots=True)
class Slot:
    """A span counts as unused unless a reader takes it."""

    job: Job
    arg: Arg
    meaning: Meaning
    spans: Sequence[Span]
    row: Mapping[str, str]

    @property
    def chat(self) -> Chat:
        return self.job.source.chat

    @property
    def course(self) -> Course:
        return self.job.source.course

    @property
    def recent(self) -> Recent:
        return self.job.source.recent

    @property
    def earlier(self) -> str:
        """Its value in the request that is corrected."""
        return self.job.source.words.get(self.arg.name, "")

    @property
    def earlier_difference(self) -> str:
        return self.job.source.difference(self.arg.name)

    @property
    def has_other_target(self) -> bool:
        """Whether the correction names another item or other people than its request."""
        words, (first, *others) = self.job.source.words, self.job.command.args
        targets = (arg.name for arg in (first, *(arg for arg in others if arg.people)) if arg is not self.arg)
        return any(
            name in words and not {*self.row.get(name, "").split(",")} <= {*words[name].split(",")}
            for name in targets
        )

    @property
    def added_before(self) -> str:
        """What the corrected request has added for the same target. It may be saved, and counts no more."""
        return "" if self.has_other_target else self.earlier_difference

    def as_sum(self, words: list[str], difference: str) -> list[str]:
        """Notes that these values are the stored one plus the difference, and returns them."""
        self.job.differences.update((f"{self.arg.name}={word}", difference) for word in words)
        return words

    @property
    def subject(self) -> str:
        """The value of the command's first positional argument, which names what it acts on."""
        first = next((arg for arg in self.job.command.args if not arg.named), self.arg)
        return "" if first is self.arg else self.row.get(first.name, "")

    @property
    def assignment(self) -> Assignment | None:
        return next((each for each in self.course.assignments if each.id == self.subject), None)

    def typed(self, span: Span) -> str:
        return self.job.source.typed(span)

    def word(self, span: Span) -> str:
        return span.fixed or self.typed(span)

    def has(self, *parts: str) -> bool:
        return any(span.part in parts for span in self.spans)

    def take(self, *parts: str) -> list[Span]:
        """The spans of these parts. The part "" is the value itself."""
        spans = [span for span in self.spans if span.part in parts]
        self.job.taken.update(spans)
        return spans

    def words(self, *parts: str) -> list[str]:
        return [*map(self.word, self.take(*parts))]

    def one(self, part: str = "") -> str:
        """Empty if the sentence has none, or two that differ."""
        words = set(self.words(part))
        if len(words) > 1:
            self.give_up(self.take(part))
        return words.pop() if len(words) == 1 else ""

    def give_up(self, spans: Iterable[Span] | None = None) -> list[str]:
        """Reports the spans as unused, by default all, and returns no values."""
        self.job.failed.update(self.spans if spans is None else spans)
        return []

    def unclear(self) -> list[str]:
        """The values that make the command ask for a target. Without an optional one, it could act on all."""
        if self.meaning.unclear_word:
            return [self.meaning.unclear_word]
        if self.arg.required:
            return []
        is_filter = self.job.command.aside and self.arg in self.job.command.args_for_people
        if is_filter or not self.spans:
            return self.give_up()
        return [" ".join(map(self.typed, self.spans))]

    async def stored(self, name: str = "") -> str:
        """The value that the classroom has now, for this argument or another."""
        present = await self.job.present(self.row)
        return present.words.get(name or self.arg.name, "") if present else ""

    async def current(self) -> str:
        """The value that a change begins with."""
        word = self.earlier or await self.stored()
        return "" if word == self.arg.none_word else word

    async def choices(self) -> list[str]:
        """The values that the command offers, which are those that it can act on."""
        values, args = self.job.values(self.row), self.job.command.args
        before = args[: args.index(self.arg)]
        if self.arg.choices and all(values[arg.name] is not None for arg in before if arg.required):
            with suppress(BadValue, LmsError):
                return [each.value for each in await self.arg.choices(self.chat, values) if not each.is_extra]
        return []


def records(spans: Iterable[Span], lists: Sequence[str] = ()) -> list[dict[str, list[Span]]]:
    """Groups spans by part. A repeated part begins a new record, unless it continues one of `lists`."""
    found: list[dict[str, list[Span]]] = []
    last = None
    for span in spans:
        continues = span.part == last and last in lists
        if not found or (span.part in found[-1] and not continues):
            found.append({})
        found[-1].setdefault(span.part, []).append(span)
        last = span.part
    return found
