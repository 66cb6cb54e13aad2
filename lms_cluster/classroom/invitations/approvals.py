"""Requests to join, as staff see them: compared with the class, and approved or rejected."""

from collections.abc import Iterator, Sequence, Set

from peewee import Expression

from documents.language.person_names import Similarity
from lms_cluster.classroom.context import ApplyContext, Search
from lms_cluster.classroom.effect import Effect, effects_of
from lms_cluster.classroom.invitations.guesses import Guesses
from lms_cluster.classroom.invitations.invitation import admission_of, invitation_of_requests, students_with
from lms_cluster.classroom.invitations.join_requests import JOIN_REQUEST, NewStudents
from lms_cluster.classroom.invitations.matching import IntroductionMatch, matcher_for
from lms_cluster.classroom.invitations.proofs import confirmation_code, has_number_of
from lms_cluster.classroom.operations import collection, command
from lms_cluster.classroom.people.accounts import is_in_class, user_items
from lms_cluster.classroom.people.arrivals import is_expected, is_former_student, is_unused
from lms_cluster.classroom.people.effects import people_named, person_effect
from lms_cluster.classroom.people.enrolment_changes import before_enrolment_changes
from lms_cluster.classroom.people.provider_accounts import connect
from lms_cluster.classroom.people.sign_in_links import has_unused_link, revoke_access
from lms_cluster.classroom.permissions import ADMINISTRATOR, ASSISTANT, CLUSTER, STAFF
from lms_cluster.classroom.rules_versions import OWNERS_VERSION, PROOF_VERSION, RIGHTS_VERSION
from lms_cluster.classroom.scheduled_work import Stage, when_due
from lms_cluster.classroom.times import DAY_MS, timestamp
from lms_cluster.errors import invalid_field, lms_error
from protos import lms_pb2 as lms
from protos.command_pb2 import ExpireJoinRequests
from protos.limits import JOIN_REQUESTS_MAX
from storage.state.models.chats import Chat
from storage.state.models.invitations import JoinRequest
from storage.state.models.people import ProviderAccount, Session, User
from storage.state.sets import among, insert_rows, records, tuples, values

WAITING_MAX_MS = 30 * DAY_MS
REJECTIONS_KEPT = 2 * JOIN_REQUESTS_MAX
"""A rejected request is deleted once this many newer requests have been made."""


@collection(
    lms.KIND_JOIN_REQUEST, ids=JOIN_REQUEST, see_all=STAFF | ADMINISTRATOR, action="see who asks to join"
)
def find_join_requests(search: Search) -> list[lms.Item]:
    """Requests are compared with the class when they are read, so a roster can be imported or corrected
    later."""
    invitation = invitation_of_requests()
    waiting = JoinRequest.select().where(~JoinRequest.rejected)
    rows = list(search.page(waiting, JoinRequest.number))
    if invitation is None or not rows:
        return []
    has_roster = admission_of(invitation) == lms.ADMISSION_ROSTER
    find_student = matcher_for(students_with(is_in_class()), students_with(is_former_student()))
    unused = {each.username: each for each in students_with(is_unused())}
    typed = waiting.select(JoinRequest.number, JoinRequest.introduction).order_by(JoinRequest.number)
    # People choose their own name at many providers, so a number in such a request proves nothing.
    by_code = tuples(typed.where(~JoinRequest.is_revoked, JoinRequest.issuer == ""))
    guesses = Guesses({number: (text, find_student(text)) for number, text in by_code}, unused)
    matches = {row.number: find_student(row.introduction) for row in rows}
    for number, match in matches.items():
        if owner := guesses.owner(number):
            matches[number] = match._replace(fit=Similarity.EXACT, usernames=(owner,))
    named = among(User.username, {name for match in matches.values() for name in match.usernames})
    students = {item.id: item.user for item in user_items(records(User.select().where(named)))}
    # Nobody can approve a revoked request, so it stays as it was before the restore.
    expected = _usernames(is_expected())
    with_link = _usernames(named & has_unused_link(search.now_ms))
    items = []
    for row in rows:
        match, others = matches[row.number], guesses.rivals(row.number)
        if guesses.owner(row.number) in with_link:
            verdict = lms.JOIN_MATCH_UNPROVED
        elif guesses.owner(row.number):
            verdict = lms.JOIN_MATCH_CONTESTED if others else lms.JOIN_MATCH_EXACT
        else:
            verdict = _verdict_without_proof(match, expected if row.is_revoked else unused.keys(), has_roster)
        request = lms.JoinRequest(
            introduction=row.introduction,
            asked_at=timestamp(row.asked_ms),
            match=verdict,
            candidates=[students[username] for username in match.usernames],
            rivals=map(JOIN_REQUEST.id, others),
            name=row.display_name,
            revoked=row.is_revoked,
            from_provider=bool(row.issuer),
        )
        if verdict == lms.JOIN_MATCH_NEW and (
            any(each.disabled for each in request.candidates)
            or (row.issuer and _may_have_account(match, row.issuer))
        ):
            request.match = lms.JOIN_MATCH_UNCLEAR
        items.append(lms.Item(id=JOIN_REQUEST.id(row.number), join_request=request))
    return items


