"""The page of an assignment tells staff how it went, and what to do next."""

import json

import pytest

from tests.bot.web.client import Json, Page, buttons_of, text_of
from tests.bot.web.forms import begin, confirmed
from tests.bot.web.panels import hand_in, place
from tests.bot.web.room import set_assignment
from tests.bot.web.scans import with_exam

pytestmark = pytest.mark.slow


async def next_step(page: Page, **request: str) -> str:
    view = await place(page, "assignments", **{"item": "A1"} | request)
    (prominent,) = (button for button in view["buttons"] if button.get("weight") == "primary")
    return prominent["data"]


async def statistics(page: Page, **request: str) -> Json:
    return await place(page, "assignments", item="A1", tab="statistics", **request)


def table(view: Json) -> dict[str, list[str]]:
    """The texts and states of each row, without its dates."""
    return {
        row["title"]: [
            words
            for cell in row["cells"]
            for words in (cell["text"], (cell["badge"] or {}).get("words"))
            if words
        ]
        for group in view["groups"]
        for row in group["rows"]
    }


def figures(view: Json) -> dict[str, list[str]]:
    return {
        figure["label"]: [figure["value"], *figure["details"]]
        for block in (*view["details"], *(view["report"] or ()))
        for figure in block.get("figures", ())
    }


async def test_the_next_step_and_the_figures_follow_the_work(room) -> None:
    grace, ada = await room.open("grace"), await room.open("ada")
    await set_assignment(grace)
    assert await next_step(grace) == "outstanding:A1"
    for student in (ada, await room.open("edsger"), await room.open("linus")):
        await hand_in(student)
    for line in ("S1 7.25", "S2 10", "S3 7"):
        assert await next_step(grace) == "gradenext:A1"
        await confirmed(grace, f"/grade {line}")
    assert await next_step(grace) == "release:A1"
    await confirmed(grace, "/release A1")
    assert await next_step(grace) == "gradebook"

    view = await statistics(grace)
    assert figures(view) == {
        "Handed in": ["3 of 3"],
        "Graded": ["3 of 3", "3 released"],
        "Mean": [f"{(7.25 + 10 + 7) / 3:.2f} of 10", "median 7.25"],
    }
    (histogram,) = view["report"]
    assert [column["count"] for column in histogram["ranges"]] == [0, 0, 0, 0, 0, 0, 0, 2, 0, 1]
    in_chat = await grace.say("how did Essay go?")
    assert histogram in in_chat["blocks"]
    assert "mean 8.08, median 7.25" in text_of(in_chat)
    own = await statistics(ada)
    assert own["report"] is None
    assert "KeyFigures" not in json.dumps(own)
    await ada.say("/regrade A1 See page 2.")
    assert await next_step(grace) == "regrades"


async def test_a_row_shows_its_extension_and_takes_it_back(room) -> None:
    async def adas_row() -> Json:
        view = await place(grace, "assignments", item="A1")
        return next(row for group in view["groups"] for row in group["rows"] if row["title"] == "Ada")

    grace = await room.open("grace")
    await set_assignment(grace)
    without = await adas_row()
    await confirmed(grace, "/extend A1 ada 2037-11-20")
    row = await adas_row()
    assert "extended until Fri 20 Nov 2037" in json.dumps(row["body"])
    card = await begin(
        grace, {each["label"]: each["data"] for each in row["menu"]}["Take back the extension"]
    )
    assert "Take back the extension of Essay for Ada?" in text_of(card)
    await grace.press("Confirm")
    assert await adas_row() == without


async def test_a_row_shows_an_excuse_before_its_release(room) -> None:
    grace = await room.open("grace")
    await set_assignment(grace)
    await confirmed(grace, "/excuse A1 ada")
    assert "Excused (draft)" in json.dumps(await place(grace, "assignments", item="A1"))


async def test_work_that_was_graded_early_can_be_released(room) -> None:
    grace = await room.open("grace")
    await set_assignment(grace)
    await hand_in(await room.open("ada"))
    assert await next_step(grace) == "gradenext:A1"
    await confirmed(grace, "/grade S1 9")
    assert await next_step(grace) == "release:A1"


