"""The command `homeroom`, and cluster.sh: classrooms on this machine."""

import argparse
import asyncio
import os
import sys
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import NoReturn

from bot.adapters.sync_directory import add_arguments as add_sync_arguments
from demo import own_course, programming
from demo.classroom import (
    Account,
    OwnCourse,
    add_assessment,
    first_account,
    load_accounts,
    open_or_create,
    require_course,
    start,
)
from demo.examples import EXAMPLES
from demo.tour.play import run
from demo.watching import add_command as add_watch_command
from lms_cluster.config import CLUSTER_FILE, ConfigError
from lms_cluster.dev_cluster import commands
from lms_cluster.dev_cluster.classrooms import DEMO, HOME, current, exists, is_own, mark_as_own, switch_to
from lms_cluster.dev_cluster.cluster import COMMAND, ClusterError, LocalCluster
from lms_cluster.dev_cluster.web_chat import BOT_FOLDER, URL_VARIABLE, WebAddress

_ASSESSMENT = "peer review, ratings of teammates, number grades, an admission and a resit"


def main() -> None:
    parser = argparse.ArgumentParser(
        prog=COMMAND, description="Run classrooms on this machine, in .homeroom/."
    )
    group = parser.add_subparsers(dest="command", required=True, metavar="COMMAND")
    command = group.add_parser("demo", help="open the demo course; without a terminal, play a tour")
    command.add_argument("addition", nargs="?", choices=["assessment"], help=f"add {_ASSESSMENT}")
    command.set_defaults(run=open_demo)
    command = group.add_parser("new", help="open your own course, or create it")
    command.add_argument("--title", help="of the course")
    command.add_argument("--user", default="", help="your user name, as the administrator")
    command.set_defaults(run=open_own_course)
    command = group.add_parser("chat", help="open the chat")
    user = command.add_mutually_exclusive_group()
    user.add_argument("demo_user", nargs="?", metavar="USER", help="a user of the demo course to sign in")
    user.add_argument("--user", metavar="NAME", help="sign in with the password in HOMEROOM_PASSWORD")
    for flag, effect in (("--json", "print each reply as JSON"), ("--strict", "stop at the first error")):
        command.add_argument(flag, action="append_const", const=flag, dest="flags", default=[], help=effect)
    command.set_defaults(run=lambda given: open_chat(given.demo_user, given.user, given.flags))
    command = group.add_parser("telegram", help="run the Telegram bot; its token is in TELEGRAM_BOT_TOKEN")
    command.set_defaults(run=run_telegram)
    command = group.add_parser("sync", help="make the course match a folder, or export it")
    add_sync_arguments(command)
    cluster = command.add_mutually_exclusive_group()
    cluster.add_argument("--config", help="the cluster.toml of a cluster on other machines")
    cluster.add_argument("--nodes", metavar="HOST:PORT,…", help="the addresses of its nodes, instead")
    command.set_defaults(run=run_sync)
    commands.add_commands(group)
    add_watch_command(group)
    arguments, more = parser.parse_known_args()
    if more and arguments.command != "telegram":
        parser.error(f"unrecognized arguments: {' '.join(more)}")
    arguments.more = more
    try:
        arguments.run(arguments)
    except (ClusterError, ConfigError, OSError) as error:
        raise SystemExit(str(error)) from None
    except KeyboardInterrupt:
        if arguments.command in ("demo", "new"):
            print(f"\nInterrupted. Nodes may still run: stop them with {COMMAND} down.", file=sys.stderr)
        raise SystemExit(130) from None


# --- the demo ---


def open_demo(arguments: argparse.Namespace) -> NoReturn:
    """Raises ClusterError."""
    has_terminal = _has_terminal()
    if not (has_terminal or arguments.addition):
        raise SystemExit(0 if run(HOME) else 1)
    accounts = _start_demo()
    cluster = LocalCluster.open(current(HOME))
    if arguments.addition:
        asyncio.run(add_assessment(cluster, accounts))
        print(f"\nThe course now has {_ASSESSMENT}.")
    else:
        print(f"\n{COMMAND} demo assessment adds {_ASSESSMENT}.")
    if cluster.runner.process.pid():
        print(f"\n“{programming.TITLE}” is tested when it is handed in. Try {programming.ATTEMPT}.")
    print_welcome(accounts, _start_web(cluster))
    if not has_terminal:
        raise SystemExit(0)
    student = first_account(accounts, "student")
    _run_console(current(HOME), student.username, student.password)


def _has_terminal() -> bool:
    return sys.stdin.isatty() and sys.stdout.isatty()


def _start_demo() -> Mapping[str, Account]:
    """Starts the demo, in a folder of its own if there is another course. Raises ClusterError."""
    folder = HOME / DEMO if exists(HOME / DEMO) or is_own(HOME) else HOME
    switch_to(folder, HOME)
    try:
        return start(open_or_create(folder), with_web=True)
    except OwnCourse:
        print("That is your own course. The demo gets its own classroom.", flush=True)
        mark_as_own(HOME)
    switch_to(HOME / DEMO, HOME)
    return start(open_or_create(HOME / DEMO), with_web=True)


def print_welcome(accounts: Mapping[str, Account], web: WebAddress | None) -> None:
    print("\nThe users of the demo course. Sign in with /login NAME; :as NAME first opens another chat:\n")
    for account in accounts.values():
        print(f"  {account.username:12}{account.role:16}{account.password}")
    print(f"\nTo kill a node, run {COMMAND} kill leader in another terminal.")
    print(f"To stop everything, run {COMMAND} down. For your own course, run {COMMAND} new.\n")
    for role in EXAMPLES:
        account = first_account(accounts, role)
        _print_examples(f"As the {role} ({COMMAND} chat {account.username}), try:", role)
    if web:
        print(f"Open the classroom in your browser: {web.url}\n")


