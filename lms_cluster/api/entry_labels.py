"""Labels of log entries for the live view, such as "amara hands in A4".

Classes watch this on a projector. So labels have no private content, and a name only where the whole class
may know it: nobody learns who asked a question, or who was graded.
"""

from string import Formatter

from google.protobuf.message import DecodeError, Message

from lms_cluster.classroom.operations import COLLECTIONS, COMMANDS, CommandType
from lms_cluster.classroom.permissions import principal_of
from lms_cluster.errors import LmsError
from lms_cluster.node.replication import Reader
from protos import lms_pb2 as lms
from protos.command_pb2 import Command
from raft import Entry, EntryKind, Membership


def label_of(entry: Entry, reader: Reader) -> str:
    if entry.kind is EntryKind.NOOP:
        return "the new leader's first entry"
    if entry.kind is EntryKind.MEMBERSHIP:
        return _members_label(Membership.decode(entry.data))
    try:
        command = Command.FromString(entry.data)
    except DecodeError:
        return "an unknown command"
    kind = command.WhichOneof("data")
    if kind is None:
        return "a command of a newer release"
    declared, data = COMMANDS[kind], getattr(command, kind)
    values = {
        name: _author(command.token_sha256, declared, reader) if name == "author" else _item(name, data)
        for _, name, _, _ in Formatter().parse(declared.label)
        if name
    }
    return declared.label.format(**values)


def _author(token_sha256: bytes, command: CommandType, reader: Reader) -> str:
    """The name is unknown if the session has ended. It is not shown if the author may not do this: a student
    who tries to reword a question could be the one who asked it."""
    try:
        author = reader.read_now(lambda: principal_of(token_sha256))
        command.require_role(author)
        return author.username
    except LmsError:
        return "somebody"


def _item(field: str, data: Message) -> str:
    """`field` is named after a Kind, as `query_id` after KIND_QUERY. The entry may be refused when it is
    applied, and contain any text as the id."""
    collection = COLLECTIONS[lms.Kind.Value(f"KIND_{field.removesuffix('_id').upper()}")]
    if collection.ids and (number := collection.ids.number(getattr(data, field))) is not None:
        return collection.ids.id(number)
    return f"an unknown {collection.noun}"


def _members_label(members: Membership) -> str:
    voters, outgoing = " ".join(members.voters), " ".join(members.outgoing)
    label = f"the voters change from {outgoing} to {voters}" if outgoing else f"the voters are {voters}"
    return f"{label}; without a vote: {' '.join(members.learners)}" if members.learners else label
