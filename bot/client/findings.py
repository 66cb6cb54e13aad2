"""Puts the findings of the nodes into words."""

from collections.abc import Iterable
from itertools import groupby

from bot.client.doubtful_parts import explained
from bot.core.i18n import _
from bot.core.previews.findings import DoubtfulFile
from documents.doubts import Cause, Doubt
from documents.hidden.findings import RemovedPart, Unseen
from protos import lms_pb2 as lms


def doubtful_files(findings: Iterable[lms.Finding]) -> tuple[DoubtfulFile, ...]:
    """Returns the files that need a yes."""
    files = []
    for _file, group in groupby((each for each in findings if not each.is_note), lambda each: each.file):
        first, *others = group
        why = explained([_doubt_of(each) for each in (first, *others)])
        line = f"{first.file.name or _('Instructions')}: {why}"
        files.append(
            DoubtfulFile(first.file.name, first.file.sha256, line, first.on_hold, first.is_attachment)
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
