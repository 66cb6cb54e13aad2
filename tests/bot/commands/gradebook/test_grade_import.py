"""/importgrades does what its card shows, and lists errors by line."""

from collections.abc import Awaitable, Callable
from datetime import timedelta

import pytest

from bot.client import Grade, LatePolicy, LmsClient, LmsError, NewDisabling, NewName
from bot.commands.gradebook import grade_import, grade_requests
from bot.commands.grading.rubric_input import Marks
from bot.content.tables import csv_files
from bot.content.tables.csv_files import BadSheet, row_problems
from bot.core.bad_values import BadValue
from bot.core.declarations.confirmation import PREPARED, Card
from bot.core.i18n import N_, using_language
from bot.core.messages import Reply
from storage.state.models.grading import GradeVersion
from tests.bot.commands.chatting import Chat
from tests.bot.commands.conftest import Clock
from tests.solo.classroom import SoloClassroom

pytestmark = pytest.mark.slow

Chats = Callable[[str], Awaitable[Chat]]
BOTH = b"SIS Login ID,Clocks (A1)\nada,8\nlinus,7\n"


@pytest.fixture
async def grace(chat: Chats, clock: Clock) -> Chat:
    """Ada (S1) and Linus (S2) have handed in A1, of ten points; Edsger has not."""
    grace = await chat("grace")
    await grace.run("newassignment", title="Clocks", points=10, due=clock() + timedelta(days=1))
    for student in ("ada", "linus"):
        await (await chat(student)).run("submit", assignment="A1", text="Ticks.")
    return grace


async def card_of(chat: Chat, content: bytes) -> Card:
    confirm = chat.preview("importgrades")
    shown = await confirm({"file": (chat.attach("grades.csv", content),)})
    assert isinstance(shown, Card)
    return shown


async def take(chat: Chat, content: bytes, basis: str) -> str:
    values = {"file": (chat.attach("grades.csv", content),), PREPARED: basis}
    return (await chat.run("importgrades", **values)).text.plain


async def points(client: LmsClient, grace: Chat) -> dict[str, tuple[int, int]]:
    grades = await client.as_user(grace.token).get_all(Grade)
    return {grade.id: (grade.points, grade.version) for grade in grades}


async def test_what_the_card_showed_is_imported_once_however_often_it_is_asked_for(
    grace: Chat, client: LmsClient
) -> None:
    card = await card_of(grace, BOTH)
    assert "2 new, 0 changed, 0 unchanged" in card.reply.text.plain
    first = await take(grace, BOTH, card.prepared)
    values = {"file": (grace.attach("grades.csv", BOTH),), PREPARED: card.prepared}
    assert (await grace.run_again("importgrades", **values)).text.plain == first
    assert await points(client, grace) == {"S1": (8, 1), "S2": (7, 1)}


async def test_a_grade_given_since_the_card_keeps_the_import_out(grace: Chat, client: LmsClient) -> None:
    card = await card_of(grace, BOTH)
    await grace.run("grade", submission="S1", points=Marks(500))
    with pytest.raises(LmsError) as caught:
        await take(grace, BOTH, card.prepared)
    assert caught.value.code == "ABORTED"
    assert await points(client, grace) == {"S1": (5, 1)}


async def test_another_file_than_the_one_checked_is_not_imported(grace: Chat, client: LmsClient) -> None:
    card = await card_of(grace, BOTH)
    with pytest.raises(BadValue, match="has changed since I checked it"):
        await take(grace, BOTH.replace(b"8", b"9"), card.prepared)
    assert await points(client, grace) == {}


async def test_a_file_with_an_old_username_gives_the_grade_to_its_owner(
    grace: Chat, chat: Chats, client: LmsClient
) -> None:
    await client.as_user((await chat("root")).token).post(
        "rename-ada", NewName(username="ada", new_username="lovelace")
    )
    card = await card_of(grace, BOTH)
    await take(grace, BOTH, card.prepared)
    assert {each.student: each.points for each in await client.as_user(grace.token).get_all(Grade)} == {
        "lovelace": 8,
        "linus": 7,
    }


async def test_a_column_is_known_with_the_number_that_canvas_puts_behind_its_name(grace: Chat) -> None:
    by_canvas = BOTH.replace(b"Clocks (A1)", b"Clocks (A1) (448213)")
    assert "2 new, 0 changed, 0 unchanged" in (await card_of(grace, by_canvas)).reply.text.plain


