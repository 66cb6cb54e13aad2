"""Records a random course about grades with the code of a release. See README.md beside this file.

It runs inside that release, so it imports only what every release has.
"""

import sqlite3
import sys
import tempfile
from contextlib import closing, suppress
from pathlib import Path
from random import Random

from google.protobuf import text_format

from protos import lms_pb2 as lms
from protos.command_pb2 import Command
from tests.lms_cluster.course import START_MS, Course, at, token

STEPS = 260
STUDENTS = ("ann", "bob", "cy", "dee", "eve")
AUTHORS = {b"": "-"} | {token(name): name for name in ("root", "grace", "alan", *STUDENTS)}
HOUR_MS = 3_600_000
_GRADES = """
    SELECT s.student, s.assignment, s.attempt, g.* FROM submission s
    JOIN grade_version g ON g.submission = s.number ORDER BY 1, 2, 3, g.version"""


def grade_lines(database: Path) -> list[str]:
    """Every stored version of every grade."""
    with closing(sqlite3.connect(database)) as connection:
        connection.row_factory = sqlite3.Row
        rows = [dict(row) for row in connection.execute(_GRADES)]
    return [
        f"{row['student']} A{row['assignment']} attempt {row['attempt']} version {row['version']}: "
        + ("excused" if row.get("excused") else f"{100 * row['points'] + row.get('hundredths', 0)}")
        + f" - {row['deducted_hundredths']}, {row.get('late_days', 0)} late days"
        + (", draft" if row["released_ms"] is None else "")
        for row in rows
    ]


def history_hash(connection: sqlite3.Connection) -> str:
    """The start of the hash over all entries and their responses."""
    return connection.execute("SELECT chain FROM applied").fetchall()[0][0].hex()[:8]


class RecordedCourse(Course):
    def __init__(self, path):
        self.lines = []
        super().__init__(path)

    def apply(self, command):
        (outcome,) = super().apply(command)
        rest = Command.FromString(command.SerializeToString())
        for name in ("request_id", "token_sha256", "time_ms", "version"):
            rest.ClearField(name)
        with closing(sqlite3.connect(self.path)) as connection:
            start = f"{history_hash(connection)} {command.time_ms - START_MS} {AUTHORS[command.token_sha256]}"
        text = text_format.MessageToString(rest, as_one_line=True)
        self.lines.append(f"{start} {outcome.refused.reason or 'ok'} {text}")
        return [outcome]


