"""Reads the value of each column of table.py for each student, as staff and students would."""

import csv
import io
from collections import defaultdict
from datetime import UTC, datetime

from openpyxl import load_workbook

from bot.client import (
    Assignment,
    Lecture,
    MinimumState,
    PeerReview,
    Presence,
    Progress,
    Register,
    ReviewReport,
    Selection,
    StudentList,
    TeamRatings,
)
from lms_cluster.classroom.lti.scores import changed_scores
from protos import lms_pb2 as lms
from storage.state.models.log import Event
from tests.situations.room import Room

NOTHING = "-"
STATES = {MinimumState.MET: "met", MinimumState.OPEN: "not yet", MinimumState.UNMET: "not met"}
TEAMS = {"Olga": "Red", "Rita": "Blue", "Mia": "Green"}
LISTS_IN_WEEK_2 = {
    "missing": "state=missing",
    "late": "state=late",
    "extension": "assignment=Sheet extension=yes",
}
LISTS_AT_THE_END = {
    "class": "",
    "failed": "passed=no",
    "unmet": "minimums=unmet",
    "excused": "assignment=Exam state=excused",
    "absent": "absences=1",
    "no Essay": "assignment=Essay state=outstanding",
    "no Retake": "assignment=Retake state=missing",
    "Blue": "assignment=Project team=rita",
    "B": "section=B",
}


def number(hundredths: int | None) -> str:
    return NOTHING if hundredths is None else f"{hundredths / 100:g}"


