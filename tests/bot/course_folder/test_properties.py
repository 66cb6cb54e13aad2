"""Random histories of a folder and its course. `synced` checks that a second sync changes nothing."""

from dataclasses import dataclass, replace
from datetime import timedelta
from itertools import count
from random import Random

import pytest

from bot.client import (
    Assignment,
    AssignmentContent,
    AssignmentRules,
    GradeGroup,
    LatePolicy,
    Material,
    NewAnnouncement,
    NewAssignmentWithdrawal,
    NewMaterial,
    NewMaterialWithdrawal,
    NewQuizAnswer,
    NewScheduleChange,
    NewScheduledAnnouncement,
    NewScheduledMaterial,
    Quiz,
    QuizQuestion,
    RubricLine,
    Scheduled,
    assignment_change,
    weights_change,
)
from bot.content.course_folder.lines import Section
from tests.bot.commands.chatting import Chat
from tests.bot.commands.conftest import Clock
from tests.bot.commands.sync.term_folder import Chats
from tests.bot.course_folder.syncing import check_export, planned, request_id, synced
from tests.seeds import seeds

pytestmark = pytest.mark.slow


@dataclass
class Week:
    """The first word of its task never changes, and so tells the test which task a text is."""

    words: list[str]
    is_quiz: bool
    name: str = "task"
    heading: str = "Sheet"
    folder: str = ""
    notes: str = "Notes."

    def path(self, number: int) -> str:
        return f"week{number}{self.folder}/{self.name}.{'txt' if self.is_quiz else 'md'}"


