"""The commands that cannot touch a standing, each with an example that the classroom accepts."""

import hashlib
from collections.abc import Iterator
from typing import Any

from protos import lms_pb2 as lms
from storage.state.models.people import Session
from tests.lms_cluster.classroom.standing_model.facts import DAY, HOUR
from tests.lms_cluster.classroom.standing_model.run import Run
from tests.lms_cluster.course import HASH, TUTOR, at, token

WITHOUT_EXAMPLE = {
    "start_quiz": "The model has no time limits. quizzes/test_attempts_model.py covers them.",
    "report_outage": "The model has no time limits. quizzes/test_time_limits.py covers it.",
    "add_time": "The same.",
    **dict.fromkeys(
        ("claim_review", "write_review", "hide_review", "add_reviewer", "grade_reviews"),
        "The model has no peer review. See peer_review/test_reviews.py.",
    ),
    **dict.fromkeys(
        ("rate_team", "request_ratings", "grade_ratings"),
        "The model has no ratings. See teams/test_ratings.py.",
    ),
    **dict.fromkeys(
        ("grade_attendance", "update_calculated_grades"),
        "The model has no calculated grades. See gradebook/test_calculated_grades.py.",
    ),
    **dict.fromkeys(
        ("add_papers", "change_papers", "match_paper"), "The model has no scans. See test_papers.py."
    ),
    "give_quiz_zeros": "It gives the zeros of a release. grading/test_zeros_of_a_release.py covers it.",
    "undo": "It restores earlier facts. tests/undo compares the grades and totals before and after.",
    "add_first_administrator": "Only a classroom without users accepts it.",
    "set_final_grade": "It replaces a total. gradebook/test_total_rules.py covers it.",
    "review_totals": "It only notifies instructors of totals that an earlier release has calculated.",
}
Example = tuple[str, str, dict[str, Any]]
"""The author, the command and its fields."""


def examples(run: Run) -> Iterator[Example]:
    """For a run in which Ann has a released grade for A1, and Bob's work S2 has no grade. A2 opens in an hour
    and is due in 12. Each example is applied before the next is taken."""
    for part in (_grading, _autograding, _publications, _questions, _accounts):
        yield from part(run)


def _grading(run: Run) -> Iterator[Example]:
    yield "ann", "request_regrade", {"assignment_id": "A1", "reason": "See page 2."}
    yield "grace", "reply_regrade", {"regrade_id": "R1", "text": "It stays.", "resolve": True}
    yield "ann", "request_regrade", {"assignment_id": "A1", "reason": "See page 3."}
    yield "ann", "withdraw_regrade", {"regrade_id": "R2"}
    yield "grace", "divide_grading", {"assignment_id": "A1", "evenly": True}
    yield "grace", "set_region", {"assignment_id": "A1", "place": {"page": 1, "width": 9, "height": 9}}
    comment = {"text": "No tests.", "deductions": [{"amount": 100}]}
    yield "grace", "claim", {"submission_id": "S2", "new_comment": comment}
    # No grade has this comment. marks_model covers the grades that follow one.
    yield "grace", "change_comment", {"comment_id": "C1", "delete": True}
    yield "ann", "send_personal_message", {"assignment_id": "A1", "due": at(run.facts.now + DAY)}
    run.course.now_ms = run.facts.now = run.facts.now + 2 * HOUR
    yield "", "announce_opening", {"assignment_id": "A2"}
    yield "", "remind_of_due", {"assignment_id": "A2"}
    # These move only dates that are still to come. quizzes/test_attempts_model.py covers them.
    yield "grace", "set_extra_time", {"student": "ann", "percent": 150}
    yield "", "mark_uptime", {}
    yield "grace", "prepare_poll", {"text": "Is it new?", "choices": ["Yes", "No"]}
    yield "grace", "open_poll", {"text": "Is it clear?", "choices": ["Yes", "No"]}
    yield "ann", "vote", {"poll_id": "L1", "choices": [0]}
    yield "grace", "change_poll", {"poll_id": "L1", "close": True}
    yield "grace", "correct_attendance", {"lecture_id": "D1", "counts": False}
    yield "grace", "set_register", {"name": "Labs"}
    yield "grace", "take_attendance", {"lecture_id": "D1", "rest_present": True}


def _autograding(run: Run) -> Iterator[Example]:
    """A result with points writes a draft, which `autograding/test_random_runs.py` checks."""
    yield "", "change_runner", {"name": "lab", "token_sha256": token("runner")}
    yield "", "record_environments", {"token_sha256": token("runner"), "environments": [{"name": "java"}]}
    tests = run.course.upload("grace", b"tests")
    request = {"assignment_id": "A1", "settings": {"tests": tests, "command": "make"}}
    yield "grace", "set_autograder", {"request": request, "archive": {"is_readable": True}}
    yield "grace", "start_trial", {"request": {"assignment_id": "A1", "files": [tests]}}
    yield "", "report_missing_runner", {"environment": "default"}
    yield "grace", "rerun_tests", {"assignment_id": "A1"}
    failed = {"failure": lms.RUN_FAILURE_TESTS}
    yield "", "record_test_result", {"run_id": "S2", "ticket": len(run.course.log), "report": failed}


