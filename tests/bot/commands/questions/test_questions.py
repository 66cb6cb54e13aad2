"""Questions and answers: who sees them, and what can be done next."""

from collections.abc import Awaitable, Callable, Sequence
from dataclasses import replace
from datetime import timedelta
from typing import Any

import pytest

from bot.client import Answer, LmsClient, LmsError, Rating, Recipient, TutorPolicy
from bot.core.bad_values import BadValue
from bot.core.declarations.confirmation import Card, NoCard
from bot.core.messages import Reply
from bot.core.parsing import parser
from protos.tutor_pb2 import Passage
from tests.bot.commands.chatting import Chat, labels
from tests.bot.commands.conftest import Clock
from tests.bot.commands.questions.asking import OF_TUTOR, fixed_tutor
from tests.solo.classroom import SoloClassroom

pytestmark = pytest.mark.slow

Chats = Callable[[str], Awaitable[Chat]]


def silent(question: str, passages: Sequence[Passage]) -> Answer:
    return replace(OF_TUTOR, text="Nothing on this.", citations=(), abstained=True)


async def ask(chat: Chat, question: str = "Why do clocks drift?", **values: Any) -> Reply:
    return await chat.run("ask", **{"to": Recipient.INSTRUCTOR, "question": question, **values})


async def similar(chat: Chat, question: str) -> Reply | None:
    confirm = chat.preview("ask")
    card = await confirm(
        {
            "to": Recipient.INSTRUCTOR,
            "anon": None,
            "question": question,
            "files": (),
            "deduction": None,
            "step": None,
            "explain": None,
        }
    )
    assert isinstance(card, Card | NoCard)
    return card.reply if isinstance(card, Card) else None


def data(reply: Reply, label: str) -> str:
    found = [button for row in reply.buttons for button in row if button.label == label]
    assert found, labels(reply)
    return found[0].data


# --- before asking ---


async def test_a_question_is_kept_from_classmates_in_every_language(chat: Chats) -> None:
    ada = await chat("ada")
    for word in ("anon", "anonym"):
        line = parser.parse_arguments(f"instructor {word} Why?", ada.command("ask").args)
        assert line.words == {"to": "instructor", "anon": word, "question": "Why?"}


@pytest.mark.parametrize(
    ("username", "command"),
    [
        *(("ada", name) for name in ("submit", "followup", "regrade", "resolve")),
        *(("grace", name) for name in ("answer", "correct")),
    ],
)
async def test_without_an_id_the_first_word_is_the_text_s(chat: Chats, username: str, command: str) -> None:
    args = (await chat(username)).command(command).args
    (text,) = (arg.name for arg in args if arg.rest)
    for words in ("Not good enough", "A leader never does", "5 points are missing"):
        given = parser.parse_arguments(words, args).words
        if words.startswith("5"):
            assert given[args[0].name] == "5"
        else:
            assert given == {text: words}


@pytest.mark.parametrize("command", ["feedback", "grade"])
async def test_a_name_before_feedback_is_not_taken_for_its_first_word(chat: Chats, command: str) -> None:
    args = (await chat("grace")).command(command).args
    given = parser.parse_arguments("linus 3 Well done, Linus.", args).words
    assert given["submission"] == "linus"
    with pytest.raises(BadValue, match="“linus” is not a valid id"):
        args[0].parse("linus")


async def test_at_most_three_similar_questions_are_shown_each_once(chat: Chats, clock: Clock) -> None:
    ada, grace = await chat("ada"), await chat("grace")
    for number in range(4):
        await ask(ada, f"Why do clocks drift in room {number}?")
        await grace.run_confirmed("answer", question=f"Q{number + 1}", text="By heat.", faq=True)
    card = await similar(ada, "Why do clocks drift in this room?")
    assert card is not None
    assert labels(card)[3:] == ["Add my name"]
    assert len({button.data for row in card.buttons for button in row}) == 4
    assert card.text.plain.count("By heat.") == 3


async def test_ones_own_answered_question_is_similar_too_and_a_waiting_one_is_not(chat: Chats) -> None:
    ada, linus, grace = await chat("ada"), await chat("linus"), await chat("grace")
    await ask(ada)
    assert await similar(ada, "Why do clocks drift?") is None
    await grace.run("answer", question="Q1", text="By heat.")
    card = await similar(ada, "Do clocks drift?")
    assert card is not None
    assert data(card, "Why do clocks drift?") == "questions:Q1"
    assert await similar(linus, "Do clocks drift?") is None


