"""The forms of commands, through the web chat's protocol."""

import re

import pytest

from bot.core.command import FIELDS_MIN
from bot.core.declarations.arg_kinds import InPlaceOption, SecretArg
from bot.core.dialogs.dialog_runner import DialogRunner
from bot.core.dialogs.forms import asks_secret
from bot.core.turn import dialog_steps as dialog
from bot.settings.catalog import CATALOG
from bot.tools.generate import full_registry
from tests.bot.web.client import buttons_of, text_of
from tests.bot.web.forms import DUE, LATER, column, form_of, send_from_page, submit, with_assignment
from tests.bot.web.room import announce

pytestmark = pytest.mark.slow

TEXT = 'Say "why" \\ and\\\\ so.\n\n  x=1 due=fri points=3 title="no"'
RULES = {"opens": "2037-10-01 08:00", "cutoff": LATER, "attempts": "2", "late": "10%/day", "min": "40%"}
RULES |= {"rubric": "a:8,b:12", "points": "20", "best": "yes", "latedays": "1", "paper": "", "due": DUE}
RULES |= {"final": "yes"}
FILLED = {
    "/newassignment": {"title": 'The "x=1" essay', "instructions": TEXT, **RULES},
    "/changeassignment A1": {"assignment": "A1", "title": "none", "instructions": TEXT, **RULES},
    "/copyassignment": {"assignment": "A1", "title": "Sums again", "due": LATER, "opens": DUE, "resit": ""},
    "/extend": {"assignment": "A1", "student": "ada", "due": LATER},
    "/excuse": {"assignment": "A1", "students": "ada,linus"},
    "/rename linus": {"username": "linus", "fullname": "linus van Pelt", "newusername": "lpelt"},
    "/message": {"students": "ada,linus", "text": "Come by."},
    "/move": {"students": "ada,linus", "section": "Hall"},
    "/allowattempt": {"assignment": "A1", "student": "linus", "due": LATER},
    "/submitfor": {"assignment": "A1", "student": "ada", "received": "2020-01-06 09:30", "text": TEXT},
    "/newquiz": {
        "title": "Q",
        "closes": LATER,
        "opens": DUE,
        "attempts": "2",
        "best": "yes",
        "practice": "yes",
        "minutes": "20",
        **dict.fromkeys(("shuffle", "shufflechoices", "hold", "tutor"), "yes"),
        "only": "1-1",
        "questions": 'Is x=1 "true"?\n* yes\n- no',
    },
    "/announce": {"text": TEXT, "section": "Lab", "at": DUE},
    "/edit N1": {"item": "N1", "text": TEXT, "notify": "yes"},
    "/rephrase Q1": {"question": "Q1", "text": "Is it a -> b?"},
    "/upload": {"notify": "no", "title": "A b", "topic": "c=d", "tutor": "no", "at": DUE, "replaces": "M1"},
    "/newterm": {"term": "Spring 2038", "starts": "2038-02-15 23:59", "began": "2037-09-14 23:59"},
    "/gradeattendance": {"points": "10", "free": "4", "answered": "75"},
    "/ratinggrades": {"assignment": "A1", "column": "5", "cap": "105", "weight": "50"},
    "/takeattendance ask=yes": {"day": "2026-03-02", "section": "Nowhere"},
    "/newregister": {"name": "Lectures", "sections": "yes", "right": "25"},
    "/changeregister": {"name": "Talks", "sections": "no", "right": "50"},
    "/preparepoll": {"question": TEXT, "choices": "a) 1 / 2\nb) x=1"},
    "/changepoll F1": {"poll": "F1", "question": "Which? a / b", "choices": "a) - 1\nb) - 2"},
    "/publishweek W1": {"week": "W1", "when": DUE},
    "/regradewindow": {"days": "7"},
    "/course change=title": {"title": "Soils x=1", "zone": "UTC"},
    "/latedays": {"days": "5", "max": "2"},
    "/weights": {"groups": 'Home work 100 drop 1: "Sums" "Roles" "Other"', "rules": "equal Home work"},
    "/finalgrade ada": {"student": "ada", "grade": "85%", "reason": "An oral exam."},
    "/letters": {"scale": "A 89.5; F 0", "round": "yes", "exact": "yes"},
    "/scale": {"numbers": "1 to 7 step 0.1 pass 4 at 60%"},
    "/setteams A1": {"assignment": "A1", "all": "ada linus", "size": "3", "like": None, "random": None},
    "/sections": {"section": "Lab", "add": "ada, nobody", "move": "linus", "remove": "edsger"},
    "/invite": {"until": None, "approval": "no"},
    "/settings": {
        "mute": "materials, grades",
        "quiet": "22:00-07:00",
        "zone": "Europe/Berlin",
        "language": "en",
        "digest": "18:00",
        "weekly": "yes",
    },
    "/tests A1 set": {
        "assignment": "A1",
        "hand_in": "a.c, src/*.h",
        "folder": "labs/lab 1",
        "kind": "script",
        "environment": "java",
        "command": 'make test OUT="a b" seconds=1',
        "criterion": "Tests",
        "runs_per_day": "3",
        "visibility": "hidden",
        "full_score": "2.5",
        "seconds": "20",
        "memory": "256",
        "processes": "8",
        "disk": "16",
    },
    "/changequiz A2": {
        "assignment": "A2",
        "questions": "Who?\n= follower",
        "minutes": "20",
        **dict.fromkeys(("shuffle", "shufflechoices", "hold", "tutor"), "yes"),
    },
    "/tutor": {"policy": "hint", "code": "off", "protect": "off"},
    "/forum": {"mode": "held"},
    "/contact": {"text": TEXT},
    "/moretime": {"assignment": "A1", "due": LATER, "text": TEXT},
    "/team": {"assignment": "A1", "partners": "Linus, No Body"},
    "/adduser": {"username": "ada", "role": "assistant", "display_name": 'Ada "role=student" King'},
    "/deductions A1 comment=C1": {"assignment": "A1", "points": "+1.5", "text": TEXT},
}
"""None keeps the present value. The user name is taken and a partner unknown, so their forms come back."""
WITHOUT_FORM = {
    "They show something, and buttons give their options.": "assignments behind download gradebook grades "
    "exportstudents materials outstanding pending progress questions regrades stats students "
    "submissions teams",
    "They take one text or file for an item.": "answer answergap ask correct followup "
    "importgrades importusers personal post regrade resolve reveal submit thread",
    "They do one thing at a time to an item of a list.": "addtime approve assistants hidegrades publish "
    "release scheduled",
    "A button gives all but one value.": "reviewgrades",
    "They are one line or one tap, in a lecture.": "attendance poll vote",
    "They have a page or a panel.": "feedback grade gradenext quiz week writereview",
}
"""The commands that have many arguments and need no form, by the reason."""


