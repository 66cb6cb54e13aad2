"""Assignments from their publication to the course total: moved dates, late work and regrades."""

import re
from collections.abc import Iterator, Sequence

from tests.classday.chat import Person, Unexpected
from tests.classday.checks import mark
from tests.classday.course import Course, Scene, concurrently, id_in, scene
from tests.classday.model import DAY, Assignment, Group, decimal
from tests.classday.plan import MINIMUM_PERCENT, PERCENT_A_DAY, POINTS, Habit, Task

CUTOFF = 2 * DAY
"""After the due date."""
_NO_LONGER_LATE = re.compile(r"(\d+) submissions? (?:is|are) no longer late")


class Tasks:
    """Assignments that everybody has to hand in."""

    def __init__(self, course: Course, tasks: Sequence[Task]) -> None:
        self._course = course
        self._model = course.model
        self._tasks = tasks
        self._ids: dict[int, str] = {}
        """By the number of the task."""

    def scenes(self) -> Iterator[Scene]:
        for task in self._tasks:
            day = task.day
            yield scene(day, "10:00", "publish task", self._publish, task)
            if task.opens_later:
                yield scene(day, "16:30", "open", self._open, task)
            yield scene(day + 1, "11:00", "extend", self._extend, task)
            yield scene(day + 1, "12:00", "hand in", self._hand_in, task, Habit.EARLY, Habit.TWICE)
            if not task.moved_when_graded:
                yield scene(day + 1, "17:00", "move due date", self._move_due_date, task)
            yield scene(day + 1, "23:35", "remind", self._remind, task)
            yield scene(day + 2, "12:00", "hand in", self._hand_in, task, Habit.LAST_DAY, Habit.TWICE)
            yield scene(day + 2, "19:05", "remind", self._remind_extended, task)
            yield scene(day + 2, "23:00", "hand in", self._hand_in, task, Habit.LATE)
            yield scene(day + 3, "12:00", "hand in", self._hand_in, task, Habit.EXTENDED)
            yield scene(day + 3, "17:45", "hand in", self._hand_in, task, Habit.DAY_LATE)
            yield scene(day + 4, "0:00", "hand in", self._hand_in, task, Habit.VERY_LATE)
            yield scene(day + 4, "23:45", "hand in too late", self._hand_in_too_late, task)
            yield scene(day + 5, "10:00", "grade", self._grade, task)
            yield scene(day + 5, "10:30", "grade missing work", self._grade_missing, task)
            yield scene(day + 5, "11:00", "release", self._release, task)
            yield scene(day + 5, "15:00", "regrade", self._regrade, task)
            if task.moved_when_graded:
                yield scene(day + 5, "16:30", "move due date", self._move_due_date, task)

    # --- dates ---

    async def _publish(self, task: Task) -> None:
        """The first two with all their rules. The others are copies of the one that opens as they do."""
        author = self._course.instructors[0]
        due, cutoff = self._course.typed(task.due), self._course.typed(task.due + CUTOFF)
        opens = f'opens="{self._course.typed(task.opens)}"' if task.opens_later else ""
        if original := self._ids.get(1 if task.opens_later else 2):
            line = f'/copyassignment {original} "{task.title}" "{due}" group=none {opens}'
        else:
            line = (
                f'/newassignment "{task.title}" {POINTS} "{due}" group=none cutoff="{cutoff}" '
                f"attempts=2 {opens} late={PERCENT_A_DAY}%/day min={MINIMUM_PERCENT}% Say what a quorum is."
            )
        id_ = self._ids[task.number] = id_in(await author.do(line), "A")
        self._model.assignments[id_] = Assignment(
            task.title, POINTS, self._course.moment(task.due), PERCENT_A_DAY, MINIMUM_PERCENT
        )
        if not task.opens_later:
            self._model.notify(self._model.students, ("published", id_))

    async def _open(self, task: Task) -> None:
        """A node notifies the students."""
        self._model.notify(self._model.students, ("opened", self._ids[task.number]))
        await self._course.wait_notified("opened")

    async def _extend(self, task: Task) -> None:
        id_, due = self._ids[task.number], task.due + DAY
        for student in task.with_habit(Habit.EXTENDED):
            username = self._course.people[student].username
            await self._course.instructors[1].do(f'/extend {id_} {username} "{self._course.typed(due)}"')
            self._model.extended(id_, self._course.moment(due), [student])

    async def _move_due_date(self, task: Task) -> None:
        """For everybody. The card shows the new date and what happens to late work."""
        author, id_ = self._course.instructors[2], self._ids[task.number]
        line = f"/changeassignment {id_} due {self._course.typed(task.moved_due)}"
        card = await author.say(line)
        late = self._model.late(id_)
        self._model.due_moved(id_, self._course.moment(task.moved_due))
        self._course.expect(card, f"→ {self._course.shown(task.moved_due)}")
        no_longer_late = len(late - self._model.late(id_))
        found = _NO_LONGER_LATE.search(card.text.plain)
        if no_longer_late != (int(found[1]) if found else 0):
            self._course.wrong.append(f"{no_longer_late} are no longer late, not as in: {card.text.plain}")
        await author.confirm(card, line)

    async def _remind(self, task: Task) -> None:
        await self._reminded(task, self._model.students - set(task.with_habit(Habit.EXTENDED)))

    async def _remind_extended(self, task: Task) -> None:
        await self._reminded(task, set(task.with_habit(Habit.EXTENDED)))

    async def _reminded(self, task: Task, students: set[str]) -> None:
        """A node reminds them 24 hours before their due date, if they have not handed in."""
        id_ = self._ids[task.number]
        self._model.notify(students - set(self._model.newest_submissions(id_)), ("due soon", id_))
        await self._course.wait_notified("due soon")

    # --- submissions ---

    async def _hand_in(self, task: Task, *habits: Habit) -> None:
        await concurrently(
            self._submit(self._course.people[student], task) for student in task.with_habit(*habits)
        )

    async def _submit(self, student: Person, task: Task) -> None:
        id_ = self._ids[task.number]
        work = f"{mark('work', student.chat)} {task.title} {self._course.now():%d %H:%M}"
        reply = await student.do(f"/submit {id_} Mine:", ("work.txt", work.encode()))
        self._model.submitted(id_in(reply, "S"), id_, self._course.now(), student.chat)

    async def _hand_in_too_late(self, task: Task) -> None:
        for student in task.with_habit(Habit.TOO_LATE):
            try:
                await self._submit(self._course.people[student], task)
            except Unexpected as error:
                if "closed" not in str(error):
                    raise
            else:
                raise Unexpected(f"{student} could hand in {task.title} after its cut-off")

    # --- grades ---

    async def _grade(self, task: Task) -> None:
        """Three instructors at once, each in an order of their own, until everything is graded."""
        ungraded = self._model.ungraded(self._ids[task.number])
        middle = len(ungraded) // 2
        orders = (ungraded, ungraded[::-1], ungraded[middle:] + ungraded[:middle])
        await concurrently(
            self._grade_all(grader, task, order)
            for grader, order in zip(self._course.instructors, orders, strict=True)
        )

    async def _grade_all(self, grader: Person, task: Task, submission_ids: Sequence[str]) -> None:
        for submission_id in submission_ids:
            if submission_id not in self._model.ungraded(self._ids[task.number]):
                continue
            (student,) = self._model.submissions[submission_id].students
            points = task.points[student]
            typed = decimal(points) if points <= POINTS else f"{POINTS}+{decimal(points - POINTS)}"
            feedback = f"{mark('feedback', student)} by {grader.name}"
            reply = await grader.say(f"/grade {submission_id} {typed} {feedback}")
            if reply.refused:  # another instructor was faster, and their grade stays
                self._course.expect(reply, "This grade is now")
                await grader.say("/cancel")
            else:
                self._model.graded(submission_id, points)

    async def _grade_missing(self, task: Task) -> None:
        """Some are excused or had an oral exam. The others get a zero."""
        id_, grader = self._ids[task.number], self._course.instructors[0]
        for student, points in task.missing.items():
            self._model.graded_without_submission(id_, student, points)
            if points != 0:
                given = "excused" if points is None else decimal(points)
                await grader.do(f"/grade {id_} {self._course.people[student].username} {given}")
        card = await grader.say(f"/missing {id_}")
        zeros = [student for student, points in task.missing.items() if points == 0]
        self._course.expect(card, *(self._course.people[student].name for student in zeros))
        reply = await grader.confirm(card, "/missing")
        self._course.expect(reply, f"Gave {len(zeros)} student")

    async def _release(self, task: Task) -> None:
        id_ = self._ids[task.number]
        await self._course.instructors[2].do(f"/release {id_}")
        self._model.released(id_)

    async def _regrade(self, task: Task) -> None:
        id_, grader = self._ids[task.number], self._course.instructors[1]
        for student in task.regrades:
            request = f"/regrade {id_} {mark('regrade', student)} Please look again."
            regrade_id = id_in(await self._course.people[student].do(request), "R")
            self._model.notify(self._model.staff_of(student), ("regrade requested", id_))
            submission_id = self._model.newest_submissions(id_)[student]
            points = POINTS - min(POINTS, task.points[student])
            feedback = f"{mark('feedback', student)} looked at again"
            await grader.do(f"/grade {submission_id} {decimal(points)} replaces=v1 {feedback}")
            self._model.graded(submission_id, points)
            await grader.do(f"/release {id_}")
            self._model.released(id_)
            await grader.do(f"/resolve {regrade_id} Done.")
            self._model.notify({student}, ("regrade closed", id_))


class CourseTotal:
    """Defined by an instructor, and again when there are more assignments."""

    def __init__(self, course: Course, days: int) -> None:
        self._course = course
        self._days = days

    def scenes(self) -> Iterator[Scene]:
        yield scene(3, "13:30", "define course total", self._define)
        yield scene(self._days - 1, "18:00", "define course total", self._define)

    async def _define(self) -> None:
        model = self._course.model
        ids = {each.title: id_ for id_, each in model.assignments.items() if not each.withdrawn}
        project = ids.pop("project")
        share = 30 if model.groups else 40  # the same weights again would notify nobody
        model.groups = (
            Group("Homework", 100 - share, 1, list(ids.values())),
            Group("Project", share, 0, [project]),
        )
        homework = ", ".join(ids.values())
        line = f"/weights Homework {100 - share} drop 1: {homework}; Project {share}: {project}"
        await self._course.instructors[1].do(line)
        model.notify(model.students, ("weights", "course total"))
