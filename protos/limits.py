"""The limits of requests that nodes enforce, and that clients check early.

Apply uses most of them. So another value is a change of the rules, and needs a new version of the rules.
"""

import re
from datetime import timedelta
from typing import Final

# Every request
REQUEST_BYTES_MAX: Final = 512 * 1024
NAME_CHARACTERS_MAX: Final = 500
"""Ids, names, digests and codes."""
LOOKUP_CHARACTERS_MAX: Final = 50_000
"""Values that are only looked up or hashed, and not stored."""
SHORT_LIST_MAX: Final = 100

# Texts
TITLE_CHARACTERS_MAX: Final = 200
TEXT_CHARACTERS_MAX: Final = 20_000
POST_CHARACTERS_MAX: Final = 10_000
"""A first post, or a student's reply. It has room for a program and its traceback."""
QUESTION_CHARACTERS_MAX: Final = 2_000
"""The words of a search, and a post up to release 0.7.0."""
FEEDBACK_CHARACTERS_MAX: Final = 10_000
REGRADE_REASON_CHARACTERS_MAX: Final = 2_000
REVEAL_REASON_CHARACTERS_MAX: Final = 1_000
REPORT_REASON_CHARACTERS_MAX: Final = 200
COURSE_TITLE_CHARACTERS_MAX: Final = 100
SUPPORT_CONTACT_CHARACTERS_MAX: Final = 500
ANSWERS_MAX: Final = 20
"""The answers to one question, so that a thread fits into one message."""

# Files
FILE_BYTES_MAX: Final = 20 * 1024 * 1024
"""A file that is held in memory."""
CHUNK_BYTES: Final = 256 * 1024
"""The nodes store a file in pieces of this size, and equal pieces once."""
STORED_FILE_BYTES_MAX: Final = 4 * 1024**3
"""The most that the settings can allow. One log entry lists all chunks of a file."""
CHUNKS_READ_MAX: Final = 256
FILES_MAX: Final = 10
"""The files in one request."""
UPLOADS_MAX: Final = 16
"""Concurrent uploads on one node."""

# People
DISPLAY_NAME_CHARACTERS_MAX: Final = 100
SOURCED_ID_CHARACTERS_MAX: Final = 100
PASSWORD_CHARACTERS_MIN: Final = 8
PASSWORD_CHARACTERS_MAX: Final = 256
ROSTER_ROWS_MAX: Final = 5_000
"""Also the limit of other lists that can have an entry for each student."""
RENAMES_MAX: Final = 50
"""The renamed users in one import."""
LINK_CODES_MAX: Final = 1_000
"""The sign-in links that one request creates."""
EMAIL_CHARACTERS_MAX: Final = 254
CONFIRMATION_CODE_DIGITS: Final = 6
INTRODUCTION_CHARACTERS_MAX: Final = 200
JOIN_REQUESTS_MAX: Final = 1_000
"""The requests to join that can wait at once. A class of this size admits nobody without approval."""
LTI_REGISTRATION_DAYS: Final = 7
PROVIDER_RESPONSE_CHARACTERS_MAX: Final = 30_000
RECONNECTION_DAYS: Final = 30
JOIN_CHECKS_MAX: Final = 500
"""The requests to join that one call asks about."""

