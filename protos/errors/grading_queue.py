"""Errors about claims, comments and the division of grading."""

from google.rpc.code_pb2 import Code

ERRORS = {
    "PIECE_CLAIMED": (Code.FAILED_PRECONDITION, "Somebody else is grading {submission} now."),
    "PART_NOT_ANSWERED": (Code.FAILED_PRECONDITION, "{submission} has nothing to grade for {part}."),
    "COMMENT_OF_OTHER_PART": (
        Code.FAILED_PRECONDITION,
        "You are grading {part}, and this comment changes other points.",
    ),
    "COMMENT_HAS_OTHER_POINTS": (Code.FAILED_PRECONDITION, "{comment} has the same words with other points."),
    "PIECE_GRADED": (Code.FAILED_PRECONDITION, "{submission} has a grade already."),
    "COMMENTS_CHANGED": (
        Code.ABORTED,
        "The chosen comments give {points} points now. Please check them, and save again.",
    ),
    "COMMENT_UNCHANGED": (Code.FAILED_PRECONDITION, "The comment {comment} would stay as it is."),
}

FIELD_ERRORS = {
    "FINAL_GRADE_OF_QUIZ": "is not possible for a quiz; limit its attempts instead",
    "PARTS_IN_USE": "some work is partly graded, so these must stay until it is finished: {parts}",
    "ESSAYS_IN_USE": "comments or points of graders refer to these by number, so they cannot move: {parts}",
    "NO_PARTS": "the assignment has neither a rubric nor essays",
    "NO_SUCH_PART": "must be one of these parts: {parts}",
    "ONLY_FOR_WHOLE_PIECE": "this needs the whole work, not one part",
    "NOT_A_PLACE": "must be either on a page, or lines, or a cell",
    "NOT_IN_WORK": "is not in the work that was handed in",
    "OUTSIDE_OF_PAGE": "goes beyond the edge of the page",
    "COMMENT_IS_SHARED": "{comment} is for all work, so change it with /deductions",
    "NOT_IN_GRADE": "your grade has no such comment",
    "REQUEST_OF_OTHER_WORK": "the request is about another grade",
    "NOT_A_GRADER": "{username} is neither an instructor nor an assistant",
    "ONLY_WITH_EVENLY": "can only be named if the work is divided evenly",
    "NO_SUCH_CRITERION": "the rubric has no criterion {criterion}",
    "NOT_WITH_DEDUCTIONS": "a comment cannot both add and deduct points",
}
