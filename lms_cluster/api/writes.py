"""Post: turns a client's request into a command for the log.

The accepting node adds what apply must not compute: time, password hashes, one-time codes, extracted text.
"""

from __future__ import annotations

from collections import Counter, OrderedDict
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from functools import partial

from lms_cluster.api.auth import Caller, PasswordCheck, Passwords, digest, new_token, require_permission
from lms_cluster.api.limits import Deadline
from lms_cluster.classroom.operations import POSTS, CommandType
from lms_cluster.classroom.people.accounts import credentials_of
from lms_cluster.classroom.people.sign_in_links import links_in_force, users_without_access
from lms_cluster.classroom.permissions import principal_of
from lms_cluster.classroom.submissions.submissions import has_unlimited_attempts, submission_times
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import invalid_field, lms_error
from lms_cluster.node.replication import Proposer, Reader
from lms_cluster.text_extraction import Extracted, ExtractionError
from lms_cluster.text_extraction.sandbox import Extractor, ExtractorBusy
from protos import lms_pb2 as lms
from protos.command_pb2 import (
    AddUser,
    Command,
    CreateLinkCodes,
    LinkCodeDigest,
    PublishMaterial,
    ResetPassword,
    SetPassword,
)
from protos.command_pb2 import Section as SectionMessage
from protos.limits import LINK_CODES_MAX
from storage.state import blobs
from storage.state.history import applied_index
from storage.state.idempotency import find_outcome

SEEN_TOKENS_MAX = 10_000
HOUR_MS = 3_600_000

NOTHING_EXTRACTED = Extracted([], [], 0)

LINK_DAYS = 7
LINK_MS = LINK_DAYS * 24 * 3_600 * 1000
Codes = dict[str, str]
"""One-time codes by username."""


