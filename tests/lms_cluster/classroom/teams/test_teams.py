"""Students form teams, or instructors set them; what one member hands in counts for all."""

from random import Random
from typing import Any

import pytest

from lms_cluster.classroom.teams.teams import CHANGES_PER_HOUR
from protos.lms_pb2 import (
    EVENT_KIND_GRADE_RELEASED,
    EVENT_KIND_SUBMISSION_RECEIVED,
    EVENT_KIND_TEAM_CHANGED,
    EVENT_KIND_TEAM_SUBMITTED,
    KIND_ASSIGNMENT,
    KIND_GRADE,
    KIND_SUBMISSION,
    KIND_TEAM,
    KIND_USER,
    ROLE_STUDENT,
    NewAssignment,
    NewDisabling,
    NewExtension,
    NewGrade,
    NewRelease,
    NewSubmission,
    NewTeam,
    NewTeamGrade,
    NewTeamMembership,
    NewTeams,
    PostResponse,
    ReplacedGrade,
    Submission,
    Window,
)
from tests.lms_cluster.course import START_MS, Course, at

pytestmark = pytest.mark.slow

HOUR = 3_600_000


@pytest.fixture
def teams(course: Course) -> Course:
    """A1 is due in an hour, for teams of up to three. Cem and Dora are students as well."""
    course.add("cem", ROLE_STUDENT)
    course.add("dora", ROLE_STUDENT)
    new = NewAssignment(title="Elections", points=20, due=at(course.now_ms + HOUR))
    course.accepted("grace", create_assignment=new)
    allow(course, 3)
    return course


def allow(course: Course, size: int) -> None:
    course.accepted("grace", set_teams=NewTeams(assignment_id="A1", team_max=size))


def set_team(course: Course, *members: str, dry_run: bool = False) -> PostResponse:
    new = NewTeams(assignment_id="A1", teams=[NewTeam(members=members)], dry_run=dry_run)
    return course.accepted("grace", set_teams=new)


def invite(course: Course, student: str, *invited: str) -> str:
    new = NewTeamMembership(assignment_id="A1", invited=invited)
    return course.accepted(student, change_team_membership=new).item.id


def join(course: Course, student: str, team: str = "T1") -> None:
    course.accepted(student, change_team_membership=NewTeamMembership(team_id=team))


def leave(course: Course, student: str, team: str = "T1") -> None:
    course.accepted(student, change_team_membership=NewTeamMembership(team_id=team, leave=True))


def hand_in(course: Course, student: str, *members: str, text: str = "Because.") -> Submission:
    new = NewSubmission(assignment_id="A1", text=text, members=members)
    return course.accepted(student, submit=new).item.submission


def why_not(course: Course, student: str, **command: Any) -> str:
    return course.refused(student, **command).reason


def names(course: Course, reader: str = "grace") -> list[list[str]]:
    return [
        [member.username + "?" * member.invited for member in item.team.members]
        for item in course.get(reader, KIND_TEAM).items
    ]


def attempts(course: Course, student: str) -> list[tuple[int, str]]:
    items = course.get(student, KIND_SUBMISSION).items
    return [(item.submission.attempt, item.submission.text) for item in items]


def grades(course: Course) -> dict[str, int]:
    return {item.grade.student: item.grade.points for item in course.get("grace", KIND_GRADE).items}


def test_a_name_that_several_students_have_invites_nobody(teams: Course) -> None:
    for each in "cem", "dora":
        teams.accepted("root", rename_user={"username": each, "new_username": each, "display_name": "Jo Li"})
    new = NewTeamMembership(assignment_id="A1", invited=["Jo Li"])
    assert "2 students named Jo Li" in teams.refused("ann", change_team_membership=new).message
    # Release 0.3.0 raised an exception here, and its entries must replay with the same outcome.
    assert teams.refused("ann", version=9, change_team_membership=new).reason == "INTERNAL"


def test_students_without_a_partner_are_found_and_counted(teams: Course) -> None:
    def alone() -> tuple[list[str], int]:
        wanted = {"enabled_role": ROLE_STUDENT, "without_team": "A1"}
        found = teams.get("grace", KIND_USER, filter=wanted, page_size=3, window=Window())
        return [item.id for item in found.items], found.total

    invite(teams, "ann", "bob")
    assert alone() == (["ann", "bob", "cem"], 4)
    join(teams, "bob")
    assert alone() == (["cem", "dora"], 2)
    teams.accepted("root", set_disabled=NewDisabling(username="bob", disabled=True))
    assert alone() == (["ann", "cem", "dora"], 3)


