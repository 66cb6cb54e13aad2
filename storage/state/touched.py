"""Records whose grades the statements of a command may affect, so that no command has to say it.

Temporary triggers on the writing connection watch every table that a late penalty or a score depends on, and
those that schedule an assignment. They are in no file and change no row.
"""

from collections.abc import Callable, Iterable, Mapping
from contextvars import ContextVar
from dataclasses import dataclass, field
from functools import partial
from typing import Final, NamedTuple

from peewee import SqliteDatabase

from protos.shared.context_values import ContextValue
from storage.state.models.assignments import Assignment
from storage.state.models.calculated_grades import Source


@dataclass(slots=True)
class Touched:
    students: dict[int, set[str]] = field(default_factory=dict)
    """By term: the usernames of those whose late or missing work may cost something else now."""
    assignments: set[int] = field(default_factory=set)
    """For these, the students' work that is not late may be affected as well."""
    recorded: set[int] = field(default_factory=set)
    """The numbers of the recorded submissions whose grade was written or released."""
    to_test: set[int] = field(default_factory=set)
    """The numbers of the new attempts at assignments with an autograder."""
    overruled: set[int] = field(default_factory=set)
    """The numbers of the submissions with a test run that a person has graded."""
    released: set[tuple[int, int]] = field(default_factory=set)
    """The submission and version of each grade that was released."""
    drafted: set[tuple[int, int]] = field(default_factory=set)
    """The same for each draft with points from the tests, or for a new maximum."""
    scoring: dict[int, tuple[int, bool]] = field(default_factory=dict)
    """For each changed assignment or quiz: its earlier maximum, and whether the best attempt counted."""
    sources: dict[int, set[str | None]] = field(default_factory=dict)
    """By the target of a Calculation: the students whose source has changed. None stands for all."""
    rescheduled: set[int] = field(default_factory=set)
    """The numbers of the assignments whose due date or time of publication may be another now."""


class _Watch(NamedTuple):
    table: str
    events: tuple[str, ...]
    statements: str
    """{row} is the row before the change, and the one after it."""
    when: str = "1"


_ANY: Final = ("INSERT", "UPDATE", "DELETE")
_ROWS: Final = {"INSERT": ("NEW",), "UPDATE": ("OLD", "NEW"), "DELETE": ("OLD",)}
_SCORING: Final = [
    "due_ms",
    "points",
    "hundredths",
    "late_percent",
    "late_interval_ms",
    "late_minimum_percent",
    "late_steps",
    "late_days_max",
    "best_attempt",
    "withdrawn_ms",
]
_OF_WORK: Final = "FROM submission s JOIN assignment a ON a.number = s.assignment"
_OF_ROW: Final = "FROM assignment WHERE number = {row}.assignment"
_RELEASE: Final = (
    "SELECT touch_released(NEW.submission, NEW.version);"  # noqa: S608
    f"SELECT touch(a.past_term, s.student, 0) {_OF_WORK} WHERE s.number = NEW.submission "
    "AND (a.best_attempt OR EXISTS (SELECT 1 FROM submission own CROSS JOIN grade_version g "
    "ON g.submission = own.number AND +g.excused "
    "WHERE own.assignment = a.number AND own.student = s.student));"
)
_SCHEDULING: Final = ["due_ms", "awaited_week_id", "unpublished_ms", "withdrawn_ms", "on_paper"]
_HAS_SECTION_DUES: Final = "EXISTS (SELECT 1 FROM section_due)"

