"""Loads a course into the storage of an LMS node, so that the evaluation uses the node's extraction and
retrieval."""

import asyncio
import hashlib
import tempfile
from collections.abc import AsyncIterator, Callable, Iterator, Mapping, Sequence
from contextlib import asynccontextmanager, closing, contextmanager
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from documents.errors import ExtractionError
from documents.formats import Format, format_of
from documents.formats.markdown import read_markdown
from documents.model import Section as Extracted
from documents.passages import sections_of
from documents.text import clean
from lms_cluster.api.extractor import Extractor
from lms_cluster.api.limits import Deadline
from lms_cluster.api.spelling import SpellingCorrector
from lms_cluster.classroom import ids
from lms_cluster.classroom.questions.tutoring import passages_for
from lms_cluster.tutor_client.client import TutorClient
from lms_cluster.tutor_client.meaning_search import MeaningSearch
from protos import tutor_pb2
from protos.command_pb2 import Section
from storage.migrations.classroom_db import SCHEMA
from storage.state.connection import bound_to, open_database
from storage.state.models.files import StoredFile
from storage.state.models.materials import Material, MaterialText
from storage.state.models.materials import Passage as StoredPassage
from storage.state.models.people import User
from storage.state.search import add_passages, split_passages
from tutor.errors import SetupError
from tutor.pipeline import Pipeline
from tutor.service.codec import question
from tutor.service.server import listen
from tutor.types import Passage, Question

AUTHOR = "author"
MEDIA_TYPE = "application/octet-stream"
NOW_MS = 0
"""Any time will do: nothing in the course depends on it."""
SECONDS = 60.0
"""Longer than in a node, so that the result does not depend on the machine's load."""


class CourseUnreadable(SetupError):
    """The folder is missing or has no readable page."""


@dataclass(frozen=True, slots=True)
class Course:
    """A loaded course. Usable inside `open_course` only."""

    documents: Mapping[str, str]
    """Paths of the pages in the course's folder, by material id."""
    texts: Mapping[str, str]
    """Extracted texts by material id. The offsets of quotes refer to them."""
    passages: tuple[Passage, ...]
    """All passages in the order of the pages, with a score of 0."""
    pipeline: Pipeline | None = None
    """Its index, if it has one, is used to search by meaning."""

    def ask(self, query: str) -> Question:
        """The query with the passages that a node would send to the tutor."""
        return self.ask_all([query])[0]

    def ask_all(self, queries: Sequence[str]) -> list[Question]:
        if self.pipeline is None or self.pipeline.index is None:
            return [_to_question(query, passages_for(query, now_ms=NOW_MS)) for query in queries]
        return asyncio.run(_asked_by_meaning(queries, self.pipeline))


def course_files(folder: Path, only: str = "") -> dict[str, Path]:
    """The course's files by their path in the folder. Raises CourseUnreadable if there are none."""
    found = [folder / only] if only else sorted(each for each in folder.rglob("*.*") if format_of(each.name))
    if not found:
        raise CourseUnreadable(f"there are no files in {folder} that a course can have: {', '.join(Format)}")
    return {path.relative_to(folder).as_posix(): path for path in found}


@contextmanager
def open_course(folder: Path, pipeline: Pipeline | None = None, only: str = "") -> Iterator[Course]:
    """Loads all files in `folder` and below that have the name of a supported format, or `only` the one with
    that path. Raises CourseUnreadable."""
    pages = course_files(folder, only)
    extracted = asyncio.run(_extracted(pages))
    with (
        tempfile.TemporaryDirectory() as temporary,
        closing(open_database(Path(temporary) / "classroom.db", read_only=False)) as database,
    ):
        SCHEMA.migrate(database)
        with bound_to(database):
            User.create(username=AUTHOR, display_name=AUTHOR, role=1, password_hash="", created_ms=0)
            documents = {_publish(name, sections): name for name, sections in extracted.items()}
            texts = {ids.MATERIAL.id(row.material_id): row.text for row in MaterialText.select()}
            yield Course(documents, texts, _passages(), pipeline)


