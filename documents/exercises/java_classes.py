"""Reads from jars what compiled annotations and base classes say about tests, and writes it as source."""

import io
import re
import struct
from collections.abc import Collection, Iterator
from typing import Final

from documents.archives import Archive, ArchiveError

_USED: Final = re.compile(r"@([\w.]+)|\b(?:extends|implements)\s([^{;()]{1,500})")
_CLASS: Final = re.compile(r"(?!org/junit/|junit/)(?:.*[/$])?(\w+)\.class")
_MARK: Final = re.compile(r"L(?:.*[/$])?(?:GradedTest|Weight|Visibility);")
_NUMBERS: Final = {3: ">i", 4: ">f", 5: ">q", 6: ">d"}
_REFERENCE_BYTES: Final = {7: 2, 8: 2, 9: 4, 10: 4, 11: 4, 12: 4, 15: 3, 16: 2, 17: 4, 18: 4, 19: 2, 20: 2}
_IS_ANNOTATION: Final = 0x2000
_BYTES_MAX: Final = 20_000_000
_CHARACTERS_MAX: Final = 100_000


def packed_declarations(code: str, jars: Collection[bytes]) -> Iterator[str]:
    """Yields the declarations that the code uses, directly or not, except those of JUnit itself."""
    known: set[str] = set()
    while names := set(re.findall(r"\w+", " ".join(map("".join, _USED.findall(code))))) - known:
        known |= names
        found = [each for jar in jars for each in _declarations(jar, names)]
        yield from found
        code = "\n".join(found)


def _declarations(jar: bytes, names: Collection[str]) -> Iterator[str]:
    try:
        archive = Archive(jar, _BYTES_MAX, lambda path: _class_name(path) in names)
    except ArchiveError:
        yield from (_unreadable(name) for name in names if f"{name}.class".encode() in jar)
        return
    for member in archive.members:
        name = _class_name(member.path)
        try:
            yield _ClassFile(archive.read(member)).source(name)
        except ArchiveError, LookupError, ValueError, RecursionError, struct.error:
            yield _unreadable(name)


def _unreadable(name: str) -> str:
    """What cannot be read may hide a test, as an annotation or as a base class."""
    return f"@Visibility @interface {name} {{}} @Visibility class {name} extends Object {{}}"


def _class_name(path: str) -> str:
    return found[1] if (found := _CLASS.fullmatch(path)) else ""


class _ClassFile:
    """It follows chapter 4 of the Java Virtual Machine Specification."""

    def __init__(self, content: bytes) -> None:
        self._file = io.BytesIO(content[8:])
        self._characters = 0
        self._pool, count = [""], self._number()
        while len(self._pool) < count:
            if (tag := self._number(1)) == 1:
                self._pool.append(self._file.read(self._number()).decode(errors="replace"))
            elif form := _NUMBERS.get(tag):
                size = struct.calcsize(form)
                self._pool += [str(*struct.unpack(form, self._file.read(size)))] * (size // 4)
            else:
                self._pool.append(str(self._number(_REFERENCE_BYTES[tag])))

    def source(self, name: str) -> str:
        flags, _, base = self._number(), self._number(), self._number()
        parents = [base, *(self._number() for _ in range(self._number()))]
        if not flags & _IS_ANNOTATION:
            mark = "@Visibility" * any(map(_MARK.fullmatch, self._pool))
            named = (_class_name(f"{self._text(int(self._pool[each]))}.class") for each in parents if each)
            return " ".join(f"{mark} class {name} extends {parent} {{}}" for parent in named)
        members = [self._member() for _kind in ("fields", "methods") for _ in range(self._number())]
        return f"{self._attributes()} @interface {name} {{ {' '.join(members)} }}"

    def _member(self) -> str:
        _, name, _ = self._number(), self._constant(), self._number()
        return f"Object {name}() {self._attributes(of_member=True)};"

    def _attributes(self, *, of_member: bool = False) -> str:
        parts = []
        for _ in range(self._number()):
            name, size = self._constant(), self._number(4)
            if name == "AnnotationDefault":
                parts.append(f"default {self._value()}")
            elif name.endswith("isibleAnnotations") and not of_member:
                parts += [self._annotation() for _ in range(self._number())]
            else:
                self._file.read(size)
        return " ".join(parts)

    def _annotation(self) -> str:
        name = re.split("[/$]", self._constant()[1:-1])[-1]
        return f"@{name}({', '.join(f'{self._constant()}={self._value()}' for _ in range(self._number()))})"

    def _value(self) -> str:
        match self._file.read(1):
            case b"@":
                return self._annotation()
            case b"[":
                return f"{{{', '.join(self._value() for _ in range(self._number()))}}}"
            case b"s" | b"c":
                return '"' + re.sub(r"\W", " ", self._constant()) + '"'
            case b"e":
                self._number()  # the type precedes the name
        return self._constant()

    def _constant(self) -> str:
        return self._text(self._number())

    def _text(self, index: int) -> str:
        """A small file can refer to a long constant often enough to fill the memory."""
        self._characters += len(self._pool[index])
        if self._characters > _CHARACTERS_MAX:
            raise ValueError("The declaration is too long.")
        return self._pool[index]

    def _number(self, size: int = 2) -> int:
        if len(content := self._file.read(size)) < size:
            raise ValueError("The class file is incomplete.")
        return int.from_bytes(content)
