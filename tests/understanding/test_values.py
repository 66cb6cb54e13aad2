"""The words that marked sentences give to commands. No model is involved.

Today is Tuesday, 3 November. A1 to A6 are due at 18:00 on the 2nd, 10th, 17th, 6th, 13th and 24th.
"""

import shlex
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import accumulate
from random import Random

import pytest

from bot.chat import Chat
from bot.core.declarations.meanings import Sort
from bot.core.declarations.understanding import Recent
from bot.core.messages import Reply, Role
from bot.replies import card
from bot.understanding.course import read_course
from bot.understanding.examples.courses import MadeUpCourse
from bot.understanding.examples.expansion import Expansion, Piece
from bot.understanding.examples.slots import commands, slots_of_placeholders
from bot.understanding.intents import Intent, Template, intents
from bot.understanding.tags import GENERAL_TAGS, REFERENCES, Span
from bot.understanding.values import Source, fill
from bot.understanding.values.names import items_like, series_like
from bot.understanding.values.readers import meaning_of, reader_of, reads
from documents.language.names import Item
from documents.language.person_names import people_nicknamed
from tests.understanding.course import Course

pytestmark = pytest.mark.asyncio

CANNOT_BE_TYPED = {"sort.count", "inactive.word=never", "section.swap=yes"}
"""No option takes these. The first becomes a list of names, the second is shown as unused, and the third
becomes two sections."""
SETUP = (
    '/sections "Tuesday Lab" add=amara,bilal',
    '/sections "Thursday Lab" add=carmen,dmitri',
    '/extend A2 dmitri "12 nov 18:00"',
    "/weights Homework 60: A1 A2 A3; Essay 40: A6 others=none",
    "/takeattendance amara day=yesterday section=all",
    "/letters A 90, B 80, C 70, F",
    "/setteams A3 amara bilal, carmen dmitri",
)


@dataclass(frozen=True)
class Case:
    command: str
    marked: str
    rows: str
    """With " | " between them. Of a correction, they have only what has changed."""
    earlier: str = ""
    shown: str = ""
    unused: str = ""
    not_excluded: str = ""


def due(said: str, expected: str) -> Case:
    return Case("changeassignment", f"[assignment: A2] [due: {said}]", f"assignment=A2 due='{expected}'")


