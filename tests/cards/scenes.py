"""How to get each card in the course of `mid_term`, and what others write meanwhile."""

from collections.abc import Callable
from typing import NamedTuple

from bot.commands.registry import build_registry
from bot.core.dates import Calendar
from bot.core.messages import Role
from tests.bot.commands.conftest import Clock


class Scene(NamedTuple):
    script: str
    rival: str = ""
    """A write after which the press must store nothing."""
    difference: str = ""
    """What the first line of the reply then says."""
    button: str = "confirm:"
    action: Callable | None = None
    """Takes the course, and returns the ActionCall that a page sends in the place of the press."""


LONGER = 'alan: /extend A2 ada "2026-11-19 12:00" | [Confirm]'
LOWER = "alan: /grade S3 clarity:1,proof:2 replaces=v1 Copied?"
THIRD_GRADE = "alan: /grade S4 clarity:9,proof:10 | /release S4"
RENAMED = 'boss: /rename ada "Ada King" | [Confirm]'
NEW_FILE = "alan: newer.md /upload replaces=M1 notify=no"
OTHER_ANSWER = "alan: /answer Q3 Ask Linus, who has failed twice."
CLASS_THREAD = "grace: /post Why? | [Send] | /answer Q5 Because."
EDITED_QUESTION = "grace.2: /thread Q5 edit Why odd?"
LATE_DAYS = "alan: /latedays 9 | [Confirm]"
LATE_PENALTY = "alan: /latedays late=9%/day | [Confirm]"
MORE_POINTS = "alan: /changeassignment A2 rubric clarity:10,proof:20 | [Confirm]"
REVIEWING = "grace: /changeassignment A2 reviews=1 | [Confirm]\nclock: 14400"
A_REVIEW = "/review A2 | [Confirm] | [Write] | 5 6 | Fine."
WRITING = 'grace: quiz.txt /newquiz Timed "2026-11-20 12:00" minutes=20 | [Confirm]\nada: /quiz A8 | [Start]'
TEAM_WORK = "linus: final.txt /submit A3 | [Hand in]"