def _may_have_account(match: IntroductionMatch, issuer: str) -> bool:
    """For a request from the provider. Students who came in another way press its button too, and need no
    second account."""
    connected = ProviderAccount.select().where(
        ProviderAccount.user.in_(match.usernames), ProviderAccount.issuer == issuer
    )
    return match.fit >= Similarity.SIMILAR or connected.count() < len(match.usernames)


def _names_one(match: IntroductionMatch, has_roster: bool) -> bool:
    """Whether the match identifies one student. Without a roster it must be exact, because a similar name is
    probably that of a classmate."""
    return len(match.usernames) == 1 and match.fit >= (Similarity.SIMILAR if has_roster else Similarity.EXACT)


def _verdict_without_proof(
    match: IntroductionMatch, unused: Set[str], has_roster: bool
) -> lms.JoinMatch.ValueType:
    if not _names_one(match, has_roster):
        if not has_roster and match.fit < Similarity.EXACT:
            return lms.JOIN_MATCH_NEW
        return lms.JOIN_MATCH_UNCLEAR if match.usernames else lms.JOIN_MATCH_UNKNOWN
    return lms.JOIN_MATCH_UNPROVED if match.usernames[0] in unused else lms.JOIN_MATCH_TAKEN


def _usernames(condition: Expression) -> set[str]:
    return set(values(User.select(User.username).where(condition)))


@command(
    "decide_join_requests",
    posted="join_decisions",
    roles=STAFF | ADMINISTRATOR,
    action="approve and reject requests to join",
    label="requests to join are approved or rejected",
    correctable=True,
    new_fields={"JoinApproval.code": OWNERS_VERSION},
)
def decide_join_requests(data: lms.NewJoinDecisions, context: ApplyContext) -> lms.PostResponse:
    """Skips what somebody else has decided meanwhile, so that several people can approve at once."""
    count = len(data.approvals) + len(data.rejections)
    if not 1 <= count <= JOIN_REQUESTS_MAX:
        raise invalid_field("approvals", "COUNT_OUT_OF_RANGE", min=1, max=JOIN_REQUESTS_MAX, sent=count)
    if any(each.take_over for each in data.approvals) and not context.author.roles & ADMINISTRATOR:
        raise lms_error("TAKE_OVER_NOT_ALLOWED")
    invitation = invitation_of_requests()
    if invitation is None:
        raise lms_error("NO_INVITATION")
    # Stored, so that strangers do not count as new students when the whole roster has arrived.
    invitation.admission, invitation.notified_ms = admission_of(invitation), 0
    invitation.save()
    admitted = _approve(data.approvals, context)
    added, rejected = len(admitted), _reject(data.rejections, invitation.requests)
    context.detail = ", ".join(admitted)
    return context.accepted(added=added, changed=rejected, unchanged=count - added - rejected)


