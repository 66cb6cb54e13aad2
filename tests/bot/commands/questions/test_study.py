"""Outlines, help with homework, next steps and the tutor's limits, through the chat, a node and the tutor."""

from collections.abc import AsyncIterator
from datetime import timedelta
from pathlib import Path
from typing import Any

import pytest
import pytest_asyncio

from bot.client import (
    AssignmentRules,
    ListSlice,
    NewMaterial,
    NewMaterialVersion,
    NewTutoring,
    Sheet,
    Study,
    TutorPolicy,
)
from bot.content.study.requests import split_exclusion
from tests.bot.commands.questions.asking import instructor, last_reply, reply
from tests.bot.everybody import NOW, Conversations, conversations
from tests.query_client import Queries
from tests.solo.real_tutor import LESSON, real_tutor
from tests.waiting import eventually

pytestmark = pytest.mark.slow

OVENS = "# Ovens\n\nA deck oven is an oven with a floor of stone, which needs a week to dry."
QUESTION = "/ask tutor what is hydration"


@pytest_asyncio.fixture
async def room(tmp_path: Path) -> AsyncIterator[Conversations]:
    async with conversations(tmp_path, real_tutor) as everybody:
        alan = await instructor(everybody)
        for title, topic, text in (("Dough", "Week 3", LESSON), ("Ovens", "Week 4", OVENS)):
            file = await alan.upload(f"{title}.md", "text/markdown", text.encode())
            await alan.post(f"publish-{title}", NewMaterial(title=title, topic=topic, file=file))
        await everybody.sign_in("ada", "grace")
        yield everybody


async def test_a_week_gets_its_own_key_sentences_and_the_reason_is_not_stored(room: Conversations) -> None:
    text = await reply(room, "i was ill, summarise week 3")
    assert [each in text for each in ("Gluten is a", "Hydration is the", "oven", "Ann")] == [1, 1, 0, 0]
    assert [each.text for each in await Queries(await instructor(room)).queries()] == ["Outline of Dough"]
    assert "Practice on “Dough”" in await reply(room, "[Try a question]")


async def test_not_understanding_gets_something_new_each_time_and_at_last_a_person(
    room: Conversations,
) -> None:
    await reply(room, QUESTION)
    for words in ("Ann mixes", "A wetter dough", "nothing more", "nothing more"):
        text = await reply(room, "I don't understand")
        assert (words in text, "Hydration is the" in text) == (True, False)
    assert [each.id for each in await Queries(await instructor(room)).queries()] == ["Q1"]
    card = await reply(room, "[Ask the class]")
    assert all(each in card for each in ("Post this to the class?", "what is hydration", "“Worked example”"))
    assert "hydration.\nI don't understand.\n\nThe tutor has shown me:\n- Dough, “Hydration”\n- " in card
    receipt = await reply(room, "[Send]")
    assert ("what is hydration" in receipt, "has shown me" in receipt) == (True, False)
    assert "Kneading is" in await reply(room, "[The section before]")
    assert "term “Gluten”:" in await reply(room, "[Define “Gluten”]"), "another term comes only by its button"


@pytest.mark.parametrize(("option", "is_offered"), [("", True), ("anon ", False)])
async def test_a_private_question_is_not_offered_to_the_class(
    room: Conversations, option: str, is_offered: bool
) -> None:
    text = await reply(room, f"/ask tutor {option}who won the chess olympiad")
    labels = [each.label for row in room.told("ada")[-1].buttons for each in row]
    assert ("Ask the class" in labels, "classmates never see it" in text) == (is_offered, not is_offered)


async def test_the_first_reply_begins_with_its_source_and_only_it_says_who_reads(room: Conversations) -> None:
    first, second = await reply(room, QUESTION), await reply(room, "/ask tutor what is a deck oven")
    assert first.startswith("Dough, “Hydration”\nHydration is the")
    assert ("Instructors can read" in first, "tutor" in second) == (True, False)


