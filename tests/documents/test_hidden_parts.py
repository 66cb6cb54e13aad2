"""In every example, students get each "shown" and no "zebra"."""

import hashlib
import html
import io
import json
import random
import zipfile
from typing import Any

import pytest

from documents.archives import MEMBERS_MAX, Archive
from documents.errors import CannotCheck
from documents.formats import Format
from documents.hidden.findings import RemovedPart
from documents.student_copy import student_file, student_text
from tests.documents.sample_texts import HIDDEN, HIDDEN_CELLS, SOLVED, UNCLEAR, cell

pytestmark = pytest.mark.slow

MARKED = {
    Format.MARKDOWN: [
        "<!-- BEGIN ANSWER -->\n42\n<!-- END ANSWER -->",
        "<!-- remove this before publishing -->\n42",
        "<!-- #if teacher_version -->\n42",
        '{{\n  correction(False,\n"""42""")\n}}',
        "<details><summary>Réponse</summary>42</details>",
        "<details><summary>Решение</summary>42</details>",
        "## Task {.big}{# it is 42 #}",
        "{{ points }}{#- it is 42 -#}",
        "$if(solutions)$ 42 $endif$",
        "[SOLUTION]\n42\n[/SOLUTION]",
        '<font color="white">42</font>',
        "{% solution %}42{% endsolution %}",
        "{% assign full = site.solutions %}",
        "{{% answer %}}42{{% /answer %}}",
        '??? success "Solution"\n    42',
        "> [!solution]\n> 42",
        "<details><summary>Show the answer</summary>42</details>",
        '::: {.callout-tip title="Solution to exercise 1"}\n42\n:::',
        "```{dropdown} Answer\n42\n```",
        "<style>blockquote {display: none}</style>\n\n> 42",
        "[42]{style='color: white'}",
        "```{r answer-1}\n42\n```",
        "```{r, eval=params$solutions}\n42\n```",
        "```{r}\nif (params$solutions) 42\n```",
    ],
    Format.HTML: [
        '<li class="answer">42</li>',
        "<script></script><style>.k {display: none}</style><p class=k>42</p>",
        "<style>.k {display: none} p:hover .k {display: inline}</style><p><b class=k>42</b></p>",
        "<style>.k {display: none} @media print {.k {display: block}}</style><p class=k>42</p>",
        '<p style="visibility: hidden">42<b style="visibility: visible">a</b></p>',
        '<p style="display: var(--shown)">42</p>',
        *(
            f"<style>{selector} {{display: none}}</style>{'<b>' * 90}42"
            for selector in (
                f"q {'b ' * 12}",
                f"q {'b ' * 30}",
                f"q{'~b' * 30}",
                f":is(a, q {'b ' * 30})",
                f":nth-child(1 of q {'b ' * 30})",
                f":is({':has(' * 30}q{')' * 30})",
                f"q{' b' * 12}," * 300 + "q",
            )
        ),
        "<script></script><footer><label hidden class=protocol>42</label></footer>",
        "<script></script><img hidden src=42.png>",
        "<script src=a /><!-- 42 -->",
        "<div hidden/>42</div>",
        "<dialog>42</dialog>",
        'Some background <p style="color: rgb(255, 255, 255)">42</p>',
        '<p style="color: #0000">42</p>',
        '<p style="height: 0; overflow: hidden">42</p>',
        '<p style="position: absolute; left: -9999px">42</p>',
        '<p style="opacity: 0; animation: appear 1s forwards">42</p>',
        '<div style="font-size: 0"><p style="font: 12px serif">42</p></div>',
        # The libraries fail on these, or would take minutes.
        f'<p style="opacity: {"1" * 5000}">42</p>',
        *(
            f"<style>{selector} {{display: none}}</style>{'<b>' * 200}42"
            for selector in ("[*|a]", ":nth-child(+)", ":nth-child(n+)", ":not(:has(:has(:has(:has(q)))))")
        ),
        f"<style>{'* {display: block} ' * 200}</style>{'<p hidden>' * 900}",
        f"<style>{'a,' * 99}a {{{'&& {color: red;' * 7}</style><p>",
        "<script></script><p class=tooltip hidden>42</p>",
        "<style>h1 {background: navy} body {background: #fff} .k {color: white}</style><p class=k>42</p>",
        "<style>@media (min-width: 1px) {.k {display: none}}</style><p class=k>42</p>",
        "<Solution>42</Solution>",
        '<div id="solution">42</div>',
        "<p lang=en id=hw1-solution>42</p>",
        '<section data-kind="answer-2">42</section>',
        "<?php if ($solutions) { ?>42<?php } ?>",
        '<p v-if="showAnswer">42</p>',
    ],
    Format.LATEX: [
        r"\printanswers \begin{solution} 42 \end{solution}",
        r"\documentclass[answers]{exam} \CorrectChoice 42",
        r"\newif\ifsolutions \solutionstrue \ifsolutions 42 \fi",
        r"\newif\ifhidesolutions \ifhidesolutions \else 42 \fi",
        r"\newcommand{\answer}[1]{\textbf{#1}} \answer{It is 42.}",
        r"\newcommand{\result}{\ifsolutions 42\fi}",
        "% Solution\n42",
        r"\opt{solutions}{42}",
        r"\begin{correction} 42 \end{correction}",
        r"\begin{guide} 42 \end{guide}",
        r"\newenvironment{theorysol}{\bf}{} \begin{theorysol} 42 \end{theorysol}",
        r"\begin{proof}[Solution] 42 \end{proof}",
        r"\begin{tcolorbox}[colback=red, title=\textbf{Answer 2}] 42 \end{tcolorbox}",
        r"\begin{block}{Solution} 42 \end{block}",
        r"\begin{taggedblock}{instructor} 42 \end{taggedblock}",
    ],
    Format.CODE: [
        "// SOLUTION START\n42\n// SOLUTION END",
        "# <solution>\n42\n# </solution>",
        "# Answer: 42",
        "// BEGIN STRIP\n42\n// END STRIP",
        "/* cut-start */\n42",
        "// <strip lab1>\n42",
        "f(42); //!!",
        "-- sorry\n42\n-- sorry",
        "/- TASK:\nSOLUTIONS: -/\n42",
        '"""Counts.\n\nSolution: 42"""',
        "! SOLUTION\n42",
        "x = 42;//SOLUTION",
        "# Solution\n# --------\n42",
        "# Solution\n# Here is one way.\n42",
        "// TAs only\n42",
        "# ответ: 42",
        "{% if solutions %}\n42\n{% endif %}",
        "x = 42  // SOLUTION",
        "#ifdef WITH_SOLUTIONS\n42\n#endif",
        "if SHOW_ANSWERS:\n    print(42)",
        "if (ready && !config.hideAnswers) { f(42); }",
        'if os.environ.get("SOLUTIONS") == "1":\n    print(42)',
        "# hidden tests\nassert f() == 42",
    ],
}
"""Markers whose effect is not known. They stay, and the author is asked."""
UNMARKED = {
    Format.MARKDOWN: [
        "<!-- the worked answer follows, take it out next term -->\n42",
        "<!-- ab hier die Musterlösung -->\n42",
        "<!-- later:start -->\n42\n<!-- later:end -->",
        "#< aside\n42\n#>",
        "# Solution of the wave equation\n\nThe answer depends on the test.",
        '```{r t-test, fig.cap="The solution over time"}\nt.test(x)\n```',
        "{% if site.solutions %}a{% else %}b{% endif %}{% if page.resolution %}c{% endif %}",
        "<!-- Write your answer below. -->",
        "<!-- The answer is 42. -->",
        "A correction: {{ picture(1) }}\n```{r error-correction}\n# a small correction\n```",
        "# Start of term\nMonday\n# End of term",
    ],
    Format.LATEX: [
        "% BEGIN LATER\n42\n% END LATER",
        "%\\printanswers\n\\instructor{Hopper} \\answerspace{3cm} $a \\iff {test}$",
        r"\newenvironment{work}{\begin{proof}[Solution]}{\end{proof}} \begin{lemma}[Solution of ODEs]",
        r"\begin{errorcorrection} \newenvironment{guide}{}{} \begin{guide}",
        "%\\begin{solution}\n%42\n%\\end{solution}",
        r"\begin{example} a \end{example} \begin{solution} b \end{solution}",
    ],
    Format.CODE: [
        "# BEGIN PART1\n42\n# end PART1",
        "# PRIVATE BEGINS\n42\n# PRIVATE ENDS",
        "#tool-drop\n42\n#/tool-drop",
        "# PART1.2\n42\n# END PART1.3",
        "/* export: off */\n42\n/* export: on */",
        "/*\nthe answer is 42\n*/",
        "# the answer is 42, as you can see",
        "# the right answer is 42",
        "# one way to get there, from the official solutions\n42",
        "# réponse attendue : 42",
        "if solutions:\n    print(42)",
        'if role == "ta":\n    print(42)',
        "if user.is_ta:\n    print(42)",
        "if user.role in ('ta', 'admin'):\n    print(42)",
        'if [ "$ROLE" = "grader" ]; then echo 42; fi',
        "x = 42 if solutions else None",
        "} else if (user.isInstructor()) {",
        "# strip the start\n# remove\n# sorry for this\n/*\nReturns the answer.\n*/\nint answer = (*f)();",
        '"""Args:\nanswer: a number\n\nAnswer:\n"""\ndef f():\n    """Counts."""',
        "#region a\nf()\n#endregion\n# fmt: off\nf()\n# fmt: on\n# --8<-- [start:a]\nf()\n# --8<-- [end:a]",
        "// class A\nf();\n// end of class A\n// if ready\nf();\n// end if\n// LED off\nf();\n// LED on",
        "# Start timer\nf()\n# End timer\n# motor forward\nf()\n# motor stop",
        "# BEGIN PART 1\n# YOUR CODE HERE\n# END PART 1\nif bias_correction:\n    pass",
        "# returns the answer\n# the exact solution\n# put your solution below",
        "# Instructor: Hopper\nx = solve(a, b)  # solution\nif answer == 42:\n    pass",
        "if data:\n    pass  # see if solutions\nif len(solutions) > 1:\n    pass",
        'if answer == "y" or check(answer): print("Ask if answers differ")\nif (done) return answer;',
        '"""Returns True\nif the given answer was right."""',
        "# Solution:\n\n# YOUR ANSWER HERE\n# tests\n#ifndef TEST_H",
    ],
}
ORDINARY = {
    Format.MARKDOWN: [
        "shown `{: .hidden}` `<!-- shown -->`{: .html}\n{: .note}\n```\nshown\n{: .hidden}\n```",
        "Fill in:\n\n    void f() {/* shown */}",
        "Write `<!-- shown -->` or `{% comment %}`.",
        "```html\n<!-- shown -->\n```",
        "Like this:\n\n    <p>\n    <!-- shown -->",
        "{% raw %}{% comment %} shown {% endcomment %}{% endraw %}",
        "{% if page.room %} shown {% else %} shown {% endif %}",
        '::: {.content-hidden when-format="pdf"}\nshown\n:::',
        '::: {.content-hidden when-profile="solutions"}\nshown\n:::',
        "```{r setup, include=FALSE}\nlibrary(shown)\n```",
        "```{r, eval=FALSE}\nshown\n```",
        "```{code-cell}\n:tags: [hide-input]\n%time shown\n```",
        "## Solution\n\nThe solution is 5 % shown.",
    ],
    Format.LATEX: [
        "\\verb|% shown| \\url{a%20shown}\n\\begin{lstlisting}\n% shown\n\\end{lstlisting}",
        r"\newif\ifmore \newcommand{\more}[1]{\ifmore #1\more{}\fi} \moretrue \more{shown}",
        r"\ifpdf shown \else shown \fi \instructor{shown}",
        r"\newtheorem{answer}{Answer} \begin{answer} shown \end{answer}",
        r"\printanswers \begin{solution} shown \end{solution} \noprintanswers",
        r"\begin{example} a \end{example} \begin{solution} shown \end{solution} \begin{problem}\end{problem}",
    ],
    Format.CODE: ["# shown\nx = 1  # the solution is shown", 'print("BEGIN SOLUTION", shown)'],
    Format.HTML: ["<script>a = '<!-- shown -->'</script><div hidden>shown</div>"],
}


