"""Plays the simulated course of an earlier release, and upgrades its nodes to this checkout meanwhile.

This script runs with the code of that release: its imports, and so the bot, the tutor and the model of the
grades, are the old ones. The last node is upgraded after the course, because that model knows only the old
rules. The state hash includes the history hash, so it also covers every response.
"""

import asyncio
import logging
import shutil
import sys
from collections import Counter
from collections.abc import Callable
from fractions import Fraction
from pathlib import Path

from mixed_cluster import (
    HAS_NEW_RULES,
    WAIT_SECONDS,
    MixedCluster,
    commands_in,
    eventually,
    faults_in,
    upgraded,
)

from lms_cluster.dev_cluster.cluster import ClusterError, add_node
from tests.classday import run
from tests.classday.course import Scene
from tests.classday.plan import TASK_DAYS


class Upgrade(run.Simulation):
    _cluster: MixedCluster

    def __init__(self, folder: Path, seed: int, students: int, python: str) -> None:
        super().__init__(folder, seed, students, TASK_DAYS)
        self._python = python
        self._day = 0

    async def _play_with_kill(self, scene: Scene, victim: str) -> None:
        """On the first and the fourth day, the leader is upgraded instead."""
        self._day += 1
        await asyncio.to_thread(self._compare)
        if self._day not in (1, 4):
            await super()._play_with_kill(scene, victim)
            return
        node_id, python = ("n1", self._python) if self._day == 1 else ("n2", sys.executable)
        await asyncio.to_thread(self._cluster.operator().transfer_leadership, node_id)
        await asyncio.gather(scene.play(), asyncio.to_thread(self._cluster.upgrade, node_id, python))

    async def _check(self) -> None:
        await self._decide_skipped_quiz()
        await super()._check()
        await asyncio.to_thread(self._compare)
        last = asyncio.create_task(asyncio.to_thread(self._cluster.upgrade, "n3"))
        await self._write_until(last.done, 3 * WAIT_SECONDS)
        await last
        await self._write_until(self._cluster.uses_new_rules)
        for _ in range(20):
            await self._write()
        await asyncio.to_thread(self._compare)
        if HAS_NEW_RULES:
            await self._check_old_node_stays_out()

    async def _decide_skipped_quiz(self) -> None:
        """The model of 0.9.0 expects a letter for everybody, but new nodes give none for missing work."""
        model, instructor = self._course.model, self._course.instructors[0]
        (quiz,) = (id_ for id_, each in model.assignments.items() if each.title == "quiz")
        for student in self._course.students:
            if (quiz, student.chat) not in model.grades:
                await instructor.do(f"/grade {quiz} {student.username} 0")
                model.graded_without_submission(quiz, student.chat, Fraction())
                await instructor.do(f"/release {quiz}")
                model.released(quiz)

    async def _write(self) -> None:
        for line in ("/announce The lab moves.", "/newassignment Essay 20 +2d Why?"):
            await asyncio.gather(*(instructor.do(line) for instructor in self._course.instructors))

    async def _write_until(self, holds: Callable[[], bool], seconds: float = WAIT_SECONDS) -> None:
        async def holds_after_write() -> bool:
            await self._write()
            return await asyncio.to_thread(holds)

        await eventually(holds_after_write, seconds)

    def _compare(self) -> None:
        """Raises ClusterError."""
        state_hash = self._cluster.wait_equal_state(WAIT_SECONDS)
        statuses = self._cluster.operator().statuses()
        known = {node_id: status.rules_version for node_id, status in statuses.items() if status}
        print(f"equal hashes ({state_hash[:12]}) on nodes that know the rules {known}")

    async def _check_old_node_stays_out(self) -> None:
        """First in the place of a member that has lost its disk, then as a new one."""
        cluster, wrong = self._cluster, self._result.wrong
        await asyncio.to_thread(cluster.node("n3").stop)
        shutil.rmtree(cluster.config.node("n3").data)
        del upgraded["n3"]
        cluster.node("n3").start()
        await self._write_until(lambda: "RELEASE_TOO_OLD" in str(cluster.operator().statuses()))
        status = await asyncio.to_thread(cluster.status, "n3")
        if status is None or status.last_index:
            wrong.append("the old release in the place of n3 has ended, or has received entries")
        await asyncio.to_thread(self._cluster.upgrade, "n3")
        await asyncio.to_thread(self._compare)
        try:
            await asyncio.to_thread(add_node, cluster, "n4")
            wrong.append("a node of the old release has joined")
        except ClusterError as error:
            if "runs an older release" not in str(error):
                raise
        finally:
            cluster.open(cluster.folder).node("n4").kill()


def main(folder: Path, seed: int, students: int, python: str) -> None:
    logging.disable(logging.WARNING)
    vars(run).update(SimulatedCluster=MixedCluster)
    result = asyncio.run(Upgrade(folder, seed, students, python).run(lambda line: print(line.split(";")[0])))
    commands, wrong = commands_in(folder / "n1"), result.wrong + faults_in(folder)
    kinds, versions = (
        {each.WhichOneof("data") for each in commands},
        Counter(each.version for each in commands),
    )
    print(f"{len(commands)} commands of {len(kinds)} kinds, by version of the rules: {dict(versions)}")
    if wrong:
        raise SystemExit("\n".join(f"WRONG {sentence}" for sentence in wrong))
    print("The hashes stayed equal, and the course has the right results.")
    print("The old release cannot come back." if HAS_NEW_RULES else "Both releases have the same rules.")


if __name__ == "__main__":
    main(Path(sys.argv[1]), int(sys.argv[2]), int(sys.argv[3]), sys.argv[4])
