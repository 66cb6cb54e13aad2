"""In every format, each line of a file is part of a question, is a comment, or is named with its number.

Each text in a random bank is a word of its own, such as w17w. Words that start with s are secret: students
must not see them before they answer. Those with c are in comments.
"""

import re
from itertools import count
from random import Random

import pytest

from bot.content.quiz_formats.display import to_answer
from bot.content.quiz_formats.quiz_files import ALL, read_quiz_file
from bot.content.quiz_formats.quiz_text import parse_questions, source
from bot.core.bad_values import BadValue
from tests.bot.quiz_formats.samples import named_lines, zipped

pytestmark = pytest.mark.slow

STRAYS = [
    "W",
    "c) W",
    "*d) W",
    "E. W",
    "~W",
    "=W",
    "= W",
    "- W",
    "* W",
    "[*] W",
    "... W",
    "! W",
    "> W",
    "@ W",
    "## W",
    "  W",
    "7. W",
    "Explanation: W",
    "#W",
]


def qti(kind, responses, conditions="", more=""):
    field = f"<fieldlabel>question_type</fieldlabel><fieldentry>{kind}_question</fieldentry>"
    return (
        f"<item><qtimetadata><qtimetadatafield>{field}</qtimetadatafield></qtimetadata>\n"
        f"<presentation>{MATERIAL}\n{responses}</presentation>\n<resprocessing>{conditions}</resprocessing>\n"
        f"{more}</item>"
    )


def lid(name, labels, item=""):
    listed = "".join(
        f"\n<response_label ident='{at}'>{each}</response_label>" for at, each in enumerate(labels)
    )
    return f"<response_lid ident='{name}'>{item}{listed}</response_lid>\n"


def scores(value, name="r"):
    return (
        f"<respcondition><varequal respident='{name}'>{value}</varequal><setvar>50</setvar></respcondition>"
    )


def moodle(kind, *parts):
    return "\n".join(
        [f"<question type='{kind}'>", "<questiontext><text>W</text></questiontext>", *parts, "</question>"]
    )


MATERIAL = "<material><mattext>W</mattext></material>"
XY = [MATERIAL.replace("W", each) for each in "xy"]
PAIR = "<subquestion><text>W</text>\n<answer><text>W</text></answer></subquestion>"
OWN = {
    "choice": "N. W?\n- W\n* W\n> S",
    "text": "N. W?\n= S\n= S",
    "essay": "N. W?\nW\n[essay]\n> S",
    "matching": "N. W?\n[matching]\n- W -> W\n- W -> W\n- -> W",
    "opinion": "N. W?\n[opinion]\n[ ] W\n[ ] W",
}
BANKS = {
    "own.txt": ("{}", OWN),
    "own.docx": ("{}", OWN),
    "gift.txt": (
        "// C\n{}",
        {
            "choice": "W? {\n=W #S\n// C\n~%-50%W\n#S\n####S\n}",
            "text": "W? {\n=S\n=%50%S\n}",
            "essay": "::Title::W\nW {}",
            "matching": "W {\n=W -> W\n=W -> W\n= -> W\n}",
            "": "W {=a} and {=b}",
        },
    ),
    "aiken.txt": ("{}", {"choice": "W?\nA. W\nB. W\nC. W\nANSWER: B\nExplanation: S"}),
    "respondus.txt": (
        "{}",
        {
            "choice": "N) W?\n~ S\na. W\n@ S\n*b. W",
            "text": "Type: F\nN) W?\na. S",
            "essay": "Type: E\nN) W\na. S",
            "matching": "Type: MT\nN) W\na. W = W\nb. W = W",
            "": "Type: ORD\nN) W\na. W\nb. W",
        },
    ),
    "text2qti.txt": (
        "Quiz title: C\nQuiz description: W\n% C\nCOMMENT\n1. C\nEND_COMMENT\n{}",
        {
            "choice": "N.  W? <!-- C -->\n\n    W\n... S\n+   S\n-   S\n[ ] W\n... S\n[*] W",
            "text": "Points: 2\nN.  W?\n*   S\n*   S",
            "number": "N.  W?\n... S\n=   [1.25, 1.26]",
            "essay": "N.  W\n\n!   S\n\n    S\n____",
            "": "Text: W\nN.  W\n^^^^",
        },
    ),
    "table.csv": (
        "W\nQuestion,Type,Option 1,Option 2,Correct,Explanation,Hint\n{}",
        {
            "choice": "W?,,W,W,B,S,S",
            "text": "W?,,,,S,,",
            "essay": "W?,Open-Ended,,,S,S,",
            "matching": "W?,Matching,W -> W,W -> W,,,",
            "opinion": "W?,Poll,W,W,,,,W",
            "": "W?,Draw,,,,,S",
        },
    ),
    "moodle.xml": (
        "\n<quiz><!-- C -->\n{}\n</quiz>",
        {
            "choice": moodle(
                "multichoice",
                "<answer fraction='100'><text>W</text>\n<feedback><text>S</text></feedback></answer>",
                "<answer fraction='-50'><text>W</text></answer>",
                "<hint><text>\nS\nS</text></hint>",
            ),
            "essay": moodle("essay", "<graderinfo><text>S</text></graderinfo>"),
            "matching": moodle("matching", PAIR, PAIR),
            "": moodle("calculated", "<answer><text>W</text></answer>"),
        },
    ),
    "qti.xml": (
        "<questestinterop>\n{}\n</questestinterop>",
        {
            "choice": qti(
                "multiple_choice", lid("r", [MATERIAL] * 2), scores(1), "<itemfeedback>S</itemfeedback>"
            ),
            "essay": qti("essay", "<response_str/>"),
            "matching": qti(
                "matching", lid("a", XY, MATERIAL) + lid("b", XY, MATERIAL), scores(1, "a") + scores(0, "b")
            ),
            "": qti("file_upload", ""),
        },
    ),
}


