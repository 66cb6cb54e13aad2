"""/quiz practice, through the chat and a node."""

import re
from collections.abc import AsyncIterator
from datetime import UTC, datetime, timedelta
from itertools import combinations
from pathlib import Path

import pytest
import pytest_asyncio

from bot.client import AssignmentRules, Material, NewMaterial, Placement, QuizQuestion
from bot.commands.quizzes.practice import Round
from bot.content.practice.checking import is_right
from bot.content.practice.generated import exercises_of
from bot.content.practice.statements import GAP
from bot.core.bad_values import BadValue
from bot.understanding.practice_wishes.__main__ import digest
from bot.understanding.practice_wishes.model import load_wish_model
from tests.bot.commands.questions.asking import instructor, last_reply, reply
from tests.bot.everybody import NOW, Conversations, conversations

pytestmark = pytest.mark.slow

MATERIALS = Path(__file__).parents[4] / "demo" / "soils" / "materials"
LAYER = QuizQuestion(
    text="Which layer separates aquifers?", points=1, choices=("An aquitard", "A well", "A cone"), right=(0,)
)


@pytest_asyncio.fixture
async def room(tmp_path: Path) -> AsyncIterator[Conversations]:
    async with conversations(tmp_path) as everybody:
        alan = await instructor(everybody)
        for title, name in (("Below", "04-groundwater.md"), ("Moisture", "02-water-in-the-soil.md")):
            file = await alan.upload(name, "text/markdown", (MATERIALS / name).read_bytes())
            await alan.post(f"publish-{title}", NewMaterial(title=title, file=file))
        await everybody.sign_in("ada")
        yield everybody


async def add_quiz(room: Conversations, title: str, *questions: QuizQuestion, practice: bool = True) -> None:
    alan, closes = await instructor(room), NOW + timedelta(days=1)
    rules = AssignmentRules(cutoff=closes)
    await alan.add_quiz(f"add-quiz-{title}", title, "", closes, rules, questions, practice=practice)


def asked(text: str) -> str:
    return "".join(re.split(r"Question \d of \d\n", text)[1:])


async def answer_rightly(room: Conversations) -> str:
    alan, shown = await instructor(room), asked(last_reply(room, "ada"))
    one, other = await alan.get(Material, "M1"), await alan.get(Material, "M2")
    questions = (each.question for each in (*exercises_of(one, [other]), *exercises_of(other, [one])))
    question = next(each for each in questions if all(part in shown for part in (each.text, *each.choices)))
    return await reply(room, "abcd"[question.right[0]])


@pytest.mark.parametrize(("topic", "word", "least"), [("aquifers", "aquifer", 2), ("M2", GAP, 7)])
async def test_rounds_keep_to_the_topic_and_end_before_they_repeat(room, topic, word, least) -> None:
    text, seen = await reply(room, f"/quiz practice {topic}"), []
    while "all my questions" not in text:
        choices = []
        while question := asked(text):
            assert word in question
            assert question not in seen
            seen.append(question)
            choices.append(set(re.findall(r"(?m)^[a-d]\) (.*)", question.lower())))
            text = await answer_rightly(room)
        assert f"{len(choices)} of {len(choices)} right" in text
        assert all(len(one & other) <= 1 for one, other in combinations(choices, 2))
        text = await reply(room, "[Practise more]")
    assert len(seen) >= least
    assert asked(await reply(room, "[Repeat them]")) in seen
    assert "nothing to practise" in await reply(room, "/quiz practice volcanoes")


async def test_a_typed_request_gets_a_hint_and_the_question_stays_open(room: Conversations) -> None:
    await add_quiz(room, "Drill", LAYER, QuizQuestion(text="How deep do roots go?", points=1, number="2"))
    question = asked(await reply(room, "quiz me on aquifers"))
    assert LAYER.text in question
    assert f"An {GAP} is a layer, such as clay" in await reply(room, "could you give me a little nudge?")
    for words in (
        "I'm drawing a blank here",
        "how do I solve this?",
        "help",
        "?",
        "hast du einen Tipp für mich?",
        "idk",
    ):
        text = await reply(room, words)
        assert ("it is a) or" in text, asked(text)) == (True, question), words
    assert not asked(await reply(room, "what is due this week?"))
    text = await reply(room, "b")
    assert ("Not quite: An aquitard" in text, "roots" in text) == (True, False)
    assert "has ended" in await reply(room, "stop")
    assert not [each for each in room.told("ada") if each.saved]


async def test_a_guess_in_a_sentence_is_marked(room: Conversations) -> None:
    await add_quiz(room, "Drill", LAYER, QuizQuestion(text="How deep do roots go?", points=1, number="2"))
    await reply(room, "quiz me on aquifers")
    assert "Not quite: An aquitard" in await reply(room, "hm, I'd go for b")
    assert (await reply(room, "I believe it's 2.")).startswith("Right.")


