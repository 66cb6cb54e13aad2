"""The arguments of /deductions: which comment is meant, and its new points."""

import re
from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Final, Literal

from bot import arguments
from bot.chat import Chat
from bot.client import Assignment, Comment, Deduction
from bot.commands.assignments.assignments import find_assignment
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.declarations.arg_kinds import ItemArg
from bot.core.declarations.args import Arg, Choice, Option, PartQuestion
from bot.core.declarations.confirmation import PREPARED, Prepared
from bot.core.declarations.inputs import Input, Kind
from bot.core.declarations.meanings import Meaning, Sort
from bot.core.dialogs.questions import CHOICES_MAX
from bot.core.i18n import N_, LazyText, _
from bot.replies.mark_lines import amounts, comment_label
from documents.language.name_search import Fit, called
from protos.limits import COMMENT_CHARACTERS_MAX

CHANGES: Final = ("text", "points", "merge", "delete")
"""These arguments change the comment."""

_Naming = Literal["comment", "merge"]
"""These arguments name a comment."""

_AMOUNT = r"(?:(?P<sign>[-−–+]) ?)?(?P<number>\d{1,4}(?:[.,]\d{1,2})?|\.\d{1,2})"
_CRITERION_FIRST = re.compile(rf"(?P<criterion>.{{1,200}}?)[\s:]{{1,3}}{_AMOUNT}", re.ASCII)
_AMOUNT_FIRST = re.compile(rf"{_AMOUNT}[\s:]{{1,3}}(?P<criterion>.{{1,200}})", re.ASCII)
_BETWEEN_AMOUNTS = re.compile(r"(?<=\d),(?!\d)|;")
_UNIT = re.compile(r"(?<=\d) ?(?:points?|punkte?)\b", re.IGNORECASE)


class DeductionsArgs(Prepared):
    assignment: str
    comment: str | None
    points: tuple[Amount, ...] | None
    merge: str | None
    delete: bool | None
    change: str | None
    page: int | None
    text: str | None


def is_change(values: DeductionsArgs) -> bool:
    return bool(values["change"]) or any(values[name] for name in CHANGES)


def most_used_first(comments: Sequence[Comment]) -> list[Comment]:
    return sorted(comments, key=lambda each: -each.uses)


async def comments_called(chat: Chat, values: DeductionsArgs, name: _Naming) -> list[Comment]:
    """Returns the comments that the argument can mean. Without a value, it can mean all."""
    return _called(values[name], await _candidates(chat, values, name))


async def _candidates(chat: Chat, values: DeductionsArgs, name: _Naming) -> list[Comment]:
    comments = most_used_first(await chat.lms.get_all(Comment, assignment_id=values["assignment"]))
    if name == "merge" and len(merged := _called(values["comment"], comments)) == 1:
        comments.remove(merged[0])
    return comments


def _called(words: str | None, comments: Sequence[Comment]) -> list[Comment]:
    if not words:
        return list(comments)
    if arguments.is_item_id(words.upper(), "C"):
        return [each for each in comments if each.id == words.upper()]
    return called(words, {each: each.text for each in comments}, Fit.BEGINNING)


async def the_comment(chat: Chat, values: DeductionsArgs, name: _Naming = "comment") -> Comment:
    """Raises BadValue if the argument no longer means exactly one comment."""
    found = await comments_called(chat, values, name)
    if len(found) != 1:
        raise BadValue(_("The comments have changed meanwhile. The current ones are in /deductions."))
    return found[0]


def _comment_arg(name: _Naming, prompt: LazyText) -> Arg:
    async def choices(chat: Chat, values: DeductionsArgs) -> list[Choice]:
        await find_assignment(chat, values["assignment"])
        found = await comments_called(chat, values, name)
        if not (found := found or await _candidates(chat, values, name)):
            raise BadValue(_("There is no comment to choose from."))
        return [Choice(each.id, comment_label(each)) for each in found[:CHOICES_MAX]]

    async def question(chat: Chat, values: DeductionsArgs) -> PartQuestion | None:
        if _has_had_card(values):
            return None
        if not (typed := values[name]):
            is_needed = is_change(values) if name == "comment" else values["change"] == name
            return PartQuestion(prompt, str, whole=True) if is_needed else None
        count, words = len(await comments_called(chat, values, name)), phrases.shorten(typed)
        if count == 1:
            return None
        if count:
            why = _("Several comments match “{words}”.", words=words)
        else:
            why = _("No comment matches “{words}”.", words=words)
        return PartQuestion(f"{why} {prompt}", str, whole=True)

    parse = arguments.bounded(COMMENT_CHARACTERS_MAX)
    return Option(
        name, prompt, parse, choices=choices, parts=question, meaning=Meaning(Sort.ITEM, letters="C")
    )


def _has_had_card(values: DeductionsArgs) -> bool:
    """After the card, a retry must reach the nodes, although the change may have removed the comment."""
    return PREPARED in values


@dataclass(frozen=True, slots=True)
class Amount:
    """These are points as typed, so the criterion and the sign can be empty."""

    criterion: str
    sign: str
    hundredths: int


