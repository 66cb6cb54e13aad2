"""A change of a graded piece is for the whole team, whose members keep their differences.

Each member has a grade of their own, which ratings or staff may have changed. So a teammate gets the change,
and not the result: with 8 and 6 points, a comment of −1 that is removed gives 9 and 7. Points are hundredths.
"""

from collections.abc import Mapping
from statistics import multimode

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.grading.open_piece import OpenPiece, grades_of_team
from lms_cluster.classroom.rules_versions import TEAM_CORRECTIONS_VERSION
from lms_cluster.classroom.standing.grade_versions import LINE_SCORE
from lms_cluster.classroom.standing.mark_points import Start
from lms_cluster.classroom.standing.sheets import GradingSheet
from lms_cluster.classroom.standing.stored_grades import (
    StoredGrade,
    newest_grades,
    parts_by_version,
    stored_marks,
)
from protos import lms_pb2 as lms
from storage.state.models.grading import GradeVersion, RubricScore
from storage.state.models.submissions import Submission
from storage.state.sets import among, update_rows


def graded_piece(submission: Submission, part: str, context: ApplyContext) -> OpenPiece | None:
    """Returns None if the submission has no grade. An excuse is about one student, so excused members and
    those with points are changed separately."""
    if not (grades := grades_of_team(submission)):
        return None
    named, *others = grades.values()
    if context.version < TEAM_CORRECTIONS_VERSION:
        equal = _equal_to(named, grades)
        return OpenPiece(submission.assignment, list(equal), equal, part)
    teammates = [each for each in others if each.excused == named.excused]
    return OpenPiece(submission.assignment, [named.submission], {named.submission: named}, part, teammates)


def _equal_to(named: StoredGrade, grades: Mapping[int, StoredGrade]) -> dict[int, StoredGrade]:
    """Earlier rules changed the grades with the same points and words."""
    scores = parts_by_version(grades, RubricScore.place, LINE_SCORE)
    marks = stored_marks((number, each.version) for number, each in grades.items())

    def content(grade: StoredGrade) -> object:
        key = grade.submission, grade.version
        return grade.earned, grade.excused, grade.feedback, scores[key], marks.get(key)

    return {number: each for number, each in grades.items() if content(each) == content(named)}


def is_alone_by_default(piece: OpenPiece) -> bool:
    """Typed points for a member who differs from the team are about that difference. A changed comment is
    about the team's work."""
    if piece.grade is None or not piece.teammates or piece.to_save().marks != piece.saved.marks:
        return False
    of_others = {each.earned for each in piece.teammates}
    is_singled_out = len(of_others) == 1 and piece.grade.earned not in of_others
    before_ratings = [each.before_ratings for each in (piece.grade, *piece.teammates)]
    return is_singled_out or multimode(before_ratings) != [piece.grade.before_ratings]


def changes_of_teammates(
    data: lms.NewPieceGrade, piece: OpenPiece, sheet: GradingSheet, *, by_default_alone: bool
) -> list[tuple[OpenPiece, GradingSheet]]:
    """Returns the piece and the new sheet of each teammate, if `piece` is saved with this sheet."""
    if data.alone if data.HasField("alone") else by_default_alone:
        return []
    return [
        (each, _with_change(each.saved, piece.saved, sheet, each.start)) for each in piece.pieces_of_teammates
    ]


def keep_following_ratings(piece: OpenPiece) -> None:
    """Call it after a change was saved for the whole team. That changes the points before the ratings, which
    the factors then multiply again."""
    named = piece.grade
    rated = [each for each in (named, *piece.teammates) if each and each.rating_adjustment is not None]
    if named is None or not rated:
        return
    saved = newest_grades(among(Submission.number, piece.team))
    given, rows = saved[named.submission].earned, []
    for old in rated:
        if not (new := saved[old.submission]).excused:
            most = max(piece.assignment.maximum, old.before_ratings, given)
            of_team = min(max(0, old.before_ratings + given - named.earned), most)
            rows.append((new.earned - of_team, new.submission, new.version))
    update_rows([GradeVersion.rating_adjustment], [GradeVersion.submission, GradeVersion.version], rows)


def _with_change(own: GradingSheet, before: GradingSheet, after: GradingSheet, start: Start) -> GradingSheet:
    """Words that only one member has are never copied to another, and never replaced by another's."""
    if own == before:
        return GradingSheet.of(after.entries())
    sheet = GradingSheet.of(own.entries())
    for key in before.marks | after.marks:
        if key not in after.marks:
            if own.marks.get(key) == before.marks[key]:
                del sheet.marks[key]
        elif own.marks.get(key) == before.marks.get(key):
            sheet.marks[key] = after.marks[key]
    for part in before.feedback | after.feedback:
        if own.feedback.get(part) == before.feedback.get(part):
            sheet.feedback.pop(part, None)
            sheet.add_feedback(part, after.feedback.get(part, ""))
    for part in before.adjustments | after.adjustments:
        sheet.adjust(part, after.adjustments.get(part, 0) - before.adjustments.get(part, 0))
    _keep_in_range(sheet, own, before, after, start)
    return sheet


def _keep_in_range(
    sheet: GradingSheet, own: GradingSheet, before: GradingSheet, after: GradingSheet, start: Start
) -> None:
    """A difference creates no extra credit, and a member who alone has got 0 keeps it."""
    old, given, new = own.points(start), after.points(start), sheet.points(start)
    most = {name: max(each, old.parts[name], given.parts[name]) for name, each in start.parts.items()}
    if above := {name: each for name, each in most.items() if new.parts[name] > each}:
        sheet.fit(start, above)
    highest = max(start.maximum, old.earned, given.earned)
    if not old.earned and before.points(start).earned:
        highest = 0
    earned = sheet.points(start).earned
    if (allowed := min(max(earned, start.automatic or 0), highest)) != earned:
        sheet.fit(start, {}, allowed)
