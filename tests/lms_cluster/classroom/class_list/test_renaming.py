"""Users who get another username or name, and people who share a name."""

import pytest
from peewee import ForeignKeyField

from lms_cluster.classroom.class_list.renaming import columns_with_usernames
from lms_cluster.classroom.operations import COLLECTIONS
from lms_cluster.errors import LmsError
from protos.command_pb2 import AddUser, CreateSession, RemindOfDue
from protos.lms_pb2 import (
    EVENT_KIND_USER_RENAMED,
    KIND_ACCOUNT,
    KIND_ANNOUNCEMENT,
    KIND_AUDIT,
    KIND_GRADE,
    KIND_PROGRESS,
    KIND_USER,
    ROLE_INSTRUCTOR,
    ROLE_STUDENT,
    Filter,
    NewAnswer,
    NewExtension,
    NewName,
    NewReading,
    NewRegrade,
    NewRoster,
    NewSubmission,
    NewTeamMembership,
    NewTeams,
    RosterRow,
)
from storage.state.models import REPLICATED
from storage.state.models.course import Audit
from storage.state.models.invitations import JoinRequest
from storage.state.models.log import Applied, Event, StoredOutcome
from storage.state.models.people import FormerUsername, User
from storage.state.models.undo import Reversal
from tests.lms_cluster.course import HASH, Course, at, token

pytestmark = pytest.mark.slow


def rename(course: Course, before: str, after: str, name: str = "", author: str = "root") -> None:
    course.accepted(author, rename_user=NewName(username=before, new_username=after, display_name=name))


def invalid(error: LmsError) -> list[str]:
    return [violation.reason for violation in error.violations]


@pytest.fixture
def busy(course: Course) -> Course:
    """Everybody has done something."""
    course.accepted("ann", read_material=NewReading(material_id=course.material()))
    essay = course.assignment()
    extended = NewExtension(assignment_id=essay, student="ann", due=at(course.now_ms + 7_200_000))
    course.accepted("grace", grant_extension=extended)
    course.accepted("", remind_of_due=RemindOfDue(assignment_id=course.assignment()))
    file = course.upload("ann", b"my essay")
    submitted = NewSubmission(assignment_id=essay, text="Odd.", files=[file])
    submission = course.accepted("ann", submit=submitted).item.id
    course.grade(submission)
    course.release(essay)
    course.accepted("ann", request_regrade=NewRegrade(assignment_id=essay, reason="Read it again."))
    question = course.question("ann")
    course.accepted("grace", answer=NewAnswer(query_id=question, text="A majority.", publish=True))
    course.announcement()
    return course


def rows(course: Course) -> dict[str, set[tuple[object, ...]]]:
    """Without those that every command writes. A new username ends every undo."""
    written_always = {Applied, Audit, Event, StoredOutcome, FormerUsername, Reversal}
    with course.classroom.reading():
        return {
            model._meta.table_name: set(map(tuple, model.select().tuples()))
            for model in REPLICATED
            if model not in written_always
        }


@pytest.mark.parametrize(("before", "after"), [("ann", "zoe"), ("grace", "ghopper")])
def test_everything_belongs_to_the_new_username(busy: Course, before: str, after: str) -> None:
    expected = {
        table: {tuple(after if cell == before else cell for cell in row) for row in found}
        for table, found in rows(busy).items()
    }
    rename(busy, before, after)
    assert rows(busy) == expected
    with busy.classroom.reading():
        for column in columns_with_usernames():
            assert not column.model.select().where(column == before).exists(), column


def test_no_column_with_usernames_is_missed() -> None:
    renamed = set(columns_with_usernames())
    names = {column.column_name for column in renamed if isinstance(column, ForeignKeyField)}
    columns = {column for model in REPLICATED for column in model._meta.sorted_fields}
    alike = {column for column in columns if column.column_name in names}
    # A request to join has a wish for a name, not that of an account.
    assert alike - renamed == {User.username, JoinRequest.username}


def test_sessions_retries_and_notifications_go_on(busy: Course) -> None:
    essay = NewSubmission(assignment_id="A1", text="Even.")
    submitted = busy.accepted("ann", "request-of-ann", submit=essay)
    seen = busy.events("ann")
    rename(busy, "ann", "zoe")
    account = busy.get("ann", KIND_ACCOUNT).items[0].user
    assert (account.username, account.former_usernames) == ("zoe", ["ann"])
    assert busy.accepted("ann", "request-of-ann", submit=essay) == submitted
    *earlier, last = busy.events("ann")
    assert [event.cursor for event in earlier] == [event.cursor for event in seen]
    assert (last.kind, last.item.user.username) == (EVENT_KIND_USER_RENAMED, "zoe")


def test_administrators_who_rename_themselves_can_repeat_the_request(course: Course) -> None:
    new = NewName(username="root", new_username="ada", display_name="Ada Root")
    first = course.accepted("root", "rename-myself", rename_user=new)
    assert course.accepted("root", "rename-myself", rename_user=new) == first
    record = course.get("root", KIND_AUDIT).items[0].audit
    assert (record.username, record.object, record.detail) == ("ada", "ada", "root → ada, Root → Ada Root")


