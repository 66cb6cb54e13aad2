"""The options of buttons and of earlier releases work, but people are not offered them."""

from dataclasses import replace

from bot.core.chat_state import Session
from bot.core.messages import Frontend, Role
from bot.core.registry import Registry
from bot.tools.generate import commands_page
from tests.bot.commands.chatting import Chat


async def test_only_a_program_finds_them_in_the_help(registry: Registry) -> None:
    chat = Chat(registry)
    chat.sign_in(Session("token", "ada", Role.STUDENT))
    for_people = (await chat.run("help", command="materials")).text.plain
    chat.incoming = replace(chat.incoming, frontend=Frontend.SCRIPT)
    for_programs = (await chat.run("help", command="materials")).text.plain
    for name in ("page", "beside"):
        assert name not in for_people
        assert for_programs.count(name) == for_programs.count(f"[{name}=]") == 1
        assert f"{name}=" not in commands_page(registry)