def _print_examples(heading: str, role: str) -> None:
    print(heading, *(f"  {example}" for example in EXAMPLES[role]), sep="\n", end="\n\n")


# --- one's own course ---


def open_own_course(arguments: argparse.Namespace) -> NoReturn:
    """Raises ClusterError."""
    folder = own_course.folder_for_own_course(HOME)
    if exists(folder):
        cluster = LocalCluster.open(folder)
        if is_own(folder):
            own_course.require_title(cluster, arguments.title)  # before the demo is stopped
        switch_to(folder, HOME)
        cluster.announce_and_start()
        if own_course.has_users(cluster):
            own_course.require_title(cluster, arguments.title)
            web = _start_web(cluster)
            if cluster.runner.has_run:
                cluster.try_to_start_runner()
            print(f"“{cluster.config.title}” is open. Sign in with /login.\n")
            _print_ways_in(web)
            _run_console(folder)
        if not is_own(folder):  # as `up` creates it
            cluster = own_course.give_title(cluster, arguments.title)
        username, password = own_course.add_administrator(cluster, own_course.ask_credentials(arguments.user))
        mark_as_own(folder)  # only now, so that another attempt can still set the title
    else:
        cluster, (username, password) = own_course.create(folder, HOME, arguments.title or "", arguments.user)
    web = _start_web(cluster)
    if own_course.creator_teaches():
        print(f"\n“{cluster.config.title}” is open, and you are its administrator and instructor.")
        print("Sign in at the address below, and choose “Publish a week” and “Invite the class”.")
    else:
        print(f"\n“{cluster.config.title}” is open, and you are its administrator.")
        print("Sign in at the address below, and choose “Add a user” or “Invite the class”.")
        print("To publish materials and grade yourself, type /teach.")
    print("If you have a roster, import it under “Users” before you invite the class.")
    print(f"“Sync a folder” under “Materials” publishes a whole term, as does {COMMAND} sync FOLDER.")
    print(f"Dates are in the time zone {cluster.config.time_zone}. Change it and the title under “Settings”.")
    print(f"To offer the course in Telegram, run {COMMAND} telegram. To stop it, run {COMMAND} down.\n")
    _print_ways_in(web)
    _run_console(folder, username, password)


def _print_ways_in(web: WebAddress | None) -> None:
    if web is None:
        return
    print(f"Open the course in your browser: {web}")
    if not web.public_url:
        print(
            "This address works only on this computer. For students, let a proxy with https forward to "
            f"{web.listen},\nand run {URL_VARIABLE}=https://YOUR-ADDRESS/ {COMMAND} new. "
            "docs/operators/web.md has the steps."
        )
    print()


# --- the bot ---


def _start_web(cluster: LocalCluster) -> WebAddress | None:
    """Starts the web chat, and passes its address on to the console."""
    web = cluster.try_to_start_web()
    os.environ[URL_VARIABLE] = web.url if web else ""
    return web


def open_chat(demo_user: str | None, username: str | None = None, flags: Sequence[str] = ()) -> NoReturn:
    """Raises ClusterError if the cluster is not running, or has no such demo user."""
    folder = current(HOME)
    cluster = LocalCluster.open(folder)
    cluster.require_running()
    if URL_VARIABLE not in os.environ and (web := cluster.web.address()):
        os.environ[URL_VARIABLE] = web.url
    if demo_user is None:
        _run_console(folder, username, flags=flags)
    require_course(cluster)
    accounts = load_accounts(folder)
    if demo_user not in accounts:
        raise ClusterError(f"There is no demo user {demo_user}. Users: {', '.join(accounts)}.")
    if _has_terminal() and "--json" not in flags:
        _print_examples("Things to try:", accounts[demo_user].role)
    _run_console(folder, demo_user, accounts[demo_user].password, flags)


def _run_console(
    folder: Path, username: str | None = None, password: str = "", flags: Sequence[str] = ()
) -> NoReturn:
    if password:
        os.environ["HOMEROOM_PASSWORD"] = password  # not an argument, which every process list shows
    _run_bot(folder, "console", *flags, *(("--user", username) if username else ()))


def run_telegram(arguments: argparse.Namespace) -> NoReturn:
    """Raises ClusterError."""
    folder = current(HOME)
    # An address on this computer is of no use to people in Telegram.
    if (web := LocalCluster.open(folder).web.address()) and web.public_url:
        os.environ.setdefault(URL_VARIABLE, web.public_url)
    _run_bot(folder, "telegram", *arguments.more)


def run_sync(arguments: argparse.Namespace) -> NoReturn:
    """The classroom on this machine is the default, which --config and --nodes override."""
    config = (current(HOME) / CLUSTER_FILE).absolute()
    default = ["--config", str(config)] if config.exists() else []
    # cluster.sh has left the directory from which the user's paths count.
    os.chdir(os.environ.get("HOMEROOM_CALLED_FROM", "."))
    os.execv(sys.executable, [sys.executable, "-P", "-m", "bot", "sync", *default, *sys.argv[2:]])  # noqa: S606


def _run_bot(folder: Path, adapter: str, *options: str) -> NoReturn:
    """Replaces this process with the bot."""
    files = ("--config", str(folder / CLUSTER_FILE), "--state", str(folder / BOT_FOLDER))
    sys.stdout.flush()
    os.execv(sys.executable, [sys.executable, "-m", "bot", adapter, *files, *options])  # noqa: S606


if __name__ == "__main__":
    main()
