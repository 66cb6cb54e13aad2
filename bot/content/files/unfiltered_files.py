"""Names the hidden parts of files that a student gets unchanged, with an answer or as feedback."""

from __future__ import annotations

import asyncio
from collections import Counter
from collections.abc import Iterable
from dataclasses import replace

from bot.chat import Chat
from bot.content.files.doubtful_parts import explained, stops_chosen_file
from bot.content.files.hidden_parts import counted_part
from bot.core.files.file_content import for_screening
from bot.core.i18n import _
from bot.core.messages import FileRef
from documents.doubts import Cause, doubts_and_notes
from documents.errors import CannotCheck
from documents.formats import format_of
from documents.hidden.findings import RemovedPart, Unseen
from documents.large_files import Content
from documents.student_copy import findings_in

_ANNOTATIONS = frozenset({RemovedPart.COMMENT, Unseen.COMMENTS, Unseen.CHANGES})
"""Graders write their feedback in these parts."""
_IN_PLAIN_SIGHT = frozenset({Cause.SOLUTIONS, Cause.MARKER})
"""A visible solution is no reason to ask, because it is often the answer."""


async def hidden_in_attachments(chat: Chat, files: Iterable[FileRef], *, is_feedback: bool) -> list[str]:
    """Returns a line for each file with hidden parts. Raises FileUnavailable."""
    lines = [
        await asyncio.to_thread(hidden_in, file.name, await chat.content_of(file), is_feedback=is_feedback)
        for file in files
    ]
    return list(filter(None, lines))


def hidden_in(name: str, content: Content, *, is_feedback: bool) -> str:
    """Call it in a thread."""
    content = for_screening(content)
    meant = _ANNOTATIONS if is_feedback else frozenset()
    doubts = [
        replace(each, unseen=each.unseen - meant)
        for each in filter(stops_chosen_file, doubts_and_notes(name, content, is_task=True))
        if each.cause not in _IN_PLAIN_SIGHT and not (each.unseen and each.unseen <= meant)
    ]
    try:
        found = findings_in(format_of(name), content).removed
    except CannotCheck:
        found = Counter()
    # Only a filtered copy lacks an unclear part.
    sentences = [
        explained(
            [replace(each, cause=Cause.MARKER) if each.cause is Cause.UNCLEAR else each for each in doubts]
        )
    ]
    if parts := [
        counted_part(part, found[part]) for part in RemovedPart if found[part] and part not in meant
    ]:
        sentences.append(_("Students would also get: {parts}.", parts=", ".join(parts)))
    why = " ".join(filter(None, sentences))
    return why and f"{name}: {why}"
