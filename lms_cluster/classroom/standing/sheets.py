"""A sheet has the marks, adjustments and feedback for one piece of work, each under its part.

Nothing here reads the database. Points are hundredths.
"""

from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass, field
from fractions import Fraction
from typing import NamedTuple

from lms_cluster.classroom.standing.mark_points import (
    DIVISOR_MAX,
    Exact,
    Start,
    amounts,
    exact_tally,
    nearest,
    rounded,
    rounded_together,
    tally,
)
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
class GradingSheet:
    """What graders have given one submission: comments, adjustments of points and feedback. Each belongs to a
    part of the work, such as a criterion of the rubric."""

    marks: dict[tuple[str, str], lms.Mark] = field(default_factory=dict)
    """By part and id. Several parts can have the same comment without points. Sheets share these messages,
    so a change replaces one."""
    adjustments: dict[str, Exact] = field(default_factory=dict)
    """A scaled one is a Fraction, and is rounded together with the marks."""
    feedback: dict[str, str] = field(default_factory=dict)

    @classmethod
    def of(cls, entries: Iterable[SheetEntry]) -> GradingSheet:
        sheet = cls()
        for each in entries:
            if each.HasField("mark"):
                key = each.part, each.mark.id
                sheet.marks[key] = with_places(sheet.marks.get(key, each.mark), each.mark.places)
            elif adjustment := adjustment_in(each):
                sheet.adjust(each.part, adjustment)
            else:
                sheet.add_feedback(each.part, each.feedback)
        return sheet

    def entries(self) -> list[SheetEntry]:
        return [
            *(SheetEntry(part=part, mark=mark) for (part, _), mark in self.marks.items()),
            *(adjustment_entry(part, each) for part, each in sorted(self.adjustments.items())),
            *(SheetEntry(part=part, feedback=each) for part, each in sorted(self.feedback.items())),
        ]

    def scaled_entries(self) -> list[SheetEntry]:
        return [each for each in GradingSheet(adjustments=self.adjustments).entries() if each.divisor]

    def only(self, parts: Collection[str]) -> GradingSheet:
        return GradingSheet.of(each for each in self.entries() if each.part in parts)

    def with_parts_of(self, other: GradingSheet, parts: Collection[str]) -> GradingSheet:
        kept = [each for each in self.entries() if each.part not in parts]
        return GradingSheet.of([*kept, *other.only(parts).entries()])

    def all_marks(self) -> list[lms.Mark]:
        """Returns each mark once, with its places from all parts."""
        return list(GradingSheet.of(SheetEntry(mark=mark) for mark in self.marks.values()).marks.values())

    def adjust(self, part: str, change: Exact) -> None:
        if total := self.adjustments.pop(part, 0) + change:
            self.adjustments[part] = total

    def set_adjustment(self, part: str, amount: Exact) -> None:
        self.adjustments.pop(part, None)
        self.adjust(part, amount)

    def add_feedback(self, part: str, text: str) -> None:
        if text:
            self.feedback[part] = appended(self.feedback.get(part, ""), text)

    def _comments(self) -> list[lms.Comment]:
        return list({mark.id: mark.comment for mark in reversed(self.marks.values())}.values())

    def exact_points(self, start: Start) -> tuple[Exact, dict[str, Exact]]:
        """Returns the points of the whole, which may be below 0, and of each part. A part whose points were
        typed has exactly those."""
        earned, marked = exact_tally(self._comments(), start)
        parts = dict(marked)
        for name, points in marked.items():
            if amount := self.adjustments.get(name):
                is_typed = isinstance(amount, int) and points.denominator > 1
                base = tally(self._comments(), start).parts[name] if is_typed else points
                parts[name] = max(0, base + amount)
        return earned + sum(parts.values()) - sum(marked.values()) + self.adjustments.get(WHOLE, 0), parts

    def shown_adjustments(self, start: Start) -> dict[str, int]:
        """Returns the adjustments in hundredths. That of a part leads from its tally to its points."""
        shown = {part: nearest(amount) for part, amount in self.adjustments.items()}
        if start.rounds_once:
            marked = tally(self._comments(), start)
            for name, points in self.points(start).parts.items():
                if isinstance(self.adjustments.get(name), Fraction):
                    shown[name] = points - marked.parts[name]
        return shown

    def unadjusted(self, start: Start, part: str) -> int:
        """Returns the points that a part would show without its adjustment."""
        return GradingSheet(self.marks, self.adjustments | {part: 0}).points(start).parts[part]

    def adjustment_in_parts(self, start: Start) -> int:
        """Returns the share of `Points.adjustment` that the points of the parts already include."""
        points = self.points(start)
        if WHOLE not in self.adjustments:
            return points.adjustment
        return sum(points.parts.values()) - sum(GradingSheet(self.marks).points(start).parts.values())

    def points(self, start: Start) -> Points:
        marked = tally(self._comments(), start)
        if start.rounds_once:
            total, exact = self.exact_points(start)
            earned, parts = max(0, rounded(total)), rounded_together(exact, start)
        else:
            adjustments = self.shown_adjustments(start)
            parts = {name: max(0, each + adjustments.get(name, 0)) for name, each in marked.parts.items()}
            change = sum(parts.values()) - sum(marked.parts.values()) + adjustments.get(WHOLE, 0)
            earned = max(0, marked.earned + change)
        has_scores = start.automatic is None and sum(parts.values()) == earned
        return Points(earned, parts, parts if has_scores else {}, earned - marked.earned)

    def restore(
        self, start: Start, scores: Mapping[str, int], earned: int, scaled: Collection[SheetEntry]
    ) -> None:
        """Fits the sheet to a stored grade, whose points and adjustments are rounded. Those of the exact
        adjustments in `scaled` that still explain the points come back."""
        if not start.rounds_once:
            self.fit(start, scores, earned)
            return
        marked, shares = tally(self._comments(), start).parts, self.adjustments
        parts = {name: points + nearest(shares[name]) for name, points in marked.items() if name in shares}
        self.adjustments = {}
        self._fit_scaled_parts(start, {**parts, **scores}, scaled)
        self._fit_scaled_whole(start, earned, scaled)

    def fit(self, start: Start, parts: Mapping[str, int], earned: int | None = None) -> None:
        """Sets the adjustments that give these points to these parts, and `earned` to the whole."""
        if start.rounds_once:
            self._fit_scaled_parts(start, parts, self.scaled_entries())
            if earned is not None:
                self._fit_scaled_whole(start, earned, self.scaled_entries())
            return
        marked = tally(self._comments(), start)
        for name, points in marked.parts.items():
            if name in parts:
                self.set_adjustment(name, parts[name] - points)
        if earned is not None:
            in_parts = sum(self.points(start).parts.values()) - sum(marked.parts.values())
            self.set_adjustment(WHOLE, earned - marked.earned - in_parts)

    def _fit_scaled_parts(
        self, start: Start, parts: Mapping[str, int], scaled: Collection[SheetEntry]
    ) -> None:
        """A part keeps its exact points if they are shown as the wanted ones."""
        typed = self.fit_closely(start, parts, scaled)
        while typed:  # One part's new points can change how the others are rounded.
            shown = self.points(start).parts
            if not (wrong := [name for name in typed if shown[name] != parts[name]]):
                return
            self.set_adjustment(wrong[0], typed.pop(wrong[0]))

    def fit_closely(
        self, start: Start, parts: Mapping[str, int], scaled: Collection[SheetEntry]
    ) -> dict[str, Exact]:
        """A part keeps its exact points if they are less than a hundredth from the wanted ones. Returns the
        adjustments that would give exactly the wanted points."""
        marked, (_, exact) = tally(self._comments(), start), exact_tally(self._comments(), start)
        typed: dict[str, Exact] = {}
        for name in (name for name in exact if name in parts):
            needed = parts[name] - exact[name]
            typed[name] = parts[name] - marked.parts[name] or _storable(needed)
            close = (amount for amount in _candidates(scaled, name) if -1 < amount - needed < 1)
            self.set_adjustment(name, next(close, typed[name]))
        return typed

    def _fit_scaled_whole(self, start: Start, earned: int, scaled: Collection[SheetEntry]) -> None:
        self.set_adjustment(WHOLE, 0)
        total, _ = self.exact_points(start)
        fitting = (amount for amount in _candidates(scaled, WHOLE) if rounded(total + amount) == earned)
        self.set_adjustment(WHOLE, next(fitting, earned - rounded(total)))

    def fit_exactly(self, start: Start, parts: Mapping[str, Exact], earned: Exact | None) -> None:
        """Sets the scaled adjustments that give these points before any rounding."""
        _, marked = exact_tally(self._comments(), start)
        for name, points in parts.items():
            self.set_adjustment(name, _storable(points - marked[name]))
        if earned is not None:
            self.set_adjustment(WHOLE, 0)
            unadjusted, _ = self.exact_points(start)
            self.set_adjustment(WHOLE, _storable(earned - unadjusted))