class Results:
    def __init__(self, room: Room) -> None:
        self.failures = room.failures
        self._room = room
        self._values: defaultdict[tuple[str, str, str], list[str]] = defaultdict(list)

    def value(self, feature: str, column: str, student: str) -> str:
        return ", ".join(filter(None, self._values[feature, column, student])) or NOTHING

    def _add(self, feature: str, column: str, student: str, value: str | bool) -> None:
        self._values[feature, column, student].append({True: "yes", False: ""}.get(value, value))

    async def read_in_week_2(self) -> None:
        await self._selections(LISTS_IN_WEEK_2)
        await self._ratings()
        await self._reviews()

    async def read_before_the_resit(self) -> None:
        for row in (await self._room.client().get_only(StudentList, selection=Selection())).rows:
            self._add("minimums", "Exam before the resit", row.username, STATES[row.minimums[0].state])

    async def read_at_the_end(self) -> None:
        await self._totals_and_minimums()
        await self._selections(LISTS_AT_THE_END)
        await self._attendance()
        await self._gradebook()
        await self._reminders()
        await self._campus_lms()

    async def _totals_and_minimums(self) -> None:
        for row in (await self._room.client().get_only(StudentList, selection=Selection())).rows:
            (own,) = await self._room.client(row.username).get_all(Progress, student=row.username)
            self._add("totals", "for staff", row.username, f"{number(row.total)} {row.letter}")
            total = f"{number(own.total.percent_hundredths)} {own.total.letter}"
            self._add("totals", "for the student", row.username, total)
            for column, minimum, own_minimum in zip(
                ("Exam", "Homework"), row.minimums, own.minimums, strict=True
            ):
                self._add("minimums", column, row.username, STATES[minimum.state])
                self._add("minimums", f"own {column}", row.username, STATES[own_minimum.state])

    async def _selections(self, lists: dict[str, str]) -> None:
        for column, conditions in lists.items():
            reply = await self._room.ask(f"/exportstudents {conditions}")
            if reply.files:
                header, *rows = load_workbook(io.BytesIO(reply.files[0].content)).active.values
                for row in rows:
                    self._add("selections", column, row[header.index("User name")], "yes")
            elif not reply.text.plain.startswith("No student"):
                self.failures.append(f"{conditions}: {reply.text.plain}")
                await self._room.ask("/cancel")

    async def _attendance(self) -> None:
        staff = self._room.client()
        for register in await staff.get_all(Register):
            for row in (await staff.get_only(StudentList, selection=Selection(register_id=register.id))).rows:
                self._add(
                    "attendance", register.name, row.username, f"{row.present}/{row.present + row.absences}"
                )
        for student in self._room.students:
            for meeting in await staff.lectures(student):
                if any(each.presence is Presence.EXCUSED for each in meeting.attendees):
                    self._add("attendance", "excused on", student, _day(meeting.started_at))
        lab = next(each for each in await staff.lectures() if _day(each.started_at) == "Tue 10")
        for attendee in (await staff.get(Lecture, lab.id)).attendees:
            self._add("attendance", "listed on Tue 10", attendee.student, "yes")

    async def _ratings(self) -> None:
        ratings = await self._room.client().get_first(
            TeamRatings, assignment_id=await self._room.id_of("Project")
        )
        for member in (member for team in ratings.teams for member in team.members):
            self._add("ratings", "staff wait for them", member.username, not member.has_rated)
            self._add("ratings", "factor", member.username, number(member.factor_percent))

    async def _reviews(self) -> None:
        staff, essay = self._room.client(), await self._room.id_of("Essay")
        report = await staff.get(ReviewReport, essay)
        for reviewer in report.reviewers:
            self._add(
                "reviews", "staff wait for them", reviewer.student, reviewer.written < reviewer.expected
            )
        for work in report.works:
            self._add("reviews", "work is listed", work.author_names[0].lower(), "yes")
        for review in await staff.get_all(PeerReview, assignment_id=essay):
            author = review.author_names[0].lower()
            self._add("reviews", "work is dealt", author, "yes")
            received = {
                each.id for each in await self._room.client(author).get_all(PeerReview, assignment_id=essay)
            }
            self._add("reviews", "review arrives", review.reviewer_name.lower(), review.id in received)
        reviews = await staff.get_all(PeerReview, assignment_id=await self._room.id_of("Project"))
        for name, team in TEAMS.items():
            for review in (each for each in reviews if name in each.author_names):
                self._add("reviews", "gets in Project", review.reviewer_name.lower(), team)

    async def _gradebook(self) -> None:
        content = (await self._room.ask("/gradebook csv minimums=yes")).files[0].content
        for row in csv.DictReader(io.StringIO(content.decode("utf-8-sig"))):
            cells = {title.partition(" (")[0]: value for title, value in row.items()}
            student = cells["SIS Login ID"]
            cells["total"] = f"{cells['Current Score']} {cells['Current Grade']}"
            for column, value in cells.items():
                self._add("exports", column, student, value)
            self._add("ratings", "Teamwork", student, cells["Teamwork"])
            self._add("reviews", "Reviewing", student, cells["Reviewing"])
            for register in ("Lectures", "Labs"):
                self._add("attendance", f"{register} grade", student, cells[f"Attendance: {register}"])

    async def _campus_lms(self) -> None:
        titles = {each.id: each.title for each in await self._room.client().get_all(Assignment)}
        classroom = self._room.classroom
        for choice in lms.LTI_GRADES_ASSIGNMENTS, lms.LTI_GRADES_TOTAL:
            classroom.connect_campus_course(choice, "grace")
            with classroom.reading():
                scores = changed_scores(0, int(self._room.clock.time.timestamp() * 1000))
            for each in scores:
                value = "EX" if each.is_excused else number(each.score if each.maximum else None)
                self._add("campus LMS", titles.get(each.resource_id, each.resource_id), each.student, value)

    async def _reminders(self) -> None:
        """From the stored events, because a disabled student cannot read theirs."""
        titles = {each.id: each.title for each in await self._room.client().get_all(Assignment)}
        kinds = lms.EVENT_KIND_DUE_SOON, lms.EVENT_KIND_RATINGS_REQUESTED
        with self._room.classroom.reading():
            events = list(Event.select().where(Event.kind.in_(kinds)).order_by(Event.log_index))
        for event in events:
            day = _day(datetime.fromtimestamp(event.time_ms / 1000, UTC))
            if event.kind == lms.EVENT_KIND_DUE_SOON:
                self._add("reminders", titles[event.item_id], event.username, day)
            elif day != "Fri 6":  # the first request, before the situations have arisen
                self._add("reminders", "ratings", event.username, day)


def _day(time: datetime) -> str:
    return f"{time:%a} {time.day}"