def bank(name, rng, *, is_damaged):
    """Returns the lines, and the kinds of the questions that a quiz can have."""
    frame, questions = BANKS[name]
    kinds = ["choice", *rng.choices(list(questions), k=4)]
    rng.shuffle(kinds)
    written = (re.sub(r"\bN\b", str(place), questions[kind]) for place, kind in enumerate(kinds, start=1))
    lines = frame.replace("{}", "\n\n".join(written)).split("\n")
    for _ in range(rng.randint(1, 3) if is_damaged else 0):
        at, stray = rng.randrange(2, len(lines)), rng.choice(STRAYS)
        if name.endswith(".xml"):
            lines.insert(at, rng.choice(["W", "<note>W</note>"]))
        else:
            lines[at : at + (rng.random() < 0.2)] = rng.choice([[stray], ["", stray, ""], [""]])
    numbers = count()
    words = [re.sub(r"\b[WSC]\b(?!\.)", lambda m: f"{m[0].lower()}{next(numbers)}w", line) for line in lines]
    return words, [kind for kind in kinds if kind]


def read(name, lines, places=ALL):
    if name.endswith(".docx"):
        body = "".join(f"<p><r><t>{line}</t></r></p>" for line in lines)
        return read_quiz_file(name, zipped({"word/document.xml": f"<d>{body}</d>"}), places)
    return read_quiz_file(name, "\n".join(lines).encode(), places)


def lost(lines, quiz):
    kept, named = repr(quiz.questions), named_lines(quiz)
    if "COMMENT" in lines:
        end = lines.index("END_COMMENT") if "END_COMMENT" in lines else len(lines)
        named |= set(range(lines.index("COMMENT") + 1, end + 1))
    return [
        (number, line)
        for number, line in enumerate(lines, start=1)
        if number not in named and any(word not in kept for word in re.findall(r"\b[ws]\d+w", line))
    ]


def kind_of(question):
    kinds = {"essay": question.essay, "matching": question.items, "opinion": question.opinion}
    kinds |= {"text": question.short_text, "number": question.number, "choice": True}
    return next(kind for kind, applies in kinds.items() if applies)


@pytest.mark.parametrize("name", BANKS)
def test_each_kind_is_read_and_students_see_no_answer_feedback_or_comment(name):
    for seed in range(8):
        lines, kinds = bank(name, Random(seed), is_damaged=False)
        quiz = read(name, lines)
        assert list(map(kind_of, quiz.questions)) == kinds, seed
        assert not re.findall(
            r"\b[sc]\d+w", " ".join(to_answer(each, quiz.questions).plain for each in quiz.questions)
        ), seed
        assert not lost(lines, quiz), seed
        asked = {number for number, line in enumerate(lines, start=1) if quiz.questions[0].text in line}
        assert name == "table.csv" or not asked & named_lines(quiz), seed
        assert parse_questions(source(quiz.questions)) == quiz.questions, seed


