"""In a quiz of any format, a line that looks like a key is never part of a question."""

import random
from html import escape

import pytest

from bot.content.quiz_formats.quiz_files import read_questions, read_quiz_file
from bot.content.tables import csv_files
from bot.content.tables.workbooks import write_workbook
from bot.core.bad_values import BadValue

pytestmark = pytest.mark.slow

LABELS = ["ANSWER", "Answer", "Correct answer", "Ans", "Solution", "Answer key", "Richtige Antwort", "Lösung"]
OTHERS = ["Key: B", "Correct: b)", "Answer - B", "The answer is B.", "So B is right.", "Richtig ist B"]
FOREIGN = [
    *("Vastaus: B", "Cevap: b)", "Jawaban: B. Heron", "Đáp án: B", "Odpowiedź = B", "Svar -> Heron", "R: B"),
    *(
        "정답: 2",
        "정답 : ②",
        "正解：Ｂ",
        "答：乙",
        "الإجابة: ب",
        "الجواب:\u200f ٢",
        "תשובה: ב",
        "सही उत्तर: ख",
    ),
    *("Правильна відповідь – Б", "Σωστή απάντηση - β", "คำตอบ: ข", "Oikeat vastaukset: A ja B", "Yanıt: AB"),
    *("Vastaus:\nB", "Vastaus 2: `B`", "Vastaus: B, koska se kahlaa"),
]
STYLES = ["{}", "**{}**", "_{}_", "({})", "[{}]", "✅ {}", "→ {}", "  {}"]
WORDS = {"Which", "bird", "wades?", "Swift", "Heron"}
TEXTS = {
    "own.md": "{0}\n- {1}\n* {2}\n\n",
    "aiken.txt": "{0}\nA. {1}\nB. {2}\nANSWER: B\n\n",
    "respondus.txt": "{number}. {0}\na. {1}\n*b. {2}\n\n",
    "text2qti.txt": "{number}.  {0}\n... Look.\na)  {1}\n*b) {2}\n\n",
    "gift.txt": "{0} {{\n~{1}\n={2}\n}}\n\n",
    "quiz.xml": '<question type="multichoice"><questiontext format="html"><text>{0}</text></questiontext>'
    '<answer fraction="0"><text>{1}</text></answer>'
    '<answer fraction="100"><text>{2}</text></answer></question>',
    "questestinterop.xml": "<item><presentation>"
    '<material><mattext texttype="text/html">{0}</mattext></material>'
    '<response_lid ident="r"><render_choice>'
    '<response_label ident="a"><material><mattext texttype="text/html">{1}</mattext></material>'
    "</response_label>"
    '<response_label ident="b"><material><mattext texttype="text/html">{2}</mattext></material>'
    "</response_label>"
    "</render_choice></response_lid></presentation><resprocessing><respcondition><conditionvar>"
    '<varequal respident="r">b</varequal></conditionvar><setvar>100</setvar></respcondition>'
    "</resprocessing></item>",
}


def written(name: str, questions: list[list[str]]) -> bytes:
    if name not in TEXTS:
        rows = [["Question", "A", "B", "Correct"], *([*each, "B"] for each in questions)]
        return csv_files.write(rows) if name.endswith("csv") else write_workbook("Quiz", rows)
    root, is_xml, _ = name.partition(".xml")
    if is_xml:
        questions = [[escape(part.replace("\n", "<br>")) for part in each] for each in questions]
    elif name == "text2qti.txt":
        questions = [[part.replace("\n", "\n    ") for part in each] for each in questions]
    text = "".join(TEXTS[name].format(*each, number=number) for number, each in enumerate(questions, 1))
    return (f"<{root}>{text}</{root}>" if is_xml else text).encode()