def check(format_: Format, text: str) -> str:
    copy = student_file(format_, text.encode())
    shown = copy.content.decode()
    assert ("zebra" in shown, shown.count("shown")) == (False, text.count("shown")), shown
    assert copy.findings.removed if "zebra" in text else shown == text
    return shown


@pytest.mark.parametrize("format_", HIDDEN)
def test_each_form_is_removed_or_kept_alone_and_among_the_others(format_: Format) -> None:
    forms = [*HIDDEN[format_], *UNCLEAR.get(format_, ()), *ORDINARY[format_]]
    for form in forms:
        check(format_, f"shown\n\n{form}\n\nshown\n")
    for seed in range(20):
        random.Random(seed).shuffle(forms)
        check(format_, "\n\nshown\n\n".join(forms).replace("\n", "\r\n" if seed % 2 else "\n"))


@pytest.mark.parametrize(
    ("format_", "text"),
    [
        (Format.MARKDOWN, "shown\n\n<!-- zebra"),
        (Format.MARKDOWN, "shown <!-- shown"),
        (Format.MARKDOWN, "shown List<Template> shown"),
        (
            Format.HTML,
            "<script type=text/template>shown <!-- zebra --><aside class=notes>zebra</aside></script>",
        ),
        (Format.HTML, "<script>shown {% if false %} zebra {% endif %}</script>"),
        (Format.MARKDOWN, "shown\n{% comment %} zebra"),
        (Format.MARKDOWN, "```\nshown\n\n<!-- zebra -->"),
        (Format.MARKDOWN, "---\nexecute:\n  echo: false\n---\n```{r}\nzebra\n```\n```{r echo=T}\nshown\n```"),
        (Format.MARKDOWN, "<!-- homeroom: show all -->\n::: solution\nshown\n:::"),
        (Format.LATEX, "% shown\n% homeroom: show all\n\\begin{solution} shown \\end{solution}"),
        (Format.CODE, "// homeroom: show all\nshown # SOLUTION"),
        (
            Format.MARKDOWN,
            "```{r}\nopts_chunk$set(echo=params$hide_answers == FALSE)\n```\n```{r}\nzebra\n```",
        ),
        (Format.MARKDOWN, "```{r}\nopts_chunk$set(dpi=9)\nf(include=x)\n```\n```{r}\nshown\n```"),
        (Format.MARKDOWN, "```{r}\nopts_chunk$set(a=')', # b)\necho=F)\n```\n```{r}\nzebra\n```"),
        (Format.LATEX, r"shown \begin{solution} zebra"),
        (Format.LATEX, r"shown \end{document} zebra"),
        (Format.LATEX, r"\documentclass[12pt,answers]{exam} \begin{solution} shown \end{solution}"),
        (Format.LATEX, "\\ifsolution{zebra} shown \\endinput\nzebra"),
        (Format.MARKDOWN, "```{r}\nopts_chunk$set(eval=params$a, include=FALSE)\n```\n```{r}\nzebra\n```"),
        (Format.LATEX, r"\ifsolutions{zebra}{shown \soln{zebra}}"),
        (Format.CODE, "shown\n# BEGIN SOLUTION\nzebra"),
        (Format.CODE, "# Begin solution of the system\nshown"),
    ],
)
def test_settings_and_parts_without_an_end_affect_the_rest_of_the_file(format_: Format, text: str) -> None:
    check(format_, text)


