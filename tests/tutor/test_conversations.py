"""Later turns of conversations, played as a node plays them."""

import json
from collections.abc import Iterator, Sequence
from dataclasses import replace
from pathlib import Path

import pytest

from documents.language.typed_text import has_code
from documents.model import DOUBTFUL
from tests.solo.real_tutor import PAGE, pipeline_of_words
from tests.tutor.conftest import WordEmbedder
from tutor.__main__ import WEIGHTS
from tutor.cancellation import Stop
from tutor.conversation import Conversation
from tutor.evaluation.conversations import evaluate_conversations, read_conversations
from tutor.evaluation.course import markdown_passages
from tutor.evaluation.dataset import QuestionsUnreadable
from tutor.evaluation.run import load_tutor
from tutor.follow_ups import FollowUp
from tutor.generative import FreePipeline, GenerativePipeline
from tutor.index import Index, Vectors
from tutor.types import Mode, Passage, Place, Policy, Question, Step, Study, Turn
from tutor.wording import expand_shorthand, queries_in, refers_back

pytestmark = pytest.mark.slow

DEMO = Path(__file__).parents[2] / "demo"
DEFINITION = "Sourdough is a dough that wild yeast and bacteria raise."
PASSAGES = markdown_passages([PAGE])[:1]
AFTER_DEFINITION = Question(
    "", PASSAGES, turns=(Turn("what is sourdough", (Place("M1", 0, len(DEFINITION)),), True),)
)


def test_the_evaluation_counts_right_later_turns(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    (tmp_path / "bread.md").write_text(PAGE)
    turns = [
        {"say": "what is sourdough", "expect": ["wild yeast"]},
        {"say": "why is it sour", "expect": ["lactic acid"], "forbid": ["crust"]},
        {"say": "ok, next topic: crust", "expect": ["brown outside"], "forbid": ["yeast"]},
        {"say": "i dont get it", "expect": ["Steam keeps it soft"], "forbid": ["risen"]},
        {"say": "what is kubernetes", "expect": []},
    ]
    file, out = tmp_path / "conversations.jsonl", tmp_path / "replies.jsonl"
    file.write_text(json.dumps({"turns": turns}))
    evaluate_conversations(tmp_path, file, pipeline_of_words(), out)
    replies = [json.loads(line) for line in out.read_text().splitlines()]
    assert [each["right"] for each in replies] == [True, True, True, False, True]
    assert [each["continues"] for each in replies] == [False, True, False, True, False]
    assert json.loads(capsys.readouterr().out.splitlines()[-1])["later_right"] == 0.75


@pytest.mark.sweep
@pytest.mark.parametrize(
    "message",
    [
        "How long does it take until steam makes a brown crust soft?",
        "What keeps the outside of a loaf soft until it has risen?",
        "define crust",
    ],
)
def test_a_question_that_explains_itself_is_answered_as_a_first_one(message: str) -> None:
    asked = replace(AFTER_DEFINITION, query=message, passages=markdown_passages(PAGE.split("## Crust")))
    tutor = pipeline_of_words()
    answer = tutor.answer(asked, Stop())
    assert (answer.text, answer.continues) == (tutor.answer(replace(asked, turns=()), Stop()).text, False)


@pytest.mark.sweep
@pytest.mark.parametrize(
    "line", ["[]", "{", '{"turns": [{"say": "why"}]}', '{"turns": [{"say": 1, "expect": []}]}']
)
def test_a_malformed_conversation_is_named_by_its_line(tmp_path: Path, line: str) -> None:
    (file := tmp_path / "conversations.jsonl").write_text(f"\n{line}")
    with pytest.raises(QuestionsUnreadable, match="line 2"):
        read_conversations(file)


@pytest.mark.long
@pytest.mark.parametrize("course", ["course", "soils"])
def test_most_later_turns_are_right(course: str, capsys: pytest.CaptureFixture[str]) -> None:
    file = Path(__file__).with_name("conversations") / f"{course}.jsonl"
    evaluate_conversations(DEMO / course / "materials", file, load_tutor(None, WEIGHTS))
    assert json.loads(capsys.readouterr().out.splitlines()[-1])["later_right"] >= 0.7


@pytest.mark.sweep
@pytest.mark.parametrize(
    "message", ["?", "...", "and", "🙂", "it", "and " * 400, "ok, " * 400, "warum?", "{subject}"]
)
@pytest.mark.parametrize("passages", [PASSAGES, ()])
def test_any_message_gets_a_reply_that_is_not_the_last_one(
    message: str, passages: tuple[Passage, ...]
) -> None:
    answer = pipeline_of_words().answer(replace(AFTER_DEFINITION, query=message, passages=passages), Stop())
    assert answer.text != DEFINITION
    assert not answer.wrong_language


def test_a_new_question_does_not_continue_turns_that_have_found_nothing() -> None:
    asked = Question("thanks, but what is a majority", PASSAGES, turns=(Turn("Which room?", (), False),))
    assert not pipeline_of_words().answer(asked, Stop()).continues


def test_a_later_turn_is_not_quoted_where_only_hints_are_allowed() -> None:
    answer = pipeline_of_words().answer(replace(AFTER_DEFINITION, query="more", policy=Policy.HINT), Stop())
    assert answer.mode is Mode.HINT
    assert not any(quote.text for quote in answer.quotes)


class Parrot:
    """A chat model that always copies the same sentence."""

    name, concurrency = "parrot", 1
    asked = read = ""

    def generate(self, query: str, passages: Sequence[str], stop: Stop) -> Iterator[str]:
        self.asked, self.read = query, " ".join(passages)
        yield DEFINITION


@pytest.mark.parametrize(("message", "continues"), [("why?", True), ("new question: what is rye", False)])
def test_a_chat_model_gets_the_turns_that_a_message_continues(message: str, continues: bool) -> None:
    model = Parrot()
    pipeline = GenerativePipeline(model)
    answer = pipeline.answer(replace(AFTER_DEFINITION, query=message), Stop())
    assert answer.continues == continues
    assert (f"Student: what is sourdough\nYou: {DEFINITION}" in model.asked) == continues
    assert ([each.marked for each in answer.quotes] != [[DEFINITION]]) == continues


@pytest.mark.parametrize("kind", [FreePipeline, GenerativePipeline])
def test_no_model_writes_from_a_doubtful_formula(kind: type[FreePipeline]) -> None:
    model, text = Parrot(), f"The number of possible committees is {DOUBTFUL}(n k)."
    pipeline = kind(model)
    passages = (*PASSAGES, replace(PASSAGES[0], material_id="M2", heading="Committees", text=text))
    answer = pipeline.answer(Question("What is the number of possible committees?", passages), Stop())
    assert (answer.quotes[0].text, model.asked) == (text, "")
    pipeline.answer(Question("What is sourdough?", passages), Stop())
    assert DEFINITION in model.read
    assert DOUBTFUL not in model.read


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("message", "refers"),
    [
        ("who invented them", True),
        ("how do farmers fix that", True),
        ("what happens if the load goes over it", True),
        ("what is a saga and who proposed it", False),
        ("does it need to fit in memory", True),
        ("when does it lead to a deadlock", True),
        ("can it grow until the disk is full", True),
        ("is it safe to retry", False),
        ("how long does it take to elect a leader", False),
        ("would it be wrong to retry", False),
        ("does a follower know that the leader has crashed", False),
    ],
)
def test_a_pronoun_refers_back_unless_the_message_explains_it(message: str, refers: bool) -> None:
    assert refers_back(message) == refers


