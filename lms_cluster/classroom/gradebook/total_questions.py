"""What a student's course total consists of, what it leaves out, and which scores they need for a goal.

The answers use only what the student can read: released grades, and the points and dates of assignments.
Only the missing work differs for staff: it includes missed exams.
"""

from bisect import bisect_left
from collections.abc import Mapping, Sequence

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import Search
from lms_cluster.classroom.deadline_minutes import has_passed_ms
from lms_cluster.classroom.deadlines.due_dates import Extensions
from lms_cluster.classroom.gradebook.cell_states import Cells
from lms_cluster.classroom.gradebook.course_total import Result, course_total
from lms_cluster.classroom.gradebook.group_shares import FULL
from lms_cluster.classroom.gradebook.letters import failing_letters, letter_for
from lms_cluster.classroom.gradebook.totals import Totals
from lms_cluster.classroom.quiz_content.quiz_questions import quizzes_of
from lms_cluster.classroom.standing.expectations import Expectations
from lms_cluster.classroom.standing.missing_work import held_work
from lms_cluster.classroom.standing.stored_rules import assignments_in, counted_by_rules
from protos import lms_pb2 as lms
from storage.state.models.assignments import IS_PUBLISHED, Assignment


def explain_total(
    totals: Totals, student: str, released: Mapping[int, Result], search: Search
) -> lms.Progress:
    """Fills only the missing work, the minimums, and the answer to a question about the total. `released` has
    the student's grades, by assignment number."""
    parts = _parts(totals, student, released, search)
    ungraded = [part for part in parts if part.maximum and _number(part.assignment_id) not in released]
    exams = _missed_exams(ungraded, student, search)
    missing = [part for part in ungraded if part.missing or _number(part.assignment_id) in exams]
    zeros = {_number(part.assignment_id): Result(0, 0, part.maximum, excused=False) for part in missing}
    has_question = totals.groups and search.filter.HasField("total_question")
    return lms.Progress(
        missing=missing,
        minimums=totals.minimums(student, released),
        total_with_missing=totals.of(student, {**released, **zeros}, so_far=True) if zeros else None,
        parts=parts if has_question else (),
        needed=_needed(totals, student, parts, released, search.filter.total_question)
        if has_question
        else None,
        supposed_total=_supposed(totals, student, parts, released, search.filter.total_question)
        if has_question
        else None,
    )


def _supposed(
    totals: Totals,
    student: str,
    parts: Sequence[lms.TotalPart],
    released: Mapping[int, Result],
    question: lms.TotalQuestion,
) -> lms.CourseTotal | None:
    """A score counts up to the maximum."""
    scores = {each.assignment_id: each.score for each in question.supposed}
    supposed = {
        _number(part.assignment_id): Result(
            min(scores[part.assignment_id], part.maximum), 0, part.maximum, excused=False
        )
        for part in parts
        if part.assignment_id in scores
    }
    return totals.calculated(student, {**released, **supposed}) if supposed else None


def _missed_exams(parts: Sequence[lms.TotalPart], student: str, search: Search) -> set[int]:
    """A student gets none, since that would tell of unreleased results."""
    if search.own:
        return set()
    numbers = {_number(part.assignment_id) for part in parts}
    exams = [row for row in Assignment.select().where(Assignment.on_paper) if row.number in numbers]
    return {row.number for row in Cells(exams, [student], search).missing(student)} if exams else set()


def _parts(
    totals: Totals, student: str, released: Mapping[int, Result], search: Search
) -> list[lms.TotalPart]:
    """The assignments of the total, except withdrawn ones. Practice quizzes and work from before the student
    joined need a grade to be listed. Without groups, all assignments count. Held work is not missing."""
    counts = Assignment.withdrawn_ms.is_null() & (Assignment.past_term == search.past_term)
    assignments = (
        Assignment.select().where(counts, IS_PUBLISHED).order_by(Assignment.due_ms, Assignment.number)
    )
    rows = {ids.ASSIGNMENT.id(row.number): row for row in assignments}
    numbers = [row.number for row in rows.values()]
    practice = {number for number, quiz in quizzes_of(numbers).items() if quiz.practice}
    extensions = Extensions(numbers, student).seen_by(search.principal)
    expectations = Expectations(list(rows.values()), [student], with_drafts=False)
    missing = {
        row.number
        for row in rows.values()
        if expectations.is_missing(row.number, student, extensions.due_ms(row, student), search.now_ms)
    }
    if missing:
        missing -= {number for number, name in held_work(missing) if name == student}

    def part(group: str, row: Assignment) -> lms.TotalPart:
        result, due_ms = released.get(row.number), extensions.due_ms(row, student)
        return lms.TotalPart(
            assignment_id=ids.ASSIGNMENT.id(row.number),
            group=group,
            maximum=row.maximum,
            pass_percent=row.pass_percent,
            earned=result.earned if result and not result.excused else None,
            deducted=result.deducted if result else 0,
            excused=bool(result and result.excused),
            missing=row.number in missing,
            extra_credit=row.number in totals.extra_credit,
            may_be_late=bool(row.late_percent) and has_passed_ms(due_ms, search.now_ms),
        )

    groups = {id_: group.name for group in totals.groups for id_ in group.assignment_ids}
    others = counted_by_rules(totals.rules) if totals.groups else rows
    groups |= {id_: "" for id_ in others if id_ not in groups}
    left_out = {*practice, *(number for number, _ in expectations.joined_later)} - released.keys()
    return [
        part(group, rows[id_])
        for id_, group in groups.items()
        if id_ in rows and rows[id_].number not in left_out
    ]