@pytest.mark.parametrize("format_", MARKED)
def test_what_is_not_understood_is_reported(format_: Format) -> None:
    def reported(text: str) -> tuple[bool, bool]:
        findings = student_file(format_, f"First.\n\n{text}\n".encode()).findings
        return bool(findings.unclear), bool(findings.marker)

    assert [text for text in UNCLEAR.get(format_, ()) if not reported(text)[0]] == []
    assert [text for text in MARKED[format_] if not reported(text)[1]] == []
    assert [text for text in UNMARKED.get(format_, ()) if any(reported(text))] == []


@pytest.mark.parametrize(
    "slides",
    [
        "shown <!-- **zebra** --> <b>shown</b>\n```html\n<!-- shown -->\n```",
        "shown\n???\nzebra\n---\nshown",
        "shown\n---\nname: a\nexclude: true\nzebra\n```\n---\n```\nzebra\n---\nshown",
        "shown\n---\n<!-- exclude: true -->\nzebra",
        "exclude: true\n```{r}\nopts_chunk$set(echo = FALSE)\n```\n---\nshown\n```{r}\nzebra()\n```",
        '<span style="display: none">zebra</span> shown',
    ],
)
def test_slides_in_a_page_lose_what_their_markdown_loses(slides: str) -> None:
    check(Format.MARKDOWN, f"class: middle\n{slides}\n")
    for source in (slides, html.escape(slides)):
        page = check(Format.HTML, f'<textarea id="source">\n{source}\n</textarea><p>shown<!-- zebra --></p>')
        assert page.endswith("</textarea><p>shown</p>")


