"""Labels of log entries for the live view, such as "amara hands in A4".

Classes watch this on a projector. So labels have no private content, and a name only where the whole class
may know it: nobody learns who asked a question, or who was graded.
"""

from __future__ import annotations

from collections.abc import Mapping

from google.protobuf.message import DecodeError

from lms_cluster.classroom import ids
from lms_cluster.classroom.permissions import principal_of, require_role
from lms_cluster.errors import LmsError
from lms_cluster.node.replication import Reader
from protos.command_pb2 import Command
from raft import Entry, EntryKind, Membership

LABELS: Mapping[str, str] = {
    "create_session": "somebody signs in",
    "end_session": "somebody signs out",
    "add_first_administrator": "the first administrator is added",
    "add_user": "a user is added",
    "import_roster": "users are imported",
    "create_link_codes": "sign-in links are created",
    "set_password": "somebody changes a password",
    "replace_password": "somebody replaces a password",
    "reset_password": "a password is reset",
    "reset_administrator": "a password is reset",
    "reset_time": "the classroom's time is reset",
    "set_disabled": "a user is disabled or enabled",
    "start_teaching": "an administrator also becomes an instructor",
    "rename_user": "a user is renamed",
    "link_group": "a group chat is linked",
    "put_chunk": "part of a file arrives",
    "put_file": "a file is complete",
    "delete_uploads": "unused files are deleted",
    "publish_material": "{author} publishes a material",
    "replace_material": "{author} replaces {material_id}",
    "withdraw_material": "{author} withdraws {material_id}",
    "reextract_material": "the file of {material_id} is read again",
    "read_material": "somebody reads a material",
    "create_assignment": "{author} creates an assignment",
    "change_assignment": "{author} changes {assignment_id}",
    "withdraw_assignment": "{author} withdraws {assignment_id}",
    "announce_opening": "{assignment_id} opens",
    "remind_of_due": "{assignment_id} is due soon",
    "close_quiz": "{assignment_id} closes",
    "start_term": "{author} starts a new term",
    "submit": "{author} hands in {assignment_id}",
    "answer_quiz": "a student answers a question of {assignment_id}",
    "change_team_membership": "a student changes a team",
    "set_teams": "teams are set",
    "grant_extension": "an extension is granted",
    "allow_attempt": "another attempt is allowed",
    "accept_sent_time": "the time at which work was sent is accepted",
    "grade": "a submission is graded",
    "grade_team": "a team is graded",
    "release": "grades are released",
    "import_grades": "grades are imported",
    "set_grade_weights": "the course total is defined",
    "review_totals": "course totals are checked",
    "request_regrade": "a student asks for a regrade",
    "reply_regrade": "a regrade request is answered",
    "ask": "somebody asks a question",
    "follow_up": "a student adds to a question",
    "rate": "a student rates an answer",
    "resolve": "a question is resolved",
    "reveal": "an administrator looks up who asked a question",
    "record_tutor_answer": "the tutor answers {query_id}",
    "report_tutor_delay": "the tutor's answer is delayed",
    "answer": "{author} answers a question",
    "edit_answer": "{author} corrects an answer",
    "endorse": "{author} endorses an answer",
    "correct": "{author} corrects the tutor",
    "withdraw": "{author} withdraws an answer",
    "reword_question": "{author} rewords a question",
    "set_tutoring": "the tutor's policy is changed",
    "announce": "{author} makes an announcement",
    "edit_announcement": "{author} corrects an announcement",
    "record_transfer": "an administrator transfers the leadership",
    "record_backup": "an administrator saves a backup",
}
"""By the field of Command. The other names are those of ITEMS."""
ITEMS = {"assignment_id": ids.ASSIGNMENT, "material_id": ids.MATERIAL, "query_id": ids.QUERY}
"""By the field of the command's message."""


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
    label = LABELS.get(kind or "", "a command of a newer release")
    data = getattr(command, kind or "", None)
    if getattr(data, "dry_run", False):
        return "somebody previews a change"
    if "{" not in label or kind is None:
        return label
    items = {name: _item(item_kind, getattr(data, name, "")) for name, item_kind in ITEMS.items()}
    author = _author(command.token_sha256, kind, reader) if "{author}" in label else ""
    return label.format(author=author, **items)


def _author(token_sha256: bytes, command: str, reader: Reader) -> str:
    """The name is unknown if the session has ended. It is not shown if the author may not do this: a student
    who tries to reword a question could be the one who asked it."""
    try:
        author = reader.read_now(lambda: principal_of(token_sha256))
        require_role(command, author.roles)
        return author.username
    except LmsError:
        return "somebody"


def _item(kind: ids.IdKind, id_: str) -> str:
    """The entry may be refused when it is applied, and contain any text as the id."""
    number = kind.number(id_)
    return f"an unknown {kind.noun}" if number is None else kind.id(number)


def _members_label(members: Membership) -> str:
    voters, outgoing = " ".join(members.voters), " ".join(members.outgoing)
    label = f"the voters change from {outgoing} to {voters}" if outgoing else f"the voters are {voters}"
    return f"{label}; without a vote: {' '.join(members.learners)}" if members.learners else label
