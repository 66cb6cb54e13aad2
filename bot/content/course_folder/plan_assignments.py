"""The steps for assignments and quizzes."""

import asyncio
from collections.abc import Collection, Sequence
from dataclasses import dataclass, replace
from functools import partial

from bot.client import (
    Assignment,
    AssignmentChange,
    AssignmentContent,
    AssignmentRules,
    File,
    LatePolicy,
    LmsClient,
    NewAssignmentWithdrawal,
    Quiz,
    QuizQuestion,
    assignment_change,
    quiz_change,
)
from bot.client.doubtful_parts import doubt_inside
from bot.client.weeks import week_id
from bot.content.course_folder.answers import Verb
from bot.content.course_folder.embedding import Embedded
from bot.content.course_folder.folder_assignments import FolderAssignment
from bot.content.course_folder.identity import words_of
from bot.content.course_folder.lines import Section, Step, WorkSoFar
from bot.content.course_folder.origins import (
    Entry,
    Item,
    Settings,
    digest,
    digests,
    remembered,
    state_setting,
)
from bot.content.course_folder.plan_states import add_with_state, as_removal, state_change
from bot.content.course_folder.steps import Plan, overwritten, posting, section_of_missing
from bot.content.files.archives import portable_name
from bot.content.files.hidden_parts import removed_from_file, removed_from_text
from bot.content.quiz_formats.groups import describe_groups
from bot.content.quiz_formats.pictures import upload_pictures
from bot.core.i18n import _, ngettext
from bot.core.phrases import title_among
from bot.core.previews.effects import Preview, collecting_previews
from bot.core.previews.score_changes import change_lines
from bot.replies import previewed, total_group
from bot.replies.assignment_changes import LABELS, describe_change, describe_effects, early_marks
from bot.replies.early_reading import readable_exam, solutions_before_new_end
from bot.replies.review_dates import review_lines
from bot.settings import default_penalty
from bot.settings.assignments import ASSIGNMENT_SETTINGS
from bot.settings.quizzes import (
    ATTEMPT_SETTINGS,
    NO_QUIZ,
    QUIZ_SETTINGS,
    describe_changed_settings,
    describe_settings,
)
from bot.settings.setting import NONE
from documents.screening import instructions_digest

Existing = tuple[Assignment, Quiz | None]
_SETTINGS = ASSIGNMENT_SETTINGS.without("group")
"""The step for the weights sets the group, which may not exist before it."""
_QUIZ_LABELS = {setting.origin_key: setting.short_label for setting in QUIZ_SETTINGS}
_LABELS = LABELS | _QUIZ_LABELS
_SYNCED_FROM_THE_START = frozenset(
    {"title", "instructions", "points", "due", "opens", "cutoff", "late", "rubric", "practice"}
    | {"attempts_max", "on_paper", "best_attempt", "late_days_max"}
)
"""The settings that release 0.6.0 recorded in origins. A new setting does not belong here."""


