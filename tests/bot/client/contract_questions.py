"""What every LmsClient does about questions: threads, the FAQ, and who asked."""

import random
import secrets
import string
from collections.abc import Awaitable

import pytest

from bot.client import (
    CorrectedWord,
    FaqEntry,
    LmsClient,
    LmsError,
    NewAnnouncement,
    NewResolution,
    NewReveal,
    Spelling,
    Thread,
)
from bot.client.values.questions import QueryState
from protos import lms_pb2
from tests.query_client import Queries
from tests.world import sign_in


def fresh_id() -> str:
    return secrets.token_hex(16)


async def refusal(act: Awaitable[object]) -> LmsError:
    with pytest.raises(LmsError) as caught:
        await act
    return caught.value


async def asked(client: LmsClient, text: str = "Why odd?", private: bool = False) -> str:
    ada = await sign_in(client, "ada")
    receipt = await Queries(client.as_user(ada)).ask_staff(fresh_id(), text, private)
    assert receipt.item.private == private
    return receipt.item.id


async def waits(client: LmsClient, token: str, query_id: str) -> bool:
    found = await Queries(client.as_user(token)).queries(pending=True)
    return query_id in {query.id for query in found}


class QuestionsContract:
    async def test_a_thread_is_followed_up_and_closed_and_opens_again(self, client: LmsClient) -> None:
        ada, grace = await sign_in(client, "ada"), await sign_in(client, "grace")
        query_id = await asked(client)
        assert await waits(client, grace, query_id)
        await Queries(client.as_user(grace)).answer(fresh_id(), query_id, "To overlap.")
        assert not await waits(client, grace, query_id)
        followed = (
            await Queries(client.as_user(ada)).follow_up(fresh_id(), query_id, "Overlap with what?")
        ).item
        assert [(each.text, each.after_answers) for each in followed.follow_ups] == [
            ("Overlap with what?", 1)
        ]
        assert (followed.state, followed.own) == (QueryState.PENDING, True)
        await client.as_user(grace).post(fresh_id(), NewResolution(query_id=query_id))
        resolved = await Queries(client.as_user(grace)).query(query_id)
        assert (resolved.state, resolved.own) == (QueryState.RESOLVED, False)
        assert not await waits(client, grace, query_id)
        await Queries(client.as_user(ada)).follow_up(fresh_id(), query_id, "Still: with what?")
        assert await waits(client, grace, query_id)

    async def test_what_is_published_is_found_by_everybody_and_says_nothing_of_who_asked(
        self, client: LmsClient
    ) -> None:
        grace = await sign_in(client, "grace")
        word = "word" + secrets.token_hex(8)
        query_id = await asked(client, f"What is {word}?")
        answered = await Queries(client.as_user(grace)).answer(fresh_id(), query_id, "A word.", publish=True)
        assert answered.item.published
        for username in ("linus", "root", "grace"):
            token = await sign_in(client, username)
            (found,) = await client.as_user(token).faq(word)
            assert (found.id, found.question) == (query_id, f"What is {word}?")
            assert await client.as_user(token).get(FaqEntry, query_id) == found
            assert (found.answer.text, found.answer.author) == ("A word.", "Grace")
        linus = await sign_in(client, "linus")
        assert (await refusal(Queries(client.as_user(linus)).query(query_id))).code == "NOT_FOUND"

    async def test_an_answer_is_published_later_without_being_given_twice(self, client: LmsClient) -> None:
        grace = await sign_in(client, "grace")
        query_id = await asked(client)
        await Queries(client.as_user(grace)).answer(fresh_id(), query_id, "To overlap.")
        published = (await Queries(client.as_user(grace)).answer(fresh_id(), query_id, "", publish=True)).item
        assert published.published
        assert len(published.answers) == 1
        withdrawn = (await Queries(client.as_user(grace)).withdraw(fresh_id(), query_id)).item
        assert (withdrawn.published, len(withdrawn.answers)) == (False, 1)

    async def test_what_was_asked_privately_cannot_be_published(self, client: LmsClient) -> None:
        grace = await sign_in(client, "grace")
        query_id = await asked(client, private=True)
        error = await refusal(
            Queries(client.as_user(grace)).answer(fresh_id(), query_id, "No.", publish=True)
        )
        assert (error.code, "privately" in str(error.message)) == ("FAILED_PRECONDITION", True)
        assert await waits(client, grace, query_id)

    async def test_what_the_tutor_has_not_answered_is_neither_rated_nor_reviewed(
        self, client: LmsClient
    ) -> None:
        grace = await sign_in(client, "grace")
        query_id = await asked(client)
        staff = Queries(client.as_user(grace))
        assert (await refusal(staff.endorse(fresh_id(), query_id))).code == "NOT_FOUND"
        assert (await refusal(staff.correct(fresh_id(), query_id, "No."))).code == "FAILED_PRECONDITION"

    async def test_ones_own_questions_are_searched_by_words(self, client: LmsClient) -> None:
        ada, linus = await sign_in(client, "ada"), await sign_in(client, "linus")
        word = "word" + secrets.token_hex(8)
        query_id = await asked(client, f"What is {word}?")
        assert [
            query.id for query in await Queries(client.as_user(ada)).queries(words=f"Is {word} known?")
        ] == [query_id]
        assert await Queries(client.as_user(linus)).queries(words=word) == []

    async def test_a_question_is_corrected_by_the_words_of_the_course(self, client: LmsClient) -> None:
        ada, grace = await sign_in(client, "ada"), await sign_in(client, "grace")
        word = "".join(random.choices(string.ascii_lowercase, k=12))
        await client.as_user(grace).post(fresh_id(), NewAnnouncement(text=f"Today: the {word}."))
        typed = f"{word[:6]}q{word[6:]}"
        while not (read := await client.as_user(ada).correct_spelling(f"What is a {typed}?")).words:
            """A busy node may not have the time."""
        assert read == Spelling(f"What is a {word}?", (CorrectedWord(start=10, end=22, typed=typed),))
        assert await client.as_user(ada).correct_spelling("What is a clock?") == Spelling("What is a clock?")
        as_long_as_it_may_be = "the " * 497 + " " + word[:-1]
        assert await client.as_user(ada).correct_spelling(as_long_as_it_may_be) == Spelling(
            as_long_as_it_may_be
        )

    async def test_only_a_text_of_a_question_length_is_corrected_and_only_for_members(
        self, client: LmsClient
    ) -> None:
        ada = await sign_in(client, "ada")
        assert "text" in (await refusal(client.as_user(ada).correct_spelling("clokc " * 400))).violations
        assert (await refusal(client.as_user("").correct_spelling("clokc"))).code == "UNAUTHENTICATED"

    async def test_an_administrator_learns_who_asked_and_nobody_else_does(self, client: LmsClient) -> None:
        root, grace = await sign_in(client, "root"), await sign_in(client, "grace")
        query_id = await asked(client)
        asker = (
            await client.as_user(root).post(
                fresh_id(), NewReveal(query_id=query_id, reason="The dean asked.")
            )
        ).item
        assert (asker.username, asker.display_name) == ("ada", "Ada")
        error = await refusal(
            client.as_user(grace).post(fresh_id(), NewReveal(query_id=query_id, reason="Curious."))
        )
        assert error.code == "PERMISSION_DENIED"

    async def test_instructors_are_told_of_a_follow_up(self, client: LmsClient) -> None:
        ada, grace = await sign_in(client, "ada"), await sign_in(client, "grace")
        query_id = await asked(client)
        watch = client.as_user(grace).watch("")
        assert (await anext(watch)).kind == 0
        await Queries(client.as_user(ada)).follow_up(fresh_id(), query_id, "And why not even?")
        async for event in watch:
            if isinstance(event.item, Thread) and event.item.id == query_id:
                assert event.kind == lms_pb2.EVENT_KIND_QUERY_FOLLOWED_UP
                assert not event.item.own
                break
