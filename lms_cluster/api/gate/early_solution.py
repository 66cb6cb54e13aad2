"""Makes an early solution an effect of the post that publishes or schedules it.

Apply does not know this effect. So the accepting node adds it to previews, compares it, and takes it out of
the command's digest again.
"""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from typing import Final

from lms_cluster.api.account_writes import has_stored_outcome
from lms_cluster.api.gate.findings import approval_needed
from lms_cluster.classroom import ids
from lms_cluster.classroom.course.early_solutions import OpenWork, open_work
from lms_cluster.classroom.course.schedule import content_of, publication_ms
from lms_cluster.classroom.effect import Effect, preview_message
from lms_cluster.classroom.permissions import Principal, principal_of
from lms_cluster.classroom.publishing.content_reverses import materials_by_undo
from lms_cluster.classroom.publishing.publications import materials_to_publish
from lms_cluster.classroom.publishing.reverses import publication_by_undo
from lms_cluster.classroom.publishing.states import PUBLISHED, SCHEDULED, State, id_of, state_of
from lms_cluster.classroom.submissions.counted_time import arrival_periods
from lms_cluster.classroom.times import instant_ms
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.command_pb2 import Command
from protos.effects import SHOWS_SOLUTION, digest_of
from storage.state.models.materials import Material
from storage.state.models.schedule import Scheduled

PUBLISHING_POSTS: Final = (
    "material",
    "material_version",
    "scheduled_material",
    "schedule_change",
    "publication",
    "undo",
)
STUDENTS_NAMED: Final = 10


@dataclass(frozen=True, slots=True)
class EarlySolution:
    preview: lms.Preview
    dates: list[int]
    is_at_once: bool
    is_retry: bool
    files: list[lms.File]
    """The file of each effect."""

    def add_to(self, preview: lms.Preview) -> None:
        preview.effects.extend(self.preview.effects)
        preview.digest = digest_of([preview.digest, self.preview.digest])

    def require_yes(self, request: lms.PostRequest, command: Command, others: int) -> None:
        """Puts the yes into the command. `others` is the digest of its other effects. A client that does not
        compare effects approves the file instead, and what it schedules is put on hold later. Raises LmsError
        EFFECTS_CHANGED, FILE_NEEDS_APPROVAL."""
        can_ask = request.HasField("effects_digest") or request.check_solutions
        is_agreed = request.effects_digest == digest_of([others, self.preview.digest])
        if can_ask and not (is_agreed or self.is_retry):
            raise lms_error("EFFECTS_CHANGED")
        if self.is_at_once and not (can_ask or self.is_retry):
            for file, effect in zip(self.files, self.preview.effects, strict=False):
                if file.sha256 not in request.approved_files:
                    raise approval_needed(file, effect.text.english.rstrip("."))
        for each in (request, command):
            if each.HasField("effects_digest"):
                each.effects_digest = others
        ends_hold = self.is_at_once and request.HasField("schedule_change")
        if is_agreed or ends_hold:
            command.agreed_dates.extend(self.dates)


def early_solution(request: lms.PostRequest, token_sha256: bytes, now_ms: int) -> EarlySolution | None:
    """Reads what one of the PUBLISHING_POSTS would give away. Raises LmsError without a session."""
    author = principal_of(token_sha256)
    if not author.is_staff:
        return None
    found = [
        (material, at_ms, work)
        for material, at_ms in _publications(request, author)
        if material is not None and at_ms is not None
        for work in open_work(material, max(now_ms, at_ms and publication_ms(at_ms, arrival_periods())))
    ]
    if not found:
        return None
    return EarlySolution(
        preview_message([_effect(material, work, author) for material, _, work in found]),
        [digest for *_, work in found for digest in work.digests()],
        is_at_once=any(at_ms <= now_ms for _, at_ms, _ in found),
        is_retry=has_stored_outcome(author.username, request.request_id),
        files=[material.file for material, *_ in found],
    )


def _publications(
    request: lms.PostRequest, author: Principal
) -> Iterable[tuple[lms.NewMaterial | None, int | None]]:
    if request.HasField("undo"):
        return _by_undo(request.undo, author.username)
    if request.HasField("publication"):
        return materials_to_publish(request.publication)
    return [_publication(request)]


def _by_undo(undo: lms.NewUndo, author: str) -> Iterator[tuple[lms.NewMaterial, int | None]]:
    """The materials that return, and the earlier files that students get again."""
    publication = publication_by_undo(undo, author)
    yield from materials_to_publish(publication)
    states = {each.item_id: State(each.state, instant_ms(each.at) or 0) for each in publication.items}
    for item, material in materials_by_undo(undo, author):
        state = states.get(id_of(item), state_of(item))
        is_other = getattr(item, "file_id", None) != material.file.sha256 or state != state_of(item)
        if is_other and state.kind in {PUBLISHED, SCHEDULED} and not state.stopped:
            yield material, state.at_ms


def _publication(request: lms.PostRequest) -> tuple[lms.NewMaterial | None, int | None]:
    """Returns the material, and when students get it. 0 means at once."""
    if request.HasField("material"):
        return request.material, 0
    if request.HasField("material_version"):
        new = request.material_version
        old = Material.get_or_none(number=ids.MATERIAL.number(new.material_id), only_term=0)
        # Another title or topic gives nothing away, and the publication of a hidden one checks it.
        is_harmless = old and (old.withdrawn or old.file_id == new.material.file.sha256)
        return None if is_harmless else new.material, 0
    if request.HasField("scheduled_material"):
        waiting = request.scheduled_material
        if waiting.awaited_week_id or waiting.unpublished or not waiting.HasField("at"):
            return None, None  # its publication checks it
        return waiting.material, instant_ms(waiting.at)
    change = request.schedule_change
    row = Scheduled.get_or_none(number=ids.SCHEDULED.number(change.scheduled_id))
    return content_of(row).material if row and change.HasField("at") else None, instant_ms(change.at)


def _effect(material: lms.NewMaterial, work: OpenWork, author: Principal) -> Effect:
    students = sorted(work.dates, key=lambda name: (-work.dates[name].due_ms, name))
    shows_extra_time = work.assignment.limit_minutes and not author.may(lms.PERMISSION_EXTENSIONS)
    named = 0 if shows_extra_time else STUDENTS_NAMED
    return Effect(
        SHOWS_SOLUTION,
        work.digests(),
        text=material.title,
        title=work.assignment.title,
        count=len(students),
        students=students[:named] + ["…"] * (len(students) > named),
    )
