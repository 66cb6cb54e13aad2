"""/source opens the cited place with the quote in bold."""

from collections.abc import Awaitable, Callable, Sequence
from dataclasses import replace
from zoneinfo import ZoneInfo

import pytest

from bot.client import Answer, AnswerPart, Citation, LmsClient, Material, Recipient
from bot.commands.questions import answers
from bot.commands.questions.answers import answer_text, source, source_buttons
from bot.core.dates import Calendar
from bot.core.i18n import using_language
from bot.core.messages import Button, Reply
from bot.core.references import plain_titles
from protos.tutor_pb2 import Passage
from tests.bot.commands.questions.asking import Chats, marked
from tests.solo.classroom import SoloClassroom, time_of_day

pytestmark = pytest.mark.slow

Opened = Callable[..., Awaitable[Reply]]

TEXT = "Zwölf 🎓 sit down.\n\nClocks drift. They are set anew. Nobody minds.\n\nThe end."
DRIFT, SET = TEXT.index("Clocks"), TEXT.index("They")
FIRST = Citation(
    material_id="M1",
    material_title="Clocks",
    place="page 1",
    quote="Clocks drift.",
    heading="On clocks",
    start=DRIFT,
    end=DRIFT + 13,
)
SECOND = Citation(
    material_id="M1",
    material_title="Clocks",
    place="page 1",
    quote="They are set anew.",
    heading="On clocks",
    start=SET,
    end=SET + 18,
)
QUOTED = Answer(
    text="Clocks drift. They are set anew.",
    author="",
    by_tutor=True,
    citations=(FIRST,),
    model="small",
    abstained=False,
    generated=False,
)


@pytest.fixture
def opened(
    chat: Chats, classroom: SoloClassroom, monkeypatch: pytest.MonkeyPatch
) -> Callable[..., Awaitable[Reply]]:
    """Asks for an answer with these citations of a material with this text, and opens the first of them."""

    async def opened(*citations: Citation, text: str = TEXT) -> Reply:
        def tutor(question: str, passages: Sequence[Passage]) -> Answer:
            return replace(QUOTED, citations=citations)

        classroom.set_tutor(tutor)
        ada, grace = await chat("ada"), await chat("grace")
        file = grace.attach("clocks.txt", text.encode())
        await grace.run("upload", title="Clocks", notify=False, file=(file,))
        await ada.run("ask", to=Recipient.TUTOR, question="Why do clocks drift?")
        client: LmsClient = classroom.client
        whole: Material = await client.as_user(ada.token).get(Material, "M1")
        assert whole.text == text
        return await ada.run("source", question="Q1", number=None)

    return opened


async def test_the_sentence_is_marked_in_its_paragraph_under_its_heading(opened: Opened) -> None:
    reply = await opened(FIRST)
    assert marked(reply) == ["Clocks drift."]
    assert reply.text.plain.splitlines() == [
        "Clocks",
        "On clocks, page 1",
        "Clocks drift. They are set anew. Nobody minds.",
    ]
    assert [button for row in reply.buttons for button in row] == [
        Button("The whole material", "materials:M1")
    ]


async def test_sentences_of_one_place_are_opened_together(opened: Opened) -> None:
    reply = await opened(SECOND, FIRST)
    assert marked(reply) == ["Clocks drift.", "They are set anew."]


async def test_a_passage_that_is_meant_and_not_quoted_is_shown_and_not_marked(opened: Opened) -> None:
    reply = await opened(replace(FIRST, quote="", end=SET + 18))
    assert marked(reply) == []
    assert "Clocks drift. They are set anew. Nobody minds." in reply.text.plain


async def test_what_does_not_stand_there_is_not_marked(opened: Opened) -> None:
    reply = await opened(replace(FIRST, quote="Clocks sing."))
    assert marked(reply) == []


@pytest.mark.parametrize("span", [(10_000, 10_013), (20, 10), (0, 10_000)])
async def test_offsets_out_of_the_text_open_its_beginning(opened: Opened, span: tuple[int, int]) -> None:
    reply = await opened(replace(FIRST, start=span[0], end=span[1]))
    assert "Zwölf 🎓 sit down." in reply.text.plain
    assert marked(reply) == []


