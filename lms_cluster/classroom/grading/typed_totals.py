"""A typed total keeps the points by question. The difference is an adjustment of the whole."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from lms_cluster.classroom.standing.stored_grades import StoredGrade
from storage.state.models.working_copies import GradedPart
from storage.state.sets import among, tuples, update_rows


def version_with_scores(versions: Sequence[StoredGrade]) -> int:
    """Returns the version whose scores of the rubric stay, or 0. An excuse has none, so the earlier ones
    return with the next points."""
    return max((each.version for each in versions if not each.excused), default=0)


def adjust_wholes(changes: Mapping[int, int]) -> None:
    """Lets each graded part keep its own adjustment. `changes` are those of the totals, by submission."""
    keys = GradedPart.submission, GradedPart.part
    parts = GradedPart.select(*keys, GradedPart.whole_adjustment)
    parts = parts.where(among(GradedPart.submission, changes), GradedPart.in_grade)
    rows = [(whole + changes[number], number, part) for number, part, whole in sorted(tuples(parts))]
    update_rows([GradedPart.whole_adjustment], keys, rows)
