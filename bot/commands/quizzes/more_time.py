"""/addtime and /extratime: more time for running attempts, or for all of a student's timed quizzes."""

import re
from dataclasses import replace
from decimal import Decimal
from typing import TypedDict

from bot import arguments
from bot.arguments import people
from bot.arguments.timely_work import on_open_work
from bot.chat import Chat
from bot.client import Assignment, ExtraTime, NewAddedTime, NewExtraTime, TimedAttempt
from bot.commands.assignments.assignments import ASSIGNMENT
from bot.commands.quizzes import router
from bot.commands.quizzes.quiz_clock import exact_duration
from bot.commands.routing import menu_button
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.blocks import Listing, Row
from bot.core.declarations.arg_kinds import ButtonOption, PeopleArg
from bot.core.declarations.args import Arg, Choice
from bot.core.declarations.confirmation import Confirmation
from bot.core.declarations.meanings import Meaning, Sort, Unit
from bot.core.declarations.naming import People
from bot.core.declarations.roles import MAY_EXTEND
from bot.core.i18n import N_, _, ngettext
from bot.core.messages import Reply
from bot.replies import button, card, saved_card
from bot.replies.quiz_rules import writers_button
from protos.limits import EXTRA_TIME_PERCENT_MAX, QUIZ_MINUTES_MAX

NO_EXTRA_TIME = 100
_FACTOR = re.compile(r"(\d(?:[.,]\d\d?)?)x?", re.ASCII)
_STUDENT = PeopleArg(
    "student",
    N_("Which student?"),
    parse=people.person_name,
    required=False,
    check=people.student_name,
    people=People("students"),
)


async def _running_quizzes(chat: Chat, values: object) -> list[Choice]:
    running = {each.assignment_id for each in await chat.lms.get_all(TimedAttempt)}
    quizzes = [await chat.lms.get(Assignment, each) for each in sorted(running)]
    return arguments.item_choices(quizzes, _("Nobody is writing."))


async def _usual_minutes(chat: Chat, values: object) -> list[Choice]:
    return [Choice(str(minutes), exact_duration(60 * minutes)) for minutes in (2, 5, 10, 15)]


class AddTimeArgs(TypedDict):
    assignment: str
    minutes: int | None
    student: str | None
    lost: bool | None


async def _preview_minutes(chat: Chat, values: AddTimeArgs) -> Reply | None:
    if not values["minutes"]:
        return None
    quiz, student = await chat.lms.get(Assignment, values["assignment"]), values["student"]
    who = await people.student_name(chat, student) if student else _("everybody who is writing")
    time = exact_duration(60 * values["minutes"])
    return card(_("Add {time} for {who}?", time=time, who=who), quiz.label)


@router.command(
    "addtime",
    N_("add minutes for those who are writing a timed quiz"),
    "/addtime A1 5",
    MAY_EXTEND,
    replace(
        ASSIGNMENT,
        prompt=N_("Which quiz?"),
        choices=_running_quizzes,
        known=arguments.only_choice(_running_quizzes),
        label=None,
    ),
    Arg(
        "minutes",
        N_("How many more minutes?"),
        parse=arguments.whole_number(1, QUIZ_MINUTES_MAX, Unit.MINUTES),
        choices=_usual_minutes,
        replaced_by=("lost",),
    ),
    _STUDENT,
    ButtonOption("lost", arguments.yes_or_no),
    confirm=Confirmation(_preview_minutes, when=N_("Asks before it adds minutes.")),
    title=N_("More minutes"),
    sentence_fit=on_open_work,
)
async def add_time(chat: Chat, values: AddTimeArgs) -> Reply:
    quiz, minutes, student = values["assignment"], values["minutes"], values["student"] or ""
    name = student and await people.student_name(chat, student)
    if minutes:
        added = NewAddedTime(assignment_id=quiz, student=student, minutes=minutes)
    else:
        added = NewAddedTime(assignment_id=quiz, student=student, give_back=bool(values["lost"]))
    receipt = await chat.lms.post(chat.request_id, added)
    who = name or ngettext("{count} student", "{count} students", receipt.changed)
    if minutes:
        outcome = _("Added {time} for {who}.", time=exact_duration(60 * minutes), who=who)
    elif values["lost"]:
        outcome = _("Gave the lost time back to {who}.", who=who)
    else:
        outcome = _("The lost time is not given back.")
    return saved_card(receipt, phrases.item_label(quiz), outcome, buttons=[writers_button(quiz)])


def _percent(word: str) -> int:
    """Reads "1.5" as 150. A percentage is refused, because 100% can mean the usual time or twice that."""
    found = _FACTOR.fullmatch(word.strip().lower())
    percent = int(100 * Decimal(found[1].replace(",", "."))) if found else 0
    if not NO_EXTRA_TIME <= percent <= EXTRA_TIME_PERCENT_MAX:
        raise BadValue(
            _(
                "Give a factor from 1 to {most}, such as 1.5. With 1 there is no extra time.",
                most=EXTRA_TIME_PERCENT_MAX // 100,
            )
        )
    return percent


def _factor(percent: int) -> str:
    if percent == NO_EXTRA_TIME:
        return _("No extra time")
    return _("{factor} times the limit", factor=phrases.format_points(percent))


class ExtraTimeArgs(TypedDict):
    student: str | None
    factor: int | None


@router.command(
    "extratime",
    N_("give a student extra time in all timed quizzes"),
    "/extratime ada 1.5",
    MAY_EXTEND,
    _STUDENT,
    Arg(
        "factor",
        N_("How many times the limit? For example 1.5."),
        parse=_percent,
        required=False,
        meaning=Meaning(Sort.FACTOR),
    ),
    aside=True,
    title=N_("Extra time in quizzes"),
)
async def extra_time(chat: Chat, values: ExtraTimeArgs) -> Reply:
    student, percent = values["student"], values["factor"]
    if not student:
        rows = [Row(each.student_name, [_factor(each.percent)]) for each in await chat.lms.get_all(ExtraTime)]
        return card(
            _("Extra time") if rows else _("Nobody has extra time"),
            Listing(rows),
            _("To set it: /extratime NAME 1.5"),
            buttons=[menu_button("assignments")],
        )
    name = await people.student_name(chat, student)
    if percent is None:
        present = {each.id: each.percent for each in await chat.lms.get_all(ExtraTime)}.get(
            student, NO_EXTRA_TIME
        )
        others = (each for each in (125, 150, 200, NO_EXTRA_TIME) if each != present)
        buttons = [
            button(_factor(each), "extratime", student, phrases.plain_points(each)).about(student).as_choice
            for each in others
        ]
        return card(f"{name}: {_factor(present)}", buttons=buttons)
    receipt = await chat.lms.post(chat.request_id, NewExtraTime(student=student, percent=percent))
    details = _(
        "It applies to every timed quiz, which also closes later for this student. Only they and staff "
        "who may grant extensions see it."
    )
    return saved_card(receipt, f"{name}: {_factor(percent)}", *([details] if percent > NO_EXTRA_TIME else []))