async def test_ratings_that_arrive_after_the_release_are_the_next_step(room) -> None:
    grace, ada = await room.open("grace"), await room.open("ada")
    await set_assignment(grace)
    await confirmed(grace, "/changeassignment A1 ratings=2037-11-13")
    await confirmed(grace, "/setteams A1 ada edsger linus")
    await hand_in(ada)
    for student in ("ada", "edsger", "linus"):
        await confirmed(grace, f"/grade A1 {student} 8")
    await confirmed(grace, "/release A1")
    assert await next_step(grace) == "gradebook"
    for rater in (ada, await room.open("edsger")):
        for member, score in (("ada", 4), ("edsger", 4), ("linus", 1)):
            await rater.say(f"/rateteam A1 about={member}.0 {score}")
    assert await next_step(grace) == "ratings:A1"


async def test_an_assistant_begins_with_their_section_and_gets_no_step_that_they_may_not_take(room) -> None:
    room.classroom.seat("tom", "Tom", "assistant", "purple walrus tom")
    grace, tom = await room.open("grace"), await room.open()
    await confirmed(grace, "/sections Lab add=edsger,tom")
    await set_assignment(grace)
    for username in ("ada", "edsger", "linus"):
        await hand_in(await room.open(username))
    await grace.say("/grade S1 9")
    await grace.say("/grade S2 4")
    await tom.sign_in("tom", "purple walrus tom")
    for section, mean, step in ("", "4 of 10", "gradebook"), ("all", "6.5 of 10", "gradenext:section=all:A1"):
        assert figures(await statistics(tom, section=section))["Mean"][0] == mean
        assert await next_step(tom, section=section) == step
    assert await next_step(grace, section="Lab") == "release:section=Lab:A1"


async def test_an_exam_on_paper_goes_from_its_scans_to_the_absent_students(room) -> None:
    grace = await room.open("grace")
    await with_exam(room.classroom, days_ago=1)
    assert await next_step(grace) == "scans:A1"
    await confirmed(grace, "/grade A1 ada 12")
    assert await next_step(grace) == "gradebook:column=A1"
    assert list(figures(await statistics(grace))) == ["Graded", "Mean"]
    await confirmed(grace, "/release A1")
    assert await next_step(grace) == "gradebook:column=A1"
    await confirmed(grace, "/grade A1 edsger 10")
    assert await next_step(grace) == "release:A1"
    await confirmed(grace, "/release A1")
    assert await next_step(grace) == "gradebook"


async def test_a_quiz_has_the_share_of_right_answers(room) -> None:
    grace = await room.open("grace")
    await confirmed(grace, "/newquiz Motion +1d\nHow many axes has a plane?\n= 2")
    for username, answer in ("ada", "2"), ("edsger", "3"), ("linus", "2"):
        student = await room.open(username)
        await student.say("/quiz A1", blocks=False)
        await student.say(answer, blocks=False)
    assert figures(await statistics(grace))["Question 1"] == ["67%", "2 of 3"]
    assert await next_step(grace) == "quiz:A1"


async def test_unopened_work_has_no_figures_and_withdrawn_work_no_next_step(room) -> None:
    grace = await room.open("grace")
    await confirmed(grace, "/newassignment opens=+1d Essay 10 +7d Write.")
    assert await next_step(grace) == "assignments:preview=yes:A1"
    assert not figures(await statistics(grace))
    await confirmed(grace, "/withdrawassignment A1")
    assert "primary" not in json.dumps(await place(grace, "assignments", item="A1"))


async def test_the_table_has_the_whole_class_and_a_release_does_not_wait_for_the_last_grade(room) -> None:
    grace = await room.open("grace")
    await set_assignment(grace)
    for username in ("ada", "linus"):
        await hand_in(await room.open(username))
    await confirmed(grace, "/grade S1 0")
    view = await place(grace, "assignments", item="A1")
    assert table(view) == {
        "Ada": ["Draft grade", "0 / 10"],
        "Edsger": ["Not handed in"],
        "Linus": ["To grade"],
    }
    counts = {chip["label"]: chip["count"] for chip in view["chips"]}
    assert counts == {"All": 3, "To grade": 1, "Draft grades": 1, "Not handed in": 1}
    assert view["buttons"][0] == {"label": "Grade 1 submission", "data": "gradenext:A1", "weight": "primary"}
    assert "release:A1" in [each["data"] for each in view["buttons"]]
    assert await place(grace, "submissions", item="A1") == view
    assert list(table(await place(grace, "assignments", item="A1", chip="ungraded"))) == ["Linus"]
    assert table(await place(grace, "assignments", item="A1", chip="late")) == table(view)
    assert table(await place(grace, "assignments")) == {"Essay": ["10", "2 / 3", "1 to grade"]}
    for row in view["groups"][0]["rows"][:2]:
        for shortcut in row["menu"]:
            await grace.post(press=shortcut["data"])
            await grace.poll()
            assert grace.last["kind"] != "refusal", (shortcut, text_of(grace.last))
            await grace.say("/cancel")


