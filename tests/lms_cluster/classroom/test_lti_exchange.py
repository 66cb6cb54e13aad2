"""Which scores the LMS should get, and what its list of members does to the roster."""

import pytest

from lms_cluster.classroom.effect import EFFECTS
from lms_cluster.classroom.lti.exchange import exchange_of
from lms_cluster.classroom.lti.roster import changes_anything, expected_subjects, roster_changes
from lms_cluster.classroom.lti.scores import changed_scores
from lms_cluster.classroom.times import DAY_MS
from protos import lms_pb2 as lms
from protos.command_pb2 import LtiMember
from storage.state.models.lti import LtiScore
from tests.lms_cluster.classroom.privacy.conftest import erase, preview
from tests.lms_cluster.course import Course, token

ISSUER = "https://lms.example.edu"
PLATFORM = {"issuer": ISSUER, "client_id": "7"}
CLASS = [
    LtiMember(subject=f"s{number}", role=lms.ROLE_STUDENT, display_name=name, email=f"{name}@example.edu")
    for number, name in enumerate(["Carla", "Dmitri", "Emeka", "Farah", "Goran", "Hana"])
]


class Connected:
    def __init__(self, course: Course) -> None:
        self.course = course
        urls = dict.fromkeys(["authorization_url", "token_url", "keys_url"], ISSUER)
        course.accepted("root", connect_lti_platform={"platform": PLATFORM | urls})
        member = {"subject": "teacher", "role": lms.ROLE_INSTRUCTOR}
        launch = PLATFORM | {"member": member, "session_sha256": token("root"), "context_id": "c"}
        self.number = course.accepted("", launch_by_lti=launch).index
        course.accepted("root", connect_lti_course={"number": self.number})

    def follow(self, *members: LtiMember) -> str:
        """Returns the reason of the problem. The same list again must change nothing."""
        for is_repeated in False, True:
            with self.course.classroom.reading():
                changes = roster_changes(self.number, members, expected_subjects(self.number))
                assert not (is_repeated and changes_anything(changes))
            self.course.accepted("", follow_lti_roster=changes)
        return self.exchange().roster_problem.reason

    def disabled(self) -> set[str]:
        return {each.id for each in self.course.get("root", lms.KIND_USER).items if each.user.disabled}

    def exchange(self) -> lms.LtiExchange:
        return self.course.get("grace", lms.KIND_LTI_EXCHANGE).items[0].lti_exchange

    def choose(self, grades: int) -> None:
        self.course.accepted("grace", choose_lti_grades={"grades": grades})

    def update(self) -> dict[tuple[str, str], object]:
        """Stores the changed scores, and returns them."""
        with self.course.classroom.reading():
            scores, timestamp_ms = changed_scores(0, self.course.now_ms), exchange_of(0).timestamp_ms
        update = {"course": self.number, "timestamp_ms": timestamp_ms, "scores": scores}
        self.course.accepted("", update_lti_scores=update)
        return {
            (each.resource_id, each.student): "excused" if each.is_excused else (each.score, each.maximum)
            for each in scores
        }


@pytest.fixture
def lti(course) -> Connected:
    return Connected(course)


def test_only_released_grades_leave_and_their_changes_follow(course, lti):
    essay = course.assignment(20)
    work = course.submission("ann", essay)
    course.grade(work, 15)
    course.release(essay)
    course.grade(course.submission("bob", essay), 3)
    assert lti.update() == {}, "nobody has chosen yet"
    lti.choose(lms.LTI_GRADES_ASSIGNMENTS)
    assert lti.update() == {(essay, "ann"): (1500, 2000)}
    assert lti.update() == {}
    course.accepted("grace", grade={"submission_id": work, "points": 17, "version": 1, "release": True})
    assert lti.update() == {(essay, "ann"): (1700, 2000)}
    course.accepted("grace", hide_grades={"assignment_id": essay})
    assert lti.update() == {(essay, "ann"): (0, 0)}
    excuse = {"assignment_id": essay, "student": "bob", "excused": True, "version": 1}
    course.accepted("grace", import_grades={"grades": [excuse]})
    assert lti.update() == {}
    course.release(essay)
    assert lti.update() == {(essay, "ann"): (1700, 2000), (essay, "bob"): "excused"}
    course.accepted("grace", withdraw_assignment={"assignment_id": essay})
    assert lti.update() == {(essay, "ann"): (0, 0), (essay, "bob"): (0, 0)}


