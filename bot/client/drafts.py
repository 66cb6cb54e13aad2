"""Converts between a chat's draft and the entries of its attempt in the nodes."""

import re
from collections.abc import Container
from dataclasses import replace
from hashlib import sha256
from itertools import accumulate

from bot.core.chat_state import Dialog, StoredDraft, TextPart, Timing
from bot.core.drafts.draft_versions import version_of
from bot.core.drafts.drafts import file_keys, keys_of, paragraphs
from bot.core.messages import ELSEWHERE, FileRef
from bot.core.parsing.parser import safe_file
from protos import lms_pb2 as lms
from protos.limits import DRAFT_ENTRIES_MAX

COMMAND = "submit"
_WITH_SHARED_HANDLES = "telegram"
"""Every bot with the same token can fetch its files. In other services, a handle names a file on one disk."""
_MESSAGE_ID = re.compile("[0-9]{0,18}")
_TIME_MAX_MS = 10**14
"""Python's dates end with the year 9999."""


def assignment_id_of(draft: Dialog) -> str:
    """Empty until the student has chosen one. The dialog has it as it was typed."""
    return "".join(filter(str.isalnum, draft.words.get("assignment", ""))).upper()


def entries_of(draft: Dialog, service: str) -> list[lms.DraftEntry]:
    def entry(key: str, message: str) -> lms.DraftEntry:
        source, _mark, message_id = message.rpartition(ELSEWHERE)
        sent, typed = (_ms(times.get(message, 0)) for times in (draft.timing.sent, draft.timing.typed))
        return lms.DraftEntry(
            key=key, service=source or service, message_id=message_id, sent_ms=sent, typed_ms=typed
        )

    entries, texts = [], list(paragraphs(draft, "text"))
    for key, (message, text) in zip(keys_of(texts), texts, strict=True):
        entries.append(each := entry(key, message))
        each.text = _encodable(text)
    for key, file in zip(file_keys(draft), draft.files, strict=True):
        entries.append(each := entry(key, file.message))
        each.file.CopyFrom(
            lms.File(sha256=file.sha256, name=file.name, media_type=file.media_type, size=max(0, file.size))
        )
        each.handle, each.photo, each.turns = _encodable(file.handle), file.photo, file.turns
        for criterion, page in file.answers:
            each.answer_places.add(criterion=criterion, place=lms.MarkPlace(page=page))
    return entries


def card_of(draft: Dialog, open_in: str = "") -> lms.DraftCard:
    return lms.DraftCard(
        request_id=draft.request_id,
        work_digest=version_of(draft),
        effects_digest=draft.effects or 0,
        first_sent_ms=_ms(draft.timing.first_sent),
        made_ms=_ms(draft.timing.made_at),
        pressed_ms=_ms(draft.timing.pressed_at),
        refused=draft.timing.refused,
        last_input=draft.last_input,
        open_in=open_in,
        open_until_ms=_ms(draft.expires_at),
    )


def as_message(draft: Dialog, service: str, open_in: str = "") -> lms.Draft:
    entries, card = entries_of(draft, service), card_of(draft, open_in)
    return lms.Draft(key=draft.origin, assignment_id=assignment_id_of(draft), entries=entries, card=card)


def as_stored(draft: lms.Draft, username: str, index: int) -> StoredDraft:
    card, texts_first = draft.card, sorted(draft.entries, key=lambda each: each.HasField("file"))
    entries = {each.key: _digest(each.SerializeToString(deterministic=True))[:12] for each in texts_first}
    request = card.request_id, card.first_sent_ms, card.pressed_ms, card.refused, card.open_in
    return StoredDraft(draft.key, username, index, draft.assignment_id, entries, _digest(request)[:12])


