"""Assignments and extensions: how they are created, checked and read."""

from bisect import bisect_left
from collections.abc import Iterable, Mapping, Sequence
from functools import lru_cache
from types import MappingProxyType
from typing import Any

from google.protobuf.timestamp_pb2 import Timestamp
from peewee import Expression, ModelSelect, fn

from documents.student_copy import student_text
from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignment_versions import (
    changes_of,
    columns_of,
    earlier_files,
    fields_of,
    rubrics_of,
)
from lms_cluster.classroom.assignments.late_policies import check_policy, with_first_policy
from lms_cluster.classroom.assignments.rating_settings import check_rating_settings
from lms_cluster.classroom.assignments.review_settings import check_review_settings, describe_reviewing
from lms_cluster.classroom.assignments.total_groups import add_resit, join_group, needing_group
from lms_cluster.classroom.context import ApplyContext, Search, without_index
from lms_cluster.classroom.deadlines.access import describe_access
from lms_cluster.classroom.deadlines.due_dates import DueDates, Extensions
from lms_cluster.classroom.deadlines.opening import has_opened
from lms_cluster.classroom.deadlines.section_dues import due_messages, dues_by_student, section_dues
from lms_cluster.classroom.deadlines.time_limits import IS_TIMED_AND_OPEN
from lms_cluster.classroom.deadlines.time_requests import grant_fulfilled_request
from lms_cluster.classroom.events import MailText, declare_event
from lms_cluster.classroom.files import EARLIER_FILES_MAX, all_attached, files_of
from lms_cluster.classroom.names import shown_name, shown_names
from lms_cluster.classroom.operations import ItemFiles, collection, command
from lms_cluster.classroom.people.accounts import class_list, is_enrolled
from lms_cluster.classroom.permissions import INSTRUCTOR, READERS, STAFF, STUDENT
from lms_cluster.classroom.placements import Placements, embedded_files
from lms_cluster.classroom.quiz_content.pictures import check_pictures
from lms_cluster.classroom.quiz_content.question_groups import question_count
from lms_cluster.classroom.quiz_content.quiz_questions import check_quiz, put_quiz, quizzes_of
from lms_cluster.classroom.rules_versions import (
    CRITERION_NAMES_VERSION,
    GROUP_CHOICE_VERSION,
    PUBLICATION_VERSION,
)
from lms_cluster.classroom.standing.expectations import Expectations
from lms_cluster.classroom.standing.grade_versions import EARNED, count_grades, is_newest
from lms_cluster.classroom.standing.late_days import load_late_days
from lms_cluster.classroom.standing.missing_work import MissingWork
from lms_cluster.classroom.standing.partly_graded import count_partly_graded
from lms_cluster.classroom.standing.resits import resit_takers
from lms_cluster.classroom.standing.stored_rules import extra_credit_assignments, stored_weights
from lms_cluster.classroom.times import timestamp, utc
from lms_cluster.classroom.validation import Fields
from lms_cluster.classroom.week_members import put_in_week
from lms_cluster.errors import invalid_field, lms_error
from protos import lms_pb2 as lms
from protos.limits import (
    ATTEMPTS_MAX,
    CRITERION_CHARACTERS_MAX,
    LATE_DAYS_MAX,
    POINTS_MAX,
    QUIZ_MINUTES_MAX,
    RUBRIC_LINES_MAX,
    TEXT_CHARACTERS_MAX,
    TITLE_CHARACTERS_MAX,
)
from storage.state import sheet_index
from storage.state.cached_selects import CachedSelect
from storage.state.connection import LIST_PARAMETER, PARAMETER, CompiledSelect
from storage.state.events import Audience
from storage.state.models.assignments import (
    IS_PUBLISHED,
    Assignment,
    AssignmentFile,
    Extension,
    ExtraAttempt,
    RubricLine,
    is_of_published,
    is_published,
)
from storage.state.models.attempts import OUTSIDE_LECTURES, Attempt
from storage.state.models.autograding import Autograder
from storage.state.models.grading import GradeVersion
from storage.state.models.people import User
from storage.state.models.quizzes import HeldScore, QuizAnswer
from storage.state.models.schedule import publication_times
from storage.state.models.submissions import Submission
from storage.state.sets import among

