"""Rules for all commands."""

import re

import pytest

from bot.app import menus
from bot.client import User
from bot.commands.chat.help import usage
from bot.commands.chat.settings import TOPIC_NAMES
from bot.commands.routing import labels, notifications
from bot.commands.topics import TOPICS
from bot.core import phrases
from bot.core.chat_state import ChatState, Session
from bot.core.declarations.arg_kinds import FilesArg, PasswordArg
from bot.core.dispatch.completion import Completer
from bot.core.i18n import LANGUAGES, using_language
from bot.core.messages import PERMISSIONS, Incoming, Reply, Role
from bot.core.parsing import parser
from bot.core.registry import Registry
from bot.core.turn.conversation import ChatConversation
from bot.tools import generate
from protos import lms_pb2
from protos.rules.topics import TOPIC_OF_EVENT
from tests.bot.commands.chatting import Chat
from tests.bot.place import Place

INSTRUCTOR_AND_ADMINISTRATOR = frozenset({Role.INSTRUCTOR, Role.ADMINISTRATOR})
ROLES = [
    *(frozenset({role}) for role in Role if role not in PERMISSIONS),
    INSTRUCTOR_AND_ADMINISTRATOR,
    frozenset({Role.ASSISTANT, *PERMISSIONS}),
]


@pytest.mark.parametrize("language", LANGUAGES)
def test_every_command_is_somebodys_and_says_what_it_does_and_asks(registry: Registry, language: str) -> None:
    with using_language(language):
        for command in registry.commands.values():
            assert command.roles
            assert str(command.summary)
            assert all(str(arg.prompt) for arg in command.args)


def test_every_example_can_be_said_as_it_stands(registry: Registry) -> None:
    for command in registry.commands.values():
        called = parser.parse_call(command.example)
        assert called is not None
        assert called.name == command.name
        given = parser.parse_arguments(called.body, command.args)
        assert not given.surplus, command.example
        for arg in command.args:
            if arg.name in given.words:
                arg.parse(given.words[arg.name])


def test_what_never_asks_leaves_what_is_under_way_unless_it_changes_who_is_there(registry: Registry) -> None:
    at_a_word = {
        command.name
        for command in registry.commands.values()
        if command.confirm is None and not any(arg.required for arg in command.args)
    }
    aside = {command.name for command in registry.commands.values() if command.aside}
    assert at_a_word - aside == {"cancel", "gradenext"}  # which can ask for a criterion


# --- help, menus, completion and the reference agree ---


@pytest.mark.slow
@pytest.mark.parametrize("roles", ROLES)
@pytest.mark.parametrize("language", LANGUAGES)
async def test_help_menus_and_completion_offer_the_same(
    registry: Registry, roles: frozenset[Role], language: str
) -> None:
    with using_language(language):
        expected = [(f"/{command.name}", str(command.summary)) for command in registry.for_roles(roles)]
        visitor = Chat(registry)
        administers = roles == INSTRUCTOR_AND_ADMINISTRATOR
        assists = Role.ASSISTANT in roles
        role = Role.INSTRUCTOR if administers or assists else next(iter(roles))
        permissions = tuple(each.value for each in roles & PERMISSIONS)
        user = User(
            username="ada",
            display_name="Ada",
            role=role.value,
            administers=administers,
            assistant=assists,
            permissions=permissions,
        )
        if role is not Role.ANYONE:
            visitor.sign_in(Session.of(user, "token", ""))
        first = await visitor.run("help")
        helped = [_listed(first)]
        for topic in (button.data.partition("topic=")[2] for row in first.buttons for button in row):
            helped += [_listed(await visitor.run("help", topic=topic))] if topic else []
        assert helped[0] == expected[: len(helped[0])]
        assert len(helped[0]) <= 8
        assert {line for listed in helped for line in listed} == set(expected)
        assert all(len(listed) <= 13 for listed in helped)
        menu = {(f"/{name}", summary) for name, summary in menus(registry)(roles)}
        assert set(helped[0]) <= menu <= set(expected)
        assert len(menu) == min(10, len(expected))
        assert "/help" in dict(menu)
        session = Session("", "ada", role).with_roles_of(user)
        state = ChatState(session=session if role is not Role.ANYONE else None)
        conversation = ChatConversation(registry, Place(), Incoming("place", "chat", "1"), state)
        suggested = await Completer(registry, lambda: 0.0).suggestions(conversation, "/")
        assert [(each.text, each.meaning) for each in suggested] == expected
        to_explain = await Completer(registry, lambda: 0.0).suggestions(conversation, "/help ")
        assert [(f"/{each.text}", each.meaning) for each in to_explain if "=" not in each.text] == expected
        assert [each.text for each in to_explain if "=" in each.text] == ["command="]  # not topic=


