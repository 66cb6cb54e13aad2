"""Code and the cells that contain it: the markers of nbgrader and Otter, and the options of knitr, Quarto and
MyST."""

import re
from collections.abc import Iterable, Mapping

from documents import fences
from documents.hidden.conditions import hidden_branch, is_for_staff, value_for_students
from documents.hidden.findings import Findings, RemovedPart
from documents.hidden.markers import marker_in_code, marker_in_template
from documents.hidden.scanner import Scanner

CODE_STUB = "YOUR CODE HERE"
ANSWER_STUB = "YOUR ANSWER HERE"
REGIONS = {
    "SOLUTION": RemovedPart.SOLUTION,
    "MARK SCHEME": RemovedPart.SOLUTION,
    "HIDDEN TESTS": RemovedPart.TEST,
}
REGION_START = r"^[ \t]*+(?P<sign>[^\w\n`]{0,40}?)BEGIN (?P<region>SOLUTION|MARK SCHEME|HIDDEN TESTS)\b.*"

_MARKER = re.compile(
    rf"(?i:{REGION_START})"
    r"|^(?P<prompt>.{0,80}[\"'];? ?# ?(?:BEGIN|END) PROMPT)[ \t]*$"
    r"|^(?P<code>.*)# ?(?P<ending>SOLUTION(?: NO PROMPT)?|SEED)[ \t]*$",
    re.MULTILINE,
)
_ASSIGNED = re.compile(r"[ \t]*+(?:[\w.,$ \[\]\"']++(?:=(?!=)|<-) ?)?")
_HIDDEN_TEST = re.compile(r"\s*#+ ?(?:HIDDEN|(?i:hidden test))[ #]*$", re.MULTILINE)
_HIDDEN_SETTING = re.compile(r"^[ \t]*hidden: *true", re.MULTILINE | re.IGNORECASE)
_IGNORED = re.compile(
    rf"\s*(?:{fences.BACKTICKS}\w*\n)?(?:## ?ignore ?##|# ?assignment config|begin assignment\n)", re.I
)
_OPTION_LINE = re.compile(r"(?:(?:#|//|--|%%)\| ?|:)(.*)")
_OPTION = re.compile(r"(?<![\w.-])([\w.-]++) *+[:=] *+(\[[^\[\]]*\]|(?:\n *- .*)+|[^,}\n]*)")
_SETUP_LINE = re.compile(
    r"\s*(?:$|#\||\)|import |from \S+ import |(?:\w+::)?"
    r"(?:library|require|p_load|options|opts_\w+\$set|theme_set|set\.seed|include_graphics)\("
    r"|(?:(?:fig|out)\.\w+|echo|eval|message|warning|error|comment|collapse|cache|dpi) ?=)"
)
_GRAPHICS = re.compile(r"""^[ \t]*+(?:knitr::)?include_graphics\(\s*+(?:path ?= ?)?["']([^"'\n]++)""", re.M)
_ALWAYS = re.compile(
    r"|true|t|yes|fenced|(?:!expr )?!?(?:knitr::)?is_(?:html|latex)_output\(\)?", re.IGNORECASE
)
"""A condition on the format hides nothing: some readers see the content."""
_SET_DEFAULTS = re.compile(r"opts_chunk\$set\(")
_PARENTHESES = r"""(?P<open>\()|(?P<close>\))|#.*|"[^"\n]*+"|'[^'\n]*+'"""
_SWITCH = re.compile(r"\b(echo|include|eval) *+= *+([^,)\n#]*[^,)\s#])")
_HIDES_CODE = re.compile(r"(?:false|f|no)$|(?:!expr )?[-(\[ ]*+(?:c\(|seq|\d)", re.IGNORECASE)
"""A value of `echo` or `include`. Numbers choose expressions, which only R can count, so they hide all."""
_SHOW_ALL = "homeroom: show all"
_COMMENT_OR_STRING = re.compile(
    rf"(?P<show_all>^[ \t]*+(?:#|//|--|%) ?{_SHOW_ALL}[ \t]*+$)"
    r"|(?P<comment>#|//|^[ \t]*+(?:--|%(?!\{))).*"
    r"""|(?s:(?P<quote>"{3}|'{3}|["`])(?>(?:\\.|(?!(?P=quote)).)*)(?:(?P=quote)|\Z)|/\*.*?(?:\*/|\Z))"""
    r"""|(?<![\w)\]])'(?>(?:\\.|[^'])*)'?|(?s:<<[-~]?["']?(?P<end>[A-Za-z_]++).*?(?:^[ \t]*+(?P=end)$|\Z))""",
    re.MULTILINE,
)
"""A string that is never closed takes the rest of the file."""
_TO_REMOVE = re.compile(r"\s*# ?to_remove\b")
_REMOVING_TAGS = frozenset({"remove-cell", "remove-input", "hidden"})


def filter_source_file(text: str, findings: Findings) -> str:
    """Filters a file or a notebook's cell, whose comments are the author's own."""
    for token in _COMMENT_OR_STRING.finditer(text) if _SHOW_ALL in text else ():
        findings.shows_all |= bool(token["show_all"])
        if _SHOW_ALL in token[0] and not (token["show_all"] or token["comment"]):
            findings.unclear = findings.unclear or _SHOW_ALL  # its author may expect it to count
    shown = filter_code(text, findings)
    findings.add_marker(marker_in_template(shown))
    return shown


