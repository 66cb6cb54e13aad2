"""Notebooks, code and captions with solutions, hidden parts or names."""

import io
import json
import zipfile
from typing import Any

from documents.formats import Format
from documents.large_files import Output
from documents.without_metadata.projects import write_anonymous_project
from tests.documents.sample_files import paragraph

ZOOM = (
    "WEBVTT\n\n1\n00:01:10.090 --> 00:01:12.000\nGrace Hopper: Herons wait\n\n"
    "2\n00:01:12.000 --> 00:01:15.000\nGrace Hopper: for fish.\n"
)
DAMAGED = (
    "WEBVTT\n\nNOTE Two\nlines.\n\n00:01.000 --> 00:02.000\nOne.\n\n"
    "{}\nTwo.\n\n00:05.000 --> 00:06.000\nThree.\n"
)
HIDDEN = {
    Format.MARKDOWN: [
        "shown <!-- zebra\n\n```\nzebra\n--> shown",
        "- shown\n\n    <!-- <b>zebra</b> -->",
        "A lone ` shown\n<!-- zebra `x` -->",
        "[//]: # (zebra)",
        "$\\text{# shown}$ shown {# zebra #} $f^{\\#}$\n\nLike this:\n\n    {# shown #}",
        '## zebra {visibility="hidden"}\nzebra\n\n---\n\nshown',
        "$\\frac{\\text{a}}{# shown}$ shown {# zebra #}",
        '## zebra {visibility="hidden"}\n\n---\nshown',
        '## zebra {visibility="hidden"}\n\n-----\nzebra\n-----\n\n## shown',
        "## shown {#first}\n{#\n## zebra {#second}\n#}\nshown {#zebra#} ${#shown} `{# shown #}`",
        '## zebra {.a visibility="hidden"}\n```\n# zebra\n```\n::: a\n## zebra\n:::\n### zebra\n## shown',
        "<div>\nzebra\n\n```\n<div>\n```\n\nzebra\n</div>\n{: .solution}",
        "<div>\nzebra\n\n<div>``a``</div> ``b``\n</div>\n{: .solution}",
        "shown `<div>`\n\nzebra `</div>`\n{: .solution}",
        "<div>\nzebra\n\nzebra `<div>`\n</div>\n{: .solution}",
        "shown\n\n    {/* zebra */}",
        '```{r, fig.cap="`x`"}\nshown\n```\nshown\n```{r a-solution}\nzebra\n```',
        "```{r a, exercise=TRUE}\nshown\n```\n```{r a-check}\nzebra\n```\n```{r sanity-check}\nshown\n```",
        "<div>\nzebra\n\n<div>zebra</div>\n\nzebra\n</div>\n{: .solution}",
        "{: .solution}\n{% highlight c %}\nzebra\n\nzebra\n{% endhighlight %}",
        '<div markdown="1">\nshown\n\nzebra\n{: .solution}\n\nshown\n</div>',
        "shown {/* zebra\n\nzebra */} shown",
        "# shown\nzebra\nzebra\n{: .hidden}\nshown",
        "- shown\n\n{:.solution}\n> zebra\n>\n> zebra",
        "> shown\n> > zebra\n> >\n> > ~~~\n> > zebra\n> > ~~~\n> > {: .r}\n> >\n> {: .solution}\n{: .task}",
        "shown\n```\nzebra\n\nzebra\n```\n{: .python}\n{: .solution}",
        "- shown\n- {: .hidden} zebra\n\n  zebra\n- shown",
        "- zebra\n\n- zebra\n{: .answer}",
        "1. shown\n\n   zebra\n   {: .answer}\n2. shown",
        "shown **zebra**{: .hidden} `zebra`{:.answer} ![a](zebra.png){: .solution} shown",
        "```{r, echo=-2}\na\nzebra\n```\n```{r, echo=c(1, 3)}\na\nzebra\n```",
        "{%- comment -%} zebra {% comment %} zebra {% endcomment %} zebra {% endcomment %}",
        "{% # zebra %} {::comment} zebra {:/comment}",
        "{% if site.solutions %}{% if a %} zebra {% else %} zebra {% endif %}{% else %} shown {% endif %}",
        "{% unless page.hide_answers %} zebra {% endunless %}{% if false %} zebra {% endif %}",
        '<div style="display: none"><div>zebra</div> zebra</div> <p hidden>zebra<p>shown',
        "::: {.content-hidden}\n::: callout-note\nzebra\n:::\nzebra\n:::",
        '::: {.content-visible when-profile="instructor"}\nzebra\n:::',
        '::: {.content-hidden unless-meta="params.showAnswers"}\nzebra\n:::',
        '::: {.content-hidden when-profile="student"}\nzebra\n:::',
        "{% # 50% zebra {a} %} {% liquid\n # zebra\n echo shown %}",
        "{% unless site.solutions %}{% for a in b %}{% else %} shown {% endfor %}{% else %} zebra"
        "{% endunless %}",
        "{% if a %} shown {% elsif site.solutions %} zebra {% else %} shown {% endif %}",
        "{% if site.solutions %} zebra {% elsif a %} shown {% endif %}",
        "```{asis, eval=FALSE}\nzebra\n```",
        "```{r, echo=params$key}\nzebra\n```\n```{r, include=!params$student}\nzebra\n```",
        '`r if (params$solutions) "zebra"` `r if (!params$solutions) "shown"`',
        '`r if (!long) "<!--"`\n\nzebra\n\n`r if (!long) "-->"`',
        "Write `<!-- homeroom: show all -->`. <!-- zebra -->",
        "::: solution\nzebra\n:::",
        "{% if page.hide_solutions == false %} zebra {% else %} shown {% endif %}",
        "{% if page.hide_solutions != true %} zebra {% endif %}",
        "{% if site.solutions != false %} zebra {% endif %}",
        "{% unless page.hide_solutions == false %} shown {% else %} zebra {% endunless %}",
        "```{r, echo=params$hide_solutions==FALSE}\nzebra\n```\n```{r, echo=!params$solutions}\nshown\n```",
        '::: {.content-visible unless-meta="hide-answers"}\nzebra\n:::',
        "```{only} not student\nzebra\n```",
        '<aside class="notes">zebra</aside>',
        "class: middle\n\nshown\n???\nzebra\n\n---",
        "<!-- homeroom: show all -- after the exam --><!-- not homeroom: show all --> <!-- zebra -->",
        "```python\n# homeroom: show all\n```\n# homeroom: show all\n<!-- zebra -->",
        "<!-- zebra\n<!-- homeroom: show all -->",
        "shown [zebra [1]]{.content-hidden}",
        "```{python}\n#| solution: true\nzebra\n```",
        "```{python}\n#| label: a\n#| include: false\nzebra\n```",
        "```{r plot, echo = F}\nzebra\n```",
        "```{asis, echo=params$solutions}\nzebra\n```",
        "```{ r, echo=FALSE}\nzebra\n```\n``` { r }\nshown\n```",
        "```{ r .hidden }\nzebra\n```",
        "```{r add-solution}\nzebra\n```",
        "```{r}\nshown <- zebra # SOLUTION\n```",
        "```{code-cell} python\n:tags: [a, remove-cell]\nzebra\n```\n% zebra",
        "```{code-cell}\n---\ntags:\n  - remove-input\n---\nzebra\n```",
        "````{solution} a\n```\nzebra\n```\nzebra\n````",
        "```{solution-start} a\n```\nzebra\n```{solution-end}\n```",
        ":::{exercise}\n:hidden:\nzebra\n:::",
        "```{note}\nshown <!-- zebra -->\n```",
        "=== BEGIN MARK SCHEME ===\nzebra\n=== END MARK SCHEME ===",
        "<!-- # BEGIN SOLUTION -->\n```{r}\n# BEGIN SOLUTION\n# END SOLUTION\nzebra\n```\n"
        "<!-- # END SOLUTION -->",
    ],
    Format.LATEX: [
        "5\\% shown\\\\% zebra\n% zebra\nshown",
        "%\\printanswers\n\\begin{solution}[2cm] zebra \\end{solution}",
        r"\begin{solutionorbox}[1in] zebra \end{solutionorbox} \begin{comment} zebra \end{comment}",
        r"\fillin[zebra][2in] \answerline[zebra] shown",
        r"\iffalse zebra \ifx a b \else zebra \fi $a \iff b$ zebra \else shown \fi",
        r"\newif\ifhandout \handouttrue \ifhandout shown \else zebra \fi",
        r"\ifprintanswers zebra \fi \ifdefined\withsolutions zebra \fi",
        r"\def\showsol{0} \ifnum\showsol=1 zebra \fi",
        r"\newtoggle{long} \iftoggle{long}{zebra {zebra}}{shown}",
        r"\setboolean{short}{true} \ifthenelse{\boolean{short}}{shown}{zebra}",
        r"\newcommand{\omitted}[1]{} \omitted{zebra \} zebra} \soln{zebra}",
        r"\newcommand{\red}[1]{\ifsolutions #1\fi} \red{zebra}",
        r"\begin{ExerciseList} \Answer[ref=a] zebra \Exercise shown \Answer zebra \end{ExerciseList}",
        r"\begin{example}\end{example} \begin{Exercise}\end{Exercise} \begin{Answer} zebra \end{Answer}",
        r"\Newassociation{later}{Later}{ans} \begin{later} zebra \end{later}",
        r"\begin{Filesave}{ans} zebra \end{Filesave} \Writetofile{ans}{zebra} \solution{2cm}{zebra}",
        r"\newcommand{\gap}[1][]{\fillin[#1][1cm]} \gap[zebra] \fillin [{$[0, zebra)$}]",
        r"\newcommand{\task} [3] {#1 #3} \task{shown \soln{zebra}}{zebra}{shown}",
        r"\newif\ifkey \def\key#1{\ifkey #1\fi} \newcommand{\also}[1]{\key{#1}} \also{zebra}",
        r"\newenvironment{mine}{\comment}{\endcomment} \begin{mine} zebra \end{mine}",
        r"\let\proof\comment \begin{proof} zebra \end{proof} \let\ifdraft\iffalse shown \ifdraft zebra \fi",
        r"\ifprintanswers \ifcontinuation{zebra}{} \fi \unless\ifsolutions shown \else zebra \fi",
        r"\ifthenelse{\not\boolean{solutions}}{shown}{zebra} \nottoggle{solutions}{shown}{zebra}",
        r"\begin{oplossing} zebra \end{oplossing} \resposta{zebra} \risoluzione{shown}",
        "% zebra\n% BEGIN SOLUTION\nzebra\n% END SOLUTION",
        "<<a, echo=FALSE>>=\nzebra\n@\n<<b>>=\na %in% shown\nzebra # SOLUTION\n@",
        r"\begin{hwsol} zebra \end{hwsol} \begin{shortsolution*} zebra \end{shortsolution*}",
        r"\begin{resolution} shown \end{resolution} \begin{nosolution} shown \end{nosolution}",
        r"\excludecomment{extra} \begin{extra} zebra \end{extra}",
        r"\ifhidesolutions shown \else zebra \fi \ifdefined\noanswers shown \else zebra \fi",
        r"\ifx\teacher\undefined shown \else zebra \fi \ifstudent shown \else zebra \fi",
        "%% homeroom: show all\n% homeroom: show all -- after the exam\n% zebra",
        "\\begin{verbatim}\n% homeroom: show all\n\\end{verbatim} % zebra",
    ],
    Format.CODE: [
        "def shown():\n    ### BEGIN SOLUTION\n    zebra\n    ### END SOLUTION",
        "# homeroom: show all later\nprint('# homeroom: show all')\nzebra # SOLUTION",
        *(
            f"a = {start}\n# homeroom: show all\n{end}\nzebra # SOLUTION"
            for start, end in (('"""', '"""'), ("'", "'"), ("`", "`"), ("<<EOF", "EOF"), ("/*", "*/"))
        ),
        "/* BEGIN HIDDEN TESTS */\nzebra\n/* END HIDDEN TESTS */",
        "shown = zebra # SOLUTION\nzebra(a=1) # SOLUTION\nzebra = 1 # SOLUTION NO PROMPT",
    ],
    Format.HTML: ["<p>shown<!-- zebra --></p>", '<div class="solution" hidden>zebra</div>'],
}
UNCLEAR = {
    Format.MARKDOWN: [
        "{% if site.solutions or a %} zebra {% elsif b %} zebra {% else %} zebra {% endif %}",
        "{% if a %} shown {% elsif site.solutions == 'hidden' %} zebra {% else %} zebra {% endif %}",
        "{% unless site.solutions_hidden %} zebra {% endunless %}",
        "{% if site.hide.answers %} zebra {% else %} zebra {% endif %}",
        "{% if site.role == 'instructor' %} zebra {% endif %}",
        "{% if site.tests %} zebra {% endif %}",
        "{% if page.instructor %} zebra {% endif %}",
        "{% if site.hwsol %} zebra {% endif %}",
        '::: {.content-visible unless-profile="hide"}\nzebra\n:::',
        "{% case site.solutions %}{% when 1 %} zebra {% else %} zebra {% endcase %}",
        '```{r, echo=identical(params$mode, "solution")}\nzebra\n```',
        "```{r, include=reveal}\nzebra\n```",
        '`r ifelse(params$hide_answers, "", "zebra")` `r if (!params$solutions) "" else "zebra"`',
        '::: {.content-hidden when-meta="solutions-off"}\nzebra\n:::',
        "```{only} html and not instructor\nzebra\n```",
    ],
    Format.LATEX: [
        r"\ifnum\correctionvisible = 1 zebra \fi",
        r"\ifsolutionsoff zebra \else zebra \fi",
        r"\ifx\mode\instructormode zebra \else zebra \fi",
        r"\ifnum\value{answers}>0 zebra \fi",
        r"\ifcase\answerlevel zebra \or zebra \else zebra \fi",
        r"\ifthenelse{\boolean{solutions} \OR \boolean{b}}{zebra}{zebra}",
        "\\ifdefstring{\\answermode}{on}%\n{zebra}%\n{zebra}",
        r"\iftoggle{solutionsoff}{zebra}{zebra}",
        r"\ifdefstring{\mode}{solutions}{zebra}{zebra} \IfStrEq{\mode}{instructor}{zebra}{}",
    ],
}
"""Conditions that cannot be evaluated. No branch is shown."""
SOLVED = {"solution": True, "grade_id": "a"}
MARKED = {
    "Calc.java": "class Calc {}",
    "GradedTest.java": '@interface GradedTest { double points() default 1; String visibility() default ""; }',
    "data/Cases.java": "package data; public class Cases { public static int SECRET = 1; }",
    "CalcTest.java": r'''import org.junit.jupiter.api.*;
import data.Cases;
class CalcTest {
    int one = 1, zero = 0;
    java.util.Map<String, Integer> map = java.util.Map.of("SECRET", 1);
    int[] values = {Cases.SECRET, '}', '"', '\''};
    int helper() { return values[0] * map.size(); /* SECRET */ }
    // SECRET
    @Test @GradedTest(points = 5, visibility = "hidden")
    void SECRET1() throws Exception { assert Calc.f(helper()) == one : """
        } " SECRET"""; } // SECRET
    @Test @GradedTest(points = 2) void shown() throws Exception { Calc.f(zero); new String("}"); }
    @Nested class Inner { @GradedTest(visibility = "hidden") @Test void SECRET2() {} }
}''',
}
SOLVED_CODE = "def answer():\n    ### BEGIN SOLUTION\n    return 'zebra'\n    ### END SOLUTION\n"
LINE_FORMS = {
    **dict.fromkeys(("html", "epub"), "<p>{}</p>"),
    **dict.fromkeys(("odt", "odp"), "<text:p>{}</text:p>"),
    **dict.fromkeys(("pptx", "xlsx"), "nothing {}"),
    "docx": paragraph("{}"),
    "rtf": r"{}\par ",
    "py": "# {}",
}
ADA = ("al42", "Ada Lovelace", "4711042")


