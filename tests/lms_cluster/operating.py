"""An operator's cluster.toml and command lines."""

import asyncio
import subprocess
import sys
from pathlib import Path

import pytest

from lms_cluster.lmsctl import main

GOOD = """
title = "Distributed Systems"
time_zone = "Asia/Kolkata"
tutor = "127.0.0.1:50060"
secret_file = "cluster.secret"
tls = false

[[nodes]]
id = "n1"
address = "127.0.0.1:50051"
data = "n1"

[[nodes]]
id = "n2"
address = "lms-2.school.example:50051"
data = "/var/lib/homeroom/n2"
"""
SIGN_IN = f"""web_url = "https://class.example.org"
telegram_bot = "@class_bot"
{GOOD}
[sign_in]
name = "Example University"
issuer = "https://login.example.edu"
client_id = "homeroom"
secret_file = "sign-in.secret"
match = "email"
passwords = false
"""
NODES = ("--node", "n1=10.0.0.1", "--node", "n2=10.0.0.2:6000", "--node", "n3=[fd00::3]")


def written(folder: Path, text: str) -> Path:
    path = folder / "cluster.toml"
    path.write_text(text)
    return path


async def run(monkeypatch: pytest.MonkeyPatch, config: Path, *words: str) -> None:
    monkeypatch.setattr("sys.argv", ["lmsctl", "--config", str(config), *words])
    await asyncio.to_thread(main)


def prepare(monkeypatch: pytest.MonkeyPatch, folder: Path, *words: str) -> None:
    arguments = ["lmsctl", "prepare", str(folder), "--title", "Soils", "--tutor", "10.0.0.9", *words]
    monkeypatch.setattr(sys, "argv", arguments)
    main()


def output_of(*command: str) -> str:
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert (done.returncode, done.stderr) == (0, ""), done.stdout
    return done.stdout