@pytest.mark.parametrize("code", ["UNAVAILABLE", "UNAUTHENTICATED"])
async def test_a_failing_search_keeps_nobody_from_asking(
    chat: Chats, client: LmsClient, monkeypatch: pytest.MonkeyPatch, code: str
) -> None:
    ada = await chat("ada")

    async def fail(words: str = "", limit: int | None = None) -> None:
        raise LmsError(code, "ANY", "no")

    for search in ("faq", "similar_own_threads", "similar_threads"):
        monkeypatch.setattr(client, search, fail)
    assert await similar(ada, "Why?") is None


# --- the thread ---


async def test_the_asker_sees_a_thread_in_the_order_in_which_it_was_said(chat: Chats) -> None:
    ada, grace = await chat("ada"), await chat("grace")
    await ask(ada)
    await ada.run("followup", question="Q1", text="In winter, too?")
    await grace.run("answer", question="Q1", text="By heat.")
    await ada.run("followup", question="Q1", text="And at night?")
    shown = (await ada.run("questions", question="Q1")).text.plain
    places = [shown.index(words) for words in ("Why do", "In winter", "By heat", "And at night")]
    assert places == sorted(places)


async def test_an_abstention_is_neither_helpful_nor_wrong_and_no_draft(
    chat: Chats, classroom: SoloClassroom
) -> None:
    classroom.set_tutor(silent)
    ada, grace = await chat("ada"), await chat("grace")
    asked = await ask(ada, to=Recipient.TUTOR)
    assert labels(asked) == ["Ask the instructor", "Ask the class"]
    assert data(asked, "Ask the instructor") == "followup:Q1:"
    assert "Send the tutor's answer" not in labels(await grace.run("questions", question="Q1"))
    with pytest.raises(BadValue, match="no answer"):
        await grace.run("answer", question="Q1", text="draft")


async def test_an_answer_quoted_from_the_faq_is_opened_there(chat: Chats, classroom: SoloClassroom) -> None:
    classroom.set_tutor(fixed_tutor)
    reply = await ask(await chat("ada"), to=Recipient.TUTOR)
    assert data(reply, "Open the FAQ entry") == "faq:Q7"
    assert "FAQ\nClocks drift by heat." in reply.text.plain


async def test_a_handed_over_question_is_not_handed_over_again(chat: Chats, classroom: SoloClassroom) -> None:
    classroom.set_tutor(fixed_tutor)
    ada = await chat("ada")
    await ask(ada, to=Recipient.TUTOR)
    await ada.run("followup", question="Q1", text="")
    assert "Ask the instructor" not in labels(await ada.run("questions", question="Q1"))
    wrong = await ada.run("rate", question="Q1", rating=Rating.WRONG)
    assert labels(wrong) == ["Open “Why do clocks drift?”"]


async def test_instructors_see_what_was_said_of_the_tutors_answer_and_no_name(
    chat: Chats, classroom: SoloClassroom
) -> None:
    classroom.set_tutor(fixed_tutor)
    ada, grace = await chat("ada"), await chat("grace")
    await ask(ada, to=Recipient.TUTOR)
    await ada.run("rate", question="Q1", rating=Rating.WRONG)
    shown = await grace.run("questions", question="Q1")
    assert "rated the tutor's answer as wrong" in shown.text.plain
    assert "ada" not in shown.text.plain.lower()
    assert "Endorse the tutor's answer" in labels(shown)
    await grace.run("correct", question="Q1", text="By wear.")
    shown = await grace.run("questions", question="Q1")
    assert not {"Endorse the tutor's answer", "Correct the tutor's answer", "Send the tutor's answer"} & set(
        labels(shown)
    )


async def test_a_private_question_is_never_offered_to_the_faq(chat: Chats) -> None:
    ada, grace = await chat("ada"), await chat("grace")
    await ask(ada, anon=True)
    answered = await grace.run("answer", question="Q1", text="By heat.")
    assert labels(answered) == ["Inbox"]
    shown = await grace.run("questions", question="Q1")
    assert "Add to the FAQ" not in labels(shown)
    assert "classmates never see it" in shown.text.plain


