"""Assignments, materials, people, submissions and questions."""

from __future__ import annotations

import re
from dataclasses import replace
from pathlib import PurePosixPath

from bot.arguments.sections import sections_called
from bot.arguments.weeks import week_in, week_named
from bot.client import Part
from bot.core.messages import Role
from bot.understanding.mentions import Kind, Mention
from bot.understanding.values.source import Source, likeliest, value
from protos import lms_pb2 as lms
from protos.shared.words import split, words_of

ITEMS_READ = 50
_AFTER_SECTION = re.compile(r"\b(?:section|(?:übungs)?gruppe)((?: [\w.-]*\w){1,3})", re.IGNORECASE)
_OPENED = re.compile(
    r"\bit\b|\bthis\b(?= (?:one|assignment|homework|due|worth|graded)\b|\W*$)", re.IGNORECASE
)
"""Words that refer to the opened assignment. "This week" does not."""
_NEW_PRACTICE_QUIZ = re.compile(
    r"(?:(?:please|can|could|you|i|want|need|to|create|make|add|post|set up|an?|another|new|short"
    r"|bitte|erstelle?|mach|lege?|ein|neues) )*(?:(?:practice|ungraded) (?:quiz|test)|uebungsquiz)\b"
)
_SHORT_WORDS = words_of("is in on of to by at as so it im am an zu")


def _assignment(source: Source, implied: str = "") -> str:
    """Returns an id if the sentence names exactly one assignment. An id counts even if there is no such
    assignment: the command then says so."""
    in_titles = source.places(Kind.ASSIGNMENT, Kind.QUIZ, Kind.TITLE)
    others = source.places(Kind.PERSON, Kind.DATE, Kind.PERIOD) - in_titles
    words = enumerate(source.sentence.words)
    ignored = {word for at, word in words if at in others or word.start in source.text}
    named = source.assignments_named(ignored, implied)
    ids = {each.ids for each in named}
    if len(ids) != 1 or len(named[0].ids) != 1:
        return ""
    for each in named:
        source.take_words(each.start, each.end)
    source.take(*(each for each in source.mentions(*Kind) if each.value == named[0].ids[0]))
    return named[0].ids[0]


@value
def find_assignment(source: Source) -> str:
    """An assignment or a quiz. For a student who names none, "it" is the one that they have opened."""
    chat = source.chat
    has_opened = chat.role is Role.STUDENT and chat.opened_id.startswith("A")
    is_meant = has_opened and _OPENED.search(source.sentence.text) and not source.sentence.mentions
    return _assignment(source) or (chat.opened_id if is_meant else "")


@value
def find_any_assignment(source: Source) -> str:
    """An assignment that is named anywhere in the message, even in the text to send."""
    return find_assignment(replace(source, text=range(0)))


@value
def find_homework(source: Source) -> str:
    return _assignment(source, "homework")


@value
def find_quiz(source: Source) -> str:
    return _assignment(source, "quiz")


@value
def find_material(source: Source) -> str:
    if week_named(source.sentence.text) is not None:
        return ""
    return source.take_likeliest(source.mentions(Kind.MATERIAL)) or source.take_likeliest(
        source.mentions(Kind.TOPIC)
    )


@value
async def find_search(source: Source) -> str:
    """The sentence's week, the only material with its terms, or the terms if several have them."""
    if (week := week_in(PurePosixPath(source.sentence.text))) is not None:
        source.take(*source.mentions(Kind.MATERIAL, Kind.PERIOD))
        source.take_literally(str(week))
        return f"week {week}"
    terms = " ".join(source.unknown_words())
    source.take_literally(terms)
    found = await source.chat.lms.materials(terms, limit=2) if terms else []
    return found[0].id if len(found) == 1 else terms if found else ""


@value
def find_person(source: Source) -> str:
    return _username_or_name(source, source.mentions(Kind.PERSON))


@value
def find_student(source: Source) -> str:
    students = {each.username for each in source.course.users if each.role == "student"}
    return _username_or_name(
        source, [each for each in source.mentions(Kind.PERSON) if each.value in students]
    )


def _username_or_name(source: Source, mentions: list[Mention]) -> str:
    """If several people have the name, the command gets it as typed, and asks."""
    if (username := source.take_likeliest(mentions)) or len({each.start for each in mentions}) != 1:
        return username
    source.take(*mentions)
    place = source.sentence.place(mentions[0])
    return re.sub("['’]s$", "", source.sentence.text[place.start : place.stop])