class Writes:
    def __init__(
        self,
        proposer: Proposer,
        reader: Reader,
        accounts: AccountWrites,
        extractor: Extractor,
        submissions_per_hour: int,
    ) -> None:
        self._proposer = proposer
        self._reader = reader
        self._accounts = accounts
        self._extractor = extractor
        self._submissions_per_hour = submissions_per_hour
        self._submitting: Counter[str] = Counter()
        """The number of submissions that are being stored, by student."""
        self._seen: OrderedDict[bytes, None] = OrderedDict()

    async def post(
        self, request: lms.PostRequest, token_sha256: bytes, deadline: Deadline
    ) -> lms.PostResponse:
        """Returns when the command is durable on a majority and applied here. Raises LmsError."""
        kind = _checked_kind(request)
        if kind in self._accounts.kinds:
            return await self._accounts.kinds[kind](request, token_sha256, deadline)
        command = self._proposer.command_for(request, token_sha256)
        if kind == "material":
            return await self._publish(request.material, command, deadline)
        if kind == "material_version":
            return await self._replace(request.material_version, command, deadline)
        await self._require_session(token_sha256, deadline)
        declared, data = POSTS[kind], getattr(request, kind)
        if declared.prepare is None:
            return await self._propose(declared, request, command, deadline)
        await self._reader.barrier(deadline)
        response = await self._reader.read(partial(declared.prepare, data, self._reader.time_zone))
        response.MergeFrom(await self._propose(declared, request, command, deadline))
        return response

    async def _propose(
        self, declared: CommandType, request: lms.PostRequest, command: Command, deadline: Deadline
    ) -> lms.PostResponse:
        """For a request whose message is that of the command."""
        kind = str(request.WhichOneof("data"))
        data = getattr(request, kind)
        if declared.optional:
            added = declared.new_fields[f"{data.DESCRIPTOR.name}.{declared.optional}"]
            if self._proposer.rules_version() < added:
                data.ClearField(declared.optional)
        await self._proposer.require_nodes_for(declared, request)
        getattr(command, declared.name).CopyFrom(data)
        if declared.lateness and self._proposer.all_nodes_know_the_rules():
            command.utc_offset_changes.extend(self._reader.utc_offset_changes())
        if self._has_hourly_limit(kind, request):
            with self._below_limit(request.request_id, command.token_sha256):
                return await self._proposer.propose(command, deadline)
        return await self._proposer.propose(command, deadline)

    def _has_hourly_limit(self, kind: str, request: lms.PostRequest) -> bool:
        """A quiz with a limited number of attempts must not wait for the end of the hour."""
        if kind != "quiz_answer":
            return kind in {"submission", "team_submission"}
        return self._reader.read_now(lambda: has_unlimited_attempts(request.quiz_answer.assignment_id))

    @contextmanager
    def _below_limit(self, request_id: str, token_sha256: bytes) -> Iterator[None]:
        """Raises LmsError SUBMISSIONS_PER_HOUR, but not for a repeated request, which is already stored."""
        now_ms = self._reader.now_ms()

        def view() -> tuple[str, bool, list[int]]:
            username = principal_of(token_sha256).username
            return username, _is_known(username, request_id), submission_times(username, now_ms - HOUR_MS)

        username, known, times = self._reader.read_now(view)
        limit = self._submissions_per_hour
        times += [now_ms] * self._submitting[username]
        if not known and len(times) >= limit:
            seconds = (times[-limit] + HOUR_MS - now_ms) / 1000
            raise lms_error("SUBMISSIONS_PER_HOUR", max=limit, retry_seconds=max(1.0, seconds))
        self._submitting[username] += 1
        try:
            yield
        finally:
            self._submitting[username] -= 1
            if not self._submitting[username]:
                del self._submitting[username]

    async def _require_session(self, token_sha256: bytes, deadline: Deadline) -> None:
        """Keeps requests without a session out of the log. Apply checks whether it has ended since."""
        if token_sha256 not in self._seen:
            await self._reader.principal(token_sha256, deadline)
            if len(self._seen) >= SEEN_TOKENS_MAX:
                self._seen.popitem(last=False)
            self._seen[token_sha256] = None

    async def _publish(self, new: lms.NewMaterial, command: Command, deadline: Deadline) -> lms.PostResponse:
        await require_permission(self._reader, command.token_sha256, "publish_material", deadline)
        return await self._propose_with_text(new, command.publish_material, command, deadline)

    async def _replace(
        self, new: lms.NewMaterialVersion, command: Command, deadline: Deadline
    ) -> lms.PostResponse:
        await require_permission(self._reader, command.token_sha256, "replace_material", deadline)
        command.replace_material.material_id = new.material_id
        return await self._propose_with_text(
            new.material, command.replace_material.version, command, deadline
        )

    async def _propose_with_text(
        self, new: lms.NewMaterial, part: PublishMaterial, command: Command, deadline: Deadline
    ) -> lms.PostResponse:
        """Fills `part` of the command. The response also names the files of an archive that were not read."""
        found = await self._extracted(new.file, deadline) if new.HasField("file") else NOTHING_EXTRACTED
        messages = [SectionMessage(place=s.place, heading=s.heading, text=s.text) for s in found.sections]
        part.CopyFrom(PublishMaterial(material=new, sections=messages))
        response = lms.PostResponse(skipped_files=found.skipped_files, skipped_count=found.skipped_count)
        response.MergeFrom(await self._proposer.propose(command, deadline))
        return response

    async def _extracted(self, file: lms.File, deadline: Deadline) -> Extracted:
        def content() -> bytes:
            return b"".join(blobs.read_file(file.sha256))

        if not self._reader.read_now(lambda: blobs.file_exists(file.sha256)):
            return NOTHING_EXTRACTED  # apply refuses it
        try:
            async with deadline.limit():
                return await self._extractor.extracted(
                    file.name, file.sha256, lambda: self._reader.read(content)
                )
        except ExtractionError as error:
            raise invalid_field("file", error.reason, file=file.name, **error.values) from error
        except ExtractorBusy as error:
            raise lms_error("TOO_MANY_EXTRACTIONS", retry_seconds=5.0) from error
        except TimeoutError as error:
            raise lms_error("EXTRACTION_RUNNING", file=file.name, retry_seconds=2.0) from error


def _checked_kind(request: lms.PostRequest) -> str:
    """The field of PostRequest that is set. Raises LmsError INVALID_FIELD."""
    fields = Fields()
    fields.request_id(request.request_id)
    kind = request.WhichOneof("data")
    if kind is None:
        fields.wrong("data", "UNKNOWN_POST")
    fields.done()
    return str(kind)


