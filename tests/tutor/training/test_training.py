"""Training, calibration and their data, with tiny models."""

import lzma
import math
import random
from pathlib import Path
from types import ModuleType

import numpy as np
import pytest
from safetensors.numpy import load_file

from tests.tutor.conftest import WordEmbedder
from training import courses, data, lecture_questions, marked_answers, reranker_data, student_questions
from training.data import DataMissing
from training.reranker_data import digest
from tutor.backends.answer_finder import ADAPTER as FINDER_ADAPTER
from tutor.backends.answer_finder import AnswerFinder
from tutor.backends.answer_finder import convert as convert_finder
from tutor.backends.cross_encoder import CrossEncoder
from tutor.backends.embedder import ADAPTER as EMBEDDER_ADAPTER
from tutor.backends.embedder import Embedder
from tutor.backends.embedder import convert as convert_embedder
from tutor.backends.gpt2 import load_prepared
from tutor.backends.gpt2_weights import ADAPTER, convert
from tutor.cancellation import Stop
from tutor.index import Index

DOCUMENTS = [
    " ".join(
        f"The {thing} of chapter {chapter} holds a {colour} entry in its replicated log."
        for thing in ("server", "client", "leader", "follower", "candidate")
        for colour in ("red", "green", "blue")
    )
    for chapter in range(8)
]
SYLLABUS = """# Raft

## Servers
A leader handles all client requests. A follower becomes a candidate after its timeout.

## Clocks
- A Lamport clock is a counter
- Vector clocks tell concurrent events apart

=== questions
who handles client requests ==> handles all client requests
What is a Lamport clock? And when does a follower become a candidate? ==> is a counter && after its timeout
Which clock does the leader sell? ==> -
"""


