"""Whether a sync publishes, unpublishes or restores an item that the course has already.

An entry without `published` leaves the state as it is, so no other change in the folder can publish what
staff have unpublished. Only an item that a sync has withdrawn returns with its file.
"""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import datetime
from typing import Any

from bot.client import LmsClient, NewPublication, Publication, PublicationState
from bot.content.course_folder.lines import Line, Run, Section, Step
from bot.content.course_folder.origins import PUBLISHED, REMOVED, Entry, Item, encoded, remembered
from bot.content.course_folder.steps import Plan, StepPreview, rehearse_step
from bot.core.i18n import _
from bot.core.previews.effects import Preview, collecting_previews, report
from bot.core.previews.rehearsal import REHEARSING


@dataclass(frozen=True, slots=True)
class StateChange:
    before: PublicationState
    after: Publication

    @property
    def hides(self) -> bool:
        return self.after.state is PublicationState.UNPUBLISHED

    @property
    def restores(self) -> bool:
        return self.before is PublicationState.WITHDRAWN


def state_change(
    plan: Plan, entry: Entry[Any], item: Item[Any], state: PublicationState, opens: datetime | None = None
) -> StateChange | None:
    """`state` is the item's, and `opens` the folder's time for it. If it returns None although the folder has
    another state, the plan gets a line."""
    wanted, is_unpublished = entry.published, state is PublicationState.UNPUBLISHED
    if state is PublicationState.WITHDRAWN:
        wanted = wanted is not False and remembered(item.origin).get(REMOVED) != "unpublished"
    elif wanted is None:
        if is_unpublished and remembered(item.origin).get(PUBLISHED) == "no":
            _keep(plan, item, _("It stays unpublished. To publish it, write published = true."))
        return None
    elif wanted is not is_unpublished:
        return None
    elif entry.settings[PUBLISHED] == remembered(item.origin).get(PUBLISHED):
        _keep(plan, item, _("It stays unpublished.") if is_unpublished else _("It stays published."))
        return None
    if not wanted:
        return StateChange(state, Publication(item_id=item.id, state=PublicationState.UNPUBLISHED))
    if opens and opens > plan.calendar.now():
        return StateChange(state, Publication(item_id=item.id, state=PublicationState.SCHEDULED, at=opens))
    return StateChange(state, Publication(item_id=item.id, state=PublicationState.PUBLISHED))


def _keep(plan: Plan, item: Item[Any], why: str) -> None:
    plan.remarks.append(Line(Section.KEPT, item.name, [why]))


async def add_with_state(
    plan: Plan, change: StateChange | None, step: Step, preview: StepPreview | None = None
) -> bool:
    """Adds the step, which changes the item's content and stores its origin, together with its new state."""
    if change is None:
        return await plan.add(step, preview)
    after = replace(change.after, restores=change.restores)
    request = NewPublication(items=[after])
    hidden = NewPublication(items=[replace(after, state=PublicationState.UNPUBLISHED, at=None)])

    async def run(lms: LmsClient, request_id: str) -> None:
        """Students get neither the new content of what is hidden, nor the old content of what returns."""
        if REHEARSING.get():  # It ends at the first write, and looks for the solution of open work.
            await lms.post(request_id, request)
        if change.restores:
            # The nodes cannot preview the change of a withdrawn item, so its effects are not known.
            await lms.unconfirmed().post(f"{request_id[:32]}-hidden", hidden)
            await step.run(lms.unconfirmed(), request_id)
        else:
            if change.before is PublicationState.PUBLISHED:
                await lms.post(f"{request_id[:32]}-hidden", hidden)
            await step.run(lms, request_id)
        if change.before is not PublicationState.PUBLISHED:
            await _set_state(lms, f"{request_id[:32]}-state", request)

    async def preview_both(request_id: str) -> Sequence[str] | None:
        with collecting_previews() as previews:
            await plan.lms.previewing.post(request_id, request)
        found = Preview.sum_of(previews)
        report(found)
        warnings = [
            each.text.with_times(plan.calendar.absolute)
            for each in found.effects
            if each.listed and not each.kind.is_secret  # the card lists that one
        ]
        if change.restores:
            return warnings
        for each in await rehearse_step(step, plan.lms):
            report(each)
        return [*warnings, *((await preview(request_id) if preview else None) or ())]

    section, details = _line(plan, change)
    both = replace(step, section=section, details=[*details, *step.details], run=run)
    return await plan.add(both, preview_both)


async def _set_state(lms: LmsClient, request_id: str, request: NewPublication) -> None:
    """The step has just changed the item, so only warnings must still be those that the list has shown."""
    if (consent := lms.options.consent) and consent.effects is not None:
        with collecting_previews() as previews:
            await lms.previewing.post(request_id, request)
        consent.effects |= {each.digest for each in Preview.sum_of(previews).effects if not each.listed}
    await lms.post(request_id, request)


def _line(plan: Plan, change: StateChange) -> tuple[Section, list[str]]:
    restored = [_("restored")] if change.restores else []
    if change.hides:
        return (Section.UNPUBLISHED, restored) if restored else (Section.UNPUBLISH, [])
    if change.after.at:
        return Section.SCHEDULE, [*restored, plan.calendar.absolute(change.after.at)]
    return Section.PUBLISH, restored or [_("was unpublished")]


def as_removal(plan: Plan, item: Item[Any], state: PublicationState, withdraw: Run) -> Run:
    """Notes in the origin that the item was withdrawn only because the folder lacks it."""

    async def run(lms: LmsClient, request_id: str) -> None:
        await withdraw(lms, request_id)
        if item.origin:
            origin = next((each for each in plan.new_origins if each.item_id == item.id), item.origin)
            before = "unpublished" if state is PublicationState.UNPUBLISHED else "published"
            settings = encoded({**remembered(origin), REMOVED: before})
            await lms.record_sync([replace(origin, settings=settings)])

    return run
