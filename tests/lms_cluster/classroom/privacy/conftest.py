"""A course in which one student has done everything, with a marker in each of her names and texts."""

from typing import Any

import pytest

from protos import lms_pb2 as lms
from protos.command_pb2 import CreateSession, PutChunk
from protos.limits import SCORE_UNIT
from tests import thread_writes
from tests.lms_cluster.classroom.autograding.lab import passing
from tests.lms_cluster.classroom.grading.marking import mark
from tests.lms_cluster.course import TUTOR, Course, at, token

HER = "zqxuser"
HOUR_MS = 3_600_000


def erase(course: Course, username: str = "", past_term: int = 0, by: str = "root") -> lms.PostResponse:
    return course.accepted(by, erase=preview(course, username, past_term, by).request)


def preview(course: Course, username: str = "", past_term: int = 0, by: str = "root") -> lms.Erasure:
    wanted = lms.Filter(person=username, past_term=past_term)
    return course.get(by, lms.KIND_ERASURE, filter=wanted).items[0].erasure


@pytest.fixture
def marked(course: Course) -> Course:
    """S1 is her essay, S2 and S3 are the work of her team, Q2 and Q3 are in the FAQ, Q5 is Ann's, and Q6
    asks for more time."""
    _enroll(course)
    _work(course)
    _ask(course)
    _review(course)
    course.announcement("The prize goes to ZQXLAST, Zqxfirst (zqxuser, once zqxformer).")
    course.accepted("root", reveal={"query_id": "Q1", "reason": "Zqxfirst Zqxlast has complained."})
    course.refused("grace", grant_extension={"assignment_id": "A1", "student": "zqxformer"})
    return course


def _enroll(course: Course) -> None:
    row = lms.RosterRow(
        username="zqxformer",
        display_name="Zqxfirst Zqxmaiden",
        role=lms.ROLE_STUDENT,
        sourced_id="zqxnumber7",
    )
    cleo = lms.RosterRow(username="cleo", display_name="Cleo", role=lms.ROLE_STUDENT)
    course.accepted("root", import_roster=lms.NewRoster(rows=[row, cleo]))
    name = lms.NewName(username="zqxformer", new_username=HER, display_name="Zqxfirst Zqxlast")
    course.accepted("root", rename_user=name)
    course.accepted("", create_session=CreateSession(username=HER, token_sha256=token(HER)))
    record = {"service": "telegram", "sealed": b"zqxchat"}
    course.accepted("", save_chats={"chats": [{"token_sha256": token(HER), "record": record}]})
    for section in ("Seminar", "Lab"):
        course.accepted("root", set_sections={"usernames": [HER, "cleo"], "sections": [section]})
    excused = [{"student": HER, "presence": "PRESENCE_EXCUSED"}]
    course.accepted(
        "grace", take_attendance={"in_advance": True, "day": at(course.now_ms), "statuses": excused}
    )
    identity = {
        "issuer": "https://login.example.edu",
        "subject_sha256": token("her subject"),
        "username": HER,
    }
    course.accepted(HER, connect_provider={"identity": identity})
    platform = dict.fromkeys(("issuer", "authorization_url", "token_url", "keys_url"), "https://lms.example")
    course.accepted("root", connect_lti_platform={"platform": platform | {"client_id": "tool"}})
    launch = {"issuer": platform["issuer"], "client_id": "tool"}
    teacher = {"member": {"subject": "1", "role": lms.ROLE_INSTRUCTOR}, "session_sha256": token("root")}
    offer = course.accepted("", launch_by_lti=launch | teacher)
    course.accepted("root", connect_lti_course={"number": offer.index})
    member = {"subject": "zqxsubject", "role": lms.ROLE_STUDENT, "sourced_id": "zqxnumber7"}
    sessions = {"session_sha256": token(HER), "token_sha256": token(HER)}
    course.accepted("", launch_by_lti={"member": member, **launch, **sessions})
    score = {"resource_id": "total", "student": HER, "score": 1, "maximum": 2}
    course.accepted("", update_lti_scores={"course": offer.index, "scores": [score]})
    course.accepted("", switch_mail={"on": True})
    for each in (HER, "cleo"):
        course.accepted("", request_mail_link={"username": each})
    codes = [{"username": each, "code_sha256": token(f"link of {each}")} for each in (HER, "cleo")]
    course.accepted("root", create_link_codes={"codes": codes, "lifetime_ms": HOUR_MS})


