"""Submissions. Every attempt is kept; late ones are marked and accepted until the cut-off.

A client can say that work was sent before it arrived. That changes nothing until an instructor accepts it.
Work that was sent before the cut-off and arrives after it is held: it is stored, but it is no attempt. So
is the late work that late_holds.py names.
"""

import hashlib
from collections.abc import Iterable, Mapping, Sequence
from datetime import timedelta
from functools import cache
from itertools import islice
from typing import NamedTuple

from peewee import Expression, Model, ModelSelect, fn

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignments import (
    assignment_for_work,
    existing_assignment,
    require_not_withdrawn,
    require_published,
)
from lms_cluster.classroom.assignments.shown_questions import questions_as_shown
from lms_cluster.classroom.context import ApplyContext, Search, without_index
from lms_cluster.classroom.deadline_minutes import has_passed_ms, last_ms
from lms_cluster.classroom.deadlines.access import access_by_dates, require_open
from lms_cluster.classroom.deadlines.due_dates import DueDates, Extensions, due_dates
from lms_cluster.classroom.deadlines.time_limits import overtime_seconds
from lms_cluster.classroom.events import MailText, declare_event
from lms_cluster.classroom.files import all_attached, check_descriptions, files_of, store_small_file
from lms_cluster.classroom.names import shown_name, shown_names
from lms_cluster.classroom.operations import COLLECTIONS, ItemFiles, collection
from lms_cluster.classroom.people.accounts import class_list
from lms_cluster.classroom.people.name_lists import places_by_name, usernames_fitting
from lms_cluster.classroom.permissions import STAFF, STUDENT
from lms_cluster.classroom.quiz_content.essays import essay_attempts
from lms_cluster.classroom.quiz_content.quiz_questions import quizzes_of
from lms_cluster.classroom.rules_versions import HELD_BEST_VERSION, LARGE_FILES_VERSION
from lms_cluster.classroom.standing.former_releases import hidden_among
from lms_cluster.classroom.standing.late_days import LateDays, late_days_by_term, load_late_days
from lms_cluster.classroom.submissions.claims import PIECE, holders, piece_of
from lms_cluster.classroom.submissions.counted_time import WorkTime, time_of_work
from lms_cluster.classroom.submissions.drafts import apply_change
from lms_cluster.classroom.submissions.late_holds import reason_to_hold, replace_held_work
from lms_cluster.classroom.submissions.shares import Shares
from lms_cluster.classroom.submissions.stored_work import NewWork, add_copies
from lms_cluster.classroom.times import instant_ms, timestamp
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.limits import SENT_AGO_MAX, TEXT_CHARACTERS_MAX
from storage.state.cached_selects import CachedSelect
from storage.state.connection import LIST_PARAMETER, PARAMETER, CompiledSelect
from storage.state.events import Audience
from storage.state.models.assignments import Assignment, AssignmentFile
from storage.state.models.grading import GradeVersion
from storage.state.models.people import User
from storage.state.models.quizzes import HeldScore, QuizAnswer
from storage.state.models.submissions import Submission, SubmissionFile, SubmissionReceipt
from storage.state.sets import among, grouped, tuples, values

SAME_FILES_MAX = 20

_team_submissions = CompiledSelect(
    Submission.select(Submission.number, Submission.team_submission, User)
    .join(User)
    .where(Submission.number.in_(LIST_PARAMETER) | Submission.team_submission.in_(LIST_PARAMETER))
    .order_by(Submission.number)
)
_newest = CompiledSelect(
    Submission.select()
    .where(
        (Submission.assignment == PARAMETER) & (Submission.student == PARAMETER) & (Submission.attempt >= 0)
    )
    .order_by(Submission.attempt.desc())
    .limit(1)
)
_ORDINAL = fn.MAX(Submission.attempt, Submission.set_aside_attempt)
_attempts_used = CompiledSelect(
    Submission.select(fn.MAX(_ORDINAL)).where(
        Submission.assignment == PARAMETER, Submission.student == PARAMETER
    )
)
_times_since = CompiledSelect(
    Submission.select(Submission.submitted_ms)
    .where((Submission.student == PARAMETER) & (Submission.submitted_ms > PARAMETER))
    .where(Submission.team_submission.is_null())
    .order_by(Submission.submitted_ms)
)
_attempts_max = CompiledSelect(
    Assignment.select(Assignment.attempts_max).where(Assignment.number == PARAMETER)
)
_due = CompiledSelect(Assignment.select(Assignment.due_ms).where(Assignment.number == PARAMETER))
_later = Submission.alias()
_newest_of_same_student = CompiledSelect(
    Submission.select(Submission.number, fn.MAX(_later.number))
    .join(_later, on=(_later.assignment == Submission.assignment) & (_later.student == Submission.student))
    .where(Submission.number.in_(LIST_PARAMETER), _later.attempt > 0)
    .group_by(Submission.number)
)
_receipts = CompiledSelect(SubmissionReceipt.select().where(SubmissionReceipt.submission.in_(LIST_PARAMETER)))
_submitted_files = CompiledSelect(
    SubmissionFile.select(SubmissionFile.submission, SubmissionFile.file).where(
        SubmissionFile.submission.in_(LIST_PARAMETER)
    )
)
_answer_places = CompiledSelect(
    SubmissionFile.select(SubmissionFile.submission, SubmissionFile.answer_places)
    .where(SubmissionFile.submission.in_(LIST_PARAMETER), fn.LENGTH(SubmissionFile.answer_places) > 0)
    .order_by(SubmissionFile.submission, SubmissionFile.place)
)
_assignment_files = CompiledSelect(
    AssignmentFile.select(AssignmentFile.assignment, AssignmentFile.file).where(
        AssignmentFile.assignment.in_(LIST_PARAMETER)
    )
)
_with_file = CompiledSelect(
    SubmissionFile.select(
        SubmissionFile.file,
        Submission.number,
        PIECE,
        Submission.student,
    )
    .join(Submission)
    .where(SubmissionFile.file.in_(LIST_PARAMETER) & (Submission.attempt >= 0))
)

