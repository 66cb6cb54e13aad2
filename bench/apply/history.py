"""The first days of a course of any size, with late days, sections, grades, a quiz and questions."""

import random
from collections.abc import Sequence
from dataclasses import dataclass
from functools import cached_property
from itertools import accumulate, product
from typing import Any

from bench.apply.course import CLUSTER, LocalCourse, day_ms, on_day
from lms_cluster.api.auth import digest
from lms_cluster.classroom.materials.materials import TEXT_BYTES_MAX
from protos import lms_pb2 as lms
from protos.command_pb2 import (
    AddFirstAdministrator,
    AddUser,
    CreateSession,
    Outcome,
    PublishMaterial,
    Section,
)
from protos.limits import JOIN_REQUESTS_MAX, QUIZ_QUESTIONS_MAX, RENAMES_MAX, ROSTER_ROWS_MAX, TEAM_SIZE_MAX
from storage.state.connection import BaseModel
from storage.state.models.course import Announcement
from storage.state.models.grade_marks import GradeMark
from storage.state.models.grading import GradeVersion, RubricScore
from storage.state.models.grading_queue import Comment, Deduction
from storage.state.models.invitations import Invitation, JoinRequest
from storage.state.models.log import Event, StoredOutcome
from storage.state.models.people import Session
from storage.state.models.quizzes import QuizAnswer
from storage.state.models.submissions import Submission, SubmissionReceipt
from storage.state.models.threads import Post, PostKind, ShownAs, Thread
from storage.state.models.tutor import AnswerCitation, TutorAnswer, TutorTurn
from storage.state.sets import insert_rows

ADMINISTRATOR, INSTRUCTOR, ASSISTANT = "root", "grace", "linus"
PASSWORD_HASH = "$argon2id$nobody signs in with a password"
ESSAYS, EXAMS = range(1, 11), range(11, 21)
"""Everybody has handed in the essays, one in ten late. The exams are on paper, and have no grades."""
RELEASED, DRAFTED, UNGRADED = "A1", "A9", "A10"
QUIZ, TEAMWORK, PROJECT = "A21", "A22", "A23"
RUBRIC = [lms.RubricLine(criterion="proof", points=6), lms.RubricLine(criterion="clarity", points=4)]
SECTION_SIZE = 25

_SYLLABLES = [first + second for first in "bdfghklmnprstvw" for second in "aeiou"]
_WORDS = ["".join(each) for each in product(_SYLLABLES, _SYLLABLES, ("", "ng", "tion"))]
_FREQUENCIES = list(accumulate(1 / rank for rank in range(1, len(_WORDS) + 1)))
"""By Zipf's law."""


