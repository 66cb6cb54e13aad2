"""The limit of every string, bytes field and list in the requests to a node.

A key is the name of a field in any message, or `Message.field`, which takes precedence. A test fails for a
field without a key. The rules of the classroom can be stricter, and then explain their limit themselves.
"""

from __future__ import annotations

from collections.abc import Mapping

from google.protobuf.descriptor import FieldDescriptor

from protos import limits
from protos.shared import team_ratings

REQUEST_BYTES_MAX = 512 * 1024

NAME = 500
"""Ids, names, digests and codes. Also the limit of a text without a key."""
NOT_STORED = 50_000
"""Values that are only looked up or hashed."""
FEW = 100
"""Short lists. Also the limit of a list without a key."""
CLASS = limits.ROSTER_ROWS_MAX
"""Lists that can have an entry for each student."""

_IDS = (
    *("id", "announcement_id", "assignment_id", "assignment_ids", "item_id", "material_id", "query_id"),
    *("regrade_id", "request_id", "scheduled_id", "submission_id", "team_id", "node_id", "node_ids"),
    *("refused_request_id", "comment_id", "mark_id", "merge_into", "study_ids", "thread_id", "subject_id"),
    "task",
    *("week_id", "week_ids", "awaited_week_id", "item_ids", "solution_ids", "solved_ids"),
    *("opened_id", "dismissed_ids", "same_query_ids", "rejections", "add", "remove", "forget", "promote"),
)
_NAMES = (
    *("username", "usernames", "new_username", "student", "person", "people", "members", "graders"),
    *("name", "criterion", "letter", "media_type", "sections", "choices", "texts", "number", "tolerance"),
    *("object", "state_of", "without_team", "without_work", "AddLearnersEntry.key", "AddLearnersEntry.value"),
)
_CODES = (
    *("sha256", "code_sha256", "people_sha256", "staged_sha256", "token_sha256", "undecided_sha256"),
    *("code", "nonce", "salt", "secret", "token", "tokens"),
)
_OF_CHATS = (
    *("service", "ended_in", "key", "sealed", "ahead", "holder", "place", "language", "app_language"),
    *("bot_name", "bot_label", "account_proofs"),
    *("browser_key", "auth_secret", "server_key", "web_host"),
    *("message_id", "work_digest", "last_input", "open_in", "DraftChange.removed", "DraftChange.order"),
    *("time_zone", "browser_zone", "muted", "quiet_from", "quiet_until", "digest_at"),
)
_OF_EXERCISES = ("student_files", "solution_files", "hidden_files", "readable_files", "test_files", "folders")
_NOT_STORED = (
    *("password", "old_password", "new_password", "link_code", "init_data", "cursor", "page_token"),
    *("GetRequest.id", "LoginRequest.username", "UploadHeader.name"),
)

LENGTHS: Mapping[str, int] = {
    **dict.fromkeys((*_IDS, *_NAMES, *_CODES), NAME),
    **dict.fromkeys(_NOT_STORED, NOT_STORED),
    "chunk": REQUEST_BYTES_MAX,
    "claim": NAME,
    "command": limits.TEST_COMMAND_CHARACTERS_MAX,
    "corrected": limits.QUESTION_CHARACTERS_MAX,
    "display_name": limits.DISPLAY_NAME_CHARACTERS_MAX,
    "email": limits.EMAIL_CHARACTERS_MAX,
    "ended_name": limits.TITLE_CHARACTERS_MAX,
    "environment": NAME,
    "explanation": limits.QUIZ_EXPLANATION_CHARACTERS_MAX,
    "failure_detail": limits.TEST_MESSAGE_CHARACTERS_MAX,
    "feedback": limits.FEEDBACK_CHARACTERS_MAX,
    **dict.fromkeys(
        ("hand_in", "folder", "unread_file", "readable_solution", "Exercise.root", *_OF_EXERCISES),
        limits.HAND_IN_CHARACTERS_MAX,
    ),
    **dict.fromkeys(("group", "group_names"), NAME),
    "instructions": limits.TEXT_CHARACTERS_MAX,
    "introduction": limits.INTRODUCTION_CHARACTERS_MAX,
    "invited": limits.QUESTION_CHARACTERS_MAX,
    "output": limits.TEST_OUTPUT_CHARACTERS_MAX,
    "own_feedback": limits.FEEDBACK_CHARACTERS_MAX,
    "part": NAME,
    "pass_mark": NAME,
    "path": limits.PATH_CHARACTERS_MAX,
    **dict.fromkeys(("poll_id", "prepared_poll_id", "lecture_id", "register_id"), NAME),
    "quotes": limits.TEXT_CHARACTERS_MAX,
    "rating_criteria": team_ratings.CRITERIA_CHARACTERS_MAX,
    "resolved_names": limits.QUESTION_CHARACTERS_MAX,
    "reason": limits.REGRADE_REASON_CHARACTERS_MAX,
    **dict.fromkeys(("sort_by", "teammate"), NAME),
    **dict.fromkeys(("seen_sha256", "seen_student", "stack_id"), NAME),
    "server_id": NAME,
    "sourced_id": limits.SOURCED_ID_CHARACTERS_MAX,
    "stdout": limits.TEST_OUTPUT_CHARACTERS_MAX,
    "text": limits.TEXT_CHARACTERS_MAX,
    "title": limits.TITLE_CHARACTERS_MAX,
    "topic": limits.TITLE_CHARACTERS_MAX,
    "unit": limits.QUIZ_UNIT_CHARACTERS_MAX,
    "wording": limits.POST_CHARACTERS_MAX,
    "words": limits.QUESTION_CHARACTERS_MAX,
    **dict.fromkeys(_OF_CHATS, NAME),
    "Comment.text": limits.COMMENT_CHARACTERS_MAX,
    "CorrectSpellingRequest.text": limits.QUESTION_CHARACTERS_MAX,
    "DraftCard.refused": 20 * limits.DRAFT_ENTRIES_MAX,
    "DraftChange.new_file": limits.DRAFT_FILE_BYTES_MAX,
    "DraftEntry.handle": 4096,
    "Environment.description": limits.TITLE_CHARACTERS_MAX,
    "FileDecision.content": NAME,
    "FinishProviderSignInRequest.response": limits.PROVIDER_RESPONSE_CHARACTERS_MAX,
    "ImportedGrade.feedback": REQUEST_BYTES_MAX // 4,  # An export also has the lines for the marks.
    "MarkPlace.member": limits.PATH_CHARACTERS_MAX,
    "NewFollowUp.text": limits.POST_CHARACTERS_MAX,
    "NewPersonalMessage.text": limits.POST_CHARACTERS_MAX,
    "NewPushSubscription.endpoint": 2048,
    "NewQuery.text": limits.POST_CHARACTERS_MAX,
    "NewQuizAnswer.text": limits.TEXT_CHARACTERS_MAX,
    "NewReveal.reason": limits.REVEAL_REASON_CHARACTERS_MAX,
    "NewSupportContact.text": limits.SUPPORT_CONTACT_CHARACTERS_MAX,
    "NewTeamRating.comment": team_ratings.COMMENT_CHARACTERS_MAX,
    "Origin.content": NAME,
    "Origin.entry_id": limits.TITLE_CHARACTERS_MAX,
    "Origin.settings": limits.SYNC_SETTINGS_BYTES_MAX,
    "QuizQuestion.items": limits.QUIZ_CHOICE_CHARACTERS_MAX,
    "QuizQuestion.text": limits.QUIZ_QUESTION_CHARACTERS_MAX,
    "RunFinding.text": NAME,
    "SavedDrafts.document": limits.DRAFTS_BYTES_MAX,
    "SavedDrafts.files": NAME,
    "SavedDrafts.new_file": limits.DRAFT_FILE_BYTES_MAX,
    "TestCase.message": limits.TEST_MESSAGE_CHARACTERS_MAX,
    "TestCase.name": limits.TEST_NAME_CHARACTERS_MAX,
}
"""The characters of a string, or the bytes of a bytes field. In a list, of each entry."""