@pytest.mark.parametrize("name", [*TEXTS, "table.csv", "table.xlsx"])
def test_a_key_at_any_place_is_understood_or_named(name: str) -> None:
    sound = ["Which bird wades?", "Swift", "Heron"]
    assert len(read_quiz_file(name, written(name, [sound] * 3)).questions) == 3
    for seed in range(20 if name == "table.xlsx" else 150):
        chance, questions = random.Random(seed), [[*sound] for _ in range(3)]
        labelled = f"{chance.choice(LABELS)}: {chance.choice(['B', 'b', 'B. Heron', 'Heron', '**B**'])}"
        key = chance.choice(STYLES).format(chance.choice([labelled, chance.choice(OTHERS)]))
        question, place, gap = (
            chance.choice(questions),
            chance.randrange(-1, 3),
            chance.choice(["\n", "\n\n"]),
        )
        question[max(place, 0)] = key + gap + question[0] if place < 0 else question[place] + gap + key
        try:
            quiz = read_quiz_file(name, written(name, questions))
        except BadValue:
            continue
        shown = {word for each in quiz.questions for word in " ".join([each.text, *each.choices]).split()}
        assert shown <= WORDS, questions
        assert len(quiz.questions) == 3 or quiz.left_out, questions


@pytest.mark.parametrize("name", [*TEXTS, "table.csv", "table.xlsx"])
def test_a_key_in_any_language_is_named_wherever_it_is(name: str) -> None:
    long = "a tall grey bird that stands in the shallow water"
    for seed, key in enumerate(FOREIGN):
        for place in range(-1, 3):
            chance = random.Random(f"{name} {seed} {place}")
            questions = [["Which bird wades?", "Swift", "Heron"] for _ in range(3)]
            question, gap = chance.choice(questions), chance.choice(["\n", "\n\n", " "])
            styled = key if "\n" in key else chance.choice(STYLES).format(key)
            if place < 0:
                question[0] = styled + gap.replace(" ", "\n") + question[0]
            else:
                # Readers join the lines of a long choice.
                question[place] = (long if place == 1 else question[place]) + gap + styled
            try:
                quiz = read_quiz_file(name, written(name, questions))
            except BadValue:
                continue
            shown = {word for each in quiz.questions for word in " ".join([each.text, *each.choices]).split()}
            assert shown <= {*WORDS, *long.split()}, questions
            assert len(quiz.questions) == 3 or quiz.left_out, questions


@pytest.mark.parametrize("star", ["*", ""])
@pytest.mark.parametrize("key", ["Vastaus: C\n", "Vastaus: Heron\n", "Vastaus: 3\n\n", "Vastaus: C "])
def test_a_question_does_not_begin_with_the_key_of_the_one_before(key: str, star: str) -> None:
    first = f"Who wades?\nA. Swift\nB. Lark\n{star}C. Heron"
    quiz = read_questions(f"{first}\n\n{key}Who sings?\nA. x\n*B. y\n\nWho flies?\nA. x\n*B. y")
    assert [each.text for each in quiz.questions] == ["Who wades?"] * len(star) + ["Who flies?"]
    assert "Students would see “Vastaus: " in quiz.left_out[-1]


@pytest.mark.parametrize(
    "end",
    [
        "B. Heron\nANSWER: B\n\nHerons wade, so B is right.",
        "B. Heron\n\n**ANSWER: B**",
        "B. Heron\n**Answer:** B",
        "B. Heron\nAnswer: **B**",
        "*B. Heron\n**ANSWER: B**",
    ],
)
def test_a_bold_key_and_a_remark_cost_no_question(end: str) -> None:
    quiz = read_questions(f"Who wades?\nA. Swift\n{end}\n\nWho sings?\nA. Lark\nB. Stork\nANSWER: A")
    assert [(each.text, each.choices, each.right) for each in quiz.questions] == [
        ("Who wades?", ("Swift", "Heron"), (1,)),
        ("Who sings?", ("Lark", "Stork"), (0,)),
    ]


def test_a_paragraph_between_questions_is_left_out_if_they_have_numbers_and_otherwise_named() -> None:
    text = "{}Who wades?\nA. x\nB. y\nANSWER: B\n\nIt has long legs.\n\n{}Who sings?\nA. x\nB. y\nANSWER: A"
    assert read_questions(text.format("1. ", "2. ")).questions[1].text == "Who sings?"
    assert read_questions(text.format("", "")).remarks[0].startswith("Line 6: This begins the next question.")


