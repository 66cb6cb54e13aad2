"""Removes, moves, rotates and previews a draft's files by buttons and typed lines, and adds the sheet."""

import asyncio
import re
from dataclasses import replace

from bot.chat import Chat
from bot.commands.assignments.assignments import find_assignment
from bot.commands.submissions import last_attempt, sheet
from bot.content.files.photos import is_picture, joined_photos, ready_work
from bot.core.bad_values import BadValue
from bot.core.chat_state import Dialog
from bot.core.declarations.confirmation import AMEND
from bot.core.drafts.drafts import BUTTON_CHARACTERS_MAX, LAST_TEXT, file_keys
from bot.core.i18n import _
from bot.core.messages import ATTACHMENT_BYTES_MAX, Button, FileUnavailable, Frontend, OutgoingFile, Reply
from bot.core.phrases import shorten
from bot.core.richtext import bold, label, lines, plain
from bot.core.turn.dialog_steps import tag
from bot.replies.drafts import assignment_of
from documents.large_files import whole

LINE_CHARACTERS_MAX = 300
NUMBERS_IN_ROW = 5
_LIST, _LAST_ATTEMPT, _PREVIEW = "files", "again", "preview"
_VERBS = {
    "remove": "remove|delete|drop|discard|leave out|take out|entferne|entfernen|lösche?|löschen",
    "move": "move|put|verschiebe?|verschieben",
    "rotate": "rotate|turn|drehe?|drehen",
}
_VERB = "|".join(f"(?P<{name}>{words})" for name, words in _VERBS.items())
_PLACE = (
    r"(?: (?:to|an|auf|nach))?(?: (?:the|position|place|platz|stelle))?"
    r" (?P<place>\d{1,2}|up|down|first|top|front|last|end|bottom|oben|unten|vorne?|hinten)"
)
_ORDER = re.compile(rf"(?:{_VERB}) (?P<file>.+?)(?(move){_PLACE})")
_VERB_LAST = re.compile(r"^(.+) (entfernen|löschen|verschieben|drehen)$")
_POLITE = re.compile(r"^(?:(?:please|pls|bitte|oops|can you|could you),? )+|,? (?:please|pls|bitte)$")
_ARTICLE = re.compile(r"^(?:the|my|das|die) ")
_NOUN = "(?P<noun>photo|picture|page|file|foto|bild|seite|datei)"
_NUMBERED = re.compile(rf"(?:{_NOUN} )?(?P<number>\d{{1,2}})")
_ORDINALS = {
    "first": 1,
    "erste": 1,
    "second": 2,
    "zweite": 2,
    "third": 3,
    "dritte": 3,
    "last": -1,
    "letzte": -1,
}
_COUNTED = re.compile(rf"(?P<number>{'|'.join(_ORDINALS)}) {_NOUN}")
_FILE_NAME = re.compile(r"[\w-]+\.[a-z][a-z0-9]{0,4}")


async def change(chat: Chat, draft: Dialog, line: str) -> Dialog | None:
    """None if the line is a part of the work. Raises BadValue."""
    if chat.incoming.press and line == _LAST_ATTEMPT:
        return await last_attempt.added_to(chat, draft)
    if chat.incoming.press and line.startswith(_LIST):
        return draft
    if line.lower() in {_PREVIEW, _("Preview").lower()} and _has_preview(chat, draft):
        await _send_preview(chat, draft)
        return draft.out_of_sight()
    return await _follow_order(chat, draft, line)


async def _follow_order(chat: Chat, draft: Dialog, line: str) -> Dialog | None:
    order = _order_in(line) if draft.files else None
    if order is None or (at := _place_of(draft, order["file"])) is None:
        return None
    if order["remove"]:
        return sheet.without(draft, at)
    if order["rotate"]:
        return await sheet.turned(chat, draft, at, draft.files[at].turns + 1)
    return await sheet.moved(chat, draft, at, _new_place(order["place"], at, len(draft.files)))


def _has_preview(chat: Chat, draft: Dialog) -> bool:
    """Only joined and rotated photos differ from what the chat shows. A page has its own preview."""
    differs = bool(joined_photos(draft.files)) or any(each.turns for each in draft.files)
    return differs and not chat.has_history


async def _send_preview(chat: Chat, draft: Dialog) -> None:
    try:
        work = await ready_work(chat, draft.files)
    except FileUnavailable as error:
        raise BadValue(str(error)) from error
    made = [each for each in work.uploads if each.reference is None or each.reference.turns]
    if not 0 < sum(len(each.content) for each in made) <= ATTACHMENT_BYTES_MAX:
        raise BadValue(
            _("These photos are too large or unreadable for a preview here. Open your draft in the browser.")
        )
    files = [
        OutgoingFile(
            file.name, file.media_type, await asyncio.to_thread(whole, content, ATTACHMENT_BYTES_MAX)
        )
        for file, content, _reference in made
    ]
    await chat.send(Reply(plain(_("Preview: not handed in yet")), files=tuple(files)))


def _order_in(line: str) -> re.Match[str] | None:
    words = _POLITE.sub("", line.lower().strip(" .!?")) if len(line) <= LINE_CHARACTERS_MAX else ""
    return _ORDER.fullmatch(_VERB_LAST.sub(r"\2 \1", words))


