"""Who may request an explanation, how often, and what the model server gets."""

import pytest

from lms_cluster.classroom.questions.explanation_requests import pending_explanations
from lms_cluster.classroom.questions.explanations import explain_request
from lms_cluster.classroom.rules_versions import MODEL_CONTEXT_VERSION
from lms_cluster.classroom.times import DAY_MS
from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.quizzes.timed import begin
from tests.lms_cluster.course import TUTOR, Course

pytestmark = pytest.mark.slow

QUOTE = "A majority elects."


@pytest.fixture(autouse=True)
def _answered(course: Course) -> None:
    course.material("Raft", QUOTE)
    course.model_server(per_day=2)
    for _ in range(3):
        answered(course)


def answered(course: Course, asked: dict | None = None, cited: dict | None = None, **record: bool) -> str:
    id_ = course.accepted("ann", ask={"text": "Why so?", "recipient": TUTOR, **(asked or {})}).item.id
    answer = {"text": QUOTE, "citations": [{"material_id": "M1", "quote": QUOTE, "end": 18, **(cited or {})}]}
    course.accepted("", record_tutor_answer={"query_id": id_, "answer": answer, **record})
    return id_


def request(course: Course, id_: str = "Q1", server_id: str = "llm", by: str = "ann") -> str:
    """Returns the reason of the refusal, if any."""
    return course.outcome(by, request_explanation={"query_id": id_, "server_id": server_id}).details.reason


def record(course: Course, attempt: int = 1, **result: object) -> lms.Explanation:
    course.accepted("", record_explanation={"query_id": "Q1", "attempt": attempt, **result})
    return course.one("ann", lms.KIND_QUERY, "Q1").query.explanation


def prompts(course: Course) -> list:
    with course.classroom.reading():
        return [explain_request(each, course.now_ms) for each in pending_explanations(8)]


def test_neither_a_failure_nor_a_repetition_uses_up_the_allowance(course: Course) -> None:
    assert [request(course, id_) for id_ in ("Q1", "Q1", "Q2", "Q3")] == ["", "", "", "NO_EXPLANATIONS_LEFT"]
    assert record(course, failed=True).left == 1
    assert request(course) == ""
    assert record(course, failed=True).state == lms.EXPLANATION_STATE_PENDING  # from a former leader
    assert record(course, 2, text="First.").left == 0
    assert request(course) == ""
    assert record(course, 2, text="Second.").text == "First."
    assert request(course, "Q3") == "NO_EXPLANATIONS_LEFT"
    course.now_ms += DAY_MS
    assert request(course, "Q3") == ""


def test_the_check_the_consent_and_the_notice_belong_to_one_server(course: Course) -> None:
    def turn_on(id_: str, **seen: bool) -> str:
        return course.outcome("grace", set_explanations={"server_id": id_, **seen}).details.reason

    assert [request(course, "Q1", ""), request(course)] == ["MODEL_NOTICE_NEEDED", ""]
    course.accepted("", record_model_server={"id": "llm", "explanations_per_day": 9})
    assert request(course, "Q2", "") == ""
    course.accepted("", record_model_server={"id": "new", "explanations_per_day": 9})
    assert request(course, "Q3", "new") == "EXPLANATIONS_OFF"
    assert course.refused("", record_model_check={"server_id": "llm"}).reason == "OTHER_MODEL_SERVER"
    assert [turn_on("llm"), turn_on("new")] == ["MODEL_SERVER_CHANGED", "MODEL_NOT_CHECKED"]
    course.accepted("", record_model_check={"server_id": "new", "check": {"passed": False}})
    assert [turn_on("new"), turn_on("new", despite_failure=True)] == ["MODEL_SERVER_CHANGED", ""]
    assert [request(course, "Q3", each) for each in ("", "llm", "new")] == 2 * ["MODEL_NOTICE_NEEDED"] + [""]
    assert [each and each.server_id for each in prompts(course)] == [None, None, "new"]