def code(source, *, has_run=True):
    outputs = [{"output_type": "stream", "name": "stdout", "text": "7"}] * has_run
    return {"cell_type": "code", "metadata": {}, "source": source, "outputs": outputs}


def notebook(*cells):
    return json.dumps({"nbformat": 4, "metadata": {}, "cells": cells}).encode()


def cell(kind: str, source: str, output: str = "", **metadata: Any) -> dict[str, Any]:
    outputs = {"outputs": [{"output_type": "stream", "text": output}]} if output else {}
    return {"cell_type": kind, "source": source.splitlines(keepends=True), "metadata": metadata, **outputs}


HIDDEN_CELLS = [
    [cell("code", HIDDEN[Format.CODE][0], nbgrader={"solution": True}), cell("code", "shown()", "zebra")],
    [cell("markdown", "zebra <!-- a -->", nbgrader={"solution": True})],
    [cell("code", "def f():\n    # YOUR CODE HERE\n    return zebra", "zebra", nbgrader=SOLVED)],
    [cell("code", "a = zebra\n# YOUR CODE HERE", nbgrader=SOLVED)],
    [cell("code", "return zebra\n# YOUR CODE HERE\nraise NotImplementedError()", nbgrader=SOLVED)],
    [cell("markdown", "YOUR ANSWER HERE\n\nzebra", nbgrader=SOLVED)],
    [cell("code", "zebra", nbgrader={**SOLVED, "checksum": "of the stub"})],
    [cell("raw", "# BEGIN SOLUTION"), cell("markdown", "zebra"), cell("raw", "# END SOLUTION")],
    [cell("raw", "# ASSIGNMENT CONFIG\ntoken: zebra"), cell("code", "# HIDDEN\nzebra", "zebra")],
    [cell("code", '""" # BEGIN TEST CONFIG\nhidden: true\n""" # END TEST CONFIG\nzebra')],
    [cell("raw", "# BEGIN TESTS"), cell("code", "animal == zebra"), cell("raw", "# END TESTS")],
    [cell("code", "# to_remove solution\nzebra", "zebra")],
    [cell("markdown", "**SOLUTION:** zebra")],
    [cell("markdown", "zebra", nbgrader={"remove": True})],
    [cell("markdown", "<!-- BEGIN QUESTION -->\nshown")],
    [cell("code", "zebra", "zebra", tags=["remove_cell"]), cell("code", "zebra", tags=["solution"])],
    [cell("code", "zebra", "shown", tags=["remove-input"])],
    [cell("code", "shown", "zebra", tags=["remove-output"])],
]


def with_member(archive: bytes, path: str, content: bytes | str) -> bytes:
    packed = io.BytesIO(archive)
    with zipfile.ZipFile(packed, "a") as target:
        target.writestr(path, content)
    return packed.getvalue()


def reviewed(content: bytes, name: str = "file-1.zip", authors: tuple[str, ...] = ADA) -> bytes:
    parts: list[bytes] = []
    write_anonymous_project(name, content, authors, Output(parts.append))
    return b"".join(parts)
