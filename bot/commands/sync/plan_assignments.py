"""The steps for assignments and quizzes."""

from __future__ import annotations

import secrets
from collections.abc import Hashable, Sequence
from dataclasses import fields, replace
from functools import partial

from bot.client import (
    Assignment,
    AssignmentChange,
    AssignmentContent,
    AssignmentRules,
    File,
    LmsClient,
    LmsError,
    Quiz,
    QuizQuestion,
    assignment_change,
    quiz_change,
)
from bot.commands.assignments.change_assignment import describe_effects
from bot.commands.assignments.differences import describe_change
from bot.commands.common.archives import portable_name
from bot.commands.common.replies import all_pages
from bot.commands.sync.folder_assignments import FolderAssignment
from bot.commands.sync.steps import Action, Plan, Step, paired
from bot.core.dates import Calendar
from bot.core.i18n import _, ngettext
from bot.core.phrases import title_among

Existing = tuple[Assignment, Quiz | None]


async def existing_assignments(lms: LmsClient) -> list[Existing]:
    listed = await all_pages(lambda page: lms.assignments(counts=False, page=page))
    return [
        (await lms.assignment(each.id), await lms.quiz(each.id) if each.questions else None)
        for each in listed
        if not each.withdrawn
    ]


async def plan_assignments(
    plan: Plan, wanted: Sequence[FolderAssignment], lms: LmsClient, calendar: Calendar
) -> dict[str, str]:
    """Returns the ids by title. That of a new one is empty until its step has run."""
    existing = await existing_assignments(lms)
    pairs, others = paired(
        wanted,
        existing,
        lambda new: _keys(new.content, new.questions),
        lambda old: _keys(_content(old[0]), old[1].questions if old[1] else ()),
    )
    ids = {}
    for new, old in pairs:
        if old is not None:
            ids[new.content.title] = old[0].id
            plan.changes += filter(None, [await _change(new, *old, lms, calendar)])
        elif new.content.due <= calendar.now() and not new.content.rules.on_paper:
            plan.left_out.append(_("{place}: Its due date has passed.", place=new.place))
        else:
            ids[new.content.title] = ""
            plan.changes.append(_creation(new, ids, lms, calendar))
    for each, _quiz in others:
        withdraw = partial(lms.withdraw_assignment, assignment_id=each.id)
        work = ngettext("{count} submission", "{count} submissions", each.submissions)
        details = [work] if each.submissions else []
        name = title_among(each.id, each.title, [other.title for other, _quiz in existing])
        plan.withdrawals.append(Step(Action.WITHDRAW, name, each.id, withdraw, details))
    return ids


def _keys(content: AssignmentContent, questions: Sequence[QuizQuestion]) -> Sequence[Hashable]:
    """One with a new title is recognized by its task, or else by its due date."""
    files = tuple(file.sha256 for file in content.rules.files)
    task = tuple(questions) or content.instructions.strip() or files or None
    return (content.title.casefold(), bool(questions)), task, (content.due, bool(questions))


def _content(old: Assignment) -> AssignmentContent:
    return AssignmentContent(
        old.title, old.instructions, old.points, old.everybodys_due, old.rules, old.hundredths
    )


def _creation(new: FolderAssignment, ids: dict[str, str], lms: LmsClient, calendar: Calendar) -> Step:
    content = new.content

    async def run(request_id: str) -> None:
        await _upload(new, lms, ())
        task = request_id, content.title, content.instructions
        if new.questions:
            receipt = await lms.add_quiz(
                *task, content.due, content.rules, new.questions, practice=new.practice
            )
        else:
            receipt = await lms.add_assignment(*task, content.points, content.due, content.rules)
        ids[content.title] = receipt.item.id

    opens = content.rules.opens
    when = [calendar.absolute(opens)] if opens is not None and opens > calendar.now() else []
    due = ngettext(
        "{count} point, due {due}",
        "{count} points, due {due}",
        content.maximum / 100,
        due=calendar.absolute(content.due),
    )
    name = (
        _("Quiz “{title}”", title=content.title)
        if new.questions
        else _("Assignment “{title}”", title=content.title)
    )
    files = [file.name for file in content.rules.files]
    return Step(Action.SCHEDULE if when else Action.PUBLISH, name, new.place, run, [*when, due, *files])


async def _change(
    new: FolderAssignment, old: Assignment, quiz: Quiz | None, lms: LmsClient, calendar: Calendar
) -> Step | None:
    before = _content(old)
    after = _without_trifles(new.content, before, calendar)
    changed = [
        name for name in ("title", "instructions", "due") if getattr(before, name) != getattr(after, name)
    ]
    changed += ["points"] if before.maximum != after.maximum else []
    changed += [
        each.name
        for each in fields(AssignmentRules)
        if getattr(before.rules, each.name) != getattr(after.rules, each.name)
    ]
    changed += ["quiz"] if quiz and (quiz.questions, quiz.practice) != (new.questions, new.practice) else []
    if not changed:
        return None

    def request(content: AssignmentContent) -> str:
        if not new.questions:
            return assignment_change(old.id, old.version, content)
        task = replace(old, title=content.title, instructions=content.instructions)
        task = replace(task, everybodys_due=content.due, rules=content.rules)
        return quiz_change(task, new.questions, practice=new.practice)

    async def run(request_id: str) -> None:
        await _upload(new, lms, before.rules.files)
        await lms.change_assignment(request_id, request(after))

    details = describe_change(AssignmentChange(calendar.now(), "", tuple(changed), before, after), calendar)
    if set(changed) - {"title", "instructions", "files"}:
        details += await _effects(
            request(replace(after, rules=replace(after.rules, files=before.rules.files))), lms
        )
    return Step(Action.CHANGE, old.title, new.place, run, details)


def _without_trifles(new: AssignmentContent, old: AssignmentContent, calendar: Calendar) -> AssignmentContent:
    """Keeps old values that mean the same to students, who would be notified of the change."""
    now, rules = calendar.now(), new.rules
    if (rules.opens or now) <= now and (old.rules.opens or now) <= now and (old.rules.opens or now) < new.due:
        rules = replace(rules, opens=old.rules.opens)
    known = {(file.sha256, portable_name(file.name)): file for file in old.rules.files}
    files = tuple(known.get((file.sha256, portable_name(file.name)), file) for file in rules.files)
    same_words = new.instructions.split() == old.instructions.split() and (
        new.instructions.strip().splitlines() == old.instructions.strip().splitlines()
    )
    instructions = old.instructions if same_words else new.instructions
    return replace(new, instructions=instructions, rules=replace(rules, files=files))


async def _effects(change: str, lms: LmsClient) -> list[str]:
    """On submissions and grades. The preview also finds the scores that change."""
    try:
        effects = (await lms.change_assignment(secrets.token_hex(16), change, dry_run=True)).item.effects
    except LmsError as error:
        if error.code != "INVALID_ARGUMENT":
            raise
        return [str(why) for why in error.violations.values()]
    regraded = ngettext("{count} grade changes.", "{count} grades change.", effects.quiz_grades)
    return [*describe_effects(effects), *([regraded] if effects.quiz_grades else [])]


async def _upload(new: FolderAssignment, lms: LmsClient, known: Sequence[File]) -> None:
    for source, file in zip(new.attachments, new.content.rules.files, strict=True):
        if file not in known:
            await lms.upload(file.name, file.media_type, source.read())
