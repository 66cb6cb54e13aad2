"""Finds markup that marks solutions in what is left for students. A sentence about them marks nothing.

The filters know a few tools. Other tools and the author's own scripts have markers whose effect is not known,
so nothing is removed here: the bot asks before it publishes such a file.
"""

import re
from collections.abc import Iterator

from documents import fences
from documents.hidden.conditions import (
    CORRECTION,
    SOLUTION,
    is_sensitive,
    mentions_secrets,
    value_for_students,
    words_of,
)

SHORT_COMMENT_LINES = 3
LINE_CHARACTERS_MAX = 300
"""So much is read before and after a suspicious word."""

_CUTTING = "strip|cut|remove|hide|hidden|secret|omit|exclude"
_SUSPICIOUS = re.compile(
    rf"{SOLUTION}|{CORRECTION}|instructor|teacher|staff|student|test|(?:sols?|ans)(?![a-z])|key"
    r"|dozent|lehrer|enseignant|spoiler|before|distribut|tutor|grader|(?:\b|_|is|for)tas?\b"
    rf"|{_CUTTING}|master|sorry|!!"
)
"""Finds the few lines that are worth a closer look, in lower case."""
_OPENING = re.compile("begins?|starts?|hide|hidden|remove|strip|secret|private|only")
_AROUND_SUBJECT = re.compile(
    f"{_OPENING.pattern}|show|click|reveal|see|view|expand|the|to|for|of|my|model|sample|reference|possible"
    "|suggested|correct|exercise|ex|task|problem|question|part|challenge|aufgabe|block|region|code|cell|key"
    "|notes?|tests?|hw|homework|pset|lab|title|name|below|follows"
)
"""A marker has no other words, unlike "your answer here" and "the solution of the system"."""
_BEGINNING = frozenset({"begin", "begins", "start", "starts"})
_CAPITALS = re.compile(r"\W*+(?:[A-ZÄÖÜ]{3,}+[ _]?)++(?=[(,–-]| ?(?:for|to|of|part|zu|für)\b|\d)")
_PEOPLE = re.compile("instructors?|teachers?|staff")
_PLACEHOLDER = re.compile(
    r"(?i)[\W_]*+(?:$|pass$|raise NotImpl)|.*\b(?:your|todo|(?:here|hier)(?!'s| ist?\b| are| we))\b"
)
_GAP = re.compile(r"(?:[\w., ]++(?:=|<-)|return)? ?(?:\.{3}|_{3,}|None|NULL|NA);?(?: ?#.*)?")
_FOR_A_SCRIPT = re.compile(
    rf"(?i)\W*+(?:(?:begin|start)[\W_]*+(?:{_CUTTING})|(?:{_CUTTING})[\W_]*+(?:begin|start)|master only)\W*+"
    rf"|\s*+(?:<(?:{_CUTTING})\b.*>|<!!.*|!!|(?:inline )?sorry)\W*+"
)
"""Comments that tell the author's script what to cut, without naming a solution."""