def _work(course: Course) -> None:
    course.accepted(HER, read_material={"material_id": course.material("Raft", "A majority elects.")})
    due = at(course.now_ms + HOUR_MS)
    essay: dict[str, Any] = {"title": "Essay", "points": 20, "due": due, "attempts_max": 1}
    essay |= {
        "instructions": "Zqxfirst Zqxlast presents first.",
        "rubric": [{"criterion": "All", "points": 20}],
    }
    course.accepted("grace", create_assignment=essay)
    course.accepted(
        "grace", change_assignment={"assignment_id": "A1", "assignment": {**essay, "title": "Text"}}
    )
    later = at(course.now_ms + 2 * HOUR_MS)
    course.accepted("grace", grant_extension={"assignment_id": "A1", "student": HER, "due": later})
    course.accepted("grace", set_course_rules={"late_days": {"days": 3}})
    course.accepted("grace", grant_late_days={"student": HER, "days": 1})
    group = {"name": "All", "weight": 100, "assignment_ids": ["A1"]}
    course.accepted("grace", set_grade_weights={"groups": [group]})
    course.accepted("grace", set_final_grade={"student": HER, "grade": {"letter": "I", "reason": "Ill."}})
    course.accepted("", remind_of_due={"assignment_id": "A1", "student": HER})
    tests = {
        "assignment_id": "A1",
        "settings": {
            "tests": course.upload("grace", b"tests"),
            "command": "make",
            "full_score": 2 * SCORE_UNIT,
        },
    }
    course.accepted("grace", set_autograder={"request": tests, "archive": {"is_readable": True}})
    file = course.upload(HER, b"zqxessayfile", "zqxfilename.txt")
    course.accepted(HER, submit={"assignment_id": "A1", "text": "zqxessay", "files": [file]})
    report = {"tests": [{"name": "test_essay", "output": "zqxprinted"}, *passing(1, of=2).tests]}
    course.accepted("", record_test_result={"run_id": "S1", "ticket": len(course.log), "report": report})
    mark(course, "S1", {"mark": {"comment": {"text": "zqxmark"}, "only_here": True}})
    course.accepted("grace", allow_attempt={"assignment_id": "A1", "student": HER})
    marks = course.upload("grace", b"zqxfeedbackfile", "marks.txt")
    grade = {"submission_id": "S1", "points": 15, "rubric": [{"criterion": "All", "points": 15}]}
    course.accepted(
        "grace", grade={**grade, "version": 2, "feedback": "zqxfeedback", "files": [marks], "release": True}
    )
    course.accepted("grace", hide_grades={"assignment_id": "A1"})
    course.accepted("grace", release={"submission_id": "S1"})
    course.accepted(HER, request_regrade={"assignment_id": "A1", "reason": "zqxregrade", "mark_id": "N1"})
    course.accepted("grace", "reply-to-her", reply_regrade={"regrade_id": "R1", "text": "zqxreply"})
    course.accepted("grace", grade={**grade, "version": 3, "feedback": "zqxdraft"})
    rated = {"title": "Elections", "instructions": "Why odd?", "points": 20, "due": due, "ratings_due": later}
    project = course.accepted("grace", create_assignment=rated).item.id
    course.accepted("grace", announce={"text": "Please hand it in.", "without_work": project})
    course.accepted("grace", set_teams={"assignment_id": project, "teams": [{"members": [HER, "bob"]}]})
    shared = course.upload(HER, b"our project", "zqxfirst_zqxlast.txt")
    work = {"assignment_id": project, "text": "By Zqxfirst Zqxlast and Bob.", "files": [shared]}
    course.accepted(HER, submit=work)
    scores = [{"student": each, "score": 3} for each in (HER, "bob")]
    for rater, text in ((HER, "zqxteamcomment"), ("bob", "Zqxfirst Zqxlast did it all.")):
        course.accepted(rater, rate_team={"assignment_id": project, "scores": scores, "comment": text})
    comment = {"text": "Ask Zqxfirst Zqxlast.", "deductions": [{"amount": 100}]}
    course.accepted("grace", claim={"submission_id": "S2", "new_comment": comment})
    questions = [{"text": "1 + 1?", "points": 1, "number": "2"}, {"text": "Why?", "essay": True}]
    quiz = {"title": "Quiz", "points": 1, "due": due, "cutoff": due, "quiz": {"questions": questions}}
    quiz["quiz"]["settings"] = {"hold_scores": True}
    course.accepted("grace", create_assignment=quiz)
    course.accepted(HER, answer_quiz={"assignment_id": "A3", "attempt": 1, "number": "2"})
    essay = {"assignment_id": "A3", "attempt": 1, "question": 1, "text": "zqxopening\nzqxending"}
    course.accepted(HER, answer_quiz=essay)
    course.accepted(
        HER, answer_quiz={**essay, "text": "zqxdelayed", "replaces": 0, "typed_at": at(course.now_ms)}
    )
    course.accepted("grace", open_poll={"text": "Is it clear?", "choices": ["Yes", "No"]})
    course.accepted(HER, vote={"poll_id": "L1", "choices": [0]})
    course.accepted("grace", set_extra_time={"student": HER, "percent": 150})
    course.accepted(HER, answer_quiz={"assignment_id": "A3", "attempt": 2, "question": 1, "shown": True})
    course.upload(HER, b"zqxunattached")
    drafted = course.upload(HER, b"zqxdraftfile")
    entries = [{"key": "text", "text": "zqxcollected"}, {"key": "file", "file": drafted}]
    course.accepted(HER, change_draft={"key": "draft", "entries": entries})
    course.accepted(HER, save_drafts={"version": 1, "document": "zqxcollected", "files": [drafted.sha256]})
    course.accepted(HER, set_calendar_feed={"on": True})
    course.accepted(HER, set_push_subscription={"endpoint": "phone"})
    course.upload("grace", b"zqxuser,15", "staged import")
    course.accepted("", put_chunk=PutChunk(data=b"zqxunfinished"))
    course.accepted(HER, put_chunk=PutChunk(data=b"zqxinterrupted", file_sha256="a" * 64))