EXTENDED = "assignment=A2 student=amara,bilal due='2026-11-13 16:00'"
NAMES = [
    *(
        Case("stats", f"[assignment: {said}]", f"assignment={meant!r}")
        for said, meant in {
            "a2": "A2",
            "hw1": "A1",
            "Aufsatz": "A6",
            "consistncy essay": "A6",
            "consist": "A6",
            "second quiz": "A5",
            "Raft-Quiz": "A5",
            "Replicationquiz": "A4",
            "quiz 9": "quiz 9",
            "week 2 quiz": "week 2 quiz",
            "Paxos essay": "Paxos essay",
        }.items()
    ),
    *(
        Case("extratime", f"[student: {said}]", "student=carmen")
        for said in ("Carmen's", "Carmens", "carmn", "Carm")
    ),
    Case("addtime", "[student: Zed]", "student=Zed"),
    Case("addtime", "[student=that: her]", "student=her"),
    Case("addtime", "[student: tues lab]", "student=amara | student=bilal"),
    Case("announce", "[section: Donnerstag]", "section='Thursday Lab'"),
    Case("announce", "[section: Friday Lab]", "section='Friday Lab'"),
    Case("announce", "[section=me: my group]", "section='my group'"),
    Case("announce", "[outstanding=that: it]", "outstanding=it"),
    Case("stats", "[assignment=other: the other quiz]", "assignment=A5", earlier="assignment=A4"),
    Case("stats", "[assignment.position: second one]", "assignment=A1", shown="A3 A1 A2"),
    Case("assignments", "[assignment=next: next quiz]", "assignment=A4"),
    Case("answer", "[question.topic: diagrams]", "question=Q1"),
    Case("answer", "[question.topic: parking]", "", unused="parking"),
    Case("resolve", "[item.student: Carmen's] [item.kind=regrade: dispute]", "item=R1"),
    Case("release", "[item.student: Bilal] [item.assignment: hw1]", "item=S2"),
    Case("release", "[item=all: everything]", "item=*"),
    Case("attendance", "[student: Bilal] [day: Monday]", "day=D1 student=bilal"),
    Case("attendance", "[student: Bilal] [day: Friday]", "day=Friday student=bilal", unused="Friday"),
    Case("grade", "[submission: S1] of [submission.student: Amara]", "submission=S1"),
    Case("grade", "[submission: S4] of [submission.student: Amara]", "", unused="S4 Amara"),
    Case("materials", "[which.week: week three]", "which=M3"),
    Case("grade", "[submission.student: Dmitri]", "submission=S4"),
    Case("grade", "[submission.student: Dmitri] [submission.assignment: essay]", "submission='A6 dmitri'"),
    Case("grade", "[submission.student: Carmen]", "submission=S3", earlier="submission=S2 points=3"),
]
DATES = [
    due("two more days", "2026-11-12 18:00"),
    due("eine weitere Woche", "2026-11-17 18:00"),
    due("half a day", "2026-11-11 06:00"),
    due("Firday", "2026-11-13 18:00"),
    due("Tuesday", "2026-11-17 18:00"),
    due("Tuesday 8pm", "2026-11-10 20:00"),
    due("5pm on the 20th", "2026-11-20 17:00"),
    due("the weekend", "2026-11-08 23:59"),
    due("two] [due: more days", "2026-11-12 18:00"),
    due("noon", "2026-11-10 12:00"),
    due("Sunday night", "2026-11-15 23:59"),
    due("in 3 days", "2026-11-06 18:00"),
    due("this Friday", "2026-11-06 18:00"),
    due("the end of next week", "2026-11-15 23:59"),
    due("23.11. 16 Uhr", "2026-11-23 16:00"),
    *(
        due(said, "2026-11-13 17:00")
        for said in (
            "Friday at 5",
            "Friday at 5.",
            "Fri 5:00",
            "fri @5",
            "Friday 1700",
            "Freitag 17h",
            "Friday 17.00",
            "COB Friday",
            "five pm Friday",
            "13Nov, 17:00.",
            "Friday (13 Nov) 5 p.m. sharp",
            "due Friday 5pm for",
            "a week from Friday at five",
            "Friday of next week 5pm",
            "Freitag in einer Woche, 17 Uhr",
        )
    ),
    due("Friday at 9", "2026-11-13 09:00"),
    due("Friday 05:30", "2026-11-13 05:30"),
    due("Freitag 5 Uhr", "2026-11-13 05:00"),
    due("Friday 11:59", "2026-11-13 23:59"),
    due("Friday night at 11", "2026-11-13 23:00"),
    due("Friday night at 1", "friday night at 1"),
    due("Friday or Monday", "friday or monday"),
    due("today at 9", "2026-11-03 21:00"),
    due("tomorrow evening", "2026-11-04 18:00"),
    due("morgen früh", "2026-11-04 09:00"),
    due("the 16th, same time.", "2026-11-16 18:00"),
    due("by tonight", "2026-11-03 23:59"),
    Case("extend", "[assignment: A2] is due [due: six days] later", "assignment=A2 due='2026-11-16 18:00'"),
    due("two days at 5pm", "2026-11-12 17:00"),
    due("a day] [unused: and a half", "2026-11-12 06:00"),
    due("16.", "2026-11-16 18:00"),
    due("Friday this week", "2026-11-06 18:00"),
    due("end of November", "2026-11-30 23:59"),
    due("12/4", "2026-12-04 18:00"),
    due("12/1", "12/1"),
    due("by two days.", "2026-11-12 18:00"),
    due("a week later", "2026-11-17 18:00"),
    Case("settings", "[quiet.from: ten] to [quiet.until: 8 am]", "quiet=22:00-08:00"),
    Case("settings", "[zone: Spain]", "zone=Spain"),
    due("Friday 5pm EST", "friday at 5pm EST"),
    due("thuesday", "thuesday"),
    Case(
        "changeassignment",
        "[assignment: A3] [due.direction=earlier: forward] to [due: Friday]",
        "assignment=A3 due='2026-11-13 18:00'",
    ),
    Case(
        "changeassignment", "[assignment: A2] [cutoff.after: 48h]", "assignment=A2 cutoff='2026-11-12 18:00'"
    ),
    Case("extend", "[due: two days]", "due='period:later two days'"),
    Case("extend", "[due: 9am]", "due='2026-11-13 09:00'", earlier=EXTENDED),
    Case("extend", "[due: 16th], not [old: 13th]", "due='2026-11-16 16:00'", earlier=EXTENDED),
    Case(
        "newquiz",
        "[opens: Friday 10am] for [closes: two hours]",
        "opens='2026-11-06 10:00' closes='2026-11-06 12:00'",
    ),
    Case("announce", "[at: 9am]", "at='2026-11-04 09:00'"),
    Case("news", "[since: 2 weeks]", "since='2026-10-20 12:00'"),
    Case("news", "[since: last Tuesday]", "since=2026-10-27"),
    Case("assignments", "[when: 48 hours]", "when='2026-11-03 - 2026-11-05'"),
    Case("assignments", "[when: by 22.11.]", "when='by 22.11.'"),
    Case("assignments", "[when: next 3 days]", "when='2026-11-03 - 2026-11-06'"),
    Case("settings", "[quiet.from: 10] to [quiet.until: 7:30am]", "quiet=22:00-07:30"),
    Case("settings", "[zone: new york]", "zone=America/New_York"),
]
NUMBERS = [
    Case(
        "newquiz",
        "[minutes: an hour and a half] [attempts: twice] [only: first ten]",
        "minutes=90 attempts=2 only=1-10",
    ),
    Case("newquiz", "[minutes: forty-five]", "minutes=45"),
    Case("newassignment", "[latedays: two weeks]", "latedays='two weeks'"),
    Case("regradewindow", "[days: zwei Wochen]", "days=14"),
    Case("changeassignment", "[assignment: essay] [points.less: five]", "assignment=A6 points=35"),
    Case("tests action=set", "[assignment: A2] [memory: 1 GB]", "assignment=A2 memory=1024"),
    Case("extratime", "[factor.extra: a quarter]", "factor=1.25"),
    Case("grade", "[submission: S2] [points.more: two]", "submission=S2 points=16"),
    Case("grade", "[submission: S4] [points.less: 2]", "submission=S4", unused="2"),
    Case("grade", "[submission: S4] [points: 7 and a half out of 20]", "submission=S4 points=7.5/20"),
    Case("grade", "[submission: S4] [points: 7] or [points: 8]", "submission=S4", unused="7 8"),
    Case("progress", "[score: 80 percent] [goal: b plus] [on: viva]", "score=80% goal=B+ on=which"),
    Case("students", "[absences.over: once] [below.word=pass: failing]", "absences=2 passed=no"),
    Case("students", "[below.same: 60]", "above=60%", earlier="above=50%"),
]
TARGETS = [
    Case(
        "students",
        "[sort=highest: top] [sort.count: two] on [assignment: A1]",
        "assignment=A1 sort=highest names='amara, bilal'",
    ),
    Case(
        "students",
        "[sort=lowest: bottom]",
        "sort=lowest names='carmen, bilal'",
        earlier="assignment=A1 sort=highest names='amara, bilal'",
    ),
    Case("attendance", "[day.register: lectures] of [student: Bilal]", "student=bilal"),
    Case(
        "extend",
        "[student: Amara], [student: Dmitri], [student: Bilal] [due: a day] [assignment: A2]",
        "assignment=A2 student=amara,bilal due='2026-11-11 18:00' | "
        "assignment=A2 student=dmitri due='2026-11-13 18:00'",
    ),
    Case(
        "grade",
        "[submission.assignment: A1]: [submission.student: Amara] [points: 7] [feedback: Good], "
        "[submission.student: Bilal] [points: 9]",
        "submission=S1 points=7 feedback=Good | submission=S2 points=9",
    ),
    Case(
        "grade",
        "[submission: S1] and [submission: S2] get [points: 7] and [points: 9]",
        "submission=S1 points=7 | submission=S2 points=9",
    ),
    Case(
        "message",
        "[students=that: them] but [except: Bilal]",
        "students=amara,emeka",
        shown="amara bilal emeka",
    ),
    Case("message", "[students: Tuesday Lab] but [except: Zed]", "students=amara,bilal", not_excluded="Zed"),
    Case("extend", "[student: Tuesday Lab] but [except: Bilal]", "student=amara"),
    Case("release", "[item: A1] but [except: Bilal]", "item=A1", not_excluded="Bilal"),
    Case("announce", "not [except: Tuesday Lab]", "section='Thursday Lab'"),
    Case("changequiz", "[assignment=all: all quizzes] but [except: Raft basics]", "assignment=A4"),
    Case("extend", "[student: Emeka], not [old: Amara]", "student=bilal,emeka", earlier=EXTENDED),
    Case("extend", "and [student: Emeka]", "student=amara,bilal,emeka", earlier=EXTENDED),
    Case("extend", "not [except: Amara]", "student=bilal", earlier=EXTENDED),
    Case("excuse", "[students.below: 13] on [students.assignment: A1]", "assignment=A1 students=carmen"),
    Case("message", "[students.section: Lab Z]", "", unused="Lab Z"),
]
TEXTS_AND_ROWS = [
    Case(
        "post text={message}",
        "[order: post on] [about.assignment: A2] [order: that] x_1 is *odd*!",
        "about=A2 text='x_1 is *odd*!'",
    ),
    Case("post text={message}", "Who is in? [order: ask the class]", "text='Who is in?'"),
    Case("announce", "[text: No  Lab] [unused: by post]", "text='No  Lab'", unused="by post"),
    Case("announce", "[new: room 12]", "text='At 5 in room 12.'", earlier="text='At 5 in room 9.'"),
    Case("announce", "[new: 3pm]", "", earlier="text='1pm or 2pm'", unused="3pm"),
    Case(
        "edit",
        "[item=latest: last] [old: Thursday] [new: Friday]",
        "item=N1 text='Office hours move to Friday.'",
    ),
    Case(
        "changeassignment",
        "[assignment: A6] [instructions.more: As PDF.]",
        "assignment=A6 instructions='Four pages.\nAs PDF.'",
    ),
    Case("latedays", "[late.percent: ten percent] [late.per=day: daily]", "late=10%/day"),
    Case(
        "latedays",
        "[late.per=once: at once] [late.percent: 10%], [late.after: 2 days] [late.percent: 40%]",
        "late='10% at once, 40% after 2 days'",
    ),
    Case("latedays", "[late.percent: 5%]", "late=5%/hour", earlier="late=10%/hour"),
    Case(
        "newassignment",
        "[rubric.number: 5] for [rubric.name: proof]",
        "rubric=style:2,proof:5",
        earlier="rubric=style:2,proof:3",
    ),
    *(
        Case("letters", f"[scale.name: A-] [scale.number: 90], {rest}", "scale='A- 90; B- 80; F 0'")
        for rest in (
            "[scale.name: B][scale.name: -] [scale.number: 80], [scale.name: F]",
            "[scale.name: B-] from [scale.number: 80], [scale.name: F below]",
            "[scale.name: B-] [scale.number: 80], [scale.name: F] from [scale.name: 0]",
            "[scale.name: B-] [scale.number: 80], [scale.name: F 0]",
            "[scale.name: B-] [scale.number: 80-89], [scale.name: F]",
            "[scale.name: B-] [scale.number: 80][scale.name: +], [scale.name: F]",
            "[scale.name: B-] [scale.number: 80], [scale.name: F] below [scale.number: 80]",
            "[scale.name: B-] ab [scale.number: 80], [scale.name: F] [scale.name: darunter]",
        )
    ),
    Case(
        "weights",
        "[groups.name: hw] [groups.number: 70%] and [groups.assignment: essay] [groups.number: 30%]",
        "groups='Homework 70: A1 A2 A3\nEssay 30: A6'",
    ),
    Case(
        "weights",
        "[groups.name: essay] [groups.number: 40%], drop the [groups.drop=1: lowest] [groups.name: hw]",
        "groups='Homework 60 drop 1: A1 A2 A3\nEssay 40: A6'",
    ),
    Case("letters", "the last letter should be [scale.name: E]", "scale='A 90; B 80; C 70; E 0'"),
    Case("letters", "[scale.name: b] [scale.number: 82%]", "scale='A 90; B 82; C 70; F 0'"),
    Case(
        "weights",
        "[groups.drop=1: worst] [groups.name: hw]",
        "groups='Homework 60 drop 1: A1 A2 A3\nEssay 40: A6'",
    ),
    Case(
        "weights",
        "[rules.kind=curve: curve] [rules.name: hw1] [rules.number: 2 marks]",
        "rules='curve A1: 2 points'",
    ),
    Case(
        "setteams",
        "[assignment: A3] [teams.swap=yes: swap] [teams.student: Amara] [teams.student: Carmen]",
        "assignment=A3 teams='bilal carmen, dmitri amara'",
    ),
    Case("settings mute=all", "[mute=grades: marks] [mute=polls: polls]", "mute=grades,polls"),
    Case("poll", "[choices.range: 1 to 3]", "choices='1\n2\n3'"),
]
SLIGHTLY_OFF = [
    Case("students", "exactly [atleast: 15]", "atleast=15 atmost=15"),
    Case("students", "didn't get above [below: 70%]", "atmost=70%"),
    Case("students", "failed to get at least [atmost: 12]", "below=12"),
    Case("students", "a [atleast.letter: C] or worse", "atmost=79.99%"),
    Case("students", "better than a [above.letter: B]", "above=89.99%"),
    Case("students", "under a [below: B]", "below=80%"),
    Case("students", "fewer than [absences: 2] absences", "", unused="2"),
    Case("students", "no more than [missing.over: 2] missing", "", unused="2"),
    Case("students", "who attended at least [absences: 3] lectures", "", unused="3"),
    Case("students", "who was present [absences: twice]", "", unused="twice"),
    Case("students", "wer war mehr als [absences.over: dreimal] anwesend", "", unused="dreimal"),
    Case("students", "who has handed in more than [missing.over: 2] assignments", "", unused="2"),
    Case("message", "all who came to [students.absences: 3] lectures", "", unused="3"),
    Case("students", "who attended all [absences: four] lectures", "absences=0"),
    Case("students", "who missed all [absences: four] lectures", "absences=4"),
    Case("students", "who didn't come to at least [absences: 2] lectures", "absences=2"),
    Case("students", "who needs to submit [missing: 3] assignments", "missing=3"),
    Case("students", "who has to hand in [missing: 3] more assignments", "missing=3"),
    Case("students", "I need those that attended [absences: 3] labs", "", unused="3"),
    Case("students", "I have to see who submitted [missing: 3] essays", "", unused="3"),
    Case("students", "who went to [absences: 3] lectures", "", unused="3"),
    Case("students", "who failed to hand in [missing: 2] assignments", "missing=2"),
    Case("students", "who attended the lab but cut class [absences: twice]", "absences=2"),
    Case("students", "who was away [absences: 3] times from where we present", "absences=3"),
    Case("students", "attendance above [attendance: 90%]", "", unused="90%"),
    Case("students", "doesn't have at least [attendance: 90%]", "attendance=90%"),
    Case("message", "all with at most [students.absences: 1] absence", "", unused="1"),
    Case("grade", "[submission: S1] from [points: 16] to [points: 15]", "submission=S1 points=15"),
    Case("grade", "[submission: S1] bekommt eine [points: 1,7]", "submission=S1", unused="1,7"),
    Case("grade", "[submission: S1] bekommt eine [points: 5] von 20", "submission=S1 points=5/20"),
    Case("excuse", "[students: Amara], not the [old: essay]", "students=amara"),
    Case("assignments", "in [when: December]", "when='2026-12-01 - 2026-12-31'"),
    Case("assignments", "[when: before the weekend]", "when='2026-11-03 - 2026-11-06'"),
    *(
        Case("extend", marked, "student=dmitri")
        for marked in (
            "[student: Dmitri.]",
            "[student: Dmitri] [student: S.]",
            "[student: Dmitry]",
            "[student: Dmitty]",
            "[student: Dmitri] is ill, help [student=that: him]",
        )
    ),
    Case(
        "extend",
        "[student: Amara] is ill, help [student=that: her]",
        "student=amara",
        shown="bilal",
        unused="her",
    ),
    Case("extend", "[student: Amara] and [student=that: him]", "student=amara,bilal", shown="bilal"),
    Case("extend", "[student: Amara and Zed]", "student=amara,Zed"),
    Case("extend", "[student: Amara Bilal]", "student=amara,bilal"),
    Case("extend", "[student: Amara Sokolov]", "student='Amara Sokolov'"),
    Case("extend", "[student: not Amara]", "student='not Amara'"),
    Case("extend", "[student: Amara's team]", 'student="Amara\'s team"'),
    Case("resetpassword", "[username: Dmitty]", "username=Dmitty"),
    Case("announce", "[section: Tuesday] [section: Lab]", "section='Tuesday Lab'"),
    Case("announce", "[section: Dienstagsgruppe]", "section='Tuesday Lab'"),
    Case("stats", "[assignment: five logs] [assignment: thing]", "assignment=A3"),
    Case("stats", "[assignment: homework] 2", "assignment=A2"),
    Case("stats", "[assignment: quizzes 1 and 2]", "assignment=A4 | assignment=A5"),
    Case("stats", "at [assignment: Model UN], so [assignment: hw2]", "assignment=A2", unused="Model UN"),
    Case("stats", "how did Five logs go", "assignment=A3"),
    Case("stats", "how did Five logs and hw1 go", ""),
    Case("stats", "statistics", "", shown="A1"),
    Case("extend", "[student=that: them]", "assignment=A1 student=amara,bilal", shown="amara bilal A1"),
    Case("extend", "[student: Amara] for the essay", "assignment=A6 student=amara", shown="A1"),
    Case("extend", "[student: Amara] for the quiz", "student=amara", shown="A1"),
    Case("extend", "[student: Amara]", "student=amara", shown="A1 A2"),
    Case("extend", "[assignment: A2] [due: 20 Nov], same time", "assignment=A2 due='2026-11-20 18:00'"),
    Case("extend", "until 20 [due: Nov] at 5 pm so she rests", "due='2026-11-20 17:00'"),
    Case("grade", "[submission: S4] [points: a 14,5.]", "submission=S4 points=14,5"),
    Case("grade", "[submission: S4] [points: 14] out of [points: 20]", "submission=S4 points=14/20"),
    Case("grade", "[submission: S4] [points: 50] %", "submission=S4 points=10"),
    Case("takeattendance", "[day: yesterday's lecture]", "day=2026-11-02"),
    Case("takeattendance", "[excused: Mei] sat 2 exams, so excuse her", "excused=mei"),
    Case("extend", "and [due: noon]", "due='2026-11-20 12:00'", earlier="due='2026-11-20 16:00'"),
    Case("excuse", "[assignment: hw 2] and [old: 3]", "assignment=A2 | assignment=A3"),
    Case("announce", "send [text: No lab] to everybody please", "text='No lab'"),
    Case(
        "newassignment",
        "[title: Trees]. [instructions: Draw] a balanced [title: heap].",
        "title=Trees instructions='Draw a balanced heap.'",
    ),
    Case("grade", "[submission: S4] -[points: 3]", "submission=S4 points=-3"),
    Case("grade", "[submission: S4] [points: -][points: 3]", "submission=S4 points=-3"),
    Case("students", "below [below.letter: a 70]", "below=70"),
    Case("students", "at least [absences.over: two]", "absences=2"),
    Case("students", "[absences: more than two]", "absences=3"),
    Case("students", "not more than [atmost: 12]", "atmost=12"),
    Case("students", "at or above [atleast: 12]", "atleast=12"),
    Case(
        "poll",
        "[choices: sand], [choices: silt] [choices: loam] or [choices: clay]",
        "choices='sand\nsilt loam\nclay'",
    ),
    Case("poll", "[choices: red] [choices: green] or [choices: blue]", "choices='red\ngreen\nblue'"),
    Case("poll", "[choices: Yes], [choices: No, and A bit.]", "choices='Yes\nNo\nA bit'"),
]