_FOR_STAFF = re.compile(
    r"\b(?:instructor|teacher|staff|ta|tutor|grader)'?s?[ _-](?:eyes )?(?:only|version|copy)\b"
    r"|\b(?:only for|note (?:to|for)) (?:the )?(?:instructor|teacher|staff|ta|tutor|grader)s?\b"
    r"|\b(?:not (?:for|show|give)|(?:hid(?:e|den)|remove|strip|delete) .{0,30}?(?:from|for))"
    r" .{0,20}?students?\b"
    r"|\b(?:remove|delete|strip|hide|cut)\b.{0,40}"
    r"\bbefore (?:we |you )?(?:releas|publish|post|distribut|handing out)"
)
_COMMENT = re.compile(
    r"(?:(?:^|\s|(?<=[;)])(?=[#/]))(?:#|//|/\*|\(\*|[{/]-|--|%|;|<!--|[*!](?= ))|^\.\.(?= [^:]*+$))"
    r"[#/*%;@|-]*+(?P<text>.*)"
)
_BLOCK_COMMENT = re.compile(r"(?s)(?<!\S)(?:[/(]\*++|[{/]-++|%\{|#=)!?\s.*?(?:\*[/)]|-[}/]|%\}|=#|\Z)")
_DOCSTRING = re.compile(r"""(?s)("{3}|'{3})(.*?)(?:\1|\Z)""")
_PUNCTUATION = re.compile(r"(?m)^[ \t]*+\* |(?<=\w) (?:-{2,3}|[%;!]) (?!BEGIN|START|END\b|SOL|ANS|HID|KEY)")
"""Bullets and dashes, which would begin a comment in code."""
_CODE_CONDITION = re.compile(
    r"^\s*+(?:#(?:el)?if\w*+|# ++(?:el)?if(?:n?def| !?defined)|#!?\[cfg|ifn?(?:def|eq)\b)"
    r"(?P<condition>(?!.*_H(?:PP)?_*\s*$).*)"
    r"|\b(?:if|ifelse|unless)\b.{0,80}?(?P<name>params[$.]\w++|\b(?i:show|hide|with)_?\w++"
    r"|\b(?:SOLUTION|INSTRUCTOR|TEACHER)\w*+)"
)
_LIQUID = re.compile(r"\{%-?\s*+(?:if|unless|els?if|case|when)\b(?P<condition>[^%]*?)-?%\}")
"""Also Jinja. Only the filters of Markdown and HTML evaluate it."""
_TEMPLATES = (
    # Handlebars and Hugo, ERB and PHP
    re.compile(r"\{\{[-# ]*+(?:if|unless|with)\b(?P<condition>[^}]*+)"),
    re.compile(r"<(?:%|\?php)[-\s]*+(?:if|unless)\b(?P<condition>[^>]*+)"),
    # Any other tool that puts a sign before its conditions, such as @if(…), $if(…)$ and <c:if …>
    re.compile(
        r"(?i)(?:(?:^|\s)[@$!%.\[<]++[#!]?|<\w++:)(?:if(?:n?def)?|unless|only)\b(?P<condition>[^>\]]*+)"
    ),
)
_MARKUP = _TEMPLATES + tuple(
    map(
        re.compile,
        (
            # Liquid and Jinja, Hugo, Handlebars
            r"\{\{-? ?(?P<name>[\w.]++) ?\(",
            r"\{%-?\s*+(?!if|unless|els|end|for|link|post_url)(?P<name>[^%\"']*+)",
            r"\{\{[<%#]\s*+(?!(?:rel)?ref|include|var|meta)(?P<name>[^\s}]++)(?P<title>[^}]*+)",
            # A line of its own in an unknown notation, such as [SOLUTION] or BEGIN ANSWER
            r"^\s*+(?:[\[{@%;=~]|//|<<|--|(?i:(?=begin|start)))(?P<title>[^()]{1,60})$",
            # HTML and XML
            r"\s(?:(?:v|x|ng)-(?:if|show)|\*ngIf)=[\"'](?P<condition>[^\"']*+)",
            r"^\s*+<(?P<name>[A-Za-z][\w:-]*+)[ >]",
            r"<[A-Za-z][^<>]*?\s(?:class=[\"']?(?P<name>[^\"'<>=]*+)|(?P<title>data-[\w-]++))",
            r"(?<=\s)(?!href|src|placeholder)[\w-]++=(?P<title>\"[^\"]*+|'[^']*+|[^\s<>]*+)(?=[^<>]*+>)",
            r"<(?:summary|button)\b[^<>]*+>(?:\s*+<[^<>]*+>){0,3}(?P<title>[^<>]*+)",
            # Fences, chunks and their options, attributes, admonitions
            rf"^[\s>]*+(?:{fences.MARKS}\s*+|(?=\{{:))"
            r"(?P<name>\{[^}]*+\}?|\S++)(?P<title>.*)",
            r"^\s*+(?:#\| ?|:(?!label))(?:class(?:es)?|tags|label|eval|output|results):(?P<name>.*)",
            r"^\s*+#\| ?(?P<name>[\w.-]++):",
            r"^[\s>]*+(?:!!!|\?\?\?\+?|\[!|===(?= \")|///) ?(?P<name>[\w-]*+)(?P<title>.*)",
            r"\b(?:title|summary|code-summary)[=:] ?[\"'](?P<title>[^\"']*+)[\"'].*\}",
            # reStructuredText, Org, AsciiDoc, Typst, LyX
            r"^\s*+(?:\.\. (?:only|ifconfig)::|ifn?(?:def|eval)::|#if\b)(?P<condition>.*)",
            r"^\s*+\.\. (?P<name>[\w:-]+)::(?P<title>.*)",
            r"^\s*+(?:(?i:#\+begin_)|\[\.|\\begin_layout |\\begin_inset \w++ |#(?=\w++[\[(]))"
            r"(?P<name>[\w-]++)",
            r"^\*++ .*\s(?P<name>:[\w:]+:)\s*$",
        ),
    )
)
_LATEX = re.compile(r"\\(?:begin\{|if)(?P<name>\w++)")
_LATEX_VERSIONS = re.compile(
    r"\\(?:(?:opt|(?:un)?tagged|begin\{(?:un)?taggedblock\})\{|(?:only|mode)<)(?P<condition>[^{}<>]*+)"
)
"""The packages optional and tagging, and the modes of Beamer."""
_LATEX_ARGUMENTS = re.compile(r"(?!.*\\(?:re)?new|\s*+\{).*?\\begin\{(?!frame)\w++\*?\} ?([\[{].*[\]}])")
"""The arguments of an environment, unless that is part of a definition. A slide's title marks no part."""
_HIDDEN_EXERCISE = re.compile(
    r"\.\. exercise::.{0,200}+(?:\n[ \t]++:.{0,200}+){0,9}\n[ \t]++:hidden:"
    # The questions of Runestone contain their keys.
    r"|\.\. (?:mchoice|fillintheblank|parsonsprob|clickablearea|dragndrop)::"
    r"|\.\. activecode::(?=(?s:.{0,5000}?)\n[ \t]++====\n)"
    # Sphinx and its extensions do not show these.
    r"|(?i::instructoronly:|:suppress:|:include-source: false)"
    r"|\.\. only:: ++(?!(?:not |\()*(?:builder_|format_)?(?:html|latex|pdf|epub|text|man)\b).*"
)
_UNDERSTOOD = re.compile(
    r"\b(?:echo|include|(?:when|unless)-\w++) ?= ?[^,}]*+|\b(?:fig|tbl|eq|sec)-[\w-]++"
    r"|\"[^\" ]*+ [^\"]*+\"|'[^' ]*+ [^']*+'"
)
"""Conditions that the filters have evaluated, the labels of figures, and captions."""


