"""Exams with time limits, groups and pictures, in the formats of other systems."""

import io
from base64 import encodebytes
from html import escape

from PIL import Image

OWN = """[minutes: 30]
[shufflechoices: yes]

Which colour? (2 points)
![A flag](img/the%20red.png)
[fixed order]
- green
* red

[group Sums: draw 1]
One and one?
= 2

![](img/blue.png)
Two and two?
= 4
[end group]

Three and three?
= 6
"""


def drawn(colour: str, size=(240, 120), kind: str = "PNG", **options) -> bytes:
    written = io.BytesIO()
    Image.new("RGB", size, colour).save(written, kind, **options)
    return written.getvalue()


RED, BLUE = drawn("red"), drawn("blue")
OWN_FILES = {"quiz.txt": OWN, "img/the red.png": RED, "img/blue.png": BLUE}


def item(html: str, right: str = "yes", wrong: str = "no") -> str:
    text, a, b = (
        f'<material><mattext texttype="text/html">{escape(each)}</mattext></material>'
        for each in (html, right, wrong)
    )
    return f"""<item><presentation>{text}<response_lid ident="r"><render_choice>
        <response_label ident="a">{a}</response_label><response_label ident="b">{b}</response_label>
        </render_choice></response_lid></presentation><resprocessing><respcondition><conditionvar>
        <varequal>a</varequal></conditionvar><setvar>100</setvar></respcondition></resprocessing></item>"""


def group(draw: int, items: str = "", bank: str = "") -> str:
    return f"""<section title="Pool"><selection_ordering><selection>
        {bank and f"<sourcebank_ref>{bank}</sourcebank_ref>"}<selection_number>{draw}</selection_number>
        <points_per_item>3</points_per_item></selection></selection_ordering>{items}</section>"""


def qti(body: str, minutes: object = 75) -> str:
    return f"""<questestinterop><assessment title="Exam"><qtimetadata><qtimetadatafield>
        <fieldlabel>qmd_timelimit</fieldlabel><fieldentry>{minutes}</fieldentry></qtimetadatafield>
        </qtimetadata><section>{body}</section></assessment></questestinterop>"""


def img(name: str, more: str = "") -> str:
    return f'<img src="%24IMS-CC-FILEBASE%24/My%20Files/{name}.png?canvas_download=1" {more}>'


def moodle_question(picture: bytes, shuffle: str) -> str:
    return f"""<question type="multichoice"><questiontext format="html">
        <text><![CDATA[Colour? <img src="@@PLUGINFILE@@/a%20b.png" alt="A 1/2 flag">]]></text>
        <file name="a b.png" path="/" encoding="base64">{encodebytes(picture).decode()}</file></questiontext>
        <shuffleanswers>{shuffle}</shuffleanswers><answer fraction="0"><text>green</text></answer>
        <answer fraction="100"><text>other</text></answer></question>"""


MOODLE = f"""<quiz><question type="category"><category><text>$course$/Flags</text></category></question>
    {moodle_question(RED, "true")}{moodle_question(BLUE, "0")}<question type="random"/></quiz>"""


def pool(count: int, draw: int) -> str:
    return f"[group Halves: draw {draw}]\n" + "".join(f"Half of {2 * at}?\n= {at}\n\n" for at in range(count))
