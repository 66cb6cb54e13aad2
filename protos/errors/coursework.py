"""Errors about assignments, submissions and grades."""

from google.rpc.code_pb2 import Code

ERRORS = {
    # Assignments and submissions
    "CALENDAR_CODE_UNKNOWN": (
        Code.NOT_FOUND,
        "This calendar's address is not valid. For a new one, send /assignments subscribe=yes in the chat.",
    ),
    "NOT_OPEN": (Code.FAILED_PRECONDITION, "{assignment} opens on {opens}."),
    "CLOSED": (Code.FAILED_PRECONDITION, "{assignment} closed on {cutoff}."),
    "ATTEMPTS_USED": (Code.FAILED_PRECONDITION, "All {max} attempts at {assignment} are used."),
    "LATER_THAN_SHOWN": (
        Code.ABORTED,
        "Nothing was handed in yet: by now {assignment} would be later than you were shown.",
    ),
    "NOT_SENT_EARLIER": (
        Code.FAILED_PRECONDITION,
        "The time at which {submission} was sent is already accepted, or makes no difference.",
    ),
    "QUIZ_STILL_OPEN": (
        Code.FAILED_PRECONDITION,
        "The student can still take this quiz again, and {submission} would use up that attempt. Accept it "
        "after the close.",
    ),
    "HELD_WORK_REPLACED": (
        Code.FAILED_PRECONDITION,
        "Newer work has arrived since {submission}, and replaces it. It is under “To accept” in /pending.",
    ),
    "SUBMISSION_HELD": (
        Code.FAILED_PRECONDITION,
        "{submission} does not count yet. Open it, and accept it first.",
    ),
    "NO_ATTEMPT_TO_COUNT": (
        Code.FAILED_PRECONDITION,
        "{submission} was not handed in here. Choose an attempt that the student has handed in.",
    ),
    "BEST_ATTEMPT_COUNTS": (
        Code.FAILED_PRECONDITION,
        "The best attempt at {assignment} counts, so you can grade any of them.",
    ),
    "ATTEMPT_OUTDATED": (
        Code.FAILED_PRECONDITION,
        "The points or questions have changed since {submission} last counted, so its grade no longer fits. "
        "Change the grade of the attempt that counts instead.",
    ),
    "ZERO_ENDED": (
        Code.FAILED_PRECONDITION,
        "{submission} was a zero for missing work, which has ended. To give a grade, name the assignment "
        "and the student.",
    ),
    "ASSIGNMENT_CHANGED": (
        Code.ABORTED,
        "{assignment} was changed by somebody else in the meantime. Nothing was changed.",
    ),
    "NOTHING_CHANGED": (Code.FAILED_PRECONDITION, "{assignment} already has this value."),
    "ATTEMPTS_LEFT": (
        Code.FAILED_PRECONDITION,
        "{student} can still hand in {assignment}. For more time, use /extend.",
    ),
    "WITHDRAWN": (Code.FAILED_PRECONDITION, "{assignment} was withdrawn."),
    "IS_QUIZ": (Code.FAILED_PRECONDITION, "{assignment} is a quiz. Answer it with /quiz {assignment}."),
    "NO_QUIZ": (Code.FAILED_PRECONDITION, "{assignment} is not a quiz."),
    "ANSWER_FULL": (
        Code.FAILED_PRECONDITION,
        "Your answer to question {question} has no room for this message. What you sent before is kept.",
    ),
    "QUESTION_ANSWERED": (
        Code.FAILED_PRECONDITION,
        "You have already answered question {question} of {assignment}. The first answer counts.",
    ),
    "ANSWER_CHANGED": (
        Code.ABORTED,
        "You have changed your answer to question {question} meanwhile, perhaps in another tab or on another "
        "device.",
    ),
    "ANSWERS_CHANGED": (
        Code.ABORTED,
        "Not handed in: your answers have changed meanwhile, perhaps in another tab or on another device. "
        "Check them, and hand in again.",
    ),
    "NOTHING_ANSWERED": (Code.FAILED_PRECONDITION, "Answer at least one question before you hand in."),
    "NOT_STARTED": (Code.FAILED_PRECONDITION, "{assignment} has a time limit. Start it before you answer."),
    "TIME_UP": (
        Code.FAILED_PRECONDITION,
        "Your time for {assignment} is up. The answers that you saved count.",
    ),
    "NOBODY_WRITING": (
        Code.FAILED_PRECONDITION,
        "There is no open attempt at {assignment} to add time to. If it is finished, allow another attempt.",
    ),
    "NO_TIME_LOST": (Code.FAILED_PRECONDITION, "No open attempt at {assignment} has lost time to give back."),
    "ATTEMPT_FINISHED": (
        Code.FAILED_PRECONDITION,
        "This question belongs to an attempt at {assignment} that is finished.",
    ),
    "QUIZ_CHANGED": (Code.ABORTED, "The quiz has changed. Your time has not started yet."),
    "QUESTION_CHANGED": (
        Code.ABORTED,
        "{assignment} was changed after you saw this question. Your answer was not saved: answer again.",
    ),
    "NO_UNFINISHED_QUIZ": (Code.FAILED_PRECONDITION, "{assignment} has no unfinished attempts to grade."),
    "MEMBERS_CHANGED": (
        Code.ABORTED,
        "Nothing was handed in yet: your team for {assignment} has changed since you were shown it.",
    ),
    "NO_TEAMS": (
        Code.FAILED_PRECONDITION,
        "Students cannot form teams for {assignment}. An instructor can allow it with /setteams.",
    ),
    "TEAM_FIXED": (
        Code.FAILED_PRECONDITION,
        "An instructor has set the team for {assignment}. Only instructors can change it.",
    ),
    "TOO_MANY_TEAM_CHANGES": (
        Code.FAILED_PRECONDITION,
        "You can change your teams {max} times within an hour. Please try again later.",
    ),
    "TEAM_FULL": (Code.FAILED_PRECONDITION, "A team for {assignment} has at most {max} members."),
    "PAST_TERM": (Code.FAILED_PRECONDITION, "{item} belongs to a past term and cannot be changed."),
    "ANSWERS_AWAITED": (
        Code.FAILED_PRECONDITION,
        "A quiz has just ended, and answers may still be on their way. Publishing now would make them late. "
        "Try again in a minute.",
    ),
    "WOULD_RELEASE_DRAFT": (
        Code.FAILED_PRECONDITION,
        "This would show a student a grade that is still a draft. Release the grade first.",
    ),
    "LEFT_CLASS": (
        Code.FAILED_PRECONDITION,
        "The term has ended, and you are not in the new class. You can still read your work, feedback and "
        "grades.",
    ),
    "TERM_CHANGED": (
        Code.ABORTED,
        "Somebody else has started a term or changed the assignments in the meantime. Nothing was changed.",
    ),
    "NO_OPENING": (Code.FAILED_PRECONDITION, "There is no opening of {assignment} to tell of."),
    "NO_REMINDER": (Code.FAILED_PRECONDITION, "There is nothing to remind of for {assignment}."),
    # Grades and regrade requests
    "GRADE_CHANGED": (Code.ABORTED, "This grade was changed meanwhile (now {points})."),
    "DRAFTS_CHANGED": (Code.ABORTED, "The draft grades have changed meanwhile; nothing was released."),
    "GRADE_MISSING": (Code.ABORTED, "{submission} has no grade yet."),
    "IMPORTED_GRADE_CHANGED": (
        Code.ABORTED,
        "A grade was changed since the file was checked; nothing was imported.",
    ),
    "IMPORTED_FEEDBACK_CHANGED": (
        Code.ABORTED,
        "A submission or its grade has changed since the archive was checked; nothing was imported.",
    ),
    "FEEDBACK_WITHOUT_GRADE": (
        Code.FAILED_PRECONDITION,
        "{submission} has no grade yet. Grade it first, then add feedback.",
    ),
    "NOTHING_TO_RELEASE": (Code.FAILED_PRECONDITION, "{submission} has no grade to release."),
    "NEEDS_GROUP": (
        Code.FAILED_PRECONDITION,
        "{assignment} has no group in the course total yet. Choose one in its settings, or that it does "
        "not count. Then release its grades.",
    ),
    "EARLIER_ATTEMPT": (
        Code.FAILED_PRECONDITION,
        "{submission} is not the attempt that counts. Grade that one instead: {newest}.",
    ),
    "GRADE_SUPERSEDED": (
        Code.FAILED_PRECONDITION,
        "{submission} is an earlier attempt; the grade that counts is that of {newest}.",
    ),
    "CELL_CHANGED": (
        Code.ABORTED,
        "The grade of {name} for {assignment} has changed in the meantime. Check it, and enter yours again.",
    ),
    "CELL_HAS_NEW_WORK": (
        Code.ABORTED,
        "{name} has handed in {assignment} in the meantime. Check the work, and enter the score again.",
    ),
    "CELL_NOT_CLEARABLE": (
        Code.FAILED_PRECONDITION,
        "The grade of {name} for {assignment} cannot be deleted: it was released, or has more than "
        "typed points. Enter another score, or excuse the student.",
    ),
    "CELL_BELOW_AUTOMATIC": (
        Code.FAILED_PRECONDITION,
        "{name} has {automatic} points in {assignment} without the essays. Enter the points for the whole "
        "quiz. To give less, change the grade afterwards.",
    ),
    "REGRADES_CLOSED": (
        Code.FAILED_PRECONDITION,
        "Regrade requests for {assignment} closed on {cutoff}. You can still write to your instructors.",
    ),
    "NO_RELEASED_GRADE": (
        Code.FAILED_PRECONDITION,
        "You can request a regrade of {assignment} once you have your grade.",
    ),
    "TOO_MANY_MESSAGES": (
        Code.FAILED_PRECONDITION,
        "{regrade} has {max} messages already; talk to each other.",
    ),
    "ALREADY_RESOLVED": (Code.FAILED_PRECONDITION, "{item} is resolved already."),
    "REGRADE_WITHDRAWN": (Code.FAILED_PRECONDITION, "The request was withdrawn."),
}

