"""One module or package for each format. It declares its `Reader` as a constant, and needs no other entry.

Every process imports these modules to learn the endings of files, so they load a large library with
`lazy import`.
"""

from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from enum import StrEnum
from functools import cache
from importlib import import_module
from pathlib import PurePath
from pkgutil import iter_modules

from documents.errors import ExtractionError
from documents.hidden.findings import Findings, Unseen
from documents.large_files import LargeFile
from documents.model import Block, Element, Styled

PDF_SIGNATURE = b"%PDF-"
SIGNATURE_WITHIN = 1024
"""PDF readers accept this much before the signature."""
ZIP_SIGNATURE = b"PK\x03\x04"
OLE_SIGNATURE = b"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1"
"""Word and PowerPoint files before 2007, and encrypted ones of today."""


class Format(StrEnum):
    """Names for code that treats a format in a special way. A new format needs none."""

    MARKDOWN = "md"
    TEXT = "txt"
    HTML = "html"
    PDF = "pdf"
    WORD = "docx"
    SLIDES = "pptx"
    DOCUMENT = "odt"
    PRESENTATION = "odp"
    RTF = "rtf"
    EPUB = "epub"
    LATEX = "tex"
    RST = "rst"
    NOTEBOOK = "ipynb"
    CSV = "csv"
    WORKBOOK = "xlsx"
    SRT = "srt"
    VTT = "vtt"
    ZIP = "zip"
    CODE = "source code"


@dataclass(frozen=True, slots=True)
class Reader:
    """Everything that Homeroom knows about a format."""

    format: str
    endings: tuple[str, ...]
    """In lower case. One that does not begin with a dot is the whole name of a file."""
    read: Callable[[bytes], Sequence[Block]]
    """What a reader of the file sees. For a broken file it may raise anything."""
    signature: bytes = b""
    """How the files begin. Text files have none."""
    without_hidden: Callable[[str, Findings], str] | None = None
    """Makes the students' copy of a text file, and notes its hidden parts and doubts."""
    unseen: Callable[[bytes], Iterable[Unseen | str]] | None = None
    """Finds the hidden parts of a file from which they cannot be removed. For hidden or invisible text it
    gives the words, so that the instructor can find them."""
    visible_parts: Callable[[bytes], dict[str, bytes]] | None = None
    """Rewrites the XML parts of an office file without what they hide. Only its pages are made of these."""
    related_endings: tuple[str, ...] = ()
    """Files that `unseen` understands too, but whose text is not read."""
    skim: Callable[[bytes, int], Sequence[Block | str]] | None = None
    """The text of so many pages, where `read` takes too long for a whole folder, or omits some source.
    A text format gives its source, because that is what students download."""
    figures: Callable[[str], Iterable[Element]] | None = None
    """The pictures and includes that a text names, for the chat, which shows its extracted text."""
    styled: Callable[[bytes], Iterable[Styled]] | None = None
    """Gives the paragraphs with their formats, which can mark the right answers of a quiz."""
    read_large: Callable[[LargeFile], Sequence[Block]] | None = None
    """Replaces `read` for a large file, if the format has a better way than `extraction.in_memory`."""
    damaged_line: Callable[[bytes], int] | None = None
    """The number of the first line that `read` skips as damaged, or 0."""
    has_typed_headings: bool = False
    """Its headings are certain. Otherwise a short line in bold is one too."""
    imports: tuple[str, ...] = ()
    """The modules that `read` imports. A worker loads them once."""

    def check(self, content: bytes) -> None:
        """Raises ExtractionError if the content does not match the file name."""
        if self.signature == ZIP_SIGNATURE and content.startswith(OLE_SIGNATURE):
            raise ExtractionError("ENCRYPTED_OR_OLD", format=self.format.upper())
        if self.signature not in content[:SIGNATURE_WITHIN]:
            raise ExtractionError("NOT_IN_FORMAT", format=self.format.upper())
        if not self.signature and content.startswith((PDF_SIGNATURE, ZIP_SIGNATURE, OLE_SIGNATURE)):
            raise ExtractionError("NOT_TEXT")


@cache
def readers() -> dict[str, Reader]:
    modules = (import_module(f"{__name__}.{found.name}") for found in iter_modules(__path__))
    found = {
        each.format: each for module in modules for each in vars(module).values() if isinstance(each, Reader)
    }
    return dict(sorted(found.items()))


def reader_of(format_: str) -> Reader:
    return readers()[format_]


def format_of(name: str) -> str | None:
    """The format that the file's name indicates, or None if its text is not read."""
    path = PurePath(name.lower())
    return (None if path.name.startswith(".") else _by_ending().get(path.name)) or _by_ending().get(
        path.suffix
    )


@cache
def _by_ending() -> dict[str, str]:
    return {ending: reader.format for reader in readers().values() for ending in reader.endings}
