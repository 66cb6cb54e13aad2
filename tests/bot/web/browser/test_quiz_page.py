"""A quiz as one page."""

import pytest
from playwright.async_api import expect

from bot.client import Quiz
from tests.bot.web.browser.tabs import PHONE
from tests.bot.web.client import text_of

pytestmark = pytest.mark.asyncio(loop_scope="module")

QUESTIONS = """Which majority has $n = 5$ servers?
- <b>2</b>
* $\\lceil n/2 \\rceil$
> The key.

What does every term have? (2 points)
[x] a number
[ ] two leaders
[x] at most one `leader`

Who does what? (2 points)
[matching]
- leader -> sends heartbeats
- follower -> votes

How often does it send them?
= 50 ms

Which message does it send?
= AppendEntries

Why must a majority agree? (5 points)
[essay]
"""
ESSAY = '  Two "majorities" \\ overlap.\n\nstep=2'


async def test_answers_are_saved_changed_and_handed_in_as_shown(site) -> None:
    grace = await site.other("grace")
    await grace.say("/newquiz Raft +7d", files=[await grace.upload("q.txt", QUESTIONS.encode())])
    await grace.press("Confirm")
    ada = await site.open("ada", **PHONE)
    page = await ada.say("/quiz Raft", "Question 6")
    one, several, pairs, number, _line, essay = (page.locator("fieldset").nth(at) for at in range(6))
    messages = await ada.history.locator(".message").count()

    await one.get_by_label("<b>2</b>").check()
    await expect(one.get_by_role("status")).to_contain_text("Saved")
    await ada.page.keyboard.press("ArrowDown")
    await several.get_by_label("a number").check()
    await several.get_by_label("at most one").check()
    await expect(several.get_by_role("status")).to_contain_text("Saved")
    await expect(several.get_by_label("at most one")).to_be_focused()
    await ada.check_screen("quiz-phone")
    await pairs.get_by_label("follower").select_option(label="votes")
    # Keys for scrolling change no answer that is out of view.
    await ada.resize({**PHONE["viewport"], "height": 500})
    for chosen, key in (
        (one.get_by_role("radio").last, "ArrowDown"),
        (several.get_by_label("a number"), "Space"),
        (pairs.get_by_label("follower"), "PageUp"),
    ):
        await chosen.focus()
        await essay.evaluate("(field) => field.scrollIntoView()")
        await expect(chosen).not_to_be_in_viewport()
        await ada.page.keyboard.press(key)
        assert await chosen.evaluate("(input) => input.checked ?? input.value === 'b'"), key
    await ada.resize(PHONE["viewport"])
    await number.get_by_role("textbox").fill("fifty")
    await number.get_by_role("textbox").press("Enter")
    await expect(number.get_by_role("status")).to_contain_text("Not saved: “fifty” is not a number")
    await ada.screenshot("quiz-refused-phone")
    await number.get_by_role("textbox").fill("50 ms")
    await essay.get_by_role("textbox").focus()
    await expect(number.get_by_role("status")).to_contain_text("Saved")
    await expect(ada.history.locator(".message")).to_have_count(messages)

    # The essay survives a lost connection and a reload.
    ada.failures_allowed = "ERR_FAILED"
    await ada.intercept("api/actions/save_answer", lambda route: route.abort())
    await essay.get_by_role("textbox").fill(ESSAY)
    ada.page.once("dialog", lambda question: question.accept())
    await ada.page.wait_for_function("Object.values(localStorage).some((copy) => copy.length > 600)")
    await ada.page.reload()
    await expect(essay.get_by_role("status")).to_contain_text("Saved")
    await expect(essay.get_by_role("textbox")).to_have_value(ESSAY)
    await expect(one.get_by_role("radio").last).to_be_checked()

    # Back returns from a list to the quiz.
    await ada.place("Grades").click()
    await expect(ada.view).to_contain_text("no grades")
    await ada.page.go_back()
    await expect(one).to_be_in_viewport()

    # Another device changes answers, which this page neither overwrites nor hands in unseen.
    other = await site.other("ada")
    await other.say("/quiz Raft")
    await other.press("◀ Previous")
    assert "Saved: 60 ms" in text_of(await other.say("60"))
    await other.say("Vote")
    await number.get_by_role("textbox").fill("55")
    await ada.button("Hand in").click()
    await expect(number.get_by_role("status")).to_contain_text("Not saved: You have changed your answer")
    await expect(ada.button("Hand in now")).to_have_attribute("aria-disabled", "true")
    await number.get_by_role("button", name="Use the saved answer").click()
    await expect(number.get_by_role("textbox")).to_have_value("60")
    asking = page.get_by_role("group", name="Hand in the quiz?")
    await expect(asking).to_contain_text("Not answered: Question 5Incomplete: Question 3")
    await asking.scroll_into_view_if_needed()
    await ada.check_screen("quiz-hand-in-phone")
    await ada.press("Hand in now", "Not handed in")
    await expect(page.get_by_role("textbox").nth(1)).to_have_value("Vote")
    await ada.button("Hand in").click()
    result = await ada.press("Hand in now", "The other questions have earned 4 / 7")
    await expect(result).to_be_in_viewport()
    await expect(ada.history.locator("fieldset")).to_have_count(0)
    await ada.screenshot("quiz-result-phone")
    assert ESSAY in text_of(await grace.say("/submissions S1"))
    await expect(result).not_to_contain_text("Wrong")
    for attempts, line in ((2, "/changeassignment A1"), (2, "/newquiz Terms +7d"), (1, "/newquiz Terms +7d")):
        files = [await grace.upload("q.txt", QUESTIONS.encode())] if "new" in line else []
        card = text_of(await grace.say(f"{line} attempts={attempts}", files=files))
        assert ("which answers were right" in card) == (attempts > 1)
        await grace.press("Cancel")


async def test_a_quiz_in_a_message_that_0_6_0_has_stored_continues(site) -> None:
    grace = await site.other("grace")
    await grace.say(
        "/newquiz Raft +7d", files=[await grace.upload("q.txt", b"Which?\n- one\n* two\n\nWhy?\n[essay]")]
    )
    await grace.press("Confirm")
    ada = await site.open("ada")
    page = await ada.say("/quiz Raft", "Question 2")

    async def without_new_fields(route) -> None:
        snapshot = await (await route.fetch()).json()
        (quiz,) = (each for message in snapshot["messages"] for each in message["blocks"] if "quiz" in each)
        del quiz["endsAt"]  # the migration adds only the version
        await route.fulfill(json=snapshot)

    await ada.intercept("api/chat", without_new_fields)
    await ada.page.reload()
    await page.get_by_label("two").check()
    await expect(page.locator(".quiz-saved")).to_have_count(1)
    stored = await site.client.as_user(site.classroom.open_session("ada")).get(Quiz, "A1")
    assert [each.choices for each in stored.answers] == [(1,)]
