"""`lmsctl init`, `restore`, `recover` and `inspect`: the data of a stopped node, on its own machine.

`inspect` also reads damaged files. It hides secrets and cuts long texts.
"""

import argparse
import sys
from collections.abc import Iterator, Mapping
from pathlib import Path

from google.protobuf.message import DecodeError, Message
from peewee import DatabaseError

from lms_cluster.config import ClusterConfig, load_config
from lms_cluster.lmsctl.backups import find_backup
from lms_cluster.lmsctl.errors import CommandFailed
from lms_cluster.node.data_dir import DataDir, init_node, recover_alone, restore_node
from lms_cluster.operator_client import OperatorClient, leader_of
from protos.command_pb2 import Command
from raft import EntryKind, Membership, Snapshot, SnapshotDamaged
from storage.backups.reading import ContentsMissing
from storage.files import FILES_FOLDER, LOG_FILE, STATE_FILE, exists
from storage.inspection import (
    FoundEntry,
    LogReport,
    LostEntries,
    StateReport,
    inspect_files,
    inspect_log,
    inspect_state,
    log_records,
)

WARNING = """\
{node} will become the only voter of its cluster, without the agreement of the other nodes.
  - Acknowledged writes that only the other nodes have are lost for good.
  - Everybody is signed out, and all links, codes and runners' tokens end.
  - The other nodes can no longer use their data. Move their data folders away and start them with --join.
  - Do this on one node only: the one with the most recent log, which lmsctl inspect shows.
  - Do this only if a majority of the nodes is lost for good. If they can come back, wait for them."""
SURE = "--yes-i-lose-what-the-others-had"
PASSWORDS_QUESTION = """\
This data cannot tell which passwords were replaced later, or who was disabled later.
  keep   All its passwords work, also those. University accounts wait for an administrator.
  reset  Passwords and connections to university accounts end, and everybody needs a sign-in link.
Type keep or reset: """
PASSWORDS = {
    "keep": "Passwords work even if they were replaced or disabled later. --passwords reset ends them.",
    "reset": "All passwords and connections to university accounts have ended too.",
}
WAYS_BACK = """\
All sessions, sign-in links, invitations and runners' tokens have ended.
{passwords}
When the nodes run:
  - an administrator who cannot sign in gets a link with: lmsctl administrator reset USER
  - an administrator repeats any later /erase, because this data may still have those people
  - an administrator repeats any /disable and imports the roster, which mail and university accounts need
  - others who cannot sign in get a link with /mailinvite newcomers or /linkcode newcomers
  - each runner gets a new token with: lmsctl runners add"""

HIDDEN = frozenset({"password_hash"})
TEXT_CHARACTERS_MAX = 60
PARTS_MAX = 3
KINDS = {kind.value: kind.name.lower() for kind in EntryKind}
LAST_SHOWN = 10
"""The last entries, if no range is given."""


def add_commands(areas: argparse._SubParsersAction[argparse.ArgumentParser]) -> None:
    command = areas.add_parser("init", help="create a new cluster; run this for each node of cluster.toml")
    _add_node_option(command, _init)
    command = areas.add_parser("restore", help="create a new cluster from a backup; run this for each node")
    command.add_argument("file", type=Path, metavar="BACKUP", help="its file or its folder")
    command.add_argument(
        "--accept-missing-files", action="store_true", help="go on without files that the backup has lost"
    )
    _add_passwords_option(command)
    _add_node_option(command, _restore)
    command = areas.add_parser("recover", help="continue with one node after a majority is lost for good")
    command.add_argument(SURE, action="store_true", dest="is_sure", help="do not ask")
    _add_passwords_option(command)
    _add_node_option(command, _recover)
    command = areas.add_parser("inspect", help="show the data of a stopped node")
    command.add_argument("folder", type=Path, metavar="FOLDER", help="a node's data folder")
    command.add_argument("--from", type=int, dest="first", metavar="INDEX", help="the first entry to show")
    command.add_argument("--to", type=int, dest="last", metavar="INDEX", help="the last entry to show")
    command.set_defaults(run=_inspect)


def _init(arguments: argparse.Namespace) -> None:
    """Raises ConfigError, DataDirError, StorageFailed."""
    config = load_config(arguments.config)
    init_node(config, arguments.node)
    print(f"{arguments.node} is ready. {_next_steps(config)}")