def _needed(
    totals: Totals,
    student: str,
    parts: Sequence[lms.TotalPart],
    released: Mapping[int, Result],
    question: lms.TotalQuestion,
) -> lms.NeededScores | None:
    """The lowest scores that reach the goal, if there is one. More points never lower a total, so bisection
    finds them."""
    groups, goal = totals.groups, _lowest_total(question, totals.scale)
    if goal is None:
        return None
    open_work = [part for part in parts if not part.HasField("earned") and not part.excused]
    idle = _idle_resits(totals, released) - {question.assignment_id}
    open_work = [part for part in open_work if part.group or part.assignment_id not in idle]
    expected = {part.assignment_id for part in open_work if not part.missing and not part.extra_credit}
    asked_ids = {question.assignment_id} if question.assignment_id else expected
    asked = [part for part in open_work if part.assignment_id in asked_ids]

    usual = {number: each for number, each in released.items() if number not in totals.extra_credit}
    so_far = course_total(groups, usual)
    average = min(FULL, so_far.percent_hundredths if so_far.HasField("percent_hundredths") else goal)
    others = [
        _share_of(part, average if part.assignment_id in expected else 0, FULL)
        for part in open_work
        if part.assignment_id not in asked_ids
    ]
    # A step is a hundredth of a point of the largest assignment. The others get the same share.
    steps = max([1, *(part.maximum for part in asked)])

    def with_share(step: int) -> lms.NeededScores:
        scores = [_share_of(part, step, steps) for part in asked]
        assumed = {
            _number(each.assignment_id): Result(each.score, 0, each.maximum, excused=False)
            for each in (*others, *scores)
        }
        total = totals.calculated(student, {**released, **assumed})
        return lms.NeededScores(
            reachable=_reaches(total, question, totals.scale),
            scores=scores,
            percent_hundredths=-(-step * FULL // steps),
            others=others,
            others_percent_hundredths=average,
            total=total,
        )

    return with_share(bisect_left(range(steps), True, key=lambda step: with_share(step).reachable))


def _idle_resits(totals: Totals, released: Mapping[int, Result]) -> set[str]:
    """The resits with a limit or a cap, unless the student has a score below that."""
    idle: set[str] = set()
    for rule in totals.rules:
        results = (released.get(_number(id_)) for id_ in assignments_in(rule.work, totals.groups))
        limit = rule.below or rule.cap
        if limit and not any(each and FULL * each.score < limit * each.maximum for each in results):
            idle.update(rule.source.assignment_ids)
    return idle


def _reaches(total: lms.CourseTotal, question: lms.TotalQuestion, scale: lms.LetterScale) -> bool:
    """A letter needs its minimums too."""
    if question.HasField("percent_hundredths"):
        return (
            total.HasField("percent_hundredths") and total.percent_hundredths >= question.percent_hundredths
        )
    if total.failed and question.letter not in failing_letters(scale):
        return False
    names = [letter.name for letter in scale.letters]
    return total.letter in names[: names.index(question.letter) + 1]


def _lowest_total(question: lms.TotalQuestion, scale: lms.LetterScale) -> int | None:
    """The lowest total that reaches the goal, in hundredths of a percent. With a scale that rounds, it is
    below the letter's border. None without a goal, and for an unknown letter."""
    if question.HasField("percent_hundredths"):
        return question.percent_hundredths
    borders = {letter.name: letter.from_hundredths for letter in scale.letters}
    if (border := borders.get(question.letter)) is None:
        return None
    return bisect_left(range(border + 100), border, key=lambda total: borders[letter_for(total, scale)])


def _share_of(part: lms.TotalPart, step: int, steps: int) -> lms.AssumedScore:
    score = part.maximum * step // steps
    return lms.AssumedScore(assignment_id=part.assignment_id, score=score, maximum=part.maximum)


def _number(assignment_id: str) -> int:
    return ids.ASSIGNMENT.number(assignment_id) or 0
