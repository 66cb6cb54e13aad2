"""Valid files that use many features of their formats."""

MARKDOWN = """---
title: "Raft"
---
# Leaders ##

A *leader* is **elected**, see [the paper](raft.pdf) and ![a term](term.png). It needs $n/2 + 1$ `votes`.
<!-- a remark --> <b>Terms</b> grow[^1].

1. first
   - second

> quoted

| role | votes |
|---|--:|
| leader | 3 |

```python
x = 1
```

Logs
====
::: {.callout-note}
{% include note.html %} {{ site.title }}
:::
"""
HTML = """<html><head><meta charset="utf-8"><title>Raft</title></head><body><h1>Leaders</h1>
<!-- a remark --><p style="color: red">One <b>leader</b><br>for x<sup>2</sup> &amp; each term.</p>
<ol start="3"><li>first<ul><li>second</li></ul></li></ol><pre>x = 1</pre><div hidden>no</div>
<table><tr><th colspan="2">role</th></tr><tr><td rowspan="2">leader</td><td>3</td></tr></table>
<math><mfrac><mi>n</mi><mn>2</mn></mfrac></math></body></html>
"""
LATEX = r"""\documentclass[12pt]{article}
\newcommand{\term}[1]{\emph{#1}}
\def\half{n/2}
\begin{document}
\section{Leaders} % a remark
A \term{leader} needs $\frac{n}{2} + 1$ votes, not \half.
\begin{itemize} \item first \end{itemize}
\begin{tabular}{ll} role & 3 \\ \end{tabular}
\begin{verbatim}
x = 1
\end{verbatim}
\iffalse no \else yes \fi
\begin{solution} 42 \end{solution}
\end{document}
"""
HIDDEN_LATEX = r"""\documentclass[answers]{exam} \noprintanswers
\newif\ifsol \solfalse \newtoggle{answers} \excludecomment{hint}
\newcommand{\sol}[1]{\ifsol #1\fi}
\iftoggle{answers}{42}{\verb|x|} \sol{42} \ifnum\answers=1 42 \fi
\CorrectChoice \fillin[42] \url{a%20b}
<<votes>>=
x <- 1
@
"""
HIDDEN_MARKDOWN = """{% if site.solutions %}42{% else %}?{% endif %} {% comment %}42{% endcomment %}
{% raw %}[42]{.solution}{% endraw %} {::comment}42{:/}
[//]: # (a remark)
::: {.content-visible when-profile="solution"}
42
:::
```{r votes, echo=FALSE}
#| include: false
x <- 1 # SOLUTION
```

% A remark

    <p><!-- an example --></p>
```{note}
:class: dropdown
<!-- BEGIN SOLUTION -->42<!-- END SOLUTION -->
```
"""
FIGURES = r"""# Trees {#trees}
![A tree](a.png){width=50%} <img alt="b" src="/b.png"> <a href="c.html">c</a> {doc}`d <e>` $\frac{a}{b}$
{{< include figures.md >}}
````{note}
```{figure} {{ "a.png" | relative_url }}
:name: tree
```
````
| a | b |
|---|---|
| [c](d.md) | e |
"""
EXERCISES = """Sheet 1: Votes
===
Name: ____ Time allowed: 90 minutes

**Problem 1.** (10 points) Who leads?
(a) Solution: a server.
"""
CODE = (
    '"""Votes."""\n\ndef majority(n):\n    ### BEGIN SOLUTION\n    return n // 2 + 1\n    ### END SOLUTION\n'
)
NOTEBOOK = r"""{"nbformat": 4, "metadata": {}, "cells": [
{"cell_type": "markdown", "metadata": {"tags": ["remove-cell"]}, "source": ["# Leaders\n", "One each."]},
{"cell_type": "code", "metadata": {"nbgrader": {"solution": true, "points": 2}},
"source": "x = 1\n### BEGIN SOLUTION\ny = 2\n### END SOLUTION\n",
"outputs": [{"output_type": "stream", "text": ["3"]}]}]}
"""
SUBTITLES = "WEBVTT\n\n1\n00:00:01.000 --> 00:00:04.000\n<v Ada>One {\\an8}leader.\n"