SCENES = {
    "upload": Scene("grace: doubtful.txt /upload replaces=M1 notify=no", NEW_FILE, "newer.md", "anyway:"),
    "withdrawmaterial": Scene("grace: /withdrawmaterial M1", NEW_FILE, "newer.md"),
    "announce, own section": Scene("tess: /announce Hello.", "alan: /sections Hall move=tess", "Hall"),
    "announce, outstanding": Scene(
        "tess: /announce outstanding=A7 Do you need help?", "alan: /sections Hall move=tess", "Everybody"
    ),
    "edit": Scene("grace: /edit N1 10:15 -> 11:15", "alan: /edit N1 lecture -> lab | [Confirm]", "The lab"),
    "edit, answer": Scene("grace: /edit Q3 204 -> 205", "alan: /publish Q3 | [Confirm]", "in the FAQ"),
    "answergap": Scene("grace: /answergap Q2 Yes. | [Keep]", "alan: /answer Q2 Never."),
    "dismissgap": Scene("grace: /dismissgap Q2"),
    "scheduled": Scene("grace: /scheduled P1 now", "alan: /scheduled P1 2026-12-24 09:00", "24 Dec"),
    "week": Scene("grace: doubtful.txt /week 1", button="repeat:"),
    "publishweek": Scene("grace: final.txt /week 1 | /publishweek 1 now", "alan: newer.md /week 1", "newer"),
    "unpublish": Scene(
        "grace: /unpublish A3", "alan: /changeassignment A3 due 2026-12-24 | [Confirm]", "24 Dec"
    ),
    "publish, material": Scene("grace: /unpublish M1 | [Unpublish] | /publish M1", NEW_FILE, "Raft"),
    "copyassignment": Scene('grace: /copyassignment A2 Again "2026-11-20 12:00"'),
    "changeassignment": Scene(
        "grace: /changeassignment A2 rubric clarity:10,proof:20", THIRD_GRADE, "Edsger"
    ),
    "changeassignment, text": Scene(
        "grace: /changeassignment A2 title Lemmas",
        "alan: /changeassignment A2 instructions New. | [Confirm]",
        "by Alan",
    ),
    "withdrawassignment": Scene("grace: /withdrawassignment A3", TEAM_WORK, "handed in"),
    "extend": Scene(
        'grace: /extend A2 ada "2026-11-14 12:00"', LONGER, "19 Nov 2026 12:00 UTC, and your date is earlier"
    ),
    "extend, list": Scene('grace: /extend A2 ada,linus "2026-11-14 12:00"', LONGER, "new date: 1"),
    "undo": Scene('grace: /extend A2 ada "2026-11-14 12:00" | [Confirm] | /undo', LONGER, "Alan"),
    "excuse": Scene("grace: /excuse A2 ada,linus", LOWER, "Linus"),
    "extend, team": Scene(
        'grace: /extend A3 ada "2026-11-14 12:00"', "alan: /setteams A3 ada edsger | [Confirm]", "Edsger"
    ),
    "extend, section": Scene(
        'grace: /extend A2 Lab "2026-11-14 12:00"', LONGER.replace("ada", "Lab"), "19 Nov"
    ),
    "decide": Scene(
        'grace: /decide Q4 "2026-11-15 12:00"', "alan: /setteams A2 edsger dora | [Confirm]", "Dora"
    ),
    "decide, button": Scene(
        "grace: /questions Q4", "alan: /setteams A2 edsger dora | [Confirm]", "Dora", "Grant"
    ),
    "allowattempt": Scene("grace: /allowattempt A6 ada", "alan: /setteams A6 ada dora | [Confirm]", "Dora"),
    "review": Scene(f"ada: /reviews\n{REVIEWING}\nada: /review A2", "ada.2: /submit A2 Better. | [Hand in]"),
    "writereview": Scene(f"ada: /reviews\n{REVIEWING}\nada: {A_REVIEW}", MORE_POINTS, "30 points"),
    "reviewgrades": Scene(
        f"{REVIEWING}\nada: {A_REVIEW} | [Send]\ngrace: /reviewgrades A2 reviewing 5",
        "alan: /excuse A2 linus | [Confirm]",
    ),
    "ratinggrades": Scene(
        'grace: /changeassignment A3 ratings "2027-01-20 12:00" | [Confirm] | /ratinggrades A3 column=5',
        "alan: /setteams A3 edsger dora | [Confirm]",
    ),
    "removepoll": Scene("grace: /preparepoll Clear? yes / no | /removepoll F1"),
    "gradeattendance": Scene(
        "grace: /poll Clear? yes / no | /attendance ada present | /gradeattendance 10",
        "alan: /attendance linus present",
    ),
    "newquiz": Scene('grace: quiz.txt /newquiz Terms "2026-11-20 12:00"'),
    "addtime": Scene(f"{WRITING}\ngrace: /addtime A8 5"),
    "changequiz": Scene("grace: quiz2.txt /changequiz A4", "linus: /quiz A4 | a", "Linus"),
    "submit": Scene("ada: rough.txt /submit A3", TEAM_WORK, "Linus has handed in attempt 1"),
    "submitfor": Scene(
        "grace: rough.txt /submitfor A3 ada | [Done]", TEAM_WORK, "Linus has handed in attempt 1"
    ),
    "submit, alone": Scene("ada: /submit A7 Mine.", "ada.2: /submit A7 Better. | [Hand in]", "attempt 1"),
    "submit, other team": Scene(
        "ada: /submit A3 Ours.", "alan: /setteams A3 ada edsger | [Confirm]", "Edsger"
    ),
    "release, new draft": Scene("grace: /release A2", "alan: /grade S4 clarity:0,proof:0", "Edsger gets 0"),
    "release, feedback": Scene("grace: /release A2", "alan: /feedback S3 replaces=v1 Copied?", "Copied?"),
    "resolve, button": Scene("grace: /questions Q3", "edsger: /followup Q3 Which floor?", "", "Resolve"),
    "missing": Scene("grace: /missing A1", "linus: /submit A1 Late. | [Hand in]", "just handed in"),
    "setteams": Scene("grace: /setteams A3 ada edsger", "alan: /setteams A3 edsger dora | [Confirm]", "Dora"),
    "tests": Scene("grace: /tests A5 remove", "alan: /tests A5 seconds=7 | [Confirm]", "by Alan"),
    "tests, settings": Scene(
        "grace: /tests A5 seconds=9", "alan: /tests A5 seconds=7 | [Confirm]", "by Alan"
    ),
    "regradewindow": Scene("grace: /regradewindow 7", "alan: /regradewindow 9 | [Confirm]", "9"),
    "latedays": Scene("grace: /latedays 5", LATE_DAYS, "9"),
    "latedays, penalty": Scene("grace: /latedays late=5%/hour", LATE_PENALTY, "default late penalty"),
    "newassignment, default": Scene(
        "grace: /newassignment Logs 10 +7d Why?", LATE_PENALTY, "default late penalty"
    ),
    "grade": Scene("grace: marked.tex /grade S4 clarity:5,proof:5 See. | [Done]", button="anyway:"),
    "feedback": Scene("grace: marked.tex /feedback S2 replaces=v1 See. | [Done]", button="anyway:"),
    "grade, sentence": Scene(
        "grace: give ada 5 points for Diary", "ada.2: /submit A7 Better. | [Hand in]", "attempt 1"
    ),
    "gradenext, button": Scene(
        "grace: /gradenext A2 others=yes | -2 clarity: Hard.",
        "grace.2: /gradenext A2 others=yes | [✓] | -2 proof: A gap.",
        "comments",
        "Save",
    ),
    "deductions": Scene(
        "grace: /gradenext A2 others=yes | -2 clarity: Hard. | [Save] | /deductions A2 comment=C1 points=-1",
        "alan: /deductions A2 comment=Hard text=Hard to read. | [Confirm]",
        "Hard to read",
    ),
    "release": Scene("grace: /release A2", LOWER, "Linus gets 3 / 20"),
    "hidegrades": Scene("grace: /release S2 | /hidegrades A2", "alan: /release S3", "hidden: 2"),
    "release, button": Scene("grace: /pending A2 | [Release 2]", LOWER, "Linus gets 3 / 20"),
    "release, one": Scene("grace: /submissions S3", LOWER, "3 / 20", "Release to"),
    "importgrades": Scene("grace: grades.csv /importgrades", "alan: /grade S2 clarity:1,proof:1 replaces=v1"),
    "release, maximum": Scene("grace: /submissions S3", MORE_POINTS, "", "Release to"),
    "importgrades, maximum": Scene("grace: grades.csv /importgrades", MORE_POINTS, "worth 30 points"),
    "importfeedback": Scene("grace: feedback.zip /importfeedback", "ada.2: /submit A2 Again. | [Hand in]"),
    "weights": Scene(
        "grace: /weights Mine 100: A2 others=none",
        "alan: /weights Theirs 100: A2 others=none | [Confirm]",
        "Theirs",
    ),
    "finalgrade": Scene(
        "grace: /weights Mine 100: A2 others=none | [Confirm] | /finalgrade ada 80% Oral exam.",
        "alan: /finalgrade ada 50% Copied. | [Confirm]",
        "Copied.",
    ),
    "letters": Scene("grace: /letters A 90, F", "alan: /letters Pass 50, Fail | [Confirm]", "Pass 50"),
    "scale": Scene("grace: /scale 1 to 7", "alan: /scale 0 to 20 | [Confirm]", "0 to 20"),
    "sync": Scene("grace: course.zip /sync", LATE_DAYS, "9"),
    "ask": Scene("ada: rough.txt /ask instructor Is this enough?"),
    "moretime": Scene(
        'ada: /moretime A2 "2026-11-14 12:00"', 'ada.2: /moretime A2 "2026-11-18 12:00" | [Send]', "18 Nov"
    ),
    "followup": Scene("ada: rough.txt /followup Q1 And here?"),
    "rate": Scene("ada: /ask tutor And which majority elects a leader? | /rate Q5 wrong"),
    "answer": Scene("grace: final.txt /answer Q2 Yes.", "alan: /answer Q2 Never.", "Never."),
    "resolve": Scene("grace: /resolve R1", "ada.2: /regrade A6 See page 3.", "See page 3."),
    "publish": Scene("grace: /publish Q3", OTHER_ANSWER, "failed twice"),
    "rephrase": Scene("grace: /rephrase Q3 exam -> test", OTHER_ANSWER, "failed twice"),
    "correct": Scene("grace: final.txt /correct Q1 By most."),
    "answer, for the FAQ": Scene(
        "grace: /answer Q3 faq=yes Room 205.", "alan: /rephrase Q3 exam -> test | [Confirm]", "the test"
    ),
    "endorse": Scene(f"{CLASS_THREAD} | /endorse Q5", EDITED_QUESTION, "Why odd?"),
    "thread": Scene(f"{CLASS_THREAD} | /thread Q5 endorse post=1", EDITED_QUESTION, "Why odd?"),
    "course": Scene("grace: /course zone=Berlin", "alan: /course zone=Tokyo | [Confirm]", "Asia/Tokyo"),
    "contact": Scene("grace: /contact Call 111", "alan: /contact Call 222 | [Confirm]", "222"),
    "adduser": Scene(
        "root: /newterm Spring 2027-02-15 | 2026-10-12 | [Confirm] | /adduser ada student Ada | -",
        RENAMED,
        "Ada King",
    ),
    "importusers": Scene("root: names.csv /importusers", RENAMED, "Ada King"),
    "resetpassword": Scene("root: /resetpassword ada", RENAMED, "Ada King"),
    "disable": Scene("root: /disable ada", RENAMED, "Ada King"),
    "enable": Scene("root: /enable tony"),
    "rename": Scene('root: /rename ada "Ada Byron"', RENAMED, "Ada King"),
    "erase": Scene("root: /erase linus", "linus: /submit A7 Mine. | [Hand in]", "erased: 2"),
    "newterm": Scene("grace: /newterm Spring 2027-02-15 | 2026-10-12", TEAM_WORK, "Ungraded"),
    "reject": Scene("root: /reject all"),
    "reconnect": Scene("root: /reconnect", "boss: /disable ada | [Confirm]", "no longer applies"),
    "mailinvite": Scene("root: /mailinvite newcomers", "boss: more.csv /importusers | [Confirm]", "Emil"),
}
"""By the command's name, and a variant. A command without a scene gets its example from the help."""

