"""Applies a correction to the rows of a request. Most requests have one."""

from collections.abc import Mapping, Sequence
from dataclasses import replace

from bot.core.chat_state import Dialog
from bot.core.command import Command
from bot.core.declarations.understanding import Reading, Sense
from bot.core.turn import dialog_steps as steps

CHANGES = frozenset({Sense.ANSWER, Sense.WRONG_ITEM})
Rows = Sequence[Mapping[str, str]]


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