def declared_settings(command: str) -> set[str]:
    """tests/bot/settings fills these fields, so a new one needs no value here."""
    commands = {command, "newassignment"} if command == "newquiz" else {command}
    return {name for listed in CATALOG if commands & set(listed.commands) for name in listed.table.names}


async def test_only_a_form_that_changes_settings_has_the_button_save(room) -> None:
    for command in full_registry().commands.values():
        if command.has_form and not (command.present or command.always_confirms or asks_secret(command)):
            assert command.submit_label, command.name
    grace = await room.open("grace")
    for line, label in {"/upload": "Publish", "/latedays": "Save", "/tutor": "Save"}.items():
        await grace.say(line)
        assert form_of(grace.last)["submit"] == label


def test_a_command_with_many_arguments_has_a_form_or_a_reason() -> None:
    lacking = {
        command.name
        for command in full_registry().commands.values()
        if sum(not isinstance(arg, SecretArg | InPlaceOption) for arg in command.args) >= FIELDS_MIN
        and not command.has_form
    }
    assert lacking == set(" ".join(WITHOUT_FORM.values()).split())


@pytest.mark.slow
async def test_reported_speech_is_in_the_field_to_edit(room) -> None:
    grace = await room.open("grace")
    reply = await grace.say("tell ada that she has to bring her card", blocks=True)
    assert column(reply, "value")["text"] == "she has to bring her card"
    assert [each["label"] for each in form_of(reply)["buttons"]] == ["Use these words"]


