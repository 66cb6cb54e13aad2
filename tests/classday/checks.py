"""Checks of everything that the bot sent: the gradebook, notifications, and secrecy."""

import csv
import io
import re
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from fractions import Fraction

from bot.core.messages import NOTIFICATION_MARK, Reply, Role
from tests.classday.chat import Person, RecordingAdapter, Unexpected, everything_shown
from tests.classday.course import Course
from tests.classday.model import SUBMITTED, Model, Notice, decimal

# --- the gradebook ---

_POINTS_POSSIBLE = "Points Possible"
_EXCUSED = "EX"
_TOTAL = "Current Score"
_COLUMN = re.compile(rf"\((A\d+)\)|({_TOTAL})")
_TERM = re.compile(r"(?:(\d+) × )?([\d.]+)/(\d+)")


async def gradebook_differences(course: Course) -> list[str]:
    """Sentences about scores and totals that differ from the model: in the file of each instructor, and in
    what students see."""
    wrong, expected = [], course.model.scores()
    for student in course.students:
        total = decimal(course.model.course_total(student.chat) or Fraction())
        expected[_TOTAL, student.chat] = Fraction(total)
        shown = (await student.do("/grades")).text.plain
        shown += "\n" + (await student.do("/progress about=total")).text.plain
        if not shown.startswith(f"Course total: {total}% (") or decimal(_calculated(shown)) != total:
            wrong.append(f"the course total of {student.username} is {total}%, not as in: {shown}")
    for instructor in course.instructors:
        found = _scores_in(await instructor.do("/gradebook csv"), course.people)
        for key in sorted(expected.keys() | found.keys()):
            if expected.get(key, "empty") != found.get(key, "empty"):
                wrong.append(
                    f"{instructor.username} sees {found.get(key, 'nothing')} for {key}, "
                    f"not {expected.get(key, 'nothing')}"
                )
    return wrong


def _calculated(shown: str) -> Fraction:
    """The result in percent of a formula such as (40 × 45/60 + 60 × 18/20) / 100."""
    formula = next(line for line in shown.splitlines() if line.startswith("Formula: "))
    terms = [
        (int(weight or 1), Fraction(points) / int(most)) for weight, points, most in _TERM.findall(formula)
    ]
    total = sum((weight * share for weight, share in terms), Fraction())
    return 100 * total / sum(weight for weight, _ in terms)


def _scores_in(reply: Reply, people: Mapping[str, Person]) -> dict[tuple[str, str], Fraction | None]:
    """By assignment and student, from the Canvas file of the reply; None for excused students.
    Contains the course total."""
    if not reply.files:
        raise Unexpected(f"there is no gradebook file: {reply.text.plain}")
    chats = {person.username: person.chat for person in people.values()}
    text = next(file.content.decode("utf-8-sig") for file in reply.files if file.name.endswith(".csv"))
    header, *rows = csv.reader(io.StringIO(text))
    login = header.index("SIS Login ID")
    columns = {
        place: match[1] or match[2] for place, name in enumerate(header) if (match := _COLUMN.search(name))
    }
    return {
        (column, chats[row[login]]): None if row[place] == _EXCUSED else Fraction(row[place])
        for row in rows
        if _POINTS_POSSIBLE not in row[0]
        for place, column in columns.items()
        if row[place]
    }


# --- notifications ---

_KINDS: Mapping[str, re.Pattern[str]] = {
    "announcement": re.compile(r"(note-\w+)$"),
    "corrected": re.compile(r"(note-\w+)” by .* was corrected"),
    "renamed": re.compile(r"^Your account has been renamed\nYou are .*, and your user name is ([\w.-]+)\."),
    "term": re.compile(r"^The term .*(ended|started)"),
    "permissions": re.compile(r"\nPermissions: (.+)"),
    "weights": re.compile(r"^How your (course total) is calculated"),
    "rules": re.compile(r"^(?:\d+ )?(free late days|Letter grades)"),
    "asked": re.compile(r"asks a question\n.*(question-\d+-end)"),
    "answer corrected": re.compile(r"An answer to your question “(.+)” was corrected"),
    "answered": re.compile(r"Your question “(.+)” was answered"),
}
_WITH_TITLE = {
    "material": re.compile(r"New material “(.+)”"),
    "updated": re.compile(r"^“(.+)” was updated"),
    "withdrawn": re.compile(r"^“(.+)” was withdrawn"),
    "published": re.compile(r"New (?:assignment|quiz) “(.+)”"),
    "opened": re.compile(r"Assignment “(.+)” is open"),
    "changed": re.compile(r"^“(.+)” has changed"),
    "due soon": re.compile(r"“(.+)” (?:is due|closes) within a day"),
    "moved for section": re.compile(r"^Your due date for “(.+)” has changed"),
    "another attempt": re.compile(r"You can hand in “(.+)” again"),
    "excused": re.compile(r"^You are excused from ([\w-]+)"),
    "graded": re.compile(r"^([\w-]+) was graded"),
    "extended": re.compile(r"^Your due date for ([\w-]+) has changed"),
    "team size": re.compile(r"^You can hand in ([\w-]+) as a team"),
    "team": re.compile(r"(?:Your team|invites you to a team) for ([\w-]+)"),
    "submitted for team": re.compile(r"handed in ([\w-]+) for your team"),
    "regrade requested": re.compile(r"requests a regrade of ([\w-]+)"),
    "regrade closed": re.compile(r"^Your regrade request for ([\w-]+) was closed"),
    "recalculated": re.compile(r"^Your score for ([\w-]+) is now"),
}
_SUBMITTED = re.compile(r"handed in [\w-]+\nAttempt")
_SUBMISSIONS = re.compile(r"^(\d+) new submissions?")
_DIGEST = re.compile(r"^\d+ notifications?\b")


