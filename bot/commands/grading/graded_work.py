"""What a grade is for: a submission, or a student's work that was not handed in here."""

import re
from collections.abc import Mapping
from contextlib import suppress
from typing import TypedDict

from bot import arguments
from bot.arguments.people import (
    person_name,
    student_name,
    student_names,
    students_except,
    unknown_student,
)
from bot.arguments.titles import submission_label
from bot.chat import Chat
from bot.client import Grade, ListSlice, Submission
from bot.commands.routing import menu_button
from bot.commands.submissions.submissions import SUBMISSION_ID, grade_of, newest_attempts
from bot.core.bad_values import BadValue
from bot.core.declarations.arg_kinds import PeopleArg
from bot.core.declarations.args import Arg, Choice, Choices, CountedChoices, PartQuestion
from bot.core.declarations.listeners import Subject
from bot.core.declarations.naming import People
from bot.core.i18n import N_, _
from documents.language.person_names import people_called

_ASSIGNMENT = re.compile(r"A[1-9]\d{0,8}", re.ASCII | re.IGNORECASE)


def parse_work(words: str) -> str:
    """Reads "S12" and "A3 ben". "A3" alone is not complete: `work_arg` asks for the student."""
    item_id, _space, student = words.strip().partition(" ")
    if not _ASSIGNMENT.fullmatch(item_id):
        return SUBMISSION_ID(words)
    return f"{item_id.upper()} {person_name(student)}" if student.strip() else item_id.upper()


def _student_follows(so_far: str, word: str) -> bool:
    """Whether `word` is the student after an assignment."""
    return _ASSIGNMENT.fullmatch(so_far) is not None and " " not in word


class WorkSoFar(TypedDict):
    submission: str | None


async def students_without_work(chat: Chat, assignment_id: str) -> list[Choice]:
    submitted = {each.student for each in await chat.lms.get_all(Submission, assignment_id=assignment_id)}
    return [Choice(user.username, user.name) for user in await students_except(chat, submitted)]


def work_arg(choices: Choices) -> Arg:
    return PeopleArg(
        "submission",
        N_("Which submission? Or the title of an assignment and the name of a student."),
        parse=parse_work,
        goes_on=_student_follows,
        choices=CountedChoices(choices, _count_ungraded, lambda: menu_button("pending")),
        parts=_next_question,
        check=_check_student,
        people=People("students", after_item=True),
    )


async def check_work(chat: Chat, work: str) -> None:
    """Raises BadArgument if there is no such student as in "A3 ben"."""
    with arguments.blaming("submission"):
        await _check_student(chat, work)


async def _check_student(chat: Chat, work: str) -> None:
    """Raises BadValue."""
    if student := work.partition(" ")[2]:
        await student_name(chat, student)


async def grade_of_work(chat: Chat, work: str | None) -> Grade | None:
    """The current grade, drafts included."""
    if work is None:
        return None
    await check_work(chat, work)
    assignment_id, _space, student = work.partition(" ")
    if not student:
        return await grade_of(chat, work)
    grades = await chat.lms.get_for(Grade, [student], assignment_id=assignment_id)
    return grades[-1] if grades else None


async def submission_of_work(chat: Chat, work: str) -> Submission | None:
    """For "A3 ben" it is the newest attempt; None if there is none."""
    await check_work(chat, work)
    item_id, _space, student = work.partition(" ")
    if not student:
        return await chat.lms.get(Submission, item_id)
    return (await newest_attempts(chat.lms, item_id, [student])).get(student)


async def _name_of_work(chat: Chat, words: Mapping[str, str]) -> str:
    if "submission" not in words or needs_student(work := parse_work(words["submission"])):
        return ""
    submission = await submission_of_work(chat, work)
    return submission_label(submission, for_staff=True) if submission else work.partition(" ")[2]


GRADED_WORK = Subject(("submission",), _name_of_work, is_graded=True)


async def next_ungraded(chat: Chat, assignment_id: str = "") -> tuple[Submission | None, int]:
    """The oldest submission to grade, and how many there are. A team's work counts once."""
    window = await chat.lms.get_part(
        Submission, ListSlice(0, 1, one_per_team=True), assignment_id=assignment_id, pending=True
    )
    return next(iter(window.items), None), window.total


async def _count_ungraded(chat: Chat, values: WorkSoFar) -> int:
    """The number of submissions to choose from, or 0 if the choices are students."""
    if needs_student(values["submission"]):
        return 0
    _oldest, count = await next_ungraded(chat)
    return count


async def _next_question(chat: Chat, values: WorkSoFar) -> PartQuestion | None:
    work = values["submission"]
    if not needs_student(work):
        return None
    names = await student_names(chat.lms)

    def keep(answer: str) -> str:
        if re.fullmatch(r"S\d+", answer) and answer.lower() not in names:
            return answer
        if not people_called(answer.partition("@")[0], names).usernames:
            with suppress(BadValue):
                return parse_work(answer)  # "A3 ben"
            raise unknown_student(names, answer)
        return f"{work} {answer}"

    return PartQuestion(_("Which student?"), keep)


def needs_student(work: str | None) -> str:
    """Returns the assignment, if that is all that was given."""
    return "" if work is None or " " in work or arguments.is_item_id(work, "S") else work
