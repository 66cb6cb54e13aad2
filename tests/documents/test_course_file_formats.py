"""What each format of course files holds, and what its readers see, is in the extracted text."""

import io
import json
import zipfile
from datetime import date

import openpyxl
import pptx
import pytest

from documents.errors import ExtractionError
from documents.extraction import extracted
from documents.formats import Format
from documents.model import Section
from tests.documents.reading import extract
from tests.lms_cluster import course_files
from tests.lms_cluster.course_files import word_xml, zipped


def text_of(format_: Format, content: bytes | str) -> str:
    """The text of a file with one section."""
    [section] = extract(format_, content.encode() if isinstance(content, str) else content)
    return section.text


def run(text: str) -> str:
    return f'<w:r><w:t xml:space="preserve">{text}</w:t></w:r>'


@pytest.mark.parametrize(
    "changed",
    [
        f'<w:ins w:id="1" w:author="A">{run("never ")}</w:ins>',
        f'<w:moveTo w:id="1" w:author="A">{run("never ")}</w:moveTo>',
        f"<w:sdt><w:sdtContent>{run('never ')}</w:sdtContent></w:sdt>",
        f'<w:smartTag w:element="x">{run("never ")}</w:smartTag>',
        f'<w:fldSimple w:instr="DOCPROPERTY x">{run("never ")}</w:fldSimple>',
        f'<mc:AlternateContent><mc:Choice Requires="x">{run("never ")}</mc:Choice></mc:AlternateContent>',
        '<w:del w:id="1" w:author="A"><w:r><w:delText>always </w:delText></w:r></w:del>' + run("never "),
        f'<w:moveFrom w:id="1" w:author="A">{run("always ")}</w:moveFrom>' + run("never "),
        "<w:r><w:rPr><w:vanish/></w:rPr><w:t>always </w:t></w:r>" + run("never "),
    ],
)
def test_word_text_is_what_the_page_shows(changed: str) -> None:
    content = word_xml(f"<w:p>{run('A leader may ')}{changed}{run('overwrite its log.')}</w:p>")
    assert text_of(Format.WORD, content) == "A leader may never overwrite its log."


def test_text_boxes_and_paragraphs_with_an_unnamed_style_are_read() -> None:
    box = f"<w:txbxContent><w:p>{run('Bring your card.')}</w:p></w:txbxContent>"
    content = word_xml(
        f'<w:p><w:pPr><w:pStyle w:val="X"/></w:pPr>{run("One leader.")}</w:p>'
        f"<w:p><w:r><w:pict><v:shape><v:textbox>{box}</v:textbox></v:shape></w:pict></w:r></w:p>"
    )
    assert text_of(Format.WORD, content).split("\n\n") == ["One leader.", "Bring your card."]


def test_the_footnotes_of_a_word_document_are_read() -> None:
    names = 'xmlns:w="http://schemas.openxmlformats.org/wordprocessingml/2006/main"'
    body = f'<w:body><w:p>{run("Half.")}<w:r><w:footnoteReference w:id="2"/></w:r></w:p></w:body>'
    note = f'<w:footnote w:id="2"><w:p>{run("At least.")}</w:p></w:footnote>'
    content = zipped(
        {
            "word/document.xml": f"<w:document {names}>{body}</w:document>",
            "word/footnotes.xml": f"<w:footnotes {names}>{note}</w:footnotes>",
        }
    )
    assert "At least." in text_of(Format.WORD, content)


def test_the_cells_of_a_word_table_keep_their_paragraphs_apart() -> None:
    mail, port = (
        f"<w:tc><w:p>{run(first)}</w:p><w:p>{run(second)}</w:p></w:tc>"
        for first, second in (("Mail", "relay"), ("25", "TLS"))
    )
    content = word_xml(f"<w:tbl><w:tr>{mail}{port}</w:tr></w:tbl>")
    assert text_of(Format.WORD, content) == "Mail relay | 25 TLS"