def _publications(run: Run) -> Iterator[Example]:
    def upload(text: bytes) -> Iterator[Example]:
        digest = hashlib.sha256(text)
        yield "", "put_chunk", {"data": text}
        file = {"sha256": digest.hexdigest(), "size": len(text), "chunk_sha256": [digest.digest()]}
        yield "grace", "put_file", file

    def version(title: str) -> dict[str, Any]:
        file = run.course.upload("grace", title.encode())
        return {"material": {"title": title, "file": file}, "sections": [{"place": "page 1", "text": title}]}

    yield from upload(b"Unused")
    yield "", "move_files", {"end_round": True}
    yield "", "delete_uploads", {"files": [hashlib.sha256(b"Unused").hexdigest()]}
    yield "grace", "publish_material", version("Paxos")
    yield "grace", "replace_material", {"material_id": "M1", "version": version("Raft")}
    yield "", "reextract_material", {"material_id": "M1", "version": 2, "extraction": 99}
    yield "", "index_sheet", {"name": "sheet.txt", "extraction": 99}
    yield "ann", "read_material", {"material_id": "M1"}
    yield "grace", "announce", {"text": "The lab is at ten."}
    yield "grace", "edit_announcement", {"announcement_id": "N1", "text": "The lab is at nine."}
    soon = at(run.facts.now + HOUR)
    yield "grace", "schedule_announcement", {"at": soon, "announcement": {"text": "No lab today."}}
    yield "grace", "change_schedule", {"scheduled_id": "P1"}
    yield "grace", "schedule_material", {"at": soon, "version": version("Clocks")}
    yield "grace", "change_week", {"week_id": "W1", "title": "Time"}
    yield "grace", "order_weeks", {"week_ids": ["W2", "W1"]}
    yield "grace", "schedule_material", {"awaited_week_id": "W1", "version": version("Leases")}
    yield "grace", "publish_week", {"week_id": "W1", "at": soon}
    run.course.now_ms = run.facts.now = run.facts.now + HOUR
    yield "", "publish_scheduled", {"scheduled_id": run.course.ids("grace", lms.KIND_SCHEDULED)[0]}
    yield "", "publish_scheduled_week", {"week_id": "W1"}
    for state in (lms.PUBLICATION_STATE_UNPUBLISHED, lms.PUBLICATION_STATE_PUBLISHED):
        yield "grace", "set_publication", {"items": [{"item_id": "W1", "state": state}]}
    yield "grace", "withdraw_material", {"material_id": "M2"}


def _questions(run: Run) -> Iterator[Example]:
    answer = {"text": "Raft", "citations": [{"material_id": "M1", "quote": "Raft"}]}
    first, second = {"query_id": "Q2"}, {"query_id": "Q3"}
    yield "grace", "set_tutoring", {"policy": lms.TUTOR_POLICY_QUOTE}
    yield "grace", "set_support_contact", {"text": "Counselling, room 12"}
    yield "grace", "set_course_details", {"title": "Raft", "time_zone": "Europe/Berlin"}
    yield "", "follow_configuration", {"configured": {"title": "Paxos", "time_zone": "UTC"}}
    yield "grace", "record_sync", {"origins": [{"item_id": "M1", "path": "raft.md"}]}
    for question in (first, second):
        yield "ann", "ask", {"text": "Who votes?", "recipient": TUTOR}
        yield "", "report_tutor_delay", question
        yield "", "record_tutor_answer", {**question, "answer": answer, "slots": [{}]}
        yield "", "record_short_answers", {**question, "short_answers": ["Nodes."]}
    yield "", "record_model_server", {"id": "llm", "explanations_per_day": 1}
    yield "", "record_model_check", {"server_id": "llm", "check": {"passed": True}}
    yield "grace", "set_explanations", {"server_id": "llm"}
    yield "ann", "request_explanation", {**first, "server_id": "llm"}
    yield "", "record_explanation", {**first, "attempt": 1, "text": "They vote."}
    yield "grace", "correct", {**second, "text": "Voters."}
    yield "ann", "rate", {**first, "rating": lms.RATING_HELPFUL}
    yield "grace", "endorse", first
    yield "ann", "follow_up", {**first, "text": "And learners?"}
    yield "grace", "answer", {**first, "text": "They do not.", "publish": True}
    yield "grace", "edit_answer", {**first, "answer": 1, "text": "They never do."}
    yield "grace", "reword_question", {**first, "text": "Do learners vote?"}
    yield "grace", "withdraw", first
    yield "ann", "resolve", first
    yield "root", "reveal", {**first, "reason": "The dean asked."}
    thread = {"thread_id": "Q4"}
    yield "ann", "start_thread", {"text": "Who leads?", "audience": lms.THREAD_AUDIENCE_CLASS}
    yield "grace", "reply_in_thread", {**thread, "text": "One node."}
    yield "ann", "edit_post", {**thread, "text": "Who leads a term?"}
    yield "ann", "mark_thread", {**thread, "read": True}
    yield "ann", "report_post", {**thread, "post": 1}
    yield "grace", "moderate_thread", {**thread, "post": 1, "action": lms.MODERATION_ENDORSE}
    yield "ann", "delete_posts", thread
    yield "grace", "set_forum_mode", {"mode": lms.FORUM_MODE_HELD}
    yield "grace", "message_students", {"usernames": [run.username("ann")], "text": "Come by."}


