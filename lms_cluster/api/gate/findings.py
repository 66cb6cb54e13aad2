"""Turns the doubts about a file into the messages of the contract, and into the refusal of a write."""

from collections.abc import Sequence

from documents.doubts import Cause, Doubt
from lms_cluster.api.gate.exposures import Exposure
from lms_cluster.errors import LmsError, lms_error
from protos import lms_pb2 as lms

DOUBTS_MAX = 20
"""For one file, so that an archive cannot fill a response."""
_PHRASES = {
    Cause.UNCHECKED: "it could not be checked",
    Cause.UNSEEN: "parts that are out of sight",
    Cause.MARKER: "a marked part that is not removed",
    Cause.UNCLEAR: "a condition that cannot be decided",
    Cause.HISTORY: "the folder .git",
    Cause.NEIGHBOUR: "a part that only another file hides",
    Cause.SOLUTIONS: "visible solutions",
    Cause.NAME: "its name suggests a solution",
    Cause.QUIZ: "a quiz with its answers",
    Cause.MEMBER_NAME: "a doubtful name in the archive",
    Cause.SOLVES: "it is named like the solution of another file",
    Cause.SHOWS_ALL: "the comment “homeroom: show all”, as in a past term",
    Cause.PRIVATE: "a sync keeps it private",
    Cause.MARKED: "marked parts, which are not removed from an attachment",
}


def findings_of(exposure: Exposure, doubts: Sequence[Doubt]) -> list[lms.Finding]:
    """Those that need a yes come first."""
    return [
        lms.Finding(
            file=lms.File(sha256=exposure.file.sha256, name=exposure.file.name),
            cause=doubt.cause.name,
            quote=doubt.quote,
            parts=dict.fromkeys((each.name for each in doubt.unseen), 0)
            | {part.name: count for part, count in doubt.marked},
            members=doubt.members,
            neighbour=doubt.neighbour,
            place=doubt.place,
            after=doubt.after,
            is_question=doubt.is_question,
            is_note=doubt.is_note,
            on_hold=exposure.can_be_held and not doubt.is_note,
            is_attachment=not exposure.use.is_filtered,
        )
        for doubt in sorted(doubts, key=lambda each: each.is_note)[:DOUBTS_MAX]
    ]


def refusal_for(finding: lms.Finding) -> LmsError:
    cause = Cause[finding.cause]
    details = [*finding.members, *sorted(map(str.lower, finding.parts))]
    details += [f"“{finding.quote}”"] if finding.quote else []
    phrase = _PHRASES.get(cause, cause.name.lower())
    return approval_needed(finding.file, f"{phrase}: {', '.join(details)}" if details else phrase)


def approval_needed(file: lms.File, why: str) -> LmsError:
    return lms_error("FILE_NEEDS_APPROVAL", file=file.name or "instructions", why=why, sha256=file.sha256)
