"""The pictures of questions.

A picture's name is its description for screen readers. The name of its file is never kept, because it could
give the answer away.
"""

import asyncio
import io
import re
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from functools import partial
from hashlib import sha256

from PIL import Image

from bot.client import File, LmsClient, QuizQuestion
from bot.core.bad_values import BadValue
from bot.core.i18n import _
from bot.core.messages import MB, OutgoingFile, StoredFile, Stream
from bot.core.richtext import without_control_characters
from documents import worker
from documents.errors import ExtractionError
from documents.pictures import opened_picture, upright
from protos.limits import QUIZ_PICTURE_BYTES_MAX

DESCRIPTION_CHARACTERS_MAX = 200
PIXELS_MAX = 1_600
ALL_BYTES_MAX = 200 * MB
"""Of all pictures that one reading opens."""

_UNDESCRIBED = "picture"
_KEPT_AS_IT_IS = re.compile(
    rb"(?P<png>\x89PNG\r\n)|(?P<jpeg>\xff\xd8\xff)|(?P<gif>GIF8[79]a)|(?P<webp>RIFF....WEBP)", re.DOTALL
)

FindFile = Callable[[str], bytes | None]


@dataclass(frozen=True, slots=True)
class QuestionPicture:
    sha256: str
    description: str


class Pictures:
    """Collects the pictures that a quiz's text names."""

    def __init__(self, find: FindFile | None = None, stored: Iterable[QuizQuestion] = ()) -> None:
        """`find` returns the content at an address. The pictures of `stored` need no file."""
        self.find = find
        self.contents: dict[str, bytes] = {}
        """By their digests."""
        self._known = {address_of(each): each for question in stored for each in question.pictures}
        self._bytes = 0

    def at(self, address: str, description: str) -> File:
        """Raises BadValue."""
        if address not in self._known:
            self._require_room()
            content = self.find(address) if self.find else None
            if content is None:
                raise BadValue(
                    _("It has a picture that is missing. Send it in one zip file with the questions.")
                )
            self._known[address] = self.add(content, "")
        return described(self._known[address], description)

    def add(self, content: bytes, description: str) -> File:
        """Raises BadValue."""
        self._bytes += len(content)
        self._require_room()
        start = _KEPT_AS_IT_IS.match(content)
        # A camera's notes can have the author's location, and Telegram ignores their rotation.
        if start and len(content) <= QUIZ_PICTURE_BYTES_MAX and b"Exif\0\0" not in content[: 2**17]:
            kind = start.lastgroup
        else:
            kind, content = "jpeg", _converted(content)
        digest = sha256(content).hexdigest()
        self.contents[digest] = content
        return described(File(sha256=digest, media_type=f"image/{kind}", size=len(content)), description)

    def _require_room(self) -> None:
        if self._bytes > ALL_BYTES_MAX:
            raise BadValue(_("The pictures have more than {count} MB in all.", count=ALL_BYTES_MAX // MB))


def _converted(content: bytes) -> bytes:
    try:
        converted = worker.run(partial(_as_jpeg, content))
    except ExtractionError:
        converted = b""
    if not converted:
        raise BadValue(_("I cannot read a picture. Please save it as PNG or JPEG."))
    return converted


def _as_jpeg(content: bytes) -> bytes:
    written = io.BytesIO()
    try:
        if picture := opened_picture(content):
            upright(picture, PIXELS_MAX).save(written, "JPEG", quality=85, comment=b"")
    except OSError, SyntaxError, ValueError, Image.DecompressionBombError:
        return b""
    return written.getvalue()


def described(picture: File, description: str) -> File:
    words = " ".join(
        without_control_characters(description).translate(str.maketrans("/\\[]", "∕∖()")).split()
    )
    name = f"{words[:DESCRIPTION_CHARACTERS_MAX].strip() or _UNDESCRIBED}.{_ending(picture)}"
    return File(sha256=picture.sha256, name=name, media_type=picture.media_type, size=picture.size)


def description_of(picture: File) -> str:
    words = picture.name.rpartition(".")[0]
    return "" if words == _UNDESCRIBED else words


def for_page(pictures: Iterable[File]) -> list[QuestionPicture]:
    return [QuestionPicture(each.sha256, description_of(each)) for each in pictures]


def address_of(picture: File) -> str:
    """Its path beside the text of an exported quiz."""
    return f"quiz-pictures/{picture.sha256[:16]}.{_ending(picture)}"


def _ending(picture: File) -> str:
    kind = picture.media_type.removeprefix("image/")
    return kind if kind in _KEPT_AS_IT_IS.groupindex else "png"


async def upload_pictures(
    lms: LmsClient, questions: Iterable[QuizQuestion], contents: Mapping[str, bytes]
) -> None:
    """A preview needs them too. The nodes delete them if the quiz is not saved."""
    for picture in {each.sha256: each for question in questions for each in question.pictures}.values():
        if picture.sha256 in contents:
            await lms.upload(picture.name, picture.media_type, contents[picture.sha256])


def numbered_pictures(
    lms: LmsClient, quiz_id: str, questions: Iterable[QuizQuestion], *, inline: bool
) -> tuple[OutgoingFile, ...]:
    """For a message with all questions. They are read only when they are sent."""
    files = []
    for place, question in enumerate(questions, start=1):
        for number, picture in enumerate(question.pictures, start=1):
            name = _("Question {number}", number=f"{place}-{number}" if question.pictures[1:] else place)
            stored = StoredFile(quiz_id, picture.sha256)
            stream = Stream(picture.size, partial(lms.read, stored), picture.sha256)
            files.append(
                OutgoingFile(f"{name}.{_ending(picture)}", picture.media_type, b"", inline, stored, stream)
            )
    return tuple(files)


async def picture_files(lms: LmsClient, quiz_id: str, question: QuizQuestion) -> tuple[OutgoingFile, ...]:
    """For the message that shows the question."""

    async def download(number: int, picture: File) -> OutgoingFile:
        _file, content = await lms.download(quiz_id, picture.sha256)
        name, stored = f"{_UNDESCRIBED}-{number}.{_ending(picture)}", StoredFile(quiz_id, picture.sha256)
        return OutgoingFile(name, picture.media_type, content, picture=True, stored=stored)

    return tuple(await asyncio.gather(*(download(*each) for each in enumerate(question.pictures, start=1))))