async def test_files_stay_in_a_form_that_asks_for_their_item(room) -> None:
    grace = await with_assignment(room)
    for line in ("/tests", "/changeassignment"):
        file = await grace.upload("test_sums.py", b"def test_sum(): pass")
        assert [each["id"] for each in column(await grace.say(line, files=[file]), "files")["files"]] == [
            file
        ]


async def test_every_field_of_every_form_comes_back_with_its_words(room, monkeypatch) -> None:
    # A form comes back only with a card or a refusal, so here none saves at once.

    async def never(*arguments) -> bool:
        return False

    monkeypatch.setattr(DialogRunner, "_has_form_confirmed", never)
    with_forms = {each.name for each in full_registry().commands.values() if each.has_form}
    assert with_forms - {"join"} == {line.split()[0][1:] for line in FILLED}
    grace, root = await with_assignment(room), await room.open("root")
    ada = await room.open("ada")
    await grace.say("/newquiz Roles +7d\nWho?\n= leader")
    await grace.press("Confirm")
    await grace.say("/sections Lab add=ada")
    await grace.say("/upload notify=no", files=[await grace.upload("notes.md", b"# Notes")])
    await announce(grace, "No lab today.")
    await ada.say("/ask instructor Why is it so?")
    await grace.say("/answer Q1 It just is.")
    await grace.say("/poll Clear? yes / no")
    await ada.say("/vote a")
    for line, words in FILLED.items():
        page = {"/adduser": root, "/rename linus": root, "/moretime": ada, "/team": ada}.get(line, grace)
        kept = {}
        if line.startswith("/deductions"):
            await ada.say("/submit A1 Four.")
            await ada.press("Hand in")
            await grace.say("/gradenext A1 submission=S1 comment=Why? points=-1")
            kept = {"comment": "C1"}
        if line == "/ratinggrades":  # with only one assignment, it asks nothing
            await grace.say("/newassignment Other 10 +7d Write.")
            await grace.press("Confirm")
        if line == "/team":
            await grace.say("/setteams A1 up to 3")
            await grace.press("Confirm")
        empty = await page.say(line, blocks=line.startswith("/changepoll"))
        assert kept.items() <= dict(form_of(empty)["kept"]).items()
        typed = {field["name"] for field in form_of(empty)["fields"] if field["kind"] != "files"}
        assert words.keys() <= typed <= words.keys() | declared_settings(form_of(empty)["command"]), line
        reply = await submit(page, empty, **kept, **words)
        if line in {"/latedays", "/regradewindow", "/weights", "/letters", "/finalgrade ada"}:
            assert column(reply, "value") == words
            reply = await page.press("Confirm")
        if line.startswith(("/finalgrade", "/publishweek", "/changeregister")):
            reply = await page.say(line)
        if line.startswith(("/preparepoll", "/changepoll")):
            reply = await page.say("/changepoll F1", blocks=True)
        wanted = {name: word for name, word in words.items() if word}
        assert wanted.items() <= column(reply, "value").items(), text_of(reply)
        refused = {
            "/tests A1 set": {"files"},
            "/team": {"partners"},
            "/takeattendance ask=yes": {"section"},
            "/newregister": {"name"},
        }.get(line, {"username", "file"})
        assert column(reply, "error").keys() <= refused, line
        assert empty["id"] not in page.messages
        await page.say("/cancel")