def prose(characters: int, seed: int) -> str:
    """Made-up words in sentences and paragraphs."""
    words = random.Random(seed).choices(_WORDS, cum_weights=_FREQUENCIES, k=characters // 4)
    sentences = [" ".join(words[at : at + 12]).capitalize() + "." for at in range(0, len(words), 12)]
    return "\n\n".join(" ".join(sentences[at : at + 5]) for at in range(0, len(sentences), 5))[:characters]


@dataclass(frozen=True)
class Size:
    """Everything grows with the students, up to its limit."""

    students: int

    @cached_property
    def names(self) -> list[str]:
        """Many share a first name, as in a real class."""
        return [
            f"{_SYLLABLES[place % 70]}{_SYLLABLES[place % 7]}x {_WORDS[3 * place]}son".title()
            for place in range(self.students)
        ]

    @cached_property
    def usernames(self) -> list[str]:
        return [name.lower().replace(" ", ".") for name in self.names]

    @cached_property
    def lecture(self) -> str:
        """The text of M1."""
        return prose(min(TEXT_BYTES_MAX, TEXT_BYTES_MAX * self.students // ROSTER_ROWS_MAX), seed=1)

    @property
    def quiz_questions(self) -> int:
        return min(QUIZ_QUESTIONS_MAX, self.students // 5)

    @property
    def team(self) -> int:
        """The size of the largest team."""
        return min(TEAM_SIZE_MAX, self.students // 5)

    @property
    def renames(self) -> int:
        return min(RENAMES_MAX, self.students // 5)

    @property
    def join_requests(self) -> int:
        """The number of waiting requests, which leaves room for one more."""
        return min(JOIN_REQUESTS_MAX - 1, self.students)

    def roster(self, shift: int = 0) -> lms.NewRoster:
        """With `shift`, everybody is in the section of a later student."""
        return lms.NewRoster(
            rows=[
                lms.RosterRow(
                    username=username,
                    display_name=name,
                    role=lms.ROLE_STUDENT,
                    sourced_id=f"{4_100_000 + place}",
                    email=f"{username}@school.example",
                    sections=[f"Lab {(place + shift) // SECTION_SIZE + 1}"],
                )
                for place, (username, name) in enumerate(zip(self.usernames, self.names, strict=True))
            ]
        )

    def quiz(self, right: int = 0, *, reverse: bool = False) -> lms.NewAssignment:
        questions = [
            lms.QuizQuestion(text=f"Question {place}?", points=1, choices=["a", "b", "c"], right=[right])
            for place in range(self.quiz_questions)
        ]
        quiz = lms.NewQuiz(questions=questions[::-1] if reverse else questions)
        return lms.NewAssignment(
            title="Quiz", points=len(questions), due=on_day(4), cutoff=on_day(4), quiz=quiz
        )


def essay(number: int, due_day: float) -> lms.NewAssignment:
    late = lms.LatePolicy(percent=10, interval_seconds=86_400)
    return lms.NewAssignment(
        title=f"Essay {number}", points=10, due=on_day(due_day), late=late, rubric=RUBRIC
    )


def material(file: lms.File, text: str) -> PublishMaterial:
    new = lms.NewMaterial(title="Lecture notes", file=file)
    return PublishMaterial(material=new, sections=[Section(place="section 1", text=text)])


def begin(course: LocalCourse, size: Size) -> None:
    """Fills the course with its first five days."""
    _add_people(course, size)
    for number in ESSAYS:
        course.send(INSTRUCTOR, None, create_assignment=essay(number, due_day=2))
    for number in EXAMS:
        exam = lms.NewAssignment(title=f"Exam {number}", points=10, due=on_day(3), on_paper=True)
        course.send(INSTRUCTOR, None, create_assignment=exam)
    course.send(INSTRUCTOR, "a quiz", create_assignment=size.quiz())
    for number in (22, 23):
        course.send(INSTRUCTOR, create_assignment=essay(number, due_day=30))
    rules = lms.NewCourseRules(late_days=lms.LateDayBudget(days=3))
    course.send(INSTRUCTOR, None, set_course_rules=rules)
    file = course.upload(INSTRUCTOR, "lecture.txt", size.lecture.encode())
    course.send(INSTRUCTOR, None, publish_material=material(file, size.lecture))
    with course.writing():
        _add_essays(size)
        _add_quiz_answers(size)
        _add_questions(size)
        _insert(Session, [{"token_sha256": digest(name), "user": name} for name in size.usernames])
        _insert(Announcement, [{"text": prose(200, 2), "author": INSTRUCTOR}] * size.students)
    course.now_ms = day_ms(5)


def add_join_requests(course: LocalCourse, size: Size) -> None:
    """Stores waiting requests to join. The course must have an invitation."""
    guests = [f"Guest {_WORDS[number].title()}" for number in range(size.join_requests)]
    rows = [
        {"token_sha256": digest(name), "introduction": name, "display_name": name, "username": "guest"}
        for name in guests
    ]
    with course.writing():
        _insert(JoinRequest, rows)
        Invitation.update(requests=len(rows)).execute()


def _add_people(course: LocalCourse, size: Size) -> None:
    first = AddFirstAdministrator(username=ADMINISTRATOR, display_name="Root", password_hash=PASSWORD_HASH)
    course.send(CLUSTER, add_first_administrator=first)
    sign_in(course, ADMINISTRATOR)
    for name, role in ((INSTRUCTOR, lms.ROLE_INSTRUCTOR), (ASSISTANT, lms.ROLE_ASSISTANT)):
        course.send(ADMINISTRATOR, add_user=AddUser(username=name, display_name=name.title(), role=role))
        sign_in(course, name)
    course.send(ADMINISTRATOR, None, import_roster=size.roster())


def sign_in(course: LocalCourse, username: str) -> None:
    course.send(CLUSTER, create_session=CreateSession(username=username, token_sha256=digest(username)))


def _add_essays(size: Size) -> None:
    """Stores essays with the receipts, events and outcomes that an erasure has to read."""
    texts = [prose(400, seed) for seed in range(10)]
    work, outcomes, grades, scores = [], [], [], []
    for number, (assignment, place) in enumerate(product(ESSAYS, range(size.students)), start=1):
        student, text, late = size.usernames[place], texts[place % 10], (place + assignment) % 10 == 0
        time_ms = day_ms(3.5 if late else 1)
        work.append(
            {"assignment": assignment, "student": student, "attempt": 1, "text": text}
            | {"late": late, "submitted_ms": time_ms}
        )
        shown = lms.Submission(student=student, student_name=size.names[place], text=text)
        outcome = Outcome(accepted=lms.PostResponse(item=lms.Item(id=f"S{number}", submission=shown)))
        outcomes.append(
            {"request_id": f"essay-{number}", "username": student, "outcome": outcome.SerializeToString()}
        )
        if assignment < 10:
            released_ms = day_ms(4) if assignment < 9 else None
            grades.append(
                {"submission": number, "version": 1, "points": 7, "feedback": "Clear and complete."}
                | {"grader": INSTRUCTOR, "released_ms": released_ms, "late_days": 2 * late}
            )
            scores += [{"submission": number, "version": 1, "place": at, "points": 4 - at} for at in (0, 1)]
    _insert(Submission, work)
    _insert(SubmissionReceipt, [{"submission": at + 1, "sha256": "0" * 64} for at in range(len(work))])
    _insert(StoredOutcome, outcomes)
    _insert(
        Event,
        [{"place": at, "item_id": f"S{at + 1}", "username": row["student"]} for at, row in enumerate(work)],
    )
    _insert(GradeVersion, grades)
    _insert(RubricScore, scores)
    _add_marks(size)


def _add_marks(size: Size) -> None:
    """Gives all grades of RELEASED the comments C1 and C2, which explain their points."""
    for place, (line, amount) in enumerate(zip(RUBRIC, (200, 100), strict=True)):
        number, text = place + 1, prose(60, place)
        points = lms.Deduction(criterion=line.criterion, amount=amount)
        _insert(Comment, [{"number": number, "assignment": 1, "text": text}])
        _insert(Deduction, [{"comment": number, "criterion": line.criterion, "amount": amount}])
        mark = lms.Mark(id=f"C{number}", comment=lms.Comment(id=f"C{number}", text=text, deductions=[points]))
        row = {"version": 1, "place": place, "comment": number, "content": mark.SerializeToString()}
        _insert(GradeMark, [{"submission": at + 1, **row} for at in range(size.students)])


def _add_quiz_answers(size: Size) -> None:
    """Everybody has answered all questions but the last."""
    questions = range(size.quiz_questions - 1)
    chance = random.Random(3)
    _insert(
        QuizAnswer,
        [
            {"assignment": int(QUIZ[1:]), "student": name, "question": place, "answer": chance.choice("0012")}
            for place, name in product(questions, size.usernames)
        ],
    )


def _add_questions(size: Size) -> None:
    """Each student has asked the tutor. Five answers in turn quote the same sentence of M1."""
    paragraphs = size.lecture.split("\n\n")
    numbers = range(1, size.students + 1)
    quotes = [paragraphs[number // 5 * 5 % len(paragraphs)].partition(".")[0] for number in numbers]
    asked = {"audience": lms.THREAD_AUDIENCE_STAFF, "recipient": lms.RECIPIENT_TUTOR, "answered": True}
    _insert(Thread, [{"asker": name, **asked} for name in size.usernames])
    askers = enumerate(size.usernames, start=1)
    _insert(Post, [{"thread": number, "author": name, "text": "What is a term?"} for number, name in askers])
    by_tutor = {"number": 1, "kind": PostKind.TUTOR, "shown_as": ShownAs.NAME}
    _insert(Post, [{"thread": number, "text": quotes[number - 1], **by_tutor} for number in numbers])
    for model in (TutorTurn, TutorAnswer):
        _insert(model, [{"thread": number} for number in numbers])
    _insert(
        AnswerCitation,
        [{"thread": at, "material_id": "M1", "quote": quotes[at - 1], "quote_end": 1} for at in numbers],
    )


def _insert(model: type[BaseModel], rows: Sequence[dict[str, Any]]) -> None:
    """Other columns that need a value are empty, 0, or on day 1."""
    fields = model._meta.fields
    others = {
        name: day_ms(1) if name.endswith("_ms") else {"TEXT": "", "BLOB": b""}.get(field.field_type, 0)
        for name, field in fields.items()
        if name not in rows[0] and not (field.null or field.primary_key or field.default is not None)
    }
    columns = [fields[name] for name in (*rows[0], *others)]
    insert_rows(columns, ((*row.values(), *others.values()) for row in rows))
