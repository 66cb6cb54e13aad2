"""Translates the command lines that the quiz page of 0.6.0 sends into actions."""

import re
from dataclasses import dataclass

from bot.chat import Chat
from bot.client import LmsError
from bot.commands.assignments.assignments import find_quiz
from bot.commands.quizzes import review, router
from bot.commands.quizzes.attempt_steps import take_step
from bot.commands.quizzes.practice import PRACTICE
from bot.commands.quizzes.quiz import QuizArgs, take_quiz
from bot.commands.quizzes.quiz_actions import (
    SaveAnswer,
    SavedAnswer,
    ShownAttempt,
    read_attempt,
    save_answer,
    with_mask_note,
)
from bot.commands.quizzes.quiz_page import Kind
from bot.commands.quizzes.saving import was_masked
from bot.core.bad_values import BadValue
from bot.core.declarations.actions import ActionRefused
from bot.core.declarations.arg_kinds import ButtonOption, InPlaceOption
from bot.core.i18n import _
from bot.core.messages import Reply, Role
from bot.core.richtext import plain
from bot.replies.quiz_rules import own_quiz

_READ = "read"
_REVISIONS = re.compile(r"\d{1,15}(?: \d{1,15})*", re.ASCII)


@dataclass(frozen=True, slots=True)
class _Saved(SavedAnswer):
    repeats: bool = False
    """The page should send the line again."""


def _field(word: str) -> str:
    if word not in {_READ, *(each.value for each in Kind)}:
        raise BadValue(_("Use the fields of the quiz."))
    return word


def _revisions(word: str) -> list[int]:
    if not _REVISIONS.fullmatch(word):
        raise BadValue(_("Use the buttons of the quiz."))
    return [*map(int, word.split())]


class PageArgs(QuizArgs):
    field: str | None
    revisions: list[int] | None


@router.released("quiz", ButtonOption("field", _field), InPlaceOption("revisions", _revisions))
async def from_page(chat: Chat, values: PageArgs) -> Reply:
    asked = None if values["assignment"] == PRACTICE else values["question"]
    if asked and values["field"]:
        return await _use_field(chat, asked, values)
    if not (asked and values["step"] == review.HAND_IN and chat.role is Role.STUDENT):
        return await take_quiz(chat, values)
    assignment = await find_quiz(chat, values["assignment"])
    quiz = await own_quiz(chat, assignment.id)
    return await take_step(chat, assignment, quiz, asked, review.HAND_IN, revisions=values["revisions"] or ())


async def _use_field(chat: Chat, asked: tuple[int, ...], values: PageArgs) -> Reply:
    (place, attempt, *version), words = asked, values["answer"] or ""
    shown = ShownAttempt(values["assignment"], attempt, version[0] if version else None)
    try:
        if values["field"] == _READ:
            return Reply(plain(_("Your saved answers are kept.")), result=await read_attempt(chat, shown))
        kind, checks = Kind(values["field"]), values["step"] == review.SHOW
        saved = await save_answer(
            chat, SaveAnswer(shown, place, kind, words, values["replaces"] or 0, checks)
        )
    except ActionRefused as refused:
        return Reply(plain(str(refused)), refused=True, result=_as_released(refused.result))
    except BadValue as bad:
        return Reply(plain(str(bad)), refused=True, result=_Saved())
    except LmsError as error:
        if error.code == "UNAUTHENTICATED":
            raise
        repeats = error.code in {"UNAVAILABLE", "UNKNOWN"}
        why = _("The course servers do not answer.") if repeats else error.message
        return Reply(plain(why), refused=True, result=_Saved(repeats=repeats))
    return Reply(
        plain(_("Saved.")), result=_as_released(with_mask_note(saved) if was_masked(chat, words) else saved)
    )


def _as_released(result: object) -> object:
    if not isinstance(result, SavedAnswer):
        return result
    return _Saved(result.answer, result.note, result.is_outdated, result.is_too_late, result.held_revision)
