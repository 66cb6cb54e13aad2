"""Reads which files a write would give to students, now or later."""

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace

from documents.formats import Format, format_of
from documents.screening import (
    AS_ANSWER,
    AS_FEEDBACK,
    AS_POST,
    Use,
    as_material,
    as_task,
    instructions_digest,
)
from lms_cluster.api.student_files import files_in
from lms_cluster.classroom import ids
from lms_cluster.classroom.amendments.assignment_reversal import assignments_by_undo
from lms_cluster.classroom.assignments.assignment_versions import current_version
from lms_cluster.classroom.course.schedule import content_of
from lms_cluster.classroom.materials.materials import material_item
from lms_cluster.classroom.publishing.content_reverses import materials_by_undo
from lms_cluster.classroom.publishing.reverses import publication_by_undo
from lms_cluster.classroom.publishing.states import (
    PUBLISHED,
    SCHEDULED,
    Item,
    current_items,
    id_of,
    state_of,
    waiting_row_of,
)
from lms_cluster.classroom.week_members import unpublished_assignments, unpublished_materials
from protos import lms_pb2 as lms
from storage.state import blobs
from storage.state.models.assignments import Assignment
from storage.state.models.materials import Material
from storage.state.models.threads import Thread
from storage.state.models.weeks import Week

PUBLICATIONS = ("publication", "week_publication", "schedule_change", "undo")
"""These posts name stored items."""
ITEMS = ("material", "material_version", "scheduled_material", "assignment", "quiz", "assignment_change")
FEEDBACK = ("grade", "exact_grade", "team_grade")
IMPORTS = ("grade_import", "exact_grade_import")
MESSAGES = ("thread", "reply", "answer", "query")
NOT_FROM_STAFF = ("submission", "team_submission", "staff_submission", "autograder", "trial")
"""Their files are the work of students, or tests, which students never get."""


@dataclass(frozen=True, slots=True)
class Exposure:
    """A file that students would get."""

    file: lms.File
    use: Use
    text: bytes | None = None
    """The instructions of an assignment, which count as a file without a name."""
    beside: Sequence[lms.File] = ()
    """The files that it comes with."""
    item_id: str = ""
    """Of a stored item."""
    can_be_held: bool = False
    """It is a material of a week, whose other items need not wait for it."""


def may_expose(kind: str, request: lms.PostRequest) -> bool:
    """Needs no rows, so that other posts pay nothing for the gate."""
    if kind in (*PUBLICATIONS, *ITEMS, "sync_records"):
        return True
    if kind in IMPORTS:
        return bool(getattr(request, kind).staged_sha256)
    return kind not in NOT_FROM_STAFF and any(files_in(getattr(request, kind)))


def exposures_of(kind: str, request: lms.PostRequest, author: str) -> list[Exposure]:
    """Leaves out the files that apply refuses because the author has not uploaded them: their findings
    would quote somebody else's file."""
    if kind in PUBLICATIONS:
        return [*_of_stored(kind, request, author), *_of_restored(request.undo, author)]
    sent_with = _own(request.sent_with, author)
    return [
        replace(each, beside=(*_own(each.beside, author), *sent_with)) if not each.item_id else each
        for each in _of_sent(kind, request)
        if each.item_id or each.text or _own([each.file], author)
    ]


def of_import(staged: lms.StagedImport, author: str) -> list[Exposure]:
    """A PDF for one student is taken for their own annotated work. Those of a whole class would take minutes
    to read."""
    files = [file for each in staged.feedback for file in each.files]
    copies = Counter(file.sha256 for file in files)
    doubtful = {
        file.sha256: file
        for file in files
        if format_of(file.name) is not Format.PDF or copies[file.sha256] > 1
    }
    return [Exposure(file, AS_FEEDBACK) for file in _own(doubtful.values(), author)]


def of_item(item_id: str) -> list[Exposure]:
    """The files that the publication of this item or week gives to students."""
    return [each for item in current_items([item_id]).values() for each in _of_item(item)]


def _own(files: Iterable[lms.File], author: str) -> list[lms.File]:
    return [file for file in files if blobs.owned_file_size(file.sha256, author) is not None]


def _of_stored(kind: str, request: lms.PostRequest, author: str) -> Iterator[Exposure]:
    wanted = _as_publication(kind, request, author)
    items = current_items([each.item_id for each in wanted.items])
    for each in wanted.items:
        item = items.get(each.item_id)
        if item is None or each.state not in {PUBLISHED, SCHEDULED} or state_of(item).kind == PUBLISHED:
            continue
        for exposure in _of_item(item):
            # Whoever schedules a week is asked now, and not surprised at its time.
            yield replace(exposure, can_be_held=exposure.can_be_held and each.state == PUBLISHED)


