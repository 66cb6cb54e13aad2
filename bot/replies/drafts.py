"""The lines and buttons that show a draft of a submission."""

from collections.abc import Sequence

from bot.client.drafts import COMMAND, assignment_id_of
from bot.core import phrases
from bot.core.chat_state import Dialog
from bot.core.drafts import draft_versions
from bot.core.i18n import _, ngettext
from bot.core.messages import Button, Reply
from bot.replies import card


def assignment_of(draft: Dialog) -> str:
    """Returns the id of the draft's assignment; empty if the student has not chosen one yet."""
    return assignment_id_of(draft) if draft.command == COMMAND else ""


def offer_to_delete(drafts: Sequence[Dialog]) -> Reply | None:
    """For /cancel without an open card, as after a hand-in has failed. New work would join these drafts."""
    if not (kept := [each for each in drafts if assignment_of(each)]):
        return None
    return card(_("No command is open"), *map(draft_line, kept), buttons=[*map(delete_button, kept)])


def draft_line(draft: Dialog) -> str:
    title = phrases.item_label(assignment_of(draft))
    return _("Draft for {assignment}: {content}", assignment=title, content=contents(draft))


def delete_button(draft: Dialog) -> Button:
    title = phrases.item_label(assignment_of(draft))
    return draft_versions.delete_button(_("Delete the draft for {assignment}", assignment=title), draft)


def contents(draft: Dialog) -> str:
    photos = sum(file.photo for file in draft.files)
    return ", ".join(
        [
            *(file.name for file in draft.files if not file.photo),
            *([ngettext("{count} photo", "{count} photos", photos)] if photos else []),
            *([_("text")] if draft.texts else []),
        ]
    )
