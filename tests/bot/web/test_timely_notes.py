"""The chat says what could cost points or show a draft, at the moment when somebody can still prevent it."""

import csv

import pytest

from bot.core.messages import OutgoingFile, Reply
from bot.core.richtext import plain
from tests.bot.web.client import buttons_of, text_of
from tests.bot.web.panels import hand_in, overview, place, titles
from tests.bot.web.timely_notes import HOUR, confirm, room
from tests.cards.course import _archive
from tests.main_buttons.tables import tables

__all__ = ["room"]

pytestmark = pytest.mark.slow


async def test_files_for_other_systems_have_drafts_only_after_a_choice(room):
    grace = await room.open("grace")
    await confirm(grace, "/newassignment Exam 100 +1h paper=yes Room 1.")
    await confirm(grace, "/importgrades", "Import", grades=b"username,A1\nada,77\n")
    await confirm(grace, "/release A1", "Release")
    assert (await grace.say("/gradebook canvas", blocks=True))["files"]
    await confirm(grace, "/importgrades", "Import", grades=b"username,A1\nlinus,55\n")
    for form in ("canvas", "moodle"):
        assert not (await grace.say(f"/gradebook {form}"))["files"]
        for label, has_draft in (("Only released grades", False), ("Include draft grades", True)):
            assert not (await grace.say(f"/gradebook {form}", blocks=True))["files"]
            content = await grace.download((await grace.press(label))["files"][0])
            assert (b"77" in content, b"55" in content) == (True, has_draft)
    assert not (await grace.say("/gradebook csv drafts=no"))["files"]


async def test_the_button_for_a_release_leads_to_its_card(room):
    grace = await room.open("grace")
    await confirm(grace, "/newassignment Exam 100 +1h paper=yes Room 1.")
    await confirm(grace, "/importgrades", "Import", grades=b"username,A1\nada,77\n")
    for fields in {"blocks": True}, {}:
        await grace.say("/cancel")
        await grace.say("/pending", **fields)
        assert "Release 1 grade of Exam?" in text_of(await grace.press("Release 1"))


async def test_a_dropped_file_is_named_also_beside_a_new_one(room):
    grace, ada = await room.open("grace"), await room.open("ada")
    await confirm(grace, "/newassignment Essay 10 +1h Write.")
    await confirm(ada, "/submit A1", "Hand in", a=b"One", b=b"Two")
    assert "Not in this attempt: a.txt" in await confirm(ada, "/submit A1", "Hand in", b=b"Three")
    assert "Not in this attempt: b.txt" in await confirm(ada, "/submit A1", "Hand in", b2=b"Four")


async def test_totals_and_exports_name_what_they_leave_out(room):
    grace, ada = await room.open("grace"), await room.open("ada")
    await confirm(grace, "/newassignment Essay 10 +1h Write.")
    await confirm(grace, "/newassignment Later 10 +9d Write.")
    await confirm(grace, "/newquiz Drill +1h practice=yes", quiz=b"Which?\n- one\n* two\n")
    await confirm(ada, "/submit A1 A majority.", "Hand in")
    room.ahead_seconds = 2 * HOUR
    await confirm(grace, "/weights All 100: A1 A2")
    for form in ("", "canvas", "moodle", "long", "csv"):
        text = text_of(await grace.say(f"/gradebook {form}", blocks=True))
        assert "1 submission is not graded yet" in text


async def test_cards_name_what_a_new_attempt_and_an_import_leave_behind(room):
    grace, ada = await room.open("grace"), await room.open("ada")
    await confirm(grace, "/newassignment Essay 10 +1h best=yes Write.")
    await confirm(ada, "/submit A1", "Hand in", a=b"One", b=b"Two")
    await grace.say("/grade S1 9")
    assert "Not in this attempt: a.txt. " in await confirm(ada, "/submit A1", "Hand in", b=b"Three")
    await grace.say("/grade S2 8")
    assert "grades of all attempts" in await confirm(
        grace, "/importgrades", "Import", a=b"username,A1\nada,5"
    )


