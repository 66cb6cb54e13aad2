"""Two devices collect, arrange and hand in work at random, while requests and responses get lost."""

from random import Random

import pytest

from bot.client import LmsClient
from bot.client.errors import exhausted
from tests.bot.web.client import Json, Page, buttons_of, text_of
from tests.bot.web.room import Room, handed_in, set_assignment
from tests.seeds import seeds

pytestmark = pytest.mark.slow

STEPS = 40
FILES_AT_ONCE = 8


def sheet_of(message: Json) -> Json:
    empty = {"work": {"files": []}}
    return next((each for each in message.get("blocks", ()) if each["kind"] == "Sheet"), empty)


class Student:
    """The content of each file is its name."""

    def __init__(self) -> None:
        self.waiting: set[str] = set()
        self.confirmed: list[list[str]] = []
        """What each card has shown when its button gave a receipt."""

    async def send(self, page: Page, *names: str) -> None:
        self.waiting.update(names)
        files = [await page.upload(name, name.encode()) for name in names]
        await page.say("/submit Essay", files=files, blocks=True)
        while await press(page, "Add to the draft"):
            pass

    async def hand_in(self, page: Page) -> None:
        shown = [each["name"] for each in sheet_of(page.last)["work"]["files"]]
        if shown and await press(page, "Hand in") and "Receipt" in text_of(page.last):
            # The same card on the other device gets the same receipt.
            self.confirmed += [shown] * (shown not in self.confirmed)
            self.waiting -= set(shown)

    async def arrange(self, page: Page, random: Random) -> None:
        if not (files := (sheet := sheet_of(page.last))["work"]["files"]):
            return
        file = random.choice(files)
        data = {"draft": sheet["draft"], "file": file["key"]}
        if random.random() < 0.5:
            await page.act("move_file", {**data, "place": 0})
        else:
            await page.act("remove_file", data)
            self.waiting.discard(file["name"])
        await page.load()


async def press(page: Page, label: str) -> bool:
    """Returns whether the last reply has such a button."""
    if button := next((each for each in buttons_of(page.last) if each["label"] == label), None):
        await page.post(press=button["data"], pressedOn=page.last["id"], blocks=True)
        await page.load()
    return bool(button)


@pytest.mark.parametrize("seed", seeds(6, in_every_run=4))
async def test_each_file_is_removed_or_handed_in_as_its_card_has_shown_it(
    room: Room, monkeypatch: pytest.MonkeyPatch, seed: int
) -> None:
    random, ada, change, lost = Random(seed), Student(), LmsClient.change_draft, ""

    async def unreliable(*arguments):
        own = None if lost == "request" else await change(*arguments)
        if lost:
            raise exhausted(maybe_saved=True)
        return own

    monkeypatch.setattr(LmsClient, "change_draft", unreliable)
    await set_assignment(await room.open("grace"))
    pages = [await room.open("ada") for _device in range(2)]
    for step in range(STEPS):
        page, lost = random.choice(pages), random.choice(["", "", "", "request", "response"])
        match random.choice(["add", "add", "open", "arrange", "hand in"]):
            case "add" if len(ada.waiting) < FILES_AT_ONCE:
                await ada.send(page, f"file{step}.txt")
            case "arrange":
                await ada.arrange(page, random)
            case "hand in":
                lost = ""  # a hand-in needs the nodes
                await ada.hand_in(page)
            case _:
                await ada.send(page)
    lost = ""
    await room.served.adapter.attempts.catch_up()
    for page in pages:
        await ada.send(page)
        await ada.hand_in(page)
    stored = [[each.decode() for each in files] for _text, files in await handed_in(room.classroom.client)]
    assert (stored, ada.waiting) == (ada.confirmed, set()), text_of(page.last)