declare_event(
    lms.EVENT_KIND_SUBMISSION_RECEIVED,
    of=lms.KIND_SUBMISSION,
    mail=MailText(en="Work was handed in", de="Eine Abgabe ist eingegangen"),
)


def submission_digest(text: str, files: Iterable[lms.File]) -> str:
    """The SHA-256 for the receipt, in hexadecimal. Anybody can compute it from this manifest:

        homeroom submission 1
        text SHA-256-OF-THE-TEXT
        file SHA-256-OF-THE-FILE SIZE NAME

    with one line for each file, in order, and a line feed after every line.
    """
    lines = ["homeroom submission 1", f"text {hashlib.sha256(text.encode()).hexdigest()}"]
    lines += [f"file {file.sha256} {file.size} {file.name}" for file in files]
    return hashlib.sha256("".join(f"{line}\n" for line in lines).encode()).hexdigest()


def submission_times(student: str, since_ms: int) -> list[int]:
    """When the student has handed in after `since_ms`, the oldest first."""
    return [time_ms for (time_ms,) in _times_since.tuples(student, since_ms)]


def is_past_due(assignment_id: str, now_ms: int) -> bool:
    """Whether work for the assignment can be late for anybody."""
    row = _due.first(ids.ASSIGNMENT.number(assignment_id))
    return row is not None and has_passed_ms(row[0], now_ms)


def has_unlimited_attempts(assignment_id: str) -> bool:
    return _attempts_max.first(ids.ASSIGNMENT.number(assignment_id)) == (0,)


class PlannedAttempt(NamedTuple):
    assignment: Assignment
    dates: DueDates
    days: LateDays
    earlier: Submission | None
    number: int
    time: WorkTime
    sent_ms: int
    is_after_cutoff: bool
    held_after: lms.HeldAfter.ValueType

    @property
    def is_held(self) -> bool:
        return self.is_after_cutoff or bool(self.held_after)

    @property
    def team_time_ms(self) -> int:
        """The time that decides which teammates get the work."""
        return self.sent_ms if self.is_after_cutoff else self.time.counted_ms

    @property
    def shown_time_ms(self) -> int:
        """The time whose lateness the author confirms. A first attempt replaces nothing, so it is stored even
        if an instructor has to accept its time."""
        return self.time.counted_ms if self.earlier else self.time.claimed_ms

    def lateness_to_confirm(self, student: str) -> lms.Lateness:
        return self.days.lateness(self.assignment, student, self.dates, self.shown_time_ms)


def plan_attempt(data: lms.NewSubmission, context: ApplyContext) -> PlannedAttempt:
    """Changes nothing. Raises LmsError if the author cannot hand in."""
    assignment = assignment_for_work(data.assignment_id)
    student = context.author.username
    dates = due_dates(assignment, student)
    newest = newest_submission(assignment, student)
    attempt = 1 + (attempt_count(assignment, student) if newest else 0)
    time = time_of_work(context, assignment, dates, newest.submitted_ms if newest else 0)
    time_ms = time.counted_ms
    sent_ms = _sent_ms(data, assignment, time)
    is_after_cutoff = bool(sent_ms) and not dates.is_closed(sent_ms) and dates.is_closed(time_ms)
    require_open(assignment, dates, attempt, sent_ms if is_after_cutoff else time_ms)
    held_after = reason_to_hold(assignment, dates, attempt, time_ms, context)
    if held_after and not sent_ms:
        sent_ms = time_ms
    days = load_late_days(assignment.past_term, [student])
    return PlannedAttempt(
        assignment, dates, days, newest, attempt, time, sent_ms, is_after_cutoff, held_after
    )