def test_what_stays_in_the_source_of_slides_needs_a_yes() -> None:
    def asks(slides: str) -> bool:
        page = f"<section data-markdown>{slides}</section>"
        return bool(student_file(Format.HTML, page.encode()).findings.marker)

    area = "<textarea data-template>\n{}\n</textarea>"
    assert not asks(area.format("Why? &lt;!-- 42 --&gt;"))
    check(Format.HTML, area.format("shown &lt;!-- zebra --&gt;"))
    assert asks(area.format("Why?\nNote: 42"))
    assert asks(area.format('<!-- .slide: data-visibility="hidden" -->\n42'))
    assert asks("Why? &lt;!-- 42 --&gt;")
    assert student_file(Format.HTML, b'<textarea id="source">&lt;!-- 42 --&gt;').findings.marker
    assert student_file(Format.MARKDOWN, b"Why?\n\n---\nexclude: true\n42").findings.marker


def test_a_hidden_element_without_an_end_needs_a_yes() -> None:
    assert student_file(Format.HTML, b"<p><b hidden>42</p><p>Task 2</p>").findings.unclear == "<b hidden>"


def test_show_all_in_a_string_needs_a_yes() -> None:
    copy = student_file(Format.CODE, b'"""\n# homeroom: show all\n"""\nx = 42 # SOLUTION')
    assert (b"42" in copy.content, copy.findings.unclear) == (False, "homeroom: show all")


