"""Zeros and releases for all assignments with one card."""

import pytest
import pytest_asyncio

from bot.client import Assignment, LmsClient, LmsError
from tests.cards.course import mid_term
from tests.cards.scenes import LONGER, LOWER

pytestmark = pytest.mark.slow

OPEN_REGRADE = "1 regrade request is still open. The student sees “Waiting” until you close it."
AFTER_DUE = f"clock: {8 * 24 * 60}"


@pytest_asyncio.fixture
async def course():
    async with mid_term() as course:
        yield course


async def said(course, script):
    return (await course.play(script))[-1].text.plain


async def labels(course, script):
    return [each.label for row in (await course.play(script))[-1].buttons for each in row]


def staff(course):
    return course.classroom.client.as_user(course.classroom.open_session("alan"))


async def drafts(course):
    return {each.title: each.drafts for each in await staff(course).get_all(Assignment) if each.drafts}


async def test_one_card_ends_the_term(course):
    card = await said(course, f"{AFTER_DUE}\ngrace: /missing *")
    assert card.startswith("Give 29 zeros")
    assert "before they joined: Dora Dahl" in card
    assert "Proofs · Barbara, Dora Dahl\n" in card
    card = await said(course, "grace: [Cancel] | /gradebook csv | [Release all]")
    assert "0 points for missing work: Barbara, Dora Dahl." in card
    assert "Proofs · 4 grades · 1 submission is not graded yet." in card
    assert await said(course, "grace: [Release]") == f"Released 33 grades\n{OPEN_REGRADE}"
    assert not await drafts(course)
    assert "No missing work" in await said(course, "grace: /missing *")
    assert "no draft grades" in await said(course, "grace: /release *")


async def test_open_assignments_are_left_out_and_named(course):
    card = await said(course, "grace: /release | [All assignments]")
    assert "Proofs\nIt is still open." in card.partition("Left out")[2]
    await course.play("grace: [Release]")
    assert await drafts(course) == {"Proofs": 2, "Once": 1}
    assert "Once\nIt is still open." in await said(course, "grace: /release *")
    assert "Release 1 grade" in await said(course, "grace: [Once]")


async def test_extensions_late_periods_and_held_work_get_neither_zeros_nor_a_release(course):
    await course.play(LONGER.replace("ada", "barbara"))
    await course.play('grace: /changeassignment A6 cutoff "2026-11-20 12:00" | [Confirm]')
    await course.play(f"grace: /grade A3 barbara 1\nclock: {7 * 24 * 60 - 1}")
    sent_at = course.clock()
    await course.play("clock: 60")
    edsger = course.classroom.client.as_user(course.classroom.open_session("edsger"))
    await edsger.submit("sent in time", "A3", "Mine.", (), sent_at=sent_at)
    for command in ("missing", "release"):
        left_out = (await said(course, f"grace: /{command} *")).partition("Left out")[2]
        assert "Proofs\nNot due yet, because of an extension: Barbara" in left_out
        assert "Once\nIt is still open." in left_out
        assert "Project\nWork waits under" in left_out
        await course.play("grace: [confirm:]")
    assert await drafts(course) == {"Proofs": 2, "Project": 1, "Once": 1}


async def test_held_scores_stay_held(course):
    await course.play('grace: quiz.txt /newquiz Held "2026-11-12 12:00" hold=yes | [Confirm]')
    await course.play("ada: /quiz A8 | a majority")
    assert "Held\nIts scores are held back" in await said(course, "grace: /release *")
    await course.play("grace: [Release]")
    assert (await drafts(course))["Held"] == 1


async def test_no_zero_is_saved_if_somebody_hands_in_after_the_card(course):
    before = await drafts(course)
    await course.play(f"{AFTER_DUE}\ngrace: /missing *\nada: /submit A7 Late. | [Hand in]")
    reply = await said(course, "grace: [Give 0 points]")
    assert (
        "Nothing was saved: one of these students has just handed in" in reply and "\nGive 28 zeros" in reply
    )
    assert await drafts(course) == before


async def test_only_the_grades_of_the_card_are_released(course):
    await course.play(f"{AFTER_DUE}\ngrace: /release *\n{LOWER}\nalan: /missing A7 | [Give 0 points]")
    assert "Proofs\nIts grades or submissions have changed" in await said(course, "grace: [Release]")
    assert await drafts(course) == {"Proofs": 2, "Diary": 5}


async def test_the_card_returns_if_nothing_could_be_released(course):
    await course.play("grace: /release *\nalan: /missing A1 | [Give 0 points]")
    assert "nothing was saved.\nRelease 4 grades?" in await said(course, "grace: [Release]")
    assert await said(course, "grace: [Release]") == f"Released 4 grades\n{OPEN_REGRADE}"


@pytest.mark.parametrize(("code", "reason"), [("UNAVAILABLE", "NO_QUORUM"), ("UNKNOWN", "OUTCOME_UNKNOWN")])
async def test_a_retry_releases_the_rest_and_no_newer_draft(course, monkeypatch, code, reason):
    release = LmsClient.release

    async def interrupted(client, request_id, assignment_id):
        if assignment_id == "A6":
            raise LmsError(code, reason, "")
        return await release(client, request_id, assignment_id)

    await course.play(f"{AFTER_DUE}\ngrace: /release *")
    with monkeypatch.context() as patch:
        patch.setattr(LmsClient, "release", interrupted)
        assert "Nothing was saved" not in await said(course, "grace: [Release]")
    assert await drafts(course) == {"Once": 1}
    assert await said(course, f"{LOWER}\ngrace: [repeat:]") == f"Released 33 grades\n{OPEN_REGRADE}"
    assert await drafts(course) == {"Proofs": 1}


async def test_a_section_and_an_assistants_permissions_limit_both(course):
    before = await drafts(course)
    assert "Gave 6 zeros" in await said(course, f"{AFTER_DUE}\ntess: /missing * | [Give 0 points]")
    assert "you need the permission" in await said(course, "tess: /release *")
    script = "grace: /gradebook section=Lab | [Release all] | [Release]"
    assert "Released 6 grades" in await said(course, script)
    assert await drafts(course) == before


async def test_the_title_all_means_its_assignment(course):
    await course.play(f'grace: /newassignment All 5 "2026-11-12 12:00" Go. | [Confirm]\n{AFTER_DUE}')
    assert "0 points for All?" in await said(course, "grace: /missing all")


async def test_a_person_is_offered_only_assignments_with_draft_grades(course):
    with_drafts = await drafts(course)
    offered = [label.partition(" (")[0] for label in await labels(course, "grace: /release")]
    assert len(with_drafts) > 1
    assert sorted(offered) == sorted([*with_drafts, "All assignments"])
