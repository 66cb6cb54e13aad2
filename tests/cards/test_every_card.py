"""Shows a card, lets others write, and presses. What is stored is compared row by row with what the same
press stores when nobody writes in between."""

from collections import Counter
from contextlib import suppress
from dataclasses import replace
from random import Random

import pytest

from bot.commands.routing import actions
from bot.core.dispatch.action_runner import ActionCall
from bot.core.richtext import plain
from tests.cards.action_scenes import ACTION_SCENES, CONFIRM_NOTHING
from tests.cards.course import answers, mid_term
from tests.cards.scenes import ONLY_UNRELATED, UNRELATED, scenes
from tests.seeds import seeds

pytestmark = pytest.mark.slow

SCENES = scenes() | ACTION_SCENES
RIVALS = sorted({each.rival for each in SCENES.values() if each.rival and not each.action})
_shown_changes = {}


async def shown(course, name):
    """Returns the chat, and the button or the action that writes."""
    scene = SCENES[name]
    chat = scene.script.partition(":")[0]
    await course.play(scene.script)
    return chat, await scene.action(course) if scene.action else course.button(chat, scene.button)


async def pressed(course, chat, button):
    before = course.rows()
    if isinstance(button, ActionCall):
        outcome = await course.act(chat, button)
        reply, question = outcome.reply, getattr(outcome.reply.result, "question", "")
        if question or outcome.effects is not None:
            reply = replace(reply, text=plain(question or reply.text.plain), refused=True)
        return course.change_since(before), reply
    replies = await course.press(chat, button)
    return course.change_since(before), replies[-1]


def asks_again(reply):
    return reply.refused or any(
        each.data.startswith(("confirm:", "anyway:")) for row in reply.buttons for each in row
    )


def people_and_work(change):
    return Counter({row: count for row, count in change.items() if row[0].startswith(("User", "Submission"))})


def without_version_numbers(change):
    return Counter(
        (table, key[:1] if table == "GradeVersion" else key, *cells)
        for table, key, *cells in change.elements()
    )


def without_column(change, table_name, column):
    return Counter(
        (table, key, *(cell for cell in cells if (table, cell[0]) != (table_name, column)))
        for table, key, *cells in change.elements()
    )


def as_drafts(change):
    """A new version that is a draft is the same, whether the one before it has been released or not."""
    return Counter(
        (table, key, *(cell for cell in cells if (cell[0], cell[-1]) != ("released_ms", None)))
        for table, key, *cells in change.elements()
    )


def without_place_in_week(change):
    """Keeps only how many items a week gets."""
    return Counter(row[:1] if row[0] == "WeekItem" else row for row in change.elements() if row[0] != "Week")


async def shown_change(name):
    """What the press stores when nobody writes in between. One press is enough for that."""
    if name not in _shown_changes:
        async with mid_term() as course:
            chat, button = await shown(course, name)
            _, card = course.place.said[-1]
            change, reply = await pressed(course, chat, button)
        assert not asks_again(reply), reply.text.plain
        if SCENES[name].button == "confirm:" and not SCENES[name].action:
            assert answers(card)[0] == button
            assert not answers(reply), reply.text.plain
        _shown_changes[name] = change
    return _shown_changes[name]


@pytest.mark.parametrize("seed", seeds(8))
@pytest.mark.parametrize("name", SCENES)
async def test_a_press_stores_the_shown_change_or_nothing(name, seed):
    expected = await shown_change(name)
    assert expected or name == "reveal"  # which only the audit log records
    others = Random(f"{name} {seed}").sample(RIVALS, 4)
    async with mid_term() as course:
        chat, button = await shown(course, name)
        for script in others:
            with suppress(LookupError):  # an earlier write can rule it out
                await course.play(script)
        change, reply = await pressed(course, chat, button)
    if asks_again(reply):
        assert not change, others
    else:
        if name == "erase":
            # Its card promises all of a person's texts. It counts only the work, since administrators may
            # learn nothing about grades and questions.
            change, expected = people_and_work(change), people_and_work(expected)
        if name == "excuse":
            # It keeps a colleague's newer feedback, so the same change can have a later number.
            change, expected = (as_drafts(without_version_numbers(each)) for each in (change, expected))
        if name == "review":
            # Its card names no work. Which of the least reviewed pieces is dealt is drawn at the press.
            change, expected = (without_column(each, "PeerReview", "piece") for each in (change, expected))
        if name == "ratinggrades":
            # Its card names no date. The new column is due when its assignment is.
            change, expected = (without_column(each, "Assignment", "due_ms") for each in (change, expected))
        if name == "week" and any("/week 1" in script for script in others):
            # The colleague has made the week, and the file comes after theirs.
            change, expected = without_place_in_week(change), without_place_in_week(expected)
        assert change in (expected, {}), (others, change - expected, expected - change)


@pytest.mark.parametrize("name", [name for name, scene in SCENES.items() if scene.rival])
async def test_after_a_rival_write_nothing_is_stored_and_the_new_card_says_what_is_different(name):
    async with mid_term() as course:
        chat, button = await shown(course, name)
        assert not (await course.play(SCENES[name].rival))[-1].refused
        change, reply = await pressed(course, chat, button)
        assert not change
        assert asks_again(reply)
        assert SCENES[name].difference in reply.text.plain.splitlines()[0]
        again = [each for row in reply.buttons for each in row if each.data.startswith("confirm:")]
        if again:
            change, reply = await pressed(course, chat, *again)
            assert change
            assert not asks_again(reply), reply.text.plain


@pytest.mark.sweep
@pytest.mark.parametrize("seed", seeds(4))
@pytest.mark.parametrize("name", SCENES)
async def test_unrelated_writes_never_bring_the_card_back(name, seed):
    others = Random(f"{name} {seed}").sample(ONLY_UNRELATED.get(name, UNRELATED), 3)
    async with mid_term() as course:
        chat, button = await shown(course, name)
        for script in others:
            assert not any(each.refused for each in await course.play(script))
        _, reply = await pressed(course, chat, button)
    assert not asks_again(reply), (others, reply.text.plain)


def test_every_action_has_a_scene_or_confirms_nothing():
    writes = {name for name, each in actions().items() if each.writes}
    assert writes - CONFIRM_NOTHING == {name.partition(",")[0] for name in ACTION_SCENES}


@pytest.mark.parametrize("name", ACTION_SCENES)
async def test_a_repeated_action_succeeds_again_and_stores_nothing(name):
    async with mid_term() as course:
        chat, call = await shown(course, name)
        await course.act(chat, call, "the same id")
        before = course.rows()
        again = await course.act(chat, call, "the same id")
        assert not course.change_since(before)
    assert not again.reply.refused, again.reply.text.plain
    assert again.effects is None
    assert not getattr(again.reply.result, "question", None)
