"""The places, as their queries return them."""

import json

import pytest

from tests.bot.web.client import Page, Refused, buttons_of, text_of
from tests.bot.web.panels import hand_in, overview, place, showing, titles
from tests.bot.web.room import Room, announce, set_assignment

pytestmark = pytest.mark.slow


async def test_a_place_is_read_again_only_after_a_change_of_its_topic(room) -> None:
    grace, ada = await room.open("grace"), await room.open("ada")
    screen = await overview(ada)

    async def changed_topics(words: str) -> list[str]:
        nonlocal screen
        before, screen = screen, await showing(ada, await overview(ada), words)
        return [
            topic for topic, number in screen["revisions"].items() if number != before["revisions"][topic]
        ]

    await announce(grace, "No lecture today.")
    assert await changed_topics("No lecture today.") == []
    await grace.say("/upload clocks notify=yes", files=[await grace.upload("clocks.md", b"They tick.")])
    assert await changed_topics("clocks") == ["materials"]
    await ada.act("note_look", {"place": "materials", "item": "M1"})
    assert await changed_topics("clocks") == []
    await set_assignment(grace)
    assert await changed_topics("Essay") == ["work"]
    await hand_in(ada)
    assert "work" in await changed_topics("Nothing is left to do.")


async def test_lists_have_parts_and_an_assistant_begins_with_their_section(room, monkeypatch) -> None:
    monkeypatch.setattr("bot.commands.places.views.PART_ROWS", 2)
    root, grace, tom = await room.open("root"), await room.open("grace"), await room.open()
    await root.say("/adduser tom assistant Tom")
    await root.say("purple walrus tom")
    if any(
        each["label"] == "Confirm" for each in buttons_of(await grace.say("/sections Lab add=edsger,tom"))
    ):
        await grace.press("Confirm")
    await set_assignment(grace)
    for username in ("ada", "edsger", "linus"):
        await hand_in(await room.open(username))
    await tom.sign_in("tom", "purple walrus tom")

    for name, item in ("progress", ""), ("submissions", "A1"), ("pending", "A1"):
        own = await place(tom, name, item=item)
        assert titles(own) == ["Edsger"]
        assert [each["label"] for each in own["sections"] if each["isChosen"]] == ["Lab"]
        parts = [await place(tom, name, item=item, section="all", part=part) for part in (0, 1)]
        assert [(titles(each), each["hasMore"]) for each in parts] == [
            (["Ada", "Edsger"], True),
            (["Linus"], False),
        ]
        assert titles(await place(grace, name, item=item, words="lin")) == ["Linus"]
    assert (await place(grace, "pending", section="Lab"))["buttons"][0]["data"] == "gradenext:section=Lab"
    exports = await place(grace, "gradebook_menu", menu="export", section="Lab")
    assert exports["buttons"][0]["data"] == "gradebook:section=Lab:xlsx"
    own = await place(tom, "gradebook")
    whole = await place(tom, "gradebook", conditions=[{"name": "section", "value": "all"}])
    assert [each["name"] for each in own["students"]] == ["Edsger"]
    assert (len(whole["students"]), own["mayRelease"]) == (3, False)
    assert "changeassignment" in json.dumps(await place(grace, "assignments", item="A1"))
    assert "changeassignment" not in json.dumps(await place(tom, "assignments", item="A1"))
    assert (await grace.say("/pending section=Lab"))["place"]["section"] == "Lab"
    assert "Ada" in text_of(await grace.say("/gradenext"))
    assert "Edsger" in text_of(await grace.say("/gradenext section=Lab"))
    stopped = await grace.press("Stop")
    assert buttons_of(stopped)[0]["data"] == "gradenext:section=Lab:A1"


