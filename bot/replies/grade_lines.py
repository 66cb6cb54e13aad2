"""A grade as lines and buttons for cards and lists."""

from collections.abc import Callable, Sequence

from bot.arguments import EXCUSED
from bot.arguments.letter_scales import exact_percent
from bot.arguments.pass_or_fail import result_word, score_or_result
from bot.arguments.titles import submission_label
from bot.client import (
    CourseTotal,
    Grade,
    Mark,
    RubricLine,
    RubricScore,
    StudentRow,
    Submission,
    WhyNoTotal,
)
from bot.core import phrases
from bot.core.blocks import Badge, Listing, Row, Table, Tone, facts
from bot.core.dates import Calendar
from bot.core.i18n import N_, _, ngettext, percentage
from bot.core.messages import Button
from bot.core.richtext import Content, join, quote
from bot.replies import button
from bot.replies.mark_lines import amounts, comment_line, place_texts, price, signed

MARK_BUTTONS_MAX = 80
"""A message in Telegram has at most 100 buttons."""
FEEDBACK_LABEL = N_("Feedback:")
OUTDONE = N_("This attempt does not count, because your best one does.")


def grade_points(grade: Grade) -> str:
    """ "18 / 20", with the late penalty if there is one, or "excused"."""
    if grade.excused:
        return str(EXCUSED)
    if grade.ended:
        return _("0 points for missing work, which no longer count")
    return points_after_lateness(
        grade.earned, grade.maximum, grade.late_percent, grade.deducted_hundredths, grade.pass_percent
    )


def grade_score(grade: Grade) -> str:
    """ "16 / 20" or "passed", after the late penalty."""
    return score_or_result(grade.score_hundredths, grade.maximum, grade.pass_percent)


def grade_badge(grade: Grade) -> Badge:
    return Badge(grade_points(grade), Tone.NEUTRAL if grade.excused or grade.ended else Tone.SCORE)


def out_of(score: int, maximum: int) -> str:
    """ "18 / 20", from hundredths of a point."""
    return f"{phrases.format_points(score)} / {phrases.format_points(maximum)}"


def is_from_tests(grade: Grade) -> bool:
    """No person has given any of its points. Its `grader` has only set the tests."""
    return grade.by_tests and not grade.rubric


def points_after_lateness(
    earned: int, maximum: int, late_percent: int, deducted_hundredths: int, pass_percent: int
) -> str:
    """`earned` and `maximum` are in hundredths of a point."""
    points, points_max = phrases.format_points(earned), phrases.format_points(maximum)
    if not deducted_hundredths:
        return score_or_result(earned, maximum, pass_percent)
    score_hundredths = earned - deducted_hundredths
    text = _(
        "{points} / {points_max}, late ({percent}) −{deducted} = {score}",
        points=points,
        points_max=points_max,
        percent=percentage(late_percent),
        deducted=phrases.format_points(deducted_hundredths),
        score=phrases.format_points(score_hundredths),
    )
    return f"{result_word(score_hundredths, maximum, pass_percent)}: {text}" if pass_percent else text


def grading_buttons(label: str, submission_id: str, grade: Grade | None) -> list[Button]:
    """Feedback typed in /gradenext becomes a comment for the whole class, so one grade is typed in /grade.
    Each sender gets one of the buttons."""
    desk = button(label, "gradenext", f"submission={submission_id}")
    if grade and grade.marks:
        return [desk]
    return [desk.in_page, button(label, "grade", submission_id).outside_page]


def grade_details(
    grade: Grade,
    rubric: Sequence[RubricLine] = (),
    *,
    with_files: bool = True,
    mark_button: Callable[[Grade, Mark], Button] | None = None,
) -> list[Content]:
    """Returns scores, comments, feedback and file names. `rubric` adds the maximum of each criterion."""
    details: list[Content] = [*rubric_table(grade.rubric, rubric), *essay_points(grade)]
    if grade.marks:
        rows = [
            Row(
                _("Comment {number}", number=number),
                [*mark.parts, *place_texts(mark)],
                badge=Badge(points) if (points := price(mark.comment)) else None,
                body=quote(mark.comment.text),
                button=mark_button(grade, mark) if mark_button and number <= MARK_BUTTONS_MAX else None,
            )
            for number, mark in enumerate(grade.marks, start=1)
        ]
        details.append(Listing(rows))
    if others := _beside_scores(grade):
        details.append(facts(*others))
    if grade.written_feedback:
        details.append(join((f"{FEEDBACK_LABEL} ", quote(grade.written_feedback))))
    files = grade.files if with_files else ()
    return [*details, *(phrases.file_line(file.name, file.size) for file in files)]


def _beyond_scores(grade: Grade) -> int:
    """Returns the points that neither the table of scores nor a comment on the whole explains."""
    is_only_rounded = grade.rounding != 0 and grade.adjustment == grade.rounding
    if not grade.rubric or is_only_rounded:
        return 0
    of_whole = [amount for mark in grade.marks for part, amount in amounts(mark.comment) if not part]
    return (
        grade.earned
        - grade.rating_adjustment
        - max(0, sum(score.earned for score in grade.rubric) + sum(of_whole))
    )


def _adjustment_label(amount: int) -> str:
    return _("Other deductions") if amount < 0 else _("Added by the grader")


