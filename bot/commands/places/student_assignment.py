"""What the page of an assignment adds for a student: their work, their team and their requests."""

from dataclasses import replace

from bot.chat import Chat
from bot.client import Assignment, Team
from bot.commands.assignments.assignment_lines import own_work, state_of, urgent_badge
from bot.commands.places.views import PlaceView, details
from bot.commands.questions.personal import comment_button
from bot.commands.questions.personal_threads import thread_button
from bot.commands.routing import menu_button
from bot.commands.submissions.submissions import own_with_title, submission_list
from bot.commands.teams.teams import team_row
from bot.core.blocks import Badge, Listing, Row
from bot.core.i18n import _

ATTEMPTS_SHOWN = 3


async def for_student(chat: Chat, view: PlaceView, assignment: Assignment) -> PlaceView:
    own = await own_work(chat, assignment.id)
    badge, notes = None, list[str]()
    if assignment.has_opened:
        # The page has other lines for an extension.
        badge, notes = state_of(chat, replace(assignment, extended_due=None), own)
    badge = urgent_badge(chat, assignment) or badge
    view = replace(view, badge=badge, facts=[*view.facts, *notes], notes_look=True)
    buttons, listings = list(view.buttons), []
    attempts = await own_with_title(chat, "", assignment.id) if assignment.submissions else []
    if attempts:
        work = await submission_list(chat, attempts[:ATTEMPTS_SHOWN], of_assignment=True)
        listings.append(replace(work, heading=_("Your work")))
        buttons.append(menu_button("submissions", assignment.id).quiet)
    if assignment.is_published and not (assignment.withdrawn or assignment.past_term):
        if handed_in := [work for work in attempts if not work.recorded]:
            buttons.append(comment_button(handed_in[0]))
        buttons.append(menu_button("moretime", assignment.id))
        listings += [await _teams(chat, assignment), await _time_requests(chat, assignment)]
    shown = (listing for listing in listings if listing.rows)
    return replace(view, details=details(view.details.content, *shown), buttons=buttons)


async def _teams(chat: Chat, assignment: Assignment) -> Listing:
    """The teams with an open invitation, or that the student can leave. The card names their own."""
    teams = [
        team for team in await chat.lms.get_all(Team, assignment_id=assignment.id) if len(team.members) > 1
    ]
    rows = (team_row(chat, team, of_assignment=True) for team in teams)
    return Listing([row for row in rows if row.actions or any(row.details)], _("Teams"))


async def _time_requests(chat: Chat, assignment: Assignment) -> Listing:
    rows = []
    for thread in await chat.lms.waiting_time_requests():
        request = thread.time_request
        if request and request.assignment_id == assignment.id:
            asked = _(
                "You have asked for time until {when}", when=chat.calendar.deadline(request.requested_due)
            )
            rows.append(Row(asked, badge=Badge(_("Waiting")), button=thread_button(thread.id)))
    return Listing(rows)
