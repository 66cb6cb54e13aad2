"""The copy of a student's drafts, which only that student reads and writes."""

from __future__ import annotations

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.operations import AuditPolicy, command
from lms_cluster.classroom.permissions import STUDENT
from protos import lms_pb2 as lms
from storage.state.models.files import FileOwner
from storage.state.models.saved_drafts import DraftFile, SavedDrafts
from storage.state.sets import among, insert_rows, values


@command(
    "save_drafts",
    roles=STUDENT,
    action="save drafts",
    label="a draft is saved",
    audit=AuditPolicy.NOT,
    once=False,
    since=12,
)
def save_drafts(data: lms.SavedDrafts, context: ApplyContext) -> lms.PostResponse:
    """Ignores all but the next version, so that a late or repeated request undoes nothing."""
    username = context.author.username
    if data.version == saved_drafts(username).version + 1:
        SavedDrafts.delete().where(SavedDrafts.user == username).execute()
        SavedDrafts.insert(
            user=username, version=data.version, document=data.document, saved_ms=context.now_ms
        ).execute()
        DraftFile.delete().where(DraftFile.user == username).execute()
        # Otherwise, knowing the digest would be enough to read somebody else's work.
        own = FileOwner.select(FileOwner.file).where(
            FileOwner.user == username, among(FileOwner.file, list(data.files))
        )
        insert_rows([DraftFile.user, DraftFile.file], ([username, each] for each in sorted(values(own))))
    return context.accepted()


def saved_drafts(username: str) -> lms.SavedDrafts:
    row = SavedDrafts.get_or_none(SavedDrafts.user == username)
    if row is None:
        return lms.SavedDrafts()
    files = values(DraftFile.select(DraftFile.file).where(DraftFile.user == username))
    return lms.SavedDrafts(version=row.version, document=row.document, files=sorted(files))
