"""A chat or a client with other options leaves the one that it was made from as it is."""

from dataclasses import replace

import pytest

from bot.client import LmsClient
from bot.core.call_options import CallOptions, sharing_reads
from bot.core.chat_state import ChatState
from bot.core.declarations.running_chat import AnyChat
from bot.core.messages import Incoming
from bot.core.previews.rehearsal import EndOfRehearsal
from bot.core.registry import Registry
from bot.core.turn.conversation import ChatConversation
from bot.core.turn.read_only_chat import ReadOnlyChat
from tests.bot.place import Place


@pytest.fixture
def chat() -> AnyChat:
    return ChatConversation(Registry(), Place(), Incoming("place", "chat", "1"), ChatState())


def test_views_of_a_chat_have_their_own_options_and_share_its_state(chat: AnyChat) -> None:
    red, blue = chat.in_sections(["Red"]), chat.in_term(1).in_sections(["Blue"])
    red.state = replace(red.state, hides_names=True)
    assert chat.hides_names
    assert blue.hides_names
    assert chat.options == CallOptions()
    assert red.options == CallOptions(sections=("Red",))
    assert blue.in_current_term().options == CallOptions(sections=("Blue",))


def test_a_client_keeps_its_options_with_a_session_and_in_a_preview() -> None:
    client = LmsClient({"nobody": "localhost:0"})
    limited = client.in_sections(["Red"]).agreed_to(7)
    assert limited.as_user("token").previewing.options == limited.options
    assert client.options == CallOptions()


def test_a_view_of_a_rehearsed_chat_cannot_change_the_chat(chat: AnyChat) -> None:
    view = ReadOnlyChat(chat).in_term(1).in_sections(names=["Red"])
    assert view.options == CallOptions(past_term=1, sections=("Red",))
    with pytest.raises(EndOfRehearsal):
        view.state = ChatState()


def test_a_chat_that_outlives_its_message_shares_no_reads(chat: AnyChat) -> None:
    with sharing_reads(chat) as sharing:
        shared = sharing.options.shared_reads
        shared.keep("request", "response")
        assert shared.get("request") == "response"
    assert shared.get("request") is None
    shared.keep("request", "response")
    assert shared.get("request") is None
