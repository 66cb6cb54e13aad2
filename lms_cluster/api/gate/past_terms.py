"""Reads the files that pass from one class to the next. A yes to solutions holds for one class only."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from peewee import fn

from documents.doubts import Cause, Doubt
from documents.file_names import Meant, is_named_as_solution
from documents.hidden.findings import Unseen
from documents.screening import instructions_digest
from lms_cluster.api.gate.exposures import Exposure, of_assignment, of_material
from lms_cluster.classroom.assignments.assignment_versions import current_version
from lms_cluster.classroom.course.term_dates import assignments_in_term
from lms_cluster.classroom.course.term_solutions import version_at_deadline
from protos import lms_pb2 as lms
from storage.state.models.assignments import IS_PUBLISHED, Assignment, AssignmentFile
from storage.state.models.course import CourseTerm
from storage.state.models.materials import Material, is_for_current_class
from storage.state.sets import values

_HIDING_PLACES = frozenset({Unseen.SLIDES, Unseen.TEXT, Unseen.STYLED})


def for_next_class() -> tuple[list[Exposure], set[str]]:
    """Returns the files that a new class would get, and the digests of those that are named as solutions."""
    found, named = [], set()
    for row in Material.select().where(is_for_current_class(), ~Material.unquotable):
        if is_named_as_solution(row.title, row.file_name):
            named.add(row.file_id)
        else:
            file = lms.File(sha256=row.file_id, name=row.file_name)
            found.append(of_material(lms.NewMaterial(title=row.title, file=file)))
    for assignment in assignments_in_term(0).where(IS_PUBLISHED):
        found += [
            *of_assignment(current_version(assignment)),
            *of_assignment(version_at_deadline(assignment)),
        ]
    return [_without_consent(each) for each in found], named


def _without_consent(exposure: Exposure) -> Exposure:
    meant = min(exposure.use.meant, Meant.EXAM)
    return replace(exposure, use=replace(exposure.use, meant=meant, is_from_past_term=True))


def may_be_solution(doubt: Doubt) -> bool:
    """Speaker notes and the like are no more secret for the next class, so such a lecture stays."""
    if doubt.cause is Cause.UNSEEN:
        return not doubt.is_note and bool(doubt.unseen & _HIDING_PLACES)
    return not doubt.is_note and doubt.cause is not Cause.UNCLEAR


def with_past_terms(found: Sequence[Exposure]) -> Iterator[Exposure]:
    """Marks the files that an earlier class has had. The name counts, because a sheet gets new dates."""
    ended = CourseTerm.select(fn.MAX(CourseTerm.number)).where(CourseTerm.ended_ms.is_null(False))
    last_term = ended.scalar() if found else None
    if not last_term:
        yield from found
        return
    is_past = Assignment.past_term > 0
    known = {
        *values(Material.select(Material.file_name).where(Material.after_term < last_term)),
        *values(AssignmentFile.select(AssignmentFile.name).join(Assignment).where(is_past)),
        *map(instructions_digest, values(Assignment.select(Assignment.instructions).where(is_past))),
    }
    for each in found:
        is_known = (each.file.name or each.file.sha256) in known
        yield replace(each, use=replace(each.use, is_from_past_term=True)) if is_known else each