def test_the_total_is_the_one_that_the_student_sees(course, lti):
    essay, exam = course.assignment(20), course.assignment(80)
    lti.choose(lms.LTI_GRADES_TOTAL)
    course.grade(course.submission("ann", essay), 15)
    course.grade(course.submission("ann", exam), 20)
    assert lti.update() == {}
    course.release(essay)
    assert lti.update() == {("total", "ann"): (7500, 10_000)}
    groups = [{"name": each, "weight": 50, "assignment_ids": [each]} for each in (essay, exam)]
    course.accepted("grace", set_grade_weights={"groups": groups})
    assert lti.update() == {}
    course.release(exam)
    assert lti.update() == {("total", "ann"): (5000, 10_000)}
    lti.choose(lms.LTI_GRADES_NOTHING)
    assert lti.update() == {("total", "ann"): (0, 0)}


@pytest.mark.parametrize("has_weights", [False, True])
def test_a_total_that_leaves_out_missing_work_is_not_sent_and_staff_see_it(course, lti, has_weights):
    essay, exam = course.assignment(20), course.assignment(80)
    if has_weights:
        groups = [{"name": each, "weight": 50, "assignment_ids": [each]} for each in (essay, exam)]
        course.accepted("grace", set_grade_weights={"groups": groups})
    lti.choose(lms.LTI_GRADES_TOTAL)
    course.grade(course.submission("ann", essay), 20)
    course.release(essay)
    assert lti.update() == {("total", "ann"): (10_000, 10_000)}
    course.now_ms += DAY_MS
    assert lti.update() == {("total", "ann"): (0, 0)}
    (failure,) = lti.exchange().failures
    assert (failure.reason.reason, failure.students) == ("LTI_NO_TOTAL", ["Ann"])
    zero = {"assignment_id": exam, "student": "ann", "points": 0, "recorded": True}
    course.accepted("grace", import_grades={"grades": [zero]})
    course.release(exam)
    assert lti.update()["total", "ann"] == (5000 if has_weights else 2000, 10_000)


def test_who_returns_gets_their_scores_again_because_moodle_has_deleted_them(course, lti):
    lti.follow(*CLASS)
    score = {"resource_id": "A1", "student": "carla", "score": 5, "maximum": 9, "receipt": "accepted"}
    course.accepted("", update_lti_scores={"course": lti.number, "scores": [score]})
    lti.follow(*CLASS[1:])
    lti.follow(*CLASS)
    assert lti.exchange().waiting == 1


def test_an_erasure_warns_while_the_lms_would_add_the_person_again(course, lti):
    def warns() -> bool:
        request = preview(course, "carla").request
        with course.classroom.reading():
            return "RETURNS_FROM_LMS" in [each.reason for each in EFFECTS["erase"](request, None)]

    lti.follow(*CLASS)
    assert warns()
    lti.follow(*CLASS[1:])
    assert not warns()


def test_a_second_account_is_mended_as_the_manual_says(course, lti):
    robert = LtiMember(subject="r", role=lms.ROLE_STUDENT, display_name="Robert Ray", email="rr@example.edu")
    lti.follow(robert)
    erase(course, "robert.ray")
    row = {"username": "bob", "display_name": "Bob", "role": lms.ROLE_STUDENT, "email": robert.email}
    course.accepted("root", import_roster={"rows": [row]})
    lti.follow(robert)
    assert course.one("root", lms.KIND_USER, "bob").user.from_lms


