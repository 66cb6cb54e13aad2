"""Every way to fail is a sentence, and where there is a next step, a button."""

from dataclasses import replace

import pytest

from bot.core.errors import LmsError
from bot.core.turn.dialog_steps import request_id_of
from tests.bot.place import Chatting, as_shown

UNKNOWN = LmsError("UNKNOWN", "OUTCOME_UNKNOWN", "")
NO_QUORUM = LmsError("UNAVAILABLE", "NO_QUORUM", "")
ENDED = LmsError("UNAUTHENTICATED", "SESSION_ENDED", "")


@pytest.mark.parametrize(
    ("failure", "said"),
    [
        (LmsError("NOT_FOUND", "NO_SUCH_ITEM", "There is no submission S9."), "There is no submission S9."),
        (LmsError("FAILED_PRECONDITION", "RULE", "A3 closed on Friday."), "A3 closed on Friday."),
        (LmsError("ABORTED", "GRADE_CHANGED", "Somebody else changed it."), "Somebody else changed it."),
        (LmsError("INVALID_ARGUMENT", "TOO_LARGE", "At most 20 MB."), "At most 20 MB."),
        (
            LmsError("RESOURCE_EXHAUSTED", "OVERLOADED", "Too many questions", retry_after=341),
            "Too many questions; try again in 6 min.",
        ),
        (LmsError("PERMISSION_DENIED", "WRONG_ROLE", "Not yours."), "Not yours."),
    ],
)
async def test_a_refusal_is_said_as_it_is(chatting: Chatting, failure: LmsError, said: str) -> None:
    await chatting.sign_in("grace")
    chatting.classroom.failures = [failure]
    (reply,) = await chatting.hear(chatting.incoming("/grade S9 18"))
    assert reply.text.plain == said
    assert reply.refused


async def test_what_is_not_there_comes_with_the_lists_that_the_person_may_look_at(chatting: Chatting) -> None:
    """/submit names two: the other one is for instructors."""
    await chatting.sign_in("ada")
    chatting.classroom.failures = [LmsError("NOT_FOUND", "NO_SUCH_ITEM", "There is no assignment A7.")]
    await chatting.say("/submit A7 Mine.")
    assert await chatting.press("Confirm") == ["There is no assignment A7. [Help]"]


async def test_the_wrong_role_is_told_whose_command_it_is(chatting: Chatting) -> None:
    await chatting.sign_in("ada")
    assert await chatting.say("/grade S1 18") == ["Only instructors can use /grade."]


async def test_whoever_is_not_signed_in_is_asked_to(chatting: Chatting) -> None:
    assert await chatting.say("/grade S1 18") == ["Please /login first, then /grade."]


async def test_an_unknown_command_suggests_the_closest_of_ones_own(chatting: Chatting) -> None:
    await chatting.sign_in("grace")
    assert await chatting.say("/grad S1") == ["There is no command /grad. Did you mean /grade? [/grade S1]"]
    assert await chatting.say("/cancl it") == ["There is no command /cancl. Did you mean /cancel? [/cancel]"]
    assert await chatting.say("/xyzzy") == ["There is no command /xyzzy. /help lists them."]
    assert await chatting.say("/ grade S1") == ["There is no command /. /help lists them."]
    await chatting.sign_in("ada")
    assert await chatting.say("/grad S1") == ["There is no command /grad. /help lists them."]


async def test_plain_words_get_a_hint_but_not_in_a_group(chatting: Chatting) -> None:
    assert await chatting.say("hm") == ["I did not understand that. To see what I can do, open /help."]
    assert await chatting.say("hello", private=False) == []
    assert await chatting.say("hello " * 2000, private=False) == []
    for private in (True, False):
        (reply,) = await chatting.say("/help \udef7", private=private)
        assert reply.startswith("That is not valid UTF-8 text")


async def test_a_field_that_the_classroom_refuses_is_asked_for_again_as_a_new_act(chatting: Chatting) -> None:
    await chatting.sign_in("grace")
    chatting.classroom.failures = [
        LmsError("INVALID_ARGUMENT", "INVALID_FIELD", "", {"grade.points": "must be 0 to 20, you sent 25."})
    ]
    assert await chatting.say("/grade S1 25") == ["Points: must be 0 to 20, you sent 25. How many points?"]
    assert await chatting.say("18") == ["Done: grade S1 18 None"]
    await chatting.say("/grade S1 25")
    first, second = (request_id for request_id, _ in chatting.classroom.acts)
    assert first != second


async def test_of_what_nobody_typed_the_classrooms_own_sentence_is_said(chatting: Chatting) -> None:
    await chatting.sign_in("ada")
    empty = LmsError("INVALID_ARGUMENT", "INVALID_FIELD", "a.md is empty.", {"file": "a.md is empty."})
    chatting.classroom.failures = [empty]
    await chatting.say("/submit A1 essay")
    assert await chatting.press("Confirm") == ["a.md is empty."]


async def test_the_ended_session_makes_the_dialogue_wait_for_the_next_login(chatting: Chatting) -> None:
    await chatting.sign_in("grace")
    chatting.classroom.failures = [ENDED]
    assert await chatting.say("/grade S1 18") == ["Your session ended. To continue, use /login."]
    assert chatting.sessions[-1] == ("c1", None)
    await chatting.say("/login grace")
    assert await chatting.say("password of grace") == ["Welcome, grace.", "Done: grade S1 18 None"]


async def test_a_question_waits_too(chatting: Chatting) -> None:
    await chatting.sign_in("grace")
    chatting.classroom.failures = [ENDED]
    await chatting.say("/grade")
    await chatting.say("/login grace")
    assert await chatting.say("password of grace") == [
        "Welcome, grace.",
        "Which submission? [S1 by Ada] [S2 by Linus]",
    ]


