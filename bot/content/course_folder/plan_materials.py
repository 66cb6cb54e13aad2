"""The steps for materials, which are published or scheduled."""

import asyncio
from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import datetime

from bot.client import (
    File,
    LmsClient,
    Material,
    NewMaterial,
    NewMaterialVersion,
    NewMaterialWithdrawal,
    NewScheduleChange,
    NewScheduledMaterial,
    Origin,
    Placement,
    PublicationState,
    Scheduled,
)
from bot.client.doubtful_parts import explained
from bot.client.weeks import week_id
from bot.content.course_folder.answers import Verb
from bot.content.course_folder.embedding import Embedded
from bot.content.course_folder.file_checks import notes_on_slides, scans_among
from bot.content.course_folder.folder import FolderFile
from bot.content.course_folder.folder_materials import FolderMaterial
from bot.content.course_folder.lines import Section, Step
from bot.content.course_folder.origins import (
    REMOVED,
    Differences,
    Entry,
    Item,
    Settings,
    digest,
    digests,
    encoded,
    opening,
    remembered,
    state_setting,
)
from bot.content.course_folder.plan_schedule import cancellation, cancelled_items, describe_move
from bot.content.course_folder.plan_states import add_with_state, as_removal, state_change
from bot.content.course_folder.steps import Plan, overwritten, posting, section_of_missing
from bot.content.files.archives import portable_name
from bot.content.files.caption_names import is_captions, recordings_for
from bot.content.files.hidden_parts import removed_from_file
from bot.content.reading.reading import WITH_PICTURES
from bot.core.dates import Calendar
from bot.core.errors import ignoring
from bot.core.i18n import N_, _
from bot.core.phrases import title_among
from bot.settings.materials import MATERIAL_SETTINGS, Publication, content_of
from documents.addresses import recording_type
from documents.errors import ExtractionError
from documents.file_names import is_named_as_solution
from documents.formats import format_of
from documents.formats.subtitles import read_captions
from protos.limits import FILE_BYTES_MAX

_COMPARED = MATERIAL_SETTINGS.without("notify")
"""A published material does not store whether students were notified."""
_LABELS = {
    **{setting.origin_key: setting.short_label for setting in _COMPARED},
    "file": N_("File"),
    "name": N_("File"),
    "captions": N_("Captions"),
}


@dataclass(frozen=True, slots=True)
class _Existing:
    id: str
    """The id of the material, or of its scheduled item until it is published."""
    content: NewMaterial
    at: datetime | None = None
    """The scheduled time, or None if the material is published."""
    withdrawn: bool = False
    awaited_week: int | None = None
    """The week with which it is published, instead of at a time."""
    is_unpublished: bool = False
    material_id: str = ""
    """That of an unpublished or scheduled material that students have had before."""

    @property
    def state(self) -> PublicationState:
        if self.withdrawn:
            return PublicationState.WITHDRAWN
        if self.is_unpublished:
            return PublicationState.UNPUBLISHED
        return PublicationState.PUBLISHED if self.at is None else PublicationState.SCHEDULED


