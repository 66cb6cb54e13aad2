"""Announcements for the course, for sections or for those who have not handed in, and their corrections."""

import math
from bisect import bisect_left, bisect_right
from collections.abc import Sequence
from typing import NamedTuple

from peewee import JOIN, ModelSelect, fn

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignments import changeable_assignment
from lms_cluster.classroom.context import ApplyContext, Search
from lms_cluster.classroom.events import MailText, Showing, declare_event
from lms_cluster.classroom.names import shown_name
from lms_cluster.classroom.operations import collection, command
from lms_cluster.classroom.people.accounts import class_list
from lms_cluster.classroom.permissions import READERS, STAFF, Principal, require_allowed
from lms_cluster.classroom.questions.outdated_answers import mark_replaced, mark_withdrawn
from lms_cluster.classroom.questions.resumed_answers import resume_answers
from lms_cluster.classroom.rules_versions import EXPECTATIONS_VERSION
from lms_cluster.classroom.section_members import SectionNames, members, sections_of
from lms_cluster.classroom.standing.expectations import Expectations
from lms_cluster.classroom.text_versions import ITEM, changed_words, describe_edits, edits_of, replace_text
from lms_cluster.classroom.times import timestamp
from lms_cluster.classroom.validation import Fields, require_text
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.limits import TEXT_CHARACTERS_MAX
from storage.state.connection import PARAMETER, CompiledSelect
from storage.state.events import Audience
from storage.state.models.course import Announcement
from storage.state.models.people import User
from storage.state.models.schedule import publication_times
from storage.state.models.sections import (
    AnnouncementRecipient,
    AnnouncementSection,
    SectionMember,
    is_for_class,
)
from storage.state.sets import insert_rows, values

_sections = CompiledSelect(
    AnnouncementSection.select(AnnouncementSection.section)
    .where(AnnouncementSection.announcement == PARAMETER)
    .order_by(AnnouncementSection.section)
)
_recipients = CompiledSelect(
    AnnouncementRecipient.select(AnnouncementRecipient.user)
    .where(AnnouncementRecipient.announcement == PARAMETER)
    .order_by(AnnouncementRecipient.user)
)
_any_recipient = CompiledSelect(AnnouncementRecipient.select(AnnouncementRecipient.announcement).limit(1))
_any_unpublished = CompiledSelect(
    Announcement.select(Announcement.number).where(Announcement.unpublished > 0).limit(1)
)
_count_recipients = CompiledSelect(
    AnnouncementRecipient.select(fn.COUNT(AnnouncementRecipient.user)).where(
        AnnouncementRecipient.announcement == PARAMETER
    )
)

declare_event(
    lms.EVENT_KIND_ANNOUNCEMENT,
    of=lms.KIND_ANNOUNCEMENT,
    mail=MailText(en="An announcement", de="Eine Ankündigung"),
)
declare_event(
    lms.EVENT_KIND_ANNOUNCEMENT_EDITED,
    of=lms.KIND_ANNOUNCEMENT,
    mail=MailText(en="An announcement was corrected", de="Eine Ankündigung wurde korrigiert"),
)


class Readers(NamedTuple):
    """The sections or the usernames that an announcement is for. Without either, it is for the course."""

    sections: Sequence[str]
    recipients: Sequence[str] = ()


@command(
    "announce",
    posted="announcement",
    roles=STAFF,
    action="announce",
    label="{author} makes an announcement",
)
def announce(data: lms.NewAnnouncement, context: ApplyContext) -> lms.PostResponse:
    checked = checked_announcement(data, context)
    recipients = (
        _without_work(data.without_work, checked.sections, context.version) if data.without_work else []
    )
    if recipients:
        checked.ClearField("sections")
    row = add_announcement(checked, context.author.username, context)
    readers = Readers(checked.sections, recipients)
    insert_rows(AnnouncementRecipient._meta.sorted_fields, ((row.number, each) for each in recipients))
    notify_readers(lms.EVENT_KIND_ANNOUNCEMENT, row, readers, context.author.username, context)
    return context.accepted(_item(row, context.author, readers.sections, len(recipients)))