def _review(course: Course) -> None:
    """She and Ann review each other."""
    task = {"title": "Draft", "points": 1, "reviews": 1, "rubric": [{"criterion": "All", "points": 1}]}
    id_ = course.accepted("grace", create_assignment={**task, "due": at(course.now_ms + 1)}).item.id
    for student in (HER, "ann"):
        course.submission(student, id_)
    past = {**task, "due": at(course.now_ms - HOUR_MS)}
    course.accepted("grace", change_assignment={"assignment_id": id_, "assignment": past})
    for student, text in ((HER, "zqxreviewing"), ("ann", "zqxreviewed")):
        review = course.accepted(student, claim_review={"assignment_id": id_}).item.id
        course.accepted(
            student, write_review={"id": review, "rubric": [{"criterion": "All"}], "feedback": text}
        )


def _ask(course: Course) -> None:
    private = course.question(HER, text="zqxprivate", private=True)
    course.accepted("grace", answer={"query_id": private, "text": "zqxanswer"})
    voice = course.upload(HER, b"zqxvoice", "zqxnote.ogg")
    course.accepted(HER, reply_in_thread=thread_writes.follow_up(private, text="zqxfollowup", files=[voice]))
    for text in ("Why zqxcommon a quorum?", "Why zqxreworded a leader?"):
        question = course.question(HER, text=text)
        course.accepted("grace", answer={"query_id": question, "text": "zqxearlier"})
        course.accepted("grace", answer={"query_id": question, "text": "For safety.", "publish": True})
    course.accepted("grace", reword_question={"query_id": "Q3", "text": "Why is there a leader?"})
    cited = {"material_id": "M1", "quote": "A majority elects."}
    answer = {"text": "A majority elects.", "citations": [cited], "parts": [{"question": "zqxpart"}]}
    slots = [{"basis": {"question": "zqxslot"}}]
    asked = {"text": "zqxtutor", "corrected": "zqxcorrected", "recipient": TUTOR}
    tutored = course.accepted(HER, ask={**asked, "study": lms.STUDY_EXAMPLE}).item.id
    course.accepted("", record_tutor_answer={"query_id": tutored, "answer": answer, "slots": slots})
    course.model_server()
    course.accepted(HER, request_explanation={"query_id": tutored, "server_id": "llm"})
    course.accepted("", record_explanation={"query_id": tutored, "attempt": 1, "text": "zqxexplained"})
    course.accepted(HER, rate={"query_id": tutored, "rating": lms.RATING_HELPFUL})
    course.accepted("grace", moderate_thread=thread_writes.endorsement(tutored))
    course.into_faq(tutored)
    course.accepted("grace", resolve={"dismissed_ids": [tutored]})
    from_faq = {"material_id": "Q2", "heading": "Why zqxcommon a quorum?", "quote": "For safety."}
    answer = {"text": "For safety.", "citations": [from_faq]}
    course.accepted("", record_tutor_answer={"query_id": course.question("ann", TUTOR), "answer": answer})
    course.accepted("ann", rate={"query_id": "Q5", "rating": lms.RATING_HELPFUL})
    request = {"text": "zqxillness", "assignment_id": "A1", "due": at(course.now_ms + 9 * HOUR_MS)}
    course.accepted(HER, start_thread=thread_writes.personal_message(**request))
    course.accepted("grace", decide_time_request={"query_id": "Q6"})
    course.accepted(HER, start_thread={"text": "zqxthread", "audience": lms.THREAD_AUDIENCE_CLASS})
    course.accepted(HER, report_post={"thread_id": "Q7", "reason": "zqxreport"})
    course.accepted(HER, mark_thread={"read": True})