async def test_a_selected_sentence_is_not_its_own_answer(room: Conversations) -> None:
    selected = "“Hydration is the weight of the water divided by the weight of the flour.”"
    await reply(room, "/materials M1")
    assert "Ann mixes" in await reply(room, f"/ask tutor What does this mean?\n{selected}")
    assert "Hydration is the" not in await reply(room, f"/ask tutor Why is the water divided?\n{selected}")


async def test_a_selected_sentence_that_nothing_explains_can_go_to_the_class(room: Conversations) -> None:
    selected = "“A deck oven is an oven with a floor of stone, which needs a week to dry.”"
    await reply(room, "/materials M2")
    assert "nothing more" in await reply(room, f"/ask tutor What does this mean?\n{selected}")
    assert "Ask the instructor" in [each.label for row in room.told("ada")[-1].buttons for each in row]
    assert "floor of stone" in await reply(room, "[Ask the class]")


@pytest.mark.parametrize("message", ["quiz me on week 3 but not gluten", "test me, except on gluten"])
async def test_practice_keeps_away_from_what_the_student_leaves_out(
    room: Conversations, message: str
) -> None:
    text = await reply(room, message)
    assert ("Question 1 of" in text, "did not act" in text) == (True, False)
    while "Question" in text:
        text = await reply(room, "[Show the answer]")
        assert "net of proteins" not in text
    assert "net of proteins" not in await reply(room, "[Practise more]")


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("message", "left_out"),
    [
        ("skip lists", ""),
        ("quiz me on the NOT gate", ""),
        ("quiz me on sampling without replacement", ""),
        ("Ziehen ohne Zurücklegen", ""),
        ("quiz me on week 3 without gluten", "gluten"),
        ("quiz me on dough, not gluten", "gluten"),
        ("quiz me on dough not on gluten", "gluten"),
        ("everything without gluten", "gluten"),
        ("sampling without replacement, but skip the proofs", "the proofs"),
    ],
)
def test_a_word_of_a_subject_leaves_nothing_out(message: str, left_out: str) -> None:
    assert split_exclusion(message)[1] == left_out


async def test_a_button_continues_its_own_answer_even_after_another_question(room: Conversations) -> None:
    await reply(room, QUESTION)
    await reply(room, "/ask tutor what is a deck oven")
    assert "Ann mixes" in await reply(room, "[Show an example]")
    assert "Gluten is a" in await reply(room, "[Define “Gluten”]")


async def test_a_step_cannot_continue_the_question_of_a_classmate(room: Conversations) -> None:
    await reply(room, QUESTION)
    await room.sign_in("linus")
    linus = room.classroom.client.as_user(room.classroom.open_session("linus"))
    await linus.ask_tutor("foreign-step", "what", study=Study.EXAMPLE, study_ids=["Q1"])
    await room.hears("linus", "What is unclear?")
    assert (await Queries(linus).query("Q2")).earlier == ()


async def test_a_tutor_that_only_hints_quotes_nothing_for_an_earlier_button(room: Conversations) -> None:
    await reply(room, QUESTION)
    await (await instructor(room)).post("only-hints", NewTutoring(policy=TutorPolicy.HINT))
    text = await reply(room, "[Show an example]") + await reply(room, "summarise week 3")
    assert [each in text for each in ("Worked example", "Kneading", "Ann", "is the")] == [1, 1, 0, 0]


async def test_help_with_homework_asks_which_task_and_shows_what_it_builds_on(room: Conversations) -> None:
    tasks = "Draw a deck oven (5 points). Find the hydration of 400 g flour and 300 g water (5 points)."
    await room.say("grace", f'/newassignment "First loaf" 10 +7d {tasks}')
    await room.press("grace", "Confirm")
    for message in ("First loaf", "i am stuck on the homework"):
        assert "Which task" in await reply(room, message)
    text = await reply(room, "[2. Find]")
    assert [each in text for each in ("Hydration is the", "Ann mixes", "stone")] == [1, 1, 0]
    assert "floor of stone" in await reply(room, "/ask tutor and task 1?")
    assert "task 1: and task 1?" in await reply(room, "/questions Q2")


