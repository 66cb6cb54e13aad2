"""Post: turns a client's request into a command for the log.

The accepting node adds what apply must not compute: time, password hashes, one-time codes, extracted text.
"""

import asyncio
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from functools import partial

from cachetools import FIFOCache

from documents.errors import DAMAGED_CAPTIONS, ExtractionError
from documents.extraction import Extracted
from lms_cluster.api.account_writes import ACCOUNT_POSTS, AccountWrites, has_stored_outcome
from lms_cluster.api.auth import require_permission
from lms_cluster.api.autograder_archives import stored_archive
from lms_cluster.api.extractor import Extractor, ExtractorBusy
from lms_cluster.api.files import FileTransfers, require_size
from lms_cluster.api.gate.early_solution import PUBLISHING_POSTS, early_solution
from lms_cluster.api.gate.gate import Gate, Verdict
from lms_cluster.api.limits import Deadline
from lms_cluster.api.post_modes import MATERIAL_POSTS, PostMode, can_roll_back, mode_of
from lms_cluster.api.student_files import files_in
from lms_cluster.bucket.marks import Marks
from lms_cluster.bucket.moves import Moves
from lms_cluster.classroom.course.details import add_configuration, course_zone, stored_details
from lms_cluster.classroom.materials.materials import is_late_after_solution
from lms_cluster.classroom.operations import POSTS
from lms_cluster.classroom.permissions import principal_of
from lms_cluster.classroom.publishing.publications import with_solutions_of_weeks
from lms_cluster.classroom.rules_versions import GATE_VERSION, LATE_HOLD_VERSION
from lms_cluster.classroom.submissions.submissions import (
    has_unlimited_attempts,
    is_past_due,
    submission_times,
)
from lms_cluster.classroom.validation import Fields
from lms_cluster.classroom.weeks.publication import with_solutions
from lms_cluster.classroom.write_reports import add_finality, restored_by
from lms_cluster.errors import LmsError, lms_error, violation
from lms_cluster.node.previews import Previews
from lms_cluster.node.purge import STRAGGLER_SECONDS
from lms_cluster.node.replication import IN_TOUCH_SECONDS, Proposer, Reader
from protos import lms_pb2 as lms
from protos.command_pb2 import Command, PublishMaterial
from protos.limits import FILE_BYTES_MAX
from storage.state import blobs
from storage.state.bucket_chunks import current_use

SEEN_TOKENS_MAX = 10_000
SEEN_SECONDS = STRAGGLER_SECONDS - IN_TOUCH_SECONDS - 1
"""The check of a session covers the posts that end within this time. A node that is cut off knows of no
erasure, and a later post could enter the log after the other nodes have purged it."""
HOUR_MS = 3_600_000

NOTHING_EXTRACTED = Extracted([], [], 0)
_WITH_TESTS = ("autograder", "trial")
_OF_QUIZ = ("quiz_answer", "quiz_hand_in")
_HAND_INS = ("submission", "team_submission")
_WITH_HOURLY_LIMIT = (*_HAND_INS, *_OF_QUIZ)


