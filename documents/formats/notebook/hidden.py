"""Hidden parts of Jupyter notebooks."""

import hashlib
import json
import re
from collections.abc import Iterator
from typing import Any
from urllib.parse import unquote

from documents import fences
from documents.formats.notebook.cells import Cell, opened, source_key, source_of
from documents.hidden.code import (
    ANSWER_STUB,
    CODE_STUB,
    filter_source_file,
    hidden_cell,
    options_of,
)
from documents.hidden.conditions import mentions_secrets
from documents.hidden.css import sheets_in
from documents.hidden.findings import Findings, RemovedPart
from documents.hidden.markers import is_placeholder
from documents.hidden.markup import filter_markdown, without_examples

_OTTER_BORDER = re.compile(
    rf"\s*(?:{fences.BACKTICKS}otter\s+)?# ?(BEGIN|END) (QUESTION|SOLUTION|TESTS|PROMPT)\b", re.I
)
_OTTER_ANSWER = re.compile(r"\s*(?:\*\*|<strong>)SOLUTION:?(?:\*\*|</strong>)")
_OTTER_EXPORT = re.compile(r"<!-- ((?:BEGIN|END) QUESTION) -->")
"""Students need these comments to export their answers."""
_PROTECTED_EXPORT = re.compile("\0((?:BEGIN|END) QUESTION)\0")
_MARK_SCHEME = re.compile("(?i)BEGIN MARK SCHEME")
_UNSOLVED = re.compile(r"\s*+(?:raise NotImplementedError|fail\(\)|(?:stop|error)\(.No Answer)")
"""The statement by which nbgrader's stub fails."""
_FRAME = re.compile(r"\s*+(?:$|#|//|@|(?:def|class|import|from) |pass$|\.\.\.$)")
"""A line of code that solves nothing."""
_DOCSTRING = re.compile(r"(\"{3}|'{3}).*?(?:\1|\Z)", re.DOTALL)


def filter_notebook(text: str, findings: Findings) -> str:
    """Raises ValueError for a broken notebook."""
    if '"cell_type"' not in text:
        return text
    with opened(text) as (notebook, sheets):
        for cells in sheets:
            cells[:] = list(_shown_cells(cells, findings))
            if findings.removed[RemovedPart.SOLUTION] or findings.removed[RemovedPart.UNCLEAR]:
                # Any later cell can print what a solution has computed.
                for cell in cells:
                    _clear_outputs(cell)
                notebook.get("metadata", {}).pop("widgets", None)  # has the outputs of interactive cells
        _remove_hidden_cases(notebook.get("metadata", {}).get("otter", {}).get("tests", {}), findings)
    return json.dumps(notebook, ensure_ascii=False, indent=1) + "\n"


def _shown_cells(cells: list[Cell], findings: Findings) -> Iterator[Cell]:
    otter_block, styles = "", [sheet for cell in cells for sheet in _styles(cell)]
    for cell in cells:
        key, source = source_key(cell), source_of(cell)
        metadata = cell.get("metadata") or {}
        tags = [tag.replace("_", "-") for tag in metadata.get("tags") or []]
        border = _OTTER_BORDER.match(source) if cell["cell_type"] != "code" else None
        if border and "END SOLUTION" not in source[border.end() :]:
            otter_block = border[2].upper() if border[1].upper() == "BEGIN" else ""
            continue
        if otter_block == "TESTS":
            # Otter shows no cell of a public test either: it often has the right value.
            findings.count(RemovedPart.TEST)
            continue
        if metadata.get("nbsphinx") == "hidden" or (metadata.get("nbgrader") or {}).get("remove"):
            tags.append("remove-cell")
        options = options_of(source)
        part = hidden_cell(source, options, tags) if source else None
        hides_output = "remove-output" in tags or options.get("output") == "false"
        if part:
            findings.count(part, source.partition("\n")[0])
            hides_cell = "remove-cell" in tags or options.get("include") == "false"
            hides_only_code = ("remove-input" in tags or "echo" in options) and not hides_cell
            if part is RemovedPart.CELL and hides_only_code and not hides_output:
                yield {**cell, key: []}
            continue
        shown = _shown_source(cell, source, findings, styles, in_solution=otter_block == "SOLUTION")
        if not is_placeholder(shown):
            findings.add_marker(_marker_in_metadata(metadata))
        if shown != source:
            cell[key] = shown.splitlines(keepends=True)
            _clear_outputs(cell)
            for name in [name for name in cell.get("attachments", {}) if unquote(name) not in unquote(shown)]:
                del cell["attachments"][name]
        elif hides_output and cell.get("outputs"):
            findings.count(RemovedPart.CELL)
            _clear_outputs(cell)
        yield cell