async def attach(room: Conversations, title: str, name: str, text: str, **rules: Any) -> None:
    alan = await instructor(room)
    files = (await alan.upload(name, "text/markdown", text.encode()),)
    due, given = NOW + timedelta(days=7), AssignmentRules(files=files, **rules)
    await alan.approving([files[0].sha256]).add_assignment(
        f"attach-{name.partition('.')[0]}", title, "See the file.", 10, due, rules=given
    )


async def index_sheets(room: Conversations, count: int) -> None:
    room.classroom.start_indexing_sheets()
    await eventually(lambda: room.classroom.kinds["index_sheet"] >= count, 120)


async def test_a_typed_answer_chooses_the_assignment_and_the_task(room: Conversations) -> None:
    await attach(room, "Homework 1", "one.md", "1. Draw a deck oven.\n2. Sift the grist twice.")
    await attach(room, "Homework 2", "two.md", "1. Shape a pretzel.\n2. Find the hydration of a brioche.")
    await index_sheets(room, 2)
    await room.sign_in("linus", "edsger")
    for student, line, words in (
        ("ada", "i am stuck on the homework", "Which assignment"),
        ("ada", "homework 2, the one due next week with the brioche", "Hydration is the"),
        ("linus", "i am stuck on the homework", "Which assignment"),
        ("linus", "Homework 1", "Which task"),
        ("linus", "2", "Sift the grist"),
        ("edsger", "i am stuck on question 1 of the homework", "Which assignment"),
        ("edsger", "the second one", "Shape a pretzel"),
    ):
        await room.say(student, line)
        assert words in last_reply(room, student), line
    assert "Which task" in await reply(room, "[Another task]")


async def test_another_request_is_no_answer_to_a_choice(room: Conversations) -> None:
    for number in (1, 2):
        await attach(room, f"Homework {number}", f"sheet{number}.md", "Draw a deck oven.")
    assert "Which assignment" in await reply(room, "i am stuck on the homework")
    assert "10 Nov" in await reply(room, "when is homework 2 due?")


async def test_help_reads_no_solution_no_exam_and_no_sheet_that_has_not_opened(room: Conversations) -> None:
    secret = "1. Braid a zopf.\n2. Submit the hydrition of the zopf."
    await attach(room, "Homework 1", "one.md", "Knead for the hydrotion.\n\n<!-- Braid a zopf. -->")
    await attach(room, "Homework 2", "later.md", secret, opens=NOW + timedelta(days=1))
    await attach(room, "Homework 3", "hw3-solutions.md", "Braid a zopf.")
    await attach(room, "Midterm", "exam.md", "Braid a zopf.", on_paper=True)
    await index_sheets(room, 4)
    ada = room.classroom.client.as_user(room.classroom.open_session("ada"))
    sheets = [
        await ada.get_first(Sheet, subject_id=f"A{number}", words="braid zopf", task="1")
        for number in range(1, 6)
    ]
    assert ("Knead" in repr(sheets), "zopf" in repr(sheets)) == (True, False)
    assert "Corrected spelling" not in await reply(room, "/ask tutor what is hydrotion")
    assert "Corrected spelling" in await reply(room, "/ask tutor what is hydrition")


async def test_other_questions_that_name_a_task_or_an_assignment_get_no_task(room: Conversations) -> None:
    await room.say("grace", '/newassignment "Homework 1" 10 +7d Draw a deck oven from the side.')
    await room.press("grace", "Confirm")
    for message in ("when are the solutions to homework 1 posted", "is question 3 of hw1 optional"):
        assert "solve tasks" not in await reply(room, f"/ask tutor {message}")
    await reply(room, "/materials M1")
    assert "Homework 1" not in await reply(room, "/ask tutor explain exercise 1")