def test_the_audit_log_shows_the_current_username(course: Course) -> None:
    roster = [RosterRow(username=name, display_name=name, role=ROLE_STUDENT) for name in ("ann", "kim")]
    course.accepted("root", import_roster=NewRoster(rows=roster))
    course.question("ann")
    rename(course, "ann", "zoe")
    for name in ("ann", "zoe"):
        found = course.get("root", KIND_AUDIT, filter=Filter(object=name)).items
        assert [(each.audit.object, each.audit.detail) for each in found] == [
            ("zoe", "ann → zoe"),
            ("", "zoe, kim"),
            ("zoe", ""),
        ]


def test_the_audit_log_shows_the_current_username_of_invited_students(course: Course) -> None:
    essay = course.assignment()
    course.accepted("grace", set_teams=NewTeams(assignment_id=essay, team_max=2))
    invitation = NewTeamMembership(assignment_id=essay, invited=["bob"])
    course.accepted("ann", change_team_membership=invitation)
    rename(course, "bob", "kim")
    (record,) = course.get("root", KIND_AUDIT, filter=Filter(person="ann")).items
    assert record.audit.detail == "kim"


def test_an_old_username_stays_reserved_for_its_owner(course: Course) -> None:
    rename(course, "ann", "zoe")
    taken = course.refused("root", add_user=AddUser(username="ann", display_name="Ann", role=ROLE_STUDENT))
    assert invalid(taken) == ["FORMER_USERNAME"]
    row = RosterRow(username="ann", display_name="Ann", role=ROLE_STUDENT)
    assert invalid(course.refused("root", import_roster=NewRoster(rows=[row]))) == ["FORMER_USERNAME"]
    other = NewName(username="bob", new_username="ann")
    assert invalid(course.refused("root", rename_user=other)) == ["FORMER_USERNAME"]
    assert course.ids("root", KIND_USER, filter=Filter(words="ann")) == ["zoe"]
    assert course.ids("root", KIND_USER, filter=Filter(person="ann")) == ["zoe"]
    rename(course, "zoe", "ann")
    assert course.get("ann", KIND_ACCOUNT).items[0].user.former_usernames == ["zoe"]


def test_nobody_can_sign_in_with_an_old_username(course: Course) -> None:
    rename(course, "ann", "zoe")
    attempts = [CreateSession(username=name, token_sha256=token("new")) for name in ("ann", "nobody")]
    assert [course.refused("", create_session=each).reason for each in attempts] == ["BAD_CREDENTIALS"] * 2


@pytest.mark.parametrize(
    ("new", "reason"),
    [
        (NewName(username="nobody", new_username="zoe"), "NO_SUCH_ITEM"),
        (NewName(username="ann", new_username="bob"), "USER_EXISTS"),
        (NewName(username="ann", new_username="ann", display_name="Ann"), "NAME_UNCHANGED"),
        (NewName(username="ann", new_username="Ann!"), "INVALID_FIELD"),
        (NewName(username="ann", new_username="students"), "INVALID_FIELD"),
    ],
)
def test_invalid_names_are_refused(course: Course, new: NewName, reason: str) -> None:
    assert course.refused("root", rename_user=new).reason == reason
    assert course.refused("grace", rename_user=new).reason == "WRONG_ROLE"


def test_people_with_one_name_are_shown_with_their_usernames(busy: Course) -> None:
    before = busy.one("grace", KIND_GRADE, "S1").grade
    assert (before.student_name, before.grader) == ("Ann", "Grace")
    for username, name, role in (("ann2", "ann", ROLE_STUDENT), ("grace2", "Grace", ROLE_INSTRUCTOR)):
        user = AddUser(username=username, display_name=name, role=role, password_hash=HASH)
        busy.accepted("root", add_user=user)
    grade = busy.one("grace", KIND_GRADE, "S1").grade
    assert (grade.student_name, grade.grader) == ("Ann (ann)", "Grace (grace)")
    assert busy.one("grace", KIND_PROGRESS, "ann2").progress.student_name == "ann (ann2)"
    assert busy.one("ann", KIND_ANNOUNCEMENT, "N1").announcement.author == "Grace (grace)"
    for kind in COLLECTIONS.keys() - {KIND_USER, KIND_ACCOUNT}:
        for username in ("ann", "grace", "root"):
            try:
                shown = str(busy.get(username, kind))
            except LmsError:
                continue
            assert shown.count('"Ann"') + shown.count('"Grace"') == 0, shown


def test_responses_keep_the_names_of_the_first_release_until_all_nodes_are_upgraded(course: Course) -> None:
    again = AddUser(username="ann2", display_name="Ann", role=ROLE_STUDENT, password_hash=HASH)
    course.accepted("root", add_user=again)
    submitted = NewSubmission(assignment_id=course.assignment(), text="Odd.")
    names = [
        course.apply(course.command("ann", version=version, submit=submitted))[0].accepted.item.submission
        for version in (5, 8)
    ]
    assert [each.student_name for each in names] == ["Ann", "Ann (ann)"]
