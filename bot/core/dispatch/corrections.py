"""Applies a correction to the open or the last request. Most requests have one row."""

from collections.abc import Mapping, Sequence
from dataclasses import replace

from bot.core.chat_state import Dialog, Replaced
from bot.core.command import Command
from bot.core.declarations.understanding import Reading, Sense
from bot.core.dialogs.replacements import IS_NEW
from bot.core.dispatch.readings import read
from bot.core.dispatch.starter import CommandStarter
from bot.core.i18n import _
from bot.core.turn import dialog_steps as steps
from bot.core.turn.conversation import ChatConversation

CHANGES = frozenset({Sense.ANSWER, Sense.WRONG_ITEM})
CORRECTIONS = frozenset({Sense.WRONG_ITEM, Sense.WRONG_COMMAND})
Rows = Sequence[Mapping[str, str]]


async def read_after_last(chat: ChatConversation, starter: CommandStarter, line: str) -> Reading | None:
    """The line may repeat the last request with other values: "and for hw3?", "sorry, I meant hw3"."""
    recent = chat.recent
    if (last := recent.request) is None:
        return await read(chat, line)
    command = chat.registry.commands[last.command]
    ended = steps.with_notes(starter.new_dialog(command, last.intent), last)
    ended = replace(ended, words=dict(last.rows[-1]), confirmed=True)
    reading = await read(chat, line, ended)
    if reading is None or reading.sense not in {Sense.ANSWER, *CORRECTIONS}:
        return reading
    if reading.sense is Sense.WRONG_COMMAND:
        return last.question or await read(chat, line)
    corrected = await read_rows(chat, ended, last.rows, line, reading)
    rows: Rows = [row for row in corrected if not (recent.is_saved and row in last.rows)]
    if not rows and last.more_rows:  # a further target gets only what all rows have had
        differing = steps.differing(command, last.rows)
        shared = {name: word for name, word in last.words.items() if name not in differing}
        rows, corrected = corrected_rows(command, [shared], [only_changes(reading, ended)]), ()
    if not rows:
        return await read(chat, line)
    new = replace(
        last.with_rows(rows),
        intent=last.intent or (steps.INSTEAD if recent.is_saved else steps.FOLLOW_UP),
        unused=reading.unused,
        rest=reading.rest,
        differences=reading.differences,
        suggested=reading.suggested,
    )
    return _after_saved(chat, last, new, corrected if reading.retracts else ()) if recent.is_saved else new


def _after_saved(chat: ChatConversation, last: Reading, new: Reading, corrected: Rows) -> Reading:
    """`new` has the rows that are not saved yet. `corrected` are all rows, if they replace the saved ones."""
    change = next((each for each in chat.state.changes[-1:] if each.command == last.command), None)
    if not (corrected and change and change.undo_ids):
        chat.line_below = chat.line_below or str(IS_NEW)
        return new
    replaced = Replaced(change, tuple(map(dict, last.rows)))
    if steps.overwrites(chat.registry.commands[last.command], last.rows, corrected):
        return new if last.more_rows else replace(new, replaces=replaced)
    both = replace(new, label=_("Keep both"))
    return replace(new.with_rows(corrected), replaces=replaced, others=[both])


async def read_rows(chat: ChatConversation, dialog: Dialog, rows: Rows, line: str, reading: Reading) -> Rows:
    """Returns the rows after the line. `reading` is the line as a correction of `dialog`."""
    readings = [only_changes(reading, dialog)]
    if len(rows) > 1:
        readings = [await read(chat, line, replace(dialog, words=dict(row))) or reading for row in rows]
    return corrected_rows(chat.registry.commands[dialog.command], rows, readings)


def only_changes(reading: Reading, dialog: Dialog) -> Reading:
    """A value that is filled again would lose its parts, and could be asked about again."""
    if reading.sense not in CHANGES:
        return reading
    kept = {name: word for name, word in dialog.words.items() if name != dialog.asking}
    return replace(
        reading, words={name: word for name, word in reading.words.items() if word != kept.get(name)}
    )


def corrected_rows(command: Command, rows: Rows, readings: Sequence[Reading]) -> Rows:
    """`readings` has the line as a correction of each row. Returns nothing if it is unclear which it means.

    If the rows differ in a value and their corrections do not, the line has named that value.
    """
    if any(reading.adds_rows for reading in readings):
        return _with_added_rows(command, rows, readings)
    if len(rows) == 1 or readings[-1].more_rows:
        new = [_merged(rows[-1], words) for words in readings[-1].rows]
        is_complete = set(steps.differing(command, rows)) <= set(steps.differing(command, new))
        return new if is_complete else ()
    new = [_merged(row, reading.words) for row, reading in zip(rows, readings, strict=True)]
    differing, still_differing = steps.differing(command, rows), steps.differing(command, new)
    if set(differing) <= set(still_differing):
        return new
    target = differing[0]
    meant = [row for row in rows if row.get(target) == new[0].get(target)]
    if target in still_differing or not meant:
        return ()
    changed = [after if row in meant else row for row, after in zip(rows, new, strict=True)]
    return changed if changed != list(rows) else ()


def _with_added_rows(command: Command, rows: Rows, readings: Sequence[Reading]) -> Rows:
    """Returns nothing if the rows disagree about what a further target gets."""
    added = [[_merged(row, words) for words in each.rows] for row, each in zip(rows, readings, strict=True)]
    differing = steps.differing(command, [own[0] for own in added])
    if differing and steps.differing(command, rows)[0] not in differing:
        return ()
    return [*rows, *(row for own in added for row in own)]


def _merged(row: Mapping[str, str], words: Mapping[str, str]) -> dict[str, str]:
    return {name: word for name, word in {**row, **words}.items() if word}