class Steps:
    """Each step raises ValueError if the release does not know its command or one of its fields."""

    def __init__(self, course):
        self.course, self.random = course, Random(1)
        self.tasks, self.versions = {}, {}

    def play(self):
        for student in STUDENTS[2:]:
            self.course.add(student, lms.ROLE_STUDENT)
        self.publish()
        steps = [self.publish, self.late_days, self.extra_days, self.team, self.section, self.section_date]
        steps += [self.change, self.change, self.zeros, self.excuse, self.grade_team, self.accept_time]
        steps += 2 * [self.extend, self.release, self.answer] + 4 * [self.wait, self.hand_in, self.grade]
        while len(self.course.log) < STEPS:
            with suppress(ValueError, IndexError):
                self.random.choice(steps)()

    def post(self, author="grace", **data):
        return self.course.outcome(author, **data)

    def student(self):
        return self.random.choice(STUDENTS)

    def task(self, *, quiz=False):
        """One of the newest, so that steps meet."""
        return self.random.choice([k for k, v in self.tasks.items() if ("quiz" in v) == quiz][-3:])

    def later(self, task):
        return at(self.tasks[task]["due"].ToMilliseconds() + self.random.choice((0, 12, 24, 72)) * HOUR_MS)

    def rows(self, query, *values):
        with closing(sqlite3.connect(self.course.path)) as connection:
            return connection.execute(query, values).fetchall()

    def some_work(self):
        """The id of a student's newest attempt, and the version of its grade."""
        newest = "SELECT max(number) FROM submission WHERE attempt > 0 GROUP BY assignment, student"
        (number,) = self.random.choice(sorted(self.rows(newest))[-8:])
        ((version,),) = self.rows("SELECT max(version) FROM grade_version WHERE submission = ?", number)
        return {"submission_id": f"S{number}", "version": version or 0}

    def points(self):
        return {"points": self.random.choice((0, 9, 14, 20)), "release": self.random.random() < 0.7}

    def wait(self):
        """Dates are at full half days, so half of the work arrives in a minute in which some is due."""
        half_day = 12 * HOUR_MS
        self.course.now_ms += half_day - (self.course.now_ms - START_MS) % half_day
        self.course.now_ms += self.random.choice((0, 1, 30_000, 59_999, 60_000, HOUR_MS))

    def publish(self):
        choice = self.random.choice
        due_ms = self.course.now_ms + 12 * HOUR_MS - (self.course.now_ms - START_MS) % (12 * HOUR_MS)
        late = {"percent": choice((10, 25)), "interval_seconds": choice((43_200, 86_400, 86_400))}
        new = {"title": f"Task {len(self.tasks) + 1}", "points": 20, "due": at(due_ms), "late": late}
        quiz = {"questions": [{"text": "So?", "points": 10, "choices": ["Yes", "No"], "right": [0]}] * 2}
        kinds = {}, {"best_attempt": True}, {"quiz": quiz, "cutoff": at(due_ms + 48 * HOUR_MS)}
        new |= self.own_limit()
        kinds += {"late": {**late, "minimum_percent": 60}}, {"cutoff": at(due_ms + 24 * HOUR_MS)}
        for kind in (kinds[len(self.tasks) % len(kinds)], {}):
            with suppress(ValueError):
                self.tasks[self.post(create_assignment=new | kind).accepted.item.id] = new | kind
                return

    def own_limit(self):
        return {}

    def change(self):
        task = self.task()
        new = self.tasks[task] | self.random.choice(({"due": self.later(task)}, {"points": 30}))
        change = {"assignment_id": task, "version": self.versions.get(task, 0), "assignment": new}
        if new != self.tasks[task] and self.post(change_assignment=change).HasField("accepted"):
            self.tasks[task], self.versions[task] = new, change["version"] + 1

    def hand_in(self):
        self.post(self.student(), submit={"assignment_id": self.task(), "text": "Work"})

    def accept_time(self):
        new = {"assignment_id": self.task(), "text": "Work", "sent_at": at(self.course.now_ms - 13 * HOUR_MS)}
        if work := self.post(self.student(), submit=new).accepted.item.id:
            self.post(grade={"submission_id": work, **self.points()})
            self.post(accept_sent_time={"submission_id": work})

    def answer(self):
        task, student = self.task(quiz=True), self.student()
        attempt = self.course.one(student, lms.KIND_QUIZ, task).quiz.attempt
        for question in range(self.random.choice((1, 2, 2))):
            new = {"assignment_id": task, "attempt": attempt, "question": question}
            if self.post(student, answer_quiz={**new, "choices": [self.random.randint(0, 1)]}).refused.reason:
                self.post("", close_quiz={"assignment_id": task})
                return

    def grade(self):
        self.post(grade=self.some_work() | self.points())

    def excuse(self):
        self.post(grade=self.some_work() | {"excused": True, "release": True})

    def grade_team(self):
        self.post(grade_team={"grade": self.some_work() | self.points() | {"version": 0}})

    def zeros(self):
        task = self.task()
        known = self.rows("SELECT student FROM submission WHERE assignment = ? AND attempt >= 0", task[1:])
        missing = [each for each in STUDENTS if (each,) not in known][:2]
        rows = [{"assignment_id": task, "student": each, "recorded": True} for each in missing]
        if rows and self.course.now_ms > self.tasks[task]["due"].ToMilliseconds():
            self.post(import_grades={"grades": rows})
            self.post(release={"assignment_id": task})

    def release(self):
        self.post(release={"assignment_id": self.task()})

    def extend(self):
        task = self.task()
        self.post(grant_extension={"assignment_id": task, "student": self.student(), "due": self.later(task)})

    def late_days(self):
        self.post(set_course_rules={"late_days": {"days": self.random.choice((0, 1, 1, 2))}})

    def extra_days(self):
        self.post(grant_late_days={"student": self.student(), "days": self.random.randint(0, 1)})

    def team(self):
        teams = [{"members": self.random.sample(STUDENTS, 2)}]
        self.post(set_teams={"assignment_id": self.task(), "teams": teams})

    def section(self):
        self.post(set_sections={"usernames": [self.student()], "sections": [self.random.choice("XY")]})

    def section_date(self):
        task = self.task()
        self.post(set_section_due={"assignment_id": task, "sections": ["X"], "due": self.later(task)})


