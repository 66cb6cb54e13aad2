"""Commands that store no text and show none to anybody new. Their fields get random values."""

from typing import Any

from google.protobuf.descriptor import Descriptor, FieldDescriptor

from protos.command_pb2 import Command
from tests.lms_cluster.course import HASH, at, token
from tests.secrecy.model import Person
from tests.secrecy.story import MINUTE_MS, Story

WITHOUT_TEXT = (
    "accept_sent_time", "add_first_administrator", "allow_attempt", "announce_opening", "change_schedule",
    "close_quiz", "correct_grades", "count_attempt", "enter_scores",
    "create_link_codes", "create_session", "decide_join_requests",
    "delete_uploads", "divide_grading", "expire_join_requests",
    "grant_extension", "grant_late_days", "hand_in_quiz", "start_quiz", "add_time", "set_extra_time",
    "report_outage", "grant_extensions",
    "mark_uptime", "follow_configuration", "request_ratings", "give_quiz_zeros", "update_calculated_grades",
    "put_chunk", "put_file", "read_material", "record_backup", "record_transfer", "remind_of_due",
    "report_tutor_delay", "reset_administrator", "reset_password", "reset_time", "resolve", "review_totals",
    "set_disabled", "set_invitation", "set_section_due", "set_tutoring", "withdraw_join_request",
    "switch_mail", "issue_mail_link", "record_mail", "queue_notification_mails", "unsubscribe", "set_mail",
    "record_model_server", "record_model_check", "set_explanations", "request_explanation",
    "set_calendar_feed", "record_pushes", "undo",
    "hold_lease", "allow_reconnection", "move_files", "withdraw_regrade", "order_weeks",
)  # fmt: skip
ABOUT_OWN_ACCOUNT = (
    "connect_provider",
    "create_own_link",
    "end_session",
    "replace_password",
    "set_password",
    "start_teaching",
)
"""A new administrator sends each, so that the readers keep their sessions and roles."""
NOT_PLAYED = ("revoke_secrets", "change_papers", "match_paper")
"""The first signs out all readers; tests/accounts covers it. test_papers.py checks who gets a paper."""
NOT_PLAYED += ("allow_lti_registration", "register_lti_platform", "connect_lti_platform", "disconnect_lti")
NOT_PLAYED += ("launch_by_lti", "connect_lti_course", "store_lti_key")
"""These need one another in a fixed order. test_lti_launches.py checks who reads their texts."""
NOT_PLAYED += ("choose_lti_grades", "follow_lti_roster", "update_lti_scores")
"""These need a connected course. test_lti_exchange.py checks who reads their results."""
_LETTERS = {
    "assignment_id": "A",
    "material_id": "M",
    "query_id": "Q",
    "scheduled_id": "P",
    "submission_id": "S",
}


def send_random(story: Story, name: str) -> None:
    author = None
    if name in ABOUT_OWN_ACCOUNT:
        author = Person(story.new_username(), story.people[0].role)
        story.course.add(author.username, author.role)
    story.send(name, author, **_fields(story, Command.DESCRIPTOR.fields_by_name[name].message_type))


def _fields(story: Story, message: Descriptor | None) -> dict[str, Any]:
    assert message is not None
    return {field.name: _value(story, field) for field in message.fields}


def _value(story: Story, field: FieldDescriptor) -> object:
    if field.name in _LETTERS:
        return story.pick([id_ for id_ in story.ids if id_.startswith(_LETTERS[field.name])][-5:])
    student = story.pick(story.students)
    by_name = {
        "student": student.username,
        "sections": [student.section],
        "approvals": [{"id": f"J{story.random.randint(1, 3)}"}],
        "codes": [{"username": "alan", "code_sha256": token(story.new_username())}],
        "username": "alan",
        "password_hash": HASH,
    }
    if field.name in by_name or field.is_repeated:
        return by_name.get(field.name)
    if field.message_type and field.message_type.name == "Timestamp":
        return at(story.course.now_ms + 700 * MINUTE_MS)
    if field.message_type:
        return _fields(story, field.message_type)
    by_type = {
        field.TYPE_STRING: "",
        field.TYPE_BYTES: token(story.new_username()),
        field.TYPE_BOOL: story.chance(),
    }
    return by_type.get(field.type, 1)