@dataclass(frozen=True, slots=True)
class _Task:
    """An assignment or a quiz, of the folder or the course."""

    content: AssignmentContent
    quiz: Quiz
    """That of an assignment has no questions."""

    @property
    def questions(self) -> tuple[QuizQuestion, ...]:
        return self.quiz.questions

    @property
    def kind(self) -> str:
        return "quiz" if self.questions else "assignment"

    @property
    def files(self) -> frozenset[str]:
        return frozenset(file.sha256 for file in self.content.rules.files)

    @property
    def fingerprint(self) -> str:
        parts = self.content.instructions.split(), sorted(self.files), self.questions
        return digest(parts) if any(parts) else ""

    @property
    def text(self) -> tuple[str, ...]:
        texts = [text for question in self.questions for text in (question.text, *question.choices)]
        found = words_of(*texts) if texts else words_of(self.content.instructions, *sorted(self.files))
        return found or words_of(self.content.title)

    @property
    def settings(self) -> Settings:
        """Values that mean the same to students are equal, so that nobody is notified of them."""
        files = [(file.sha256, portable_name(file.name)) for file in self.content.rules.files]
        found = digests(_SETTINGS, self.content) | {"files": digest(files)}
        if self.questions:
            del found["points"]  # they follow from the questions
            found["quiz"] = digest((*self.questions, *self.quiz.groups))
            found |= digests(QUIZ_SETTINGS, self.quiz)
        return found

    @property
    def unset(self) -> set[str]:
        """The names of the settings that have their defaults."""
        return {
            setting.origin_key
            for table, record in ((_SETTINGS, self.content), (QUIZ_SETTINGS, self.quiz))
            for setting in table
            if setting.of(record) == setting.default
        }

    def with_settings_of(self, new: _Task, names: Collection[str]) -> _Task:
        content = _SETTINGS.merged(self.content, new.content, names)
        quiz = QUIZ_SETTINGS.merged(self.quiz, new.quiz, names)
        if "files" in names:
            content = replace(content, rules=replace(content.rules, files=new.content.rules.files))
        if "quiz" in names:
            content = replace(content, points=new.content.points, hundredths=new.content.hundredths)
            quiz = replace(quiz, questions=new.questions, groups=new.quiz.groups)
        return _Task(content, quiz)


def _of_folder(new: FolderAssignment) -> _Task:
    quiz = Quiz(
        questions=new.questions, practice=new.practice, groups=new.question_groups, settings=new.quiz_settings
    )
    return _Task(new.content, quiz)


def _of_course(old: Assignment, quiz: Quiz | None) -> _Task:
    return _Task(old.content, quiz or NO_QUIZ)


async def existing_assignments(lms: LmsClient) -> list[Existing]:
    """All assignments with their quizzes, including withdrawn ones."""
    listed = await lms.get_all(Assignment, without_counts=True)
    return [
        (await lms.get(Assignment, each.id), await lms.get(Quiz, each.id) if each.questions else None)
        for each in listed
    ]


async def _doubt_about_typed(new: FolderAssignment, old: Assignment | None) -> str:
    """Only a file can get a yes. Instructions that the assignment has already are not checked again."""
    if " ".join(new.typed.split()) in " ".join(old.instructions.split() if old else ()):
        return ""
    why = await asyncio.to_thread(doubt_inside, "instructions.md", new.typed.encode())
    return why and _("{why} To publish these instructions, move them from course.toml into a file.", why=why)


async def plan_assignments(plan: Plan, default_late: LatePolicy | None) -> dict[str, str]:
    """Returns the ids by FolderAssignment.place. That of a new one is empty until its step has run."""
    existing = await existing_assignments(plan.lms)
    titles = [each.title for each, _quiz in existing]
    pairs, missing = await plan.match(
        await asyncio.to_thread(lambda: [_entry(plan, each) for each in plan.contents.assignments]),
        [_item(plan, each, titles) for each in existing],
    )
    ids = {}
    for written, item in pairs:
        content = default_penalty.applied(written.value.content, default_late)
        # The digests stay as the file has them, so another default changes no stored assignment.
        entry = replace(written, value=replace(written.value, content=content))
        if (source := entry.value.source) and source.sha256 in plan.screening.approved:
            plan.screening.approved.add(instructions_digest(content.instructions))
        if why := await _doubt_about_typed(entry.value, item.value[0] if item else None):
            plan.screening.leave_out(entry.key, why, decides_points=True)
            if item and not item.value[0].withdrawn:
                ids[entry.key] = item.id
        elif item is not None:
            if await _change(plan, entry, _with_comparable_penalty(item, entry, default_late)):
                ids[entry.key] = item.id
        elif content.due <= plan.calendar.now() and not content.rules.on_paper:
            plan.screening.leave_out(entry.key, _("Its due date has passed."), decides_points=True)
        elif await _create(plan, entry, ids, default_late):
            ids[entry.key] = plan.item_ids[entry.path] = ""
    for item in missing:
        withdraw = posting(NewAssignmentWithdrawal(assignment_id=item.id))
        details = [WorkSoFar(item.work)] if item.work else []
        run = as_removal(plan, item, item.value[0].state, withdraw)
        step = Step(section_of_missing(item), item.name, details, item.id, run=run, decides_points=True)
        await plan.add(step, partial(_scores_after_withdrawal, plan, item.id))
    return ids


