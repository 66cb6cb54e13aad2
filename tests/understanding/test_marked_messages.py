"""Whole conversations in which the test gives the intents and tags, so that no training changes them.

On A1, which has 20 points, Amara has 16, Bilal 14 and Carmen 12. Amara and Emeka have handed in A2.
"""

import pytest

from bot.core.declarations.understanding import Signs
from bot.understanding import lazy_reader
from tests.understanding.course import Course, Person
from tests.understanding.marked import Say

pytestmark = pytest.mark.slow


@pytest.fixture
async def staff(course: Course) -> Person:
    return await course.sign_in("okonkwo")


def _named(reply: str) -> str:
    return " ".join(name for name in ("Amara", "Bilal", "Carmen", "Dmitri", "Emeka") if name in reply)


async def _do(person: Person, *lines: str) -> None:
    for line in lines:
        await person.say(line)
        if person.state.dialog:
            await person.say("yes")
        assert not person.state.dialog, line


async def test_only_a_sure_correction_brings_a_cancelled_card_back(staff: Person, say: Say) -> None:
    for probability, comes_back in (0.8, False), (0.99, True):
        await say("excuse", "excuse [students: Amara] from [assignment: hw2]")
        await staff.say("/cancel")
        assert (
            "Excuse Amara" in await say({"correction": probability}, "[assignment: hw3] then")
        ) == comes_back


@pytest.mark.parametrize(
    ("intent", "marked"),
    [
        ("extend", "give [student: Bilal] [due: two more days]"),
        ("extend", "give [student: Bilal] and [student: Carmen] [due: a week], [due: at 5pm]"),
        ("extend", "give [student: Bilal] [due: two days] and [student: Carmen] [due: three days]"),
        ("changeassignment.due", "make the deadline [due: an hour] [due.direction=earlier: earlier]"),
    ],
)
async def test_a_period_waits_for_its_assignment(course: Course, say: Say, intent: str, marked: str) -> None:
    at_once = await say(intent, f"for [assignment: hw2] {marked}")
    for is_typed in True, False:
        other = await course.sign_in("okonkwo")
        assert "Which assignment" in await say(intent, marked, other)
        buttons = (each for row in other.replies[-1].buttons for each in row)
        label = next(each.label for each in buttons if ":A2" in each.data)
        reply = await (say("correction", "[assignment: hw2]", other) if is_typed else other.press(label))
        assert other.state.dialog
        assert not other.state.dialog.asking
        assert reply == at_once


async def test_a_limit_of_one_without_a_tag_is_shown(say: Say) -> None:
    for limit in "more than one lecture", "at least once":
        assert f"“{limit}”" in await say("students", f"Has anyone missed {limit}?")


async def test_days_in_two_spans(say: Say) -> None:
    for first, second in ("on", "friday"), ("by", "friday"), ("next", "week"):
        whole = await say("assignments", f"what is due [when: {first} {second}]")
        assert await say("assignments", f"what is due [when: {first}] [when: {second}]") == whole


async def test_a_day_in_the_reason_of_a_correction_is_only_shown(staff: Person, say: Say) -> None:
    for day in "Wednesdays", "Wednesday":
        await say("extend", "give [student: Bilal] [due: three more days] for [assignment: hw2]")
        reply = await say("correction", f"make it [due: Thursday], he works [due: {day}]")
        assert "Thu 12 Nov" in reply
        assert f"I did not use these words: “{day}”" in reply
        await staff.say("/cancel")


async def test_an_unread_name_or_pronoun_does_not_silently_become_the_class(say: Say) -> None:
    reply = await say("extend", "give Bilal [due: a week] for [assignment: hw2], not [except: Amara]")
    assert "more people than you mean" in reply
    reply = await say(
        "message",
        "tell those of [students=that: these three] [students.state=submitted: who handed in] "
        "[students.assignment: hw1]: [text: Good]",
    )
    assert "“these three”" in reply


async def test_places_in_a_list(staff: Person, say: Say) -> None:
    places = {
        "first two": "Amara Bilal",
        "last 2": "Bilal Carmen",
        "second one": "Bilal",
        "last one": "Carmen",
    }
    for words, meant in places.items():
        top = await say("students", "the [sort=highest: top] [sort.count: three] on [assignment: hw1]")
        assert "the highest first · the first 3" in top
        assert _named(await say("message", f"tell the [students.position: {words}]: [text: Good]")) == meant
        await staff.say("/cancel")


