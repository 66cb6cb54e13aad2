"""Answers and work that the page could not send before a deadline."""

import asyncio
import re
import time
from datetime import UTC, datetime, timedelta

import pytest
import pytest_asyncio
from playwright.async_api import expect

from bot.client import Assignment, NewExtension, Quiz, Submission
from lms_cluster.classroom.quizzes import late_answers
from tests.bot.web.browser.conftest import Site
from tests.bot.web.browser.coursework import QUESTIONS, field
from tests.bot.web.browser.tabs import PHONE, SECONDS_MAX, Tab
from tests.bot.web.client import text_of
from tests.solo.classroom import seated
from tests.waiting import eventually

pytestmark = [pytest.mark.asyncio(loop_scope="module"), pytest.mark.usefixtures("probe")]

TEXTS = {0: "Two majorities overlap.", 1: "leader", 4: "By votes. " * 300}
KEPT = "Your instructors have it"
SERVER_AHEAD = """async () => {
  const { serverNow } = await import("./static/probe.js");
  return serverNow() - Date.now();
}"""


@pytest_asyncio.fixture(loop_scope="module")
async def site(browser, tmp_path):
    """The nodes' clock and the bot's are ahead by `site.ahead[0]`. The nodes' is behind until `publish`."""
    ahead, behind = [timedelta()], [timedelta(minutes=1)]
    async with seated(lambda: datetime.now(UTC) + ahead[0] - behind[0]) as classroom:
        site = Site(browser, classroom, tmp_path)
        site.ahead, site.behind = ahead, behind
        await site.start(clock=lambda: time.time() + ahead[0].total_seconds())
        try:
            async with site.visitors:
                yield site
        finally:
            await site.stop()


async def publish(site, grace) -> None:
    """A minute ago. The server dates requests back by a second, and the nodes believe no time before the
    assignment existed."""
    await grace.press("Confirm")
    site.behind[0] = timedelta()


async def opened(site, change: str = "") -> Tab:
    grace = site.grace = await site.other("grace")
    await grace.say("/newquiz Raft +1h", files=[await grace.upload("q.txt", QUESTIONS)])
    await publish(site, grace)
    if change:
        await grace.say(f"/changeassignment A1 {change}")
        await grace.say("yes")
    ada = await site.open("ada", **PHONE)
    ada.failures_allowed = "ERR_|40|50"
    await ada.say("/quiz Raft", "Question 5")
    return ada


async def begun(site, change: str = "") -> Tab:
    ada = await opened(site, change)
    await field(ada, 0).get_by_role("textbox").fill("First thought")
    await field(ada, 2).get_by_label("one").check()
    await expect(field(ada, 2).get_by_role("status")).to_contain_text("Saved")
    return ada


async def answer_all(ada: Tab) -> None:
    await field(ada, 0).get_by_role("textbox").fill("Half a sentence")
    await field(ada, 2).get_by_label("two").check()
    for place, text in {3: "4711", **TEXTS}.items():
        await field(ada, place).get_by_role("textbox").fill(text)
    await expect(field(ada, 4).get_by_role("status")).to_contain_text("Not saved yet")
    await ada.page.wait_for_function("Object.values(localStorage).some((copy) => copy.length > 4500)")


async def close(site, ada: Tab, hours: int = 2) -> None:
    site.ahead[0] = timedelta(hours=hours)
    await ada.page.context.clock.set_system_time(datetime.now(UTC) + site.ahead[0])
    site.classroom.run_scheduled()


async def other_tab(ada: Tab) -> Tab:
    tab = Tab(await ada.page.context.new_page(), ada.url)
    await tab.page.goto(f"{ada.url}#chat")
    return tab


async def check_outcome(site, ada: Tab) -> str:
    """Returns what the instructor reads."""
    staff = site.client.as_user(site.classroom.open_session("grace"))
    await expect(ada.replies("Your instructors have them")).to_have_count(1)

    async def held_with_last_text():
        (held,) = await staff.get_all(Submission, assignment_id="A1", sent_earlier=True)
        return TEXTS[4] in (await staff.get(Submission, held.id)).text and held

    held = await eventually(held_with_last_text, SECONDS_MAX)
    await expect(ada.replies("Your instructors have them")).to_have_count(1)
    await expect(ada.replies("Some answers arrived")).to_have_count(0)
    (counted,) = await staff.get_all(Submission, assignment_id="A1")
    counted, held = await staff.get(Submission, counted.id), await staff.get(Submission, held.id)
    assert "First thought" in counted.text
    assert all(text in held.text and text not in counted.text for text in (*TEXTS.values(), "4711", "3. two"))
    assert not [each for each in ("First thought", "Half a") if each in held.text]
    grace = site.grace
    async with asyncio.timeout(SECONDS_MAX):
        while not any("Does not count yet" in each for each in grace.texts):
            await grace.poll()
    await grace.say(f"/submissions {held.id}")
    assert all(f"{each}={held.id}" in str(grace.messages) for each in ("accept", "decline"))
    shown = "\n".join(grace.texts)
    assert f"{held.submitted_at:%H:%M} UTC, and counts only if an instructor accepts it" in shown
    reply = await grace.say(f"/submissions accept={held.id}")
    assert (await staff.get_all(Submission, assignment_id="A1"))[-1].sent_accepted, text_of(reply)
    return shown


