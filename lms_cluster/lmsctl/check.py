"""`lmsctl check`: one line and an exit status, as monitoring plugins give them."""

import argparse
import asyncio
import sys
import time
from collections.abc import Callable, Mapping
from concurrent.futures import ThreadPoolExecutor
from enum import IntEnum
from pathlib import Path
from typing import Final

from documents.confinement import NEEDS
from lms_cluster.config import CertificateExpired, ClusterConfig, ConfigError, load_config, should_test_secret
from lms_cluster.mail.check import check_mail
from lms_cluster.node.old_releases import obstacle_to_rolling
from lms_cluster.operator_client import OperatorClient
from lms_cluster.public_address import Visit, visit
from protos.problems import (
    NO_MAJORITY,
    WEB_CERTIFICATE,
    WEB_DOWN,
    Survey,
    Views,
    backup_age_hours,
    in_english,
    leader_of,
)
from protos.shared.tls import CLIENT
lazy from lms_cluster.openid.check import provider_problems

ELECTION_SECONDS: Final = 3.0
"""How long it waits for a leader. Monitoring systems wait ten seconds for a plugin."""
PAUSE_SECONDS: Final = 0.3


def _provider_problems(config: ClusterConfig) -> list[str]:
    if config.sign_in is None:
        return []
    tests_secret = should_test_secret(config, config.sign_in.secret_file)
    return asyncio.run(provider_problems(config.sign_in, tests_secret=tests_secret))


OUTSIDE_CHECKS: Final[Mapping[str, Callable[[ClusterConfig], list[str]]]] = {
    "sign_in": _provider_problems,
    "mail": check_mail,
}
"""Checks of the servers that the cluster uses, by their table in cluster.toml. Each takes at most eight
seconds, and returns a sentence for each problem."""


class State(IntEnum):
    OK = 0
    WARNING = 1
    CRITICAL = 2
    UNKNOWN = 3


def add_commands(areas: argparse._SubParsersAction[argparse.ArgumentParser]) -> None:
    command = areas.add_parser("check", help="print the cluster's problems in one line, for monitoring")
    command.add_argument("--restart", metavar="NODE", help="only check whether its restart should wait")
    command.add_argument("--caught-up", metavar="NODE", help="only check whether it has all confirmed writes")
    command.set_defaults(run=_check)


def _check(arguments: argparse.Namespace) -> None:
    try:
        if arguments.restart:
            state, line = check_restart(_survey(load_config(arguments.config))[0], arguments.restart)
        elif arguments.caught_up:
            state, line = check_caught_up(load_config(arguments.config), arguments.caught_up)
        else:
            state, line = check(arguments.config)
    except CertificateExpired as expired:
        state, line = State.CRITICAL, str(expired)
    except (ConfigError, OSError) as error:
        state, line = State.UNKNOWN, str(error)
    print(f"HOMEROOM {state.name} - {' '.join(line.split())}")
    sys.exit(state.value)


def check(config_file: Path) -> tuple[State, str]:
    """The state, and a line that ends with performance data. Needs no secret. Raises ConfigError."""
    config = load_config(config_file)
    with ThreadPoolExecutor() as threads:
        checks = {name: threads.submit(run, config) for name, run in OUTSIDE_CHECKS.items()}
        visiting = threads.submit(_visit, config)
        views, found = _survey(config)
        outside = [f"{name}: {sentence}" for name, each in checks.items() for sentence in each.result()]
    web = visiting.result()
    # The leader's last visit can be a minute old.
    problems = [
        *web.problems,
        *(each for each in found.problems if each.kind not in (WEB_DOWN, WEB_CERTIFICATE)),
    ]
    # The leader can have found the same.
    reported = in_english(sorted(problems, key=lambda each: not each.critical))
    outside = [each for each in outside if each not in reported]
    up = sum(view is not None for view in views.values())
    data = f"nodes={up};;;0;{len(views)} problems={len(problems) + len(outside)};;;0"
    note = _unconfined(views)
    if not problems and not outside:
        details = _passed(config) + _public_address(config, web) + _last_backup(views)
        return State.OK, f"{up} of {len(views)} nodes and the tutor answer{details}{note} | {data}"
    state = State.CRITICAL if any(each.critical for each in problems) else State.WARNING
    return state, f"{'; '.join([*reported, *outside])}{note} | {data}"


def _visit(config: ClusterConfig) -> Visit:
    return asyncio.run(visit(config.web_url)) if config.checks_web_url else Visit()


def _public_address(config: ClusterConfig, web: Visit) -> str:
    if web.certificate_days is None:
        return ""
    return f"; {config.web_url} answers, with a certificate for {web.certificate_days} more days"


def _last_backup(views: Views) -> str:
    leader = leader_of(views)
    if leader is None:
        return ""
    if (hours := backup_age_hours(leader)) is None:
        return "; there is no backup on another machine"
    return f"; the last backup on another machine is {hours} h old"


def check_caught_up(config: ClusterConfig, node_id: str) -> tuple[State, str]:
    """Compares the node with what the leader had a moment before, because the class goes on writing."""
    leader = leader_of(_survey(config)[0])
    time.sleep(PAUSE_SECONDS)
    view = _survey(config)[0][config.node(node_id).id]
    if leader is None or view is None:
        return State.CRITICAL, "no node leads" if view else f"{node_id} does not answer"
    if alarms := [each for each in view.problems if each.critical and each.subject == node_id]:
        return State.CRITICAL, "; ".join(in_english(alarms))
    if not (view.synced and view.leader_id) or view.applied_index < leader.commit_index:
        return State.WARNING, f"{node_id} has not caught up with the leader"
    return State.OK, f"{node_id} has all confirmed writes"


def check_restart(views: Views, node_id: str) -> tuple[State, str]:
    """Warns if the restart would pause a working classroom only because other nodes are missing."""
    if obstacle := obstacle_to_rolling(views):
        return State.CRITICAL, obstacle
    leader = leader_of(views)
    voters = set(leader.membership.voters if leader else ())
    ready = {
        each
        for each in voters
        if (view := views.get(each)) and all(found.kind != "unsynced" for found in view.problems)
    }
    if node_id in ready and len(ready) - 1 <= len(voters) // 2 < len(voters) - 1:
        missing = ", ".join(sorted(voters - ready))
        return State.WARNING, f"a restart of {node_id} would pause the classroom while {missing} cannot vote"
    return State.OK, f"a restart of {node_id} need not wait for another node"


def _unconfined(views: Views) -> str:
    """It is no warning: on macOS that would never end, and hide the next one."""
    nodes = ", ".join(sorted(node_id for node_id, view in views.items() if view and view.decodes_unconfined))
    return f"; {nodes}: files are decoded without a sandbox (the sandbox needs {NEEDS})" if nodes else ""


def _passed(config: ClusterConfig) -> str:
    files: dict[str, Path | None] = {}
    if config.sign_in:
        files["sign_in"] = config.sign_in.secret_file
    if config.mail:
        files["mail"] = config.mail.password_file
    return "".join(
        f"; {name}: {'OK' if should_test_secret(config, file) else 'answers, secret not tested'}"
        for name, file in files.items()
    )


def _survey(config: ClusterConfig) -> tuple[Views, Survey]:
    client = OperatorClient(config.addresses, None, config.certificate(CLIENT))
    deadline = time.monotonic() + ELECTION_SECONDS
    while True:
        views = client.statuses()
        found = client.survey(views)
        if not found.has(NO_MAJORITY) or not any(views.values()) or time.monotonic() >= deadline:
            return views, found
        time.sleep(PAUSE_SECONDS)
