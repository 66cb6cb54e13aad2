"""Writes a PDF file with comments, and reads its words."""

from datetime import UTC, datetime

from pypdfium2 import PdfDocument

from bot.client import Comment, Deduction, File, Grade, Mark, MarkPlace
from bot.content.commented_pdf.jobs import Job, Written, write


def mark(text: str, name: str = "", points: int = 0, **place) -> Mark:
    amounts = {"bonuses" if points > 0 else "deductions": (Deduction(amount=abs(points)),)} if points else {}
    places = (MarkPlace(sha256=name, name=name, **place),) if place else ()
    return Mark(comment=Comment(text=text, **amounts), places=places)


def written(files: dict, *marks: Mark, text: str = "", language: str = "en", **fields) -> Written:
    """The name of a file serves as its digest."""
    grade = Grade(
        assignment_title="Sorting", points_max=20, graded_at=datetime.now(UTC), marks=marks, **fields
    )
    contents = {name: each.encode() if isinstance(each, str) else each for name, each in files.items()}
    return write(Job(language, grade, text, tuple(File(sha256=name, name=name) for name in files), contents))


def words_in(content: bytes) -> str:
    return " ".join(
        word for page in PdfDocument(content) for word in page.get_textpage().get_text_bounded().split()
    )
