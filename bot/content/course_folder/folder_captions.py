"""The caption files of a folder. Each follows the recording beside it, and is no material of its own."""

from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from pathlib import PurePosixPath

from bot.content.course_folder.folder import Folder, FolderFile
from bot.content.course_folder.screening import Screening
from bot.content.files.caption_names import captions_by_recording
from bot.core.i18n import _


def find_captions(folder: Folder, paths: Iterable[PurePosixPath]) -> dict[PurePosixPath, list[FolderFile]]:
    """The caption files among `paths` by their recording, which the folder may ignore. The best is first."""
    names = defaultdict(list)
    for path in paths:
        names[path.parent].append(path.name)
    return {
        parent / recording: [
            folder.files[parent / name] for name in captions if parent / name in folder.files
        ]
        for parent, neighbours in names.items()
        for recording, captions in captions_by_recording(neighbours).items()
    }


def admit_captions(
    found: Mapping[PurePosixPath, Sequence[FolderFile]],
    admitted: Collection[PurePosixPath],
    screening: Screening,
) -> dict[PurePosixPath, FolderFile]:
    """Returns the captions of each admitted recording. Any other caption file gets a line with the reason."""
    chosen: dict[PurePosixPath, FolderFile] = {}
    reasons: dict[PurePosixPath, str] = {}
    for recording, files in found.items():
        for file in files:
            if recording not in admitted:
                reasons[file.path] = _("It goes with {path}.", path=str(recording))
            elif recording in chosen:
                reasons[file.path] = _("A recording has only one caption file.")
            elif file.path in admitted or file in chosen.values() or screening.admits(file, is_meant=True):
                chosen[recording] = file
    screened = set(screening.screened)
    for path, reason in reasons.items():
        if str(path) not in screened:
            screening.leave_out(path, reason)
    return chosen
