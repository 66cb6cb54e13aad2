"""Finds points and visibilities in Java that are not written at the test itself, where they are read."""

import re
from collections.abc import Iterable, Iterator
from typing import Final

from documents.exercises.java_classes import packed_declarations
from documents.exercises.java_marks import JavaMarks
from documents.exercises.roles import own_files
from documents.exercises.trees import Files

POINTS: Final = r"(?:(?:max_?)?(?:points|score)|marks|weight|value)"
_DECLARATION: Final = re.compile(r"@\s*interface\s+(\w+)")
_DEFAULT: Final = re.compile(r"\b(\w+)\s*\(\s*\)\s*default\b([^;]{0,2000})")
_VISIBILITY: Final = re.compile(r"@[\w.]{0,80}Visibility\b|\bvisibility\s*=")
_MARK: Final = re.compile(rf"@[\w.]{{0,80}}(?:Test(?:Factory|Template)?|Weight)\b|{_VISIBILITY.pattern}")
HEIR: Final = re.compile(r"\bclass\s+(\w+)[^{;]{0,200}\b(?:extends|implements)\b")
_HEADER_CHARACTERS_MAX: Final = 5_000


def indirect_marks(tree: Files, installed_jars: Iterable[bytes] = ()) -> Iterator[str]:
    """Yields the composed annotations, the defaults and the inheriting classes that give such a mark."""
    sources = [JavaMarks(tree[path]) for path in own_files(tree, ".java")]
    jars = [*installed_jars, *(tree[path] for path in own_files(tree, ".jar"))]
    packed = packed_declarations("\n".join(each.code for each in sources), jars)
    sources += [JavaMarks(each.encode()) for each in packed]
    uses: dict[str, list[str]] = {}
    for source in sources:
        for member in source.members:
            for name, span in member.annotations.items():
                uses.setdefault(name, []).append(source.code[span] if source.text[span].strip() else "")
    for source in sources:
        code = source.code
        yield from (
            each[1] for each in HEIR.finditer(code) if _VISIBILITY.search(_header(code, each.start()))
        )
        declarations = list(_DECLARATION.finditer(code))
        ends = [*(each.start() for each in declarations), len(code)][1:]
        for found, end in zip(declarations, ends, strict=True):
            name, header = found[1], _header(code, found.start())
            if name == "GradedTest":  # it is known to mark a test
                header = re.sub(r"@(?:[\w.]{0,80}\.)?Test\b", "", header)
            if _MARK.search(header) and any(
                re.search(rf"@(?:\w+\.)*{name}\b", each.code) for each in sources
            ):
                yield f"@{name}"
            for default in _DEFAULT.finditer(code, found.end(), end):
                element, value = default[1], source.text[slice(*default.span(2))].strip()
                if _matters(name, element, value) and not all(
                    _sets(element, each) for each in uses.get(name, ())
                ):
                    yield f"@{name}"


def _header(code: str, end: int) -> str:
    """Returns the annotations and modifiers of the declaration whose keyword is at `end`."""
    depth, first = 0, max(0, end - _HEADER_CHARACTERS_MAX)
    for at in reversed(range(first, end)):
        depth += (code[at] == ")") - (code[at] == "(")
        if not depth and code[at] in ";{}":
            return code[at:end]
    return code[first:end]


def _matters(annotation: str, element: str, default: str) -> bool:
    """A test that says nothing is taken to have one point and no visibility of its own."""
    if element == "visibility" or (annotation, element) == ("Visibility", "value"):
        return not re.fullmatch(r'(?i)""|"visible"|(?:\w+\.)*visible', default)
    are_points = annotation in ("Weight", "GradedTest") and re.fullmatch(POINTS, element, re.IGNORECASE)
    return bool(are_points) and not re.fullmatch(r'1(?:\.0*)?[dDfF]?|".*"', default)


def _sets(element: str, arguments: str) -> bool:
    if element == "value" and arguments and "=" not in arguments:
        return True
    return re.search(rf"\b{element}\s*=", arguments) is not None
