"""Keeps the solutions that one class has got from the next class.

The accepting node finds the files with solutions (`api/gate/`), so apply only compares digests.
"""

from collections.abc import Collection

from peewee import Expression

from documents.screening import instructions_digest
from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignment_versions import current_version
from lms_cluster.classroom.course.term_dates import assignments_in_term
from protos import lms_pb2 as lms
from storage.state.models.assignments import Assignment, AssignmentVersion, is_published
from storage.state.models.faq import KnownAnswer
from storage.state.models.materials import Material
from storage.state.models.threads import Thread
from storage.state.models.tutor import AnswerCitation
from storage.state.sets import among, values


def stays_with_term(solutions: Collection[str]) -> Expression:
    """A condition on Material: it has solutions, or the tutor may not quote it for another reason."""
    is_secret = Material.unquotable | among(Material.file, sorted(solutions))
    stays: Expression = is_secret & ~Material.withdrawn & (Material.only_term == 0)
    return stays


def version_at_deadline(assignment: Assignment) -> lms.NewAssignment:
    """The assignment as the class had it while it worked on it."""
    replaced_later = AssignmentVersion.select().where(
        AssignmentVersion.assignment == assignment.number, AssignmentVersion.replaced_ms >= assignment.due_ms
    )
    row = replaced_later.order_by(AssignmentVersion.version).first()
    return current_version(assignment) if row is None else lms.NewAssignment.FromString(bytes(row.content))


def hide_solutions(
    assignment: Assignment, copy: lms.NewAssignment, solutions: Collection[str], effects: lms.TermEffects
) -> None:
    """Gives the copy the files or instructions from before the deadline. If those have solutions too, it
    becomes unpublished. Adds either to `effects`."""
    if not (is_published(assignment) and _has_solutions(copy, solutions)):
        return
    before, id_ = version_at_deadline(assignment), ids.ASSIGNMENT.id(assignment.number)
    if any(file.sha256 in solutions for file in copy.files):
        copy.ClearField("files")
        copy.files.extend(before.files)
    if instructions_digest(copy.instructions) in solutions:
        copy.instructions = before.instructions
    copy.unpublished = _has_solutions(copy, solutions)
    (effects.unpublished_copies if copy.unpublished else effects.reverted_copies).append(id_)


def _has_solutions(assignment: lms.NewAssignment, solutions: Collection[str]) -> bool:
    digests = [instructions_digest(assignment.instructions), *(file.sha256 for file in assignment.files)]
    return any(digest in solutions for digest in digests)


def faq_with_solutions(effects: lms.TermEffects) -> list[int]:
    """The threads whose entries quote or discuss an item with solutions, or were added about an assignment
    after its deadline. Entries that quote one of these count too."""
    items = [*effects.materials, *effects.reverted_copies, *effects.unpublished_copies]
    entries = KnownAnswer.select(KnownAnswer.thread).join(Thread)
    found = set(values(entries.where(among(Thread.subject_id, items))))
    for assignment in assignments_in_term(0):
        is_about = Thread.subject_id == ids.ASSIGNMENT.id(assignment.number)
        found.update(values(entries.where(is_about, KnownAnswer.known_ms > assignment.due_ms)))
    sources = [*items, *map(ids.QUERY.id, sorted(found))]
    while sources:
        quoting = AnswerCitation.select(AnswerCitation.thread).where(
            among(AnswerCitation.material_id, sources)
        )
        added = set(values(entries.where(KnownAnswer.thread.in_(quoting)))) - found
        found |= added
        sources = [ids.QUERY.id(thread) for thread in sorted(added)]
    return sorted(found)
