"""Asks Python's parser and pyflakes. Hostile code can exhaust both, so the bot calls this in `process`."""

import ast
import builtins
import difflib
import re
import warnings
from dataclasses import dataclass
from importlib.util import decode_source

from pyflakes.checker import Checker
from pyflakes.messages import UndefinedName

from bot.replies.python_check.pasted import Pasted, find_python, is_statement, prints_unquoted_text
from bot.replies.python_check.paths import Paths
from documents.language.typed_text import dedent

FAULTS_MAX = 3
SHOWN_CHARACTERS = 200
NAME_ERROR = "NameError"

_DEFINE_NAMES = frozenset({"exec", "globals", "locals", "vars", "builtins", "__builtins__", "get_ipython"})
"""With these, a program can define names that its text does not show."""
_MORE_BUILTINS = ("display", "In", "Out", "_", "PythonFinalizationError", "frozendict")
"""The built-in names of notebooks, and of newer versions of Python."""
_CELL = re.compile(r"# ?(?:%%|In ?\[[ \d]*\]:)")
"""The mark of a cell in a notebook that was saved as a program."""
_IN_ANY_LANGUAGE = re.compile("never closed|unterminated (?:[ft]-)?string|unmatched|does not match opening")
_NEEDS_CONTEXT = re.compile("indent|never closed|unmatched|triple-quoted|invalid syntax$|expected 'except'")
_OMISSION = re.compile(r"\.\.\.|…")
_CONTINUES_BLOCK = re.compile(r"\s*(?:elif|else|except|finally|case)\b")


@dataclass(frozen=True, slots=True)
class Fault:
    error: str
    """Python's name for it, such as "IndentationError"."""
    message: str
    """Python's own message. For a NameError, the name."""
    line: int
    source: str
    """The text of that line."""
    similar: str = ""
    """For a NameError, the name that was probably meant."""


def faults_in_file(content: bytes) -> list[Fault]:
    try:
        code = decode_source(content)
    except SyntaxError, ValueError, LookupError:
        return []
    return _faults(code, is_whole=True)


def faults_in_message(message: str) -> list[Fault]:
    """Lines are counted from the first line of the code."""
    pasted = find_python(message)
    if pasted is None:
        return []
    found = _faults(dedent(pasted.code), is_whole=False)
    if sum(fault.error == NAME_ERROR and not fault.similar for fault in found) > 1:
        return []  # an excerpt, whose names are defined elsewhere
    return [fault for fault in found if _is_real(fault, pasted, message)]


def _is_real(fault: Fault, pasted: Pasted, message: str) -> bool:
    """False if the cause may be that the code is an excerpt, has prose in it, or is another language."""
    if fault.error == NAME_ERROR:
        return not pasted.is_cut and (pasted.is_certain or bool(fault.similar))
    if (
        not is_statement(fault.source)
        or _OMISSION.search(fault.source)
        or _CONTINUES_BLOCK.match(pasted.code)
    ):
        return False
    if pasted.is_cut and _NEEDS_CONTEXT.search(fault.message):
        return False
    first, *others = (line for line in pasted.code.split("\n") if line.strip())
    if "indent" in fault.message:
        # Chat apps remove the indentation of a message's first line.
        was_indented = message.startswith(first) and all(line[0].isspace() for line in others)
        lacks_body = fault.source.endswith(":") and pasted.code.rstrip().endswith(fault.source)
        if lacks_body or first[0].isspace() or (was_indented and not first.startswith(("def ", "class "))):
            return False
    return (
        pasted.is_certain
        or bool(_IN_ANY_LANGUAGE.search(fault.message))
        or prints_unquoted_text(fault.source)
    )


def _faults(code: str, *, is_whole: bool) -> list[Fault]:
    """The first syntax error, or else the undefined names."""
    lines = code.split("\n")
    try:
        with warnings.catch_warnings(action="ignore"):
            tree = ast.parse(code)
            if is_whole:
                # Finds a `return` outside a function, which is no error in an excerpt.
                compile(tree, "<code>", "exec", dont_inherit=True)
            return _undefined_names(tree, lines)
    except SyntaxError as error:
        return _syntax_error(error, lines)
    except ValueError, RecursionError, MemoryError:
        return []


def _syntax_error(error: SyntaxError, lines: list[str]) -> list[Fault]:
    if not error.lineno or error.lineno > len(lines):
        return []
    source = lines[error.lineno - 1].rstrip()[:SHOWN_CHARACTERS]
    return [Fault(type(error).__name__, error.msg[:SHOWN_CHARACTERS], error.lineno, source)]


def _undefined_names(tree: ast.Module, lines: list[str]) -> list[Fault]:
    """Each name once, at its first use that no path defines."""
    names = (node for node in ast.walk(tree) if isinstance(node, ast.Name))
    uses = {(node.lineno, node.col_offset, node.id): node for node in names}
    if any(node.id in _DEFINE_NAMES for node in uses.values()):
        return []
    paths = Paths(tree, in_any_order=any(map(_CELL.match, lines)))
    messages = Checker(tree, builtins=_MORE_BUILTINS).messages
    unknown = [
        (each.lineno, each.col, *each.message_args) for each in messages if type(each) is UndefinedName
    ]
    first_use: dict[str, int] = {}
    for place in sorted(unknown):
        use = uses.get(place)
        if use and use.id not in first_use and len(use.id) <= SHOWN_CHARACTERS and not paths.may_define(use):
            first_use[use.id] = use.lineno
    return [
        Fault(NAME_ERROR, name, line, lines[line - 1][:SHOWN_CHARACTERS], _similar(name, line, tree))
        for name, line in list(first_use.items())[:FAULTS_MAX]
    ]


def _similar(name: str, line: int, tree: ast.Module) -> str:
    """The closest of the names that exist before the line: "for row in rows" has no typing error."""
    known = set(dir(builtins))
    for node in ast.walk(tree):
        if isinstance(node, ast.FunctionDef | ast.ClassDef):
            known.add(node.name)
        elif isinstance(node, ast.arg):
            known.add(node.arg)
        elif isinstance(node, ast.Name) and isinstance(node.ctx, ast.Store) and node.lineno < line:
            known.add(node.id)
    known.discard(name)
    by_lower_case = {each.lower(): each for each in sorted(known) if each[0].lower() == name[0].lower()}
    closest = difflib.get_close_matches(name.lower(), by_lower_case, n=1, cutoff=0.8)
    return by_lower_case[closest[0]] if closest else ""
