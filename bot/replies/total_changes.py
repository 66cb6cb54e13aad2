"""Who would gain and lose by other weights, rules or letters, and how many students would get each letter."""

from collections import Counter
from collections.abc import Sequence
from typing import NamedTuple

from bot.arguments.letter_scales import scale_in_use
from bot.chat import Chat
from bot.client import CourseRules, CourseTotal, LetterScale
from bot.core.blocks import Table
from bot.core.i18n import _, ngettext
from bot.core.phrases import and_more
from bot.core.richtext import Content
from bot.replies.grade_lines import total_and_letter

STUDENTS_SHOWN = 10
"""Of those who gain, and of those who lose."""


class _Change(NamedTuple):
    letters: int
    """By how many letters the student rises."""
    hundredths: int
    cells: tuple[str, str, str]


async def total_changes(chat: Chat, change: str | LetterScale) -> list[Content]:
    """`change` is a scale, or the result of `weights_change`. Empty if no grade counts."""
    totals = [
        (each.student_name, each.draft_total or CourseTotal(), each.proposed_total)
        for each in await chat.lms.proposed_totals(change)
        if each.proposed_total
    ]
    if all(after.percent_hundredths is None for *_rest, after in totals):
        return []
    scale = change if isinstance(change, LetterScale) else scale_in_use(await chat.lms.get_only(CourseRules))
    letters = [each.name for each in scale.letters]
    _names, before, after = zip(*totals, strict=True)
    lines: list[Content] = []
    if any(
        each.percent_hundredths is not None if isinstance(change, str) else each.letter in letters
        for each in before
    ):
        lines += _gains_and_losses([_change(*each, letters) for each in totals])
    if unmet := sum(any(each.unmet for each in total.applied) for total in after):
        lines.append(
            ngettext(
                "{count} student does not meet a minimum.", "{count} students do not meet a minimum.", unmet
            )
        )
    return [*lines, *([_distribution(scale, before, after)] if letters else [])]


def _change(name: str, before: CourseTotal, after: CourseTotal, letters: Sequence[str]) -> _Change:
    has_both = before.letter in letters and after.letter in letters
    return _Change(
        letters.index(before.letter) - letters.index(after.letter) if has_both else 0,
        (after.percent_hundredths or 0) - (before.percent_hundredths or 0),
        (name, total_and_letter(before), total_and_letter(after)),
    )


def _gains_and_losses(changes: Sequence[_Change]) -> list[Content]:
    """The largest changes come first. A change of the letter counts more than one of the total."""
    losses = sorted(each for each in changes if (each.letters or each.hundredths) < 0)
    gains = sorted((each for each in changes if (each.letters or each.hundredths) > 0), reverse=True)
    lines: list[Content] = [
        _(
            "With draft grades included, the result is higher for {gains}, lower for {losses}, "
            "and the same for {same}.",
            gains=len(gains),
            losses=len(losses),
            same=sum(each.cells[1] == each.cells[2] for each in changes),
        )
    ]
    for heading, found in ((_("Who loses"), losses), (_("Who gains"), gains)):
        if shown := [each.cells for each in found[:STUDENTS_SHOWN]]:
            lines += [Table((heading, _("Before"), _("After")), shown), *and_more(len(found) - len(shown))]
    return lines


def _distribution(scale: LetterScale, before: Sequence[CourseTotal], after: Sequence[CourseTotal]) -> Table:
    """Of number grades, it has only those that somebody would get."""
    letters = [each.name for each in scale.letters]
    old, new = (Counter(each.letter for each in totals if each.letter) for totals in (before, after))
    if scale.numbers:
        return Table(
            (_("Final grade"), _("Students")), [(name, str(new[name])) for name in letters if new[name]]
        )
    if not old:
        return Table((_("Letter"), _("Students")), [(name, str(new[name])) for name in letters])
    rows = [(name, str(old[name]), str(new[name])) for name in dict.fromkeys((*letters, *old, *new))]
    return Table((_("Letter"), _("Students before"), _("Students after")), rows)
