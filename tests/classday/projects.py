"""Assignments with rules of their own: a practice that is withdrawn, and a project for teams."""

import csv
import io
from collections.abc import Iterator, Sequence
from datetime import timedelta
from fractions import Fraction
from zipfile import ZipFile

from tests.classday.chat import Person
from tests.classday.checks import mark
from tests.classday.course import Course, Scene, id_in, scene
from tests.classday.model import DAY, Assignment, decimal
from tests.classday.plan import PERCENT_A_DAY


class Project:
    """Partners hand in one file and get one grade. Students without a team have an oral exam."""

    DUE = 3 * DAY + timedelta(hours=18)

    def __init__(self, course: Course) -> None:
        self._course = course
        self._model = course.model
        self._id = ""
        self._on_time = course.students[:2]
        self._late = course.students[2:4]

    def scenes(self) -> Iterator[Scene]:
        yield scene(1, "11:30", "publish project", self._publish)
        yield scene(1, "11:45", "form teams", self._form_teams)
        yield scene(2, "11:30", "hand in project", self._hand_in, self._on_time)
        yield scene(2, "19:10", "remind of project", self._remind)
        yield scene(3, "18:05", "remind of project", self._remind_extended)
        yield scene(3, "23:00", "hand in project", self._hand_in, self._late)
        yield scene(4, "11:30", "grade project", self._grade)
        yield scene(4, "13:00", "oral exams", self._examine)

    async def _publish(self) -> None:
        author, due = self._course.instructors[0], self._course.typed(self.DUE)
        options = f"group=none late={PERCENT_A_DAY}%/day"
        line = f'/newassignment project 30 "{due}" {options} Build a cluster together.'
        self._id = id_in(await author.do(line), "A")
        self._model.assignments[self._id] = Assignment(
            "project", Fraction(30), self._course.moment(self.DUE), PERCENT_A_DAY
        )
        self._model.notify(self._model.students, ("published", self._id))
        await author.do(f"/setteams {self._id} up to 2")
        self._model.notify(self._model.students, ("team size", self._id))

    async def _form_teams(self) -> None:
        """A student invites another one. An instructor sets the other team, and gives it more time."""
        first, partner = self._on_time
        await first.do(f"/team {self._id} {partner.name}")
        self._model.notify({partner.chat}, ("team", self._id))
        await partner.press(await partner.do("/teams"), "Join the team for project")
        self._model.notify({first.chat}, ("team", self._id))
        instructor, (first, partner) = self._course.instructors[1], self._late
        await instructor.do(f"/setteams {self._id} {first.username} {partner.username}")
        self._model.notify({first.chat, partner.chat}, ("team", self._id))
        due = self.DUE + DAY
        await instructor.do(f'/extend {self._id} {partner.username} "{self._course.typed(due)}"')
        self._model.extended(self._id, self._course.moment(due), [member.chat for member in self._late])

    async def _hand_in(self, team: Sequence[Person]) -> None:
        first, partner = team
        reply = await first.do(f"/submit {self._id}", ("project.txt", b"Three nodes and a log."))
        self._course.expect(reply, f"For: {first.name}", f" and {partner.name}")
        self._model.submitted(id_in(reply, "S"), self._id, self._course.now(), first.chat, partner.chat)
        self._model.notify({partner.chat}, ("submitted for team", self._id))

    async def _remind(self) -> None:
        extended = {member.chat for member in self._late}
        students = self._model.students - extended - set(self._model.newest_submissions(self._id))
        self._model.notify(students, ("due soon", self._id))
        await self._course.wait_notified("due soon")

    async def _remind_extended(self) -> None:
        self._model.notify({member.chat for member in self._late}, ("due soon", self._id))
        await self._course.wait_notified("due soon")

    async def _grade(self) -> None:
        """One grade for each team, and then another one for a member."""
        grader, points = self._course.instructors[2], Fraction(51, 2)
        for submission_id in self._model.ungraded(self._id):
            await grader.do(f"/grade {submission_id} {decimal(points)}")
            self._model.graded(submission_id, points)
        partner = self._on_time[1]
        reply = await grader.say(f"/grade {self._id} {partner.username} 28")
        await grader.press(reply, f"Overwrite {decimal(points)} / 30 by {grader.name}")
        submission_id = self._model.newest_submissions(self._id)[partner.chat]
        self._model.graded(submission_id, Fraction(28), partner.chat)

    async def _examine(self) -> None:
        """The points of the oral exam are imported from a spreadsheet."""
        grader, rows = self._course.instructors[2], ["username,assignment,points"]
        for student in self._course.students:
            if (self._id, student.chat) not in self._model.grades:
                rows.append(f"{student.username},{self._id},22.75")
                self._model.graded_without_submission(self._id, student.chat, Fraction(91, 4))
        await grader.do("/importgrades", ("exams.csv", "\n".join(rows).encode()))
        await grader.do(f"/release {self._id}")
        self._model.released(self._id)