_SHORT_LISTS = (
    *("files", "rubric", "deductions", "questions", "choices", "right", "texts", "groups", "letters"),
    "bonuses",
    *("items", "sections", "members", "invited", "replaces", "allow", "forbid", "quotes"),
    *("open_items", "revisions", "pictures", "study_ids"),
    *("add_learners", "promote", "remove", "node_ids", "resolved_names"),
)
_LONG_LISTS = (
    *("rows", "usernames", "teams", "approvals", "rejections"),
    *("assignments", "assignment_ids", "later_dates", "same_query_ids", "dismissed_ids"),
)

COUNTS: Mapping[str, int] = {
    **dict.fromkeys(_SHORT_LISTS, FEW),
    **dict.fromkeys(_LONG_LISTS, CLASS),
    **dict.fromkeys(("origins", "decisions"), limits.SYNC_RECORDS_AT_ONCE),
    **dict.fromkeys(_OF_EXERCISES, limits.STUDENT_FILES_MAX),
    "account_proofs": limits.ACCOUNT_PROOFS_MAX,
    "ahead": limits.CURSORS_AHEAD_MAX,
    "edits": limits.SCORE_EDITS_MAX,
    "embedded": limits.EMBEDDED_FILES_MAX,
    "environments": limits.ENVIRONMENTS_MAX,
    "findings": FEW,
    "accepted_checks": FEW,
    **dict.fromkeys(("group_names", "rules", "weights"), FEW),
    "graders": limits.GRADERS_MAX,
    "grades": limits.GRADES_MAX,
    "minimum_states": FEW,
    "muted": FEW,
    "shorter_files": 2 * limits.PHOTOS_MAX,
    "answer_places": limits.ANSWER_PLACES_MAX,
    **{f"DraftChange.{name}": limits.DRAFT_ENTRIES_MAX for name in ("entries", "removed", "order")},
    "pages": limits.PAPER_PAGES_MAX,
    "papers": limits.PAPERS_AT_ONCE,
    "people": limits.FILTER_PEOPLE_MAX,
    "records": limits.CHATS_AT_ONCE,
    "renames": limits.RENAMES_MAX,
    "states": FEW,
    "supposed": FEW,
    "tests": limits.REPORT_TESTS_MAX,
    "tokens": limits.JOIN_CHECKS_MAX,
    "week_ids": limits.WEEKS_MAX + 1,
    **dict.fromkeys(("item_ids", "solution_ids", "solved_ids"), limits.WEEK_ITEMS_MAX),
    "LatePolicy.steps": FEW,
    "NewAttendanceList.statuses": CLASS,
    "NewQuiz.questions": limits.QUIZ_POOL_MAX,
    "NewTeamRating.scores": limits.TEAM_SIZE_MAX * team_ratings.CRITERIA_MAX,
    "ReadChunksRequest.sha256": limits.CHUNKS_READ_MAX,
}
"""The entries of a list or map."""


def declared_limit(table: Mapping[str, int], field: FieldDescriptor) -> int | None:
    """The field's limit in LENGTHS or COUNTS, or None if it has no key there."""
    message = field.full_name.split(".")[-2]
    return table.get(f"{message}.{field.name}", table.get(field.name))