def test_shorthand_does_not_hide_a_second_question() -> None:
    first, second = queries_in(expand_shorthand("wats a quorum lol. also y do leaders step down??"))
    assert (first.core, second.core) == ("what's a quorum", "why do leaders step down?")


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("text", "is_code"),
    [
        ("what is sourdough\nyeast = wild()\nraise_dough(yeast, bacteria)", True),
        ("what is sourdough ```yeast```", True),
        ("what is sourdough? def dough(yeast): return 1", True),
        ("what is sourdough (wild yeast)?", False),
        (
            'sourdough\nTraceback (most recent call last):\n  File "a.py", line 1\n    x = f()\n    g()',
            False,
        ),
    ],
)
def test_a_message_with_code_gets_no_sure_answer_by_its_names(text: str, is_code: bool) -> None:
    assert has_code(text) == is_code
    if is_code:
        assert pipeline_of_words().answer(Question(text, PASSAGES), Stop()).mode is Mode.ABSTAINED


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("message", "expected"),
    [
        ("why is it sour", "lactic acid"),
        ("example", "at breakfast"),
        ("eli5", "nothing"),
        ("more", "nothing"),
    ],
)
def test_only_more_and_not_understanding_skip_what_stood_beside_an_earlier_mark(
    message: str, expected: str
) -> None:
    (turn,) = AFTER_DEFINITION.turns
    whole = replace(turn, quoted=(Place("M1", 0, len(PASSAGES[0].text)),), marked=turn.quoted)
    assert expected in pipeline_of_words().answer(Question(message, PASSAGES, turns=(whole,)), Stop()).text


@pytest.mark.sweep
@pytest.mark.parametrize(
    "message",
    ["Was ist crust?", "Wer ist der Bäcker?", "Und was ist Dampf?", "¿qué es yeast?", "什么是yeast"],
)
def test_a_foreign_question_is_answered_as_a_first_one(message: str) -> None:
    asked, tutor = replace(AFTER_DEFINITION, query=message), pipeline_of_words()
    assert tutor.answer(asked, Stop()) == tutor.answer(replace(asked, turns=()), Stop())


class Requests(WordEmbedder):
    """Knows two requests in several languages, and other texts by their words."""

    def embed(self, text: str) -> Vectors:
        return super().embed({"举个例子": "example", "por qué": "warum"}.get(text, text))