async def test_the_time_of_a_page_counts_only_if_somebody_with_the_permission_accepts_it(room):
    room.classroom.seat("uma", "Uma", "assistant", "correct horse uma")
    grace, ada, uma = await room.open("grace"), await room.open("ada"), await room.open()
    await uma.sign_in("uma", "correct horse uma")
    await confirm(grace, "/newassignment Essay 10 +1h late=10%/day Write.")
    room.ahead_seconds = 2 * HOUR
    await ada.say("/submit A1 A majority.", waitedMs=1500 * HOUR)
    assert "Late penalty: up to 10%" in text_of(await ada.press("Hand in"))
    for page in (uma, grace):
        shown = [await page.shows("Sent in time")]
        shown += [await page.say(f"/submissions {words}") for words in ("S1", "waiting=yes")]
        offers = [any("Accept" in button["label"] for button in buttons_of(each)) for each in shown]
        assert offers == [page is grace] * 3


async def test_an_assignment_without_tests_offers_to_add_them(room):
    grace = await room.open("grace")
    await confirm(grace, "/newassignment Leap 10 +1h Write.")
    await grace.say("A1", blocks=True)
    await grace.press("Add tests")
    tests = await grace.upload("test_leap.py", b"def test_leap(): pass")
    assert "Test all work for Leap" in text_of(await grace.say(files=[tests]))


@pytest.mark.parametrize("command", ["/importgrades", "/importfeedback"])
async def test_an_import_asks_about_the_late_penalty_only_if_that_changes_a_score(room, command):
    async def send(content: bytes, *, blocks: bool = True) -> str:
        await grace.say("/cancel")
        if command == "/importfeedback":
            file = await grace.upload("back.zip", _archive({"grades.csv": content}))
        else:
            file = await grace.upload("grades.csv", content)
        return text_of(await grace.say(command, files=[file], blocks=blocks))

    grace, ada, linus = [await room.open(each) for each in ("grace", "ada", "linus")]
    await confirm(grace, "/newassignment Essay 10 +1h late=10%/day Write.")
    await confirm(linus, "/submit A1 In time.", "Hand in")
    room.ahead_seconds = 2 * HOUR
    await confirm(ada, "/submit A1 Late.", "Hand in")
    assert "Import 1 grade" in await send(b"username,Essay\nlinus,7")
    assert "This work was late" in await send(b"username,Essay (A1)\nada,7")
    assert "This work was late" in await send(b"username,Essay\nada,7", blocks=False)
    assert "= 6" in await send(b"username,assignment,points\nada,Essay,7")
    unchanged = "up to date" if command == "/importgrades" else "no new feedback"
    for points, answer, score in ((10, "Deduct", 9), (7, "It is already", 7)):
        assert "This work was late" in await send(b"username,Essay\nlinus,7\nada,%d" % points)
        await grace.press(answer)
        await grace.press("Import")
        assert unchanged in await send(b"username,Essay\nlinus,7\nada,%d" % score)


@pytest.mark.parametrize("form", ["csv", "xlsx", "long", "canvas", "moodle"])
async def test_an_export_imports_back_without_a_second_late_penalty(room, form):
    async def send(content: bytes, option: str = "") -> str:
        await grace.say("/cancel")
        file = await grace.upload(export["name"], content)
        return text_of(await grace.say(f"/importgrades {option}", files=[file], blocks=True))

    grace, ada, linus = [await room.open(each) for each in ("grace", "ada", "linus")]
    await confirm(grace, "/newassignment Essay 100 +1h late=10%/day Write.")
    room.ahead_seconds = 2 * HOUR
    for student in (ada, linus):
        await confirm(student, "/submit A1 Late.", "Hand in")
    await confirm(grace, "/importgrades deduct=yes", "Import", grades=b"username,Essay\nada,87.5\nlinus,65")
    export_line = f"/gradebook {form} drafts=yes"
    (export,) = (await grace.say(export_line))["files"]
    content = await grace.download(export)
    for option in ("", "deduct=no", "deduct=yes"):
        assert "all 2 grades are up to date" in await send(content, option)
    if form in {"csv", "xlsx", "long"}:
        return
    for points, answer, score in ((b",70", "Deduct", b",60"), (b",40", "It is already", b",40")):
        edited = await grace.upload(export["name"], content.replace(b",55", points))
        await grace.say("/cancel")
        asked = await grace.say("/importgrades", files=[edited], blocks=True)
        assert buttons_of(asked)[0]["label"] == "It is already deducted"
        question, _repeated = text_of(asked).split("These repeat")
        assert ("Linus" in question, "Ada" in question) == (True, False)
        await grace.press(answer)
        await grace.press("Import")
        (again,) = (await grace.say(export_line))["files"]
        assert await grace.download(again) == content.replace(b",55", score)
    await send(content, "deduct=yes")
    await grace.press("Import")
    (again,) = (await grace.say(export_line))["files"]
    assert await grace.download(again) == content


