"""Photos, files and voice notes in questions and answers: the argument, and the lines of cards."""

from collections.abc import Sequence

from bot.chat import Chat
from bot.client import File, Thread
from bot.content.files.photos import upload_anonymously, upload_for_post
from bot.core import phrases
from bot.core.blocks import Attached
from bot.core.declarations.arg_kinds import OptionalFiles, WithFiles
from bot.core.declarations.args import Choice
from bot.core.i18n import N_, _
from bot.core.messages import FileRef, Role
from bot.core.richtext import Content

ONLY_TEXT = N_("Only text was sent. To add a photo or a file, send it as a reply to this message.")
FILES = OptionalFiles(
    "files", N_("Send photos, files or voice notes, if they help."), unasked=True, sent_together=True
)


async def without_text(chat: Chat, values: WithFiles) -> list[Choice]:
    """A voice note needs no words, but lists and notifications need something to show."""
    return [Choice(_("See the attachment."), _("Without text"))] if values["files"] else []


async def upload_post_files(
    chat: Chat, files: Sequence[FileRef], thread_id: str = "", *, named: bool | None
) -> tuple[File, ...]:
    """If `named` is None, the student's earlier posts in the thread decide. Raises FileUnavailable."""
    if files and named is None:
        named = any(each.own and not each.anonymous for each in (await chat.lms.get(Thread, thread_id)).posts)
    return await (upload_for_post if named or chat.role is not Role.STUDENT else upload_anonymously)(
        chat, files
    )


def file_lines(files: Sequence[File | FileRef]) -> list[str]:
    return [phrases.file_line(file.name, file.size) for file in files]


def files_in_thread(thread: Thread, files: Sequence[File]) -> Sequence[Content]:
    """The files of one message. A page draws all at the end, so it names them only to say whose they are."""
    names = file_lines(files)
    return [Attached(names)] if names and len(names) == len(thread.all_files) else names


def anonymous_file_lines(files: Sequence[FileRef]) -> list[str]:
    """The files with a warning, for the card before they are sent without the student's name."""
    warning = _(
        "Attachments may show who you are: readers can recognise your work, your voice or a name inside."
    )
    return [*file_lines(files), warning] if files else []