CHANGES_SHOWN = 10
"""An item lists so many of its latest changes."""
_FOR_HANDING_IN = frozenset(
    {"cutoff", "attempts_max", "late", "quiz", "best_attempt", "late_days_max", "final_grade"}
)
"""The fields of NewAssignment that an exam on paper cannot have."""
NEW_CONTENT_FIELDS = {"QuizQuestion.partial_credit": 16, "NewAssignment.uncounted": GROUP_CHOICE_VERSION}
"""The version of the rules that added each field, for creating and for changing an assignment."""
_autograders = CompiledSelect(Autograder.select().where(Autograder.assignment.in_(LIST_PARAMETER)))

declare_event(
    lms.EVENT_KIND_ASSIGNMENT_PUBLISHED,
    of=lms.KIND_ASSIGNMENT,
    mail=MailText(en="New assignment", de="Neue Aufgabe"),
)


def _describe_lateness(item: lms.Assignment, assignment: Assignment, dates: DueDates, search: Search) -> None:
    """Adds the lateness of work that the student hands in now."""
    student, now_ms = search.principal.username, search.now_ms
    days = load_late_days(assignment.past_term, [student])
    if days.limit(assignment) != 0:
        item.late_days_usable = days.days_available(assignment, student)
    lateness = days.lateness(assignment, student, dates, now_ms)
    item.lateness.CopyFrom(lateness)
    if lateness.late:
        times = range(dates.due_ms, now_ms + 1)
        first = bisect_left(
            times, True, key=lambda time_ms: days.lateness(assignment, student, dates, time_ms) == lateness
        )
        item.lateness_since.CopyFrom(timestamp(times[first]))


def existing_student(username: str, past_term: int = 0) -> User:
    """Raises LmsError NO_SUCH_ITEM."""
    student = User.get_or_none((User.username == username) & is_enrolled(past_term))
    if student is None:
        raise lms_error("NO_SUCH_ITEM", kind="student", id=username)
    return student


def extended_due_ms(assignment: Assignment, due: Timestamp) -> int:
    """Validates the date of an extension. Raises LmsError INVALID_FIELD."""
    fields = Fields()
    due_ms = fields.moment("due", due)
    if due_ms is not None and due_ms < assignment.due_ms:
        fields.wrong("due", "EXTENSION_BEFORE_DUE", due=utc(assignment.due_ms), sent=utc(due_ms))
    fields.done()
    return due_ms or 0


def extend_due_date(
    assignment: Assignment, student: User, due: Timestamp, context: ApplyContext
) -> Extension:
    """Stores an extension, and grants the student's request for this date or an earlier one. Raises LmsError
    INVALID_FIELD."""
    due_ms = extended_due_ms(assignment, due)
    extension = Extension.create(
        assignment=assignment,
        student=student,
        due_ms=due_ms,
        author=context.author.username,
        granted_ms=context.now_ms,
    )
    grant_fulfilled_request(extension)
    return extension


@collection(
    lms.KIND_EXTENSION,
    ids=ids.EXTENSION,
    see_all=STAFF,
    see_own=STUDENT,
    action="see extensions",
    filters=["assignment_id", "sections", "since", "student"],
)
def find_extensions(search: Search) -> list[lms.Item]:
    query = Extension.select()
    if search.own:
        query = query.where(
            Extension.student == search.principal.username, is_of_published(Extension.assignment)
        )
    if search.filter.student:
        query = query.where(Extension.student == search.filter.student)
    query = search.of_assignment(query, Extension.assignment)
    query = search.since(query, Extension.granted_ms)
    rows = list(search.page(search.in_sections(query, Extension.student), Extension.number))
    extended = Assignment.number.in_({row.assignment_id for row in rows})
    titles = dict(Assignment.select(Assignment.number, Assignment.title).where(extended).tuples().iterator())
    names = shown_names(username for row in rows for username in (row.student_id, row.author_id))
    items = [extension_item(row, names[row.student_id], names[row.author_id]) for row in rows]
    for row, item in zip(rows, items, strict=True):
        item.extension.assignment_title = titles[row.assignment_id]
    add_section_dues(rows, items)
    return items