# Assignments and grades
POINTS_MAX: Final = 1_000
ATTEMPTS_MAX: Final = 1_000
REVIEW_DAYS: Final = 7
"""Peer reviews without a date of their own end so long after the due date."""
REVIEWS_MAX = 10
RUBRIC_LINES_MAX: Final = 20
CRITERION_CHARACTERS_MAX: Final = 100
LATE_INTERVAL_SECONDS_MIN: Final = 60
LATE_INTERVAL_SECONDS_MAX: Final = 366 * 24 * 3600
LATE_STEPS_MAX: Final = 10
SENT_AGO_MAX: Final = timedelta(days=7)
"""An earlier time of sending is ignored."""
SUBMISSION_DELAY_MAX_MS: Final = 300_000
"""So much of the time from a student's press to the node does not make work late."""
CONFIRMATION_GRACE_MS: Final = 60_000
"""Work that is confirmed within this time of its card counts from its arrival."""
SECOND_LOOK_MAX_MS: Final = 86_400_000
"""For so long after its effects were refused, the same work counts from its first press."""
UNDO_DAYS: Final = 7
RESTORES_DESCRIBED_MAX: Final = 10
EFFECTS_DESCRIBED_MAX: Final = 1_000
"""A preview has only the digests of further effects."""
OUTAGE_MIN_MS: Final = 30_000
"""An election takes far less, and clients repeat their requests meanwhile."""
LAST_MESSAGE_MS: Final = 5 * 60_000
"""For so long after a time limit, a student can finish the message that they were typing in a chat."""
ANSWER_DELAY_MAX_MS: Final = 60_000
"""The delay that an answer to a quiz may have, without files to wait for. Right answers are hidden as
long."""
GROUPS_MAX: Final = 20
DROPPED_MAX: Final = 99
"""The lowest grades that a group of the course total drops."""
GROUP_NAME_MAX: Final = 50
TOTAL_RULES_MAX: Final = 30
FINAL_REASON_CHARACTERS_MAX: Final = 200
TEAMS_MAX: Final = 500
"""The teams in one request."""
TEAM_SIZE_MAX: Final = 50
GRADES_MAX: Final = 2_000
"""The grades in one request. A larger import is staged."""
STAGED_GRADES_MAX: Final = 100_000
IMPORTED_FEEDBACK_CHARACTERS_MAX: Final = REQUEST_BYTES_MAX // 4
"""The feedback in an export also has the lines for the marks."""
CLAIM_LIFETIME: Final = timedelta(minutes=30)
"""A claim lapses so long after the grader's last action on the piece."""
COMMENT_CHARACTERS_MAX: Final = 1_000
MARKS_MAX: Final = 100
PLACES_MAX: Final = 200
"""Of all marks on one piece of work."""
COMMENTS_MAX: Final = 100
"""The reusable comments of one assignment. A new one replaces the least used one."""
GRADERS_MAX: Final = 100

# Scanned exams
STACK_PAGES_MAX: Final = 5_000
EXAM_PAGES_MAX: Final = 40
PAPER_PAGES_MAX: Final = 100
"""With its extra pages."""
PAPERS_AT_ONCE: Final = 10

# Quizzes
QUIZ_MINUTES_MAX: Final = 7 * 24 * 60
POLL_SHOWN_MS = 10 * 60_000
"""For so long after its close, pages show a poll's result, and the code of the room is accepted."""
FREE_ABSENCES_MAX = 100
REGISTERS_MAX = 8
REGISTER_CHARACTERS_MAX = 40
EXTRA_TIME_PERCENT_MAX: Final = 500
QUIZ_QUESTIONS_MAX: Final = 50
"""The questions that one student gets."""
QUIZ_POOL_MAX: Final = 200
"""All questions of a quiz with groups."""
QUIZ_QUESTION_CHARACTERS_MAX: Final = 1_000
QUIZ_CHOICES_MIN: Final = 2
QUIZ_CHOICES_MAX: Final = 12
QUIZ_CHOICE_CHARACTERS_MAX: Final = 200
QUIZ_EXPLANATION_CHARACTERS_MAX: Final = 1_000
QUIZ_PICTURES_MAX: Final = 10
"""Of one question."""
QUIZ_PICTURE_BYTES_MAX: Final = 2 * 1024 * 1024
QUIZ_TEXTS_MAX: Final = 20
QUIZ_TEXT_CHARACTERS_MAX: Final = 200
QUIZ_ESSAYS_MAX: Final = 10
QUIZ_ESSAY_CHARACTERS_MAX: Final = 4_000
"""Of each essay in a quiz with QUIZ_ESSAYS_MAX of them. See `essay_characters_max`."""
QUIZ_DRAFTS_MAX: Final = 50
"""The unconfirmed messages of one attempt."""
QUIZ_HELD_CHARACTERS_MAX: Final = 120_000
"""A held attempt has room for all its texts from two devices."""
QUIZ_DRAFT_SEPARATOR: Final = "\n\n"
QUIZ_UNIT_CHARACTERS_MAX: Final = 30
QUIZ_NUMBER: Final = re.compile(r"-?\d{1,24}(?:/[1-9]\d{0,23}|(?:\.\d{1,24})?(?:e-?\d{1,3})?)", re.ASCII)