async def test_a_changed_score_of_the_own_export_includes_the_penalty_but_a_first_one_may_not(room):
    async def send(content: bytes) -> str:
        file = await grace.upload("grades.csv", content)
        return text_of(await grace.say("/importgrades", files=[file], blocks=True))

    async def exported(form: str) -> bytes:
        return await grace.download((await grace.say(f"/gradebook {form}"))["files"][0])

    async def imported() -> list[int]:
        await grace.press("Import")
        return [int(row["score"]) for row in csv.DictReader((await exported("long")).decode().splitlines())]

    grace, ada, linus = [await room.open(each) for each in ("grace", "ada", "linus")]
    await confirm(grace, "/newassignment Essay 100 +1h late=10%/day Write.")
    room.ahead_seconds = 2 * HOUR
    for student in (ada, linus):
        await confirm(student, "/submit A1 Late.", "Hand in")
    await grace.say("/grade S1 65")
    assert "Import 1 grade" in await send((await exported("csv")).replace(b",55", b",70"))
    assert await imported() == [70]

    question = await send(b"username,Essay,Current Points at export\nada,80,ada A1:70\nlinus,50,linus")
    assert ("Linus" in question, "Ada" in question) == (True, False)
    await grace.press("Deduct")
    assert await imported() == [80, 40]


@pytest.mark.parametrize(
    ("command", "cells", "answer", "scores"),
    [
        ("/importgrades", (6, 4), "It is already", (6, 4)),
        ("/importgrades", (6, 4), "Deduct from all", (5, 3)),
        ("/importgrades", (6, 7), "Deduct from new", (6, 6)),
        ("/importgrades", (8, 7), "Deduct from new", (8, 6)),
        ("/importgrades", (8, 7), "Deduct from all", (7, 6)),
        ("/importfeedback", (6, 7), "Deduct from new", (6, 6)),
        ("/importfeedback", (8, 7), "Deduct from all", (7, 6)),
    ],
)
async def test_staff_decide_about_points_that_repeat_a_reduced_score(room, command, cells, answer, scores):
    """For the essay, Ada had 6 and has 8 after the penalty, and Linus has 4. The proof's column stays."""

    async def send(essays: tuple[int, int], option: str = "") -> str:
        content = b"username,Essay,Proof\nada,%d,2\nlinus,%d," % essays
        if command == "/importfeedback":
            file = await grace.upload("back.zip", _archive({"grades.csv": content}))
        else:
            file = await grace.upload("grades.csv", content)
        return text_of(await grace.say(f"{command} {option}", files=[file], blocks=True))

    async def imported() -> list[int]:
        await grace.press("Import")
        export = await grace.download((await grace.say("/gradebook long"))["files"][0])
        return [int(row["score"]) for row in csv.DictReader(export.decode().splitlines())]

    grace, ada, linus = [await room.open(each) for each in ("grace", "ada", "linus")]
    for title in ("Essay", "Proof"):
        await confirm(grace, f"/newassignment {title} 10 +1h late=10%/day Write.")
    room.ahead_seconds = 2 * HOUR
    for student, assignment in ((ada, "A1"), (linus, "A1"), (ada, "A2")):
        await confirm(student, f"/submit {assignment} Late.", "Hand in")
    for grade in ("S1 7", "S1 9 replaces=v1", "S2 5", "S3 3"):
        await grace.say(f"/grade {grade}")
    assert f"includes the late penalty:\n• Ada, Essay: {cells[0]}" in await send(cells)
    await grace.press(answer)
    assert await imported() == [scores[0], 2, scores[1]]
    assert "only them with deduct=all" in await send(scores)
    await grace.say("/cancel")
    await send(scores, "deduct=all")
    assert await imported() == [scores[0] - 1, 1, scores[1] - 1]


async def exported(grace, form: str) -> tuple[str, list[list[str]]]:
    reply = await grace.say(f"/gradebook {form}", blocks=True)
    reply = reply if reply["files"] else await grace.press("Only released grades")
    (file,) = reply["files"]
    sent = OutgoingFile(file["name"], "", await grace.download(file))
    (rows,) = tables(Reply(plain(""), files=(sent,)))
    return text_of(reply), [[*row.values()] for row in rows]


