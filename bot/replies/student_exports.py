"""The button that exports a list of students. It keeps their order, and what decides the list's columns."""

import json
from collections.abc import Sequence

from bot.arguments.kept_lists import KEPT_LISTS
from bot.chat import Chat
from bot.client import BehindLimits, Selection
from bot.core.bad_values import BadValue
from bot.core.i18n import _
from bot.core.messages import Button
from bot.replies import button
from bot.replies.student_actions import action_buttons


def list_buttons(chat: Chat, usernames: Sequence[str], selection: Selection) -> list[Button]:
    """Returns the actions and the export for these students, whom `selection` has listed."""
    if not usernames:
        return []
    behind = selection.behind
    listed = {
        "usernames": list(usernames),
        "assignment": selection.assignment_id,
        "register": selection.register_id,
        "behind": behind and {"below_percent": behind.below_percent, "quiet_days": behind.quiet_days},
    }
    key = KEPT_LISTS.keep(_owner(chat), json.dumps(listed))
    export = button(_("Export"), "exportstudents", f"rows={key}")
    return [*action_buttons(chat, usernames, selection.assignment_id), export]


def exported_selection(chat: Chat, key: str) -> Selection:
    """Returns the list of an export's button. Raises BadValue."""
    kept = KEPT_LISTS.expanded(_owner(chat), key)
    if kept == key:
        raise BadValue(_("This list is too old. Open it again, or enter the names."))
    listed = json.loads(kept)
    return Selection(
        usernames=tuple(listed["usernames"]),
        assignment_id=listed["assignment"],
        register_id=listed["register"],
        behind=listed["behind"] and BehindLimits(**listed["behind"]),
    )


def _owner(chat: Chat) -> str:
    """Keeps exports apart from the user's other lists, which have another format."""
    return f"{chat.username}:export"