OFFICE_FORMULAS = {
    "n/2+1": "<m:f><m:num>{n}</m:num><m:den>{2}</m:den></m:f>{+1}",
    "(n+1)/2": "<m:f><m:num>{n+1}</m:num><m:den>{2}</m:den></m:f>",
    "x_1^2": "<m:sSubSup><m:e>{x}</m:e><m:sub>{1}</m:sub><m:sup>{2}</m:sup></m:sSubSup>",
    "∑_(i=1)^n i": '<m:nary><m:naryPr><m:chr m:val="∑"/></m:naryPr><m:sub>{i=1}</m:sub><m:sup>{n}</m:sup>'
    "<m:e>{i}</m:e></m:nary>",
    "(a+b)^2": "<m:sSup><m:e><m:d><m:e>{a+b}</m:e></m:d></m:e><m:sup>{2}</m:sup></m:sSup>",
    "1/(2a)": "<m:f><m:num>{1}</m:num><m:den>{2a}</m:den></m:f>",
    "(1/2)x": "<m:f><m:num>{1}</m:num><m:den>{2}</m:den></m:f>{x}",
    "2[⚠](1/2)": "{2}<m:f><m:num>{1}</m:num><m:den>{2}</m:den></m:f>",
    "(n choose k)": '<m:d><m:e><m:f><m:fPr><m:type m:val="noBar"/></m:fPr><m:num>{n}</m:num>'
    "<m:den>{k}</m:den></m:f></m:e></m:d>",
    "x\u0302": "<m:acc><m:e>{x}</m:e></m:acc>",
    "[⚠](a+b)\u0302": "<m:acc><m:e>{a+b}</m:e></m:acc>",
    "√(n)": "<m:rad><m:deg/><m:e>{n}</m:e></m:rad>",
}


@pytest.mark.parametrize(("shown", "markup"), OFFICE_FORMULAS.items())
def test_a_formula_in_word_is_text(shown: str, markup: str) -> None:
    markup = markup.replace("{", "<m:r><m:t>").replace("}", "</m:t></m:r>")
    content = word_xml(f"<w:p>{run('It has ')}<m:oMath>{markup}</m:oMath>{run(' members.')}</w:p>")
    assert text_of(Format.WORD, content) == f"It has {shown} members."


@pytest.mark.parametrize(
    ("shown", "markup"),
    [
        ("n/2+1", "<mfrac><mi>n</mi><mn>2</mn></mfrac><mo>+</mo><mn>1</mn>"),
        ("O(log n)", "<mi>O</mi><mo>(</mo><mi>log</mi><mi>n</mi><mo>)</mo>"),
        ("x_1", "<semantics><msub><mi>x</mi><mn>1</mn></msub><annotation>x_{1}</annotation></semantics>"),
    ],
)
def test_a_formula_on_a_web_page_is_text(shown: str, markup: str) -> None:
    page = (
        f"<p>It has <span class='mwe-math-x' style='display:none'><math>{markup}</math></span> members.</p>"
    )
    assert text_of(Format.HTML, page) == f"It has {shown} members."


def test_latex_on_a_web_page_is_text() -> None:
    formula = r"<img class='equation_image' alt='LaTeX: \frac{n}{2}'>"
    page = rf"<h1>Half<br>of them</h1><p>It has {formula} of \(n\) members.<pre>\(n\)</pre>"
    [section] = extract(Format.HTML, page.encode())
    assert section.heading == "Half of them"
    assert section.text.split("\n\n") == ["It has n/2 of n members.", r"\(n\)"]


def test_powers_and_indexes_on_a_web_page_do_not_become_other_numbers() -> None:
    page = "<p>10<sup>9</sup> bits, x<sub>1</sub>, the 2<sup>nd</sup> term<sup class=reference>[3]</sup></p>"
    assert text_of(Format.HTML, page) == "10⁹ bits, x₁, the 2nd term"


def test_what_a_wiki_adds_to_a_page_is_left_out() -> None:
    page = (
        "<nav><p>Log in</p></nav><div id=toc><h2>Contents</h2></div>"
        "<h2>Basics<span class='mw-editsection'>[edit]</span></h2><p>Raft.</p>"
    )
    assert extract(Format.HTML, page.encode()) == [Section("section 1", "Basics", "Raft.")]


