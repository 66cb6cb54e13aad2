"""`tutor evaluate`: runs the tutor and the baselines on a course's questions, and prints a report."""

import json
import sys
from collections.abc import Callable, Iterator, Mapping, Sequence
from functools import cache
from pathlib import Path
from typing import Any

from tutor.backends.cross_encoder import UNTUNED, CrossEncoder, is_cross_encoder
from tutor.backends.embedder import Embedder, embedder
from tutor.evaluation.course import Course, course_files, open_course
from tutor.evaluation.dataset import Gold, GoldIndex, LabelledQuestion, questions_about, read_questions
from tutor.evaluation.in_a_row import InARow
from tutor.evaluation.messages import measure_messages
from tutor.evaluation.replies import Reply, measure_replies
from tutor.evaluation.scoring import (
    COVERAGES,
    GATES,
    LONG_ANSWER_GATES,
    Figures,
    Gate,
    Outcome,
    compare,
    measure,
    measure_long_answers,
    measure_retrieval,
    measure_typos,
    score,
)
from tutor.evaluation.systems import (
    Bm25Baseline,
    PipelineSystem,
    Response,
    System,
    TwoStageBaseline,
    UntunedBaseline,
    abstain_below,
    run_server,
)
from tutor.index import Index
from tutor.pipeline import Pipeline
from tutor.service.loading import (
    WRITER,
    add_multilingual,
    download,
    hub_models,
    load_index,
    load_pipeline,
    load_short_answers,
)
from tutor.types import Mode, Question

SERVER_QUESTIONS = 20
PROGRESS_EVERY = 50

_LABEL, _CELL = 32, 13
_REPLY_ROWS = {
    "answer in the first passage": "in_first_passage",
    "answer in the reply": "in_reply",
    "answer in the marks": "in_marks",
    "answer within one tap": "within_one_tap",
    "sure, of answerable": "sure",
    "right, of these": "right_of_sure",
    "with a short answer, of these": "short_answers",
    "sure, of unanswerable": "sure_on_unanswerable",
    "nothing shown, of answerable": "nothing_related",
    "nothing shown, of unanswerable": "nothing_related_on_unanswerable",
    "taken for a later turn": "continues",
    "words if not sure, p50": "unsure_words_p50",
    "reply, p50 (s)": "p50_seconds",
    "reply, p95 (s)": "p95_seconds",
}
_METRIC_ROWS = {
    "right sentence first": "sentence_at_1",
    "right sentence among three": "sentence_at_3",
    "right paragraph first": "paragraph_at_1",
    "right heading first": "heading_at_1",
    "groundedness": "groundedness",
    "citation precision": "citation_precision",
    "answered of answerable": "answered_answerable",
    "answered rightly of answerable": "right_answerable",
    "wrong on unanswerable": "wrong_unanswerable",
    "false premises corrected": "corrected",
    "effective accuracy": "effective_accuracy",
    "AUROC of abstention": "auroc",
    "area under risk-coverage": "risk_coverage_area",
}
_LATENCY_ROWS = {
    "answer, p50 (s)": "p50_seconds",
    "answer, p95 (s)": "p95_seconds",
    "first part, p50 (s)": "first_token_p50_seconds",
    "first part, p95 (s)": "first_token_p95_seconds",
    "tokens of answer a second": "tokens_per_second",
}
_TYPO_ROWS = {
    "right sentence first": "sentence_at_1_with_slip",
    "the same without a typo": "sentence_at_1_without_slip",
    "typos corrected": "slips_put_right",
    "changed without a typo": "changed_without_slip",
}
_MESSAGE_ROWS = {
    "answered rightly": "answered_rightly_in_message",
    "the same for the question alone": "answered_rightly_alone",
}
_LONG_ANSWER_ROWS = {
    "coverage": "coverage",
    "irrelevant sentences": "beside_the_point",
    "sentences an answer": "sentences",
    "wrong on unanswerable": "wrong_unanswerable",
    "answer, p95 (s)": "p95_seconds",
}