@pytest.mark.parametrize("name", ["without_team", "without_work"])
def test_filters_for_users_check_the_role_and_the_assignment(teams: Course, name: str) -> None:
    assert teams.refusal("root", KIND_USER, filter={name: "A1"}).reason == "WRONG_ROLE"
    for unknown in ("A999", "nonsense"):
        assert teams.refusal("grace", KIND_USER, filter={name: unknown}).reason == "NO_SUCH_ITEM"


def test_the_filter_people_shows_students_nothing_of_others(teams: Course) -> None:
    set_team(teams, "ann", "bob")
    hand_in(teams, "ann")
    for kind in (KIND_TEAM, KIND_SUBMISSION):
        assert len(teams.get("grace", kind, filter={"people": ["ann", "cem"]}).items) == 1
        assert not teams.get("cem", kind, filter={"people": ["ann", "bob"]}).items
    assert teams.refusal("grace", KIND_USER, filter={"people": ["ann"] * 101}).reason == "INVALID_FIELD"


def test_teams_are_read_by_their_position(teams: Course) -> None:
    set_team(teams, "ann", "bob")
    set_team(teams, "cem", "dora")
    second = teams.get("grace", KIND_TEAM, page_size=1, window=Window(skip=1))
    assert ([item.id for item in second.items], second.total) == (["T2"], 2)


def test_a_partner_is_in_the_team_only_after_accepting(teams: Course) -> None:
    invite(teams, "ann", "bob")
    assert names(teams) == [["ann", "bob?"]]
    assert hand_in(teams, "ann", "ann").team == []
    join(teams, "bob")
    assert names(teams, "bob") == [["ann", "bob"]]
    assert names(teams, "cem") == []
    assert [each.kind for each in teams.events("bob")][-1] == EVENT_KIND_TEAM_CHANGED


def test_a_hand_in_counts_for_all_members_and_each_has_their_own(teams: Course) -> None:
    invite(teams, "ann", "bob", "cem")
    join(teams, "bob")
    submission = hand_in(teams, "bob", "ann", "bob")
    assert [(each.username, each.submission_id) for each in submission.team] == [("bob", "S1"), ("ann", "S2")]
    assert attempts(teams, "ann") == attempts(teams, "bob") == [(1, "Because.")]
    assert attempts(teams, "cem") == []
    seen = teams.one("ann", KIND_SUBMISSION, "S2").submission
    assert (seen.sha256, seen.index) == (submission.sha256, submission.index)
    assert teams.events("ann")[-1].kind == EVENT_KIND_TEAM_SUBMITTED
    assert [
        each.item.id for each in teams.events("grace") if each.kind == EVENT_KIND_SUBMISSION_RECEIVED
    ] == ["S1"]


def test_the_grading_queue_can_have_one_entry_for_each_team(teams: Course) -> None:
    set_team(teams, "ann", "bob", "cem")
    hand_in(teams, "bob")

    def queue() -> list[tuple[str, list[str]]]:
        window = Window(one_per_team=True)
        found = teams.get("grace", KIND_SUBMISSION, filter={"pending": True}, window=window)
        assert found.total == len(found.items)
        return [
            (item.submission.student, [member.username for member in item.submission.team])
            for item in found.items
        ]

    assert queue() == [("bob", ["bob", "ann", "cem"])]
    teams.grade("S1")
    assert queue() == [("ann", ["ann", "cem"])], "only those who wait for a grade"


def test_whoever_accepts_after_the_hand_in_gets_it_with_its_time(teams: Course) -> None:
    invite(teams, "ann", "bob")
    hand_in(teams, "ann")
    teams.now_ms += 2 * HOUR
    join(teams, "bob")
    seen = teams.one("bob", KIND_SUBMISSION, "S2").submission
    assert (seen.text, seen.late) == ("Because.", False)


def test_work_is_late_for_whoever_was_invited_after_the_due_date(teams: Course) -> None:
    hand_in(teams, "ann")
    teams.now_ms += 2 * HOUR
    invite(teams, "ann", "bob")
    join(teams, "bob")
    assert teams.one("bob", KIND_SUBMISSION, "S2").submission.late
    assert not teams.one("ann", KIND_SUBMISSION, "S1").submission.late


def test_an_instructor_adds_the_partner_whose_name_was_forgotten(teams: Course) -> None:
    hand_in(teams, "ann")
    preview = set_team(teams, "ann", "bob", dry_run=True)
    assert [each.submission_id for each in preview.items[0].team.members] == ["", "S2"]
    assert attempts(teams, "bob") == []
    set_team(teams, "ann", "bob")
    assert attempts(teams, "bob") == [(1, "Because.")]


