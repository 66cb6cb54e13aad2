"""What a grader reads in the place of students' names after `names=hidden`."""

import re
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace
from pathlib import PurePosixPath

from bot import arguments
from bot.arguments.titles import numbered_label, original_id, submission_label
from bot.chat import Chat
from bot.client import MarkPlace, Submission
from bot.commands.grading.team_grades import team_grades
from bot.content.files.covered_names import covered_paper, paper_of
from bot.core import phrases, references
from bot.core.bad_values import BadValue
from bot.core.messages import OutgoingFile, Reply
from bot.replies.mark_lines import place_text

_ENDING = re.compile(r"\.[a-z0-9]{1,5}", re.IGNORECASE)


def anonymous_label(submission: Submission) -> str:
    return f"{phrases.item_label(submission.assignment_id)}, {numbered_label(original_id(submission))}"


async def piece_label(chat: Chat, submission: Submission, graded_ids: Sequence[str] = ()) -> str:
    """The label of a team's submission names only the members who will get the grade. Without `graded_ids`,
    these are the members who have none."""
    if chat.hides_names:
        return anonymous_label(submission)
    if submission.team and not (graded_ids or submission.graded):
        team = await team_grades(chat, submission.id)
        graded_ids = [each.member.submission_id for each in team if each.is_newest and each.grade is None]
    members = tuple(each for each in submission.team if each.submission_id in graded_ids)
    return submission_label(replace(submission, team=members), for_staff=True)


def as_shown(chat: Chat, submission: Submission) -> Submission:
    """Returns the submission with numbers for the names of its files, if names are hidden."""
    if not chat.hides_names:
        return submission
    files = []
    for number, file in enumerate(submission.files, start=1):
        ending = _ENDING.fullmatch(PurePosixPath(file.name).suffix)
        files.append(
            replace(file, name=f"file{number}{masked(chat, submission, ending[0]) if ending else ''}")
        )
    return replace(submission, files=tuple(files))


async def with_cover(chat: Chat, submission: Submission, files: Sequence[OutgoingFile]) -> list[OutgoingFile]:
    """Replaces the paper by its copy with a covered name field, if names are hidden. A file that cannot be
    read here stays as it is, since it has to be graded."""
    shown = list(files)
    for at, file in enumerate(files if chat.hides_names else ()):
        if file.stored and file.stored.sha256 == paper_of(submission):
            with suppress(BadValue):
                shown[at] = replace(await covered_paper(chat.lms, submission) or file, picture=file.picture)
    return shown


def masked(chat: Chat, submission: Submission, text: str) -> str:
    """Returns a text, such as a path in an archive, without the names of the submission's students."""
    if not chat.hides_names:
        return text
    names = [submission.student, submission.student_name]
    names += [name for each in submission.team for name in (each.username, each.display_name)]
    words = sorted({*names, *re.findall(r"[^\W_]{2,}", " ".join(names))} - {""}, key=len, reverse=True)
    # A short name is a part of too many other words.
    patterns = (
        f"(?i:{re.escape(each)})" if len(each) > 3 else f"(?<![a-z])(?i:{re.escape(each)})(?![a-z])"
        for each in words
    )
    return re.sub("|".join(patterns), "…", text)


def shown_place(chat: Chat, submission: Submission, place: MarkPlace) -> MarkPlace:
    names = {each.sha256: each.name for each in as_shown(chat, submission).files}
    return replace(place, name=names.get(place.sha256, ""))


def place_label(chat: Chat, submission: Submission, place: MarkPlace) -> str:
    member = masked(chat, submission, place.member)
    return place_text(replace(shown_place(chat, submission, place), member=member))


def without_names(chat: Chat, reply: Reply) -> Reply:
    """Gives a number to each submission that the reply refers to, where the core would put in a name."""
    if not chat.hides_names:
        return reply
    numbers = {
        each: numbered_label(each) for each in references.untitled(reply) if arguments.is_item_id(each, "S")
    }
    return references.with_titles(reply, numbers)
