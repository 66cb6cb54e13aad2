"""The demo classroom: a local cluster with the users, materials and assignments of `demo/course/`.

The folder is loaded as by `homeroom sync`, and `demo/fifth_week/` adds what has happened so far. Loading
the course again after an interruption duplicates nothing.
"""

import asyncio
import csv
import json
import secrets
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass
from datetime import UTC, datetime
from pathlib import Path
from typing import Final
from zoneinfo import ZoneInfo

from bot.adapters.local import show_in_terminal
from bot.client import LmsClient, LmsError, NewUser
from bot.content.course_folder.folder import read_directory
from bot.content.course_folder.plan import carry_out, plan_for
from bot.core.call_options import long_work
from bot.core.context import PROGRESS_LINE, using
from bot.core.dates import Calendar
from bot.core.errors import ignoring
from demo import programming
from demo.assessment.loading import load_assessment
from demo.examples import EXAMPLES
from demo.fifth_week.loading import load_fifth_week
from lms_cluster.config import ConfigError
from lms_cluster.dev_cluster.classrooms import exists
from lms_cluster.dev_cluster.cluster import COMMAND, START_SECONDS, ClusterError, LocalCluster
from lms_cluster.operator_client import OperationRefused
from protos.lms_pb2 import BootstrapRequest
from protos.shared.tls import CLIENT
from storage.files import write_atomically

COURSE: Final = Path(__file__).parent / "course"
TITLE: Final = "Distributed systems"
_NODES: Final = 3
_ACCOUNTS_FILE: Final = "accounts.json"
_LOADED_MARK: Final = "seeded"
"""An empty file in the cluster's folder, once the course is loaded."""
_TESTS_MARK: Final = "seeded-tests"
"""The same for the programming assignment."""
_ASSESSMENT_MARK: Final = "seeded-assessment"
"""The same for `demo/assessment/`."""
_NO_STORY_YET_MARK: Final = "needs-fifth-week"
"""An empty file, from when the course is loaded until its fifth week is."""


class OwnCourse(ClusterError):
    """The classroom has other users than those of the demo."""

    def __init__(self) -> None:
        super().__init__(
            "This is your own course, without the users of the demo. Sign in with /login, "
            f"or open the demo with {COMMAND} demo."
        )


@dataclass(frozen=True, slots=True)
class Account:
    username: str
    display_name: str
    role: str
    password: str


def load_accounts(folder: Path) -> dict[str, Account]:
    """The users of the demo course by username, with the passwords of the cluster in `folder`.

    Passwords are generated on first use and stored in a file of mode 0600.
    """
    path = folder / _ACCOUNTS_FILE
    with (COURSE / "roster.csv").open(encoding="utf-8", newline="") as file:
        rows = list(csv.DictReader(file))
    passwords: dict[str, str] = json.loads(path.read_text()) if path.exists() else {}
    missing = [row["username"] for row in rows if row["username"] not in passwords]
    if missing:
        passwords |= {username: secrets.token_urlsafe(9) for username in missing}
        write_atomically(path, json.dumps(passwords, indent=2).encode(), mode=0o600)
    return {row["username"]: Account(**row, password=passwords[row["username"]]) for row in rows}


def first_account(accounts: Mapping[str, Account], role: str) -> Account:
    return next(account for account in accounts.values() if account.role == role)


def open_or_create(folder: Path) -> LocalCluster:
    """The cluster in the folder, not started. Raises ClusterError."""
    if exists(folder):
        return LocalCluster.open(folder)
    cluster = LocalCluster.create(folder, _NODES, TITLE)
    load_accounts(folder)
    return cluster


def is_demo(folder: Path) -> bool:
    """Whether the classroom was created for the demo, even if its course is not loaded yet."""
    if (folder / _LOADED_MARK).exists():
        return True
    return (folder / _ACCOUNTS_FILE).exists() and LocalCluster.open(folder).config.title == TITLE


def start(cluster: LocalCluster, *, with_web: bool = False) -> dict[str, Account]:
    """Starts the cluster, the tutor and, if it can work, a runner. Loads the course if necessary, and returns
    its users. `with_web`: the caller will start the web chat, which may begin to load now. Raises
    ClusterError."""
    accounts = load_accounts(cluster.folder)

    def load() -> None:
        print("Loading the demo course …", flush=True)
        with using(PROGRESS_LINE, show_in_terminal):
            asyncio.run(_load_all(cluster, accounts, with_web=with_web))

    try:
        cluster.announce_and_start(meanwhile=load)
    except LmsError as error:
        logs = cluster.folder / "run"
        raise ClusterError(
            f"The demo course could not be loaded: {error} Run {COMMAND} demo again to continue. "
            f"The logs are in {logs}."
        ) from None
    return accounts


def _offer_accounts(cluster: LocalCluster, accounts: Mapping[str, Account]) -> None:
    """Lets the web chat sign these users in with one click."""
    path, content = cluster.web.demo_accounts, json.dumps(web_accounts(accounts), indent=2).encode()
    if not path.exists() or path.read_bytes() != content:
        cluster.web.process.stop()  # it reads the file at its start
        write_atomically(path, content, mode=0o600)


def web_accounts(accounts: Mapping[str, Account]) -> list[dict[str, object]]:
    """The list for the web chat's option --demo-accounts."""
    return [
        {
            "username": each.username,
            "name": each.display_name,
            "role": each.role,
            "password": each.password,
            "examples": EXAMPLES[each.role],
        }
        for each in accounts.values()
    ]


