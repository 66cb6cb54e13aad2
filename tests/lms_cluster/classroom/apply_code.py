"""Finds the code that apply can reach, and what in it can differ between versions of Python.

It reads the source, so it also covers branches that no test runs. A function, class or constant is reached if
one that is reached names it.
"""

import ast
import re
from collections import deque
from collections.abc import Iterator, Mapping
from pathlib import Path

PACKAGES = ("lms_cluster", "documents", "storage", "protos")
ROOTS = ("lms_cluster.classroom.state_machine.apply_command", "storage.state.classroom._Batch")
FIXED = "protos.shared.fixed_unicode."
READ_DECORATORS = {"collection", "when_due"}
"""Any other decorator of ours may register a function for apply, as `command` does."""

STABLE_IMPORTS = """
bisect collections contextlib contextvars dataclasses datetime enum fractions functools google hashlib hmac
itertools json logging math.inf math.ceil math.floor operator peewee playhouse raft re sqlite3 string
threading types typing unicodedata.ucd_3_2_0
""".split()  # noqa: SIM905
UNICODE_METHODS = """
capitalize casefold isalnum isalpha isdecimal isdigit isidentifier islower isnumeric isprintable istitle
isupper lower swapcase title upper
""".split()  # noqa: SIM905
UNSTABLE_ATTRIBUTES = """
IGNORECASE I now today astimezone strftime strptime total_seconds AVG TOTAL ROUND RANDOM bm25
""".split()  # noqa: SIM905
UNSTABLE_BUILTINS = ("float", "hash", "repr", "ascii")
_UNICODE_CLASS = re.compile(r"\\[wWdDbB]|\(\?[a-z]*i")


class Source:
    def __init__(self, modules: Mapping[str, str]) -> None:
        """`modules` has the source code by the name of the module."""
        self._definitions: dict[str, ast.stmt] = {}
        self._imports: dict[str, str] = {}
        for module, code in modules.items():
            self._read(module, ast.parse(code))

    @classmethod
    def of_project(cls, root: Path) -> Source:
        paths = (path for package in PACKAGES for path in (root / package).rglob("*.py"))
        return cls(
            {
                _module_of(path.relative_to(root)): path.read_text()
                for path in paths
                if "_pb2" not in path.name
            }
        )

    def _read(self, module: str, tree: ast.Module) -> None:
        for node in _without_expressions(tree):
            if isinstance(node, ast.Import | ast.ImportFrom):
                prefix = f"{node.module}." if isinstance(node, ast.ImportFrom) else ""
                for alias in node.names:
                    self._imports[f"{module}.{alias.asname or alias.name}"] = prefix + alias.name
        for statement in tree.body:
            for name in _defined_by(statement):
                self._definitions[f"{module}.{name}"] = statement

    def _resolved(self, module: str, node: ast.AST) -> str:
        """The full name that an expression such as `name` or `module.name` refers to; else empty."""
        if isinstance(node, ast.Attribute):
            owner = self._resolved(module, node.value)
            name = f"{owner}.{node.attr}" if owner else ""
        else:
            name = f"{module}.{node.id}" if isinstance(node, ast.Name) else ""
        while name in self._imports and self._imports[name] != name:
            name = self._imports[name]
        return name

    def _is_registered(self, name: str) -> bool:
        for decorator in getattr(self._definitions[name], "decorator_list", ()):
            used = self._resolved(name.rpartition(".")[0], getattr(decorator, "func", decorator))
            is_ours = used.startswith(("lms_cluster.classroom.", "storage."))
            if is_ours and used.rpartition(".")[2] not in READ_DECORATORS:
                return True
        return False

    def reached(self) -> set[str]:
        found: set[str] = set()
        waiting = [*ROOTS, *filter(self._is_registered, self._definitions)]
        waiting += (
            name for name in self._definitions if name.startswith(("protos.errors.", "protos.effects."))
        )
        while waiting:
            name = waiting.pop()
            if name in self._definitions and name not in found and not name.startswith(FIXED):
                found.add(name)
                module = name.rpartition(".")[0]
                waiting += (self._resolved(module, node) for node in _walk(self._definitions[name]))
        return found

    def dependences(self) -> dict[str, set[str]]:
        """What can differ between versions of Python, by the full name of the definition that uses it."""
        found = {name: set(self._dependences_of(name)) for name in self.reached()}
        return {name: used for name, used in sorted(found.items()) if used}

    def _dependences_of(self, name: str) -> Iterator[str]:
        module = name.rpartition(".")[0]
        nodes = list(_walk(self._definitions[name]))
        owners = {node.value for node in nodes if isinstance(node, ast.Attribute)}
        fixed = {part for node in nodes if _is_fixed_pattern(node) for part in ast.walk(node)}
        for node in nodes:
            used = self._resolved(module, getattr(node, "func", node))
            if node in fixed or used.startswith(FIXED):
                continue
            is_stable = any(f"{used}.".startswith(f"{each}.") for each in (*PACKAGES, *STABLE_IMPORTS))
            if used and node not in owners and not is_stable:
                yield used
            yield from _dependence(node)


def _module_of(path: Path) -> str:
    return ".".join(path.with_suffix("").parts).removesuffix(".__init__")


def _without_expressions(tree: ast.Module) -> Iterator[ast.AST]:
    """Like `ast.walk`. Most nodes are expressions, and none of them contains an import."""
    waiting = deque[ast.AST]([tree])
    while waiting:
        yield (node := waiting.popleft())
        waiting += (child for child in ast.iter_child_nodes(node) if not isinstance(child, ast.expr))


def _defined_by(statement: ast.stmt) -> list[str]:
    if isinstance(statement, ast.FunctionDef | ast.ClassDef):
        return [statement.name]
    names = (node for node in ast.walk(statement) if isinstance(node, ast.Name))
    return [name.id for name in names if isinstance(name.ctx, ast.Store)]


def _walk(node: ast.AST) -> Iterator[ast.AST]:
    """All nodes but annotations, and a command's `prepare`, which only the accepting node runs."""
    yield node
    annotations = (getattr(node, "annotation", None), getattr(node, "returns", None))
    for child in ast.iter_child_nodes(node):
        is_prepare = isinstance(child, ast.keyword) and child.arg == "prepare"
        if child not in annotations and not is_prepare:
            yield from _walk(child)


def _is_fixed_pattern(node: ast.AST) -> bool:
    if not isinstance(node, ast.Call):
        return False
    arguments = (*node.args, *(keyword.value for keyword in node.keywords))
    is_ascii = any(isinstance(each, ast.Attribute) and each.attr == "ASCII" for each in arguments)
    return is_ascii or getattr(node.func, "attr", "") == "Pattern"


def _dependence(node: ast.AST) -> Iterator[str]:
    match node:
        case ast.Call(func=ast.Attribute(attr="lower")) if ".Name(" in ast.unparse(node):
            pass  # the name of an enum's value is ASCII
        case ast.Call(func=ast.Attribute(attr=name)) | ast.Attribute(value=ast.Name(id="str"), attr=name) if (
            name in UNICODE_METHODS
        ):
            yield name
        case ast.Attribute(attr=name) if name in UNSTABLE_ATTRIBUTES:
            yield name
        case ast.Name(id=name) if name in UNSTABLE_BUILTINS:
            yield name
        case ast.Constant(value=float()) | ast.Div():
            yield "float"
        case ast.Constant(value=str(text)) if _UNICODE_CLASS.search(text):
            yield "regular expression"
        case ast.Constant(value=str(text)) if "!r}" in text:
            yield "repr"
        case ast.FormattedValue(conversion=conversion) if conversion == ord("r"):
            yield "repr"