async def test_an_assignment_has_its_usual_fields_first_and_opens_only_the_sections_in_use(room) -> None:
    grace = await with_assignment(room)
    await grace.say("/weights Homework 100: A1")
    await grace.press("Confirm")
    for line, opened in (("/newassignment", set()), ("/changeassignment A1", {"Attempts and grading"})):
        fields = form_of(await grace.say(line))["fields"]
        usual = [each["name"] for each in fields if not each["section"] and each["kind"] != "fixed"]
        assert usual == ["title", "points", "due", "group", "paper", "instructions", "files", "rubric"]
        assert {each["section"] for each in fields if not each["isRare"]} == {"", *opened}


async def test_a_form_that_has_said_everything_saves_without_a_card(room) -> None:
    grace = await with_assignment(room)
    await grace.say("/weights Homework 100: A1")
    await grace.press("Confirm")
    await announce(grace, "No lab on Tusday.")
    for line, values in {
        "/newassignment": {"title": "Essay", "points": "5", "due": DUE, "published": "no"},
        "/extend": {"assignment": "A1", "student": "ada", "due": LATER},
        "/edit N1": {"item": "N1", "text": "No lab on Tuesday."},
        "/excuse": {"assignment": "A1", "students": "ada,linus"},
        "/move": {"students": "ada,linus", "section": "Hall"},
    }.items():
        result = await send_from_page(grace, await grace.say(line, blocks=True), **values)
        assert result["kind"] == "saved", text_of(result)
    earlier = {"assignment": "A1", "student": "ada", "due": DUE}
    card = await send_from_page(grace, await grace.say("/extend", blocks=True), **earlier)
    assert "your date is earlier" in text_of(card)


async def test_a_visitor_joins_with_a_form(room) -> None:
    root, visitor = await room.open("root"), await room.open()
    code = re.search(r"#start=join-(\w+)", text_of(await root.say("/invite")))[1]
    refused = await send_from_page(visitor, await visitor.say("/join"), code="wrong", who="Bo Lee 4711")
    assert "invitation" in form_of(refused)["error"]
    assert column(refused, "value")["who"] == "Bo Lee 4711"
    assert "You have asked to join" in text_of(
        await send_from_page(visitor, refused, code=code, who="Bo Lee")
    )


async def test_editing_an_answer_begins_with_its_text(room) -> None:
    grace, ada = await room.open("grace"), await room.open("ada")
    await ada.say("/ask instructor Why is it so?")
    await grace.say("/answer Q1 It just iss.")
    assert column(await grace.say("/edit Q1"), "value")["text"] == "It just iss."
    assert column(await grace.say("/rephrase Q1"), "value")["text"] == "Why is it so?"


async def test_a_reworded_question_gets_into_the_faq_only_after_its_card(room) -> None:
    grace, ada = await room.open("grace"), await room.open("ada")
    await ada.say("/ask instructor Why is it so?")
    await grace.say("/answer Q1 It just is.")
    form = await grace.say("/rephrase Q1", blocks=True)
    shown = await send_from_page(grace, form, question="Q1", text="Why is that?")
    assert "Everyone in the course will see this" in text_of(shown)


async def test_a_kind_of_work_is_the_title_only_with_a_capital(room) -> None:
    grace = await room.open("grace")
    for words, title in (
        ("assignment Lab report", "Lab report"),
        ("task Project", "Project"),
        ("homework assignment", None),
    ):
        assert column(await grace.say(f"create a new {words}, 10 points"), "value").get("title") == title
        await grace.say("/cancel")


