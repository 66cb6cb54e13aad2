"""`lmsctl bootstrap`, `administrator`, `reset-time` and `receipt`: the classroom of a running cluster."""

import argparse
import getpass
import os
import secrets
import warnings
from collections.abc import Sequence

from lms_cluster.api.auth import digest, new_token
from lms_cluster.config import ClusterConfig, load_config
from lms_cluster.lmsctl.errors import CommandFailed
from lms_cluster.operator_client import OperatorClient, operator_client
from protos import lms_pb2 as lms
from protos.receipts import read_receipt
from protos.shared.tls import CLIENT

PASSWORD_VARIABLE = "HOMEROOM_ADMIN_PASSWORD"  # noqa: S105 -- the variable's name

RESET_MESSAGE = """\
The password of {user} is no longer valid, and all their sessions have ended. To sign in, they send
this to the bot, in the web chat or another private chat:

/start {code}

The code works once, until {expires}, and is not shown again. Anyone who has it can sign in as {user}.
Afterwards, {user} sets a new password with /password. The audit log has this reset as entry {index},
term {term}."""


def add_commands(areas: argparse._SubParsersAction[argparse.ArgumentParser]) -> None:
    command = areas.add_parser("bootstrap", help="create the first administrator")
    command.add_argument("user", help="user name")
    command.add_argument("--name", default="", help="display name; the user name by default")
    command.set_defaults(run=_bootstrap)
    verbs = areas.add_parser(
        "administrator", help="restore access for a locked-out administrator"
    ).add_subparsers(required=True, metavar="VERB")
    verb = verbs.add_parser(
        "reset", help="reset an administrator's password and sessions, and print a one-time sign-in code"
    )
    verb.add_argument("user", metavar="USER", help="user name of an administrator")
    verb.set_defaults(run=_reset_administrator)
    command = areas.add_parser(
        "reset-time", help="set the classroom's time back after a wrong clock has moved it ahead"
    )
    command.set_defaults(run=_reset_time)
    verbs = areas.add_parser("receipt", help="receipts for submissions").add_subparsers(
        required=True, metavar="VERB"
    )
    verb = verbs.add_parser("verify", help="compare a receipt with the data of the nodes")
    verb.add_argument("receipt", metavar="RECEIPT", help="for example S17-59-1-3fa94c07d2e1b0aa")
    verb.add_argument(
        "values",
        nargs="*",
        metavar="SHA256 ENTRY TERM",
        help="only for receipts of 0.1.0, of which RECEIPT is the first value, for example S17",
    )
    verb.add_argument("--node", metavar="ID", help="ask only this node; all nodes by default")
    verb.set_defaults(run=_verify_receipt)


def _bootstrap(arguments: argparse.Namespace) -> None:
    """Raises CommandFailed, ConfigError, OperationRefused."""
    username = arguments.user
    client = operator_client(load_config(arguments.config))
    request = lms.BootstrapRequest(
        username=username, password=password_of(username), display_name=arguments.name or username
    )
    client.bootstrap(request)
    print(f"{username} is the administrator")


def password_of(username: str) -> str:
    """Reads the password from the environment, or asks for it. Raises CommandFailed."""
    try:
        with warnings.catch_warnings(action="ignore", category=getpass.GetPassWarning):
            return os.environ.get(PASSWORD_VARIABLE) or getpass.getpass(f"Password for {username}: ")
    except EOFError:
        raise CommandFailed(f"a password is required; you can also set {PASSWORD_VARIABLE}") from None


def _reset_administrator(arguments: argparse.Namespace) -> None:
    """The code is created and printed here; the cluster gets only its digest. Raises ConfigError, OSError,
    OperationRefused."""
    config = load_config(arguments.config)
    code = new_token()
    done = operator_client(config).reset_administrator(arguments.user, digest(code))
    expires = done.expires.ToDatetime(config.time_zone).strftime("%Y-%m-%d %H:%M %Z")
    print(
        RESET_MESSAGE.format(
            user=arguments.user, code=code, expires=expires, index=done.index, term=done.term
        )
    )


def _reset_time(arguments: argparse.Namespace) -> None:
    """Raises ConfigError, OperationRefused."""
    done = operator_client(load_config(arguments.config)).reset_time(secrets.token_hex(16))
    print(f"the classroom's time is that of the clocks again, from log entry {done.index} on")


def _verify_receipt(arguments: argparse.Namespace) -> None:
    """A receipt is genuine if a node has it and no node contradicts."""
    config = load_config(arguments.config)
    if arguments.node and arguments.node not in config.addresses:
        raise CommandFailed(f"{arguments.node} is not in {arguments.config}")
    receipt = _receipt(arguments.receipt, arguments.values)
    verdicts = _verdicts(config, [arguments.node] if arguments.node else list(config.addresses), receipt)
    if not verdicts:
        raise CommandFailed(
            "this receipt cannot be verified now: no node that can read it has applied its entry"
        )
    if not all(verdicts):
        raise CommandFailed("this receipt is not genuine")
    print("the receipt is genuine")


def _receipt(first: str, values: Sequence[str]) -> lms.VerifyReceiptRequest:
    """Raises CommandFailed."""
    if not values:
        found = read_receipt(first)
    elif len(values) == 3 and values[1].isdecimal() and values[2].isdecimal():
        found = first, values[0], int(values[1]), int(values[2])
    else:
        found = None
    if found is None or not all(0 < number < 1 << 63 for number in found[2:]):
        raise CommandFailed("copy the whole receipt, for example S17-59-1-3fa94c07d2e1b0aa")
    submission_id, sha256, index, term = found
    return lms.VerifyReceiptRequest(submission_id=submission_id, sha256=sha256, index=index, term=term)


def _verdicts(config: ClusterConfig, nodes: list[str], receipt: lms.VerifyReceiptRequest) -> list[bool]:
    """The verdicts of nodes that can read the receipt and have applied the entry."""
    client = OperatorClient(config.addresses, None, config.certificate(CLIENT))
    verdicts = []
    for node_id in nodes:
        answer = client.verify_receipt(node_id, receipt)
        print(f"{node_id} {answer.finding}" if answer else f"{node_id} does not answer")
        if answer and (answer.genuine or answer.applied_index >= receipt.index):
            verdicts.append(answer.genuine)
    return verdicts
