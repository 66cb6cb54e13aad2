"""Files in questions, follow-ups and answers, and the check of Python code in the chat."""

import asyncio
from collections.abc import AsyncIterator
from datetime import timedelta
from io import BytesIO
from zipfile import ZipFile

import pytest

from bot.adapters.web import drawing
from bot.commands.questions import ask
from bot.core.messages import FileRef, FileUnavailable
from bot.replies import code_check
from documents import worker
from documents.errors import TOO_SLOW, ExtractionError
from protos.tutor_pb2 import ANSWER_MODE_FREE, GetLLMAnswerRequest, GetLLMAnswerResponse
from tests.documents.signed_files import NAME, signed_ogg
from tests.solo.real_tutor import real_tutor
from tests.solo.tutor import WholeTutor
from tests.understanding.course import Course, Person, demo_course

pytestmark = pytest.mark.slow

WARNING = "Attachments may show who you are"
FAULTY = "for n in range(3)\n    print(n)"
PROGRAMS = {"loop.py": FAULTY, "names.py": "print(given_by_the_tests)", "huge.py": FAULTY + "\n" * 100_000}


@pytest.fixture
async def course(monkeypatch: pytest.MonkeyPatch) -> AsyncIterator[Course]:
    async def fetch(file: FileRef) -> bytes:
        if file.name == "lost.jpg":
            raise FileUnavailable("It is gone.")
        if file.name == "signed.pdf":
            return b"%PDF-1.4"
        if file.media_type == "audio/ogg":
            return signed_ogg()
        return PROGRAMS.get(file.name, f"content of {file.name}").encode()

    monkeypatch.setattr(code_check, "SECONDS_MAX", 300)
    async with demo_course() as course:
        monkeypatch.setattr(course.place, "fetch", fetch)
        yield course


def received(person: Person) -> dict[str, bytes]:
    """The files without the padding of an anonymous copy."""
    return {file.name: file.content.rstrip() for reply in person.replies for file in reply.files}


async def test_files_reach_the_other_side_and_the_export_but_not_the_faq(course: Course) -> None:
    amara, bilal, staff = [await course.sign_in(name) for name in ("amara", "bilal", "okonkwo")]
    await amara.say("how do i solve this?", "amara.jpg")
    assert WARNING in await amara.press("Ask the instructor")
    await amara.say("And page two.", "Amara Diallo")
    assert "ask" not in course.saved
    assert "Nobody sees" not in await amara.press("Send")
    assert "file-1.jpg" in await staff.say("/inbox")
    thread = await staff.say("/questions Q4")
    assert "And page two." in thread
    assert "amara" not in thread.lower()
    assert "file-1.jpg" in thread
    assert "file-1.jpg" not in str(drawing.blocks(staff.replies[-1].text) or thread), "a page draws the file"
    assert received(staff) == {"file-1.jpg": b"content of amara.jpg", "file-2": b"content of Amara Diallo"}
    assert "The FAQ never has them" in await staff.say("/answer Q4 faq=yes Like this.", "marked.jpg")
    await staff.press("Confirm")
    await amara.say("/questions Q4 3")
    assert received(amara) == {"marked.jpg": b"content of marked.jpg"}
    entry = await bilal.say("/faq Q4")
    assert ("Like this." in entry, ".jpg" in entry) == (True, False)
    assert "has 0 files" in await bilal.say("/questions Q4 3")
    await amara.say("/whoami export")
    (archive,) = received(amara).values()
    assert ZipFile(BytesIO(archive)).read("post_file/file-1.jpg").rstrip() == b"content of amara.jpg"


async def test_a_question_with_a_file_begins_a_new_conversation(course: Course) -> None:
    course.classroom.set_tutor(real_tutor)
    amara = await course.sign_in("amara")
    await amara.say("/ask tutor What is a Lamport clock?")
    assert "Pass this conversation" in await amara.say("/ask tutor how does this work?")
    assert "Pass this conversation" not in await amara.say("/ask tutor how does this work?", "sheet.jpg")


