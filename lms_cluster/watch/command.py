"""Runs the live view: as a page in the browser, as text, or for a time in the past."""

import argparse
import os
import signal
import sys
import webbrowser
from collections.abc import Callable, Mapping
from contextlib import suppress
from datetime import datetime, timedelta
from pathlib import Path

from lms_cluster.config import ClusterConfig, load_config, read_secret
from lms_cluster.watch.collector import Access, Collector
from lms_cluster.watch.incident import Records, clock_time
from lms_cluster.watch.recording import Recording
from lms_cluster.watch.server import Actions, WatchServer
from lms_cluster.watch.text import TextView
from protos.shared.tls import CLIENT

TIME_FORMATS = ("%H:%M", "%H:%M:%S", "%Y-%m-%d %H:%M", "%Y-%m-%d %H:%M:%S")


def add_options(command: argparse.ArgumentParser) -> None:
    command.add_argument(
        "--port", type=int, default=0, metavar="N", help="of the page; a free one by default"
    )
    command.add_argument("--text", action="store_true", help="print what happens instead of serving the page")
    command.add_argument(
        "--at",
        type=past_time,
        metavar="TIME",
        help='print what the nodes recorded around a time, such as 10:42 or "2026-12-24 10:42"',
    )


def past_time(text: str) -> float:
    """Reads a local time as Unix seconds. Without a date, it is the latest such time. Raises
    ArgumentTypeError."""
    now = datetime.now()
    for format_ in TIME_FORMATS:
        with suppress(ValueError):
            parsed = datetime.strptime(text, format_)
            if "%d" not in format_:
                parsed = datetime.combine(now.date(), parsed.time())
                parsed -= timedelta(days=parsed > now)
            return parsed.timestamp()
    raise argparse.ArgumentTypeError(f'{text!r} is not a time such as 10:42 or "2026-12-24 10:42"')


def operator_access(path: Path) -> Access:
    """Access to the nodes in this cluster.toml, with the cluster's secret. Raises ConfigError."""
    config = load_config(path)
    return Access(config.addresses, read_secret(config.secret_file).metadata, config.certificate(CLIENT))


def run(
    config: ClusterConfig,
    load_access: Callable[[], Access],
    arguments: argparse.Namespace,
    recording: Recording,
    actions: Actions | None = None,
) -> None:
    """Runs until interrupted, except with `--at`. Raises ConfigError, and OSError if the port is in use."""
    records = Records(load_access(), {node.id: node.data for node in config.nodes if node.is_local})
    if arguments.at is not None:
        print_incident(records, arguments.at)
        return
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    collector = Collector(load_access, recording)
    try:
        if arguments.text:
            collector.start()
            print_events(recording, collector.names)
        else:
            with WatchServer(arguments.port, recording, actions, records.around) as server:
                collector.start()
                print(f"The live view of “{config.title}”: {server.url}", flush=True)
                print("Only this computer can open it. Ctrl-C ends it.", flush=True)
                if has_browser():
                    webbrowser.open(server.url_for_browser)
                server.serve_forever()
    finally:
        collector.close()


def print_incident(records: Records, at: float) -> None:
    found = records.around(at)
    print("\n".join(found["summary"]))
    if found["events"]:
        print("\nAll records:")
    for event in found["events"]:
        print(f"{clock_time(event['at'])}  {event['text']}")


def print_events(recording: Recording, names: Mapping[int, str]) -> None:
    view = TextView(names)
    with recording.followed() as follower:
        while True:
            if (event := follower.next(seconds=60.0)) is not None:
                for line in view.lines(event):
                    print(line, flush=True)


def has_browser() -> bool:
    """Whether there is a desktop: a browser in the terminal could not show the page."""
    return sys.platform in ("darwin", "win32") or any(map(os.environ.get, ("DISPLAY", "WAYLAND_DISPLAY")))