def _with_comparable_penalty(
    item: Item[Existing], entry: Entry[FolderAssignment], default: LatePolicy | None
) -> Item[Existing]:
    """The course stores only the penalty. A file can also say "none", or leave it to the default."""
    stored, unnamed = item.value[0].rules.late, digest(None)
    was_unnamed = remembered(item.origin).get("late", unnamed) == unnamed
    if stored == entry.value.content.rules.late:
        compared = entry.settings["late"]
    elif was_unnamed and (default or stored is None):
        compared = unnamed
    else:
        compared = digest(stored or LatePolicy())
    return replace(item, settings={**item.settings, "late": compared})


async def _scores_after_withdrawal(plan: Plan, assignment_id: str, request_id: str) -> list[str]:
    """A withdrawal returns late days, which other work then spends. It is confirmed separately, so these
    scores are listed in its own line."""
    with collecting_previews() as previews:
        await previewed(
            plan.lms.previewing.post(request_id, NewAssignmentWithdrawal(assignment_id=assignment_id))
        )
    return [line for each in Preview.sum_of(previews).scores for line in change_lines(each)]


def _entry(plan: Plan, new: FolderAssignment) -> Entry[FolderAssignment]:
    task = _of_folder(new)
    return Entry(
        value=new,
        key=new.place,
        week=new.week,
        week_start=plan.contents.weeks.beginning(new.week),
        path=str(new.source.path) if new.source else "",
        entry_id=new.entry_id,
        document=new.source.sha256 if new.source and new.source in new.attachments else "",
        kind=task.kind,
        title=new.content.title,
        content=task.fingerprint,
        settings={**task.settings, **state_setting(new.published)},
        text=task.text,
    )


def _item(plan: Plan, existing: Existing, titles: Sequence[str]) -> Item[Existing]:
    old, task, now = existing[0], _of_course(*existing), plan.calendar.now()
    work = [ngettext("{count} submission", "{count} submissions", old.submissions)] if old.submissions else []
    work += [ngettext("{count} grade", "{count} grades", old.graded)] if old.graded else []
    # Instructors do not see the answers of unfinished attempts.
    may_have_answers = bool(old.questions) and (old.rules.opens or now) <= now
    return Item(
        value=existing,
        id=old.id,
        origin=plan.origins.get(old.id),
        name=title_among(old.id, old.title, titles),
        withdrawn=old.withdrawn,
        protected=bool(work or old.drafts or may_have_answers or old.withdrawn),
        work=", ".join(work),
        files=task.files,
        kind=task.kind,
        title=old.title,
        content=task.fingerprint,
        settings=task.settings,
        text=task.text,
    )