WORD = """<w:document xmlns:w="http://schemas.openxmlformats.org/wordprocessingml/2006/main"><w:body>
<w:p><w:r><w:t>1. Who leads?</w:t></w:r></w:p>
<w:p><w:pPr><w:numPr><w:ilvl w:val="0"/><w:numId w:val="1"/></w:numPr></w:pPr>
<w:r><w:t>a. a client</w:t></w:r></w:p>
<w:p><w:r><w:rPr><w:b/></w:rPr><w:t>*b. a server</w:t></w:r></w:p></w:body></w:document>
"""
OPEN_DOCUMENT = """<o:document-content xmlns:o="urn:oasis:names:tc:opendocument:xmlns:office:1.0"
xmlns:t="urn:oasis:names:tc:opendocument:xmlns:text:1.0"><o:body><o:text>
<t:h t:outline-level="1">Leaders</t:h><t:p>One<t:s t:c="2"/><t:span>leader</t:span></t:p>
<t:list><t:list-item><t:p>first</t:p></t:list-item></t:list></o:text></o:body></o:document-content>
"""
WORKSHEET = """<worksheet xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main"><sheetData>
<row r="1"><c r="A1" t="inlineStr"><is><t>name</t></is></c><c r="B1"><v>1.5</v></c></row>
<row r="2"><c r="A2" t="b"><v>1</v></c><c r="B2" s="0"><f>B1</f><v>7</v></c></row></sheetData></worksheet>
"""

ROSTERS = (
    'username,name,role,section\nada,"Lovelace, Ada",student,A\nlinus,Linus,student,A and B\n',
    "sep=;\nLast name;First name;Student ID;Email\nGarcía López;José;0047110;jgarcia@school.example\n",
)
GRADES = (
    "Student,SIS Login ID,Work A1 (A1),Work A2 (A2)\n Points Possible,,20,20\nAda,ada,13.5,EX\n",
    "username;assignment;points;feedback;version\nada;A1;7,5;'=Good;2\nlinus;A2;15;;2\n",
)
QUIZ = """Who leads? (2 points)
- a client
* a `server`
> It was elected.

How long?
= 150 ± 0.5 ms

Its name?
= Raft
"""
TEXT2QTI = """Quiz title: Raft
% a comment
GROUP
1.  Who leads? <!-- `b` -->
    Choose one.
... See week 2.
a)  a client
*b) a server
END_GROUP
2.  How long?
=   [1, 2]
3.  Why?
____
"""
MARKDOWN_QUIZ = """# Raft

## 1. Who **leads**?

```python
x = 1
```

- [ ] a client
- [x] a [server](raft.md)
"""

COURSE_FILE = """start = 2027-02-01
breaks = [2027-03-29]
opens = "mon 9:00"
ignore = ["week*/todo.md"]
late_days = 5
letters = "A 90, B 80, F"
[[group]]
name = "Work"
weight = 100
[[material]]
file = "week*/notes.md"
opens = "+2w"
[[assignment]]
file = "week01/homework.md"
points = 10
due = "week 3 fri 18:00 +1w"
cutoff = "+10d"
late = "10%/day"
rubric = "code:8, style:2"
group = "Work"
[[announcement]]
text = "Welcome"
at = "2027-02-19 18:00"
"""
PATHS = (
    "week01/notes.md\nWeek 2 - Logs/02_slides.v2.md\nweek03/hw1-solution.py\nmaterials/a b.txt\nREADME.md\n"
)


RESULTS_JSON = """{"output": "<p>a &lt; b</p>", "output_format": "html", "visibility": "hidden", "tests": [
{"name": "sum", "number": "1.1", "score": 0.5, "max_score": 2, "output": "Test Failed: 1 != 2"}]}"""
JEST_JSON = """{"testResults": [{"name": "a.test.js", "message": "", "assertionResults": [
{"fullName": "a", "status": "failed", "failureMessages": ["Expected: 1"]}]}]}"""
CATCH_XML = """<Catch><TestCase name="a"><Expression success="false"><Original>f()</Original></Expression>
<OverallResult success="false"/></TestCase></Catch>"""
GRADED_NOTEBOOK = """{"cells": [{"cell_type": "code", "source": ["# BEGIN HIDDEN TESTS", "assert f()"],
"metadata": {"nbgrader": {"grade": true, "grade_id": "a"}}}]}"""
JUNIT_XML = """<?xml version="1.0"?><testsuite><testcase classname="A" name="sum">
<failure message="1 != 2&#10;">trace &#x1b;</failure></testcase><testcase><skipped/></testcase></testsuite>"""
PYTEST_EVENTS = """["collected", "a.py::sum", "", ""]
["started", "a.py::sum", "", ""]
["failed", "a.py::sum", "assert 1 == 2", "trace"]
"""

CLASS_FILE = (
    "\xca\xfe\xba\xbe\0\0\0\x3d\0\x08"
    "\1\0\4Mark\7\0\1\1\0\5value\1\0\x11AnnotationDefault"
    "\1\0\x19RuntimeVisibleAnnotations\1\0\x08LWeight;\3\0\0\0\2"
    "\x26\0\0\2\0\2\0\0\0\0"
    "\0\1\4\1\0\3\0\3\0\1\0\4\0\0\0\6[\0\1s\0\1"
    "\0\1\0\5\0\0\0\x0b\0\1\0\6\0\1\0\3I\0\7"
)
"""These are the bytes of an annotation Mark that has a default and is annotated with @Weight(2)."""