@pytest.mark.parametrize(
    "content",
    [
        "naïve – don’t".encode(),
        "naïve – don’t".encode("utf-8-sig"),
        "naïve – don’t".encode("utf-16"),
        "naïve – don’t".encode("utf-16-be"),
        "naïve – don’t".encode("cp1252"),
        "\x1b[32mnaïve\x1b[0m – don’t".encode(),
    ],
)
def test_text_is_read_in_the_encodings_that_windows_saves(content: bytes) -> None:
    assert text_of(Format.TEXT, content) == "naïve – don’t"


@pytest.mark.parametrize("control", ["\x1b[32m", "\x01", "\x0c", "\uffff", "&#1;", "&#x1F;"])
def test_a_web_page_with_control_characters_is_read(control: str) -> None:
    page = f"<ul><li>{control}A<sup>{control}2</sup> {control}\\(n\\)</ul>"
    assert text_of(Format.HTML, page) in {"- A² n", "- A ² n"}


def test_a_web_page_with_an_undefined_encoding_is_read_as_utf_8() -> None:
    assert text_of(Format.HTML, '<meta charset="undefined"><p>Grüße</p>') == "Grüße"


def test_a_web_page_is_read_in_its_declared_encoding() -> None:
    page = '<meta charset="windows-1251"><p>Кворум — большинство.</p>'
    assert text_of(Format.HTML, page.encode("cp1251")) == "Кворум — большинство."


def test_markdown_settings_are_no_text_and_code_stays_as_written() -> None:
    settings = "---\ntitle: 'Week 3'\ndate: 2026-11-03\n---\n"
    page = f"{settings}The quiz.\n# Loops in C#\n````py\n```\n  x = 1\n````\nEnd.\n"
    assert extract(Format.MARKDOWN, page.encode()) == [
        Section("section 1", "Week 3", "The quiz."),
        Section("section 2", "Loops in C#", "```\n  x = 1\n\nEnd."),
    ]


@pytest.mark.parametrize(
    ("written", "shown"),
    [
        (r"It has $\frac{n}{2}+1$ of $n$ members.", "It has n/2+1 of n members."),
        ("$$\n\\sum_{i=1}^{n} i\n$$", "∑_(i=1)^n i"),
        ("`$x_1$` costs $5, $6 or 7$ now.", "$x_1$ costs $5, $6 or 7$ now."),
        ('<a href="x"><img src="y.png"></a>10<sup>9</sup> bits<br/>', "10⁹ bits"),
        ("If a <b and c> d, write `<br>`.", "If a <b and c> d, write <br>."),
    ],
)
def test_formulas_and_html_in_markdown_are_read_as_they_are_shown(written: str, shown: str) -> None:
    assert text_of(Format.MARKDOWN, written) == shown


def test_a_damaged_pdf_page_does_not_hide_the_others() -> None:
    content = course_files.pdf(["First."], ["Second."], ["Third."])
    damaged = content.replace(b"/Contents 5 0 R", b"/Contents 5 0 R /Type /Nothing", 1).replace(
        b"5 0 obj", b"5 0 xxx", 1
    )
    assert ("page 1", "First.") in [(each.place, each.text) for each in extract(Format.PDF, damaged)]


def test_a_pdf_that_opens_without_a_password_is_read() -> None:
    assert text_of(Format.PDF, course_files.pdf(["A quorum."], password="")) == "A quorum."


def test_ligatures_and_the_letters_of_formulas_become_ordinary_letters() -> None:
    assert text_of(Format.TEXT, "misﬁts, eﬀort, oﬃce, 𝒪(𝑛)") == "misfits, effort, office, O(n)"


def test_slides_include_alternative_contents_and_notes() -> None:
    presentation = pptx.Presentation(io.BytesIO(course_files.slides(("Quorums", "More than half."))))
    slide = presentation.slides[0]
    slide.notes_slide.notes_text_frame.text = "Ask why."
    saved = io.BytesIO()
    presentation.save(saved)
    member = "ppt/slides/slide1.xml"
    xml = zipfile.ZipFile(saved).read(member).decode()
    body = xml[xml.rindex("<p:sp>") : xml.rindex("</p:sp>") + len("</p:sp>")]
    compatibility = 'xmlns:mc="http://schemas.openxmlformats.org/markup-compatibility/2006"'
    choice = f'<mc:Choice Requires="x">{body}</mc:Choice>'
    wrapped = xml.replace(body, f"<mc:AlternateContent {compatibility}>{choice}</mc:AlternateContent>")
    content = course_files.repacked(saved.getvalue(), member, wrapped.encode())
    assert extract(Format.SLIDES, content) == [Section("slide 1", "Quorums", "More than half.\n\nAsk why.")]


