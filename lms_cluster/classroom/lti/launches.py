"""A launch whose signature a node has verified: it signs a member in, or offers its course."""

from typing import Final

from lms_cluster.classroom.class_list.dropped import drop_students
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.lti.connection import connected_course, terms_of_course
from lms_cluster.classroom.lti.members import (
    People,
    administers,
    equal_identifiers,
    link_members,
    store_links,
)
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.people.accounts import is_in_class, open_session
from lms_cluster.classroom.people.authentications import require_recent_sign_in
from lms_cluster.classroom.permissions import CLUSTER, STAFF
from lms_cluster.classroom.rules_versions import LTI_VERSION
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.command_pb2 import LtiLaunch, LtiMember
from storage.state.models.invitations import JoinRequest
from storage.state.models.lti import LtiAccount, LtiCourse, LtiPlatform
from storage.state.models.people import Session, User
from storage.state.sets import values

_SERVICES: Final = ("members_url", "line_items_url")
"""Fields of LtiLaunch, and columns of LtiCourse."""


@command("launch_by_lti", roles=CLUSTER, action="log in", label="somebody signs in", since=LTI_VERSION)
def launch(data: LtiLaunch, context: ApplyContext) -> lms.PostResponse:
    """The request id follows from the nonce, so an ID token works once. `added` is 1 for an offer."""
    if not LtiPlatform.get_or_none(issuer=data.issuer, client_id=data.client_id):
        raise lms_error("LTI_NOT_CONNECTED")
    course, member = connected_course(), data.member
    visitor = User.select().join(Session).where(Session.token_sha256 == data.session_sha256).first()
    user: User | None
    if course and (course.deployment_id, course.context_id) == (data.deployment_id, data.context_id):
        user = _account_of(data, visitor, context)
        if member.role == lms.ROLE_INSTRUCTOR:
            LtiCourse.update(_services(data)).where(LtiCourse.number == course.number).execute()
    elif course is None and visitor and administers(visitor):
        _offer(data, visitor, context)
        return context.accepted(added=1)
    elif (user := _former_member(data, with_staff=course is None)) is None:
        raise lms_error("LTI_OTHER_COURSE" if course else "LTI_NO_COURSE")
    if user.disabled:
        raise lms_error("ACCOUNT_DISABLED")
    JoinRequest.delete().where(JoinRequest.token_sha256 == data.token_sha256).execute()
    open_session(data.token_sha256, user.username, context.now_ms)
    User.update(arrived=True).where(User.username == user.username, ~User.arrived).execute()
    return context.accepted()


def _services(data: LtiLaunch) -> dict[str, str]:
    return {name: getattr(data, name) for name in _SERVICES}


def _offer(data: LtiLaunch, administrator: User, context: ApplyContext) -> None:
    if data.member.role != lms.ROLE_INSTRUCTOR:
        raise lms_error("LTI_NOT_INSTRUCTOR")
    LtiCourse.delete().where(LtiCourse.past_term == 0).execute()
    LtiCourse.create(
        number=context.index,
        author=administrator.username,
        title=data.title,
        deployment_id=data.deployment_id,
        context_id=data.context_id,
        **_services(data),
    )
    LtiAccount.delete().where(
        LtiAccount.subject == data.member.subject, LtiAccount.issuer != data.issuer
    ).execute()
    # The confirmation would also put the link of an earlier offer into force.
    LtiAccount.delete().where(LtiAccount.user == administrator.username, LtiAccount.is_revoked).execute()
    if not LtiAccount.get_or_none(subject=data.member.subject):
        store_links({data.member.subject: administrator.username}, is_revoked=True)


def _former_member(data: LtiLaunch, *, with_staff: bool) -> User | None:
    """Returns who comes from the course of a past term: one of its students, or staff, who may have no other
    way in."""
    terms = terms_of_course(data.deployment_id, data.context_id)
    link = (LtiAccount.subject == data.member.subject) & (LtiAccount.issuer == data.issuer)
    user: User | None = User.select().join(LtiAccount).where(link, ~LtiAccount.is_revoked).first()
    if user is None or not terms:
        return None
    is_staff = user.role != lms.ROLE_STUDENT and data.member.role in STAFF
    return user if user.left_term in terms or (with_staff and is_staff) else None


def _account_of(data: LtiLaunch, visitor: User | None, context: ApplyContext) -> User:
    """`visitor` is signed in in the browser. Raises LmsError."""
    member = data.member
    if not member.role:
        raise lms_error("LTI_NO_ROLE")
    if member.role != lms.ROLE_STUDENT:
        _leave_class(member, context)
    if not link_members([member], context, is_whole_course=False):
        _link_visitor(data, visitor, context)
    account: LtiAccount = LtiAccount.get_by_id(member.subject)
    if member.role == lms.ROLE_STUDENT and account.user.role != lms.ROLE_STUDENT:
        raise lms_error("LTI_NOT_STAFF")
    if account.is_revoked:
        if not _has_both_identifiers(member, account.user):
            if visitor != account.user:
                raise lms_error("LTI_ACCOUNT_UNPROVED")
            _require_owner(data, account.user, context)
        LtiAccount.update(is_revoked=False).where(LtiAccount.subject == member.subject).execute()
    return account.user


def _leave_class(member: LtiMember, context: ApplyContext) -> None:
    """Unlinks the student account of somebody who comes as staff. Besides students who became assistants,
    these are Moodle's non-editing teachers, whom its list of members calls learners."""
    linked = User.select(User.username).join(LtiAccount).where(LtiAccount.subject == member.subject)
    students = values(linked.where(User.role == lms.ROLE_STUDENT))
    drop_students(values(linked.where(is_in_class())), context)
    LtiAccount.delete().where(LtiAccount.user.in_(students)).execute()


def _has_both_identifiers(member: LtiMember, user: User) -> bool:
    return equal_identifiers(member, user) == [True, True] and not administers(user)


def _link_visitor(data: LtiLaunch, visitor: User | None, context: ApplyContext) -> None:
    """Links the account that is open in the browser, if it may be the member's. Raises LmsError."""
    if visitor is None or visitor.username not in (
        each.username for each in People().candidates(data.member)
    ):
        raise lms_error("LTI_ACCOUNT_UNPROVED")
    if LtiAccount.get_or_none(~LtiAccount.is_revoked, user=visitor.username):
        raise lms_error("OTHER_SUBJECT")
    store_links({data.member.subject: visitor.username})
    _require_owner(data, visitor, context)


def _require_owner(data: LtiLaunch, visitor: User, context: ApplyContext) -> None:
    """Somebody else may have left the account open, so its identifiers must agree, or its sign-in must be
    recent. Raises LmsError."""
    if set(equal_identifiers(data.member, visitor)) != {True}:
        require_recent_sign_in(data.session_sha256, context.now_ms)
        LtiAccount.update(by_session=True).where(LtiAccount.user == visitor.username).execute()