def test_earlier_work_of_ones_own_stays_until_the_team_hands_in(teams: Course) -> None:
    hand_in(teams, "bob", text="Mine.")
    hand_in(teams, "ann")
    set_team(teams, "ann", "bob")
    assert attempts(teams, "bob") == [(1, "Mine.")]
    hand_in(teams, "ann", text="Ours.")
    assert attempts(teams, "bob") == [(1, "Mine."), (2, "Ours.")]


def test_a_member_without_attempts_left_keeps_the_earlier_work(teams: Course) -> None:
    new = NewAssignment(title="Clocks", points=20, due=at(teams.now_ms + HOUR), attempts_max=1)
    teams.accepted("grace", create_assignment=new)
    teams.accepted("bob", submit=NewSubmission(assignment_id="A2", text="Mine."))
    teams.accepted("grace", set_teams=NewTeams(assignment_id="A2", team_max=2))
    new = NewTeamMembership(assignment_id="A2", invited=["bob"])
    teams.accepted("ann", change_team_membership=new)
    join(teams, "bob")
    members = teams.get("ann", KIND_TEAM, filter={"assignment_id": "A2"}).items[0].team.members
    assert [(each.username, each.closed) for each in members] == [("ann", False), ("bob", True)]
    teams.accepted("ann", submit=NewSubmission(assignment_id="A2", text="Ours.", members=["ann"]))
    assert attempts(teams, "bob") == [(1, "Mine.")]


def test_a_team_that_has_changed_since_the_card_is_shown_again(teams: Course) -> None:
    invite(teams, "ann", "bob")
    join(teams, "bob")
    leave(teams, "bob")
    new = NewSubmission(assignment_id="A1", text="Because.", members=["ann", "bob"])
    assert why_not(teams, "ann", submit=new) == "MEMBERS_CHANGED"
    assert attempts(teams, "ann") == []


def test_leaving_changes_nothing_that_was_handed_in(teams: Course) -> None:
    invite(teams, "ann", "bob")
    join(teams, "bob")
    hand_in(teams, "ann")
    leave(teams, "bob")
    hand_in(teams, "ann", "ann", text="Better.")
    assert attempts(teams, "bob") == [(1, "Because.")]


def test_disabled_members_get_nothing(teams: Course) -> None:
    set_team(teams, "ann", "bob")
    teams.accepted("root", set_disabled=NewDisabling(username="bob", disabled=True))
    assert hand_in(teams, "ann", "ann").team == []


def extend(course: Course, student: str, hours: int, **stamp: Any) -> None:
    new = NewExtension(assignment_id="A1", student=student, due=at(START_MS + hours * HOUR))
    course.accepted("grace", grant_extension=new, **stamp)


def due_hours(course: Course, *students: str) -> list[int]:
    found = [course.one(student, KIND_ASSIGNMENT, "A1").assignment for student in students]
    return [
        (max(each.due.ToMilliseconds(), each.extended_due.ToMilliseconds()) - START_MS) // HOUR
        for each in found
    ]


def test_an_extension_applies_to_the_team_but_shortens_no_later_one(teams: Course) -> None:
    extend(teams, "cem", 9)
    set_team(teams, "ann", "bob", "cem")
    extend(teams, "bob", 3)
    assert due_hours(teams, "ann", "bob", "cem", "dora") == [3, 3, 9, 1]
    assert teams.events("ann")[-1].item.extension.student == "ann"
    extend(teams, "ann", 1)
    assert due_hours(teams, "ann", "bob", "cem") == [1, 1, 9]
    extend(teams, "bob", 3, version=8)
    assert due_hours(teams, "ann", "bob") == [1, 3]


@pytest.mark.parametrize(("version", "anns"), [(9, ["In time."]), (8, ["In time.", "Better."])])
def test_a_partner_with_a_later_date_does_not_make_timely_work_late(
    teams: Course, version: int, anns: list[str]
) -> None:
    extend(teams, "bob", 3)
    set_team(teams, "ann", "bob")
    hand_in(teams, "ann", text="In time.")
    teams.now_ms += 2 * HOUR
    assert [each.closed for each in teams.one("bob", KIND_TEAM, "T1").team.members] == [True, False]
    teams.accepted("bob", submit=NewSubmission(assignment_id="A1", text="Better."), version=version)
    assert [text for _, text in attempts(teams, "ann")] == anns


def test_a_member_without_work_gets_it_with_their_own_lateness(teams: Course) -> None:
    extend(teams, "bob", 3)
    set_team(teams, "ann", "bob")
    teams.now_ms += 2 * HOUR
    hand_in(teams, "bob", "ann", "bob")
    assert not teams.one("bob", KIND_SUBMISSION, "S1").submission.late
    assert teams.one("ann", KIND_SUBMISSION, "S2").submission.late