def add_section_dues(rows: Sequence[Extension], items: Sequence[lms.Item]) -> None:
    """Adds to the items of these extensions the later dates of sections, which count instead."""
    students = {row.student_id for row in rows}
    only_student = students.pop() if len(students) == 1 else None
    dues = dues_by_student(sorted({row.assignment_id for row in rows}), only_student)
    for row, item in zip(rows, items, strict=True):
        of_section = dues.get((row.assignment_id, row.student_id))
        if of_section is not None and of_section.due_ms > row.due_ms:
            item.extension.section_due.FromMilliseconds(of_section.due_ms)


@command(
    "create_assignment",
    posted=("assignment", "quiz"),
    roles=INSTRUCTOR,
    assistants=lms.PERMISSION_ASSIGNMENTS,
    action="set assignments",
    label="{author} creates an assignment",
    correctable=True,
    new_fields=NEW_CONTENT_FIELDS,
)
def create_assignment(data: lms.NewAssignment, context: ApplyContext) -> lms.PostResponse:
    data = with_first_policy(data, context.version)
    fields = Fields()
    check_task(data, fields)
    # An exam is often entered when its grades are there.
    due_ms = (
        fields.moment("due", data.due) if data.on_paper else fields.future("due", data.due, context.now_ms)
    )
    check_rules(data, due_ms, fields, context)
    if data.uncounted and (data.group or data.HasField("resit")):
        fields.wrong("uncounted", "UNCOUNTED_IN_GROUP")
    files = all_attached(data.files, context, fields)
    assignment = add_assignment(data, files, context)
    if data.group or data.uncounted:
        join_group(ids.ASSIGNMENT.id(assignment.number), data.group, context.version)
    if data.HasField("resit"):
        add_resit(ids.ASSIGNMENT.id(assignment.number), data.resit, context.version)
    if data.awaited_week_id:
        put_in_week(data.awaited_week_id, ids.ASSIGNMENT.id(assignment.number))
    notify_class(lms.EVENT_KIND_ASSIGNMENT_PUBLISHED, assignment, context)
    item = assignment_item(
        assignment, submissions=0, rubric=data.rubric, files=files, questions=question_count(data.quiz)
    )
    item.assignment.group, item.assignment.uncounted = data.group, data.uncounted
    return context.accepted(item)


def add_assignment(
    data: lms.NewAssignment,
    files: Iterable[lms.File],
    context: ApplyContext,
    settings: Mapping[str, Any] = MappingProxyType({}),
) -> Assignment:
    """`data` is valid. `settings` are columns that it does not contain."""
    columns = {**settings, **columns_of(data)}
    is_unpublished = bool(data.awaited_week_id or data.unpublished)
    columns["unpublished_ms"] = context.now_ms if is_unpublished else None
    waits = is_unpublished or (columns["opens_ms"] or 0) > context.now_ms
    assignment = Assignment.create(
        **columns,
        author=context.author.username,
        created_ms=context.now_ms,
        announced_ms=None if waits else context.now_ms,
    )
    put_parts(assignment, data.rubric, files)
    if data.HasField("quiz"):
        put_quiz(assignment, data.quiz)
    return assignment


def notify_class(kind: lms.EventKind.ValueType, assignment: Assignment, context: ApplyContext) -> None:
    """Notifies the students, unless they do not know the assignment yet."""
    if assignment.is_announced:
        context.notify(kind, ids.ASSIGNMENT.id(assignment.number), Audience.STUDENTS, context.author.username)


def check_task(data: lms.NewAssignment, fields: Fields) -> None:
    fields.line("title", data.title, TITLE_CHARACTERS_MAX)
    fields.text("instructions", data.instructions, TEXT_CHARACTERS_MAX, optional=True)
    fields.points("points", data.points, POINTS_MAX)
    fields.points(
        "hundredths", data.hundredths, 99 if data.HasField("quiz") and data.points < POINTS_MAX else 0
    )


