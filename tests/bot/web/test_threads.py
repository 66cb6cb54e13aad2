"""Threads in the chat, and the actions of their place."""

import json
from io import BytesIO

import pytest
from PIL import ExifTags, Image

from tests.bot.web.client import buttons_of, text_of
from tests.bot.web.panels import answered, posts, result
from tests.documents.signed_files import (
    NAME,
    signed_mp4,
    signed_notebook,
    signed_ogg,
    signed_pdf,
    signed_picture,
)
from tests.long_question import LONG_QUESTION

pytestmark = pytest.mark.slow

LINE = "I use 3.12, and yes I restarted it but it still fails"


@pytest.mark.parametrize("audience", ["class", "staff", "instructors"])
async def test_a_line_below_an_answer_is_offered_to_its_thread_and_not_to_the_tutor(room, audience) -> None:
    ada, grace = await answered(room, audience)
    assert text_of(await ada.say(LINE, blocks=True)).startswith("Send this as a reply")
    assert LINE not in await posts(grace)
    await ada.press("Send")
    assert await posts(grace) == ["It does not start.", "Which version?", LINE]
    assert "refusal" in await ada.act("thread", {"thread": "Q2"})


async def test_only_the_first_line_below_an_answer_is_offered_and_a_request_is_followed(room) -> None:
    ada, _grace = await answered(room, "staff")
    assert "no grades" in text_of(await ada.say("show my grades", blocks=True))
    assert "as a reply" not in json.dumps(await ada.say("show my assignments", blocks=True))


async def test_staff_reply_to_the_notification_of_a_reply(room) -> None:
    ada, grace = await answered(room, "class")
    await ada.say("/followup Q1 The newest.")
    notice = await grace.shows("The newest.")
    await grace.say("Then restart it.", replyTo=notice["id"])
    assert (await posts(ada))[-1] == "Then restart it."


async def test_staff_get_no_message_for_a_new_class_thread(room) -> None:
    ada, grace = await room.open("ada"), await room.open("grace")
    await result(ada, "start_thread", text="For everybody.", audience="class")
    await result(ada, "start_thread", text="For the staff.", audience="staff")
    await grace.shows("For the staff.")
    assert "For everybody." not in json.dumps(grace.messages)


async def test_an_approval_is_only_for_the_text_that_was_read(room) -> None:
    ada, grace, linus = [await room.open(name) for name in ("ada", "grace", "linus")]
    await grace.say("/forum held")
    await result(ada, "start_thread", text="Harmless.", audience="class")
    await grace.shows("needs a review")
    await result(ada, "edit_post", thread="Q1", post=0, text="The solution.")
    assert "The post was edited" in text_of(await grace.press("Approve"))
    assert "refusal" in await grace.act(
        "change_thread", {"thread": "Q1", "step": "show", "text": "Harmless."}
    )
    assert (await result(linus, "threads"))["threads"] == []
    await grace.press("Approve")
    assert await posts(linus) == ["The solution."]


async def test_a_post_of_distress_gets_the_offer_of_help_before_it_is_sent(room) -> None:
    ada = await room.open("ada")
    advice = await result(ada, "advice_for_post", text="I want to kill myself", isQuestion=True)
    assert "talk to a person" in json.dumps(advice)
    assert await result(ada, "advice_for_post", text="How do I kill a process?") == {"shown": []}


async def test_classmates_do_not_get_what_a_camera_has_noted_in_a_photo(room) -> None:
    ada, linus, notes = await room.open("ada"), await room.open("linus"), Image.Exif()
    notes[ExifTags.Base.Artist] = "Ada Lovelace"
    Image.new("RGB", (800, 600)).save(photo := BytesIO(), "JPEG", exif=notes)
    upload = await ada.upload("desk.jpeg", photo.getvalue())
    await result(ada, "start_thread", text="Is this right?", audience="class", named=True, uploads=[upload])
    (file,) = (await result(linus, "thread", thread="Q1"))["posts"][0]["files"]
    received = await linus.download({"url": f"api/view/download?item=Q1&sha256={file['sha256']}"})
    assert Image.open(BytesIO(received)).size == (800, 600)
    assert b"Lovelace" not in received


async def test_a_duplicate_is_merged_and_released_commands_reach_a_class_thread(room) -> None:
    ada, grace = await answered(room, "class")
    await result(ada, "start_thread", text="Nothing happens.", audience="staff")
    await grace.say("/thread Q2 merge")
    await grace.press("“It does not start.”")
    await ada.shows("was merged")
    assert "Which version?" in text_of(await ada.press("Continue in “It does not start.”"))
    assert "Which version?" in text_of(await grace.say("/endorse Q1"))
    await grace.press("Cancel")
    await grace.say("/answer Q1 faq=yes Use 3.12.")
    await grace.press("Confirm")
    assert "1 answered question" in text_of(await ada.say("/faq"))
    await grace.say("/resolve Q1")
    assert not (await result(ada, "thread", thread="Q1"))["mayReply"]