_WATCHES: Final = (
    _Watch(
        "assignment",
        ("UPDATE",),
        "SELECT touch_scoring(OLD.number, 100 * OLD.points + OLD.hundredths, OLD.best_attempt);"
        "SELECT touch({row}.past_term, student, assignment) FROM submission WHERE assignment = {row}.number;",
        when=" OR ".join(f"OLD.{column} IS NOT NEW.{column}" for column in _SCORING),
    ),
    _Watch(
        "quiz",
        ("UPDATE OF content",),
        "SELECT touch_scoring(number, 100 * points + hundredths, best_attempt) "
        "FROM assignment WHERE number = NEW.assignment;"
        "SELECT touch(a.past_term, s.student, a.number) FROM submission s JOIN assignment a "
        "ON a.number = s.assignment WHERE a.number = NEW.assignment;",
        when="OLD.content IS NOT NEW.content",
    ),
    _Watch("submission", ("INSERT", "DELETE"), f"SELECT touch(past_term, {{row}}.student, 0) {_OF_ROW};"),
    _Watch(
        "submission",
        ("UPDATE OF submitted_ms, attempt, team_submission",),
        f"SELECT touch(past_term, {{row}}.student, number) {_OF_ROW};",
    ),
    _Watch(
        "submission",
        ("INSERT",),
        "SELECT touch_to_test(NEW.number) FROM autograder WHERE assignment = NEW.assignment;",
        when="NEW.attempt > 0",
    ),
    # Late days depend on a grade only if it is released and the best attempt counts or there is an excuse.
    _Watch("grade_version", ("INSERT",), _RELEASE, when="NEW.released_ms IS NOT NULL"),
    _Watch(
        "grade_version", ("UPDATE",), _RELEASE, when="OLD.released_ms IS NULL AND NEW.released_ms IS NOT NULL"
    ),
    # Another version counts now, and its penalty was not kept up to date.
    _Watch(
        "former_release",
        ("INSERT", "UPDATE OF restored_ms"),
        f"SELECT touch(a.past_term, s.student, a.number) {_OF_WORK} WHERE s.number = NEW.submission;",
    ),
    _Watch(
        "grade_version",
        ("INSERT", "UPDATE OF released_ms"),
        "SELECT touch_recorded(number) FROM submission WHERE number = NEW.submission AND attempt = 0;",
    ),
    _Watch(
        "grade_version",
        ("INSERT",),
        "SELECT touch_drafted(NEW.submission, NEW.version);",
        when="NEW.by_tests AND NEW.released_ms IS NULL",
    ),
    _Watch(
        "grade_version",
        ("INSERT",),
        "SELECT touch_overruled(submission) FROM submission_run WHERE submission = NEW.submission;",
        when="NOT NEW.by_tests",
    ),
    _Watch(
        "kept_penalty",
        ("DELETE",),
        f"SELECT touch(a.past_term, s.student, a.number) {_OF_WORK} WHERE s.number = OLD.submission;",
    ),
    _Watch(
        "exact_deadlines",
        ("UPDATE",),
        f"SELECT touch(a.past_term, s.student, a.number) {_OF_WORK} "
        "WHERE s.submitted_ms > a.due_ms AND s.submitted_ms <= OLD.until_ms;",
    ),
    _Watch(
        "missing_work_zero",
        ("UPDATE",),
        f"SELECT touch(a.past_term, s.student, 0) {_OF_WORK} WHERE s.number = NEW.submission;",
    ),
    _Watch("extension", _ANY, f"SELECT touch(past_term, {{row}}.student, 0) {_OF_ROW};"),
    _Watch(
        "extra_late_days",
        ("INSERT", "UPDATE OF days", "DELETE"),
        "SELECT touch({row}.past_term, {row}.student, 0);",
    ),
    _Watch(
        "course_rules",
        ("INSERT", "UPDATE OF content", "DELETE"),
        "SELECT touch({row}.past_term, username, 0) FROM user;",
    ),
    _Watch(
        "section_due",
        _ANY,
        f"SELECT touch(a.past_term, s.student, 0) {_OF_WORK} "
        "WHERE a.number = {row}.assignment AND (s.submitted_ms > a.due_ms OR s.attempt = 0);",
    ),
    # Those who are in one team or have the same work share the dates of their sections.
    _Watch(
        "team_member",
        _ANY,
        "SELECT touch(0, {row}.student, 0);"
        "SELECT touch(0, student, 0) FROM team_member WHERE team = {row}.team;",
        when=_HAS_SECTION_DUES,
    ),
    _Watch(
        "section_member",
        ("INSERT", "UPDATE OF section", "DELETE"),
        "SELECT touch(0, {row}.username, 0);"
        "SELECT touch(0, other.student, 0) FROM team_member own JOIN team_member other USING (team) "
        "WHERE own.student = {row}.username;"
        "SELECT touch(0, other.student, 0) FROM submission own JOIN submission other "
        "ON other.number = own.team_submission "
        "OR other.team_submission = coalesce(own.team_submission, own.number) "
        "WHERE own.student = {row}.username;",
        when=_HAS_SECTION_DUES,
    ),
    _Watch("assignment", ("INSERT",), "SELECT touch_rescheduled(NEW.number);"),
    _Watch(
        "assignment",
        ("UPDATE",),
        "SELECT touch_rescheduled(NEW.number);",
        when=" OR ".join(f"OLD.{column} IS NOT NEW.{column}" for column in _SCHEDULING),
    ),
    _Watch(
        "scheduled",
        ("INSERT", "UPDATE OF at_ms, item_id", "DELETE"),
        "SELECT touch_rescheduled(number) FROM assignment WHERE 'A' || number = {row}.item_id;",
    ),
    _Watch(
        "week",
        ("UPDATE OF publish_ms",),
        "SELECT touch_rescheduled(number) FROM assignment WHERE awaited_week_id = 'W' || NEW.number;",
        when="OLD.publish_ms IS NOT NEW.publish_ms",
    ),
)