async def test_all_errors_come_back_at_their_fields_with_the_words_and_files(room, monkeypatch) -> None:
    grace = await room.open("grace")
    monkeypatch.setattr(dialog, "LIFETIME_SECONDS", -60.0)  # each dialog has expired before its answer
    monkeypatch.setattr(dialog, "CARD_SECONDS", -60.0)
    asked = await grace.say("new homework Essay due 3 nov 2037")
    assert column(asked, "value") == {"title": "Essay", "due": "2037-11-03 23:59"}
    before, file = len(grace.messages), await grace.upload("task.txt", b"Write.")
    words = {"points": "many", "due": "2001-01-01 10:00", "late": "lots", "instructions": TEXT}
    refused = await submit(grace, asked, (file,), **words)
    assert column(refused, "error").keys() == {"title", "points", "due", "late"}
    assert column(refused, "value") == words
    assert column(refused, "files") == {"files": [{"id": file, "name": "task.txt", "size": 6}]}
    assert "late" not in column(refused, "isRare")

    words = {"title": "Essay", "points": "5", "due": DUE, "opens": LATER, "rubric": "a:1"}
    refused = await submit(grace, refused, (file,), **words)
    assert column(refused, "error") == {
        "opens": "Must be before the due date (Tue 3 Nov 2037 18:00 UTC).",
        "rubric": "Must add up to 5 points, you sent 1.",
    }
    assert column(refused, "value") == words
    card = await submit(grace, refused, (file,), title="Essay", points="5", due=DUE, paper="yes")
    assert "Students get the files with their grade" in text_of(card)
    assert "task.txt" in text_of(card)
    assert len(grace.messages) == before

    assert "expired" in text_of(await grace.press("Confirm"))
    assert form_of(grace.messages[card["id"]])["stage"] == "ended"
    monkeypatch.undo()
    card = await submit(grace, card, (file,), **column(card, "value"))
    assert (await grace.press("Confirm"))["kind"] == "saved"
    assert [block["kind"] for block in grace.messages[card["id"]]["blocks"]].count("Form") == 0


async def test_typed_answers_lose_no_invalid_word_and_leave_one_form(room) -> None:
    grace = await room.open("grace")
    words = {"title": "Essay", "points": "many", "due": DUE, "late": "lots", "instructions": "Write."}
    await submit(grace, await grace.say("/newassignment"), **words, opens=LATER)
    assert column(await grace.say("few"), "value").items() >= (words | {"points": "few"}).items()
    asked = await grace.say("20")
    assert column(asked, "value").items() >= (words | {"points": "20"}).items()
    assert column(asked, "error").keys() == {"late"}
    assert "What is the late penalty?" in text_of(asked)
    assert column(await grace.say("10%/day"), "error").keys() == {"opens"}
    card = await grace.say("2037-10-01")
    assert "10% of the points" in text_of(card)
    assert form_of(card)["tag"] == form_of(asked)["tag"]
    await grace.press("Confirm")
    assert not any(block["kind"] == "Form" for each in grace.messages.values() for block in each["blocks"])


async def test_a_form_stays_if_its_refusal_follows_a_remark(room, monkeypatch) -> None:
    grace = await room.open("grace")
    monkeypatch.setattr(dialog, "LIFETIME_SECONDS", -60.0)
    asked = await grace.say("/announce")
    await grace.say("/newassignment")
    await grace.post(line="/extend A1 ada fri 18:00 and more", pressedOn=asked["id"])
    await grace.poll()
    assert "ten minutes passed without an answer to /newassignment" in grace.texts[-2]
    assert grace.last["kind"] == "refusal"
    assert form_of(grace.messages[asked["id"]])


async def test_a_form_stays_if_another_command_saves_and_then_waits_for_a_message(room) -> None:
    grace = await with_assignment(room)
    for username in ("ada", "linus"):
        student = await room.open(username)
        await student.say("/submit A1 It is 4.")
        await student.press("Hand in")
    piece = await grace.say("/gradenext")
    asked = await grace.say("/announce")
    await grace.say("8 Good.", replyTo=piece["id"])
    assert "saved" in [each["kind"] for each in grace.messages.values() if each["id"] > asked["id"]]
    assert form_of(grace.messages[asked["id"]])["stage"] == "ended"


async def test_a_date_comes_back_if_its_form_names_an_earlier_time_zone(room) -> None:
    grace = await room.open("grace")
    asked = await grace.say("/announce")
    await grace.say("/settings zone=Asia/Tokyo")
    asked = await submit(grace, asked, text="Hello.", at=DUE)
    assert column(asked, "error") == {"at": "Your time zone is now Asia/Tokyo. Please check this time."}
    assert column(asked, "value") == {"text": "Hello.", "at": DUE}
    assert form_of(asked)["zone"] == "Asia/Tokyo"
    assert "3 Nov 2037 18:00 JST" in text_of(await submit(grace, asked, text="Hello.", at=DUE))