def filter_code(text: str, findings: Findings) -> str:
    """Replaces solutions by a placeholder, and removes hidden tests."""
    scanner = Scanner(text, findings)
    has_end = re.search(r"(?im)end (?:solution|hidden tests)[ #*/]*$", text)
    has_solutions = "SOLUTION" in text
    for marker in scanner.tokens(_MARKER):
        if marker["region"]:
            is_comment = marker["sign"].strip() and not set(marker["sign"]) & set("\"'")
            # "Begin solution of the system" is an ordinary comment.
            if is_comment and (marker["region"].isupper() or has_end):
                cut_region(scanner, marker, _code_stub(marker))
        elif marker["prompt"]:
            scanner.cut(*marker.span(), None)
        elif has_solutions and marker["code"].strip("# \t"):
            target = _ASSIGNED.match(marker["code"]) if marker["ending"] == "SOLUTION" else None
            scanner.cut(*marker.span(), RemovedPart.SOLUTION, f"{target[0]}..." if target else "")
    shown = scanner.result()
    findings.add_marker(marker_in_code(shown))
    return shown


def _code_stub(marker: re.Match[str]) -> str:
    """The marker's line with other words, so that it is a comment in every language."""
    line = re.sub("(?i)BEGIN SOLUTION", CODE_STUB, marker[0])
    return "" if "NO PROMPT" in line else re.sub("#+", "#", line)


def cut_region(scanner: Scanner, marker: re.Match[str], stub: str) -> None:
    """Removes the lines from a match of REGION_START to its END. `stub` replaces a solution."""
    name = marker["region"].upper()
    _, end = scanner.closing(rf"(?i)(?P<open>BEGIN {name}\b)|(?P<close>END {name}\b.*)")
    scanner.cut(marker.start(), end, REGIONS[name], stub if name == "SOLUTION" else "")


def options_of(code: str, header: str = "") -> dict[str, str]:
    """The options in the header of a chunk, and in its first lines."""
    lines = [header]
    if code.startswith("---\n"):
        lines.append(code.partition("\n---")[0])
    for line in code.lstrip().split("\n"):
        if not (option := _OPTION_LINE.match(line.strip())):
            break
        lines.append(option[1])
    found = _OPTION.findall("\n".join(lines))
    return {name.lower(): value.partition("#")[0].strip(" \"'") for name, value in found}


def _hidden_by_switch(value: str) -> RemovedPart | None:
    """The kind of part that a value of `echo` or `include` hides, unless it is a literal. A variable is
    unclear whatever its name, since it can be set from any other."""
    if _ALWAYS.fullmatch(value) or _HIDES_CODE.match(value):
        return None
    return RemovedPart.UNCLEAR if value_for_students(value) is None else hidden_branch(value)


def chunk_defaults(code: str) -> dict[str, str]:
    """The options that the code sets with `opts_chunk$set` and that can hide later chunks."""
    scanner = Scanner(code, Findings())
    defaults: dict[str, str] = {}
    for call in scanner.tokens(_SET_DEFAULTS):
        scanner.position = scanner.closing(_PARENTHESES)[1]
        defaults.update(_SWITCH.findall(code, call.end(), scanner.position))
    return defaults


def chunk_pictures(code: str, options: Mapping[str, str]) -> list[str]:
    """The addresses of the pictures that a chunk of R certainly shows."""
    is_conditional = re.search(r"\b(?:if|function) *\(", code)
    return _GRAPHICS.findall(code) if _shows_output(options) and not is_conditional else []


def _shows_output(options: Mapping[str, str]) -> bool:
    is_hidden = options.get("output") == "false" or options.get("fig.show", options.get("fig-show")) == "hide"
    return not is_hidden and all(_ALWAYS.fullmatch(options.get(name, "")) for name in ("include", "eval"))


def hidden_cell(code: str, options: Mapping[str, str], tags: Iterable[str] = ()) -> RemovedPart | None:
    """The kind of hidden part, or None if students get the cell's source. A cell that only loads libraries
    stays, since students need it to run the file."""
    tags = {tag.replace("_", "-") for tag in (*tags, *re.findall(r"[\w-]+", options.get("tags", "")))}
    switches = [options.get(name, "") for name in ("include", "echo")]
    names = [name for name, value in options.items() if value.lower() in {"true", "t"}]
    # An "answer" tag marks where students write.
    names += [tag for tag in tags if "answer" not in tag]
    is_solution = any(map(is_for_staff, names)) or options.get("label", "").endswith("-solution")
    if is_solution or _TO_REMOVE.match(code):
        return RemovedPart.SOLUTION
    if part := next(filter(None, map(_hidden_by_switch, switches)), None):
        return part
    if _HIDDEN_TEST.match(code) or ("BEGIN TEST CONFIG" in code and _HIDDEN_SETTING.search(code)):
        return RemovedPart.TEST
    is_hidden = tags & _REMOVING_TAGS or any(map(_HIDES_CODE.match, switches)) or _IGNORED.match(code)
    if options.get("context") in {"setup", "output"}:  # in webR and Shiny
        is_hidden = True
    shows_only_a_file = "child" in options or (is_hidden and "include_graphics(" in code)
    if shows_only_a_file and not _shows_output(options):
        return RemovedPart.CELL
    return RemovedPart.CELL if is_hidden and not all(map(_SETUP_LINE.match, code.split("\n"))) else None