@value
async def find_section(source: Source) -> str:
    """The words after "section". "Lab 1" alone could be an assignment."""
    found = (each for each in _AFTER_SECTION.finditer(source.sentence.text) if source.may_read(each.start()))
    match = next(found, None)
    if match is None or source.chat.role is Role.STUDENT:
        return ""
    names, words = [each.id for each in await source.chat.lms.sections()], match[1].split()
    for count in range(len(words), 0, -1):
        if len(called := sections_called(" ".join(words[:count]), names)) == 1:
            source.taken.append(range(match.start(), match.start(1) + len(" ".join(["", *words[:count]]))))
            return called[0]
    # The command then says that there is no such section, instead of using the whole class.
    return words[0] if len(words[0]) < 3 and words[0].casefold() not in _SHORT_WORDS else ""


@value
async def find_submission(source: Source) -> str:
    """The submission with the typed id, or the student's newest one for the assignment. Without an
    assignment: their only one, or the only one without a grade."""
    student, assignment = find_student(source), find_assignment(source)
    if not student:
        return source.take_likeliest(source.mentions(Kind.SUBMISSION))
    part = Part(0, ITEMS_READ, newest_first=True)
    found = (await source.chat.lms.submissions_part(part, assignment, student)).items
    newest = list({each.assignment_id: each for each in reversed(found)}.values())
    meant = newest if len(newest) == 1 else [each for each in newest if not each.graded]
    return meant[0].id if len(meant) == 1 else ""


@value
def find_work_of(source: Source) -> str:
    """A student's work in the form that /grade takes: "A1 ada", or "A1" if no student is named."""
    student, assignment = find_student(source), find_assignment(source)
    return f"{assignment} {student}".strip() if assignment else ""


@value
def find_graded(source: Source) -> str:
    """The assignment, unless the sentence is about one student's grade."""
    return "" if source.mentions(Kind.PERSON) else find_assignment(source)


@value
def find_question(source: Source) -> str:
    return source.take_likeliest(source.mentions(Kind.QUESTION))


@value
async def find_request(source: Source) -> str:
    """The only waiting request for more time that fits the student and the assignment."""
    student, assignment = find_student(source), find_assignment(source)
    fitting = [
        each.id
        for each in await source.chat.lms.waiting_time_requests()
        if each.query and each.time_request and student in {"", each.query.student}
        if assignment in {"", each.time_request.assignment_id}
    ]
    return fitting[0] if len(fitting) == 1 else ""


@value
async def find_own_request(source: Source) -> str:
    """The student's only waiting request for more time that fits the assignment."""
    assignment = find_assignment(source)
    fitting = [
        each.id
        for each in await source.chat.lms.waiting_time_requests()
        if each.time_request and assignment in {"", each.time_request.assignment_id}
    ]
    return fitting[0] if len(fitting) == 1 else ""


@value
async def find_last_question(source: Source) -> str:
    if source.chat.role is Role.GROUP:
        turns = await source.chat.lms.tutor_turns_part(Part(0, 1, newest_first=True))
        return turns.items[0].id if turns.items else ""
    latest = await source.chat.lms.latest_own_thread()
    return latest.id if latest else ""


@value
async def find_question_about(source: Source) -> str:
    """The waiting question that has the most terms of the sentence."""
    terms = {word.text[:6] for word in split(" ".join(source.unknown_words())) if len(word.text) > 3}
    waiting = await source.chat.lms.threads(ITEMS_READ, lms.THREAD_SELECTION_UNANSWERED)
    shared = {each.id: terms & {word.text[:6] for word in split(each.posts[0].text)} for each in waiting}
    return likeliest([Mention(Kind.QUESTION, 0, 0, each, len(found)) for each, found in shared.items()])


@value
def find_practice(source: Source) -> str:
    """The request must begin with it, since "an exam like the practice quiz" must not show its answers."""
    words = [each.text for each in source.sentence.words if each.start not in source.text]
    is_graded = any(each.text.startswith(("graded", "benotet")) for each in source.sentence.words)
    return "yes" if _NEW_PRACTICE_QUIZ.match(" ".join(words)) and not is_graded else ""