def _without_work(assignment_id: str, sections: Sequence[str], version: int) -> list[str]:
    """Raises LmsError as `changeable_assignment`, and NOBODY_WITHOUT_WORK."""
    assignment, students = changeable_assignment(assignment_id), class_list()
    if sections:
        students = students.where(User.username.in_(members(sections)))
    names = values(students)
    expectations = Expectations([assignment], names, with_drafts=True)
    left_out = expectations.settled | (
        expectations.not_expected if version >= EXPECTATIONS_VERSION else set()
    )
    if not (found := sorted(name for name in names if (assignment.number, name) not in left_out)):
        raise lms_error("NOBODY_WITHOUT_WORK", assignment=assignment_id)
    return found


def checked_announcement(data: lms.NewAnnouncement, context: ApplyContext) -> lms.NewAnnouncement:
    """Validates the announcement, and spells its sections as they are stored. Raises LmsError INVALID_FIELD,
    NOT_OWN_SECTIONS."""
    fields = Fields()
    fields.text("text", data.text, TEXT_CHARACTERS_MAX)
    sections = SectionNames().existing(fields, "sections", data.sections) if data.sections else []
    fields.done()
    require_own_sections(sections, context.author)
    return lms.NewAnnouncement(text=data.text, sections=sections)


def add_announcement(data: lms.NewAnnouncement, author: str, context: ApplyContext) -> Announcement:
    """`data` must come from `checked_announcement`."""
    row: Announcement = Announcement.create(text=data.text, author=author, announced_ms=context.now_ms)
    for section in data.sections:
        AnnouncementSection.create(announcement=row, section=section)
    return row


def require_own_sections(sections: Sequence[str], author: Principal) -> None:
    """Raises LmsError NOT_OWN_SECTIONS."""
    is_own = bool(sections) and set(sections) <= set(sections_of(author.username))
    if not is_own and not author.may(lms.PERMISSION_ANNOUNCEMENTS):
        raise lms_error("NOT_OWN_SECTIONS")


def notify_readers(
    kind: lms.EventKind.ValueType, row: Announcement, readers: Readers, author: str, context: ApplyContext
) -> None:
    """Notifies the readers, except `author`."""
    id_ = ids.ANNOUNCEMENT.id(row.number)
    if readers.recipients:
        context.notify_each(kind, [(id_, each) for each in readers.recipients])
    elif readers.sections:
        usernames = values(members(readers.sections).distinct().order_by(SectionMember.user))
        context.notify_each(kind, [(id_, each) for each in usernames if each != author])
    else:
        context.notify(kind, id_, Audience.COURSE, author)


def _sections_of(row: Announcement) -> list[str]:
    return [section for (section,) in _sections.tuples(row.number)]


def readers_of(row: Announcement) -> Readers:
    return Readers(_sections_of(row), [username for (username,) in _recipients.tuples(row.number)])


def require_may_change(row: Announcement, user: Principal) -> None:
    """Raises LmsError NOT_ALLOWED, NOT_OWN_SECTIONS."""
    if row.author_id != user.username:
        require_allowed(user, lms.PERMISSION_ANNOUNCEMENTS, "edit_announcement")
    readers = readers_of(row)
    if not readers.recipients:
        require_own_sections(readers.sections, user)


def hide_announcement(row: Announcement, context: ApplyContext) -> None:
    context.take_back(ids.ANNOUNCEMENT.id(row.number))
    row.unpublished = True
    row.save()
    mark_withdrawn(ids.ANNOUNCEMENT.id(row.number), context)


def show_announcement(row: Announcement, how: Showing, context: ApplyContext) -> None:
    row.unpublished = False
    if how.is_new:
        row.announced_ms = context.now_ms
    row.save()
    resume_answers(ids.ANNOUNCEMENT.id(row.number), context)
    if how.notifies:
        notify_readers(lms.EVENT_KIND_ANNOUNCEMENT, row, readers_of(row), how.author, context)


@command(
    "edit_announcement",
    posted="announcement_edit",
    roles=STAFF,
    action="correct announcements",
    label="{author} corrects an announcement",
    correctable=True,
)
def edit_announcement(data: lms.NewAnnouncementEdit, context: ApplyContext) -> lms.PostResponse:
    row = ids.ANNOUNCEMENT.existing(Announcement, data.announcement_id)
    if row.past_term:
        raise lms_error("PAST_TERM", item=data.announcement_id)
    require_may_change(row, context.author)
    require_text("text", data.text, TEXT_CHARACTERS_MAX)
    id_ = ids.ANNOUNCEMENT.id(row.number)
    replace_text(id_, ITEM, row.text, data.text, context, data.edits)
    context.detail = changed_words(row.text, data.text)
    row.text = data.text
    row.save()
    mark_replaced(id_, row.text)
    if not row.unpublished:
        context.take_back(id_)
    if not (data.silent or row.unpublished):
        author = context.author.username
        notify_readers(lms.EVENT_KIND_ANNOUNCEMENT_EDITED, row, readers_of(row), author, context)
    return context.accepted(announcement_item(row, context.author, edits_of([id_])[id_, ITEM]))


