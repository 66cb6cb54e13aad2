"""Sentences with which an instructor sets up a course, and which the tagger alone does not read whole."""

from datetime import timedelta

import pytest

from tests.understanding.course import Course, Person
from tests.understanding.marked import marked_sender
from tests.understanding.measure import MISREAD

pytestmark = pytest.mark.slow

WITH_TEAMS = "create Lab 2, due 20 November, 20 points, in random teams of 3, and teammates rate each other"


async def _with_total(course: Course) -> Person:
    staff = await course.sign_in("okonkwo")
    await staff.say("/weights Homework 60: A1 A2 A3; Quizzes 40: A4 A5 others=none")
    assert "Saved the course total" in await staff.press("Confirm")
    return staff


async def test_teams_and_ratings_are_for_the_assignment_that_the_sentence_creates(course: Course) -> None:
    staff = await course.sign_in("okonkwo")
    first = await staff.say(WITH_TEAMS)
    assert "Publish the assignment “Lab 2”?" in first
    assert "Peer review" not in first
    assert "teams for Lab 2?" in await staff.press("Confirm")
    assert staff.state.dialog.words["random"] == "3"
    assert "in Lab 2. [Let teammates rate each other]" in await staff.press("Confirm")


async def test_they_are_dropped_if_the_assignment_is_not_created(course: Course) -> None:
    staff = await course.sign_in("okonkwo")
    await staff.say(WITH_TEAMS)
    reply = await staff.press("Cancel")
    assert reply.startswith("Cancelled /newassignment. Nothing was saved. I did not act on these words: “in")
    assert (staff.state.dialog, staff.state.later) == (None, ())


async def test_an_assignment_that_is_named_as_a_model_is_not_created_again(course: Course) -> None:
    staff = await course.sign_in("okonkwo")
    reply = await staff.say("add Homework 4, due 28 November, 100 points, same late rules as Raft basics")
    assert reply.count("Publish the assignment") == 1
    assert "Raft basics”" in reply.partition("I did not use")[2]


@pytest.mark.long
@pytest.mark.parametrize(
    "caption",
    ["attach this to homework 2", pytest.param("add this file to the Homework 2 assignment", marks=MISREAD)],
)
async def test_a_caption_attaches_its_file_and_the_next_one_can_join_it(course: Course, caption: str) -> None:
    staff = await course.sign_in("okonkwo")
    assert "Files: none → task.txt" in await staff.say("attach this to homework 2", "task.txt")
    await staff.press("Confirm")
    assert "Files: task.txt → task.txt, data.txt" in await staff.say(caption, "data.txt")


@pytest.mark.long
async def test_a_caption_that_removes_the_files_leaves_only_its_own(course: Course) -> None:
    staff = await course.sign_in("okonkwo")
    await staff.say("attach this to homework 2", "old.txt")
    await staff.press("Confirm")
    reply = await staff.say("remove the files of homework 2 and attach this", "task.txt")
    assert "Files: old.txt → task.txt" in reply


@pytest.mark.long
@pytest.mark.parametrize(
    ("name", "card"),
    [
        ("homework 2", "Change A counter that counts once?"),
        ("Five logs", "Change Five logs?"),
        ("lecture 2", "New version of: Remote procedure calls"),
        ("Time and clocks", "New version of: Time and clocks"),
    ],
)
async def test_a_file_replaces_that_of_the_assignment_or_material_that_it_names(course, name, card) -> None:
    staff = await course.sign_in("okonkwo")
    await staff.say("attach this to homework 2", "old.txt")
    await staff.press("Confirm")
    reply = await staff.say(f"replace {name} with this", "new.txt")
    assert card in reply
    assert ("Files: old.txt → new.txt" in reply) == (name == "homework 2")


@pytest.mark.long
async def test_only_an_assignment_with_files_asks_what_becomes_of_them(course: Course) -> None:
    staff = await course.sign_in("okonkwo")
    assert (await staff.say("/changeassignment A2 files")).endswith("Send the new files, then choose Done.")
    await staff.say("", "task.txt")
    await staff.press("Done")
    await staff.press("Confirm")
    await staff.say("/changeassignment A2 files")
    await staff.press("Add to them")
    await staff.say("", "data.txt")
    assert "Files: task.txt → task.txt, data.txt" in await staff.press("Done")


@pytest.mark.long
async def test_an_instructor_is_told_who_can_import_a_roster(course: Course) -> None:
    staff = await course.sign_in("okonkwo")
    assert "Only administrators can use /importusers." in await staff.say("import this roster", "class.csv")


@pytest.mark.long
async def test_a_rule_without_its_resit_offers_the_assignments(course: Course) -> None:
    staff = await _with_total(course)
    assert "Still missing: With the" in await staff.say("add a resit for homework 1, capped at 60%")
    await staff.press("Essay: consistency in practice")
    assert staff.state.dialog.words["rules"] == "replace lower-or-excused A1: A6 max 60%"


@pytest.mark.long
async def test_work_that_must_be_passed_needs_no_share(
    course: Course, monkeypatch: pytest.MonkeyPatch
) -> None:
    staff = await _with_total(course)
    say = marked_sender(staff, monkeypatch)
    await say("set_weights", "students [rules.kind=passed: must pass] [rules.name: homework 3]")
    assert staff.state.dialog.words["rules"] == "passed A3: all"