async def test_conditions_on_two_assignments(staff: Person, say: Say) -> None:
    first, second, handed_in = "[assignment: hw1]", "[assignment: hw2]", "[state=submitted: handed in]"
    for question, meant in {
        f"who {handed_in} both {first} and {second}": "Amara",
        f"who {handed_in} {first} or {second}": "Amara Bilal Carmen Dmitri Emeka",
        f"who has {second} [state=outstanding: open] and got over [above: 13] on {first}": "Bilal",
    }.items():
        assert _named(await say("students", question)) == meant
        assert _named(await say("message", "tell [students=that: them]: [text: See me]")) == meant
        await staff.say("/cancel")
        described = question.replace("[", "[students.")
        assert _named(await say("message", f"tell those {described}: [text: See me]")) == meant
        await staff.say("/cancel")
    nobody = await say("students", f"who {handed_in} {second} and got under [below: 13] on {first}")
    assert nobody.startswith("No student") and "And also:" in nobody
    for question in f"who did worse on {first} than on {second}", f"who {handed_in} {first} but not {second}":
        assert (await say("students", question)).startswith("I cannot compare")
    assert "no pass mark" in await say("students", f"who [atleast.word=pass: passed] {first}")


async def test_a_request_about_another_student_is_no_comment(staff: Person, say: Say) -> None:
    await staff.say("/gradenext A1")
    request = "give [submission.student: Emeka] [points: 9] on [submission.assignment: hw2]"
    assert (await say("grade", request)).startswith("Which do you mean?")
    assert "✓ Well done, Dmitri" in await say("grade", "Well done, [submission.student: Dmitri]")


async def test_a_correction_moves_a_student_between_lists(say: Say) -> None:
    card = await say("takeattendance", "[rest=present: all] came except [absent: Amara] and [absent: Bilal]")
    assert "Absent: Amara" in card and "Everybody else: present" in card and "did not use" not in card
    card = await say("correction", "[present: Amara] came after all")
    assert "Present: Amara" in card and "Absent: Bilal" in card


async def test_a_further_student_joins_the_absent(say: Say) -> None:
    await say("takeattendance", "[absent: Amara] was away")
    assert "Absent: Amara Diallo, Bilal" in await say("correction", "[present.same: Bilal] too")


