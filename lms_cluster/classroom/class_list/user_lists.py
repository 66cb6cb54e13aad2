"""Finds users: by name, role, team and term."""

from collections.abc import Iterable, Iterator, Sequence
from itertools import islice

from peewee import Expression, ModelSelect, fn

from documents.language.name_order import by_family_name
from documents.language.person_names import person_fit
from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignments import existing_assignment
from lms_cluster.classroom.context import Search
from lms_cluster.classroom.deadlines.due_dates import Extensions
from lms_cluster.classroom.mail.notifications import is_unsubscribed
from lms_cluster.classroom.mail.outbox import has_refused_mail
from lms_cluster.classroom.operations import COLLECTIONS, COMMANDS, collection
from lms_cluster.classroom.people.accounts import (
    current_username,
    former_usernames,
    is_in_class,
    is_person,
    user_item,
    user_items,
)
from lms_cluster.classroom.people.arrivals import has_arrived, has_unused_account
from lms_cluster.classroom.people.mailboxes import is_address_doubtful, with_doubtful_address
from lms_cluster.classroom.people.name_lists import window_by_name
from lms_cluster.classroom.people.sign_in_links import has_unused_link
from lms_cluster.classroom.permissions import ADMINISTRATOR, EVERYONE, STAFF, role_name, roles_of
from lms_cluster.classroom.quizzes.attempt_rows import timed_attempts
from lms_cluster.classroom.quizzes.open_questions import anybody_may_have_begun
from lms_cluster.classroom.standing.expectations import is_settled, not_expected_to_do
from lms_cluster.classroom.teams.partners import with_partners
from lms_cluster.classroom.times import timestamp
from protos import lms_pb2 as lms
from storage.state.connection import PARAMETER, CompiledSelect
from storage.state.models.assignments import Assignment
from storage.state.models.people import FormerUsername, User
from storage.state.models.personal_messages import with_unmatched_answers
from storage.state.models.quizzes import OpenQuestion, QuizAnswer
from storage.state.models.submissions import Submission
from storage.state.models.threads import Thread
from storage.state.sets import among, records, values

_ROLE_WORDS = {role_name(role) + plural: role for role in EVERYONE for plural in ("", "s")}

_account = CompiledSelect(User.select().where(User.username == PARAMETER))


@collection(
    lms.KIND_ACCOUNT,
    noun="user",
    see_own=EVERYONE,
)
def find_account(search: Search) -> list[lms.Item]:
    """Finds the reader's own account, with a compiled query because clients read it often."""
    if search.keys is not None or search.after is not None or search.filter.past_term:
        return find_users(search)
    items = [user_item(row) for row in _account.rows(search.principal.username) if row.role != lms.ROLE_GROUP]
    for item in items:
        item.user.unsubscribed = is_unsubscribed(item.id)
        item.user.email_unproved = bool(item.user.email) and is_address_doubtful(item.id)
    return items


@collection(
    lms.KIND_USER,
    noun="user",
    see_all=STAFF | ADMINISTRATOR,
    action="see users",
    filters=[
        "enabled_role",
        "not_arrived",
        "people",
        "person",
        "sections",
        "unused_link",
        "refused_mail",
        "with_left",
        "with_zeros",
        "without_team",
        "without_work",
        "words",
    ],
    windows=True,
)
def find_users(search: Search) -> list[lms.Item]:
    """Students of past terms are found by words, by id, with `with_left`, and in the list of their term.
    Erased ones only by id and in that list."""
    query = User.select().where(User.role != lms.ROLE_GROUP)
    if search.own:
        query = query.where(User.username == search.principal.username)
    if search.keys is not None:
        query = query.where(User.username.in_(search.keys))
    if search.after is not None:
        query = query.where(User.username > search.after)
    query = _of_people(query, search)
    words = search.filter.words.lower().split()
    past_term = search.filter.past_term
    if assignment_id := search.filter.without_team:
        COLLECTIONS[lms.KIND_TEAM].require_role(search.principal)
        assignment = existing_assignment(assignment_id)
        past_term = assignment.past_term
        query = query.where(User.username.not_in(with_partners(assignment)))
    if assignment_id := search.filter.without_work:
        COLLECTIONS[lms.KIND_SUBMISSION].require_role(search.principal)
        assignment = existing_assignment(assignment_id)
        past_term = assignment.past_term
        query = query.where(~among(User.username, not_expected_to_do(assignment)))
        # A grade for work that was not handed in here has a submission, too.
        of_assignment = Submission.assignment == ids.ASSIGNMENT.number(assignment_id)
        of_assignment &= is_settled(with_drafts=True) if search.filter.with_zeros else Submission.attempt >= 0
        query = query.where(User.username.not_in(Submission.select(Submission.student).where(of_assignment)))
    if role := search.filter.enabled_role:
        query = query.where(_is_enabled(role, past_term))
    if past_term:
        query = query.where(((User.role != lms.ROLE_STUDENT) & is_person()) | is_in_class(past_term))
    elif search.keys is None and not (search.own or words or search.filter.person or search.filter.with_left):
        query = query.where(User.left_term == 0, is_person())
    elif search.keys is None:
        query = query.where(is_person())
    rows = list(_page(search.in_sections(query, User.username, past_term), words, search))
    return _items(rows, past_term, search)


