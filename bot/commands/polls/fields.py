"""The arguments that the commands of polls share."""

from collections.abc import Sequence
from dataclasses import replace
from typing import TypedDict

from bot import arguments
from bot.chat import Chat
from bot.commands.polls.choices import choices_inside, parse_choices, split_sentence, typed_choices
from bot.core.bad_values import BadValue
from bot.core.declarations.args import Arg
from bot.core.declarations.inputs import Cells, Column, Input, Kind, Rows
from bot.core.declarations.meanings import Meaning, Sort
from bot.core.i18n import N_, _
from protos.limits import (
    QUIZ_CHOICE_CHARACTERS_MAX,
    QUIZ_CHOICES_MAX,
    QUIZ_CHOICES_MIN,
    QUIZ_QUESTION_CHARACTERS_MAX,
)

PREPARED_LETTER = "F"
PREPARED_ID = arguments.item_id(PREPARED_LETTER)


class Asked(TypedDict):
    question: str | None


async def _choices_in_sentence(chat: Chat, values: Asked) -> str | None:
    question, choices = split_sentence(values["question"] or "")
    if chat.began_plainly and not choices:
        choices = choices_inside(question)
    return "\n".join(choices) or None


def _write_rows(rows: Sequence[Cells]) -> str:
    if len(rows) < QUIZ_CHOICES_MIN:
        raise BadValue(_("A poll needs at least two choices."))
    return typed_choices([choice for (choice,) in rows])


_ROWS = Rows(
    (Column(N_("Choice"), Kind.LINE, arguments.bounded(QUIZ_CHOICE_CHARACTERS_MAX), is_unique=True),),
    lambda words: [[choice] for choice in parse_choices(words)],
    _write_rows,
    add=N_("Add a choice"),
    most=QUIZ_CHOICES_MAX,
    is_ordered=True,
    shown_min=QUIZ_CHOICES_MIN,
)
QUESTION = replace(
    arguments.text_arg("question", N_("What do you want to ask the class?"), QUIZ_QUESTION_CHARACTERS_MAX),
    has_formulas=True,
    label=N_("Question"),
    hint=N_("Put a formula between dollar signs, here and in the choices: $x^2$"),
)
CHOICES = Arg(
    "choices",
    N_("What are the choices? For example: red / green"),
    parse_choices,
    named=True,
    known=_choices_in_sentence,
    label=N_("Choices"),
    input=Input(Kind.TEXT, rows=_ROWS),
    meaning=Meaning(Sort.LIST, separator="\n"),
)
