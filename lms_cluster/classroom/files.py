"""Uploaded files: chunks become a file, which items such as submissions and materials refer to."""

from collections.abc import Mapping, Sequence
from functools import cache
from hashlib import sha256
from typing import Any

from peewee import ForeignKeyField

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.operations import AuditPolicy, command
from lms_cluster.classroom.permissions import CLUSTER, EVERYONE, principal_of
from lms_cluster.classroom.rules_versions import (
    CHUNK_SESSIONS_VERSION,
    LARGE_FILES_VERSION,
    OWN_DIGESTS_VERSION,
)
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import invalid_field, lms_error
from protos import lms_pb2 as lms
from protos.command_pb2 import BucketObject, DeleteUploads, MoveFiles, PutChunk, PutFile
from protos.limits import DRAFTS_KEPT_MS, FILE_BYTES_MAX, FILES_MAX, STORED_FILE_BYTES_MAX
from storage.state import blobs, bucket_chunks
from storage.state.connection import LIST_PARAMETER, CompiledSelect
from storage.state.models.assignments import AssignmentFile
from storage.state.models.attempts import Attempt, Entry, Slot
from storage.state.models.autograding import TrialFile
from storage.state.models.files import FileOwner, StoredFile, UploadedChunk
from storage.state.models.grading import FeedbackFile
from storage.state.models.people import User
from storage.state.models.saved_drafts import DraftFile, SavedDrafts
from storage.state.models.submissions import SubmissionFile
from storage.state.models.threads import PostFile
from storage.state.sets import among, delete_rows, values

EARLIER_FILES_MAX = 50
"""An item lists at most so many files of its earlier versions, the newest ones."""
DRAFTS_AT_ONCE = 20
CHUNKS_MAX = 4096
"""For a file that needs no more, so that nobody uploads it byte by byte."""
NAME_MAX = 255
MEDIA_TYPE_MAX = 127


@command(
    "put_chunk",
    roles=CLUSTER,
    action="store a chunk",
    label="part of a file arrives",
    once=False,
)
def put_chunk(data: PutChunk, context: ApplyContext) -> lms.PostResponse:
    """A chunk with a token is stored only while that session lasts: an upload must not store data of a person
    after their erasure."""
    has_session = context.token_sha256 and context.version >= CHUNK_SESSIONS_VERSION
    uploader = principal_of(context.token_sha256) if has_session else None
    if data.HasField("object"):
        key = data.object.sha256
        bucket_chunks.put_object(key, data.object.size, _current_round([data.object]))
    else:
        key = _store_chunk(data.data)
    if uploader and data.file_sha256:
        blobs.note_uploaded(uploader.username, data.file_sha256, data.place, key)
    return context.accepted()


@command(
    "move_files",
    roles=CLUSTER,
    action="move files",
    label="the bucket is updated",
    once=False,
)
def move_files(data: MoveFiles, context: ApplyContext) -> lms.PostResponse:
    """A chunk that was deleted on its way stays deleted."""
    use = bucket_chunks.current_use()
    if data.stored:
        bucket_chunks.set_moved((each.sha256 for each in data.stored), _current_round(data.stored))
    elif data.fetched and bucket_chunks.objects_of([sha256(data.fetched).digest()]):
        _store_chunk(data.fetched)
    elif data.to_bucket:
        prefix = use.prefix or data.to_bucket
        bucket_chunks.save_use(bucket_chunks.Use(prefix, use.round + 1, is_target=True, marks=use.marks))
    elif data.to_folders:
        bucket_chunks.save_use(use._replace(is_target=False, is_shared=False))
    elif data.end_round:
        bucket_chunks.save_use(use._replace(round=use.round + 1))
    elif data.mark.name:
        gone = set(data.mark.gone)
        marks = " ".join(each for each in (*use.marks.split(), data.mark.name) if each not in gone)
        bucket_chunks.save_use(use._replace(marks=marks, is_shared=use.is_shared or data.mark.found_other))
    elif data.leave and not (use.is_target or bucket_chunks.bytes_to_move(to_bucket=False)):
        bucket_chunks.save_use(use._replace(prefix=""))
    return context.accepted()