ODF = " ".join(
    f'xmlns:{name[:4]}="urn:oasis:names:tc:opendocument:xmlns:{name}:1.0"'
    for name in ("office", "text", "drawing", "table", "presentation", "style")
)


def open_document(body: str, styles: str = "") -> bytes:
    body = f"{styles}<offi:body>{body}</offi:body>"
    return zipped({"content.xml": f"<offi:document-content {ODF}>{body}</offi:document-content>"})


def test_raised_and_lowered_numbers_do_not_become_other_numbers() -> None:
    presentation = pptx.Presentation(io.BytesIO(course_files.slides(("Speed", "10"))))
    number = presentation.slides[0].placeholders[1].text_frame.paragraphs[0].add_run()
    number.text = "9"
    number._r.get_or_add_rPr().set("baseline", "30000")
    saved = io.BytesIO()
    presentation.save(saved)
    assert text_of(Format.SLIDES, saved.getvalue()) == "10⁹"
    assert text_of(Format.RTF, r"{\rtf1 10{\super\f1 9} H{\sub 2}O, 2{\super nd}\par}") == "10⁹ H₂O, 2nd"
    raised = "10) Tj /F1 8 Tf 5 Ts (9) Tj 0 Ts /F1 12 Tf ( bits, 109 bytes"
    assert text_of(Format.PDF, course_files.pdf([raised])).split() == ["10⁹", "bits,", "109", "bytes"]
    style = '<styl:style styl:name="T1"><styl:text-properties styl:text-position="super 58%"/></styl:style>'
    text = '<offi:text><text:p>10<text:span text:style-name="T1">9</text:span></text:p></offi:text>'
    assert text_of(Format.DOCUMENT, open_document(text, style)) == "10⁹"


@pytest.mark.parametrize(
    ("base", "raised", "shown"),
    [
        ("e", "st", "e^(st)"),
        ("e", "2x", "e^(2x)"),
        ("A", "T", "A^T"),
        ("21", "st", "21st"),
        ("n", "th", "nth"),
    ],
)
def test_raised_letters_are_marked_unless_they_end_an_ordinal(base: str, raised: str, shown: str) -> None:
    files = {
        Format.PDF: course_files.pdf([f"like {base}) Tj /F1 8 Tf 5 Ts ({raised}) Tj 0 Ts /F1 12 Tf ( here"]),
        Format.HTML: f"<p>like <i>{base}</i><sup>{raised}</sup> here</p>",
        Format.RTF: rf"{{\rtf1 like {base}{{\super {raised}}} here\par}}",
    }
    for format_, content in files.items():
        assert text_of(format_, content).split() == ["like", shown, "here"], format_


def test_an_opendocument_text_is_read_by_its_headings() -> None:
    body = (
        "<offi:text><text:tracked-changes><text:p>Old.</text:p></text:tracked-changes>"
        '<text:h text:outline-level="1">Quorums</text:h>'
        "<text:p>More<text:s/>than <text:span>half</text:span>.</text:p>"
        "<tabl:table><tabl:table-row><tabl:table-cell><text:p>n1</text:p></tabl:table-cell>"
        "<tabl:table-cell><text:p>80</text:p></tabl:table-cell></tabl:table-row></tabl:table></offi:text>"
    )
    assert extract(Format.DOCUMENT, open_document(body)) == [
        Section("section 1", "Quorums", "More than half.\n\nn1 | 80")
    ]


