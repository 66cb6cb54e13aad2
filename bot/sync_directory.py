"""`homeroom sync FOLDER`: makes the course match a directory, or exports it to one."""

from __future__ import annotations

import argparse
import getpass
import secrets
import sys
from collections.abc import Sequence
from contextlib import suppress
from datetime import UTC, datetime
from pathlib import Path
from zoneinfo import ZoneInfo

from bot.client import LmsClient, LmsError
from bot.commands.sync.export import exported_files
from bot.commands.sync.folder import Folder, read_directory
from bot.commands.sync.plan import carry_out, plan_for
from bot.commands.sync.report import describe_left_out, describe_outcome, describe_steps
from bot.commands.sync.steps import Action, Step
from bot.config import Config, ConfigError
from bot.core.command import BadFiles
from bot.core.dates import Calendar
from bot.core.references import plain_titles
from bot.core.score_changes import collecting, describe_score_changes


def add_arguments(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("folder", type=Path, metavar="FOLDER")
    parser.add_argument("--user", default="", help="your user name, as an instructor")
    mode = parser.add_mutually_exclusive_group()
    mode.add_argument("--dry-run", action="store_true", help="only show the changes")
    mode.add_argument("--yes", action="store_true", help="make the changes without asking")
    mode.add_argument(
        "--export", action="store_true", help="write the course into FOLDER, which is new or empty"
    )
    parser.add_argument(
        "--withdraw", action="store_true", help="with --yes: also withdraw what FOLDER lacks, or opens later"
    )


async def run_sync(config: Config, arguments: argparse.Namespace, password: str) -> int:
    """Returns the exit status: 1 unless all changes were made or only shown. Raises LmsError, ConfigError,
    OSError."""
    root: Path = arguments.folder
    client = LmsClient(config.nodes, config.certificate)
    try:
        folder = _read(root, export=arguments.export)
        session = await client.login(*_credentials(arguments.user, password))
        lms = client.as_user(session.token)
        try:
            if session.user.role != "instructor" or session.user.assistant:
                raise ConfigError(
                    "only instructors can do this; as an administrator, first type /teach in the chat"
                )
            zone = ZoneInfo(session.time_zone) if session.time_zone else config.time_zone
            calendar = Calendar(lambda: datetime.now(UTC), zone)
            return await (
                _export(root, lms, calendar) if folder is None else _sync(folder, arguments, lms, calendar)
            )
        finally:
            with suppress(LmsError):
                await lms.logout()
    except BadFiles as bad:
        print(f"{bad}\nNothing was changed.", file=sys.stderr)
        return 1
    finally:
        await client.close()


def _read(root: Path, *, export: bool) -> Folder | None:
    """None for an export. Raises ConfigError, BadFiles, OSError."""
    if export and root.exists() and any(not each.name.startswith(".") for each in root.iterdir()):
        raise ConfigError(f"{root} is not empty; export into a new folder")
    if not export and not root.is_dir():
        raise ConfigError(f"{root} is not a folder")
    return None if export else read_directory(root)


async def _sync(folder: Folder, arguments: argparse.Namespace, lms: LmsClient, calendar: Calendar) -> int:
    with collecting(previews=True) as scores:
        plan = await plan_for(folder, lms, calendar)
    _show([*describe_left_out(plan), *describe_steps([*plan.changes, *plan.withdrawals])])
    _show(describe_score_changes(scores))
    if arguments.dry_run:
        _show([] if plan.changes else describe_outcome([], []))
        return 0
    if arguments.yes:
        held_back = [
            each for each in [*plan.changes, *plan.withdrawals] if _withdraws(each) and not arguments.withdraw
        ]
        steps = [each for each in [*plan.changes, *plan.withdrawals] if each not in held_back]
        _show(["Nothing is withdrawn or hidden without --withdraw."] if held_back else [])
    elif plan.changes and not _agrees("Make these changes?"):
        print("Nothing was changed." + ("" if sys.stdin.isatty() else " Without a terminal, add --yes."))
        return 1
    else:
        withdraws = plan.withdrawals and _agrees("Withdraw what is not in the folder? This cannot be undone.")
        steps = [*plan.changes, *(plan.withdrawals if withdraws else [])]
    with collecting(previews=False) as scores:
        refusals = await carry_out(steps, secrets.token_hex(16), calendar)
    _show([*describe_outcome(steps, refusals), *describe_score_changes(scores)])
    return 1 if refusals else 0


def _withdraws(step: Step) -> bool:
    return step.action in {Action.HIDE, Action.WITHDRAW}


async def _export(root: Path, lms: LmsClient, calendar: Calendar) -> int:
    async for path, content in exported_files(lms, calendar):
        (root / path).parent.mkdir(parents=True, exist_ok=True)
        (root / path).write_bytes(content)
    print(f"Wrote the course to {root}.")
    return 0


def _show(lines: Sequence[str]) -> None:
    for line in lines:
        print("".join(each if each.isprintable() else " " for each in plain_titles(line)), flush=True)


def _credentials(username: str, password: str) -> tuple[str, str]:
    """Asks for what is missing. Raises ConfigError without a terminal."""
    if not (username and password) and not sys.stdin.isatty():
        raise ConfigError("without a terminal, set --user and HOMEROOM_PASSWORD")
    return username or input("User name: ").strip(), password or getpass.getpass("Password: ")


def _agrees(question: str) -> bool:
    return sys.stdin.isatty() and input(f"{question} [y/N] ").strip().lower() in {"y", "yes"}
