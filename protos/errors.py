"""The errors of a node by their ErrorInfo.reason (domain "homeroom"), with their English messages.

The names in braces are the keys of ErrorInfo.metadata. Its values are plain text: numbers in digits, times in
ISO 8601, and identifiers whose English words are in protos/texts.py. A client translates by reason and
metadata. It shows the English message if it does not know the reason, or if a value is missing: a request
that is repeated after a refusal gets the stored message alone.

INVALID_FIELD comes with a BadRequest, whose field violations have the reasons of FIELD_ERRORS. In the
metadata, the values of the first violation have the suffix "-0", as in "max-0" and "sent-0".
"""

from __future__ import annotations

from collections.abc import Mapping
from enum import IntEnum
from string import Formatter

DOMAIN = "homeroom"


class Code(IntEnum):
    """The codes of google.rpc.Code that this project uses."""

    UNKNOWN = 2
    INVALID_ARGUMENT = 3
    NOT_FOUND = 5
    ALREADY_EXISTS = 6
    PERMISSION_DENIED = 7
    RESOURCE_EXHAUSTED = 8
    FAILED_PRECONDITION = 9
    ABORTED = 10
    UNIMPLEMENTED = 12
    INTERNAL = 13
    UNAVAILABLE = 14
    UNAUTHENTICATED = 16