async def test_texts_of_a_tab_that_was_closed_offline_are_held(site) -> None:
    ada = await begun(site)
    await ada.page.context.set_offline(True)
    await answer_all(ada)
    await ada.button("Hand in").click()
    await expect(ada.page.locator(".quiz-numbers", has_text="Not saved").get_by_role("button")).to_have_count(
        5
    )
    await close(site, ada)
    await ada.page.close()
    await ada.page.context.set_offline(False)
    ada = await other_tab(ada)
    shown = await check_outcome(site, ada)
    assert all(each in shown for each in ("Sent in time", "the right answers of the quiz"))
    await expect(field(ada, 4).get_by_role("status")).to_contain_text(KEPT)
    await ada.page.reload()
    await expect(field(ada, 0).get_by_role("status")).to_contain_text(KEPT)
    await expect(field(ada, 2).get_by_role("status")).to_contain_text(KEPT)
    await field(ada, 1).scroll_into_view_if_needed()
    await ada.check_screen("quiz-too-late-phone")


@pytest.mark.long
async def test_texts_are_held_although_the_student_types_on_while_the_web_chat_is_down(site) -> None:
    ada = await begun(site)
    await site.stop()
    await close(site, ada)
    await answer_all(ada)
    await ada.box.focus()
    await site.start(clock=site.served.adapter.clock)
    assert "Sent in time" not in await check_outcome(site, ada)


@pytest.mark.long
async def test_texts_are_held_after_a_reload_while_the_nodes_are_down(site) -> None:
    ada = await begun(site)
    await site.classroom.stop_serving()
    await answer_all(ada)
    ada.page.once("dialog", lambda question: question.accept())
    await ada.page.reload()
    await ada.shows("I keep trying, and then send")
    await close(site, ada)
    await site.classroom.serve(site.classroom.address)
    await check_outcome(site, ada)


@pytest.mark.long
async def test_texts_are_held_if_another_tab_has_handed_in(site) -> None:
    ada = await begun(site)
    await ada.route("api/actions/save_answer", lambda route: route.abort())
    await answer_all(ada)
    await ada.box.focus()
    other = await other_tab(ada)
    await other.button("Hand in").click()
    await other.press("Hand in now", "Receipt")
    await ada.page.unroute_all()
    await ada.page.evaluate("dispatchEvent(new Event('online'))")
    await check_outcome(site, ada)
    await ada.screenshot("quiz-ended-elsewhere-phone")


@pytest.mark.long
async def test_texts_are_held_if_the_student_has_to_sign_in_again(site) -> None:
    ada = await begun(site)
    await ada.page.context.set_offline(True)
    await answer_all(ada)
    await close(site, ada)
    await ada.page.context.clear_cookies()
    await ada.page.context.set_offline(False)
    await expect(ada.page.locator(".titles")).not_to_contain_text("ada")
    await ada.sign_in("ada")
    await check_outcome(site, ada)


@pytest.mark.long
async def test_a_refused_text_goes_into_the_message_box_when_its_field_is_gone(site) -> None:
    ada, text = await begun(site), "Too long. " * 2_100
    await field(ada, 4).get_by_role("textbox").fill(text)
    await ada.box.focus()
    await expect(field(ada, 4).get_by_role("status")).to_contain_text("too long")
    other = await other_tab(ada)
    await other.say("/quiz Raft", "The quiz continues below")
    await ada.shows("The quiz continues below")
    await expect(field(ada, 4).get_by_role("textbox")).to_have_value(text)
    await other.button("Hand in").click()
    await other.press("Hand in now", "Receipt")
    await expect(field(ada, 4)).to_have_count(0)
    await expect(ada.box).to_have_value(text)
    await ada.screenshot("quiz-text-given-back-phone")


