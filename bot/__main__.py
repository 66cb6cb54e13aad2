"""The command line of the bot: `python -m bot console | script FILE… | telegram | web | sync FOLDER`."""

import argparse
import asyncio
import io
import os
import signal
import sys
import tempfile
from collections.abc import Coroutine, Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import Any

from bot.adapters.sync_directory import add_arguments, run_sync
from bot.adapters.transcript import TranscriptError
from bot.adapters.transcript_player import Transcript, TranscriptFailed
from bot.adapters.web import settings as web_settings
from bot.app import ConsoleOptions, run_console, run_script, run_telegram, run_web
from bot.client import LmsError
from bot.config import (
    TOKEN_VARIABLE,
    WEBHOOK_URL_VARIABLE,
    Config,
    ConfigError,
    from_addresses,
    from_file,
    telegram_settings,
)
from bot.state.store import StoreUnreadable
from protos.shared.logs import log_to_stderr

EXIT_FAILED = 1
EXIT_MISUSED = 2

PASSWORD_VARIABLE = "HOMEROOM_PASSWORD"  # noqa: S105 -- its name

# They log URLs and headers, which contain tokens.


def main(words: Sequence[str] | None = None) -> None:
    # The models are small: further threads of NumPy would only wait for each other.
    os.environ.setdefault("OPENBLAS_NUM_THREADS", "1")
    arguments = _parser().parse_args(words)
    sys.exit(_run(arguments))


def _run(arguments: argparse.Namespace) -> int:
    """Returns the exit status: 1 after an error, 2 if the command line or the configuration is wrong."""
    at_prompt = arguments.command == "console" and sys.stdin.isatty() and sys.stderr.isatty()
    log_to_stderr(warnings_only=at_prompt or arguments.command in {"script", "sync"})
    try:
        config = from_addresses(arguments.nodes) if arguments.nodes else from_file(arguments.config)
        config = replace(config, web_url=web_settings.url_from(os.environ) or config.web_url)
        if arguments.command == "sync":
            return _sync(config, arguments)
        chats = {"console": _console, "script": _script, "telegram": _telegram, "web": _web}
        return asyncio.run(_until_signal(chats[arguments.command](config, arguments)))
    except (ConfigError, TranscriptError, StoreUnreadable, OSError, ModuleNotFoundError) as error:
        print(f"homeroom: {error}", file=sys.stderr)
        return EXIT_MISUSED
    except LmsError as error:
        print(f"homeroom: {str(error) or error.reason}", file=sys.stderr)
    except TranscriptFailed as failed:
        print(failed, file=sys.stderr)
    return EXIT_FAILED


async def _console(config: Config, arguments: argparse.Namespace) -> int:
    options = ConsoleOptions(
        user=arguments.user or "",
        password=os.environ.get(PASSWORD_VARIABLE, ""),
        strict=arguments.strict,
        plain=arguments.plain or bool(os.environ.get("NO_COLOR")) or os.environ.get("TERM") == "dumb",
        json=arguments.json,
        language=_language(),
    )
    if isinstance(sys.stdout, io.TextIOWrapper):
        # Characters that the terminal's encoding lacks are shown as question marks.
        sys.stdout.reconfigure(errors="replace")
    status = await run_console(config, arguments.state, options)
    _close_stdout()
    return status


def _language() -> str:
    """The language of messages, as in POSIX."""
    return next(filter(None, map(os.environ.get, ("LC_ALL", "LC_MESSAGES", "LANG"))), "")


def _close_stdout() -> None:
    """Otherwise Python prints an error at its exit if the reader has stopped, as in `| head`."""
    try:
        sys.stdout.flush()
    except BrokenPipeError:
        os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())


async def _script(config: Config, arguments: argparse.Namespace) -> int:
    transcripts = [Transcript.read(path) for path in arguments.files]
    # A temporary state: at the start nobody is signed in.
    with tempfile.TemporaryDirectory(prefix="homeroom-script-") as state:
        await run_script(config, Path(state), transcripts)
    return 0


async def _telegram(config: Config, arguments: argparse.Namespace) -> int:
    await run_telegram(config, arguments.state, telegram_settings(os.environ))
    return 0


async def _web(config: Config, arguments: argparse.Namespace) -> int:
    settings = web_settings.from_arguments(arguments, config.web_url)
    if config.ways.provider and settings.url != (registered := from_file(arguments.config).web_url):
        raise ConfigError(f"the provider sends people back to web_url, {registered}, not to {settings.url}")
    await run_web(config, arguments.state, settings)
    return 0


def _sync(config: Config, arguments: argparse.Namespace) -> int:
    # With the default handler, asyncio would not interrupt a question.
    signal.signal(signal.SIGINT, partial(signal.default_int_handler))
    try:
        return asyncio.run(run_sync(config, arguments, os.environ.get(PASSWORD_VARIABLE, "")))
    except KeyboardInterrupt, EOFError:
        print("\nInterrupted. The same command continues with what is left.", file=sys.stderr)
        return EXIT_FAILED


async def _until_signal(work: Coroutine[Any, Any, int]) -> int:
    """Run `work` until it ends, or until SIGTERM or SIGINT. A signal is not an error: the status is 0."""
    task = asyncio.ensure_future(work)
    loop = asyncio.get_running_loop()
    for number in (signal.SIGTERM, signal.SIGINT):
        loop.add_signal_handler(number, task.cancel)
    try:
        return await task
    except asyncio.CancelledError:
        return 0


def _parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(prog="homeroom-bot", description="A classroom in a chat.")
    commands = parser.add_subparsers(dest="command", required=True)
    console = commands.add_parser("console", help="chat in this terminal, or through a pipe")
    console.add_argument("--user", help=f"the name of the chat; {PASSWORD_VARIABLE} signs this user in")
    console.add_argument("--strict", action="store_true", help="stop with status 1 at the first error")
    console.add_argument("--plain", action="store_true", help="no colours, as with NO_COLOR")
    console.add_argument(
        "--json", action="store_true", help="print one JSON object for each reply, and show no prompt"
    )
    script = commands.add_parser("script", help="play transcripts and compare the replies")
    script.add_argument("files", nargs="+", type=Path, metavar="FILE")
    telegram = commands.add_parser(
        "telegram",
        help=f"run the Telegram bot with the token in {TOKEN_VARIABLE}; it polls for updates, or starts a "
        f"webhook if {WEBHOOK_URL_VARIABLE} is set",
    )
    web = commands.add_parser("web", help="serve the chat to browsers")
    web_settings.add_arguments(web)
    sync = commands.add_parser(
        "sync",
        help="make the course match a folder",
        epilog=f"{PASSWORD_VARIABLE} has the password, if it is set.",
    )
    add_arguments(sync)
    for command in (console, script, telegram, web, sync):
        command.add_argument(
            "--config", type=Path, default=Path("cluster.toml"), help="default: cluster.toml"
        )
        command.add_argument(
            "--nodes", metavar="HOST:PORT,…", help="the addresses of the nodes, instead of --config"
        )
    for command in (console, telegram, web):
        command.add_argument(
            "--state",
            type=Path,
            default=Path(".homeroom/bot"),
            metavar="DIR",
            help="the folder for sessions, settings and downloads (default: .homeroom/bot)",
        )
    return parser


if __name__ == "__main__":
    main()
