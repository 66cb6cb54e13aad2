"""/undo: takes back the user's last change in this chat, or the one whose Undo button they have pressed."""

import re
from collections.abc import Collection
from dataclasses import dataclass, replace

from bot.chat import Chat
from bot.client import NewUndo
from bot.commands.chat import router
from bot.commands.chat.undo_sentences import last_change
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.chat_state import Change
from bot.core.declarations.actions import Nothing
from bot.core.declarations.arg_kinds import ButtonOption
from bot.core.declarations.confirmation import PREPARED, Card, Confirmation, NoCard, Prepared
from bot.core.declarations.roles import ADMINISTRATORS, STAFF
from bot.core.dialogs.failures import buttons_for
from bot.core.errors import LmsError
from bot.core.i18n import N_, _
from bot.core.messages import UNDO, Reply
from bot.core.previews.effects import Preview, collecting_previews, report
from bot.core.previews.write_reports import WriteReport
from bot.replies import card, saved_card

CORRECTED_BY = {
    "adduser": ("rename", "disable"),
    "importusers": ("rename", "disable"),
    "approve": ("disable",),
    "announce": ("edit", "unpublish"),
    "answer": ("edit",),
    "message": ("message",),
    "newassignment": ("changeassignment", "unpublish"),
    "copyassignment": ("changeassignment", "unpublish"),
    "newquiz": ("changequiz", "unpublish"),
    "upload": ("upload", "unpublish"),
    "preparepoll": ("removepoll",),
    "linkgroup": ("unlinkgroup",),
}
"""The commands that correct a change without an undo. Any other command is sent again, unless it is final."""
_AT_THE_DESK = frozenset({"gradenext", "save_piece"})
_KEY = re.compile(r"[0-9a-f]{16}\+?")
_TOO_OLD = N_("That change is too old to be undone.")


class UndoArgs(Prepared):
    change: str | None


def _key(word: str) -> str:
    if not _KEY.fullmatch(word):
        raise BadValue(_TOO_OLD)
    return word


def _undo_ids(chat: Chat, key: str | None) -> tuple[str, ...]:
    """Empty if the last change has no undo. The button of a single write needs nothing of the chat."""
    changes = chat.state.changes
    if key is None:
        return changes[-1].undo_ids if changes else ()
    if not key.endswith("+"):
        return (key,)
    if (change := next((each for each in changes if each.key == key), None)) is None:
        raise BadValue(_TOO_OLD)
    return change.undo_ids


async def preview_undo(chat: Chat, values: UndoArgs) -> Card | NoCard | None:
    if not (ids := _undo_ids(chat, values["change"])):
        return None
    try:
        with collecting_previews() as previews:
            receipt = await chat.lms.previewing.post(chat.request_id, NewUndo(undo_ids=ids))
    except LmsError as error:
        if error.reason in {"ALREADY_UNDONE", "UNDO_EXPIRED"}:
            _forget(chat, ids)
        raise
    report(preview := Preview.sum_of(previews))
    if values["change"] and not (preview.digests or preview.scores):
        return NoCard(" ".join(ids))
    question = _("Undo this change?") if values["change"] else _("Undo your last change?")
    return Card(card(question, *_restored(chat, ids, receipt.report)), " ".join(ids))


@router.command(
    UNDO,
    N_("take back your last change"),
    "/undo",
    STAFF | ADMINISTRATORS,
    ButtonOption("change", _key),
    confirm=Confirmation(preview_undo, label=N_("Undo")),
    only_shows=lambda chat, values: not _undo_ids(chat, values["change"]),
    label=N_("Undo"),
    sentence_claim=last_change,
)
async def undo(chat: Chat, values: UndoArgs) -> Reply:
    if not (ids := values.get(PREPARED, "").split()):
        return replace(_why_not(chat), refused=True)
    receipt = await chat.lms.post(chat.request_id, NewUndo(undo_ids=ids))
    restored = _restored(chat, ids, receipt.report)
    _forget(chat, ids)
    if chat.incoming.pressed_on:
        chat.adapter.remove_buttons(chat.incoming.chat, chat.incoming.pressed_on, [f"{UNDO}:"])
    return saved_card(receipt, _("Undone"), *restored)


@dataclass(frozen=True, slots=True)
class UndoRequest:
    button: str
    """The `undo` of an action's response."""


@router.action(UNDO, STAFF)
async def undo_action(chat: Chat, request: UndoRequest) -> Nothing:
    """For a screen that covers the conversation."""
    ids = _undo_ids(chat, _key(request.button.rpartition("=")[2]))
    await chat.lms.post(chat.request_id, NewUndo(undo_ids=ids))
    _forget(chat, ids)
    return Nothing()


def _restored(chat: Chat, ids: Collection[str], write: WriteReport) -> list[str]:
    texts = write.restores
    commands = {each.command for each in chat.state.changes if not set(ids).isdisjoint(each.undo_ids)}
    if chat.hides_names and commands & _AT_THE_DESK:
        texts = tuple(each.with_values(student=_("Student")) for each in texts)
    sentences = [each.with_times(chat.calendar.absolute) for each in texts]
    return [*sentences, *phrases.and_more(write.restores_count - len(sentences))]


def _forget(chat: Chat, ids: Collection[str]) -> None:
    kept = tuple(each for each in chat.state.changes if set(ids).isdisjoint(each.undo_ids))
    chat.state = replace(chat.state, changes=kept)


def _why_not(chat: Chat) -> Reply:
    if not chat.state.changes:
        return card(_("There is nothing to undo in this chat."))
    change = chat.state.changes[-1]
    command = chat.registry.commands.get(change.command)
    headline = (
        _("Your last change cannot be undone: {change}", change=command.page_title)
        if command
        else _("Your last change cannot be undone.")
    )
    buttons = buttons_for(chat.registry, _corrections(chat, change), chat.roles)
    if buttons:
        how = [_("You can correct it instead.")]
    else:
        how = [] if change.final else [_("To correct it, change it again where you made it.")]
    return card(headline, *filter(None, [change.final]), *how, buttons=buttons)


def _corrections(chat: Chat, change: Change) -> list[str]:
    names = CORRECTED_BY.get(change.command, () if change.final else (change.command,))
    return [name for name in names if name in chat.registry.commands]