@pytest.mark.parametrize(
    ("kind", "wrong", "right"),
    [
        ({"number": "200", "tolerance": "1%"}, "203", "198"),
        ({"short_text": True, "texts": ("Basalt",)}, "granite", "basalt"),
        ({"choices": ("x", "y", "z"), "right": (0, 2), "choose_all": True}, "a", "a c"),
        ({"choices": ("x", "y", "z"), "right": (2, 0), "items": ("p", "q")}, "1a 2c", "1c 2a"),
    ],
)
async def test_every_kind_of_question_is_marked_and_returns_until_it_is_right(
    room, kind, wrong, right
) -> None:
    await add_quiz(room, "Drill", QuizQuestion(text="And lava?", points=1, **kind))
    await reply(room, "/quiz practice lava")
    assert "Hint:" in await reply(room, "no idea")
    for words, verdict in ((wrong, "Not quite"), ("[Show the answer]", "The answer:")):
        assert verdict in await reply(room, words)
        assert "missed before" in await reply(room, "[Practise more]")
    assert "1 of 1 right" in await reply(room, right)
    assert "all my questions" in await reply(room, "[Practise more]")


async def test_a_question_is_not_marked_once_a_graded_quiz_has_it(room: Conversations) -> None:
    await add_quiz(room, "Drill", LAYER)
    assert LAYER.text in await reply(room, "/quiz practice M1")
    await add_quiz(room, "Graded", LAYER, practice=False)
    await room.hears("ada", "Graded")
    assert await reply(room, "[Show the answer]") == "That question is no longer available."


async def test_a_button_of_an_earlier_release_offers_a_new_round(room: Conversations) -> None:
    assert "no longer" in await reply(room, "/quiz practice round=M1/abcd/1-2-30/1/0 a)")
    assert asked(await reply(room, "[Practise more]"))


@pytest.mark.parametrize("word", ["M1", "M1/abcd/12/3/0", "M1/abcd/12/0/1", "S1/abcd/1/0/0"])
def test_a_round_that_no_button_has_is_refused(word: str) -> None:
    with pytest.raises(BadValue):
        Round.parse(word)


@pytest.mark.parametrize(
    ("right", "typed", "counts"),
    [
        ('"a"', "“a”", True),
        ("i--", "i—", True),
        ("n!", "n", False),
        ("Maße", "Masse", False),
        ("ion", "Ion?", True),
    ],
)
def test_a_typed_answer_is_marked_as_in_a_quiz(right: str, typed: str, counts: bool) -> None:
    assert is_right(QuizQuestion(text="", points=1, short_text=True, texts=(right,)), typed) == counts


def material(text: str) -> Material:
    published = datetime(2026, 1, 1, tzinfo=UTC)
    return Material(id="M1", title="Notes", published_at=published, text=text, placement=Placement())


def test_no_question_gives_its_answer_away() -> None:
    exercises = [each for page in MATERIALS.iterdir() for each in exercises_of(material(page.read_text()))]
    gaps = [each.question for each in exercises if GAP in each.question.text]
    assert len(gaps) > 20
    for each in gaps:
        assert not any(choice.casefold() in each.text.casefold() for choice in each.choices)


def test_only_terms_become_choices_and_only_facts_become_questions() -> None:
    text = """Gluten is a net of proteins that holds the gas in a loaf.
    Sour dough is a culture of wild yeasts and bacteria in wet flour.
    Proofing is the last rise of a shaped loaf before baking.
    The volume of sour dough increases in a warm room.
    The main point is a simple rule for every patient home baker.
    What matters most is the heat of the stone floor in the oven.
    Gluten will come back next week, when we bake rolls and cakes."""
    gaps = [each for each in exercises_of(material(text)) if GAP in each.question.text]
    assert [each.answer for each in gaps] == ["Gluten", "Sour dough", "Proofing", "increases"]
    assert set(gaps[0].question.choices) == {"Gluten", "Sour dough", "Proofing"}


def test_german_definitions_become_questions() -> None:
    text = """Gluten ist ein Netz aus Eiweiß, das Gas im Brot hält.
    Die Gare ist die letzte Ruhe eines geformten Laibs vor dem Backen.
    Sauerteig ist eine Kultur aus wilden Hefen in feuchtem Mehl."""
    assert [each.answer for each in exercises_of(material(text))[:3]] == ["Gluten", "Gare", "Sauerteig"]


def test_the_model_for_wishes_was_trained_on_the_current_examples() -> None:
    assert load_wish_model().digest == digest(), "run python -m bot.understanding.practice_wishes"


async def test_the_button_for_more_has_the_whole_topic(room: Conversations) -> None:
    topic = "aquifers, but not the moisture in the soil and its capillary water"
    text = await reply(room, f"/quiz practice {topic}")
    while asked(text):
        text = await reply(room, "[Show the answer]")
    *_earlier, result = (told for told in room.told("ada") if not told.is_notification)
    assert result.buttons[0][0].data == f"quiz:practice:{topic}"
