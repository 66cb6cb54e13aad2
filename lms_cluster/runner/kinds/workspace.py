"""The files that a kind of tests gets, and its way to the sandbox."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass, field, replace

from documents.exercises.trees import Files, usable
from lms_cluster.runner.junit import RESULTS, WORK
from lms_cluster.runner.reports import plain
from lms_cluster.runner.sandbox import Outcome, Task
from protos import lms_pb2 as lms

SCRIPT = "/autograder/run"


class Stopped(Exception):
    """A limit has stopped the run. The results so far are no score: the tests may be too demanding."""

    def __init__(self, outcome: Outcome) -> None:
        super().__init__()
        self.outcome = outcome


@dataclass(frozen=True)
class Workspace:
    settings: lms.AutograderSettings
    provided: Files
    """This is the instructor's tree without the student's files, the solution and later tests."""
    work: Files
    starter: Files
    """These are the instructor's versions of the student's files, which never share a run with the work."""
    sandbox: Callable[[Task], Outcome]
    outcomes: list[Outcome] = field(default_factory=list)
    solution: Files = field(default_factory=dict)

    def with_work(self, work: Files) -> Workspace:
        """Returns a workspace for a control run, whose output is no part of the report."""
        return replace(self, work=work, outcomes=[])

    @property
    def files(self) -> dict[str, bytes]:
        return usable([*self.provided.items(), *self.work.items()])

    @property
    def printed(self) -> str:
        return plain(b"".join(each.output for each in self.outcomes))

    @property
    def used(self) -> set[str]:
        paths = {path for each in self.outcomes for path in each.used}
        return {path.removeprefix(f"{WORK}/").removeprefix("/autograder/submission/") for path in paths}

    def run(self, task: Task) -> Outcome:
        """Raises Stopped."""
        self.outcomes.append(outcome := self.sandbox(task))
        if outcome.exceeded:
            raise Stopped(outcome)
        return outcome

    def shell(self, script: str, files: Files, results: Sequence[str] = (f"{RESULTS}/*",)) -> Outcome:
        """Runs the script in a folder with these files. An absolute path stays as it is. Raises Stopped."""
        placed = {path if path[0] == "/" else f"{WORK}/{path}": content for path, content in files.items()}
        placed[SCRIPT] = script.encode()
        return self.run(Task(["bash", SCRIPT], WORK, placed, [RESULTS], results))