@pytest.mark.long
async def test_a_minimum_without_its_share_asks_for_it(course: Course) -> None:
    staff = await _with_total(course)
    assert "Still missing: At least (%)" in await staff.say(
        "students must pass homework 3 to pass the course"
    )
    assert "At least 40% is needed" in await staff.say("40%")


@pytest.mark.long
@pytest.mark.parametrize(
    ("message", "rule"),
    [
        ("require half of the quizzes points for the essay", "minimum Quizzes: 50% for A6"),
        ("students need at least 45% on the essay to pass", "minimum A6: 45%"),
        ("require half of the homework points for the essay", "minimum Homework: 50% for A6"),
        ("students need at least 45% on homework 3 to pass", "minimum A3: 45%"),
    ],
)
async def test_a_minimum_is_read_whole(course: Course, message: str, rule: str) -> None:
    staff = await _with_total(course)
    await staff.say(message)
    assert staff.state.dialog.words.get("rules") == rule


@pytest.mark.long
async def test_staff_who_name_no_student_get_the_definition_of_the_total(course: Course) -> None:
    staff = await _with_total(course)
    assert "Defined by" in await staff.say("/progress about=total")


@pytest.mark.long
@pytest.mark.parametrize("command", ["/setteams A2", "/weights change=groups", "/changeassignment A2 due"])
async def test_cancel_is_no_team_no_group_and_no_date(course: Course, command: str) -> None:
    staff = await course.sign_in("okonkwo")
    await staff.say(command)
    assert (await staff.say("cancel")).startswith("Cancelled")


@pytest.mark.long
async def test_the_team_of_a_student_is_no_second_student(course: Course) -> None:
    staff = await course.sign_in("okonkwo")
    reply = await staff.say("give Emeka's team 18 for homework 2, nice plots")
    assert (reply.count("Save the grade?"), staff.state.dialog.batch) == (1, None)


@pytest.mark.long
async def test_an_exam_on_paper_of_yesterday_is_not_in_the_next_year(course: Course) -> None:
    staff = await course.sign_in("okonkwo")
    await staff.say("add a final exam on paper on 2 nov, 100 points")
    words = staff.state.dialog.words
    assert (words["paper"], words["due"][:10]) == ("yes", "2026-11-02")


@pytest.mark.long
async def test_nobody_chooses_among_assignments_that_have_nothing_to_release(course: Course) -> None:
    staff = await course.sign_in("okonkwo")
    await staff.say("/release")
    await staff.press("Release")
    assert (await staff.say("/release")).startswith("There are no draft grades to release.")


@pytest.mark.long
async def test_ratings_that_have_begun_need_no_question_for_their_assignment(course: Course) -> None:
    staff = await course.sign_in("okonkwo")
    for assignment in ("A2", "A3"):
        for line in (
            f"/setteams {assignment} amara bilal carmen",
            f"/changeassignment {assignment} ratings=2026-11-20",
        ):
            await staff.say(line)
            await staff.press("Confirm")
    course.clock.time += timedelta(days=8)
    staff, amara = await course.sign_in("okonkwo"), await course.sign_in("amara")
    assert "A counter that counts once, rating 1 of 3" in await amara.say("/rateteam")
    for score in "453":
        await amara.say(score)
    assert "Your comment" not in await amara.say("no")
    assert "Have rated: 1 / 3" in await staff.say("/ratings")
    await staff.say("remind them to rate their teammates")
    assert "Send this to 2 students?" in await staff.press("Use these words")


@pytest.mark.long
@pytest.mark.parametrize(
    ("messages", "groups"),
    [
        (
            ["grading is homework 40%, quizzes 25%, final 35%"],
            ["homework 40: A1 A2 A3 A6", "quizzes 25: A4 A5", '"final" 35:'],
        ),
        *(
            (
                [f"weights: homework 60%{drop}, quizzes 40%"],
                ["homework 60 drop 1: A1 A2 A3 A6", "quizzes 40: A4 A5"],
            )
            for drop in (", drop the lowest", " (drop the lowest)")
        ),
        (["grading: final 35%, quizzes 65%"], ['"final" 35:', "quizzes 65: A4 A5"]),
        (
            ["weights: Homework 1 and the essay together 70%, quizzes 30%"],
            ['"Homework 1 and the essay" 70: A1 A6', "quizzes 30: A4 A5"],
        ),
        (
            ["set the weights", "Homework 1 10, Homework 2 30, essay 60"],
            ['"Homework 1" 10: A1', '"Homework 2" 30: A2', "essay 60: A6"],
        ),
    ],
)
async def test_a_list_of_weights_gives_groups(course: Course, messages: list[str], groups: list[str]) -> None:
    staff = await course.sign_in("okonkwo")
    replies = [await staff.say(message) for message in messages]
    while replies[-1].startswith("In which group of the course total"):
        replies.append(await staff.press("Does not count"))
    assert "Calculate the course total like this?" in replies[-1]
    assert "did not use" not in replies[-1]
    assert staff.state.dialog.words["groups"].split("\n") == groups


@pytest.mark.long
async def test_weights_that_add_up_to_100_replace_the_other_groups(course: Course) -> None:
    staff = await _with_total(course)
    await staff.say("weights: homework 70%, essay 30%")
    assert staff.state.dialog.words["groups"] == "Homework 70: A1 A2 A3\nessay 30: A6"


@pytest.mark.long
async def test_a_new_group_without_a_weight_is_named(course: Course) -> None:
    staff = await course.sign_in("okonkwo")
    reply = await staff.say("weights: homework, quizzes 40%, essay 60%")
    assert "Still missing: homework · Weight (%)" in reply
