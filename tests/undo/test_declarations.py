"""Every write by staff is reversible, correctable or final. One whose requests differ is in several lists."""

import re
from pathlib import Path

from lms_cluster import classroom
from lms_cluster.classroom.operations import POSTS
from lms_cluster.classroom.permissions import ADMINISTRATOR, STAFF
from lms_cluster.classroom.reversal import RESTORABLES, REVERSES
from protos import effects

REVERSIBLE = """
    add_reviewer import_roster
    announce change_assignment change_schedule correct_attendance count_attempt create_assignment enter_scores
    grade grade_piece grade_team grant_extension grant_extensions grant_late_days hide_grades import_grades
    publish_material publish_week release replace_material
    schedule_announcement schedule_material set_course_details
    set_course_rules set_disabled set_extra_time set_final_grade set_forum_mode set_grade_weights
    set_publication set_section_due set_sections set_support_contact set_teams set_tutoring take_attendance
    withdraw_assignment withdraw_material
"""
CORRECTABLE = """
    add_papers add_user answer change_assignment change_staff change_week claim correct_attendance
    create_assignment create_link_codes create_own_link decide_join_requests divide_grading
    edit_announcement edit_post grade_attendance grade_piece grade_ratings
    grade_reviews hide_review import_grades import_roster link_group mark_thread match_paper
    moderate_thread open_poll order_weeks prepare_poll read_material record_sync rename_user
    replace_material replace_password reply_in_thread rerun_tests resolve reword_question
    schedule_announcement schedule_material set_autograder set_calendar_feed set_explanations
    set_invitation set_mail set_password set_push_subscription set_region set_register set_teams
    start_thread start_trial take_attendance undo
    allow_lti_registration choose_lti_grades connect_lti_course connect_lti_platform disconnect_lti
"""
FINAL = """
    accept_sent_time add_time allow_attempt allow_reconnection change_comment change_papers change_poll
    change_schedule correct_grades decide_time_request erase mail_invitations message_students
    reply_regrade reset_password reveal start_teaching start_term submit_for_student
"""
BY_STAFF = {each.name: each for each in POSTS.values() if (each.roles or set()) & (STAFF | ADMINISTRATOR)}


def test_every_write_by_staff_says_whether_it_can_be_taken_back() -> None:
    silent = [
        name for name, each in BY_STAFF.items() if not (name in REVERSES or each.correctable or each.final)
    ]
    assert silent == [], "Add a @reverse_of, or correctable=True or final=… to the @command."


def test_the_lists_are_as_declared() -> None:
    assert set(REVERSIBLE.split()) == REVERSES.keys() <= BY_STAFF.keys()
    assert set(CORRECTABLE.split()) == {name for name, each in BY_STAFF.items() if each.correctable}
    assert set(FINAL.split()) == {name for name, each in BY_STAFF.items() if each.final}


def test_every_final_write_and_every_kind_of_value_has_its_words() -> None:
    source = "".join(path.read_text("utf-8") for path in Path(classroom.__file__).parent.rglob("*.py"))
    reasons = re.findall(r'"(FINAL_\w+)"', " ".join(re.findall(r"\bfinal=.*", source)))
    assert set(reasons) == effects.FINAL.keys()
    assert RESTORABLES.keys() == effects.VALUES.keys()