async def test_a_card_that_deletes_has_a_dangerous_button(room) -> None:
    grace = await with_assignment(room)
    for line, weight in (
        ("/weights none", "dangerous"),
        ("/withdrawassignment A1", "dangerous"),
        ("/letters standard", "primary"),
    ):
        assert buttons_of(await grace.say(line))[0]["weight"] == weight, line


async def test_a_change_keeps_what_a_colleague_has_changed_meanwhile(room) -> None:
    grace, alan = await with_assignment(room), await room.open("alan")
    await grace.say("/newassignment Other 10 +7d Write.")
    await grace.press("Confirm")
    choice = await grace.say("/changeassignment")
    assert column(choice, "kind") == {"assignment": "choice"}
    asked = await submit(grace, choice, assignment="A1")
    present = {"title": "Sums", "points": "10", "due": "2037-11-01 12:00", "attempts": "1"}
    assert column(asked, "present") == present | {"instructions": "Add."}
    await alan.say("/changeassignment A1 instructions Add them all.")
    await alan.press("Confirm")

    file = await grace.upload("task.txt", b"1 + 1")
    card = await submit(grace, asked, (file,), assignment="A1", due=DUE, attempts="none")
    assert "Attempts: 1 → no limit" in text_of(card)
    assert "Instructions" not in text_of(card)
    await grace.press("Confirm")
    changed = await grace.say("/changeassignment A1")
    assert column(changed, "present").items() >= {"due": DUE, "instructions": "Add them all."}.items()
    card = await submit(grace, changed, assignment="A1", nofiles="yes")
    assert "Files: task.txt → none" in text_of(card)


async def test_a_word_that_its_field_cannot_show_is_not_sent_again(room) -> None:
    grace = await with_assignment(room)
    refused = await grace.say("/changeassignment A1 due=soon cutoff=later best=maybe")
    assert column(refused, "error").keys() == {"due", "cutoff", "best"}
    assert column(refused, "value") == {"assignment": "A1", **column(refused, "present")}


async def test_an_option_of_a_change_stays_text_after_the_field(room) -> None:
    grace = await with_assignment(room)
    await grace.say("/changeassignment A1 instructions Solve it for points=3")
    card = await grace.press("Keep as text")
    assert "“Solve it for points=3”" in text_of(card)
    assert column(card, "value")["points"] == "10"
    assert column(card, "value")["instructions"] == "Solve it for points=3"


async def test_an_unclear_name_is_asked_about_at_its_field(room) -> None:
    for username, name in (("alee", "Ann Lee"), ("blee", "Bo Lee")):
        room.classroom.seat(username, name, "student", "correct horse")
    grace = await with_assignment(room)
    words = {"assignment": "A1", "student": "Lee", "due": DUE}
    asked = await submit(grace, await grace.say("/extend"), **words)
    assert column(asked, "value") == words
    assert [each["value"] for each in column(asked, "choices")["student"]] == ["alee", "blee"]
    assert [each["label"] for each in buttons_of(asked)] == ["Ann Lee (alee)", "Bo Lee (blee)"]
    assert "Extend Sums for Bo Lee?" in text_of(await grace.say("blee"))
    assert [block["kind"] for block in grace.messages[asked["id"]]["blocks"]] == ["Text"]


