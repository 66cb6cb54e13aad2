"""What happens around a press that the nodes have refused."""

import asyncio
import re
from contextvars import Context
from uuid import uuid4

import pytest

from bot.client import Assignment, LmsError, Submission, Team
from bot.client.writing import Calls
from bot.core.previews import effects
from storage.state.models import submissions
from tests.bot.client.intercepting import intercept
from tests.cards.course import mid_term
from tests.cards.scenes import LONGER, LOWER, SCENES, TEAM_WORK, UNRELATED

pytestmark = pytest.mark.slow

TO_THE_DEADLINE = f"clock: {7 * 24 * 60}"
REFUSED_IN_TIME = f"""
{TO_THE_DEADLINE}
ada: /submit A5 Mine.
ada.2: /submit A5 From the phone. | [Hand in]
ada: [Hand in]
"""


def attempts(course, assignment):
    """Whether each of Ada's attempts is late."""
    with course.classroom.reading():
        table = submissions.Submission
        own = table.select().where(table.assignment == assignment, table.student == "ada")
        return {row.attempt: row.late for row in own}


@pytest.mark.parametrize("meanwhile", UNRELATED)
async def test_work_that_was_pressed_in_time_is_not_late_after_a_long_second_look(meanwhile):
    async with mid_term() as course:
        await course.play(f"{REFUSED_IN_TIME}clock: 40\n{meanwhile}\nada: [Hand in]")
        assert attempts(course, 5) == {1: False, 2: False}


async def test_a_late_attempt_during_the_second_look_does_not_make_the_timely_work_late():
    async with mid_term() as course:
        await course.play(f"{REFUSED_IN_TIME}clock: 40\nada.2: /submit A5 Late. | [Hand in]")
        await course.play("ada: [Hand in] | [Hand in]")
        assert attempts(course, 5) == {1: False, 2: True, 3: False}


@pytest.mark.parametrize(
    ("meanwhile", "joins"),
    [
        ("linus: /teams A7 | [Join]", True),
        ("ada: /team A7 barbara", False),
        ("ada: /teams A7 | [Leave]", False),
    ],
)
async def test_joining_asks_only_if_the_team_has_other_people_than_the_invitation(meanwhile, joins):
    async with mid_term() as course:
        await course.play("grace: /setteams A7 4 | [Confirm]\nada: /team A7 linus edsger\nedsger: /teams A7")
        (reply,) = await course.play(f"{meanwhile}\nedsger: [Join]")
        assert bool(reply.saved) is joins
        assert joins or (await course.play("edsger: [Confirm]"))[-1].saved


async def test_the_second_look_may_last_beyond_the_cutoff():
    async with mid_term() as course:
        await course.play(f"{TO_THE_DEADLINE}\nada: rough.txt /submit A3\n{TEAM_WORK}\nada: [Hand in]")
        assert "For: Ada and Linus" in (await course.play("clock: 20\nada: done"))[-1].text.plain
        await course.play("ada: [Hand in]")
        assert attempts(course, 3) == {1: False, 2: False}


@pytest.mark.parametrize("then", ["clock: 20\nada: final.txt", "clock: 1500\nada: [Hand in]"])
async def test_other_work_and_a_press_on_another_day_are_late_and_the_card_says_so(then):
    async with mid_term() as course:
        assert "LATE" in (await course.play(REFUSED_IN_TIME + then))[-1].text.plain
        await course.play("ada: [Hand in]")
        assert attempts(course, 5) == {1: False, 2: True}


async def test_a_card_from_before_the_deadline_hands_in_nothing_late():
    async with mid_term() as course:
        (card,) = await course.play(f"{TO_THE_DEADLINE}\nada: /submit A5 Mine.\nclock: 9\nada: [Hand in]")
        assert "The work is late now. Penalty: 10 %." in card.text.plain.splitlines()[0]
        (card,) = await course.play("clock: 1500\nada: [Hand in]")
        assert "Penalty: 20 %." in card.text.plain.splitlines()[0]
        assert attempts(course, 5) == {}
        await course.play("clock: 60\nada: [Hand in]")
        assert attempts(course, 5) == {1: True}


@pytest.mark.parametrize("name", ["submit", "extend", "release, button"])
async def test_a_second_press_of_the_old_button_does_not_confirm_the_new_card(name):
    scene = SCENES[name]
    chat = scene.script.partition(":")[0]
    async with mid_term() as course:
        await course.play(scene.script)
        button = course.button(chat, scene.button)
        await course.play(scene.rival)
        before = course.rows()
        for _ in range(2):
            await course.press(chat, button)
        assert not course.change_since(before)