async def test_what_one_person_began_no_other_finishes(chatting: Chatting) -> None:
    await chatting.sign_in("grace")
    chatting.classroom.failures = [ENDED]
    await chatting.say("/grade S1 18")
    await chatting.sign_in("ada")
    await chatting.sign_in("grace")
    assert chatting.classroom.done == []


async def test_the_waiting_dialogue_can_be_cancelled(chatting: Chatting) -> None:
    await chatting.sign_in("grace")
    chatting.classroom.failures = [ENDED]
    await chatting.say("/grade S1 18")
    assert await chatting.say("/cancel") == ["Cancelled /grade. Nothing was saved."]
    await chatting.sign_in("grace")


async def test_a_sign_in_that_is_cancelled_costs_nothing_that_waits_for_it(chatting: Chatting) -> None:
    await chatting.sign_in("ada")
    await chatting.say("/submit A1", "essay.md")
    await chatting.press("Done")
    chatting.classroom.failures = [ENDED]
    await chatting.press("Confirm")
    await chatting.say("/login mistyped")
    assert await chatting.say("/cancel") == ["Cancelled /login. Nothing was saved."]
    await chatting.say("/login ada")
    assert await chatting.say("password of ada") == ["Welcome, ada.", "Done: submit A1 None essay.md"]


async def test_whoever_signs_in_too_late_is_told_what_expired_meanwhile(chatting: Chatting) -> None:
    await chatting.sign_in("ada")
    await chatting.say("/submit A1 essay")
    chatting.classroom.failures = [ENDED]
    await chatting.press("Confirm")
    chatting.now += 601
    await chatting.say("/login ada")
    assert await chatting.say("password of ada") == [
        "Welcome, ada.",
        "/submit expired before you signed in again. Nothing was saved. Please start again.",
    ]
    assert chatting.classroom.done == []
    assert await chatting.say("/cancel") == ["Done: cancel"]


async def test_what_expired_while_it_waited_is_told_to_nobody_else(chatting: Chatting) -> None:
    await chatting.sign_in("ada")
    await chatting.say("/submit A1 essay")
    chatting.classroom.failures = [ENDED]
    await chatting.press("Confirm")
    chatting.now += 601
    await chatting.sign_in("linus")


async def test_the_buttons_of_what_waits_for_a_sign_in_say_so(chatting: Chatting) -> None:
    await chatting.sign_in("ada")
    await chatting.say("/submit A1 essay")
    confirm, cancel = chatting.button("Confirm").data, chatting.button("Cancel").data
    chatting.classroom.failures = [ENDED]
    for _ in range(2):
        assert await press(chatting, confirm) == ["Your session ended. To continue, use /login."]
    assert await press(chatting, cancel) == ["Cancelled /submit. Nothing was saved."]
    await chatting.sign_in("ada")
    assert chatting.classroom.done == []


async def test_an_unknown_outcome_is_checked_with_the_same_request_id(chatting: Chatting) -> None:
    await chatting.sign_in("grace")
    incoming = chatting.incoming("/grade S2 5")
    chatting.classroom.failures = [UNKNOWN, UNKNOWN]
    (reply,) = as_shown(await chatting.hear(incoming))
    assert reply.startswith("I could not confirm that it was saved.")
    data = chatting.button("Check now").data
    chatting.restart()
    started = chatting.now
    chatting.now += 86_400
    (reply,) = await press(chatting, data)
    assert reply.endswith("[Check now]")
    assert chatting.classroom.first_sent == [0.0, started]
    assert await press(chatting, data) == ["Done: grade S2 5 None"]
    assert chatting.classroom.acts == [(request_id_of(incoming), "grade S2 5 None")]
    assert await press(chatting, data) == ["This is already done, or the button is too old."]


async def test_without_a_quorum_nothing_was_saved_and_a_button_tries_again(chatting: Chatting) -> None:
    await chatting.sign_in("ada")
    await chatting.say("/submit A1 essay")
    chatting.classroom.failures = [NO_QUORUM]
    (reply,) = await chatting.press("Confirm")
    assert reply.startswith("The course servers are not available right now. Nothing was saved.")
    assert await chatting.press("Try again") == ["Done: submit A1 essay no files"]


async def test_nobody_repeats_the_act_of_another(chatting: Chatting) -> None:
    await chatting.sign_in("ada")
    chatting.classroom.failures = [UNKNOWN]
    await chatting.say("/submit A1 essay")
    await chatting.press("Confirm")
    button = chatting.button("Check now")
    await chatting.sign_in("linus")
    assert await press(chatting, button.data) == [
        "This button no longer works. Use a newer message, or enter the command again."
    ]


async def test_a_defect_has_a_reference_and_ends_nothing_else(
    chatting: Chatting, caplog: pytest.LogCaptureFixture
) -> None:
    await chatting.sign_in("grace")
    chatting.classroom.failures = [LmsError("INTERNAL", "INTERNAL", "a secret of the server")]
    (reply,) = await chatting.say("/grade S1 18")
    reference = reply.removeprefix(
        "Something went wrong on our side. If it happens again, tell an administrator: ref "
    ).removesuffix(".")
    assert len(reference) == 4
    assert f"ref {reference}" in caplog.text
    assert await chatting.say("/grade S1 18") == ["Done: grade S1 18 None"]


async def press(chatting: Chatting, data: str) -> list[str]:
    return as_shown(await chatting.hear(replace(chatting.incoming(), press=data)))