def test_an_opendocument_presentation_is_read_by_its_slides() -> None:
    slide = (
        '<draw:page><draw:frame pres:class="title"><draw:text-box><text:p>{}</text:p></draw:text-box>'
        "</draw:frame>"
        "<draw:frame><draw:text-box><text:p>{}</text:p></draw:text-box></draw:frame></draw:page>"
    )
    slides = f"{slide.format('Raft', 'Logs.')}{slide.format('Paxos', 'Votes.')}"
    body = f"<offi:presentation>{slides}</offi:presentation>"
    assert extract(Format.PRESENTATION, open_document(body)) == [
        Section("slide 1", "Raft", "Logs."),
        Section("slide 2", "Paxos", "Votes."),
    ]


def test_latex_is_read_as_it_is_printed() -> None:
    source = r"""
        \documentclass{article} \newcommand{\x}{y} \begin{document} \maketitle
        \section{Leader \emph{election}} % a remark
        A quorum has $\frac{n}{2}+1$ members\footnote{At least.}, i.e. 60\,\%.
        \begin{tabular}{l|r} Server & Port \\ \hline n1 & 80 \\ \end{tabular}
        \begin{frame}[fragile]{Code} Na\"ive:
\begin{lstlisting}[language=Python]
if n % 2:
    stop()
\end{lstlisting}
        \end{frame} \end{document}"""
    first, second = extract(Format.LATEX, source.encode())
    assert first.heading == "Leader election"
    assert " ".join(first.text.split()) == (
        "A quorum has n/2+1 members (At least.), i.e. 60 %. Server | Port n1 | 80"
    )
    assert second == Section("section 2", "Code", "Naïve:\n\nif n % 2:\n    stop()")


def test_latex_commands_of_the_author_lists_and_units_are_read_as_they_are_printed() -> None:
    source = r"""
        \newcommand{\raft}{Raft} \newcommand{\norm}[1]{|#1|} \def\pair#1#2{(#1, #2)}
        \begin{document}
        \raft{} needs $\norm{x} \geq \pair{a}{b}$ in \SI{5}{\milli\second}, see Figure~\ref{fig:states} and
        \href{https://raft.github.io}{the page}.
        \begin{enumerate} \item Vote. \begin{itemize} \item Once. \end{itemize} \item Lead. \end{enumerate}
        \end{document}"""
    assert text_of(Format.LATEX, source) == (
        "Raft needs |x| ≥ (a, b) in 5 ms, see Figure … and the page.\n1. Vote.\n- Once.\n2. Lead."
    )


@pytest.mark.parametrize(
    ("source", "shown"),
    [
        (r"$\frac{a+b}{2}$", "(a+b)/2"),
        (r"$\mbox{minimize }x\mbox{ if }y$", "minimize x if y"),
        (r"\[\mu_t = 0 \quad \text{for all $t \geq 1$}\]", "μ_t = 0 for all t ≥ 1"),
        (r"${x^2}^3$, $\sqrt{x}^2$, $x^2\frac{1}{2}$", "(x^2)^3, (√(x))^2, x^2(1/2)"),
        (r"$2\frac{1}{2}$", r"2\frac{1}{2}"),
        (r"\begin{align} a \\[2pt] b \end{align}", "a\nb"),
        (r"\begin{align} a &= b & c &= d \end{align}", "a &= b & c &= d"),
        (r"$\dfrac{1}{n}$, $\binom{n}{k}$", "1/n, (n choose k)"),
        (r"$\left( p \implies q \right)$", "( p ⇒ q )"),
        (r"$\Gamma \proves A$", r"\Gamma \proves A"),  # a command of the author's own package
        (r"\ownformula{(a + b \I)^2}, \own{x^{2n}}", r"(a + b \I)^2, x^(2n)"),
        (r"{\small Then x^2 \emph{grows}}", "Then x^2 grows"),
        ("{x^2% is 49\n}", "x^2"),
        (r"$\ensuremath{\pi}^2$", "π^2"),
        (r"$\alpha<1$ and $\beta>2$, e\textsuperscript{st}", "\u03b1<1 and β>2, e^(st)"),
        (r"\begin{align*} a &= \frac{1}{2b} \\ &= c \label{x} \end{align*}", "a = 1/(2b)\n= c"),
        (r"10\textsuperscript{24} kg, 10\^{}6 m, 2\textsuperscript{nd}", "10^24 kg, 10^6 m, 2nd"),
        (r"Call \verb|a_$x| or \lstinline{b^$}.", "Call a_$x or b^$."),
        (r"\begin{longtable}[]{@{}rl@{}} A & B \\ 1 & 2 \\ \end{longtable}", "A | B\n1 | 2"),
        pytest.param(r"\newenvironment{a}[1]{\begin{b}{#1}}{\end{b}}" * 40 + "Text", "Text", id="halves"),
    ],
)
def test_latex_that_a_line_of_text_writes_otherwise(source: str, shown: str) -> None:
    assert text_of(Format.LATEX, source) == shown


