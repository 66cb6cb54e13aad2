"""Sections: their names, their members, and the list of them."""

from __future__ import annotations

from collections.abc import Sequence

from lms_cluster.classroom.assignments.section_dates import keep_passed_dates
from lms_cluster.classroom.context import ApplyContext, Search
from lms_cluster.classroom.names import shown_name
from lms_cluster.classroom.operations import collection, command
from lms_cluster.classroom.people.accounts import existing_user, is_in_class, user_item
from lms_cluster.classroom.people.section_members import SectionNames, sections_of
from lms_cluster.classroom.permissions import ADMINISTRATOR, INSTRUCTOR, STAFF
from lms_cluster.classroom.validation import Fields
from protos import lms_pb2 as lms
from protos.limits import ROSTER_ROWS_MAX
from storage.state.events import Audience
from storage.state.models.people import User
from storage.state.models.sections import SectionMember


def put_into_sections(username: str, sections: Sequence[str], context: ApplyContext) -> bool:
    """Replaces the user's sections. `sections` is sorted. Returns whether they have changed."""
    if sections_of(username) == list(sections):
        return False
    with keep_passed_dates(username, context):
        own = (SectionMember.user == username) & (SectionMember.past_term == 0)
        SectionMember.delete().where(own).execute()
        for section in sections:
            SectionMember.create(section=section, user=username)
    return True


@command(
    "set_sections",
    posted="sections",
    roles=INSTRUCTOR | ADMINISTRATOR,
    action="put people into sections",
    label="sections are set",
    moves_late_days=True,
    since=9,
)
def set_sections(data: lms.NewSections, context: ApplyContext) -> lms.PostResponse:
    fields = Fields()
    sections = SectionNames().checked(fields, "sections", data.sections)
    if not 1 <= len(data.usernames) <= ROSTER_ROWS_MAX:
        fields.wrong("usernames", "COUNT_OUT_OF_RANGE", min=1, max=ROSTER_ROWS_MAX, sent=len(data.usernames))
    fields.done()
    response = context.accepted()
    for username in dict.fromkeys(data.usernames):
        user = existing_user(username)
        if user.left_term:
            fields.wrong("usernames", "NO_SUCH_STUDENT", student=username)
            fields.done()
        if put_into_sections(username, sections, context):
            response.changed += 1
            if username != context.author.username:
                context.notify(lms.EVENT_KIND_ACCOUNT_CHANGED, username, Audience.PERSON, username)
        response.items.append(user_item(user))
    context.detail = ", ".join(item.id for item in response.items)
    return response


@collection(lms.KIND_SECTION, noun="section", see_all=STAFF | ADMINISTRATOR, action="see sections")
def find_sections(search: Search) -> list[lms.Item]:
    names = search.page(SectionMember.select(SectionMember.section).distinct(), SectionMember.section)
    term = SectionMember.past_term == search.past_term
    sections = {row.section: lms.Section() for row in names.where(term)}
    counts = is_in_class(search.past_term) | (User.role.in_(sorted(STAFF)) & (User.disabled == 0))
    rows = SectionMember.select(SectionMember, User).join(User).order_by(SectionMember.user)
    for row in rows.where(term & SectionMember.section.in_(list(sections)) & counts):
        if row.user.role in STAFF:
            sections[row.section].staff.append(shown_name(row.user))
        else:
            sections[row.section].students += 1
    return [lms.Item(id=name, section=section) for name, section in sections.items()]