@pytest.mark.parametrize("inviter", ["ann", "bob"])
@pytest.mark.parametrize(("version", "cems"), [(9, []), (8, [(1, "Because.")])])
def test_work_is_not_passed_on_after_a_partner_has_left(
    teams: Course, inviter: str, version: int, cems: list[tuple[int, str]]
) -> None:
    invite(teams, "ann", "bob")
    join(teams, "bob")
    hand_in(teams, "ann")
    leave(teams, "bob")
    joining = NewTeamMembership(team_id=invite(teams, inviter, "cem"))
    teams.accepted("cem", change_team_membership=joining, version=version)
    assert attempts(teams, "cem") == cems


def test_a_member_who_is_moved_takes_no_work_along(teams: Course) -> None:
    teams.add("eva", ROLE_STUDENT)
    set_team(teams, "ann", "bob")
    set_team(teams, "cem", "dora")
    hand_in(teams, "cem", text="Second team.")
    hand_in(teams, "ann", text="First team.")
    set_team(teams, "bob", "eva")
    assert attempts(teams, "eva") == []
    set_team(teams, "bob", "cem", "dora", "eva")
    assert attempts(teams, "eva") == [(1, "Second team.")]


@pytest.mark.parametrize("seed", range(8))
def test_after_any_changes_only_the_team_that_handed_in_and_its_newcomers_read_the_work(
    teams: Course, seed: int
) -> None:
    """A team is the same as long as all who share the work are in it."""
    random, students = Random(seed), ["ann", "bob", "cem", "dora", "eva"]
    teams.add("eva", ROLE_STUDENT)
    readers: dict[str, set[str]] = {}
    for step in range(40):
        student, *others = random.sample(students, random.randint(2, 3))
        own = teams.get(student, KIND_TEAM).items
        team = random.choice(own).id if own else "T0"
        match random.choice(["invite", "invite", "join", "join", "join", "leave", "hand in", "set"]):
            case "invite":
                new = NewTeamMembership(assignment_id="A1", invited=others)
                teams.outcome(student, change_team_membership=new)
            case "join" | "leave" as action:
                new = NewTeamMembership(team_id=team, leave=action == "leave")
                teams.outcome(student, change_team_membership=new)
            case "set" if step > 20:
                set_team(teams, student, *others[1:])
            case "hand in":
                hand_in(teams, student, text=f"Work {step}.")
                readers[f"Work {step}."] = {student}
        for item in teams.get("grace", KIND_SUBMISSION, page_size=100).items:
            sharing = readers[item.submission.text]
            if item.submission.student not in sharing:
                sharing.add(item.submission.student)
                assert any(sharing <= set(members) for members in names(teams))
    for student in students:
        read = {text for _, text in attempts(teams, student)}
        read |= {event.item.submission.text for event in teams.events(student)} - {""}
        assert read == {text for text, sharing in readers.items() if student in sharing}


def test_a_grade_is_for_all_and_a_different_one_stays_unless_it_is_replaced(teams: Course) -> None:
    set_team(teams, "ann", "bob", "cem")
    hand_in(teams, "ann")
    grade = NewGrade(submission_id="S1", points=18)
    assert len(teams.accepted("grace", grade_team=NewTeamGrade(grade=grade)).items) == 3
    assert grades(teams) == {"ann": 18, "bob": 18, "cem": 18}
    teams.grade("S2", 12, version=1)
    grade.points = 16
    assert why_not(teams, "grace", grade_team=NewTeamGrade(grade=grade)) == "GRADE_CHANGED"
    replaces = [ReplacedGrade(submission_id=id_, version=1) for id_ in ("S1", "S3")]
    teams.accepted("grace", grade_team=NewTeamGrade(grade=grade, replaces=replaces))
    assert grades(teams) == {"ann": 16, "bob": 12, "cem": 16}
    teams.accepted("grace", release=NewRelease(assignment_id="A1"))
    assert all(teams.events(who)[-1].kind == EVENT_KIND_GRADE_RELEASED for who in ("ann", "bob", "cem"))


def test_one_command_releases_the_grades_of_all_who_have_not_handed_in_again(teams: Course) -> None:
    set_team(teams, "ann", "bob", "cem")
    hand_in(teams, "ann")
    teams.accepted("grace", grade_team=NewTeamGrade(grade=NewGrade(submission_id="S1", points=18)))
    set_team(teams, "cem")
    hand_in(teams, "cem", text="Mine.")
    assert teams.accepted("grace", release=NewRelease(submission_id="S2", team=True)).released == 2
    assert [teams.ids(student, KIND_GRADE) for student in ("ann", "bob", "cem")] == [["S1"], ["S2"], []]