def _styles(cell: Cell) -> list[str]:
    """The style sheets of one cell apply to all."""
    source = source_of(cell)
    is_markup = cell["cell_type"] != "code" or re.search(r"(?i)%%html|\bHTML\(", source)
    return sheets_in(without_examples(source)) if is_markup else []


def _shown_source(
    cell: Cell, source: str, findings: Findings, styles: list[str], *, in_solution: bool
) -> str:
    """A solution cell without markers is a solution as a whole."""
    is_code, inner = cell["cell_type"] == "code", Findings()
    if is_code:
        shown = filter_source_file(source, inner)
    else:
        shown = filter_markdown(_OTTER_EXPORT.sub("\0\\1\0", source), inner, styles)
        shown = _PROTECTED_EXPORT.sub(r"<!-- \1 -->", shown)
    findings.shows_all |= inner.shows_all
    grading = (cell.get("metadata") or {}).get("nbgrader") or {}
    is_answered = _is_answered(cell, source, grading)
    is_solution = in_solution or is_answered or _OTTER_ANSWER.match(source)
    # A mark scheme is removed like a solution, but does not say where the answer is.
    has_markers = inner.removed[RemovedPart.SOLUTION] > len(_MARK_SCHEME.findall(source))
    if is_solution and source.strip() and not has_markers:
        stub = next((line for line in source.split("\n") if CODE_STUB in line or ANSWER_STUB in line), "")
        findings.count(RemovedPart.UNCLEAR if stub else RemovedPart.SOLUTION, stub)
        return f"# {CODE_STUB}" if is_code else ANSWER_STUB
    findings.add(inner)
    if shown != source and _is_answered(cell, shown, grading):
        # The task around the gap must stay when the copy is filtered again, as the chat does.
        grading["checksum"] = _checksum(cell, shown, grading)
    return shown


def _is_answered(cell: Cell, source: str, grading: dict[str, Any]) -> bool:
    if not grading.get("solution") or _is_stub(source):
        return False
    return bool(grading.get("checksum") != _checksum(cell, source, grading))


def _is_stub(source: str) -> bool:
    """Whether a solution cell is certainly unanswered: it has no code, or fails at each placeholder."""
    if CODE_STUB not in source:
        return source.strip(" \n*_") == ANSWER_STUB
    lines = [line for line in _DOCSTRING.sub("", source).split("\n") if line.strip()]
    if all(_FRAME.match(line) or _UNSOLVED.match(line) for line in lines):
        return True
    return all(
        _UNSOLVED.match(after) and not before.lstrip().startswith("return")
        for before, line, after in zip(["", *lines], lines, [*lines[1:], ""], strict=False)
        if CODE_STUB in line
    )


def _checksum(cell: Cell, source: str, grading: dict[str, Any]) -> str:
    """Returns the checksum that nbgrader gives a solution cell in the students' version."""
    is_graded = bool(grading.get("grade"))
    fields = [source, cell["cell_type"], is_graded, True, False, grading.get("grade_id")]
    fields += [float(grading.get("points") or 0)] if is_graded else []
    content = "".join(map(str, fields)).encode(errors="replace")
    return hashlib.md5(content, usedforsecurity=False).hexdigest()


def _marker_in_metadata(metadata: dict[str, Any]) -> str:
    """A tag or a setting that mentions solutions."""
    names = [*(metadata.get("tags") or []), *(name for name, value in metadata.items() if value)]
    return next(filter(mentions_secrets, names), "")


def _clear_outputs(cell: Cell) -> None:
    if cell.get("outputs"):
        cell["outputs"] = []


def _remove_hidden_cases(tests: dict[str, Any], findings: Findings) -> None:
    """Otter stores tests in the notebook's metadata."""
    for test in tests.values():
        for suite in test.get("suites", []) if isinstance(test, dict) else []:
            findings.removed.update(RemovedPart.TEST for case in suite["cases"] if case.get("hidden"))
            suite["cases"] = [case for case in suite["cases"] if not case.get("hidden")]
