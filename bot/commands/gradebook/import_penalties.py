"""An import asks whether the scores of late work include their penalty."""

from collections.abc import Awaitable, Callable, Sequence
from functools import wraps
from typing import NamedTuple

from bot.arguments import translated
from bot.chat import Chat
from bot.content.tables.grade_files import FoundGrade
from bot.content.tables.gradebook import Gradebook
from bot.content.tables.late_scores import Deduct, LateScores
from bot.core import phrases
from bot.core.blocks import BULLET
from bot.core.declarations.args import Arg, Choice, Option, PartQuestion
from bot.core.i18n import N_, _

SCORES_SHOWN = 5


parse_deduct = translated({Deduct.NEW: N_("yes"), Deduct.NONE: N_("no"), Deduct.ALL: N_("all")})


class PenaltyQuestion(NamedTuple):
    part: PartQuestion | None = None
    choices: Sequence[Choice] = ()


def deduct_option[Values](ask: Callable[[Chat, Values], Awaitable[PenaltyQuestion]]) -> Arg:
    @wraps(ask)
    async def parts(chat: Chat, values: Values) -> PartQuestion | None:
        return None if chat.incoming.cannot_be_asked else (await ask(chat, values)).part

    @wraps(ask)
    async def choices(chat: Chat, values: Values) -> list[Choice]:
        return list((await ask(chat, values)).choices)

    prompt = N_("Deduct late penalties from the points in the file: yes or no?")
    return Option("deduct", prompt, parse=parse_deduct, parts=parts, choices=choices)


def question_about(late: LateScores, book: Gradebook) -> PenaltyQuestion:
    """There is no question about a table that changes no score of late work."""
    if not (late.new or late.earlier):
        return PenaltyQuestion()
    lines = [_("This work was late. Deduct the late penalty from these points?"), *_lines(late.new, book)]
    labels = {Deduct.NEW: _("Deduct the penalty"), Deduct.NONE: _("It is already deducted")}
    if late.repeated:
        lines += _repeated(late, book)
        labels |= {Deduct.NEW: _("Deduct from new points"), Deduct.ALL: _("Deduct from all")}
    if late.repeated and all(book.grade_for(each.student, each.assignment_id) for each in late.new):
        # The table has reduced scores, so its corrections most likely are such scores too.
        labels = {Deduct.NONE: labels.pop(Deduct.NONE), **labels}
    if not late.new:
        del labels[Deduct.NEW]
    part = PartQuestion("\n".join(lines), lambda answer: parse_deduct(answer).value, whole=True)
    return PenaltyQuestion(part, [Choice(each.value, label) for each, label in labels.items()])


def not_deducted(late: LateScores, choice: Deduct | None, book: Gradebook) -> list[str]:
    """Lists the scores that count as reduced although the user has not said so."""
    lines = []
    if late.new and choice is None:
        why = _("This work was late. No penalty is deducted from these points, unless you add deduct=yes:")
        lines += [why, *_lines(late.new, book)]
    if late.repeated and choice not in (Deduct.ALL, Deduct.NONE):
        hint = _("Nothing is deducted from them. If they lack the penalty, import only them with deduct=all.")
        lines += [*_repeated(late, book), hint]
    return lines


def _repeated(late: LateScores, book: Gradebook) -> list[str]:
    return [_("These repeat a score that already includes the late penalty:"), *_lines(late.repeated, book)]


def _lines(scores: Sequence[FoundGrade], book: Gradebook) -> list[str]:
    names = {each.username: each.name for each in book.students}
    titles = {each.id: each.title for each in book.assignments}
    shown = [
        f"{BULLET}{names[each.student]}, {titles[each.assignment_id]}: "
        + phrases.format_points(each.score_hundredths or 0)
        for each in scores[:SCORES_SHOWN]
    ]
    return [*shown, *phrases.and_more(len(scores) - len(shown))]