def parse_amounts(words: str) -> tuple[Amount, ...]:
    """Reads "-1", "+0.5", "0", "-2 proof" and "proof -2, style -1". Raises BadValue."""
    found = []
    for piece in map(str.strip, _BETWEEN_AMOUNTS.split(_UNIT.sub("", words))):
        match = (
            re.fullmatch(_AMOUNT, piece)
            or _CRITERION_FIRST.fullmatch(piece)
            or _AMOUNT_FIRST.fullmatch(piece)
        )
        if match and not match["sign"] and piece[0] in "-−–+":
            match = _AMOUNT_FIRST.fullmatch(piece)  # "-2 Task 1"
        if match is None:
            raise BadValue(_("I cannot read “{words}” as points.", words=phrases.shorten(words)))
        sign = "" if not match["sign"] else "+" if match["sign"] == "+" else "-"
        found.append(Amount(match.groupdict().get("criterion", ""), sign, arguments.points(match["number"])))
    if {"+", "-"} <= {each.sign for each in found}:
        raise BadValue(_("A comment either deducts points or adds them."))
    return tuple(found)


def _as_typed(typed: Sequence[Amount]) -> str:
    words = (f"{each.criterion} {each.sign}{phrases.plain_points(each.hundredths)}" for each in typed)
    return ", ".join(map(str.strip, words)) or "0"


def typed_points(comment: Comment) -> str:
    return _as_typed([Amount(name, "-" if each < 0 else "+", abs(each)) for name, each in amounts(comment)])


def _criteria(amount: Amount, comment: Comment, assignment: Assignment) -> list[str]:
    """Returns the criteria that the amount can be for. An empty name means the total."""
    rubric = [line.criterion for line in assignment.rules.rubric]
    if assignment.questions:  # The nodes know the names of its essays.
        rubric = [amount.criterion] if amount.criterion else [name for name, _amount in amounts(comment)]
    if amount.criterion and amount.criterion in rubric:
        return [amount.criterion]
    if amount.criterion:
        return called(amount.criterion, {name: name for name in rubric}, Fit.BEGINNING)
    present = [name for name, _amount in amounts(comment) if not name or name in rubric]
    return present if len(present) == 1 else rubric or [""]


def repriced(comment: Comment, typed: Sequence[Amount], assignment: Assignment) -> Comment:
    """Returns the comment with the typed points. Raises BadValue if they do not fit the assignment."""
    maximums = {line.criterion: 100 * line.points for line in assignment.rules.rubric}
    new: dict[str, Deduction] = {}
    for each in (each for each in typed if each.hundredths):
        names = _criteria(each, comment, assignment)
        if len(names) != 1 or names[0] in new or not each.sign:
            example = ", ".join(f"{name} -1" for name in maximums) or "-1"
            raise BadValue(_("For this assignment, points look like this: {example}", example=example))
        most = maximums.get(names[0], assignment.maximum)
        if each.hundredths > most:
            raise BadValue(_("The limit here is {points} points.", points=phrases.format_points(most)))
        new[names[0]] = Deduction(criterion=names[0], amount=each.hundredths)
    if any(each.sign == "+" for each in typed):
        return replace(comment, deductions=(), bonuses=tuple(new.values()))
    return replace(comment, deductions=tuple(new.values()), bonuses=())


async def _doubt(chat: Chat, values: DeductionsArgs) -> tuple[str, dict[str, str]]:
    """Returns the open question about the points, and for each answer's label the points that it means."""
    typed = [each for each in values["points"] or () if each.hundredths]
    if not all(each.sign for each in typed):
        signs = {_("Deduction"): "-", _("Bonus"): "+"}
        return _("Is that a deduction or a bonus?"), {
            label: _as_typed([replace(each, sign=sign) for each in typed]) for label, sign in signs.items()
        }
    if len(typed) == 1:
        assignment = await find_assignment(chat, values["assignment"])
        names = _criteria(typed[0], await the_comment(chat, values), assignment)
        if len(names) > 1:
            return _("For which criterion: {criteria}?", criteria=", ".join(names)), {
                name: _as_typed([replace(typed[0], criterion=name)]) for name in names
            }
    return "", {}


async def _points_choices(chat: Chat, values: DeductionsArgs) -> list[Choice]:
    """Returns the answers to the open question. Their values are positions, which no language changes."""
    _question, meanings = await _doubt(chat, values)
    return [Choice(f"#{at}", phrases.shorten(label)) for at, label in enumerate(meanings)]


async def _points_question(chat: Chat, values: DeductionsArgs) -> PartQuestion | None:
    if _has_had_card(values) or not values["comment"]:
        return None
    if not values["points"]:
        return PartQuestion(POINTS.prompt, str, whole=True) if values["change"] == "points" else None
    question, meanings = await _doubt(chat, values)
    chosen = {f"#{at}": words for at, words in enumerate(meanings.values())} | meanings
    return PartQuestion(question, lambda answer: chosen.get(answer, answer), whole=True) if question else None


async def _text_question(chat: Chat, values: DeductionsArgs) -> PartQuestion | None:
    return (
        PartQuestion(TEXT.prompt, str, whole=True)
        if values["change"] == "text" and not values["text"]
        else None
    )


COMMENT = ItemArg.like(_comment_arg("comment", N_("Which comment? Type some of its words.")))
MERGE = _comment_arg("merge", N_("Which comment takes its place? Type some of its words."))
POINTS = Option(
    "points",
    N_("How many points? -1 deducts a point, +1 is a bonus, and 0 is a comment without points."),
    parse_amounts,
    choices=_points_choices,
    parts=_points_question,
    label=N_("Points"),
    meaning=Meaning(Sort.SIGNED_POINTS),
)
TEXT = Option(
    "text",
    N_("What should the comment say?"),
    arguments.bounded(COMMENT_CHARACTERS_MAX),
    rest=True,
    parts=_text_question,
    label=N_("Comment"),
    input=Input(Kind.TEXT),
)