async def test_no_private_reply_reaches_the_class_because_its_thread_is_shown_again(room) -> None:
    ada, grace = await answered(room, "class")
    linus = await room.open("linus")
    await grace.say("/thread Q1 hide")
    await grace.say("/answer Q1 Did you copy it?")
    notice = await ada.shows("Did you copy it?")
    assert "Only the asker and the staff" in text_of(await ada.say(LINE, blocks=True))
    await grace.say("/thread Q1 show")
    await grace.press("Confirm")
    await ada.shows("The post is visible to the class.")
    await ada.press("Send")
    assert "The class can read" in text_of(await ada.say("From my brother.", replyTo=notice["id"]))
    await ada.press("Reply privately")
    assert "The class can read" in text_of(await grace.say("/answer Q1 Use 3.12."))
    await grace.press("Confirm")
    await grace.say("/answer Q1 Or newer.")
    assert (await posts(grace))[3:5] == [LINE, "From my brother."]
    assert (await posts(linus))[2:] == ["Use 3.12.", "Or newer."]


async def test_a_card_that_promises_a_pseudonym_never_posts_under_the_name(room) -> None:
    ada, _grace = await answered(room, "class")
    linus = await room.open("linus")
    card = await linus.say("/followup Q1 I failed too.")
    assert "see a pseudonym" in text_of(card)
    await result(linus, "reply_in_thread", thread="Q1", text="Try 3.12.", named=True)
    (send,) = (each for each in buttons_of(card) if each["label"] == "Send")
    await linus.post(press=send["data"], pressedOn=card["id"])
    await linus.shows("you write as Linus")
    assert "I failed too." not in await posts(ada)


async def test_staff_see_which_waiting_question_was_asked_in_the_class(room) -> None:
    ada, grace = await room.open("ada"), await room.open("grace")
    await grace.say("/forum held")
    for audience in ("class", "staff"):
        await result(ada, "start_thread", text="Why?", audience=audience)
    await grace.say("/answer")
    await grace.press("In the class: “Why?”")
    assert "nobody else sees" in text_of(await grace.say("/answer Q1 faq=yes Because."))


async def test_under_a_pseudonym_no_file_keeps_its_metadata(room) -> None:
    ada, grace = await room.open("ada"), await room.open("grace")
    picture = await ada.upload("ada.webp", signed_picture("WEBP"))
    await result(ada, "start_thread", text="Is this right?", audience="class", uploads=[picture])
    (file,) = (await result(grace, "thread", thread="Q1"))["posts"][0]["files"]
    received = await grace.download({"url": f"api/view/download?item=Q1&sha256={file['sha256']}"})
    assert (file["name"], NAME in received) == ("file-1.png", False)
    post = {"text": "And this?", "uploads": [await ada.upload("ada.pdf", b"%PDF-1.4")]}
    assert "ada.pdf can have your name" in str(await ada.act("reply_in_thread", {"thread": "Q1", **post}))
    await result(ada, "start_thread", audience="class", named=True, **post)


async def test_every_anonymous_way_takes_documents_and_recordings_without_their_metadata(room) -> None:
    ada, grace = await room.open("ada"), await room.open("grace")
    signed = {
        "a.pdf": signed_pdf(),
        "a.ipynb": signed_notebook(),
        "a.ogg": signed_ogg(),
        "a.m4a": signed_mp4(),
    }

    async def uploads():
        return [await ada.upload(*each) for each in signed.items()]

    await result(ada, "start_thread", text="Why?", audience="staff", uploads=await uploads())
    for line in ("/post How?", "/ask instructor When?", "/followup Q1 And?", "/followup Q2 And?"):
        assert text_of(await ada.say(line, files=await uploads())).count("may show who you are") == 1
        await ada.say("yes")
    await ada.say("/ask tutor Where?", files=await uploads())
    await ada.say("/followup Q4 Please look.")
    await ada.say("yes")
    received = {
        await grace.download({"url": f"api/view/download?item={id_}&sha256={file['sha256']}"})
        for id_ in ("Q1", "Q2", "Q3", "Q4")
        for post in (await result(grace, "thread", thread=id_))["posts"]
        for file in post["files"]
    }
    assert len(received) == 6 * len(signed)
    assert NAME not in b"".join(received)


