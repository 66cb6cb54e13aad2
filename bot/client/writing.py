"""Previews writes, and saves them with the client's consent and times."""

import copy
from datetime import UTC
from functools import cache
from typing import Any, cast
from uuid import uuid4

from google.protobuf.message import Message

from bot.client.contract import POST_FIELDS, Post
from bot.client.findings import doubtful_files, notes_among
from bot.client.reading import ReadingCalls, class_of, item_class, item_of
from bot.client.reads import note_reads, note_write
from bot.client.types import (
    Receipt,
    effect_from,
    from_message,
    to_message,
    translation,
)
from bot.client.values import TestRun
from bot.core.call_options import PressTimes
from bot.core.context import using
from bot.core.errors import LmsError
from bot.core.previews.effect_values import Person, PlannedAttempt
from bot.core.previews.effects import Consent, EffectsChanged, Preview, report
from bot.core.previews.rehearsal import REHEARSING, EndOfRehearsal
from bot.core.previews.score_changes import ScoreChanges, collect
from bot.core.previews.write_reports import WriteReport, collect_write
from protos import lms_pb2
from protos.effects import digest_of
from protos.errors import FIELD_ERRORS

WRITE_SECONDS = 5.0
_WITH_DEADLINE = frozenset({"submission", "team_submission", "quiz_answer", "quiz_hand_in"})
_SIDE_WRITES = frozenset(
    {"reading", "claim", "thread_mark", "query", "explanation", "rating", "trial", "own_link"}
    | {"push_subscription", "calendar_feed", "mail_setting"}
)
"""Users do not think of these as changes of the course, so Undo passes over them."""


class Calls(ReadingCalls):
    """The base of LmsClient: adds the writes to the reads."""

    async def post[T](self, request_id: str, request: Post[T]) -> Receipt[T]:
        """Makes a write. A retry with the same `request_id` has no further effect."""
        field = POST_FIELDS[type(request).__name__]
        new = to_message(getattr(lms_pb2, field.message_type.name), request)
        response = await self._post(post_request(request_id, new))
        return receipt(response, _result_in(response, field))

    async def _post(
        self, request: lms_pb2.PostRequest, try_seconds: float | None = None
    ) -> lms_pb2.PostResponse:
        """Raises EffectsChanged if the write would do what the user has not agreed to."""
        if self._previews:
            response = await self._preview(_asking_for_report(request), try_seconds)
            report(_preview_in(response))
            return response
        if REHEARSING.get():
            try:
                report(_preview_in(await self._preview(request, try_seconds)))
            except LmsError as error:
                # For example, its files are not uploaded yet.
                if error.code != "UNAVAILABLE":
                    await self._effects(request)
                    raise
            raise EndOfRehearsal
        consent = self.options.consent or Consent()
        try:
            response = await self._save(request, consent, try_seconds)
        except LmsError as error:
            if error.reason not in {
                "EFFECTS_CHANGED",
                "SCORES_WOULD_CHANGE",
                "TEXT_NOT_PREVIEWED",
                "FILE_NEEDS_APPROVAL",
            }:
                raise
            refused_before, consent.refused_request = consent.refused_request, request.request_id
            preview = _preview_in(await self._preview(request, try_seconds))
            if not consent.approve_files_of(preview):
                raise EffectsChanged(preview) from error
            consent.refused_request = refused_before
            return await self._post(request, try_seconds)
        consent.digest, consent.keeps_scores = None, False
        if response.HasField("score_changes"):
            collect(from_message(ScoreChanges, response.score_changes))
        for each in () if request.WhichOneof("data") in _SIDE_WRITES else _reports_in(response):
            collect_write(each)
        return response

    async def _save(
        self, request: lms_pb2.PostRequest, consent: Consent, try_seconds: float | None
    ) -> lms_pb2.PostResponse:
        self.options.shared_reads.clear()
        if first_sent := self.options.times.first_sent:
            request.first_sent.FromSeconds(int(first_sent))
        if consent.only_time:
            request.submission.only_time = True
        digest = consent.digest if consent.effects is None else 0
        keeps_scores = consent.keeps_scores and digest is None
        if consent.effects:
            preview = _preview_in(await self._preview(request, try_seconds))
            digest = digest_of(preview.digests & consent.effects)
        sent = lms_pb2.PostRequest(
            effects_digest=digest,
            refused_request_id=consent.refused_request,
            keep_scores=keeps_scores,
            check_held_work=keeps_scores,
            check_solutions=keeps_scores,
            approved_files=sorted(consent.approved_files),
        )
        sent.MergeFrom(request)
        _add_time_of_press(sent, self.options.times)
        return await self._send(sent, try_seconds)

    async def _preview(self, request: lms_pb2.PostRequest, try_seconds: float | None) -> lms_pb2.PostResponse:
        """The whole response if the post has a preview, and otherwise only its effects."""
        request = _asking_for_effects(request, self.options.consent)
        request.preview = True
        self.options.shared_reads.clear()
        return await self._send(request, try_seconds)

    async def _effects(self, request: lms_pb2.PostRequest) -> Preview:
        """The effects without the scores that change, for the cost of a read."""
        request = _asking_for_effects(request, self.options.consent)
        _add_time_of_press(request, self.options.times)
        preview = _preview_in(await self._send(request, None))
        if preview.digests:
            self.options.shared_reads.clear()
        report(preview)
        return preview

    async def _send(self, request: lms_pb2.PostRequest, try_seconds: float | None) -> lms_pb2.PostResponse:
        del request.then_read[:]
        if ahead := self.options.read_ahead:
            ahead.responses.clear()
            request.then_read.extend(self._request_for(kind, id_) for kind, id_ in ahead.wanted)
        del request.sent_with[:]
        for file in self.options.sent_with:
            request.sent_with.add(name=file.name, sha256=file.sha256)
        with using(REHEARSING, False):
            response = await self._call(
                lambda stub: stub.Post,
                request,
                try_seconds or WRITE_SECONDS,
                self._bearer + self._post_headers,
                writes=not (request.preview or request.preview_effects),
            )
        if ahead:
            ahead.responses.update(zip(map(self._key_of, request.then_read), response.read, strict=False))
        if not (request.preview or request.preview_effects):
            note_write(response.item.id, response.index)
            note_reads([response.item, *response.items], response.index, is_list=False)
        if response.HasField("course_details"):
            self.course_details.note(response.course_details)
        return response

    async def _write[T](self, value: type[T], request_id: str, new: Message, field: str = "") -> Receipt[T]:
        response = await self._post(post_request(request_id, new, field))
        return receipt(response, item_of(value, response.item))


