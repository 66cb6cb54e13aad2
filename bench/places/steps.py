"""The steps that are measured: scenes, places and commands."""

import io
from collections.abc import AsyncIterator, Awaitable, Callable, Iterator, Sequence
from functools import partial
from typing import NamedTuple
from zipfile import ZipFile

from bench.large_class import OVERDUE, PASSWORD, QUIZ, TEAMWORK
from bench.places import scenes
from bench.places.scenes import Visitors
from bot.commands.places.views import PlaceRequest
from bot.core.messages import Role
from bot.tools.generate import full_registry
from tests.bot.web.client import Page

SPEAKERS = {"root": Role.ADMINISTRATOR, "grace": Role.INSTRUCTOR, "student-1": Role.STUDENT}
LINE_CHARS = 24
ITEMS = {
    "student-1": ("assignments/A1", f"assignments/{QUIZ}", "materials/M1", "grades/A1", "submissions/S1"),
    "grace": (
        "assignments/A1",
        f"assignments/{QUIZ}",
        "materials/M1",
        "submissions/S1",
        "progress/student-2",
    ),
}
"""The addresses of single items."""
OTHER_PLACES: dict[str, dict[str, object]] = {
    "gradebook": {"rowCount": scenes.ROWS_IN_VIEW},
    "students": {},
    "threads": {},
    "thread": {"thread": "Q2"},
}
"""Those with a request of their own."""
OTHER_READS = {
    "student-1": ("/assignments essay", "/grades search=essay", "/materials week3", "/materials gossip"),
    "grace": (
        "/pending search=miller",
        "/progress search=miller",
        "/regrades search=miller",
        "/inbox search=part",
        "/pending A1",
        "/submissions A1",
        "/submissions S1",
        "/assignments A1",
        "/stats A1",
        "/progress student-2",
        "/questions Q2",
        "/faq part",
        "/materials leader",
        f"/quiz {QUIZ}",
        f"/teams {TEAMWORK}",
    ),
    "root": ("/users student", "/audit student-2", "/cluster", "/start"),
}
WRITES = {
    "student-1": (
        "/submit A1 A leader is elected by a majority.",
        "/ask instructor When is a leader elected?",
        "/followup Q2 And part two?",
        "/resolve Q2",
        "/rate Q1 helpful",
        f"/quiz {QUIZ} | a",
        "/regrade A3 My proof is on page 2.",
    ),
    "grace": (
        "/grade S5 8 Clear and complete.",
        f"/grade {TEAMWORK} student-5 9 Well done.",
        "/feedback S2 See my remarks on page 2.",
        "/release A3",
        "/download A4",
        "/gradebook csv",
        '/extend A5 student-2 "in 3 days"',
        "/allowattempt A5 student-3",
        '/newassignment "Elections" 20 "in 3 days" Explain PreVote.',
        '/copyassignment A1 "Elections, part 2" in 3 days',
        "/changeassignment A6 due in 3 days",
        "/withdrawassignment A7",
        "/weights Homework 40: A1-A4; Exam 60: A5 others=none",
        "/answer Q3 A term has at most one leader.",
        "/rephrase Q4 part -> section",
        "/announce The lecture starts at 10:15.",
        "/tutor hint",
        "/edit N1 notify=no The lecture starts at 10:30.",
        "/publish Q6 faq=no",
        "/endorse Q1",
        "/correct Q1 A period with at most one leader.",
        f"/missing {OVERDUE}",
        "/setteams A8 up to 2",
        f"/setteams {TEAMWORK} student-2 student-3",
        "notes.md /upload Elections notify=no",
        "/draftquiz M1",
        "/withdrawmaterial M1",
        'quiz.txt /newquiz Terms "in 3 days"',
        f"quiz.txt /changequiz {QUIZ}",
        "grades.csv /importgrades",
        "feedback.zip /importfeedback",
    ),
    "root": (
        "/rename student-4 ada",
        "/disable student-5",
        "/enable student-5",
        "/linkcode student-6",
        "/resetpassword student-7",
        "/reveal Q4 The dean asked.",
        "/adduser linus student Linus | -",
        "users.csv /importusers",
        "/teach",
        "/backup",
    ),
}
"""Each is sent once, and confirmed if the bot asks. " | " separates a command from the answer to the bot's
question. A name before the command is that of an attached file."""
LAST_WRITES = (
    ("grace", "/poll Is it clear? yes / no"),
    ("student-1", "/vote a"),
    ("grace", "/gradeattendance 10"),
    ("student-1", "/team A8 student-2"),
    ("student-1", f"/password | {PASSWORD} | another long password"),
    ("student-1", "/logout"),
    ("student-1", "/login student-1 | another long password"),
    ("grace", "/newterm Spring +200d | -7d"),
)
"""Sent last, because they need the results of WRITES, or end a session or the term."""
FILES = {
    "notes.md": "# Elections\n\nA term is a period with at most one leader. A candidate needs a majority.\n",
    "quiz.txt": "1. Who elects a leader?\n* a majority\n- the client\n",
    "grades.csv": "username,A9\nstudent-5,8\nstudent-10,9\n",
    "users.csv": "username,role,name\ndora,student,Dora Dahl\n",
}


