"""Statistics of an assignment, and students' progress. Scores are integers, in hundredths of a point."""

from collections import Counter
from collections.abc import Sequence

from peewee import fn

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import Search
from lms_cluster.classroom.deadline_minutes import has_passed_ms
from lms_cluster.classroom.deadlines.due_dates import Extensions
from lms_cluster.classroom.gradebook.averages import mean, quantile
from lms_cluster.classroom.gradebook.course_total import Result
from lms_cluster.classroom.gradebook.grader_statistics import graded_pieces, grader_statistics
from lms_cluster.classroom.gradebook.part_statistics import part_statistics, waiting_work
from lms_cluster.classroom.gradebook.total_questions import explain_total
from lms_cluster.classroom.gradebook.totals import Totals
from lms_cluster.classroom.names import shown_name
from lms_cluster.classroom.operations import collection
from lms_cluster.classroom.past_terms import material_existed_in
from lms_cluster.classroom.people.accounts import counted_in_statistics, is_in_class
from lms_cluster.classroom.people.name_lists import usernames_fitting, window_by_name
from lms_cluster.classroom.permissions import STAFF, STUDENT
from lms_cluster.classroom.standing.expectations import Expectations
from lms_cluster.classroom.standing.grade_versions import EARNED, counting_attempt, has_not_ended
from lms_cluster.classroom.standing.stored_grades import counting_grades, newest_grades
from lms_cluster.classroom.submissions.stored_work import load_attempts
from protos import lms_pb2 as lms
from storage.state.models.assignments import IS_PUBLISHED, Assignment
from storage.state.models.grading import GradeVersion
from storage.state.models.materials import Material, Reading
from storage.state.models.people import User
from storage.state.models.submissions import Submission
from storage.state.sets import among, tuples, values


@collection(
    lms.KIND_STATISTICS,
    ids=ids.ASSIGNMENT,
    see_all=STAFF,
    action="see statistics",
    filters=["assignment_id", "sections"],
)
def find_statistics(search: Search) -> list[lms.Item]:
    """Includes drafts, which graders want to compare."""
    query = Assignment.select()
    query = search.of_assignment(query, Assignment.number)
    return [_statistics(assignment, search) for assignment in list(search.page(query, Assignment.number))]


def _statistics(assignment: Assignment, search: Search) -> lms.Item:
    counted = search.in_sections(counted_in_statistics(assignment), User.username, assignment.past_term)
    students = set(values(counted))
    attempts = load_attempts((Submission.assignment == assignment.number) & (Submission.attempt > 0))
    newest = {row.student: row for row in attempts.values() if row.student in students}
    stored = newest_grades(Submission.assignment == assignment.number)
    current = [
        row for row in counting_grades(stored, best=assignment.best_attempt) if row.student in students
    ]
    grades = [row for row in current if not row.excused]
    scores = sorted(row.score for row in grades)
    extensions, expectations = (
        Extensions([assignment.number]),
        Expectations([assignment], students, with_drafts=True),
    )
    due = {student: extensions.due_ms(assignment, student) for student in students}
    data = lms.Statistics(
        assignment_id=ids.ASSIGNMENT.id(assignment.number),
        assignment_title=assignment.title,
        points_max=assignment.points,
        hundredths_max=assignment.hundredths,
        students=len(students),
        submitted=len(newest),
        late=sum(has_passed_ms(due[student], row.submitted_ms) for student, row in newest.items()),
        missing=sum(expectations.is_missing(assignment.number, *each, search.now_ms) for each in due.items()),
        graded=len(scores),
        released=sum(row.released_ms is not None for row in grades),
        scores_hundredths=scores,
        excused=len(current) - len(grades),
    )
    if scores:
        data.mean_hundredths = mean(scores)
        data.lower_quartile_hundredths = quantile(scores, 1)
        data.median_hundredths = quantile(scores, 2)
        data.upper_quartile_hundredths = quantile(scores, 3)
    if search.keys is not None or search.filter.assignment_id:
        graded = graded_pieces(assignment, grades)
        waiting = waiting_work(
            assignment, {number for number, row in attempts.items() if row.student in students}
        )
        data.MergeFrom(grader_statistics(graded))
        data.ungraded_pieces = len(waiting)
        data.parts.extend(part_statistics(assignment, graded, waiting))
    return lms.Item(id=ids.ASSIGNMENT.id(assignment.number), statistics=data)


@collection(
    lms.KIND_PROGRESS,
    noun="student",
    see_all=STAFF,
    see_own=STUDENT,
    action="see progress",
    filters=["proposal", "sections", "student", "total_question", "words"],
    windows=True,
)
def find_progress(search: Search) -> list[lms.Item]:
    """Progress of each student of the class."""
    students = students_on_page(search)
    return _progress(students, search) if students else []