def submit(data: lms.NewSubmission, context: ApplyContext) -> lms.PostResponse:
    planned, student = plan_attempt(data, context), context.author.username
    assignment, dates, days, _, attempt, time, sent_ms, _, held_after = planned
    if planned.is_held:
        attempt = next_held_attempt(assignment, student)
    elif data.HasField("shown"):
        _require_as_shown(assignment, planned.lateness_to_confirm(student), data.shown)
    fields = Fields()
    fields.text("text", data.text, TEXT_CHARACTERS_MAX, optional=bool(data.files))
    files: list[lms.File] = []
    if data.only_time and context.version >= LARGE_FILES_VERSION:
        # Nothing is stored. The digests bind the student to this work, so its files can follow.
        check_descriptions(data.files, fields)
    else:
        if data.new_file:
            store_small_file(data.new_file, student)
        files = all_attached(data.files, context, fields)
    submission = Submission.create(
        assignment=assignment,
        student=student,
        attempt=attempt,
        text=data.text,
        late=dates.is_late(time.counted_ms),
        submitted_ms=time.counted_ms,
        sent_ms=sent_ms,
        received_ms=time.received_ms,
        disclosed_ms=time.disclosed_ms if 0 < sent_ms < time.disclosed_ms else 0,
        held_after=held_after,
    )
    if held_after:
        replace_held_work(submission, [student])
    receipt = store_content(submission, files, data.answer_places, context)
    if data.HasField("draft"):
        apply_change(data.draft, context)
    id_ = ids.SUBMISSION.id(submission.number)
    context.notify(lms.EVENT_KIND_SUBMISSION_RECEIVED, id_, Audience.INSTRUCTORS, student)
    item = submission_item(submission, shown_name(context.author), files, receipt)
    _describe_lateness(item.submission, submission, dates, days)
    return context.accepted(item)


def store_content(
    submission: Submission,
    files: Sequence[lms.File],
    answer_places: Iterable[lms.AnswerPlace],
    context: ApplyContext,
) -> SubmissionReceipt:
    """Stores the files and the receipt of a new submission."""
    # A rubric that has changed must not stop a hand-in, so the criteria are not checked.
    answers = grouped((each.place.sha256, each) for each in answer_places)
    for place, file in enumerate(files):
        marked = lms.NewSubmission(answer_places=answers.pop(file.sha256, ()))
        SubmissionFile.create(
            submission=submission,
            place=place,
            file=file.sha256,
            name=file.name,
            media_type=file.media_type,
            answer_places=marked.SerializeToString(deterministic=True),
        )
    author = context.author.username
    return SubmissionReceipt.create(
        submission=submission,
        sha256=submission_digest(submission.text, files),
        log_index=context.index,
        term=context.term,
        handed_in_by="" if author == submission.student_id else author,
    )


def _sent_ms(data: lms.NewSubmission, assignment: Assignment, time: WorkTime) -> int:
    """The earlier time that an instructor can accept, or 0. Work with an impossible time is not refused: the
    client's clock may be wrong."""
    oldest_ms = time.counted_ms - SENT_AGO_MAX // timedelta(milliseconds=1)
    earliest_ms = max(assignment.created_ms, assignment.opens_ms or 0, oldest_ms)
    for sent_ms in (instant_ms(data.sent_at) or 0, time.claimed_ms):
        if earliest_ms <= sent_ms < time.counted_ms:
            return sent_ms
    return 0


def next_held_attempt(assignment: Assignment, student: str) -> int:
    own = (Submission.assignment == assignment.number) & (Submission.student == student)
    return min(0, int(Submission.select(fn.MIN(Submission.attempt)).where(own).scalar() or 0)) - 1


def if_accepted(row: Submission, dates: DueDates, days: LateDays) -> lms.Lateness | None:
    """The lateness at the time of sending. None if accepting that time would change nothing."""
    if not row.sent_ms or row.arrived_ms or row.is_set_aside:
        return None
    then = days.lateness(row.assignment, row.student_id, dates, row.sent_ms)
    now = days.lateness(row.assignment, row.student_id, dates, row.submitted_ms)
    return then if row.is_held or then != now else None


def _describe_lateness(data: lms.Submission, row: Submission, dates: DueDates, days: LateDays) -> None:
    """Adds the arrival only if the work would be late, cost more or have missed the cut-off by that time."""
    counted = days.lateness(row.assignment, row.student_id, dates, row.submitted_ms)
    data.late, data.late_percent, data.late_days = counted.late, counted.percent, counted.late_days
    if (accepted := if_accepted(row, dates, days)) is not None:
        data.if_accepted.CopyFrom(accepted)
    if row.received_ms > row.submitted_ms > 0:
        on_arrival = days.lateness(row.assignment, row.student_id, dates, row.received_ms)
        if counted != on_arrival or dates.is_closed(row.received_ms):
            data.arrived_at.FromMilliseconds(row.received_ms)