def is_marker(phrase: str) -> bool:
    """Whether the phrase only announces a solution, as "BEGIN ANSWER" and "Show the solution" do."""
    words = [word for word in words_of(phrase[:LINE_CHARACTERS_MAX]) if len(word) > 1]
    subjects = [word for word in words if not _AROUND_SUBJECT.fullmatch(word)]
    is_a_heading = len(words) == 1 and _PEOPLE.fullmatch(words[0])
    return mentions_secrets(" ".join(words)) and all(map(mentions_secrets, subjects)) and not is_a_heading


def _begins_region(line: str) -> bool:
    """Whether a removed comment begins with a marker such as "begin answer", whatever follows that."""
    words = words_of(line)
    openings = (words[:2], words[:3])
    return any(is_marker(" ".join(each)) and _BEGINNING.intersection(each) for each in openings)


def _capitals_of(label: str) -> str:
    """Returns "SOLUTION" for "SOLUTION for the second pond". "ANSWER the question" has no such label."""
    found = _CAPITALS.match(label)
    return found[0] if found else ""


def is_placeholder(text: str) -> bool:
    """Whether the text only shows students where to write."""
    return all(_PLACEHOLDER.match(line[:LINE_CHARACTERS_MAX]) for line in text.split("\n"))


def is_gap(line: str) -> bool:
    """Whether a line of code only shows students where to write."""
    return is_placeholder(line) or bool(_GAP.fullmatch(line))


def marker_in_comment(comment: str) -> str:
    """The line of a removed comment that marks a solution outside it; empty if there is none."""
    lines = [line[:LINE_CHARACTERS_MAX] for line in comment.split("\n") if re.search(r"\w", line)]
    if not lines or re.search(r"\\(?!begin)", lines[-1]):
        return ""  # a command that is switched off
    if (
        is_marker(lines[-1])
        or is_marker(_capitals_of(lines[-1]))
        or _begins_region(lines[-1])
        or _FOR_A_SCRIPT.fullmatch(lines[-1])
    ):
        return lines[-1]
    # A long comment is text that was set aside. Only its end can announce what follows.
    words = " ".join(lines if len(lines) <= SHORT_COMMENT_LINES else lines[-1:])
    return words if _FOR_STAFF.search(words.lower()) else ""


def marker_in_markup(text: str) -> str:
    """The first line with markup that mentions solutions; empty if there is none."""
    for line, _ in _suspicious_lines(re.sub(r"\{\{-?\s++", "{{ ", text)):
        left = _LIQUID.sub(lambda tag: tag[0] * (value_for_students(tag["condition"]) is None), line)
        if _has_markup(left, (_LIQUID, *_MARKUP)):
            return line
    return ""


