"""Students never get hidden parts, and instructors see what students get."""

from collections.abc import Awaitable, Callable
from datetime import timedelta
from hashlib import sha256

import pytest

from bot.client import (
    Assignment,
    AssignmentContent,
    AssignmentRules,
    LmsError,
    Material,
    NewMaterial,
    QuizQuestion,
    assignment_change,
)
from documents.student_copy import IN_PROCESS_BYTES_MAX
from lms_cluster.api.student_files import StudentFiles
from lms_cluster.classroom.rules_versions import FOURTH_RULES_VERSION
from lms_cluster.node.replication import Proposer
from tests.bot.commands.chatting import Chat, labels
from tests.bot.commands.conftest import Clock
from tests.solo.classroom import SoloClassroom

pytestmark = pytest.mark.slow

Chats = Callable[[str], Awaitable[Chat]]

SHEET = rb"How fast? \begin{solution} As a zebra. \end{solution}"


async def test_a_material_reaches_students_as_the_preview_showed_it(chat: Chats, clock: Clock) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    file = (grace.attach("sheet.tex", SHEET),)
    for at in (clock() + timedelta(days=1), None):
        reply = await grace.run("upload", file=file, notify=False, at=at)
        assert "Removed from the students' copy: 1 solution" in reply.text.plain
    views = [
        await grace.run("scheduled", item="P1", preview=True),
        await grace.run("materials", which="M1", preview=True),
        await ada.run("materials", which="M1"),
    ]
    for view in views:
        assert view.text.plain.endswith("How fast?")
        assert [each.content for each in view.files] == [b"How fast? "]
    assert "sheet.tex, 10 bytes" in views[-1].text.plain
    assert not await ada.lms.get_all(Material, words="zebra")
    assert (await grace.lms.download("M1"))[1] == SHEET


async def test_an_assignment_is_filtered_but_not_the_work_for_it(chat: Chats, clock: Clock) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    long_start = b"a" * IN_PROCESS_BYTES_MAX
    file = await grace.lms.upload("sheet.tex", "", long_start + SHEET)
    rules = AssignmentRules(opens=clock() + timedelta(hours=1), files=(file,))
    await grace.lms.add_assignment(
        "assignment", "Speed", "Why?<!-- zebra -->", 5, clock() + timedelta(days=2), rules
    )
    own = await grace.run("assignments", assignment="A1")
    assert (
        "Removed from the students' copy: 1 comment\nRemoved from the students' copy: 1 solution (sheet.tex)"
        in own.text.plain
    )
    assert ("zebra" in own.text.plain, "Student view" in labels(own)) == (True, True)
    preview = await grace.run("assignments", assignment="A1", preview=True)
    assert not (await ada.run("assignments", assignment="A1", preview=True)).files
    clock.pass_by(timedelta(hours=2))
    for view in (preview, await ada.run("assignments", assignment="A1")):
        assert view.text.plain.endswith("Why?")
        assert [each.content for each in view.files] == [long_start + b"How fast? "]
    assert "zebra" not in repr(await ada.lms.get_all(Assignment))
    await ada.lms.submit("submission", "A1", "", [await ada.lms.upload("sheet.tex", "", SHEET)])
    assert (await ada.lms.download("S1"))[1] == SHEET


async def test_a_file_without_hidden_parts_has_the_listed_digest(chat: Chats, clock: Clock) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    files = [await grace.lms.upload("sheet.tex", "", text) for text in (b"How far?", SHEET)]
    await grace.lms.post("material", NewMaterial(title="Speed", file=files[0]))
    due = clock() + timedelta(days=2)
    await grace.lms.add_assignment("assignment", "Speed", "", 5, due)
    content = AssignmentContent("Speed", "", 5, due, AssignmentRules(files=tuple(files)))
    await grace.lms.change_assignment("add-files", assignment_change("A1", 0, content))
    plain, filtered = (await ada.lms.get(Assignment, "A1")).rules.files
    assert plain.sha256 == sha256(b"How far?").hexdigest()
    assert (await ada.lms.get(Material, "M1")).file == plain
    for item_id in ("M1", "A1"):
        assert await ada.lms.download(item_id, plain.sha256) == (plain, b"How far?")
    assert await ada.lms.download("A1", filtered.sha256) == (filtered, b"How fast? ")
    for digest in (filtered.sha256, files[1].sha256):
        assert await grace.lms.download("A1", digest, as_student=True) == (filtered, b"How fast? ")