def _restore(arguments: argparse.Namespace) -> None:
    """Raises ConfigError, CommandFailed, DataDirError, StorageFailed, OSError."""
    config = load_config(arguments.config)
    find_backup(arguments.file)
    passwords = arguments.passwords or _ask_about_passwords()
    try:
        snapshot = restore_node(
            config,
            arguments.node,
            arguments.file,
            resets_passwords=passwords == "reset",
            accepts_missing=arguments.accept_missing_files,
        )
    except ContentsMissing as missing:
        raise CommandFailed(
            f"{arguments.file} cannot be restored: {missing}. An incremental backup needs its whole folder. "
            "To restore everything else, add --accept-missing-files"
        ) from missing
    except SnapshotDamaged as damaged:
        raise CommandFailed(f"{arguments.file} cannot be restored: {damaged}") from damaged
    print(f"{arguments.node} is restored to index {snapshot.index}. {_next_steps(config)}")
    if config.bucket:
        print(
            f"The files are in the bucket {config.bucket.name}, below a new prefix. The old course's objects "
            "stay until you delete them: see docs/operators/bucket.md"
        )
    print(WAYS_BACK.format(passwords=PASSWORDS[passwords]))


def _recover(arguments: argparse.Namespace) -> None:
    """Raises ConfigError, CommandFailed, DataDirError, StorageFailed."""
    config = load_config(arguments.config)
    config.node(arguments.node)
    others = OperatorClient(config.peers_of(arguments.node), None, config.certificate(arguments.node))
    if leader := leader_of(others.statuses()):
        raise CommandFailed(
            f"{leader.node_id} leads a working cluster, which a recovery would stop; nothing was changed. "
            "If you want that, stop all nodes first"
        )
    print(WARNING.format(node=arguments.node))
    if not arguments.is_sure and _typed(f"Type {arguments.node} to do it: ") != arguments.node:
        raise CommandFailed("nothing was changed")
    passwords = arguments.passwords or ("keep" if arguments.is_sure else _ask_about_passwords())
    entry = recover_alone(config, arguments.node, resets_passwords=passwords == "reset")
    print(
        f"{arguments.node} is the only voter from index {entry.index} on. Move the other nodes' data folders "
        f"away. Then start {arguments.node}, and the others with --join"
    )
    print(WAYS_BACK.format(passwords=PASSWORDS[passwords]))


def _add_passwords_option(command: argparse.ArgumentParser) -> None:
    command.add_argument(
        "--passwords",
        choices=PASSWORDS,
        help="for all passwords and connections to university accounts; a terminal asks, a script keeps them",
    )


def _ask_about_passwords() -> str:
    """The data cannot tell which were replaced. Raises CommandFailed."""
    answer = _typed(PASSWORDS_QUESTION) if sys.stdin.isatty() and sys.stdout.isatty() else "keep"
    if answer not in PASSWORDS:
        raise CommandFailed("that is neither keep nor reset; nothing was changed")
    return answer


def _next_steps(config: ClusterConfig) -> str:
    voters = " ".join(sorted(config.addresses))
    return f"Do the same for all nodes of the cluster ({voters}), then start them"


def _typed(question: str) -> str:
    try:
        return input(question).strip()
    except EOFError:
        return ""


def _add_node_option(command: argparse.ArgumentParser, run: object) -> None:
    command.add_argument("--node", required=True, metavar="ID", help="the node whose data is on this machine")
    command.set_defaults(run=run)


def command_line(data: bytes) -> str:
    """A replicated command as one line, without secrets."""
    try:
        command = Command.FromString(data)
    except DecodeError:
        return f"not a command of this release ({len(data)} bytes)"
    kind = command.WhichOneof("data")
    if kind is None:
        return "a command of a later release"
    parts = [f"request={command.request_id}", f"time_ms={command.time_ms}"]
    return f"{kind} {' '.join([*parts, *_fields(getattr(command, kind))])}"


def _fields(message: Message) -> Iterator[str]:
    for field, value in message.ListFields():
        parts = list(value) if field.is_repeated else [value]
        shown = [_shown(field.name, part) for part in parts[:PARTS_MAX]]
        if len(parts) > PARTS_MAX:
            shown.append(f"{len(parts) - PARTS_MAX} more")
        yield f"{field.name}={', '.join(shown)}"


def _shown(name: str, value: object) -> str:
    if isinstance(value, Message):
        return f"({' '.join(_fields(value))})"
    if isinstance(value, bytes):
        return f"<{len(value)} bytes>"
    if name in HIDDEN:
        return "<hidden>"
    if isinstance(value, str):
        more = f" … {len(value)} characters" if len(value) > TEXT_CHARACTERS_MAX else ""
        return ascii(value[:TEXT_CHARACTERS_MAX]) + more
    return str(value)


def _inspect(arguments: argparse.Namespace) -> None:
    """Raises CommandFailed if something is damaged, DataDirError, OSError."""
    log, state = arguments.folder / LOG_FILE, arguments.folder / STATE_FILE
    if not exists(log) and not exists(state):
        raise CommandFailed(f"{arguments.folder} has no data of a node")
    with DataDir(arguments.folder):
        damaged = [path.name for path in (log, state) if exists(path) and _show(path, arguments)]
        if exists(state) and STATE_FILE not in damaged and _show_files(state):
            damaged.append(f"{FILES_FOLDER}/")
    if damaged:
        raise CommandFailed(f"{' and '.join(damaged)} {'is' if len(damaged) == 1 else 'are'} damaged")