async def plan_materials(plan: Plan, materials: Sequence[Material], scheduled: Sequence[Scheduled]) -> None:
    items = [*_items(plan, materials, scheduled), *cancelled_items(plan, scheduled, with_setting="file")]
    items = _with_recordings_paths(items, plan.contents.materials)
    entries = [_with_recordings_hint(_entry(plan, each), items) for each in plan.contents.materials]
    pairs, missing = await plan.match(entries, items)
    new_files = [entry.value.source for entry, item in pairs if item is None or item.content != entry.content]
    notes = await asyncio.to_thread(_notes, new_files)
    for entry, item in pairs:
        about_file = [] if entry.value.captions else notes.get(entry.value.source, [])
        if item and item.value is None:  # It was deleted before students got it.
            is_hidden = remembered(item.origin).get(REMOVED) == "unpublished"
            await _create(plan, entry, about_file, is_hidden=is_hidden)
        elif item and is_captions(entry.path) and _is_recording_from_chat(item):
            await _change_captions(plan, entry, item)
        elif item:
            await _change(plan, entry, item, about_file)
        else:
            await _create(plan, entry, about_file)
    for item in missing:
        if item.value.at is None and item.origin and _is_recording_from_chat(item):
            await _withdraw_captions(plan, item, item.origin)
        elif item.value.at is None:
            withdraw = posting(NewMaterialWithdrawal(material_id=item.id))
            run = as_removal(plan, item, item.value.state, withdraw)
            await plan.add(Step(section_of_missing(item), item.name, key=item.id, run=run))
        elif item.value.at > plan.calendar.now():
            step = cancellation(plan, item, item.value.id, item.name)
            step = replace(step, run=as_removal(plan, item, item.value.state, step.run))
            await plan.add(replace(step, details=[_("Unpublished")]) if item.value.is_unpublished else step)


def _items(
    plan: Plan, materials: Sequence[Material], scheduled: Sequence[Scheduled]
) -> list[Item[_Existing]]:
    existing = {}
    for each in materials:
        if each.file:
            existing[each.id] = _Existing(each.id, content_of(each), withdrawn=each.withdrawn)
    for waiting in scheduled:
        if waiting.material:
            # A material that is hidden until a date keeps its id.
            week = waiting.placement.week if waiting.awaits_week else None
            existing[waiting.material_id or waiting.id] = _Existing(
                waiting.id,
                waiting.material,
                waiting.at,
                False,
                week,
                waiting.awaits_week,
                waiting.material_id,
            )
    titles = [old.content.title for old in existing.values() if not old.withdrawn]
    return [
        Item(
            value=old,
            id=id_,
            origin=plan.origins.get(id_),
            name=title_among(old.id, old.content.title, titles),
            title=old.content.title,
            content=old.content.file.sha256,
            settings=_settings(old.content, None if old.is_unpublished else old.at),
            hint=_hint(old.content),
            withdrawn=old.withdrawn,
            files=frozenset({old.content.file.sha256}),
        )
        for id_, old in existing.items()
    ]


def _with_recordings_paths(
    items: Sequence[Item[_Existing]], materials: Sequence[FolderMaterial]
) -> list[Item[_Existing]]:
    """A new recording takes over the material of captions that were synced before it."""
    synced, stored = {item.origin.path for item in items if item.origin}, {item.content for item in items}
    recordings = {
        str(each.captions.path): str(each.source.path)
        for each in materials
        if each.captions and str(each.source.path) not in synced and each.source.sha256 not in stored
    }
    return [
        replace(item, origin=replace(item.origin, path=recordings[item.origin.path]))
        if item.origin and item.origin.path in recordings and not item.withdrawn
        else item
        for item in items
    ]


def _is_recording_from_chat(item: Item[_Existing]) -> bool:
    if item.origin and not is_captions(item.origin.path):
        return False
    return bool(recording_type(item.value.content.file.name))


def _with_recordings_hint(
    entry: Entry[FolderMaterial], items: Sequence[Item[_Existing]]
) -> Entry[FolderMaterial]:
    """Videos are often kept out of a folder, so its captions may belong to a recording from the chat."""
    if not is_captions(entry.path):
        return entry
    hints = {item.value.content.file.name: item.hint for item in items if not (item.origin or item.withdrawn)}
    recordings = recordings_for(entry.value.source.path.name, hints)
    return replace(entry, hint=hints[recordings[-1]]) if recordings else entry


def _entry(plan: Plan, new: FolderMaterial) -> Entry[FolderMaterial]:
    if plan.contents.awaited_week(str(new.source.path)) is not None:
        new = replace(new, opens=None)
    return Entry(
        value=new,
        key=str(new.source.path),
        path=str(new.source.path),
        entry_id=new.entry_id,
        title=new.content.title,
        content=new.content.file.sha256,
        settings={**_settings(new.content, new.opens), **state_setting(new.published)},
        hint=_hint(new.content),
        week=new.week,
        week_start=plan.contents.weeks.beginning(new.week),
    )