class StepsWithLimits(Steps):
    """The course always has late days, but not all of them can be spent on one assignment."""

    def play(self):
        self.late_days()
        super().play()

    def own_limit(self):
        return self.random.choice(({}, {}, {"late_days_max": 0}, {"late_days_max": 2}))

    def late_days(self):
        budget = {"days": self.random.choice((3, 5)), "per_assignment": self.random.choice((1, 1, 2))}
        self.post(set_course_rules={"late_days": budget})


class QuizSteps(Steps):
    """Drafts, changed answers and delayed ones, from 0.6.0 on."""

    def play(self):
        steps = [self.change, self.extend, self.accept_time, self.hand_in, self.close] + 7 * [self.answer]
        for _ in range(4):
            self.publish()
            for _ in range(STEPS // 4):
                self.course.now_ms += 120_000
                with suppress(IndexError):
                    self.random.choice(steps)()

    def student(self):
        return self.random.choice(STUDENTS[:2])

    def task(self):
        return f"A{len(self.tasks)}"

    def later(self, task):
        return at(self.course.now_ms + HOUR_MS // 4)

    def publish(self):
        questions = [
            {"text": "Why is that?", "points": 1, "essay": True},
            {"text": "Who leads?", "points": 1, "short_text": True, "texts": ["1"]},
            {"text": "How many?", "points": 1, "number": "1"},
        ]
        dates = {"due": at(self.course.now_ms + HOUR_MS // 2), "cutoff": at(self.course.now_ms + HOUR_MS)}
        new = {"title": "Quiz", "points": 3, "attempts_max": 2, "quiz": {"questions": questions}, **dates}
        id_ = self.post(create_assignment=new).accepted.item.id
        self.tasks[id_], self.versions[id_] = new, 0

    def change(self):
        id_ = self.task()
        self.random.choice(self.tasks[id_]["quiz"]["questions"])["text"] += "?"
        change = {"assignment_id": id_, "version": self.versions[id_], "assignment": self.tasks[id_]}
        self.versions[id_] += self.post(change_assignment=change).HasField("accepted")

    def shown(self, student):
        own = self.course.one(student, lms.KIND_QUIZ, self.task()).quiz
        revisions = {each.question: each.revision for each in (*own.answers, *own.drafts)}
        attempt = max(1, own.attempt - (self.random.random() < 0.3))
        return {"assignment_id": self.task(), "attempt": attempt}, [
            revisions.get(each, 0) for each in range(3)
        ]

    def answer(self):
        student, place = self.student(), self.random.randrange(3)
        request, revisions = self.shown(student)
        request |= {"question": place, "number" if place == 2 else "text": str(self.random.randrange(1, 5))}
        request["version"] = max(0, self.versions[self.task()] - (self.random.random() < 0.3))
        made_ms = self.course.now_ms - self.random.choice((0, HOUR_MS // 2, HOUR_MS))
        typed = {"replaces": revisions[place], "typed_at": at(made_ms), "was_offline": True}
        self.post(
            student,
            answer_quiz=request | self.random.choice((typed, typed, {"draft": place < 2})),
            made_ms=made_ms,
        )

    def hand_in(self):
        request, revisions = self.shown(student := self.student())
        self.post(student, hand_in_quiz={**request, "revisions": revisions})

    def close(self):
        self.post("", close_quiz={"assignment_id": self.task()})

    def accept_time(self):
        waiting = self.course.ids("grace", lms.KIND_SUBMISSION, filter={"sent_earlier": True})
        self.post(accept_sent_time={"submission_id": waiting[-1], "decline": self.random.random() < 0.3})


def record(steps) -> None:
    with tempfile.TemporaryDirectory() as folder:
        course = RecordedCourse(Path(folder) / "classroom.db")
        steps(course).play()
        head = f"rules {course.command('').version}, state {course.classroom.state_hash()}"
        parts = [head], course.lines, grade_lines(course.path)
        course.classroom.close()
    sys.stdout.write("\n\n".join("\n".join(part) for part in parts) + "\n")


if __name__ == "__main__":
    record({"": Steps, "limits": StepsWithLimits, "quizzes": QuizSteps}["".join(sys.argv[1:])])
