"""A file of the folder as students would get it, before it is in the course."""

from pathlib import PurePosixPath

from bot.content.course_folder.entries import described
from bot.content.course_folder.folder import Folder
from bot.content.course_folder.platforms import with_exports_read
from bot.content.files.hidden_parts import removed_from_file
from bot.core.i18n import _
from bot.core.messages import OutgoingFile
from documents.errors import CannotCheck
from documents.formats import format_of
from documents.student_copy import student_file


def student_view(folder: Folder, path: str) -> tuple[str, OutgoingFile | None]:
    """What the file loses, and the rest of it; or why students get nothing. Call it in a thread."""
    file = with_exports_read(folder)[0].files.get(PurePosixPath(path))
    if file is None:
        return _("There is no file {path}.", path=path), None
    name = file.path.name
    content = file.content()
    remark = removed_from_file(name, content) or _("Nothing is removed from it.")
    if not isinstance(content, bytes):
        return f"{remark}\n" + _("It is too large for a preview."), None
    try:
        return remark, OutgoingFile(
            name, described(file).media_type, student_file(format_of(name), content).content
        )
    except CannotCheck:
        return remark, None