def markdown_sections(page: str) -> Sequence[Extracted]:
    return sections_of(read_markdown(page.encode()), infer_headings=False)


def markdown_passages(pages: Sequence[str]) -> tuple[Passage, ...]:
    """The passages that a node would store. Quick, because it trusts the pages."""
    passages = []
    for number, page in enumerate(pages, 1):
        start = 0
        for section in markdown_sections(page):
            heading, whole = clean(section.heading), clean(section.text)
            split = list(split_passages(whole))
            passages += [
                Passage(f"M{number}", "", section.place, heading, text, 0.0, start + offset)
                for offset, text in split
            ]
            start += len(f"{whole}\n\n") if split else 0
    return tuple(passages)


async def read[T](view: Callable[[], T]) -> T:
    return view()


@asynccontextmanager
async def connected(pipeline: Pipeline) -> AsyncIterator[tuple[TutorClient, MeaningSearch]]:
    """Serves the pipeline, with the open course in its index if it has one, and connects as a node does."""
    running = await listen("127.0.0.1", 0, 1)
    client = TutorClient(f"127.0.0.1:{running.port}")
    try:
        await running.load(lambda: pipeline)
        search = MeaningSearch(read, client)
        if pipeline.index is not None:
            await search.complete_index(NOW_MS)
        yield client, search
    finally:
        await client.close()
        await running.stop()


async def _asked_by_meaning(queries: Sequence[str], pipeline: Pipeline) -> list[Question]:
    async with connected(pipeline) as (_, search):
        return [_to_question(query, await search.passages(query, NOW_MS, SECONDS)) for query in queries]


async def correct_typos(texts: Sequence[str], tutor: str) -> list[str]:
    """Corrects them as a node does in the open course, with the tutor at the address `tutor`."""
    client = TutorClient(tutor)
    corrector = SpellingCorrector(read, client)
    try:
        return [(await corrector.correct(text, Deadline.after(SECONDS))).text for text in texts]
    finally:
        await client.close()


async def _extracted(pages: Mapping[str, Path]) -> dict[str, list[Extracted]]:
    extractor = Extractor()
    extracted = {}
    try:
        for name, path in pages.items():
            fetch = partial(read, path.read_bytes)
            extracted[name] = await extractor.sections(name, hashlib.sha256(await fetch()).hexdigest(), fetch)
    except (OSError, ExtractionError) as error:
        raise CourseUnreadable(f"cannot read the page {path}: {error}") from error
    finally:
        await extractor.close()
    return extracted


def _publish(name: str, sections: list[Extracted]) -> str:
    """Returns the material's id."""
    material = Material.create(
        title=next((section.heading for section in sections if section.heading), Path(name).stem),
        topic="",
        file=StoredFile.create(sha256=hashlib.sha256(name.encode()).hexdigest(), size=1),
        file_name=Path(name).name,
        media_type=MEDIA_TYPE,
        author=AUTHOR,
        passages=0,
        published_ms=0,
    )
    stored = [Section(place=each.place, heading=each.heading, text=each.text) for each in sections]
    add_passages(material.number, stored)
    return ids.MATERIAL.id(material.number)


def _passages() -> tuple[Passage, ...]:
    rows = StoredPassage.select(StoredPassage, Material).join(Material).order_by(StoredPassage.number)
    return tuple(
        Passage(
            ids.MATERIAL.id(row.material_id),
            row.material.title,
            row.place,
            row.heading,
            row.text,
            0.0,
            row.offset,
        )
        for row in rows
    )


def _to_question(query: str, passages: list[tutor_pb2.Passage]) -> Question:
    """Converts the passages like the tutor's server."""
    context = tutor_pb2.Context(passages=passages)
    return question(tutor_pb2.GetLLMAnswerRequest(query=query, context=context))
