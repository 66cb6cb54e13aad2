"""What differs for scripts in the arguments, replies and files that several domains share."""

from collections.abc import Sequence

from bot.arguments import value_of_only_choice
from bot.arguments.name_lookup import may_be_given_name
from bot.chat import Chat
from bot.client import File
from bot.commands.for_scripts import scripts
from bot.core.declarations.args import Choices
from bot.replies import seconds_to_wait_for


@scripts.instead_of(value_of_only_choice)
async def _ask_despite_one_choice(chat: Chat, choices: Choices, values: object) -> None:
    return None


@scripts.instead_of(may_be_given_name)
def _username_means_its_owner(chat: Chat, username: str) -> bool:
    return False


@scripts.instead_of(seconds_to_wait_for)
def _wait_until_files_are_ready(chat: Chat, files: Sequence[File]) -> None:
    """A script expects the files with the reply, and no buttons in their place."""