def check_rules(data: lms.NewAssignment, due_ms: int | None, fields: Fields, context: ApplyContext) -> None:
    """`due_ms` is None if the due date is invalid."""
    opens_ms = fields.moment("opens", data.opens) if data.HasField("opens") else None
    cutoff_ms = fields.moment("cutoff", data.cutoff) if data.HasField("cutoff") else None
    if due_ms is not None and opens_ms is not None and opens_ms >= due_ms:
        fields.wrong("opens", "OPENS_AFTER_DUE", due=utc(due_ms), sent=utc(opens_ms))
    if due_ms is not None and cutoff_ms is not None and cutoff_ms < due_ms:
        fields.wrong("cutoff", "CUTOFF_BEFORE_DUE", due=utc(due_ms), sent=utc(cutoff_ms))
    check_rating_settings(data, due_ms, fields)
    fields.at_most("attempts_max", data.attempts_max, ATTEMPTS_MAX, "TOO_HIGH")
    check_review_settings(data, due_ms, fields)
    if data.HasField("late"):
        check_policy(data.late, fields)
    fields.points("pass_percent", data.pass_percent, 100)
    if data.pass_percent and not (data.points or data.hundredths):
        fields.wrong("points", "PASS_NEEDS_POINTS")
    fields.points("late_days_max", data.late_days_max, LATE_DAYS_MAX)
    for field, _ in data.ListFields() if data.on_paper else ():
        if field.name in _FOR_HANDING_IN:
            fields.wrong(field.name, "NOT_ON_PAPER")
    _check_rubric(data, fields, context.version)
    if data.HasField("quiz"):
        if data.final_grade:
            fields.wrong("final_grade", "FINAL_GRADE_OF_QUIZ")
        check_quiz(data, fields, context.version)
        check_pictures(data.quiz, fields, context)
        fields.between("quiz.settings.limit_minutes", data.quiz.settings.limit_minutes, 0, QUIZ_MINUTES_MAX)


def put_parts(assignment: Assignment, rubric: Iterable[lms.RubricLine], files: Iterable[lms.File]) -> None:
    """Replaces the rubric and the files."""
    RubricLine.delete().where(RubricLine.assignment == assignment.number).execute()
    removed = AssignmentFile.delete().where(AssignmentFile.assignment == assignment.number).execute()
    for place, line in enumerate(rubric):
        RubricLine.create(assignment=assignment, place=place, criterion=line.criterion, points=line.points)
    for place, file in enumerate(files):
        AssignmentFile.create(
            assignment=assignment, place=place, file=file.sha256, name=file.name, media_type=file.media_type
        )
    if removed:
        sheet_index.delete_detached()


def require_published(assignment: Assignment) -> None:
    """Raises LmsError UNPUBLISHED. Students hand in nothing for it, and a grade would tell them of it."""
    if not is_published(assignment):
        raise lms_error("UNPUBLISHED", assignment=ids.ASSIGNMENT.id(assignment.number))


def require_changeable(assignment: Assignment) -> None:
    """Raises LmsError UNPUBLISHED, WITHDRAWN, PAST_TERM."""
    require_published(assignment)
    require_current(assignment)


def require_current(assignment: Assignment) -> None:
    """Raises LmsError WITHDRAWN, PAST_TERM."""
    require_not_withdrawn(assignment)
    if assignment.past_term:
        raise lms_error("PAST_TERM", item=ids.ASSIGNMENT.id(assignment.number))


def require_not_withdrawn(assignment: Assignment) -> None:
    """Raises LmsError WITHDRAWN. It allows a past term, because grades can still change there."""
    if assignment.withdrawn_ms is not None:
        raise lms_error("WITHDRAWN", assignment=ids.ASSIGNMENT.id(assignment.number))


def existing_assignment(assignment_id: str) -> Assignment:
    """Raises LmsError NO_SUCH_ITEM."""
    return ids.ASSIGNMENT.existing(Assignment, assignment_id)


def editable_assignment(assignment_id: str) -> Assignment:
    """For changes that staff can also make before it is published. Raises LmsError NO_SUCH_ITEM, WITHDRAWN,
    PAST_TERM."""
    assignment = existing_assignment(assignment_id)
    require_current(assignment)
    return assignment


def changeable_assignment(assignment_id: str) -> Assignment:
    """Raises LmsError NO_SUCH_ITEM, UNPUBLISHED, WITHDRAWN, PAST_TERM."""
    assignment = existing_assignment(assignment_id)
    require_changeable(assignment)
    return assignment


