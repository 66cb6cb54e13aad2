"""Reads the annotations of tests from Java's source, and removes tests with what only they use."""

import re
from collections.abc import Collection, Iterator
from dataclasses import dataclass
from typing import Final

from documents.exercises.roles import NO_JAVA

_TOKEN: Final = re.compile(r"[{}();=]")
_ANNOTATION: Final = re.compile(r"@([\w.]+)\s*(?:\(( *)\))?")
_CLASS: Final = re.compile(r"\b(?:class|interface)\s+([\w$]+)")
_TEST: Final = re.compile(r"@[\w.]{0,80}Test(?:Factory|Template)?\b|\bpublic void test\w*\(\)")
_DECLARED: Final = re.compile(r"(?<![\w$])([\w$]+)[\s\[\]]*(?:[(,=;]|$)")
_WORD: Final = re.compile(r"[\w$]+")
_NESTING_MAX: Final = 10


@dataclass(frozen=True, eq=False)
class Member:
    """It is an import, a field, a method, a class without tests, or the start or end of one with tests."""

    span: slice
    owner: str
    """It is the name of its class as JUnit reports it, without the package."""
    names: list[str]
    annotations: dict[str, slice]
    """These are the places of their arguments."""
    is_test: bool = False
    word: str = ""
    """It is the visibility of a test in lower case, or empty."""


class JavaMarks:
    def __init__(self, source: bytes) -> None:
        self.text = source.decode(errors="surrogateescape")
        self.code = NO_JAVA.sub(lambda found: " " * len(found[0]), self.text)
        self.members = list(self._members(0, len(self.code), (), ""))
        self.tests = [each for each in self.members if each.is_test]

    @property
    def are_all_visible(self) -> bool:
        return all(test.word in ("", "visible") for test in self.tests)

    def without(self, words: Collection[str], shared: Collection[str]) -> bytes:
        """Removes the tests with these visibilities, the members that only they use, and the comments between
        members. Other files use the `shared` names. The remaining lines keep their numbers."""
        later = {test for test in self.tests if test.word in words}
        roots = set(self.members) - later - self._reached(self._words(later))
        kept = roots | self._reached({*self._words(roots), *shared})
        parts, end = [], 0
        for span in (each.span for each in self.members if each in kept):
            parts += ["\n" * self.text.count("\n", end, span.start), self.text[span]]
            end = span.stop
        return "".join(parts).encode(errors="surrogateescape")

    def _words(self, members: Collection[Member]) -> set[str]:
        """A string of one word counts too, because it can name the source of parameters."""
        words = {word for each in members for word in _WORD.findall(self.code[each.span])}
        return words.union(*(re.findall(r'["#](\w+)"', self.text[each.span]) for each in members))

    def _reached(self, names: set[str]) -> set[Member]:
        """Returns the helpers with these names, and theirs. JUnit itself uses members with annotations."""
        helpers: dict[str, list[Member]] = {}
        for each in self.members:
            for name in () if each.is_test or each.annotations.keys() - {"SuppressWarnings"} else each.names:
                helpers.setdefault(name, []).append(each)
        reached: set[Member] = set()
        waiting = list(names)
        while waiting:
            new = set(helpers.pop(waiting.pop(), ())) - reached
            reached |= new
            waiting += self._words(new)
        return reached

    def _members(self, first: int, last: int, classes: tuple[str, ...], inherited: str) -> Iterator[Member]:
        owner = "$".join(classes)
        for start, outline in _outlines(self.code, first, last):
            end, header = start + len(outline), re.split("[{=]", outline, maxsplit=1)[0]
            annotations = {
                each[1].rpartition(".")[2]: slice(start + each.start(2), start + each.end(2))
                for each in _ANNOTATION.finditer(header)
            }
            word, named = self._visibility(annotations) or inherited, _CLASS.search(header)
            has_tests = bool(_TEST.search(self.code, start, end))
            if named and has_tests and len(classes) < _NESTING_MAX:
                body = start + len(header) + 1
                yield Member(slice(start, body), owner, [], annotations)
                yield from self._members(body, end - 1, (*classes, named[1]), word)
                yield Member(slice(end - 1, end), owner, [], {})
                continue
            names = [named[1]] if named else _DECLARED.findall(_ANNOTATION.sub("", header).rpartition(">")[2])
            names += re.findall(r",\s*([\w$]+)\s*(?=[=,;])", outline[len(header) :])
            if has_tests and not _TEST.search(header):  # the tests are in something that is not understood
                word = "hidden"
            is_package = header.startswith("package ")
            yield Member(slice(start, end), owner, [] if is_package else names, annotations, has_tests, word)

    def _visibility(self, annotations: dict[str, slice]) -> str:
        """It can be a string or a constant. Any other expression hides the test."""
        for name, span in annotations.items():
            pattern = r"(?:\s*value\s*=)?([^,]*)" if name == "Visibility" else r"\bvisibility\s*=([^,]*)"
            if found := re.search(pattern, self.code[span]):
                value = self.text[span][slice(*found.span(1))].strip().strip('"')
                return value.rpartition(".")[2].lower() if re.fullmatch(r"[\w.]*\w", value) else "hidden"
        return ""


def _outlines(code: str, start: int, end: int) -> Iterator[tuple[int, str]]:
    """Yields where each declaration begins, and its code with spaces for all that is in brackets."""
    parts, depth, has_value = [], 0, False
    for token in _TOKEN.finditer(code, start, end):
        is_inside = depth > 0
        depth += (token[0] in "{(") - (token[0] in "})")
        if is_inside and depth:
            continue
        parts.append(token[0].rjust(token.end() - start) if is_inside else code[start : token.end()])
        start, has_value = token.end(), has_value or token[0] == "="
        if token[0] == ";" or (token[0] == "}" and not has_value):
            outline = "".join(parts).lstrip()
            yield start - len(outline), outline
            parts, has_value = [], False
