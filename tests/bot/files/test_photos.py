"""Photos of a text on paper reach the grader as one PDF."""

from collections.abc import Awaitable, Callable
from dataclasses import replace
from datetime import timedelta
from io import BytesIO

import pytest
from PIL import Image
from pypdfium2 import PdfDocument

from bot.client import LmsClient, Submission
from bot.core.messages import FileRef
from tests.bot.commands.chatting import Chat
from tests.bot.commands.conftest import Clock

pytestmark = pytest.mark.slow


def jpeg(width: int, height: int) -> bytes:
    photo = BytesIO()
    Image.new("RGB", (width, height), "white").save(photo, "JPEG")
    return photo.getvalue()


def png(mode: str, size: tuple[int, int] = (30, 40), color: str | int = 0) -> bytes:
    Image.new(mode, size, color).save(picture := BytesIO(), "PNG")
    return picture.getvalue()


async def test_photos_become_one_pdf_with_a_page_for_each(
    chat: Callable[[str], Awaitable[Chat]], client: LmsClient, clock: Clock
) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    published = await grace.run(
        "newassignment", title="Elections", points=20, due=clock.time + timedelta(days=7)
    )
    assert published.saved

    def photo(number: int, content: bytes) -> FileRef:
        return replace(ada.attach(f"photo-{number}.jpg", content), photo=True)

    screenshot = png("RGBA", (400, 300), "white")
    files = (photo(1, jpeg(300, 400)), ada.attach("data.csv", b"a,b\n"), photo(2, screenshot))
    card = await ada.card("submit", assignment="A1", files=files)
    assert "2 photos" in card.text.plain
    assert "handed in as one PDF, a page for each" in card.text.plain
    await ada.run("submit", assignment="A1", files=files)
    (submission,) = await client.as_user(ada.token).get_all(Submission)
    assert [file.name for file in submission.files] == ["photos.pdf", "data.csv"]
    _, content = await client.as_user(ada.token).download(submission.id, submission.files[0].sha256)
    pages = [page.get_size() for page in PdfDocument(content)]
    assert [width < height for width, height in pages] == [True, False]

    unlike_photos = png("RGBA"), png("I;16"), png("L", (400, 9000))
    for unusable in (b"no picture", b"P6 20000 20000 255\n", *unlike_photos):
        await ada.run("submit", assignment="A1", files=(photo(1, jpeg(300, 400)), photo(2, unusable)))
        newest = (await client.as_user(ada.token).get_all(Submission))[-1]
        assert [file.name for file in newest.files] == ["photo-1.jpg", "photo-2.jpg"]
