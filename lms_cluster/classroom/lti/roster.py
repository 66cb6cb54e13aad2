"""Follows the members of the platform's course. Those who drop are disabled, and keep their work."""

from collections.abc import Sequence
from typing import Final

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.lti.connection import connected_course
from lms_cluster.classroom.lti.exchange import change_exchange, exchange_of, stored_text
from lms_cluster.classroom.lti.members import People, link_members
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.people.accounts import is_in_class, store_disabled_users
from lms_cluster.classroom.people.enrolment_changes import before_enrolment_changes
from lms_cluster.classroom.permissions import CLUSTER, STAFF
from lms_cluster.classroom.rules_versions import LTI_VERSION
from lms_cluster.errors import translatable
from protos import lms_pb2 as lms
from protos.command_pb2 import FollowLtiRoster, LtiMember
from storage.state.models.lti import LtiAccount, LtiScore
from storage.state.models.people import User
from storage.state.sets import among, tuples, values

DROPPED_COUNT: Final = 3
DROPPED_PERCENT: Final = 20
"""If more people than both are missing at once, the list is probably wrong."""


def expected_subjects(course: int) -> set[str]:
    """Those who are disabled if the platform does not list them. Administrators never are. Other staff can
    open the link without being members, so they must have been listed."""
    was_listed = User.role.in_(sorted(STAFF)) & (User.teaching_since == 0) & (LtiAccount.listed_in == course)
    linked = LtiAccount.select(LtiAccount.subject).join(User).where(~LtiAccount.is_dropped, ~User.disabled)
    return set(values(linked.where(is_in_class() | was_listed)))


def roster_changes(course: int, members: Sequence[LtiMember], expected: set[str]) -> FollowLtiRoster:
    """`expected` must have been read before the members, since somebody can open the link in between."""
    accounts = LtiAccount.select(
        LtiAccount.subject, (LtiAccount.listed_in == course) & ~LtiAccount.is_dropped
    )
    is_settled = dict(tuples(accounts))
    changes = FollowLtiRoster(course=course)
    changes.members.extend(each for each in members if not is_settled.get(each.subject, True))
    unknown = [each for each in members if each.subject not in is_settled]
    # An account without any of these could be a second one.
    described = [each for each in unknown if each.display_name or each.email or each.sourced_id]
    links, new = People().match(described, is_whole_course=True)
    if links or new:
        changes.members.extend(described)
    if unmatched := len(unknown) - len(links) - len(new):
        changes.problem.CopyFrom(translatable("LTI_UNMATCHED", count=unmatched))
    missing = expected - {each.subject for each in members}
    is_many = len(missing) > max(DROPPED_COUNT, DROPPED_PERCENT * len(expected) // 100)
    if is_many or (missing and not any(each.role == lms.ROLE_STUDENT for each in members)):
        changes.problem.CopyFrom(translatable("LTI_TOO_MANY_DROPPED", count=len(missing)))
    else:
        changes.dropped.extend(sorted(missing))
    return changes


def changes_anything(data: FollowLtiRoster) -> bool:
    return bool(data.members or data.dropped) or exchange_of(0).roster_problem != stored_text(data.problem)


@command(
    "follow_lti_roster",
    roles=CLUSTER,
    action="follow the members of the LMS",
    label="the roster follows the LMS",
    once=False,
    since=LTI_VERSION,
)
def follow_roster(data: FollowLtiRoster, context: ApplyContext) -> lms.PostResponse:
    """Somebody whom an administrator has disabled stays so, and somebody whom they have enabled again too."""
    course = connected_course()
    if course is None or course.number != data.course:
        return context.accepted()
    listed = link_members(data.members, context, is_whole_course=True)
    _mark(list(listed), context, is_dropped=False)
    LtiAccount.update(listed_in=data.course).where(among(LtiAccount.subject, listed)).execute()
    _mark(sorted(expected_subjects(data.course).intersection(data.dropped)), context, is_dropped=True)
    change_exchange(0, roster_problem=stored_text(data.problem))
    return context.accepted()


def _mark(subjects: Sequence[str], context: ApplyContext, *, is_dropped: bool) -> None:
    changing = among(LtiAccount.subject, subjects) & (LtiAccount.is_dropped != is_dropped)
    if usernames := values(LtiAccount.select(LtiAccount.user).where(changing).order_by(LtiAccount.user)):
        before_enrolment_changes(usernames, context)
        store_disabled_users(usernames, context, disabled=is_dropped)
        LtiAccount.update(is_dropped=is_dropped).where(changing).execute()
        # Moodle deletes the grades of those who leave, so they are sent again after a return.
        LtiScore.update(receipt="").where(
            among(LtiScore.student, usernames), LtiScore.past_term == 0
        ).execute()