def _accounts(run: Run) -> Iterator[Example]:
    def code(username: str, why: str) -> dict[str, Any]:
        return {"username": username, "code_sha256": token(why)}

    def sign_in(username: str) -> Example:
        return "", "create_session", {"username": username, "token_sha256": token(username)}

    yield "grace", "set_invitation", {}
    invitation = run.course.one("grace", lms.KIND_INVITATION, "invitation").invitation
    guest = {"introduction": "Guest", "display_name": "Guest", "username": "guest"}
    run.course.accepted("", ask_to_join={"code": invitation.code, "token_sha256": token("guest"), **guest})
    yield "", "withdraw_join_request", {"token_sha256": token("guest")}
    yield "ann", "save_drafts", {"version": 1, "document": "{}"}
    yield "ann", "change_draft", {"key": "draft", "entries": [{"key": "text", "text": "Mine."}]}
    yield "", "save_chats", {"chats": [{"token_sha256": token("grace"), "record": {"service": "web"}}]}
    yield "", "hold_lease", {"key_sha256": token("bot"), "holder": b"first"}
    yield "", "switch_mail", {"on": True}
    alan = {"username": "alan", "display_name": "Alan", "role": lms.ROLE_INSTRUCTOR, "email": "a@example.org"}
    run.course.accepted("root", import_roster={"rows": [alan]})
    yield "root", "mail_invitations", {"usernames": ["alan"]}
    yield "", "issue_mail_link", {"number": 1, "code_sha256": token("mailed")}
    yield "", "record_mail", {"number": 1}
    yield "", "request_mail_link", {"username": "alan"}
    yield "", "queue_notification_mails", {}
    yield "", "unsubscribe", {"username": "alan"}
    yield "alan", "set_mail", {"on": True}
    yield "alan", "set_calendar_feed", {"on": True}
    yield "alan", "set_push_subscription", {"endpoint": "phone"}
    yield "", "record_pushes", {"expired": [1]}
    yield "", "expire_join_requests", {}
    identity = {"issuer": "https://login.example.edu", "subject_sha256": token("subject")}
    yield "ann", "connect_provider", {"identity": identity | {"username": "ann"}}
    yield "", "sign_in_by_provider", {"identity": identity, "request": {"token_sha256": token("browser")}}
    yield "root", "allow_reconnection", {}
    platform = dict.fromkeys(("issuer", "authorization_url", "token_url", "keys_url"), "https://lms.example")
    yield "root", "connect_lti_platform", {"platform": platform | {"client_id": "tool"}}
    yield "root", "disconnect_lti", {}
    yield "root", "allow_lti_registration", {"code_sha256": token("lti").hex()}
    registration = {"code_sha256": token("lti"), "platform": platform | {"client_id": "tool"}}
    yield "", "register_lti_platform", registration
    yield "", "store_lti_key", {"secret_id": "1", "encrypted": b"key"}
    launch = {"issuer": platform["issuer"], "client_id": "tool", "session_sha256": token("root")}
    yield "", "launch_by_lti", launch | {"member": {"subject": "1", "role": lms.ROLE_INSTRUCTOR}}
    number = len(run.course.log)
    yield "root", "connect_lti_course", {"number": number}
    yield "grace", "choose_lti_grades", {"grades": lms.LTI_GRADES_TOTAL}
    yield "", "follow_lti_roster", {"course": number}
    yield "", "update_lti_scores", {"course": number, "scores": [{"resource_id": "total", "student": "ann"}]}
    yield "ann", "create_own_link", {"code_sha256": token("own link"), "lifetime_ms": HOUR}
    yield "grace", "link_group", {"title": "The class", "token_sha256": token("group")}
    yield "root", "change_staff", {"username": "alan", "role": lms.ROLE_ASSISTANT}
    yield "root", "start_teaching", {}
    yield "root", "record_backup", {"node_id": "n1"}
    yield "root", "record_transfer", {"node_id": "n1"}
    yield "root", "create_link_codes", {"codes": [code("ann", "link")], "lifetime_ms": HOUR}
    yield "ann", "set_password", {"password_hash": HASH}
    yield "ann", "replace_password", {"code": code("ann", "replaced"), "lifetime_ms": HOUR}
    yield "root", "reset_password", {"code": code("ann", "reset"), "lifetime_ms": HOUR}
    yield "", "reset_administrator", {"code": code("root", "operator"), "lifetime_ms": HOUR}
    yield sign_in("ann")
    yield "ann", "end_session", {}
    with run.course.classroom.reading():
        signed_in = [each.user_id for each in Session.select() if each.token_sha256 == token(each.user_id)]
    yield "", "revoke_secrets", {"resets_passwords": True}
    yield from map(sign_in, signed_in)
    yield sign_in("ann")