def _of_restored(undo: lms.NewUndo, author: str) -> Iterator[Exposure]:
    """A file that an undo brings back enters its item again."""
    for item, material in materials_by_undo(undo, author):
        present = stored_material(item)
        if present is None or _identity(present.file) != _identity(material.file):
            yield replace(of_material(material), item_id=id_of(item))
    for change in assignments_by_undo(undo, author):
        yield from (replace(each, item_id=change.assignment_id) for each in _of_change(change))


def _as_publication(kind: str, request: lms.PostRequest, author: str) -> lms.NewPublication:
    if kind == "publication":
        return request.publication
    if kind == "undo":
        return publication_by_undo(request.undo, author)
    wanted, week, change = lms.NewPublication(), request.week_publication, request.schedule_change
    if week.now or week.HasField("at"):
        wanted.items.add(item_id=week.week_id, state=PUBLISHED if week.now else SCHEDULED)
    if change.HasField("at"):
        wanted.items.add(item_id=change.scheduled_id, state=SCHEDULED)
    return wanted


def _of_item(item: Item) -> Iterator[Exposure]:
    if isinstance(item, Week):
        for row in unpublished_materials(item.number):
            exposure = of_material(content_of(row).material)
            yield replace(exposure, item_id=ids.SCHEDULED.id(row.number), can_be_held=True)
        for assignment in unpublished_assignments(item.number):
            yield from _of_item(assignment)
    elif isinstance(item, Assignment):
        yield from (replace(each, item_id=id_of(item)) for each in of_assignment(current_version(item)))
    elif (material := stored_material(item)) is not None:
        yield replace(of_material(material), item_id=id_of(item))


def stored_material(item: Item) -> lms.NewMaterial | None:
    if row := waiting_row_of(item):
        material = content_of(row).material
    elif isinstance(item, Material):
        stored = material_item(item).material
        material = lms.NewMaterial(title=stored.title, file=stored.file)
    else:
        return None
    return material if material.file.sha256 else None


def _of_sent(kind: str, request: lms.PostRequest) -> Iterable[Exposure]:
    data = getattr(request, kind)
    if kind in {"assignment", "quiz"}:
        return of_assignment(data)
    if kind == "assignment_change":
        return _of_change(data)
    if kind in ITEMS:
        return _of_new_material(kind, request)
    if kind == "sync_records":
        return [Exposure(each.file, Use()) for each in data.embedded_files.embedded]
    use = AS_FEEDBACK if kind in FEEDBACK else AS_POST if _is_for_class(kind, request) else AS_ANSWER
    return [Exposure(file, use) for file in files_in(data)]


def of_material(material: lms.NewMaterial) -> Exposure:
    return Exposure(material.file, as_material(material.title, material.file.name))


def _of_new_material(kind: str, request: lms.PostRequest) -> list[Exposure]:
    """A file that its material has already is checked only if the write gives it a time."""
    if kind == "material":
        return [of_material(request.material)]
    data, scheduled = getattr(request, kind), request.scheduled_material
    exposure = of_material(data.material)
    for item in current_items([scheduled.scheduled_id or data.material_id]).values():
        old = stored_material(item)
        if old is not None and _identity(old.file) == _identity(exposure.file):
            gets_time = scheduled.HasField("at") and not (scheduled.awaited_week_id or scheduled.unpublished)
            return [replace(exposure, item_id=id_of(item))] if gets_time else []
    return [exposure]


def of_assignment(assignment: lms.NewAssignment) -> list[Exposure]:
    found = [Exposure(file, as_task(assignment.title), beside=assignment.files) for file in assignment.files]
    # The first lines of instructions are no title, unlike those of a file.
    if (text := assignment.instructions.strip().encode()) and not assignment.HasField("quiz"):
        found.append(Exposure(lms.File(sha256=instructions_digest(assignment.instructions)), Use(), text))
    return found


def _of_change(change: lms.NewAssignmentChange) -> list[Exposure]:
    kept = {_identity(each.file) for each in of_item(change.assignment_id)}
    return [each for each in of_assignment(change.assignment) if _identity(each.file) not in kept]


def _identity(file: lms.File) -> tuple[str, str | None]:
    """The format decides which parts are removed, so under another ending students get another file."""
    return file.sha256, format_of(file.name)


def _is_for_class(kind: str, request: lms.PostRequest) -> bool:
    if kind == "thread":
        return request.thread.audience == lms.THREAD_AUDIENCE_CLASS
    if kind != "reply" or request.reply.private:
        return False
    thread = Thread.get_or_none(Thread.number == ids.QUERY.number(request.reply.thread_id))
    return thread is not None and thread.audience == lms.THREAD_AUDIENCE_CLASS
