"""Three weeks of a small course, in which each student is in one situation. table.py has the results.

    Homework 20: Essay, Sheet        Projects 30: Project, Teamwork, Reviewing        Exams 50: Exam

Each point is 1% of the total. Teamwork comes from the ratings in Project, and Reviewing from the reviews of
Essay. Project has reviews too, and the teams Red (olga), Blue (rita) and Green (mia).
The class has lectures on Mondays. Section A has labs on Tuesdays, and section B on Thursdays.

olga  ordinary
fay   ordinary: misses a lecture, writes no review, rates on the last day, and fails the Exam's minimum
eva   excused from Essay, Project and Exam, and in advance from a lab; misses a lecture; takes no resit
eli   excused from Essay after handing it in, and from Exam; takes the resit
lars  joins in week 2, while reviews and ratings are open
mia   moves from A to B between the labs of week 2, and has attended A's
moe   the same, but attends neither lab, and does not rate
max   moves from B to A at that time, still comes to B's lab, and hands in Sheet a day after A's date
meg   the same, but attends neither lab, and never hands in Sheet
dan   disabled after handing in, reviewing and rating
dee   disabled before doing any of these
tom   changes his team before the hand-in, and after a first rating
tia   leaves her team after the hand-in, and does not rate
xia   has extensions for Essay and, beyond the end, for Sheet; misses a lecture, and does not rate
rita  fails the Exam, and passes its resit
"""

from tests.situations.results import Results
from tests.situations.room import Room

FIRST_CLASS = "olga fay eva eli mia moe max meg dan dee tom tia xia rita"


def without(students: str, others: str) -> str:
    return " ".join(each for each in students.split() if each not in others.split())


LAST_CLASS = without(f"{FIRST_CLASS} lars", "dan dee")


async def play(room: Room) -> Results:
    results = Results(room)
    await _set_up(room)
    await _first_week(room)
    await _second_week(room)
    await results.read_in_week_2()
    await _exam(room)
    await results.read_before_the_resit()
    await _end(room)
    await results.read_at_the_end()
    return results


async def _set_up(room: Room) -> None:
    room.join(FIRST_CLASS)
    await room.staff("""
        /sections A add=olga,fay,mia,moe,dan,dee,tom,tia,rita
        /sections B add=eva,eli,max,meg,xia
        /newregister Labs sections=yes
        /newassignment Essay 10 "2026-11-06 18:00" late=10%/day reviews=1 Write.
        /newassignment Project 10 "2026-11-06 18:00" reviews=2 ratings="2026-11-13 18:00" Build.
        /newassignment Sheet 10 "2026-11-13 18:00" late=10%/day Solve.
        /newassignment Exam 50 "2026-11-16 10:00" paper=yes Room 1.
        /extend Sheet B "2026-11-16 18:00"
        /setteams Project olga fay eva tom, rita eli dan, mia moe max meg xia tia dee
        /excuse Essay eva
        /release Essay
        /extend Essay xia "2026-11-11 18:00"
        /extend Sheet xia "2026-11-27 18:00"
    """)


async def _first_week(room: Room) -> None:
    await room.wait_until("Tue 3 12:00")
    await room.staff("/takeattendance rest=present register=Labs section=A day=today")
    await room.rate("olga", tom=0)
    await room.rate("tom", olga=0)
    await room.staff("/setteams Project olga fay eva, rita eli dan tom")

    await room.wait_until("Thu 5 12:00")
    await room.staff("/takeattendance rest=present register=Labs section=B day=today")

    await room.wait_until("Fri 6 09:00")
    await room.hand_in("Essay", without(FIRST_CLASS, "eva dee xia"))
    await room.hand_in("Project", "olga rita mia")

    await room.wait_until("Sat 7 12:00")
    await room.grade("Essay", 8, without(FIRST_CLASS, "eva dee xia"))
    await room.grade("Project", 8, "olga fay eva")
    await room.grade("Project", 6, "rita eli dan tom")
    await room.grade("Project", 9, "mia moe max meg xia tia dee")
    await room.staff("""
        /excuse Project eva
        /excuse Essay eli
        /release *
        /setteams Project mia moe max meg xia dee
    """)
    await room.rate("rita eli tom")
    await room.rate("dan", rita=5, eli=5, dan=5, tom=1)
    await room.review("Essay", "dan")


async def _second_week(room: Room) -> None:
    await room.wait_until("Mon 9 09:00")
    room.join("lars")
    await room.staff("/sections A add=lars")
    await room.wait_until("Mon 9 12:00")
    await room.staff("/takeattendance absent=eva,xia rest=present register=Lectures day=today")
    await room.do("root", "/disable dan")
    await room.do("root", "/disable dee")

    await room.wait_until("Tue 10 12:00")
    # The first lecture is entered a week late, from a paper list.
    present = without(LAST_CLASS, "fay lars").replace(" ", ",")
    await room.staff(f"""
        /takeattendance {present} register=Lectures day=2026-11-02
        /takeattendance absent=moe rest=present register=Labs section=A day=today
        /takeattendance excused=eva register=Labs day="next thu"
    """)
    await room.review("Project", "tom tom tia tia")
    await room.rate("mia max meg", dee=None)

    await room.wait_until("Wed 11 09:00")
    await room.hand_in("Essay", "xia")
    await room.review("Essay", "olga mia moe max meg tom tia rita")
    await room.staff("""
        /move mia,moe B
        /move max,meg A
    """)

    await room.wait_until("Thu 12 12:00")
    await room.staff("/takeattendance eli,xia,max register=Labs section=B day=today")

    await room.wait_until("Fri 13 09:00")
    await room.rate("fay")
    await room.hand_in("Sheet", "olga fay lars tom tia rita")

    await room.wait_until("Sat 14 12:00")
    await room.hand_in("Sheet", "max")


async def _exam(room: Room) -> None:
    await room.wait_until("Mon 16 09:00")
    await room.hand_in("Sheet", "eva eli mia moe")
    await room.review("Essay", "xia")

    await room.wait_until("Tue 17 12:00")
    await room.grade("Essay", 8, "xia")
    await room.grade("Sheet", 8, without(LAST_CLASS, "meg xia"))
    await room.grade("Exam", 40, without(LAST_CLASS, "fay eva eli rita"))
    await room.grade("Exam", 24, "fay")
    await room.grade("Exam", 20, "rita")
    groups = 'Homework 20: "Essay" "Sheet"; Projects 30: "Project" "Teamwork" "Reviewing"; Exams 50: "Exam"'
    rules = "resit Exam: Retake max 60%; minimum Exam: 50%; passed Homework: all"
    await room.staff(f"""
        /excuse Exam eva,eli
        /ratinggrades Project column=10
        /changeassignment "Teamwork: Project" title Teamwork
        /reviewgrades Essay reviewing 10
        /changeassignment "Peer reviews: Essay" title Reviewing
        /newassignment Retake 50 "2026-11-20 18:00" Try again.
        /weights {groups} rules="{rules}" others=none
        /letters passmark=C A 85, B 70, C 50, F 0
        /release *
        /release Sheet
    """)


async def _end(room: Room) -> None:
    await room.wait_until("Fri 20 09:00")
    await room.hand_in("Retake", "eli rita")

    await room.wait_until("Sat 21 12:00")
    await room.grade("Retake", 40, "eli")
    await room.grade("Retake", 45, "rita")
    await room.staff("""
        /gradeattendance 10 0 register=Lectures
        /gradeattendance 10 0 register=Labs
        /changeassignment "Attendance: Lectures" group=none
        /changeassignment "Attendance: Labs" group=none
        /release *
    """)
