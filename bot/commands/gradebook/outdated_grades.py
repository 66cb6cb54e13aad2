"""/correctgrades: late penalties and zeros that an earlier release has left."""

from typing import TypedDict

from bot import arguments
from bot.chat import Chat
from bot.client import Event
from bot.commands.gradebook import router
from bot.commands.routing import Notice
from bot.core.dates import Calendar
from bot.core.declarations.confirmation import Confirmation
from bot.core.declarations.roles import INSTRUCTORS
from bot.core.i18n import N_, _, ngettext
from bot.core.messages import Reply
from bot.core.previews.score_changes import ScoreChanges, change_lines
from bot.core.richtext import lines
from bot.replies import button, card, saved_card
from protos import lms_pb2 as lms


@router.notification(ScoreChanges, lms.EVENT_KIND_GRADES_OUTDATED)
def grades_outdated(event: Event, outdated: ScoreChanges, calendar: Calendar) -> Notice | None:
    correct = button(_("Correct all"), "correctgrades")
    less_late = ngettext(
        "{count} submission from before the upgrade is less late once you correct it, because a deadline now "
        "lasts for its whole minute.",
        "{count} submissions from before the upgrade are less late once you correct them, because a deadline "
        "now lasts for its whole minute.",
        outdated.earlier_work,
    )
    if not outdated.count:
        return (
            Notice(_("The rule for deadlines has changed"), less_late, correct)
            if outdated.earlier_work
            else None
        )
    headline = ngettext(
        "{count} score differs from the rules", "{count} scores differ from the rules", outdated.count
    )
    why = _("Earlier releases treated late and missing work differently. Nothing was changed. By the rules:")
    return Notice(
        headline, lines(why, *change_lines(outdated), *[less_late] * bool(outdated.earlier_work)), correct
    )


class CorrectGradesArgs(TypedDict):
    count: int | None


async def preview_correction(chat: Chat, values: CorrectGradesArgs) -> Reply | None:
    """Asks for confirmation, unless nothing changes or the user has typed the number of changes."""
    count = (await chat.lms.previewing.correct_grades(chat.request_id)).item
    return None if count in {0, values["count"]} else card(_("Correct the scores?"))


@router.command(
    "correctgrades",
    N_("correct scores from before an upgrade"),
    "/correctgrades",
    INSTRUCTORS,
    arguments.number_option("count", N_("How many scores do you expect to change?")),
    confirm=Confirmation(
        preview_correction, when=N_("Asks for confirmation if scores change."), label=N_("Correct all")
    ),
    title=N_("Score corrections"),
)
async def correct_grades(chat: Chat, values: CorrectGradesArgs) -> Reply:
    if values["count"] and (consent := chat.options.consent):
        consent.keeps_scores = False  # the user has typed how many change
    receipt = await chat.lms.correct_grades(chat.request_id)
    headline = _("Corrected the scores") if receipt.item else _("All scores follow the rules.")
    return saved_card(receipt, headline, buttons=[button(_("Gradebook"), "gradebook")])