async def test_faint_signs_in_a_request_about_students(say: Say, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(lazy_reader, "_signs_in", lambda *_args: Signs("en", are_weak=True, are_faint=True))
    assert "helpline" in await say("none", "nobody ever comes")
    assert "helpline" not in await say("takeattendance", "[absent: Amara] was away")


async def test_which_words_are_shown_as_unused(staff: Person, say: Say) -> None:
    await _do(staff, "/sections Red add=amara", "/sections Blue add=bilal")
    extend = "give [student: Amara] [due: two more days] on [assignment: hw2]"
    for intent, marked, unused in (
        ("extend", f"{extend} and let her know that this is the last time", "and let her know"),
        ("extend", f"{extend}. Tell her to hurry", "Tell her to hurry"),
        ("extend", f"{extend} because she is ill and has a note", ""),
        ("extend", f"{extend}, she was ill and stayed in bed", ""),
        ("gradebook", "show the gradebook and the announcements", "and the announcements"),
        ("students", "list everyone not in [section: Red]", "not in"),
        ("stats", "compare the sections on [assignment: hw1]", "compare the sections"),
        ("excuse", "[students: Amara] doesn't have to take the [assignment: essay]", ""),
        ("message", "tell [students.section: Red] who got at least [students.atleast: 5%]: [text: Good]", ""),
    ):
        shown = (await say(intent, marked)).partition("these words: “")[2]
        assert shown.startswith(unused) and bool(shown) == bool(unused), marked
        await staff.say("/cancel")


async def test_a_resit_also_replaces_an_excuse(staff: Person, say: Say) -> None:
    await _do(staff, "/weights Homework 100: A1 A2 others=none")
    for source, rule in (("hw3", "replace lower-or-excused A1: A3"), ("hw2", "replace lower A1: A2")):
        await say("set_weights", f"[rules.source: {source}] [rules.kind=lower: improves] [rules.name: hw1]")
        assert staff.state.dialog and staff.state.dialog.words["rules"] == rule
        await staff.say("/cancel")


async def test_a_sentence_changes_only_the_rule_that_it_means(staff: Person, say: Say) -> None:
    stored = ["full Labs: 90%", "minimum Labs: 50% for A3"]
    await _do(staff, f'/weights Labs 100: A1 A2 rules="{"; ".join(stored)}" others=none')
    need = "need [rules.number: 60%] of [rules.name: Labs] for"
    for marked, kept, added in (
        (f"{need} [rules.exam: A6]", stored, "minimum Labs: 60% for A6"),
        (f"[rules.kind=minimum: they] {need} [rules.exam: A6]", stored, "minimum Labs: 60% for A6"),
        (f"{need} [rules.exam: A3]", stored[:1], "minimum Labs: 60% for A3"),
        (
            "[rules.source: A6] is the resit of [rules.name: A1], max [rules.max: 60%]",
            stored,
            "replace lower-or-excused A1: A6 max 60%",
        ),
    ):
        removed = (await say("set_weights", marked)).partition("Rules that are removed or replaced")[2]
        assert staff.state.dialog and staff.state.dialog.words["rules"].splitlines() == [*kept, added]
        assert ("At least 50%" in removed) == (kept != stored) and "Full credit" not in removed
        await staff.say("/cancel")
    removed = (await staff.say('/weights rules="equal Labs"')).partition("are removed or replaced")[2]
    assert "Full credit at 90%" in removed and "At least 50%" in removed


async def test_admission_counts_only_the_minimums_of_its_exam(
    course: Course, staff: Person, say: Say
) -> None:
    rules = "admission Sheets: 65% for A3; minimum Labs: 50%"
    await _do(staff, f'/weights Sheets 50: A1; Labs 50: A2 rules="{rules}" others=none')
    for marked, expected in (
        ("who is [minimums=unmet: not admitted]", "Carmen Dmitri Emeka"),
        ("who is [minimums=met: admitted] to [assignment: hw3]", "Amara Bilal"),
        ("who isnt admitted to [assignment: hw3]", "Carmen Dmitri Emeka"),
    ):
        reply = await say("students", marked)
        assert _named(reply) == expected and "Labs" not in reply, marked
    assert "Labs: needs" in await say("students", "who [minimums=unmet: lacks a minimum]")
    for tag in ("minimums=unmet", "state=outstanding"):
        reply = await say("message", f"tell those [students.{tag}: not admitted]: [text: See me]")
        assert _named(reply) == "Carmen Dmitri Emeka", tag
        await staff.say("/cancel")
    student = await course.sign_in("carmen")
    for line in ("/grades A3", "/grades A3 about=graded", "/assignments A3"):
        reply = await student.say(line)
        assert "Sheets · not met · 60% · below 65%" in reply and "Labs" not in reply, line
    assert "Minimums" not in await student.say("/assignments A2")


async def test_a_limit_is_called_temporary_only_if_it_can_end(course: Course, staff: Person) -> None:
    student = await course.sign_in("carmen")
    for least, ending in ((70, ", limited only while a minimum is not met"), (90, " Group")):
        await _do(staff, f'/weights Labs 100: A1 A2 rules="minimum Labs: {least}% else 45%" others=none')
        assert (await student.say("/progress")).startswith(f"Course total: 45%{ending}")


async def test_replies_to_single_requests(staff: Person, say: Say) -> None:
    await _do(staff, "/weights Homework 100: A1 A2 others=none")
    curve = "[rules.kind=curve: curve] [rules.name: hw1] by [rules.number: 2] [rules.number: points]"
    await say("set_weights", curve)
    assert staff.state.dialog and staff.state.dialog.words["rules"] == "curve A1: 2 points"
    for intent, marked, expected in (
        ("sections", "which lab is [search: Amara] in", "no section"),
        ("change_settings.quiet_hours", "nothing after [quiet.from: 9pm]", "21:00-07:00"),
        ("change_settings.digest", "a digest at [digest: 7] each [digest: evening]", "19:00"),
        (
            "changeassignment.due",
            "[assignment: hw3] [due.direction=earlier: forward] to [due: Monday]",
            "16 Nov",
        ),
        ("approve", "let [request=all: them all] in", "no requests to join"),
        ("none", "don't release the essay yet", "nothing has changed"),
        ("release", "release [item.assignment: hw3]", "has no draft grades"),
        ("change_section", "add [add: Zed Young] to [section: Red]", "Nobody in the course"),
        ("change_week", "call [week: week 6 Second] [title: thoughts]", "Title: Second thoughts"),
        (
            "answer",
            "answer [question.student: Emeka]: [text: Yes, both.]",
            "Which question?",
        ),
        ("changeassignment.due", "move [assignment: hw2] to [due: November 20]", "20 Nov 2026 18:00"),
        (
            {"changeassignment.due": 0.6, "extend": 0.4},
            "extend [assignment: hw2] by [due: a day] for everyone except [except: Amara]",
            "I cannot make an exception",
        ),
    ):
        await staff.say("/cancel")
        assert expected in await say(intent, marked)
    assert _named(await staff.press("Grant an extension")) == "Bilal Carmen Dmitri Emeka"


async def test_the_cards_of_a_poll(staff: Person, say: Say) -> None:
    card = await say("poll", "poll: [question: Is it safe?] [choices: always] / [choices: never]")
    assert card.index("Is it safe?") < card.index("always")
    await staff.say("yes")
    assert "Close the poll? Is it safe?" in " ".join((await say("run_poll", "[step=close: end] it")).split())


async def test_two_changes_of_one_assignment_share_a_card(staff: Person, say: Say) -> None:
    changes = "[assignment: hw2] has [points: 33] points, and allow [attempts: 2] attempts"
    await say("changeassignment", changes, second=", and")
    await staff.say("yes")
    await say("correction", "same for [assignment: hw3]")
    assert staff.state.dialog
    assert staff.state.dialog.words.items() >= {"assignment": "A3", "points": "33", "attempts": "2"}.items()


async def test_a_students_own_record(course: Course, staff: Person, say: Say) -> None:
    await _do(staff, "/weights One 50: A1; Two 25: A2; Three 25: A3 others=none")
    amara = await course.sign_in("amara")
    scores = "what if I get [score: 100%] on [on: hw2] and [score: 50%] on [on: hw3]"
    answer = await say("progress.supposed", scores, amara)
    assert answer.count("would be") == 1 and "would be 77.5%" in answer
    assert (await say("progress.supposed", scores.replace(" and ", " or "), amara)).count("would be") == 2
    assert "only your own" in await say("progress", "how is [student: Bilal] doing", amara)
    await _do(staff, "/grade S5 1 Short.")
    assert (await say("grades", "my grades under [below: 50%]", amara)).startswith("0 of 1 grade")
    await _do(staff, "/release S5")
    for conditions, count in {"below=80%": 1, "atmost=80%": 2, "above=16": 0, "atleast=16": 1}.items():
        assert (await amara.say(f"/grades {conditions}")).startswith(f"{count} of 2 grades")
    lowest = await amara.say("/grades sort=lowest")
    assert lowest.index("Short.") < lowest.index("See page 1.")


async def test_an_extension_is_taken_back(staff: Person, say: Say) -> None:
    await _do(staff, '/extend A2 amara "20 nov 18:00"')
    card = await say("extend", "[due=usual: the normal date] for [student: Amara]")
    assert card.startswith("Take back the extension")
    assert "10 Nov 2026 18:00" in await staff.say("yes")
    assert "has no extension" in await staff.say("/extend A2 amara usual")


async def test_late_work_is_excused(course: Course, staff: Person) -> None:
    await _do(await course.sign_in("emeka"), "/submit A1 My solution.")
    assert _named(await staff.say("/students assignment=A1 state=late")) == "Emeka"
    assert "3 Nov 2026 12:01" in await staff.say("/extend A1 emeka handin")
    assert "has until" in await staff.say("yes")
    assert not _named(await staff.say("/students assignment=A1 state=late"))
    for student in "emeka", "amara":
        assert "has not handed in" in await staff.say(f"/extend A1 {student} handin")


async def test_a_supposed_mark_and_the_best_total(course: Course, staff: Person, say: Say) -> None:
    await _do(staff, "/weights One 50: A1; Two 50: A2 others=none")
    amara = await course.sign_in("amara")

    async def suppose(score: str) -> str:
        return await say("progress.supposed", f"{score} in [on: hw2]", amara)

    assert "no letter grades" in await suppose("mit einer [score: 2,3]")
    await _do(staff, "/letters A 90; B 80; 2,3 70; F 0")
    assert "would be 80%" in await suppose("with a [score: B]")
    for mark in "mit einer [score: 2,3]", "with [score: 2.3]":
        assert "would be 75%" in await suppose(mark)
    assert "With 2.3 /" in await suppose("mit [score: 2,3] Punkten")
    assert "you reach 90%" in await say("progress.needed", "the best grade I can still reach", amara)


async def test_names_that_fit_several(staff: Person, say: Say) -> None:
    await _do(staff, *(f'/newassignment "Appraisal {number}" 10 +7d Write.' for number in (1, 2)))
    assert "“appraisals" in await say("pending", "how many appraisals are left to grade")
    administrator = await staff.course.sign_in("admin")
    await _do(administrator, "/rename bilal Hannah Pruitt", "/rename carmen Hannah Seidel")
    for marked, expected in {
        "both [students: Hannahs] from [assignment: hw2]": ["Excuse 2 students"],
        "[students: Hannahs] [assignment: hw2]": ["Pruitt", "Seidel", "Which"],
        "[students: Amara] from all [assignment: appraisals]": ["Appraisal 1?", "Appraisal 2?"],
    }.items():
        reply = await say("excuse", f"excuse {marked}")
        assert all(words in reply for words in expected), reply
        await staff.say("/cancel")


@pytest.mark.parametrize(
    "work",
    [
        "[assignment=all: all] [assignment: problem sets]",
        "[assignment=all: all problem sets]",
        "all the [assignment: problem sets]",
        "[assignment=all: every] [assignment: problem set]",
    ],
)
async def test_all_of_a_series_are_no_other_assignments(staff: Person, say: Say, work: str) -> None:
    await _do(staff, *(f'/newassignment "Problem set {number}" 10 +7d Solve.' for number in (1, 2)))
    card = await say("changeassignment", f"allow [attempts: 2] attempts on {work}")
    assert card.count("Change ") == card.count("Change Problem set") == 2
    assert "did not use" not in card


async def test_a_reason_for_a_regrade_is_a_clause_or_the_whole_request(course: Course, say: Say) -> None:
    amara = await course.sign_in("amara")
    for marked, reason in {
        "regrade [assignment: hw1]: [reason: page 2] is there": "page 2 is there",
        "i think [assignment: hw1] [reason: got too little]": "i think hw1 got too little",
    }.items():
        await say("regrade", marked, amara)
        assert amara.state.dialog.words == {"assignment": "A1", "reason": reason}
        await amara.say("/cancel")


async def test_a_text_keeps_its_first_sentence_and_a_title_its_middle(staff: Person, say: Say) -> None:
    await say("announce", "Good luck to everyone! [text: The exam is in room 4.]")
    assert staff.state.dialog.words["text"] == "Good luck to everyone! The exam is in room 4."
    await staff.say("/cancel")
    await say("change_course.title", "the course is [title: BIO 210] Marine [title: Ecology]")
    assert staff.state.dialog.words["title"] == "BIO 210 Marine Ecology"


async def test_an_exception_is_not_muted(staff: Person) -> None:
    card = await staff.say("mute everything except marks")
    assert "polls" in card and "grades" not in card


async def test_a_further_target_joins_the_card(staff: Person, say: Say) -> None:
    await say("excuse", "excuse [students: Amara] from [assignment: hw2]")
    assert _named(await say("correction", "[students: Bilal] too")) == "Amara Bilal"
    await say("correction", "[assignment: hw3] as well")
    card = await say("correction", "also the [assignment: essay]")
    assert all(title in card for title in ("A counter", "Five logs", "Essay")) and "did not use" not in card
    await staff.say("yes")
    assert _named(await staff.say("/students assignment=A3 state=excused")) == "Amara Bilal"
    await say("grade", "[submission.student: Amara] gets [points: 9] on [submission.assignment: hw2]")
    assert _named(await say("correction", "[submission.student: Emeka] too")) == "Amara Emeka"


async def test_a_further_student_can_have_another_date(say: Say) -> None:
    await say("extend", "give [student: Amara] until [due: 20 nov] for [assignment: hw2]")
    assert _named(await say("correction", "no, [student: Bilal], and also until [due: 21 nov]")) == "Bilal"
    card = await say("correction", "[student: Carmen] too, until [due: 23 nov]")
    assert _named(card) == "Bilal Carmen" and "21 Nov" in card and "23 Nov" in card
    assert "Which of these" in await say("correction", "[student: Emeka] too")


async def test_an_export_of_the_list_above(staff: Person, say: Say) -> None:
    for intent, marked, expected in (
        ("exportstudents", "export that", "2 rows"),
        ("exportstudents", "download [assignment=that: that]", "2 rows"),
        ("exportstudents", "is it possible to export this class", "8 rows"),
        ("gradebook.export", "export this as [form=csv: csv]", "“this”"),
    ):
        await staff.say("/students assignment=A1 below=15")
        assert expected in await say(intent, marked), marked


async def test_weeks_count_the_materials_of_a_course_without_weeks(say: Say) -> None:
    assert (await say("materials", "notes for [which.week: wk 8]")).startswith("Raft: leader election")
    assert "Nothing in the course" in await say("materials", "notes for [which.week: week 14]")
    card = await say("withdrawmaterial", "take down the [material.week: week 12] notes")
    assert "Storage and durability" in card and "Transactions" not in card


async def test_a_text_does_not_swallow_the_next_order(staff: Person, say: Say) -> None:
    for rest, is_feedback in {
        ". Release it.": False,
        " and release it": False,
        ". When the office has opened again after the long break at the end of term, excuse Bilal.": False,
        ". Release the lock earlier.": True,
    }.items():
        card = await say("grade", f"give [submission: S4] [points: 12], [feedback: I like it]{rest}")
        assert staff.state.dialog
        assert staff.state.dialog.words["feedback"] == "I like it" + rest * is_feedback
        assert ("did not use" in card) != is_feedback, card
        await staff.say("/cancel")


async def test_a_date_after_a_colon_stays_a_date(course: Course, say: Say) -> None:
    amara = await course.sign_in("amara")
    await amara.say("/moretime")
    await say("correction", "for [assignment: hw3]: until [due: 25 nov], [text: I am ill]", amara)
    assert amara.state.dialog
    assert amara.state.dialog.words["due"].startswith("2026-11-25")


async def test_an_untagged_count_of_one_is_shown(staff: Person, say: Say) -> None:
    await staff.say("/takeattendance absent=bilal rest=present")
    assert "“one absence" in await say(
        "gradeattendance", "grade attendance, [points: 5] points, bar one absence"
    )


async def test_a_day_is_enough_if_no_register_has_that_name(staff: Person, say: Say) -> None:
    await staff.say("/takeattendance absent=bilal rest=present")
    reply = await say("attendance", "wer [only=absent: fehlte] [day: heute] im [day.register: Kolleg]")
    assert _named(reply) == "Bilal" and "Kolleg" in reply


async def test_a_possible_correction_of_a_card_beats_a_request_to_read(staff: Person, say: Say) -> None:
    await say("extend", "[student: Bilal] [due: two days] [assignment: hw2]")
    await say({"stats": 0.6, "correction": 0.4}, "[assignment: hw3] I mean")
    assert staff.state.dialog.words["assignment"] == "A3"


async def test_a_second_grade_is_for_the_same_student(staff: Person, say: Say) -> None:
    first = "[submission.student: Amara] [points: 9] [submission.assignment: hw2]"
    await say("grade", f"{first} then her [submission.assignment: hw1] [points: 7]", second="then")
    await staff.press("Confirm")
    assert staff.state.dialog.words["submission"] == "S1"