@pytest.mark.long
@pytest.mark.parametrize("characters", [pytest.param(19_000, marks=pytest.mark.long), 21_000])
async def test_an_offline_text_that_is_too_long_outlives_reloads(site, monkeypatch, characters) -> None:
    """The nodes refuse the shorter text, and the page the longer one."""
    monkeypatch.setattr(late_answers, "QUIZ_HELD_CHARACTERS_MAX", 10_000)
    ada, text = await begun(site), "Too long. " * (characters // 10)
    await ada.page.context.set_offline(True)
    await field(ada, 4).get_by_role("textbox").fill(text)
    await ada.box.focus()
    await close(site, ada)
    await ada.page.context.set_offline(False)
    for _reload in range(2):
        await expect(field(ada, 4).get_by_role("status")).to_contain_text("Not saved:")
        await ada.page.wait_for_function("Object.values(localStorage).some((copy) => copy.length > 19000)")
        await ada.page.reload()
        await expect(field(ada, 4).get_by_role("textbox")).to_have_value(text)


class Outage:
    """Ada's answers do not get through, and the clock of her device is three hours slow."""

    SLOW = timedelta(hours=3)

    def __init__(self, site, ada: Tab) -> None:
        self.site, self.ada = site, ada
        self.staff = site.client.as_user(site.classroom.open_session("grace"))

    async def begin(self) -> None:
        page = self.ada.page
        self.late_from = (await self.staff.get(Assignment, "A1")).late_from
        await page.context.clock.set_system_time(datetime.now(UTC) - self.SLOW)
        await page.reload()
        await expect(field(self.ada, 0).get_by_role("textbox")).to_be_editable()
        await self.ada.route("api/**", lambda route: route.abort())
        await page.evaluate("dispatchEvent(new Event('online'))")  # ends the open poll

    async def type_at(self, minutes: float, word: str, *, is_asked: bool = False) -> None:
        """Adds the word to both essays, so long after the due date by the page's reckoning."""
        page, now = self.ada.page, self.late_from + timedelta(minutes=minutes)
        await page.context.clock.set_fixed_time(now)
        ahead_ms = await page.evaluate(SERVER_AHEAD)
        assert abs(timedelta(milliseconds=ahead_ms) - self.SLOW) < timedelta(seconds=SECONDS_MAX)
        await page.context.clock.set_fixed_time(now - timedelta(milliseconds=ahead_ms))
        self.site.ahead[0] = now - datetime.now(UTC)
        if is_asked:
            await self.ada.button("Change my answers anyway").click()
        for place in (0, 4):
            box = field(self.ada, place).get_by_role("textbox")
            await box.fill(f"{await box.input_value()} {word}")
        await self.ada.box.focus()
        await expect(field(self.ada, 4).get_by_role("status")).to_contain_text("Not saved yet")
        self.site.ahead[0] = now - datetime.now(UTC)
        await page.context.clock.set_system_time(now - timedelta(milliseconds=ahead_ms))

    async def end(self) -> None:
        await self.ada.page.unroute_all()
        await self.ada.page.evaluate("dispatchEvent(new Event('online'))")

    async def extend(self, minutes: int) -> None:
        due = self.late_from + timedelta(minutes=minutes - 1)
        await self.staff.post(
            f"extension-by-{minutes}-minutes", NewExtension(assignment_id="A1", student="ada", due=due)
        )

    async def held(self) -> list[tuple[bool, str]]:
        """For each version: whether it would be late, and the added words of both essays."""
        for place in (0, 4):
            await expect(field(self.ada, place).get_by_role("status")).to_contain_text(KEPT)
        found = await self.staff.get_all(Submission, assignment_id="A1", sent_earlier=True)
        return [(each.if_accepted.late, "".join(re.findall(r"@(\w)", each.text))) for each in found]


async def test_the_texts_as_of_the_due_date_and_the_close_outlive_later_typing_and_the_tab(site) -> None:
    ada = await begun(site, "cutoff=+2h")
    await (outage := Outage(site, ada)).begin()
    await outage.type_at(-5, "@a")
    await outage.type_at(-0.0001, "@b")
    await outage.type_at(1, "@c", is_asked=True)
    await outage.type_at(20, "@d")
    await outage.type_at(70, "@e" + " and on" * 1000)
    await expect(ada.page.get_by_text("The quiz has closed, unless")).to_be_in_viewport()
    await ada.screenshot("quiz-closed-offline-phone")
    await ada.page.wait_for_function("Object.values(localStorage).some((copy) => copy.length > 21000)")
    site.classroom.run_scheduled()
    await ada.page.close()
    ada = outage.ada = await other_tab(ada)
    assert await outage.held() == [(False, "ab" * 2), (True, "abcd" * 2), (True, "abcde" * 2)]
    await ada.shows("This attempt is handed in")
    await expect(ada.button("Open the quiz again")).to_have_count(0)
    await ada.screenshot("quiz-closed-phone")


@pytest.mark.long
async def test_extensions_count_although_the_page_has_not_heard_of_them(site) -> None:
    ada = await opened(site)  # the close would end an attempt with a saved answer
    await (outage := Outage(site, ada)).begin()
    await outage.extend(90)
    for minutes, word in ((-1, "@a"), (3, "@b"), (89.99, "@c"), (90.01, "@d"), (95, "@e")):
        await outage.type_at(minutes, word)
    await outage.end()
    assert await outage.held() == [(False, "abc" * 2), (True, "abcde" * 2)]
    await expect(field(ada, 0).get_by_role("textbox")).not_to_be_editable()
    await outage.extend(140)
    for place in (0, 4):
        await expect(field(ada, place).get_by_role("status")).to_contain_text("Saved")
    await ada.button("Hand in").click()
    await ada.press("Hand in now", "Receipt")
    (counted,) = await outage.staff.get_all(Submission, assignment_id="A1")
    assert (counted.late, counted.text.count("@a @b @c @d @e")) == (False, 2)


@pytest.mark.long
async def test_the_first_late_change_needs_consent_on_the_page_and_in_the_chat(site) -> None:
    ada, chat = await begun(site, "cutoff=+3d"), await site.other("ada")
    student = site.client.as_user(site.classroom.open_session("ada"))
    before = await student.get(Quiz, "A1")
    await close(site, ada)
    await expect(ada.button("Change my answers anyway")).to_be_in_viewport()
    await expect(field(ada, 2).get_by_label("two")).to_be_disabled()
    await expect(field(ada, 0).get_by_role("textbox")).not_to_be_editable()
    await ada.check_screen("quiz-past-due-phone")
    await chat.say(f"/quiz A1 question=3/1 replaces={before.revisions[2]} b")
    assert (await student.get(Quiz, "A1")).answers == before.answers
    assert "Saved: two" in text_of(await chat.press("Save, and make the quiz late"))
    await ada.button("Change my answers anyway").click()
    await field(ada, 3).get_by_role("textbox").fill("4711")
    await ada.box.focus()
    await expect(field(ada, 3).get_by_role("status")).to_contain_text("Saved")
    assert (await student.get(Quiz, "A1")).answers[-1].late
    await ada.page.reload()
    await expect(field(ada, 2).get_by_label("two")).to_be_enabled()


@pytest.mark.long
@pytest.mark.parametrize(("rule", "closes_tab"), [("cutoff=+2h", False), ("late=10%/day", True)])
async def test_work_that_waited_for_the_server_counts_if_its_time_is_accepted(site, rule, closes_tab):
    grace = await site.other("grace")
    await grace.say(f"/newassignment Essay 10 +1h {rule} Write.")
    await publish(site, grace)
    ada = await site.open("ada", **PHONE)
    ada.failures_allowed = "ERR_|40|50"
    await site.stop()
    await ada.attach("essay.txt", b"A majority.")
    await ada.send("/submit Essay " + "By votes. " * 300)
    await expect(ada.own("By votes")).to_be_visible()
    if closes_tab:
        await ada.page.wait_for_function("Object.values(localStorage).some((copy) => copy.length > 3000)")
        await ada.page.close()
    await close(site, ada, hours=3)
    await site.start(clock=lambda: time.time() + site.ahead[0].total_seconds(), moves_calendar=True)
    if closes_tab:
        ada = await other_tab(ada)
        await ada.button("Edit").click()
        await ada.page.locator(".send").click()
    await ada.shows("Hand it in:")
    await ada.press("Hand in", "Sent in time")
    await grace.load()
    await grace.say("/submissions waiting=yes")
    await grace.press("Accept Ada · Essay as in time")
    await grace.shows("Accepted Ada · Essay")


@pytest.mark.long
async def test_an_offline_answer_to_a_removed_question_reaches_the_instructor(site):
    ada = await opened(site)
    await ada.page.context.set_offline(True)
    await answer_all(ada)
    fewer = await site.grace.upload("q.txt", b"How many?\n= 4711\n\nWho?\n= leader\n\nWhy?\n[essay]")
    await site.grace.say("/changequiz A1", files=[fewer])
    await site.grace.press("Confirm")
    await close(site, ada)
    await ada.page.context.set_offline(False)
    for place in range(5):
        outcome = "Your instructors have the whole answer" if place in {2, 4} else KEPT
        await expect(field(ada, place).get_by_role("status")).to_contain_text(outcome)
    staff = site.client.as_user(site.classroom.open_session("grace"))
    (held,) = await staff.get_all(Submission, assignment_id="A1", sent_earlier=True)
    text = (await staff.get(Submission, held.id)).text
    assert all(each in text for each in ("Answer: b)", "b) two", f"Answer: {TEXTS[4].strip()}"))
