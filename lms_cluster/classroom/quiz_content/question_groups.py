"""The questions of a group have the same points, so that every draw has the same maximum."""

from lms_cluster.classroom.points import hundredths_of
from lms_cluster.classroom.validation import Fields
from protos import lms_pb2 as lms
from protos.limits import QUIZ_QUESTIONS_MAX, TITLE_CHARACTERS_MAX
from storage.state.sets import grouped


def check_groups(quiz: lms.NewQuiz, fields: Fields) -> None:
    if sorted(each.name for each in quiz.groups) != sorted({each.group for each in quiz.questions} - {""}):
        fields.wrong("quiz.groups", "QUIZ_GROUPS")
        return
    for group in quiz.groups:
        points = [hundredths_of(each) for each in quiz.questions if each.group == group.name]
        fields.line("quiz.groups", group.name, TITLE_CHARACTERS_MAX)
        if not 1 <= group.draw <= len(points):
            fields.wrong("quiz.groups", "QUIZ_DRAW", group=group.name, max=len(points), sent=group.draw)
        elif len(set(points)) > 1:
            fields.wrong("quiz.groups", "QUIZ_GROUP_POINTS", group=group.name)
    if (count := question_count(quiz)) > QUIZ_QUESTIONS_MAX:
        fields.wrong("quiz.groups", "QUIZ_DRAWN", max=QUIZ_QUESTIONS_MAX, sent=count)


def one_attempt(quiz: lms.NewQuiz) -> list[lms.QuizQuestion]:
    """Returns the questions of a possible draw: the one with the fewest essays."""
    members = grouped((each.group, each) for each in quiz.questions)
    questions = list(members[""])
    for group in quiz.groups:
        questions += sorted(members[group.name], key=lambda each: each.essay)[: group.draw]
    return questions


def question_count(quiz: lms.NewQuiz) -> int:
    """The number of questions that each student gets."""
    return len(one_attempt(quiz) if quiz.groups else quiz.questions)


def quiz_maximum(quiz: lms.NewQuiz) -> int:
    """In hundredths of a point."""
    return sum(map(hundredths_of, one_attempt(quiz)))
