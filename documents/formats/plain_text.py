"""Plain text."""

from documents.formats import Format, Reader
from documents.layout import unwrapped
from documents.model import Section
from documents.text import as_written, decode, plain_sections


def read_plain(content: bytes) -> list[Section]:
    """Raises ExtractionError."""
    sections = plain_sections(decode(content).splitlines())
    return [Section(each.place, "", "\n".join(unwrapped(each.text.split("\n")))) for each in sections]


TEXT = Reader(Format.TEXT, (".txt", ".text"), read_plain, skim=as_written)
