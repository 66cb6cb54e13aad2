"""Corrected texts: how a correction is typed, and how it is shown."""

import re
from collections.abc import Sequence
from difflib import SequenceMatcher

from bot.client import TextEdit
from bot.core import phrases
from bot.core.dates import Calendar
from bot.core.i18n import _
from bot.core.richtext import Text, bold, italic, join, lines, plain, quote

BEFORE_CHARACTERS_MAX = 300
_ARROW = re.compile(r"->|=>|→")
_WORD = re.compile(r"\S+\s*")


def corrected(text: str, words: str) -> str:
    """`words` is the new text, or a replacement within the old one: "10:15 -> 11:15"."""
    old, *new = (part.strip() for part in _ARROW.split(words, maxsplit=1))
    if old and new:
        part = re.compile(rf"(?<!\w){re.escape(old)}(?!\w)")
        if part.search(text):
            return part.sub(lambda _found: new[0], text)
    return words


def marked_changes(before: str, after: str) -> list[Text]:
    """The new text with the new words in bold, and the words that are gone."""
    old, new = _WORD.findall(before), _WORD.findall(after)
    parts: list[Text] = []
    removed = []
    matcher = SequenceMatcher(None, [word.strip() for word in old], [word.strip() for word in new])
    for change, start, end, new_start, new_end in matcher.get_opcodes():
        words = "".join(new[new_start:new_end])
        if words:
            parts.append(plain(words) if change == "equal" else bold(words))
        if change != "equal" and end > start:
            removed.append("".join(old[start:end]).strip())
    gone = phrases.excerpt(" … ".join(removed), BEFORE_CHARACTERS_MAX)
    return [join(parts), *([plain(_("Removed: “{words}”", words=gone))] if gone else [])]


def describe_edits(edits: Sequence[TextEdit], calendar: Calendar) -> list[Text]:
    """When the text was edited, and for instructors the earlier texts, the newest first."""
    if not edits:
        return []
    notes = [italic(_("Edited {when}", when=calendar.absolute(edits[-1].edited_at)))]
    for edit in reversed(edits):
        if edit.before:
            until = _(
                "Until {when}, changed by {author}:",
                when=calendar.absolute(edit.edited_at),
                author=edit.author,
            )
            notes.append(lines(italic(until), quote(phrases.excerpt(edit.before, BEFORE_CHARACTERS_MAX))))
    return notes
