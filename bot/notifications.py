"""The texts of notifications: a headline, an excerpt, and a button for the next step."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import TypeVar

from bot.client import (
    Announcement,
    Assignment,
    CorrectedTotals,
    Event,
    EventKind,
    Extension,
    Grade,
    GradeWeights,
    Material,
    Query,
    Regrade,
    Submission,
    Team,
    Term,
    TextEdit,
    User,
)
from bot.commands.submissions import sent_earlier
from bot.commands.questions.answers import answer_text
from bot.commands.questions.ask import ASKS_ON, answer_buttons, handover_button, instructors_offer
from bot.commands.assignments.differences import describe_change
from bot.core.dates import Calendar
from bot.commands.common.replies import button, menu_button
from bot.commands.gradebook.course_total import exact_percent, group_lines, not_counted
from bot.commands.submissions.submissions import student_names_of
from bot.commands.teams.teams import member_names, own_members, team_buttons
from bot.core.i18n import _, ngettext
from bot.core.messages import AMBIGUOUS, NOTIFICATION_MARK, Button, Reply
from bot.core.phrases import and_more, excerpt, format_points, item_label, open_item
from bot.core.richtext import Span, Text, bold, join, lines, plain, quote

T = TypeVar("T")

EXCERPT_CHARACTERS_MAX = 300
DIGEST_BUTTONS_MAX = 10
ASSIGNMENTS_MAX = 10
DIGEST_INTERVAL = timedelta(days=1)

_TOPICS = {
    EventKind.MATERIAL_PUBLISHED: "materials",
    EventKind.MATERIAL_WITHDRAWN: "materials",
    EventKind.MATERIAL_UPDATED: "materials",
    EventKind.ASSIGNMENT_PUBLISHED: "assignments",
    EventKind.ASSIGNMENT_OPENED: "assignments",
    EventKind.ASSIGNMENT_CHANGED: "assignments",
    EventKind.ASSIGNMENT_WITHDRAWN: "assignments",
    EventKind.EXTENSION_GRANTED: "assignments",
    EventKind.ATTEMPT_ALLOWED: "assignments",
    EventKind.TEAM_CHANGED: "assignments",
    EventKind.TEAM_SIZE_CHANGED: "assignments",
    EventKind.TEAM_SUBMITTED: "assignments",
    EventKind.SENT_TIME_ACCEPTED: "assignments",
    EventKind.GRADE_RELEASED: "grades",
    EventKind.GRADE_RECALCULATED: "grades",
    EventKind.GRADE_WEIGHTS_CHANGED: "grades",
    EventKind.REGRADE_REPLIED: "grades",
    EventKind.QUERY_ANSWERED: "answers",
    EventKind.ANSWER_REVIEWED: "answers",
    EventKind.TUTOR_DELAYED: "answers",
    EventKind.TUTOR_OFF: "answers",
    EventKind.ANNOUNCEMENT: "announcements",
    EventKind.ANNOUNCEMENT_EDITED: "announcements",
    EventKind.ANSWER_EDITED: "answers",
    EventKind.USER_RENAMED: "",
    EventKind.TOTALS_CORRECTED: "",
    EventKind.TERM_ENDED: "announcements",
    EventKind.TERM_STARTED: "announcements",
    EventKind.DUE_SOON: "reminders",
    EventKind.SUBMISSION_RECEIVED: "submissions",
    EventKind.REGRADE_REQUESTED: "submissions",
    EventKind.QUERY_ASKED: "questions",
    EventKind.QUERY_FOLLOWED_UP: "questions",
    EventKind.ANSWER_DOUBTED: "questions",
}


_QUIZ_EVENTS = frozenset(
    {
        EventKind.ASSIGNMENT_PUBLISHED,
        EventKind.ASSIGNMENT_OPENED,
        EventKind.ATTEMPT_ALLOWED,
        EventKind.DUE_SOON,
    }
)
"""Those whose notification is different for a quiz."""


@dataclass(frozen=True, slots=True)
class _Content:
    headline: str
    details: Text
    button: Button | None = None
    on_reply: str = ""
    buttons: tuple[tuple[Button, ...], ...] = ()
    """Instead of one button."""


def notification(event: Event, calendar: Calendar) -> Reply | None:
    """None if the user needs none. `calendar` is that of the time when it is read."""
    match event.item:
        case Query() as query:
            content = _question(event, query, calendar)
        case Regrade() as regrade:
            content = _regrade(event, regrade)
        case Material() as material:
            content = _material(event, material)
        case Announcement() as announcement:
            content = _announcement(event, announcement)
        case Assignment() as quiz if quiz.questions and event.kind in _QUIZ_EVENTS:
            content = _quiz(event, quiz, calendar)
        case Term() as term:
            content = _term(term)
        case Team() as team:
            content = _team(team)
        case GradeWeights() | CorrectedTotals() as item:
            content = _weights(item) if isinstance(item, GradeWeights) else _corrected_totals(item)
        case Assignment() as assignment if event.kind is EventKind.TEAM_SIZE_CHANGED:
            content = _team_size(assignment)
        case Submission() as submission:
            content = _work(event, submission, calendar)
        case _:
            content = _course(event, calendar)
    if content is None:
        return None
    title = join((f"{NOTIFICATION_MARK} ", bold(content.headline)))
    text = lines(title, content.details) if content.details.plain else title
    buttons = ((content.button,),) if content.button is not None else content.buttons
    return Reply(text, buttons, on_reply=content.on_reply)


def _material(event: Event, material: Material) -> _Content | None:
    match event.kind:
        case EventKind.MATERIAL_PUBLISHED:
            headline = _("New material {material}", material=material.id)
            return _Content(headline, plain(material.title), _open("materials", material.id))
        case EventKind.MATERIAL_WITHDRAWN:
            return _Content(_("{material} was withdrawn", material=material.id), plain(material.title))
        case EventKind.MATERIAL_UPDATED:
            headline = _("{material} was updated", material=material.id)
            return _Content(headline, plain(material.title), _open("materials", material.id))
    return None


def _term(term: Term) -> _Content:
    """For the students of a term that has ended, and the instructors of one that has started."""
    if term.ended_at is not None:
        details = _("You can still read your work, feedback and grades.")
        return _Content(_("The term has ended"), plain(details), menu_button("grades"))
    details = _("The lists show the new term. /term shows the past one.")
    headline = _("The term {name} has started", name=term.name)
    return _Content(headline, plain(details), menu_button("assignments"))


def _weights(weights: GradeWeights) -> _Content:
    if not weights.groups:
        return _Content(_("There is no course total any more"), plain(""), menu_button("grades"))
    details = "\n".join([*group_lines(weights.groups), *not_counted(weights)])
    return _Content(_("How your course total is calculated"), plain(details), menu_button("grades"))


def _corrected_totals(corrected: CorrectedTotals) -> _Content | None:
    if not corrected.count:
        return None
    headline = ngettext(
        "The course total of {count} student is higher now",
        "The course totals of {count} students are higher now",
        corrected.count,
    )
    details = lines(
        *(
            [_("In the past term {name}", name=corrected.term_name or corrected.past_term)]
            if corrected.past_term
            else []
        ),
        _(
            "Earlier releases dropped the grades with the lowest percentage. Now the grades are dropped "
            "without which the total is highest. The students are not notified."
        ),
        *(
            f"{each.student_name}: {exact_percent(each.before)} → {exact_percent(each.after)}"
            for each in corrected.totals
        ),
        *and_more(corrected.count - len(corrected.totals)),
    )
    if corrected.past_term:
        return _Content(headline, details, button(_("Open the term"), "term", str(corrected.past_term)))
    return _Content(headline, details, button(_("Gradebook"), "gradebook"))


def _announcement(event: Event, announcement: Announcement) -> _Content:
    if event.kind is EventKind.ANNOUNCEMENT:
        headline = _("Announcement by {author}", author=announcement.author)
        return _Content(headline, plain(announcement.text))
    headline = _(
        "{announcement} by {author} was corrected", announcement=announcement.id, author=announcement.author
    )
    words = _new_sentences(event, announcement.edits, announcement.text)
    return _Content(headline, words, _open("announcements", announcement.id))


def _course(event: Event, calendar: Calendar) -> _Content | None:  # noqa: PLR0911 -- one for each event
    match event.kind, event.item:
        case EventKind.ASSIGNMENT_PUBLISHED, Assignment() as assignment:
            headline = _("New assignment {assignment}", assignment=assignment.id)
            return _assignment(headline, assignment, calendar)
        case EventKind.ASSIGNMENT_OPENED, Assignment() as assignment:
            headline = _("Assignment {assignment} is open", assignment=assignment.id)
            return _assignment(headline, assignment, calendar)
        case EventKind.ASSIGNMENT_CHANGED, Assignment() as assignment:
            return _changed_assignment(event, assignment, calendar)
        case EventKind.ASSIGNMENT_WITHDRAWN, Assignment() as assignment:
            headline = _("{assignment} was withdrawn", assignment=assignment.id)
            details = _(
                "{title}: nobody can hand it in any more. Your work and your grade stay readable, but count "
                "in no total.",
                title=assignment.title,
            )
            return _Content(headline, plain(details), menu_button("assignments"))
        case EventKind.GRADE_RECALCULATED, Grade() as grade:
            headline = _(
                "Your score for {title} is now {points} of {points_max}",
                title=grade.assignment_title,
                points=format_points(grade.score_hundredths),
                points_max=format_points(grade.maximum),
            )
            details = _("The late penalty was recalculated.")
            return _Content(headline, plain(details), Button(_("Grades"), f"grades:{grade.assignment_id}"))
        case EventKind.GRADE_RELEASED, Grade(excused=True) as grade:
            headline = _("You are excused from {title}", title=grade.assignment_title)
            button = Button(_("Grades"), f"grades:{grade.assignment_id}")
            return _Content(headline, _excerpt(grade.feedback), button)
        case EventKind.GRADE_RELEASED, Grade() as grade:
            headline = _(
                "{title} was graded: {points} of {points_max}",
                title=grade.assignment_title,
                points=format_points(grade.score_hundredths),
                points_max=format_points(grade.maximum),
            )
            button = Button(_("Grades"), f"grades:{grade.assignment_id}")
            return _Content(headline, _excerpt(grade.feedback), button)
        case EventKind.USER_RENAMED, User() as user:
            headline = _("Your name in this course is now {name}", name=user.display_name)
            details = _("Your user name is {username}. Use it when you sign in.", username=user.username)
            return _Content(headline, plain(details))
        case EventKind.EXTENSION_GRANTED, Extension() as extension:
            headline = _("Your due date for {assignment} has changed", assignment=extension.assignment_id)
            details = _("Due {when}", when=calendar.due(extension.due))
            return _Content(headline, plain(details), _open("assignments", extension.assignment_id))
        case EventKind.ATTEMPT_ALLOWED, Assignment() as assignment:
            headline = _("You can hand in {assignment} again", assignment=assignment.id)
            due = _("Due {when}", when=calendar.due(assignment.due))
            hand_in = Button(_("Hand in"), f"submit:{assignment.id}")
            return _Content(headline, lines(assignment.title, due), hand_in)
        # The notification may be late, if the user has just signed in again.
        case EventKind.DUE_SOON, Assignment() as assignment if _is_still_due(assignment, calendar):
            headline = _("{assignment} is due within a day", assignment=assignment.id)
            details = _("{title}: you have not handed it in yet.", title=assignment.title)
            due = _("Due {when}", when=calendar.due(assignment.due))
            return _Content(headline, lines(details, due), Button(_("Hand in"), f"submit:{assignment.id}"))
    return None


def _assignment(headline: str, assignment: Assignment, calendar: Calendar) -> _Content:
    due = _("Due {when}", when=calendar.due(assignment.due))
    return _Content(headline, lines(_worth(assignment), due), _open("assignments", assignment.id))


def _quiz(event: Event, quiz: Assignment, calendar: Calendar) -> _Content | None:
    match event.kind:
        case EventKind.ASSIGNMENT_PUBLISHED:
            headline = _("New quiz {quiz}", quiz=quiz.id)
        case EventKind.ASSIGNMENT_OPENED:
            headline = _("Quiz {quiz} is open", quiz=quiz.id)
        case EventKind.ATTEMPT_ALLOWED:
            headline = _("You can take quiz {quiz} again", quiz=quiz.id)
        case _ if _is_still_due(quiz, calendar):
            headline = _("Quiz {quiz} closes within a day", quiz=quiz.id)
        case _:
            return None
    closes = _("Closes {when}", when=calendar.due(quiz.closes or quiz.due))
    return _Content(headline, lines(_worth(quiz), closes), Button(_("Start"), f"quiz:{quiz.id}"))


def _worth(assignment: Assignment) -> str:
    return ngettext(
        "{title}, {count} point", "{title}, {count} points", assignment.maximum / 100, title=assignment.title
    )


def _changed_assignment(event: Event, assignment: Assignment, calendar: Calendar) -> _Content:
    headline = _("{assignment} has changed: {title}", assignment=assignment.id, title=assignment.title)
    change = _of_event(event, assignment.changes, lambda each: each.changed_at)
    details = describe_change(change, calendar) if change else []
    if change and "due" in change.fields and assignment.extended_due is not None:
        when = calendar.absolute(assignment.extended_due)
        details.append(_("Your own due date stays the same: {when}", when=when))
    return _Content(headline, lines(*details), _open("assignments", assignment.id))


def _team(team: Team) -> _Content:
    title = item_label(team.assignment_id, team.assignment_title)
    names = member_names(team.joined)
    if team.invited:
        headline = ngettext(
            "{names} invites you to a team for {assignment}",
            "{names} invite you to a team for {assignment}",
            len(team.joined),
            names=names,
            assignment=title,
        )
    else:
        headline = own_members(team)
    shared = len(team.joined) > 1 or team.invited
    details = _("What one of you hands in counts for all.") if shared else ""
    return _Content(headline, plain(details), buttons=tuple((each,) for each in team_buttons(team)))


def _work(event: Event, submission: Submission, calendar: Calendar) -> _Content | None:
    match event.kind:
        case EventKind.SUBMISSION_RECEIVED:
            return _submission(submission, calendar)
        case EventKind.TEAM_SUBMITTED:
            return _submitted_for_team(submission)
        case EventKind.SENT_TIME_ACCEPTED:
            headline = _(
                "Your work for {assignment} counts as handed in when it was sent",
                assignment=submission.assignment_id,
            )
            details = calendar.absolute(submission.submitted_at)
            return _Content(headline, plain(details), _open("submissions", submission.id))
    return None


def _submitted_for_team(submission: Submission) -> _Content:
    headline = _(
        "{student} handed in {assignment} for your team",
        student=submission.team[0].display_name if submission.team else submission.student_name,
        assignment=submission.assignment_id,
    )
    details = _("It is your attempt {attempt}.", attempt=submission.attempt)
    return _Content(headline, plain(details), _open("submissions", submission.id))


def _team_size(assignment: Assignment) -> _Content:
    title = item_label(assignment.id, assignment.title)
    if assignment.team_max < 2:
        return _Content(_("Everybody hands in {assignment} alone", assignment=title), plain(""))
    headline = _("You can hand in {assignment} as a team", assignment=title)
    details = _("Up to {count} students can work together.", count=assignment.team_max)
    return _Content(headline, plain(details), menu_button("team", assignment.id))


def _submission(submission: Submission, calendar: Calendar) -> _Content:
    headline = _(
        "{student} handed in {submission}", student=student_names_of(submission), submission=submission.id
    )
    attempt = {"assignment": submission.assignment_id, "attempt": submission.attempt}
    if submission.held:
        details = _("{assignment}, after the cut-off", assignment=submission.assignment_id)
    elif submission.late:
        details = _("{assignment}, attempt {attempt}, late", **attempt)
    else:
        details = _("{assignment}, attempt {attempt}", **attempt)
    if submission.if_accepted is not None:
        buttons = (*sent_earlier.accept_buttons(submission), _open("submissions", submission.id))
        text = lines(details, *sent_earlier.details(submission, calendar))
        return _Content(headline, text, buttons=tuple((each,) for each in buttons))
    # It shows the work, with a button for the grade.
    return _Content(headline, plain(details), Button(_("Grade"), f"submissions:{submission.id}"))


def submissions_notification(submissions: Sequence[Submission]) -> Reply:
    """One notification for many submissions."""
    count = ngettext("{count} new submission", "{count} new submissions", len(submissions))
    title = join((f"{NOTIFICATION_MARK} ", bold(count)))
    students: dict[str, dict[str, None]] = {}
    for submission in submissions:
        students.setdefault(submission.assignment_id, {})[student_names_of(submission)] = None
    details = [excerpt(f"{assignment}: {', '.join(names)}", 100) for assignment, names in students.items()]
    shown, buttons = details[:ASSIGNMENTS_MAX], [menu_button("pending")]
    if waiting := sum(each.if_accepted is not None for each in submissions):
        shown.append(sent_earlier.headline(waiting))
        buttons.append(sent_earlier.list_button())
    return Reply(lines(title, *shown), tuple((each,) for each in buttons))


def _is_still_due(assignment: Assignment, calendar: Calendar) -> bool:
    return not assignment.submissions and assignment.due > calendar.now()


def _question(event: Event, query: Query, calendar: Calendar) -> _Content | None:  # noqa: PLR0911
    opened, answer, follow_up = _open("questions", query.id), f"answer:{query.id}", f"followup:{query.id}"
    by = {"pseudonym": query.pseudonym, "query": query.id}
    match event.kind:
        case EventKind.QUERY_ASKED:
            button = Button(_("Answer"), answer)
            return _Content(_("{pseudonym} asks {query}", **by), _excerpt(query.text), button, answer)
        case EventKind.QUERY_FOLLOWED_UP:
            follow_ups = _of_event(event, query.follow_ups, lambda each: each.asked_at)
            words = follow_ups.text if follow_ups else ""
            if words:
                headline = _("{pseudonym} has a follow-up to {query}", **by)
            else:
                headline = _("{pseudonym} asks for an instructor in {query}", **by)
            return _Content(headline, _excerpt(words or query.text), opened, answer)
        case EventKind.ANSWER_DOUBTED:
            return _Content(_doubted(query), _excerpt(query.text), opened, answer)
        case EventKind.QUERY_ANSWERED:
            return _answered(event, query, calendar)
        case EventKind.ANSWER_EDITED:
            return _edited_answer(event, query)
        case EventKind.ANSWER_REVIEWED:
            corrections = [each for each in query.answers if each.correction]
            valid = corrections[-1] if corrections else query.tutor_answer
            headline = _("Your question {query} was reviewed by an instructor", query=query.id)
            return _Content(headline, _excerpt(valid.text if valid else ""), opened, follow_up)
        # The answer has its own notification.
        case EventKind.TUTOR_DELAYED | EventKind.TUTOR_OFF if query.answers:
            return None
        case EventKind.TUTOR_DELAYED:
            headline = _("The tutor is offline and has not answered {query}", query=query.id)
            details = _("Your question is saved and will be answered. You can also ask an instructor.")
            return _Content(headline, plain(details), handover_button(query))
        case EventKind.TUTOR_OFF:
            headline = _("The tutor was turned off before it answered {query}", query=query.id)
            details = _(
                "Your question is saved, in case the tutor is turned on again. "
                "You can also ask an instructor."
            )
            return _Content(headline, plain(details), handover_button(query))
    return None


def _doubted(query: Query) -> str:
    if query.tutor_answer is not None and query.tutor_answer.abstained:
        return _("The tutor's passages did not help with {query}", query=query.id)
    return _("A student rated the tutor's answer to {query} as wrong", query=query.id)


def _answered(event: Event, query: Query, calendar: Calendar) -> _Content:
    answer = _of_event(event, query.answers, lambda each: each.answered_at)
    headline = _("Your question {query} was answered", query=query.id)
    if answer is None or not answer.by_tutor:
        excerpt = _excerpt(answer.text if answer else "")
        return _Content(headline, excerpt, _open("questions", query.id), f"followup:{query.id}")
    if answer.abstained and answer.citations:
        headline = _("The tutor is not sure about {query}", query=query.id)
    elif answer.abstained:
        headline = _("The tutor has no answer to {query}", query=query.id)
    details = lines(answer_text(answer, calendar), *instructors_offer(query))
    return _Content(headline, details, on_reply=ASKS_ON, buttons=answer_buttons(query))


def _edited_answer(event: Event, query: Query) -> _Content:
    headline = _("An answer to your question {query} was corrected", query=query.id)
    edited = next((each for each in query.answers if _edit_of_event(event, each.edits)), None)
    words = _new_sentences(event, edited.edits, edited.text) if edited else plain("")
    return _Content(headline, words, _open("questions", query.id), f"followup:{query.id}")


def _edit_of_event(event: Event, edits: Sequence[TextEdit]) -> TextEdit | None:
    return _of_event(event, edits, lambda each: each.edited_at)


def _new_sentences(event: Event, edits: Sequence[TextEdit], text: str) -> Text:
    """What the correction has added; the whole text if it only removed something."""
    edit = _edit_of_event(event, edits)
    return _excerpt(" … ".join(edit.added) if edit and edit.added else text)


def _regrade(event: Event, regrade: Regrade) -> _Content | None:
    by_student = event.kind is EventKind.REGRADE_REQUESTED
    messages = [each for each in regrade.messages if each.by_student == by_student]
    message = _of_event(event, messages, lambda each: each.written_at)
    words = _excerpt(message.text) if message else plain("")
    on_reply = ""
    match event.kind:
        case EventKind.REGRADE_REQUESTED:
            headline = _(
                "{student} requests a regrade of {assignment}",
                student=regrade.student_name,
                assignment=regrade.assignment_id,
            )
            on_reply = f"resolve:{regrade.id}:close=no"
        case EventKind.REGRADE_REPLIED:
            about = {"regrade": regrade.id, "title": regrade.assignment_title}
            if regrade.resolved and (message is None or message is regrade.messages[-1]):
                headline = _("{regrade} about {title} was closed", **about)
            else:
                headline = _("{regrade} about {title} was answered", **about)
            on_reply = "" if regrade.resolved else f"regrade:{regrade.assignment_id}"
        case _:
            return None
    return _Content(headline, words, _open("regrades", regrade.id), on_reply)


def _of_event(event: Event, messages: Sequence[T], when: Callable[[T], datetime | None]) -> T | None:
    """The message that the event is about, not a later one; None if something was closed without a
    message."""
    found = [
        each for each in messages if event.happened_at is None or when(each) in {None, event.happened_at}
    ]
    return found[-1] if found else None


def topic(event: Event) -> str:
    """The topic in the settings, for muting; empty if there is nothing to notify about."""
    return _TOPICS[event.kind] if event.kind is not None else ""


def is_question(event: Event) -> bool:
    """Whether somebody waits for an answer of the user."""
    return topic(event) == "questions"


def is_urgent(event: Event, now: datetime) -> bool:
    """Whether something is due within a day, so that a digest may be too late."""
    if event.kind is EventKind.DUE_SOON:
        return True
    return isinstance(event.item, Assignment | Extension) and event.item.due - now <= DIGEST_INTERVAL


def may_be_outdated(event: Event) -> bool:
    """Whether it says that something was not done, which may be done before the notification is sent."""
    return event.kind in {EventKind.DUE_SOON, EventKind.TUTOR_DELAYED, EventKind.TUTOR_OFF}


def digest(notifications: Sequence[Reply]) -> Reply:
    """One message for all of them, with the first buttons. A reply to it is only possible if it has one
    question."""
    count = ngettext("{count} notification", "{count} notifications", len(notifications))
    title = join((f"{NOTIFICATION_MARK} ", bold(count)))
    texts = [_without_mark(each.text) for each in notifications]
    rows = list(dict.fromkeys(row for each in notifications for row in each.buttons))
    on_replies = {each.on_reply for each in notifications if each.on_reply}
    on_reply = on_replies.pop() if len(on_replies) == 1 else AMBIGUOUS
    return Reply(join((title, *texts), "\n\n"), tuple(rows[:DIGEST_BUTTONS_MAX]), on_reply=on_reply)


def _without_mark(text: Text) -> Text:
    mark, *rest = text.spans
    return Text((Span(mark.text.removeprefix(f"{NOTIFICATION_MARK} "), mark.style), *rest))


def _open(command: str, item: str) -> Button:
    return Button(open_item(item), f"{command}:{item}")


def _excerpt(words: str) -> Text:
    return quote(words if len(words) <= EXCERPT_CHARACTERS_MAX else words[: EXCERPT_CHARACTERS_MAX - 1] + "…")
