"""At the desk, no part gets points without a decision on it."""

import time
from random import Random
from uuid import uuid4

import pytest
from playwright.async_api import expect

from bot.client import AssignmentRules, GradedWork, NewQuizAnswer, QuizQuestion
from tests.bot.web.browser.conftest import Site
from tests.bot.web.browser.tabs import PHONE, Tab
from tests.bot.web.browser.test_desk import RUBRIC, at_desk, comment, from_menu, keys, pile
from tests.bot.web.documents import LAB, NOTES, SORT, Course, in_days, png, report
from tests.bot.work_to_grade import points
from tests.lms_cluster.course_files import pdf, slides, zipped
from tests.seeds import seeds

pytestmark = pytest.mark.asyncio(loop_scope="module")

VIEWERS = {
    "pdf": lambda: {"a.pdf": pdf(["One"], ["Two"])},
    "photo": lambda: {"a.png": png()},
    "code": lambda: {"a.py": SORT},
    "notebook": lambda: {"a.ipynb": LAB},
    "markdown": lambda: {"a.md": NOTES},
    "table": lambda: {"a.csv": "bird,count\nheron,12\n"},
    "archive": lambda: {"a.zip": zipped({"a.py": SORT})},
    "word as pages": lambda: {"a.docx": report()},
    "simplified word": lambda: {"a.docx": report()},
    "simplified slides": lambda: {"a.pptx": slides(("Herons", "They fly."))},
    "unknown file": lambda: {"a.bin": bytes(range(256))},
    "typed text": dict,
    "essay": dict,
}
COMMON_VIEWERS = ("pdf", "essay")
"""`test_desk_formats.py` has the others."""
SENTENCES = (
    *("-2 units", "+1 neat", "- see 1", "1 unit is missing", "11 is odd", "1st step?", "15", "2 or 3"),
    *("ok", "sort", "is it so?", "s", "b is 1", "p 3", "Just risk it", "(why)"),
)
PRICES = {"-2 units": -2, "+1 neat": 1}
HAS_FIRST_SCRIPT = "() => performance.getEntries().some(({ name }) => name.endsWith('early_keys.js'))"
CLICKED = ".desk-essays h2, .work-file > :last-child:not(.work-file)"
FOCUSED = (
    *(".desk-work [tabindex='0']", ".desk-save", ".desk-comments input", ".desk-parts button"),
    *("#desk-feedback", ".desk-stop"),
)


async def two_papers(site: Site, viewer: str) -> Course:
    """Their two parts have 8 and 12 points."""
    course = Course(site.client)
    if viewer != "essay":
        task = await course.assign(rubric=RUBRIC)
        for student in ("ada", "linus"):
            files = VIEWERS[viewer]()
            await course.hand_in(student, task, files, "" if files else "Herons fly.")
        return course
    closes = in_days(7)
    essays = [QuizQuestion(text=line.criterion, points=line.points, essay=True) for line in RUBRIC]
    await (await course.of("grace")).add_quiz(
        uuid4().hex, "Birds", "Why?", closes, AssignmentRules(cutoff=closes), essays
    )
    for student in ("ada", "linus"):
        for question in (0, 1):
            await (await course.of(student)).post(
                uuid4().hex,
                NewQuizAnswer(assignment_id="A1", attempt=1, question=question, text="Herons fly."),
            )
    return course