def students_on_page(search: Search) -> list[User]:
    query = User.select().where(is_in_class(search.past_term))
    if search.own:
        query = query.where(User.username == search.principal.username)
    if search.filter.student:
        query = query.where(User.username == search.filter.student)
    query = search.in_sections(query, User.username)
    if words := search.filter.words:
        query = query.where(among(User.username, usernames_fitting(words, query)))
    if search.window is not None and search.window.by_family_name:
        return window_by_name(query, search, search.window)
    return list(search.page(query, User.username))


def _progress(students: Sequence[User], search: Search) -> list[lms.Item]:
    """Withdrawn assignments count in no total."""
    past_term, left_term = search.past_term, search.principal.left_term
    is_counted = Assignment.withdrawn_ms.is_null() & (Assignment.past_term == past_term)
    usernames = [student.username for student in students]
    readable = ~Material.withdrawn & Material.only_term.in_((0, past_term))
    if left_term:
        readable &= material_existed_in(left_term)
    materials = Material.select().where(readable).count()
    assignments = list(Assignment.select().where(is_counted & IS_PUBLISHED & ~Assignment.on_paper))
    earlier = Counter(
        name for _, name in Expectations(assignments, usernames, with_drafts=False).joined_later
    )
    readings = Reading.select(Reading.user, fn.COUNT(Reading.material)).join(Material).where(readable)
    read = dict(tuples(readings.where(Reading.user.in_(usernames)).group_by(Reading.user)))
    work = Submission.select(Submission.student, fn.COUNT(Submission.assignment.distinct())).join(Assignment)
    work = work.where(is_counted & ~Assignment.on_paper & (Submission.attempt > 0))
    submitted = dict(tuples(work.where(Submission.student.in_(usernames)).group_by(Submission.student)))
    totals = Totals(past_term, usernames, search)
    has_proposal = search.filter.HasField("proposal") and not search.own
    proposed = Totals(past_term, usernames, search, search.filter.proposal) if has_proposal else None
    with_drafts = proposed or (totals.groups and not search.own)
    released = results_of(usernames, past_term, with_drafts=False)
    drafts = results_of(usernames, past_term, with_drafts=True) if with_drafts else {}
    items = []
    for student in students:
        results = [each for each in released[student.username].values() if not each.excused]
        points_max, hundredths_max = divmod(sum(each.maximum for each in results), 100)
        data = lms.Progress(
            student=student.username,
            student_name=shown_name(student),
            materials=materials,
            materials_read=read.get(student.username, 0),
            assignments=len(assignments) - earlier[student.username],
            assignments_submitted=submitted.get(student.username, 0),
            assignments_graded=len(results),
            points=sum(each.earned for each in results) // 100,
            points_max=points_max,
            hundredths_max=hundredths_max,
            score_hundredths=sum(each.score for each in results),
            total=totals.of(student.username, released[student.username], so_far=True),
            draft_total=totals.of(student.username, drafts[student.username]) if drafts else None,
            proposed_total=proposed.of(student.username, drafts[student.username]) if proposed else None,
        )
        if search.own or search.filter.student or search.keys == (student.username,):
            data.MergeFrom(explain_total(totals, student.username, released[student.username], search))
        items.append(lms.Item(id=student.username, progress=data))
    return items


def results_of(
    usernames: Sequence[str], past_term: int, *, with_drafts: bool
) -> dict[str, dict[int, Result]]:
    """The grades that count, by student and assignment number, without those of withdrawn assignments."""
    is_counted = Assignment.withdrawn_ms.is_null() & (Assignment.past_term == past_term)
    if not with_drafts:
        is_counted &= GradeVersion.released_ms.is_null(False)
    query = (
        GradeVersion.select(
            Submission.student,
            Submission.assignment,
            Assignment.best_attempt,
            Submission.attempt,
            EARNED,
            GradeVersion.deducted_hundredths,
            100 * Assignment.points + Assignment.hundredths,
            GradeVersion.excused,
            GradeVersion.for_student,
        )
        .join(Submission)
        .join(Assignment)
        .where(among(Submission.student, usernames) & is_counted & has_not_ended())
        .order_by(Submission.student, Submission.assignment, Submission.attempt, GradeVersion.version)
    )
    graded: dict[tuple[str, int, bool], dict[int, Result]] = {}
    for student, assignment, best, attempt, *result in tuples(query):
        # The last version replaces the others.
        graded.setdefault((student, assignment, best), {})[attempt] = Result(*result)
    results: dict[str, dict[int, Result]] = {username: {} for username in usernames}
    for (student, assignment, best), attempts in graded.items():
        results[student][assignment] = counting_attempt(list(attempts.values()), best=best)
    return results