def _words(line: str) -> dict[str, str]:
    return dict(word.split("=", 1) for word in shlex.split(line))


def _expansion() -> Expansion:
    random = Random(0)
    return Expansion(MadeUpCourse(random), random, is_german=False)


def _tagged(pieces: Sequence[Piece]) -> tuple[str, list[Span]]:
    ends = accumulate(len(piece.text) for piece in pieces)
    spans = [Span(piece.tag, end - len(piece.text), end) for piece, end in zip(pieces, ends, strict=True)]
    return "".join(piece.text for piece in pieces), [span for span in spans if span.tag]


async def _source(course: Course, username: str, setup: Sequence[str] = ()) -> Source:
    """With the chat as a command gets it."""
    person, chats = await course.sign_in(username), []
    for line in setup:
        await person.say(line)
        if person.state.dialog:
            await person.say("yes")
        assert not person.state.dialog, line

    async def keep(chat: Chat, values: object) -> Reply:
        chats.append(chat)
        return card("Kept")

    course.registry.commands["status"] = replace(course.registry.commands["status"], run=keep)
    await person.say("/status")
    return Source(chats[0], await read_course(chats[0]), "")


@pytest.mark.slow
@pytest.mark.parametrize(
    "cases",
    [NAMES, DATES, NUMBERS, TARGETS, TEXTS_AND_ROWS, SLIGHTLY_OFF],
    ids=["names", "dates", "numbers", "targets", "texts", "slightly off"],
)
async def test_marked_sentences_give_their_words(course: Course, cases: list[Case]) -> None:
    source, expansion, wrong = await _source(course, "okonkwo", SETUP), _expansion(), []
    for case in cases:
        text, spans = _tagged(expansion.pieces(case.marked, {}))
        command, _space, fixed = case.command.partition(" ")
        shown, earlier = case.shown.split(), _words(case.earlier)
        recent = Recent(tuple(filter(str.islower, shown)), tuple(filter(str.isupper, shown)))
        filled = await fill(
            replace(source, text=text, recent=recent, words=earlier), Template(command, _words(fixed)), spans
        )
        left = [
            " ".join(text[span.start : span.end] for span in each)
            for each in (filled.unused, filled.not_excluded)
        ]
        rows = tuple(earlier | _words(row) for row in case.rows.split(" | "))
        if (filled.rows, left) != (rows, [case.unused, case.not_excluded]):
            wrong.append(f"{case.marked}: {filled.rows} {left}")
    assert not wrong, "\n".join(wrong)