async def test_a_draft_correction_clears_no_released_grade_in_another_system(room):
    grace = await room.open("grace")
    await confirm(grace, "/newassignment Exam 100 +1h paper=yes Room 1.")
    await confirm(grace, "/importgrades", "Import", grades=b"username,A1\nada,77\nlinus,95\n")
    await confirm(grace, "/release A1", "Release")
    await confirm(grace, "/importgrades", "Import", grades=b"username,A1\nada,80\n")
    assert [row[-2:] for row in (await exported(grace, "moodle"))[1]] == [["77", "77"], ["95", "95"]]


async def test_without_weights_no_system_gets_a_total_that_leaves_out_missing_work(room):
    grace = await room.open("grace")
    for title in ("Exam", "Oral"):
        await confirm(grace, f"/newassignment {title} 100 +1h paper=yes Room 1.")
    await confirm(grace, "/importgrades", "Import", grades=b"username,A1,A2\nada,70,50\nlinus,95,\n")
    for assignment in ("A1", "A2"):
        await confirm(grace, f"/release {assignment}", "Release")
    room.ahead_seconds = 2 * HOUR
    text, rows = await exported(grace, "registrar")
    assert [row[2] for row in rows] == ["60", "", ""] and "no letter grades" in text
    text, rows = await exported(grace, "moodle")
    assert [row[-1] for row in rows] == ["60", ""] and "Map the column “Username”" in text


async def test_totals_for_other_systems_and_the_registrar_have_only_released_grades(room):
    grace = await room.open("grace")
    for title in ("Exam", "Oral"):
        await confirm(grace, f"/newassignment {title} 100 +1h paper=yes Room 1.")
    await confirm(grace, "/weights Exams 100: A1 A2")
    await confirm(grace, "/letters A 90, B 70, F")
    await confirm(grace, "/importgrades", "Import", grades=b"username,A1\nada,77\nlinus,95\n")
    await confirm(grace, "/release A1", "Release")
    await confirm(grace, "/importgrades", "Import", grades=b"username,A2\nada,11\n")
    for is_hidden in (False, True):
        for form in ("canvas", "moodle"):
            assert [row[-2:] for row in (await exported(grace, form))[1][-2:]] == [["77", "77"], ["95", "95"]]
        text, rows = await exported(grace, "registrar")
        assert rows == [["", "Ada", "", ""], ["", "Edsger", "", ""], ["", "Linus", "95", "A"]]
        assert "2 students have no result yet" in text
        await confirm(grace, "/release A2", "Release")
        assert (await exported(grace, "registrar"))[1][0] == ["", "Ada", "44", "F"]
        if not is_hidden:
            await confirm(grace, "/hidegrades A2", "Hide")


async def test_several_files_are_offered_only_to_commands_that_keep_them(room):
    grace = await room.open("grace")
    for blocks in (False, True):
        files = [await grace.upload(f"{name}.md", name.encode()) for name in ("atoms", "bonds")]
        offered = [each["label"] for each in buttons_of(await grace.say(files=files, blocks=blocks))]
        assert "New quiz" not in offered, offered
    kept = text_of(await grace.press("Publish a week"))
    assert "atoms" in kept and "bonds" in kept


async def test_a_word_becomes_a_student_only_where_one_is_expected(room):
    grace = await room.open("grace")
    await confirm(grace, "/newassignment Essay 10 +30d Write.")
    messages = "show me smth about the grades", "is there smtih to grade", "is prolly due this week"
    await confirm(await room.open("root"), "/adduser ps student Polly Smith", "A sign-in link")
    for message in messages:
        reply = text_of(await grace.say(message))
        assert "Polly" not in reply or reply.startswith(("Gradebook: 4 students", "4 students"))
        await grace.say("/cancel")
    assert "Polly Smith" in text_of(await grace.say("how is smtih doing"))
    assert "cannot make an exception" in text_of(await grace.say("release the essay grades except smtih"))


async def test_held_work_is_neither_overdue_nor_unlisted(room) -> None:
    grace = await room.open("grace")
    await grace.say("/newassignment Essay 10 +1h Write about it.")
    await grace.press("Confirm")
    room.ahead_seconds = 2 * HOUR
    ada = await room.open("ada")
    await grace.say('/upload "Essay solution" notify=no', files=[await grace.upload("essay.md", b"So.")])
    assert "Overdue" in text_of(await overview(ada))
    await hand_in(ada)
    assert "Overdue" not in text_of(await ada.request("GET", "api/overview?fresh=1"))
    assert titles(await place(ada, "submissions")) == ["Essay"]
