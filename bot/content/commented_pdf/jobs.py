"""What the bot asks of the worker, and what it gets back."""

from collections.abc import Mapping
from dataclasses import dataclass, field

from bot.client import File, Grade
from bot.core.i18n import using_language
from documents.large_files import Content
lazy from bot.content.commented_pdf.document import Document

MEMBERS_MAX = 20
"""Of a larger archive, only the files with comments are written."""


@dataclass(frozen=True, slots=True)
class Job:
    language: str
    grade: Grade
    text: str
    files: tuple[File, ...]
    contents: Mapping[str, Content]
    """The keys are digests. A file without its content is left out, with a note."""
    pages: Mapping[tuple[str, str], Content] = field(default_factory=dict)
    """The PDFs of office files, by their digest and their path within an archive."""
    lacks_math: bool = False
    """The pages were made without LibreOffice Math."""


@dataclass(frozen=True, slots=True)
class Written:
    content: bytes
    notes: list[str]
    """They say what the PDF lacks."""


def write(job: Job) -> Written:
    """Runs in the worker. The bot loads none of its libraries."""
    with using_language(job.language):
        return Document(job).write()