def notices_in(notifications: Sequence[Reply], model: Model) -> Counter[Notice]:
    """How often one chat was notified of each item. Unknown texts count as ("unknown", text)."""
    ids = {assignment.title: id_ for id_, assignment in model.assignments.items()}
    found: Counter[Notice] = Counter()
    for reply in notifications:
        for text in _without_digest(reply.text.plain):
            submissions = _SUBMISSIONS.match(text)
            if submissions is None:
                found[_notice(text, ids)] += 1
            else:
                found[SUBMITTED] += int(submissions[1])
    return found


def _without_digest(text: str) -> list[str]:
    text = text.removeprefix(f"{NOTIFICATION_MARK} ")
    if re.match(r"\d+ new materials\n", text):
        return [f"New material “{line.removeprefix('• ')}”" for line in text.splitlines()[1:]]
    first, *others = text.split("\n\n")
    return others if _DIGEST.match(first) else [text]


def _notice(text: str, ids: Mapping[str, str]) -> Notice:
    """`ids`: of assignments, by title."""
    if _SUBMITTED.search(text):
        return SUBMITTED
    for kind, pattern in _WITH_TITLE.items():
        if found := pattern.search(text):
            return kind, ids.get(found[1], found[1])
    for kind, pattern in _KINDS.items():
        if found := pattern.search(text):
            return kind, found[1]
    return "unknown", text


# --- secrecy ---

_PRIVATE = re.compile(r"(?:work|feedback|regrade)-of-([\w.-]+?)-end")
_QUESTION = re.compile(r"question-\d+-end")


def mark(kind: str, student: str) -> str:
    """For a text that only this student and the instructors may see. `kind` is work, feedback or regrade."""
    return f"{kind}-of-{student}-end"


@dataclass(slots=True)
class Secrets:
    """Submissions, feedback and questions contain marks, which are searched for in everything that the bot
    sent: replies, notifications, labels of buttons, and files."""

    asked_by: dict[str, Person] = field(default_factory=dict)
    """By the mark of the question."""
    published: set[str] = field(default_factory=set)
    """The marks of questions in the FAQ."""

    def question_mark(self, asker: Person) -> str:
        """For a new question."""
        new = f"question-{len(self.asked_by) + 1}-end"
        self.asked_by[new] = asker
        return new

    def violations(self, people: Iterable[Person], adapter: RecordingAdapter) -> Iterator[str]:
        for person in people:
            for reply in (*adapter.replies[person.chat], *adapter.notifications[person.chat]):
                shown = everything_shown(reply)
                if person.role is Role.STUDENT:
                    yield from self._of_others(person, shown)
                elif person.role in {Role.INSTRUCTOR, Role.ASSISTANT}:
                    yield from self._with_names(person, shown)

    def _of_others(self, student: Person, shown: str) -> Iterator[str]:
        """Texts of other students."""
        marks = set(_QUESTION.findall(shown)) - self.published
        owners = {*_PRIVATE.findall(shown), *(self.asked_by[each].chat for each in marks)}
        for owner in sorted(owners - {student.chat}):
            yield f"{student.username} saw a text of {owner}: {shown}"

    def _with_names(self, instructor: Person, shown: str) -> Iterator[str]:
        """Instructors see all questions, but not who asked them."""
        for each in _QUESTION.findall(shown):
            asker = self.asked_by[each]
            if any(name in shown for name in (asker.chat, asker.username, asker.name)):
                yield f"{instructor.username} saw who asked {each}: {shown}"
