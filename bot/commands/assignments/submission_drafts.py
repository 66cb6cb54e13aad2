"""What a student has collected for an assignment and not handed in yet, in lists and as a reminder."""

from collections.abc import Sequence
from datetime import datetime, timedelta
from zoneinfo import ZoneInfo

from bot.arguments import assignment_rules
from bot.chat import Chat
from bot.client import Assignment, LmsError
from bot.client.drafts import COMMAND
from bot.commands.assignments import sent_earlier
from bot.core import phrases
from bot.core.blocks import facts
from bot.core.chat_state import Dialog
from bot.core.dates import Calendar
from bot.core.i18n import _
from bot.core.messages import Button, Reply
from bot.core.turn.dialog_steps import claimed_times
from bot.replies import button
from bot.replies.drafts import assignment_of, contents, delete_button, draft_line
from bot.replies.notices import notification_card

REMIND_AHEAD = timedelta(hours=3)
SHORT_NOTICE = timedelta(minutes=30)
"""A reminder about a draft that has just changed comes at the latest this long before the due date."""
EVENING_HOUR, MORNING_HOUR = 20, 8
"""If the reminder would come between 22:00 and 8:00, it comes the evening before."""
NIGHT_HOUR = 22


def first_sent(chat: Chat, assignment_id: str) -> datetime | None:
    """When the student began to send work that is or can be for this assignment: in a draft, or else with
    the current message."""
    drafts = (each for each in chat.drafts if assignment_of(each) in {"", assignment_id})
    seconds = [
        chat.incoming.sent_at,
        chat.incoming.delay.typed_at,
        *(at for draft in drafts for at in claimed_times(draft)),
    ]
    return min(filter(None, (sent_earlier.sent_time(each, chat.calendar) for each in seconds)), default=None)


async def describe_drafts(chat: Chat) -> tuple[list[str], list[Button]]:
    """A line and a button for each draft. If the assignment accepts no work any more, they say so."""
    await chat.read_drafts()
    shown, buttons = [], []
    for draft in chat.drafts:
        if draft.command != COMMAND:
            continue
        assignment_id = assignment_of(draft)
        if not assignment_id:
            shown.append(_("Not handed in, without an assignment: {content}", content=contents(draft)))
            buttons.append(button(_("Hand in"), COMMAND))
            continue
        try:
            assignment = await chat.lms.get(Assignment, assignment_id)
        except LmsError as error:
            if error.code != "NOT_FOUND":
                raise
            refusal = str(error.message)
        else:
            refusal = assignment_rules.refusal(assignment, chat.calendar, first_sent(chat, assignment_id))
        line, title = draft_line(draft), phrases.item_label(assignment_id)
        if refusal:
            shown.append(f"{line}. {refusal}")
            buttons.append(delete_button(draft))
        else:
            shown.append(line)
            buttons.append(button(_("Continue {assignment}", assignment=title), COMMAND, assignment_id))
    return shown, buttons


def deadline(assignment: Assignment) -> datetime | None:
    """The next date by which work should be handed in: the due date, or else the cut-off."""
    if not assignment.is_open:
        return None
    return assignment.closes if assignment.past_due else assignment.due


def remind_at(due: datetime, changed_at: datetime, zone: ZoneInfo) -> datetime:
    """When to remind of a draft that was last changed at `changed_at`."""
    local = (due - REMIND_AHEAD).astimezone(zone)
    if local.hour < MORNING_HOUR:
        local = local.replace(hour=EVENING_HOUR, minute=0) - timedelta(days=1)
    elif local.hour >= NIGHT_HOUR:
        local = local.replace(hour=EVENING_HOUR, minute=0)
    return max(local, min(changed_at + timedelta(hours=1), due - SHORT_NOTICE))


def reminder(draft: Dialog, assignment: Assignment, due: datetime, calendar: Calendar) -> Reply:
    headline = _("You have not handed in your draft for {assignment}", assignment=assignment.title)
    details = facts((_("Draft"), contents(draft)), (_("Due"), calendar.due(due)))
    hand_in = button(_("Hand in"), COMMAND, assignment.id).primary
    return notification_card(headline, details, buttons=((hand_in,),))


def drafts_to_remind(drafts: Sequence[Dialog], username: str) -> list[Dialog]:
    return [
        each
        for each in drafts
        if each.username == username and assignment_of(each) and not each.shown.reminded
    ]
