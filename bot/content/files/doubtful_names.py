"""Says why the name of a file needs a yes before students get it."""

from collections.abc import Collection
from pathlib import PurePosixPath

from bot.core.i18n import _
from documents.file_names import Meant, NameCause, NameDoubt, doubt_in_path, doubts_in_names


def sentence_about(doubt: NameDoubt) -> str:
    match doubt.cause:
        case NameCause.SOLUTION_NAME:
            return _("Its name suggests a solution.")
        case NameCause.EXAM_NAME:
            return _("Its name suggests an exam.")
        case NameCause.STAFF_NAME:
            return _("Its name suggests that it is only for staff.")
        case NameCause.FOLDER:
            return _("It is in the folder “{folder}”.", folder=doubt.quote)
        case NameCause.SOLVES_SIBLING:
            return _("It may be the solution of {task}.", task=doubt.quote)


def reason_in_path(path: PurePosixPath, meant: Meant = Meant.NOTHING) -> str:
    """Returns a sentence if its name or its folder is doubtful, or an empty string."""
    doubt = doubt_in_path(path, meant)
    return sentence_about(doubt) if doubt else ""


def reasons_in_names(paths: Collection[PurePosixPath]) -> dict[PurePosixPath, str]:
    """Returns a sentence for each doubtful one among all paths of a folder."""
    return {path: sentence_about(doubt) for path, doubt in doubts_in_names(paths).items()}
