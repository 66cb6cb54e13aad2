"""Finds the test programs: the code that a run has read and that can call the work in its own process."""

from __future__ import annotations

import re
from typing import Final

from documents.exercises.roles import is_test, python_imports
from documents.exercises.trees import CODE, HEADERS, SOURCES, name_of, stem_of
from lms_cluster.runner.kinds import inline_tests
from lms_cluster.runner.kinds.languages import (
    DATA,
    MAIN,
    MAKE,
    SHELL,
    language_in_use,
    language_of,
    loads,
    may_be_shell,
)
from lms_cluster.runner.kinds.workspace import Workspace

NODE: Final = (".js", ".mjs", ".cjs", ".ts")
COMMAND: Final = "the command"
"""This stands for a path, because the command itself can load the work."""
_DECLARED: Final = re.compile(rb"\w[ *&\n]{1,4}(?!if\b)(\w+) ?\([^{};]{0,300}\{")
_NAME: Final = re.compile(rb"[a-z_]\w*")
_SIGN_OF_CODE: Final = re.compile(rb"[({\[=;$]|\b(?:call|jal|bl)\b")
_SOURCED: Final = re.compile(rb"(?m)(?:^|[;&({!]|\b(?:do|if|then|else))[ \t]*(?:source|\.) ([^;&|\n]*)")


class Callers:
    """Work that has no test program runs as a program of its own, and may exit."""

    def __init__(self, space: Workspace, command: str) -> None:
        self.command = command
        self._work = space.work
        used = space.used
        self._read = {path: source for path, source in space.files.items() if path in used}
        self._read[COMMAND] = command.encode()
        self.languages = self._languages()
        """This has the language of each file that the run has read."""
        self._names = self._callable_names()
        self.programs = [path for path in self._read if path not in self._work and self._can_call(path)]
        self.inline = [path for path in self.programs if self._is_watchable_script(path)]
        """These scripts call the work only from inline code in Python or JavaScript."""

    def is_helper(self, path: str) -> bool:
        if path == COMMAND or is_test(path) or MAIN.search(self._read[path]):
            return False
        return path.endswith(SOURCES) or any(loads(source, path) for source in self._work.values())

    def _languages(self) -> dict[str, str]:
        """A file that is named like data is code if other code runs or loads it."""
        languages = {path: language_of(path, source) for path, source in self._read.items()} | {
            COMMAND: SHELL
        }
        readers = [path for path, language in languages.items() if language != DATA]
        unclear = [path for path, language in languages.items() if language == DATA]
        while readers:
            reader = readers.pop()
            for path in list(unclear):
                if language := language_in_use(path, self._read[reader], languages[reader]):
                    languages[path] = language
                    unclear.remove(path)
                    readers.append(path)
        return languages

    def _can_call(self, path: str) -> bool:
        source, language = self._read[path], self.languages[path]
        is_included = language in CODE and language_of(path, source) == DATA
        if is_included or language in (DATA, *HEADERS):
            return False
        if language == ".py":
            modules = {stem_of(part) for each in self._work for part in each.split("/")}
            imported = set("/".join(python_imports(source)).split("/"))
            is_dynamic = re.search(rb"\b(?:exec|__import__)\(", source)
            return bool(is_dynamic or imported & {*modules, "ctypes", "importlib", "runpy"})
        if language in (SHELL, MAKE):
            return self._script_loads_work(source)
        if path.endswith(SOURCES + NODE):
            is_driver = self._names and MAIN.search(source)
            return bool(is_driver or re.search(rb"(?i)assert|test|check|expect", path.encode() + source))
        if language and language in map(self.languages.get, self._work):
            return True
        shares_name = not self._names.isdisjoint(_NAME.findall(source.lower()))
        return bool(shares_name and _SIGN_OF_CODE.search(source)) or any(
            loads(source, each) for each in self._work
        )

    def _is_watchable_script(self, path: str) -> bool:
        is_script = self.languages[path] in (SHELL, MAKE)
        return is_script and not self._script_loads_work(inline_tests.without_watchable(self._read[path]))

    def _script_loads_work(self, script: bytes) -> bool:
        """A variable or a pattern in the name of a loaded file can stand for work that a shell can load."""
        is_loadable = any(may_be_shell(language_of(*each)) for each in self._work.items())
        for loaded in _SOURCED.findall(script):
            name = re.split(rb" \d?>", loaded)[0].rpartition(b"/")[2]
            may_be_work = is_loadable and re.search(rb"[$*]", name)
            if may_be_work or any(name_of(path).encode() in loaded for path in self._work):
                return True
        return any(loads(script, path) or inline_tests.name_file(script, path) for path in self._work)

    def _callable_names(self) -> set[bytes]:
        """Returns the names by which a file in any language could call the work."""
        has_main = any(map(MAIN.search, self._work.values()))
        names: list[bytes] = []
        for path in self._read.keys() & self._work.keys():
            source, language = self._work[path], self.languages[path]
            if language not in (DATA, MAKE, *CODE):
                names += [stem_of(path).encode(), source]
            elif language in SOURCES and language != ".py" and not has_main:
                names += [stem_of(path).encode(), *_DECLARED.findall(source)]
        return set(_NAME.findall(b" ".join(names).lower()))
