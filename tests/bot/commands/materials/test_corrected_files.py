"""A file replaces the one with its name, and neither that nor its undo gets a secret past the nodes."""

from collections.abc import Awaitable, Callable
from datetime import timedelta

import pytest

from bot.client import Assignment, FileDecision, Material, NewUndo, NewWeekChange, Scheduled
from bot.commands.materials.week_files import Addition
from bot.core.messages import Reply, Weight
from bot.core.previews.effects import Consent, EffectsChanged, Preview
from bot.core.previews.write_reports import collecting_writes
from tests.bot.commands.chatting import Chat
from tests.bot.commands.conftest import Clock
from tests.bot.course_folder.syncing import request_id

pytestmark = pytest.mark.slow


@pytest.fixture
async def grace(chat: Callable[[str], Awaitable[Chat]]) -> Chat:
    return await chat("grace")


async def add(grace: Chat, week: int, *files: tuple[str, str]) -> Reply:
    sent = tuple(grace.attach(name, text.encode()) for name, text in files)
    return await grace.run("week", files=sent, basis=Addition(week, range(len(sent))).prepared)


async def change_files(grace: Chat, *files: tuple[str, str]) -> None:
    values = {"assignment": "A1", "files": tuple(grace.attach(name, text.encode()) for name, text in files)}
    card = await grace.preview("changeassignment")(values)
    await grace.run("changeassignment", **values, basis=card.prepared)


async def refused_undo(grace: Chat, undo_id: str) -> Preview:
    with pytest.raises(EffectsChanged) as refused:
        await grace.lms.with_consent(Consent(keeps_scores=True)).post(
            request_id(), NewUndo(undo_ids=[undo_id])
        )
    return refused.value.preview


@pytest.mark.parametrize("state", ["waiting", "published", "unpublished"])
async def test_a_file_replaces_the_one_of_its_week_and_keeps_its_state(grace: Chat, state: str) -> None:
    await add(grace, 1, ("notes.txt", "First."))
    await add(grace, 2, ("notes.txt", "Other week."))
    if state != "waiting":
        await grace.run("publishweek", week="1", when="now")
    if state == "unpublished":
        await grace.run("unpublish", item="M1")
    kind, id_ = (Scheduled, "P1") if state == "waiting" else (Material, "M1")
    with collecting_writes() as writes:
        await add(grace, 1, ("Notes.txt", "Second."), ("more.txt", "More."))
    assert (await grace.lms.get(kind, id_)).text == "Second."
    assert (await grace.lms.get(Scheduled, "P2")).text == "Other week."
    shown = [each.id for each in await grace.lms.get_all(Material) if not each.withdrawn]
    assert shown == (["M1"] if state == "published" else [])
    await grace.lms.post(request_id(), NewUndo(undo_ids=[each.undo_id for each in writes]))
    assert (await grace.lms.get(kind, id_)).text == "First."


async def test_a_retry_adds_no_file_twice(grace: Chat) -> None:
    await add(grace, 1, ("a.txt", "A."))
    files = grace.attach("a.txt", b"A."), grace.attach("b.txt", b"B.")
    await grace.run_again("week", files=files, basis=Addition(1, range(2)).prepared)
    assert [each.material.title for each in await grace.lms.get_all(Scheduled)] == ["a", "b"]


async def test_the_solution_of_open_work_needs_a_yes_as_a_new_file_and_as_an_old_one(
    grace: Chat, clock: Clock
) -> None:
    await grace.run("upload", title="Homework 1 solutions", file=(grace.attach("a.txt", b"42"),))
    await grace.lms.post(request_id(), NewWeekChange(week_id="W1", item_ids=["M1"]))
    with collecting_writes() as writes:
        await add(grace, 1, ("a.txt", "Coming soon."))
    await grace.run("newassignment", title="Homework 1", points=5, due=clock() + timedelta(2))
    assert (await refused_undo(grace, writes[0].undo_id)).secrets
    with pytest.raises(EffectsChanged) as refused:
        await add(grace.with_consent(Consent(keeps_scores=True)), 1, ("a.txt", "43"))
    assert refused.value.preview.secrets
    assert (await grace.lms.get(Material, "M1")).text == "Coming soon."


@pytest.mark.parametrize("item", ["material", "assignment"])
async def test_an_undo_needs_a_yes_for_a_file_that_is_private_now(
    grace: Chat, clock: Clock, item: str
) -> None:
    old = grace.attach("sheet.txt", b"Filled in.")
    if item == "material":
        await grace.run("upload", notify=False, file=(old,))
        await grace.lms.post(request_id(), NewWeekChange(week_id="W1", item_ids=["M1"]))
        file = (await grace.lms.get(Material, "M1")).file
    else:
        await grace.run("newassignment", title="Lab", points=5, due=clock() + timedelta(2), files=(old,))
        (file,) = (await grace.lms.get(Assignment, "A1")).rules.files
    new = "sheet.txt", "Empty."
    with collecting_writes() as writes:
        await (add(grace, 1, new) if item == "material" else change_files(grace, new))
    private = FileDecision(path="sheet.txt", content=file.sha256, publish=False)
    await grace.lms.record_sync([], [private])
    assert (await refused_undo(grace, writes[0].undo_id)).unapproved_files == {file.sha256}
    if item == "material":
        assert "Not added" in (await add(grace, 1, ("sheet.txt", "Filled in."))).text.plain


async def test_a_corrected_file_of_an_assignment_leaves_its_other_files(grace: Chat, clock: Clock) -> None:
    files = grace.attach("task.txt", b"Count."), grace.attach("data.csv", b"1,2")
    await grace.run("newassignment", title="Lab", points=5, due=clock() + timedelta(2), files=files)
    await change_files(grace, ("task.txt", "Count all."))
    stored = (await grace.lms.get(Assignment, "A1")).rules.files
    assert {each.name: each.size for each in stored} == {"task.txt": 10, "data.csv": 3}


@pytest.mark.parametrize("name", ["notes.md", "data.bin", "long.md"])
async def test_restore_is_the_main_button_of_what_is_withdrawn(grace: Chat, clock: Clock, name: str) -> None:
    text = b"A term has one leader.\n\n" * (2000 if name == "long.md" else 1)
    await grace.run("upload", notify=False, file=(grace.attach(name, text),))
    await grace.run("withdrawmaterial", material="M1")
    await grace.run("newassignment", title="Lab", points=5, due=clock() + timedelta(2))
    await grace.run("withdrawassignment", assignment="A1")
    for reply in (await grace.run("materials", which="M1"), await grace.run("assignments", assignment="A1")):
        main = [each.label for row in reply.buttons for each in row if each.weight is Weight.PRIMARY]
        assert main == ["Restore"]