class Step(NamedTuple):
    name: str
    runs: Sequence[Callable[[], Awaitable[object]]]


async def all_steps(visitors: Visitors, runs: int) -> AsyncIterator[Step]:
    """What comes between two steps only prepares them. The steps have the same names for all servers."""
    grace = await visitors.of("grace")
    quiz, assignment = await scenes.publish_work(grace)
    students = [await visitors.newcomer() for _ in range(runs)]
    yield Step("scene: open and start a quiz", [partial(scenes.start_quiz, each, quiz) for each in students])
    hand_ins = [partial(scenes.hand_in, each, assignment) for each in students]
    yield Step("scene: open an assignment, hand in", hand_ins)
    grid = await scenes.open_gradebook(grace)
    yield Step("scene: edit one grade", [partial(scenes.edit_grade, grace, grid, row) for row in range(runs)])
    for speaker in SPEAKERS:
        for name, read in _reads(await visitors.of(speaker), speaker):
            yield Step(f"{name[:LINE_CHARS]} ({speaker})", [read] * runs)
    writes = [(speaker, line) for speaker, lines in WRITES.items() for line in lines]
    for speaker, line in (*writes, *LAST_WRITES):
        name = line[line.index("/") :][:LINE_CHARS]
        yield Step(f"write: {name} ({speaker})", [partial(_write, await visitors.of(speaker), line)])


def _reads(page: Page, speaker: str) -> Iterator[tuple[str, Callable[[], Awaitable[object]]]]:
    registry, role = full_registry(), SPEAKERS[speaker]
    yield "#overview", partial(page.request, "GET", "api/overview?fresh=1")
    for name, query in registry.actions.items():
        if role in query.roles and (query.request_type is PlaceRequest or name in OTHER_PLACES):
            yield f"#{name}", partial(page.act, name, OTHER_PLACES.get(name, {}))
    for address in ITEMS.get(speaker, ()):
        name, item = address.split("/")
        yield f"#{address}", partial(scenes.result, page, name, {"item": item})
    allowed = [each for each in registry.commands.values() if role in each.roles]
    lists = [f"/{each.name}" for each in allowed if each.aside]
    first_questions = [
        f"/{each.name} | /cancel"
        for each in allowed
        if not each.aside and any(arg.required for arg in each.args)
    ]
    for line in (*lists, *OTHER_READS[speaker], *first_questions):
        yield line, partial(_say, page, line)


async def _say(page: Page, line: str) -> None:
    name, slash, command = line.partition("/")
    files = [await page.upload(name.strip(), _content_of(name.strip()))] if name else []
    for message in (slash + command).split(" | "):
        await page.say(message, files=files, blocks=True)
        files = []


async def _write(page: Page, line: str) -> None:
    await _say(page, line)
    await scenes.confirm_if_asked(page)


def _content_of(name: str) -> bytes:
    """The files are equally small in all classes."""
    if name in FILES:
        return FILES[name].encode()
    with ZipFile(content := io.BytesIO(), "w") as archive:
        archive.writestr("Yusuf Özdemir (student-2) S2/remarks.md", "See page 2.")
    return content.getvalue()