def newest_submission(assignment: Assignment, student: str) -> Submission | None:
    """The student's newest attempt, or else the submission that was recorded for a grade."""
    return _newest.row(assignment.number, student)


def record_submission(assignment: Assignment, student: str) -> Submission:
    """Stores an empty submission, to grade work that was not handed in here. Raises LmsError WITHDRAWN."""
    require_not_withdrawn(assignment)
    require_published(assignment)
    return Submission.create(
        assignment=assignment, student=student, attempt=0, text="", late=False, submitted_ms=0
    )


def attempt_count(assignment: Assignment, student: str) -> int:
    """The attempts that the student has used, also those that are set aside."""
    (count,) = _attempts_used.first(assignment.number, student) or (0,)
    return int(count or 0)


def _require_as_shown(assignment: Assignment, lateness: lms.Lateness, shown: lms.Lateness) -> None:
    """Raises LmsError LATER_THAN_SHOWN: the new attempt would replace one that may have been on time."""
    # Clients that do not know late days show none.
    takes_more_days = 0 < shown.late_days < lateness.late_days
    if (lateness.late and not shown.late) or lateness.percent > shown.percent or takes_more_days:
        id_ = ids.ASSIGNMENT.id(assignment.number)
        raise lms_error("LATER_THAN_SHOWN", assignment=id_)


def can_submit(assignment: Assignment, student: str, now_ms: int) -> bool:
    attempt = 1 + attempt_count(assignment, student)
    return access_by_dates(assignment, due_dates(assignment, student), attempt, now_ms) == lms.ACCESS_OPEN


def copy_for_members(assignment: Assignment, copies: Sequence[tuple[Submission, str, int]]) -> range:
    """Gives other members of teams their next attempt, with the same content. Held work stays held. `copies`:
    (original, member, time of submission), one for each member. Returns the numbers of the new
    submissions."""
    if not copies:
        return range(0)
    students = [student for _, student, _ in copies]
    extensions = Extensions.of([assignment.number], students)
    counts = Submission.select(Submission.student, fn.MIN(Submission.attempt), fn.MAX(_ORDINAL))
    counts = counts.where((Submission.assignment == assignment.number) & among(Submission.student, students))
    attempts = {student: used for student, *used in tuples(counts.group_by(Submission.student))}
    rows = []
    for original, student, submitted_ms in copies:
        lowest, highest = attempts.get(student, (0, 0))
        # Somebody who was invited later has sent nothing earlier.
        same_time = submitted_ms == original.submitted_ms
        work = NewWork(
            assignment.number,
            student,
            attempt=min(0, lowest) - 1 if original.is_held else max(0, highest) + 1,
            text=original.text,
            late=has_passed_ms(extensions.due_ms(assignment, student), submitted_ms),
            submitted_ms=submitted_ms,
            team_submission=original.number,
            sent_ms=original.sent_ms if same_time else 0,
            arrived_ms=original.arrived_ms if same_time else 0,
            received_ms=original.received_ms,
            disclosed_ms=original.disclosed_ms if same_time else 0,
            held_after=original.held_after,
        )
        rows.append((original.number, work))
    return add_copies(rows)


def attempt_from_held(held: Submission, team_submission: Submission | None) -> Submission:
    """Copies held work as the student's next attempt, dated at its time of sending."""
    work = NewWork(
        held.assignment_id,
        held.student_id,
        attempt=1 + attempt_count(held.assignment, held.student_id),
        text=held.text,
        late=due_dates(held.assignment, held.student_id).is_late(held.sent_ms),
        submitted_ms=held.sent_ms,
        team_submission=None if team_submission is None else team_submission.number,
        sent_ms=held.sent_ms,
        arrived_ms=held.submitted_ms,
        received_ms=held.received_ms,
        disclosed_ms=held.disclosed_ms,
        held_after=held.held_after,
    )
    (number,) = add_copies([(held.number, work)])
    QuizAnswer.update(submission=number).where(QuizAnswer.submission == held.number).execute()
    return Submission.get_by_id(number)


_same_work = CompiledSelect(
    Submission.select()
    .where((Submission.number == PARAMETER) | (Submission.team_submission == PARAMETER))
    .order_by(Submission.number)
)


def with_same_work(submission: Submission) -> list[Submission]:
    """The submissions of all who got this work, first that of the one who handed it in."""
    original = piece_of(submission)
    return list(_same_work.rows(original, original))


