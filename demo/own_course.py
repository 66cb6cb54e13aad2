"""`homeroom new`: begins one's own course, with the user as its administrator and instructor."""

import getpass
import os
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Final, NamedTuple

from demo.classroom import is_demo
from lms_cluster.config import CLUSTER_FILE, local_time_zone, set_text
from lms_cluster.dev_cluster.classrooms import (
    OWN,
    current,
    delete_own,
    exists,
    is_own,
    make_current,
    mark_as_own,
    switch_to,
)
from lms_cluster.dev_cluster.cluster import COMMAND, DEFAULT_TITLE, ClusterError, LocalCluster
from lms_cluster.lmsctl.classroom import PASSWORD_VARIABLE
from lms_cluster.operator_client import OperationRefused
from protos.lms_pb2 import BootstrapRequest

_NODES: Final = 3
_TITLE_QUESTION: Final = "Title of your course: "


class Credentials(NamedTuple):
    username: str
    password: str


def folder_for_own_course(home: Path) -> Path:
    """`home` itself, unless the demo is there."""
    has_demo = exists(home) and is_demo(home) and not is_own(home)
    return home / OWN if has_demo or exists(home / OWN) else home


def create(folder: Path, home: Path, title: str, username: str) -> tuple[LocalCluster, Credentials]:
    """Starts a new course with its administrator. Asks for what is missing before it changes anything, and
    deletes the course again if the title, the user name or the password is refused. Raises ClusterError."""
    title = title or ask(_TITLE_QUESTION)
    credentials, before = ask_credentials(username), current(home)

    @contextmanager
    def undone_on_failure() -> Iterator[None]:
        try:
            yield
        except ClusterError, KeyboardInterrupt:
            delete_own(folder)
            make_current(before, home)
            raise

    with undone_on_failure():
        mark_as_own(folder)
        cluster = LocalCluster.create(folder, _NODES, title, time_zone=local_time_zone())
    # If this fails, the logs say why, and the same command continues.
    switch_to(folder, home)
    cluster.announce_and_start()
    with undone_on_failure():
        return cluster, add_administrator(cluster, credentials)


def give_title(cluster: LocalCluster, title: str | None) -> LocalCluster:
    """Sets the title of the empty classroom that `up` has created. Raises ClusterError, ConfigError."""
    if title or (cluster.config.title == DEFAULT_TITLE and sys.stdin.isatty()):
        set_text(cluster.folder / CLUSTER_FILE, "title", title or ask(_TITLE_QUESTION))
    return LocalCluster.open(cluster.folder)


def require_title(cluster: LocalCluster, title: str | None) -> None:
    """Raises ClusterError if the user asks for another course than the existing one."""
    existing = cluster.config.title
    if title and title != existing:
        raise ClusterError(f"You already have a course, “{existing}”. Open it with {COMMAND} new.")


def has_users(cluster: LocalCluster) -> bool:
    return any(view is not None and view.users for view in cluster.operator().statuses().values())


def ask_credentials(username: str) -> Credentials:
    """Asks for what is missing. Raises ClusterError."""
    username = username or ask("Your user name, for example ada: ")
    return Credentials(username, os.environ.get(PASSWORD_VARIABLE) or _new_password())


def creator_teaches() -> bool:
    """A script may set the course up for somebody else, and teaching cannot be undone."""
    return sys.stdin.isatty()


def add_administrator(cluster: LocalCluster, credentials: Credentials) -> Credentials:
    """Asks for other credentials after a refusal, and returns the accepted ones. Raises ClusterError."""
    while True:
        name, password = credentials
        try:
            cluster.operator().bootstrap(
                BootstrapRequest(
                    username=name, password=password, display_name=name.title(), teaches=creator_teaches()
                )
            )
        except OperationRefused as refused:
            if refused.reason != "INVALID_FIELD" or not sys.stdin.isatty() or PASSWORD_VARIABLE in os.environ:
                raise ClusterError(str(refused)) from None
            print(refused)
            credentials = ask_credentials("")
        else:
            return credentials


def ask(question: str) -> str:
    """Raises ClusterError without a terminal."""
    if not sys.stdin.isatty():
        raise ClusterError(f"Without a terminal, set --title, --user and {PASSWORD_VARIABLE}.")
    try:
        while not (answer := input(question).strip()):
            pass
    except EOFError:
        raise ClusterError("") from None
    return answer


def _new_password() -> str:
    if not sys.stdin.isatty():
        raise ClusterError(f"Without a terminal, set {PASSWORD_VARIABLE}.")
    while True:
        try:
            password, repeated = getpass.getpass("Password: "), getpass.getpass("Repeat the password: ")
        except EOFError:
            raise ClusterError("") from None
        if repeated == password:
            return password
        print("The passwords do not match.")