async def _create(
    plan: Plan, entry: Entry[FolderAssignment], ids: dict[str, str], default_late: LatePolicy | None
) -> bool:
    """Returns whether the plan has the step."""
    new, calendar = entry.value, plan.calendar
    # A default that this sync removes is still there when the assignment is created.
    content = default_penalty.for_request(new.content, default_late or await default_penalty.read(plan.lms))
    if (week := plan.contents.awaited_week(entry.path)) is not None:
        content = replace(content, rules=replace(content.rules, awaited_week_id=week_id(week)))
    elif new.published is False:
        content = replace(content, rules=replace(content.rules, unpublished=True))
    embedded = await _embedded(plan, entry, content)

    async def post(lms: LmsClient, request_id: str, rules: AssignmentRules) -> str:
        task = request_id, content.title, content.instructions
        if new.questions:
            await upload_pictures(lms, new.questions, new.pictures)
            quiz = await lms.add_quiz(
                *task,
                content.due,
                rules,
                new.questions,
                practice=new.practice,
                groups=new.question_groups,
                settings=new.quiz_settings,
            )
            return quiz.item.id
        return (await lms.add_assignment(*task, content.points, content.due, rules)).item.id

    async def preview(request_id: str) -> list[str]:
        await post(plan.lms.previewing, request_id, replace(content.rules, files=()))
        return await asyncio.to_thread(_hidden_parts, new)

    async def run(lms: LmsClient, request_id: str) -> None:
        await _upload(plan, lms, new, ())
        ids[entry.key] = await post(lms, request_id, content.rules)
        await plan.record(lms, entry, ids[entry.key], embedded)

    opens = content.rules.opens
    when = [calendar.absolute(opens)] if opens is not None and opens > calendar.now() else []
    when += [] if week is None else [_("with its week")]
    due = ngettext(
        "{count} point, due {due}",
        "{count} points, due {due}",
        content.maximum / 100,
        due=calendar.deadline(content.due),
    )
    name = (
        _("Quiz “{title}”", title=content.title)
        if new.questions
        else _("Assignment “{title}”", title=content.title)
    )
    details = [*when, due, *(file.name for file in content.rules.files), *embedded.details(), *new.remarks]
    if content.rules.late and content.rules.late == default_late:
        details.append(_("default late penalty"))
    details += _group_detail(plan, new)
    details += describe_settings(_of_folder(new).quiz, calendar)
    details += describe_groups(new.question_groups, new.questions)
    details += early_marks(content.rules.attempts_max) if new.questions and not new.practice else []
    details += readable_exam(content)
    section = (
        Section.UNPUBLISHED if content.rules.unpublished else Section.SCHEDULE if when else Section.PUBLISH
    )
    return await plan.add(Step(section, name, details, entry.key, run=run, decides_points=True), preview)


def _group_detail(plan: Plan, new: FolderAssignment) -> list[str]:
    if new.group:
        return [total_group.detail("" if new.group == NONE else new.group)]
    if new.place in plan.likely_groups:
        return [total_group.detail(plan.likely_groups[new.place] or None)]
    return []


