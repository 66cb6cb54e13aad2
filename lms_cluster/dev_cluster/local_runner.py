"""The runner of a cluster on this machine."""

from collections.abc import Callable
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Final

from lms_cluster.config import ClusterConfig
from lms_cluster.dev_cluster.process import Process
from lms_cluster.runner.environments import Environment
from lms_cluster.runner.sandbox import Sandbox, SandboxError
from storage.files import write_atomically

RUNNER: Final = "runner"
TOKEN_FILE: Final = "runner.token"  # noqa: S105 -- its name


@dataclass(frozen=True, slots=True)
class LocalRunner:
    folder: Path
    run_folder: Path

    @property
    def has_run(self) -> bool:
        return (self.folder / TOKEN_FILE).exists()

    @property
    def packages(self) -> Path:
        """All classrooms share them."""
        return self.folder.parent / "runner.packages"

    @property
    def process(self) -> Process:
        """Without the nodes' addresses, so that it is found after they have changed."""
        arguments = ("--token-file", str(self.folder / TOKEN_FILE))
        return Process(RUNNER, "lms_cluster.runner", arguments, self.run_folder)

    def start(self, config: ClusterConfig, new_token: Callable[[], str]) -> None:
        """Idempotent. Raises SandboxError."""
        process = self.process
        if process.pid() is not None:
            return
        environment = Environment.own()
        if environment.shows(self.folder):
            raise SandboxError(f"Programs could read {self.folder}. Move the classroom.")
        Sandbox(environment).check()
        write_atomically(self.folder / TOKEN_FILE, new_token().encode(), mode=0o600)
        options = ("--nodes", ",".join(config.addresses.values()), "--packages", str(self.packages))
        tls = ("--tls", str(config.tls)) if config.tls else ()
        replace(process, arguments=(*process.arguments, *options, *tls)).start()