async def test_posts_are_deleted_in_the_chat_after_a_confirmation(room) -> None:
    ada, grace = await answered(room, "class")
    await ada.say("/questions Q1")
    await ada.press("Delete my posts")
    assert await posts(grace) == ["It does not start.", "Which version?"]
    await ada.press("Delete")
    assert await posts(grace) == ["", "Which version?"]
    assert "The question was deleted." in text_of(await grace.say("/questions Q1"))


async def test_staff_see_and_change_what_later_classes_get(room) -> None:
    _ada, grace = await answered(room, "class")
    await grace.say("/answer Q1 Ask Linus or Zoe.")
    assert "Ask […] or Zoe." in text_of(await grace.say("/thread Q1 endorse post=2"))
    await grace.press("Confirm")
    await grace.press("Edit the FAQ answer")
    await grace.say("Ask the help desk.")
    await grace.press("Confirm")
    await grace.say("/rephrase Q1 It -> Python")
    await grace.press("Confirm")
    shown = str((await result(grace, "thread", thread="Q1"))["details"])
    assert "Python does not start." in shown
    assert "Ask the help desk." in shown
    assert (await posts(grace))[::2] == ["It does not start.", "Ask Linus or Zoe."]


async def test_a_student_is_told_why_a_thread_takes_no_reply_or_is_gone(room) -> None:
    _ada, grace = await answered(room, "class")
    linus = await room.open("linus")
    await grace.say("/forum off")
    assert "turned off" in str(await result(linus, "thread", thread="Q1"))
    await grace.say("/thread Q1 hide")
    for thread in ("Q1", "Q2"):
        assert "is private, or does not exist" in str(await linus.act("thread", {"thread": thread}))


async def test_a_student_sees_the_tutors_passage_before_asking_the_instructors(room) -> None:
    ada, grace = await room.open("ada"), await room.open("grace")
    await grace.say("/newquiz Clocks +2h Do they drift?\n* yes\n- no")
    await grace.press("Confirm")
    await ada.shows("Clocks")
    assert "is graded" in text_of(await grace.say("/poll quiz=A1"))
    line = "/ask instructor When is Clocks due?"
    assert "The tutor found this" in json.dumps(await ada.say(line, blocks=True))


async def test_a_reply_in_a_signed_thread_for_the_staff_promises_no_anonymity(room) -> None:
    ada = await room.open("ada")
    await result(ada, "start_thread", text="Why?", audience="staff", named=True)
    assert text_of(await ada.say("/followup Q1 And how?")).startswith("Posted as Ada")


async def test_each_card_before_a_post_shows_the_similar_threads(room) -> None:
    ada, question = await room.open("ada"), "Why does the server count a retry twice?"
    await result(ada, "start_thread", text=f"{question} Any idea?", audience="class")
    await ada.say(f"/ask tutor {question}")
    for line in (f"/post {question}", f"/ask instructor {question}", "/followup Q2 Please look."):
        for blocks in (True, False):
            shown = await ada.say(line, files=[await ada.upload("log.txt", b"twice")], blocks=blocks)
            assert "Any idea?" in json.dumps(shown), line
            await ada.press("Cancel")


@pytest.mark.parametrize("is_handover", [True, False])
async def test_a_similar_thread_is_shown_before_a_question_is_sent(room, is_handover) -> None:
    ada, linus, similar = await room.open("ada"), await room.open("linus"), "Why does a retry count twice?"
    await result(linus, "start_thread", text=f"{similar} Any idea?", audience="class")
    cases = (similar, True), ("Are calculators allowed?", False)
    for number, (question, is_stopped) in enumerate(cases, start=2):
        if is_handover:
            await ada.say(f"/ask tutor {question}")
        line = f'/followup Q{number} ""' if is_handover else f"/ask instructor {question}"
        shown = await ada.say(line, blocks=True)
        assert ("Any idea?" in json.dumps(shown)) is is_stopped
        if is_stopped:
            assert len((await result(ada, "threads", view="unanswered"))["threads"]) == 1
            await ada.say("/questions Q1", blocks=True)
            shown = await ada.press("Send")
        assert text_of(shown).startswith("Sent to the instructors" if is_handover else "Asked the")


async def test_the_form_takes_a_program_with_its_traceback(room) -> None:
    ada = await room.open("ada")
    assert (await result(ada, "thread_form"))["charactersMax"] >= len(LONG_QUESTION)
    await result(ada, "advice_for_post", text=LONG_QUESTION, isQuestion=True)
    await result(ada, "start_thread", text=LONG_QUESTION, audience="class")
    assert await posts(ada) == [LONG_QUESTION]