async def _change(plan: Plan, entry: Entry[FolderAssignment], item: Item[Existing]) -> bool:
    """Returns False if the change is struck or refused."""
    lms, new, old = plan.lms, entry.value, item.value[0]
    differences = plan.compare(entry, item)
    # The last sync may be older than a setting. Then its default must not remove a value from the chat.
    never_synced = _of_folder(new).unset - _SYNCED_FROM_THE_START - remembered(item.origin).keys()
    unset = [name for name in differences.from_folder if name in never_synced]
    plan.keep(item.name, (_LABELS[name] for name in (*differences.from_chat, *unset)))
    changed = [name for name in differences.from_folder if name not in unset]
    if "due" in changed and "opens" not in changed and old.rules.opens and old.rules.opens >= new.content.due:
        changed.append("opens")
    if "on_paper" in changed and "late" not in changed and old.rules.late:
        changed.append("late")  # the file does not name a penalty that came from the default
    before = _of_course(*item.value)
    after = before.with_settings_of(_of_folder(new), changed)
    embedded = await _embedded(plan, entry, after.content)
    state = state_change(plan, entry, item, old.state)
    if not (changed or state):
        await plan.record_unchanged(item.name, entry, item.id, embedded, old.placement)
        return True

    async def preview(request_id: str) -> list[str]:
        """Lists hidden parts and the effects on grades. It leaves out new files, which are not uploaded."""
        found = await asyncio.to_thread(_hidden_parts, new) if {"instructions", "files"} & {*changed} else []
        if changed not in ([], ["files"]):
            await upload_pictures(lms, after.questions, new.pictures)
            request = _request(old, after.with_settings_of(before, ["files"]), changed)
            effects = (await lms.previewing.change_assignment(request_id, request)).item.effects
            regraded = ngettext("{count} grade changes.", "{count} grades change.", effects.quiz_grades)
            found += [*describe_effects(effects), *([regraded] if effects.quiz_grades else [])]
        return found

    async def run(lms: LmsClient, request_id: str) -> None:
        if "files" in changed:
            await _upload(plan, lms, new, old.rules.files)
        if changed:
            await upload_pictures(lms, after.questions, new.pictures)
            await lms.change_assignment(request_id, _request(old, after, changed))
        await plan.record(lms, entry, item.id, embedded, old.placement)

    details = _describe(plan, changed, before, after)
    details += embedded.details(old.placement)
    details += overwritten(_LABELS[name] for name in differences.from_both)
    details += [WorkSoFar(_("has {work}", work=item.work))] if item.work else []
    details += new.remarks if "quiz" in changed else []
    details += (
        early_marks(new.content.rules.attempts_max) if new.questions and "attempts_max" in changed else []
    )
    now = plan.calendar.now()
    details += await solutions_before_new_end(lms, old, after.content)
    details += readable_exam(after.content) if {"instructions", "files", "opens"} & {*changed} else []
    hides = (old.rules.opens or now) <= now < (after.content.rules.opens or now)
    section = Section.HIDE if hides else Section.CHANGE
    step = Step(section, item.name, details, entry.key, [Verb.NEW], item.id, run=run, decides_points=True)
    return await add_with_state(plan, state, step, preview)


async def _embedded(plan: Plan, entry: Entry[FolderAssignment], content: AssignmentContent) -> Embedded:
    now = plan.calendar.now()
    opens, attached = max(content.rules.opens or now, now), {file.name for file in content.rules.files}
    return await asyncio.to_thread(
        plan.contents.embedder.for_instructions, entry.path, content.instructions, entry.week, opens, attached
    )


def _describe(plan: Plan, changed: Sequence[str], before: _Task, after: _Task) -> list[str]:
    names = [name for name in changed if name not in _QUIZ_LABELS]
    names += ["points"] if after.questions and before.content.maximum != after.content.maximum else []
    change = AssignmentChange(
        changed_at=plan.calendar.now(),
        author="",
        fields=tuple(names),
        before=before.content,
        after=after.content,
    )
    groups = after.quiz.groups
    return [
        *describe_change(change, plan.calendar),
        *review_lines(plan.calendar, before.content, after.content),
        *describe_changed_settings(before.quiz, after.quiz, plan.calendar),
        *(describe_groups(groups, after.questions) if groups != before.quiz.groups else []),
    ]


def _request(old: Assignment, new: _Task, changed: Collection[str]) -> str:
    content = new.content
    if not new.questions:
        return assignment_change(old.id, old.version, content)
    task = replace(old, title=content.title, instructions=content.instructions)
    task = replace(task, everybodys_due=content.due, rules=content.rules)
    quiz = new.quiz
    settings = quiz.settings if any(setting.origin_key in changed for setting in ATTEMPT_SETTINGS) else None
    return quiz_change(task, quiz.questions, practice=quiz.practice, groups=quiz.groups, settings=settings)


def _hidden_parts(new: FolderAssignment) -> list[str]:
    found = [removed_from_text(new.content.instructions)]
    for file in new.attachments:
        if removed := removed_from_file(file.path.name, file.content()):
            found.append(f"{file.path.name}: {removed}")
    return [each for each in found if each]


async def _upload(plan: Plan, lms: LmsClient, new: FolderAssignment, known: Sequence[File]) -> None:
    for source, file in zip(new.attachments, new.content.rules.files, strict=True):
        if file not in known:
            await plan.upload(lms, source)