def members_of(submissions: Sequence[Submission]) -> Mapping[int, list[lms.TeamMember]]:
    """The members of each team submission, by its number. The one who handed it in comes first."""
    first = {row.number: piece_of(row) for row in submissions}
    originals = sorted(set(first.values()))
    teams: dict[int, list[lms.TeamMember]] = {number: [] for number in originals}
    for row in _team_submissions.rows(originals, originals):
        member = lms.TeamMember(
            username=row.student.username,
            display_name=shown_name(row.student),
            submission_id=ids.SUBMISSION.id(row.number),
        )
        teams[piece_of(row)].append(member)
    return {number: teams[original] for number, original in first.items() if len(teams[original]) > 1}


def _files_of_item(item: lms.Item, search: Search) -> ItemFiles:
    """The files of the submission and of its feedback."""
    feedback = [file for each in COLLECTIONS[lms.KIND_GRADE].find(search) for file in each.grade.files]
    return ItemFiles([*item.submission.files, *feedback])


@collection(
    lms.KIND_SUBMISSION,
    ids=ids.SUBMISSION,
    see_all=STAFF,
    see_own=STUDENT,
    action="see submissions",
    filters=[
        "assignment_id",
        "not_counting",
        "own_share",
        "pending",
        "people",
        "sections",
        "sent_earlier",
        "since",
        "student",
        "words",
    ],
    windows=True,
    files=_files_of_item,
)
def find_submissions(search: Search) -> list[lms.Item]:
    if search.window is None:
        rows, member_ids = search.rows(_found, Submission.number), None
    else:
        rows, member_ids = _window_rows(_found(search), search, search.window)
    items = _items(rows, search) if rows else []
    replacing = _replacing_attempts(rows)
    for item, row in zip(items, rows, strict=True):
        if row.number in replacing:
            item.submission.replaced_by = ids.SUBMISSION.id(replacing[row.number])
    if member_ids is not None:
        for item in items:
            team = [member for member in item.submission.team if member.submission_id in member_ids]
            del item.submission.team[:]
            item.submission.team.extend(team)
    return items


def _replacing_attempts(rows: Sequence[Submission]) -> dict[int, int]:
    """Maps the number of each attempt that cannot count to that of the student's newest one."""
    numbers = [
        row.number
        for row in rows
        if row.is_set_aside or (row.attempt > 0 and not row.assignment.best_attempt)
    ]
    found = _newest_of_same_student.tuples(numbers) if numbers else ()
    return {number: newest for number, newest in found if number != newest}


def _found(search: Search) -> ModelSelect[Submission]:
    query = _matching(search)
    if words := search.filter.words:
        is_found = among(Submission.student, usernames_fitting(words, _students(search)))
        if search.window is not None and search.window.one_per_team:  # with the rest of the team
            is_found = PIECE.in_(Submission.select(PIECE).where(is_found))
        query = query.where(is_found)
    return query


def submissions_with_keys(search: Search) -> list[lms.Item]:
    """For commands, which must not reach the rules for names: these differ between versions of Python."""
    return _items(list(search.page(_matching(search), Submission.number)), search)


def _window_rows(
    query: ModelSelect[Submission], search: Search, window: lms.Window
) -> tuple[list[Submission], set[str] | None]:
    """Returns the rows of the window and, with `one_per_team`, the ids of their matching teammates'
    submissions. Reads the numbers of all submissions, which takes little time, and then only these rows."""
    key = PIECE if window.one_per_team else Submission.number
    numbers = search.matching(query, Submission.number).select(key, Submission.number)
    if window.by_family_name:
        found = _by_family_name(numbers, search)
    else:
        found = tuples(numbers.order_by(Submission.number))
    same_work: dict[int, list[int]] = grouped(found)
    search.totals.append(len(same_work))
    is_reversed = window.newest_first and not window.by_family_name
    order = reversed(same_work.values()) if is_reversed else iter(same_work.values())
    shown = [sorted(same) for same in islice(order, window.skip, window.skip + search.limit)]
    rows = {row.number: row for row in _joined().where(Submission.number.in_([first for first, *_ in shown]))}
    member_ids = {ids.SUBMISSION.id(number) for same in shown for number in same}
    return [rows[first] for first, *_ in shown], member_ids if window.one_per_team else None


def _students(search: Search) -> ModelSelect[User]:
    if search.own:
        return User.select().where(User.username == search.principal.username)
    return User.select().where(User.username.in_(class_list(search.past_term)))


def _by_family_name(numbers: ModelSelect[Submission], search: Search) -> list[tuple[int, int]]:
    """The two columns of `numbers`, by assignment and student, and then the newest attempt first."""
    places = places_by_name(_students(search))
    rows = tuples(numbers.select_extend(Submission.assignment, Submission.student))
    rows.sort(key=lambda row: (row[2], places.get(row[3], len(places)), -row[1]))
    return [(piece, number) for piece, number, _assignment, _student in rows]


