"""A real S3 server for tests: SeaweedFS, on loopback and without telemetry."""

import json
import os
import secrets
import shutil
import signal
import subprocess
from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path

import pytest

from lms_cluster.bucket.client import BucketClient, BucketFailed
from lms_cluster.config import BucketConfig, write_new_secret
from lms_cluster.dev_cluster.process import free_ports, is_listening
from tests.waiting import wait_until

PORTS = [f"{part}.port{kind}" for part in ("s3", "master", "volume", "filer") for kind in ("", ".grpc")]
OPTIONS = """-ip=127.0.0.1 -ip.bind=127.0.0.1 -master.telemetry=false -master.peers=none -dir=.
    -master.volumeSizeLimitMB=256 -volume.max=1000 -volume.minFreeSpace=0 -filer.localSocket=filer.sock
    -s3 -s3.config=keys.json -s3.port.iceberg=0 -s3.localSocket=s3.sock"""
KEYS = {"course": ["Admin", "Read", "Write", "List"], "reader": ["Read", "List"]}
"""What each access key may do. They have the same secret."""


class S3Server:
    def __init__(self, folder: Path) -> None:
        """Skips the test if SeaweedFS is not installed. In CI, it fails instead."""
        if not shutil.which("weed"):
            (pytest.fail if os.environ.get("CI") == "true" else pytest.skip)("SeaweedFS is not installed.")
        self._secret_file = folder / "bucket.secret"
        write_new_secret(self._secret_file)
        secret = self._secret_file.read_text().strip()
        identities = [
            {"name": key, "credentials": [{"accessKey": key, "secretKey": secret}], "actions": actions}
            for key, actions in KEYS.items()
        ]
        (folder / "keys.json").write_text(json.dumps({"identities": identities}))
        ports = dict(zip(PORTS, free_ports(len(PORTS)), strict=True))
        self._ports = ports.values()
        self._address = f"127.0.0.1:{ports['s3.port']}"
        command = ["weed", "-logtostderr", "server", *OPTIONS.split()]
        command += (f"-{name}={port}" for name, port in ports.items())
        environment = {"PATH": os.environ["PATH"], "HOME": str(folder), "TMPDIR": str(folder)}
        # In a session of its own, the server misses a SIGCONT for the tests' process group, which would end
        # `hanging`. It also misses a signal that kills the group, so it dies with its parent where it can.
        if shutil.which("setpriv"):
            command = ["setpriv", "--pdeathsig=KILL", *command]
        with (folder / "log").open("wb") as log:
            self._process = subprocess.Popen(
                command, cwd=folder, env=environment, stdout=log, stderr=log, start_new_session=True
            )

    def new_bucket(self) -> BucketConfig:
        wait_until(lambda: is_listening(self._address))
        config = BucketConfig(f"http://{self._address}", secrets.token_hex(8), "course", self._secret_file)

        def works() -> bool:
            try:
                for _ in range(2):  # after its first write, a new server stalls for about 12 seconds
                    client.try_all_calls("probe")
            except BucketFailed:
                return False
            return True

        with closing(BucketClient(config)) as client:
            client._s3.create_bucket(Bucket=config.name)
            wait_until(works)
        return config

    @contextmanager
    def hanging(self) -> Iterator[None]:
        """Connections are accepted, but get no answer."""
        self._process.send_signal(signal.SIGSTOP)
        os.waitpid(self._process.pid, os.WUNTRACED)  # until all its threads have stopped
        try:
            yield
        finally:
            self._process.send_signal(signal.SIGCONT)

    def close(self) -> None:
        self._process.kill()
        self._process.wait()
        for port in self._ports:  # no option moves these
            for socket in Path("/tmp").glob(f"seaweedfs-*-grpc-{port}.sock"):
                socket.unlink()


def as_table(config: BucketConfig) -> str:
    """For the end of cluster.toml."""
    keys = ("endpoint", "name", "access_key", "secret_file")
    return "\n[bucket]\n" + "".join(f'{key} = "{getattr(config, key)}"\n' for key in keys)
