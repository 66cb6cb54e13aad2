"""Essays, quizzes, photos and dates for the tests in Chromium."""

from datetime import UTC, datetime, timedelta
from io import BytesIO
from uuid import uuid4

from playwright.async_api import expect
from pypdf import PdfWriter

from bot.client import AssignmentContent, AssignmentRules, RubricLine, assignment_change
from demo.fifth_week.loading import WORK
from tests.bot.files.photos import photo
from tests.bot.web.browser.tabs import Tab, press_enter
from tests.world import sign_in

TASK = "Argue that the log never loses an entry."
QUESTIONS = b"Why?\n[essay]\n\nWho?\n= leader\n\nWhich?\n- one\n* two\n\nHow many?\n= 4711\n\nHow?\n[essay]"


async def with_essays(client):
    """Returns Ada's client. The name and the properties of Linus's file have his name."""
    grace, ada, linus = [client.as_user(await sign_in(client, name)) for name in ("grace", "ada", "linus")]
    rubric = RubricLine(criterion="Argument", points=12), RubricLine(criterion="Style", points=8)
    rules, now, hour = AssignmentRules(rubric=rubric, reviews=1), datetime.now(UTC), timedelta(hours=1)
    await grace.add_assignment(uuid4().hex, "Essay", TASK, 20, now + hour, rules)
    writer = PdfWriter(clone_from=WORK / "timeout.pdf")
    writer.add_metadata({"/Author": "Linus"})
    writer.write(pdf := BytesIO())
    await linus.submit(
        uuid4().hex, "A1", "", [await linus.upload("Linus.pdf", "application/pdf", pdf.getvalue())]
    )
    await ada.submit(uuid4().hex, "A1", "Mine.", ())
    past = AssignmentContent("Essay", TASK, 20, now - hour, rules)
    await grace.change_assignment(uuid4().hex, assignment_change("A1", 0, past))
    return ada


class Editor:
    def __init__(self, tab) -> None:
        self.place, self.keys = tab.page.locator("#place"), tab.page.keyboard

    def field(self, label: str):
        return self.place.get_by_label(label, exact=True)

    async def press(self, label: str, then: str = "") -> None:
        await press_enter(self.place.get_by_role("button", name=label))
        await expect(self.place).to_contain_text(then)

    async def add(self, text: str, kind: str) -> None:
        await self.press("Add a question")
        await expect(self.field("Question")).to_be_focused()
        await self.keys.insert_text(text)
        await self.field("What students do").select_option(label=kind)


def field(tab: Tab, place: int):
    return tab.history.locator(f"fieldset[id$='-{place}']")


async def add_photos(tab: Tab, *numbers: int) -> None:
    async with tab.page.expect_file_chooser() as chooser:
        await tab.button("Add photos").click()
    files = [
        {"name": f"IMG_{n}.jpg", "mimeType": "image/jpeg", "buffer": photo(n, (900, 1200))} for n in numbers
    ]
    await (await chooser.value).set_files(files)


def day(days_ahead: int) -> str:
    return f"{datetime.now(UTC) + timedelta(days_ahead):%Y-%m-%d}"
