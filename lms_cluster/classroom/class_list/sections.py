"""Sections: their names, their members, and the list of them.

A section does not limit whose work staff may read or grade, because teams and evenly divided grading cross
sections.
"""

from collections.abc import Iterable, Mapping, Sequence

from lms_cluster.classroom.amendments.section_dates import keep_passed_dates
from lms_cluster.classroom.context import ApplyContext, Search, without_index
from lms_cluster.classroom.names import shown_name
from lms_cluster.classroom.operations import collection, command
from lms_cluster.classroom.people.accounts import is_in_class, people_among, user_items
from lms_cluster.classroom.people.enrolment_changes import before_enrolment_changes
from lms_cluster.classroom.people.erased_users import erased_usernames
from lms_cluster.classroom.permissions import ADMINISTRATOR, INSTRUCTOR, STAFF
from lms_cluster.classroom.section_members import SectionNames, sections_by_user
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import invalid_field, lms_error
from protos import lms_pb2 as lms
from protos.limits import ROSTER_ROWS_MAX
from storage.state.models.people import User
from storage.state.models.sections import SectionMember
from storage.state.sets import among, insert_rows


def put_into_sections(wanted: Mapping[str, list[str]], context: ApplyContext) -> Mapping[str, list[str]]:
    """Replaces the sections of these users; each list must be sorted. Returns the new sections of the users
    for whom they have changed."""
    before = sections_by_user(wanted)
    moves = {username: sections for username, sections in wanted.items() if sections != before[username]}
    if moves:
        keep_passed_dates(moves, context)
        before_enrolment_changes([username for username in moves if before[username]], context)
        store_sections(moves)
    return moves


def store_sections(moves: Mapping[str, Sequence[str]]) -> None:
    SectionMember.delete().where(
        among(SectionMember.user, moves) & (without_index(SectionMember.past_term) == 0)
    ).execute()
    rows = ((section, username) for username, sections in moves.items() for section in sections)
    insert_rows((SectionMember.section, SectionMember.user), rows)


def notify_moved(usernames: Iterable[str], context: ApplyContext) -> None:
    others = [each for each in usernames if each != context.author.username]
    context.notify_each(lms.EVENT_KIND_ACCOUNT_CHANGED, [(each, each) for each in others])


@command(
    "set_sections",
    posted="sections",
    roles=INSTRUCTOR | ADMINISTRATOR,
    action="put people into sections",
    label="sections are set",
    has_effects=False,
)
def set_sections(data: lms.NewSections, context: ApplyContext) -> lms.PostResponse:
    fields = Fields()
    sections = SectionNames().checked(fields, "sections", data.sections)
    fields.between("usernames", len(data.usernames), 1, ROSTER_ROWS_MAX, "COUNT_OUT_OF_RANGE")
    fields.done()
    usernames = list(dict.fromkeys(data.usernames))
    people = people_among(usernames)
    for username in usernames:
        if username not in people:
            raise lms_error("NO_SUCH_ITEM", kind="user", id=username)
        if people[username].left_term:
            raise invalid_field("usernames", "NO_SUCH_STUDENT", student=username)
    moved = put_into_sections(dict.fromkeys(usernames, sections), context)
    notify_moved(moved, context)
    context.detail = ", ".join(usernames)
    return context.accepted(changed=len(moved), items=user_items([people[each] for each in usernames]))


@collection(lms.KIND_SECTION, noun="section", see_all=STAFF | ADMINISTRATOR, action="see sections")
def find_sections(search: Search) -> list[lms.Item]:
    names = search.page(SectionMember.select(SectionMember.section).distinct(), SectionMember.section)
    term = SectionMember.past_term == search.past_term
    if not search.past_term:
        names = names.where(SectionMember.user.not_in(erased_usernames()))
    sections = {row.section: lms.Section() for row in names.where(term)}
    is_active = is_in_class(search.past_term) | (User.role.in_(sorted(STAFF)) & (User.disabled == 0))
    rows = SectionMember.select(SectionMember, User).join(User).order_by(SectionMember.user)
    for row in rows.where(term & SectionMember.section.in_(list(sections)) & is_active):
        if row.user.role in STAFF:
            sections[row.section].staff.append(shown_name(row.user))
        else:
            sections[row.section].students += 1
    return [lms.Item(id=name, section=section) for name, section in sections.items()]