def post_request(request_id: str, new: Message, field: str = "") -> lms_pb2.PostRequest:
    """Puts `new` into the field of its type. `field` is needed only if the request has several such."""
    return lms_pb2.PostRequest(request_id=request_id, **cast(Any, {_field_for(new.DESCRIPTOR, field): new}))


@cache
def _field_for(message: object, field: str) -> str:
    data = lms_pb2.PostRequest.DESCRIPTOR.oneofs_by_name["data"].fields
    (name,) = [each.name for each in data if each.message_type == message and field in {"", each.name}]
    return str(name)


def receipt[T](response: lms_pb2.PostResponse, item: T) -> Receipt[T]:
    why = response.unread
    is_fault = why.reason not in {"NO_TEXT", "PICTURE", "UNKNOWN_FORMAT"}
    return Receipt(
        item,
        response.index,
        response.term,
        skipped_files=tuple(response.skipped_files),
        skipped_count=response.skipped_count,
        notes=tuple(notes_among(response.findings)),
        without_text=bool(why.reason),
        unread=translation(FIELD_ERRORS.get(why.reason, ""), why.english, why.metadata) if is_fault else "",
        test_run=from_message(TestRun, response.test_run) if response.HasField("test_run") else None,
        changed=response.changed,
        teammates=tuple(from_message(Person, teammate) for teammate in response.teammates),
        report=next(iter(_reports_in(response)), WriteReport()),
    )


def _reports_in(response: lms_pb2.PostResponse) -> tuple[WriteReport, ...]:
    return (from_message(WriteReport, response.report),) if response.HasField("report") else ()


def _result_in(response: lms_pb2.PostResponse, post: Any) -> Any:
    """Returns the part of the response that the option `result` of this field of PostRequest names."""
    options = post.GetOptions().Extensions
    match options[lms_pb2.result].split("."):
        case ["nothing"]:
            return None
        case ["item", "id"]:
            return response.item.id
        case ["item", name]:
            is_absent = options[lms_pb2.nullable] and not response.HasField("item")
            return None if is_absent else item_of(item_class(name), response.item)
        case ["items", name]:
            return tuple(item_of(item_class(name), item) for item in response.items)
        case [name]:
            kind, part = class_of(lms_pb2.PostResponse, name), getattr(response, name)
            if isinstance(part, Message):
                return from_message(kind, part)
            return tuple(from_message(kind, each) for each in part)


def _asking_for_report(request: lms_pb2.PostRequest) -> lms_pb2.PostRequest:
    """Some posts, such as imports, report what they would change only if their own field asks for it."""
    request = copy.deepcopy(request)
    data = getattr(request, str(request.WhichOneof("data")))
    if hasattr(data, "dry_run"):
        data.dry_run = True
    return request


def _asking_for_effects(request: lms_pb2.PostRequest, consent: Consent | None) -> lms_pb2.PostRequest:
    """A copy with a new id, because a preview must not get the outcome that is stored for a write."""
    request = copy.deepcopy(request)
    request.request_id, request.preview_effects = uuid4().hex, True
    request.refused_request_id = consent.refused_request if consent else ""
    return request


def _add_time_of_press(request: lms_pb2.PostRequest, times: PressTimes) -> None:
    if request.WhichOneof("data") in _WITH_DEADLINE and times.made_at:
        request.made_at.FromMilliseconds(int(1000 * times.made_at))
    if request.HasField("submission") and times.work:
        arrived_at, shown_at = times.work
        request.work_arrived_at.FromMilliseconds(int(1000 * arrived_at))
        request.work_shown_at.FromMilliseconds(int(1000 * shown_at))


def _preview_in(response: lms_pb2.PostResponse) -> Preview:
    preview = response.preview
    effects = tuple(effect_from(message) for message in preview.effects)
    planned = None
    if preview.HasField("planned_attempt"):
        planned = from_message(PlannedAttempt, preview.planned_attempt)
    return Preview(
        effects,
        frozenset({*(each.digest for each in effects), *preview.further_digests}),
        (from_message(ScoreChanges, response.score_changes),) if response.HasField("score_changes") else (),
        preview.pressed_at.ToDatetime(UTC) if preview.HasField("pressed_at") else None,
        _reports_in(response),
        doubtful_files(response.findings),
        planned,
    )