def _listed(reply: Reply) -> list[tuple[str, str]]:
    """The commands in a page of the help, with their summaries."""
    lines = [line.removeprefix("• ").partition(" · ") for line in reply.text.plain.splitlines()[1:-1]]
    return [(name, summary) for name, _space, summary in lines]


def test_the_topics_of_the_help_name_only_commands_that_exist(registry: Registry) -> None:
    assert {name for topic in TOPICS for name in topic.commands} <= registry.commands.keys()


def test_every_kind_of_event_has_a_notification() -> None:
    edits_a_message = lms_pb2.EVENT_KIND_ANSWER_COMPLETED
    assert notifications().keys() == set(lms_pb2.EventKind.values()) - {
        0,
        edits_a_message,
        lms_pb2.EVENT_KIND_POLL_CHANGED,
        lms_pb2.EVENT_KIND_THREAD_CHANGED,
        lms_pb2.EVENT_KIND_TAKEN_BACK,
    }
    assert TOPIC_OF_EVENT.keys() == notifications().keys()
    assert set(TOPIC_OF_EVENT.values()) == {"", *TOPIC_NAMES}


def test_help_explains_each_command_as_the_reference_does(registry: Registry) -> None:
    described = generate.commands_page(registry)
    for command in registry.commands.values():
        assert (
            f"### /{command.name}\n\n`{usage(command)}`\n\n{phrases.capitalize(command.summary)}."
            in described
        )
        assert f"Example: `{command.example}`" in described or command.example == f"/{command.name}"
        assert all(
            f"`{arg.name}`: {' '.join(str(arg.prompt).split())}" in described
            for arg in command.args_for_people
            if not arg.required
        )


async def test_help_and_reference_say_when_a_command_asks_for_confirmation(registry: Registry) -> None:
    instructor = Chat(registry)
    instructor.sign_in(Session("token", "grace", Role.INSTRUCTOR))
    described = generate.commands_page(registry)
    for name, when in {
        "announce": "Asks for confirmation.",
        "answer": "Asks for confirmation before it sends files or the tutor's answer, writes to a disabled",
        "correct": "Asks for confirmation before it sends files",
    }.items():
        assert f"\n{when}" in (await instructor.run("help", command=name)).text.plain
        assert f". {when}" in described


def test_the_reference_has_each_command_once_and_no_other(registry: Registry) -> None:
    headings = re.findall(r"^### /(\w+)$", generate.commands_page(registry), re.MULTILINE)
    assert sorted(headings) == sorted(registry.commands)


def test_the_reference_in_the_tree_is_current() -> None:
    """So a change of who may use a command shows on that page."""
    current = generate.commands_page(generate.full_registry())
    assert generate.COMMANDS_PAGE.read_text("utf-8") == current, "run `python -m bot.tools.generate`"


@pytest.mark.parametrize("language", LANGUAGES)
def test_telegram_can_show_every_menu(registry: Registry, language: str) -> None:
    """Names of 1 to 32 small letters, digits and underscores; descriptions of 1 to 256; 100 commands."""
    with using_language(language):
        for roles in ROLES:
            menu = menus(registry)(roles)
            assert len(menu) <= 100
            for name, summary in menu:
                assert re.fullmatch(r"[a-z0-9_]{1,32}", name)
                assert 1 <= len(summary) <= 256


# --- buttons, usage, passwords ---


def test_what_files_alone_can_be_for_has_a_button(registry: Registry) -> None:
    meant = {
        role: [
            command.name
            for command in registry.for_roles(frozenset({role}))
            if any(isinstance(arg, FilesArg) and not arg.unasked for arg in command.args)
        ]
        for role in Role
    }
    assert (meant[Role.ANYONE], meant[Role.STUDENT]) == ([], ["submit"])
    assert set(meant[Role.INSTRUCTOR]) | set(meant[Role.ADMINISTRATOR]) <= set(labels())


def test_the_usage_shows_what_is_needed_and_never_a_password(registry: Registry) -> None:
    commands = registry.commands
    assert usage(commands["grade"]) == "/grade <submission> <points> [feedback] [files]"
    assert usage(commands["submit"]) == "/submit <assignment> [text] [files]"
    assert usage(commands["login"]) == "/login <username>"
    assert usage(commands["password"]) == "/password"
    assert usage(commands["start"]) == "/start [code]"
    assert (
        usage(commands["upload"]) == "/upload [title] [topic=] <notify=> [tutor=] [at=] [replaces=] <files>"
    )


def test_a_command_that_takes_a_password_is_for_private_chats(registry: Registry) -> None:
    for command in registry.commands.values():
        assert not (command.works_in_groups and any(isinstance(arg, PasswordArg) for arg in command.args))
