"""The pages of a paper, and the job that makes a PDF of them."""

from collections.abc import Sequence
from dataclasses import dataclass
from enum import Enum, auto

from documents.large_files import Content, Output
lazy from documents.scans.cutting import write_papers

CUTTING = "documents.scans.cutting"


class Finding(Enum):
    """The names are those of PageFinding in protos/lms/papers.proto."""

    EXTRA = auto()
    BLANK = auto()
    TURNED = auto()
    MOVED = auto()
    UNLIKE = auto()
    DAMAGED = auto()


@dataclass(frozen=True, slots=True)
class Cut:
    """A page of a source file in a paper."""

    index: int
    turns: int = 0
    """Clockwise quarter turns."""
    source: int = 0
    exam_page: int = 0
    """The page of the exam that it resembles, from 1; 0 for none."""
    finding: Finding | None = None


def cut_papers(
    sources: Sequence[Content], papers: Sequence[Sequence[Cut | None]], gap_text: str, output: Output
) -> list[int]:
    """Writes the PDFs one after the other, and returns their sizes. None is a missing page, and becomes one
    with `gap_text`. The same pages give the same bytes. Raises ExtractionError."""
    return write_papers(sources, papers, gap_text, output)
