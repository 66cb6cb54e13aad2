"""The three kinds of reply: an answer, passages that may help, and that nothing is related."""

import re
from collections.abc import Sequence
from dataclasses import replace

import pytest

from tests.tutor.conftest import (
    CLOCKS,
    COURSE,
    ELECTION,
    FixedScores,
    WordBackend,
    WordEmbedder,
    marks,
)
from tutor.answer import MAY_HELP, NOT_COVERED
from tutor.backends.base import Relevance, Reranker
from tutor.cancellation import Stop
from tutor.decision import REPLY_WORDS_MAX
from tutor.excerpts import WORDS_MAX
from tutor.index import Index
from tutor.pipeline import Pipeline
from tutor.types import Answer, Mode, Passage, Policy, Question, Quote

pytestmark = pytest.mark.slow

LAMPORT = "A Lamport clock is a counter that orders events without a physical clock."
NEVER_SURE = FixedScores({"": Relevance(0.0)})
VAGUE = "Is a leader the server that handles a fast database?"
UNRELATED = "How does photosynthesis store energy?"
JOINING = Passage(
    "M5",
    "FAQ",
    "section 1",
    "Can I still join after the start?",
    "Yes. All lessons stay online.\n\nTo catch up:\n- read the notes\n- skip the videos\n\nForms close.",
    1.0,
)


def answer(
    query: str,
    passages: Sequence[Passage] = COURSE,
    reranker: Reranker | None = None,
    policy: Policy = Policy.QUOTE,
) -> Answer:
    return Pipeline(reranker or WordBackend()).answer(Question(query, tuple(passages), policy), Stop())


def test_quotes_the_answer_with_its_passage() -> None:
    made = answer("What is a Lamport clock?")
    assert (made.mode, made.text, made.parts) == (Mode.QUOTED, CLOCKS.text, ())
    assert made.quotes == (
        Quote(COURSE.index(CLOCKS), CLOCKS.text, 0, len(CLOCKS.text), ((0, len(LAMPORT)),)),
    )


def test_a_pronoun_adds_the_previous_sentence() -> None:
    made = answer("Who sends heartbeats to other servers?")
    assert marks(made)[0].startswith(
        "A leader is the server that handles all client requests. It sends heartbeats to the other servers."
    )


@pytest.mark.parametrize(
    ("query", "text", "quoted"),
    [
        ("how many credits", "Room: 12\n3 credits\nTerm: Fall", "3 credits"),
        (
            "Is a pen needed?",
            "Bring:\n- a pen\n- your card\n\nDoors open at 9.",
            "Bring:\n- a pen",
        ),
        (
            "Which room has acoustics?",
            "Lab | Room\nOptics | 12\nAcoustics | 14",
            "Lab | Room\n\nAcoustics | 14",
        ),
    ],
)
def test_a_fragment_an_item_or_a_row_with_its_header_is_an_answer(query: str, text: str, quoted: str) -> None:
    made = answer(query, [replace(CLOCKS, text=text)])
    assert (made.mode, made.text, "\n\n".join(marks(made))) == (Mode.QUOTED, text, quoted)


def test_duplicate_sentences_are_quoted_once() -> None:
    assert answer("What is a Lamport clock?", (CLOCKS, CLOCKS)).text == CLOCKS.text


def test_offsets_refer_to_the_material() -> None:
    material = f"# Time\n\n{CLOCKS.text}"
    (quoted, *_) = answer("What is a Lamport clock?", (replace(CLOCKS, offset=8),)).quotes
    assert material[quoted.start : quoted.end] == quoted.text


def test_a_question_in_the_material_is_quoted_only_with_its_answer() -> None:
    made = answer("Who votes for a candidate?", (ELECTION,))
    assert marks(made) == [
        "Who votes for a candidate? Each server votes for at most one candidate in a term."
    ]


def test_answers_are_deterministic() -> None:
    assert answer("What does a leader do?") == answer("What does a leader do?")


def test_an_faq_entry_is_quoted_as_a_whole() -> None:
    assert answer("can I join after the start", (*COURSE, JOINING)).text == JOINING.text


def test_an_faq_entry_continues_in_the_next_passage() -> None:
    rest = replace(JOINING, text="The project still counts.", offset=len(JOINING.text) + 2)
    made = answer("can I join after the start", (rest, CLOCKS, JOINING))
    assert made.text == f"{JOINING.text}\n\n{rest.text}"


