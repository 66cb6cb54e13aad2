"""Points in requests: whole points with hundredths, bonus points, and the scores of a rubric."""

from collections.abc import Sequence

from lms_cluster.classroom.validation import Fields
from protos import lms_pb2 as lms
from protos.limits import POINTS_MAX
from storage.state.connection import PARAMETER, CompiledSelect
from storage.state.models.assignments import Assignment, RubricLine

Scores = Sequence[tuple[int, int]]
"""(place of the rubric line, hundredths of a point); empty without a rubric."""
_rubric = CompiledSelect(
    RubricLine.select().where(RubricLine.assignment == PARAMETER).order_by(RubricLine.place)
)


def hundredths_of(
    data: lms.NewGrade | lms.ImportedGrade | lms.RubricScore | lms.NewAssignment | lms.QuizQuestion,
) -> int:
    """The points in a request, in hundredths of a point."""
    return 100 * data.points + data.hundredths


def points_text(hundredths: int) -> str:
    """Returns "14" for 1400, and "13.5" for 1350."""
    whole, rest = divmod(hundredths, 100)
    return f"{whole}.{rest:02}".rstrip("0").rstrip(".")


def _check_points(
    data: lms.NewGrade | lms.RubricScore, maximum: int, fields: Fields, field: str, *, bonus: bool
) -> None:
    if data.hundredths > 99:
        fields.wrong("hundredths", "OUT_OF_RANGE", min=0, max=99, sent=data.hundredths)
    most = 100 * POINTS_MAX if bonus else maximum
    if hundredths_of(data) > most:
        fields.wrong(
            field, "OUT_OF_RANGE", min=0, max=points_text(most), sent=points_text(hundredths_of(data))
        )


def checked_points(data: lms.NewGrade, assignment: Assignment, fields: Fields) -> Scores:
    """Validates the points of a grade, and returns its rubric scores."""
    if data.feedback_only or data.excused:
        if data.points or data.hundredths or data.rubric or (data.feedback_only and data.excused):
            reason = "POINTS_WITH_FEEDBACK_ONLY" if data.feedback_only else "POINTS_WITH_EXCUSED"
            fields.wrong("points", reason)
        return []
    _check_points(data, assignment.maximum, fields, "points", bonus=data.bonus)
    if not data.rubric:
        return []
    return checked_scores(data, rubric_of(assignment), fields)


def rubric_of(assignment: Assignment) -> list[RubricLine]:
    return list(_rubric.rows(assignment.number))


def checked_scores(
    data: lms.NewGrade | lms.ImportedGrade,
    rubric: Sequence[RubricLine],
    fields: Fields,
    row: str = "",
    adjustment: int = 0,
) -> Scores:
    """Validates and returns the scores for each line of the rubric. `row` is the prefix of invalid fields."""
    if not rubric:
        fields.wrong(f"{row}rubric", "NO_RUBRIC")
        return []
    criteria = [line.criterion for line in rubric]
    if sorted(score.criterion for score in data.rubric) != sorted(criteria):
        fields.wrong(f"{row}rubric", "RUBRIC_INCOMPLETE", criteria=", ".join(criteria))
        return []
    given = {score.criterion: score for score in data.rubric}
    for line in rubric:
        _check_points(
            given[line.criterion],
            100 * line.points,
            fields,
            f"{row}rubric.{line.criterion}",
            bonus=data.bonus,
        )
    total, sent = sum(map(hundredths_of, data.rubric)) + adjustment, hundredths_of(data)
    if sent != total:
        fields.wrong(f"{row}points", "NOT_RUBRIC_TOTAL", points=points_text(total), sent=points_text(sent))
    return [(line.place, hundredths_of(given[line.criterion])) for line in rubric]
