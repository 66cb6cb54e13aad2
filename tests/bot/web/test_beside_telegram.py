"""The web chat and the Telegram bot share a classroom and a state: links for both, and one person in both."""

import csv
import io
import json
import re
from collections.abc import AsyncIterator
from dataclasses import dataclass

import pytest
import pytest_asyncio
import segno

from bot.app import STORE_FILE
from bot.client import LmsClient
from bot.replies.links import QR_PIXELS
from protos.lms_pb2 import SavedDrafts
from tests.bot.files.photos import pages_of, photo
from tests.bot.telegram.chatting import Chatting
from tests.bot.telegram.conftest import at_any_speed  # noqa: F401 -- a fixture
from tests.bot.telegram.course import enter
from tests.bot.telegram.people import Person
from tests.bot.telegram.running import running
from tests.bot.telegram.server import BotApiServer
from tests.bot.web.client import Page, buttons_of, text_of
from tests.bot.web.handing_in import FILE, RELEASED
from tests.bot.web.room import handed_in, set_assignment
from tests.bot.web.serving import serving
from tests.solo.classroom import seated
from tests.world import sign_in

pytestmark = pytest.mark.slow

PUBLIC = "https://class.example.org/soils/"
ONLY_HERE = "works only on this computer"


@dataclass(frozen=True)
class Both:
    telegram: BotApiServer
    client: LmsClient
    url: str
    """The web chat is on loopback. The Telegram bot is told that it is at PUBLIC."""


@pytest_asyncio.fixture
async def both(tmp_path) -> AsyncIterator[Both]:
    async with seated() as classroom, BotApiServer() as server, serving(classroom.client, tmp_path) as served:
        bot = Chatting(server, classroom.client, tmp_path / STORE_FILE, web_url=PUBLIC)
        async with running(bot.converse(), server):
            yield Both(server, classroom.client, served.url)


def qr_code(address: str) -> bytes:
    picture = io.BytesIO()
    segno.make_qr(address, error="m").save(picture, kind="png", scale=QR_PIXELS)
    return picture.getvalue()


async def test_each_address_is_shown_with_its_qr_code(both: Both) -> None:
    root = Person(both.telegram, 1)
    await enter(root, "root")
    for line in ("/invite", "/linkcode ada", "/resetpassword linus", "/adduser bo student Bo"):
        known = len(root.messages())
        root.say(line)
        if line.startswith("/resetpassword"):
            root.tap(await root.hears("Reset the password"), "Confirm")
        if line.startswith("/adduser"):
            root.tap(await root.hears("first password"), "A sign-in link")
        text = (await root.hears("In a browser:")).text
        own, in_browser = re.findall(r"https://\S+", text)
        assert in_browser == f"{PUBLIC}#start={own.removeprefix('https://t.me/homeroom_bot?start=')}"
        assert ONLY_HERE not in text

        def pictures(known: int = known) -> list[bytes]:
            return [each.content for each in root.messages()[known:] if each.picture]

        await both.telegram.until(lambda pictures=pictures: len(pictures()) == 2)
        assert pictures() == [qr_code(own), qr_code(in_browser)]

    root.say("/linkcode ada linus")
    file = await both.telegram.until(
        lambda: next((m for m in root.messages() if ".csv" in m.file_name), None)
    )
    rows = list(csv.DictReader(io.StringIO(file.content.decode("utf-8-sig"))))
    assert [row["browser_link"] for row in rows] == [f"{PUBLIC}#start={row['link'][-43:]}" for row in rows]
    assert [row["username"] for row in rows] == ["ada", "linus"]


async def test_a_link_for_the_browser_can_be_pasted_in_telegram(both: Both) -> None:
    async with Page(both.url) as root:
        await root.sign_in("root")
        (link,) = re.findall(r"http://\S+", text_of(await root.say("/linkcode ada")))
        (invitation,) = re.findall(r"http://\S+", text_of(await root.say("/invite")))
    ada, newcomer = Person(both.telegram, 1), Person(both.telegram, 2)
    ada.say(link, forwarded=True)
    await ada.hears("send it yourself")
    ada.say(link)
    await ada.hears("Signed in as ada")
    newcomer.say(invitation)
    await newcomer.hears("full name")


async def test_a_student_joins_in_the_browser_and_uses_telegram_too(both: Both) -> None:
    async with Page(both.url) as root, Page(both.url) as grace, Page(both.url) as student:
        await root.sign_in("root")
        invitation = await root.say("/invite approval=no")
        (link,) = re.findall(r"http://\S+", text_of(invitation))
        _headline, first, *_others, last = text_of(invitation).splitlines()
        assert (first, ONLY_HERE in last) == (link, True)
        assert [await root.download(each) for each in invitation["files"]] == [qr_code(link)]

        assert "Signed in as" in text_of(await student.say(f"/join {link} Barbara Liskov"))
        await student.say("/password")
        assert "in a browser" not in text_of(await student.say("data abstraction"))
        phone = Person(both.telegram, 1)
        phone.say(f"/login {student.chat['user']}")
        await phone.hears("What is your password?")
        phone.say("data abstraction")
        await phone.hears("Welcome, Barbara")
        phone.say("/whoami")
        await phone.hears(f"you can also sign in in a browser: {PUBLIC}")

        await grace.sign_in("grace")
        await grace.say("/announce The lab moves.")
        await grace.press("Confirm")
        await phone.hears("The lab moves.")
        await student.shows("The lab moves.")
        assert not buttons_of(await grace.say("/linkgroup"))


