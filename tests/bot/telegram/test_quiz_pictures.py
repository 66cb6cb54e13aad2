"""A question with a picture in Telegram."""

from dataclasses import replace
from datetime import UTC, datetime, timedelta

import pytest

from bot.client import LmsError
from bot.core.chat_state import ChatState, Session
from bot.core.messages import Role
from bot.state.store import BotStore
from tests.bot.quiz_formats.exams import RED
from tests.bot.telegram.chatting import Chatting
from tests.bot.telegram.running import running
from tests.bot.web.timed_quizzes import QUESTIONS, publish
from tests.solo.classroom import seated


@pytest.mark.slow
async def test_a_picture_comes_with_its_question_and_not_before_start(server, tmp_path, ada) -> None:
    now = datetime.now(UTC)
    async with seated(lambda: now) as classroom:
        staff, token = (
            classroom.client.as_user(classroom.open_session("grace")),
            classroom.open_session("ada"),
        )
        picture = await staff.upload("picture.png", "image/png", RED)
        questions = [replace(QUESTIONS[0], pictures=(picture,)), QUESTIONS[2]]
        await publish(staff, now + timedelta(days=1), questions=questions)
        with pytest.raises(LmsError) as refused:
            await classroom.client.as_user(token).download("A1", picture.sha256)
        assert refused.value.reason == "NO_SUCH_FILE"
        store, since = BotStore(tmp_path / "bot.db", "telegram"), await staff.latest_cursor()
        store.save(str(ada.chat), ChatState(session=Session(token, "ada", Role.STUDENT, since=since)))
        store.close()
        async with running(Chatting(server, classroom.client, tmp_path / "bot.db").converse(), server):
            ada.say("/quiz A1")
            ada.tap(await ada.hears("20 min"), "Start")
            ada.tap(await ada.hears("Who elects a leader?"), "b")
            await ada.hears("Saved: a majority")
        assert len(server.called("sendPhoto")) == 1
