"""The commands whose earlier rules have a handler of their own."""

from collections.abc import Mapping

from lms_cluster.classroom.old_logs import attendance_before_rules_16 as attendance
from lms_cluster.classroom.old_logs import pieces_before_rules_12 as pieces
from lms_cluster.classroom.old_logs import quizzes_before_rules_13 as quizzes
from lms_cluster.classroom.old_logs import ratings_before_rules_16 as ratings
from lms_cluster.classroom.old_logs import reviews_before_rules_16 as reviews
from lms_cluster.classroom.operations import CommandType, Handler
from lms_cluster.classroom.rules_versions import ATTEMPTS_VERSION, CALCULATIONS_VERSION, MARKS_VERSION

_BEFORE: Mapping[str, tuple[int, Handler]] = {
    "claim": (MARKS_VERSION, pieces.claim),
    "grade_piece": (MARKS_VERSION, pieces.grade_piece),
    "answer_quiz": (ATTEMPTS_VERSION, quizzes.answer_quiz),
    "hand_in_quiz": (ATTEMPTS_VERSION, quizzes.hand_in_quiz),
    "close_quiz": (ATTEMPTS_VERSION, quizzes.close_quiz),
    "grade_attendance": (CALCULATIONS_VERSION, attendance.grade_attendance),
    "grade_ratings": (CALCULATIONS_VERSION, ratings.grade_ratings),
    "grade_reviews": (CALCULATIONS_VERSION, reviews.grade_reviews),
}


def handler_for(declared: CommandType, version: int) -> Handler:
    replaced_in, earlier = _BEFORE.get(declared.name, (0, declared.handler))
    return earlier if version < replaced_in else declared.handler