@pytest.fixture(scope="module")
def folder(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Training data in the real format, with eight short documents."""
    folder = tmp_path_factory.mktemp("data")
    with lzma.open(folder / "corpus.txt.xz", "wt", encoding="utf-8") as corpus:
        for text in (*DOCUMENTS, "A document of another source."):
            corpus.write(f"{text}\n<|endoftext|>\n")
    rows = [f"book\tm{number}\tChapter {number}\t{len(text)}" for number, text in enumerate(DOCUMENTS)]
    index = "\n".join(["source\tkey\ttitle\tchars", *rows, "other\tx\tOther\t29"])
    (folder / "corpus_index.tsv").write_text(f"{index}\n", encoding="utf-8")
    (folder / data.HARD_NEGATIVES[1]).write_text("question\ttext\tkind\n", encoding="utf-8")
    return folder


def test_reads_the_documents_in_order(folder: Path) -> None:
    assert [text.strip() for text in data.documents(folder)] == [*DOCUMENTS, "A document of another source."]


@pytest.fixture
def asked(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Students' questions about eight courses with one document each, and two written courses, of which
    the first is held out."""
    blocks = []
    for number, text in enumerate(DOCUMENTS):
        lines = [f"course m{number}"]
        for sentence in text.split(". ")[:6]:
            start = text.index(sentence)
            lines.append(
                f"m{number}:{start}-{start + len(sentence)}\tWhat does the {sentence.split()[1]} hold?"
            )
        blocks.append("\n".join(lines))
    (tmp_path / "questions").mkdir()
    (tmp_path / "questions" / "book.tsv").write_text("\n\n".join(blocks) + "\n", encoding="utf-8")
    monkeypatch.setattr(student_questions, "FOLDER", tmp_path / "questions")
    for name in ("syllabus-0", "syllabus-1"):
        (tmp_path / "questions" / f"{name}.md").write_text(SYLLABUS, encoding="utf-8")
    monkeypatch.setattr(courses, "FOLDER", tmp_path / "questions")


@pytest.mark.usefixtures("asked")
def test_every_fourth_course_is_held_out(folder: Path) -> None:
    held_out = student_questions.courses(folder, held_out=True)
    assert [list(course.documents) for course in held_out] == [["m3"], ["m7"]]
    trained = student_questions.courses(folder, held_out=False)
    assert [list(course.documents) for course in trained] == [[f"m{number}"] for number in (0, 1, 2, 4, 5, 6)]
    assert all(course.sentences(question) for course in trained for question in course.questions)


def test_reads_all_students_questions() -> None:
    lines = [
        line
        for path in student_questions.FOLDER.glob("*.tsv")
        for line in path.read_text("utf-8").split("\n")
    ]
    questions = [
        student_questions.parse_line(line) for line in lines if line and not line.startswith("course ")
    ]
    assert len(questions) > 20_000
    assert all(
        each.text.strip() and all(answer.start < answer.end for answer in each.answers) for each in questions
    )


@pytest.mark.usefixtures("asked")
def test_the_gold_texts_of_ranking_examples_have_the_answer(folder: Path, tmp_path: Path) -> None:
    made = reranker_data.read_book_examples(folder, tmp_path)
    assert made == reranker_data.read_book_examples(tmp_path / "only from the cache", tmp_path)
    assert made
    for example in made:
        assert example.gold
        assert all(example.question.split()[3] in example.texts[number] for number in example.gold)


@pytest.fixture
def missed(folder: Path, monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    """Near misses and false premises for all texts. Those of the first text are in the repository's
    format."""
    texts = [sentence for text in DOCUMENTS for sentence in text.split(". ")][:24]
    answers = [
        f"What entry is in the log of {text.split()[1]} {n}?\t{text}\tA" for n, text in enumerate(texts)
    ]
    misses = [
        f"{question}\t{text}\t{kind}"
        for text in texts[1:]
        for question, kind in (
            ("Who wrote this log?", "near miss"),
            ("Why is the log empty?", "false premise"),
        )
    ]
    for name, rows in (("short_answers", answers), ("near_misses", misses)):
        lines = "\n".join(["question\tevidence\tanswer", *rows]) + "\n"
        (folder / f"{name}_dev.tsv").write_text(lines, encoding="utf-8")
        with lzma.open(folder / f"{name}.tsv.xz", "wt", encoding="utf-8") as file:
            file.write(lines)
    (tmp_path / "hard_negatives.tsv").write_text(
        f"{reranker_data.digest(texts[0])}\tWho reads it?\tWhy is it lost?\tWhat is replicated?\n"
        f"{'0' * 12}\tOf a text\tthat is\tnot here\n"
    )
    monkeypatch.setattr(reranker_data, "HARD_NEGATIVES_FILE", tmp_path / "hard_negatives.tsv")


@pytest.mark.usefixtures("missed")
def test_reads_near_misses_and_false_premises(folder: Path) -> None:
    read = {each.text: each for each in reranker_data.read_hard_negatives(folder)}
    first = read.pop(DOCUMENTS[0].split(". ")[0])
    assert (first.near_miss, first.false_premise, first.corrected) == (
        "Who reads it?",
        "Why is it lost?",
        "What is replicated?",
    )
    pairs = first.pairs(random.Random(1))
    assert [(pair.question, pair.answers, pair.contradicts) for pair in pairs if pair.text == first.text] == [
        (first.question, True, False),
        ("Who reads it?", False, False),
        ("Why is it lost?", False, True),
        ("What is replicated?", True, False),
    ]
    assert first.text not in first.similar_texts
    assert read
    assert all(each.false_premise == "Why is the log empty?" and not each.corrected for each in read.values())


def test_packing_is_reversible(
    cross_encoder: Path, untrained: Path, tmp_path: Path, reranker: ModuleType
) -> None:
    model = reranker.load_trainable(untrained)
    reranker.unpack(cross_encoder, model)
    reranker.pack(model, untrained, tmp_path)
    for name in ("model.bin.0", "config.json"):
        assert (tmp_path / name).read_bytes() == (cross_encoder / name).read_bytes()
    read, again = (
        CrossEncoder(of).rerank("Which entry?", ["The red entry."], Stop())[0]
        for of in (cross_encoder, tmp_path)
    )
    assert read.answers == pytest.approx(again.answers)
    assert (read.contradicts, again.contradicts) == (-math.inf, reranker.INITIAL_BIAS)


@pytest.mark.usefixtures("asked", "missed")
def test_tuning_changes_the_reranker_and_resumes_exactly(
    folder: Path,
    untrained: Path,
    cross_encoder: Path,
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
    reranker: ModuleType,
) -> None:
    monkeypatch.setattr(reranker, "GROUPS", 4 * reranker.BATCH)
    asked = "Which entry?", ["The red entry.", "Chapter 1: The leader of chapter 1."]
    read = [CrossEncoder(cross_encoder).rerank(*asked, Stop())]
    for out in (tmp_path / "a", tmp_path / "b", tmp_path / "b"):
        reranker.tune(folder, untrained, out, None, Index(WordEmbedder()))
        read.append(CrossEncoder(out).rerank(*asked, Stop()))
    before, *tuned = read
    assert before != tuned[0]
    assert tuned[0] == tuned[1] == tuned[2]


@pytest.fixture
def notes(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Two clones with the same page and conversations. The second is held out."""
    sentences = {name: f"The {name} is the server of a term." for name in ("leader", "follower", "clock")}
    conversations = [
        f"{digest(text)}\twhy a {name}\n{digest(sentences['clock'])}\tand its clock?"
        for name, text in sentences.items()
    ]
    folder = tmp_path / "notes"
    for clone in (folder / "trained", folder / lecture_questions.HELD_OUT[0]):
        clone.mkdir(parents=True)
        (clone / "a.md").write_text("\n\n".join(f"# {name}\n\n{text}" for name, text in sentences.items()))
        clone.with_suffix(".tsv").write_text("\n\n".join(["example/notes at 1a2b\na.md", *conversations]))
    monkeypatch.setattr(lecture_questions, "FOLDER", folder)
    return folder


@pytest.mark.long
@pytest.mark.usefixtures("asked", "missed")
def test_tuning_on_paragraphs_adds_an_output(
    folder: Path, notes: Path, untrained: Path, cross_encoder: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    from training import paragraph_reranker  # noqa: PLC0415

    monkeypatch.setattr(paragraph_reranker, "STEPS", 2)
    out = notes / "out"
    paragraph_reranker.tune_on_paragraphs(folder, notes, untrained, cross_encoder, out, None)
    (read,) = CrossEncoder(out).rerank("Which entry?", ["The red entry."], Stop())
    assert read.explains not in (None, read.answers)


def test_changed_lecture_notes_are_refused_with_the_commit_to_check_out(notes: Path) -> None:
    (notes / "trained" / "a.md").write_text("# leader\n\nAnother text.")
    with pytest.raises(DataMissing, match="check out example/notes at 1a2b"):
        lecture_questions.lecture_notes(notes, held_out=False)


@pytest.mark.long
@pytest.mark.usefixtures("asked")
def test_tuning_brings_equal_questions_closer_and_is_repeatable(
    folder: Path, tiny_embedder: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, embedder: ModuleType
) -> None:
    (tmp_path / "same").mkdir()
    (tmp_path / "same" / "a.tsv").write_text("a clock\ta counter\na leader\ta server\n")
    monkeypatch.setattr(embedder, "SAME_QUESTIONS", tmp_path / "same")
    monkeypatch.setattr(embedder, "BOOKS", 1)
    monkeypatch.setattr(embedder, "EPOCHS", 5)
    monkeypatch.setattr(embedder, "LEARNING_RATE", 2e-2)
    for name in ("a", "b"):
        embedder.tune_embedder(folder, tiny_embedder, tmp_path / name, None)
    adapter, again = (tmp_path / name / EMBEDDER_ADAPTER for name in ("a", "b"))
    assert adapter.read_bytes() == again.read_bytes()
    margins = []
    for each in (None, adapter):
        convert_embedder(each, tiny_embedder, tmp_path)
        asked, same, other = map(Embedder(tmp_path).embed, ("a clock", "a counter", "a server"))
        margins.append(asked @ same - asked @ other)
    assert margins[1] > margins[0] + 0.01


@pytest.fixture
def marked(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """One sentence to train on, and one that is held out."""
    lines = [
        "## logs",
        "# Colours: The log is red, because red dries first.",
        "A What dries first? | «Red dries first».",
        "A Why is the log red? | Because «red dries first».",
        "X Who painted the log?",
        "F Why is the log green?",
        "",
        f"## {marked_answers.HELD_OUT[0]}",
        "# Clocks: A clock counts.",
        "A What does a clock do? | It «counts».",
    ]
    file = tmp_path / "marked.txt.xz"
    file.write_bytes(lzma.compress("\n".join(lines).encode()))
    monkeypatch.setattr(marked_answers, "FILE", file)


@pytest.mark.usefixtures("marked")
def test_reads_marked_answers() -> None:
    (trained,), (held_out,) = (marked_answers.read_marked(held_out=each) for each in (False, True))
    assert [(each.answer, trained.evidence.marked(each.span)) for each in trained.answers] == [
        (answer, "Colours: The log is red, because « red dries first ».")
        for answer in ("Red dries first.", "Because red dries first.")
    ]
    assert (trained.near_misses, trained.false_premises) == (
        ["Who painted the log?"],
        ["Why is the log green?"],
    )
    assert held_out.evidence.text == "A clock counts."


def test_all_marked_answers_copy_words_of_their_sentence() -> None:
    answers = [each for sentence in marked_answers.read_marked(held_out=False) for each in sentence.answers]
    assert len(answers) > 9_000
    assert all(each.span.start < each.span.end for each in answers)


@pytest.mark.long
@pytest.mark.usefixtures("asked", "missed", "marked")
def test_tuning_changes_the_answer_finder(
    folder: Path,
    tiny_finder: Path,
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
    answer_finder: ModuleType,
) -> None:
    monkeypatch.setattr(answer_finder, "FROZEN_LAYERS", 1)
    answer_finder.tune_finder(folder, tiny_finder, tmp_path, None)
    found = []
    for adapter in (None, tmp_path / FINDER_ADAPTER):
        convert_finder(adapter, tiny_finder, tmp_path)
        found.append(AnswerFinder(tmp_path).find("Which entry?", "The red entry."))
    assert found[0] != found[1]
    monkeypatch.setattr(answer_finder, "LEARNING_RATE", 0.0)
    answer_finder.tune_finder(folder, tiny_finder, tmp_path / "more", None, tmp_path / FINDER_ADAPTER)
    first, continued = (load_file(out / FINDER_ADAPTER) for out in (tmp_path, tmp_path / "more"))
    np.testing.assert_equal(continued, first)


@pytest.mark.parametrize(
    ("answer", "words"),
    [
        ("Because it holds more acid.", "holds more acid"),
        ("No, lime dissolves slowly.", "lime dissolves slowly"),
        ("Three weeks.", None),
    ],
)
def test_finds_the_words_of_a_written_answer(
    answer: str, words: str | None, answer_finder: ModuleType
) -> None:
    text = "A clay holds more acid in reserve, and lime dissolves slowly."
    span = answer_finder.find_words(answer, text)
    assert (text[slice(*span)] if span else None) == words


@pytest.mark.parametrize("missing", [None, *data.FILES])
def test_the_error_names_missing_data(folder: Path, tmp_path: Path, missing: str | None) -> None:
    if missing is None:
        with pytest.raises(data.DataMissing, match="no training data"):
            data.check(tmp_path / "nowhere")
        return
    for name in set(data.FILES) - {missing}:
        (tmp_path / name).symlink_to(folder / name)
    with pytest.raises(data.DataMissing, match=missing):
        data.check(tmp_path)


EVIDENCE = "Logical clocks: A Lamport clock is a counter that orders events."


@pytest.fixture
def written(tmp_path: Path) -> Path:
    """Short answers in the real format."""
    rows = [f"What is clock {number}?\t{EVIDENCE}\tIt is a counter." for number in range(24)]
    text = "\n".join(["question\tevidence\tanswer", *rows]) + "\n"
    (tmp_path / "short_answers_dev.tsv").write_text(text, encoding="utf-8")
    with lzma.open(tmp_path / "short_answers.tsv.xz", "wt", encoding="utf-8") as lines:
        lines.write(text)
    return tmp_path


@pytest.mark.long
@pytest.mark.usefixtures("marked")
def test_gpt2_learns_to_answer_and_resumes_exactly(
    written: Path,
    tiny_model: Path,
    prepared_finder: Path,
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
    short_answers: ModuleType,
) -> None:
    finder = AnswerFinder(prepared_finder)
    monkeypatch.setattr(short_answers, "UNMARKED_SHARE", 0.5)
    monkeypatch.setattr(short_answers, "FROZEN_LAYERS", 1)
    monkeypatch.setattr(short_answers, "EPOCHS", 40)
    monkeypatch.setattr(short_answers, "LEARNING_RATE", 1e-2)
    for out in (tmp_path / "a", tmp_path / "b", tmp_path / "b"):
        short_answers.train_short_answers(written, tiny_model, finder, out, None)
    adapters = [(tmp_path / name / ADAPTER).read_bytes() for name in ("a", "b")]
    assert adapters[0] == adapters[1]
    more = tmp_path / "more"
    monkeypatch.setattr(short_answers, "EPOCHS", 0)
    short_answers.train_short_answers(written, tiny_model, finder, more, None, start=tmp_path / "a" / ADAPTER)
    for name, adapter, learnt in (("before", None, False), ("after", more / ADAPTER, True)):
        convert(adapter, tiny_model, tmp_path / name)
        answer = load_prepared(tmp_path / name, name).write("What is clock 3?", EVIDENCE, Stop())
        assert (answer == "It is a counter.") == learnt