async def test_a_student_sees_neither_drafts_nor_the_work_of_others(room) -> None:
    grace, ada, linus = await room.open("grace"), await room.open("ada"), await room.open("linus")
    await set_assignment(grace)
    await hand_in(ada)
    await grace.say("/grade S1 7.25 zebra")
    own = ("grades", ""), ("grades", "A1"), ("assignments", ""), ("assignments", "A1"), ("submissions", "S1")
    for is_released in (False, True):
        for name, item in (*own, ("progress", "")):
            assert ("7.25" in json.dumps(await ada.act(name, {"item": item}))) == is_released, (name, item)
        await grace.say("/release S1")
    for name, item in ("submissions", "S1"), ("submissions", "ada"), ("progress", "ada"), ("grades", "A1"):
        assert "result" not in await linus.act(name, {"item": item})
    assert titles(await place(linus, "submissions", item="A1")) == []


async def test_a_sentence_leads_to_each_place_and_keeps_its_list_for_other_clients(room) -> None:
    root, grace, ada = await room.open("root"), await room.open("grace"), await room.open("ada")
    await set_assignment(grace)
    await grace.say("/upload Clocks notify=no", files=[await grace.upload("clocks.md", b"They tick.")])
    await hand_in(ada)
    await grace.say("/grade S1 8")
    await grace.say("/release S1")
    for page, sentence, address, words in (
        (ada, "show me all assignments", "assignments", "Essay"),
        (ada, "open Essay", "assignments/A1", "Essay"),
        (ada, "show the materials", "materials", "Clocks"),
        (ada, "show my grades", "grades", "Essay"),
        (ada, "show my submissions", "submissions", "Essay"),
        (grace, "open the gradebook", "gradebook", "Linus"),
        (grace, "show the submissions for Essay", "submissions/A1", "Ada"),
        (grace, "list the students", "students", "Linus"),
        (grace, "show the progress of the class", "students", "Linus"),
        (root, "list all users", "users", "Linus"),
    ):
        await page.say(sentence, blocks=True)
        reply = [each for each in page.messages.values() if each["kind"] != "notification"][-1]
        assert (reply["place"] or {}).get("address") == address, (sentence, text_of(reply))
        name, _slash, item = address.partition("/")
        assert words in text_of(reply)
        assert words in json.dumps(await place(page, name, **{"item": item} if item else {}))


async def test_a_submission_has_one_button_that_grades_it(room) -> None:
    grace = await room.open("grace")
    await set_assignment(grace)
    await hand_in(await room.open("ada"))
    buttons = (await place(grace, "submissions", item="S1"))["buttons"]
    assert [each["data"] for each in buttons if each["label"] == "Grade it"] == ["gradenext:submission=S1"]


async def test_a_hand_in_renews_the_places_of_the_students_other_browser_only(room) -> None:
    await set_assignment(await room.open("grace"))
    phone, laptop, linus = await room.open("ada"), await room.open("ada"), await room.open("linus")
    own, other = await overview(laptop), await overview(linus)
    await hand_in(phone)
    assert (await showing(laptop, own, "Nothing is left to do."))["revisions"] != own["revisions"]
    assert (await overview(linus))["revisions"] == other["revisions"]


async def test_only_staff_see_the_instructions_as_written(room) -> None:
    grace, ada = await room.open("grace"), await room.open("ada")
    await grace.say("/newassignment Essay 10 +7d Name an animal. <!-- zebra -->")
    await grace.press("Confirm")
    shown = (await place(grace, "assignments", item="A1", tab="document"))["details"][-1]
    assert shown["kind"] == "Listing" and "Name an animal. <!-- zebra -->" in json.dumps(shown)
    assert "zebra" not in json.dumps(await place(ada, "assignments", item="A1"))


async def test_a_grade_shows_its_regrade_request_and_offers_to_withdraw_it(room) -> None:
    grace, ada, linus = await room.open("grace"), await room.open("ada"), await room.open("linus")
    await set_assignment(grace)
    for submission, student in ("S1", ada), ("S2", linus):
        await hand_in(student)
        await grace.say(f"/grade {submission} 8")
        await grace.say(f"/release {submission}")

    async def shown(page: Page) -> list[str]:
        view = json.dumps(await place(page, "grades", item="A1"))
        words = "Waiting", "Withdrawn", "Closed", "Request a regrade", "Withdraw the request"
        return [each for each in words if each in view]

    before = await overview(ada)
    await ada.say("/regrade A1 See page 2.")
    assert (await overview(ada))["revisions"] != before["revisions"]
    assert await shown(ada) == ["Waiting", "Withdraw the request"]
    assert await shown(linus) == ["Request a regrade"]
    await ada.press("Withdraw the request")
    assert await shown(ada) == ["Withdrawn", "Request a regrade"]
    await linus.say("/regrade A1 See page 3.")
    await grace.say("/resolve R2 The grade stays.")
    await grace.press("Confirm")
    assert await shown(linus) == ["Closed", "Request a regrade"]