_HAS_CALCULATIONS: Final = "EXISTS (SELECT 1 FROM calculation)"
_FROM_REGISTER: Final = f"c.source = {Source.ATTENDANCE} AND c.origin"
_FROM_ASSIGNMENT: Final = f"c.source <> {Source.ATTENDANCE} AND c.origin"
_FROM_REVIEWS: Final = f"c.source = {Source.REVIEWS} AND c.origin"
_FROM_RATINGS: Final = f"c.source = {Source.RATINGS} AND c.origin"


def _source(
    table: str,
    condition: str,
    student: str = "NULL",
    *,
    joined: str = "",
    events: tuple[str, ...] = _ANY,
    when: str = "1",
) -> _Watch:
    """Watches a table that calculated grades depend on. `condition` selects the calculations, as `c`. Without
    `student`, a change concerns the whole class."""
    tables = f"calculation c, {joined}" if joined else "calculation c"
    statement = f"SELECT touch_source(c.target, {student}) FROM {tables} WHERE {condition};"  # noqa: S608
    return _Watch(table, events, statement, when=f"{_HAS_CALCULATIONS} AND ({when})")


_OF_GRADE: Final = (
    f"s.number = {{row}}.submission AND (c.target = s.assignment OR {_FROM_ASSIGNMENT} = s.assignment)"
)
_SOURCES: Final = (
    _source("calculation", "c.target = NEW.target", events=("INSERT",)),
    _source("assignment", f"c.target = NEW.number OR {_FROM_ASSIGNMENT} = NEW.number", events=("UPDATE",)),
    _source("user", "1", events=("INSERT",)),
    _source(
        "user",
        "1",
        events=("UPDATE OF role, disabled, left_term",),
        when="(OLD.role, OLD.disabled, OLD.left_term) IS NOT (NEW.role, NEW.disabled, NEW.left_term)",
    ),
    _source("section_member", "1"),
    _source(
        "grade_version",
        _OF_GRADE,
        "s.student",
        joined="submission s",
        events=("INSERT", "UPDATE OF released_ms", "DELETE"),
    ),
    _source("regrade", _OF_GRADE, "s.student", joined="submission s", events=("UPDATE",)),
    # Attendance
    _source("register", f"{_FROM_REGISTER} = {{row}}.number"),
    _source("lecture", f"{_FROM_REGISTER} = {{row}}.register"),
    _source(
        "attendance",
        f"l.number = {{row}}.lecture AND {_FROM_REGISTER} = l.register",
        "{row}.student",
        joined="lecture l",
    ),
    _source(
        "entry",
        f"a.number = {{row}}.attempt AND l.number = a.lecture AND {_FROM_REGISTER} = l.register",
        "a.student",
        joined="attempt a, lecture l",
    ),
    _source(
        "poll",
        f"l.number = NEW.lecture AND {_FROM_REGISTER} = l.register",
        joined="lecture l",
        events=("UPDATE OF content, is_graded",),
        when="(OLD.content, OLD.is_graded) IS NOT (NEW.content, NEW.is_graded)",
    ),
    # Peer reviews and ratings
    _source(
        "submission",
        f"{_FROM_ASSIGNMENT} = {{row}}.assignment AND {{row}}.attempt > 0",
        events=("INSERT", "UPDATE OF attempt, team_submission", "DELETE"),
    ),
    _source("team_member", f"t.number = {{row}}.team AND {_FROM_ASSIGNMENT} = t.assignment", joined="team t"),
    _source("extension", f"{_FROM_ASSIGNMENT} = {{row}}.assignment"),
    _source("section_due", f"{_FROM_ASSIGNMENT} = {{row}}.assignment"),
    _source("peer_review", f"{_FROM_REVIEWS} = {{row}}.assignment", "{row}.reviewer"),
    _source(
        "peer_review",
        f"{_FROM_REVIEWS} = {{row}}.assignment "
        "AND (s.number = {row}.piece OR s.team_submission = {row}.piece)",
        "s.student",
        joined="submission s",
    ),
    _source("teammate_score", f"{_FROM_RATINGS} = {{row}}.assignment", "{row}.rater"),
)

