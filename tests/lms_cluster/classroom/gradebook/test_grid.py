"""The gradebook's grid, and the scores that are typed into it."""

from random import Random

import pytest

from lms_cluster.classroom.gradebook.cells import EXCUSED, NO_GRADE
from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.grading.marking import change, comment, mark, summary
from tests.lms_cluster.course import Course, at
from tests.seeds import seeds

pytestmark = pytest.mark.slow

DAY_MS = 86_400_000
RUBRIC = [{"criterion": "proof", "points": 12}, {"criterion": "style", "points": 8}]


def assign(course: Course, **fields) -> str:
    new = {"title": "Essay", "instructions": "Write.", "points": 20, "due": at(course.now_ms + DAY_MS)}
    return course.accepted("grace", create_assignment=new | fields).item.id


def grid(course: Course, **wanted) -> lms.GradeGrid:
    return course.get("grace", lms.KIND_GRADE_GRID, filter=wanted).items[0].grade_grid


def cell(course: Course, student: str = "ann") -> lms.GridCell:
    return grid(course, people=[student], assignment_id="A1").rows[0].cells[0]


def edit(course: Course, value: int, student: str = "ann") -> lms.ScoreEdit:
    return edit_of(cell(course, student), value, student)


def edit_of(seen: lms.GridCell, value: int, student: str = "ann") -> lms.ScoreEdit:
    return lms.ScoreEdit(
        assignment_id="A1",
        student=student,
        value=value,
        seen_value=seen.value,
        seen_attempt=seen.attempt,
        seen_maximum=2000,
    )


def enter(course: Course, *edits: lms.ScoreEdit, author: str = "grace") -> list[lms.ScoreEdit]:
    return list(course.accepted(author, enter_scores={"edits": edits}).undo)


def refusal(course: Course, *edits: lms.ScoreEdit) -> str:
    return course.refused("grace", enter_scores={"edits": edits}).reason


def grade(course: Course, reader: str = "grace") -> lms.Grade:
    return course.one(reader, lms.KIND_GRADE, "S1").grade


def test_a_changed_grade_is_a_draft_until_it_equals_the_released_one_again(course: Course) -> None:
    course.grade(course.submission("ann", assign(course)))
    course.release("A1")
    released, events = grade(course, "ann"), len(course.events("ann"))
    undo = enter(course, edit(course, 1750), author="alan")
    assert (cell(course).value, cell(course).states) == (1750, lms.CELL_STATE_DRAFT)
    assert grade(course, "ann") == released
    enter(course, *undo, author="alan")
    released.version = 3
    assert (grade(course, "ann"), len(course.events("ann")), cell(course).states) == (released, events, 0)
    history = grid(course, student="ann", assignment_id="A1").history
    assert [(each.value, each.restored) for each in history] == [(1500, True), (1750, False), (1500, False)]
    assert refusal(course, edit(course, NO_GRADE)) == "CELL_NOT_CLEARABLE"


def test_an_undo_keeps_newer_feedback_and_does_not_release_it(course: Course) -> None:
    course.grade(course.submission("ann", assign(course)))
    course.release("A1")
    undo = enter(course, edit(course, 1000))
    course.accepted(
        "alan", grade={"submission_id": "S1", "feedback_only": True, "feedback": "New.", "version": 2}
    )
    enter(course, *undo)
    assert (grade(course).points, grade(course).feedback) == (15, "New.")
    assert grade(course, "ann").feedback == "Well argued."


def test_a_typed_total_keeps_the_points_by_question_through_an_excuse_and_an_import(course: Course) -> None:
    course.submission("ann", assign(course, rubric=RUBRIC))
    course.accepted(
        "grace", grade={"submission_id": "S1", "points": 20, "rubric": RUBRIC, "feedback": "Good."}
    )
    assert refusal(course, edit(course, NO_GRADE)) == "CELL_NOT_CLEARABLE"
    for value in (1900, EXCUSED, 1800):
        enter(course, edit(course, value))
    typed = grade(course)
    assert (typed.points, [each.points for each in typed.rubric], typed.feedback) == (18, [12, 8], "Good.")
    row = {"assignment_id": "A1", "student": "ann", "points": 18, "rubric": RUBRIC, "version": typed.version}
    assert course.accepted("grace", import_grades={"grades": [row]}).unchanged == 1