def other_points(grade: Grade, *, has_table: bool = False) -> list[tuple[str, str]]:
    """With the points of the marks, these lead from the maximum to the points before the late penalty."""
    unexplained = grade.adjustment - grade.rounding - grade.rating_adjustment if grade.marks else 0
    adjustment = _beyond_scores(grade) if grade.rubric else unexplained
    in_scores = unexplained - adjustment
    others = (
        (_("Graded automatically"), -grade.missed),
        (_("Deductions stop at 0 points"), grade.waived),
        (_("Rounding"), grade.rounding),
        (_("Given back in the criteria"), max(0, in_scores)),
        (_("Other deductions in the criteria"), 0 if has_table else min(0, in_scores)),
        (_adjustment_label(adjustment), adjustment),
    )
    return [*((label, signed(amount)) for label, amount in others if amount), *_from_ratings(grade)]


def _from_ratings(grade: Grade) -> list[tuple[str, str]]:
    return [(_("Ratings of teammates"), signed(grade.rating_adjustment))] if grade.rating_adjustment else []


def _beside_scores(grade: Grade) -> list[tuple[str, str]]:
    """The table of scores has the points that were typed for a criterion, so they are not listed again."""
    if rest := _beyond_scores(grade):
        return [(_adjustment_label(rest), signed(rest)), *_from_ratings(grade)]
    return _beside_comments(grade, has_table=True)


def _beside_comments(grade: Grade, *, has_table: bool = False) -> list[tuple[str, str]]:
    """Comments without points begin no sum. The grader has then typed the points, and adjusted nothing."""
    has_sum = grade.missed or any(amounts(mark.comment) for mark in grade.marks)
    return other_points(grade, has_table=has_table) if has_sum else _from_ratings(grade)


def whole_feedback(grade: Grade) -> str:
    """Returns Grade.feedback in the reader's language, for lists and notifications."""
    others = (f"{label} ({amount})" for label, amount in _beside_comments(grade))
    marks = (comment_line(mark.comment) for mark in grade.marks)
    return "\n".join(filter(None, [*marks, *others, grade.written_feedback]))


def essay_points(grade: Grade) -> list[str]:
    """How the points of a quiz are divided, if it has essays."""
    parts = grade.essay_attempt
    if parts is None or grade.excused or grade.earned < parts.automatic:
        return []
    return [
        _(
            "Essays: {essays} / {essays_max}; other questions: {automatic} / {automatic_max}",
            essays=phrases.format_points(grade.earned - parts.automatic),
            essays_max=phrases.format_points(parts.essays_max),
            automatic=phrases.format_points(parts.automatic),
            automatic_max=phrases.format_points(parts.automatic_max),
        )
    ]


def regrade_rule(days: int) -> str:
    if not days:
        return _("Regrades can be requested until the term ends.")
    return ngettext(
        "Regrades can be requested for {count} day after each release of a grade.",
        "Regrades can be requested for {count} days after each release of a grade.",
        days,
    )


def regrade_deadline(grade: Grade, calendar: Calendar) -> list[str]:
    if grade.regrade_until is None or grade.excused or grade.outdone:
        return []
    when = calendar.absolute(grade.regrade_until)
    if grade.regrade_closed:
        return [_("Regrade requests closed on {when}.", when=when)]
    return [_("You can request a regrade until {when}.", when=when)]


def excuse_warning(excuse: Grade) -> str:
    return _(
        "{student} was excused from {assignment}. Points replace the excuse.",
        student=excuse.student_name,
        assignment=excuse.assignment_label,
    )


def version_word(grade: Grade) -> str:
    """The version as typed: `v2`."""
    return f"v{grade.version}"


def release_one_button(grade: Grade, students: str) -> Button:
    """The button carries the version, so that it never releases a later grade."""
    label = phrases.shorten(_("Release to {student}", student=students))
    return button(label, "release", grade.id, f"version={version_word(grade)}")


def hide_button(item_id: str) -> Button:
    """For an assignment, or for one submission."""
    return button(_("Hide the grade") if item_id.startswith("S") else _("Hide grades"), "hidegrades", item_id)


def rubric_table(scores: Sequence[RubricScore], rubric: Sequence[RubricLine]) -> list[Table]:
    """`rubric` adds the maximum of each criterion that it has."""
    most = {line.criterion: f" / {line.points}" for line in rubric}
    rows = [
        (each.criterion, phrases.format_points(each.earned) + most.get(each.criterion, "")) for each in scores
    ]
    return [Table((_("Criterion"), _("Points")), rows)] if rows else []


def total_percent(total: CourseTotal) -> str:
    """ "83.5%", or a dash."""
    if total.percent_hundredths is None:
        return "–"
    return exact_percent(total.percent_hundredths)


def letter_text(total: CourseTotal | StudentRow) -> str:
    """ "B", or "5.4, not passed"."""
    return f"{total.letter}, {_('not passed')}" if total.failed else total.letter


def total_and_letter(total: CourseTotal) -> str:
    """ "83.5% (B)"."""
    return f"{total_percent(total)} ({letter_text(total)})" if total.letter else total_percent(total)


def open_work_button(submission: Submission, *, for_staff: bool) -> Button:
    label = _("Open {item}", item=submission_label(submission, for_staff=for_staff))
    return button(label, "submissions", submission.id)


def why_no_total(total: CourseTotal) -> str:
    """The reason for a missing total of a student who has grades; otherwise it is empty."""
    match total.why_missing:
        case WhyNoTotal.UNGROUPED:
            return _("the graded work does not count")
        case WhyNoTotal.NEEDS_GROUP:
            return _("graded work still needs a group")
        case WhyNoTotal.NO_WEIGHT:
            return _("the graded work is extra credit or has no weight")
        case WhyNoTotal.EXCUSED:
            return _("excused from all graded work")
    return ""


def total_or_reason(total: CourseTotal) -> str:
    """ "83.5% (B)", or "no total: the graded work does not count"."""
    why = "" if total.letter else why_no_total(total)
    return _("no total: {reason}", reason=why) if why else total_and_letter(total)