class Practice:
    """With a single attempt; graded in a downloaded archive, and withdrawn before it is due."""

    DAYS = 4

    def __init__(self, course: Course) -> None:
        self._course = course
        self._model = course.model
        self._id = ""

    def scenes(self) -> Iterator[Scene]:
        yield scene(1, "13:00", "publish practice", self._publish)
        yield scene(1, "14:00", "hand in practice", self._hand_in)
        yield scene(2, "13:00", "grade practice", self._grade)
        yield scene(2, "14:00", "withdraw practice", self._withdraw)

    async def _publish(self) -> None:
        due = self.DAYS * DAY + timedelta(hours=18)
        line = f'/newassignment practice 10 "{self._course.typed(due)}" group=none attempts=1 Try to hand in.'
        self._id = id_in(await self._course.instructors[1].do(line), "A")
        self._model.assignments[self._id] = Assignment("practice", Fraction(10), self._course.moment(due))
        self._model.notify(self._model.students, ("published", self._id))

    async def _hand_in(self) -> None:
        """The first student sends a wrong file, and gets another attempt."""
        first, *_ = students = self._course.students[:3]
        await self._submit(first, "The wrong file.")
        refusal = await first.say(f"/submit {self._id} {mark('work', first.chat)}")
        self._course.expect(refusal, "An instructor can allow another one")
        await self._course.instructors[2].do(f"/allowattempt {self._id} {first.username}")
        self._model.notify({first.chat}, ("another attempt", self._id))
        for student in students:
            await self._submit(student, mark("work", student.chat))

    async def _submit(self, student: Person, work: str) -> None:
        reply = await student.do(f"/submit {self._id} {work}")
        self._model.submitted(id_in(reply, "S"), self._id, self._course.now(), student.chat)

    async def _grade(self) -> None:
        """Enters the points in the CSV file of the archive, and adds a file for each student."""
        grader = self._course.instructors[0]
        archive = (await grader.do(f"/download {self._id}")).files[0]
        graded = io.BytesIO()
        with ZipFile(io.BytesIO(archive.content)) as downloaded, ZipFile(graded, "w") as returned:
            (sheet,) = (name for name in downloaded.namelist() if name.endswith(".csv"))
            rows = list(csv.DictReader(io.StringIO(downloaded.read(sheet).decode("utf-8-sig"))))
            ungraded = self._model.ungraded(self._id)
            for row in rows:
                if row["submission"] not in ungraded:
                    continue
                (student,) = self._model.submissions[row["submission"]].students
                work = downloaded.read(f"{row['folder']}/text.txt").decode()
                if work != mark("work", student):
                    self._course.wrong.append(f"the folder of {student} contains {work!r}")
                returned.writestr(f"{row['folder']}/remarks.txt", mark("feedback", student))
                row["points"] = "9"
                self._model.graded(row["submission"], Fraction(9))
            returned.writestr(sheet, _as_csv(rows))
        await grader.do("/importfeedback", ("graded.zip", graded.getvalue()))
        await grader.do(f"/release {self._id}")
        self._model.released(self._id)
        for person in self._course.students[:3]:
            self._course.expect(await person.do(f"/grades {self._id}"), mark("feedback", person.chat))

    async def _withdraw(self) -> None:
        await self._course.instructors[1].do(f"/withdrawassignment {self._id}")
        self._model.withdrawn(self._id)
        reply = await self._course.students[0].say(f"/submit {self._id} Too late.")
        self._course.expect(reply, "” was withdrawn")


def _as_csv(rows: Sequence[dict[str, str]]) -> str:
    table = io.StringIO()
    writer = csv.DictWriter(table, list(rows[0]))
    writer.writeheader()
    writer.writerows(rows)
    return table.getvalue()
