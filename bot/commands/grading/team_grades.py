"""The grade of a team: the same for all members, unless an instructor gives one of them a different one."""

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace

from bot.chat import Chat
from bot.client import Assignment, Grade, LmsError, Submission, TeamMember
from bot.commands.grading.own_grades import FEEDBACK_SHOWN
from bot.commands.submissions.submissions import earlier_excuses, grade_of, newest_attempts
from bot.commands.teams.teams import member_names
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.blocks import facts
from bot.core.declarations.args import Choice
from bot.core.dialogs.questions import CHOICES_MAX
from bot.core.i18n import _
from bot.core.messages import Button
from bot.core.previews.effect_values import LeavesOutMarks
from bot.core.previews.effects import remember, with_digest
from bot.core.richtext import Content
from bot.replies import button
from bot.replies.grade_lines import grade_points, whole_feedback

KEPT = "-"

Versions = int | tuple[int | None, ...]
"""The version of the grade that is replaced. For a team, one for each member in the order of Submission.team:
0 if there is none yet, and None if this member keeps the grade."""


@dataclass(frozen=True, slots=True)
class MemberGrade:
    member: TeamMember
    grade: Grade | None
    is_newest: bool
    """False if the member has handed in again without the team."""

    @property
    def version(self) -> int:
        return 0 if self.grade is None else self.grade.version

    @property
    def points(self) -> str:
        return _("no grade") if self.grade is None else grade_points(self.grade)


async def team_grades(chat: Chat, submission_id: str) -> list[MemberGrade]:
    """The grade of each member, or an empty list if the submission was not handed in for a team."""
    submission = await chat.lms.get(Submission, submission_id)
    if not submission.team:
        return []
    members = [member.username for member in submission.team]
    # Without disabled users.
    newest = await newest_attempts(chat.lms, submission.assignment_id, members)
    if (await chat.lms.get(Assignment, submission.assignment_id)).rules.best_attempt:
        newest = {}  # no attempt replaces another
    return [
        MemberGrade(
            member,
            await grade_of(chat, member.submission_id),
            is_newest=member.username not in newest or newest[member.username].id == member.submission_id,
        )
        for member in submission.team
    ]


async def replaced_grades(
    chat: Chat, work: str, versions: Versions | None
) -> tuple[int, Mapping[str, int] | None]:
    """The `version` and the `replaced` grades as LmsClient.put_grade takes them. For a team, a single version
    stands for those of all members who have not handed in again."""
    team = await team_grades(chat, work) if work.startswith("S") else ()
    if not team:
        return versions if isinstance(versions, int) else 0, None
    if not isinstance(versions, tuple):
        versions = tuple(versions if each.is_newest else None for each in team)
    pairs = zip(team, versions, strict=False)
    return 0, {each.member.submission_id: version for each, version in pairs if version is not None}


def parse_version(word: str) -> int:
    """Reads "v2". Raises BadValue."""
    if not (match := re.fullmatch(r"v([1-9]\d{0,5})", word.strip().lower(), re.ASCII)):
        raise BadValue(_("Versions look like v1."))
    return int(match[1])


def parse_versions(word: str) -> Versions:
    """Reads "v2", and "v1.0.-" for a team. Raises BadValue."""
    word = word.strip().lower()
    if not re.fullmatch(r"v(\d{1,6}|-)(\.(\d{1,6}|-)){1,99}", word, re.ASCII):
        return parse_version(word)
    return tuple(None if each == KEPT else int(each) for each in word[1:].split("."))


def whose_grades(team: Sequence[MemberGrade]) -> list[Choice]:
    """Whose grade to replace: everybody's, or that of one member."""
    current = [each for each in team if each.is_newest]
    choices = [Choice(_versions(team, current), phrases.shorten(_("For {names}", names=_names(current))))]
    for each in current:
        label = _("Only for {names} ({points})", names=_names([each]), points=each.points)
        choices.append(Choice(_versions(team, [each]), phrases.shorten(label)))
    return choices[:CHOICES_MAX]


def describe_grades(team: Sequence[MemberGrade]) -> str:
    """The current grades, with their feedback."""
    lines = []
    for each in (each for each in team if each.is_newest):
        line = f"{each.member.display_name}: {each.points}"
        if each.grade is not None and each.grade.feedback:
            line += f", “{phrases.excerpt(whole_feedback(each.grade), FEEDBACK_SHOWN)}”"
        lines.append(line)
    return "\n".join([_("The team already has grades:"), *lines])


@dataclass(frozen=True, slots=True)
class Recipients:
    """The names of the students who have a grade. Without a team, that is one student."""

    names: str
    everybody: str
    """The whole team."""
    others: Sequence[Content] = ()
    """The members with another grade, and a line for each excuse that the grade replaces."""
    with_drafts: str = ""
    """The members whose grades a release would include."""
    for_ungraded: Sequence[Button] = ()
    """A button that gives the same points to the members without a grade, if there are any."""


async def recipients(chat: Chat, grade: Grade) -> Recipients:
    """Who has the grade that was just given. Names only its student if the team cannot be read now."""
    try:
        team = await team_grades(chat, grade.id)
        graded = replace(
            recipients_in(team, grade), for_ungraded=await _same_points_button(chat, team, grade)
        )
        excuses = await earlier_excuses(chat, await chat.lms.get(Submission, grade.id))
    except LmsError:
        return recipients_in((), grade)
    return replace(graded, others=[*graded.others, *excuses])


def recipients_in(team: Sequence[MemberGrade], grade: Grade) -> Recipients:
    """Leaves out the members who have handed in again, because this work no longer counts for them."""
    team = [each for each in team if each.is_newest or each.member.submission_id == grade.id]
    if not team:
        return Recipients(grade.student_name, grade.student_name)
    given = grade_points(grade), grade.feedback
    alike = [each for each in team if each.grade and (each.points, each.grade.feedback) == given]
    others = [(each.member.display_name, each.points) for each in team if each not in alike]
    drafts = [each for each in team if each.grade and not each.grade.released]
    return Recipients(
        _names(alike),
        _names(team),
        [facts(*others)] if others else [],
        _names(drafts) if drafts else "",
    )


async def _same_points_button(chat: Chat, team: Sequence[MemberGrade], grade: Grade) -> list[Button]:
    ungraded = [each for each in team if each.is_newest and each.grade is None]
    before_ratings = grade.earned - grade.rating_adjustment
    if ungraded and not grade.excused and before_ratings <= grade.maximum:
        label, points = _("Give the whole team these points"), phrases.plain_points(before_ratings)
        if len(ungraded) < len(team) - 1:
            label = _("The same points for {names}", names=_names(ungraded))
        work = [each.member.submission_id for each in ungraded]
        offer = button(label, "grade", work[0], points, f"replaces={_versions(team, ungraded)}")
        preview = await chat.lms.effects_of_first_grades(work)
        return [offer if preview.effect(LeavesOutMarks) else with_digest(offer, remember(preview))]
    return []


def _names(team: Sequence[MemberGrade]) -> str:
    return member_names([each.member for each in team])


def _versions(team: Sequence[MemberGrade], replaced: Sequence[MemberGrade]) -> str:
    return "v" + ".".join(str(each.version) if each in replaced else KEPT for each in team)