async def test_files_follow_a_question_from_the_tutor_only_after_the_warning(course: Course) -> None:
    amara, staff = await course.sign_in("amara"), await course.sign_in("okonkwo")
    await amara.say("why does my code crash?", "loop.py")
    assert "loop.py, line 1: Python expects a colon" in await amara.press("Get help")
    assert WARNING in await amara.press("Ask the instructor")
    assert "put_file" not in course.saved
    await amara.press("Send")
    await staff.say("/questions Q4")
    assert received(staff) == {"file-1.py": FAULTY.encode()}


@pytest.mark.parametrize(
    ("message", "label", "thread"),
    [
        ("/questions Q4", "Ask the instructor", "Q4"),
        ("/ask tutor more", "Pass this conversation to the instructor", "Q5"),
    ],
)
async def test_a_later_handover_carries_the_files(
    course: Course, message: str, label: str, thread: str
) -> None:
    course.classroom.set_tutor(real_tutor)
    amara, staff = await course.sign_in("amara"), await course.sign_in("okonkwo")
    await amara.say("/ask tutor What is a Lamport clock?", "clock.jpg")
    await amara.say(message)
    assert WARNING in await amara.press(label)
    await amara.press("Send")
    await staff.say(f"/questions {thread}")
    assert received(staff) == {"file-1.jpg": b"content of clock.jpg"}


async def test_a_model_gets_an_attached_program_only_when_the_student_says_so(course: Course) -> None:
    messages = []

    def explain(request: GetLLMAnswerRequest) -> GetLLMAnswerResponse:
        messages.append(request.explaining.message)
        return GetLLMAnswerResponse(answer="Show me.", mode=ANSWER_MODE_FREE, model="large", explained=True)

    amara = await course.sign_in("amara")
    assert "Paste my code" not in await amara.say("/ask tutor why does it crash?", "loop.py")
    course.classroom.set_tutor(WholeTutor(explain))
    await amara.say("/ask tutor why does it crash?", "loop.py")
    await amara.press("Ask as typed")
    pasted = await amara.press("Paste my code into the question")
    assert "This question is private" in pasted
    assert "Ask as typed" not in pasted
    assert messages == ["why does it crash?"] * 2 + [f"why does it crash?\n```python\n{FAULTY}\n```"]


