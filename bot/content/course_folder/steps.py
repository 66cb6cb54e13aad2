"""A plan while it is made: its steps, its questions, and what the course has to remember."""

import asyncio
import secrets
from collections.abc import Awaitable, Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from bot.client import (
    EmbeddedFile,
    File,
    FileDecision,
    LmsClient,
    LmsError,
    NewWeekPublication,
    Origin,
    Placement,
)
from bot.client.contract import Post
from bot.content.course_folder.answers import ABOUT_IDENTITY, Answer, Verb
from bot.content.course_folder.choices import Choices
from bot.content.course_folder.contents import Contents
from bot.content.course_folder.embedding import Embedded
from bot.content.course_folder.entries import described
from bot.content.course_folder.folder import FolderFile
from bot.content.course_folder.identity import Matching
from bot.content.course_folder.lines import Line, Run, Section, Step
from bot.content.course_folder.origins import (
    PUBLISHED,
    REMOVED,
    Differences,
    Entry,
    Item,
    compare,
    remembered,
)
from bot.content.course_folder.screening import Screening
from bot.core.dates import Calendar
from bot.core.i18n import _
from bot.core.phrases import quoted
from bot.core.previews.effect_values import ChangesUnit
from bot.core.previews.effects import Consent, Preview, collecting_previews, report
from bot.core.previews.rehearsal import REHEARSING, rehearse

_REFUSALS = frozenset(
    {"INVALID_ARGUMENT", "FAILED_PRECONDITION", "ABORTED", "NOT_FOUND", "PERMISSION_DENIED"}
)

StepPreview = Callable[[str], Awaitable[Sequence[str] | None]]
"""Gets a request id, and changes nothing. Returns further details. Raises LmsError as the step would."""


def posting(request: Post[Any]) -> Run:
    """Returns the `run` of a step that only makes this write."""
    return lambda lms, request_id: lms.post(request_id, request)


async def rehearse_step(step: Step, lms: LmsClient) -> list[Preview]:
    """Previews the first write of the step."""
    return await rehearse(lambda: step.run(lms.with_consent(Consent()), secrets.token_hex(16)))