def change_to(draft: lms.Draft, stored: StoredDraft, *, with_card: bool) -> lms.DraftChange | None:
    """What the chat has done since the nodes had `stored`. Without `with_card`, only its work matters."""
    wanted = as_stored(draft, "", 0)
    has_news = wanted.item != stored.item or (with_card and wanted.card != stored.card)
    if list(wanted.entries.items()) == list(stored.entries.items()) and not (has_news and draft.entries):
        return None
    change = lms.DraftChange(
        key=draft.key,
        assignment_id=draft.assignment_id,
        entries=[each for each in draft.entries if stored.entries.get(each.key) != wanted.entries[each.key]],
        removed=[key for key in stored.entries if key not in wanted.entries],
        card=draft.card,
        seen_index=stored.index,
    )
    for are_files in (False, True):
        sent = {each.key: each.sent_ms for each in draft.entries if each.HasField("file") == are_files}
        appended = [key for key in stored.entries | sent if key in sent]
        if list(sent) != appended or list(sent.values()) != sorted(sent.values()):
            change.order.extend(sent)
    return change


def ending(draft: Dialog) -> lms.DraftChange:
    """The change that goes with a hand-in. What another device adds meanwhile stays a draft."""
    return lms.DraftChange(
        key=draft.origin,
        assignment_id=assignment_id_of(draft),
        removed=[each.key for each in entries_of(draft, "")][:DRAFT_ENTRIES_MAX],
        card=lms.DraftCard(request_id=draft.request_id, work_digest=version_of(draft)),
    )


def as_dialog(draft: lms.Draft, username: str, service: str, own_handles: Container[str]) -> Dialog:
    """A student can store any entries with a client of their own, so only `own_handles` reach the adapter."""

    def message(entry: lms.DraftEntry) -> str:
        is_own = entry.service == service and _MESSAGE_ID.fullmatch(entry.message_id)
        return entry.message_id if is_own else f"{entry.service}{ELSEWHERE}{entry.message_id}"

    def file(entry: lms.DraftEntry) -> FileRef:
        is_near = entry.handle in own_handles or entry.service == service == _WITH_SHARED_HANDLES
        return FileRef(
            entry.file.name,
            entry.file.media_type,
            entry.file.size,
            entry.handle,
            message(entry),
            entry.photo,
            sha256=entry.file.sha256,
            is_elsewhere=not is_near,
            turns=entry.turns % 4,
            answers=tuple((each.criterion, each.place.page) for each in entry.answer_places),
        )

    card, texts = draft.card, [each for each in draft.entries if each.text and not each.HasField("file")]
    words = {"assignment": draft.assignment_id, "text": "\n\n".join(each.text for each in texts)}
    ends = accumulate(len(each.text) + 2 for each in texts)
    dialog = Dialog(
        COMMAND,
        card.request_id,
        username,
        _seconds(card.open_until_ms),
        {name: word for name, word in words.items() if word},
        tuple(safe_file(file(each)) for each in draft.entries if each.HasField("file")),
        effects=card.effects_digest,
        texts=tuple(TextPart(message(each), end - 2) for each, end in zip(texts, ends, strict=True)),
        origin=draft.key,
        last_input=card.last_input,
        timing=Timing(
            pressed_at=_seconds(card.pressed_ms),
            shown_at=_seconds(max((each.sent_ms for each in draft.entries), default=0)),
            refused=card.refused,
            sent={message(each): _seconds(each.sent_ms) for each in draft.entries if each.sent_ms},
            typed={message(each): _seconds(each.typed_ms) for each in draft.entries if each.typed_ms},
        ),
    )
    if card.work_digest == version_of(dialog):
        return dialog.with_timing(first_sent=_seconds(card.first_sent_ms), made_at=_seconds(card.made_ms))
    return replace(dialog, request_id=_digest((draft.key, card.request_id, version_of(dialog))))


def _seconds(ms: int) -> float:
    return min(ms, _TIME_MAX_MS) / 1000


def _ms(seconds: float) -> int:
    return max(0, round(1000.0 * seconds))


def _encodable(text: str) -> str:
    return text.encode(errors="replace").decode()


def _digest(value: object) -> str:
    return sha256(ascii(value).encode()).hexdigest()[:32]