def assignment_to_prepare(assignment_id: str, context: ApplyContext) -> Assignment:
    """For teams, extensions and extra attempts. Raises LmsError as `editable_assignment`."""
    find = editable_assignment if context.version >= PUBLICATION_VERSION else changeable_assignment
    return find(assignment_id)


def assignment_for_work(assignment_id: str) -> Assignment:
    """Raises LmsError as `changeable_assignment`, and IS_QUIZ."""
    assignment = changeable_assignment(assignment_id)
    require_no_quiz(assignment)
    return assignment


def require_no_quiz(assignment: Assignment) -> None:
    """Raises LmsError IS_QUIZ."""
    if quizzes_of([assignment.number]):
        raise lms_error("IS_QUIZ", assignment=ids.ASSIGNMENT.id(assignment.number))


def _check_rubric(data: lms.NewAssignment, fields: Fields, version: int) -> None:
    if not data.rubric:
        return
    if len(data.rubric) > RUBRIC_LINES_MAX:
        fields.wrong("rubric", "TOO_MANY_LINES", max=RUBRIC_LINES_MAX, sent=len(data.rubric))
        return
    for line in data.rubric:
        fields.line("rubric", line.criterion, CRITERION_CHARACTERS_MAX)
        if version < CRITERION_NAMES_VERSION and (":" in line.criterion or "," in line.criterion):
            fields.wrong("rubric", "CRITERION_WITH_SEPARATOR")
        if not 1 <= line.points <= POINTS_MAX:
            fields.wrong("rubric", "CRITERION_POINTS", max=POINTS_MAX)
    if len({line.criterion for line in data.rubric}) < len(data.rubric):
        fields.wrong("rubric", "CRITERION_REPEATED")
    total = sum(line.points for line in data.rubric)
    if total != data.points:
        fields.wrong("rubric", "RUBRIC_TOTAL", points=data.points, sent=total)


def _files_of_item(item: lms.Item, search: Search) -> ItemFiles:
    earlier = [each.file for each in item.assignment.earlier_files]
    named = list(embedded_files(item.assignment.placement))
    if search.principal.is_staff:
        named += [row.settings.tests for row in _autograders.rows([ids.ASSIGNMENT.number(item.id)])]
    return ItemFiles(item.assignment.files, earlier, named)


@collection(
    lms.KIND_ASSIGNMENT,
    ids=ids.ASSIGNMENT,
    see_all=READERS,
    filters=["assignment_id", "lacks_zeros", "sections", "since", "state_of", "without_counts"],
    files=_files_of_item,
)
def find_assignments(search: Search) -> list[lms.Item]:
    """Before an assignment opens, students see its title and dates, but no instructions, rubric and files.
    After it was withdrawn, they find it only by its id. So do those who have work for an unpublished one,
    which has not opened."""
    student = search.principal.sees_only_open
    whose = _whose_state(search)
    rows = search.rows(readable_assignments, Assignment.number)
    numbers = [row.number for row in rows]
    changes = {} if search.keys is None else changes_of(numbers, search.principal)
    counted = [] if search.filter.without_counts or student else rows
    attempts = dict(_own_submissions.tuples(numbers, whose)) if whose else {}
    submissions = attempts if whose else _submission_counts(counted)
    grades = count_grades(counted) if search.principal.is_staff else {}
    partly = count_partly_graded(counted) if search.principal.is_staff else {}
    shown = [row.number for row in rows if reads_task(row, search)]
    files, rubrics = files_of(AssignmentFile.assignment, with_readable_files(rows, search)), rubrics_of(shown)
    quizzes = quizzes_of(numbers)
    held = (
        {number for (number,) in _with_held_scores.tuples()} if quizzes and search.principal.is_staff else ()
    )
    placements = Placements([ids.ASSIGNMENT.id(number) for number in numbers], search)
    extensions = Extensions(numbers if whose else [], whose).seen_by(search.principal)
    dues = section_dues(numbers) if search.principal.role != lms.ROLE_STUDENT else []
    optional = {
        number for term in {row.past_term for row in rows} for number in extra_credit_assignments(term)
    }
    expectations = Expectations(rows, [whose], with_drafts=False)
    found = []
    for row in rows:
        dates = extensions.dates(row, whose)
        item = assignment_item(
            row,
            submissions.get(row.number, 0),
            rubric=rubrics.get(row.number, ()),
            files=files.get(row.number, ()),
            version=len(changes.get(row.number, ())),
            changes=[each for each in changes.get(row.number, ()) if each.fields or not student][
                -CHANGES_SHOWN:
            ],
            questions=question_count(quizzes[row.number]) if row.number in quizzes else 0,
        )
        item.assignment.extra_credit = row.number in optional
        item.assignment.section_dues.extend(due_messages(row, dues))
        describe_access(item.assignment, row, dates, attempts.get(row.number, 0), search.now_ms)
        if row.reviews:
            is_excused = whose and (row.number, whose) in expectations.excused
            describe_reviewing(item.assignment, row, dates, "" if is_excused else whose, search.now_ms)
        if whose:
            _describe_duty(item.assignment, row.number, whose, dates.due_ms, expectations, search)
        if student and search.in_full:
            _describe_lateness(item.assignment, row, dates, search)
        item.assignment.graded, item.assignment.drafts, item.assignment.released_grades = grades.get(
            row.number, (0, 0, 0)
        )
        item.assignment.scores_held = row.number in held
        item.assignment.partly_graded = partly.get(row.number, 0)
        if row.number not in shown:
            item.assignment.instructions = ""
            placements.add_week(item.id, item.assignment.placement)
        else:
            item.assignment.instructions = (
                row.instructions if search.principal.is_staff else student_text(row.instructions)
            )
            placements.add_all(item.id, item.assignment.placement, row.instructions)
        if search.keys is not None and search.principal.is_staff:
            item.assignment.extra_attempts.extend(extra_attempts(row))
            earlier = earlier_files(row.number, item.assignment.files)
            item.assignment.earlier_files.extend(earlier[-EARLIER_FILES_MAX:])
        found.append(item)
    if student and whose:
        _mark_begun_quizzes(found, whose)
        _mark_resits(found, rows, whose)
    return _with_times(
        _with_groups(_with_autograders(_with_missing_work(found, rows, search), shown), search), search
    )


