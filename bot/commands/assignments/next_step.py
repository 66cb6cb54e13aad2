"""What staff do next with an assignment. A step that the user may not take is skipped."""

from typing import NamedTuple

from bot.chat import Chat
from bot.client import Assignment, Statistics
from bot.commands.assignments import sent_earlier
from bot.commands.assignments.assignments import column_button
from bot.commands.assignments.rating_links import unused_ratings
from bot.commands.assignments.staff_tasks import no_grade, regrade_tasks, to_release, zeros_to_release
from bot.commands.assignments.student_view import preview_button
from bot.core.declarations.roles import MAY_EXTEND, MAY_PUBLISH, MAY_RELEASE
from bot.core.i18n import _, ngettext
from bot.core.messages import Button
from bot.replies import button
from bot.replies.publication import may_publish, publish_button


class Step(NamedTuple):
    reason: str
    """Empty if the button or the state of the assignment says it."""
    button: Button
    is_regrading: bool = False


async def next_step(chat: Chat, assignment: Assignment, stats: Statistics) -> Step | None:
    if assignment.withdrawn or assignment.past_term:
        return None
    if week := assignment.rules.awaited_week_id:
        opening = Step("", button(_("Open the week"), "week", week))
        return opening if chat.roles & MAY_PUBLISH else None
    if not assignment.is_published:
        publishing = Step("", publish_button(assignment.id))
        return publishing if may_publish(chat, assignment.id) else None
    if assignment.opens_later:
        return Step("", preview_button("assignments", assignment.id))
    if not stats.students:
        return Step(_("No students yet"), button(_("Students"), "students"))
    collecting = _collecting_papers if assignment.rules.on_paper else _collecting_work
    return (
        await collecting(chat, assignment, stats)
        or (Step("", grade_button(assignment, stats)) if stats.ungraded_pieces else None)
        or await _requests(chat, assignment)
        or await _rating(chat, assignment)
        or await _finishing(chat, assignment, stats)
    )


def _has_begun_grading(assignment: Assignment, stats: Statistics) -> bool:
    return bool(stats.pieces or assignment.partly_graded)


def _without_grade(stats: Statistics) -> int:
    return stats.students - stats.graded - stats.excused


async def _collecting_papers(chat: Chat, assignment: Assignment, stats: Statistics) -> Step | None:
    if stats.released or stats.submitted == stats.students or not _without_grade(stats):
        return None
    if unnamed := sum(not paper.student for paper in await chat.lms.papers(assignment.id)):
        reason = ngettext("{count} paper has no student", "{count} papers have no student", unnamed)
        return Step(reason, button(_("Scans"), "scans", assignment.id))
    if stats.submitted:
        return None
    if stats.graded:
        if (await zeros_to_release(chat)).get(assignment.id) == _without_grade(stats):
            return None
        return Step(no_grade(_without_grade(stats)), column_button(assignment))
    return Step(_("No scans or grades yet"), button(_("Upload scans"), "scans", assignment.id))


async def _collecting_work(chat: Chat, assignment: Assignment, stats: Statistics) -> Step | None:
    """Until the due date, staff wait for the class, unless there is work to grade."""
    is_complete = stats.submitted + stats.excused >= stats.students or not _without_grade(stats)
    if assignment.past_due or is_complete:
        return None
    if stats.ungraded_pieces and (_has_begun_grading(assignment, stats) or not assignment.limit_minutes):
        return None
    is_graded_by_hand = not (assignment.autograded or assignment.questions)
    if is_graded_by_hand and stats.released < stats.graded:
        return None
    if assignment.limit_minutes and chat.roles & MAY_EXTEND:
        return Step("", button(_("Who is writing"), "quiz", assignment.id, "step=writers"))
    if assignment.questions and stats.submitted:
        return Step("", button(_("Results"), "quiz", assignment.id))
    return Step("", button(_("Who has not handed in"), "outstanding", assignment.id))


def grade_button(assignment: Assignment, stats: Statistics) -> Button:
    label = ngettext("Grade {count} submission", "Grade {count} submissions", stats.ungraded_pieces)
    return button(label, "gradenext", assignment.id)


async def closing_buttons(chat: Chat, assignment: Assignment) -> list[Button]:
    """Staff can release grades and deal with missing work before that is the next step."""
    if assignment.withdrawn or assignment.past_term or not chat.roles & MAY_RELEASE:
        return []
    can_release = not assignment.scores_held and await to_release(chat, [assignment])
    return [
        *([_release_button(assignment)] if can_release else []),
        *([_missing_button(assignment)] if assignment.past_due else []),
    ]


def _release_button(assignment: Assignment) -> Button:
    return button(_("Release grades"), "release", assignment.id)


def _missing_button(assignment: Assignment) -> Button:
    return button(_("Missing work"), "missing", assignment.id)


async def _requests(chat: Chat, assignment: Assignment) -> Step | None:
    if chat.roles & MAY_EXTEND and (held := (await sent_earlier.read_waiting(chat, assignment.id)).total):
        return Step(sent_earlier.headline(held), sent_earlier.list_button())
    if regrades := await regrade_tasks(chat, assignment.id):
        return Step(regrades[0].line, regrades[0].button, is_regrading=True)
    return None


async def _rating(chat: Chat, assignment: Assignment) -> Step | None:
    """Released grades count too, because ratings can arrive or change until a factor is released."""
    if await unused_ratings(chat, assignment):
        reason = _("The grades do not include the ratings")
        return Step(reason, button(_("Ratings of teammates"), "ratings", assignment.id))
    return None


async def _finishing(chat: Chat, assignment: Assignment, stats: Statistics) -> Step:
    results = button(_("Gradebook"), "gradebook")
    if assignment.questions:
        results = button(_("Results"), "quiz", assignment.id)
    if assignment.scores_held:
        return Step(_("Students get their scores when the quiz has closed for everybody."), results)
    if await to_release(chat, [assignment]):
        if not chat.roles & MAY_RELEASE:
            return Step(_("An instructor has to release the grades"), results)
        return Step("", _release_button(assignment))
    if not _without_grade(stats):
        return Step(_("All grades are released"), results)
    onward = column_button(assignment) if assignment.rules.on_paper else results
    return Step(no_grade(_without_grade(stats)), onward)
