"""One decision for all answers that were on their way when a time limit ended, as during a failover."""

import asyncio
from datetime import timedelta

from bot import arguments
from bot.chat import Chat
from bot.client import Assignment, LmsError, NewSentTimeAcceptance, Submission
from bot.commands.assignments import sent_earlier
from bot.core import phrases
from bot.core.call_options import long_work
from bot.core.declarations.roles import MAY_EXTEND
from bot.core.i18n import _, ngettext
from bot.core.messages import Button, Reply
from bot.replies import button, card, saved_card

DELAY_MAX = timedelta(minutes=2)
"""A page dates its last answers up to 45 seconds early."""
WRITES_AT_ONCE = 8
REFUSALS_SHOWN = 5


def _was_on_its_way(work: Submission) -> bool:
    """Any other delayed work needs a look of its own."""
    if not (work.held and work.sent_at) or work.overtime_seconds or work.held_unfinished or work.disclosed_at:
        return False
    return work.submitted_at - work.sent_at <= DELAY_MAX


async def _find(chat: Chat, assignment_id: str) -> list[Submission]:
    timed = {
        each.id for each in await chat.lms.get_all(Assignment, without_counts=True) if each.limit_minutes
    }
    waiting = (
        await chat.lms.get_all(Submission, assignment_id=assignment_id, sent_earlier=True) if timed else ()
    )
    return [each for each in waiting if each.assignment_id in timed and _was_on_its_way(each)]


async def offer(chat: Chat, assignment_id: str) -> tuple[list[str], list[Button]]:
    """A line and a button for the list. The button covers nothing that arrives afterwards."""
    found = await _find(chat, assignment_id) if chat.roles & MAY_EXTEND else []
    if len(found) < 2:
        return [], []
    line = _(
        "{count} of them missed the end of a timed attempt by two minutes at most. The students' devices "
        "say that the answers were given in time.",
        count=len(found),
    )
    words = [f"acceptupto={found[-1].id}", *([f"assignment={assignment_id}"] if assignment_id else [])]
    return [line], [button(_("Accept these {count}", count=len(found)), "submissions", *words).primary]


async def accept_all(chat: Chat, assignment_id: str, last_id: str) -> Reply:
    """After an outage in between, another press accepts the rest."""
    last = arguments.number_of(last_id)
    found = [each for each in await _find(chat, assignment_id) if arguments.number_of(each.id) <= last]
    receipts, refusals = [], []
    with long_work(chat.lms) as lms:
        for at in range(0, len(found), WRITES_AT_ONCE):
            some = found[at : at + WRITES_AT_ONCE]
            writes = (
                lms.post(f"{chat.request_id}-{each.id}", NewSentTimeAcceptance(submission_id=each.id))
                for each in some
            )
            for outcome in await asyncio.gather(*writes, return_exceptions=True):
                if not isinstance(outcome, BaseException):
                    receipts.append(outcome)
                elif isinstance(outcome, LmsError) and outcome.code == "FAILED_PRECONDITION":
                    refusals.append(str(outcome.message))
                else:
                    raise outcome
    headline = ngettext("Accepted {count} submission", "Accepted {count} submissions", len(receipts))
    details, buttons = phrases.first_lines(refusals, REFUSALS_SHOWN), [sent_earlier.list_button()]
    if not receipts:
        return card(headline, *details, buttons=buttons)
    return saved_card(receipts[-1], headline, *details, buttons=buttons)