def test_a_short_endorsed_answer_is_quoted_completely() -> None:
    known = Passage(
        "Q7", "FAQ", "", "size of a quorum", " Three! Two may be down. So be it. ", 1.0, endorsed=True
    )
    made = answer("What is a quorum?", (known,))
    assert [(each.text, each.start) for each in made.quotes] == [(known.text.strip(), 1)]


def test_of_a_long_endorsed_answer_only_the_answering_sentence_and_its_neighbours_are_quoted() -> None:
    long = f"Three servers are a quorum of five. {'Others may be down. ' * WORDS_MAX}"
    known = Passage("Q7", "FAQ", "", "", long, 1.0, endorsed=True)
    made, sentence = answer("What is a quorum?", (known,)), "Three servers are a quorum of five."
    assert marks(made) == [sentence]
    assert len(made.text.split()) <= WORDS_MAX


def test_a_reply_that_is_not_sure_marks_the_best_of_a_passage_with_title_and_heading() -> None:
    made = answer(VAGUE)
    best = (
        "A leader is the server that handles all client requests. It sends heartbeats to the other servers."
    )
    assert made.mode is Mode.ABSTAINED
    assert made.text.startswith(f"{MAY_HELP}\n\nRaft, “Leader election”\n{best}")
    assert [each for each in made.quotes if each.passage == 0] == [
        Quote(0, ELECTION.text, 0, len(ELECTION.text), ((0, len(best)),))
    ]


def test_a_long_sentence_that_may_help_keeps_its_end_and_leaves_room_for_fewer() -> None:
    text = f"The lab opens {'again and ' * 41}again, unless it rains."
    passages = [Passage(f"M{number}", "", "", f"Lab {number}", text, 1.0) for number in range(3)]
    assert [quote.text for quote in answer("Which lab?", passages, NEVER_SURE).quotes] == [text] * 2


@pytest.mark.parametrize(
    "text",
    [
        "The lab opens at nine on most days. " * 40,
        "Bring to the lab:\n" + "- a coat that covers the knees\n" * 60,
        "Lab | Room\n" + "Optics lab | 12\n" * 90,
        "To book the lab:\n\n" + "lab = book(lab, 9) + 1\n" * 100,
    ],
    ids=["prose", "list", "table", "code"],
)
@pytest.mark.parametrize("message", ["Which lab?", "Which lab? When does a hall open? Is there a garage?"])
def test_at_most_three_quotes_of_limited_length_may_help(text: str, message: str) -> None:
    passages = [
        Passage(f"M{number}", f"Title {number}", "", f"{place} {number}", text, 1.0)
        for number, place in enumerate(["Lab", "Hall", "Garage"] * 2)
    ]
    made = answer(message, passages, NEVER_SURE)
    shown = [passages[number] for number in {quote.passage for quote in made.quotes}]
    assert made.mode is Mode.ABSTAINED
    assert 1 <= len(shown) <= 3
    assert sum(len(quote.text.split()) for quote in made.quotes) <= REPLY_WORDS_MAX * max(1, len(made.parts))
    assert all(f"{each.material_title}, “{each.heading}”" in made.text for each in shown)


def test_an_faq_entry_takes_one_place_among_the_passages_that_may_help() -> None:
    long = replace(JOINING, text=" ".join(f"You can join in week {week} too." for week in range(60)))
    made = answer("can I join", (long, *COURSE), NEVER_SURE)
    assert [quote.passage for quote in made.quotes].count(0) == 1


def test_a_passage_that_is_close_in_meaning_may_help_although_it_is_unlikely_to_answer() -> None:
    pipeline = Pipeline(FixedScores({"": Relevance(-3.0)}))
    question = Question("Lamport ticker?", (replace(CLOCKS, text=LAMPORT),))
    assert pipeline.answer(question, Stop()).text == NOT_COVERED
    pipeline.index = Index(WordEmbedder())
    assert [quote.text for quote in pipeline.answer(question, Stop()).quotes] == [LAMPORT]


def test_says_that_nothing_is_related() -> None:
    made = answer(UNRELATED)
    assert (made.mode, made.text, made.quotes) == (Mode.ABSTAINED, NOT_COVERED, ())


@pytest.mark.parametrize("passages", [(), (Passage("M1", "Raft", "page 1", "", "", 1.0),)])
def test_abstains_without_candidates(passages: tuple[Passage, ...]) -> None:
    made = answer("What is a leader?", passages)
    assert (made.mode, made.text, made.confidence) == (Mode.ABSTAINED, NOT_COVERED, 0.0)