# Autograders
DEFAULT_ENVIRONMENT: Final = "default"
ENVIRONMENT_NAME: Final = re.compile(r"[a-z0-9][a-z0-9._-]{0,39}", re.ASCII)
"""Also the name of a runner."""
ENVIRONMENTS_MAX: Final = 20
"""The environments of one runner."""
MODULES_CHARACTERS_MAX: Final = 20_000
"""The names of the Python modules in one environment."""
TEST_COMMAND_CHARACTERS_MAX: Final = 1_000
STUDENT_FILES_MAX: Final = 100
HAND_IN_CHARACTERS_MAX: Final = 2_000
RUN_LIMITS_DEFAULT: Final = {"seconds": 60, "memory_megabytes": 512, "processes": 64, "disk_megabytes": 100}
RUN_LIMITS_MAX: Final = {"seconds": 600, "memory_megabytes": 8192, "processes": 1024, "disk_megabytes": 2048}
"""By the field of RunLimits."""
RUNS_PER_DAY_MAX: Final = 1_000
SCORE_UNIT: Final = 1_000_000
"""The score of a test that is worth 1."""
SCORE_MAX: Final = 1_000_000 * SCORE_UNIT
"""No score in a report is further from 0."""
REPORT_BYTES_MAX: Final = 128 * 1024
"""A whole TestReport, serialized."""
REPORT_TESTS_MAX: Final = 1_000
TEST_NAME_CHARACTERS_MAX: Final = 300
TEST_MESSAGE_CHARACTERS_MAX: Final = 1_000
"""Also the limit of `failure_detail`."""
TEST_OUTPUT_CHARACTERS_MAX: Final = 10_000
"""Each `output`, and `stdout`."""

# Lists
PAGE_SIZE_MAX: Final = 100
READS_AT_ONCE_MAX: Final = 32
FILTER_PEOPLE_MAX: Final = 100
SECTION_CHARACTERS_MAX = 80
SECTIONS_MAX = 30
"""The sections of one person, announcement or request."""

LATE_DAYS_MAX = 100
REGRADE_DAYS_MAX = 365
SCORE_EDITS_MAX = 1000
CHOSEN_STUDENTS_MAX: Final = SCORE_EDITS_MAX
"""So many students can get one message, extension or excuse."""
LETTERS_MAX = 100
LETTER_CHARACTERS_MAX = 40
SCALE_STEPS_MAX = 1_000
SCALE_NUMBER_MAX = 1_000

LOW_TOTAL_PERCENT = 60
"""Unless staff ask otherwise, a student with a total below this is falling behind."""
QUIET_DAYS = 14
"""Unless staff ask otherwise, a student without activity for so many days is inactive."""
MISSING_NAMED_MAX = 10
"""The missing assignments that a list names for each student."""

SCORE_CHANGES_MAX = 20
"""The changed scores that a response lists."""

PATH_CHARACTERS_MAX: Final = 1_000
"""The path of a file in the course's folder."""
EMBEDDED_FILES_MAX: Final = 200
"""The pictures and includes of one material or assignment."""
WEEKS_MAX: Final = 99
ORDERED_WEEKS_MAX: Final = WEEKS_MAX + 1
WEEK_ITEMS_MAX: Final = 200
"""One log entry publishes or reorders the items of a week."""
APPROVED_FILES_MAX: Final = 5_000
SYNC_RECORDS_AT_ONCE: Final = 100
SYNC_SETTINGS_BYTES_MAX: Final = 20_000
WEIGHTS_ROUNDING_MAX: Final = 10
"""In hundredths of a percent: three times 33.3 is accepted for 100."""

CHATS_AT_ONCE: Final = 200
"""The records that one call saves or finds."""
ACCOUNT_PROOFS_MAX: Final = 1_000
CHAT_KEY_BYTES: Final = 32
CURSORS_AHEAD_MAX: Final = 50
DRAFTS_BYTES_MAX: Final = 200_000
"""The entries of one draft without the content of files, or the document of 0.6.0 with all drafts."""
OPEN_DRAFTS_MAX: Final = 16
DRAFT_ENTRIES_MAX: Final = 500
DRAFT_REFUSALS_CHARACTERS_MAX: Final = 20 * DRAFT_ENTRIES_MAX
PHOTOS_MAX: Final = 50
"""They are handed in as one file."""
SHORTER_FILES_MAX: Final = 2 * PHOTOS_MAX
ANSWER_PLACES_MAX: Final = 500
DRAFT_FILE_BYTES_MAX: Final = 256 * 1024
"""A file that is sent together with the drafts. It is one chunk."""
DRAFTS_KEPT_MS: Final = 180 * 86_400_000
"""After the last change of that document."""

MAILED_LINK_MINUTES: Final = 60
"""How long a sign-in link is valid that somebody has requested by mail."""
MAILED_LINKS_MAX: Final = 3
"""Such links for one person. After the last one, the next is mailed when that has expired."""


def essay_characters_max(essays: int) -> int:
    """The limit for each essay of a quiz with so many. They share the room of an attempt."""
    return min(TEXT_CHARACTERS_MAX, QUIZ_ESSAYS_MAX * QUIZ_ESSAY_CHARACTERS_MAX // max(1, essays))
