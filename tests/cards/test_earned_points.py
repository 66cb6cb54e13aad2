"""Held late work, an earlier attempt that counts, and identical work, as people meet them in the chat."""

import re

import pytest

from tests.cards.course import FILES, mid_term

pytestmark = pytest.mark.slow

COPIED = """
clock: 14400
grace: newer.md /upload "Proofs solutions" notify=no
ada: /submit A2 Copied.
"""


async def said(course, script):
    return (await course.play(script))[-1].text.plain


def buttons(reply):
    return [each for row in reply.buttons for each in row]


async def test_work_after_the_solution_is_accepted_only_beside_that_question():
    async with mid_term() as course:
        card = await said(course, COPIED)
        receipt = await said(course, "ada: [Hand in]")
        for text in (card, receipt):
            assert "The solution has been published, so late work counts only if an instructor" in text
            assert "This replaces" not in text
        assert "Until then, attempt 1 counts." in card
        assert receipt.startswith("Stored your work for Proofs")
        assert "This replaces your work that is already waiting" in await said(
            course, "ada: /submit A2 More."
        )

        for command in ("/news", "/pending", "/submissions waiting=yes"):
            reply = (await course.play(f"grace: {command}"))[-1]
            assert "late, after the solution was published" in reply.text.plain, command
            assert not any("accept=" in each.data for each in buttons(reply))
        open_work = "grace: /submissions " + re.search(r"Receipt: (S\d+)", receipt)[1]
        work = (await course.play(open_work))[-1]
        assert "it may be a copy. Should it count anyway?" in work.text.plain
        assert [each.label for each in buttons(work)][:2] == ["Accept despite the solution", "Turn down"]

        await course.play("grace: [Turn down]")
        assert "Does not count" in await said(course, "ada: /cancel | /submissions A2")
        await course.play(f"{open_work} | [Accept despite the solution]")
        assert "attempt 2" in await said(course, "grace: /pending A2")


async def test_a_withdrawn_solution_holds_work_and_an_allowed_attempt_is_not_held():
    async with mid_term() as course:
        await course.play(f"{COPIED}grace: /withdraw M2 | yes")
        assert "Stored your work" in await said(course, "linus: /submit A2 Copied. | [Hand in]")
        await course.play("grace: /allowattempt A2 edsger | [Allow]")
        assert "Handed in Proofs, attempt 2" in await said(course, "edsger: /submit A2 Again. | [Hand in]")
        assert "Handed in Diary" in await said(course, "edsger: /submit A7 Other work. | [Hand in]")


async def test_the_timely_attempt_counts_until_that_is_undone():
    async with mid_term() as course:
        await course.play("""
ada: /submit A5 In time. | [Hand in]
clock: 14400
ada: /submit A5 Late. | [Hand in]
grace: /grade S7 12 | /release S7
ada: /regrade A5 Please grade my first attempt.
""")
        earlier = (await course.play("grace: /submissions S7 | [All attempts] | /submissions S6"))[-1]
        assert not any(each.label == "Grade it" for each in buttons(earlier))
        assert "nor does its released grade" in await said(course, "grace: [Count attempt 1]")
        assert "Attempt 1 counts now" in await said(course, "grace: yes")
        assert "Please grade my first attempt" in await said(course, "grace: /regrades R2")
        await course.play("grace: /undo | yes")
        assert "/ 12" in await said(course, "ada: /grades A5")

        await course.play("grace: /submissions S6 | [Count attempt 1] | yes | /grade S6 11 | /release S6")
        assert "11 / 12" in await said(course, "ada: /grades A5")
        assert "chosen an earlier attempt" in await said(course, "ada: /submissions S7")
        assert "Hand in Leap, attempt 3?" in await said(course, "ada: /submit A5 Third.")


@pytest.mark.parametrize("release", ["/release A7", "/release A7 count=2", "/release S6", "/release *"])
async def test_identical_work_is_named_before_any_release(release, monkeypatch):
    monkeypatch.setitem(FILES, "same.py", b"print('leap')\n" * 20)
    async with mid_term() as course:
        await course.play("""
ada: same.py /submit A7 | [Hand in]
linus: same.py /submit A7 | [Hand in]
clock: 14400
grace: /grade S6 5 | /grade S7 5
""")
        assert "the same file or text, byte for byte: Ada, Linus." in await said(course, f"grace: {release}")
        assert "5 / 5" not in await said(course, "ada: /grades A7")


async def test_a_student_whose_only_work_is_held_reads_that_it_waits():
    async with mid_term() as course:
        await course.play('clock: 14400\ngrace: newer.md /upload "Diary solutions" notify=no')
        assert "Diary" in (await said(course, "ada: /grades")).partition("Still to come")[0]
        assert "Stored your work" in await said(course, "ada: /submit A7 Copied. | [Hand in]")
        missing, _heading, coming = (await said(course, "ada: /grades")).partition("Still to come")
        assert "Diary" not in missing
        assert re.search("Diary.*Waits for an instructor", coming)
        assert "Your work: Waits for an instructor" in await said(course, "ada: /assignments A7")
        reply = (await course.play("ada: /submissions A7"))[-1]
        assert re.search(
            "No submission counts yet.*waits for an instructor.*Diary", reply.text.plain, re.DOTALL
        )
        assert "To accept" not in [each.label for each in buttons(reply)]


async def test_a_grade_for_held_work_leads_to_the_decision_and_then_to_the_attempt():
    async with mid_term() as course:
        held = re.search(r"Receipt: (S\d+)", await said(course, f"{COPIED}ada: [Hand in]"))[1]
        grade = f"grace: /grade {held} clarity:5,proof:5"
        refusal = (await course.play(grade))[-1]
        assert "accept it first" in refusal.text.plain
        assert [each.data for each in buttons(refusal)] == [f"submissions:{held}"]
        await course.play(f"grace: /submissions {held} | [Accept despite the solution]")
        refusal = (await course.play(grade))[-1]
        assert refusal.text.plain.startswith("This work was accepted")
        assert "Grade the newest attempt" in [each.label for each in buttons(refusal)]


async def test_a_withdrawal_counts_the_grades_for_work_that_was_not_handed_in():
    async with mid_term() as course:
        await course.play("grace: /grade A7 ada 4 | /grade A7 linus 3")
        assert "2 students have a grade." in await said(course, "grace: /withdrawassignment A7")