def _settings(content: NewMaterial, opens: datetime | None) -> Settings:
    return {
        **digests(_COMPARED, Publication(content, opens)),
        "file": digest(content.file.sha256),
        "name": digest(portable_name(content.file.name)),
        # Older origins lack this setting, so an empty one would remove captions that came from the chat.
        **({"captions": digest(content.captions.sha256)} if content.captions else {}),
    }


def _hint(content: NewMaterial) -> str:
    return f"{content.topic}/{portable_name(content.file.name).casefold()}"


async def _create(
    plan: Plan, entry: Entry[FolderMaterial], about_file: list[str], *, is_hidden: bool = False
) -> None:
    new, content = entry.value, entry.value.content
    later = new.opens if new.opens and new.opens > plan.calendar.now() else None
    embedded = await _embedded(plan, new, content, later)
    week = plan.contents.awaited_week(entry.path)
    if is_hidden := week is None and (is_hidden or new.published is False):
        later = None

    async def run(lms: LmsClient, request_id: str) -> None:
        await plan.upload(lms, new.source)
        if new.captions:
            await plan.upload(lms, new.captions)
        if week is not None:
            id_ = (
                await lms.post(
                    request_id, NewScheduledMaterial(awaited_week_id=week_id(week), material=content)
                )
            ).item.id
        elif is_hidden:
            id_ = (
                await lms.post(request_id, NewScheduledMaterial(unpublished=True, material=content))
            ).item.id
        elif later:
            id_ = (await lms.post(request_id, NewScheduledMaterial(at=later, material=content))).item.id
        else:
            id_ = (await lms.post(request_id, content)).item.id
        await plan.record(lms, entry, id_, embedded)

    details = [*([plan.calendar.absolute(later)] if later else []), *about_file, *embedded.details()]
    details += await _about_captions(new, None, content.captions)
    details += [] if week is None else [_("with its week")]
    section = Section.SCHEDULE if later or week is not None else Section.PUBLISH
    section = Section.UNPUBLISHED if is_hidden else section
    runs_last = not later and _may_be_solution(content)
    step = Step(section, entry.key, details, entry.key, [Verb.PRIVATE], run=run, runs_last=runs_last)
    if await plan.add(step):
        plan.item_ids[entry.path] = ""