@collection(
    lms.KIND_ANNOUNCEMENT,
    ids=ids.ANNOUNCEMENT,
    see_all=READERS,
    filters=["since"],
    windows=True,
)
def find_announcements(search: Search) -> list[lms.Item]:
    query, total = readable_announcements(search)
    page = list(search.page(query, Announcement.number, total))
    edits = edits_of(ids.ANNOUNCEMENT.id(row.number) for row in page)
    items = [
        announcement_item(row, search.principal, edits.get((ids.ANNOUNCEMENT.id(row.number), ITEM), ()))
        for row in page
    ]
    times = publication_times([item.id for item in items if item.announcement.unpublished])
    for item in items:
        if item.id in times:
            item.announcement.publish_at.FromMilliseconds(times[item.id])
    if search.keys is not None:
        student = not search.principal.is_staff
        for item in items:
            given = item.announcement
            describe_edits(given.edits, item.id, ITEM, given.text, student=student)
    return items


def readable_announcements(search: Search) -> tuple[ModelSelect[Announcement], int | None]:
    """Those that the reader may see, and their number if it is known. The caller restricts the term."""
    # An outer join, which SQLite leaves out when it counts the rows.
    query = Announcement.select(Announcement, User).join(User, JOIN.LEFT_OUTER)
    total = None
    if search.since_ms:
        query = query.where(Announcement.announced_ms >= search.since_ms)
    elif search.keys is None:
        numbers = _numbers_of_term(search.past_term)
        query, total = query.where(Announcement.number.between(numbers.start, numbers.stop - 1)), len(numbers)
    if search.principal.sees_only_open and (AnnouncementSection.select().exists() or _any_recipient.first()):
        received = AnnouncementRecipient.select(AnnouncementRecipient.announcement).where(
            AnnouncementRecipient.user == search.principal.username
        )
        is_own = Announcement.number.in_(_for_sections_of(search)) | Announcement.number.in_(received)
        query, total = query.where(is_for_class() | is_own), None
    if search.principal.sees_only_open and _any_unpublished.first():
        query, total = query.where(~Announcement.unpublished), None
    return query, total


def _for_sections_of(search: Search) -> ModelSelect[AnnouncementSection]:
    """Selects the numbers of the announcements for the sections that the reader was in, in their term."""
    own = (SectionMember.section == AnnouncementSection.section) & (
        SectionMember.user == search.principal.username
    )
    announcement = Announcement.alias()
    return (
        AnnouncementSection.select(AnnouncementSection.announcement)
        .join(announcement, on=(AnnouncementSection.announcement == announcement.number))
        .join(SectionMember, on=own & (SectionMember.past_term == announcement.past_term))
    )


def _numbers_of_term(past_term: int) -> range:
    """Found by binary search: announcements are never deleted, so each term has consecutive numbers."""

    def term_of(number: int) -> float:
        return Announcement.get_by_id(number).past_term or math.inf

    numbers = range(1, (Announcement.select(fn.MAX(Announcement.number)).scalar() or 0) + 1)
    term = past_term or math.inf
    return numbers[bisect_left(numbers, term, key=term_of) : bisect_right(numbers, term, key=term_of)]


def announcement_item(row: Announcement, reader: Principal, edits: Sequence[lms.TextEdit]) -> lms.Item:
    ((recipients,),) = _count_recipients.tuples(row.number)
    item = _item(row, row.author, _sections_of(row), recipients if reader.is_staff else min(recipients, 1))
    item.announcement.edits.extend(edits)
    return item


def _item(row: Announcement, author: User | Principal, sections: Sequence[str], recipients: int) -> lms.Item:
    data = lms.Announcement(
        text=row.text,
        author=shown_name(author),
        announced_at=timestamp(row.announced_ms),
        sections=sections,
        recipients=recipients,
        unpublished=row.unpublished,
    )
    return lms.Item(id=ids.ANNOUNCEMENT.id(row.number), announcement=data)