async def test_work_that_was_not_handed_in_gets_its_grade_once_the_card_has_said_so(
    grace: Chat, client: LmsClient
) -> None:
    content = b"SIS Login ID,Clocks (A1)\nada,8.5\nlinus,EX\nedsger,11\n"
    card = await card_of(grace, content)
    shown = card.reply.text.plain
    assert "1 grade has more than the maximum points, as a bonus.\n1 grade is for work that was not" in shown
    assert (
        "Edsger, Clocks · New · 11 / 10\n• Ada, Clocks · New · 8.5 / 10\n• Linus, Clocks · New · excused"
        in shown
    )
    await take(grace, content, card.prepared)
    grades = await client.as_user(grace.token).get_all(Grade)
    assert [(each.student, each.earned, each.excused, each.recorded) for each in grades] == [
        ("ada", 850, False, False),
        ("linus", 0, True, False),
        ("edsger", 1_100, False, True),
    ]
    with pytest.raises(BadValue, match="all 3 grades are up to date"):
        await card_of(grace, content)


@pytest.mark.parametrize("header", ["LastName,FirstName", "Student,Section"])
async def test_the_rows_of_canvas_that_are_about_nobody_are_skipped(grace: Chat, header: str) -> None:
    test_student = "Student,Test" if header.startswith("Last") else '"Student, Test",'
    rows = [f"{header},ID,SIS Login ID,Clocks (77)", "    Points Possible,,,,10", "Lovelace,Ada,5,ada,8"]
    card = await card_of(grace, "\n".join([*rows, f"{test_student},6,3f2a,1"]).encode())
    assert card.reply.text.plain.startswith("Import 1 grade")


async def test_a_version_that_the_file_was_made_from_guards_its_row(grace: Chat) -> None:
    await grace.run("grade", submission="S1", points=Marks(500))
    with pytest.raises(BadSheet) as caught:
        await card_of(grace, b"username,assignment,points,version\nlinus,A1,7,\nada,A1,8,3\n")
    assert [str(each) for each in caught.value.problems] == ["line 3: version: must be 1, you sent 3"]


@pytest.mark.parametrize(("limit", "most"), [("GRADES_MAX", 1), ("FEEDBACK_BYTES_MAX", 5)])
async def test_more_grades_than_fit_one_request_are_imported_with_one_command(
    grace: Chat, client: LmsClient, monkeypatch: pytest.MonkeyPatch, limit: str, most: int
) -> None:
    monkeypatch.setattr(grade_requests, limit, most)
    monkeypatch.setattr(grade_requests, "REQUESTS_UNANNOUNCED", 1)
    content = b"username,assignment,points,version,feedback\nada,A1,8,,Good.\nlinus,A1,7,,Fine.\n"
    with pytest.raises(BadSheet) as caught:
        await card_of(grace, content.replace(b",8,,", b",8,3,").replace(b",7,,", b",7,3,"))
    assert [each.line for each in caught.value.problems] == [2, 3]
    card = await card_of(grace, content)
    assert (
        "2 new, 0 changed, 0 unchanged\n• Ada, Clocks · New · 8 / 10\nFeedback: “Good.”\n• Linus"
        in card.reply.text.plain
    )
    grace.said.clear()
    assert "Imported 2 grades\n2 new, 0 changed" in await take(grace, content, card.prepared)
    assert [each.text.plain for each in grace.said if isinstance(each, Reply)] == [
        "Importing 2 grades. This can take a minute.",
    ]
    assert await points(client, grace) == {"S1": (8, 1), "S2": (7, 1)}


