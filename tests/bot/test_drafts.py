"""What a command collects has one card, and stays as a draft until it is confirmed or cancelled."""

from dataclasses import replace

import pytest

from bot.core import retries
from bot.core.errors import LmsError
from tests.bot.place import Chatting, Place

pytestmark = pytest.mark.slow


@pytest.fixture
def edits(monkeypatch: pytest.MonkeyPatch) -> None:
    """The chat service can edit messages, as Telegram can."""
    monkeypatch.setattr(Place, "capabilities", replace(Place.capabilities, edits=True))


async def sign_in_again(chatting: Chatting) -> None:
    await chatting.say("/logout")
    await chatting.say("/login ada")
    _welcome, card = await chatting.say("password of ada")
    assert "This is your earlier draft." in card


async def test_files_and_texts_collect_in_the_card(chatting: Chatting) -> None:
    await chatting.sign_in("ada")
    assert await chatting.say("/handin A1", "1.jpg") == ["A1 with 1.jpg? [Confirm] [Cancel] [Remove 1.jpg]"]
    assert await chatting.say("", "2.jpg") == ["A1 with 1.jpg+2.jpg? [Confirm] [Cancel] [Remove 2.jpg]"]
    assert await chatting.say("See page 2.") == [
        "A1 with 1.jpg+2.jpg, See page 2.? [Confirm] [Cancel] [Remove 2.jpg] [Remove “See page 2.”]"
    ]
    assert await chatting.press("Confirm") == ["Done: handin A1 See page 2. 1.jpg+2.jpg"]
    assert not chatting.store.load("c1").drafts


async def test_the_last_file_and_the_last_text_can_be_removed(chatting: Chatting) -> None:
    await chatting.sign_in("ada")
    await chatting.say("/handin A1 One.", "1.jpg", "2.jpg")
    await chatting.say("Two.")
    await chatting.press("Remove “Two.”")
    assert await chatting.press("Remove 2.jpg") == [
        "A1 with 1.jpg, One.? [Confirm] [Cancel] [Remove 1.jpg] [Remove “One.”]"
    ]
    await chatting.press("Remove 1.jpg")
    assert await chatting.press("Confirm") == ["Done: handin A1 One. no files"]


@pytest.mark.usefixtures("edits")
async def test_the_question_the_card_and_the_result_are_one_message(chatting: Chatting) -> None:
    await chatting.sign_in("ada")
    await chatting.say("/handin", "1.jpg")
    card = str(len(chatting.place.said))
    await chatting.press("A1")
    await chatting.press("Confirm")
    assert chatting.place.edited == [card, card]