async def saved_parts(course: Course) -> list[list[int]]:
    graded = await (await course.of("grace")).get_all(GradedWork, assignment_id="A1")
    return [[part.earned // 100 for part in work.parts if part.name] for work in graded]


async def is_idle_at(tab: Tab, submission: str) -> None:
    save = tab.page.locator(f"[data-ready={submission}]:not([data-saving]) .desk-save[aria-busy=false]")
    await expect(save).to_be_visible()


async def type_in_rhythm(tab: Tab, text: str, start: float | None = None) -> None:
    """Gives each key its time stamp, so that only … is a pause, however slow the machine is. ↻ reloads."""
    session, now = await tab.page.context.new_cdp_session(tab.page), start or after_the_test()
    for key in text:
        now += 4 if key == "…" else 0.1
        if key == "↻":
            await is_idle_at(tab, "S1")
            await tab.page.reload()
            await is_idle_at(tab, "S1")
        elif key != "…":
            for event in ({"type": "keyDown", "text": key}, {"type": "keyUp"}):
                await session.send("Input.dispatchKeyEvent", {**event, "key": key, "timestamp": now})
    await session.detach()


def after_the_test() -> float:
    """A key cannot have a time before its page was loaded."""
    return time.time() + 3600


def with_breaks(sentence: str, random: Random) -> str:
    """No pause splits the first number or "1st", since it would make the digit a decision."""
    typed = list(sentence)
    places = [at for at in range(len(typed) + 1) if not sentence[:at].isdigit() or sentence[at:][:1] == " "]
    typed.insert(random.choice(places), "…")
    if random.random() < 0.5:
        typed.insert(random.randint(1, len(typed)), "↻")
    return "".join(typed)


@pytest.mark.parametrize("seed", seeds(4))
@pytest.mark.parametrize("viewer", COMMON_VIEWERS)
async def test_sentences_pauses_and_reloads_save_nothing(site: Site, viewer: str, seed: int) -> None:
    await check_that_sentences_save_nothing(site, viewer, seed)


async def check_that_sentences_save_nothing(site: Site, viewer: str, seed: int) -> None:
    random, course = Random(f"{viewer} {seed}"), await two_papers(site, viewer)
    tab = await site.open("grace")
    page, editor = tab.page, tab.page.locator(".desk-editor")
    page.on("dialog", lambda question: question.accept())
    await tab.send("/gradenext A1 part=2")
    await is_idle_at(tab, "S1")
    await page.locator(f".leaf, {CLICKED}").first.click()
    await expect(editor).to_be_visible()
    await keys(tab, "-3 Gap.\n", 9)

    has_gap, remarks = True, 0
    for sentence, focused in zip(random.sample(SENTENCES, 3), random.sample(FOCUSED, 3), strict=True):
        await page.locator(focused).first.focus()
        is_in_field = focused == "#desk-feedback"
        digits = 0 if is_in_field else random.randrange(3)
        typed = "1…" * digits + with_breaks(sentence, random)
        await type_in_rhythm(tab, typed)
        await page.keyboard.press("Enter")
        await is_idle_at(tab, "S1")
        assert await saved_parts(course) == [], (typed, focused)
        if await editor.count():
            await tab.button("Discard").click()
        has_gap ^= digits == 1
        remarks += 0 if is_in_field else PRICES.get(sentence, 0)
        await keys(tab, "", 12 - 3 * has_gap + remarks)

    await page.locator("#desk-total").fill("7")
    await page.keyboard.press("Control+Enter")
    await is_idle_at(tab, "S2")
    assert await saved_parts(course) == [[7]]
    await page.keyboard.press("Enter")
    await expect(page.locator(".desk-end")).to_be_visible()
    assert (await saved_parts(course), await points(site.client)) == ([[7], [12]], {})


async def test_a_remark_undoes_only_the_digits_that_it_continues(site: Site) -> None:
    await pile(site)
    tab = await at_desk(site)
    await keys(tab, "-2 units\n", 18)
    await keys(tab, "1", 20)
    for typed, words in {
        "1…-1 sloppy": "sloppy",
        "1-1 sloppy": "sloppy",
        "1 +1 neat": "neat",
        "1…sloppy": "sloppy",
        "1…↻sloppy": "sloppy",
        "1… …sloppy": "sloppy",
        "1  …sloppy": "sloppy",
        "1…1st step": "1st step",
        "1 …11 …is odd": "11 is odd",
        "1…1… unit": "1 unit",
        "1…5 more": "5 more",
    }.items():
        await tab.page.keyboard.press("Escape")
        await type_in_rhythm(tab, typed)
        await expect(tab.page.get_by_role("textbox", name="Comment"), typed).to_have_value(words)
        await tab.button("Discard").click()
        await keys(tab, "", 18)
        await keys(tab, "1", 20)
    await type_in_rhythm(tab, "1…-1 sloppy")
    await keys(tab, "\n", 17)
    await tab.type("\n")
    await is_idle_at(tab, "S2")
    assert await points(site.client) == {"ada": 17}


async def test_text_outside_a_field_reaches_the_editor_whole_and_changes_no_points(site: Site) -> None:
    await pile(site)
    tab = await at_desk(site, permissions=["clipboard-read", "clipboard-write"])
    page, words = tab.page, tab.page.get_by_role("textbox", name="Comment")
    await keys(tab, "-2 units\n", 18)
    for sentence in SENTENCES[2:]:
        await page.locator(".desk-save").focus()
        await type_in_rhythm(tab, sentence)
        await keys(tab, "", 18)
        await expect(words).to_have_value(sentence)
        await tab.button("Discard").click()
    await page.evaluate("navigator.clipboard.writeText('-1 Pasted.')")
    await page.keyboard.press("ControlOrMeta+v")
    await keys(tab, "\n", 17)

    requests = await tab.hold("api/actions/leave_piece")
    await tab.type("⌥s")
    await type_in_rhythm(tab, "1 too early")
    await (await requests.get()).continue_()
    await expect(words).to_have_value("1 too early")
    await expect(comment(tab, "units")).not_to_be_checked()
    await tab.button("Discard").click()

    for field in (tab.box, page.locator("#desk-feedback")):
        await field.fill("Half a")
        await page.reload()
        await tab.desk_shows("S2")
        await page.keyboard.type(" thought")
        await expect(field).to_have_value("Half a thought")
    assert await points(site.client) == {}


@pytest.mark.parametrize("late", ["static/app.js", "static/desk/screen.js", "api/actions/open_piece"])
async def test_a_sentence_stays_whole_while_the_page_loads(site: Site, late: str) -> None:
    await pile(site)
    tab = await at_desk(site)
    await keys(tab, "-2 units\n", 18)
    start = after_the_test()
    await type_in_rhythm(tab, "1", start)
    await keys(tab, "", 20)
    requests = await tab.hold(late)
    await tab.page.reload(wait_until="commit")
    request = await requests.get()
    await tab.page.wait_for_function(HAS_FIRST_SCRIPT)
    await tab.page.evaluate("import('./static/desk/early_keys.js').then(() => {})")
    await type_in_rhythm(tab, "st step? See 1", start)
    await request.continue_()
    await is_idle_at(tab, "S1")
    await keys(tab, "\n", 18)
    await expect(tab.page.get_by_role("textbox", name="Comment")).to_have_value("1st step? See 1")
    assert await points(site.client) == {}


@pytest.mark.parametrize(("option", "saved"), [("", [8, 12]), ("part=proof", [12])])
async def test_a_correct_answer_takes_one_key(site: Site, option: str, saved: list[int]) -> None:
    course, tab = await pile(site, rubric=RUBRIC), await site.open("grace")
    await tab.send(f"/gradenext A1 {option}")
    for submission in ("S1", "S2", "S3"):
        await tab.desk_shows(submission)
        await tab.page.keyboard.press("Enter")
    await expect(tab.page.locator(".desk-end")).to_be_visible()
    assert await saved_parts(course) == [saved] * 3


async def test_any_device_resumes_the_question_and_the_whole_asks_about_unread_parts(site: Site) -> None:
    course = await pile(site, rubric=RUBRIC)
    laptop = await at_desk(site, viewport={"width": 1366, "height": 768})
    await from_menu(laptop, "proof", "Grade by question")
    await laptop.button("Save 12 / 12").click()
    await laptop.desk_shows("S2")
    await laptop.button("Stop").click()
    await laptop.page.locator(".desk-end").get_by_role("button", name="Back to the chat").click()

    phone = await site.open("grace", **PHONE | {"viewport": {"width": 390, "height": 750}})
    await phone.send("/gradenext")
    await laptop.button("Continue grading").click()
    for tab in (phone, laptop):
        await tab.desk_shows("S2")
        await expect(tab.button("Save 12 / 12")).to_be_visible()

    for name, tab in (("phone", phone), ("laptop", laptop)):
        await tab.send("/gradenext submission=S1")
        await tab.desk_shows("S1")
        await expect(tab.button("clarity not graded")).to_be_attached()
        await tab.check_screen(f"desk-undecided-{name}")
        await tab.button("Save all parts…").click()
        await expect(tab.page.get_by_role("dialog")).to_contain_text("nobody has graded them: clarity.")
        await tab.page.keyboard.type("ok \n")
        await tab.screenshot(f"desk-undecided-question-{name}")
    assert await saved_parts(course) == [[12]]
    await laptop.button("Confirm").click()
    await laptop.desk_shows("S2")
    assert await points(site.client) == {"ada": 20}
    await expect(laptop.button("Save all parts…")).to_be_visible()
    await laptop.page.get_by_role("button", name="All parts", exact=True).click()
    await expect(laptop.button("Save 20 / 20")).to_be_visible()


async def test_a_break_keeps_the_section_and_the_hidden_names(site: Site) -> None:
    await pile(site)
    tab = await site.open("grace")
    await tab.say("/sections Lab add=linus", "Lab")
    await tab.send("yes")
    await tab.send("/gradenext A1 section=Lab names=hidden")
    await tab.desk_shows("S2")
    await tab.button("Stop").click()
    await tab.page.locator(".desk-end").get_by_role("button", name="Back to the chat").click()
    await tab.page.reload()
    await tab.button("Continue grading").click()
    await tab.desk_shows("S2")
    await expect(tab.button("Show names")).to_be_visible()


async def test_a_new_device_hides_the_names_until_the_grader_shows_them(site: Site) -> None:
    await pile(site)
    tab = await at_desk(site)
    for pressed, offered in (("Hide names", "Show names"), ("Show names", "Hide names")):
        await tab.button(pressed).click()
        await expect(tab.button(offered)).to_be_visible()
        tab = await at_desk(site)
        await expect(tab.button(offered)).to_be_visible()
