"""The first grade of a team's work is for all its members, also if a file has it for only one of them."""

from collections.abc import Sequence
from dataclasses import replace

from bot.arguments.titles import original_id
from bot.client import Grade, LmsClient, Submission, TeamMember, User
from bot.content.tables.grade_changes import Change
from bot.content.tables.grade_files import FoundGrade, students_by_assignment


async def changes_for_teammates(
    lms: LmsClient, changes: Sequence[Change], found: Sequence[FoundGrade]
) -> list[tuple[Change, User]]:
    """Returns a change for each member of an ungraded team about whom the file says nothing."""
    in_file = {(each.assignment_id, each.student) for each in found}
    first = {
        each.chosen.submission: each
        for each in changes
        if each.newest and each.before is None and not each.found.excused
    }
    added = []
    for assignment_id, students in students_by_assignment(each.found for each in first.values()).items():
        teams: dict[str, list[Submission]] = {}
        for work in await lms.get_for(Submission, students, assignment_id=assignment_id):
            if work.id in first and work.team:
                teams.setdefault(original_id(work), []).append(work)
        for works in teams.values():
            given = [first[each.id] for each in works]
            others = [each for each in works[0].team if (assignment_id, each.username) not in in_file]
            if others and len({_points(each.found) for each in given}) == 1:
                members = await _waiting_members(lms, works[0], others)
                added += [(_for_member(given[0], member), user) for member, user in members]
    return added


def _points(found: FoundGrade) -> tuple[int | None, int | None]:
    return found.earned, found.score_hundredths


async def _waiting_members(
    lms: LmsClient, work: Submission, members: Sequence[TeamMember]
) -> list[tuple[TeamMember, User]]:
    """Returns the members for whom this is the newest work. It returns none if the work has a grade, because
    staff have then left these members out."""
    team, names = {each.submission_id for each in work.team}, [each.username for each in work.team]
    grades = await lms.get_for(Grade, names, assignment_id=work.assignment_id)
    if any(each.id in team and not each.excused for each in grades):
        return []
    excused = {each.student for each in grades if each.excused}
    attempts = await lms.get_for(Submission, names, assignment_id=work.assignment_id)
    newest = {each.student: each.id for each in attempts}
    users = {each.username: each for each in await lms.get_for(User, names) if not each.disabled}
    return [
        (each, users[each.username])
        for each in members
        if each.username in users.keys() - excused and newest.get(each.username) == each.submission_id
    ]


def _for_member(change: Change, member: TeamMember) -> Change:
    id_ = member.submission_id
    found = replace(change.found, student=member.username, submission=id_)
    chosen = replace(change.chosen, submission=id_, version=0, for_student=False, teammate=member.username)
    return replace(change, found=found, chosen=chosen, newest=id_, known=[id_], rival=None)