def _with_times(items: list[lms.Item], search: Search) -> list[lms.Item]:
    """Adds for staff when the scheduled ones are published."""
    hidden = {
        each.id: each for each in items if each.assignment.unpublished or each.assignment.awaited_week_id
    }
    for id_, at_ms in publication_times(hidden if search.principal.is_staff else ()).items():
        hidden[id_].assignment.publish_at.FromMilliseconds(at_ms)
    return items


def _describe_duty(
    item: lms.Assignment, number: int, student: str, due_ms: int, expectations: Expectations, search: Search
) -> None:
    item.duty = expectations.duty(number, student, due_ms, search.now_ms)
    if item.past_due and not item.submissions:
        item.joined_later = (number, student) in expectations.joined_later


def _with_missing_work(items: list[lms.Item], rows: Sequence[Assignment], search: Search) -> list[lms.Item]:
    if not search.filter.lacks_zeros:
        return items
    missing = MissingWork(rows, search.now_ms)
    for item, row in zip(items, rows, strict=True):
        overdue = missing.overdue(row, search.filter.sections)
        item.assignment.overdue_students = len(overdue)
        item.assignment.due_zeros = len(missing.due_zeros(row, overdue))
    return items


def _mark_resits(items: Sequence[lms.Item], rows: Sequence[Assignment], student: str) -> None:
    takers = resit_takers(rows, [student])
    for item, row in zip(items, rows, strict=True):
        if row.number in takers:
            item.assignment.resit_needed = student in takers[row.number]


def _mark_begun_quizzes(items: Sequence[lms.Item], student: str) -> None:
    open_quizzes = {
        ids.ASSIGNMENT.number(item.id): item.assignment
        for item in items
        if item.assignment.questions and item.assignment.access == lms.ACCESS_OPEN
    }
    if open_quizzes:
        for begun in (_unfinished_quizzes, _started_quizzes):
            for (number,) in begun.tuples(list(open_quizzes), student):
                open_quizzes[number].begun = True


def reads_task(assignment: Assignment, search: Search) -> bool:
    """Whether a reader of the assignment gets its instructions and rubric."""
    return not search.principal.sees_only_open or has_opened(assignment, search.now_ms)