async def test_an_answer_beside_the_one_in_the_faq_is_not_said_to_be_there_and_can_be_put_there(
    chat: Chats,
) -> None:
    ada, grace, alan = await chat("ada"), await chat("grace"), await chat("alan")
    await ask(ada)
    await grace.run_confirmed("answer", question="Q1", text="By heat.", faq=True)
    answered = await alan.run("answer", question="Q1", text="By wear.")
    assert "The student is notified." in answered.text.plain
    assert "FAQ" not in answered.text.plain
    assert data(answered, "Add to the FAQ") == "publish:Q1"
    await alan.run_confirmed("publish", question="Q1")
    assert "By wear." in (await ada.run("faq", which="Q1")).text.plain


@pytest.mark.parametrize("command", ["endorse", "correct"])
async def test_reviewing_the_tutor_only_offers_the_faq(
    chat: Chats, classroom: SoloClassroom, command: str
) -> None:
    classroom.set_tutor(fixed_tutor)
    ada, grace = await chat("ada"), await chat("grace")
    await ask(ada, to=Recipient.TUTOR)
    reviewed = await grace.run(
        command, question="Q1", **({"text": "By heat."} if command == "correct" else {})
    )
    assert data(reviewed, "Add to the FAQ") == "publish:Q1"
    assert await ada.lms.faq() == []
    await grace.run_confirmed("publish", question="Q1")
    assert [each.id for each in await ada.lms.faq()] == ["Q1"]


async def test_doubt_said_again_after_the_question_was_resolved_is_looked_at_again(
    chat: Chats, classroom: SoloClassroom
) -> None:
    classroom.set_tutor(fixed_tutor)
    ada, grace = await chat("ada"), await chat("grace")
    await ask(ada, to=Recipient.TUTOR)
    for _time in range(2):
        assert "will check it" in (await ada.run("rate", question="Q1", rating=Rating.WRONG)).text.plain
        assert (await grace.run("inbox")).text.plain.startswith("1 unanswered question")
        await grace.run("resolve", item="Q1")


# --- the inbox ---


async def test_the_inbox_begins_with_who_has_waited_longest(chat: Chats, clock: Clock) -> None:
    ada, grace = await chat("ada"), await chat("grace")
    for number in range(1, 8):
        await ask(ada, f"Question {number}?")
        clock.pass_by(timedelta(minutes=1))
    await grace.run("answer", question="Q1", text="Yes.")
    await ada.run("followup", question="Q1", text="Sure?")
    clock.pass_by(timedelta(minutes=1))
    await ada.run("followup", question="Q2", text="Please, it is urgent.")
    grace.said.clear()
    last = await grace.run("inbox")
    shown = [said for said in grace.said if isinstance(said, Reply)]
    assert [said.on_reply for said in shown] == [f"answer:Q{number}" for number in range(2, 7)]
    assert last.text.plain.startswith("7 unanswered questions\n")
    grace.said.clear()
    await grace.run("inbox", page=2)
    shown = [said for said in grace.said if isinstance(said, Reply)]
    assert [said.on_reply for said in shown] == ["answer:Q7", "answer:Q1"]


async def test_what_the_tutor_answered_waits_since_the_first_word_that_an_instructor_owes_one(
    chat: Chats, classroom: SoloClassroom, clock: Clock
) -> None:
    classroom.set_tutor(fixed_tutor)
    ada, grace = await chat("ada"), await chat("grace")

    async def waits() -> str:
        grace.said.clear()
        await grace.run("inbox")
        (shown,) = grace.said
        assert isinstance(shown, Reply)
        return shown.text.plain.partition("\n")[0].rpartition(", ")[2]

    await ask(ada, to=Recipient.TUTOR)
    clock.pass_by(timedelta(days=7))
    await ada.run("rate", question="Q1", rating=Rating.WRONG)
    await ada.run("followup", question="Q1", text="")
    clock.pass_by(timedelta(hours=5))
    assert await waits() == "5 hours ago"
    await grace.run("endorse", question="Q1")
    await ada.run("followup", question="Q1", text="Why by heat?")
    clock.pass_by(timedelta(hours=3))
    await ada.run("followup", question="Q1", text="Anybody?")
    assert await waits() == "3 hours ago"
    await grace.run("answer", question="Q1", text="Metal grows.")
    await ada.run("followup", question="Q1", text="All of it?")
    clock.pass_by(timedelta(hours=2))
    assert await waits() == "2 hours ago"


