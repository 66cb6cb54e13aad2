"""The runner's work: each slot claims a run, tests it, and reports the result."""

import asyncio
import traceback
from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from threading import Event
from typing import Final

from cachetools import LRUCache

from lms_cluster.runner.client import ClaimLost, ClusterClient, NotAdmitted, Refused
from lms_cluster.runner.reports import failure
from lms_cluster.runner.runs import report_of
from lms_cluster.runner.sandbox import Sandbox
from protos import lms_pb2 as lms
from protos import runner_pb2 as api
from protos.shared.logs import Logger

CACHED_TESTS: Final = 4
PAUSE_SECONDS: Final = 5.0
"""After a failure of its own, so that a broken runner leaves the queue to the others."""

log = Logger(__name__)


class Runner:
    def __init__(
        self, client: ClusterClient, sandboxes: Mapping[str, Sandbox], offered: Sequence[api.Environment]
    ) -> None:
        self._client = client
        self._sandboxes = sandboxes
        self._offered = offered
        self._tests = LRUCache[str, bytes](CACHED_TESTS)

    async def serve(self, slots: int) -> None:
        """Runs until it is cancelled, which also ends its runs. Raises NotAdmitted, Refused."""
        with ThreadPoolExecutor(slots) as threads:
            tasks = [asyncio.create_task(self._slot(threads)) for _ in range(slots)]
            await _first_to_end(tasks)

    async def _slot(self, threads: ThreadPoolExecutor) -> None:
        while True:
            if run := await self._client.claim(self._offered):
                tasks = [asyncio.create_task(each) for each in (self._test(run, threads), self._renew(run))]
                try:
                    has_failed = await _first_to_end(tasks)
                except ClaimLost, TimeoutError:
                    log.info("claim lost")
                else:
                    await asyncio.sleep(PAUSE_SECONDS if has_failed else 0)

    async def _renew(self, run: api.Run) -> bool:
        """Raises ClaimLost, or TimeoutError when the lease has ended without an answer."""
        while True:
            await asyncio.sleep(run.lease_seconds / 3)
            async with asyncio.timeout(run.lease_seconds):
                await self._client.renew(run.claim)

    async def _test(self, run: api.Run, threads: ThreadPoolExecutor) -> bool:
        """Returns whether the runner has failed."""
        cancelled = Event()
        try:
            arguments = (run, await self._download(run), self._sandboxes[run.settings.environment], cancelled)
            report = await asyncio.get_running_loop().run_in_executor(threads, report_of, *arguments)
            await self._client.report(run.claim, report)
        except ClaimLost, NotAdmitted:
            raise
        except Exception as error:  # one run must not stop the others
            # The message of another error could quote a student's text.
            detail = str(error) if isinstance(error, Refused) else type(error).__name__
            log.error("internal error", error=detail, at=traceback.format_tb(error.__traceback__)[-1])
            report = failure(lms.RUN_FAILURE_RUNNER, f"The runner has failed: {detail}")
            await self._client.report(run.claim, report)
        finally:
            cancelled.set()
        has_failed = report.failure == lms.RUN_FAILURE_RUNNER
        if has_failed:
            log.warning("run failed", error=report.failure_detail)
        else:
            log.info("run reported", environment=run.settings.environment, ms=report.duration_ms)
        return has_failed

    async def _download(self, run: api.Run) -> dict[str, bytes]:
        digest = run.settings.tests.sha256
        if digest not in self._tests:
            self._tests[digest] = await self._client.download(run.claim, digest)
        contents = {digest: self._tests[digest]}
        for file in run.files:
            if file.sha256 not in contents:
                contents[file.sha256] = await self._client.download(run.claim, file.sha256)
        return contents


async def _first_to_end[T](tasks: Sequence[asyncio.Task[T]]) -> T:
    """Cancels the others."""
    try:
        done, _ = await asyncio.wait(tasks, return_when=asyncio.FIRST_COMPLETED)
        return next(task for task in tasks if task in done).result()
    finally:
        for task in tasks:
            task.cancel()
        await asyncio.gather(*tasks, return_exceptions=True)