WITHOUT_POST = {"start", "logout", "cluster", "backup"}
"""These confirm something about the session or the servers, and change nothing in the course."""

UNRELATED = (
    "clock: 1",
    "barbara: /submit A2 Also mine. | [Hand in]",
    "barbara: /submit A7 Dear diary. | [Hand in]",
    "barbara: /ask instructor Is there a reading week?",
    'alan: /extend A2 barbara "2026-11-19 12:00" | [Confirm]',
    "alan: /announce The room has changed. | [Confirm]",
    "alan: final.txt /upload Timetable notify=no",
    "boss: /adduser niklaus student Niklaus Wirth | correct horse niklaus",
)
ONLY_UNRELATED = {
    "newterm": (UNRELATED[0], *UNRELATED[4:6]),
    "adduser": UNRELATED[5:],
    "reviewgrades": (*UNRELATED[:4], *UNRELATED[5:7]),
}
"""The end of a term concerns all its students, work and questions. After it, nobody hands in.
An extension and a new student both change who gets a draft grade for reviewing, which the card counts."""


def scenes():
    """One for every command of the router that asks for confirmation, and the variants."""
    users = {Role.INSTRUCTOR: "grace", Role.STUDENT: "ada", Role.ADMINISTRATOR: "root"}
    commands = build_registry(None, Calendar(Clock(), None), None).commands.values()
    examples = {
        each.name: Scene(f"{next(users[role] for role in users if role in each.roles)}: {each.example}")
        for each in commands
        if each.confirm and each.name not in WITHOUT_POST
    }
    return examples | SCENES
