"""Each reversible write is done and undone. Afterwards every role reads what it has read before."""

import asyncio
from collections.abc import Callable, Coroutine
from contextlib import closing
from difflib import unified_diff
from pathlib import Path
from random import Random
from typing import Any

import pytest

from lms_cluster.classroom.course.details import add_configuration
from lms_cluster.classroom.reversal import REVERSES
from lms_cluster.classroom.write_reports import restored_by
from protos import lms_pb2 as lms
from protos.command_pb2 import Command, Outcome
from raft import Entry, EntryKind, NotProposed, OutcomeUnknown
from storage.state.classroom import Classroom
from storage.state.events import entry_has_events
from tests.lms_cluster.cluster import SECONDS, RunningCluster
from tests.lms_cluster.course import START_MS, Course
from tests.seeds import seeds
from tests.undo.scenes import STUDENTS, Case, Scene, all_cases
from tests.undo.views import Views, views_of, without
from tests.waiting import eventually

pytestmark = pytest.mark.slow

CASES = all_cases()


def test_every_reversible_write_has_a_case() -> None:
    assert {each.command for each in CASES} == REVERSES.keys(), "Add one in tests/undo/cases/."


def differences(case: Case, before: Views, after: Views) -> list[str]:
    old, new = (
        without(case.history, {name: view for name, view in one.items() if view != other.get(name)})
        for one, other in ((before, after), (after, before))
    )
    return [
        "\n".join(unified_diff(old.get(name, "").split("\n"), new.get(name, "").split("\n"), name, n=2))
        for name in sorted(old.keys() | new.keys())
        if old.get(name) != new.get(name)
    ]


def _of_students(views: Views, others: Views) -> Views:
    """A new assignment is also read by its id, and an older one no longer is."""
    return {name: view for name, view in views.items() if name.startswith(STUDENTS) and name in others}


def do_and_undo(case: Case, scene: Scene, interrupt: Callable[[], None] | None = None) -> None:
    """`interrupt` runs before the undo, or between it and its retry."""
    course = scene.course
    author, data = case.prepare(scene)
    assert list(data) == [case.command]
    before = views_of(course)
    written = course.accepted(author, None, **data)
    assert written.report.can_undo, case.name
    if interrupt is None:
        assert differences(case, before, views_of(course)), f"{case.name} changes nothing that anybody reads"
    with course.classroom.reading():
        assert restored_by([written.report.undo_id]).restores, case.name
    undo = course.command(author, undo={"undo_ids": [written.report.undo_id]})
    is_early = scene.pick(True, False)
    if interrupt and is_early:
        interrupt()
    [undone] = course.apply(undo)
    assert undone.HasField("accepted"), f"{case.name}: {undone}"
    if interrupt and not is_early:
        interrupt()
    assert course.apply(undo) == [undone]
    after = views_of(course)
    if case.leaves_item:
        before, after = _of_students(before, after), _of_students(after, before)
        again = {"items": [{"item_id": written.item.id, "state": lms.PUBLICATION_STATE_UNPUBLISHED}]}
        assert course.accepted(author, None, set_publication=again).report.unchanged, case.name
    found = differences(case, before, after)
    assert not found, "\n".join([case.name, *found[:5]])
    with course.classroom.reading():
        assert not entry_has_events(written.index), case.name


@pytest.mark.parametrize("seed", seeds(10))
@pytest.mark.parametrize("case", CASES, ids=lambda case: case.name)
def test_an_undo_restores_what_each_role_reads(case: Case, seed: int, tmp_path: Path) -> None:
    course = Course(tmp_path / "classroom.db")
    with closing(course.classroom):
        do_and_undo(case, Scene(course, Random(seed)))


class ReplicatedCourse(Course):
    """A course on three real nodes. Use it from a thread, while the event loop runs."""

    def __init__(self, cluster: RunningCluster, loop: asyncio.AbstractEventLoop) -> None:
        self._cluster, self._loop = cluster, loop
        self.now_ms, self.log = START_MS, []
        self._leader = self._run(eventually(cluster.leader))
        self._sign_everybody_in()

    @property
    def classroom(self) -> Classroom:  # type: ignore[override]
        return self._cluster.nodes[self._leader]._classroom

    def apply(self, *commands: Command) -> list[Outcome]:
        self.log += [Entry(1, 0, EntryKind.COMMAND, b"") for _ in commands]
        return [self._run(self._propose(each)) for each in commands]

    def fail_over(self) -> None:
        self._run(self._replace_leader())

    async def _propose(self, command: Command) -> Outcome:
        if command.HasField("set_course_details"):  # as a node does. Otherwise its keys would seem edited
            add_configuration(
                command.set_course_details, self._cluster.nodes[self._leader]._services.reader.configured
            )

        async def attempt() -> list[Outcome]:
            node = self._cluster.nodes[self._leader]._raft_node
            try:
                return [
                    Outcome.FromString((await node.propose(command.SerializeToString(), SECONDS)).response)
                ]
            except NotProposed, OutcomeUnknown:
                return []

        return (await eventually(attempt))[0]

    async def _replace_leader(self) -> None:
        old = await eventually(self._cluster.leader)
        await self._cluster.stop_node(old)
        self._leader = await eventually(self._cluster.leader)
        await self._cluster.start_node(old)

    def _run[T](self, call: Coroutine[Any, Any, T]) -> T:
        return asyncio.run_coroutine_threadsafe(call, self._loop).result(3 * SECONDS)


@pytest.mark.parametrize(
    ("seed", "writes"),
    [(0, 4), *(pytest.param(seed, len(REVERSES), marks=pytest.mark.long) for seed in range(5))],
)
async def test_a_new_leader_undoes_each_write_once(
    seed: int, writes: int, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("lms_cluster.node.scheduler.scheduled_commands", lambda _: [])  # it has another clock
    cluster, loop, random = RunningCluster(tmp_path), asyncio.get_running_loop(), Random(seed)

    def play() -> None:
        course = ReplicatedCourse(cluster, loop)
        scene = Scene(course, random)
        for command in random.sample(sorted(REVERSES), len(REVERSES))[:writes]:
            case = random.choice([each for each in CASES if each.command == command])
            do_and_undo(case, scene, course.fail_over)

    await cluster.start()
    try:
        await asyncio.to_thread(play)
        await eventually(lambda: len({node._classroom.state_hash() for node in cluster.nodes.values()}) == 1)
    finally:
        await cluster.stop()