async def test_a_repeated_request_gets_its_stored_outcome_although_the_effects_have_changed(monkeypatch):
    save = Calls._save

    async def without_answer(*arguments):
        await save(*arguments)
        raise LmsError("UNKNOWN", "OUTCOME_UNKNOWN", "The answer was lost.")

    async with mid_term() as course:
        with monkeypatch.context() as patch:
            patch.setattr(Calls, "_save", without_answer)
            await course.play(f"{SCENES['extend'].script} | [Confirm]")
        await course.play(LONGER)
        before = course.rows()
        (reply,) = await course.play("grace: [Check now]")
        assert reply.saved
        assert not course.change_since(before)


async def test_the_button_of_a_list_releases_no_assignment_without_its_card():
    async with mid_term() as course:
        before = course.rows()
        *_list, card = await course.play("grace: /pending A2 | [Release]")
        assert "Linus gets" in card.text.plain
        assert not course.change_since(before)


async def test_a_button_is_checked_after_the_bot_has_forgotten_its_effects():
    async with mid_term() as course:
        await course.play(f"grace: /release A2\n{LOWER}")
        effects._shown.clear()
        (card,) = await course.play("grace: [Release]")
        assert card.refused
        assert "Linus gets 3 / 20." in card.text.plain


async def test_showing_a_card_does_nothing_that_is_no_post():
    async with mid_term() as course:
        await course.play("root: /backup")
        assert not course.classroom.kinds["record_backup"]
        await course.play("root: [Confirm]")
        assert course.classroom.kinds["record_backup"] == 1


@pytest.mark.parametrize(("wait", "reassures"), [("clock: 1", False), (TO_THE_DEADLINE, True)])
async def test_the_new_card_names_the_teams_work_and_speaks_of_time_only_near_the_deadline(wait, reassures):
    async with mid_term() as course:
        (card,) = await course.play(f"{wait}\nada: rough.txt /submit A3\n{TEAM_WORK}\nada: [Hand in]")
        assert "This replaces your team's attempt 1 (final.txt)" in card.text.plain
        assert ("You pressed in time." in card.text.plain) is reassures


async def test_typed_points_are_not_saved_out_of_another_maximum():
    async with mid_term() as course:
        await course.play("ada: /submit A7 Mine. | [Hand in]\ngrace: /gradenext A7 others=yes")
        await course.play("alan: /changeassignment A7 points 100 | [Confirm]")
        before = course.rows()
        for line in ("oops wrong student", "4 Good."):
            await course.play(f"grace: {line}")
        assert not course.change_since(before)
        saved, *_ = await course.play("grace: [Give 4 / 100]")
        assert saved.saved


async def test_save_names_the_member_whom_a_colleague_has_graded():
    async with mid_term() as course:
        await course.play(f"{TEAM_WORK}\ngrace: /gradenext A3 others=yes\nalan: /grade S6 5 replaces=v0.-")
        assert course.button("alan", "Release to").label == "Release to Linus"
        (card,) = await course.play("grace: [Save]")
        assert "Already graded: Linus." in card.text.plain.splitlines()[0]


@pytest.mark.parametrize("rival", ["ada", "linus"])
@pytest.mark.parametrize(
    ("read", "kind"),
    [("effects_of_submission", str), ("get", Assignment), ("get_all", Submission), ("get_all", Team)],
)
async def test_work_that_arrives_between_the_reads_of_a_card_is_counted_and_never_replaced_unseen(
    monkeypatch, rival, read, kind
):
    async with mid_term() as course:
        await course.play(
            "grace: /setteams A7 ada linus | [Confirm]\nada: /submit A7 First. | [Hand in] | /submit A7"
        )
        other_device = course.classroom.client.as_user(course.classroom.open_session(rival))

        async def after_other_work(proceed):
            work = other_device.submit(uuid4().hex, "A7", "Other.", ())
            await asyncio.create_task(work, context=Context())
            return await proceed()

        with monkeypatch.context() as patch:
            intercept(patch, read, kind, after_other_work)
            (card,) = await course.play("ada: Mine.")
        offered, replaced = map(int, re.findall(r"attempt (\d+)", card.text.plain))
        assert offered == replaced + 1
        newest = max(attempts(course, 7))
        assert newest > 1

        (reply,) = await course.play("ada: [Hand in]")
        if reply.refused:
            card, (reply,) = reply, await course.play("ada: [Hand in]")
        assert f"This replaces your team's attempt {newest} " in card.text.plain
        assert reply.saved
        handed_in = await other_device.get_all(Submission, assignment_id="A7")
        assert [each.text for each in handed_in][newest:] == ["Mine."]
