"""Checks the files of a write on the accepting node, and those of a scheduled item on the leader.

Apply does not check them, so `documents/` can improve without a new version of the rules.
"""

from collections.abc import Collection, Sequence
from dataclasses import dataclass, field
from functools import partial

from documents.doubts import Cause, Doubt
from documents.file_names import Meant, task_solved_by
from lms_cluster.api.account_writes import has_stored_outcome
from lms_cluster.api.gate import exposures, past_terms
from lms_cluster.api.gate.exposures import Exposure
from lms_cluster.api.gate.findings import findings_of, refusal_for
from lms_cluster.api.gate.inspector import Inspector
from lms_cluster.api.limits import Deadline
from lms_cluster.classroom.course.schedule import content_of
from lms_cluster.classroom.file_approvals import approved_among
from lms_cluster.classroom.gradebook.staged_import import read_staged
from lms_cluster.classroom.operations import POSTS
from lms_cluster.classroom.permissions import principal_of
from lms_cluster.errors import LmsError, lms_error
from lms_cluster.node.replication import Reader
from protos import lms_pb2 as lms
from protos.command_pb2 import Command
from storage.state import blobs
from storage.state.models.assignments import Assignment, AssignmentFile
from storage.state.models.materials import Material
from storage.state.models.schedule import Scheduled, is_waiting
from storage.state.models.sync import FileDecision
from storage.state.sets import among, tuples, values


@dataclass(frozen=True, slots=True)
class Unapproved:
    """A file without a yes."""

    exposure: Exposure
    doubts: list[Doubt]
    """Those that follow from the rest of the course."""
    neighbours: list[lms.File]


@dataclass(slots=True)
class Verdict:
    findings: list[lms.Finding] = field(default_factory=list)
    held_ids: list[str] = field(default_factory=list)
    """The stored items with a finding."""

    def require_no_finding(self) -> None:
        """Raises LmsError FILE_NEEDS_APPROVAL, unless the write can put each such file on hold."""
        for finding in self.findings:
            if not (finding.is_note or finding.on_hold):
                raise refusal_for(finding)


class Gate:
    """Belongs to one event loop. Call `close` at the end."""

    def __init__(self, reader: Reader) -> None:
        self._reader = reader
        self._inspector = Inspector(reader.contents)

    async def files_of(
        self, kind: str, request: lms.PostRequest, token_sha256: bytes, deadline: Deadline
    ) -> tuple[list[Unapproved], list[str]]:
        """Returns the files to check, and the digests whose yes the write stores. Raises LmsError."""
        if not exposures.may_expose(kind, request):
            return [], []
        await self._reader.barrier(deadline)
        return await self._reader.read(partial(_files_of, kind, request, token_sha256))

    async def check(self, files: Sequence[Unapproved], deadline: Deadline) -> Verdict:
        """Raises LmsError if a file is not read by the deadline. A retry continues with it."""
        verdict = Verdict()
        for each in files:
            exposure = each.exposure
            doubts = await self._doubts(each, deadline)
            verdict.findings += findings_of(exposure, doubts)
            if exposure.item_id and not all(doubt.is_note for doubt in doubts):
                verdict.held_ids.append(exposure.item_id)
        return verdict

    async def solutions_of_term(
        self, request: lms.PostRequest, token_sha256: bytes, deadline: Deadline
    ) -> list[str]:
        """The digests that a new term keeps from its class. Raises LmsError, like `check`."""
        await self._reader.barrier(deadline)
        files, solutions = await self._reader.read(partial(_for_next_class, request, token_sha256))
        for each in files:
            if any(map(past_terms.may_be_solution, await self._doubts(each, deadline))):
                solutions.add(each.exposure.file.sha256)
        return sorted(solutions)

    async def complete_scheduled(self, command: Command, deadline: Deadline) -> bool:
        """Adds the holds to a command that is due. Returns False if it must wait, because a file is still
        being read."""
        item_id = command.publish_scheduled.scheduled_id or command.publish_scheduled_week.week_id
        if not item_id:
            return True
        try:
            files = await self._reader.read(lambda: _unapproved(exposures.of_item(item_id), ()))
            held_ids = (await self.check(files, deadline)).held_ids
        except LmsError:
            return False
        if command.HasField("publish_scheduled"):
            command.publish_scheduled.needs_approval = bool(held_ids)
        else:
            command.publish_scheduled_week.unapproved_ids.extend(dict.fromkeys(held_ids))
        return True

    def forget(self) -> None:
        """Findings quote their files."""
        self._inspector.forget()

    async def close(self) -> None:
        await self._inspector.close()

    async def _doubts(self, unapproved: Unapproved, deadline: Deadline) -> list[Doubt]:
        try:
            async with deadline.limit():
                return [*await self._doubts_inside(unapproved), *unapproved.doubts]
        except TimeoutError as error:
            raise lms_error(
                "EXTRACTION_RUNNING", file=unapproved.exposure.file.name, retry_seconds=2.0
            ) from error

    async def _doubts_inside(self, unapproved: Unapproved) -> list[Doubt]:
        file, text = unapproved.exposure.file, unapproved.exposure.text
        if text is not None:
            return await self._inspector.doubts_about_text(file.sha256, text, unapproved.exposure.use)
        between = await self._inspector.doubts_between(unapproved.neighbours)
        return [
            *await self._inspector.doubts_about(file, unapproved.exposure.use),
            *(
                Doubt(each.cause, each.quote, neighbour=each.neighbour)
                for each in between
                if each.members == (file.name,)
            ),
        ]


