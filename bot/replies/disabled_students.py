"""Tells staff that a disabled student will not read what they write."""

from collections.abc import Iterable

from bot.client import User
from bot.core.i18n import N_, ngettext
from bot.replies.student_actions import all_names

REPLY_NOT_READ = N_("This student's account is disabled, so they will not read your reply.")


def message_not_read(recipients: Iterable[User]) -> list[str]:
    if not (names := {each.username: each.name for each in recipients if each.disabled}):
        return []
    warning = ngettext(
        "The account of {names} is disabled, so they will not read your message.",
        "The accounts of {names} are disabled, so they will not read your message.",
        len(names),
        names=all_names(names),
    )
    return [warning]