async def test_a_students_place_lists_their_grades_and_marks_drafts(room) -> None:
    grace = await room.open("grace")
    await set_assignment(grace)
    await hand_in(await room.open("ada"))
    await grace.say("/grade S1 7.25")
    for is_draft in (True, False):
        (row,) = (await place(grace, "progress", item="ada"))["groups"][0]["rows"]
        assert (row["title"], row["button"]["data"]) == ("Essay", "submissions:S1")
        assert "7.25" in json.dumps(row)
        assert ("draft" in json.dumps(row)) == is_draft
        await grace.say("/release S1")
    (row,) = (await place(grace, "progress", item="linus"))["groups"][0]["rows"]
    assert (row["title"], row["badge"]["words"]) == ("Essay", "nothing yet")


async def test_the_form_of_a_material_says_how_it_gets_into_a_week(room) -> None:
    grace = await room.open("grace")
    assert "For example Week 5." in json.dumps(await grace.say("/upload"))
    await grace.say('/upload Clocks topic="Week 5" notify=no', files=[await grace.upload("a.md", b"Tick.")])
    (week,) = (await place(grace, "materials"))["groups"]
    assert (week["heading"], week["note"]) == ("Week 5", "This week")
    assert week["rows"][0]["cells"][0]["text"] == "Document"


async def test_places_lead_to_a_copy_to_extra_time_and_to_the_roster(room) -> None:
    grace, ada, root = [await room.open(name) for name in ("grace", "ada", "root")]
    await grace.say("/newassignment Essay 10 +1d Write.")
    await grace.press("Confirm")
    for page, name, item, label, reply in (
        (grace, "assignments", "A1", "Make a copy", "title of the new assignment"),
        (grace, "progress", "ada", "Extra time", "Ada: No extra time"),
        (root, "users", "", "Import a roster", "list of people"),
    ):
        buttons = {each["label"]: each["data"] for each in (await place(page, name, item=item))["buttons"]}
        await page.post(press=buttons[label])
        await page.poll()
        assert reply in text_of(page.last)
        await page.say("/cancel")
    assert "Make a copy" not in json.dumps(await place(ada, "assignments", item="A1"))
    assert "Import a roster" not in json.dumps(await place(grace, "progress"))


async def test_teams_and_their_ratings_are_tables_with_the_names_of_the_teams(room) -> None:
    grace, ada, edsger = [await room.open(name) for name in ("grace", "ada", "edsger")]
    assert (await place(grace, "teams"))["empty"]["button"]["data"] == "setteams"
    await grace.say("/newassignment Essay 10 +1d ratings=+3d Write.")
    await grace.press("Confirm")
    file = await grace.upload("teams.csv", b"team,username\nKites,linus\nKites,ada\n")
    await grace.say("/setteams A1", files=[file])
    await grace.press("Confirm")
    for reader in (grace, ada):
        (team,) = (await place(reader, "teams"))["groups"][0]["rows"]
        assert [team["title"], *(cell["text"] for cell in team["cells"])] == ["Kites", "Ada and Linus", "2"]
    assert titles(await place(grace, "teams", words="kite")) == ["Kites"]
    assert titles(await place(edsger, "teams", item="A1")) == []
    rated = await place(grace, "ratings")
    assert (rated["groups"][0]["heading"], titles(rated)) == ("Kites", ["Ada", "Linus"])
    assert rated["facts"][0] == "0 of 2 have rated"
    with pytest.raises(Refused, match="403"):
        await ada.act("ratings", {"item": "A1"})