async def test_short_forms_of_titles_and_names() -> None:
    listed = ("Problem Set 3", "Viewing Journal 1", "Viewing Journal 2: Faust", "SQL II", "Marktanalyse")
    titles = {f"A{number}": title for number, title in enumerate(listed, 1)}
    items = [Item(*each) for each in titles.items()]
    meant = {
        "ps3": "A1",
        "Blatt 3": "A1",
        "vj1": "A2",
        "the Faust one": "A3",
        "sql 2": "A4",
        "Analyse": "A5",
        "vj3": "",
    }
    assert {typed: " ".join(items_like(typed, items)) for typed in meant} == meant
    assert series_like("all journals", titles) == ["A2", "A3"]
    people = {"o": "Oliver Pryce", "t": "Thomas Lee", "m": "Michael Ng"}
    meant = {"Ollie": "o", "Tom": "t", "Mike Ng": "m", "Mike Lee": "", "Olga": ""}
    assert {typed: " ".join(people_nicknamed(typed, people)) for typed in meant} == meant


@pytest.mark.slow
async def test_work_without_a_name_is_the_latest(course: Course) -> None:
    source, template = await _source(course, "amara"), Template("submissions", {"about": "arrived"})
    kinds = {
        "my homework": "homework",
        "my [assignment: quiz]": "quiz",
        "[assignment=that: it]": "any",
        "everything": None,
        "my Paxos homework": None,
    }
    for marked, kind in kinds.items():
        text, spans = _tagged(_expansion().pieces(f"did {marked} arrive", {}))
        filled = await fill(replace(source, text=text), template, spans)
        assert (filled.rows[0].get("latest"), filled.unused) == (kind, ()), marked


