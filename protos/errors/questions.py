"""Errors about questions, answers and announcements."""

from google.rpc.code_pb2 import Code

ERRORS = {
    # Corrections of announcements, answers and FAQ questions
    "TEXT_CHANGED": (
        Code.ABORTED,
        "{item} was corrected by somebody else in the meantime. Nothing was changed.",
    ),
    "TEXT_UNCHANGED": (Code.FAILED_PRECONDITION, "{item} already has this text."),
    "TOO_MANY_EDITS": (
        Code.FAILED_PRECONDITION,
        "{item} was already corrected {max} times. Write a new text instead.",
    ),
    "NOT_AN_INSTRUCTORS_ANSWER": (
        Code.FAILED_PRECONDITION,
        "Only instructors' answers to {question} can be edited.",
    ),
    # Questions and answers
    "TUTOR_OFF": (Code.FAILED_PRECONDITION, "The tutor is off in this course; ask an instructor."),
    "TUTOR_PAUSED": (
        Code.FAILED_PRECONDITION,
        "The tutor and practice are off until you finish {assignment}. You can ask an instructor.",
    ),
    "TUTOR_DISABLED": (Code.FAILED_PRECONDITION, "The tutor is off in this course."),
    "TUTOR_HINTS_ONLY": (Code.FAILED_PRECONDITION, "The tutor may only say where the answer stands."),
    "TEXT_IS_PASSWORD": (Code.FAILED_PRECONDITION, "That is your password, so it was not saved."),
    "TOO_MANY_QUESTIONS": (Code.RESOURCE_EXHAUSTED, "Too many questions"),
    "TOO_MANY_FOLLOW_UPS": (
        Code.FAILED_PRECONDITION,
        "{question} has {max} follow-ups already; ask a new question.",
    ),
    "TOO_MANY_QUESTION_FILES": (
        Code.FAILED_PRECONDITION,
        "You can add at most {max} files to one conversation. Send fewer files, or only text.",
    ),
    "NO_FILES_FOR_TUTOR": (
        Code.FAILED_PRECONDITION,
        "The tutor takes no files. Send them to the instructors.",
    ),
    "TOO_MANY_ANSWERS": (Code.FAILED_PRECONDITION, "{question} has {max} answers already."),
    "ALREADY_WITH_INSTRUCTORS": (
        Code.FAILED_PRECONDITION,
        "{question} is with the instructors already; write what you want to add.",
    ),
    "NOT_ANSWERED": (Code.FAILED_PRECONDITION, "{question} has no answer yet: answer it first."),
    "NOT_ASKED_OF_TUTOR": (
        Code.FAILED_PRECONDITION,
        "{question} was asked of the instructors, not of the tutor.",
    ),
    "TUTOR_ANSWER_EXISTS": (Code.ALREADY_EXISTS, "The tutor has answered {question} already."),
    "INSTRUCTOR_ANSWER_EXISTS": (Code.ALREADY_EXISTS, "An instructor has answered {question} already."),
    "NO_TUTOR_DELAY": (Code.FAILED_PRECONDITION, "There is no delay to report for {question}."),
    "NOTHING_TO_RATE": (Code.FAILED_PRECONDITION, "The tutor has not answered {question}."),
    "NOTHING_TO_CORRECT": (
        Code.FAILED_PRECONDITION,
        "The tutor has not answered {question}; answer it yourself.",
    ),
    "NOTHING_TO_ENDORSE": (
        Code.FAILED_PRECONDITION,
        "The tutor gave no answer to {question}; answer it yourself.",
    ),
    "PARTLY_ANSWERED": (
        Code.FAILED_PRECONDITION,
        "The tutor answered only a part of {question}; answer it yourself.",
    ),
    "ANSWER_CORRECTED": (
        Code.FAILED_PRECONDITION,
        "The tutor's answer to {question} was corrected, and cannot be endorsed.",
    ),
    "ANSWER_OUTDATED": (
        Code.FAILED_PRECONDITION,
        "This answer quotes a material that was withdrawn or replaced.",
    ),
    "ALREADY_ENDORSED": (
        Code.ALREADY_EXISTS,
        "{instructor} has endorsed the tutor's answer to {question} already.",
    ),
    "NOTHING_TO_PUBLISH": (
        Code.FAILED_PRECONDITION,
        "No instructor has answered {question}; write the answer to publish.",
    ),
    "ALREADY_PUBLISHED": (Code.ALREADY_EXISTS, "The answer to {question} is in the FAQ already."),
    "NOT_PUBLISHED": (Code.FAILED_PRECONDITION, "{question} is not in the FAQ."),
    "QUESTION_PRIVATE": (
        Code.FAILED_PRECONDITION,
        "{question} was asked privately: classmates never see it, not even without a name, "
        "so it cannot go into the FAQ.",
    ),
    "PRIVATE_WORDING": (
        Code.FAILED_PRECONDITION,
        "{question} was asked privately, so its words cannot go into the FAQ. Write the question in your own "
        "words.",
    ),
    "ABOUT_FEEDBACK": (
        Code.FAILED_PRECONDITION,
        "This question is about your feedback, which would show who you are. Send a personal message.",
    ),
    # Explanations by a model server
    "EXPLANATIONS_OFF": (
        Code.FAILED_PRECONDITION,
        "Explanations are off at the moment. You can ask an instructor.",
    ),
    "NOTHING_TO_EXPLAIN": (
        Code.FAILED_PRECONDITION,
        "This answer has no current quotes that the model may explain. Ask the tutor again.",
    ),
    "NO_EXPLANATIONS_LEFT": (
        Code.FAILED_PRECONDITION,
        "You have reached the limit for explanations: {max} in 24 hours. Try again in {hours} h. "
        "The tutor still answers with quotes.",
    ),
    "MODEL_NOTICE_NEEDED": (
        Code.FAILED_PRECONDITION,
        "First confirm where your question goes: press “Explain” again.",
    ),
    "MODEL_NOT_CHECKED": (
        Code.FAILED_PRECONDITION,
        "The model is not checked yet. Run ./cluster.sh lmsctl check-model, or ask your IT support.",
    ),
    "MODEL_SERVER_CHANGED": (
        Code.FAILED_PRECONDITION,
        "The model server or the result of its check has changed. Open Settings to see the new one.",
    ),
    "OTHER_MODEL_SERVER": (
        Code.FAILED_PRECONDITION,
        "The nodes do not have this model server. Restart them with the same cluster.toml, and check again.",
    ),
    # Personal messages and requests for more time
    "PERSONAL_MESSAGE": (
        Code.FAILED_PRECONDITION,
        "This is a personal message. It stays between the student and the instructors.",
    ),
    "NO_TIME_REQUEST": (Code.FAILED_PRECONDITION, "This is not a request for more time."),
    "TIME_REQUEST_WAITS": (Code.FAILED_PRECONDITION, "Grant or decline this request for more time first."),
    "TIME_REQUEST_GRANTED": (Code.FAILED_PRECONDITION, "{instructor} has already granted this request."),
    "TIME_REQUEST_DECLINED": (Code.FAILED_PRECONDITION, "{instructor} has already declined this request."),
    "TIME_REQUEST_WITHDRAWN": (Code.FAILED_PRECONDITION, "The student has withdrawn this request."),
    "TIME_REQUEST_REPLACED": (
        Code.FAILED_PRECONDITION,
        "The student has replaced this request with a newer one.",
    ),
}

FIELD_ERRORS = {
    "UNKNOWN_RECIPIENT": "must be tutor or instructor",
    "UNKNOWN_RATING": "must be helpful or wrong",
    "NOT_WITH_DISMISSED": "must be left out when questions are dismissed",
    "NOT_AFTER_OWN_DUE": "must be after the student's due date ({due}), you sent {sent}",
    "NOT_WITH_DECLINED": "must be left out when a request is declined",
    "UNKNOWN_TUTOR_POLICY": "must be quote, hint or off",
}
