"""Joins uploaded captions and recordings with each other, and with those that the course has."""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import datetime

from bot.chat import Chat
from bot.client import (
    File,
    Material,
    NewMaterial,
    NewMaterialVersion,
    NewScheduledMaterial,
    Receipt,
    Scheduled,
)
from bot.client.weeks import week_id
from bot.commands.materials.scheduled_cards import LONG_AGO
from bot.content.files.caption_names import (
    captions_by_recording,
    distance,
    is_captions,
    meeting_of,
    preference,
    recordings_for,
)
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.i18n import _
from bot.core.messages import FileRef
from bot.settings.materials import content_of
from documents.addresses import recording_type
from documents.screening import title_of


@dataclass(frozen=True, slots=True)
class Stored:
    item: Material | Scheduled
    content: NewMaterial


@dataclass(frozen=True, slots=True)
class Upload:
    """One write of a material."""

    content: NewMaterial
    at: datetime | None = None
    week: int | None = None
    """It is published with this week."""
    joined: Stored | None = None
    """The item that has the other file, and gets both."""
    replaced: Stored | None = None
    """The item that gets this content instead of its own."""

    @property
    def adds_captions(self) -> bool:
        return self.joined is not None and self.joined.content.file == self.content.file

    @property
    def changes_nothing(self) -> bool:
        return self.replaced is not None and self.replaced.content == self.content

    async def save(self, chat: Chat, request_id: str) -> Receipt[Material] | Receipt[Scheduled]:
        if self.replaced:
            return await self._replace(self.replaced.item, chat, request_id)
        old = self.joined.item if self.joined else None
        scheduled_id = old.id if isinstance(old, Scheduled) else ""
        material_id = old.id if isinstance(old, Material) else ""
        if self.week is not None:
            return await chat.lms.post(
                request_id,
                NewScheduledMaterial(
                    awaited_week_id=week_id(self.week),
                    material=self.content,
                    scheduled_id=scheduled_id,
                    material_id=material_id,
                ),
            )
        if self.at or scheduled_id:
            return await chat.lms.post(
                request_id,
                NewScheduledMaterial(
                    at=self.at or LONG_AGO,
                    material=self.content,
                    scheduled_id=scheduled_id,
                    material_id=material_id,
                ),
            )
        if material_id:
            return await chat.lms.post(
                request_id, NewMaterialVersion(material_id=material_id, material=self.content)
            )
        return await chat.lms.post(request_id, self.content)

    async def _replace(
        self, old: Material | Scheduled, chat: Chat, request_id: str
    ) -> Receipt[Material] | Receipt[Scheduled]:
        """The item keeps its state. One that is on hold becomes unpublished, because its time has passed."""
        if isinstance(old, Material) or old.material_id:
            material_id = old.id if isinstance(old, Material) else old.material_id
            new = NewMaterialVersion(material_id=material_id, material=self.content)
            return await chat.lms.post(request_id, new)
        waiting = NewScheduledMaterial(material=self.content, scheduled_id=old.id, unpublished=True)
        if old.at and not (old.awaits_week or old.stopped):
            waiting = replace(waiting, at=old.at, unpublished=False)
        return await chat.lms.post(request_id, waiting)


def main_files[Named: (File, FileRef)](files: Sequence[Named]) -> list[Named]:
    """Leaves out the captions of the recordings among the files."""
    paired = captions_by_recording(file.name for file in files)
    return [file for file in files if not any(file.name in names for names in paired.values())]


def captions_among(files: Sequence[File], recording: File) -> File | None:
    best = captions_by_recording(file.name for file in files).get(recording.name, [])[:1]
    return next((file for file in files if file.name in best), None)


async def stored_materials(chat: Chat, files: Sequence[File | FileRef]) -> list[Stored]:
    """The `current_materials`, if any of the files could join one."""
    if not any(is_captions(file.name) or recording_type(file.name) for file in files):
        return []
    return await current_materials(chat)


async def current_materials(chat: Chat) -> list[Stored]:
    """The published materials, and then the unpublished and the scheduled ones."""
    published = [
        Stored(each, content_of(each)) for each in await chat.lms.get_all(Material) if not each.withdrawn
    ]
    return published + [
        Stored(each, each.material) for each in await chat.lms.get_all(Scheduled) if each.material
    ]


def recordings_named_like(captions: str, stored: Sequence[Stored]) -> list[Stored]:
    names = recordings_for(captions, (each.content.file.name for each in stored))
    return [each for each in stored if each.content.file.name in names]