@pytest.mark.parametrize("way", ["grid", "command", "import", "import after an excuse"])
def test_the_points_by_question_and_the_adjustment_outlast_later_grading(course: Course, way: str) -> None:
    course.submission("ann", assign(course, rubric=RUBRIC))
    mark(course, "S1", comment("Gap.", -300, "proof"))
    if way == "grid":
        enter(course, edit(course, 1500))
    elif way.startswith("import"):
        for value in [{"excused": True}] * ("excuse" in way) + [{"points": 15}]:
            row = {"assignment_id": "A1", "student": "ann", "version": grade(course).version, **value}
            course.accepted("grace", import_grades={"grades": [row]})
    else:
        course.accepted("grace", grade={"submission_id": "S1", "points": 15, "version": 1})
    assert summary(grade(course)) == (15, [9, 8], "Gap. (proof −3)\nAdjustment (−2)")
    change(course, replacement=comment("Gap.", -400, "proof"))
    assert summary(grade(course))[:2] == (14, [8, 8])
    assert summary(mark(course, "S1", comment("Long.", -100, "style")))[:2] == (13, [8, 7])
    moved = mark(course, "S1", comment("Neat.", 100, "proof"), comment("Vague.", -100, "style"))
    assert summary(moved)[:2] == (13, [9, 6])
    moved.rubric[1].points -= 1
    row = {"assignment_id": "A1", "student": "ann", "points": 13, "version": moved.version}
    course.accepted("grace", import_grades={"grades": [{**row, "rubric": moved.rubric}]})
    assert summary(grade(course))[:2] == (12, [9, 5])
    course.grade("S1", 10, version=moved.version + 1)
    assert summary(grade(course))[:2] == (10, [9, 5])


@pytest.mark.parametrize("is_handed_in", [True, False])
def test_a_request_for_a_deleted_draft_cannot_touch_a_later_one(course: Course, is_handed_in: bool) -> None:
    work = {"assignment_id": assign(course), "student": "ann"}
    if is_handed_in:
        course.submission("ann", "A1")
    enter(course, *enter(course, edit(course, 1000)))
    enter(course, *enter(course, edit(course, 1100)))
    id_ = course.accepted("alan", grade={**work, "points": 5}).item.id
    for version in (1, 2):
        stale = {**work, "points": 12, "version": version}
        assert course.refused("grace", grade=stale).reason == "GRADE_CHANGED"
        assert course.refused("grace", import_grades={"grades": [stale]}).reason == "IMPORTED_GRADE_CHANGED"
        assert (
            course.refused("grace", release={"submission_id": id_, "version": version}).reason
            == "GRADE_CHANGED"
        )
    assert course.accepted("grace", release={"submission_id": id_, "version": 3}).item.grade.points == 5


def test_nothing_is_saved_if_one_cell_is_not_as_it_was_seen(course: Course) -> None:
    assign(course)
    first, second = edit(course, 1000), edit(course, 1100, "bob")
    assert (
        refusal(course, first, edit(course, 2001, "bob")) == refusal(course, first, first) == "INVALID_FIELD"
    )
    undo = enter(course, edit(course, 500, "bob"))
    assert refusal(course, first, second) == "CELL_CHANGED"
    enter(course, edit(course, 600, "bob"), author="alan")
    assert refusal(course, first, *undo) == "CELL_CHANGED"
    second = edit(course, 1100, "bob")
    course.submission("bob", "A1")
    assert refusal(course, first, second) == "CELL_HAS_NEW_WORK"
    second.assignment_id = assign(course, points=30)
    assert refusal(course, first, second) == "ASSIGNMENT_CHANGED"
    assert (cell(course).value, cell(course, "bob").value) == (NO_GRADE, 600)


def test_missing_work_is_missing_again_after_an_undo(course: Course) -> None:
    assign(course)
    course.now_ms += 2 * DAY_MS
    for value in (0, 1200, EXCUSED):
        enter(course, *enter(course, edit(course, value)))
        assert cell(course).states == lms.CELL_STATE_MISSING | lms.CELL_STATE_EMPTY
        assert course.ids("grace", lms.KIND_ASSIGNMENT, filter={"lacks_zeros": True}) == ["A1"]
        assert course.ids("ann", lms.KIND_SUBMISSION) == course.ids("grace", lms.KIND_SUBMISSION) == []
    assert course.release("A1").released == 2
    assert cell(course).value == cell(course, "bob").value == 0