async def test_telegram_and_the_browser_have_the_same_draft(both: Both) -> None:
    phone = Person(both.telegram, 1)
    async with Page(both.url) as grace, Page(both.url) as laptop:
        await grace.sign_in("grace")
        await set_assignment(grace)
        await laptop.sign_in("ada")
        await enter(phone, "ada")
        await laptop.say("/submit Essay The first half.", files=[await laptop.upload("a.txt", b"Laptop.")])
        phone.say("/submit Essay")
        card = await phone.hears("The first half.")
        phone.send_file("b.txt", b"Phone.")
        await phone.sees(card, "b.txt")
        assert "may differ from what you saw" in text_of(await laptop.press("Hand in"))
        await laptop.press("Hand in")
        phone.tap(card, "Cancel")
        await phone.hears("handed in or deleted meanwhile")
        assert await handed_in(both.client) == [("The first half.", [b"Laptop.", b"Phone."])]


async def test_telegram_links_to_the_browser_for_a_larger_file(both: Both) -> None:
    async with Page(both.url) as grace:
        await grace.sign_in("grace")
        await set_assignment(grace)
    ada = Person(both.telegram, 1)
    await enter(ada, "ada")
    ada.send_file("scan.pdf", b"", caption="/submit A1", size=21 * 2**20)
    await ada.hears(f"the limit is 20 MB. Send it in the browser: {PUBLIC}")
    ada.send_file("film.mp4", b"", size=101 * 2**20)
    await ada.hears(f"In the browser it is 100 MB: {PUBLIC}")


async def test_buttons_in_telegram_move_rotate_and_remove_any_photo(both: Both) -> None:
    async with Page(both.url) as grace:
        await grace.sign_in("grace")
        await set_assignment(grace)
    ada = Person(both.telegram, 1)
    await enter(ada, "ada")
    for number in (1, 2, 3):
        ada.send_photo(photo(number), caption="/submit Essay" * (number == 1), album="pages")
    card = await ada.hears("3 photos")
    for label in (
        "Arrange the files",
        "File 3",
        "Move up",
        "Rotate",
        "File 1",
        "Remove photo 1",
        "Hand in",
    ):
        before = card.text, str(card.rows)
        ada.tap(card, label)
        await both.telegram.until(lambda before=before: (card.text, str(card.rows)) != before)
    await ada.sees(card, "Receipt")
    ((_text, (pdf,)),) = await handed_in(both.client)
    assert pages_of(pdf) == [(3, 90), (2, 0)]


async def test_telegram_previews_the_pdf_that_is_handed_in(both: Both) -> None:
    async with Page(both.url) as grace:
        await grace.sign_in("grace")
        await set_assignment(grace)
    ada = Person(both.telegram, 1)
    await enter(ada, "ada")
    for number in (1, 2):
        ada.send_photo(photo(number), caption="/submit Essay" * (number == 1), album="pages")
    ada.tap(await ada.hears("2 photos"), "Preview")
    await ada.hears("not handed in yet")
    ada.say("rotate 2")
    ada.say("preview")
    await ada.hears("not handed in yet")
    card = await ada.hears("2 photos")
    first, second = (each.content for each in ada.messages() if each.file_name)
    assert (pages_of(first), pages_of(second)) == ([(1, 0), (2, 0)], [(1, 0), (2, 90)])
    ada.tap(card, "Hand in")
    await ada.sees(card, "Receipt")
    assert await handed_in(both.client) == [("", [second])]


async def test_a_draft_from_telegram_in_0_6_0_can_be_handed_in_from_the_browser(both: Both) -> None:
    section = json.loads(RELEASED["open"])["web"] | {"digests": {}}
    section["drafts"][0]["files"][0]["handle"] = both.telegram.keep_file(FILE)
    async with Page(both.url) as grace, Page(both.url) as laptop:
        await grace.sign_in("grace")
        await set_assignment(grace)
        await enter(phone := Person(both.telegram, 1), "ada")
        saved = SavedDrafts(version=1, document=json.dumps({"telegram": section}))
        await both.client.as_user(await sign_in(both.client, "ada")).save_drafts(saved)
        phone.say("/submit Essay")
        await phone.hears("proof.txt")
        await laptop.sign_in("ada")
        await laptop.press("Hand in")
    assert await handed_in(both.client) == [("First part.", [FILE])]
