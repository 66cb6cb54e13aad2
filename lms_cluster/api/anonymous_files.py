"""Gives each post under a pseudonym its own copy of a file, with some padding at the end.

So its digest and size, and all that follows from them, differ from those of the same file in a submission or
another post. The padding follows from the request and the cluster's secret: a retry makes the same copy on
any node, and the padding shows nothing about the author.
"""

import codecs
import re
from collections.abc import Sequence
from dataclasses import dataclass
from functools import partial

from documents.encodings import UTF_16_STARTS
from lms_cluster.api.files import FileTransfers
from lms_cluster.api.limits import Deadline
from lms_cluster.classroom import ids
from lms_cluster.classroom.permissions import Principal
from lms_cluster.classroom.questions.posts import load_threads
from lms_cluster.node.replication import Reader
from protos import lms_pb2 as lms
from protos.limits import FILES_MAX
from raft.runtime.secret import ClusterSecret
from storage.state.blobs import owned_file_size
from storage.state.models.threads import Thread

_WIDE_TEXTS = (
    (codecs.BOM_UTF32_LE, "utf-32-le"),
    (codecs.BOM_UTF32_BE, "utf-32-be"),
    (codecs.BOM_UTF16_LE, "utf-16-le"),
    (codecs.BOM_UTF16_BE, "utf-16-be"),
)
_IGNORES_ITS_END = re.compile(rb"%PDF|\x89PNG|OggS|.{8}WAVE|\xff[\xd8\xe2\xe3\xf2\xf3\xfa\xfb]", re.DOTALL)
"""The last are JPEG and MP3."""
_SPACES_ARE_DATA = (".csv", ".tsv", ".yaml", ".yml")
_BLANK_LINES, _LINE_LENGTHS = 4, 120
"""LibreOffice opens a file only if its archive ends within the last 512 bytes."""


@dataclass(eq=False, repr=False)
class AnonymousFiles:
    reader: Reader
    transfers: FileTransfers
    secret: ClusterSecret

    async def replace_in(self, request: lms.PostRequest, token_sha256: bytes, deadline: Deadline) -> None:
        """Stores the copies, and puts them into the request. Files that apply refuses stay as they are.
        Raises LmsError."""
        files: Sequence[lms.File] = request.thread.files or request.reply.files
        if request.copy_anonymous_files:
            files = files or request.query.files
        if not 0 < len(files) <= FILES_MAX or request.preview or request.preview_effects:
            return
        await self.reader.barrier(deadline)
        author = await self.reader.principal(token_sha256, deadline)
        if author.is_staff or await self.reader.read(partial(_shows_name, request, author)):
            return
        for file in files:
            size = self.reader.read_now(partial(owned_file_size, file.sha256, author.username))
            if size and file.size in {0, size}:
                seed = self.secret.sign(f"copy {file.sha256} {author.username} {request.request_id}")
                padded = partial(padded_end, bytes.fromhex(seed), file.name)
                file.sha256, file.size = await self.transfers.copy_with_end(
                    file.sha256, padded, author, token_sha256, deadline
                )


def _shows_name(request: lms.PostRequest, student: Principal) -> bool:
    number = ids.QUERY.number(request.reply.thread_id)
    for thread in load_threads(list(Thread.select().where(Thread.number == number))):
        if first := thread.naming_post_of(student.username):
            return first.shows_name
    is_personal = request.thread.audience == lms.THREAD_AUDIENCE_INSTRUCTORS
    return request.thread.named or request.reply.named or is_personal


def padded_end(seed: bytes, name: str, start: bytes, end: bytes) -> bytes:
    """Returns the end of a file with blank lines, in a form that its programs ignore. An unknown binary
    format stays as it is, because many are read from the end."""
    blanks = "\n".join(" " * (count % _LINE_LENGTHS) for count in (0, *seed[:_BLANK_LINES], 0))
    if end.startswith(b"PK\5\6", -22):  # the comment of a zip archive, such as an office file
        return end[:-2] + len(blanks).to_bytes(2, "little") + blanks.encode()
    if start.startswith(b"ftyp", 4):  # an unused box of MP4
        return end + (8 + len(blanks)).to_bytes(4) + b"free" + blanks.encode()
    if _IGNORES_ITS_END.match(start):
        return end + blanks.encode()
    if not (encoding := _encoding_of(start)):
        return end
    if name.lower().endswith(_SPACES_ARE_DATA):
        blanks = "\n" * (1 + seed[0])
    if "\r\n".encode(encoding) in start:
        blanks = blanks.replace("\n", "\r\n")
    return end + blanks.encode(encoding)


def _encoding_of(start: bytes) -> str:
    """Returns how a text encodes blanks, and nothing for a binary file."""
    wide = [name for mark, name in _WIDE_TEXTS if start.startswith(mark)]
    wide += [name for name, pattern in UTF_16_STARTS if pattern.match(start)]
    return wide[0] if wide else "" if b"\0" in start else "ascii"