@effects_of("decide_join_requests")
def _decide_join_requests_effects(data: lms.NewJoinDecisions, context: ApplyContext) -> Iterator[Effect]:
    """Several people can approve at once, because the command skips what is decided already."""
    if context.author.roles & ADMINISTRATOR:
        for user in people_named([each.username for each in data.approvals if each.take_over]):
            yield person_effect(user, user.disabled)
    requests = JoinRequest.select(JoinRequest.number, JoinRequest.is_revoked).where(~JoinRequest.rejected)
    waiting = {JOIN_REQUEST.id(number): is_revoked for number, is_revoked in tuples(requests)}
    wanted = [each.username for each in data.approvals if each.id in waiting and not each.take_over]
    used = User.select(User.username).where(among(User.username, wanted), is_in_class(), ~is_unused())
    for username in sorted(values(used)):
        yield Effect("SKIPS_USED_ACCOUNT", student=username)
    for id_ in sorted({each.id for each in data.approvals if waiting.get(each.id)}):
        yield Effect("SKIPS_REVOKED_REQUEST", request=id_)


def _approve(approvals: Sequence[lms.JoinApproval], context: ApplyContext) -> list[str]:
    """Returns the usernames of the students, without those whose request is skipped."""
    waiting = {row.number: row for row in records(JoinRequest.select().where(~JoinRequest.rejected))}
    unused, students, new = _usernames(is_unused()), _usernames(is_in_class()), NewStudents()
    former = _usernames(is_former_student())
    admitted: list[tuple[JoinRequest, str]] = []
    signed_out: dict[str, int] = {}
    revoked = []
    claims: list[tuple[JoinRequest, lms.JoinApproval]] = []
    for approval in approvals:
        row, username = waiting.get(JOIN_REQUEST.number(approval.id) or 0), approval.username
        if row is None or row.is_revoked:
            continue
        returns = approval.take_over and approval.bring_back and username in former
        if not username:
            if not row.display_name:
                raise invalid_field("approvals", "REQUEST_WITHOUT_NAME", id=approval.id)
            username = new.add(row.username, row.display_name)
        elif username in unused:
            unused.remove(username)
        elif username not in students and username not in new.names and not returns:
            raise invalid_field("approvals", "NOT_IN_THE_CLASS", username=username)
        elif approval.take_over:
            signed_out[username] = len(admitted)
        else:
            continue
        if approval.take_over or context.version >= RIGHTS_VERSION:
            revoked.append(username)
        if approval.username:
            claims.append((row, approval))
        admitted.append((waiting.pop(row.number), username))
    usernames = [username for _, username in admitted]
    _require_right_to_accounts([name for name in usernames if name not in new.names], context)
    if context.version >= OWNERS_VERSION:
        _require_proofs(claims, context.now_ms)
    revoke_access(revoked, context.version)
    before_enrolment_changes([name for name in usernames if name in former], context)
    User.update(arrived=True, disabled=False, left_term=0).where(among(User.username, usernames)).execute()
    new.store(context)
    # If several requests take over one account, only the last gets it. `signed_out` has its position.
    owners = [(row, name) for place, (row, name) in enumerate(admitted) if place >= signed_out.get(name, 0)]
    connect(
        ((name, row.issuer, row.subject_sha256) for row, name in owners if row.issuer),
        signed_out_ms=context.now_ms if context.version >= PROOF_VERSION else 0,
    )
    _open_sessions(owners, context.now_ms)
    JoinRequest.delete().where(among(JoinRequest.number, (row.number for row, _ in admitted))).execute()
    return usernames