@pytest.mark.usefixtures("edits")
async def test_a_card_whose_buttons_the_chat_service_rejects_is_replaced_by_its_text(
    chatting: Chatting, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(retries, "FALLBACK_SECONDS", 0.0)
    monkeypatch.setattr(retries, "RETRY_SECONDS", 0.0)
    await chatting.sign_in("ada")
    await chatting.say("/handin A1", "1.jpg")
    chatting.place.refuses = lambda reply: bool(reply.buttons)
    assert await chatting.say("", "2.jpg") == [
        "A1 with 1.jpg+2.jpg? The buttons or files of this message could not be shown."
    ]


@pytest.mark.usefixtures("edits")
async def test_a_card_that_is_out_of_sight_moves_down(chatting: Chatting) -> None:
    await chatting.sign_in("ada")
    await chatting.say("/handin A1", "1.jpg")
    first = str(len(chatting.place.said))
    await chatting.say("", "2.jpg")
    assert (chatting.place.edited, chatting.place.deleted[1:]) == ([first], [])
    await chatting.say("", "3.jpg")
    second = str(len(chatting.place.said))
    assert (chatting.place.edited, chatting.place.deleted[1:]) == ([first], [first])
    await chatting.say("", "4.jpg")
    assert chatting.place.edited == [first, second]


async def test_a_draft_outlives_other_commands_and_a_restart(chatting: Chatting) -> None:
    await chatting.sign_in("ada")
    await chatting.say("/handin A1", "1.jpg")
    confirm = chatting.button("Confirm").data
    assert await chatting.say("/submit") == ["Which assignment?"]
    chatting.now += 1_000_000
    chatting.restart()
    reply = await chatting.hear(replace(chatting.incoming(), press=confirm, message=""))
    assert reply[0].text.plain == "Done: handin A1 None 1.jpg"


async def test_the_next_files_for_the_same_item_continue_the_draft(chatting: Chatting) -> None:
    await chatting.sign_in("ada")
    await chatting.say("/handin A1 One.", "1.jpg")
    await chatting.say("/handin A2 Another.")
    chatting.now += 1_000_000
    await chatting.say("/handin A1 One.", "2.jpg")
    assert await chatting.press("Add to the draft") == [
        "A1 with 1.jpg+2.jpg, One.? [Confirm] [Cancel] [Remove 2.jpg] [Remove “One.”]"
    ]


async def test_only_a_whole_text_that_is_sent_again_is_left_out(chatting: Chatting) -> None:
    await chatting.sign_in("ada")
    for text in ("x = 55", "x = 55", "5"):
        await chatting.say(f"/handin A1 {text}")
        await chatting.say("/drill")
    await chatting.press("Add to the draft")
    await chatting.press("Confirm")
    assert chatting.classroom.done[-1] == "handin A1 x = 55\n\n5 no files"


KEPT = "Saved as a draft. It counts only when you hand it in. [Continue] [Delete the draft]"


@pytest.mark.parametrize("line", ["", "/cancel", "cancel", "no"])
async def test_no_way_of_cancelling_deletes_a_draft(chatting: Chatting, line: str) -> None:
    await chatting.sign_in("ada")
    await chatting.say("/handin A1 Mine.", "1.jpg")
    (draft,) = chatting.store.load("c1").drafts
    assert await (chatting.say(line) if line else chatting.press("Cancel")) == [KEPT]
    state = chatting.store.load("c1")
    assert (state.dialog, [each.files for each in state.drafts]) == (None, [draft.files])
    await chatting.press("Continue")
    await chatting.press("Confirm")
    assert chatting.classroom.done[-1].startswith("handin A1 Mine. 1.jpg")


async def test_discarding_a_new_part_leaves_the_earlier_draft(chatting: Chatting) -> None:
    await chatting.sign_in("ada")
    for line in ("/handin A1 Old.", "/cancel", "/handin A1 New."):
        await chatting.say(line)
    assert await chatting.press("Discard the new part") == ["Discarded the new part."]
    await chatting.say("/handin A1")
    await chatting.press("Confirm")
    assert chatting.classroom.done[-1] == "handin A1 Old. no files"


async def test_an_unconfirmed_draft_is_deleted_by_its_own_button(chatting: Chatting) -> None:
    await chatting.sign_in("ada")
    await chatting.say("/handin A1", "1.jpg")
    await chatting.say("/submit A2")
    assert await chatting.press("Cancel") == [KEPT]
    assert await chatting.press("Delete the draft") == ["Deleted the draft."]
    assert not chatting.store.load("c1").drafts
    assert await chatting.say("Mine.") == ["Submit A2 with 0 files? [Confirm] [Cancel]"]


async def test_a_draft_belongs_to_the_user_who_began_it(chatting: Chatting) -> None:
    await chatting.sign_in("ada")
    await chatting.say("/handin A1", "1.jpg")
    await chatting.say("/logout")
    await chatting.sign_in("linus")
    (reply,) = await chatting.press("Confirm")
    assert reply.startswith("This button no longer works.")
    assert await chatting.say("/handin A1 Mine.") == ["A1 with Mine.? [Confirm] [Cancel]"]


async def test_a_draft_too_many_replaces_the_oldest_and_says_so(chatting: Chatting) -> None:
    await chatting.sign_in("ada")
    for number in range(1, 9):
        assert len(await chatting.say(f"/handin A{number}", "1.jpg")) == 1
    assert await chatting.say("/handin A9", "1.jpg") == [
        "I keep 8 drafts. Your oldest one was deleted: /handin A1",
        "A9 with 1.jpg? [Confirm] [Cancel] [Remove 1.jpg]",
    ]
    assert len(await chatting.press("Confirm")) == 1


async def test_a_refused_draft_stays_and_is_sent_as_a_new_request(chatting: Chatting) -> None:
    await chatting.sign_in("ada")
    await chatting.say("/handin A1", "1.jpg")
    chatting.classroom.failures.append(LmsError("FAILED_PRECONDITION", "CLOSED", "A1 has closed."))
    assert await chatting.press("Confirm") == ["A1 has closed."]
    assert await chatting.press("Confirm") == ["Done: handin A1 None 1.jpg"]


async def test_a_file_after_an_unknown_outcome_makes_it_a_new_request(chatting: Chatting) -> None:
    await chatting.sign_in("ada")
    await chatting.say("/handin A1", "1.jpg")
    before = chatting.store.load("c1").drafts[0].request_id
    chatting.classroom.failures.append(LmsError("UNKNOWN", "OUTCOME_UNKNOWN", ""))
    await chatting.press("Confirm")
    assert chatting.store.load("c1").drafts[0].request_id == before
    await chatting.say("/handin A1", "2.jpg")
    await chatting.press("Add to the draft")
    assert chatting.store.load("c1").drafts[0].request_id != before


@pytest.mark.parametrize("text", ["/etc/hosts has the names.", "// swaps both", "/* empty */"])
async def test_a_path_or_a_comment_is_a_part_of_the_work(chatting: Chatting, text: str) -> None:
    await chatting.sign_in("ada")
    await chatting.say("/handin A1")
    await chatting.say(text)
    assert await chatting.press("Confirm") == [f"Done: handin A1 {text} no files"]


@pytest.mark.parametrize("interruption", ["an hour", "another command", "a sign-in", "a refusal"])
@pytest.mark.parametrize(
    ("answer", "work"), [("Add to the draft", "Old.\n\nNew."), ("Replace the draft", "New.")]
)
async def test_only_the_user_joins_new_work_with_a_draft_that_was_left(
    chatting: Chatting, interruption: str, answer: str, work: str
) -> None:
    await chatting.sign_in("ada")
    await chatting.say("/handin A1 Old.")
    if interruption == "an hour":
        chatting.now += 3601
    elif interruption == "another command":
        await chatting.say("/handin A2")
    elif interruption == "a sign-in":
        await sign_in_again(chatting)
    else:
        chatting.classroom.failures.append(LmsError("FAILED_PRECONDITION", "CLOSED", "A1 has closed."))
        await chatting.press("Confirm")
    for line in ("/handin A1 New.", "yes"):
        assert "Old. Does this belong to it? New." in (await chatting.say(line))[-1]
    await chatting.press(answer)
    await chatting.press("Confirm")
    assert chatting.classroom.done[-1] == f"handin A1 {work} no files"
    assert not chatting.store.load("c1").drafts


async def test_a_hand_in_continues_after_a_new_sign_in(chatting: Chatting) -> None:
    await chatting.sign_in("ada")
    await chatting.say("/handin A1 One.")
    await sign_in_again(chatting)
    await chatting.say("Two.")
    await chatting.press("Confirm")
    assert chatting.classroom.done[-1] == "handin A1 One.\n\nTwo. no files"


@pytest.mark.parametrize(("which", "left"), [("older", "b.txt+a.txt"), ("newer", "a.txt+b.txt")])
async def test_the_buttons_tell_two_files_with_one_name_apart(
    chatting: Chatting, which: str, left: str
) -> None:
    await chatting.sign_in("ada")
    await chatting.say("/handin A1", "a.txt", "b.txt")
    await chatting.say("", "a.txt")
    await chatting.press(f"Remove the {which} a.txt")
    assert await chatting.press("Confirm") == [f"Done: handin A1 None {left}"]
