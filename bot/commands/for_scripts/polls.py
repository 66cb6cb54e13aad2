"""The steps of a live poll, for scripts."""

from bot.chat import Chat
from bot.client import LivePoll
from bot.commands.for_scripts import scripts
from bot.commands.polls.asking import goes_before_sections


@scripts.instead_of(goes_before_sections)
def _poll_of_the_class_is_meant(chat: Chat, of_class: LivePoll, *, newest: LivePoll) -> bool:
    """A script is not asked "Which poll?", even if a section has a newer one."""
    return True
