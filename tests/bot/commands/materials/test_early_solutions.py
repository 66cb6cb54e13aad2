"""No way of publishing gives students a solution while they can hand in, unless its author has agreed."""

from collections.abc import Awaitable, Callable
from datetime import timedelta

import pytest

from bot.client import (
    LmsClient,
    Material,
    NewExtension,
    NewMaterial,
    NewMaterialVersion,
    NewMaterialWithdrawal,
    NewScheduleChange,
    NewScheduledMaterial,
    NewUndo,
)
from bot.client.contract import Post
from bot.content.course_folder.plan import carry_out
from bot.core.previews.effects import (
    Consent,
    EffectsChanged,
    Preview,
    collecting_previews,
)
from tests.bot.commands.chatting import Chat
from tests.bot.commands.conftest import Clock
from tests.bot.course_folder.syncing import planned, request_id
from tests.solo.classroom import SoloClassroom

pytestmark = pytest.mark.slow

TITLE = "Homework 1 solutions"


@pytest.fixture
async def grace(chat: Callable[[str], Awaitable[Chat]], clock: Clock) -> Chat:
    grace = await chat("grace")
    await grace.run("newassignment", title="Homework 1", points=5, due=clock() + timedelta(2))
    return grace


async def material(grace: Chat, title: str = TITLE) -> NewMaterial:
    return NewMaterial(title=title, file=await grace.lms.upload("a.txt", "text/plain", title.encode()))


async def titles(grace: Chat) -> list[str]:
    return [each.title for each in await grace.lms.get_all(Material)]


async def asked(lms: LmsClient, write: Post, digest: int | None = None) -> Preview:
    with pytest.raises(EffectsChanged) as refused:
        await lms.with_consent(Consent(digest, keeps_scores=True)).post(request_id(), write)
    return refused.value.preview


async def agree(lms: LmsClient, write: Post, shown: Preview, id_: str = "") -> None:
    await lms.agreed_to(shown.digest).post(id_ or request_id(), write)


@pytest.mark.parametrize("way", ["upload", "replace", "schedule", "move"])
async def test_every_write_names_those_who_can_hand_in_and_needs_a_yes(
    grace: Chat, clock: Clock, classroom: SoloClassroom, way: str
) -> None:
    lms, new, soon = grace.lms, await material(grace), clock() + timedelta(hours=1)
    await lms.post(request_id(), await material(grace, "Notes"))
    await lms.with_consent(Consent(keeps_scores=True)).post(
        request_id(), NewScheduledMaterial(at=clock() + timedelta(2), material=new)
    )
    write = {
        "upload": new,
        "replace": NewMaterialVersion(material_id="M1", material=new),
        "schedule": NewScheduledMaterial(at=soon, material=new),
        "move": NewScheduleChange(scheduled_id="P1", at=soon),
    }[way]
    shown = await asked(grace.lms, write)
    assert "Ada" in str(shown.effects[-1].text)
    await asked(grace.lms, write, digest=0)
    assert TITLE not in await titles(grace)
    await agree(grace.lms, write, shown, id_ := request_id())
    clock.time += timedelta(hours=2)
    classroom.run_scheduled()
    await agree(grace.lms, write, Preview(), id_)  # a retry gets the stored outcome
    assert (await titles(grace)).count(TITLE) == 1


async def test_an_undo_that_brings_a_solution_back_needs_a_yes(grace: Chat, clock: Clock) -> None:
    clock.time += timedelta(3)
    await grace.lms.post(request_id(), await material(grace))
    withdrawn = await grace.lms.post(request_id(), NewMaterialWithdrawal(material_id="M1"))
    await grace.lms.post(
        request_id(), NewExtension(assignment_id="A1", student="ada", due=clock() + timedelta(1))
    )
    write = NewUndo(undo_ids=(withdrawn.report.undo_id,))
    shown = await asked(grace.lms, write, digest=0)
    assert "Ada" in str(shown.effects[-1].text)
    await agree(grace.lms, write, shown, id_ := request_id())
    await agree(grace.lms, write, shown, id_)  # a retry gets the stored outcome
    assert not (await grace.lms.get(Material, "M1")).withdrawn


async def test_a_yes_does_not_cover_a_later_extension(
    grace: Chat, clock: Clock, classroom: SoloClassroom
) -> None:
    write = NewScheduledMaterial(at=clock() + timedelta(1), material=await material(grace))
    await agree(grace.lms, write, await asked(grace.lms, write))
    await grace.lms.post(
        request_id(), NewExtension(assignment_id="A1", student="ada", due=clock() + timedelta(5))
    )
    clock.time += timedelta(hours=25)
    classroom.run_scheduled()
    assert await titles(grace) == []


async def test_a_client_that_cannot_ask_approves_the_file_but_agrees_to_nothing_later(
    grace: Chat, clock: Clock, classroom: SoloClassroom
) -> None:
    new = await material(grace)
    with pytest.raises(EffectsChanged):
        await grace.lms.post(request_id(), new)
    await grace.lms.approving([new.file.sha256]).post(request_id(), new)
    await grace.lms.post(request_id(), NewScheduledMaterial(at=clock() + timedelta(1), material=new))
    clock.time += timedelta(hours=25)
    classroom.run_scheduled()
    assert await titles(grace) == [TITLE]
    await grace.lms.approving([new.file.sha256]).post(
        request_id(), NewScheduleChange(scheduled_id="P1", at=clock())
    )
    classroom.run_scheduled()
    assert await titles(grace) == [TITLE, TITLE]


async def test_a_sync_names_them_also_if_it_creates_the_assignment(grace: Chat) -> None:
    files = {
        "course.toml": 'start = 2026-11-02\n[[material]]\nfile = "hw2-solutions.md"\n'
        'opens = "2026-11-02 08:00"\n'
        '[[assignment]]\nfile = "hw2.md"\npoints = 5\ndue = "2026-12-01 18:00"\n',
        "hw2.md": "# Homework 2\n\nHow fast is the train?",
        "hw2-solutions.md": "# Homework 2 solutions\n\nForty.",
    }
    plan = await planned(grace, files)
    (refusal,) = await carry_out(plan, plan.changes, request_id())
    assert refusal.startswith("hw2-solutions.md")
    assert await titles(grace) == []
    with collecting_previews() as previews:
        plan = await planned(grace, files)
    (effect,) = Preview.sum_of(previews).effects
    assert effect.listed
    assert "Ada" in str(effect.text)
    assert await carry_out(plan, plan.changes, request_id()) == []
    assert len(await titles(grace)) == 1


async def test_a_script_publishes_an_early_solution_only_with_an_answer(grace: Chat) -> None:
    toml = '[[material]]\nfile = "hw1-solutions.md"\nopens = "2026-11-02 08:00"\n'
    files = {"course.toml": toml, "hw1-solutions.md": f"# {TITLE}\n\nForty."}

    async def script(*answers: str) -> list[str]:
        plan = await planned(grace, files, *answers)
        assert plan.changes
        return await carry_out(plan, plan.changes, request_id(), as_shown=False)

    (refusal,) = await script()
    assert "Ada" in refusal
    assert refusal.endswith("--answer 'publish hw1-solutions.md'")
    assert await titles(grace) == []
    assert await script("publish hw1-solutions.md") == []
    files["course.toml"] += 'topic = "Trains"'
    assert await script() == []
