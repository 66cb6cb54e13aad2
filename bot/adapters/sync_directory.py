"""`homeroom sync FOLDER`: makes the course match a directory, or exports it to one."""

import argparse
import getpass
import secrets
import sys
from collections.abc import Sequence
from contextlib import nullcontext, suppress
from datetime import UTC, datetime
from functools import partial
from pathlib import Path
from zoneinfo import ZoneInfo

from bot.adapters.local import show_in_terminal, write_whole
from bot.client import LmsClient, LmsError, Session
from bot.config import Config, ConfigError
from bot.content.course_folder.answers import LIST, Answer, Target, Verb, has_numbers, with_answer
from bot.content.course_folder.export import exported_files
from bot.content.course_folder.folder import Folder, read_archive, read_directory
from bot.content.course_folder.lines import Section, Step
from bot.content.course_folder.plan import carry_out, plan_for
from bot.content.course_folder.progress import Progress
from bot.content.course_folder.report import all_lines, describe, describe_outcome, targets_of
from bot.content.course_folder.steps import Plan
from bot.content.course_folder.summary import about_start, summarize
from bot.content.files.sent_archives import pieces_of
from bot.core.bad_values import BadValue
from bot.core.call_options import long_work
from bot.core.context import PROGRESS_LINE, using
from bot.core.dates import Calendar
from bot.core.files.file_content import content_at
from bot.core.previews.effects import Preview, collecting_previews
from bot.core.previews.score_changes import collecting_scores, describe_score_changes
from bot.core.references import plain_titles

_YES = frozenset({"y", "yes"})
_WITHDRAWING = {
    Section.WITHDRAW: "Withdraw what is not in the folder?",
    Section.UNSYNCED: "Withdraw what was made in the chat?",
}

LINK_PREFIX = "/start "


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
    parser.add_argument("--list", action="store_true", help="show every file, not only a summary")
    parser.add_argument(
        "--answer",
        action="append",
        default=[],
        metavar='"WORD PATH"',
        help="decide a line or a folder: publish, now, weekly, private, same, new, skip or assign; "
        "can be repeated",
    )


async def run_sync(config: Config, arguments: argparse.Namespace, password: str) -> int:
    """Returns the exit status: 1 if a change was not made or a question is open, except in a dry run.
    Raises LmsError, ConfigError, OSError."""
    root: Path = arguments.folder
    client = LmsClient(config.nodes, config.certificate)
    try:
        folder = _read(root, export=arguments.export)
        cluster_numbers, _is_restored = await client.origin()  # rules out nodes from before a recovery
        # A stopped cluster or a wrong address is not waited for.
        waiting = long_work(client) if cluster_numbers else nullcontext(client)
        with using(PROGRESS_LINE, show_in_terminal), waiting as patient:
            session = await _sign_in(patient, config, arguments.user, password)
        lms = client.as_user(session.token)
        try:
            if session.user.role != "instructor" or session.user.assistant:
                raise ConfigError(
                    "only instructors can do this; as an administrator, first type /teach in the chat"
                )
            zone = ZoneInfo(session.time_zone)
            calendar = Calendar(lambda: datetime.now(UTC), zone)
            with using(PROGRESS_LINE, show_in_terminal):
                return await (
                    _export(root, lms, calendar)
                    if folder is None
                    else _sync(folder, arguments, lms, calendar)
                )
        finally:
            with suppress(LmsError):
                await lms.logout()
    except BadValue as bad:
        print(f"{bad}\nNothing was changed.", file=sys.stderr)
        return 1
    finally:
        await client.close()


def _read(root: Path, *, export: bool) -> Folder | None:
    """Reads the folder. For an export, only checks it. Raises ConfigError, BadFiles, OSError."""
    if export and root.exists() and any(not each.name.startswith(".") for each in root.iterdir()):
        raise ConfigError(f"{root} is not empty; export into a new folder")
    if not export and root.is_file() and root.suffix.lower() in {".imscc", ".mbz"}:
        return read_archive(root.name, content_at(root))
    if not export and not root.is_dir():
        raise ConfigError(f"{root} is not a folder")
    return None if export else read_directory(root)


class _Review:
    """The plan for a folder, made again after each answer."""

    plan: Plan

    def __init__(self, folder: Folder, lms: LmsClient, calendar: Calendar, *, asks: bool) -> None:
        self._asks = asks
        self._plan_for = partial(plan_for, folder, lms, calendar, asks=asks, progress=Progress(_tell))
        self._targets: list[Target] = []
        self._effects: list[str] = []

    async def update(self, answers: Sequence[Answer] = ()) -> None:
        with collecting_previews() as previews:
            self.plan = await self._plan_for(answers)
        self._targets = targets_of(self.plan, self._targets)
        preview = Preview.sum_of(previews)
        self._effects = [str(each.text) for each in preview.effects if each.listed]
        self._effects += describe_score_changes(preview.scores)

    async def answer(self, line: str) -> None:
        """Raises BadValue."""
        await self.update(with_answer(self.plan.answers, line, self._targets))

    def show(self, *, in_full: bool = False) -> None:
        summary = summarize(self.plan, self._targets, as_options=not self._asks)
        everything = describe(all_lines(self.plan), self._targets if self._asks else ())
        if in_full:
            hints = about_start(self.plan, as_options=not self._asks)
            _show([*self.plan.contents.exports, *everything, *hints, *self._effects])
            return
        is_cut = not set(describe(self.plan.lines(), self._targets if self._asks else ())) <= set(summary)
        more = f"{LIST}: show every file" if self._asks else "--list: show every file"
        _show([*summary, *([more] if is_cut else []), *self._effects])

    async def is_confirmed(self) -> bool:
        """Takes answers until the user says yes or no."""
        while True:
            is_needed = bool(
                self.plan.changes or self.plan.answers or (self._asks and self.plan.choices.open)
            )
            question = "Make these changes? [y/N] " if is_needed else "Type an answer, or press Enter: "
            line = _ask(question)
            if line.lower() in {*_YES, "", "n", "no"}:
                return line.lower() in _YES or not is_needed
            try:
                if line.lower() != LIST:
                    await self.answer(line)
                self.show(in_full=line.lower() == LIST)
            except BadValue as bad:
                _show([str(bad)])