@dataclass(slots=True)
class Plan:
    lms: LmsClient
    calendar: Calendar
    origins: Mapping[str, Origin]
    """The stored origins, by the id of their item."""
    answers: Sequence[Answer]
    contents: Contents
    changes: list[Step] = field(default_factory=list)
    withdrawals: list[Step] = field(default_factory=list)
    """The steps for items that the course has and the folder lacks. They are confirmed separately."""
    remarks: list[Line] = field(default_factory=list)
    new_origins: list[Origin] = field(default_factory=list)
    """The origins to store for items without a step. A step stores the origin of its item itself."""
    item_ids: dict[str, str] = field(default_factory=dict)
    """The id of each item by its path in the folder. That of a new one is empty until its step has run."""
    likely_groups: Mapping[str, str] = field(default_factory=dict)
    """By their place, for the graded assignments whose entries name no group. Empty if none fits."""
    earlier_weeks: Sequence[NewWeekPublication] = ()
    """The scheduled weeks that the folder publishes earlier, or no longer schedules."""
    asks: bool = False
    """Somebody sees the plan before it is carried out."""
    _uploaded: set[str] = field(default_factory=set)

    @property
    def screening(self) -> Screening:
        return self.contents.screening

    @property
    def choices(self) -> Choices:
        return self.contents.choices

    def lines(self, *sections: Section) -> list[Line]:
        """The lines of these sections, or of all if none is given."""
        found = [*self.changes, *self.withdrawals, *self.screening.lines.values(), *self.remarks]
        found.sort(key=lambda line: not line.decides_points)
        return [line for section in sections or Section for line in found if line.section is section]

    def withdrawals_in(self, section: Section) -> list[Step]:
        return [step for step in self.withdrawals if step.section is section]

    def records(self) -> list[FileDecision]:
        """The changes of the stored answers about files and folders."""
        return [*self.choices.records(), *self.screening.records(), *self.screening.upgrade.records()]

    async def add(self, step: Step, preview: StepPreview | None = None) -> bool:
        """Adds the step, unless the user skips it, the nodes would refuse it, or it shows a solution early
        without a yes. Returns whether it did."""
        step = replace(step, verbs=(Verb.SKIP, *step.verbs))
        if self.is_skipped(step.key):
            self.remarks.append(replace(step, section=Section.LEFT_OUT, details=[_("Skipped this time.")]))
            return False
        try:
            with collecting_previews() as previews:
                details = await preview(secrets.token_hex(16)) if preview else None
        except LmsError as error:
            if not (error.reason == "DUE_BEFORE_SCHEDULE" and self.earlier_weeks):
                self.remarks.append(replace(step, section=Section.REFUSED, details=[self.refusal(error)]))
                return False
            step, details = self._after_earlier_weeks(step), None
        if not any(each.digests for each in previews):
            previews = await rehearse_step(step, self.lms) or previews
        found = Preview.sum_of(previews)
        if found.secrets and self.asks and not self.is_told_to_publish(step):
            why = _(
                "{why}. To publish it anyway, answer “{answer}”.",
                why=str(found.secrets[0].text),
                answer=f"{Verb.PUBLISH} {step.key}",
            )
            self.remarks.append(replace(step, section=Section.LEFT_OUT, details=[why], verbs=[Verb.PUBLISH]))
            return False
        # A step's own words do not describe these effects.
        warnings = [str(effect.text) for effect in found.effects_of(ChangesUnit)]
        step = replace(step, details=[*warnings, *step.details, *(details or ())], effects=found.digests)
        if step.section in {Section.WITHDRAW, Section.UNSYNCED}:
            self.withdrawals.append(step)
        else:
            self.changes.append(step)
            # The step's line says what it replaces.
            effects = (replace(each, listed=each.kind.is_secret) for each in found.effects)
            # Only an answer about a file is a yes to its findings.
            report(replace(found, effects=tuple(effects), doubtful_files=()))
        return True

    def _after_earlier_weeks(self, step: Step) -> Step:
        """A due date can move before the time of its week only after that time has moved."""

        async def run(lms: LmsClient, request_id: str) -> None:
            for week in self.earlier_weeks:
                await lms.unconfirmed().post(f"{request_id[:32]}-{week.week_id}", week)
            await step.run(lms.unconfirmed(), request_id)

        return replace(step, run=run)

    def is_skipped(self, key: str) -> bool:
        return any(each.verb == Verb.SKIP and each.key == key for each in self.answers)

    def is_told_to_publish(self, step: Step) -> bool:
        return any(each.verb == Verb.PUBLISH and each.key == step.key for each in self.answers)

    def refusal(self, error: LmsError) -> str:
        """Why the nodes refuse one step. Raises the error if it would stop the other steps too."""
        if error.code not in _REFUSALS:
            raise error
        reasons = [f"{name}: {why}" for name, why in error.violations.items() if why != error.message]
        return self.calendar.reread("; ".join(reasons) or str(error.message), self.calendar.absolute)

    def remember(self, origin: Origin) -> None:
        if origin != self.origins.get(origin.item_id):
            self.new_origins.append(origin)

    async def upload(self, lms: LmsClient, source: FolderFile) -> File:
        """Sends the same content only once, also if many items use it."""
        file = described(source)
        if file.sha256 not in self._uploaded and not REHEARSING.get():
            await lms.upload(file.name, file.media_type, source.content())
            self._uploaded.add(file.sha256)
        return file

    async def record(
        self,
        lms: LmsClient,
        entry: Entry[Any],
        item_id: str,
        embedded: Embedded,
        before: Placement | None = None,
    ) -> None:
        """Ends a step: stores the item's pictures and includes, and its origin."""
        self.item_ids[entry.path] = item_id
        if embedded.files or (before and before.embedded):
            files = [
                EmbeddedFile(path=str(each.path), file=await self.upload(lms, each))
                for each in embedded.files
            ]
            await lms.record_embedded(item_id, embedded.text_sha256, files)
        await lms.record_sync([entry.origin(item_id)])

    async def record_unchanged(
        self, name: str, entry: Entry[Any], item_id: str, embedded: Embedded, before: Placement
    ) -> None:
        """An item without other changes needs a step only if its pictures or includes differ."""

        async def run(lms: LmsClient, _request_id: str) -> None:
            await self.record(lms, entry, item_id, embedded, before)

        if embedded.changes(before):
            details = embedded.details(before)
            await self.add(Step(Section.CHANGE, name, details, entry.key, item_id=item_id, run=run))
        else:
            self.remember(entry.origin(item_id))

    def compare(self, entry: Entry[Any], item: Item[Any]) -> Differences:
        return compare(entry.settings, item.settings, item.origin, self.calendar.now())

    def keep(self, name: str, labels: Iterable[object]) -> None:
        """Lists the settings that stay as the chat has set them."""
        if settings := ", ".join(dict.fromkeys(map(str, labels))):
            self.remarks.append(Line(Section.KEPT, name, [settings]))

    async def match[New, Old](
        self, entries: Sequence[Entry[New]], items: Sequence[Item[Old]]
    ) -> tuple[list[tuple[Entry[New], Item[Old] | None]], list[Item[Old]]]:
        """Returns the entries that may be applied, each with its item unless it is new, and the items that
        may be withdrawn. The others get a line: they wait for an answer, or stay withdrawn."""
        matching = await asyncio.to_thread(Matching, entries, items, self.answers, self.calendar.now())
        pairs = []
        for entry in entries:
            item = matching.pairs.get(entry)
            if entry in matching.questions:
                self._ask(entry, matching.questions[entry])
            elif entry in matching.waiting:
                why = _("It waits for your answer about {name}.", name=quoted(matching.waiting[entry].name))
                self.screening.leave_out(entry.key, why)
            elif item and item.withdrawn and not _returns(entry, item):
                why = _("It stays withdrawn.")
                self.remarks.append(Line(Section.KEPT, entry.key, [why], entry.key, [Verb.NEW], item.id))
                self.remember(entry.origin(item.id))
            else:
                pairs.append((entry, item))
                if item:
                    self.item_ids[entry.path] = item.id
        for item in items:
            if item.origin and item in matching.in_doubt:
                self.remember(replace(item.origin, in_doubt=True))
        self._release_paths_and_ids(matching.missing, entries)
        return pairs, [item for item in matching.missing if not (item.withdrawn or self._is_held_back(item))]

    def _ask(self, entry: Entry[Any], item: Item[Any]) -> None:
        details = [_("Is this {name}, or new?", name=quoted(item.name))]
        if item.origin is None:
            details.append(_("That was made in the chat, or synced by an earlier release."))
        elif item.origin.path not in {"", entry.path}:
            details.append(_("That came from {path}.", path=item.origin.path))
        details += [_("That is withdrawn.")] if item.withdrawn else []
        details += [_("It has {work}.", work=item.work)] if item.work else []
        question = [" ".join(details)]
        name = entry.key if entry.path else entry.title or entry.key
        self.remarks.append(Line(Section.QUESTION, name, question, entry.key, ABOUT_IDENTITY, item.id))

    def _release_paths_and_ids(self, missing: Iterable[Item[Any]], entries: Sequence[Entry[Any]]) -> None:
        """An item that the folder lacks gives up a path or an id that now belongs to another item."""
        paths, ids = {entry.path for entry in entries}, {entry.entry_id for entry in entries}
        for origin in (item.origin for item in missing if item.origin):
            path = "" if origin.path in paths else origin.path
            entry_id = "" if origin.entry_id in ids else origin.entry_id
            self.remember(replace(origin, path=path, entry_id=entry_id))

    def _is_held_back(self, item: Item[Any]) -> bool:
        """Whether the item's file is held back, or may have moved to a folder that is not chosen yet. Its
        line then gets a warning, and the item stays."""
        origin = item.origin.path if item.origin else ""
        held = (
            path
            for path, sha256 in self.screening.held_back.items()
            if sha256 in item.files or path == origin
        )
        path = next(held, "") or (self.choices.moved_to(item.origin) if item.origin else "")
        if path in self.screening.lines:
            self.screening.add_to_doubt(
                path, _("The course has it already, as {name}.", name=quoted(item.name))
            )
        return path in self.screening.lines


def _returns(entry: Entry[Any], item: Item[Any]) -> bool:
    """Whether a sync has withdrawn the item, or the folder now says that it is published."""
    before = remembered(item.origin)
    return REMOVED in before or bool(entry.published and before.get(PUBLISHED) != "yes")


def section_of_missing(item: Item[Any]) -> Section:
    return Section.WITHDRAW if item.origin else Section.UNSYNCED


def overwritten(labels: Iterable[object]) -> list[str]:
    """The detail for settings that both the folder and the chat have changed."""
    settings = ", ".join(dict.fromkeys(map(str, labels)))
    return [_("replaces what was changed in the chat: {settings}", settings=settings)] if settings else []