@dataclass(eq=False, repr=False)
class Writes:
    proposer: Proposer
    reader: Reader
    previews: Previews
    accounts: AccountWrites
    extractor: Extractor
    gate: Gate
    files: FileTransfers
    submissions_per_hour: int

    def __post_init__(self) -> None:
        self._submitting: Counter[str] = Counter()
        """The number of submissions that are being stored, by student."""
        self._seen = FIFOCache[bytes, Deadline](SEEN_TOKENS_MAX)

    async def post(
        self, request: lms.PostRequest, token_sha256: bytes, deadline: Deadline
    ) -> lms.PostResponse:
        """Returns when the command is durable on a majority and applied here. Raises LmsError."""
        kind, command = _checked_kind(request), self.proposer.command_for(request, token_sha256)
        mode, solution = mode_of(kind, request), None
        if staged := getattr(getattr(request, kind), "staged_sha256", ""):
            await Moves(self.reader, self.proposer).fetch_import(staged, token_sha256, deadline)
        verdict = await self._pass_gate(kind, mode, request, command, deadline)
        if kind == "term":
            request.term.solutions[:] = await self.gate.solutions_of_term(request, token_sha256, deadline)
            if request.term.solutions:  # an older node would ignore them
                await self.proposer.require_nodes_for(POSTS[kind], request)
        if kind in PUBLISHING_POSTS:  # the gate has waited for earlier writes
            solution = await self.reader.read(
                partial(early_solution, request, token_sha256, self.reader.now_ms())
            )
        if solution and mode is PostMode.SAVE:
            others = await self.previews.effects(self._bare_command(kind, request, token_sha256), deadline)
            solution.require_yes(request, command, others.preview.digest)
        files = _used_files(kind, request) if mode is PostMode.SAVE else []
        if needs_mark := await self._needs_mark(files, request.request_id, token_sha256, deadline):
            await Marks(self.reader, self.proposer).add()  # so that an outage refuses the write unstored
        await self._add_holds(kind, request, verdict)
        response = await self._post(kind, mode, request, command, deadline)
        response.findings.extend(verdict.findings)
        if response.HasField("report"):
            await self._complete_report(kind, mode, request, response.report)
        if kind in {"course_details", "undo"} and (details := self.reader.read_now(stored_details)):
            response.course_details.CopyFrom(details)
        if solution and command.preview_effects:
            solution.add_to(response.preview)
        if needs_mark:
            await Marks(self.reader, self.proposer).add()
        elif files:
            # The write is stored. If the bucket is down, the leader marks it later.
            with suppress(LmsError, TimeoutError):
                async with asyncio.timeout(deadline.remaining() / 2):
                    await Marks(self.reader, self.proposer).add()
        return response

    async def _pass_gate(
        self, kind: str, mode: PostMode, request: lms.PostRequest, command: Command, deadline: Deadline
    ) -> Verdict:
        """Puts the yes to its files into the command. Raises LmsError, also if a file needs one."""
        files, approved = await self.gate.files_of(kind, request, command.token_sha256, deadline)
        if mode is not PostMode.SAVE:
            return await self.gate.check(files, deadline)
        if files and kind in MATERIAL_POSTS:  # so that reading a book twice takes no longer than once
            file = _file_with_text(_fill_material(request, Command()))
            if file.sha256 == files[0].exposure.file.sha256:
                self.extractor.begin(
                    file.name, file.sha256, partial(self.reader.contents.for_worker, file.sha256)
                )
        verdict = await self.gate.check(files, deadline)
        verdict.require_no_finding()
        if self.proposer.rules_version() >= GATE_VERSION:
            command.approved_files.extend(approved)
        return verdict

    async def _add_holds(self, kind: str, request: lms.PostRequest, verdict: Verdict) -> None:
        """Names the materials that the publication of a week puts on hold."""
        data, now_ms = getattr(request, kind), self.reader.now_ms()
        if kind == "week_publication":
            data.CopyFrom(await self.reader.read(partial(with_solutions, data, now_ms)))
        elif kind == "publication":
            data.CopyFrom(await self.reader.read(partial(with_solutions_of_weeks, data, now_ms)))
        else:
            return
        data.unapproved_ids.extend(dict.fromkeys(verdict.held_ids))

    async def _complete_report(
        self, kind: str, mode: PostMode, request: lms.PostRequest, report: lms.WriteReport
    ) -> None:
        add_finality(report, POSTS[kind], getattr(request, kind))
        if mode is not PostMode.SAVE:
            report.undo_id = ""
        # Only a preview that has run the undo has checked whose writes these are.
        if mode is not PostMode.FIND_EFFECTS and (undo_ids := list(request.undo.undo_ids)):
            with suppress(LmsError):  # the write is stored, and must not look refused
                report.MergeFrom(await self.reader.read(partial(restored_by, undo_ids)))

    async def _needs_mark(
        self, files: list[str], request_id: str, token_sha256: bytes, deadline: Deadline
    ) -> bool:
        """Whether staff use an upload for the first time, or may repeat such a request. A copy of the course
        that lacks this write would delete the file at any erasure."""
        if not (files and self.reader.read_now(current_use).prefix):
            return False
        author = await self.reader.check_before_write(partial(principal_of, token_sha256), deadline)
        if author.role == lms.ROLE_STUDENT:
            return False
        await self.reader.barrier(deadline)
        return await self.reader.read(
            lambda: blobs.any_unused(files) or has_stored_outcome(author.username, request_id)
        )

    async def _post(
        self, kind: str, mode: PostMode, request: lms.PostRequest, command: Command, deadline: Deadline
    ) -> lms.PostResponse:
        token_sha256 = command.token_sha256
        if kind in _HAND_INS:
            assignment_id = getattr(request, kind).assignment_id
            command.follows_solution = await self._follows_solution(assignment_id, token_sha256, deadline)
        if mode is PostMode.FIND_EFFECTS:
            bare = self._bare_command(kind, request, token_sha256)
            bare.follows_solution = command.follows_solution
            return await self.previews.effects(bare, deadline)
        if kind in ACCOUNT_POSTS:
            return await self.accounts.post(kind, request, token_sha256, deadline)
        if kind in MATERIAL_POSTS:
            return await self._post_material(request, command, deadline)
        if kind in _WITH_TESTS:
            return await self._post_tests(kind, mode, request, command, deadline)
        await self._require_session(token_sha256, deadline)
        if kind == "course_details":
            add_configuration(request.course_details, self.reader.configured)
        if (prepare := POSTS[kind].prepare) is None:
            return await self._propose(kind, mode, request, command, deadline)
        await self.reader.barrier(deadline)
        data, configured = getattr(request, kind), self.reader.configured_zone
        response = await self.reader.read(lambda: prepare(data, course_zone(configured)))
        response.MergeFrom(await self._propose(kind, mode, request, command, deadline))
        return response

    async def _follows_solution(self, assignment_id: str, token_sha256: bytes, deadline: Deadline) -> bool:
        """Whether the work is late and comes after its solution. Before the due date, this takes no wait."""
        if not self.reader.read_now(partial(is_past_due, assignment_id, self.reader.now_ms())):
            return False
        await self._require_session(token_sha256, deadline)
        await self.reader.barrier(deadline)
        if self.proposer.rules_version() < LATE_HOLD_VERSION:
            return False
        now_ms = self.reader.now_ms()
        return await self.reader.read(
            lambda: is_late_after_solution(assignment_id, principal_of(token_sha256).username, now_ms)
        )

    def _bare_command(self, kind: str, request: lms.PostRequest, token_sha256: bytes) -> Command:
        """The command without texts, hashes and codes, on which no effect depends."""
        command = self.proposer.command_for(request, token_sha256)
        part, data = getattr(command, POSTS[kind].name), getattr(request, kind)
        part.SetInParent()
        if kind in MATERIAL_POSTS:
            _fill_material(request, command)
        elif kind in _WITH_TESTS:
            part.request.CopyFrom(data)
        elif kind == "user":
            part.username = data.username
        elif kind == "password_reset":
            part.code.username = data.username
        elif isinstance(data, type(part)):
            part.CopyFrom(data)
        return command

    async def _propose(
        self, kind: str, mode: PostMode, request: lms.PostRequest, command: Command, deadline: Deadline
    ) -> lms.PostResponse:
        """Proposes a request whose message can be copied into the command."""
        declared, data = POSTS[kind], getattr(request, kind)
        for name in declared.optional:
            added = declared.new_fields.get(f"{data.DESCRIPTOR.name}.{name}", 0)
            if self.proposer.rules_version() < added:
                data.ClearField(name)
        await self.proposer.require_nodes_for(declared, request)
        getattr(command, declared.name).CopyFrom(data)
        if mode is PostMode.ROLL_BACK:
            return await self.previews.run(command, deadline)
        command.keep_scores = request.keep_scores and can_roll_back(kind)
        if kind in _WITH_HOURLY_LIMIT:
            with self._below_limit(kind, request, command.token_sha256):
                return await self.proposer.propose(command, deadline)
        return await self.proposer.propose(command, deadline)

    @contextmanager
    def _below_limit(self, kind: str, request: lms.PostRequest, token_sha256: bytes) -> Iterator[None]:
        """Raises LmsError SUBMISSIONS_PER_HOUR and UPLOADS_PER_HOUR, but not for a repeated request, which is
        already stored."""
        now_ms = self.reader.now_ms()

        def view() -> tuple[str, bool, list[int]] | None:
            # A quiz with a limited number of attempts must not wait for the end of the hour.
            if kind in _OF_QUIZ and not has_unlimited_attempts(getattr(request, kind).assignment_id):
                return None
            username = principal_of(token_sha256).username
            times = submission_times(username, now_ms - HOUR_MS)
            return username, has_stored_outcome(username, request.request_id), times

        if (earlier := self.reader.read_now(view)) is None:
            yield
            return
        username, is_retry, times = earlier
        limit = self.submissions_per_hour
        times += [now_ms] * self._submitting[username]
        if not is_retry and len(times) >= limit:
            seconds = (times[-limit] + HOUR_MS - now_ms) / 1000
            raise lms_error("SUBMISSIONS_PER_HOUR", max=limit, retry_seconds=max(1.0, seconds))
        if not is_retry and kind not in _OF_QUIZ and getattr(request, kind).new_file:
            self.files.count_small_file(username)
        self._submitting[username] += 1
        try:
            yield
        finally:
            self._submitting[username] -= 1
            if not self._submitting[username]:
                del self._submitting[username]

    def forget_sessions(self) -> None:
        """Each session is checked again before its next request enters the log."""
        self._seen.clear()

    async def _require_session(self, token_sha256: bytes, deadline: Deadline) -> None:
        """Keeps requests without a session out of the log. Apply checks whether it has ended since."""
        covered = self._seen.get(token_sha256)
        if covered is None or covered.at < deadline.at:
            covered = Deadline.after(SEEN_SECONDS)
            await self.reader.check_before_write(partial(principal_of, token_sha256), deadline)
            self._seen[token_sha256] = covered

    async def _post_material(
        self, request: lms.PostRequest, command: Command, deadline: Deadline
    ) -> lms.PostResponse:
        """Proposes a material with the text of its file. A file that cannot be read is published without a
        text, and the response says what was not read."""
        part = _fill_material(request, command)
        await require_permission(self.reader, command.token_sha256, str(command.WhichOneof("data")), deadline)
        file = _file_with_text(part)
        extracted, unread = NOTHING_EXTRACTED, None
        try:
            extracted = await self._extracted(file, deadline)
        except ExtractionError as error:
            unread = _fault_in(file, error)
        if extracted.damaged_line:
            unread = _fault_in(file, ExtractionError(DAMAGED_CAPTIONS, line=extracted.damaged_line))
        for section in extracted.sections:
            part.sections.add(place=section.place, heading=section.heading, text=section.text)
        response = lms.PostResponse(
            skipped_files=extracted.skipped_files, skipped_count=extracted.skipped_count, unread=unread
        )
        response.MergeFrom(await self.proposer.propose(command, deadline))
        return response

    async def _post_tests(
        self, kind: str, mode: PostMode, request: lms.PostRequest, command: Command, deadline: Deadline
    ) -> lms.PostResponse:
        """Proposes a request with what its archive of tests contains."""
        name, data = POSTS[kind].name, getattr(request, kind)
        await require_permission(self.reader, command.token_sha256, name, deadline)
        part = getattr(command, name)
        part.request.CopyFrom(data)
        part.archive.SetInParent()
        tests = data.settings.tests
        if size := self.reader.read_now(partial(blobs.file_size, tests.sha256)):  # otherwise apply refuses it
            require_size(tests.name, size, FILE_BYTES_MAX)
            content = await self.reader.contents.whole(tests.sha256)
            part.archive.CopyFrom(await self.reader.read(partial(stored_archive, data, content)))
        if mode is PostMode.ROLL_BACK:
            return await self.previews.run(command, deadline)
        return await self.proposer.propose(command, deadline)

    async def _extracted(self, file: lms.File, deadline: Deadline) -> Extracted:
        if not self.reader.read_now(lambda: blobs.file_exists(file.sha256)):
            return NOTHING_EXTRACTED  # apply refuses it
        content = partial(self.reader.contents.for_worker, file.sha256)
        try:
            async with deadline.limit():
                return await self.extractor.extracted(file.name, file.sha256, content)
        except ExtractorBusy as error:
            raise lms_error("TOO_MANY_EXTRACTIONS", retry_seconds=5.0) from error
        except TimeoutError as error:
            raise lms_error("EXTRACTION_RUNNING", file=file.name, retry_seconds=2.0) from error