def test_restructured_text_is_read_as_it_is_shown_and_includes_no_files() -> None:
    page = "TOC\n===\n\nMore than *half*.\n\n.. include:: /etc/hostname\n\n::\n\n  x = 1\n"
    assert extract(Format.RST, page.encode()) == [Section("section 1", "TOC", "More than half.\n\nx = 1")]


def test_a_notebook_is_its_text_and_code_without_results() -> None:
    cells = [
        {"cell_type": "markdown", "source": ["# Clocks\n", "A *clock*."]},
        {"cell_type": "code", "source": "def f():\n    return 1", "outputs": [{"text": "no"}]},
    ]
    assert extract(Format.NOTEBOOK, json.dumps({"cells": cells}).encode()) == [
        Section("section 1", "Clocks", "A clock.\n\ndef f():\n    return 1")
    ]


def test_every_part_of_a_long_table_starts_with_its_header() -> None:
    rows = "".join(f"n{number};{number}\n" for number in range(100))
    sections = extract(Format.CSV, f"sep=;\nPorts;\nServer;Port\n{rows}".encode())
    assert [section.text.splitlines()[:3] for section in sections] == [
        ["Ports", "Server | Port", "n0 | 0"],
        ["Server | Port", "n38 | 38", "n39 | 39"],
        ["Server | Port", "n78 | 78", "n79 | 79"],
    ]


def test_a_workbook_is_read_by_its_sheets() -> None:
    workbook = openpyxl.Workbook()
    workbook.active.title = "Plan"
    for row in (["Week", "Topic", "Day"], [1, "Clocks", date(2026, 11, 3)], [2.5, None, None]):
        workbook.active.append(row)
    workbook.active["XFD20000"] = " "  # must not fill 20,000 rows up to this column
    workbook.create_sheet("Rooms").append(["Room", "B12"])
    saved = io.BytesIO()
    workbook.save(saved)
    assert extract(Format.WORKBOOK, saved.getvalue()) == [
        Section("section 1", "Plan", "Week | Topic | Day\n1 | Clocks | 2026-11-03\n2.5"),
        Section("section 2", "Rooms", "Room | B12"),
    ]


@pytest.mark.parametrize(("separator", "line_end"), [(",", "\n"), (".", "\r\n"), (",", "\r")])
def test_subtitles_are_cited_by_second(separator: str, line_end: str) -> None:
    cues = (
        "1\n00:00:01,000 --> 00:00:02,000\n<i>Hello,</i>\nclass.\n\n2\n00:01:05,000 --> 00:01:07,000\nRaft.\n"
    )
    saved = cues.replace(",0", f"{separator}0").replace("\n", line_end)
    assert extract(Format.SRT, saved.encode()) == [
        Section("second 1", "", "Hello, class."),
        Section("second 65", "", "Raft."),
    ]


def test_automatic_subtitles_are_read_without_times_and_repetitions() -> None:
    cues = (
        "WEBVTT\nKind: captions\n\nNOTE\nNo text.\n\nintro\n00:01.000 --> 00:02.000\na log\n"
        "00:02.000 --> 00:03.000 align:start\na log\nis<00:02.500><c> kept</c>\n\n\non disk\n"
    )
    assert text_of(Format.VTT, cues) == "a log is kept on disk"


def test_rtf_keeps_its_notes_and_leaves_out_hidden_text() -> None:
    source = (
        r"{\rtf1\ansi Na\'efve clocks{\*\footnote See {\b Lamport}.} drift.\v\f4 Hidden.\v0{\pict\bin f}\par}"
    )
    assert text_of(Format.RTF, source) == "Naïve clocks (See Lamport.) drift."