class History:
    """Titles, paths and dates count the weeks, and all tasks share half of their words."""

    def __init__(self, seed: int, grace: Chat, ada: Chat) -> None:
        self.random, self.grace, self.ada = Random(seed), grace, ada
        self._numbers = count()
        self.weeks = [self._week() for _ in range(3)]
        self.due = "sun"
        self.work: dict[str, str] = {}
        """The task for which Ada has handed in, by the assignment's id."""

    def _word(self) -> str:
        return f"word{next(self._numbers)}"

    def _week(self) -> Week:
        return Week([self._word() for _ in range(5)], is_quiz=self.random.random() < 0.25)

    def files(self) -> dict[str, str]:
        shared = f'opens = "now"\ndue = "{self.due} +2w"\ngroup = "All"\n'
        files = {"course.toml": 'start = 2026-11-02\n[[group]]\nname = "All"\nweight = 100\n'}
        for number, week in enumerate(self.weeks, start=1):
            text = f"{' '.join(week.words)} is what to solve"
            if week.is_quiz:
                files[week.path(number)] = f"{text}?\n* yes\n- no\n\nIs what?\n* yes\n- no\n"
            else:
                files[week.path(number)] = f"# {week.heading} {number}\n\n{text}"
            files[f"week{number}{week.folder}/notes.md"] = week.notes
            kind = "[[quiz]]" if week.is_quiz else "[[assignment]]\npoints = 10"
            files["course.toml"] += f'{kind}\nfile = "{week.path(number)}"\n{shared}'
            files["course.toml"] += f'[[announcement]]\nweek = {number + 1}\ntext = "{week.notes}"\n'
        return files

    def edit_folder(self) -> None:
        place = self.random.randrange(len(self.weeks))
        week = self.weeks[place]
        match self.random.randrange(11):
            case 0:
                self.weeks.insert(place, self._week())
            case 1:
                self.weeks[place] = self._week()
            case 2 if len(self.weeks) > 2:
                del self.weeks[place]
            case 3:
                self.random.shuffle(self.weeks)
            case 4:
                week.name = self._word()
            case 5:
                week.folder = f"-{self._word()}"
            case 6:
                week.heading = self._word()
            case 7:
                week.words[1:] = self._week().words[1:]
            case 8:
                self.due = self.random.choice(["fri", "sat", "sun"])
            case 9:
                week.notes = f"About {self._word()}."
            case _:
                for each in self.weeks[place:]:
                    each.words[-1] = self._word()

    async def _assignments(self) -> list[Assignment]:
        return [each for each in await self.grace.lms.get_all(Assignment) if not each.withdrawn]

    async def use_chat(self) -> None:
        lms, random = self.grace.lms, self.random
        essays = [each for each in await self._assignments() if not each.questions]
        old = await lms.get(Assignment, random.choice(essays).id) if essays else None
        materials = [each for each in await lms.get_all(Material) if not each.withdrawn]
        scheduled = await lms.get_all(Scheduled)
        match random.randrange(7):
            case 0 if old:
                title = f"Sheet {len(self.weeks) + 1}"
                rules = AssignmentRules(group="All")  # the chat publishes no graded work without a group
                await lms.add_assignment(request_id(), title, self._word(), 10, old.due, rules)
            case 1 if old:
                await lms.post(request_id(), NewAssignmentWithdrawal(assignment_id=old.id))
            case 2 if materials:
                await lms.post(request_id(), NewMaterialWithdrawal(material_id=random.choice(materials).id))
            case 3 if scheduled:
                at = random.choice([None, self.grace.calendar.now() + timedelta(days=3)])
                await lms.post(
                    request_id(), NewScheduleChange(scheduled_id=random.choice(scheduled).id, at=at)
                )
            case _ if old:
                content = AssignmentContent(old.title, old.instructions, old.points, old.due, old.rules)
                changes = [
                    replace(content, title=self._word()),
                    replace(content, due=old.due + timedelta(days=1)),
                    replace(content, instructions=f"{old.instructions} {self._word()}"),
                ]
                await lms.change_assignment(
                    request_id(), assignment_change(old.id, old.version, random.choice(changes))
                )

    async def hand_in(self) -> None:
        for each in await self._assignments():
            if each.id not in self.work and self.random.random() < 0.7:
                if each.questions:
                    await self.ada.lms.post(
                        request_id(), NewQuizAnswer(assignment_id=each.id, attempt=1, question=0, choices=[0])
                    )
                else:
                    await self.ada.lms.submit(request_id(), each.id, "My work.", ())
                self.work[each.id] = await self.task_of(each.id)

    async def task_of(self, id_: str) -> str:
        item = await self.grace.lms.get(Assignment, id_)
        text = (
            (await self.grace.lms.get(Quiz, id_)).questions[0].text if item.questions else item.instructions
        )
        return text.split()[0]

    async def true_answers(self) -> list[str]:
        """The correct answers to the first three questions of a sync. Further ones stay open."""
        tasks = {week.path(number): week.words[0] for number, week in enumerate(self.weeks, start=1)}
        answers: list[str] = []
        for _ in range(3):
            questions = (await planned(self.grace, self.files(), *answers)).lines(Section.QUESTION)
            if not questions:
                break
            is_same = tasks[questions[0].key] == await self.task_of(questions[0].item_id)
            answers.append(f"{'same' if is_same else 'new'} {questions[0].key}")
        return answers

    async def go_on(self) -> None:
        await self.hand_in()
        await self.use_chat()
        for _ in range(self.random.randint(1, 3)):
            self.edit_folder()


@pytest.mark.parametrize("seed", seeds(40))
async def test_work_stays_with_the_task_for_which_it_was_handed_in(seed: int, chat: Chats) -> None:
    history = History(seed, await chat("grace"), await chat("ada"))
    await synced(history.grace, history.files())
    for _ in range(5):
        await history.go_on()
        answers = await history.true_answers() if history.random.random() < 0.5 else []
        shown = await synced(history.grace, history.files(), *answers)
        assert {id_: await history.task_of(id_) for id_ in history.work} == history.work, shown
    assert history.work