def with_readable_files(assignments: Iterable[Assignment], search: Search) -> list[int]:
    """Returns the numbers of the assignments whose files the reader gets. The files of an exam on paper are
    its questions, so a student gets them with their points, unless staff have said when they open. One with
    a zero or an excuse may still take the exam."""
    opened = [row for row in assignments if reads_task(row, search)]
    if not search.principal.sees_only_open:
        return [row.number for row in opened]
    exams = [row.number for row in opened if row.on_paper and row.opens_ms is None]
    waiting = set(exams)
    if exams:
        waiting -= {number for (number,) in _with_released_points.tuples(exams, search.principal.username)}
    return [row.number for row in opened if row.number not in waiting]


_with_released_points = CompiledSelect(
    Submission.select(Submission.assignment)
    .join(GradeVersion, on=GradeVersion.submission == Submission.number)
    .where(Submission.assignment.in_(LIST_PARAMETER), Submission.student == PARAMETER)
    .where(is_newest(released=True), EARNED > 0)
)


def readable_assignments(search: Search) -> ModelSelect[Assignment]:
    """Those that the reader may see and the filter selects. The caller restricts the term."""
    query = search.of_assignment(Assignment.select(), Assignment.number)
    query = search.since(query, Assignment.created_ms)
    if search.principal.sees_only_open and search.keys is None:
        query = query.where(IS_PUBLISHED, Assignment.withdrawn_ms.is_null())
    elif search.principal.sees_only_open:
        query = query.where(IS_PUBLISHED | _has_work_of(search.principal.username))
    if search.filter.lacks_zeros:
        rows = list(search.matching(query, Assignment.number))
        missing = MissingWork(rows, search.now_ms)
        lacking = [row.number for row in rows if missing.overdue(row, search.filter.sections)]
        query = query.where(among(Assignment.number, lacking))
    elif search.filter.sections:
        raise invalid_field("filter.sections", "UNKNOWN_FILTER")
    return query


def _has_work_of(student: str) -> Expression:
    """A condition on Assignment: the student has a receipt, a released grade, a draft or an attempt."""
    own = Submission.select().where(Submission.assignment == Assignment.number, Submission.student == student)
    released = GradeVersion.select().where(
        GradeVersion.submission == Submission.number, is_newest(released=True)
    )
    begun = Attempt.select().where(
        Attempt.student == student,
        OUTSIDE_LECTURES,
        without_index(Attempt.assignment) == Assignment.number,
        without_index(Attempt.ended_ms) == 0,
    )
    has_receipt = (Submission.attempt != 0) | fn.EXISTS(released)
    condition: Expression = fn.EXISTS(own.where(has_receipt)) | fn.EXISTS(begun)
    return condition


def _whose_state(search: Search) -> str:
    """The student whose dates and attempts the items have; empty for those of the class. Raises LmsError
    INVALID_FIELD."""
    if search.principal.is_staff:
        return search.filter.state_of
    # An id selects its term, which need not be the reader's.
    for name in ("assignment_id", "lacks_zeros", "state_of"):
        if getattr(search.filter, name):
            raise invalid_field(f"filter.{name}", "UNKNOWN_FILTER")
    return search.principal.username if search.principal.role == lms.ROLE_STUDENT else ""


def _with_groups(items: list[lms.Item], search: Search) -> list[lms.Item]:
    """A linked group chat may not read the course total."""
    if search.principal.role == lms.ROLE_GROUP:
        return items
    for term in {item.assignment.past_term for item in items}:
        shown = {item.id: item.assignment for item in items if item.assignment.past_term == term}
        weights = stored_weights(term)
        names = {id_: group.name for group in weights.groups for id_ in group.assignment_ids}
        for id_, assignment in shown.items():
            if weights.groups and not assignment.withdrawn:
                assignment.group = names.get(id_, "")
                assignment.uncounted = id_ in weights.uncounted.assignment_ids
        for id_ in needing_group(weights, shown) if search.principal.is_staff and not term else ():
            shown[id_].needs_group = True
    return items