async def test_a_program_can_be_pasted_while_the_tutor_still_works(
    course: Course, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(ask, "ANSWER_SECONDS", 0.0)
    amara = await course.sign_in("amara")
    assert "still working" in await amara.say("/ask tutor why does it crash?", "loop.py")
    assert "This question is private" in await amara.press("Paste my code into the question")


async def test_a_handover_offers_the_latest_files_that_fit(course: Course) -> None:
    amara = await course.sign_in("amara")
    await amara.say("/ask tutor What is a Lamport clock?", *(f"{page}.jpg" for page in range(10)))
    assert "0.jpg" not in await amara.say("/followup Q4 And this?", "new.jpg")
    assert "file-10.jpg" in await amara.press("Send")


async def test_a_lost_file_of_a_handover_can_be_replaced(course: Course) -> None:
    amara, staff = await course.sign_in("amara"), await course.sign_in("okonkwo")
    await amara.say("/ask tutor What is a Lamport clock?", "lost.jpg", "kept.jpg")
    await amara.press("Ask the instructor")
    assert "It is gone." in await amara.press("Send")
    assert WARNING in await amara.say("", "new.jpg")
    await amara.press("Send")
    await staff.say("/questions Q4")
    assert list(received(staff).values()) == [b"content of kept.jpg", b"content of new.jpg"]


async def test_a_handover_has_no_files_of_another_conversation(course: Course) -> None:
    amara = await course.sign_in("amara")
    await amara.say("/ask tutor What is a Lamport clock?", "clock.jpg")
    await amara.say("/ask tutor What does KeyError mean?")
    assert "Only text was sent" in await amara.press("Ask the instructor")


async def test_a_handover_without_the_files_says_so_and_takes_them_as_a_reply(course: Course) -> None:
    amara, staff = await course.sign_in("amara"), await course.sign_in("okonkwo")
    await amara.say("/ask tutor why does my code crash?", "loop.py")
    await amara.say("/questions Q4")
    await amara.press("Ask the instructor")
    sent = await amara.press("Send without the attachments")
    assert sent.startswith("Sent to the instructors")
    assert "Only text was sent" in sent
    assert WARNING in await amara.say("Here it is.", "loop.py", reply_to=course.place.ids[-1])
    assert "Only text" not in await amara.press("Send")
    await staff.say("/questions Q4")
    assert received(staff) == {"file-1.py": FAULTY.encode()}


async def test_an_anonymous_file_keeps_only_the_extension_of_a_known_format(course: Course) -> None:
    amara, staff = await course.sign_in("amara"), await course.sign_in("okonkwo")
    await amara.say("/ask instructor Is this right?", "hw.amara", "hw.4711", "hw.amara.PDF")
    await amara.press("Send")
    await staff.say("/questions Q4")
    assert list(received(staff)) == ["file-1", "file-2", "file-3.PDF"]


async def test_a_file_that_replaces_a_refused_one_gets_the_warning(course: Course) -> None:
    amara, too_large = await course.sign_in("amara"), FileRef("film.mp4", "video/mp4", 10**9, "film")
    await course.hear("amara", text="/followup Q2 See this.", files=(too_large,))
    assert WARNING in await amara.say("", "short.mp4")


async def test_a_personal_message_keeps_its_files_and_their_names(course: Course) -> None:
    amara, staff = await course.sign_in("amara"), await course.sign_in("okonkwo")
    await amara.say("/ask instructor Is this enough?", "certificate.pdf")
    assert WARNING not in await amara.press("Add my name")
    await amara.press("Send")
    await staff.say("/questions Q4")
    assert list(received(staff)) == ["certificate.pdf"]


async def test_a_student_at_the_limit_of_files_can_still_get_one(course: Course) -> None:
    amara, staff = await course.sign_in("amara"), await course.sign_in("okonkwo")
    for count, reply in ((10, "Posted as"), (10, "Posted as"), (1, "at most 20 files")):
        await amara.say("/followup Q2 More.", *["page.jpg"] * count)
        assert reply in await amara.press("Send")
    await staff.say("/answer Q2 See here.", "hint.pdf")
    assert "Sent your answer" in await staff.press("Confirm")


async def test_faulty_code_is_handed_in_after_a_warning(course: Course) -> None:
    amara = await course.sign_in("amara")
    shown = await amara.say("/submit A3", *PROGRAMS)
    assert "Python cannot run this code" in shown
    assert [name for name in PROGRAMS if f"{name}, line" in shown] == ["loop.py"]
    assert (await amara.press("Hand in")).startswith("Handed in")


@pytest.mark.parametrize(
    ("limit", "value"),
    [("SECONDS_MAX", 0.01), ("_running", asyncio.Semaphore(0)), ("NEAR_DEADLINE", timedelta(days=365))],
)
async def test_beyond_a_limit_the_card_waits_for_no_download(
    course: Course, monkeypatch: pytest.MonkeyPatch, limit: str, value: object
) -> None:
    amara, file = await course.sign_in("amara"), FileRef("loop.py", "text/x-python", len(FAULTY), "loop")
    with monkeypatch.context() as patch:
        patch.setattr(code_check, limit, value)
        patch.setattr(course.place, "fetch", lambda _file: asyncio.Event().wait())
        async with asyncio.timeout(60):
            amara.replies = await course.hear("amara", text="/submit A3", files=(file,))
    assert (await amara.press("Hand in")).startswith("Handed in")


async def test_a_name_in_pasted_code_may_be_defined_elsewhere(course: Course) -> None:
    amara = await course.sign_in("amara")
    assert "Ignore this if" in await amara.say("/ask tutor for n in range(size):\n    print(n)")


async def test_code_in_one_line_is_asked_for_again_unless_its_error_is_found(course: Course) -> None:
    amara = await course.sign_in("amara")
    ask = "/ask tutor why is the sum wrong: total = 0 for n in votes: total += n print(total)"
    assert "with its line breaks" in await amara.say(ask)
    found = await amara.say("/ask tutor why does this fail: for n in votes print(n)")
    assert "expects a colon" in found
    assert "line breaks" not in found
    assert "line breaks" not in await amara.say("/ask tutor what does print(n) do for n in a list?")


async def test_the_code_check_and_the_tutor_policy_are_set_independently(course: Course) -> None:
    amara, staff = await course.sign_in("amara"), await course.sign_in("okonkwo")
    assert "Only instructors" in await amara.say("/tutor code=off")
    await staff.say("/tutor code=off")
    assert "Check Python code for errors: off" in await staff.say("/tutor hint")
    assert "colon" not in await amara.say(f"/ask tutor {FAULTY}")
    assert "colon" not in await amara.say("/submit A3", "loop.py")
    assert "hints only" in await staff.say("/tutor code=on")
    assert "Line 1 of your code: Python expects a colon" in await amara.say(f"/ask tutor {FAULTY}")


async def test_a_traceback_is_searched_by_its_last_line(course: Course) -> None:
    amara, searched = await course.sign_in("amara"), []
    course.classroom.after_each(
        lambda command: command.HasField("ask") and searched.append(command.ask.corrected)
    )
    message = 'Traceback (most recent call last):\n  File "a.py", line 2\n    d[1]\nKeyError: 1\nwhat now?'
    assert "Searched for: KeyError: 1" in await amara.say(message)
    await amara.press("Ask as typed")
    assert searched == ["KeyError: 1", ""]


async def test_a_voice_note_in_reply_to_a_question_is_its_answer(course: Course) -> None:
    staff = await course.sign_in("okonkwo")
    await staff.say("/questions Q1")
    await staff.say("", "voice-1.ogg", reply_to=course.place.ids[-1])
    assert "voice-1.ogg" in await staff.press("Without text")
    assert "handwritten diagrams" in await staff.press("Confirm")


async def test_a_file_that_cannot_be_cleaned_is_refused_and_the_post_is_kept(course: Course) -> None:
    amara = await course.sign_in("amara")
    await amara.say("/post Is this right?", "signed.pdf", "loop.py")
    assert "signed.pdf can have your name" in await amara.press("Send")
    assert "loop.py" in await amara.press("Done")
    assert "Is this right? file-1.py" in await amara.press("Send")


@pytest.mark.parametrize("line", ["/ask instructor Is this right?", "/followup Q2 Is this right?"])
async def test_a_persons_damaged_document_does_not_reach_the_staff_under_a_pseudonym(
    course: Course, line
) -> None:
    amara = await course.sign_in("amara")
    await amara.say(line, "signed.pdf", "loop.py")
    assert "With /personal" in await amara.press("Send")
    assert "Is this right? loop.py" in await amara.press("Done")
    assert "file-1.py" in await amara.press("Send")


async def test_a_document_that_the_tutor_got_does_not_block_the_hand_over(course: Course) -> None:
    amara = await course.sign_in("amara")
    await amara.say("/ask tutor Is this right?", "signed.pdf")
    assert "signed.pdf" in await amara.say("/followup Q4 Please look.")
    assert "With /personal" in await amara.press("Send")
    assert "Only text was sent." in await amara.press("Done")


async def test_a_voice_note_reaches_the_staff_under_a_pseudonym(course: Course) -> None:
    amara, note = await course.sign_in("amara"), FileRef("voice-1.ogg", "audio/ogg", 5, "voice")
    amara.replies = await course.hear(amara.chat, text="/ask instructor Listen.", files=(note,))
    assert "file-1.ogg" in await amara.press("Send")
    await amara.say("/questions Q4")
    assert NAME not in received(amara)["file-1.ogg"]


async def test_a_busy_server_sends_no_file_with_its_metadata(course: Course, monkeypatch) -> None:
    def fail(*_job: object) -> None:
        raise ExtractionError(TOO_SLOW)

    monkeypatch.setattr(worker, "run", fail)
    amara = await course.sign_in("amara")
    await amara.say("/ask instructor How do I solve this?", "notes.txt")
    assert "could not remove your name from notes.txt just now" in await amara.press("Send")
    assert "ask" not in course.saved
