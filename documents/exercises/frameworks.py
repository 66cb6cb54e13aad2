"""Finds the tests for Jest and Catch2 in a repository."""

import re
from typing import Final

from documents.exercises.roles import java_code, own_files
from documents.exercises.trees import Files, name_of

_JEST_FILE: Final = re.compile(r"(?:^|/)__tests__/|\.(?:test|spec)\.\w+$")
_OTHER_THAN_JEST: Final = re.compile(rb"""["'](?:vitest|chai|mocha|jasmine|node:test)["']""")
_INCLUDES_CATCH: Final = re.compile(rb'#include *["<][\w./]{0,200}catch\w{0,40}\.hpp')
_CATCH_TEST: Final = re.compile(r"\b(?:TEST_CASE|SCENARIO)(?:_METHOD)? ?\(")


def jest_tests(tree: Files) -> list[str]:
    sources = filter(_JEST_FILE.search, own_files(tree, (".js", ".jsx", ".cjs", ".mjs", ".ts", ".tsx")))
    tests = [path for path in sources if b"expect(" in tree[path]]
    package = tree.get("package.json", b"")
    is_other = any(map(_OTHER_THAN_JEST.search, (package, *(tree[path] for path in tests))))
    return [] if is_other and b"jest" not in package else tests


def jest_command(tree: Files) -> str:
    """Prefers the author's script, unless that needs another package manager."""
    if re.search(rb'"test": *"(?!corepack|pnpm|yarn)[^\n]{0,200}jest', tree.get("package.json", b"")):
        return "npm test"
    has_settings = any(path.startswith(("package.json", "jest.config.")) for path in tree)
    return "jest" if has_settings else "jest --config {}"


def is_catch_library(path: str) -> bool:
    return name_of(path) in ("catch.hpp", "catch_amalgamated.hpp", "catch_amalgamated.cpp")


def catch_tests(tree: Files) -> dict[str, int]:
    """Returns the number of test cases in each source file that includes Catch2."""
    return {
        path: len(_CATCH_TEST.findall(java_code(tree[path])))  # C++ has the same comments and strings
        for path in own_files(tree, (".cc", ".cpp", ".cxx"))
        if not is_catch_library(path) and _INCLUDES_CATCH.search(tree[path])
    }