def test_a_hint_names_the_section_without_a_quote() -> None:
    quoted = answer("What is a Lamport clock?")
    hint = answer("What is a Lamport clock?", policy=Policy.HINT)
    assert hint.mode is Mode.HINT
    assert hint.text == "This is answered in Time, “Logical clocks”."
    assert hint.quotes == (Quote(1, "", 0, len(CLOCKS.text)),), "the whole section, not the sentence"
    assert hint.confidence == quoted.confidence


@pytest.mark.parametrize(
    "query", [VAGUE, UNRELATED, "What is a leader?", f"What is a Lamport clock? {VAGUE}"]
)
def test_hints_name_the_same_passages_and_never_quote(query: str) -> None:
    quoted, hint = answer(query), answer(query, policy=Policy.HINT)
    assert (hint.mode is Mode.ABSTAINED) == (quoted.mode is Mode.ABSTAINED)
    assert {each.passage for each in hint.quotes} == {each.passage for each in quoted.quotes}
    assert not any(each.text for each in hint.quotes)
    assert not any(word in hint.text for word in ("heartbeat", "client", "counter", "events"))


def test_a_hint_to_unnamed_passages_refers_to_the_materials() -> None:
    nameless = (Passage("", "", "", "", CLOCKS.text, 1.0),)
    hint = answer("What is a Lamport clock?", nameless, policy=Policy.HINT)
    assert hint.text == "This is answered in the materials."


def test_greetings_do_not_change_the_answer() -> None:
    assert answer("Hi everyone! What is a Lamport clock? Thanks a lot!") == answer("What is a Lamport clock?")


def test_each_question_of_a_message_gets_its_own_kind_of_reply() -> None:
    questions = [UNRELATED, "What is a Lamport clock?", VAGUE]
    made, alone = answer(" ".join(questions)), [answer(each) for each in questions]
    assert [(part.question, part.mode, part.quotes) for part in made.parts] == [
        (question, each.mode, len(each.quotes)) for question, each in zip(questions, alone, strict=True)
    ]
    assert made.mode is Mode.QUOTED
    assert made.quotes == tuple(quote for each in alone for quote in each.quotes)
    assert made.text == "\n\n".join(
        f"{asked}\n\n{each.text}" for asked, each in zip(questions, alone, strict=True)
    )


def test_questions_with_the_same_answer_get_it_once() -> None:
    made = answer("What is a Lamport clock? Which counter orders events?")
    assert (marks(made), made.parts) == ([LAMPORT], ())


def test_says_once_that_nothing_is_related_to_any_question() -> None:
    made = answer(f"{UNRELATED} Which king reigned in Hungary?")
    assert (made.text, made.parts) == (NOT_COVERED, ())


@pytest.mark.parametrize(
    "message",
    [
        "why is this wrong: for n in votes: total += n print(total)",
        "my loop never ends while term < 10 print(term)",
        "why does def tick(clock): return clock + 1 crash",
        "why does print(clock) show None",
        "while term > 0: term = term - 1 never stops why",
        "int term = 5; System.out.println(term) whats wrong",
        "my script crashes at for v in votes: and I am lost",
    ],
)
def test_code_within_one_line_gets_no_passage_that_only_shares_a_word(message: str) -> None:
    prose = " ".join(re.findall(r"\w+", message.removeprefix("my ")))
    assert answer(prose, reranker=NEVER_SURE).quotes, "the same words as prose"
    assert answer(message, reranker=NEVER_SURE).text == NOT_COVERED


@pytest.mark.parametrize(
    ("message", "text"),
    [
        ("why does print(value) show None", "The print function shows a value."),
        ("why does votes.sort() give None", "Call names.sort() to order votes."),
        ("while n > 0: never stops, why", "A while loop stops at a false condition."),
        ("why is the height log(n)", "The height grows slowly."),
        ("is the exam(final) online", "The final exam is in May."),
        ("for people in Europe: when is the exam", "The exam is in May."),
    ],
)
def test_a_passage_may_help_if_it_explains_the_code_or_the_question_has_none(message: str, text: str) -> None:
    assert [each.text for each in answer(message, [replace(CLOCKS, text=text)], NEVER_SURE).quotes] == [text]


def test_code_within_one_line_gets_a_passage_that_is_close_in_meaning() -> None:
    pipeline = Pipeline(NEVER_SURE)
    passage = replace(CLOCKS, heading="", text="A follower resets its timer.")
    question = Question("a follower resets its timer with timer.restart()?", (passage,))
    assert not pipeline.answer(question, Stop()).quotes
    pipeline.index = Index(WordEmbedder())
    pipeline.index.add(passage.heading, passage.text)
    assert [each.text for each in pipeline.answer(question, Stop()).quotes] == [passage.text]
