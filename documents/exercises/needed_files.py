"""Finds the files that some tests are known to need. Any other file may be a secret of later tests."""

import re
from collections.abc import Collection, Iterator
from fnmatch import fnmatchcase
from typing import Final

from documents.exercises.roles import java_code, python_imports
from documents.exercises.trees import CODE, OF_A_TOOL, Files, name_of, text_of

NAMING: Final = (*CODE, ".sh", ".mk", "akefile", ".ini", ".toml", ".cfg")
"""Such files can use other files."""
_WORD: Final = re.compile(r"[\w.-]+")
_QUOTED: Final = re.compile(r"""["']([\w./*{}% -]{1,200})(?=["'])""")
_VARIABLE: Final = re.compile(r"\{\w*\}|%\w")
_PATTERNS_MAX: Final = 100


def needed_files(tree: Files, users: Files, secret: Collection[str]) -> set[str]:
    """Returns the files that the `users` name, directly or not. Naming a folder or a pattern takes its data,
    apart from the `secret` files."""
    needed = named_files(tree, users)
    texts = (
        each
        for path, each in {**{path: tree[path] for path in needed}, **users}.items()
        if path.endswith(CODE)
    )
    quoted = {name_of(each.rstrip("/")) for text in texts for each in _QUOTED.findall(text_of(text))}
    patterns = sorted(
        each
        for each in {_VARIABLE.sub("*", each) for each in quoted}
        if "*" in each and re.search(r"\.\w", each)
    )

    def is_covered(path: str) -> bool:
        *folders, name = path.split("/")
        return not quoted.isdisjoint(folders) or any(
            fnmatchcase(name, each) for each in patterns[:_PATTERNS_MAX]
        )

    data = (path for path in tree if not (path.endswith(CODE) or path in secret or OF_A_TOOL.search(path)))
    return needed.union(filter(is_covered, data))


def named_files(tree: Files, users: Files) -> set[str]:
    """Returns the files that the `users` import or call by their own names, directly or not."""
    by_name: dict[str, list[str]] = {}
    for path in tree:
        if not OF_A_TOOL.search(path):
            by_name.setdefault(name_of(path), []).append(path)
    named: set[str] = set()
    waiting = list(users.items())
    while waiting:
        user, content = waiting.pop()
        for name in set(_names_in(user, content)) - {name_of(user)}:
            paths = by_name.pop(name, [])
            named.update(paths)
            waiting += [(path, tree[path]) for path in paths if path.endswith(NAMING)]
    return named


def _names_in(path: str, content: bytes) -> Iterator[str]:
    text = text_of(content)
    yield from (word.rstrip(".") for word in _WORD.findall(text))
    yield from (quoted := list(map(name_of, _QUOTED.findall(text))))
    if path.endswith(".java"):
        yield from (f"{word}.java" for word in re.findall(r"\w+", java_code(content)))
    elif path.endswith(".py"):
        for module, names in python_imports(content).items():
            yield from (f"{name}.py" for name in (name_of(module), *names))
        if re.search("import_module|__import__|importorskip|pytest_plugins", text):
            yield from (f"{each.rpartition('.')[2]}.py" for each in quoted)