def test_the_grid_sorts_by_the_score_after_the_late_penalty_and_filters_by_state(course: Course) -> None:
    def order(**wanted) -> str:
        return " ".join(each.username for each in grid(course, selection=wanted).students)

    course.add("cyd", lms.ROLE_STUDENT)
    course.submission("ann", assign(course, late={"percent": 10, "interval_seconds": 86_400}))
    course.now_ms += DAY_MS + 120_000
    course.submission("cyd", "A1")
    assert order(states=[lms.CELL_STATE_UNGRADED]) == "ann cyd"
    enter(course, edit(course, 1700), edit(course, 1800, "cyd"))
    assert (cell(course, "cyd").value, cell(course, "cyd").deducted) == (1800, 200)
    assert order(sort_by="A1") == order(sort_by="total") == "cyd ann bob"
    assert (order(states=[lms.CELL_STATE_LATE]), order(states=[lms.CELL_STATE_MISSING])) == ("cyd", "bob")
    course.accepted(
        "grace", set_grade_weights={"groups": [{"name": "All", "weight": 100, "assignment_ids": ["A1"]}]}
    )
    assert order(sort_by="total", descending=True) == "ann cyd bob"
    assert grid(course, people=["cyd"]).rows[0].total.percent_hundredths == 8000


def test_an_automatic_score_can_be_replaced_and_restored_but_not_deleted(course: Course) -> None:
    question = {"text": "Who?", "points": 20, "choices": ["a", "b"], "right": [0]}
    assign(course, cutoff=at(course.now_ms + DAY_MS), quiz={"questions": [question], "practice": True})
    course.accepted("ann", answer_quiz={"assignment_id": "A1", "attempt": 1, "choices": [0]})
    assert refusal(course, edit(course, NO_GRADE)) == "CELL_NOT_CLEARABLE"
    undo = enter(course, edit(course, 500))
    assert (grade(course).points, grade(course, "ann").points) == (5, 20)
    enter(course, *undo)
    assert (grade(course).points, grade(course).released) == (20, True)


@pytest.mark.parametrize("best", [False, True])
@pytest.mark.parametrize("seed", seeds(30, 30))
def test_a_cell_shows_what_was_typed_and_undo_restores_each_state(
    course: Course, best: bool, seed: int
) -> None:
    random = Random(seed)
    assign(course, best_attempt=best)
    for _attempt in range(5):
        steps, released = [], course.one("ann", lms.KIND_PROGRESS, "ann")
        shown = cell(course)
        for value in random.choices([EXCUSED, 0, 500, 1000, 1500], k=4):
            steps.append((shown, enter(course, edit_of(shown, value))))
            shown = cell(course)
            assert shown.value == value
        for before, undo in reversed(steps[random.randrange(3) :]):
            enter(course, *undo)
            assert cell(course) == before
        assert course.one("ann", lms.KIND_PROGRESS, "ann") == released
        if random.random() < 0.5:
            course.release("A1")
        work = course.submission("ann", "A1", f"Attempt {random.random()}")
        if random.random() < 0.6:
            course.grade(work, random.choice([5, 10, 15]))


@pytest.mark.parametrize("way", ["grid", "grade", "import"])
@pytest.mark.parametrize(
    ("typed", "total", "scores"),
    [
        ([2], 20, [20]),
        ([12], 2, [2]),
        ([1, 6], 17, [1, 6]),
        ([10, 6], 20, [10, 6]),
        ([10, 6], 17, [10, 6]),
        ([12, 8], 17, [12, 8]),
    ],
)
def test_a_total_corrects_a_criterion_only_if_there_is_no_other(course, way, typed, total, scores) -> None:
    rubric = RUBRIC if typed[1:] else [{"criterion": "proof", "points": 20}]
    course.submission("ann", assign(course, rubric=rubric))
    given = [line | {"points": points} for line, points in zip(rubric, typed, strict=True)]
    course.accepted("grace", grade={"submission_id": "S1", "points": sum(typed), "rubric": given})

    def correct(points: int) -> list[lms.ScoreEdit]:
        row = {"assignment_id": "A1", "student": "ann", "points": points, "version": grade(course).version}
        if way == "grid":
            return enter(course, edit(course, 100 * points))
        if way == "grade":
            course.accepted("grace", grade=row)
        else:
            course.accepted("grace", import_grades={"grades": [row]})
        return []

    undo = correct(total)
    assert summary(grade(course))[:2] == (total, scores)
    if undo:
        redo = enter(course, *undo)
        assert summary(grade(course))[:2] == (sum(typed), typed)
        enter(course, *redo)
        assert summary(grade(course))[:2] == (total, scores)
    correct(sum(typed))
    assert summary(grade(course))[:2] == (sum(typed), typed)


def test_a_total_does_not_take_back_what_a_comment_deducts_from_one_of_several_criteria(course) -> None:
    course.submission("ann", assign(course, rubric=RUBRIC))
    mark(course, "S1", comment("Gap.", -300, "proof"))
    enter(course, edit(course, 1800))
    assert summary(grade(course)) == (18, [9, 8], "Gap. (proof −3)\nAdjustment (+1)")