async def test_a_button_finds_its_example_in_a_replaced_material(room: Conversations) -> None:
    await reply(room, QUESTION)
    alan, longer = await instructor(room), LESSON.replace("## Gluten", "Rye is dark. " * 90 + "\n\n## Gluten")
    file = await alan.upload("Dough.md", "text/markdown", longer.encode())
    await alan.post(
        "replace-dough",
        NewMaterialVersion(material_id="M1", material=NewMaterial(title="Dough", file=file, silent=True)),
    )
    assert "Ann mixes" in await reply(room, "[Show an example]")


async def test_an_answer_from_the_opened_material_has_next_steps(room: Conversations) -> None:
    await reply(room, "/materials M1")
    await reply(room, QUESTION)
    assert "Ann mixes" in await reply(room, "[Show an example]")


async def test_a_belief_that_got_its_sentence_is_no_gap_in_the_materials(room: Conversations) -> None:
    for message in ("I don't understand", "so hydration is the weight of the water, right?"):
        await reply(room, f"/ask tutor {message}")
    assert not (await (await instructor(room)).gaps_part(ListSlice(0, 10))).items


@pytest.mark.parametrize("before", ["/materials", "/materials M1"])
async def test_the_tutor_says_what_it_cannot_know_and_shows_the_method(
    room: Conversations, before: str
) -> None:
    for message, line in (
        ("i got 0.75 for the hydration, is that right?", "I cannot check your own result"),
        ("will hydration be on the exam?", "I cannot know what an exam will ask"),
        ("so hydration is the weight of the salt", "I cannot tell for sure"),
    ):
        await reply(room, before)
        text = await reply(room, message)
        assert (line in text, "Hydration is the" in text) == (True, True)


async def test_trouble_with_handing_in_reaches_a_person_and_not_the_tutor(room: Conversations) -> None:
    for message in ("my upload keeps failing", "/ask tutor I handed in the wrong file on gluten"):
        assert "Trouble with handing in" in await reply(room, message)
    assert "wrong file" in await reply(room, "[Write to an instructor]")
    assert not room.classroom.kinds["ask"]


async def test_the_sheet_is_quoted_for_a_result_and_for_handing_in(room: Conversations) -> None:
    sheet = "Draw a deck oven (5 points). Find the hydration of a brioche (5 points). Submit one PDF file."
    await room.say("grace", f'/newassignment "Homework 1" 10 +7d {sheet}')
    await room.press("grace", "Confirm")
    assert "task 2" in await reply(room, "stuck on the brioche in homework 1")
    text = await reply(room, "i got 0.6, is that right?")
    assert ("hydration of a brioche" in text, "I cannot check" in text) == (True, True)
    for message in ("my upload keeps failing", "/ask tutor in what format do i hand in the gluten drawing"):
        text = await reply(room, message)
        assert ("Submit one PDF" in text, "Gluten is" in text) == (True, False)


async def test_a_question_on_handing_in_is_not_answered_from_the_opened_notes(room: Conversations) -> None:
    await reply(room, "/materials M1")
    text = await reply(room, "/ask tutor in what format do i hand in the gluten drawing")
    assert ("no further rule" in text, "Gluten is" in text) == (True, False)


async def test_unsure_notes_wait_for_a_tap_if_the_message_may_be_about_handing_in(
    room: Conversations,
) -> None:
    alan = await instructor(room)
    notes = b"# Models\n\nAn open model of a bakery lets flour in, and shares its bread."
    file = await alan.upload("Models.md", "text/markdown", notes)
    await alan.post("publish-models", NewMaterial(title="Models", file=file))
    text = await reply(room, "/ask tutor the TA says she cant open my model, how do i share it")
    assert ("Is this about handing in?" in text, "bakery" in text) == (True, False)
    assert "bakery" in await reply(room, "[No, show the closest notes]")