async def test_a_large_import_takes_effect_with_one_entry_and_only_once(
    grace: Chat, classroom: SoloClassroom, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(grade_requests, "GRADES_MAX", 1)
    values = {"file": (grace.attach("grades.csv", BOTH),), PREPARED: (await card_of(grace, BOTH)).prepared}
    counts = set()

    def count_grades(_: object) -> None:
        with classroom.reading():
            counts.add(GradeVersion.select().count())

    classroom.after_each(count_grades)
    first = await grace.run("importgrades", **values)
    assert await grace.run_again("importgrades", **values) == first
    assert counts == {0, 2}


async def test_a_grade_given_while_a_large_file_is_imported_leads_to_a_new_card(
    grace: Chat, client: LmsClient, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(grade_requests, "GRADES_MAX", 1)
    card = await card_of(grace, BOTH)
    await grace.run("grade", submission="S2", points=Marks(500))
    with pytest.raises(LmsError, match="nothing was imported") as caught:
        await take(grace, BOTH, card.prepared)
    assert caught.value.code == "ABORTED"
    assert await points(client, grace) == {"S2": (5, 1)}


async def test_of_many_changes_the_card_shows_some_and_counts_the_rest(
    grace: Chat, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(grade_import, "CHANGES_SHOWN", 1)
    shown = (await card_of(grace, BOTH)).reply.text.plain
    assert "Ada, Clocks · New · 8 / 10" in shown
    assert "Linus" not in shown
    assert "… and 1 more." in shown


def test_errors_in_rows_are_translated_and_have_line_numbers() -> None:
    out_of_range = N_("must be {min} to {max}, you sent {sent}", min=0, max=20, sent=25)
    wrong = {"grades": N_("must not be empty"), "grades[1].points": out_of_range}
    with using_language("de"):
        told = [str(problem) for problem in row_problems(LmsError("INVALID_ARGUMENT", "", "", wrong), [2, 5])]
    assert told == ["Zeile 5: points: muss zwischen 0 und 20 liegen, du hast 25 geschickt"]


async def test_a_gradebook_too_large_for_one_file_is_sent_in_files_that_are_taken(
    grace: Chat, monkeypatch: pytest.MonkeyPatch
) -> None:
    await take(grace, BOTH, (await card_of(grace, BOTH)).prepared)
    monkeypatch.setattr(csv_files, "ROWS_MAX", 1)
    reply = await grace.run("gradebook", form="long")
    assert [file.name for file in reply.files] == ["gradebook-long-1.csv", "gradebook-long-2.csv"]
    assert "Split into 2 files" in reply.text.plain
    for file in reply.files:
        with pytest.raises(BadValue, match="Nothing to import: the grade"):
            await card_of(grace, file.content)


async def test_a_grade_of_an_attempt_that_is_no_longer_the_newest_is_not_taken_for_the_new_one(
    grace: Chat, chat: Chats, clock: Clock
) -> None:
    await take(grace, BOTH, (await card_of(grace, BOTH)).prepared)
    (file,) = (await grace.run("gradebook", form="long")).files
    clock.pass_by(timedelta(minutes=1))
    await (await chat("ada")).run("submit", assignment="A1", text="Ticks and tocks.")
    with pytest.raises(
        BadSheet, match="line 2: the grade is for an earlier attempt, and ada has handed in again"
    ):
        await card_of(grace, file.content.replace(b",8,10,", b",9,10,"))


async def test_an_untouched_row_of_an_earlier_attempt_keeps_no_file_out(
    grace: Chat, chat: Chats, client: LmsClient
) -> None:
    await take(grace, BOTH, (await card_of(grace, BOTH)).prepared)
    made_before = await exported(grace, "long")
    await (await chat("alan")).run("grade", submission="S1", points=Marks(1000), replaces=1)
    await (await chat("ada")).run("submit", assignment="A1", text="Ticks and tocks.")
    changed = made_before.replace(b"S2,7,", b"S2,6,")
    await take(grace, changed, (await card_of(grace, changed)).prepared)
    assert await points(client, grace) == {"S1": (10, 2), "S2": (6, 2)}


async def test_a_changed_score_of_an_earlier_attempt_does_not_grade_what_nobody_has_read(
    grace: Chat, chat: Chats, client: LmsClient
) -> None:
    card = await card_of(grace, BOTH)
    await take(grace, BOTH, card.prepared)
    await (await chat("linus")).run("submit", assignment="A1", text="Ticks and tocks.")
    with pytest.raises(
        BadSheet, match="line 3: the grade is for an earlier attempt, and linus has handed in again"
    ):
        await card_of(grace, BOTH.replace(b"linus,7", b"linus,6"))
    named = b"username,assignment,submission,points\nlinus,A1,S3,6\n"
    await take(grace, named, (await card_of(grace, named)).prepared)
    assert await points(client, grace) == {"S1": (8, 1), "S2": (7, 1), "S3": (6, 1)}


async def test_who_has_handed_in_again_keeps_nobody_else_s_grade_out(
    grace: Chat, chat: Chats, client: LmsClient
) -> None:
    await take(grace, BOTH, (await card_of(grace, BOTH)).prepared)
    await (await chat("linus")).run("submit", assignment="A1", text="Ticks and tocks.")
    changed = BOTH.replace(b"ada,8", b"ada,9").replace(b"linus,7", b"linus,6")
    card = await card_of(grace, changed)
    assert card.reply.text.plain.splitlines()[1:6] == [
        "0 new, 1 changed, 0 unchanged",
        "Skipped, because the file is out of date:",
        "line 3: the grade is for an earlier attempt, and linus has handed in again: use /grade S3",
        "These grades are imported:",
        "• Ada, Clocks · Changed · 8 / 10 (Grace, Tue 3 Nov 2026 13:00 CET) → 9 / 10",
    ]
    await take(grace, changed, card.prepared)
    assert await points(client, grace) == {"S1": (9, 2), "S2": (7, 1)}


@pytest.mark.parametrize("hands_in", [False, True])
@pytest.mark.parametrize(
    "content",
    [
        b"SIS Login ID,Clocks (A1)\nada,0\nedsger,0\n",
        b"username,assignment,submission,points,version\nada,A1,S1,0,\nedsger,A1,S3,0,1\n",
        b"username,assignment,submission,points,version\nada,A1,S1,0,\nedsger,A1,S3,4,1\n",
    ],
)
async def test_an_old_file_does_not_bring_back_a_zero_that_has_ended(
    grace: Chat, chat: Chats, clock: Clock, client: LmsClient, content: bytes, hands_in: bool
) -> None:
    clock.pass_by(timedelta(days=2))
    zero = b"SIS Login ID,Clocks (A1)\nedsger,0\n"
    await take(grace, zero, (await card_of(grace, zero)).prepared)
    if hands_in:
        await (await chat("edsger")).run("submit", assignment="A1", text="Tocks.")
    else:
        await grace.run("extend", assignment="A1", student="edsger", due=clock() + timedelta(days=1))
    card = await card_of(grace, content)
    assert "line 3: the 0 points of edsger were for missing work and have ended" in card.reply.text.plain
    await take(grace, content, card.prepared)
    assert await points(client, grace) == {"S1": (0, 1)}
    real = b"SIS Login ID,Clocks (A1)\nedsger,6\n"
    await take(grace, real, (await card_of(grace, real)).prepared)
    assert await points(client, grace) == {"S1": (0, 1), "S4": (6, 1)}


@pytest.mark.parametrize(
    ("row", "complaint"),
    [
        ("linus,A1,S2,8", "linus has handed in again: use /grade S3"),
        ("linus,A1,S1,8", "must be an attempt of linus at Clocks"),
        ("linus,A1,S99,8", "must be an attempt of linus at Clocks"),
    ],
)
async def test_points_are_for_the_attempt_that_their_row_names_and_for_no_other(
    grace: Chat, chat: Chats, row: str, complaint: str
) -> None:
    await (await chat("linus")).run("submit", assignment="A1", text="Ticks and tocks.")
    with pytest.raises(BadSheet, match=complaint):
        await card_of(grace, f"username,assignment,submission,points\n{row}\n".encode())


async def test_a_new_attempt_gets_what_the_earlier_one_had_only_where_its_row_names_it(
    grace: Chat, chat: Chats, client: LmsClient
) -> None:
    await take(grace, BOTH, (await card_of(grace, BOTH)).prepared)
    await (await chat("linus")).run("submit", assignment="A1", text="Ticks and tocks.")
    with pytest.raises(BadValue, match="Nothing to import"):
        await card_of(grace, b"username,assignment,points\nlinus,A1,7\n")
    again = b"username,assignment,submission,points\nlinus,A1,S3,7\n"
    await take(grace, again, (await card_of(grace, again)).prepared)
    assert (await points(client, grace))["S3"] == (7, 1)


async def test_work_handed_in_since_the_card_does_not_get_the_grade_that_was_meant_for_the_earlier(
    grace: Chat, chat: Chats, client: LmsClient
) -> None:
    card = await card_of(grace, BOTH)
    await (await chat("linus")).run("submit", assignment="A1", text="Ticks and tocks.")
    with pytest.raises(BadSheet, match="linus has handed in again: use /grade S3"):
        await take(grace, BOTH, card.prepared)
    assert await points(client, grace) == {}


async def exported(chat: Chat, form: str) -> bytes:
    (file,) = [each for each in (await chat.run("gradebook", form=form)).files if each.name.endswith(".csv")]
    return file.content


async def test_grades_that_others_have_given_come_first_on_the_card_with_their_names(
    grace: Chat, chat: Chats, clock: Clock
) -> None:
    await take(grace, BOTH, (await card_of(grace, BOTH)).prepared)
    clock.pass_by(timedelta(hours=1))
    await (await chat("alan")).run("grade", submission="S2", points=Marks(1000), replaces=1)
    edited = (await exported(grace, "csv")).replace(b"ada,,8", b"ada,,9").replace(b"linus,,10", b"linus,,7")
    shown = (await card_of(grace, edited)).reply.text.plain.splitlines()
    assert shown[2:5] == [
        "1 of them replaces another grader's grade; it is listed first.",
        "• Linus, Clocks · Changed · 10 / 10 (Alan, Tue 3 Nov 2026 14:00 CET) → 7 / 10",
        "• Ada, Clocks · Changed · 8 / 10 (Grace, Tue 3 Nov 2026 13:00 CET) → 9 / 10",
    ]


async def test_what_a_grader_did_since_stays_unless_the_same_row_was_changed(
    grace: Chat, chat: Chats, client: LmsClient
) -> None:
    await take(grace, BOTH, (await card_of(grace, BOTH)).prepared)
    made_before = await exported(grace, "long")
    await (await chat("alan")).run("grade", submission="S2", points=Marks(1000), replaces=1)
    changed = made_before.replace(b"S1,8,", b"S1,9,")
    card = await card_of(grace, changed)
    assert "0 new, 1 changed, 1 unchanged" in card.reply.text.plain
    await take(grace, changed, card.prepared)
    assert await points(client, grace) == {"S1": (9, 2), "S2": (10, 2)}


async def test_feedback_changed_in_a_file_becomes_a_draft_with_the_points_of_before(
    grace: Chat, client: LmsClient
) -> None:
    await grace.run("grade", submission="S1", points=Marks(800), feedback="Good.")
    changed = (await exported(grace, "long")).replace(b"Good.", b"Look at page 3.")
    card = await card_of(grace, changed)
    assert "Ada, Clocks · Changed · 8 / 10\nFeedback: “Look at page 3.”" in card.reply.text.plain
    await take(grace, changed, card.prepared)
    grade = await client.as_user(grace.token).get(Grade, "S1")
    assert (grade.points, grade.feedback, grade.version) == (8, "Look at page 3.", 2)


async def test_a_text_that_an_import_replaces_is_shown_before_what_replaces_none(
    grace: Chat, chat: Chats
) -> None:
    await take(grace, BOTH, (await card_of(grace, BOTH)).prepared)
    await (await chat("alan")).run("feedback", submission="S2", text="Note by Alan")
    content = b"username,assignment,points,feedback\nada,A1,9,Good.\nlinus,A1,7,Fine.\n"
    shown = (await card_of(grace, content)).reply.text.plain.splitlines()
    assert shown[2:6] == [
        "• Linus, Clocks · Changed · 7 / 10",
        "Feedback: “Fine.” instead of “Note by Alan”",
        "• Ada, Clocks · Changed · 8 / 10 (Grace, Tue 3 Nov 2026 13:00 CET) → 9 / 10",
        "Feedback: “Good.”",
    ]


async def test_a_column_changed_in_vain_is_named_where_there_is_nothing_to_import(grace: Chat) -> None:
    await grace.run("grade", submission="S1", points=Marks(800))
    content = (await exported(grace, "long")).replace(b",0,0,8,draft", b",0,0,3,draft")
    with pytest.raises(BadValue, match=r"Nothing to import: [^\n]*\nSkipped: score\."):
        await card_of(grace, content)


async def test_a_file_that_a_program_wrote_anew_in_its_own_way_is_as_it_was(grace: Chat) -> None:
    await grace.run("grade", submission="S1", points=Marks(800))
    made = await exported(grace, "long")
    anew = made.replace(b",8,10,0,0,8,draft,1,", b",8.0,10,0,0.0,8.0,draft,1.0,")
    anew = anew.replace(b"2026-11-03T12:00:00Z", b"03.11.2026 12:00")
    assert b",1.0,Grace,03.11.2026 12:00," in anew
    with pytest.raises(BadValue, match="Nothing to import") as caught:
        await card_of(grace, anew)
    assert "Skipped" not in str(caught.value)


async def test_late_work_is_shown_with_what_lateness_leaves_before_and_after(
    grace: Chat, chat: Chats, clock: Clock
) -> None:
    late = LatePolicy(10, timedelta(days=1))
    await grace.run("newassignment", title="Late", points=20, due=clock() + timedelta(hours=1), late=late)
    clock.pass_by(timedelta(hours=2))
    await (await chat("ada")).run("submit", assignment="A2", text="Ticks.")
    await grace.run("grade", submission="S3", points=Marks(1800))
    shown = (await card_of(grace, b"username,assignment,points\nada,A2,17\n")).reply.text.plain
    assert "18 / 20, late (10%) −2 = 16 (Grace, " in shown
    assert " → 17 / 20, late (10%) −2 = 15" in shown


async def test_rows_of_who_was_disabled_since_are_passed_over_and_named(
    grace: Chat, chat: Chats, client: LmsClient
) -> None:
    await take(grace, BOTH, (await card_of(grace, BOTH)).prepared)
    made_before = await exported(grace, "csv")
    await client.as_user((await chat("root")).token).post(
        "keep-linus-out", NewDisabling(username="linus", disabled=True)
    )
    assert "Linus" not in (await grace.run("gradebook")).text.plain
    shown = (await card_of(grace, made_before.replace(b"ada,,8", b"ada,,9"))).reply.text.plain
    assert "0 new, 1 changed, 0 unchanged" in shown
    assert "Skipped: linus (disabled)." in shown


async def test_feedback_with_direction_marks_is_unchanged_in_an_exported_file(grace: Chat) -> None:
    await grace.run("grade", submission="S1", points=Marks(800), feedback="\u200fGood\u200e.\x85")
    with pytest.raises(BadValue, match="Nothing to import"):
        await card_of(grace, await exported(grace, "long"))


async def test_a_row_can_name_its_assignment_by_the_title(
    grace: Chat, client: LmsClient, clock: Clock
) -> None:
    content = b"username,assignment,points\nada,clocks,3\nlinus,a1,4\n"
    await take(grace, content, (await card_of(grace, content)).prepared)
    assert await points(client, grace) == {"S1": (3, 1), "S2": (4, 1)}
    with pytest.raises(BadSheet, match="there is no assignment Sundial"):
        await card_of(grace, content.replace(b"clocks", b"Sundial"))
    await grace.run("newassignment", title="Clocks", points=10, due=clock() + timedelta(days=2))
    with pytest.raises(BadSheet, match="several assignments have the title clocks"):
        await card_of(grace, content)


@pytest.mark.parametrize(
    "table",
    [
        "Student,SIS Login ID,Clocks (77)\n  Points Possible,,{}\nAda,ada,4",
        "Last Name,First Name,Email Address,Clocks\nPoints,,,{}\nLovelace,Ada,ada@uni.example,4",
        "Username,Clocks [Total Pts: {} Score] |574\nada,4",
        "Username,Clocks,Clocks - Max Points\nada,4,{}",
        "Username,Clocks,Maximum Grade\nlinus,,\nada,4,{}",
        "username,assignment,points,max_points\nada,Clocks,4,{}",
        "username,assignment,points,points_max\nada,Clocks,4,{}",
    ],
)
async def test_the_card_warns_if_the_file_has_another_maximum(grace: Chat, table: str) -> None:
    other, same = [(await card_of(grace, table.format(each).encode())).reply for each in ("5", "10.00")]
    assert "The file gives Clocks a maximum of 5 points, but it has 10." in other.text.plain
    assert "maximum" not in same.text.plain


async def test_a_student_sees_that_a_zero_is_for_work_that_was_not_handed_in(
    grace: Chat, chat: Chats
) -> None:
    zeros = b"SIS Login ID,Clocks (A1)\nada,0\nedsger,0\n"
    await take(grace, zeros, (await card_of(grace, zeros)).prepared)
    await grace.run("release", item="A1")
    for student, is_missing in (("ada", False), ("edsger", True)):
        shown = await (await chat(student)).run("grades", assignment="A1")
        assert ("It was not handed in here." in shown.text.plain) == is_missing


async def test_the_card_names_a_row_of_averages_but_a_mistyped_student_is_an_error(
    grace: Chat, client: LmsClient
) -> None:
    with pytest.raises(BadSheet, match="there is no student edsgar"):
        await card_of(grace, BOTH + b"edsgar,7.5")
    content = BOTH + b"Moyenne,7.5"
    card = await card_of(grace, content)
    assert "Skipped as totals or averages: “Moyenne” (line 4)." in card.reply.text.plain
    await take(grace, content, card.prepared)
    assert await points(client, grace) == {"S1": (8, 1), "S2": (7, 1)}