FIELD_ERRORS = {
    # Assignments and grades
    "OPENS_AFTER_DUE": "must be before it is due ({due}), you sent {sent}",
    "CUTOFF_BEFORE_DUE": "must not be before it is due ({due}), you sent {sent}",
    "NOT_WITH_MOVE_WEEKS": "must be left out when the dates are moved by weeks",
    "BEYOND_YEAR_9999": "must not move a date beyond the year 9999",
    "NEEDED_AFTER_CUTOFF": "must be a later date, because {assignment} closed on {cutoff}",
    "EXTENSION_BEFORE_DUE": ("must not be before everybody's date ({due}), you sent {sent}"),
    "POINTS_GIVEN": (
        "must be at least {given}, because {submission} already has {given} points. To set fewer, first give "
        "{submission} fewer points with /grade"
    ),
    "CRITERION_POINTS_GIVEN": (
        "must have at least {given} points for {criterion}, because {submission} already has {given} there. "
        "To set fewer, first give {submission} fewer points with /grade"
    ),
    "RUBRIC_IN_USE": (
        "must keep these criteria in this order, because submissions are graded by them: {criteria}. Only "
        "their points can change"
    ),
    "CRITERION_WITH_SEPARATOR": "must name its criteria without colons and commas",
    "CRITERION_REPEATED": "must name each criterion once",
    "CRITERION_POINTS": "must give each criterion 1 to {max} points",
    "RUBRIC_TOTAL": "must add up to {points} points, you sent {sent}",
    "QUIZ_WITH_RUBRIC": "must be empty for a quiz",
    "QUIZ_WITHOUT_CUTOFF": "must be set, because a quiz closes",
    "QUIZ_TOTAL": "must be {points}, the sum of the questions, you sent {sent}",
    "QUIZ_GROUPS": "must name each group of the questions once, and no other",
    "QUIZ_DRAW": "must draw 1 to {max} questions from {group}, you sent {sent}",
    "QUIZ_DRAWN": "must give each student at most {max} questions, you sent {sent}",
    "QUIZ_GROUP_POINTS": "must give all questions of {group} the same points",
    "QUIZ_GROUPS_ANSWERED": "must keep its groups and how many are drawn, because students have answered",
    "QUIZ_CHOICES": "must have {min} to {max} different choices, and mark at least one as right",
    "QUIZ_NUMBER": "must be a number such as 9.81",
    "QUIZ_KIND": "must have either choices, or a number with its unit, or short texts",
    "QUIZ_PAIRS": "must have {min} to {max} different items, sorted choices, and a right one for each item",
    "QUIZ_OPINION": "must have {min} to {max} different choices, and mark none as right",
    "QUIZ_ONE_KIND": "must be of one kind: an essay, a matching question or an opinion has no other answers",
    "QUIZ_ESSAYS": "can have at most {max} essays, you sent {sent}",
    "CHOICE_FOR_EACH_ITEM": "must have one choice for each of the {count} items",
    "BELOW_AUTOMATIC_POINTS": (
        "must be for the whole quiz: add the {automatic} that the other questions have earned. "
        "To give less, change the grade afterwards"
    ),
    "QUIZ_IN_USE": (
        "must keep the number and the order of its questions and choices, because students have answered them"
    ),
    "QUIZ_ANSWERED": (
        "must keep the number and the kind of its questions and choices, because students have answered them"
    ),
    "QUIZ_QUESTION_ANSWERED": (
        "must keep the kind of question {number} and its number of choices, because students have answered"
    ),
    "QUIZ_QUESTION_REPLACED": (
        "must not replace question {number} or its choices, because students have answered what it asked. "
        "You can correct its spelling or its right answer. To drop it, give it 0 points"
    ),
    "QUIZ_CREDIT": (
        "must give different answers that are not right more than 0 and less than 100 percent. If students "
        "choose several, it must give -100 to 100 percent, and more than 0 to exactly the right choices"
    ),
    "QUIZ_MOVED_AND_REWORDED": (
        "must change the order and the wording in separate steps, so that every answer stays with its choice"
    ),
    "QUIZ_PAIRS_REWORDED": (
        "must reword the choices of a matching question one at a time, so that every answer stays with its "
        "choice"
    ),
    "QUIZ_FIXED": "can only change if the assignment is a quiz",
    "UNKNOWN_QUESTION": "must be one of the {count} questions",
    "UNKNOWN_CHOICE": "must be one of the choices",
    "SEVERAL_CHOICES": "must be only one of the choices",
    "NO_RUBRIC": "must be empty, since the assignment has none",
    "RUBRIC_INCOMPLETE": "must have one score for each of {criteria}",
    "NOT_RUBRIC_TOTAL": "must be {points}, the sum of the rubric's scores, you sent {sent}",
    "POINTS_WITH_FEEDBACK_ONLY": "must be left out when only the feedback changes",
    "IN_TWO_GROUPS": "{assignment} is already in a group",
    "TOO_MANY_DROPPED": "{group} can drop at most {max} of its grades, because one has to count",
    "NO_SUCH_GROUP": "must be a group of the course total",
    "RESIT_NEEDS_GROUP": "only an assignment in a group of the course total can have a resit",
    "RESIT_IN_GROUP": "a resit counts in place of its first try; remove its rule before it joins a group",
    "UNCOUNTED_IN_GROUP": "work in a group counts; leave out one of the two",
    "GROUP_IS_BONUS": "{group} is a fixed bonus, which has no assignments; choose another group",
    "GROUP_ADMITS_TO_IT": "in {group}, a rule would make it admit to itself; choose another group",
    "WEIGHTS_TOTAL": "the weights must add up to 100 %, you sent {sent} %",
    "GROUP_REPEATED": "the groups must have different names",
    "POINTS_WITH_EXCUSED": "must be left out for an excused student",
    "NOT_WITH_SUBMISSION_ID": "must be left out when submission_id is given",
    "ONLY_WITH_FEEDBACK_ONLY": "goes with feedback_only",
    "ONLY_WITH_SUBMISSION": "goes with submission_id",
    "NOT_WITH_STUDENTS": "must be left out when students are named",
    "NOT_WITH_SUBMISSION": "must be left out when one submission's grade is released",
    # Imported grades
    "NO_SUCH_ASSIGNMENT": "there is no assignment {assignment}",
    "NO_SUCH_STUDENT": "there is no student {student}",
    "REPEATED_GRADE": "must be given once for {student} in {assignment}",
    "NOT_SUBMITTED": "{student} has not handed in {assignment}",
    "STILL_HAS_TIME": "{student} still has time for {assignment}",
    "NOT_WITH_STAGED": "must be left out when the import is staged",
    "NOT_A_STAGED_IMPORT": "must be a file with a staged import",
    "NO_GRADE_FOR_FEEDBACK": "{submission} must be a newest attempt, with a grade that can get more files",
    "NOT_AN_ATTEMPT": "must be an attempt of {student} at {assignment}, you sent {sent}",
    "LATER_ATTEMPT_EXISTS": (
        "is about {submission}; {newest} was handed in since: "
        "name that in a column “submission” if it is meant"
    ),
    "NOT_WHOLE_POINTS": "must be a whole number from 0 to {max}, you sent {sent}",
    "LATE_SCORE_TOO_HIGH": (
        "late work loses {percent} % of the points: with at most {max} before that, it cannot have {sent}"
    ),
    "NO_POINTS_FOR_LATE_SCORE": (
        "no whole number of points from 0 to {max} leaves {sent} of late work, "
        "which loses {percent} % of {max}"
    ),
}
