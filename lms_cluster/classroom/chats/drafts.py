"""The document in which a bot of 0.6.0 keeps a student's drafts. Only that student reads and writes it."""

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.files import store_small_file
from lms_cluster.classroom.operations import AuditPolicy, command
from lms_cluster.classroom.permissions import STUDENT
from protos import lms_pb2 as lms
from storage.state.blobs import owned_files
from storage.state.connection import PARAMETER, CompiledSelect
from storage.state.models.people import FormerUsername, User
from storage.state.models.saved_drafts import DraftFile, SavedDrafts
from storage.state.sets import delete_rows, insert_rows

_created = CompiledSelect(User.select(User.created_ms).where(User.username == PARAMETER))
_name_of_key = CompiledSelect(
    FormerUsername.select(FormerUsername.name).where(
        FormerUsername.user == PARAMETER, FormerUsername.names_key
    )
)
_document = CompiledSelect(
    SavedDrafts.select(SavedDrafts.version, SavedDrafts.document).where(SavedDrafts.user == PARAMETER)
)
_files = CompiledSelect(DraftFile.select(DraftFile.file).where(DraftFile.user == PARAMETER))


@command(
    "save_drafts",
    roles=STUDENT,
    action="save drafts",
    label="a draft is saved",
    audit=AuditPolicy.NOT,
    once=False,
)
def save_drafts(data: lms.SavedDrafts, context: ApplyContext) -> lms.PostResponse:
    """Ignores all but the next version, so that a late or repeated request undoes nothing."""
    username = context.author.username
    if content := data.new_file:
        store_small_file(content, username)
    if data.version == saved_drafts(username).version + 1:
        delete_rows([SavedDrafts.user], [[username]])
        delete_rows([DraftFile.user], [[username]])
        columns = (SavedDrafts.user, SavedDrafts.version, SavedDrafts.document, SavedDrafts.saved_ms)
        insert_rows(columns, [[username, data.version, data.document, context.now_ms]])
        # Otherwise, knowing the digest would be enough to read somebody else's work.
        own = sorted(owned_files(data.files, username))
        insert_rows([DraftFile.user, DraftFile.file], ([username, each] for each in own))
    return context.accepted()


def saved_drafts(username: str) -> lms.SavedDrafts:
    version, document = _document.first(username) or (0, "")
    files = sorted(each for (each,) in _files.tuples(username))
    return lms.SavedDrafts(version=version, document=document, files=files)


def account_label(username: str) -> str:
    """Stays the same after a rename, and differs for a later account with the same username."""
    ((created_ms,),) = _created.tuples(username)
    (name,) = _name_of_key.first(username) or (username,)
    return f"{name} {created_ms}"