def _messages() -> Iterator[tuple[Intent, str, list[Span]]]:
    expansion = _expansion()
    for intent in (intent for intent in intents().values() if intent.templates):
        slots = slots_of_placeholders(intent)
        for example in intent.examples * 2:
            yield intent, *_tagged(expansion.pieces(example, slots))


def _has_reader(command: str, span: Span) -> bool:
    if (arg := commands()[command].arg(span.arg)) is None:
        return span.arg in GENERAL_TAGS
    sort, reader = meaning_of(arg).sort, reader_of(meaning_of(arg))
    if span.fixed in REFERENCES and not span.part:
        is_word = (sort is Sort.WORD or span.fixed == "all") and arg.takes(span.fixed)
        return is_word or span.fixed in reader.references.split()
    return reads(reader, span) or span.tag in CANNOT_BE_TYPED


@pytest.mark.slow
async def test_every_tag_of_the_examples_has_a_reader_that_saves_nothing(course: Course) -> None:
    staff, student = await _source(course, "okonkwo", SETUP), await _source(course, "amara")
    course.saved.clear()
    seen: set[tuple[str, str]] = set()
    for intent, text, spans in _messages():
        template = intent.templates[0]
        if new := {(template.command, span.tag) for span in spans} - seen:
            seen |= new
            source = student if intent.roles == {Role.STUDENT} else staff
            assert (await fill(replace(source, text=text), template, spans)).rows
    assert sorted((name, tag) for name, tag in seen if not _has_reader(name, Span(tag, 0, 0))) == []
    assert all(reader_of(meaning_of(arg)) for each in commands().values() for arg in each.args if arg.is_word)
    assert not course.saved


@pytest.mark.slow
async def test_a_file_or_comments_need_no_id_of_a_submission(course: Course) -> None:
    instructor = await course.sign_in("okonkwo")
    for option in "file=1", "comments=yes":
        by_id = await instructor.say(f"/submissions S2 {option}")
        assert await instructor.say(f"/submissions assignment=A1 {option} student=bilal") == by_id
