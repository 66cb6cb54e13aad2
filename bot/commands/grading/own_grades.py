"""What a student's Grades shows in every channel: the total, the graded work, and what is still to come."""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace

from bot import arguments
from bot.chat import Chat
from bot.client import Assignment, Grade, Minimum, MinimumState, Progress
from bot.commands.assignments.assignment_lines import OwnWork, assignment_row, own_work
from bot.commands.gradebook.course_total import percent_of, standing, total_if_missed
from bot.commands.routing import menu_button
from bot.core import phrases
from bot.core.blocks import Badge, Listing, Row, Tone
from bot.core.i18n import _, percentage
from bot.core.messages import Button, Reply
from bot.core.richtext import Content, lines, plain, quote
from bot.replies import PAGE_ITEMS, ListPage, button, nothing_matches, paginate, searched
from bot.replies.figures import Figure
from bot.replies.grade_lines import grade_points, grade_score, letter_text, total_percent, whole_feedback
from bot.replies.minimum_lines import (
    is_limited_for_now,
    needs_attention,
    only_assignment,
    warning_row,
    what_it_takes,
)
from bot.replies.rule_lines import set_by_hand, work_label
from documents.language.name_search import fit

FEEDBACK_SHOWN = 300
"""How many characters of feedback a list shows."""
FEEDBACK_START = 90
"""Two lines on a phone, so that Grades has several grades on its first screen."""
COMING_IN_CHAT = 5


@dataclass(frozen=True, slots=True)
class OwnGrades:
    grades: Sequence[Grade]
    """Those that count, the latest first."""
    progress: Progress
    """Empty for a student who is not in the class."""
    total: Figure | None
    """A page draws it instead of the headline. None if no grade counts yet."""
    warnings: Sequence[Row]
    """The minimums that are at risk or missed."""
    missing: Sequence[Row]
    coming: Sequence[Row]
    minimums: Sequence[Row]
    """Those that give no cause for concern, and belong to no single row of `coming`."""

    @property
    def headline(self) -> str:
        if self.total is None and not self.grades:
            return _("You have no grades yet.")
        return standing(self.progress) if self.progress.student else _("My grades")

    @property
    def notes(self) -> list[Content]:
        """What the student must know to read the total correctly."""
        total = self.progress.total
        notes: list[Content] = [*set_by_hand(total.final_grade if total else None)]
        if if_missed := total_if_missed(self.progress):
            # This must also be true of work that was handed in elsewhere and has a draft grade.
            notes.append(
                _(
                    "If the work that is not handed in here gets 0 points, you will have {total}.",
                    total=if_missed,
                )
            )
        return [*notes, *([Listing(self.warnings)] if self.warnings else [])]

    @property
    def calculation(self) -> list[Button]:
        is_calculated = self.progress.student and (self.grades or self.progress.minimums)
        return [button(_("How is this calculated?"), "progress", "about=total")] if is_calculated else []

    def graded(self, chat: Chat, grades: Iterable[Grade]) -> Listing:
        ungrouped = self.progress.total.ungrouped if self.progress.total else ()
        rows = []
        for grade in grades:
            row = grade_row(chat, grade, FEEDBACK_START)
            if grade.assignment_id in ungrouped:
                row = replace(row, details=[*row.details, _("does not count")])
            rows.append(row)
        return Listing(rows, _("Graded"))

    def without_grade(self, coming: Sequence[Row]) -> list[Listing]:
        listings = (
            Listing(self.missing, _("Past due, no grade yet")),
            Listing([*coming, *self.minimums], _("Still to come")),
        )
        return [each for each in listings if each.rows]


async def own_grades(chat: Chat) -> OwnGrades:
    work = await own_work(chat)
    progress = await chat.lms.progress_with_parts("") or Progress()
    assignments = sorted(await chat.lms.get_all(Assignment, without_counts=True), key=lambda each: each.due)
    missing_ids = {part.assignment_id for part in progress.missing}
    missing = [assignment_row(chat, each, work) for each in assignments if each.id in missing_ids]
    coming = {
        each.id: assignment_row(chat, each, work)
        for each in assignments
        if each.id not in missing_ids and _is_to_come(each, work)
    }
    is_set_by_hand = bool(progress.total and progress.total.final_grade)
    is_final = is_set_by_hand or any(each.past_term for each in assignments)
    warnings, minimums = [], []
    for minimum in () if is_set_by_hand else progress.minimums:
        if needs_attention(minimum, progress):
            warnings.append(warning_row(minimum))
        elif not is_final and _still_matters(minimum, work):
            sentence = plain(what_it_takes(minimum))
            if row := coming.get(id_ := only_assignment(minimum)):
                coming[id_] = replace(row, body=lines(row.body, sentence) if row.body else sentence)
            else:
                minimums.append(Row(work_label(minimum.rule.work), body=sentence))
    return OwnGrades(
        sorted(work.grades.values(), key=lambda grade: grade.graded_at, reverse=True),
        progress,
        _total(progress, _("Course total") if is_final else _("Total so far")),
        warnings,
        missing,
        [*coming.values()],
        minimums,
    )


