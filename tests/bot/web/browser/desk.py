"""Grades at the desk and in the grid, with the keyboard."""

import time
from random import Random
from uuid import uuid4

from playwright.async_api import Locator, expect

from bot.client import AssignmentRules, GradedWork, NewQuizAnswer, QuizQuestion, RubricLine
from tests.bot.web.browser.conftest import Site
from tests.bot.web.browser.tabs import Tab
from tests.bot.web.documents import LAB, NOTES, SORT, Course, in_days, png, report
from tests.bot.work_to_grade import points
from tests.lms_cluster.course_files import pdf, slides, zipped

RUBRIC = (RubricLine(criterion="clarity", points=8), RubricLine(criterion="proof", points=12))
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
CLICKED = ".desk-essays h2, .work-file > :last-child:not(.work-file)"
FOCUSED = (
    *(".desk-work [tabindex='0']", ".desk-save", ".desk-comments input", ".desk-parts button"),
    *("#desk-feedback", ".desk-stop"),
)


async def pile(site: Site, **rules) -> Course:
    """S1 is Ada's PDF, S2 is Linus's program, and S3 is Edsger's."""
    course = Course(site.client)
    task = await course.assign(**rules)
    await course.hand_in("ada", task, {"ada.pdf": pdf(["One"], ["Two"])})
    for student in ("linus", "edsger"):
        await course.hand_in(student, task, {f"{student}.py": f"{SORT}# {len(student)}"})
    return course


async def at_desk(site: Site, **options) -> Tab:
    tab = await site.open("grace", **options)
    await tab.send("/gradenext A1")
    await tab.desk_shows("S1")
    return tab


async def keys(tab: Tab, typed: str, score: int) -> None:
    await tab.type(typed)
    await expect(tab.page.locator(".desk-save[aria-busy=false]")).to_contain_text(f" {score} / ")


async def from_menu(tab: Tab, label: str, menu: str = "More actions") -> None:
    await tab.page.locator(".desk").get_by_role("button", name=menu).click()
    await tab.page.get_by_role("group", name=menu).get_by_role("button", name=label, exact=True).click()


def problem(tab: Tab) -> Locator:
    return tab.page.get_by_role("main").get_by_role("alert")


def comment(tab: Tab, words: str) -> Locator:
    return tab.page.get_by_role("list", name="Comments").get_by_role("checkbox", name=words)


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


async def open_grid(site) -> Tab:
    tab = await site.open("grace", permissions=["clipboard-read", "clipboard-write"])
    await tab.place("Gradebook").click()
    await expect(scores(tab).first).to_be_focused()
    return tab


def scores(tab: Tab) -> Locator:
    return tab.view.locator("[role=gridcell][aria-colindex='3']")


async def press(tab: Tab, keys: str) -> None:
    for key in keys.split():
        await tab.page.keyboard.press(key)