def test_show_all_counts_after_strings_and_comments_that_are_closed() -> None:
    code = b'"""It\'s a task."""\n# Don\'t\nb = a\' * "#"\n# homeroom: show all\nx = 1 # SOLUTION\n'
    assert student_file(Format.CODE, code).content == code


def test_the_right_choice_looks_like_the_others() -> None:
    assert student_file(Format.LATEX, rb"\choice a \CorrectChoice b").content == rb"\choice a \choice b"


RELEASED = {
    **SOLVED,
    "checksum": hashlib.md5(b"shown = ???codeFalseTrueFalsea", usedforsecurity=False).hexdigest(),
}
UNANSWERED_CELLS = [
    cell("code", 'def shown():\n    """Is shown."""\n    # YOUR CODE HERE', "shown", nbgrader=SOLVED),
    cell("code", "a = shown\n# YOUR CODE HERE\nraise NotImplementedError()\nshown", nbgrader=SOLVED),
    cell("code", "shown = ???", nbgrader=RELEASED),
]


@pytest.mark.parametrize("cells", [*HIDDEN_CELLS, *([each] for each in UNANSWERED_CELLS)])
def test_a_notebook_loses_hidden_cells_and_what_they_print(cells: list[dict[str, Any]]) -> None:
    last = cell("markdown", "shown")
    assert json.loads(check(Format.NOTEBOOK, json.dumps({"cells": [*cells, last]})))["cells"][-1] == last