def _is_to_come(assignment: Assignment, work: OwnWork) -> bool:
    if assignment.id in work.grades or assignment.withdrawn or assignment.past_term:
        return False
    if assignment.submissions or work.waits(assignment):
        return True
    if assignment.joined_later or assignment.resit_needed is False:
        return False
    return bool(assignment.is_open or assignment.opens_later or assignment.rules.on_paper)


def _still_matters(minimum: Minimum, work: OwnWork) -> bool:
    """A minimum that is met is news only as an admission, and only until the exam is graded."""
    if minimum.state is not MinimumState.MET:
        return True
    exams = minimum.rule.admits_to
    return bool(exams and (exams.group_names or set(exams.assignment_ids) - work.grades.keys()))


def _total(progress: Progress, label: str) -> Figure | None:
    if (total := progress.total) is None:
        if not progress.maximum:
            return None
        points = _(
            "{points} of {points_max} points",
            points=phrases.format_points(progress.score_hundredths),
            points_max=phrases.format_points(progress.maximum),
        )
        return Figure(label, percent_of(progress.score_hundredths, progress.maximum), [points])
    if total.percent_hundredths is None:
        return Figure(label, letter_text(total)) if total.letter else None
    details = [_("grade {letter}", letter=letter_text(total))] if total.letter else []
    if not total.letter and total.failed:
        details.append(_("not passed"))
    if is_limited_for_now(total, progress.minimums):
        details.append(_("limited until you reach the minimum"))
    return Figure(label, total_percent(total), details)


async def grades_reply(chat: Chat, page: int | None, words: str | None) -> Reply:
    """Only the first page says what is still to come. Those rows have no buttons, so that the grades' buttons
    are not lost among them."""
    own = await own_grades(chat)
    shown = page_of_grades(own.grades, page, words)
    later: list[Content] = []
    if not words and not (shown.place and page not in {None, 1}):
        for listing in own.without_grade(own.coming[:COMING_IN_CHAT]):
            later.append(replace(listing, rows=[replace(row, button=None) for row in listing.rows]))
        later += phrases.and_more(len(own.coming) - COMING_IN_CHAT)
    return shown.card(
        own.headline,
        *own.notes,
        *shown.option_search(_("Search by title"), words),
        *([nothing_matches(words)] if words and not shown.total else []),
        *([own.graded(chat, shown.items)] if shown.total else []),
        *later,
        buttons=[*own.calculation, menu_button("progress" if own.grades else "submissions")],
    ).at("grades", words=words)


def with_title(grades: Iterable[Grade], words: str | None) -> list[Grade]:
    return [each for each in grades if not words or fit(words, each.assignment_title)]


def page_of_grades(grades: Iterable[Grade], page: int | None, words: str | None) -> ListPage[Grade]:
    """A list with pages begins with the newest assignment, so that a new grade is not on the last one."""
    found = with_title(grades, words)
    found.sort(key=lambda grade: arguments.number_of(grade.assignment_id), reverse=len(found) > PAGE_ITEMS)
    return paginate(found, page, "grades", *searched(words))


def grade_row(chat: Chat, grade: Grade, feedback_characters: int = FEEDBACK_SHOWN) -> Row:
    details = [_("withdrawn: does not count")] if grade.withdrawn else []
    badge = Badge(grade_points(grade))
    if not (grade.excused or grade.ended):
        badge = Badge(grade_score(grade), Tone.NEUTRAL if grade.withdrawn else Tone.SCORE)
    if grade.deducted_hundredths:
        details.append(
            _(
                "late ({percent}): {points} − {deducted}",
                percent=percentage(grade.late_percent),
                points=phrases.format_points(grade.earned),
                deducted=phrases.format_points(grade.deducted_hundredths),
            )
        )
    words = whole_feedback(grade)
    feedback = quote(phrases.excerpt(words, feedback_characters)) if words else None
    return Row(
        grade.assignment_label,
        details,
        chat.calendar.day(grade.graded_at),
        badge,
        feedback,
        open_grade_button(grade),
    )


def open_grade_button(grade: Grade) -> Button:
    return button(grade.assignment_label, "grades", grade.assignment_id)
