"""Steps that change who is in the class, in which section, and under which name."""

from collections.abc import Iterator
from dataclasses import dataclass
from random import Random

from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.standing_model.model import due_date
from tests.lms_cluster.classroom.standing_model.run import Run, Skipped, Step
from tests.lms_cluster.classroom.standing_model.steps.choices import SECTIONS, a_student, one_of
from tests.lms_cluster.course import HASH, token


def _move(run: Run, student: str, sections: tuple[str, ...]) -> None:
    """After the date of an assignment, a later date that somebody loses becomes their extension."""
    term = run.term
    past = [task for task in term.tasks.values() if run.facts.now > task.due]
    before = [(task, each, due_date(term, task, each)) for task in past for each in term.sections]
    term.sections[student] = set(sections)
    for task, each, due in before:
        if due_date(term, task, each) < due:
            task.extensions[each] = due


def _some_sections(random: Random) -> tuple[str, ...]:
    return random.choice(((), SECTIONS, *((section,) for section in SECTIONS * 2)))


def _sign_in(run: Run, student: str) -> None:
    session = {"username": run.facts.usernames[student], "token_sha256": token(student)}
    run.course.accepted("", create_session=session)


@dataclass(repr=False)
class Move(Step):
    student: str
    sections: tuple[str, ...]
    commands = ("set_sections",)
    weight = 2

    @classmethod
    def draw(cls, random: Random, run: Run) -> Iterator[Step]:
        yield cls(a_student(random, run), _some_sections(random))

    def play(self, run: Run) -> None:
        run.post("grace", set_sections={"usernames": [run.username(self.student)], "sections": self.sections})
        _move(run, self.student, self.sections)


@dataclass(repr=False)
class Roster(Step):
    """Moves a student, or brings one of the past term back."""

    student: str
    sections: tuple[str, ...]
    commands = ("import_roster",)

    @classmethod
    def draw(cls, random: Random, run: Run) -> Iterator[Step]:
        yield cls(one_of(random, run.facts.students(run.facts.terms[0])), _some_sections(random))

    def play(self, run: Run) -> None:
        username = run.username(self.student, run.facts.terms[0])
        row = lms.RosterRow(
            username=username,
            display_name=self.student.title(),
            role=lms.ROLE_STUDENT,
            sections=self.sections,
        )
        run.post("root", import_roster={"rows": [row]})
        run.term.sections.setdefault(self.student, set())
        if self.sections:
            _move(run, self.student, self.sections)


@dataclass(repr=False)
class Add(Step):
    student: str
    commands = ("add_user",)
    weight = 0

    @classmethod
    def draw(cls, random: Random, run: Run) -> Iterator[Step]:
        yield cls("dee")

    def play(self, run: Run) -> None:
        if any(self.student in term.sections for term in run.facts.terms):
            raise Skipped
        user = {"username": self.student, "display_name": self.student.title(), "password_hash": HASH}
        run.post("root", add_user={**user, "role": lms.ROLE_STUDENT})
        run.facts.usernames[self.student], run.term.sections[self.student] = self.student, set()
        _sign_in(run, self.student)


@dataclass(repr=False)
class Join(Step):
    """A newcomer follows the invitation, and is admitted at once or by an instructor."""

    student: str
    at_once: bool = False
    commands = ("ask_to_join", "decide_join_requests")
    weight = 0

    @classmethod
    def draw(cls, random: Random, run: Run) -> Iterator[Step]:
        yield cls("eve", at_once="decide_join_requests" in run.succeeded or random.random() < 0.3)
        if "decide_join_requests" not in run.succeeded:
            yield cls("flo")

    def play(self, run: Run) -> None:
        name = self.student
        if any(name in term.sections for term in run.facts.terms):
            raise Skipped
        admission = lms.ADMISSION_OPEN if self.at_once else lms.ADMISSION_APPROVAL
        code = run.post("grace", set_invitation={"admission": admission}).item.invitation.code
        names = {"introduction": name.title(), "display_name": name.title(), "username": name}
        run.post("", ask_to_join={"code": code, "token_sha256": token(name), **names})
        if not self.at_once:
            id_ = run.course.ids("grace", lms.KIND_JOIN_REQUEST)[-1]
            if not run.post("grace", decide_join_requests={"approvals": [{"id": id_}]}).added:
                raise Skipped
        run.facts.usernames[name], run.term.sections[name] = name, set()


@dataclass(repr=False)
class Rename(Step):
    student: str
    commands = ("rename_user",)

    @classmethod
    def draw(cls, random: Random, run: Run) -> Iterator[Step]:
        yield cls(a_student(random, run))

    def play(self, run: Run) -> None:
        old = run.username(self.student)
        run.post("root", rename_user={"username": old, "new_username": f"z{old}"})
        run.facts.usernames[self.student] = f"z{old}"


@dataclass(repr=False)
class Disable(Step):
    """Disables the student, or enables them again."""

    student: str
    commands = ("set_disabled",)
    weight = 2

    @classmethod
    def draw(cls, random: Random, run: Run) -> Iterator[Step]:
        disabled = sorted(run.facts.disabled & run.facts.usernames.keys())
        yield cls(one_of(random, disabled or run.facts.students(run.term)))

    def play(self, run: Run) -> None:
        if self.student not in run.facts.usernames:
            raise Skipped
        disabled = self.student not in run.facts.disabled
        run.post("root", set_disabled={"username": run.facts.usernames[self.student], "disabled": disabled})
        run.facts.disabled ^= {self.student}
        if not disabled:
            _sign_in(run, self.student)


@dataclass(repr=False)
class Erase(Step):
    """The facts keep the student's work and sections: an erasure must not cost their partners anything."""

    student: str
    commands = ("erase",)
    weight = 0

    @classmethod
    def draw(cls, random: Random, run: Run) -> Iterator[Step]:
        yield cls(a_student(random, run))

    def play(self, run: Run) -> None:
        [item] = run.course.get("root", lms.KIND_ERASURE, filter={"person": run.username(self.student)}).items
        run.post("root", erase=item.erasure.request)
        del run.facts.usernames[self.student]
