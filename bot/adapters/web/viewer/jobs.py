"""What the server asks of a worker, and what it gets back."""

import json
from collections.abc import Mapping
from dataclasses import dataclass, field

from bot.client import Heading
from bot.content.files.office_pages import NoPages
from documents.large_files import Content

INSTRUCTIONS, TYPED = "instructions", "typed"


@dataclass(frozen=True, slots=True)
class Place:
    """The part of a file that the reader wants."""

    member: int | None = None
    """The number of a file in an archive, from 0. None lists them."""
    page: int = 1
    sheet: int = 0
    quotes: tuple[str, ...] = ()
    position: float = 0.0
    source: bool = False
    """Markdown or CSV as it was written, with line numbers."""
    as_text: bool = False
    """An office file without its layout, which is easier to read on a phone."""
    pixels: int = 0
    """The longer side of a page or a photo, for a reader who scrolls through all. 0 gives the usual size."""
    layer: bool = False
    """A page has its visible words with their positions, instead of its whole text."""
    find: str = ""
    """Asks for the pages from `page` on that show these words, instead of a picture."""
    excerpt: str = ""
    """Asks only for the picture of this text on `page`, if it is on a slide or has a formula."""


@dataclass(frozen=True, slots=True)
class Job:
    name: str
    content: Content
    place: Place
    origin: str = ""
    """INSTRUCTIONS, TYPED for the text of a submission, or empty for a file."""
    title: str = ""
    """The panel shows it, so a heading that repeats it is left out."""
    extracted: str = ""
    """The text that the nodes found in a material."""
    headings: tuple[Heading, ...] = ()
    included: Mapping[str, str] = field(default_factory=dict)
    is_for_class: bool = False
    """It has no student's words, which an erasure would have to remove, so its result may be kept."""
    is_work: bool = False
    """It was handed in, so a comment can name a cell of it."""
    version: str = ""
    """Identifies the content of a file."""
    pages: Content | NoPages = NoPages.NOT_NEEDED
    """The PDF of an office file, or of the wanted member of an archive."""
    lacks_math: bool = False
    """The pages were made without LibreOffice Math."""


@dataclass(frozen=True, slots=True)
class Shown:
    view: bytes
    """JSON for the page. The server passes it on without parsing it."""
    includes: list[str]
    """The addresses of the included files that the job lacks."""
    pictures: list[str]
    links: list[str]

    def response(self, **fields: object) -> bytes:
        """Returns a JSON object with the fields and the view."""
        return b'%b,"view":%b}' % (json.dumps(fields)[:-1].encode(), self.view)