def _require_right_to_accounts(usernames: Sequence[str], context: ApplyContext) -> None:
    """A request may come from a second chat of the person who approves it. So assistants can give nobody an
    existing account. Raises LmsError APPROVAL_NOT_ALLOWED, and under earlier rules ACCOUNT_HAS_LINK."""
    if context.version < RIGHTS_VERSION or context.author.roles & ADMINISTRATOR:
        return
    with_link = among(User.username, usernames) & has_unused_link(context.now_ms)
    if context.version < OWNERS_VERSION and (reserved := _usernames(with_link)):
        raise lms_error("ACCOUNT_HAS_LINK", username=min(reserved))
    if usernames and context.author.role in ASSISTANT:
        raise lms_error("APPROVAL_NOT_ALLOWED")


def _require_proofs(claims: Sequence[tuple[JoinRequest, lms.JoinApproval]], now_ms: int) -> None:
    """A student number opens only an unused account without a valid personal link. Raises LmsError
    CONFIRMATION_CODE_NEEDED, CONFIRMATION_CODE_WRONG."""
    unused = {each.username: each for each in students_with(is_unused() & ~has_unused_link(now_ms))}
    for row, approval in claims:
        student = unused.pop(approval.username, None)
        if approval.code:
            if approval.code != confirmation_code(bytes(row.token_sha256)):
                raise lms_error("CONFIRMATION_CODE_WRONG", id=approval.id)
        elif student is None or row.issuer or not has_number_of(row.introduction, student):
            raise lms_error("CONFIRMATION_CODE_NEEDED", id=approval.id, username=approval.username)


def _open_sessions(owners: Sequence[tuple[JoinRequest, str]], now_ms: int) -> None:
    """Turns the token of each request into a session, unless it has one."""
    asked = Session.token_sha256.in_(JoinRequest.select(JoinRequest.token_sha256))
    in_use = set(values(Session.select(Session.token_sha256).where(asked)))
    insert_rows(
        (Session.token_sha256, Session.user, Session.started_ms),
        ((row.token_sha256, username, now_ms) for row, username in owners if row.token_sha256 not in in_use),
    )
    owner = Session.select(Session.user).where(Session.token_sha256 == Chat.token_sha256)
    Chat.update(user=owner).where(Chat.user.is_null()).execute()


def _reject(ids: Sequence[str], newest: int) -> int:
    """Rejects the requests and deletes their texts. Returns how many of them were still waiting."""
    JoinRequest.delete().where(
        JoinRequest.rejected & (JoinRequest.number <= newest - REJECTIONS_KEPT)
    ).execute()
    waiting = (
        among(JoinRequest.number, (JOIN_REQUEST.number(each) or 0 for each in ids)) & ~JoinRequest.rejected
    )
    emptied = JoinRequest.update(
        rejected=True, introduction="", display_name="", username="", subject_sha256=b""
    )
    return int(emptied.where(waiting).execute())


def expired_requests(now_ms: int) -> list[str]:
    """The ids of the requests that have waited too long."""
    is_old = ~JoinRequest.rejected & (JoinRequest.asked_ms <= now_ms - WAITING_MAX_MS)
    return list(map(JOIN_REQUEST.id, values(JoinRequest.select(JoinRequest.number).where(is_old))))


@when_due("expire_join_requests", Stage.CLEAN_UP)
def _due_expiries(now_ms: int) -> list[ExpireJoinRequests]:
    return [ExpireJoinRequests()] if expired_requests(now_ms) else []


@command(
    "expire_join_requests",
    roles=CLUSTER,
    action="reject expired requests to join",
    label="requests to join expire",
    once=False,
)
def expire_join_requests(_: ExpireJoinRequests, context: ApplyContext) -> lms.PostResponse:
    """A request belongs to no account, so no erasure could be sure to find its text."""
    if (invitation := invitation_of_requests()) is not None:
        _reject(expired_requests(context.now_ms), invitation.requests)
    return context.accepted()
