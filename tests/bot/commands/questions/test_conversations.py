"""Conversations with the tutor in the chat."""

from datetime import timedelta
from pathlib import Path

import pytest

from bot.client import NewMaterial, Submission
from bot.core.messages import NOTIFICATION_MARK
from bot.replies import code_check
from protos.tutor_index import MODELS_LOADING
from protos.tutor_pb2 import GetLLMAnswerRequest, GetLLMAnswerResponse
from tests.bot.commands.questions.asking import ask_about_sourdough, instructor, last_reply
from tests.bot.everybody import NOW, Conversations, bot_of, conversations
from tests.query_client import Queries
from tests.solo.real_tutor import real_tutor
from tests.solo.tutor import WholeTutor
from tests.world import PEOPLE

pytestmark = pytest.mark.slow

CODE = "why is this slow\ndef rise(dough):\n    return [loaf for loaf in dough]"


def last_marked(everybody: Conversations, speaker: str) -> str:
    """Returns the marked parts of the last reply."""
    texts = (each.text for each in reversed(everybody.told(speaker)))
    spans = next(text.spans for text in texts if not text.plain.startswith(NOTIFICATION_MARK))
    return " ".join(span.text[start:end] for span in spans for start, end in span.marks)


async def test_a_conversation_goes_on_with_another_bot_and_reaches_the_instructors_whole(
    tmp_path: Path,
) -> None:
    async with conversations(tmp_path, real_tutor) as first:
        await ask_about_sourdough(first)
        assert "Instructors can read the first question" in last_reply(first, "ada")
        async with bot_of(first.classroom, tmp_path / "other.db") as everybody:
            await everybody.sign_in("ada", "grace")
            await everybody.say("ada", "/ask tutor example pls")
            assert "baked at breakfast" in last_reply(everybody, "ada")
            assert "Instructors can read" not in last_reply(everybody, "ada")
            await everybody.press("ada", "Pass this conversation to the instructor")
            await everybody.say("ada", "yes")
            await everybody.hears("grace", "asks for an instructor")
            notification = everybody.told("grace")[-1].text.plain
            await everybody.say("grace", "/questions Q2")
            for shown in (notification, last_reply(everybody, "grace")):
                for words in ("what is sourdough", "The tutor: Sourdough is a dough", "example pls"):
                    assert words in shown


@pytest.mark.parametrize("command", ['/followup Q2 ""', "/followup Q2 Please help.", "/rate Q2 wrong"])
@pytest.mark.parametrize("is_alone", [False, True])
async def test_earlier_messages_reach_the_staff_only_after_the_student_has_seen_them(
    tmp_path: Path, command: str, is_alone: bool
) -> None:
    async with conversations(tmp_path, real_tutor) as everybody:
        await ask_about_sourdough(everybody)
        await everybody.say("ada", "/ask tutor why is it sour")
        await everybody.say("ada", command)
        assert "what is sourdough" in last_reply(everybody, "ada")
        alan = await instructor(everybody)
        assert [each.id for each in await Queries(alan).queries()] == ["Q1"]
        await (
            everybody.press("ada", "Send without the earlier") if is_alone else everybody.say("ada", "yes")
        )
        passed = await Queries(alan).query("Q2")
        assert [turn.text for turn in passed.earlier] == ([] if is_alone else ["what is sourdough"])


async def test_the_card_of_a_conversation_lists_the_threads_on_its_subject(tmp_path: Path) -> None:
    async with conversations(tmp_path, real_tutor) as everybody:
        await ask_about_sourdough(everybody)
        await everybody.say("ada", "/ask tutor why is it sour")
        await everybody.say("grace", "/post Whose sourdough is too sour?")
        await everybody.say("grace", "yes")
        for command in ('/followup Q2 ""', "/rate Q2 wrong"):
            await everybody.say("ada", command)
            assert "Whose sourdough is too sour?" in last_reply(everybody, "ada")
            await everybody.press("ada", "Cancel")


async def test_a_question_that_is_passed_on_before_its_answer_goes_alone(tmp_path: Path) -> None:
    async with conversations(tmp_path, real_tutor) as everybody:
        await ask_about_sourdough(everybody)
        everybody.classroom.set_tutor(None)
        client = everybody.classroom.client
        ada = client.as_user((await client.login("ada", PEOPLE["ada"].password)).token)
        await ada.ask_tutor("ask-early", "why is it sour")
        await everybody.say("ada", '/followup Q2 ""')
        everybody.classroom.set_tutor(real_tutor)
        await everybody.hears("ada", "lactic acid")
        assert not (await Queries(await instructor(everybody)).query("Q2")).earlier