@pytest.mark.sweep
@pytest.mark.parametrize("name", BANKS)
def test_no_line_of_a_damaged_file_is_lost(name):
    accepted = 0
    for seed in range(60):
        rng = Random(seed)
        lines, _kinds = bank(name, rng, is_damaged=True)
        try:
            quiz = read(name, lines, rng.choice([ALL, ALL, range(2, 4)]))
        except BadValue:
            continue
        accepted += 1
        assert not lost(lines, quiz), "\n".join([f"seed {seed}", *lines])
    assert accepted > 12


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("question", "stray"),
    [
        *(("Which?\nA. x\nB. y\nANSWER: B", stray) for stray in ("C. z", "\nC. z\n", "*E. z", "(d) z")),
        ("1. Which?\na. x\n*b. y", "\nb. z\n"),
        *(("Which? {=x ~y}", stray) for stray in ("~z\n", "=z\n", "\n=z")),
    ],
)
def test_a_stray_choice_is_named_and_is_part_of_no_question(question, stray):
    lines = f"{question}\n{stray}\n{question}".split("\n")
    quiz = read("bank.txt", lines)
    assert [each.text for each in quiz.questions] == ["Which?"] * 2
    assert named_lines(quiz) == {lines.index(stray.strip()) + 1}


def test_a_stray_choice_in_our_own_format_is_asked_about():
    with pytest.raises(BadValue, match=r"Line 5: Is “c\. z” a choice"):
        read("quiz.txt", ["Which?", "- x", "* y", "", "c. z", "", "Next?", "= 1"])


def test_a_question_can_begin_like_a_choice():
    question = "E. coli is what?\nA. w\nB. x\nC. y\nD. z\nANSWER: B\n"
    assert [each.text for each in read("bank.txt", [question] * 2).questions] == ["E. coli is what?"] * 2


@pytest.mark.parametrize("first", ["Which?\nA) x\nB) y\nANSWER: B\n\nA) u", "1. Which?\na. x\n*b. y\n"])
def test_the_answer_of_choices_without_a_question_changes_no_other_key(first):
    lines = f"{first}\nB) v\nANSWER: A\n\nNext?\nA) x\nB) y\nANSWER: B"
    quiz = read("bank.txt", lines.split("\n"))
    assert [(each.text, each.right) for each in quiz.questions] == [("Which?", (1,)), ("Next?", (1,))]
    assert lines.split("\n").index("ANSWER: A") + 1 in named_lines(quiz)


@pytest.mark.parametrize("label", ["Q. ", "1) ", ""])
@pytest.mark.parametrize(
    "text",
    [
        "Points: 2\n{}Which?\na) x\n*b) y\n... Yes.",
        "Quiz title: T\nPoints: 2\n{}Which?\n... Yes.\na) x\n*b) y",
    ],
)
def test_feedback_is_asked_about_however_its_question_begins(label, text):
    with pytest.raises(BadValue, match=r"Yes\.” feedback"):
        read("quiz.txt", [text.format(label)])


def test_a_question_that_cannot_be_read_is_named_with_the_cause():
    assert "closing brace" in read("bank.gift", ["A? {=x ~y}", "", "B? {", "=x", "~y", "", "}"]).left_out[0]
    framed = ["Quiz title: T", "1. A?", "= 1", "2. B?", '   <iframe src="x"></iframe>', "= 2"]
    assert "cannot show" in read("quiz.txt", framed).left_out[0]
    with pytest.raises(BadValue, match="Lines 2–4: I do not run code"):
        read("quiz.txt", [framed[0], "```{.python .run}", "print()", "```"])


def test_the_qti_of_respondus_keeps_its_points_essays_and_pairs():
    named = "<fieldlabel>respondusapi_{}</fieldlabel><fieldentry>{}</fieldentry>"
    field = f"<qti_metadatafield>{named}</qti_metadatafield>"
    wrong = scores(0, "a").replace("<setvar", "<setvar varname='Respondus_Incorrect'")
    pairs = lid("a", XY, MATERIAL) + lid("b", XY, MATERIAL.replace("W", "V"))
    items = [
        f"<item><qtimetadata>{field.format('qtype', kind)}{field.format('qpoints', '2.50')}</qtimetadata>"
        f"<presentation>{MATERIAL}{responses}</presentation><resprocessing>{marks}</resprocessing></item>"
        for kind, responses, marks in (
            ("multipleChoice", lid("r", XY), scores(1)),
            ("essay", "<response_str/>", ""),
            ("matching", pairs, scores(1, "a") + wrong + scores(0, "b")),
        )
    ]
    quiz = read("qti.xml", ["<questestinterop>", *items, "</questestinterop>"])
    assert [(kind_of(each), each.maximum, each.right) for each in quiz.questions] == [
        ("choice", 250, (1,)),
        ("essay", 250, ()),
        ("matching", 250, (1, 0)),
    ]