ERRORS: Mapping[str, tuple[Code, str]] = {
    # Sessions and accounts
    "SESSION_ENDED": (Code.UNAUTHENTICATED, "Your session ended. Please log in again."),
    "BAD_CREDENTIALS": (Code.UNAUTHENTICATED, "Wrong username or password."),
    "LINK_USED": (
        Code.UNAUTHENTICATED,
        "This sign-in link is used up, or a newer one has taken its place. "
        "An administrator can make another.",
    ),
    "LINK_EXPIRED": (
        Code.UNAUTHENTICATED,
        "This sign-in link has expired. An administrator can make another.",
    ),
    "NO_SECRET": (Code.UNAUTHENTICATED, "This is for the cluster's operators, who show its secret."),
    "ACCOUNT_DISABLED": (
        Code.PERMISSION_DENIED,
        "This account is disabled. An administrator can enable it again.",
    ),
    "LOCKED": (Code.RESOURCE_EXHAUSTED, "Too many wrong passwords."),
    "TOO_MANY_LOGINS": (Code.RESOURCE_EXHAUSTED, "Too many people are logging in at once."),
    "USER_EXISTS": (Code.ALREADY_EXISTS, "There is already a user {username}."),
    "NAME_UNCHANGED": (Code.FAILED_PRECONDITION, "{username} already has this name."),
    "CLASSROOM_HAS_USERS": (
        Code.FAILED_PRECONDITION,
        "This classroom already has users; an administrator can add more.",
    ),
    "OWN_ACCOUNT_DISABLED": (
        Code.FAILED_PRECONDITION,
        "You cannot disable yourself; another administrator can.",
    ),
    "OWN_PASSWORD_RESET": (
        Code.FAILED_PRECONDITION,
        "You cannot reset your own password: change it, or let another administrator reset it.",
    ),
    "NOT_ADMINISTRATOR": (
        Code.FAILED_PRECONDITION,
        "{username} is no administrator; an administrator can reset their password.",
    ),
    "NOBODY_WITHOUT_ACCESS": (
        Code.FAILED_PRECONDITION,
        "Everybody has a way in already: a password, a session or a link that is still good.",
    ),
    # Any request
    "WRONG_ROLE": (Code.PERMISSION_DENIED, "Only {roles} can {action}."),
    "NO_SUCH_ITEM": (Code.NOT_FOUND, "There is no {kind} {id}."),
    "NO_SUCH_FILE": (Code.NOT_FOUND, "{item} has no such file."),
    "UNKNOWN_KIND": (Code.INVALID_ARGUMENT, "There are no items of kind {kind}."),
    "UNKNOWN_COMMAND": (Code.UNIMPLEMENTED, "This release does not know what was asked for."),
    "REQUEST_ID_REUSED": (Code.INVALID_ARGUMENT, "This request id was used for something else."),
    "REQUEST_TOO_OLD": (
        Code.FAILED_PRECONDITION,
        "This request is too old to repeat safely: it may already be saved. "
        "Check, and send it again only if it is missing.",
    ),
    "REQUEST_TOO_LARGE": (Code.INVALID_ARGUMENT, "A request may have at most {max} KiB."),
    "INVALID_FIELD": (Code.INVALID_ARGUMENT, ""),
    "INTERNAL": (Code.INTERNAL, "Something broke on our side (ref {ref})."),
    # Files and materials
    "TOO_LARGE": (Code.INVALID_ARGUMENT, "A file may have at most 20 MB."),
    "FILE_TOO_LARGE": (Code.INVALID_ARGUMENT, "{file} is larger than 20 MB, the most a file may have."),
    "TEXT_TOO_LARGE": (Code.INVALID_ARGUMENT, "A material may have at most 2 MiB of text."),
    "FILE_INCOMPLETE": (Code.FAILED_PRECONDITION, "The file is not complete; upload it again."),
    "FILE_SIZE_WRONG": (
        Code.FAILED_PRECONDITION,
        "The file's size is not that of its chunks; upload it again.",
    ),
    "UPLOAD_STALLED": (Code.UNAVAILABLE, "The upload stalled; nothing was saved."),
    "TOO_MANY_UPLOADS": (Code.RESOURCE_EXHAUSTED, "Many files are being uploaded at the moment."),
    "UPLOADS_PER_HOUR": (
        Code.RESOURCE_EXHAUSTED,
        "You can upload {max} MB within an hour, and {left} MB are left.",
    ),
    "SUBMISSIONS_PER_HOUR": (Code.RESOURCE_EXHAUSTED, "You can hand in {max} times within an hour."),
    "TOO_MANY_EXTRACTIONS": (
        Code.RESOURCE_EXHAUSTED,
        "Many files are being read at the moment; nothing was saved.",
    ),
    "EXTRACTION_RUNNING": (
        Code.RESOURCE_EXHAUSTED,
        "{file} is still being read; nothing was saved yet.",
    ),
    # Assignments and submissions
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
    "SUBMISSION_HELD": (
        Code.FAILED_PRECONDITION,
        "{submission} arrived after the cut-off. It can be graded when its time of sending is accepted.",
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
    "QUESTION_ANSWERED": (
        Code.FAILED_PRECONDITION,
        "You have already answered question {question} of {assignment}. The first answer counts.",
    ),
    "ATTEMPT_FINISHED": (
        Code.FAILED_PRECONDITION,
        "This question belongs to an attempt at {assignment} that is finished.",
    ),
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
        "{submission} has no grade yet. Feedback goes with a grade.",
    ),
    "NOTHING_TO_RELEASE": (Code.FAILED_PRECONDITION, "{submission} has no grade to release."),
    "EARLIER_ATTEMPT": (
        Code.FAILED_PRECONDITION,
        "{submission} is an earlier attempt; the newest one, {newest}, is the one to grade.",
    ),
    "GRADE_SUPERSEDED": (
        Code.FAILED_PRECONDITION,
        "{submission} is an earlier attempt; the grade that counts is that of {newest}.",
    ),
    "NO_RELEASED_GRADE": (
        Code.FAILED_PRECONDITION,
        "No grade of {assignment} was released to you yet, so there is none to look at again.",
    ),
    "TOO_MANY_MESSAGES": (
        Code.FAILED_PRECONDITION,
        "{regrade} has {max} messages already; talk to each other.",
    ),
    "ALREADY_RESOLVED": (Code.FAILED_PRECONDITION, "{item} is resolved already."),
    # Materials
    "MATERIAL_WITHDRAWN": (Code.FAILED_PRECONDITION, "{material} was already withdrawn."),
    "NOTHING_TO_REEXTRACT": (
        Code.FAILED_PRECONDITION,
        "{material} was replaced or already has the newest text.",
    ),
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
    "TUTOR_DISABLED": (Code.FAILED_PRECONDITION, "The tutor is off in this course."),
    "TUTOR_HINTS_ONLY": (Code.FAILED_PRECONDITION, "The tutor may only say where the answer stands."),
    "TOO_MANY_QUESTIONS": (Code.RESOURCE_EXHAUSTED, "Too many questions"),
    "TOO_MANY_FOLLOW_UPS": (
        Code.FAILED_PRECONDITION,
        "{question} has {max} follow-ups already; ask a new question.",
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
    # The cluster
    "NO_QUORUM": (Code.UNAVAILABLE, "The course servers are electing a leader; nothing was saved."),
    "OUTCOME_UNKNOWN": (
        Code.UNKNOWN,
        "I could not confirm that it was saved. Repeating the same request is safe.",
    ),
    "OVERLOADED": (Code.RESOURCE_EXHAUSTED, "The course servers are busy; nothing was saved."),
    "NODE_BUSY": (Code.RESOURCE_EXHAUSTED, "This node is busy."),
    "TOO_MANY_WATCHERS": (Code.RESOURCE_EXHAUSTED, "Too many people watch this node."),
    "TOO_MANY_HASHES": (Code.RESOURCE_EXHAUSTED, "Other callers wait for the state's hash already."),
    "DISK_ALMOST_FULL": (
        Code.RESOURCE_EXHAUSTED,
        "The course servers' disk is almost full; nothing was saved.",
    ),
    "CLOCK_WRONG": (Code.UNAVAILABLE, "The clock of the course server {node} is wrong; nothing was saved."),
    "NODES_OUTDATED": (
        Code.FAILED_PRECONDITION,
        "First start {nodes} with the current release, or remove them from the cluster; nothing was changed.",
    ),
    "CUTS_NOT_ALLOWED": (
        Code.FAILED_PRECONDITION,
        "Connections can only be cut in a cluster on one machine, while its operator allows it.",
    ),
    "BACKUP_RUNNING": (Code.RESOURCE_EXHAUSTED, "Another backup of this node is under way."),
    "NO_ROOM": (
        Code.FAILED_PRECONDITION,
        "The disk of {node} has no room for a backup; nothing was saved.",
    ),
    # Where no node leads, `leader` and `address` are empty.
    "NOT_LEADER": (Code.FAILED_PRECONDITION, "This node does not lead; {leader} at {address} does."),
    "NOT_TRANSFERRED": (Code.FAILED_PRECONDITION, "Leadership stays here: {cause}."),
    "TRANSFERRING": (Code.ABORTED, "Leadership is being handed over; try again in a moment."),
    "CHANGE_PENDING": (
        Code.ABORTED,
        "Another change is under way, or the leader is new; try again soon.",
    ),
    "NOT_CAUGHT_UP": (
        Code.FAILED_PRECONDITION,
        "It has not caught up yet; it gets a vote when it has.",
    ),
    "NO_AVAILABLE_QUORUM": (
        Code.FAILED_PRECONDITION,
        "Nothing could be saved after this change, because these nodes are down or lack data: {nodes}. "
        "Start them first, and wait until they have copied the data.",
    ),
    "IMPOSSIBLE": (
        Code.FAILED_PRECONDITION,
        "The membership does not allow that: only a learner is promoted, and one voter stays.",
    ),
}

FIELD_ERRORS: Mapping[str, str] = {
    # Text and numbers
    "EMPTY": "must not be empty",
    "NOT_ONE_LINE": "must be one line of text",
    "CONTROL_CHARACTERS": "must be text without control characters",
    "TOO_LONG": "must be at most {max:,} characters, you sent {sent:,}",
    "LENGTH_OUT_OF_RANGE": "must be {min} to {max} characters, you sent {sent}",
    "OUT_OF_RANGE": "must be {min} to {max}, you sent {sent}",
    "COUNT_OUT_OF_RANGE": "must be {min:,} to {max:,}, you sent {sent:,}",
    "SECONDS_OUT_OF_RANGE": "must be {min:,} to {max:,} seconds, you sent {sent:,}",
    "BYTES_OUT_OF_RANGE": "must be {min:,} to {max:,} bytes, you sent {sent:,}",
    "TOO_HIGH": "must be at most {max:,}, you sent {sent}",
    "TOO_MANY": "must be at most {max:,}, you sent {sent:,}",
    "TOO_MANY_LINES": "must be at most {max} lines, you sent {sent}",
    "TOO_MANY_PARTS": "must be at most {max} parts",
    "WRONG_LENGTH": "must be {expected} bytes, you sent {sent}",
    "WRONG_VALUE": "must be {expected}, you sent {sent}",
    "NOT_A_TIME": "must be a time within the years 1970 to 9999",
    "NOT_IN_FUTURE": "must be in the future, you sent {sent}",
    "NOT_SHA256": "must be 64 lower-case hexadecimal digits",
    "UNKNOWN_FIELD": "is unknown in {message}",
    "UNKNOWN_POST": "must be one of the kinds of post this release knows",
    "UNKNOWN_CONSISTENCY": "must be linearizable or stale",
    "UNKNOWN_FILTER": "does not apply to this kind",
    "UNKNOWN_CURSOR": "must come from an earlier watch",
    "UNKNOWN_PAGE": "must come from the page before, of the same list",
    # People
    "NOT_A_USERNAME": "must be 2 to 32 of the characters a-z, 0-9, dot, underscore, hyphen",
    "FORMER_USERNAME": "must not be {username}, the earlier user name of {now}",
    "RESERVED_USERNAME": "must not be {username}, which commands take for something else",
    "UNKNOWN_ROLE": "must be student, instructor or administrator",
    "ROLE_FIXED": "{username} is {role}; a role is not changed",
    "REPEATED_ROW": "{username} is in an earlier row already",
    "SOURCED_ID_TAKEN": "is the id of {username}",
    "REPEATED_USER": "{username} must not come twice",
    "NO_SUCH_USER": "there is no user {username}",
    "USER_DISABLED": "{username} is disabled",
    "SEVERAL_STUDENTS": "there are {count} students named {name}: use the user name",
    "OWN_USERNAME": "must be others, not you",
    "NOT_IN_TEAM": "{submission} was not handed in by this team",
    "PASSWORD_UNCHANGED": "must be another one than before",
    "PASSWORD_NOT_SET": "must be empty: there is none yet",
    "PASSWORD_WRONG": "is wrong",
    # Files
    "NOT_A_FILE_NAME": "must be a file name without a folder",
    "NOT_UPLOADED": "must be a file that you have uploaded",
    "FILE_TOO_LARGE": "must be at most 20 MB ({max:,} bytes)",
    "FILE_UNNAMED": "must name one of the {count} files of {item}",
    "TOO_MANY_FILES": "must be at most {max} with those there, you sent {sent}",
    "TOO_MANY_CHUNKS": "must be cut into at most {max:,} chunks",
    "CHUNK_TOO_LARGE": "must be at most {max:,} bytes",
    "TOO_MANY_SMALL_CHUNKS": "must be at least {min:,} bytes, except for {max:,} smaller ones",
    "NOT_A_CHUNK": "must be a chunk, after the header",
    "NO_HEADER": "must come first",
    "CONTENT_DIFFERS": "is not that of the content that came",
    "CONTENT_TOO_LONG": "is {size:,} bytes, but more came",
    "CONTENT_TOO_SHORT": "is {size:,} bytes, but {received:,} came",
    # Text extraction: complete sentences, which say what to do
    "NO_TEXT": "{file} has no text; if it has scanned pages or pictures of text, send a version with text",
    "TOO_MUCH_TEXT": "{file} has more than {max} MB of text; split it",
    "UNKNOWN_FORMAT": "{file} is not a kind of file I can read; send one of {formats}",
    "PICTURE": "{file} is a picture, and I can only read text; send a document",
    "BROKEN_MEMBER": "{file} contains {member}, which I cannot read; send that file alone to see why",
    "NOT_UTF8": "{file} is not valid UTF-8 text (byte 0x{byte} at position {position}); save it as UTF-8",
    "NOT_TEXT": "{file} is not a text file, despite its name; save it as text, or rename it",
    "NOT_IN_FORMAT": "{file} is not a {format}, despite its name; save it as {format}, or rename it",
    "BROKEN_FILE": "{file} is a broken {format}; open and save it again, or send another format",
    "BROKEN_ARCHIVE": "{file} is broken; open and save it again, or send another format",
    "ENCRYPTED": "{file} is protected by a password; save it without one",
    "ENCRYPTED_OR_OLD": "{file} is protected by a password, or older than {format}; save it anew",
    "TOO_MANY_PAGES": "{file} has more than {max} pages; split it",
    "TOO_MANY_SLIDES": "{file} has more than {max} slides; split it",
    "TOO_MANY_MEMBERS": "{file} holds more than {max} parts; split it",
    "UNPACKS_TOO_LARGE": "{file} unpacks to more than {max} MB; split it",
    "UNPACKS_TOO_FAR": "{file} unpacks to more than {max} times its size; send another format",
    "XML_ENTITIES": "{file} declares XML entities, which no office program writes; send another format",
    "NESTED_TOO_DEEPLY": "{file} is nested too deeply; send another format",
    "EXTRACTION_FAILED": "{file} could not be read; open and save it again, or send another format",
    "EXTRACTION_TOO_SLOW": "{file} takes too long to read; split it, or send another format",
    "EXTRACTION_TOO_BIG": "{file} needs too much memory to read; split it, or send another format",
    # Assignments and grades
    "OPENS_AFTER_DUE": "must be before it is due ({due}), you sent {sent}",
    "CUTOFF_BEFORE_DUE": "must not be before it is due ({due}), you sent {sent}",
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
    "QUIZ_CHOICES": "must have {min} to {max} different choices, and mark at least one as right",
    "QUIZ_NUMBER": "must be a number such as 9.81",
    "QUIZ_IN_USE": (
        "must keep the number and the order of its questions and choices, because students have answered them"
    ),
    "QUIZ_ANSWERED": (
        "must keep the number and the kind of its questions and choices, because students have answered them"
    ),
    "QUIZ_MOVED_AND_REWORDED": (
        "must change the order and the wording in separate steps, so that every answer stays with its choice"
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
    "WEIGHTS_TOTAL": "the weights must add up to 100 %, you sent {sent} %",
    "GROUP_REPEATED": "the groups must have different names",
    "POINTS_WITH_EXCUSED": "must be left out for an excused student",
    "NOT_WITH_SUBMISSION_ID": "must be left out when submission_id is given",
    "ONLY_WITH_FEEDBACK_ONLY": "goes with feedback_only",
    "ONLY_WITH_SUBMISSION": "goes with submission_id",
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
    # Questions
    "UNKNOWN_RECIPIENT": "must be tutor or instructor",
    "UNKNOWN_RATING": "must be helpful or wrong",
    "NOT_WITH_DISMISSED": "must be left out when questions are dismissed",
    "UNKNOWN_TUTOR_POLICY": "must be quote, hint or off",
    # The cluster
    "NOT_A_VOTER": "must be a voter of the cluster",
    "NOT_AN_ADDRESS": "must map node ids to host:port, not {node!r} to {address!r}",
    "NO_NODE": "or promote or remove must name a node",
}

TUTOR_ERRORS = frozenset(
    {
        "INVALID_FIELD",
        "INTERNAL",
        "LOADING",
        "MODEL_AWAY",
        "MODEL_STUMBLED",
        "NO_WRITER",
        "OVERLOADED",
        "STOPPING",
        "TOO_SLOW",
    }
)
"""The reasons of the tutor, which answers to nodes alone. They have no metadata."""


def metadata_keys(message: str) -> frozenset[str]:
    """The names in braces."""
    return frozenset(name for _, name, _, _ in Formatter().parse(message) if name)
