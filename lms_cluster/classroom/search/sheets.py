"""Stores the text of attached sheets, which the leader reads in the background.

No write has to wait for the extraction, and the same code covers new, changed and copied assignments, and
those of earlier releases. The text is that of the students' copy. As in a material, an erasure does not
remove a person's name from it.
"""

from peewee import fn

from documents.formats import format_of
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.permissions import CLUSTER
from protos import lms_pb2 as lms
from protos.command_pb2 import IndexSheet
from storage.state import sheet_index
from storage.state.connection import PARAMETER, CompiledSelect
from storage.state.models.assignments import AssignmentFile
from storage.state.models.sheets import IS_SHEET_OF_FILE, AttachedSheet

_unread = CompiledSelect(
    AssignmentFile.select(AssignmentFile.file, AssignmentFile.name)
    .where(~fn.EXISTS(AttachedSheet.select().where(IS_SHEET_OF_FILE, AttachedSheet.extraction >= PARAMETER)))
    .order_by(AssignmentFile.assignment.desc(), AssignmentFile.place)
)


def sheets_to_index(extraction: int) -> list[tuple[str, str]]:
    """The digest and name of each sheet that this version of the extraction has not read, newest first."""
    return [(sha256, name) for sha256, name in dict.fromkeys(_unread.tuples(extraction)) if format_of(name)]


@command(
    "index_sheet",
    roles=CLUSTER,
    action="index the file of an assignment",
    label="the file of an assignment is indexed",
    once=False,
)
def index_sheet(data: IndexSheet, context: ApplyContext) -> lms.PostResponse:
    """Changes nothing if the sheet was removed or indexed meanwhile."""
    if (data.sha256, data.name) in _unread.tuples(data.extraction).fetchall():
        sheet_index.store(data.sha256, data.name, data.extraction, data.sections)
    return context.accepted()