def _with_autograders(items: list[lms.Item], shown: list[int]) -> list[lms.Item]:
    """Adds what students may know of the tests, for the assignments with these numbers."""
    tested = {ids.ASSIGNMENT.id(row.assignment_id): row.settings for row in _autograders.rows(shown)}
    for item in items:
        if (tests := tested.get(item.id)) is not None:
            item.assignment.autograded = True
            item.assignment.student_files.extend(tests.exercise.student_files)
            item.assignment.runs_per_day, item.assignment.test_criterion = tests.runs_per_day, tests.criterion
    return items


def extra_attempts(assignment: Assignment) -> list[lms.ExtraAttempts]:
    """The students who have more attempts than the others."""
    rows = ExtraAttempt.select(ExtraAttempt, User).join(User, on=(ExtraAttempt.student == User.username))
    newest = {
        row.student_id: row
        for row in rows.where(ExtraAttempt.assignment == assignment.number).order_by(ExtraAttempt.number)
    }
    return [
        lms.ExtraAttempts(
            student=student, student_name=shown_name(row.student), attempts_max=row.attempts_max
        )
        for student, row in newest.items()
        if assignment.final_grade or 0 < assignment.attempts_max < row.attempts_max
    ]


def _submission_counts(assignments: Sequence[Assignment]) -> dict[int, int]:
    counts: dict[int, int] = {}
    for past_term in sorted({row.past_term for row in assignments}):
        of_term = [row.number for row in assignments if row.past_term == past_term]
        counts |= _students_who_submitted(past_term).of(of_term)
    return counts


_unfinished_quizzes = CompiledSelect(
    QuizAnswer.select(QuizAnswer.assignment)
    .where(QuizAnswer.assignment.in_(LIST_PARAMETER) & (QuizAnswer.student == PARAMETER))
    .where(without_index(QuizAnswer.submission).is_null())
    .distinct()
)
_with_held_scores = CompiledSelect(
    Submission.select(Submission.assignment)
    .where(Submission.number.in_(HeldScore.select(HeldScore.submission)))
    .distinct()
)
_started_quizzes = CompiledSelect(
    Attempt.select(Attempt.assignment).where(
        Attempt.assignment.in_(LIST_PARAMETER),
        Attempt.student == PARAMETER,
        OUTSIDE_LECTURES,
        IS_TIMED_AND_OPEN,
    )
)
_handed_in = (
    Submission.select()
    .where((Submission.attempt > 0) & Submission.assignment.in_(LIST_PARAMETER))
    .group_by(Submission.assignment)
)
_own_submissions = CompiledSelect(
    Submission.select(Submission.assignment, fn.COUNT(Submission.number))
    .where((Submission.attempt > 0) | (Submission.set_aside_attempt > 0))
    .where(Submission.assignment.in_(LIST_PARAMETER), Submission.student == PARAMETER)
    .group_by(Submission.assignment)
)


@lru_cache(maxsize=8)
def _students_who_submitted(past_term: int) -> CachedSelect[Submission]:
    counted = _handed_in.select(Submission.assignment, fn.COUNT(Submission.student.distinct()))
    return CachedSelect(counted.where(Submission.student.in_(class_list(past_term))))


def assignment_item(
    row: Assignment,
    submissions: int,
    rubric: Iterable[lms.RubricLine] = (),
    files: Iterable[lms.File] = (),
    version: int = 0,
    changes: Iterable[lms.AssignmentChange] = (),
    questions: int = 0,
) -> lms.Item:
    data = lms.Assignment(
        **fields_of(row),
        created_at=timestamp(row.created_ms),
        submissions=submissions,
        rubric=rubric,
        files=files,
        version=version,
        changes=changes,
        withdrawn=row.withdrawn_ms is not None,
        questions=questions,
        limit_minutes=row.limit_minutes,
        team_max=row.team_max,
        past_term=row.past_term,
    )
    return lms.Item(id=ids.ASSIGNMENT.id(row.number), assignment=data)


def extension_item(row: Extension, student_name: str, author: str) -> lms.Item:
    """`author` is the display name of the person who granted it."""
    data = lms.Extension(
        assignment_id=ids.ASSIGNMENT.id(row.assignment_id),
        student=row.student_id,
        student_name=student_name,
        due=timestamp(row.due_ms),
        author=author,
        granted_at=timestamp(row.granted_ms),
    )
    return lms.Item(id=ids.EXTENSION.id(row.number), extension=data)