@pytest.mark.parametrize("seed", seeds(40))
async def test_a_second_sync_changes_nothing(seed: int, chat: Chats, clock: Clock) -> None:
    history = History(1003 + seed, await chat("grace"), await chat("ada"))
    for _ in range(5):
        await synced(history.grace, history.files(), withdraw=history.random.random() < 0.5)
        clock.pass_by(timedelta(hours=10))
        await history.go_on()
    assert history.work
    await check_export(history.grace)


TITLES = ("Essay", "essay", "C #", "venv", "Final exam", "a/b: *", "Lösung  1", ".NET", "Week 9", '"Hi" [1]')
TEXTS = ("", "Write.", "# Part 1\nWrite.", "---\ntitle: x\n---\nA", "  a\r\n\r\n\tb  ", "A <!-- 42 --> '''\\")
NAMES = ("a.md", "A.md", "test1.out", "access.log", "hw_key.py", "README.md", ".env", "a.pyc", "course.toml")


@pytest.mark.parametrize("seed", seeds(40, in_every_run=2))
async def test_the_export_of_any_course_syncs_back_with_no_change(
    seed: int, chat: Chats, clock: Clock
) -> None:
    grace, random = await chat("grace"), Random(seed)
    lms, pick, ids = grace.lms, random.choice, []
    for _ in range(6):
        files = [
            await lms.upload(name, "text/plain", pick([b"One.", b"Two."])) for name in random.sample(NAMES, 3)
        ]
        later = clock() + timedelta(seconds=random.randrange(3600, 200 * 86400))
        due = later + timedelta(seconds=random.randrange(3600, 20 * 86400))
        rules = AssignmentRules(opens=pick([None, later]), files=tuple(files[: random.randrange(4)]))
        handed_in = replace(
            rules,
            cutoff=pick([due, due + timedelta(days=2)]),
            attempts_max=random.randrange(3),
            late=pick([None, LatePolicy(10, timedelta(hours=pick([1, 5, 24])), pick([0, 40]))]),
            best_attempt=pick([False, True]),
            late_days_max=pick([None, 0, 2]),
        )
        task = request_id(), pick(TITLES), pick(TEXTS)
        approving = lms.approving([each.sha256 for each in rules.files])  # one can be named like a solution
        if random.random() < 0.3:
            questions = [
                QuizQuestion(
                    text="Which?", points=1, choices=("a", "b"), right=(1,), hundredths=pick([0, 50])
                )
            ]
            adding = approving.add_quiz(*task, due, handed_in, questions, practice=pick([False, True]))
        else:
            on_paper = replace(
                rules,
                on_paper=True,
                rubric=(RubricLine(criterion="the proof", points=7), RubricLine(criterion="style", points=3)),
            )
            adding = approving.add_assignment(*task, 10, due, pick([rules, handed_in, on_paper]))
        ids.append((await adding).item.id)
        material = pick(TITLES), pick(["", *TITLES]), files[0], pick([False, True]), pick([False, True])
        new = dict(zip(("title", "topic", "file", "silent", "unquotable"), material, strict=True))
        if random.random() < 0.5:
            # Its title can be that of a solution.
            await lms.approving([files[0].sha256]).post(request_id(), NewMaterial(**new))
            await lms.post(request_id(), NewAnnouncement(text=pick(TEXTS[1:])))
        else:
            await lms.post(request_id(), NewScheduledMaterial(at=later, material=NewMaterial(**new)))
            await lms.post(
                request_id(),
                NewScheduledAnnouncement(at=later, announcement=NewAnnouncement(text=pick(TEXTS[1:]))),
            )
    thirds = [
        GradeGroup(
            name=f"Part {n}",
            weight=33,
            assignment_ids=tuple(ids[n::3]),
            drop_lowest=random.randrange(2),
            weight_hundredths=30,
        )
        for n in range(3)
    ]
    await lms.set_grade_weights(request_id(), weights_change(thirds))
    await lms.post(request_id(), NewAssignmentWithdrawal(assignment_id=pick(ids)))
    await check_export(grace)