async def _change(
    plan: Plan, entry: Entry[FolderMaterial], item: Item[_Existing], about_file: list[str]
) -> None:
    lms, new, old, now = plan.lms, entry.value, item.value, plan.calendar.now()
    state = state_change(plan, entry, item, old.state, new.opens)
    if state or plan.contents.awaited_week(entry.path) is not None or _stays_hidden(entry, item):
        # The folder's time does not apply, so it keeps the one that staff have given it since, or none.
        item = replace(item, settings={**item.settings, "opens": entry.settings["opens"]})
    differences = plan.compare(entry, item)
    plan.keep(entry.key, (_LABELS[name] for name in differences.from_chat))
    content = _merged(old.content, new.content, differences.from_folder)
    content = replace(content, captions=_merged_captions(new.content, item, differences))
    opens = new.opens if "opens" in differences.from_folder else old.at
    later = opens if opens and opens > now else None
    details = _describe(old.content, content, plan.calendar)
    details += about_file if "file" in differences.from_folder else []
    details += await _about_captions(new, old.content.captions, content.captions)
    if old.at and old.at > now and old.content.silent != content.silent:
        details.append(_("Notification: changed"))
    has_new_content, only_moves = bool(details), old.at is not None and not details
    moves = "opens" in differences.from_folder
    if moves:
        details.append(describe_move(plan, None if old.is_unpublished else old.at, later))
    embedded, before = await _embedded(plan, new, content, later, old), await _placement(lms, old)
    if not (details or state):
        await plan.record_unchanged(entry.key, entry, item.id, embedded, before)
        return

    async def run(lms: LmsClient, request_id: str) -> None:
        if only_moves and moves:
            await lms.post(request_id, NewScheduleChange(scheduled_id=old.id, at=later or now))
        elif has_new_content or moves:
            await _upload_files(plan, lms, content, new, old)
            if old.is_unpublished and old.material_id and not moves:
                await lms.post(request_id, NewMaterialVersion(material_id=old.material_id, material=content))
            elif old.is_unpublished and not moves:
                await lms.post(request_id, NewScheduledMaterial(material=content, scheduled_id=old.id))
            elif old.at is not None:
                await lms.post(
                    request_id, NewScheduledMaterial(at=later or now, material=content, scheduled_id=old.id)
                )
            elif later:
                await lms.post(
                    request_id, NewScheduledMaterial(at=later, material=content, material_id=old.id)
                )
            else:
                silent = content.silent or content.file.sha256 == old.content.file.sha256
                await lms.post(
                    request_id,
                    NewMaterialVersion(material_id=old.id, material=replace(content, silent=silent)),
                )
        await plan.record(lms, entry, item.id, embedded, before)

    details += embedded.details(before)
    details += overwritten(_LABELS[name] for name in differences.from_both)
    section = Section.HIDE if old.at is None and later else Section.CHANGE
    runs_last = not later and _may_be_solution(content)
    await add_with_state(
        plan,
        state,
        Step(
            section,
            entry.key,
            details,
            entry.key,
            [Verb.PRIVATE, Verb.NEW],
            item.id,
            run=run,
            runs_last=runs_last,
        ),
    )


def _stays_hidden(entry: Entry[FolderMaterial], item: Item[_Existing]) -> bool:
    """A new time in the folder publishes only what has waited for its week from the start."""
    old, had_time = item.value, remembered(item.origin).get("opens", opening(None)) != opening(None)
    waits_for_week = old.awaited_week is not None and not (old.material_id or had_time)
    return old.is_unpublished and (entry.published is False or not waits_for_week)


async def _change_captions(plan: Plan, entry: Entry[FolderMaterial], recording: Item[_Existing]) -> None:
    """Compares the entry's file with the recording's captions. The recording keeps its settings and time."""
    new, old = entry.value, recording.value.content
    joined = replace(new, content=replace(old, captions=new.content.file), captions=new.source)
    compared = {**entry.settings, "file": recording.settings.get("captions", "")}
    await _change(plan, replace(entry, value=joined), replace(recording, settings=compared), [])


async def _withdraw_captions(plan: Plan, recording: Item[_Existing], origin: Origin) -> None:
    """The folder had only the captions, so the recording stays. So do other captions from the chat."""
    old, synced = recording.value.content, remembered(origin)
    if not old.captions or synced.get("file") != recording.settings["captions"]:
        return

    async def run(lms: LmsClient, request_id: str) -> None:
        await lms.post(
            request_id,
            NewMaterialVersion(material_id=recording.id, material=replace(old, captions=None, silent=True)),
        )
        await lms.record_sync([replace(origin, settings=encoded({**synced, "file": ""}))])

    await plan.add(Step(Section.WITHDRAW, old.captions.name, key=recording.id, run=run))


async def _upload_files(
    plan: Plan, lms: LmsClient, content: NewMaterial, new: FolderMaterial, old: _Existing
) -> None:
    if new.captions and content.captions != old.content.captions:
        await plan.upload(lms, new.captions)
    if content.captions and content.file.sha256 == old.content.file.sha256:
        return  # nodes that know captions need no second upload of the recording
    # A file from the chat is uploaded again, because a colleague may have sent it.
    is_in_folder = content.file.sha256 == new.content.file.sha256
    await (plan.upload(lms, new.source) if is_in_folder else lms.upload_again(old.id, content.file))