def marker_in_template(text: str) -> str:
    """The first line with a template's condition that mentions solutions; empty if there is none."""
    return _first_line_with(text, (_LIQUID, *_TEMPLATES))


def marker_in_latex(text: str) -> str:
    """The first line that is only for a version with solutions; empty if there is none."""
    lines = (line for line, _ in _suspicious_lines(text))
    return next(
        (line for line in lines if _has_markup(line, (_LATEX_VERSIONS, *_TEMPLATES)) or _has_title(line)), ""
    )


def marker_in_code(text: str) -> str:
    """The first line with a comment or a switch that marks a solution; empty if there is none."""
    signed = _BLOCK_COMMENT.sub(lambda block: re.sub(r"\n(?![ \t]*+\*)", "\n* ", block[0]), text)
    for line, following in _suspicious_lines(signed):
        if _has_markup(line, (_CODE_CONDITION,)) or _marks_code(line, following):
            return line
    # A docstring describes the task and its variables, so only a label such as "Solution:" counts.
    for line, following in _suspicious_lines("\n...\n".join(each[2] for each in _DOCSTRING.finditer(text))):
        label = line.strip().partition(":")[0]
        if label[:1].isupper() and is_marker(label) and _marks_code(f"# {line}", following):
            return line
    return ""


def marker_in_prose(text: str) -> str:
    """The first marker in plain text or reStructuredText; empty if there is none."""
    return marker_in_any_text(_PUNCTUATION.sub(" ", text))


def marker_in_any_text(text: str) -> str:
    """The first marker in a kind of file that no filter reads; empty if there is none."""
    if exercise := _HIDDEN_EXERCISE.search(text):
        return exercise[0]
    return _first_line_with(text, (_LIQUID, *_MARKUP, _LATEX, _LATEX_VERSIONS)) or marker_in_code(text)


def _first_line_with(text: str, patterns: tuple[re.Pattern[str], ...]) -> str:
    return next((line for line, _ in _suspicious_lines(text) if _has_markup(line, patterns)), "")


def _suspicious_lines(text: str) -> Iterator[tuple[str, str]]:
    """The lines that may have a marker, each with the next one that has text. Long lines come in parts."""
    position, lower = 0, text.replace("İ", "i").lower()  # keeps the positions
    while word := _SUSPICIOUS.search(lower, position):
        before = text[max(0, word.start() - LINE_CHARACTERS_MAX) : word.start()].rpartition("\n")[2]
        rest, is_whole, after = text[word.start() : word.start() + LINE_CHARACTERS_MAX].partition("\n")
        position = max(word.end(), word.start() + (len(rest) if is_whole else len(rest) // 2))
        yield before + rest, after.lstrip(" \t\r\n#/*%=-").partition("\n")[0]


def _has_markup(line: str, patterns: tuple[re.Pattern[str], ...]) -> bool:
    for pattern in patterns:
        for found in pattern.finditer(line):
            name, title, condition = (
                found.groupdict().get(key) or "" for key in ("name", "title", "condition")
            )
            if mentions_secrets(_UNDERSTOOD.sub("", name)) or is_marker(title) or is_sensitive(condition):
                return True
    return False


def _has_title(line: str) -> bool:
    """Whether an argument or an option of a LaTeX environment calls it a solution."""
    arguments = _LATEX_ARGUMENTS.match(line)
    parts = re.split(r"[\[\]{},=]", re.sub(r"\\\w++", " ", arguments[1])) if arguments else []
    return any(map(is_marker, parts))


def _marks_code(line: str, following: str) -> bool:
    comment = _COMMENT.search(line)
    if comment is None:
        return False
    label, _, answer = comment["text"].partition(":")
    if is_marker(capitals := _capitals_of(label)) and not line[: comment.start()].strip():
        label = capitals
    if not is_marker(label):
        return bool(_FOR_A_SCRIPT.fullmatch(comment["text"]) or _FOR_STAFF.search(comment["text"].lower()))
    if any(map(_OPENING.fullmatch, words_of(label))):
        # `regions` judges the rest of a region that begins with a gap.
        return not (following and is_gap(following) and _BEGINNING.intersection(words_of(label)))
    if line[: comment.start()].strip():
        # After code, "# solution" usually says what a variable is.
        return label.isupper() or "@" in comment[0]
    is_a_name = all(map(_PEOPLE.fullmatch, words_of(label)))
    return not is_a_name and not is_placeholder(answer.strip(" \t\r*/)}-") or following)