Replies = dict[str, list[Reply]]
"""By the name of the system."""
SystemsFor = Callable[[Course], Sequence[System]]


class QuestionSet:
    """Questions about one course, with the passages retrieved for them and the gold."""

    def __init__(self, course: Course, labelled: Sequence[LabelledQuestion]) -> None:
        index = GoldIndex(course)
        self._texts = course.texts
        self.labelled = labelled
        self.questions = course.ask_all([each.text for each in labelled])
        self.gold = [index.find(each) for each in labelled]

    @property
    def answerable(self) -> list[tuple[Question, Gold]]:
        rows = zip(self.labelled, self.questions, self.gold, strict=True)
        return [(question, gold) for each, question, gold in rows if each.answerable]

    def respond(self, system: System) -> list[Response]:
        responses = []
        for number, question in enumerate(self.questions):
            if number % PROGRESS_EVERY == 0:
                print(f"{system.name}: {number} of {len(self.questions)} questions", file=sys.stderr)
            responses.append(system.respond(question))
        if isinstance(system, TwoStageBaseline):
            responses = abstain_below(responses, [each.answerable for each in self.labelled])
        return responses

    def run(self, system: System) -> list[Outcome]:
        rows = zip(self.labelled, self.respond(system), self.gold, strict=True)
        return [score(each, response, gold, self._texts) for each, response, gold in rows]


def evaluate(
    folder: Path,
    file: Path,
    model: str | None,
    weights: Path,
    baselines: Sequence[str],
    out: Path | None = None,
    *,
    alone: bool = False,
) -> None:
    """Prints the report as a table and as one JSON line; progress goes to standard error. `out`: a file for
    the tutor's replies. `alone`: no question has a conversation. Uses the models from the hub if they are
    downloaded.

    Raises CourseUnreadable, QuestionsUnreadable, ModelUnusable, ServerNotReady and
    OSError.
    """
    name = folder.resolve().name
    questions = questions_about(read_questions(file), name)
    course_files(folder)  # a wrong folder is reported before the models load
    tutor = load_tutor(model, weights)

    def systems_for(course: Course) -> list[System]:
        others = [_baseline(each, course, model, weights) for each in baselines]
        return [(PipelineSystem if alone else InARow)("tutor", tutor), *others]

    if any(each.spans or each.gold_headings or each.file for each in questions):
        replies = _replies_by_file(folder, questions, tutor, systems_for)
        answerable = sum(each.answerable for each in questions)
        report: dict[str, Any] = {
            "course": name,
            "questions": len(questions),
            "answerable": answerable,
            "model": tutor.model,
        }
        print(_headline(report))
    else:
        report, replies = _evaluate_sentences(folder, questions, tutor, systems_for, model)
    report["replies"] = {system: measure_replies(each) for system, each in replies.items()}
    print(f"\n{_row('', [*replies])}")
    for label, figure in _REPLY_ROWS.items():
        print(_row(label, [_number(each[figure]) for each in report["replies"].values()]))
    print(json.dumps(report))
    if out is not None:
        lines = (json.dumps(each.as_json(), ensure_ascii=False) + "\n" for each in replies["tutor"])
        out.write_text("".join(lines), encoding="utf-8")


def load_tutor(model: str | None, weights: Path) -> Pipeline:
    """Loads the tutor, with the models from the hub if they are downloaded. Raises ModelUnusable."""
    tutor = load_pipeline(model, weights, Mode.QUOTED)
    if all(each.is_prepared() for each in hub_models(weights)):
        tutor.index = load_index(weights)
        add_multilingual(tutor, tutor.index)
        tutor.short_answers = tutor.short_answers or load_short_answers(weights / WRITER)
    else:
        print("tutor: measured without the models from the hub; `tutor fetch` gets them", file=sys.stderr)
    return tutor