@pytest.mark.parametrize(
    ("username", "before", "after"),
    [
        ("grace", f'/newassignment Essay 5 "{DUE}" Write.', "[Confirm]"),
        ("grace", f'/newassignment title=Essay due="{DUE}" instructions=Write.', "5"),
        ("grace", f'/announce at="{DUE}" Hello.', "[Confirm]"),
        ("grace", f'/extend A1 ada "{DUE}"', "[Confirm]"),
        ("grace", f'/changeassignment due="{DUE}"', "A1"),
        ("grace", '/changeassignment field=due value="3 nov 2037 18:00"', "A1"),
        ("ada", f'/moretime A1 "{DUE}"', "[Send]"),
    ],
)
async def test_a_date_of_an_open_dialog_stays_the_same_in_a_new_time_zone(
    room, username, before, after
) -> None:
    await with_assignment(room)
    page = await room.open(username)
    await page.say(before)
    await page.say("/settings zone=Asia/Tokyo")
    reply = await (page.press(after[1:-1]) if after.startswith("[") else page.say(after))
    assert "4 Nov 2037 03:00 JST" in text_of(reply)


async def test_an_offered_date_stays_the_same_in_a_new_time_zone(room) -> None:
    await with_assignment(room)
    ada = await room.open("ada")
    offer = buttons_of(await ada.say("/moretime A1"))[0]["label"]
    assert "2 Nov 2037 12:00 UTC" in offer
    await ada.say("/settings zone=Asia/Tokyo")
    assert "2 Nov 2037 21:00 JST" in text_of(await ada.press(offer))


async def test_a_file_never_replaces_typed_questions(room) -> None:
    grace = await room.open("grace")
    for line, answer in {"/newquiz Roles +7d": "typed", "/changequiz Roles": "edited"}.items():
        file = await grace.upload("q.txt", b"Who?\n= filed")
        assert "I did not use q.txt" in text_of(await grace.say(f"{line}\nWho?\n= {answer}", files=[file]))
        assert answer in text_of(await grace.press("Done"))
        await grace.press("Confirm")


async def test_a_text_does_not_undo_a_change_that_its_form_has_not_shown(room) -> None:
    grace, alan = await with_assignment(room), await room.open("alan")
    await grace.say("/newquiz Roles +7d\nWho?\n= leader")
    await grace.press("Confirm")
    for line, item, name, text in (
        ("/changequiz A2", "A2", "questions", "Who?\n= {}"),
        ("/changeassignment A1", "A1", "instructions", "{} is like A2, `x` and **y**."),
        ("/weights", None, "groups", '{} 100: "Sums" "Roles"'),
        ("/letters", None, "scale", "{} 50; F 0"),
    ):
        form, mine = await grace.say(line), {"assignment": item, name: text.format("Own")}
        await submit(alan, await alan.say(line), **mine | {name: text.format("His")})
        await alan.press("Confirm")
        asked = await submit(grace, form, **mine)
        assert "His" in column(asked, "error")[name], line
        assert column(asked, "value")[name] == mine[name]
        assert form_of(await submit(grace, asked, **mine))["stage"] == "checking"
        await grace.press("Confirm")


async def test_an_unreadable_group_is_refused_at_its_field(room) -> None:
    grace = await with_assignment(room)
    asked = await submit(grace, await grace.say("/weights"), groups="Homework")
    assert "I cannot read the group" in column(asked, "error")["groups"]
    assert column(asked, "value")["groups"] == "Homework"


async def test_empty_instructions_in_the_form_need_no_second_question(room) -> None:
    grace = await room.open("grace")
    saved = await submit(grace, await grace.say("/newassignment"), title="Essay", points="5", due=DUE)
    assert "Published Essay" in text_of(saved)


async def test_the_form_for_files_replaces_one_of_them_and_can_be_undone(room) -> None:
    grace = await room.open("grace")
    files = [await grace.upload(name, b"Count.") for name in ("task.txt", "data.txt")]
    await submit(grace, await grace.say("/newassignment"), tuple(files), title="Lab", points="5", due=DUE)
    asked = await grace.say("/changeassignment A1 files")
    card = await submit(grace, asked, (await grace.upload("task.txt", b"Count all."),))
    assert "data.txt" in text_of(card)
    assert "Changed Lab" in text_of(await grace.press("Confirm"))
    assert "has its earlier files again" in text_of(await grace.press("Undo"))