def _items(rows: Sequence[User], past_term: int, search: Search) -> list[lms.Item]:
    items = user_items(rows, past_term)
    administers = bool(search.principal.roles & ADMINISTRATOR)
    doubtful = set(values(with_doubtful_address())) if administers else set()
    for row, item in zip(rows, items, strict=True):
        item.user.email_unproved = bool(row.email) and row.username in doubtful
        item.user.self_named = administers and bool(row.self_named) and not (row.sourced_id or row.email)
        if search.filter.with_left:
            item.user.created_at.CopyFrom(timestamp(row.created_ms))
        item.user.unused = search.in_full and has_unused_account(item.id)
        if past_term and item.user.role == lms.ROLE_STUDENT:
            # As they were in that term.
            item.user.disabled = item.user.left = False
    if search.filter.without_work:
        _describe_missing_work(items, existing_assignment(search.filter.without_work), search)
    return items


def _describe_missing_work(items: Sequence[lms.Item], assignment: Assignment, search: Search) -> None:
    real, now_ms = Extensions([assignment.number]), search.now_ms
    extensions = real.seen_by(search.principal)
    unfinished = QuizAnswer.select(QuizAnswer.student).where(
        QuizAnswer.assignment == assignment.number, QuizAnswer.submission.is_null()
    )
    writing = OpenQuestion.select(OpenQuestion.student).where(OpenQuestion.assignment == assignment.number)
    unmatched = Thread.select(Thread.asker).where(with_unmatched_answers(assignment.number))
    begun = {*values(unfinished), *values(writing), *values(unmatched)}
    begun.update(row.student_id for row, _ in timed_attempts(assignment))
    is_unknown = anybody_may_have_begun(assignment, now_ms)
    if extensions.hides_extra_time and assignment.limit_minutes:
        # While only extra time runs, nobody stands out, and nobody is proposed for 0 points.
        is_unknown |= any(
            extensions.dates(assignment, name).is_late(now_ms)
            and not real.dates(assignment, name).is_late(now_ms)
            for name in real.limits.students()
        )
    for item in items:
        item.user.has_begun = is_unknown or item.id in begun
        dates = extensions.dates(assignment, item.id)
        item.user.due.CopyFrom(timestamp(dates.due_ms))
        item.user.has_more_time = dates.extended and not dates.is_late(now_ms)


def _of_people(query: ModelSelect[User], search: Search) -> ModelSelect[User]:
    """Applies the filters that do not depend on a term. Raises LmsError WRONG_ROLE."""
    if search.filter.person:
        query = query.where(User.username == current_username(search.filter.person))
    if search.filter.people:
        query = query.where(_is_among(list(search.filter.people)))
    if search.filter.not_arrived:
        query = query.where(is_in_class() & ~has_arrived())
    if search.filter.unused_link:
        COMMANDS["create_link_codes"].require_role(search.principal)
        query = query.where(has_unused_link(search.now_ms))
    if search.filter.refused_mail:
        COMMANDS["mail_invitations"].require_role(search.principal)
        query = query.where(has_refused_mail())
    return query


def _is_among(people: Sequence[str]) -> Expression:
    """A condition on User: the username, a former one, the student number or the e-mail address is one of
    `people`. Spreadsheets drop the leading zeros of a number."""
    renamed = FormerUsername.select(FormerUsername.user).where(FormerUsername.name.in_(people))
    has_id = fn.LTRIM(User.sourced_id, "0").in_([each.lstrip("0") for each in people]) & (
        User.sourced_id != ""
    )
    has_email = User.email.collate("NOCASE").in_(people) & (User.email != "")
    return User.username.in_(people) | User.username.in_(renamed) | has_id | has_email


def _is_enabled(role: lms.Role.ValueType, past_term: int) -> Expression:
    """An administrator who teaches has both roles. Assistants count as instructors, as in their items."""
    if role == lms.ROLE_STUDENT:
        return is_in_class(past_term)
    has_role: Expression = User.role == role
    if role == lms.ROLE_ADMINISTRATOR:
        has_role |= User.teaching_since > 0
    elif role == lms.ROLE_INSTRUCTOR:
        has_role |= User.role == lms.ROLE_ASSISTANT
    return has_role & (User.disabled == 0)


def _page(query: ModelSelect[User], words: list[str], search: Search) -> Iterable[User]:
    """The users of the page or the window. Only a search for words reads the others as well."""
    window = search.window or lms.Window()
    if window.by_family_name and not words:
        return window_by_name(query, search, window)
    ordered = query.order_by(User.username.desc() if window.newest_first else User.username)
    if not words:
        if search.window is not None:
            search.totals.append(query.count())
        return ordered.limit(search.limit).offset(window.skip)
    matching = _matching(records(ordered), words)
    if search.window is not None:
        found = list(matching)
        if window.by_family_name:
            found.sort(key=lambda user: by_family_name(user.display_name, user.username))
        search.totals.append(len(found))
        matching = iter(found)
    return islice(matching, window.skip, window.skip + search.limit)


def _matching(users: Sequence[User], words: list[str]) -> Iterator[User]:
    """The users whom the words fit. A word can also be a role, or a part of a current or former username or
    of the school's id."""
    former = former_usernames(user.username for user in users)
    for user in users:
        roles = frozenset() if user.left_term else roles_of(user.role, user.teaching_since)
        known = " ".join([user.username, user.sourced_id.lower(), *former.get(user.username, ())])
        of_name = [word for word in words if _ROLE_WORDS.get(word) not in roles and word not in known]
        readings = {" ".join(words), " ".join(of_name)}
        if not of_name or any(person_fit(each, user.username, user.display_name) for each in readings):
            yield user