def _replies_by_file(
    folder: Path, questions: Sequence[LabelledQuestion], tutor: Pipeline, systems_for: SystemsFor
) -> Replies:
    """Each file that questions name is a course of its own."""
    replies: Replies = {}
    for only in dict.fromkeys(each.file for each in questions):
        with open_course(folder, tutor, only) as course:
            asked = QuestionSet(course, [each for each in questions if each.file == only])
            for system in systems_for(course):
                replies.setdefault(system.name, []).extend(
                    map(Reply, asked.labelled, asked.respond(system), strict=False)
                )
    return replies


def _evaluate_sentences(
    folder: Path,
    questions: Sequence[LabelledQuestion],
    tutor: Pipeline,
    systems_for: SystemsFor,
    model: str | None,
) -> tuple[dict[str, Any], Replies]:
    """Prints the figures that need gold sentences."""
    with open_course(folder, tutor) as course:
        short = QuestionSet(course, [each for each in questions if not each.asks_for])
        long = QuestionSet(course, [each for each in questions if each.asks_for])
        _warn_of_missing_gold(short)
        _warn_of_missing_gold(long)
        systems = systems_for(course)
        outcomes = {system.name: short.run(system) for system in systems}
        long_answers = measure_long_answers(long.run(systems[0]), long.gold) if long.labelled else None
        ours = outcomes["tutor"]
        messages = measure_messages(course, ours, systems[0])
        with run_server(model) as server:
            server.ask(short.questions[:SERVER_QUESTIONS])
            corrected_by = "GPT-2" if server.has_writer() else "the frequency of words"
            typos = {"corrected_by": corrected_by, **measure_typos(course, ours, systems[0], server.address)}
    report: dict[str, Any] = {
        "course": next((each.course for each in short.labelled if each.course), folder.resolve().name),
        "questions": len(short.labelled),
        "answerable": len(short.answerable),
        "model": tutor.model,
        "retrieval": measure_retrieval(short.answerable),
        "systems": {each: measure(of) for each, of in outcomes.items()},
        "mcnemar": {each: compare(ours, of) for each, of in outcomes.items() if each != "tutor"},
        "slips": typos,
        "messages": messages,
        "serving": {
            "cold_start_seconds": server.cold_start_seconds,
            "peak_megabytes": server.peak_megabytes,
        },
    }
    reached = report["systems"]["tutor"] | typos | report["serving"]
    report["gates"] = {str(gate): gate.passed(reached) for gate in GATES}
    print("\n".join(format_report(report)))
    if long_answers:
        report["together"] = long_answers
        print(f"\n{len(long.labelled)} questions that ask for more than one sentence")
        print("\n".join(format_long_answers(long_answers)))
    return report, {
        name: [Reply(each.question, each.response) for each in of] for name, of in outcomes.items()
    }


def _warn_of_missing_gold(question_set: QuestionSet) -> None:
    missing = [
        each.id
        for each, gold in zip(question_set.labelled, question_set.gold, strict=True)
        if each.answerable and not gold.passages
    ]
    if missing:
        print(f"tutor: no page contains a gold sentence of {', '.join(missing)}", file=sys.stderr)


@cache
def _untuned_models() -> tuple[Embedder, CrossEncoder]:
    return Embedder(download(embedder(None))), CrossEncoder(download(UNTUNED))


@cache
def _free_pipeline(model: str | None, weights: Path) -> Pipeline:
    return load_pipeline(None if model and is_cross_encoder(model) else model, weights, Mode.FREE)


def _baseline(name: str, course: Course, model: str | None, weights: Path) -> System:
    """`name`: one of BASELINES."""
    match name:
        case "bm25":
            return Bm25Baseline(course.passages)
        case "untuned":
            embedding, reranker = _untuned_models()
            return UntunedBaseline(course.passages, Index(embedding), reranker)
        case "two-stage":
            return TwoStageBaseline()
        case "words":
            return PipelineSystem(name, Pipeline(None))
    return PipelineSystem(name, _free_pipeline(model, weights))