def last_meeting(recordings: Sequence[Stored]) -> list[Stored]:
    """The last recording, with the other layouts of its meeting. If names repeat, a scheduled one thus gets
    the captions, which publishes nothing early."""

    def meeting(recording: Stored) -> tuple[str, str]:
        return meeting_of(recording.content.file.name), recording.content.topic

    by_name = {
        each.content.file.name: each for each in recordings if meeting(each) == meeting(recordings[-1])
    }
    return list(by_name.values())


def joined_with(stored: Sequence[Stored], uploads: Sequence[Upload]) -> list[Upload]:
    """The writes for these new materials. A stored item gets at most one. Raises BadValue."""
    writes: dict[int, list[Upload]] = {}
    used: set[str] = set()
    for position, upload in sorted(
        enumerate(uploads), key=lambda pair: preference(pair[1].content.file.name)
    ):
        topic = upload.content.topic.casefold()
        near = [each for each in stored if not topic or each.content.topic.casefold() in {"", topic}]
        if recordings := _recordings_for(upload, near):
            free = [each for each in recordings if each.item.id not in used]
            writes[position] = [_with_captions(each, upload.content) for each in free]
        else:
            writes[position] = [
                _with_stored_captions(upload, [each for each in near if each.item.id not in used])
            ]
        used.update(write.joined.item.id for write in writes[position] if write.joined)
    return [write for position in sorted(writes) for write in writes[position]]


def _recordings_for(upload: Upload, stored: Sequence[Stored]) -> list[Stored]:
    """Captions for a later time join no recording that students get before it."""
    recordings = last_meeting(recordings_named_like(upload.content.file.name, stored))
    if upload.at is None:
        return recordings
    return [
        each
        for each in recordings
        if isinstance(each.item, Scheduled) and each.item.at and each.item.at >= upload.at
    ]


def _with_captions(recording: Stored, captions: NewMaterial) -> Upload:
    """The recording keeps its settings and its time. Raises BadValue."""
    item, old = recording.item, recording.content
    content = replace(old, captions=captions.file, unquotable=old.unquotable or captions.unquotable)
    if isinstance(item, Material):
        return Upload(replace(content, silent=True), joined=recording)
    if item.stopped:  # Its time has passed, so saving it could publish it.
        label = phrases.item_label(item.id, old.title)
        raise BadValue(_("{item} is on hold. Give it a new date before you add captions.", item=label))
    return Upload(content, item.at, item.placement.week if item.awaits_week else None, recording)


def _with_stored_captions(upload: Upload, stored: Sequence[Stored]) -> Upload:
    """A recording takes over the material of captions that came before it."""
    new = upload.content
    fitting = [
        each
        for each in reversed(stored)
        if distance(each.content.file.name, new.file.name) is not None and not _comes_later(each, upload)
    ]
    if not fitting:
        return upload
    joined = min(fitting, key=lambda each: preference(each.content.file.name))
    old = joined.content
    keeps_title = new.title == title_of(new.file.name) and old.title != title_of(old.file.name)
    content = replace(
        new,
        title=old.title if keeps_title else new.title,
        topic=new.topic or old.topic,
        captions=new.captions or old.file,
        unquotable=new.unquotable or old.unquotable,
    )
    return replace(upload, content=content, joined=joined)


def _comes_later(captions: Stored, recording: Upload) -> bool:
    """Whether joining would publish the captions early. They may be those of a later week."""
    if isinstance(captions.item, Material) or recording.week is not None:
        return False
    if captions.item.awaits_week or captions.item.at is None or recording.at is None:
        return True
    return captions.item.at > recording.at


async def doubts_about_captions(chat: Chat, file: FileRef) -> list[str]:
    if not is_captions(file.name) or recordings_named_like(file.name, await stored_materials(chat, [file])):
        return []
    withdrawn = [each.file.name for each in await chat.lms.get_all(Material) if each.file and each.withdrawn]
    if not recordings_for(file.name, withdrawn):
        return []
    return [_("{file}: its recording is withdrawn, but students would get this text.", file=file.name)]


def captions_lines(content: NewMaterial) -> list[str]:
    return [_("Captions: {file}", file=content.captions.name)] if content.captions else []


def unused_lines(files: Sequence[File], saved: Sequence[NewMaterial]) -> list[str]:
    used = {file for content in saved for file in (content.file, content.captions)}
    return [
        _("{file} is left out, because a recording has only one caption file.", file=file.name)
        for file in files
        if file not in used
    ]
