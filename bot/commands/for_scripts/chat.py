"""/help and /logout for scripts."""

from dataclasses import replace

from bot.chat import Chat
from bot.commands.chat.help import HelpArgs, show_help, usage_line
from bot.commands.chat.session import warn_without_password
from bot.commands.for_scripts import scripts
from bot.commands.for_scripts.translations import with_card
from bot.core.blocks import Fact
from bot.core.command import Command
from bot.core.i18n import _
from bot.core.messages import Reply
from bot.core.richtext import code, rewritten


@scripts.command("help")
def _usage_with_options_of_buttons(command: Command) -> Command:
    """A program learns from the usage line what it may send."""

    async def run(chat: Chat, values: HelpArgs) -> Reply:
        reply = await show_help(chat, values)
        if (explained := chat.registry.commands.get(values["command"] or "")) is None:
            return reply
        usage = Fact(_("Usage"), code(usage_line(explained.name, explained.args)))
        text = rewritten(reply.text, {Fact: lambda fact: usage if fact.label == usage.label else fact})
        return replace(reply, text=text)

    return replace(command, run=run)


@scripts.command("logout")
def _no_warning_in_the_console(command: Command) -> Command:
    """In the web chat, the sender can also be a person with the page of an earlier release."""

    async def confirm(chat: Chat, values: object) -> Reply | None:
        return await warn_without_password(chat, values) if chat.has_history else None

    return with_card(command, confirm)
