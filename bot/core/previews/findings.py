"""What the nodes have found in the files of a write."""

from __future__ import annotations

from collections.abc import Iterable
from contextlib import AbstractContextManager
from contextvars import ContextVar
from dataclasses import dataclass
from itertools import groupby
from typing import Protocol

from bot.core.context import using
from bot.core.files.doubtful_parts import explained
from bot.core.i18n import _
from documents.doubts import Cause, Doubt
from documents.hidden.findings import RemovedPart, Unseen
from protos import lms_pb2 as lms


class Uploaded(Protocol):
    @property
    def name(self) -> str: ...

    @property
    def sha256(self) -> str: ...


SENT_WITH: ContextVar[tuple[Uploaded, ...]] = ContextVar("sent_with", default=())


@dataclass(frozen=True, slots=True)
class DoubtfulFile:
    name: str
    """Empty for the instructions of an assignment."""
    sha256: str
    doubts: tuple[Doubt, ...]
    on_hold: bool
    """Its week is published without it."""
    is_attachment: bool

    @property
    def line(self) -> str:
        return f"{self.name or _('Instructions')}: {explained(self.doubts)}"


def sent_together(files: Iterable[Uploaded]) -> AbstractContextManager[None]:
    """For files that become items of their own, so that the nodes compare each with the others."""
    return using(SENT_WITH, tuple(each for each in files if each.sha256))


def doubtful_files(findings: Iterable[lms.Finding]) -> tuple[DoubtfulFile, ...]:
    """Returns the files that need a yes."""
    files = []
    for _file, group in groupby((each for each in findings if not each.is_note), lambda each: each.file):
        first, *others = group
        doubts = tuple(map(_doubt_of, (first, *others)))
        files.append(
            DoubtfulFile(first.file.name, first.file.sha256, doubts, first.on_hold, first.is_attachment)
        )
    return tuple(files)


def notes_among(findings: Iterable[lms.Finding]) -> list[str]:
    """Returns a line about the parts that need no yes, if there are any."""
    notes = [_doubt_of(each) for each in findings if each.is_note]
    return [explained(notes)] if notes else []


def _doubt_of(finding: lms.Finding) -> Doubt:
    """A cause that only a newer node knows is shown as a file that cannot be checked."""
    cause = Cause.__members__.get(finding.cause, Cause.UNCHECKED)
    marked = (part for part in RemovedPart if cause is Cause.MARKED and part.name in finding.parts)
    return Doubt(
        cause,
        finding.quote,
        unseen=frozenset(part for part in Unseen if part.name in finding.parts),
        members=tuple(finding.members),
        neighbour=finding.neighbour,
        place=finding.place,
        after=finding.after,
        is_question=finding.is_question,
        marked=tuple((part, finding.parts[part.name]) for part in marked),
        is_note=finding.is_note,
    )