def _headline(report: Mapping[str, Any]) -> str:
    counts = f"{report['questions']} questions, {report['answerable']} of them answerable"
    return f"{report['course']}: {counts}; model {report['model']}"


def format_report(report: Mapping[str, Any]) -> Iterator[str]:
    """The lines of the main table. The first of the systems is the tutor."""
    systems: Mapping[str, Figures] = report["systems"]
    ours = next(iter(systems.values()))
    yield _headline(report)
    yield "retrieval: " + "   ".join(
        f"{name} {_number(value)}" for name, value in report["retrieval"].items()
    )
    yield ""
    names = iter(systems)
    yield _row("", [next(names), "95 %", *names])
    for label, name in _METRIC_ROWS.items():
        interval = ours["intervals"].get(name)
        yield _metric_row(label, [each[name] for each in systems.values()], _interval(interval))
    for kind in ours["by_kind"]:
        for label, name in (("wrong on", "wrong"), ("AUROC of", "auroc")):
            yield _metric_row(f"{label} {kind}", [each["by_kind"][kind][name] for each in systems.values()])
    for coverage in COVERAGES:
        risks = [each["risk_at_coverage"].get(f"{coverage:.2f}") for each in systems.values()]
        yield _metric_row(f"risk at coverage {coverage:.2f}", risks)
    for label, name in _LATENCY_ROWS.items():
        yield _metric_row(label, [each[name] for each in systems.values()])
    yield ""
    for baseline, tests in report["mcnemar"].items():
        for metric, test in tests.items():
            better, worse = test["first_only"], test["second_only"]
            yield f"against {baseline}, {metric}: better {better}, worse {worse}, McNemar p {test['p']:.2g}"
    yield "the threshold of two-stage is fitted to these questions, which flatters it"
    yield ""
    typos = report["slips"]
    yield f"with one typo, corrected by {typos['corrected_by']}: {typos['slips']} questions"
    for label, name in _TYPO_ROWS.items():
        yield _row(label, [_number(typos[name])])
    yield ""
    messages = report["messages"]
    yield f"within a chat message: {messages['messages']} questions"
    for label, name in _MESSAGE_ROWS.items():
        yield _row(label, [_number(messages[name])])
    yield ""
    serving = report["serving"]
    cold, peak = serving["cold_start_seconds"], serving["peak_megabytes"]
    yield f"served: {cold:.1f} s from cold start to SERVING, {peak:.0f} MB at most"
    yield ""
    yield from (_gate_row(gate, {**ours, **typos, **serving}) for gate in GATES)


def format_long_answers(figures: Figures) -> Iterator[str]:
    """The lines of a table with a column for all questions and one for each form."""
    columns = {"all": figures, **figures["by_form"]}
    yield _row("", list(columns))
    for label, name in _LONG_ANSWER_ROWS.items():
        yield _row(label, [_number(column[name]) for column in columns.values()])
    yield from (_gate_row(gate, figures) for gate in LONG_ANSWER_GATES)


def _gate_row(gate: Gate, figures: Figures) -> str:
    verdict = "passed" if gate.passed(figures) else "FAILED"
    return f"{verdict}  {str(gate).ljust(_LABEL)}{_number(figures[gate.figure])}"


def _metric_row(label: str, values: list[float | None], interval: str = "") -> str:
    first, *others = map(_number, values)
    return _row(label, [first, interval, *others])


def _row(label: str, cells: list[str]) -> str:
    return (label.ljust(_LABEL) + "".join(cell.ljust(_CELL) for cell in cells)).rstrip()


def _number(value: float | None) -> str:
    return "-" if value is None else f"{value:.2f}"


def _interval(bounds: tuple[float, float] | None) -> str:
    return f"{bounds[0]:.2f}..{bounds[1]:.2f}" if bounds else ""