@pytest.mark.parametrize(
    ("message", "expected"), [("¿Por qué?", "lactic acid"), ("举个例子", "at breakfast")]
)
def test_a_foreign_request_without_a_subject_continues(message: str, expected: str) -> None:
    tutor = pipeline_of_words()
    tutor.index = Index(WordEmbedder())
    tutor.index.add_multilingual(Requests())
    answer = tutor.answer(replace(AFTER_DEFINITION, query=message), Stop())
    assert answer.continues
    assert expected in answer.text


@pytest.mark.parametrize("is_sure", [True, False])
def test_the_example_for_a_foreign_question_is_only_as_sure_as_its_answer(is_sure: bool) -> None:
    turn = replace(AFTER_DEFINITION.turns[0], query="Was ist Sauerteig?", is_sure=is_sure)
    answer = pipeline_of_words().answer(Question("Beispiel bitte", PASSAGES, turns=(turn,)), Stop())
    assert "at breakfast" in answer.text
    assert (answer.mode is Mode.QUOTED) == is_sure


@pytest.mark.sweep
@pytest.mark.parametrize("course", ["this course", "this class", "the course"])
def test_a_question_about_the_course_is_answered_as_a_first_one(course: str) -> None:
    syllabus = Passage("M2", "Syllabus", "", "Books", "The textbook of the course is Bread Science.", 1.0)
    asked = replace(AFTER_DEFINITION, query=f"Which textbook has {course}?", passages=(*PASSAGES, syllabus))
    answer = pipeline_of_words().answer(asked, Stop())
    assert answer == pipeline_of_words().answer(replace(asked, turns=()), Stop())
    assert "Bread Science" in answer.text


@pytest.mark.sweep
@pytest.mark.parametrize("message", ["does it need steam", "and the steam?", "is that why steam is used"])
def test_a_conversation_does_not_hide_what_the_message_finds_alone(message: str) -> None:
    asked = replace(AFTER_DEFINITION, query=message, passages=markdown_passages(PAGE.split("## Crust")))
    assert "Steam keeps it soft" in pipeline_of_words().answer(asked, Stop()).text


def test_a_whole_question_of_common_words_is_also_read_alone() -> None:
    conversation = Conversation(AFTER_DEFINITION.turns, PASSAGES)
    messages = ("what do I need for an A", "why is that so", "and then?")
    assert [FollowUp.read(each, conversation, None).needs_turns for each in messages] == [False, True, True]


def test_the_section_before_comes_only_by_its_button_and_keeps_the_first_subject() -> None:
    ovens = (
        "Ovens store heat in their walls, and give it off slowly during the whole night after the fire has"
        " gone out, so that a baker can bake one batch after the other without more wood.\n\n"
        "For example, bricks stay warm for ten hours."
    )
    passages = (
        Passage("M1", "Bread", "section 1", "Ovens", ovens, 1.0),
        Passage(
            "M1",
            "Bread",
            "section 2",
            "Sourdough",
            f"{DEFINITION} A rye bread has 30 percent of it.",
            1.0,
            500,
        ),
    )
    first = Turn("what is sourdough", (Place("M1", 500, 500 + len(DEFINITION)),), is_sure=True)
    before = Turn("what", (Place("M1", 0, 100),), is_sure=True, study=Study.SECTION_BEFORE)
    for message, turns, step, words in (
        ("i dont get it", (first,), None, ""),
        ("i dont get it", (first,), Step(Study.SECTION_BEFORE), "Ovens store"),
        ("example", (first, before), None, "rye bread"),
    ):
        answer = pipeline_of_words().answer(Question(message, passages, turns=turns, step=step), Stop())
        assert words in answer.text
        assert ("Ovens store" in answer.text) == (step is not None)


COMPARED = (
    Passage("M1", "Flours", "", "Rye", "Rye makes a dense loaf. Rye is stored in a cool bin.", 1.0),
    Passage("M1", "Flours", "", "Spelt", "Spelt makes a light loaf. Spelt is stored in its husk.", 1.0, 60),
    Passage("M2", "Ovens", "", "Which one?", "The latter one is stored outside. Its heat is cheaper.", 1.0),
)


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("message", "marked"),
    [
        ("how is the latter stored", "husk"),
        ("how is the first one stored", "bin"),
        ("which is stored cool outside", "bin"),
    ],
)
def test_a_follow_up_stays_with_the_two_things_that_were_compared(message: str, marked: str) -> None:
    turn = Turn("rye vs spelt", (Place("M1", 0, 23), Place("M1", 60, 85)), True)
    answer = pipeline_of_words().answer(Question(message, COMPARED, turns=(turn,)), Stop())
    assert answer.continues
    assert {COMPARED[each.passage].material_id for each in answer.quotes} == {"M1"}
    assert marked in answer.quotes[0].text
