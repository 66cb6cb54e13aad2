"""Opens a recorded classroom and reads it. As a script, it saves the result as the expected one."""

import json
import lzma
import runpy
import sys
import tempfile
from contextlib import closing
from pathlib import Path

from lms_cluster.classroom.permissions import principal_of
from lms_cluster.classroom.queries import events_after, get
from lms_cluster.classroom.rules_versions import RULES_VERSION
from lms_cluster.classroom.state_machine import apply_command
from lms_cluster.errors import LmsError
from protos import lms_pb2 as lms
from protos.command_pb2 import Command, Outcome
from raft import Entry, EntryKind
from storage.state.classroom import Classroom
from tests.lms_cluster.course import token
from tests.storage.copies import with_tables

# In the checkout of a release, the package `tests` does not have this folder.
read_everything = runpy.run_path(str(Path(__file__).with_name("story.py")))["read_everything"]


class Recording:
    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.facts = json.loads((folder / "story.json").read_text())

    def unpacked(self, name: str) -> bytes:
        return lzma.decompress((self.folder / f"{name}.xz").read_bytes())

    def migrated(self, path: Path) -> Classroom:
        path.write_bytes(self.unpacked("classroom.db"))
        return Classroom(path, apply_command)

    def replayed(self, path: Path) -> Classroom:
        classroom = Classroom(with_tables(path), apply_command)
        commands = map(bytes.fromhex, self.unpacked("log.hex").decode().split())
        classroom.apply([Entry(1, index, EntryKind.COMMAND, data) for index, data in enumerate(commands, 1)])
        return classroom

    def finish_upgrade(self, classroom: Classroom) -> None:
        """Applies the first entry with the newest rules."""
        command = Command(request_id="after-the-upgrade", token_sha256=token("grace"), version=RULES_VERSION)
        command.time_ms, command.announce.text = self.facts["now_ms"], "Upgraded."
        entry = Entry(1, classroom.applied().index + 1, EntryKind.COMMAND, command.SerializeToString())
        assert Outcome.FromString(classroom.apply([entry])[0]).HasField("accepted")

    def views(self, classroom: Classroom, known_fields: set[str]) -> dict[str, object]:
        now_ms, threads = self.facts["now_ms"], self.facts["threads"]

        def read(reader, **request):
            try:
                items = _items(request, readers[reader], now_ms)
            except LmsError as error:
                if error.reason not in {"NO_SUCH_ITEM", "WRONG_ROLE"}:
                    raise
                return []
            for item in items:
                _keep_only(known_fields, item)
            return items

        with classroom.reading():
            readers = {name: principal_of(token(name)) for name in self.facts["readers"]}
            views = read_everything(read, readers, threads)
            for name, reader in readers.items():
                events = events_after(reader, "0.0", 1_000, now_ms)
                views[f"{name}, events"] = [
                    [event.kind, event.item.id] for event in events if event.item.id in threads
                ]
        return views


def _items(request, reader, now_ms):
    """0.7.0 has recorded the entries of the FAQ as the queries of `KIND_FAQ`, which no longer exists."""
    if hasattr(lms, request["kind"]):
        return get(lms.GetRequest(**request), reader, now_ms).items
    items = get(lms.GetRequest(**request | {"kind": "KIND_FAQ_ENTRY"}), reader, now_ms).items
    for item in items:
        text, answers = item.faq_entry.question, [item.faq_entry.answer]
        item.query.CopyFrom(
            lms.Query(text=text, state=lms.QUERY_STATE_ANSWERED, answers=answers, published=True)
        )
    return items


def _keep_only(known_fields, message):
    """Clears the fields that were added after the recording."""
    for field, value in message.ListFields():
        if field.full_name not in known_fields:
            message.ClearField(field.name)
        elif field.message_type and field.message_type.full_name.startswith("lms."):
            for part in value if field.is_repeated else [value]:
                if not isinstance(part, str):  # the key of a map
                    _keep_only(known_fields, part)


def main(folder: Path) -> None:
    recording, files = Recording(folder), (lms.DESCRIPTOR, *lms.DESCRIPTOR.public_dependencies)
    messages = [message for file in files for message in file.message_types_by_name.values()]
    fields = {field.full_name for message in messages for field in message.fields}
    with (
        tempfile.TemporaryDirectory() as scratch,
        closing(recording.migrated(Path(scratch) / "db")) as classroom,
    ):
        expected = {"fields": sorted(fields), "during": recording.views(classroom, fields)}
        recording.finish_upgrade(classroom)
        expected["after"] = recording.views(classroom, fields)
    (folder / "views.json.xz").write_bytes(lzma.compress(json.dumps(expected, indent=1).encode()))


if __name__ == "__main__":
    for argument in sys.argv[1:]:
        main(Path(argument))