def _show(path: Path, arguments: argparse.Namespace) -> bool:
    """Returns whether the file is damaged."""
    try:
        if path.name == LOG_FILE:
            log = inspect_log(path)
            _print(f"{path}", log_lines(log))
            first, last = _range(arguments, log)
            _print(f"entries {first} to {last}", entry_lines(path, first, last))
            return log.first_damaged is not None or not log.is_head_sound
        state = inspect_state(path)
    except DatabaseError as error:
        _print(f"{path}", [f"no database: {error}"])
        return True
    _print(f"{path}", state_lines(state))
    return bool(state.problems) or state.applied is None


def _show_files(state: Path) -> bool:
    """Returns whether contents are missing or damaged."""
    files = inspect_files(state)
    lines = [f"{files.chunks} chunks, {files.size} bytes"]
    lines += [f"MISSING OR DAMAGED: {path}" for path in files.damaged[:LAST_SHOWN]]
    if len(files.damaged) > LAST_SHOWN:
        lines.append(f"and {len(files.damaged) - LAST_SHOWN} more")
    _print(f"{state.with_name(FILES_FOLDER)}", lines)
    return bool(files.damaged)


def log_lines(log: LogReport) -> Iterator[str]:
    yield from _file_lines(log.schema_version, log.file_bytes)
    yield f"belongs to {log.node_id or 'a node that has not recorded its id'}"
    if log.hard_state is None:
        yield "term and vote: cannot be read"
    else:
        state = log.hard_state
        synced = "synced" if state.synced else "NOT SYNCED"
        yield f"term {state.term}, vote {state.vote or 'for nobody'}, {synced}"
    yield f"base: {_snapshot(log.base)}"
    yield f"head (term, vote, base, end of the log): {'sound' if log.is_head_sound else 'DAMAGED'}"
    yield f"{log.entries} entries" + (f", {log.first_index} to {log.last_index}" if log.entries else "")
    for index, membership in log.memberships:
        yield f"membership from {index} on: {_membership(membership)}"
    for lost in log.lost:
        yield f"LOST: {lost.first} to {lost.last} ({lost.why})"
    yield "every checksum is right" if log.first_damaged is None else f"DAMAGED from {log.first_damaged} on"


def entry_lines(path: Path, first: int, last: int) -> Iterator[str]:
    for record in log_records(path):
        match record:
            case LostEntries() if record.last >= first and record.first <= last:
                yield f"{record.first} to {record.last}  LOST ({record.why})"
            case FoundEntry() if first <= record.index <= last:
                yield _entry(record)


def state_lines(state: StateReport) -> Iterator[str]:
    yield from _file_lines(state.schema_version, state.file_bytes)
    yield f"applied: {_snapshot(state.applied)}"
    yield f"history digest: {state.chain.hex() or 'cannot be read'}"
    for table, rows in state.rows.items():
        yield f"{table}: {'cannot be read' if rows is None else f'{rows} rows'}"
    for problem in state.problems:
        yield f"DAMAGED: {problem}"


def _entry(entry: FoundEntry) -> str:
    kind = KINDS.get(entry.kind, f"kind {entry.kind}")
    sound = {True: "", False: "  CHECKSUM WRONG", None: "  checksum unknown: the entry before is lost"}
    line = (
        f"{entry.index:>9}  term {entry.term:<4} {kind:10} {len(entry.data):>7} bytes{sound[entry.is_sound]}"
    )
    if entry.kind == EntryKind.COMMAND.value and entry.is_sound is not False:
        return f"{line}  {command_line(entry.data)}"
    if entry.kind == EntryKind.MEMBERSHIP.value and entry.is_sound is not False:
        return f"{line}  {_membership(Membership.decode(entry.data))}"
    return line


def _range(arguments: argparse.Namespace, log: LogReport) -> tuple[int, int]:
    end = log.last_index or 0
    if arguments.first is None and arguments.last is None:
        return max(1, end - LAST_SHOWN + 1), end
    return arguments.first or 1, arguments.last if arguments.last is not None else end


def _file_lines(schema_version: int, sizes: Mapping[str, int]) -> Iterator[str]:
    yield f"schema {schema_version}; " + ", ".join(f"{name} {size} bytes" for name, size in sizes.items())


def _snapshot(snapshot: Snapshot | None) -> str:
    if snapshot is None:
        return "cannot be read"
    return f"index {snapshot.index}, term {snapshot.term}, {_membership(snapshot.membership)}"


def _membership(membership: Membership) -> str:
    if not membership.members:
        return "members unknown"
    parts = [f"voters {' '.join(membership.voters)}"]
    if membership.outgoing:
        parts.append(f"before: {' '.join(membership.outgoing)}")
    if membership.learners:
        parts.append(f"learners {' '.join(membership.learners)}")
    return ", ".join(parts)


def _print(title: str, lines: Iterator[str] | list[str]) -> None:
    print(title)
    for line in lines:
        print(f"  {line}")