def _merged_captions(new: NewMaterial, item: Item[_Existing], differences: Differences) -> File | None:
    """Captions from the chat stay until the folder has another recording or other captions."""
    if {"file", "captions"}.intersection(differences.from_folder):
        return new.captions
    came_from_folder = remembered(item.origin).get("captions") == item.settings.get("captions")
    return None if came_from_folder and new.captions is None else item.value.content.captions


async def _about_captions(new: FolderMaterial, before: File | None, after: File | None) -> list[str]:
    if before == after:
        return []
    if new.captions is None:
        return [_("without its captions")]
    return [
        _("Captions: {file}", file=new.captions.path.name),
        *await asyncio.to_thread(_damage, new.captions),
    ]


def _damage(captions: FolderFile) -> list[str]:
    try:
        line = read_captions(captions.read()).damaged_line
    except ExtractionError:
        return [_("the captions cannot be read")]
    return [_("line {line} of the captions is damaged", line=line)] if line else []


def _may_be_solution(content: NewMaterial) -> bool:
    return is_named_as_solution(content.title, content.file.name) or content.unquotable


def _merged(old: NewMaterial, new: NewMaterial, changed: Sequence[str]) -> NewMaterial:
    """Takes the changed settings from `new`. A file from the chat keeps its name, which gives its format."""
    is_renamed = "name" in changed and old.file.sha256 == new.file.sha256
    merged = _COMPARED.merged(Publication(old), Publication(new), changed).content
    return replace(merged, file=new.file if "file" in changed or is_renamed else old.file, silent=new.silent)


async def _read(lms: LmsClient, content: NewMaterial, new: FolderMaterial, old: _Existing) -> bytes:
    """The file of `content`, from the folder or the course."""
    if content.file.sha256 == new.content.file.sha256:
        return new.source.read()
    return (await lms.download(old.id, content.file.sha256))[1]


async def _embedded(
    plan: Plan,
    new: FolderMaterial,
    content: NewMaterial,
    later: datetime | None,
    old: _Existing | None = None,
) -> Embedded:
    """The pictures and includes of the file that the course will have, which may be one from the chat."""
    if format_of(content.file.name) not in WITH_PICTURES or content.file.size > FILE_BYTES_MAX:
        return Embedded(content.file.sha256)
    data = await _read(plan.lms, content, new, old) if old else new.source.read()
    path, opens = str(new.source.path), later or plan.calendar.now()
    embedder = plan.contents.embedder
    return await asyncio.to_thread(embedder.for_file, path, content.file.name, data, new.week, opens)


async def _placement(lms: LmsClient, old: _Existing) -> Placement:
    """Reads the item's embedded files, which lists of items leave out."""
    if format_of(old.content.file.name) not in WITH_PICTURES:
        return Placement()
    if old.at is None:
        return (await lms.get(Material, old.id)).placement
    with ignoring("NOT_FOUND"):
        return (await lms.get(Scheduled, old.id)).placement
    return Placement()  # it was published a moment ago


def _notes(files: Sequence[FolderFile]) -> dict[FolderFile, list[str]]:
    """Says what students and the tutor do not get of each file, and what slides bring along."""
    scans, in_slides = scans_among(files), notes_on_slides(files)
    notes = {}
    for file in files:
        if format_of(file.path.name) is None:
            notes[file] = [_("only for download: the tutor cannot read it")]
        elif is_captions(file.path.name) and (damage := _damage(file)):
            notes[file] = damage
        elif file.path in scans:
            notes[file] = [_("looks like a scan, which the tutor cannot read")]
        elif in_slides.get(file.path):
            notes[file] = [explained(in_slides[file.path])]
        elif removed := removed_from_file(file.path.name, file.content()):
            notes[file] = [removed]
    return notes


def _describe(old: NewMaterial, new: NewMaterial, calendar: Calendar) -> list[str]:
    details = [_("new content")] if old.file.sha256 != new.file.sha256 else []
    if portable_name(old.file.name) != portable_name(new.file.name):
        details.append(_("was {name}", name=old.file.name))
    return details + _COMPARED.changes(Publication(old), Publication(new), calendar)
