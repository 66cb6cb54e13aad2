"""The Undo button, /undo and the word "undo", through the whole bot."""

import pytest

from bot.client import Extension
from bot.commands.chat.undo import CORRECTED_BY
from bot.core.turn.undoing import CHANGES_MAX
from bot.tools.generate import full_registry
from tests.bot.commands.chatting import labels
from tests.cards.course import answers, mid_term
from tests.cards.scenes import WRITING

pytestmark = pytest.mark.slow


def extend(student, day=14):
    return f'/extend A2 {student} "2026-11-{day} 12:00" | [Confirm]'


async def extensions(course):
    """The day of each extension for A2."""
    client = course.classroom.client.as_user(course.classroom.open_session("alan"))
    return {each.student: each.due.day for each in await client.get_all(Extension, assignment_id="A2")}


async def last(course, script):
    return (await course.play(script))[-1]


async def test_the_button_undoes_at_once_and_only_once():
    async with mid_term() as course:
        result = await last(course, f"grace: {extend('ada')}")
        undo = result.buttons[-1][0]
        assert undo.label == "Undo"
        await course.play(f"grace: {extend('linus')}")
        (undone,) = await course.press("grace", undo)
        assert undone.saved
        assert "no longer has an extension for Proofs" in undone.text.plain
        assert "Undo" not in labels(undone)
        assert await extensions(course) == {"linus": 14}
        (again,) = await course.press("grace", undo)
        assert (again.refused, again.text.plain) == (True, "This is already undone.")


@pytest.mark.parametrize("line", ["/undo", "undo", "Rückgängig!"])
async def test_a_line_says_what_it_restores_and_goes_back_one_change_at_a_time(line):
    async with mid_term() as course:
        card = await last(course, f"grace: {extend('ada')} | {extend('ada', 16)} | {line}")
        assert "has until Sat 14 Nov 2026 12:00 UTC for Proofs again" in card.text.plain
        assert await extensions(course) == {"ada": 16}
        await course.play("grace: [Undo]")
        assert await extensions(course) == {"ada": 14}
        await course.play(f"grace: {line} | yes")
        assert await extensions(course) == {}
        nothing = await last(course, f"grace: {line}")
        assert (nothing.refused, nothing.text.plain) == (True, "There is nothing to undo in this chat.")


async def test_the_rows_of_one_request_are_undone_together():
    async with mid_term() as course:
        result = await last(
            course, "grace: give ada 2 more days and linus 3 more days for Proofs | [Confirm]"
        )
        assert await extensions(course) == {"ada": 14, "linus": 15}
        assert labels(result).count("Undo") == 1
        await course.play("grace: [Undo]")
        assert await extensions(course) == {}


async def test_a_colleagues_later_change_stays():
    async with mid_term() as course:
        await course.play(f"grace: {extend('ada')} | /undo\nalan: {extend('ada', 19)}")
        refusal = await last(course, "grace: [Undo]")
        assert refusal.refused
        assert "Alan" in refusal.text.plain
        assert await extensions(course) == {"ada": 19}


async def test_a_final_change_says_so_on_its_card_and_shields_the_one_before():
    final = "Sent messages cannot be recalled."
    async with mid_term() as course:
        card = await last(course, f"grace: {extend('ada')} | /message ada Come by.")
        assert card.text.plain.count(final) == 1
        assert "Undo" not in labels(await last(course, "grace: [Send]"))
        refusal = await last(course, "grace: undo")
        assert refusal.refused
        assert final in refusal.text.plain
        assert not answers(refusal)
        assert await extensions(course) == {"ada": 14}


@pytest.mark.parametrize(
    ("before", "script", "final"),
    [
        ("", "root: /teach", "This cannot be undone."),
        (WRITING, "grace: /addtime A8 5", "Added time cannot be taken back."),
        (WRITING, "grace: /addtime A8 5 ada", "Added time cannot be taken back."),
        ("grace: /release S5", "grace: /resolve R1", "cannot be recalled."),
        ("", "grace: /resolve R1 close=no Which page?", "cannot be recalled."),
        ("", "grace: /allowattempt A6 ada", "This cannot be undone."),
        ("", 'grace: /decide Q4 "2026-11-15 12:00"', "cannot be recalled."),
        ("", "root: /resetpassword ada", "cannot be restored."),
        ("", "root: /erase linus", "cannot be undone."),
        ("", "grace: /scheduled P1 cancel", "cannot be restored."),
    ],
)
async def test_a_final_write_says_so_before_it_is_saved(before, script, final):
    async with mid_term() as course:
        await course.play(before)
        rows = course.rows()
        card = await last(course, script)
        assert card.text.plain.count(final) == 1
        assert not course.change_since(rows)
        await course.press(script.partition(":")[0], answers(card)[0])
        assert course.change_since(rows)


async def test_a_scheduled_item_that_is_published_now_can_be_undone():
    async with mid_term() as course:
        await course.play("grace: /scheduled P1 now | [Confirm]")
        assert "The exam is near" in (await last(course, "ada: /announcements")).text.plain
        assert (await last(course, "grace: /undo | [Undo]")).saved
        assert "The exam is near" not in (await last(course, "ada: /announcements")).text.plain


async def test_a_change_without_an_undo_offers_its_correction():
    async with mid_term() as course:
        refusal = await last(course, "root: /adduser zoe student Zoe Zed | [pick:] | /undo")
        assert [row.data for rows in refusal.buttons for row in rows] == ["rename", "disable"]


def test_corrections_name_commands():
    names = {*CORRECTED_BY, *(name for each in CORRECTED_BY.values() for name in each)}
    assert names <= full_registry().commands.keys()


async def test_reading_is_no_change():
    async with mid_term() as course:
        await course.play(
            f"grace: {extend('ada')} | /questions Q3 | /gradenext A2 | /cancel | /undo | [Undo]"
        )
        assert await extensions(course) == {}


async def test_undo_cancels_an_open_card_and_nothing_else():
    async with mid_term() as course:
        reply = await last(course, f"grace: {extend('ada')} | /announce Hello. | undo")
        assert "Nothing was saved" in reply.text.plain
        assert course.store.load("grace").dialog is None
        assert await extensions(course) == {"ada": 14}


async def test_a_students_undo_neither_asks_the_tutor_nor_changes_a_draft():
    async with mid_term() as course:
        before = course.rows()
        assert "hand in again" in (await last(course, "ada: undo")).text.plain
        assert not course.change_since(before)
        await course.play("ada: /submit A7 Mine. | undo")
        assert course.store.load("ada").dialog.words["text"] == "Mine."


async def test_a_write_that_changes_nothing_has_no_tick_and_is_no_change():
    async with mid_term() as course:
        await course.play(f"grace: /regradewindow 9 | [Confirm] | {extend('ada')}")
        reply = await last(course, "grace: /regradewindow 9 | [Confirm]")
        assert reply.text.plain.startswith("Nothing has changed")
        assert not (reply.saved or reply.refused or "Undo" in labels(reply))
        await course.play("grace: /undo | [Undo]")
        assert await extensions(course) == {}


async def test_a_chat_keeps_only_its_last_changes():
    async with mid_term() as course:
        for day in range(14, 16 + CHANGES_MAX):
            await course.play(f"grace: {extend('ada', day)}")
        assert len(course.store.load("grace").changes) == CHANGES_MAX