async def test_accounts_are_a_tab_of_students_for_those_who_manage_them(room) -> None:
    grace, root = await room.open("grace"), await room.open("root")
    assert [tab["link"] for tab in (await place(grace, "progress"))["tabs"]] == [
        "students",
        "progress",
        "teams",
    ]
    staff = await place(root, "users", chip="instructor")
    assert (staff["title"], staff["tabs"]) == ("Users", [])
    assert "Grace" in str(titles(staff))
    assert "Ada" not in str(titles(staff))
    await root.say("/teach")
    await root.press("Confirm")
    view = await place(root, "users")
    assert (view["title"], view["tabs"][-1]["isChosen"]) == ("Students", True)
    assert "users:ada" in [each["data"] for each in (await place(root, "progress", item="ada"))["buttons"]]


async def test_the_page_of_a_quiz_has_its_time_limit(room) -> None:
    grace, ada = await room.open("grace"), await room.open("ada")
    await grace.say("/newquiz Motion +1d minutes=45\nWhich is a vector?\n* Velocity\n- Speed")
    await grace.press("Confirm")
    assert "45 minutes" in json.dumps(await place(ada, "assignments", item="A1"))


async def test_only_staff_get_unpublished_announcements_and_their_menu(room) -> None:
    grace, ada = await room.open("grace"), await room.open("ada")
    assert (await place(grace, "announcements"))["empty"]["button"]["data"] == "announce"
    assert (await place(ada, "announcements"))["empty"]["button"] is None
    await announce(grace, "No lecture today.")
    (own,) = (await place(grace, "announcements"))["groups"][0]["rows"]
    assert [each["data"] for each in own["menu"]] == ["edit:N1", "unpublish:N1"]
    (row,) = (await place(ada, "announcements", words="lecture"))["groups"][0]["rows"]
    assert (row["body"][0]["text"], row["menu"]) == ("No lecture today.", [])
    if (await grace.say("/unpublish N1"))["kind"] != "saved":
        await grace.press("Unpublish")
    assert "No lecture" in json.dumps(await place(grace, "announcements"))
    assert "No lecture" not in json.dumps(await place(ada, "announcements"))


async def test_an_empty_place_offers_no_other_empty_list(room: Room) -> None:
    grace, ada = await room.open("grace"), await room.open("ada")
    assert (await grace.act("pending", {}))["result"]["buttons"] == []
    assert (await ada.act("grades", {}))["result"]["related"] == []


async def test_the_reminder_of_a_past_term_has_its_own_line(room) -> None:
    grace = await room.open("grace")
    await grace.say("/upload Samples notify=no", files=[await grace.upload("samples.bin", bytes(range(256)))])
    await grace.say("/newterm Spring 2038-02-15 2037-09-14")
    await grace.press("Confirm")
    await grace.say("/term 1")

    view = await place(grace, "materials", item="M1")

    assert "the tutor cannot read it.\nAll lists show the past term" in text_of(view["details"][-1])


async def test_an_assignment_of_a_past_term_does_not_count_down(room) -> None:
    grace = await room.open("grace")
    await set_assignment(grace)
    due, left, *_others = (await place(grace, "assignments", item="A1"))["facts"]
    assert left[0]["text"].startswith("in ")
    await grace.say("/newterm Spring 2038-02-15 2037-09-14")
    await grace.press("Confirm")
    await grace.say("/term 1")

    header = (await place(grace, "assignments", item="A1"))["facts"]
    card = text_of(await grace.say("/assignments A1"))

    assert (header[0], header[1]) == (due, "")
    assert "From a past term: it accepts no work." in card
    assert "Due: in " not in card


async def test_a_tried_score_has_its_answer_as_the_headline(room) -> None:
    grace, ada = await room.open("grace"), await room.open("ada")
    await set_assignment(grace)
    await grace.say("/weights Homework 100: A1")
    await grace.press("Confirm")

    tried = await ada.act("try_scores", {"scores": [{"assignment": "A1", "typed": "8"}]})

    headline = tried["result"]["answer"][0]["spans"][0]
    assert headline["style"] == "bold"
    assert "your total would be 80%" in headline["text"]
