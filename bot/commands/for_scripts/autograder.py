"""/tests for scripts."""

from dataclasses import replace

from bot.chat import Chat
from bot.commands.autograder.autograder import (
    TestsArgs,
    chosen_action,
    existing_tests,
    preview_tests,
    rerun_lines,
)
from bot.commands.for_scripts import scripts
from bot.commands.for_scripts.translations import with_card
from bot.content.autograder import overview
from bot.content.autograder.overview import RERUN
from bot.core.chat_state import Dialog
from bot.core.command import Command
from bot.core.declarations.arg_kinds import OptionalFiles
from bot.core.declarations.args import Arg
from bot.core.i18n import _
from bot.core.messages import Reply
from bot.replies import card

scripts.always_ask("tests", "assignment")


@scripts.command("tests")
def _confirm_rerun(command: Command) -> Command:
    async def confirm(chat: Chat, values: TestsArgs) -> Reply | None:
        if chosen_action(values) != RERUN:
            return await preview_tests(chat, values)
        tests = await existing_tests(chat, values["assignment"])
        return card(
            _("Test all work for {assignment} again?", assignment=overview.title(tests)), *rerun_lines()
        )

    return with_card(command, confirm)


@scripts.argument("tests", "files")
def _no_button_for_files_without_command(arg: Arg) -> Arg:
    """The tests are not among the answers to "What is this file for?"."""
    return OptionalFiles.like(arg)


@scripts.reply
async def _next_files_are_not_tests(chat: Chat, dialog: Dialog, reply: Reply) -> Reply:
    """A script answers "What is this file for?" also below an assignment without tests."""
    return replace(reply, on_files="") if reply.on_files else reply
