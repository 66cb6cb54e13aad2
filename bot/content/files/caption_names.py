"""Which caption file belongs to which recording, by their names."""

import re
from collections.abc import Iterable
from pathlib import PurePosixPath

from documents.addresses import path_key, recording_type
from documents.formats import Format, format_of

_COPY = r"(?: \(\d+\))?"
"""A browser adds it to a repeated download."""
_ZOOM_VIEW = re.compile(rf"(?:_(?:avo|as|gvo|gallery))?_\d{{3,4}}x\d{{3,4}}(?={_COPY}$)")
_TEAMS_TIME = re.compile(r"-\d{8}_\d{6}(?:utc)?-[^.]*$")
_LANGUAGE = r"\.[a-z]{2,3}(?:[-_][a-z0-9]{2,12}){0,2}|[-_][a-z]{2}-[a-z]{2}"
_LABEL = re.compile(rf"(?:[ ._-]{{1,3}}(?:transcript|captions?|subtitles?))?(?:{_LANGUAGE})?{_COPY}")
"""What a caption file adds to its recording's name: .transcript and .cc in Zoom, -en-US in Teams, .en for
YouTube."""


def is_captions(name: str) -> bool:
    return format_of(name) in {Format.VTT, Format.SRT}


def meeting_of(recording: str) -> str:
    """The part of the name that a meeting's sound and all its video layouts share."""
    return _ZOOM_VIEW.sub("", _stem(recording))


def distance(captions: str, recording: str) -> int | None:
    """The number of characters in which the names differ; None if the files do not belong together."""
    if not (is_captions(captions) and recording_type(recording)):
        return None
    stem, meeting = _stem(captions), meeting_of(recording)
    for shared in (_stem(recording), meeting, _TEAMS_TIME.sub("", meeting)):
        if stem.startswith(shared) and _LABEL.fullmatch(stem, len(shared)):
            return len(stem) - len(shared) + max(0, len(meeting) - len(shared))
    return None


def recordings_for(captions: str, names: Iterable[str]) -> list[str]:
    """The recordings with the closest names."""
    distances = {name: found for name in names if (found := distance(captions, name)) is not None}
    closest = min(distances.values(), default=0)
    return [name for name, found in distances.items() if found == closest]


def captions_by_recording(names: Iterable[str]) -> dict[str, list[str]]:
    """The caption files of each recording that has any, the best first. One that fits several meetings
    belongs to none."""
    ordered = sorted(names, key=preference)
    recordings = [name for name in ordered if recording_type(name)]
    found: dict[str, list[str]] = {}
    for captions in filter(is_captions, ordered):
        fitting = recordings_for(captions, recordings)
        if len(set(map(meeting_of, fitting))) == 1:
            for recording in fitting:
                found.setdefault(recording, []).append(captions)
    for recording, files in found.items():
        # Captions that name one layout of a meeting come before those for all.
        own = [name for name in files if _stem(name) == _stem(recording)]
        found[recording] = list(dict.fromkeys([*own, *files]))
    return found


def preference(captions: str) -> tuple[bool, int, bool, str]:
    """A sort key. Zoom's live captions come last, because its transcript also names the speakers."""
    stem = _stem(captions)
    return stem.endswith(".cc"), len(stem), format_of(captions) is not Format.VTT, captions


def _stem(name: str) -> str:
    return path_key(PurePosixPath(name).stem)
