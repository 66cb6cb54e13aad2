"""Stands in for a runner where there may be no sandbox. It runs only our own leap.py and test_leap.py."""

import asyncio
import sys
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from types import ModuleType
from unittest.mock import patch

from bot.client import TestEnvironment
from documents.archives import Archive
from protos import lms_pb2 as lms
from protos import runner_pb2
from protos.limits import SCORE_UNIT
from tests.solo.classroom import SoloClassroom
from tests.solo.runner import SECONDS, PlayedRunner
from tests.waiting import eventually
from tests.world import sign_in

_ENVIRONMENTS = {"default": "Python, pytest, gcc", "java": "OpenJDK, JUnit"}


@asynccontextmanager
async def leap_runner(classroom: SoloClassroom) -> AsyncIterator[None]:
    grace = classroom.client.as_user(await sign_in(classroom.client, "grace"))
    running = asyncio.create_task(_run(await PlayedRunner.of(classroom)))
    try:
        await eventually(lambda: grace.get_all(TestEnvironment), SECONDS)
        yield
    finally:
        running.cancel()
        await asyncio.wait([running])


async def _run(runner: PlayedRunner) -> None:
    environments = [{"name": name, "description": text} for name, text in _ENVIRONMENTS.items()]
    request = runner_pb2.ClaimRunRequest(environments=environments, knows_exercises=True)
    while True:
        (response,) = await runner.call("ClaimRun", request)
        if response.HasField("run"):
            run = response.run
            archive = Archive(await runner.download(run, run.settings.tests.sha256), 100_000)
            program = await runner.download(run, run.files[0].sha256)
            await runner.report(run, _report(archive.read(archive.members[0]), program))


def _report(tests: bytes, program: bytes) -> lms.TestReport:
    leap, names, report = ModuleType("leap"), {}, lms.TestReport(is_whole=True)
    exec(program, vars(leap))
    with patch.dict(sys.modules, leap=leap):
        exec(tests, names)
    for name in (name for name in names if name.startswith("test_")):
        try:
            names[name]()
        except AssertionError as error:
            message = f"AssertionError: {error}"
            report.tests.add(name=name, status=lms.TEST_STATUS_FAILED, max_score=SCORE_UNIT, message=message)
        else:
            report.tests.add(name=name, status=lms.TEST_STATUS_PASSED, max_score=SCORE_UNIT, score=SCORE_UNIT)
    return report