def of_students[Row: Model](query: ModelSelect[Row], search: Search) -> ModelSelect[Row]:
    """Filters rows that are joined with Submission: by student, by assignment, and by what the principal may
    see. Lists cover the class of one term; an id finds everybody's."""
    if search.own:
        query = query.where(Submission.student == search.principal.username)
    elif search.keys is None:
        # With IN, SQLite would list the whole class again for every page.
        query = query.where(
            fn.EXISTS(class_list(search.past_term).where(User.username == Submission.student))
        )
    if search.filter.student:
        query = query.where(Submission.student == search.filter.student)
    if search.filter.people:
        query = query.where(Submission.student.in_(list(search.filter.people)))
    query = search.of_assignment(query, Submission.assignment)
    return search.in_sections(query, Submission.student)


_held_scores = CompiledSelect(
    HeldScore.select(HeldScore.submission).where(HeldScore.submission.in_(LIST_PARAMETER))
)


def waiting_scores(numbers: Sequence[int]) -> set[int]:
    """Those of these submissions whose scores are held back, and that staff have not released."""
    held = [number for (number,) in _held_scores.tuples(list(numbers))]
    return set(held) - {number for (number,) in _graded_among(True).tuples(held)} if held else set()


def visible_essay_attempts(rows: Sequence[Submission], search: Search) -> Mapping[int, lms.EssayAttempt]:
    """Compared with those of its attempt, the automatic points of held work show the mark of a single answer.
    So its author sees them only once it is accepted, and not while marks wait for another section."""

    def is_hidden(row: Submission) -> bool:
        if row.is_held or not row.arrived_ms:
            return row.is_held
        assignment = Assignment.get_by_id(row.assignment_id)
        return Extensions([assignment.number]).has_later_section(assignment, row.student_id, search.now_ms)

    waiting = waiting_scores([row.number for row in rows]) if search.own else set()
    shown = (row for row in rows if not (search.own and (row.number in waiting or is_hidden(row))))
    essays = essay_attempts({row.number: row.assignment_id for row in shown})
    work = {row.number: (row.assignment_id, row.student_id) for row in rows if row.number in essays}
    hidden = hidden_among(set(work.values())) if search.own else set()
    return {number: each for number, each in essays.items() if work[number] not in hidden}


def _items(rows: Sequence[Submission], search: Search) -> list[lms.Item]:
    """Lateness depends on the current due date."""
    numbers = [row.number for row in rows]
    files = files_of(SubmissionFile.submission, numbers)
    answers = grouped(_answer_places.tuples(numbers))
    graded = {number for (number,) in _graded_among(search.own).tuples(numbers)}
    receipts = {receipt.submission_id: receipt for receipt in _receipts.rows(numbers)}
    extensions = Extensions({row.assignment_id for row in rows})
    same, teams = same_files(rows, search.own), members_of(rows)
    late_days = late_days_by_term({row.student_id for row in rows})
    essays = visible_essay_attempts(rows, search)
    waiting = waiting_scores(numbers) if search.own else set()
    graders = {} if search.own else holders(map(piece_of, rows), search.now_ms, search.principal.username)
    questions = {} if search.own else questions_as_shown(rows)
    overtime = overtime_seconds([row.number for row in rows if row.sent_ms])
    senders = {number: each.handed_in_by for number, each in receipts.items() if each.handed_in_by}
    staff_names = shown_names(senders.values()) if senders else {}
    items, shown_dates = [], extensions.seen_by(search.principal)
    for row in rows:
        number, dates = row.number, extensions.dates(row.assignment, row.student_id)
        item = submission_item(
            row, shown_name(row.student), files[number], receipts.get(number), essays.get(number)
        )
        _describe_lateness(item.submission, row, dates, late_days(row.assignment.past_term))
        if shown_dates.hides_extra_time and row.assignment.limit_minutes:
            _hide_extra_time(
                item.submission, shown_dates.due_ms(row.assignment, row.student_id), dates.due_ms
            )
        item.submission.graded, item.submission.score_waits = number in graded, number in waiting
        item.submission.text += questions.get(number, "")
        item.submission.overtime_seconds = overtime.get(number, 0)
        item.submission.handed_in_by_name = staff_names.get(senders.get(number, ""), "")
        for marked in answers.get(number, ()):
            item.submission.answer_places.extend(lms.NewSubmission.FromString(marked).answer_places)
        item.submission.same_files_as.extend(map(ids.SUBMISSION.id, same[number]))
        item.submission.team.extend(teams.get(number, ()))
        if grader := graders.get(piece_of(row)):
            item.submission.claimed_by = "" if number in graded else shown_name(grader)
            item.submission.own_claim = grader.username == search.principal.username
        items.append(item)
    return items