class AccountWrites:
    """Writes about accounts."""

    def __init__(
        self,
        proposer: Proposer,
        reader: Reader,
        passwords: Passwords,
        check: PasswordCheck,
    ) -> None:
        self._proposer = proposer
        self._reader = reader
        self._passwords = passwords
        self._check = check
        self.kinds = {
            "user": self._add_user,
            "link_codes": self._create_link_codes,
            "password": self._set_password,
            "password_reset": self._reset_password,
            "password_replacement": self._replace_password,
        }
        """By field of PostRequest."""

    async def _add_user(
        self, request: lms.PostRequest, token_sha256: bytes, deadline: Deadline
    ) -> lms.PostResponse:
        await require_permission(self._reader, token_sha256, "add_user", deadline)
        new = request.user
        password_hash = await self._passwords.hash(new.password, "password") if new.password else ""
        command = self._proposer.command_for(request, token_sha256)
        command.add_user.CopyFrom(
            AddUser(
                username=new.username,
                display_name=new.display_name,
                role=new.role,
                password_hash=password_hash,
            )
        )
        return await self._proposer.propose(command, deadline)

    async def _create_link_codes(
        self, request: lms.PostRequest, token_sha256: bytes, deadline: Deadline
    ) -> lms.PostResponse:
        await require_permission(self._reader, token_sha256, "create_link_codes", deadline)
        command = self._proposer.command_for(request, token_sha256)
        usernames: Iterable[str] = request.link_codes.usernames
        if request.link_codes.newcomers:
            # At most one batch; a further request creates codes for the rest.
            usernames = (await self._reader.read(partial(users_without_access, self._reader.now_ms())))[
                :LINK_CODES_MAX
            ]
        codes = [(username, new_token()) for username in usernames]
        command.create_link_codes.CopyFrom(
            CreateLinkCodes(
                codes=[_link_code_digest(*code) for code in codes],
                lifetime_ms=LINK_MS,
                newcomers=request.link_codes.newcomers,
            )
        )
        return await self._with_codes(command, dict(codes), deadline)

    async def _reset_password(
        self, request: lms.PostRequest, token_sha256: bytes, deadline: Deadline
    ) -> lms.PostResponse:
        await require_permission(self._reader, token_sha256, "reset_password", deadline)
        command = self._proposer.command_for(request, token_sha256)
        username = request.password_reset.username
        return await self._with_new_link(command, command.reset_password, username, deadline)

    async def _replace_password(
        self, request: lms.PostRequest, token_sha256: bytes, deadline: Deadline
    ) -> lms.PostResponse:
        principal = await require_permission(self._reader, token_sha256, "replace_password", deadline)
        command = self._proposer.command_for(request, token_sha256)
        return await self._with_new_link(command, command.replace_password, principal.username, deadline)

    async def _with_new_link(
        self, command: Command, reset: ResetPassword, username: str, deadline: Deadline
    ) -> lms.PostResponse:
        """`reset` is the part of `command` that gets the link."""
        code = new_token()
        reset.CopyFrom(ResetPassword(code=_link_code_digest(username, code), lifetime_ms=LINK_MS))
        return await self._with_codes(command, {username: code}, deadline)

    async def _set_password(
        self, request: lms.PostRequest, token_sha256: bytes, deadline: Deadline
    ) -> lms.PostResponse:
        principal = await require_permission(self._reader, token_sha256, "set_password", deadline)
        new = request.password
        again = partial(_is_known, principal.username, request.request_id)
        if not self._reader.read_now(again):  # a retry: the old password is no longer valid
            await self._check_old(principal.username, new.old_password, token_sha256)
            if new.old_password == new.new_password:
                raise invalid_field("new_password", "PASSWORD_UNCHANGED")
        command = self._proposer.command_for(request, token_sha256)
        password_hash = await self._passwords.hash(new.new_password, "new_password")
        command.set_password.CopyFrom(SetPassword(password_hash=password_hash))
        return await self._proposer.propose(command, deadline)

    async def _check_old(self, username: str, password: str, token_sha256: bytes) -> None:
        """Raises LmsError INVALID_FIELD, and LOCKED after too many wrong ones."""
        known = self._reader.read_now(lambda: credentials_of(username))
        if known is not None and not known.password_hash:
            if password:
                raise invalid_field("old_password", "PASSWORD_NOT_SET")
            return
        password_hash = None if known is None else known.password_hash
        session = Caller("", token_sha256.hex())
        if not await self._check.matches(username, password_hash, password, session):
            raise invalid_field("old_password", "PASSWORD_WRONG")

    async def _with_codes(self, command: Command, codes: Codes, deadline: Deadline) -> lms.PostResponse:
        """Adds the one-time codes to the response. A retry gets the first outcome, in which its own codes are
        not valid."""
        response = await self._proposer.propose(command, deadline)
        digests = {username: digest(code) for username, code in codes.items()}
        in_force = self._reader.read_now(lambda: links_in_force(list(digests.values())))
        for link in response.link_codes:
            if digests.get(link.username) in in_force:
                link.code = codes[link.username]
        return response


def _is_known(username: str, request_id: str) -> bool:
    return find_outcome(username, request_id, applied_index()) is not None


def _link_code_digest(username: str, code: str) -> LinkCodeDigest:
    return LinkCodeDigest(username=username, code_sha256=digest(code))
