"""The grading of an earlier attempt, which the grader of a new one sees and can take over."""

from lms_cluster.classroom.files import files_of
from lms_cluster.classroom.grading.open_piece import OpenPiece
from lms_cluster.classroom.grading.working_copies import load_copies
from lms_cluster.classroom.standing.mark_lines import whole_feedback
from lms_cluster.classroom.standing.sheets import GradingSheet, appended, with_places
from lms_cluster.classroom.standing.stored_grades import StoredGrade, newest_grades, stored_marks
from protos import lms_pb2 as lms
from storage.state.models.submissions import Submission, SubmissionFile
from storage.state.sets import among, values


def describe_earlier(piece: OpenPiece, submission: Submission) -> lms.EarlierGrading | None:
    if (earlier := _earlier_piece(piece, submission)) is None:
        return None
    sheet, current = _offered(earlier, piece), piece.current
    grade = lms.Grade(
        marks=sheet.all_marks(),
        adjustment=sum(sheet.shown_adjustments(piece.start).values()),
        own_feedback=piece.feedback(sheet),
    )
    has_all = (
        all(_same_mark(mark, piece) for mark in grade.marks)
        and sheet.adjustments.items() <= current.adjustments.items()
        and all(
            appended(current.feedback.get(part, ""), text) == current.feedback.get(part)
            for part, text in sheet.feedback.items()
        )
    )
    return lms.EarlierGrading(
        attempt=Submission.get_by_id(earlier.number).attempt,
        earned=earlier.grade.earned if earlier.grade else None,
        feedback=whole_feedback(grade),
        can_take_over=not has_all,
    )


def take_over(piece: OpenPiece) -> None:
    """The marks and the feedback that the piece has already stay."""
    submission = Submission.get_by_id(piece.number)
    if (earlier := _earlier_piece(piece, submission)) is None:
        return
    names = {
        file.sha256: file.name for file in files_of(SubmissionFile.submission, [piece.number])[piece.number]
    }
    if submission.text == Submission.get_by_id(earlier.number).text:
        names[""] = ""
    sheet, marks = _offered(earlier, piece), piece.current.marks
    for (part, _), mark in sheet.marks.items():
        places = [place for place in mark.places if place.sha256 in names]
        for place in places:
            place.name = names[place.sha256]
        key = _same_mark(mark, piece) or (part, mark.comment.id or piece.new_mark_id())
        marks[key] = with_places(marks.get(key, lms.Mark(id=key[1], comment=mark.comment)), places)
    piece.current.adjustments |= sheet.adjustments
    for part, text in sheet.feedback.items():
        piece.current.add_feedback(part, text)


def _same_mark(mark: lms.Mark, piece: OpenPiece) -> tuple[str, str] | None:
    return next((key for key, own in piece.current.marks.items() if own.comment == mark.comment), None)


def _earlier_piece(piece: OpenPiece, submission: Submission) -> OpenPiece | None:
    if submission.attempt < 2:
        return None
    own = Submission.select(Submission.number).filter(
        assignment=piece.assignment, student=submission.student_id
    )
    numbers = values(
        own.where(Submission.attempt.between(1, submission.attempt)).order_by(Submission.attempt)
    )
    grades, copies = newest_grades(among(Submission.number, numbers)), load_copies(numbers)
    marked = stored_marks((number, each.version) for number, each in grades.items())

    def is_by_person(grade: StoredGrade) -> bool:
        has_words = grade.feedback or (grade.submission, grade.version) in marked
        return bool(has_words or piece.tested or not grade.by_tests)

    if piece.grade and is_by_person(piece.grade):
        return None
    for number in reversed(numbers[:-1]):
        grade = grades.get(number)
        if grade and not grade.excused and is_by_person(grade):
            return OpenPiece(piece.assignment, [number], {number: grade}, "")
        if not grade and number in copies and copies[number].current:
            return OpenPiece(piece.assignment, [number], {}, "")
    return None


def _offered(earlier: OpenPiece, piece: OpenPiece) -> GradingSheet:
    """Returns what the piece's grader can see and change. The tests judge the new work anew."""
    sheet = (earlier.saved if earlier.grade else earlier.current).only(piece.scope)
    edited = {piece.part} if piece.part else set(piece.scope) - piece.tested.keys()
    return GradingSheet.of(each for each in sheet.entries() if each.HasField("mark") or each.part in edited)