@pytest.mark.parametrize(
    ("change", "reason"),
    [
        (begin, "TUTOR_PAUSED"),
        (("grace", "set_tutoring", {"policy": lms.TUTOR_POLICY_HINT}), "EXPLANATIONS_OFF"),
        (("grace", "set_explanations", {}), "EXPLANATIONS_OFF"),
        (("", "record_model_check", {"server_id": "llm"}), "EXPLANATIONS_OFF"),
        (("", "record_model_server", {}), "EXPLANATIONS_OFF"),
        (("grace", "withdraw_material", {"material_id": "M1"}), "NOTHING_TO_EXPLAIN"),
    ],
)
def test_a_restriction_also_stops_an_explanation_on_its_way(course: Course, change, reason: str) -> None:
    assert request(course) == ""
    if callable(change):
        change(course)
    else:
        course.accepted(change[0], **{change[1]: change[2]})
    assert (request(course, "Q2"), prompts(course), record(course, text="Late.").text) == (reason, [None], "")
    assert not course.one("ann", lms.KIND_QUERY, "Q2").query.explainable


def test_outlines_feedback_the_faq_and_doubtful_formulas_are_only_quoted(course: Course) -> None:
    quoted = [
        answered(course, {"study": lms.STUDY_OUTLINE}),
        answered(course, {"opened_id": "S1", "quotes_grade": True}),
        answered(course, cited={"material_id": "Q1"}),
        answered(course, cited={"quote": "x = 2 [⚠]"}),
    ]
    assert {request(course, each) for each in quoted} == {"NOTHING_TO_EXPLAIN"}
    assert request(course, by="bob") == "NO_SUCH_ITEM"


def test_the_model_gets_the_conversation_its_passages_and_the_rule_for_open_work(course: Course) -> None:
    request(course, answered(course, {"text": "And then?"}, continues=True))
    (sent,) = prompts(course)
    assert [each.message for each in (*sent.explaining.earlier, sent.explaining)] == 3 * ["Why so?"] + [
        "And then?"
    ]
    assert {each.quoted for each in sent.explaining.earlier} == {QUOTE}
    assert ([each.text for each in sent.context.passages], sent.explaining.hints_only) == ([QUOTE], False)
    course.assignment()
    assert prompts(course)[0].explaining.hints_only


def test_the_model_gets_the_last_three_turns_of_any_subject_but_no_feedback(course: Course) -> None:
    answered(course, {"text": "And Paxos?", "new_subject": True})
    answered(course, {"text": "Why gummy?", "opened_id": "S1", "quotes_grade": True})
    request(course, answered(course, {"new_subject": True}))
    assert [each.message for each in prompts(course)[0].explaining.earlier] == ["Why so?", "And Paxos?"]


def test_the_model_gets_the_whole_section_of_the_best_quote(course: Course) -> None:
    text = "\n\n".join(f"Step {number} " + "goes on. " * 50 + "End." for number in range(7))
    course.material("Paxos", text)
    request(course, answered(course, cited={"material_id": "M2", "quote": "Step 0", "end": 6}))
    assert prompts(course)[0].context.passages[0].text == text