def has_course(cluster: LocalCluster) -> bool:
    return (cluster.folder / _LOADED_MARK).exists()


def require_course(cluster: LocalCluster) -> None:
    """Raises ClusterError."""
    if has_course(cluster):
        return
    known = [status for status in cluster.operator().statuses().values() if status is not None]
    if known and not any(status.users for status in known):
        raise ClusterError(f"This classroom is empty. Load the demo course with {COMMAND} demo.")
    raise OwnCourse


async def load_course(cluster: LocalCluster, client: LmsClient, accounts: Mapping[str, Account]) -> None:
    """Adds the users, materials and assignments. Idempotent. Raises LmsError, and OwnCourse."""
    if not has_course(cluster):
        await add_users(cluster, client, accounts)
        instructor = first_account(accounts, "instructor")
        session = await client.login(instructor.username, instructor.password)
        lms = client.as_user(session.token)
        await sync_folder(lms, Calendar(lambda: datetime.now(UTC), ZoneInfo(session.time_zone or "UTC")))
        await lms.logout()
        (cluster.folder / _NO_STORY_YET_MARK).touch()
        (cluster.folder / _LOADED_MARK).touch()


def add_first_administrator(cluster: LocalCluster, account: Account) -> None:
    """Does nothing if the classroom has users. Raises ClusterError."""
    request = BootstrapRequest(
        username=account.username, password=account.password, display_name=account.display_name
    )
    try:
        cluster.operator().bootstrap(request, START_SECONDS)
    except OperationRefused as refused:
        if refused.reason == "CLASSROOM_HAS_USERS":
            return
        # Without users, the failed sign-in would make the demo look like somebody's own course.
        if not any(status and status.users for status in cluster.operator().statuses().values()):
            raise ClusterError(str(refused)) from None


async def add_users(cluster: LocalCluster, client: LmsClient, accounts: Mapping[str, Account]) -> None:
    """Raises LmsError, and OwnCourse."""
    administrator = first_account(accounts, "administrator")
    add_first_administrator(cluster, administrator)
    try:
        session = await client.login(administrator.username, administrator.password)
    except LmsError as error:
        if error.code != "UNAUTHENTICATED":
            raise
        raise OwnCourse from None
    lms = client.as_user(session.token)
    await asyncio.gather(
        *(
            lms.post(
                f"demo-user-{each.username}",
                NewUser(
                    username=each.username,
                    display_name=each.display_name,
                    role=each.role,
                    password=each.password,
                ),
            )
            for each in accounts.values()
            if each != administrator
        )
    )
    await lms.logout()


async def _load_all(cluster: LocalCluster, accounts: Mapping[str, Account], *, with_web: bool) -> None:
    client = LmsClient(cluster.config.addresses, cluster.config.certificate(CLIENT))
    try:
        with long_work(client) as patient:
            is_new = not has_course(cluster)
            await load_course(cluster, patient, accounts)
            _offer_accounts(cluster, accounts)  # only now is it certain that this is the demo
            if with_web and is_new:
                with suppress(ConfigError, OSError):  # the caller reports it
                    cluster.web.remember(cluster.web.start(None))
            if cluster.try_to_start_runner() and not (cluster.folder / _TESTS_MARK).exists():
                lms = await _sign_in(patient, first_account(accounts, "instructor"))
                await programming.add_tests(lms, await programming.add_assignment(lms))
                await lms.logout()
                (cluster.folder / _TESTS_MARK).touch()
            # Last, so that the ids above do not change.
            await add_fifth_week(cluster.folder, patient, accounts)
    finally:
        await client.close()


async def add_fifth_week(folder: Path, client: LmsClient, accounts: Mapping[str, Account]) -> None:
    """Follows `load_course`. Idempotent. Does nothing in the demo of an earlier release. Raises LmsError."""
    mark = folder / _NO_STORY_YET_MARK
    if mark.exists():
        with ignoring("UNAUTHENTICATED"):  # a visitor has changed an account since an interrupted start
            await load_fifth_week(lambda name: _sign_in(client, accounts[name]), lambda: datetime.now(UTC))
        mark.unlink()


async def add_assessment(cluster: LocalCluster, accounts: Mapping[str, Account]) -> None:
    """Follows `start`. Idempotent. Raises ClusterError."""
    mark = cluster.folder / _ASSESSMENT_MARK
    if mark.exists():
        return
    client = LmsClient(cluster.config.addresses, cluster.config.certificate(CLIENT))
    try:
        await load_assessment(lambda name: _sign_in(client, accounts[name]), lambda: datetime.now(UTC))
    except LmsError as error:
        raise ClusterError(
            f"The examples could not be added: {error} Try again. If you have changed the demo course, "
            "undo that first."
        ) from None
    finally:
        await client.close()
    mark.touch()


async def _sign_in(client: LmsClient, account: Account) -> LmsClient:
    return client.as_user((await client.login(account.username, account.password)).token)


async def sync_folder(lms: LmsClient, calendar: Calendar) -> None:
    """Publishes `demo/course/`. Raises LmsError, and ClusterError."""
    plan = await plan_for(read_directory(COURSE), lms, calendar)
    if refusals := await carry_out(plan, plan.changes, secrets.token_hex(16)):
        raise ClusterError(f"The demo course could not be loaded: {refusals[0]}")
