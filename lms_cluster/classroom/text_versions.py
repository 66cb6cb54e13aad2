"""Earlier texts of announcements, of instructors' answers and of questions in the FAQ."""

import re
from collections.abc import Iterable, Mapping, Sequence
from typing import Final

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.names import shown_name
from lms_cluster.classroom.times import timestamp
from lms_cluster.errors import lms_error, violation
from protos import lms_pb2 as lms
from storage.state.connection import LIST_PARAMETER, CompiledSelect
from storage.state.models.course import TextVersion
from storage.state.models.people import User

ITEM: Final = -1
"""TextVersion.answer for the text of the item itself."""
EDITS_MAX = 50
"""How often one text can be corrected."""
DETAILED_MAX = 3
"""The newest corrections, which come with their texts."""
CHANGE_MAX = 200
"""In characters, for each side of a described change."""
_SENTENCE_BORDER = re.compile(r"(?<=[.!?])\s+|\n+")

_versions = CompiledSelect(
    TextVersion.select(TextVersion.item_id, TextVersion.answer, TextVersion.replaced_ms, User)
    .join(User)
    .where(TextVersion.item_id.in_(LIST_PARAMETER))
    .order_by(TextVersion.item_id, TextVersion.answer, TextVersion.version)
)


def replace_text(
    item_id: str, answer: int, before: str, after: str, context: ApplyContext, edits: int | None = None
) -> None:
    """Keeps the text `before`. `edits` is the number of corrections that the author knows; None means any.
    Raises LmsError TEXT_CHANGED, TEXT_UNCHANGED, TOO_MANY_EDITS."""
    this = (TextVersion.item_id == item_id) & (TextVersion.answer == answer)
    version = int(TextVersion.select().where(this).count())
    if edits is not None and edits != version:
        wrong = violation("edits", "WRONG_VALUE", expected=version, sent=edits)
        raise lms_error("TEXT_CHANGED", item=item_id, violations=[wrong])
    if before == after:
        raise lms_error("TEXT_UNCHANGED", item=item_id)
    if version >= EDITS_MAX:
        raise lms_error("TOO_MANY_EDITS", item=item_id, max=EDITS_MAX)
    TextVersion.create(
        item_id=item_id,
        answer=answer,
        version=version,
        text=before,
        author=context.author.username,
        replaced_ms=context.now_ms,
    )


def edits_of(item_ids: Iterable[str]) -> Mapping[tuple[str, int], list[lms.TextEdit]]:
    """The times and authors of the corrections, by item id and answer, the newest last."""
    edits: dict[tuple[str, int], list[lms.TextEdit]] = {}
    for row in _versions.rows(list(item_ids)):
        edit = lms.TextEdit(edited_at=timestamp(row.replaced_ms), author=shown_name(row.author))
        edits.setdefault((row.item_id, row.answer), []).append(edit)
    return edits


def describe_edits(
    edits: Sequence[lms.TextEdit], item_id: str, answer: int, text: str, *, student: bool
) -> None:
    """Adds the texts to the newest corrections of `text`. Students do not get earlier texts, which may have
    been corrected because of what they said."""
    if not edits:
        return
    this = (TextVersion.item_id == item_id) & (TextVersion.answer == answer)
    first = max(0, len(edits) - DETAILED_MAX)
    for row in TextVersion.select().where(this & (TextVersion.version >= first)):
        earlier = set(_SENTENCE_BORDER.split(row.text))
        edit = edits[row.version]
        edit.added.extend(each for each in _SENTENCE_BORDER.split(text) if each not in earlier)
        if not student:
            edit.before = row.text


def changed_words(before: str, after: str) -> str:
    """Describes a change as "10:15. → 11:15.", without the equal words at the start and the end."""
    old, new = before.split(), after.split()
    while old and new and old[0] == new[0]:
        del old[0], new[0]
    while old and new and old[-1] == new[-1]:
        del old[-1], new[-1]
    return " → ".join(" ".join(words)[:CHANGE_MAX] or "–" for words in (old, new))