async def test_a_draft_is_the_tutors_answer_to_the_letter(chat: Chats, classroom: SoloClassroom) -> None:
    classroom.set_tutor(fixed_tutor)
    ada, grace = await chat("ada"), await chat("grace")
    await ask(ada, to=Recipient.TUTOR)
    card = await grace.card("answer", question="Q1", text="draft")
    assert OF_TUTOR.text in card.text.plain
    first = await grace.run("answer", question="Q1", text="draft")
    assert await grace.run_again("answer", question="Q1", text="draft") == first
    shown = (await ada.run("questions", question="Q1")).text.plain
    assert shown.count(OF_TUTOR.text) == 2


# --- too many ---


async def test_too_many_questions_are_told_with_the_time_to_come_back(chat: Chats, clock: Clock) -> None:
    ada = await chat("ada")
    for number in range(20):
        await ask(ada, f"Question {number}?")
    clock.pass_by(timedelta(minutes=54))
    with pytest.raises(LmsError) as refused:
        await ask(ada, "One more?")
    assert (refused.value.code, str(refused.value.message)) == ("RESOURCE_EXHAUSTED", "Too many questions")
    assert refused.value.retry_after == 360
    clock.pass_by(timedelta(minutes=5, seconds=59))
    with pytest.raises(LmsError) as refused:
        await ask(ada, "One more?")
    # The same request comes to the same: it is no use to try it again meanwhile.
    assert refused.value.reason == "TOO_MANY_QUESTIONS"


async def test_where_there_is_no_question_to_choose_none_is_asked_for(chat: Chats) -> None:
    ada = await chat("ada")
    for command, why in [
        ("followup", "You have no questions yet"),
        ("rate", "has not answered any of your questions"),
    ]:
        choices = ada.command(command).args[0].choices
        assert choices is not None
        with pytest.raises(BadValue, match=why):
            await choices(ada, {})


async def test_answers_to_be_rated_are_offered_the_unrated_first_and_no_abstention(
    chat: Chats, classroom: SoloClassroom
) -> None:
    ada = await chat("ada")
    for answers in (fixed_tutor, fixed_tutor, silent):
        classroom.set_tutor(answers)
        await ask(ada, to=Recipient.TUTOR)
    choices = ada.command("rate").args[0].choices
    assert choices is not None
    offered = []
    for rated in ("Q1", "Q2"):
        await ada.run("rate", question=rated, rating=Rating.HELPFUL)
        offered.append([choice.value for choice in await choices(ada, {})])
    assert offered == [["Q2"], ["Q2", "Q1"]]


async def test_a_student_who_resolves_with_words_is_told_of_a_command_of_theirs(chat: Chats) -> None:
    ada, grace = await chat("ada"), await chat("grace")
    await ask(ada)
    with pytest.raises(BadValue, match="To ask more, use /followup Q1"):
        await ada.run("resolve", item="Q1", text="Thank you")
    with pytest.raises(BadValue, match="To answer it, use /answer Q1"):
        await grace.run("resolve", item="Q1", text="You are welcome")


async def test_an_answer_that_was_corrected_is_no_draft_any_more(
    chat: Chats, classroom: SoloClassroom
) -> None:
    classroom.set_tutor(fixed_tutor)
    ada, grace = await chat("ada"), await chat("grace")
    await ask(ada, to=Recipient.TUTOR)
    await grace.run("correct", question="Q1", text="By heat and by age.")
    await ada.run("followup", question="Q1", text="Really?")
    await grace.run("inbox")
    item = grace.said[-1]
    assert isinstance(item, Reply)
    assert labels(item) == ["Answer “Why do clocks drift?”", "Open the question"]
    with pytest.raises(BadValue, match="no answer"):
        await grace.card("answer", question="Q1", text="draft")


async def test_the_tutor_is_turned_off_in_every_language(chat: Chats) -> None:
    grace = await chat("grace")
    policy = grace.command("tutor").args[-1]
    assert policy.parse("aus") == policy.parse("off") == TutorPolicy.OFF.value