async def test_of_a_paragraph_without_end_only_what_is_near_is_shown(
    opened: Opened, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(answers, "AROUND_CHARACTERS", 12)
    text = f"{'before ' * 50}Clocks drift. {'after ' * 50}".strip()
    start = text.index("Clocks")
    reply = await opened(replace(FIRST, start=start, end=start + 13), text=text)
    assert reply.text.plain.splitlines()[-1] == "… before Clocks drift. after …"


def test_an_answer_of_an_earlier_release_opens_the_whole_material() -> None:
    old = replace(
        QUOTED,
        citations=(
            Citation(material_id="M3", material_title="Clocks", place="page 1", quote="Clocks drift."),
        ),
    )
    assert source_buttons("Q1", [old]) == [Button("Open “Clocks”", "materials:M3")]


def test_what_is_no_id_opens_nothing_and_a_known_answer_is_named_by_its_question() -> None:
    odd = replace(FIRST, material_id="M1:rm")
    known = replace(FIRST, material_id="Q7", material_title="FAQ", place="", heading="When is the exam?")
    shown = source_buttons("Q1", [replace(QUOTED, citations=(odd, known))])
    assert [(plain_titles(each.label), each.data) for each in shown] == [("Open the FAQ entry", "faq:Q7")]
    assert source(known) == "FAQ, “When is the exam?”"


def test_passages_of_one_page_are_told_apart_by_their_headings() -> None:
    unsure = replace(QUOTED, abstained=True, citations=(FIRST, replace(SECOND, heading="Setting")))
    assert source_buttons("Q1", [unsure]) == [
        Button("Open “On clocks”", "source:Q1:1"),
        Button("Open “Setting”", "source:Q1:2"),
    ]


@pytest.mark.parametrize("is_sure", [True, False])
async def test_only_the_withdrawn_source_loses_its_button(
    opened: Opened, chat: Chats, classroom: SoloClassroom, is_sure: bool
) -> None:
    await opened(FIRST)
    ada, grace = await chat("ada"), await chat("grace")
    await grace.run(
        "upload", title="Copy", notify=False, file=(grace.attach("copy.txt", f"{TEXT} Again.".encode()),)
    )
    answer = replace(QUOTED, abstained=not is_sure, citations=(FIRST, replace(SECOND, material_id="M2")))
    classroom.set_tutor(lambda _question, _passages: answer)
    await ada.run("ask", to=Recipient.TUTOR, question="Who sets clocks anew?")
    await grace.run("withdrawmaterial", material="M1")
    # The student no longer gets the answer, which quotes the withdrawn source.
    for reader, expected in ((ada, []), (grace, [Button("Open “On clocks” (2)", "source:Q2:2")])):
        reply = await reader.run("questions", question="Q2")
        sources = [each for row in reply.buttons for each in row if each.label.startswith("Open “")]
        assert sources == expected


async def test_a_quote_is_still_marked_after_its_file_was_read_again(opened: Opened) -> None:
    assert marked(await opened(replace(FIRST, quote="Clo-\ncks  drift"))) == ["Clocks drift."]


def shown(answer: Answer) -> list[str]:
    """The lines below the one that names the tutor."""
    return answer_text(answer, Calendar(time_of_day, ZoneInfo("UTC"))).plain.splitlines()[1:]


HEADER = Citation(
    material_id="M2",
    material_title="Syllabus",
    place="page 2",
    quote="Part | Weight",
    heading="Grading",
    start=100,
    end=113,
)
ROW = replace(HEADER, quote="Exam | 40 %", start=200, end=211)
CODE = Citation(
    material_id="Q7",
    material_title="FAQ",
    place="",
    quote="Run:\n    docker ps",
    heading="Is it up?",
    start=0,
    end=18,
)


def test_consecutive_quotes_under_one_heading_are_one_passage_with_their_lines() -> None:
    assert shown(replace(QUOTED, abstained=True, citations=(HEADER, ROW, FIRST, SECOND, CODE))) == [
        "Closest in the course:",
        *("Syllabus, “Grading”, page 2", "Part | Weight", "…", "Exam | 40 %"),
        *("", "Clocks, “On clocks”, page 1", "Clocks drift.", "They are set anew."),
        *("", "FAQ, “Is it up?”", "Run:", "    docker ps"),
    ]


def test_quotes_of_two_pages_with_one_heading_have_their_own_numbers() -> None:
    citations = (FIRST, replace(FIRST, place="page 7", quote="They are set anew."))
    assert shown(replace(QUOTED, abstained=True, citations=citations))[-2:] == [
        "Clocks, “On clocks”, page 7",
        "They are set anew.",
    ]


def test_each_question_of_a_message_has_its_own_block() -> None:
    parts = (
        AnswerPart(question="What does the exam count?", short_answer="40 %.", citation_count=2),
        AnswerPart(question="Is there lunch?", abstained=True),
        AnswerPart(question="Why so late?", abstained=True, citation_count=1),
    )
    assert shown(replace(QUOTED, citations=(HEADER, ROW, FIRST), parts=parts)) == [
        *("1. What does the exam count?", "In short: 40 %.", "Syllabus, “Grading”, page 2"),
        *("Part | Weight", "…", "Exam | 40 %"),
        *("", "2. Is there lunch?", "I found nothing about this in the materials."),
        *("", "3. Why so late?", "Closest in the course:"),
        *("Clocks, “On clocks”, page 1", "Clocks drift."),
    ]


@pytest.mark.parametrize(
    ("place", "said"),
    [
        ("page 2", "Seite 2"),
        ("slide 4", "Folie 4"),
        ("lines 1-38", "Zeilen 1-38"),
        ("line up", "line up"),
    ],
)
def test_where_it_stands_is_said_in_the_language_spoken(place: str, said: str) -> None:
    with using_language("de"):
        assert (
            source(Citation(material_id="M3", material_title="Clocks", place=place, quote=""))
            == f"Clocks, {said}"
        )
        hint = replace(
            QUOTED,
            hint=True,
            citations=(Citation(material_id="M3", material_title="Clocks", place=place, quote=""),),
        )
        assert shown(hint) == [f"Die Antwort steht in Clocks, {said}."]
    assert shown(hint) == [f"This is answered in Clocks, {place}."]


@pytest.mark.parametrize(
    ("answer", "said"),
    [
        (
            replace(QUOTED, abstained=True, citations=(replace(FIRST, quote=""),)),
            "Am nächsten kommt im Kurs: Clocks, „On clocks“, Seite 1",
        ),
        (
            replace(QUOTED, abstained=True, citations=()),
            "Ich habe dazu nichts in den Materialien gefunden.",
        ),
        (
            replace(QUOTED, abstained=True, citations=(), model=""),
            "Der Tutor kann diese Frage nicht beantworten. "
            "Eine Lehrkraft kann es: Gib die Frage an sie weiter.",
        ),
        (replace(QUOTED, abstained=True, generated=True, text="Frag auf Englisch."), "Frag auf Englisch."),
    ],
)
def test_an_abstention_is_shown_in_the_language_of_the_chat(answer: Answer, said: str) -> None:
    with using_language("de"):
        assert " ".join(shown(answer)) == said
