"""The effects of announcements, and of scheduling them and materials."""

from collections.abc import Iterator

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.course.schedule import changeable_item, content_of, replaced_files, title_of
from lms_cluster.classroom.effect import Effect, effects_of
from lms_cluster.classroom.materials.captions import only_joins
from lms_cluster.classroom.materials.material_changes import current_material_effects
from lms_cluster.classroom.times import utc
from protos import lms_pb2 as lms
from protos.command_pb2 import ScheduleMaterial
from storage.state.models.course import Announcement
from storage.state.models.schedule import WITH_WEEK_MS


@effects_of("change_schedule")
def _change_schedule_effects(
    data: lms.NewScheduleChange | lms.NewScheduledAnnouncement | ScheduleMaterial, context: ApplyContext
) -> Iterator[Effect]:
    if data.scheduled_id:
        row = changeable_item(data.scheduled_id, context)
        content, text = content_of(row), title_of(row)
        if row.at_ms == WITH_WEEK_MS:
            yield Effect("CURRENT_UNPUBLISHED", content, text=text)
        else:
            yield Effect("CURRENT_SCHEDULED", content, text=text, when=utc(row.at_ms or 0))


@effects_of("schedule_material")
def _schedule_material_effects(data: ScheduleMaterial, context: ApplyContext) -> Iterator[Effect]:
    if only_joins(data.version.material, *replaced_files(data)):
        return
    yield from _change_schedule_effects(data, context)
    if data.material_id and not data.scheduled_id:
        yield from current_material_effects(data, context)


@effects_of("announce")
def _announce_effects(data: lms.NewAnnouncement, context: ApplyContext) -> Iterator[Effect]:
    """A client can take the sections from the author's account. Who is in them does not count."""
    if data.sections:
        yield Effect("FOR_SECTIONS", sections=", ".join(data.sections))


@effects_of("schedule_announcement")
def _schedule_announcement_effects(
    data: lms.NewScheduledAnnouncement, context: ApplyContext
) -> Iterator[Effect]:
    yield from _change_schedule_effects(data, context)
    yield from _announce_effects(data.announcement, context)


@effects_of("edit_announcement")
def _edit_announcement_effects(data: lms.NewAnnouncementEdit, context: ApplyContext) -> Iterator[Effect]:
    if row := Announcement.get_or_none(number=ids.ANNOUNCEMENT.number(data.announcement_id)):
        yield Effect("CURRENT_TEXT", text=row.text)
