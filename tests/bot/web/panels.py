"""Reads the overview, places, threads and files of a page without a browser, and records its calls."""

from urllib.parse import urlencode

from bot.client.writing import Calls
from protos import lms_pb2
from tests.bot.web.client import Json, Page, text_of
from tests.bot.web.room import Room


async def overview(page: Page) -> Json:
    return await page.request("GET", "api/overview")


async def changed(page: Page, before: Json) -> Json:
    """Waits until the long poll has another version than this overview."""
    await page.until(lambda: page.chat["overview"] not in {0, before["version"]})
    page.chat["overview"] = 0
    return await overview(page)


async def showing(page: Page, screen: Json, words: str) -> Json:
    while words not in text_of(screen):
        screen = await changed(page, screen)
    return screen


async def hand_in(page: Page, assignment: str = "A1") -> None:
    await page.say(f"/submit {assignment} My answer")
    await page.press("Hand in")


def record_calls(room: Room, username: str, monkeypatch) -> list[str]:
    """The list to which the user's calls to the nodes are added from now on."""
    (token,) = (
        each.token for _chat, each in room.served.adapter.store.sessions() if each.username == username
    )
    found, call = [], Calls._call

    def recording(self, method, request, *rest, **options):
        if self._token == token and isinstance(request, lms_pb2.GetRequest):
            found.append(f"{lms_pb2.Kind.Name(request.kind)} {request.id}".strip())
        elif self._token == token and isinstance(request, lms_pb2.PostRequest):
            found.append("preview" if request.preview_effects else str(request.WhichOneof("data")))
        elif self._token == token:
            found.append(type(request).__name__.removesuffix("Request"))
        return call(self, method, request, *rest, **options)

    monkeypatch.setattr(Calls, "_call", recording)
    return found


async def place(page: Page, name: str, **request: object) -> Json:
    return (await page.act(name, request))["result"]


def titles(view: Json) -> list[str]:
    return [row["title"] for group in view["groups"] for row in group["rows"]]


async def result(page, name, **data):
    outcome = await page.act(name, data)
    assert "refusal" not in outcome, outcome
    return outcome["result"]


async def posts(page):
    return [each["source"] for each in (await result(page, "thread", thread="Q1"))["posts"]]


async def answered(room, audience):
    ada, grace = await room.open("ada"), await room.open("grace")
    await result(ada, "start_thread", text="It does not start.", audience=audience)
    await grace.say("/answer Q1 Which version?")
    await ada.shows("Which version?")
    return ada, grace


async def parts_of(page: Page, item: str) -> list[Json]:
    return (await page.request("POST", "api/view/item", json={"item": item}))["parts"]


async def content(page: Page, /, **body) -> Json:
    return await page.request("POST", "api/view/content", json=body)


async def read(page: Page, /, item: str, part: int = 0, **place) -> Json:
    return await content(
        page, **{**place, "item": item, "sha256": (await parts_of(page, item))[part]["sha256"]}
    )


async def download(page: Page, **query: str) -> bytes:
    return await page.download({"url": f"api/view/download?{urlencode(query)}"})