def _candidates(scaled: Iterable[SheetEntry], part: str) -> list[Exact]:
    return [*(adjustment_in(entry) for entry in scaled if entry.part == part), 0]


def _storable(amount: Exact) -> Fraction:
    return Fraction(amount).limit_denominator(DIVISOR_MAX)


def adjustment_in(entry: SheetEntry) -> Exact:
    return entry.adjustment + Fraction(entry.remainder, entry.divisor) if entry.divisor else entry.adjustment


def adjustment_entry(part: str, amount: Exact) -> SheetEntry:
    entry = SheetEntry(part=part, adjustment=nearest(amount))
    if isinstance(amount, Fraction):
        entry.remainder, entry.divisor = _storable(amount - entry.adjustment).as_integer_ratio()
    return entry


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


def rebased(before: GradingSheet, after: GradingSheet, newest: GradingSheet) -> GradingSheet:
    """Applies a grader's changes from `before` to `after` to the newest sheet. Where both have new feedback,
    the result has both texts."""
    sheet = GradingSheet.of(newest.entries())
    changed = {key: mark for key, mark in after.marks.items() if mark != before.marks.get(key)}
    outdated = {key[1] for key, mark in before.marks.items() if mark != after.marks.get(key)}
    # The sheet of a grade has the comments without points under the whole, so only the id finds them there.
    sheet.marks = {key: mark for key, mark in sheet.marks.items() if key[1] not in outdated or key in changed}
    sheet.marks |= {key: mark for key, mark in after.marks.items() if key[1] in outdated or key in changed}
    for part in before.adjustments | after.adjustments:
        was, wanted = before.adjustments.get(part, 0), after.adjustments.get(part, 0)
        if sheet.adjustments.get(part, 0) == was:
            sheet.set_adjustment(part, wanted)
        elif wanted != was:
            sheet.adjust(part, wanted - was)
    for part in before.feedback | after.feedback:
        old, new = before.feedback.get(part, ""), after.feedback.get(part, "")
        if new != old:
            if sheet.feedback.get(part) == old:
                del sheet.feedback[part]
            sheet.add_feedback(part, new)
    return sheet
