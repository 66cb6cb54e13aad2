"""Warnings about the files and the text that a student is about to hand in."""

import asyncio
from collections import Counter
from collections.abc import Sequence

from bot.chat import Chat
from bot.client import Assignment, Submission
from bot.commands.submissions import last_attempt
from bot.content.autograder.exercises import hand_in_lines
from bot.content.files.photos import handed_in_names, too_many
from bot.core import phrases
from bot.core.files.file_content import digest_of
from bot.core.i18n import _
from bot.core.messages import FileRef, FileUnavailable
from bot.core.richtext import Content
from bot.replies.code_check import syntax_warnings
from bot.replies.review_lines import metadata_warnings


async def content_warnings(
    chat: Chat, assignment: Assignment, earlier: Sequence[Submission], files: Sequence[FileRef], text: str
) -> list[Content]:
    """Says what may be wrong with these files and this text."""
    warnings: list[Content] = [*metadata_warnings(assignment, files)]
    warnings += await hand_in_lines(chat, assignment, files, text)
    if over_limit := too_many(files):
        warnings.append(over_limit)
    warnings += _same_name_warnings(files)
    warnings += _left_out_warnings(files, _newest_attempt(earlier, assignment))
    warnings += await syntax_warnings(chat, assignment, files)
    warnings += await _same_file_warnings(chat, files, earlier, assignment.id)
    return warnings


def _same_name_warnings(files: Sequence[FileRef]) -> list[str]:
    """Warns of files with one name. The later does not replace the earlier, because they can be from two
    folders."""
    counts = Counter(file.name for file in files if not file.photo)
    return [
        _("Note: {count} files are named {name}, and all are handed in.", count=count, name=name)
        for name, count in counts.items()
        if count > 1
    ]


def _left_out_warnings(files: Sequence[FileRef], replaced: Submission | None) -> list[str]:
    """Names the files of the last attempt that this one lacks. A student may expect them to stay."""
    if replaced is None:
        return []
    sent = handed_in_names(files)
    names = ", ".join(file.name for file in replaced.files if file.name not in sent)
    warning = _("Not in this attempt: {names}. Send again what should still be graded.", names=names)
    return [warning] if names and not any(map(last_attempt.has_given, files)) else []


async def _same_file_warnings(
    chat: Chat,
    references: Sequence[FileRef],
    earlier: Sequence[Submission],
    assignment_id: str,
) -> list[str]:
    """Warns of each file that was handed in before. Only files with the size of an earlier one are
    fetched."""
    holders: dict[str, Submission] = {}
    for submission in earlier:
        for file in submission.files:
            holders.setdefault(file.sha256, submission)
    sizes = {file.size for submission in earlier for file in submission.files}
    warnings = []
    for reference in references:
        if (
            not holders
            or last_attempt.has_given(reference)
            or (reference.size and reference.size not in sizes)
        ):
            continue
        try:
            digest = reference.final_sha256 or await asyncio.to_thread(
                digest_of, await chat.content_of(reference)
            )
        except FileUnavailable:
            continue  # reported when the work is handed in
        holder = holders.get(digest)
        if holder is not None:
            warnings.append(_same_file_warning(reference.name, holder, assignment_id))
    return warnings


def _same_file_warning(name: str, holder: Submission, assignment_id: str) -> str:
    if holder.assignment_id == assignment_id:
        return _(
            "Note: {name} is the same file as in your attempt {attempt}.",
            name=name,
            attempt=holder.attempt,
        )
    return _(
        "Note: {name} is the same file as in your work for {assignment}.",
        name=name,
        assignment=phrases.item_label(holder.assignment_id),
    )


def _newest_attempt(submissions: Sequence[Submission], assignment: Assignment) -> Submission | None:
    for submission in reversed(submissions):
        if submission.assignment_id == assignment.id:
            return submission
    return None