_touched: ContextVar[Touched | None] = ContextVar("touched", default=None)


def recording() -> ContextValue[Touched]:
    """Collects what the statements inside touch, even if they are rolled back."""
    return ContextValue(_touched, Touched())


def note_rescored(assignment: Assignment, drafts: Iterable[tuple[int, int]], students: Iterable[str]) -> None:
    """No trigger can tell these drafts from a grader's, and points can move between criteria while the
    assignment's row stays. `assignment` is as it was before."""
    if (touched := _touched.get()) is not None:
        _touch_scoring(touched, assignment.number, assignment.maximum, assignment.best_attempt)
        touched.drafted.update(drafts)
        for student in students:
            _touch(touched, assignment.past_term, student, assignment.number)


def _touch(touched: Touched, past_term: int, student: str, assignment: int) -> None:
    touched.students.setdefault(past_term, set()).add(student)
    if assignment:
        touched.assignments.add(assignment)


def _touch_scoring(touched: Touched, assignment: int, maximum: int, best_attempt: int) -> None:
    touched.scoring.setdefault(assignment, (maximum, bool(best_attempt)))


_FUNCTIONS: Final[Mapping[str, Callable[..., None]]] = {
    "touch": _touch,
    "touch_scoring": _touch_scoring,
    "touch_source": lambda touched, target, student: touched.sources.setdefault(target, set()).add(student),
    "touch_rescheduled": lambda touched, assignment: touched.rescheduled.add(assignment),
    "touch_recorded": lambda touched, submission: touched.recorded.add(submission),
    "touch_to_test": lambda touched, submission: touched.to_test.add(submission),
    "touch_overruled": lambda touched, submission: touched.overruled.add(submission),
    "touch_released": lambda touched, submission, version: touched.released.add((submission, version)),
    "touch_drafted": lambda touched, submission, version: touched.drafted.add((submission, version)),
}


def _while_recording(function: Callable[..., None], *values: object) -> None:
    if (touched := _touched.get()) is not None:
        function(touched, *values)


def watch_tables(database: SqliteDatabase) -> None:
    """Call it once for the writing connection, when the schema is up to date."""
    for name, function in _FUNCTIONS.items():
        database.connection().create_function(name, -1, partial(_while_recording, function))
    for place, (table, events, statements, when) in enumerate((*_WATCHES, *_SOURCES)):
        for event in events:
            kind = event.split()[0]
            body = "".join(dict.fromkeys(statements.format(row=row) for row in _ROWS[kind]))
            database.execute_sql(
                f"CREATE TEMP TRIGGER touch_{place}_{kind} AFTER {event} ON main.{table} "
                f"WHEN {when} BEGIN {body} END"
            )