def test_a_teams_grade_is_not_for_who_has_handed_in_again_alone(teams: Course) -> None:
    set_team(teams, "ann", "bob")
    hand_in(teams, "ann")
    set_team(teams, "bob")
    hand_in(teams, "bob", text="Mine.")
    grade = NewGrade(submission_id="S1", points=18)
    teams.accepted("grace", grade_team=NewTeamGrade(grade=grade))
    assert grades(teams) == {"ann": 18}
    new = NewTeamGrade(grade=grade, replaces=[ReplacedGrade(submission_id="S3")])
    assert why_not(teams, "grace", grade_team=new) == "INVALID_FIELD"


def test_students_form_teams_only_as_far_as_the_instructor_allows(teams: Course) -> None:
    new = NewTeamMembership(assignment_id="A1", invited=["bob", "cem", "dora"])
    assert why_not(teams, "ann", change_team_membership=new) == "TEAM_FULL"
    invite(teams, "ann", "bob", "cem")
    join(teams, "bob")
    allow(teams, 2)
    assert why_not(teams, "cem", change_team_membership=NewTeamMembership(team_id="T1")) == "TEAM_FULL"
    allow(teams, 1)
    assert names(teams) == []
    new = NewTeamMembership(assignment_id="A1", invited=["bob"])
    assert why_not(teams, "ann", change_team_membership=new) == "NO_TEAMS"


def test_an_invitation_that_nobody_answers_takes_no_place(teams: Course) -> None:
    allow(teams, 2)
    invite(teams, "ann", "bob")
    invite(teams, "ann", "cem")
    join(teams, "cem")
    assert why_not(teams, "bob", change_team_membership=NewTeamMembership(team_id="T1")) == "TEAM_FULL"


def test_nobody_is_notified_without_end(teams: Course) -> None:
    for _ in range(CHANGES_PER_HOUR // 2):
        leave(teams, "ann", invite(teams, "ann", "bob"))
    new = NewTeamMembership(assignment_id="A1", invited=["bob"])
    assert why_not(teams, "ann", change_team_membership=new) == "TOO_MANY_TEAM_CHANGES"
    teams.now_ms += HOUR
    invite(teams, "ann", "bob")


def test_students_cannot_change_a_team_that_an_instructor_has_set(teams: Course) -> None:
    set_team(teams, "ann", "bob")
    invite(teams, "cem", "ann")
    for change in (
        NewTeamMembership(team_id="T1", leave=True),
        NewTeamMembership(team_id="T2"),
        NewTeamMembership(assignment_id="A1", invited=["dora"]),
    ):
        assert why_not(teams, "ann", change_team_membership=change) == "TEAM_FIXED"


def test_partners_are_found_by_a_name_that_only_one_has(teams: Course) -> None:
    invite(teams, "ann", "Bob")
    refused = teams.refused(
        "ann", change_team_membership=NewTeamMembership(assignment_id="A1", invited=["bo", "ann"])
    )
    assert [each.reason for each in refused.violations] == ["NO_SUCH_STUDENT", "OWN_USERNAME"]


def test_setting_the_same_teams_again_changes_nothing(teams: Course) -> None:
    set_team(teams, "ann", "bob")
    events = len(teams.events("ann"))
    set_team(teams, "bob", "ann")
    assert (names(teams), len(teams.events("ann"))) == ([["ann", "bob"]], events)


def test_the_same_file_in_a_team_is_one_submission(teams: Course) -> None:
    file = teams.upload("ann", b"An essay.")
    set_team(teams, "ann", "bob")
    set_team(teams, "cem", "dora")
    teams.accepted("ann", submit=NewSubmission(assignment_id="A1", files=[file]))
    assert teams.one("grace", KIND_SUBMISSION, "S1").submission.same_files_as == []
    assert teams.one("ann", KIND_SUBMISSION, "S1").submission.same_files_as == []
    same = teams.upload("cem", b"An essay.")
    teams.accepted("cem", submit=NewSubmission(assignment_id="A1", files=[same]))
    assert teams.one("grace", KIND_SUBMISSION, "S3").submission.same_files_as == ["S1"]


def test_a_set_team_ends_the_invitations_of_its_members(teams: Course) -> None:
    invite(teams, "ann", "bob", "cem")
    set_team(teams, "bob", "dora")
    assert names(teams) == [["ann", "cem?"], ["bob", "dora"]]
