"""A class with made-up names as rosters have them, and the ways in which people type them."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from datetime import timedelta
from itertools import product
from pathlib import Path
from unicodedata import normalize

from bot.client import NewMaterial
from bot.core.dispatch.completion import Completer
from bot.core.messages import Incoming
from bot.core.turn.conversation import ChatConversation
from tests.solo.classroom import SoloClassroom
from tests.understanding.course import _NO_LIMITS, NOW, Clock, Course, Person, password_of

NAMES = {
    "Zoë Brûlé": ["zoe", "Brule", "Brûlé, Zoë", "zoebrule", "Ms. Brule"],
    "Pieter van der Berg": ["van der Berg", "vanderberg", "Berg, Pieter van der", "Pieter Berg"],
    "María José de la Cruz García": ["maria jose", "de la Cruz", "Cruz Garcia"],
    "Siobhán O’Brien": ["O'Brien", "obrien", "Siobhan O Brien"],
    "Jean-Luc D'Arcy": ["jean luc", "Jeanluc Darcy"],
    "Okafor, Chidi": ["Chidi Okafor", "chidi"],
    "Jürgen Weiß": ["Juergen Weiss", "jurgen", "JÜRGEN WEISS"],
    "Søren Ågård": ["Soren Agard", "Soeren Aagaard"],
    "Łukasz Wałęsa": ["lukasz", "Walesa"],
    "İpek Yıldız": ["ipek yildiz", "YILDIZ"],
    "Đặng Thị Hương": ["Dang Thi Huong", "huong"],
    normalize("NFD", "Renée Dvořák"): ["Renée Dvořák", "dvorak"],
    "Пётр Чайковский": ["петр", "Чайковский Петр"],
    "Νίκος Παπαδόπουλος": ["ΝΙΚΟΣ", "παπαδοπουλος"],
    "أحمد عبد الله": ["احمد", "أَحْمَد عبدالله"],
    "שָׂרָה כהן": ["שרה", "\u200fכהן שרה"],
    "कमल शर्मा": ["कमल"],
    "कमला शर्मा": ["कमला"],
    "王小明": ["王 小明", "小明 王"],
    "山田 太郎": ["山田太郎", "山田\u3000太郎", "山田"],
    "スズキ・ハナコ": ["すずき はなこ", "ｽｽﾞｷ"],
    "김민준": ["김 민준"],
    "Anna May": ["anna may"],
    "June Carter": ["carter"],
    "Will Good": ["Good, Will"],
    "Lê Hà": [],
    "Lê Hạ": [],
}
"""Each spelling means this person alone."""
USERNAMES = {name: f"u{number}x" for number, name in enumerate(NAMES)}
ALIKE = {
    "alee": "Ann Lee",
    "mlee": "Mary Ann Lee",
    "ben": "Ben Cho",
    "bstone": "Ben Stone",
    "liwei": "Li Wei",
    "weili": "Wei Li",
    "lisun": "Li Sun",
    "tom1": "Tom Ford",
    "tom2": "Tom Ford",
}
TITLES = {
    "Clocks on paper": ["clocks", "clocksonpaper"],
    "Größe und Maß": ["groesse", "Grosse und Mass"],
    "Łańcuchy Markowa": ["lancuchy", "lancuchy markowa"],
    "Отчёт о сетях": ["отчет"],
    "分布式 系统": ["分布式系统", "分布式"],
    "हिंदी निबंध": ["निबंध"],
    "Lab 1": ["lab1"],
    "Lab 12": ["lab 12"],
}
"""Of the assignments A1 and so on, and of the materials M1 and so on."""
_OTHERS = [
    f"{one}{two} {three}{four}"
    for one, two, three, four in product(
        ("Ko", "Ru", "Fe", "Ya"),
        ("mak", "rix", "vud", "zem"),
        ("Qua", "Tor", "Vel", "Xan", "Ulm", "Pry"),
        ("bek", "dox", "gir", "nuk", "zov"),
    )
]
_STAFF = {"root": "administrator", "grace": "instructor"}
_states: dict[int, bytes] = {}


@asynccontextmanager
async def class_of(size: int, folder: Path) -> AsyncIterator[Course]:
    clock = Clock(NOW)
    async with SoloClassroom(clock, state=_states.get(size, b""), hourly=_NO_LIMITS) as classroom:
        if size not in _states:
            await _fill(classroom, size)
            _states[size] = classroom.state()
        course = Course(classroom, clock, folder)
        try:
            yield course
        finally:
            course.store.close()


async def _fill(classroom: SoloClassroom, size: int) -> None:
    for username, role in _STAFF.items():
        classroom.seat(username, username.title(), role, password_of(username))
    classroom.seat("tutor1", "Åsa Öberg", "instructor", password_of("tutor1"))
    students = {username: name for name, username in USERNAMES.items()} | ALIKE
    students |= {f"x{number}x": name for number, name in enumerate(_OTHERS[: size - len(students)])}
    for username, name in students.items():
        classroom.seat(username, name, "student", password_of("ben"))
    grace = classroom.client.as_user((await classroom.client.login("grace", password_of("grace"))).token)
    for number, title in enumerate(TITLES):
        await grace.add_assignment(f"assignment-{number}", title, "Solve it.", 20, NOW + timedelta(hours=2))
        file = await grace.upload(f"{number}.md", "text/markdown", f"Text {'x' * number}.".encode())
        await grace.post(f"material-{number}", NewMaterial(title=title, file=file))


async def completions(person: Person, line: str) -> list[str]:
    """The line as each suggestion would make it."""
    course = person.course
    chat = ChatConversation(course.registry, course.place, Incoming("place", person.chat, ""), person.state)
    found = await Completer(course.registry, lambda: 0.0).suggestions(chat, line)
    return [line[: len(line) - each.replaces] + each.text for each in found]