def _hide_extra_time(data: lms.Submission, shown_ms: int, real_ms: int) -> None:
    """Cuts the time between these two due dates out of the work's times. Work from after the close that is
    not late would show who has extra time."""
    for time in (data.submitted_at, data.sent_at, data.arrived_at):
        if (ms := time.ToMilliseconds()) > last_ms(shown_ms):
            time.FromMilliseconds(max(last_ms(shown_ms), ms - (real_ms - shown_ms)))


def _matching(search: Search) -> ModelSelect[Submission]:
    """Applies the filters. `pending` finds attempts that can count and have no grade (for students, no
    released one), unless the assignment is withdrawn. Recorded submissions are found only by their id."""
    query = of_students(_joined(), search)
    if search.own:
        query = query.where(~is_unreturned_paper())
    if search.filter.sent_earlier:
        claims = _among(_open_claims(), search.matching(query, Submission.number), search)
        query = query.where(Submission.number.in_(_sent_earlier(claims)))
    elif search.filter.not_counting:
        is_turned_down = Submission.is_declined & (without_index(Submission.attempt) < 0)
        query = query.where((Submission.set_aside_attempt > 0) | is_turned_down)
    elif search.keys is None:
        query = query.where(Submission.attempt > 0)
    query = search.since(query, Submission.submitted_ms)
    if search.filter.pending:
        query = query.where(awaits_grade(True)) if search.own else _among(_ungraded(), query, search)
    if search.filter.own_share and not search.own:
        shares = Shares(existing_assignment(search.filter.assignment_id))
        query = query.where(PIECE.in_(shares.pieces_for(search.principal.username)))
    return query


def is_unreturned_paper() -> Expression:
    """A condition on Submission. Students get a scanned paper only with the release of its grade."""
    released = _graded(released_only=True).where(GradeVersion.submission == Submission.number)
    is_scanned = (without_index(Submission.submitted_ms) == 0) & (Submission.received_ms > 0)
    condition: Expression = is_scanned & ~fn.EXISTS(released)
    return condition


def _among(
    found: CachedSelect[Submission], query: ModelSelect[Submission], search: Search
) -> ModelSelect[Submission]:
    """Limits the query to the submissions that `found` has."""
    assignments = search.of_assignment(Assignment.select(Assignment.number), Assignment.number)
    if search.keys is None:
        assignments = assignments.where(Assignment.past_term == search.past_term)
    return query.where(among(Submission.number, (number for _, number in found.of(values(assignments)))))


def _numbers_where(condition: Expression) -> CachedSelect[Submission]:
    numbers = Submission.select(Submission.assignment, Submission.number).join(Assignment)
    return CachedSelect(numbers.where(Submission.assignment.in_(LIST_PARAMETER), condition))


@cache
def _ungraded() -> CachedSelect[Submission]:
    return _numbers_where(awaits_grade())


@cache
def _open_claims() -> CachedSelect[Submission]:
    """The work with a time of sending about which staff have not decided."""
    open_claim = (Submission.sent_ms > 0) & (Submission.arrived_ms == 0) & Assignment.withdrawn_ms.is_null()
    open_claim &= Submission.set_aside_attempt == 0
    may_matter = (Submission.submitted_ms > Assignment.due_ms) | (without_index(Submission.attempt) < 0)
    return _numbers_where(open_claim & may_matter & ~Submission.is_declined)


def _sent_earlier(claims: ModelSelect[Submission]) -> list[int]:
    """The numbers of the submissions whose time of sending is worth accepting, unless they are replaced."""
    rows = list(claims)
    extensions = Extensions({row.assignment_id for row in rows})
    late_days = late_days_by_term({row.student_id for row in rows})
    numbers = []
    for row in rows:
        dates, days = extensions.dates(row.assignment, row.student_id), late_days(row.assignment.past_term)
        if if_accepted(row, dates, days) is not None and later_attempt(row) is None:
            numbers.append(row.number)
    return numbers


def later_attempt(row: Submission, version: int = HELD_BEST_VERSION) -> Submission | None:
    """The student's newest attempt, if it replaces this work."""
    newest = newest_submission(row.assignment, row.student_id)
    if newest is None or newest == row:
        return None
    if row.assignment.best_attempt and (not row.is_held or version >= HELD_BEST_VERSION):
        return None
    return None if row.is_held and not _was_sent_after(newest, row) else newest


def _was_sent_after(attempt: Submission, held: Submission) -> bool:
    return (attempt.sent_ms or attempt.submitted_ms) > held.sent_ms


