"""No question, form or card swallows another request, and the user can go back to it with its values."""

from dataclasses import replace

import pytest

from bot.commands.registry import build_registry
from bot.core.dates import Calendar
from bot.core.messages import Role
from bot.core.parsing import parser
from bot.core.turn import dialog_steps as steps
from tests.bot.commands.conftest import Clock
from tests.cards.course import mid_term
from tests.cards.scenes import scenes

pytestmark = pytest.mark.slow

COMMANDS = build_registry(None, Calendar(Clock(), None), None).commands
CHATS = {Role.INSTRUCTOR: "grace", Role.STUDENT: "ada", Role.ADMINISTRATOR: "root"}
REQUESTS = {
    "staff": (
        ("give Barbara two more days for Diary", "extend"),
        ("excuse Barbara from Diary", "excuse"),
    ),
    "student": (
        ("I would like a regrade of my Proofs homework", "regrade"),
        ("I need two more days for Diary", "moretime"),
    ),
    "administrator": (
        ("disable the account of Barbara", "disable"),
        ("erase all data of Barbara", "erase"),
    ),
}


def buttons(replies):
    return [each for reply in replies for row in reply.buttons for each in row]


async def fault_at_open_dialog(course, chat):
    """Sends a request and goes back. The chat's state is as before afterwards."""
    before = course.store.load(chat)
    dialog, roles = before.dialog, before.session.roles
    command = COMMANDS[dialog.command]
    kind = "student" if Role.STUDENT in roles else "administrator" if chat == "root" else "staff"
    line, meant = next(each for each in REQUESTS[kind] if each[1] != dialog.command)
    if not roles & COMMANDS[meant].roles:
        return None
    said = len(course.place.said)
    try:
        replies = await course.play(f"{chat}: {line}")
        if any(each.data.startswith("useline:") for each in buttons(replies)):
            replies = await course.press(chat, buttons(replies)[command.takes_any_text])
        state = course.store.load(chat)
        if not (state.dialog and state.dialog.command == meant):
            return f"/{dialog.command} at “{dialog.asking}” has swallowed it: {replies[-1].text.plain[:200]}"
        given = steps.repeatable_words(command, dialog)
        if not (given or dialog.files) or dialog.origin in {each.origin for each in state.drafts}:
            return None
        back = [each for each in buttons(replies) if each.label in {"Go back to it", "Continue"}]
        replies = await course.press(chat, back[0]) if back else replies
        again = course.store.load(chat).dialog or replace(dialog, command="")
        if (again.command, again.files) != (
            dialog.command,
            dialog.files,
        ) or given.items() - again.words.items():
            return f"/{dialog.command} at “{dialog.asking}” is lost: {replies[-1].text.plain[:200]}"
        return None
    finally:
        course.store.save(chat, before)
        del course.place.said[said:]


async def answer(course, chat, command, asked):
    """With the first choice, or else with the value in the command's example."""
    choices = [
        each for each in buttons([course.place.said[-1][1]]) if each.data.startswith(("pick:", "done:"))
    ]
    example = parser.parse_arguments(parser.parse_call(command.example).body, command.args).words
    if choices:
        await course.press(chat, choices[0])
    else:
        await course.play(f"{chat}: {example.get(asked, 'final.txt')}")


@pytest.mark.parametrize("draws_forms", [False, True])
async def test_every_question_and_form_gives_way(draws_forms):
    faults, asked = [], set()
    async with mid_term() as course:
        course.place.capabilities = replace(course.place.capabilities, draws_forms=draws_forms)
        for name, command in COMMANDS.items():
            chat = next((chat for role, chat in CHATS.items() if role in command.roles), None)
            if chat is None or not any(arg.required or arg.parts for arg in command.args):
                continue
            await course.play(f"{chat}: /whoami")
            before = course.store.load(chat)
            await course.play(f"{chat}: /{name}")
            while (dialog := course.store.load(chat).dialog) and (name, dialog.asking) not in asked:
                asked.add((name, dialog.asking))
                faults.append(await fault_at_open_dialog(course, chat))
                is_last = sum(arg.required and arg.name not in dialog.words for arg in command.args) <= 1
                if not dialog.asking or command.takes_secret or (is_last and not command.always_confirms):
                    break  # the answer would be saved
                await answer(course, chat, command, dialog.asking)
            course.store.save(chat, before)
    assert len(asked) > 80
    assert not any(faults), "\n".join(filter(None, faults))


async def test_every_card_gives_way():
    faults, seen = [], set()
    for name, scene in scenes().items():
        if (command := name.partition(",")[0]) in seen:
            continue
        seen.add(command)
        async with mid_term() as course:
            await course.play(scene.script)
            chat = scene.script.partition(":")[0]
            state = course.store.load(chat)
            if state.dialog and state.session:
                faults.append(await fault_at_open_dialog(course, chat))
    assert len(faults) > 40
    assert not any(faults), "\n".join(filter(None, faults))


@pytest.mark.parametrize(
    "script",
    [
        "grace: /announce | give Barbara two more days for Diary",
        "grace: /feedback S2 | excuse Barbara from Diary",
        "ada: /regrade A6 | I need two more days for Diary",
    ],
)
async def test_one_tap_makes_a_line_the_asked_text(script):
    async with mid_term() as course:
        await course.play(f"{script} | [Use it as my answer]")
        dialog = course.store.load(script.partition(":")[0]).dialog
        assert script.rpartition(" | ")[2] in str(dialog.words if dialog else course.rows())


async def test_a_password_that_reads_like_a_request_needs_one_tap_and_is_not_stored():
    password = "show me the list of all students"
    async with mid_term() as course:
        replies = await course.play(f"root: /adduser niklaus student Niklaus Wirth | {password}")
        assert password not in str((replies, course.store.load("root")))
        await course.play("root: [It is the password]")
        assert await course.classroom.client.login("niklaus", password)


async def test_a_passphrase_is_taken_at_once():
    phrases = (
        "the blue house on my street",
        "not on my watch 42",
        "thank you for the music",
        "two more for the road",
        "it was the best of times",
        "no time to die 007",
        "my cat is in the garden",
    )
    async with mid_term() as course:
        await course.play("ada: /whoami")
        before, asked = course.store.load("ada"), []
        for phrase in phrases:
            replies = await course.play(f"ada: /password | {phrase}")
            asked += [phrase for each in buttons(replies) if each.label == "Use it as a new message"]
            course.store.save("ada", before)
        assert not asked


async def test_the_first_button_keeps_a_personal_message_from_the_assistants():
    async with mid_term() as course:
        replies = await course.play("ada: /personal | I need two more days for Diary")
        replies = await course.press("ada", buttons(replies[-1:])[0])
        assert "Assistants and classmates never see it" in replies[-1].text.plain


async def test_files_with_a_request_are_not_ignored():
    async with mid_term() as course:
        await course.play("root: /adduser | more.csv import this roster")
        dialog = course.store.load("root").dialog
        assert (dialog.command, [file.name for file in dialog.files]) == ("importusers", ["more.csv"])
