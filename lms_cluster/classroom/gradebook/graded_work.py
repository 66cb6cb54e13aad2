"""Who has graded each part of each piece, with which points and comments. Apply does not use this."""

from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple

from peewee import fn

from lms_cluster.classroom import ids
from lms_cluster.classroom.autograding.points import can_count
from lms_cluster.classroom.context import Search
from lms_cluster.classroom.grading.working_copies import current_sheets, load_copies
from lms_cluster.classroom.names import shown_names
from lms_cluster.classroom.operations import collection
from lms_cluster.classroom.permissions import STAFF
from lms_cluster.classroom.quiz_content.quiz_questions import quizzes_of
from lms_cluster.classroom.standing.grade_versions import is_newest
from lms_cluster.classroom.standing.mark_points import Start, tally
from lms_cluster.classroom.standing.markings import markings, maximums, starts
from lms_cluster.classroom.standing.stored_grades import StoredGrade, newest_grades, parts_by_version
from lms_cluster.classroom.submissions.claims import piece_of
from lms_cluster.classroom.submissions.submissions import of_students
from protos import lms_pb2 as lms
from storage.state.models.assignments import Assignment
from storage.state.models.autograding import Autograder
from storage.state.models.grading import GradeVersion, RubricScore
from storage.state.models.submissions import Submission
from storage.state.models.working_copies import GradedPart
from storage.state.sets import among, grouped, records, tuples

TOTAL = ""


class GradedWork(NamedTuple):
    points: Mapping[str, int]
    """The keys are TOTAL and the names of the parts."""
    graders: Mapping[str, str]
    """It has the same keys, but only for what one person has graded."""
    comments: Sequence[lms.Comment]
    start: Start

    @property
    def deductions(self) -> Mapping[str, lms.Comment]:
        return {each.id: each for each in self.comments if each.id and each.deductions}

    def grader_of(self, deduction: lms.Comment) -> str | None:
        """Returns who has decided whether this work gets the deduction, if that is one person."""
        graders = {self.graders.get(each.criterion) for each in deduction.deductions}
        return graders.pop() if len(graders) == 1 else None


def graded_work(assignment: Assignment, grades: Sequence[StoredGrade]) -> Iterator[GradedWork]:
    numbers = [each.submission for each in grades]
    marked = markings((each.submission, each.version) for each in grades)
    start_of = starts(dict.fromkeys(numbers, assignment.number))
    scores = parts_by_version(numbers, RubricScore.place, RubricScore.points, RubricScore.hundredths)
    columns = GradedPart.part, GradedPart.grader, GradedPart.adjustment, GradedPart.whole_adjustment
    rows = GradedPart.select(GradedPart.submission, *columns)
    rows = rows.where(among(GradedPart.submission, numbers) & GradedPart.in_grade)
    saved = grouped((row[0], row[1:]) for row in tuples(rows))
    tests = Autograder.select().where(Autograder.assignment == assignment)
    tested = [each.settings.criterion for each in tests]
    criteria = dict(enumerate(maximums(assignment)))
    is_quiz = bool(quizzes_of([assignment.number]))
    for grade in grades:
        key, start = (grade.submission, grade.version), start_of[grade.submission]
        marking = marked.get(key)
        points = {criteria[at]: 100 * whole + rest for at, whole, rest in scores[key] if at in criteria}
        if not points:
            counted = marking.tally() if marking else tally((), start)
            adjustment = grade.earned - counted.earned
            shares = {part: own for part, _, own, whole in saved[grade.submission] if whole == adjustment}
            points = _adjusted(counted.parts, shares, adjustment)
        by_part = {part: grader for part, grader, *_ in saved[grade.submission]}
        by_hand = [name for name in start.parts if name not in tested]
        graders = {name: by_part.get(name, grade.grader) for name in by_hand}
        is_automatic = not by_hand and (grade.by_tests or is_quiz)
        if len(people := set(graders.values()) or {grade.grader}) == 1 and not is_automatic:
            graders[TOTAL] = people.pop()
        comments = [mark.comment for mark in marking.marks] if marking else []
        yield GradedWork({TOTAL: grade.earned, **points}, graders, comments, start)


def _adjusted(marked: Mapping[str, int], shares: Mapping[str, int], adjustment: int) -> dict[str, int]:
    """Adds each part's share of the adjustment to the points that its marks give. Returns no parts if they do
    not explain the adjustment, because a grader has set another total."""
    parts = {name: max(0, points + shares.get(name, 0)) for name, points in marked.items()}
    return parts if sum(parts.values()) - sum(marked.values()) == adjustment else {}


def partly_graded(start_of: Mapping[int, Start]) -> Iterator[tuple[int, GradedWork]]:
    copies = load_copies(start_of)
    rows = GradedPart.select().where(among(GradedPart.submission, start_of), ~GradedPart.in_grade)
    saved = grouped((row.submission_id, row) for row in records(rows))
    names = {name for start in start_of.values() for name in start.parts}
    sheets = current_sheets(names, *(copies[each].saved if each in copies else () for each in start_of))
    for (number, start), sheet in zip(start_of.items(), sheets, strict=True):
        graders = {
            row.part: row.grader_id for row in saved[number] if row.maximum == start.parts.get(row.part)
        }
        points = {name: each for name, each in sheet.points(start).parts.items() if name in graders}
        yield number, GradedWork(points, graders, [mark.comment for mark in sheet.all_marks()], start)


@collection(
    lms.KIND_GRADED_WORK,
    ids=ids.SUBMISSION,
    see_all=STAFF,
    action="check graded work",
    filters=["assignment_id"],
)
def find_graded_work(search: Search) -> list[lms.Item]:
    grades = GradeVersion.select().where(GradeVersion.submission == Submission.number)
    parts = GradedPart.select().where(GradedPart.submission == Submission.number, ~GradedPart.in_grade)
    is_graded = fn.EXISTS(grades.where(is_newest(), ~GradeVersion.excused)) | (
        fn.EXISTS(parts) & ~fn.EXISTS(grades)
    )
    query = Submission.select(
        Submission.number, Submission.assignment, Submission.student, Submission.team_submission
    )
    query = query.join(Assignment).where(Submission.attempt > 0, can_count(), is_graded)
    rows = list(search.page(of_students(query, search), Submission.number))
    start_of = starts({row.number: row.assignment_id for row in rows})
    newest = newest_grades(among(Submission.number, start_of))
    work = dict(partly_graded({number: each for number, each in start_of.items() if number not in newest}))
    for number, own in grouped((each.assignment, each) for each in newest.values()).items():
        work.update(
            zip(
                (each.submission for each in own), graded_work(Assignment.get_by_id(number), own), strict=True
            )
        )
    names = shown_names(
        [
            *(row.student_id for row in rows),
            *(name for each in work.values() for name in each.graders.values()),
        ]
    )
    return [_item(row, work[row.number], names) for row in rows]


def _item(row: Submission, work: GradedWork, names: Mapping[str, str]) -> lms.Item:
    data = lms.GradedWork(
        student_name=names[row.student_id],
        piece_id=ids.SUBMISSION.id(piece_of(row)),
        comment_ids=[each.id for each in work.comments if each.id],
    )
    for name, most in {TOTAL: work.start.maximum, **work.start.parts}.items():
        if name in work.graders or (name == TOTAL and name in work.points):
            grader = names.get(work.graders.get(name, ""), "")
            data.parts.add(name=name, maximum=most, earned=work.points.get(name), grader=grader)
    return lms.Item(id=ids.SUBMISSION.id(row.number), graded_work=data)