async def test_a_digest_works_on_every_node_and_before_the_file_is_filtered(
    chat: Chats, classroom: SoloClassroom, clock: Clock, monkeypatch: pytest.MonkeyPatch
) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    files = [await grace.lms.upload("sheet.tex", "", start + SHEET) for start in (b"", b"Well. ")]
    due = clock() + timedelta(days=2)
    await grace.lms.add_assignment("assignment", "Speed", "", 5, due, AssignmentRules(files=tuple(files)))
    with monkeypatch.context() as patch:
        patch.setattr(StudentFiles, "_filter_soon", lambda *_: None)
        waiting = (await ada.lms.get(Assignment, "A1")).rules.files
    assert [file.size for file in waiting] == [0, 0]
    assert {file.sha256 for file in waiting}.isdisjoint(file.sha256 for file in files)
    for listed in (waiting, (await ada.lms.get(Assignment, "A1")).rules.files):
        async with SoloClassroom(clock, state=classroom.state()) as other:
            there = other.client.as_user(ada.token)
            contents = [(await there.download("A1", file.sha256))[1] for file in listed]
        assert contents == [b"How fast? ", b"Well. How fast? "]


async def test_a_file_of_an_earlier_release_hides_the_digest_of_its_original_too(
    chat: Chats, clock: Clock, monkeypatch: pytest.MonkeyPatch, classroom: SoloClassroom
) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    with monkeypatch.context() as patch:
        patch.setattr(Proposer, "rules_version", lambda _: FOURTH_RULES_VERSION)
        old = await grace.lms.upload("sheet.tex", "", SHEET)
    await grace.lms.upload("sheet.tex", "", SHEET)
    new = await grace.lms.upload("sheet.tex", "", b"Well. " + SHEET)
    due = clock() + timedelta(days=2)
    await grace.lms.add_assignment("assignment", "Speed", "", 5, due, AssignmentRules(files=(old, new)))
    async with SoloClassroom(clock, state=classroom.state()) as restored:
        for there in (ada.lms, restored.client.as_user(ada.token)):
            kept, own = (await there.get(Assignment, "A1")).rules.files
            assert await there.download("A1", kept.sha256) == (kept, b"How fast? ")
            assert await there.download("A1", own.sha256) == (own, b"Well. How fast? ")
            for original in (old, new):
                with pytest.raises(LmsError, match="has no such file"):
                    await there.download("A1", original.sha256)


async def test_a_file_that_cannot_be_checked_stays_with_the_staff(chat: Chats) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    broken = grace.attach("lab.ipynb", b'{"cells": [{"cell_type": "code", "source": "zebra"')
    assert "Students cannot download it" in (await grace.run("upload", file=(broken,))).text.plain
    listed = (await ada.lms.get(Material, "M1")).file
    assert (listed.size, listed.sha256 == (await grace.lms.get(Material, "M1")).file.sha256) == (0, False)
    with pytest.raises(LmsError, match="An instructor has to replace it"):
        await ada.lms.download("M1", listed.sha256)


@pytest.mark.parametrize(("name", "is_faulty"), [("board.png", False), ("talk.mp3", False), ("a.md", True)])
async def test_any_file_is_published_for_download(chat: Chats, name: str, is_faulty: bool) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    reply = (await grace.run("upload", file=(grace.attach(name, b"\x81\x82\x83"),))).text.plain
    note = "the tutor cannot use a recording" if name == "talk.mp3" else "the tutor cannot read it"
    assert (note in reply, "save it as" in reply) == (True, is_faulty)
    assert (await ada.run("materials", which="M1")).files[0].content == b"\x81\x82\x83"


async def test_the_preview_of_a_quiz_has_its_questions_without_answers(chat: Chats, clock: Clock) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    question = QuizQuestion(
        text="How fast?", points=1, choices=("fast", "slow"), right=(0,), explanation="zebra"
    )
    closes = clock() + timedelta(days=2)
    rules = AssignmentRules(
        cutoff=closes,
        opens=clock() + timedelta(hours=1),
        files=(await grace.lms.upload("sheet.tex", "", SHEET),),
    )
    await grace.lms.add_quiz("new-quiz", "Speed", "", closes, rules, [question])
    preview = await grace.run("assignments", assignment="A1", preview=True)
    clock.pass_by(timedelta(hours=2))
    for view in (preview, await ada.run("quiz", assignment="A1")):
        assert "Question 1 of 1\n" in view.text.plain
        assert view.text.plain.endswith("\nHow fast? (1 point)\na) fast\nb) slow")
    for file in (None, 1):
        assert "sheet.tex, 10 bytes" in (await ada.run("assignments", assignment="A1", file=file)).text.plain