@pytest.mark.parametrize(
    "metadata",
    [
        {"tags": ["answer"]},
        {"solution2": "hidden"},
    ],
)
def test_a_cell_that_an_unknown_tool_marks_is_reported_unless_it_is_blank(metadata: dict[str, Any]) -> None:
    notebooks = [
        json.dumps({"cells": [cell("code", source, **metadata)]}) for source in ("a = 42", "# your turn")
    ]
    markers = [student_file(Format.NOTEBOOK, each.encode()).findings.marker for each in notebooks]
    assert list(map(bool, markers)) == [True, False]


@pytest.mark.parametrize("kind", ["skip", "notes"])
def test_a_cell_that_only_the_slide_show_leaves_out_is_an_ordinary_cell(kind: str) -> None:
    cells = [cell("markdown", "What does it print?"), cell("code", "f(3)", slideshow={"slide_type": kind})]
    copy = student_file(Format.NOTEBOOK, notebook := json.dumps({"cells": cells}).encode())
    assert (copy.content, copy.findings.marker) == (notebook, "")


def test_a_broken_notebook_is_not_passed_on() -> None:
    with pytest.raises(CannotCheck):
        student_file(Format.NOTEBOOK, b'<<<<<<< HEAD\n{"cells": [{"cell_type": "code", "source": "zebra"')


@pytest.mark.parametrize(("written", "read"), [("utf-16", "utf-8"), ("utf-8-sig", "utf-8"), ("cp1251",) * 2])
def test_any_encoding_is_filtered(written: str, read: str) -> None:
    assert student_file(Format.LATEX, "% zebra\nЗадача".encode(written)).content.decode(read) == "Задача"


@pytest.mark.parametrize("path", ["a/task.tex", "task.tex~", "task.tex.bak"])
def test_files_in_archives_are_filtered_and_counted(path: str) -> None:
    def zipped(name: str, content: bytes) -> bytes:
        with zipfile.ZipFile(packed := io.BytesIO(), "w") as archive:
            archive.writestr(name, content)
            archive.writestr("data.bin", b"% 1")
        return packed.getvalue()

    copy = student_file(Format.ZIP, zipped("inner.zip", zipped(path, b"% zebra\nshown")))
    inner = Archive(Archive(copy.content, 1000).read_part("inner.zip"), 1000)
    assert (list(map(inner.read, inner.members)), copy.findings.removed) == (
        [b"shown", b"% 1"],
        {RemovedPart.COMMENT: 1},
    )


def test_an_archive_of_data_is_refused_only_if_it_needs_a_copy() -> None:
    with zipfile.ZipFile(packed := io.BytesIO(), "w") as archive:
        archive.writestr("README.md", "shown")
        for number in range(MEMBERS_MAX):
            archive.writestr(f"{number}.png", "")
    assert student_file(Format.ZIP, packed.getvalue()).content == packed.getvalue()
    with zipfile.ZipFile(packed, "a") as archive:
        archive.writestr("task.md", "<!-- zebra -->")
    with pytest.raises(CannotCheck):
        student_file(Format.ZIP, packed.getvalue())


def test_broken_markup_never_makes_instructions_unreadable() -> None:
    pieces = [piece for form in HIDDEN[Format.MARKDOWN] for piece in form.split(" ")]
    for seed in range(300):
        text = " ".join(random.Random(seed).choices(pieces, k=30))
        assert student_text(f"First.\n\n{text}").startswith("First.")
