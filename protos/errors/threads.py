"""Errors about threads and their moderation."""

from google.rpc.code_pb2 import Code

ERRORS = {
    "CLASS_THREAD": (
        Code.FAILED_PRECONDITION,
        "{question} was asked in front of the class. Open its thread with /questions, and reply there.",
    ),
    "NO_CLASS_THREAD": (
        Code.FAILED_PRECONDITION,
        "The class cannot read {question}. Choose a thread that is open to the class.",
    ),
    "CLASS_THREADS_OFF": (
        Code.FAILED_PRECONDITION,
        "An instructor has turned off posts to the class. You can write to the staff.",
    ),
    "FORUM_PAUSED": (
        Code.FAILED_PRECONDITION,
        "You cannot write to the class until you finish {assignment}. You can write to the staff.",
    ),
    "TEXT_NOT_PREVIEWED": (
        Code.FAILED_PRECONDITION,
        "The class would read this text. Preview the write, and send it with the digest of its effects.",
    ),
    "THREAD_CLOSED": (Code.FAILED_PRECONDITION, "{question} is closed. Ask a new question."),
    "NOT_OWN_THREAD": (Code.FAILED_PRECONDITION, "Only the asker and the staff can close a thread."),
    "THREAD_FULL": (Code.FAILED_PRECONDITION, "{question} is full. Start a new thread."),
    "MERGED_INTO_ITSELF": (
        Code.FAILED_PRECONDITION,
        "A thread cannot be merged into itself or into a merged thread. Choose another one.",
    ),
    "NO_SUCH_POST": (Code.NOT_FOUND, "{question} has no such post. Open the thread again."),
    "NOT_AN_ANSWER": (
        Code.FAILED_PRECONDITION,
        "This post cannot be endorsed. Choose an answer that is neither held nor hidden.",
    ),
    "POST_CHANGED": (Code.ABORTED, "This post was edited in the meantime. Read it again."),
    "POST_NOT_EDITABLE": (
        Code.FAILED_PRECONDITION,
        "You cannot edit this post. Add a reply, or write to the staff.",
    ),
    "NAME_CHOSEN": (
        Code.FAILED_PRECONDITION,
        "In this thread you write as {name}. Reply under that name, or start a new thread.",
    ),
    "POSTS_WITH_STAFF": (
        Code.FAILED_PRECONDITION,
        "You cannot delete your posts here, because one is private, hidden or reported. Write to the staff.",
    ),
    "TOO_MANY_POSTS": (
        Code.FAILED_PRECONDITION,
        "You can post to the class {max} times in an hour. Try again later, or write to the staff.",
    ),
    "TOO_MANY_REPORTS": (
        Code.FAILED_PRECONDITION,
        "You can report {max} posts in an hour. Try again later, or write to the staff.",
    ),
}

FIELD_ERRORS = {"UNKNOWN_THREAD_OPTION": "is missing, or not possible here"}