@pytest.mark.parametrize(
    ("text", "why"),
    [
        ("Who?\n*A. x\nB. y\nANSWER: B", "different choices"),
        ("Who?\nA. x\nB. y (correct)\nANSWER: B", "looks like an answer"),
        ("Who?\n- x\n* y - Correct", "looks like an answer"),
        *(
            (f"Who?\n{key}\n- Swift\n* Heron", "looks like an answer")
            for key in (
                "Ans. (b)",
                "Answer - Heron",
                "Correct: Heron",
                "The answer is Heron.",
                "Respuesta correcta: B",
            )
        ),
        ("Who?\nA. Swift\nB. Heron *\nANSWER: B", "looks like an answer"),
        ("Who?\nVastaus: B koska se kahlaa\nA. Swift\n*B. Heron", "looks like an answer"),
        ("Who?\nVastaus: Heron, koska se kahlaa\nA. Swift\n*B. Heron", "looks like an answer"),
        ("Who? Vastaus: B koska se kahlaa\nA. Swift\n*B. Heron", "looks like an answer"),
        ("Who?\n- Swift (wrong)\n* Heron (right)", "looks like an answer"),
        ("Who?\nvastaus = B\nA. Swift\n*B. Heron", "looks like an answer"),
        ("Who?\nVastaus B\nA. Swift\n*B. Heron", "looks like an answer"),
        ("Who?\n- Swift\n* Heron\n  Vastaus B", "looks like an answer"),
        ("Who?\nVastaus: ii\n- Swift\n* Heron", "looks like an answer"),
        ("How many?\nVastaus: 42\n= 42", "looks like an answer"),
        ("Which city? (Cevap: Paris)\n= Paris", "looks like an answer"),
        ("Who?\n- Note: none\n* Heron\n  Vastaus: B", "looks like an answer"),
        ("How many?\nAnswer = 42\n= 42", "looks like an answer"),
        ("Who?\n- x\n* y ✓", "looks like an answer"),
        ("How many? (Answer: 42)\n= 42", "looks like an answer"),
        ("Why?\n**Model answer**\nThey wade.\n[essay]", "looks like an answer"),
    ],
)
def test_a_question_with_a_second_key_is_left_out(text: str, why: str) -> None:
    with pytest.raises(BadValue, match=why):
        read_questions(text)


@pytest.mark.parametrize(
    "text",
    [
        "How far is it?\nAnswer: _____ m\n= 3",
        "Who is right?\n- A is correct\n* Both A and B are correct\n- Nobody",
        "What is printed?\n```\nanswer: int = 4\n```\n- Answer: 3\n* Answer: 4",
        "Suppose that A is correct.\nWhat follows?\n- x\n* y",
        "Which is in lemons?\n- Vitamin A\n* Vitamin B\n- Iron",
        "True or false: A DNA strand has two ends.\n* True\n- False",
        "True or false: B cells make antibodies.\n* True\n- False",
        "Translate: I am hungry.\n- x\n* y",
        "Which has an area of 6?\n- 2, 3, 4 (obtuse)\n* 3, 4, 5 (right)",
        "Evaluate: 2 + 2\n- 3\n* 4",
        "Simplify: 2/4\n- 1/3\n* 1/2\n- 1\n- 3",
        "Expand: a (b + c)\n- x\n* y",
        "Who wades? (Points: 2)\n- x\n* y",
        "Which is a pointer?\n- int\n* char *",
        "x = 2\ncount = 1\nWhat is their sum?\n- 2\n* 3",
        "What is printed?\n- Output: 1\n* Output: 2\n- Nothing",
        "Which call is right?\n- `add(5)`\n* `insert(5, at: 1)`",
        "Variable: x\nHint: a loop changes it.\nWhat is its type?\n- int\n* str",
        "Вопрос: в каком году?\n- 1914\n* 1918",
        "汉字：好\nWhat does it mean?\n- bad\n* good",
        "Decrypt KHOOR.\nKey: 3\n= HELLO",
        "The answer is a number.\nHow many?\n= 3",
        "Which one is acidic?\n- Solution A\n* Solution B\n- Neither",
        "Solution A: 1 M HCl\nSolution B: water\nWhich one is acidic?\n* the first\n- the second",
        "Solution 1: sort first\nSolution 2: use a heap\nWhich is faster?\n- 1\n* 2",
    ],
)
def test_a_question_may_speak_of_answers(text: str) -> None:
    assert len(read_questions(text).questions) == 1