def _place_of(draft: Dialog, words: str) -> int | None:
    """None if the words do not look like a file. Raises BadValue if they fit no file, or several."""
    bare, places = _ARTICLE.sub("", words), range(len(draft.files))
    name = bare.removeprefix("file ").removeprefix("datei ").strip("\"'“”„")
    if numbered := _NUMBERED.fullmatch(bare) or _COUNTED.fullmatch(bare):
        counted = [
            at for at in places if numbered["noun"] in {None, "file", "datei"} or is_picture(draft.files[at])
        ]
        number = _ORDINALS.get(numbered["number"]) or int(numbered["number"])
        found = counted[-1:] if number < 0 else counted[number - 1 : number]
    else:
        names = [
            (f"#{key}", file.name.lower()) for key, file in zip(file_keys(draft), draft.files, strict=True)
        ]
        found = [at for at in places if name in names[at] or words in names[at]]
        found = found or [at for at in places if name == names[at][1].rpartition(".")[0]]
        if not (found or name.startswith("#") or _FILE_NAME.fullmatch(name)):
            return None
    if len(found) > 1:
        raise BadValue(_("Several files have that name. Use its number, as in “remove 2”."))
    if not found:
        raise BadValue(_("That file is not in your draft."))
    return found[0]


def _new_place(word: str, at: int, count: int) -> int:
    if word.isdecimal():
        return int(word) - 1
    steps = {"up": at - 1, "oben": at - 1, "down": at + 1, "unten": at + 1}
    return steps.get(word, count if word in {"last", "end", "bottom", "hinten"} else 0)


async def with_controls(chat: Chat, draft: Dialog, reply: Reply) -> Reply:
    """For the card, and the question for the first part."""
    if not assignment_of(draft):
        return reply
    assignment = await find_assignment(chat, assignment_of(draft))
    reply = replace(reply, hands_in=assignment.id)
    if chat.has_history:
        replaced = [each for row in reply.buttons for each in row if _removes_file(each)]
        block = sheet.HandInSheet(
            tag(draft),
            assignment.id,
            sheet.criteria_of(assignment),
            sheet.sheet_files(draft),
            replaced,
            is_empty=not (draft.files or draft.texts),
        )
        reply = replace(reply, text=lines(reply.text, block))
    elif draft.files:
        reply = _with_buttons(chat, draft, reply)
    if _has_preview(chat, draft):
        reply = replace(reply, buttons=(*reply.buttons, (_button(draft, _("Preview"), _PREVIEW),)))
    if assignment.submissions and not last_attempt.is_in(draft):
        again = _("Add my last attempt") if draft.files or draft.texts else _("Start from my last attempt")
        reply = replace(reply, buttons=(*reply.buttons, (_button(draft, again, _LAST_ATTEMPT),)))
    return reply


def _with_buttons(chat: Chat, draft: Dialog, card: Reply) -> Reply:
    """After a button or a line about the files, the card numbers them."""
    press, keys = chat.incoming.press, file_keys(draft)
    if not (press.startswith(f"{AMEND}:") or _order_in(chat.incoming.text)):
        arrange = _button(draft, _("Arrange the files"), _LIST)
        return replace(card, buttons=(*card.buttons, (arrange,))) if len(keys) > 1 else card
    names = _names(draft)
    chosen = next((at for at, key in enumerate(keys) if f"#{key}" in press), None)
    rows = list(card.keeping_buttons(lambda each: not _removes_file(each)).buttons)
    if chosen is not None:
        file = f"#{keys[chosen]}"
        steps = (
            (chosen > 0, _("Move up"), f"move {file} {chosen}"),
            (chosen < len(keys) - 1, _("Move down"), f"move {file} {chosen + 2}"),
            (is_picture(draft.files[chosen]), _("Rotate"), f"rotate {file}"),
        )
        remove = label(_("Remove {name}", name=shorten(names[chosen], BUTTON_CHARACTERS_MAX)))
        rows.append(tuple(_button(draft, words, line) for is_possible, words, line in steps if is_possible))
        rows.append((_button(draft, remove, f"remove {file}").dangerous,))
    # At a terminal, a typed number presses a button, and the first hands in.
    if chat.incoming.frontend is not Frontend.TERMINAL:
        numbers = [
            _button(draft, _("File {number}", number=at), f"{_LIST} #{key}") for at, key in enumerate(keys, 1)
        ]
        rows += [tuple(numbers[at : at + NUMBERS_IN_ROW]) for at in range(0, len(numbers), NUMBERS_IN_ROW)]
    listed = [
        f"{at}. {shorten(names[at - 1])}" + (f" ↻ {90 * each.turns}°" if each.turns else "")
        for at, each in enumerate(draft.files, 1)
    ]
    hint = _("You can type “remove 2”, “move 2 to 1” or “rotate 2”.")
    text = lines(card.text, *(bold(each) if at == chosen else each for at, each in enumerate(listed)), hint)
    return replace(card, text=text, buttons=tuple(filter(None, rows)), brief=None)


def _names(draft: Dialog) -> list[str]:
    """A photo that was moved says where it was among the sent ones, because the card cannot show it."""
    pictures = [at for at, each in enumerate(draft.files) if is_picture(each)]
    times = [(draft.timing.sent.get(each.message, 0), len(each.name), each.name) for each in draft.files]
    as_sent, names = sorted(pictures, key=times.__getitem__), [each.name for each in draft.files]
    for number, at in enumerate(pictures, 1):
        if draft.files[at].photo and (sent := as_sent.index(at) + 1) != number:
            names[at] = _("photo {number} (was {sent})", number=number, sent=sent)
        elif draft.files[at].photo:
            names[at] = _("photo {number}", number=number)
    return names


def _removes_file(button: Button) -> bool:
    return button.data.startswith("remove:") and LAST_TEXT not in button.data.split(":")


def _button(draft: Dialog, words: str, line: str) -> Button:
    return Button(words, f"{AMEND}:{tag(draft)}:{line}")