def _current_round(objects: Sequence[BucketObject]) -> int:
    """Raises LmsError FILE_INCOMPLETE for an object of another round, which may have been deleted."""
    use = bucket_chunks.current_use()
    if not use.is_target or any(each.round != use.round for each in objects):
        raise lms_error("FILE_INCOMPLETE")
    return use.round


def store_small_file(content: bytes, owner: str) -> None:
    """Stores a file of one chunk. Raises LmsError INVALID_FIELD."""
    key = _store_chunk(content)
    blobs.put_file(key.hex(), len(content), [key], owner)


def _store_chunk(chunk: bytes) -> bytes:
    """Returns its SHA-256. Raises LmsError INVALID_FIELD."""
    if not 0 < len(chunk) <= blobs.CHUNK_BYTES_MAX:
        raise invalid_field("chunk", "BYTES_OUT_OF_RANGE", min=1, max=blobs.CHUNK_BYTES_MAX, sent=len(chunk))
    return blobs.put_chunk(chunk)


@command(
    "put_file",
    roles=EVERYONE,
    action="upload files",
    label="a file is complete",
    audit=AuditPolicy.NOT,
    once=False,
)
def put_file(data: PutFile, context: ApplyContext) -> lms.PostResponse:
    """Combines stored chunks into a file. The accepting node has verified the SHA-256 of the whole file."""
    if data.size > (STORED_FILE_BYTES_MAX if context.version >= LARGE_FILES_VERSION else FILE_BYTES_MAX):
        raise lms_error("TOO_LARGE")
    fields = Fields()
    fields.sha256("sha256", data.sha256)
    if not data.size:
        fields.wrong("file", "EMPTY")
    keys, last_chunk = list(data.chunk_sha256), data.last_chunk
    if len(keys) + bool(last_chunk) > (most := max(CHUNKS_MAX, data.size // blobs.CHUNK_BYTES_MAX + 1)):
        fields.wrong("file", "TOO_MANY_CHUNKS", max=most)
    fields.done()
    sizes = blobs.chunk_sizes(keys)
    if any(key not in sizes for key in keys):
        raise lms_error("FILE_INCOMPLETE")
    if sum(sizes[key] for key in keys) + len(last_chunk) != data.size:
        raise lms_error("FILE_SIZE_WRONG")
    if last_chunk:
        keys.append(_store_chunk(last_chunk))
    owner, is_private = context.author.username, context.version >= OWN_DIGESTS_VERSION
    blobs.put_file(data.sha256, data.size, keys, owner, has_private_digest=is_private)
    return context.accepted()


@command(
    "delete_uploads",
    roles=CLUSTER,
    action="delete unused uploads",
    label="unused files are deleted",
    once=False,
)
def delete_uploads(data: DeleteUploads, context: ApplyContext) -> lms.PostResponse:
    blobs.delete_unused(data.files, data.chunks)
    if data.expired_drafts:
        usernames = with_expired_drafts(context.now_ms)
        DraftFile.delete().where(among(DraftFile.user, usernames)).execute()
        SavedDrafts.delete().where(among(SavedDrafts.user, usernames)).execute()
        delete_drafts(expired_drafts(context.now_ms))
    return context.accepted()


def uploads_of_students() -> tuple[set[str], set[bytes]]:
    """The digests of the files that students have uploaded, and of the chunks of their unfinished uploads."""
    is_student = User.role == lms.ROLE_STUDENT
    return (
        set(values(FileOwner.select(FileOwner.file).join(User).where(is_student))),
        set(values(UploadedChunk.select(UploadedChunk.chunk).join(User).where(is_student))),
    )


def expired_drafts(now_ms: int) -> list[int]:
    """The attempts that the next command deletes. Each change of a draft replaces its card."""
    old = Entry.select(Entry.attempt).where(
        Entry.poll.is_null(),  # skips the votes in an index
        Entry.slot == Slot.CARD,
        Entry.received_ms < now_ms - DRAFTS_KEPT_MS,
    )
    return list(values(old.order_by(Entry.number).limit(DRAFTS_AT_ONCE)))


def delete_drafts(attempts: Sequence[int]) -> None:
    for column in (Entry.attempt, Attempt.number):
        delete_rows([column], [[number] for number in attempts])


def with_expired_drafts(now_ms: int) -> list[str]:
    """The students whose documents of 0.6.0 the next command deletes."""
    expired = SavedDrafts.select(SavedDrafts.user).where(SavedDrafts.saved_ms < now_ms - DRAFTS_KEPT_MS)
    return list(values(expired.order_by(SavedDrafts.saved_ms, SavedDrafts.user).limit(DRAFTS_AT_ONCE)))


def all_attached(files: Sequence[lms.File], context: ApplyContext, fields: Fields) -> list[lms.File]:
    """Validates the files of a request. Raises LmsError INVALID_FIELD with all violations of the request."""
    fields.at_most("files", len(files), FILES_MAX, "TOO_HIGH")
    fields.done()
    found = [attached(f"files[{place}]", file, context, fields) for place, file in enumerate(files)]
    fields.done()
    return found


def attached(
    field: str, file: lms.File, context: ApplyContext, fields: Fields, kept: Sequence[str | None] = ()
) -> lms.File:
    """The file with its stored size. The author must have uploaded it: otherwise, knowing the digest would be
    enough to read somebody else's work. `kept` has the digests of files that the item has already."""
    size = None
    if check_description(field, file, fields):
        if file.sha256 in kept:
            size = blobs.file_size(file.sha256)
        else:
            size = blobs.owned_file_size(file.sha256, context.author.username)
        if size is None:
            fields.wrong(field, "NOT_UPLOADED")
        elif file.size not in {0, size}:
            fields.wrong(f"{field}.size", "WRONG_VALUE", expected=size, sent=file.size)
    return lms.File(sha256=file.sha256, name=file.name, media_type=file.media_type, size=size or 0)


def check_descriptions(files: Sequence[lms.File], fields: Fields) -> None:
    """Like `all_attached`, for files that need not be uploaded yet."""
    fields.at_most("files", len(files), FILES_MAX, "TOO_HIGH")
    for place, file in enumerate(files[:FILES_MAX]):
        check_description(f"files[{place}]", file, fields)
    fields.done()


def check_description(field: str, file: lms.File, fields: Fields) -> bool:
    """Returns whether the digest is well-formed."""
    fields.line(f"{field}.name", file.name, NAME_MAX)
    if "/" in file.name or "\\" in file.name or file.name in {".", ".."}:
        fields.wrong(f"{field}.name", "NOT_A_FILE_NAME")
    fields.line(f"{field}.media_type", file.media_type, MEDIA_TYPE_MAX, optional=True)
    return fields.sha256(f"{field}.sha256", file.sha256)


def files_of(owner: ForeignKeyField, numbers: Sequence[int]) -> Mapping[int, list[lms.File]]:
    """The files of assignments or submissions by their number, in order. `owner` is AssignmentFile.assignment
    or SubmissionFile.submission."""
    files: dict[int, list[lms.File]] = {number: [] for number in numbers}
    for row in _files_of(owner).rows(list(numbers)):
        files[getattr(row, owner.object_id_name)].append(file_message(row))
    return files


@cache
def _files_of(owner: ForeignKeyField) -> CompiledSelect[Any]:
    table = owner.model
    rows = table.select(table, StoredFile).join(StoredFile).where(owner.in_(LIST_PARAMETER))
    return CompiledSelect(rows.order_by(owner, table.place))


def file_message(row: AssignmentFile | SubmissionFile | FeedbackFile | PostFile | TrialFile) -> lms.File:
    """`row` is joined with its StoredFile."""
    return lms.File(sha256=row.file_id, name=row.name, media_type=row.media_type, size=row.file.size)
