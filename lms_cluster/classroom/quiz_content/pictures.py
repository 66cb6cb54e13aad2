"""The pictures of questions. Whoever can read a question can download its pictures: see `quiz_items`."""

from collections.abc import Iterable

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.files import check_description
from lms_cluster.classroom.validation import Fields
from protos import lms_pb2 as lms
from protos.limits import QUIZ_PICTURE_BYTES_MAX, QUIZ_PICTURES_MAX, QUIZ_POOL_MAX
from storage.state import blobs
from storage.state.models.assignments import Assignment
from storage.state.models.files import StoredFile
from storage.state.models.quizzes import QuizPicture
from storage.state.sets import among, insert_rows, tuples, values


def pictures_of(questions: Iterable[lms.QuizQuestion]) -> list[lms.File]:
    return [picture for question in questions for picture in question.pictures]


def asked_in(question: lms.QuizQuestion) -> str:
    """Its text and its pictures, by which it is recognized: many questions ask only "What is this?"."""
    return "\n".join([question.text, *(each.sha256[:8] for each in question.pictures)])


def check_pictures(quiz: lms.NewQuiz, fields: Fields, context: ApplyContext) -> None:
    """The author must have uploaded a picture, unless a quiz has it: staff can read every quiz."""
    questions = quiz.questions[:QUIZ_POOL_MAX]
    digests = [each.sha256 for question in questions for each in question.pictures[:QUIZ_PICTURES_MAX]]
    if not digests:
        return
    usable = blobs.owned_files(digests, context.author.username)
    usable.update(values(QuizPicture.select(QuizPicture.file).where(among(QuizPicture.file, digests))))
    stored = StoredFile.select(StoredFile.sha256, StoredFile.size)
    sizes = dict(tuples(stored.where(among(StoredFile.sha256, sorted(usable)))))
    for place, question in enumerate(questions):
        field = f"quiz.questions[{place}].pictures"
        fields.at_most(field, len(question.pictures), QUIZ_PICTURES_MAX, "TOO_HIGH")
        for picture in question.pictures[:QUIZ_PICTURES_MAX]:
            check_description(field, picture, fields)
            if (size := sizes.get(picture.sha256)) is None:
                fields.wrong(field, "NOT_UPLOADED")
            elif size > QUIZ_PICTURE_BYTES_MAX:
                fields.wrong(field, "BYTES_OUT_OF_RANGE", min=1, max=QUIZ_PICTURE_BYTES_MAX, sent=size)
            elif picture.size not in {0, size}:
                fields.wrong(f"{field}.size", "WRONG_VALUE", expected=size, sent=picture.size)


def keep_pictures(assignment: Assignment, quiz: lms.NewQuiz) -> None:
    """Those of earlier versions stay."""
    if digests := {each.sha256 for each in pictures_of(quiz.questions)}:
        kept = values(QuizPicture.select(QuizPicture.file).where(QuizPicture.assignment == assignment.number))
        rows = [(assignment.number, each) for each in sorted(digests.difference(kept))]
        insert_rows((QuizPicture.assignment, QuizPicture.file), rows)