async def test_a_team_has_one_row(room) -> None:
    grace = await room.open("grace")
    await set_assignment(grace)
    await confirmed(grace, "/setteams A1 ada linus")
    await hand_in(await room.open("linus"))
    view = await place(grace, "assignments", item="A1")
    assert table(view) == {"Ada and Linus": ["To grade"], "Edsger": ["Not handed in"]}
    assert list(table(await place(grace, "assignments", item="A1", words="lin"))) == ["Ada and Linus"]


async def test_missing_work_is_offered_while_other_work_waits_for_its_grade(room) -> None:
    grace = await room.open("grace")
    await set_assignment(grace)
    await hand_in(await room.open("ada"))
    await confirmed(grace, "/changeassignment A1 due=2020-01-01")
    view = await place(grace, "assignments", item="A1")
    assert table(view)["Edsger"] == ["Missing"]
    assert "missing:A1" in [each["data"] for each in view["buttons"]]


async def test_teammates_who_have_handed_in_separately_have_a_row_each(room) -> None:
    grace = await room.open("grace")
    await set_assignment(grace)
    for username in ("ada", "linus"):
        await hand_in(await room.open(username))
    await confirmed(grace, "/setteams A1 ada linus")
    rows = (await place(grace, "assignments", item="A1", chip="ungraded"))["groups"][0]["rows"]
    assert [row["button"]["data"] for row in rows] == ["submissions:S1", "submissions:S2"]


async def test_a_grade_without_work_does_not_count_as_handed_in(room) -> None:
    grace = await room.open("grace")
    await set_assignment(grace)
    await confirmed(grace, "/grade A1 edsger 0")
    assert table(await place(grace, "assignments"))["Essay"][1] == "1 graded"
    await confirmed(grace, "/grade A1 linus 0")
    await hand_in(await room.open("ada"))
    assert table(await place(grace, "assignments"))["Essay"][1] == "1 / 3"
    assert figures(await statistics(grace))["Handed in"] == ["1 of 3"]


@pytest.mark.parametrize(
    ("item", "label"),
    [("A1", "Answer the request"), ("*", "Answer the request"), ("S1", "Close the regrade request")],
)
async def test_the_release_of_a_new_grade_leads_to_its_open_regrade_request(room, item, label) -> None:
    async def release(points: str) -> Json:
        await confirmed(grace, f"/grade S1 {points}")
        reply = await begin(grace, f"release:{item}")
        return reply if reply["kind"] == "saved" else await begin(grace, buttons_of(reply)[0]["data"])

    grace, ada = await room.open("grace"), await room.open("ada")
    await set_assignment(grace)
    await hand_in(ada)
    await confirmed(grace, "/changeassignment A1 due=2020-01-01")
    assert "regrade" not in text_of(await release("6"))
    await ada.say("/regrade A1 See page 2.")
    receipt = await release("8 replaces=v1")
    assert "1 regrade request is still open" in text_of(receipt)
    first = buttons_of(receipt)[0]
    assert first["label"] == label
    assert first["data"].endswith("R1")


async def test_a_release_leads_to_the_list_of_several_open_regrade_requests(room) -> None:
    grace, students = await room.open("grace"), [await room.open(name) for name in ("ada", "linus")]
    await set_assignment(grace)
    for number, student in enumerate(students, 1):
        await hand_in(student)
        await confirmed(grace, f"/grade S{number} 6")
        await confirmed(grace, f"/release S{number}")
        await student.say("/regrade A1 See page 2.")
    await confirmed(grace, "/grade S1 8 replaces=v1")
    receipt = await begin(grace, buttons_of(await begin(grace, "release:A1"))[0]["data"])
    assert "2 regrade requests are still open" in text_of(receipt)
    assert buttons_of(receipt)[0]["data"] == "regrades"