@pytest.mark.parametrize("name", [*TEXTS, "table.csv"])
@pytest.mark.parametrize(
    "remark",
    ["(correcta)", "[Corretto]", "(resposta correta)", "(right)", "(riktig)", "(верно)", "(bonne réponse)"],
)
def test_a_remark_that_marks_the_right_choice_is_named(name: str, remark: str) -> None:
    questions = [["Who wades?", "Swift", f"Heron {remark}"], ["Who sings?", "Stork", "Lark"]]
    quiz = read_quiz_file(name, written(name, questions))
    assert [each.text for each in quiz.questions] == ["Who sings?"]
    assert "looks like an answer" in quiz.left_out[0]


@pytest.mark.parametrize(
    ("wrong", "right"),
    [
        ("Rome", "Paris (France)"),
        ("Aorta", "Chamber (right atrium)"),
        ("Lung (left)", "Lung (right)"),
        ("Mean", "r (correlation)"),
        ("Mean", "Bessel (correction)"),
        ("Haber (correcta)", "A ver (correcta)"),
    ],
)
def test_an_ordinary_remark_in_a_choice_stays(wrong: str, right: str) -> None:
    assert read_questions(f"Which?\n- {wrong}\n* {right}").questions[0].choices == (wrong, right)


@pytest.mark.parametrize(
    "answers",
    [
        "* a) Swift\n* b) Heron",
        "* A. Swift\n* B. Heron",
        "* **a)** Swift\n* **b)** Heron",
        "* Swift\n* Heron\n\n**Oikea vastaus : b**",
        "* Swift\n* Heron\n> Answer: Heron",
    ],
)
def test_bullets_do_not_make_every_choice_right(answers: str) -> None:
    quiz = read_questions(f"## Who wades?\n\n{answers}\n\n## Who sings?\n\n- Stork\n* Lark")
    assert [each.text for each in quiz.questions] == ["Who sings?"]
    assert "Every choice starts with *" in quiz.left_out[0]


@pytest.mark.parametrize("lines", ["- ☐ Swift\n* ☒ Heron", "- Swift ☒\n* Heron ☑", "☐ Swift ☒ Heron\n= 2"])
def test_a_ticked_box_is_a_key(lines: str) -> None:
    quiz = read_questions(f"Who wades?\n{lines}\n\nWho sings?\n- Stork\n* Lark")
    assert [each.text for each in quiz.questions] == ["Who sings?"]
    assert "looks like an answer" in quiz.left_out[0]


def test_in_a_file_without_a_wrong_choice_stars_are_bullets() -> None:
    with pytest.raises(BadValue, match="Every choice starts with"):
        read_questions("Who wades?\n* Swift\n* **Heron**\n\nWho sings?\n* **Lark**\n* Stork")


@pytest.mark.parametrize("other", ["Who sings?\n- Stork\n* Lark", "Who sings? {~Stork ~Crow =Lark}"])
@pytest.mark.parametrize(
    "answers",
    ["~Swift\n=Heron", "=Heron\n~Swift\n~Owl", "~ Swift\n= Heron\n~ Owl", "~3\n=4", "~a\n~b{1}\n=c"],
)
def test_choices_of_gift_without_braces_are_named(answers: str, other: str) -> None:
    quiz = read_questions(f"Who wades?\n{answers}\n\n{other}")
    assert [each.text for each in quiz.questions] == ["Who sings?"]
    assert "Who wades?" in quiz.left_out[0]


@pytest.mark.parametrize("text", ["~5 is what?", "What is this?\n`~5`", "What is this?\n~~~\n~5\n~~~"])
def test_a_tilde_may_be_code(text: str) -> None:
    assert read_questions(f"{text}\n= -6").questions[0].text == text
