"""A sheet has the marks, adjustments and feedback for one piece of work, each under its part.

Nothing here reads the database. Points are hundredths.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass, field
from typing import NamedTuple

from lms_cluster.classroom.standing.mark_points import Start, amounts, tally
from protos import lms_pb2 as lms
from protos.command_pb2 import SheetEntry

WHOLE = ""
"""The name under which a sheet has everything that belongs to no single part."""


class Points(NamedTuple):
    earned: int
    parts: Mapping[str, int]
    scores: Mapping[str, int]
    """The scores of the rubric. There are none unless they add up to `earned`."""
    adjustment: int
    """`earned` minus the points that the marks give."""


@dataclass(slots=True)
class Sheet:
    marks: dict[tuple[str, str], lms.Mark] = field(default_factory=dict)
    """By part and id. Several parts can have the same comment without points. Sheets share these messages,
    so a change replaces one."""
    adjustments: dict[str, int] = field(default_factory=dict)
    feedback: dict[str, str] = field(default_factory=dict)

    @classmethod
    def of(cls, entries: Iterable[SheetEntry]) -> Sheet:
        sheet = cls()
        for each in entries:
            if each.HasField("mark"):
                key = each.part, each.mark.id
                sheet.marks[key] = with_places(sheet.marks.get(key, each.mark), each.mark.places)
            elif each.adjustment:
                sheet.adjust(each.part, each.adjustment)
            else:
                sheet.add_feedback(each.part, each.feedback)
        return sheet

    def entries(self) -> list[SheetEntry]:
        return [
            *(SheetEntry(part=part, mark=mark) for (part, _), mark in self.marks.items()),
            *(SheetEntry(part=part, adjustment=each) for part, each in sorted(self.adjustments.items())),
            *(SheetEntry(part=part, feedback=each) for part, each in sorted(self.feedback.items())),
        ]

    def only(self, parts: Collection[str]) -> Sheet:
        return Sheet.of(each for each in self.entries() if each.part in parts)

    def with_parts_of(self, other: Sheet, parts: Collection[str]) -> Sheet:
        kept = [each for each in self.entries() if each.part not in parts]
        return Sheet.of([*kept, *other.only(parts).entries()])

    def all_marks(self) -> list[lms.Mark]:
        """Returns each mark once, with its places from all parts."""
        return list(Sheet.of(SheetEntry(mark=mark) for mark in self.marks.values()).marks.values())

    def adjust(self, part: str, change: int) -> None:
        if total := self.adjustments.pop(part, 0) + change:
            self.adjustments[part] = total

    def add_feedback(self, part: str, text: str) -> None:
        if text:
            self.feedback[part] = appended(self.feedback.get(part, ""), text)

    def points(self, start: Start) -> Points:
        marked = tally((mark.comment for mark in self.all_marks()), start)
        parts = {name: max(0, each + self.adjustments.get(name, 0)) for name, each in marked.parts.items()}
        change = sum(parts.values()) - sum(marked.parts.values()) + self.adjustments.get(WHOLE, 0)
        earned = max(0, marked.earned + change)
        has_scores = start.automatic is None and sum(parts.values()) == earned
        return Points(earned, parts, parts if has_scores else {}, earned - marked.earned)

    def fit(self, start: Start, parts: Mapping[str, int], earned: int | None = None) -> None:
        """Sets the adjustments that give these points to these parts, and `earned` to the whole."""
        marked = tally((mark.comment for mark in self.all_marks()), start)
        for name, points in marked.parts.items():
            if name in parts:
                self.adjust(name, parts[name] - points - self.adjustments.get(name, 0))
        if earned is not None:
            in_parts = sum(self.points(start).parts.values()) - sum(marked.parts.values())
            self.adjust(WHOLE, earned - marked.earned - in_parts - self.adjustments.get(WHOLE, 0))


def with_places(mark: lms.Mark, places: Iterable[lms.MarkPlace]) -> lms.Mark:
    new = [] if places is mark.places else [each for each in places if each not in mark.places]
    return lms.Mark(id=mark.id, comment=mark.comment, places=[*mark.places, *new]) if new else mark


def part_for(comment: lms.Comment, chosen_in: str, parts: Collection[str]) -> str:
    """A comment belongs to the one part whose points it changes. Without points, it stays where it was
    chosen."""
    first, *others = sorted({criterion for criterion, _ in amounts(comment)}) or [chosen_in]
    return first if first in parts and not others else WHOLE


def appended(feedback: str, text: str) -> str:
    """Appends the text, unless the feedback already has its lines."""
    return feedback if f"\n{text}\n" in f"\n{feedback}\n" else "\n".join(filter(None, [feedback, text]))


def joined_feedback(feedback: Mapping[str, str], parts: Iterable[str]) -> str:
    """Returns the feedback on the whole, and then a paragraph for each part that begins with its name."""
    paragraphs = [f"{name}: {feedback[name]}" for name in parts if name in feedback]
    return "\n\n".join(filter(None, [feedback.get(WHOLE), *paragraphs]))


def split_feedback(text: str, parts: Collection[str]) -> dict[str, str]:
    """Reverses `joined_feedback`. Joining the result always gives `text` again."""
    rest, feedback = f"\n\n{text}", {}
    for name in reversed(list(parts)):
        before, heading, paragraph = rest.rpartition(f"\n\n{name}: ")
        if heading and paragraph:
            rest, feedback[name] = before, paragraph
    if rest[2:]:
        feedback[WHOLE] = rest[2:]
    return feedback if joined_feedback(feedback, parts) == text else {WHOLE: text}


def rebased(before: Sheet, after: Sheet, newest: Sheet) -> Sheet:
    """Applies a grader's changes from `before` to `after` to the newest sheet. Where both have new feedback,
    the result has both texts."""
    sheet = Sheet.of(newest.entries())
    changed = {key: mark for key, mark in after.marks.items() if mark != before.marks.get(key)}
    outdated = {key[1] for key, mark in before.marks.items() if mark != after.marks.get(key)}
    # The sheet of a grade has the comments without points under the whole, so only the id finds them there.
    sheet.marks = {key: mark for key, mark in sheet.marks.items() if key[1] not in outdated or key in changed}
    sheet.marks |= {key: mark for key, mark in after.marks.items() if key[1] in outdated or key in changed}
    for part in before.adjustments | after.adjustments:
        sheet.adjust(part, after.adjustments.get(part, 0) - before.adjustments.get(part, 0))
    for part in before.feedback | after.feedback:
        old, new = before.feedback.get(part, ""), after.feedback.get(part, "")
        if new != old:
            if sheet.feedback.get(part) == old:
                del sheet.feedback[part]
            sheet.add_feedback(part, new)
    return sheet