def test_an_update_from_an_older_read_does_nothing(course, lti):
    def update(timestamp_ms: int, score: int) -> tuple[int, int]:
        scores = [{"resource_id": "total", "student": "ann", "score": score, "maximum": 9}]
        data = {"course": lti.number, "timestamp_ms": timestamp_ms, "scores": scores}
        course.accepted("", update_lti_scores=data)
        with course.classroom.reading():
            return exchange_of(0).timestamp_ms, LtiScore.get().score

    first = course.now_ms
    assert update(0, 1) == update(0, 2) == (first, 1)
    course.now_ms -= 60_000
    assert update(first, 3) == (first + 1000, 3)


def test_only_staff_see_whose_grades_have_not_arrived(course, lti):
    essay = course.assignment()
    course.grade(course.submission("ann", essay))
    course.release(essay)
    lti.choose(lms.LTI_GRADES_ASSIGNMENTS)
    lti.update()
    (failure,) = lti.exchange().failures
    assert (failure.reason.reason, failure.students, failure.assignments) == (
        "LTI_NOT_LINKED",
        ["Ann"],
        ["Elections"],
    )
    assert {course.refusal(name, lms.KIND_LTI_EXCHANGE).reason for name in ("bob", "root")} == {"WRONG_ROLE"}


def test_who_drops_is_disabled_and_returns_with_their_work(course, lti):
    assistant = LtiMember(subject="t", role=lms.ROLE_ASSISTANT, display_name="Tariq")
    assert lti.follow(*CLASS, assistant) == ""
    course.sign_in("carla")
    work = course.submission("carla", course.assignment())
    assert lti.follow(*CLASS[1:]) == ""
    assert lti.disabled() == {"carla", "tariq"}
    lti.follow(*CLASS)
    assert lti.disabled() == {"tariq"}
    course.sign_in("carla")
    assert course.ids("carla", lms.KIND_SUBMISSION) == [work]


def test_who_is_listed_as_a_student_and_comes_as_staff_gets_a_staff_account(course, lti):
    lti.follow(*CLASS)
    member = {"subject": "s0", "role": lms.ROLE_INSTRUCTOR, "display_name": "Carla", "email": CLASS[0].email}
    launch = PLATFORM | {"member": member, "token_sha256": token("launched"), "context_id": "c"}
    course.accepted("", launch_by_lti=launch)
    assert lti.follow(*CLASS) == ""
    (account,) = course.get("launched", lms.KIND_ACCOUNT).items
    assert (account.user.role, lti.disabled()) == (lms.ROLE_INSTRUCTOR, {"carla"})


def test_the_decisions_of_an_administrator_stay(course, lti):
    lti.follow(*CLASS)
    course.accepted("root", set_disabled={"username": "dmitri", "disabled": True})
    lti.follow(*CLASS[2:])
    course.accepted("root", set_disabled={"username": "carla", "disabled": False})
    lti.follow(*CLASS[1:])
    assert lti.disabled() == {"dmitri"}


@pytest.mark.parametrize(("size", "listed"), [(6, 0), (6, 2), (1, 0)])
def test_an_empty_or_partial_list_disables_nobody(lti, size, listed):
    lti.follow(*CLASS[:size])
    assert lti.follow(*CLASS[:listed]) == "LTI_TOO_MANY_DROPPED"
    assert lti.disabled() == set()
    assert lti.follow(*CLASS[:size]) == ""


def test_a_name_links_nobody_and_an_address_from_a_later_roster_does(course, lti):
    ann = LtiMember(subject="a", role=lms.ROLE_STUDENT, display_name="Ann", email="ann@example.edu")
    before = course.ids("root", lms.KIND_USER)
    assert lti.follow(ann) == lti.follow(LtiMember(subject="n", role=lms.ROLE_STUDENT)) == "LTI_UNMATCHED"
    row = {"username": "ann", "display_name": "Ann", "role": lms.ROLE_STUDENT, "email": ann.email}
    course.accepted("root", import_roster={"rows": [row]})
    assert lti.follow(ann) == ""
    assert course.ids("root", lms.KIND_USER) == before