def _file_with_text(part: PublishMaterial) -> lms.File:
    return part.material.captions if part.material.HasField("captions") else part.material.file


def _fault_in(file: lms.File, error: ExtractionError) -> lms.Text:
    why = violation("file", error.reason, file=file.name, **error.values)
    return lms.Text(english=why.description, reason=why.reason, metadata=why.metadata)


def _used_files(kind: str, request: lms.PostRequest) -> list[str]:
    """The digests of the uploads that the request puts to use."""
    data = getattr(request, kind)
    digests = [each.sha256 for each in files_in(data)]
    digests += [each.sha256 for each in (*request.papers.papers, *request.paper_change.papers)]
    return [each for each in (*digests, getattr(data, "staged_sha256", "")) if each]


def _fill_material(request: lms.PostRequest, command: Command) -> PublishMaterial:
    """Copies a post of a material into the command. Returns the part that gets the extracted text."""
    if request.HasField("material"):
        part, material = command.publish_material, request.material
    elif request.HasField("material_version"):
        command.replace_material.material_id = request.material_version.material_id
        part, material = command.replace_material.version, request.material_version.material
    else:
        new, data = request.scheduled_material, command.schedule_material
        data.scheduled_id, data.material_id = new.scheduled_id, new.material_id
        data.awaited_week_id, data.unpublished = new.awaited_week_id, new.unpublished
        if new.HasField("at"):
            data.at.CopyFrom(new.at)
        part, material = data.version, new.material
    part.CopyFrom(PublishMaterial(material=material))
    return part


def _checked_kind(request: lms.PostRequest) -> str:
    """The field of PostRequest that is set. Raises LmsError INVALID_FIELD."""
    fields = Fields()
    fields.request_id(request.request_id)
    kind = request.WhichOneof("data")
    if kind is None:
        fields.wrong("data", "UNKNOWN_POST")
    fields.done()
    return str(kind)