def students_with_held_work(numbers: Sequence[int]) -> tuple[str, ...]:
    """The students of these submissions for one assignment who have held work that can still be accepted."""
    named = among(Submission.number, numbers)
    of_assignment = Submission.assignment.in_(Submission.select(Submission.assignment).where(named))
    held = list(
        Submission.select().where(
            of_assignment,
            Submission.student.in_(Submission.select(Submission.student).where(named)),
            Submission.awaits_acceptance(),
        )
    )
    if held and not held[0].assignment.best_attempt:
        of_them = among(Submission.student, {row.student_id for row in held})
        attempts = Submission.select().where(of_assignment, of_them, Submission.attempt > 0)
        newest = {row.student_id: row for row in attempts.order_by(Submission.attempt)}
        held = [row for row in held if not _was_sent_after(newest.get(row.student_id, row), row)]
    return tuple(sorted({row.student_id for row in held}))


def _joined() -> ModelSelect[Submission]:
    return Submission.select(Submission, User, Assignment).join(User).switch(Submission).join(Assignment)


def awaits_grade(released_only: bool = False) -> Expression:
    """A condition on Submission joined with Assignment."""
    is_later = (_later.assignment == Submission.assignment) & (_later.student == Submission.student)
    is_later &= (without_index(_later.number) > Submission.number) & (without_index(_later.attempt) >= 0)
    graded = _graded(released_only).where(GradeVersion.submission == Submission.number)
    counts = Assignment.best_attempt | ~fn.EXISTS(_later.select(_later.number).where(is_later))
    condition: Expression = ~fn.EXISTS(graded) & counts & (without_index(Submission.attempt) >= 0)
    return condition & Assignment.withdrawn_ms.is_null()


def _graded(released_only: bool) -> ModelSelect[GradeVersion]:
    """Selects the numbers of graded submissions."""
    query = GradeVersion.select(GradeVersion.submission).distinct()
    return query.where(GradeVersion.released_ms.is_null(False)) if released_only else query


@cache
def _graded_among(released_only: bool) -> CompiledSelect[GradeVersion]:
    return CompiledSelect(_graded(released_only).where(GradeVersion.submission.in_(LIST_PARAMETER)))


def same_files(submissions: Sequence[Submission], own: bool) -> Mapping[int, list[int]]:
    """Other submissions with one of the same files: earlier ones of the same student and, unless `own`, all
    of other students, with one for each team. At most SAME_FILES_MAX for each submission."""
    digests = _digests(submissions)
    rows = _with_file.tuples(sorted({digest for held in digests.values() for digest in held}))
    submitted = grouped((row[0], row[1:]) for row in rows)
    duplicates = {}
    for submission in submissions:
        others = {
            number if own else original
            for digest in digests[submission.number]
            for number, original, student in submitted[digest]
            if (number < submission.number if student == submission.student_id else not own)
        }
        others.discard(piece_of(submission))
        duplicates[submission.number] = sorted(others)[:SAME_FILES_MAX]
    return duplicates


def _digests(submissions: Sequence[Submission]) -> dict[int, set[str]]:
    """Digests of the submitted files, without those that the assignment gave out."""
    assignments = {submission.number: submission.assignment_id for submission in submissions}
    handed_out = set(_assignment_files.tuples(sorted(set(assignments.values()))))
    digests: dict[int, set[str]] = {number: set() for number in assignments}
    for number, digest in _submitted_files.tuples(list(assignments)):
        if (assignments[number], digest) not in handed_out:
            digests[number].add(digest)
    return digests


def submission_item(
    row: Submission,
    student_name: str,
    files: Iterable[lms.File],
    receipt: SubmissionReceipt | None,
    essays: lms.EssayAttempt | None = None,
) -> lms.Item:
    data = lms.Submission(
        assignment_id=ids.ASSIGNMENT.id(row.assignment_id),
        student=row.student_id,
        student_name=student_name,
        text=row.text,
        files=files,
        attempt=row.ordinal,
        submitted_at=None if row.is_recorded else timestamp(row.submitted_ms or row.received_ms),
        scanned=row.is_scanned,
        recorded=row.is_recorded,
        sent_at=timestamp(row.sent_ms) if row.sent_ms else None,
        sent_accepted=bool(row.arrived_ms),
        sent_declined=row.is_declined,
        held=row.is_held,
        held_unfinished=row.is_held
        and row.received_ms < row.submitted_ms
        and bool(quizzes_of([row.assignment_id])),
        held_after=lms.HeldAfter.ValueType(row.held_after) or None,
        set_aside=row.is_set_aside,
        essay_attempt=essays,
        disclosed_at=timestamp(row.disclosed_ms) if row.disclosed_ms else None,
    )
    if receipt is not None:
        data.sha256 = receipt.sha256
        data.index = receipt.log_index
        data.term = receipt.term
    return lms.Item(id=ids.SUBMISSION.id(row.number), submission=data)