async def test_the_same_question_again_gets_neither_the_same_reply_nor_similar_questions(
    tmp_path: Path,
) -> None:
    async with conversations(tmp_path, real_tutor) as everybody:
        await ask_about_sourdough(everybody)
        assert last_marked(everybody, "ada") == "Sourdough is a dough that wild yeast and bacteria raise."
        await everybody.say("ada", "/ask tutor what is sourdough")
        again = last_reply(everybody, "ada")
        assert ("Sourdough is a dough" in again, "lactic acid" in again, "Closest" in again) == (1, 0, 0)
        for _ in range(3):
            await everybody.say("ada", "/ask tutor more")
        assert "I found nothing more on this in the course" in last_reply(everybody, "ada")


@pytest.mark.parametrize("message", ["thanks, but what is a majority", "who invented it", "why?", "more"])
async def test_the_tutor_claims_to_have_shown_something_only_after_a_quote(
    tmp_path: Path, message: str
) -> None:
    async with conversations(tmp_path, real_tutor) as everybody:
        await everybody.sign_in("ada")
        for each in ("Which room?", message):
            await everybody.say("ada", f"/ask tutor {each}")
            assert "I found nothing about this in the materials." in last_reply(everybody, "ada")


async def test_a_reply_that_is_not_sure_marks_one_sentence_and_opens_the_students_version(
    tmp_path: Path,
) -> None:
    paragraph = "A kiln is made of clay. Bakers share it on Fridays."
    page = (
        f"# Ovens\n\n{paragraph}\n\n"
        "<!-- BEGIN SOLUTION -->\nThe kiln is heated with moonlight.\n<!-- END SOLUTION -->\n"
    )
    async with conversations(tmp_path, real_tutor) as everybody:
        alan = await instructor(everybody)
        file = await alan.upload("ovens.md", "text/markdown", page.encode())
        await alan.post("oven-page", NewMaterial(title="Ovens", file=file))
        await everybody.sign_in("ada")
        await everybody.say("ada", "/ask tutor is a clay kiln made with peat")
        assert f"Closest in the course:\nOvens\n{paragraph}" in last_reply(everybody, "ada")
        assert "YOUR ANSWER HERE" not in last_reply(everybody, "ada")
        assert last_marked(everybody, "ada") == "A kiln is made of clay."
        await everybody.press("ada", "Open “Ovens”")
        assert last_reply(everybody, "ada").endswith(paragraph)
        assert not any("moonlight" in each.text.plain for each in everybody.told("ada"))


@pytest.mark.parametrize("text", [CODE, "what is the crust"])
async def test_only_code_can_be_handed_in_from_the_tutors_reply(tmp_path: Path, text: str) -> None:
    async with conversations(tmp_path, real_tutor) as everybody:
        alan = await instructor(everybody)
        await alan.add_assignment("loaves-set", "Loaves", "Bake.", 10, NOW + timedelta(days=1))
        await everybody.sign_in("ada")  # only now, so that she gets no notification
        await everybody.say("ada", f"/ask tutor {text}")
        labels = [button.label for row in everybody.told("ada")[-1].buttons for button in row]
        assert ("Hand in this code" in labels) == (text == CODE)
        if text == CODE:
            await everybody.press("ada", "Hand in this code")
            assert "Hand in Loaves" in last_reply(everybody, "ada")
            assert not await alan.get_all(Submission)
            await everybody.press("ada", "Hand in")
            assert (await alan.get(Submission, "S1")).text == CODE


async def test_the_bot_says_what_is_missing_instead_of_quoting(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(code_check, "SECONDS_MAX", 300)  # a busy machine is slow to start the worker
    async with conversations(tmp_path, real_tutor) as everybody:
        await ask_about_sourdough(everybody)
        for message, reply in {
            "show me the code": "I found no code",
            "is there a formula": "I found no formula",
            "my loaf = int(input()) gives an error": "Please send your code",
            "my loop doesn't work": "Please send your code",
            "why does for loaf in range(10) print(loaf) fail": "expects a colon",
        }.items():
            await everybody.say("ada", message)
            assert reply in last_reply(everybody, "ada")
            assert "Bread" not in last_reply(everybody, "ada")


async def test_each_chat_is_told_once_that_the_models_are_still_loading(tmp_path: Path) -> None:
    def respond(request: GetLLMAnswerRequest) -> GetLLMAnswerResponse:
        response = real_tutor.respond(request)
        response.model += f", {MODELS_LOADING}"
        return response

    async with conversations(tmp_path, WholeTutor(respond)) as everybody:
        await ask_about_sourdough(everybody)
        assert "still loading its models" in last_reply(everybody, "ada")
        await everybody.say("ada", "/ask tutor what is the crust")
        assert "still loading" not in last_reply(everybody, "ada")