def test_the_model_gets_the_task_in_question_and_the_names_of_the_open_ones(course: Course) -> None:
    soon, due = ({"seconds": course.now_ms // 1000 + each} for each in (60, 600))
    tasks = {"instructions": "1. Count the votes of five.\n2. Explain a split vote.", "points": 5, "due": due}
    course.accepted("grace", create_assignment={"title": "Votes", **tasks})
    course.accepted("grace", create_assignment={"title": "SECRET", "opens": soon, **tasks})
    task = answered(course, {"text": "Votes, task 2", "study": lms.STUDY_TASK, "study_ids": ["A1"]})
    assert [request(course, each) for each in (task, answered(course, {"text": "I got 3"}))] == ["", ""]
    for sent in prompts(course):
        assert sent.explaining.task == "Votes\n2. Explain a split vote."
        assert sent.explaining.open_work == ["Votes: (1) Count the votes of five. (2) Explain a split vote."]


def test_explanations_by_default_need_the_students_agreement_and_allowance(course: Course) -> None:
    def is_explained() -> bool:
        return course.one("ann", lms.KIND_QUERY, answered(course)).query.HasField("explanation")

    course.accepted("", record_model_server={"id": "llm", "explanations_per_day": 3})
    assert request(course) == ""
    course.accepted("grace", set_explanations={"server_id": "llm", "by_default": True})
    assert (is_explained(), request(course, "Q2", "")) == (False, "MODEL_NOTICE_NEEDED")
    course.accepted("ann", request_explanation={"query_id": "Q2", "server_id": "llm", "by_default": True})
    assert [is_explained(), is_explained()] == [True, False]


def test_a_student_can_agree_for_one_question_although_explanations_are_the_default(course: Course) -> None:
    course.accepted("grace", set_explanations={"server_id": "llm", "by_default": True})
    assert request(course) == ""
    assert not course.one("ann", lms.KIND_QUERY, answered(course)).query.HasField("explanation")
    assert request(course, "Q2", "") == "MODEL_NOTICE_NEEDED"


def test_a_request_under_the_former_notice_sends_only_its_conversation(course: Course) -> None:
    answered(course, {"text": "And Paxos?", "new_subject": True})
    id_ = answered(course, {"text": "And then?"}, continues=True)
    wanted = {"query_id": id_, "server_id": "llm"}
    course.accepted("ann", request_explanation=wanted, version=MODEL_CONTEXT_VERSION - 1)
    assert [each.message for each in prompts(course)[0].explaining.earlier] == ["And Paxos?"]


@pytest.mark.parametrize(
    ("version", "text"), [(MODEL_CONTEXT_VERSION - 1, ""), (MODEL_CONTEXT_VERSION, "So.")]
)
def test_the_explanation_of_a_task_is_recorded_by_the_rules_of_its_command(
    course: Course, version: int, text: str
) -> None:
    id_ = answered(course, {"study": lms.STUDY_TASK})
    assert request(course, id_) == ""
    course.accepted("", record_explanation={"query_id": id_, "attempt": 1, "text": "So."}, version=version)
    assert course.one("ann", lms.KIND_QUERY, id_).query.explanation.text == text


@pytest.mark.parametrize(("is_unsure", "refusal"), [(True, ""), (False, "NOTHING_TO_EXPLAIN")])
def test_a_doubtful_formula_beside_other_quotes_bars_only_the_explanation_of_a_sure_answer(
    course: Course, is_unsure: bool, refusal: str
) -> None:
    id_ = course.accepted("ann", ask={"text": "Why so?", "recipient": TUTOR}).item.id
    cited = [{"material_id": "M1", "quote": each, "end": 18} for each in (QUOTE, "x = 2 [⚠]")]
    answer = {"text": QUOTE, "citations": cited, "abstained": is_unsure}
    course.accepted("", record_tutor_answer={"query_id": id_, "answer": answer})
    assert request(course, id_) == refusal


def test_the_model_gets_what_follows_a_passage_with_the_words_of_the_message(course: Course) -> None:
    agendas = [("Agenda", f"Overfitting, overfitting {number}") for number in range(6)]
    slides = [*agendas, *3 * [("Roots", "Roots")], ("Risks", "Why is overfitting bad?"), ("Cure", "Prune.")]
    sections = [
        {"place": f"page {number}", "heading": heading, "text": text}
        for number, (heading, text) in enumerate(slides, 1)
    ]
    material = lms.NewMaterial(title="Trees", file=course.upload("grace", b"Trees", "trees.txt"))
    course.accepted("grace", publish_material={"material": material, "sections": sections})
    request(course, answered(course, {"text": "overfitting"}))
    assert any("Prune" in each.text for each in prompts(course)[0].context.passages)
