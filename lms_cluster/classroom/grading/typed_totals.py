"""What a total that is typed without its criteria does to their scores.

The scores stay, and the difference is an adjustment of the whole. Only the score of a rubric with one
criterion follows the total. Rules 15 also corrected one of several, if only that one could explain it.
"""

from collections import Counter
from collections.abc import Collection, Mapping, Sequence

from lms_cluster.classroom.autograding.points import criterion_points
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.points import Scores
from lms_cluster.classroom.rules_versions import KEPT_CRITERIA_VERSION, TYPED_CRITERIA_VERSION
from lms_cluster.classroom.standing.grade_versions import LINE_SCORE
from lms_cluster.classroom.standing.mark_points import amounts
from lms_cluster.classroom.standing.markings import maximums
from lms_cluster.classroom.standing.stored_grades import (
    NewVersion,
    StoredGrade,
    StoredMarks,
    grades_of,
    parts_by_version,
    stored_marks,
)
from protos import lms_pb2 as lms
from storage.state.models.assignments import Assignment
from storage.state.models.grading import RubricScore
from storage.state.models.working_copies import GradedPart
from storage.state.sets import among, tuples, update_rows


def version_with_scores(versions: Sequence[StoredGrade]) -> int:
    """Returns the version whose scores of the rubric stay, or 0. An excuse has none, so the earlier ones
    return with the next points."""
    return max((each.version for each in versions if not each.excused), default=0)


class TypedTotals:
    """Corrects the scores of some submissions for one assignment. `newest` has their newest versions."""

    def __init__(
        self, assignment: Assignment, newest: Collection[tuple[int, int]], context: ApplyContext
    ) -> None:
        is_known = newest and context.version >= TYPED_CRITERIA_VERSION
        self._maximums = maximums(assignment) if is_known else {}
        if context.version >= KEPT_CRITERIA_VERSION and len(self._maximums) > 1:
            self._maximums = {}
        newest = newest if self._maximums else ()
        self._scores = parts_by_version([number for number, _ in newest], RubricScore.place, LINE_SCORE)
        self._marks = stored_marks(newest if self._scores else ())
        self._tested = criterion_points(assignment, 0).keys() if self._scores else ()

    def corrected(self, row: NewVersion) -> NewVersion:
        """Takes a row that copies its scores. Returns it with scores of its own if its total corrects any."""
        scores = dict(self._scores.get((row.submission, row.scores_from), ()))
        if not scores or scores.keys() != set(range(len(self._maximums))):
            return row
        by_marks = Counter[str]()
        for _, content in self._marks.get((row.submission, row.version - 1), StoredMarks()).rows:
            for criterion, amount in amounts(lms.Mark.FromString(content).comment):
                by_marks[criterion if criterion in self._maximums else ""] += amount
        change = row.scoring.earned - max(0, sum(scores.values()) + by_marks[""])
        before = dict(self._scores.get((row.submission, row.scores_from - 1), ()))
        room = {}
        for place, (name, most) in enumerate(self._maximums.items()):
            score = scores[place]
            if name in self._tested:
                room[place] = 0
            elif len(scores) == 1:
                room[place] = most - score if change > 0 else score
            elif change > 0:
                room[place] = most + by_marks[name] - score
            else:  # A lower total cannot say where points were lost, but it can take back the last raise.
                room[place] = score - before.get(place, score)
        if not (moves := _only_split(abs(change), {place: each for place, each in room.items() if each > 0})):
            return row
        sign = 1 if change > 0 else -1
        new = [(place, score + sign * moves.get(place, 0)) for place, score in scores.items()]
        return row._replace(scores=new, scores_from=0)

    def restored(self, row: NewVersion, version: int) -> NewVersion:
        """For a row that undoes the total after this version: takes back what that total has corrected."""
        before: Scores = self._scores.get((row.submission, version), ())
        after, now = (self._scores.get((row.submission, each), ()) for each in (version + 1, row.scores_from))
        return row._replace(scores=before, scores_from=0) if before and before != after == now else row


def with_kept_scores(
    row: NewVersion, old_total: int, assignment: Assignment, context: ApplyContext
) -> NewVersion:
    """For the next version of one grade, which has only a total."""
    row = row._replace(scores_from=version_with_scores(grades_of([row.submission])))
    row = TypedTotals(assignment, [(row.submission, row.version - 1)], context).corrected(row)
    if not row.scores:
        adjust_wholes({row.submission: row.scoring.earned - old_total})
    return row


def _only_split(amount: int, room: Mapping[int, int]) -> Mapping[int, int]:
    """Returns the places that take the amount: all with their whole room, or the only one with enough."""
    if amount and amount == sum(room.values()):
        return room
    fitting = [place for place, each in room.items() if 0 < amount <= each]
    return {fitting[0]: amount} if len(fitting) == 1 else {}


def adjust_wholes(changes: Mapping[int, int]) -> None:
    """Lets each graded part keep its own adjustment. `changes` are those of the totals, by submission."""
    keys = GradedPart.submission, GradedPart.part
    parts = GradedPart.select(*keys, GradedPart.whole_adjustment)
    parts = parts.where(among(GradedPart.submission, changes), GradedPart.in_grade)
    rows = [(whole + changes[number], number, part) for number, part, whole in sorted(tuples(parts))]
    update_rows([GradedPart.whole_adjustment], keys, rows)
