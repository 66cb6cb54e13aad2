"""The same quiz in each format."""

import io
import re
import zipfile
from dataclasses import replace

from bot.client import QuizQuestion

ONE = QuizQuestion(text="Who leads?", points=1, choices=("a client", "a server"), right=(1,))
ALL = QuizQuestion(
    text="Who votes?", points=1, choices=("followers", "clients", "candidates"), right=(0, 2), choose_all=True
)
TEXT = QuizQuestion(text="Its name?", points=1, short_text=True, texts=("Raft",))
NUMBER = QuizQuestion(text="How long?", points=1, number="150", tolerance="0.5")
GIFT = """$CATEGORY: week 2
// a comment
::Leader:: Who leads? {~a client#no =a server}

[html]<p>Who votes?</p>{
  ~%50%followers
  ~%-100%clients
  ~%50%candidates
}

Discuss.

Its name? {=Raft =%50%Paxos}

How long? {#149.5..150.5}
"""
AIKEN = "Who leads?\r\nA. a client\r\nB) a server\r\nANSWER: B\r\nDiscuss.\r\nA. x\r\nB. y\r\nANSWER: C\r\n"
RESPONDUS = """1) Who leads?
a. a client
b. a server
Type: MR
2) Who votes?
*a. followers
b. clients
*c. candidates

Type: ORD
3) Discuss.

Type: F
4) Its name?
a. Raft

Answers:
1. B
"""
TABLE = """Question;Type;Option A;Option B;Option C;Correct
Who leads?;;a client;a server;;a server
Who votes?;;followers;clients;candidates;A, C
Discuss.;Draw;;;;
Its name?;;;;;Raft
How long?;;;;;150 ± 0,5
"""


def moodle(kind: str, text: str, *answers: tuple[int, str], more: str = "") -> str:
    listed = "".join(
        f'<answer fraction="{share}"><text>{words}</text><tolerance>0.5</tolerance></answer>'
        for share, words in answers
    )
    asked = f"<questiontext format='html'><text><![CDATA[<p>{text}</p>]]></text></questiontext>"
    return f'<question type="{kind}">{asked}{more}{listed}</question>'


MOODLE = "".join(
    [
        "<quiz><question type='category'/>",
        moodle("multichoice", "Who leads?", (50, "a client"), (100, "a server")),
        moodle(
            "multichoice",
            "Who votes?",
            (50, "followers"),
            (0, "clients"),
            (50, "candidates"),
            more="<single>false</single>",
        ),
        moodle("shortanswer", "Discuss.<img src='a.png'>", (100, "x")),
        moodle("shortanswer", "Its name?", (100, "Raft"), (0, "*")),
        moodle("numerical", "How long?", (100, "1.5E+2"), (0, "*")),
        "</quiz>",
    ]
)


def item(question: QuizQuestion, condition: str, cardinality: str = "Single") -> str:
    labels = "".join(
        f"<response_label ident='c{at}'><material><mattext>{text}</mattext></material></response_label>"
        for at, text in enumerate(question.choices)
    )
    response = f"<response_lid rcardinality='{cardinality}'>{labels}</response_lid>"
    typed = (
        f"<response_str><render_fib fibtype='{'Decimal' if question.number else 'String'}'/></response_str>"
    )
    return (
        f"<item><presentation><material><mattext>{question.text}</mattext></material>"
        f"{response if labels else typed}</presentation><resprocessing>"
        "<respcondition><conditionvar><varequal>c0</varequal></conditionvar></respcondition>"
        f"<respcondition><conditionvar>{condition}</conditionvar><setvar>100</setvar></respcondition>"
        "</resprocessing></item>"
    )


QTI = "".join(
    [
        "<questestinterop xmlns='urn:qti'>",
        item(ONE, "<varequal>c1</varequal>"),
        item(
            ALL,
            "<varequal>c0</varequal><not><varequal>c1</varequal></not><varequal>c2</varequal>",
            "Multiple",
        ),
        item(replace(ONE, text="Discuss."), "<varequal>c1</varequal><varequal>c0</varequal>", "Ordered"),
        item(TEXT, "<varequal>Raft</varequal>"),
        item(
            NUMBER, "<or><varequal>150</varequal><and><vargte>149.5</vargte><varlte>150.5</varlte></and></or>"
        ),
        "</questestinterop>",
    ]
)


def zipped(files: dict[str, str]) -> bytes:
    content = io.BytesIO()
    with zipfile.ZipFile(content, "w", zipfile.ZIP_DEFLATED) as archive:
        for path, text in files.items():
            archive.writestr(path, text)
    return content.getvalue()


def named_lines(quiz):
    listed = re.findall(r"[Ll]ines? (\d[\d, –]*)", " ".join([*quiz.left_out, *quiz.remarks]))
    ranges = re.findall(r"(\d+)(?:–(\d+))?", " ".join(listed))
    return {number for first, last in ranges for number in range(int(first), int(last or first) + 1)}


BLACKBOARD = """\
MC\tWhich bird hoots?\towl\tCorrect\tgull\tIncorrect\t\t
MA\t"Which ones dive, or ""plunge""?"\tgrebe\tcorrect\t"lark"\tincorrect\ttern\tCORRECT
TF\t"Heron" names a <b>bird</b>.\tTRUE
ESS\tWhy do birds sing?\tTo keep rivals away.
SR\tDescribe a nest.
MAT\tMatch the calls.\towl\thoot\tduck\tquack
FIB\tA young swan is a ___.\tcygnet\tswanling
NUM\tHow many toes has a hen?\t8\t0.5
OP\tI like birds.
FIB_PLUS\tA [x] hoots.\tx\towl\towlet
JUMBLED_SENTENCE\tA [x] quacks.\tduck\tx\t\towl
"""