def _files_of(kind: str, request: lms.PostRequest, token_sha256: bytes) -> tuple[list[Unapproved], list[str]]:
    author = principal_of(token_sha256)
    if not author.is_staff or has_stored_outcome(author.username, request.request_id):
        return [], []
    try:
        POSTS[kind].require_role(author)
        if kind in exposures.IMPORTS:
            found = exposures.of_import(
                read_staged(getattr(request, kind).staged_sha256, author.username), author.username
            )
        else:
            found = exposures.exposures_of(kind, request, author.username)
    except LmsError:
        return [], []  # apply refuses it
    agreed = set(request.approved_files)
    # A yes to an attachment is no yes to a material. A sync gives its own before it uploads.
    lasting = (
        agreed
        if kind == "sync_records"
        else agreed & {each.file.sha256 for each in found if each.use.is_filtered}
    )
    return _unapproved(found, agreed), sorted(lasting)


def _for_next_class(request: lms.PostRequest, token_sha256: bytes) -> tuple[list[Unapproved], set[str]]:
    author = principal_of(token_sha256)
    POSTS["term"].require_role(author)
    if has_stored_outcome(author.username, request.request_id):
        return [], set()
    found, named = past_terms.for_next_class()
    return _in_course(found), named


def _unapproved(found: Sequence[Exposure], agreed: Collection[str]) -> list[Unapproved]:
    stored = approved_among(each.file.sha256 for each in found if each.use.is_filtered)
    left = [each for each in found if each.file.sha256 not in {*agreed, *stored}]
    return _in_course(list(past_terms.with_past_terms(left)))


def _in_course(left: Sequence[Exposure]) -> list[Unapproved]:
    for_class = [each.file.sha256 for each in left if _is_compared(each)]
    names = _names_in_course() if for_class else []
    kept_private = FileDecision.select(FileDecision.content, FileDecision.path).where(
        ~FileDecision.publish, among(FileDecision.content, for_class)
    )
    private = dict(tuples(kept_private))
    return [Unapproved(each, _doubts_in_course(each, names, private), _with_sizes(each)) for each in left]


def _is_compared(exposure: Exposure) -> bool:
    return exposure.use.is_for_class and exposure.use.meant is not Meant.SOLUTIONS and exposure.text is None


def _doubts_in_course(exposure: Exposure, names: Sequence[str], private: dict[str, str]) -> list[Doubt]:
    if not _is_compared(exposure):
        return []
    if path := private.get(exposure.file.sha256):
        return [Doubt(Cause.PRIVATE, path)]
    task = task_solved_by(exposure.file.name, [*names, *(each.name for each in exposure.beside)])
    return [Doubt(Cause.SOLVES, task)] if task else []


def _names_in_course() -> list[str]:
    materials = Material.select(Material.file_name).where(Material.only_term == 0)
    tasks = AssignmentFile.select(AssignmentFile.name).join(Assignment).where(Assignment.past_term == 0)
    waiting = Scheduled.select(Scheduled.content).where(is_waiting(), Scheduled.file.is_null(False))
    names = [*values(materials), *values(tasks), *(content_of(row).material.file.name for row in waiting)]
    return list(filter(None, names))


def _with_sizes(exposure: Exposure) -> list[lms.File]:
    files = (*exposure.beside, exposure.file) if exposure.beside else ()
    return [
        lms.File(sha256=each.sha256, name=each.name, size=blobs.file_size(each.sha256) or 0) for each in files
    ]