def test_an_epub_is_read_in_the_order_of_its_chapters() -> None:
    container = '<container><rootfiles><rootfile full-path="book/p.opf"/></rootfiles></container>'
    package = (
        '<package><manifest><item id="b" href="b%20.xhtml" media-type="application/xhtml+xml"/>'
        '<item id="a" href="a.xhtml" media-type="application/xhtml+xml"/></manifest>'
        '<spine><itemref idref="b"/><itemref idref="a"/></spine></package>'
    )
    content = zipped(
        {
            "META-INF/container.xml": container,
            "book/p.opf": package,
            "book/a.xhtml": "<h1>A</h1><p>End.</p>",
            "book/b .xhtml": "<h1>B</h1><p>Start.</p>",
        }
    )
    chapters = [(each.heading, each.text) for each in extract(Format.EPUB, content)]
    assert chapters == [("B", "Start."), ("A", "End.")]


def test_a_zip_of_course_files_names_them_in_its_headings() -> None:
    content = zipped(
        {
            "week1/clocks.md": "# Drift\nThey drift.",
            "week2.txt": "Logs.",
            "photo.png": "x",
            "__MACOSX/week1/._clocks.md": "x",
        }
    )
    assert extract(Format.ZIP, content) == [
        Section("section 1", "clocks.md: Drift", "They drift."),
        Section("section 2", "week2.txt", "Logs."),
    ]


def test_a_zip_is_read_without_its_stray_files_and_each_is_named() -> None:
    stray = {
        "broken.pdf": "x",
        "empty.txt": "",
        "inner.zip": "x",
        "lab/rules.xml": "<!DOCTYPE rules>",
        "lab/sort.pyc": "x",
        "lab/Thumbs.db": "x",
        "lab/~$notes.docx": "x",
    }
    content = zipped(
        {**stray, "notes.txt": "Logs.", ".git/HEAD": "x", ".git/a.txt": "x", "__MACOSX/._a": "x"}
    )
    found = extracted(Format.ZIP, content)
    assert found.sections == [Section("section 1", "notes.txt", "Logs.")]
    assert sorted(found.skipped_files) == sorted([*stray, ".git"])


def test_a_zip_without_a_readable_file_is_refused() -> None:
    with pytest.raises(ExtractionError, match=r"contains old\.pdf"):
        extract(Format.ZIP, zipped({"old.pdf": "x", ".DS_Store": "x"}))


@pytest.mark.parametrize(
    ("source", "headings"),
    [
        (
            "import os\n\n\n# Fast.\n@cache\ndef half_of(n):\n\tm = n\n\n\treturn m / 2\n",
            ["", "half_of (half of)"],
        ),
        (
            "class Tree {\r\n  int n;\r\n\r\n  /** Finds. */\r\n  public int findMax(int[] a) {\r\n"
            "    if (a) {\r\n      print(a);\r\n    }\r\n  }\r\n}\r\n",
            ["Tree", "findMax (find max)"],
        ),
        ("#include <a.h>\n\nstatic char *copy(char *s)\n{\n    return s;\n}\n", ["", "copy"]),
        ("func (t *T) Walk() {\n}\n\nfn main() {}\n\nsq <- function(x) x^2\n", ["Walk", "main", "sq"]),
        ("SELECT a\n  FROM t;  -- * all\n", [""]),
    ],
)
def test_code_has_a_section_for_each_definition_and_keeps_its_lines(source: str, headings: list[str]) -> None:
    sections = extract(Format.CODE, source.encode())
    assert [each.heading for each in sections] == headings
    kept = [line.strip() for each in sections for line in each.text.split("\n") if line]
    assert kept == [line.strip() for line in source.splitlines() if line]


def test_code_keeps_its_indentation_and_comments_stay_with_their_definition() -> None:
    source = "class A:\n    x = 1\n\n    # Halves.\n    def f(n):\n        return n  /  2\n"
    assert extract(Format.CODE, source.encode())[1] == Section(
        "lines 4-6", "f", "# Halves.\ndef f(n):\n    return n  /  2"
    )
    assert extract(Format.ZIP, zipped({"src/Makefile": "all:\n\tcc a.c"}))[0].text == "all:\n    cc a.c"