async def _sync(folder: Folder, arguments: argparse.Namespace, lms: LmsClient, calendar: Calendar) -> int:
    asks = sys.stdin.isatty() and not (arguments.yes or arguments.dry_run)
    review = _Review(folder, lms, calendar, asks=asks)
    # Weeks cannot be planned without their first day.
    starts = [line for line in arguments.answer if line.lower().split()[:1] == [Verb.START]]
    await review.update(with_answer((), starts[-1], ()) if starts else ())
    for line in arguments.answer:
        if line in starts:
            continue
        if has_numbers(line):
            raise ConfigError("--answer needs a path or a title, because numbers differ from run to run")
        await review.answer(line)
    review.show(in_full=arguments.list)
    has_choices = review.plan.answers or any(line.key for line in review.plan.lines())
    if has_choices and not (arguments.yes or arguments.dry_run or await review.is_confirmed()):
        print("Nothing was changed." + ("" if sys.stdin.isatty() else " Without a terminal, add --yes."))
        return 1
    plan = review.plan
    steps = _chosen_steps(plan, arguments)
    undone = len(plan.lines(Section.QUESTION, Section.REFUSED))
    if plan.screening.upgrade.is_due and not asks:
        undone += len(plan.screening.upgrade.held)
    warning = [f"Lines that need a decision or a correction: {undone}."] if undone else []
    has_work = bool(undone or plan.changes or plan.withdrawals)
    if arguments.dry_run:
        _show(warning if has_work else ["Nothing to change."])
        return 0
    try:
        with collecting_scores() as scores:
            refusals = await carry_out(
                plan, steps, secrets.token_hex(16), Progress(_tell), as_shown=not arguments.yes
            )
    except LmsError:
        print("Some changes were not made. The same command continues with what is left.", file=sys.stderr)
        raise
    outcome = describe_outcome(plan, steps, refusals) if steps or not has_work else ["Nothing was changed."]
    _show([*outcome, *describe_score_changes(scores), *warning])
    return 1 if refusals or undone else 0


def _chosen_steps(plan: Plan, arguments: argparse.Namespace) -> list[Step]:
    steps = [*plan.changes, *plan.withdrawals]
    if not (arguments.yes or arguments.dry_run):
        return [*plan.changes, *(step for each in _WITHDRAWING for step in _if_agreed(plan, each))]
    harmless = [each for each in plan.changes if each.section not in {Section.HIDE, Section.UNPUBLISH}]
    if arguments.withdraw and plan.withdrawals:
        count, from_chat = len(plan.withdrawals), len(plan.withdrawals_in(Section.UNSYNCED))
        of_these = f", including {from_chat} made in the chat" if from_chat else ""
        _show([f"With --withdraw, all that is not in the folder is withdrawn: {count}{of_these}."])
    if arguments.withdraw or len(harmless) == len(steps):
        return steps
    _show(["With --yes, nothing is withdrawn or hidden without --withdraw."])
    return harmless


def _if_agreed(plan: Plan, section: Section) -> list[Step]:
    steps = plan.withdrawals_in(section)
    if sys.stdin.isatty():
        _show(describe(steps))  # the summary may have only the first ones
    question = f"{_WITHDRAWING[section]} [y/N] "
    return steps if steps and _ask(question).lower() in _YES else []


async def _export(root: Path, lms: LmsClient, calendar: Calendar) -> int:
    with long_work(lms) as patient:
        for member in await exported_files(patient, calendar):
            path = root / member.path
            path.parent.mkdir(parents=True, exist_ok=True)
            await write_whole(path, pieces_of(patient, member))
    print(f"Wrote the course to {root}.")
    return 0


async def _tell(progress: str) -> None:
    """A script's output stays free of it."""
    if sys.stderr.isatty():
        print(progress, file=sys.stderr, flush=True)


def _show(lines: Sequence[str]) -> None:
    for line in lines:
        print("".join(each if each.isprintable() else " " for each in plain_titles(line)), flush=True)


async def _sign_in(client: LmsClient, config: Config, username: str, password: str) -> Session:
    """With a provider, the line of `/whoami link` can stand for the password."""
    if not config.ways.passwords and not (username or password) and sys.stdin.isatty():
        password = getpass.getpass("Type /whoami link in the chat, and paste its line with /start: ")
    if not (config.ways.provider and password.startswith(LINK_PREFIX)):
        username, password = _credentials(username, password)
    if config.ways.provider and password.startswith(LINK_PREFIX):
        return await client.login_by_link(password.removeprefix(LINK_PREFIX).strip())
    return await client.login(username, password)


def _credentials(username: str, password: str) -> tuple[str, str]:
    """Asks for what is missing. Raises ConfigError without a terminal."""
    if not (username and password) and not sys.stdin.isatty():
        raise ConfigError("without a terminal, set --user and HOMEROOM_PASSWORD")
    return username or input("User name: ").strip(), password or getpass.getpass("Password: ")


def _ask(question: str) -> str:
    """The typed answer. It is empty without a terminal, and at the end of the input."""
    with suppress(EOFError):
        return input(question).strip() if sys.stdin.isatty() else ""
    return ""
