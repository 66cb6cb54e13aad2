"""Decides about the files of homework, labs and projects, where solutions lie beside their tasks.

Elsewhere a file in a chosen folder is published unless something speaks against it. Here it waits for a yes
unless it is understood: as a task, as a stub, or as something that one of these needs.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import suppress
from functools import cached_property, partial
from pathlib import PurePosixPath

from bot.core.i18n import _
from bot.course_folder.first_pages import first_pages
from bot.course_folder.folder import FolderFile
from bot.course_folder.gaps import REQUEST, Gaps, gaps_in
from bot.course_folder.held_back import answer_in, any_of, is_private, words_of
from bot.course_folder.kinds import Kind, is_for_data, kind_of
from documents.archives import Archive, ArchiveError
from documents.formats import Format, format_of
from documents.student_copy import UNPACKED_BYTES_MAX
from documents.tables.workbook import has_formulas

WORDS_PER_REQUEST_MAX = 200
SHEET_WORDS_PER_REQUEST_MAX = 50
"""This is stricter, because a longer version of a lecture is no solution."""
OUTPUTS_PER_GAP_MAX = 3
LINES_PER_GAP_MAX = 60
REQUESTS_PER_EXAMPLE_LINE_MIN = 5
HEADER_CHARACTERS = 400
PHRASE_WORDS = 5
PHRASES_MIN = 20
"""A shorter text is not compared with others."""
COPIES_MAX = 3
"""A phrase that more files have is part of the course's template."""

_GRADED = (
    r"hws?|home ?works?|psets?|problem ?sets?|assign(?:ment)?s?|assessments?|coursework|hausaufgaben?"
    r"|(?:ps|pa|mp|cw|prob|problem|proj|project|question|task) \d+"
)
_PRACTICE = (
    r"exercises?|worksheets?|practicals?|\w*aufgaben?|ue?bung(?:en)?|\w*blatt|(?:labs?|ex|sheet|t[dp]) \d+"
)
_GRADED_FILE = any_of(_GRADED)
_GRADED_FOLDER = any_of(
    _GRADED, r"projects?|problems|probs|tasks|exams?|midterms?|quiz(?:zes)?|^(?:ps|pas?|mps?|[ap] \d+)$"
)
_PRACTICE_FILE = any_of(_PRACTICE, "lab")
_PRACTICE_FOLDER = any_of(_PRACTICE, "labs?|laborator(?:y|ies)|sheets|practice")
_LESSON = any_of(r"lectures?|slides?|syllabus|readme|index|rubric|readings?|codebook|guidelines|instructions")
_STARTER = any_of(r"starter|skeleton|template|stubs?|provided")
_PART_OF_TASK = any_of(_STARTER.pattern, r"src|include|lib|support|files|inputs?")
_ADDITION_OF_TASK = any_of(
    _STARTER.pattern, _LESSON.pattern, r"^[a-d]$|part|teil|blank|questions|problems|tasks|handout|data|hints"
)
_HANDED_OUT = re.compile(r"(?i)\]\(|\b(?:provided?|given|supplied|download|starter|included|attached)\b")
_HANDED_IN = re.compile(
    r"(?:submit|save|(?:hand|turn) in|upload|produce|generate|to_csv|write[._]csv)(?:(?!\.\s).){0,80}"
)
_TO_WRITE = re.compile(r"\b(?:write|implement|create|complete|finish|fill in|develop)\b")
_TO_USE = re.compile(
    r"\b(?:provided|given|supplied|us(?:e|es|ing)|imports?|runs?)"
    r"(?>(?: (?:the|in|file|module|script))*)[ `*\"]++\S++"
)
_IMPORT = re.compile(
    r"^[ \t#%\\]*+(?:import|from|include|require|source|use|using|open|load|run|mod)\b.*|\brequire\(.*", re.M
)
_WITHOUT_IMPORTS = frozenset({".java", ".cs", ".kt", ".scala", ".swift", ".m", ".ml", ".v", ".sv", ".vhd"})
"""Programs in these languages use another file by its bare name."""
_SAVES = re.compile(
    rb"(?i)(?:write|save|to_|export|dump|sink|open|system|source|output|download)[\w.]{0,30}+ ?\(|\bfile ?="
    rb"|```\{(?![rR]\b|python\b)"
)
"""A call in R or Python that may write a file, or a chunk in another language."""
_SIGNED = re.compile(
    r"(?m)^[#* ]*(?:Your |Student )?[Nn]ame\**:[*_ ]*"
    r"(\w[^\W\dA-Z_]+(?:,? [^\W\da-z_][^\W\d_]+){1,3})[*_ \r]*$"
)
_NO_PERSON = any_of("your|name|here|first|last|student|id|date|(?:vor|nach)name")
_FOR_GRADING = any_of("grade|graders?|grading|marking")
_NAME = re.compile(r"[\w+-]++(?>(?:\.[\w+-]++)*)")
TEXTS = frozenset({Kind.PDF, Kind.DOCUMENT, Kind.NOTEBOOK, Kind.CODE, Kind.SOURCE})
_SHEETS = frozenset({Kind.PDF, Kind.DOCUMENT})
_BUILD_FILES = frozenset({"makefile", "dockerfile", "cmakelists.txt", "requirements.txt", "__init__.py"})
_RENDERED = frozenset({Format.PDF, Format.HTML})


def is_for_coursework(folder: PurePosixPath) -> bool:
    return any(_GRADED_FOLDER.search(each) or _PRACTICE_FOLDER.search(each) for each in _names(folder))


def holds_tasks(folder: PurePosixPath) -> bool:
    """Whether the folder is for coursework, and its own name is a usual one there. `homework/misc` is not."""
    return is_for_coursework(PurePosixPath(folder.name)) or (
        is_for_coursework(folder) and bool(_PART_OF_TASK.search(words_of(folder.name)))
    )


def not_understood(
    files: Sequence[FolderFile],
    shown_in: Mapping[PurePosixPath, PurePosixPath],
    suspected: Collection[PurePosixPath],
    declared: Collection[FolderFile] = (),
) -> dict[PurePosixPath, str]:
    """A sentence for each file that is coursework and needs a yes. `shown_in` has the text that shows a
    figure or an include. The `suspected` files are no evidence for others. The `declared` tasks are checked
    in any folder, but only for signs of a solution. Call it in a thread."""
    work = [file for file in files if file in declared or is_coursework(file.path)]
    return _Coursework(work, shown_in, declared=declared).doubts(suspected)


def solved_tasks(files: Sequence[FolderFile]) -> dict[PurePosixPath, str]:
    """A sentence for each of these hand-picked files that is filled in, or repeats another one with text
    added. A program may be a helper, so it counts only if it is named as coursework. Call it in a thread."""
    tasks = [file for file in files if kind_of(file.path, ()) is not Kind.CODE or is_coursework(file.path)]
    return _Coursework(tasks, {}).solved()


def solves_one_of(file: FolderFile, tasks: Sequence[FolderFile], materials: Sequence[FolderFile]) -> str:
    """Returns a sentence if the file repeats one of the tasks with text added, or one of the materials that
    is named or reads like a task. Call it in a thread."""
    texts = first_pages(materials)

    def is_sheet(path: PurePosixPath) -> bool:
        text = texts.get(path, "")
        return is_coursework(path) or len(text.split()) < SHEET_WORDS_PER_REQUEST_MAX * len(
            REQUEST.findall(text)
        )

    copies = _Coursework(
        [file, *tasks, *(each for each in materials if is_sheet(each.path))], {}
    ).longer_copies()
    return next((why for each, why in copies if each.source is file), "")


def is_coursework(path: PurePosixPath) -> bool:
    return is_for_coursework(path.parent) or _is_named_as_work(path)


def is_named_as_graded(path: PurePosixPath) -> bool:
    return bool(
        _GRADED_FILE.search(words_of(path.stem)) or any(map(_GRADED_FOLDER.search, _names(path.parent)))
    )


def _is_named_as_work(path: PurePosixPath) -> bool:
    name = words_of(path.stem)
    return bool(_GRADED_FILE.search(name) or _PRACTICE_FILE.search(name))


def _names(path: PurePosixPath) -> list[str]:
    return [words_of(part) for part in path.parts]


def _base_name(path: PurePosixPath) -> PurePosixPath:
    """What a source shares with its renderings. R Markdown, for one, makes `HW-1.pdf` of `HW 1.Rmd`."""
    return path.parent / re.sub(r"[\W_]+", "-", path.stem.casefold())


def _names_in(text: str) -> set[str]:
    names = set(_NAME.findall(text.casefold()))
    return names | {part for name in names for part in name.split(".")}


class _File:
    def __init__(self, source: FolderFile, text: str, is_declared: bool) -> None:
        self.source, self.path, self.text = source, source.path, text
        self.is_declared = is_declared
        """Whether the instructor's word counts that it is a task."""
        self.kind = kind_of(self.path, ())
        self.name = words_of(self.path.stem)
        self.gaps = gaps_in(source)
        self.is_graded = is_named_as_graded(self.path)

    @cached_property
    def names(self) -> set[str]:
        """The words that may name a file, with and without their endings."""
        return _names_in(self.text)

    @cached_property
    def imports(self) -> set[str]:
        """The words that may name a program which this one uses."""
        if self.path.suffix.lower() in _WITHOUT_IMPORTS:
            return self.names
        return _names_in(" ".join(_IMPORT.findall(self.text)))

    @cached_property
    def requests(self) -> int:
        return len(REQUEST.findall(self.text))

    @cached_property
    def sentences(self) -> list[str]:
        return re.split(r"\n\s*\n|\.\s", self.text.casefold())

    @cached_property
    def to_write(self) -> set[str]:
        """The names in the sentences of a task that ask for a program."""
        asking = filter(_TO_WRITE.search, self.sentences if self.kind is not Kind.CODE else ())
        return {name for each in asking for name in _NAME.findall(_TO_USE.sub("", each))}

    @cached_property
    def handed_out(self) -> set[str]:
        """The files that it links to or calls given. A task also names the files that students must write."""
        return {name for part in self.sentences if _HANDED_OUT.search(part) for name in _NAME.findall(part)}

    @cached_property
    def handed_in(self) -> set[str]:
        """The files that students make. If they lie beside the task, they are the author's results."""
        return {name for part in _HANDED_IN.findall(self.text.casefold()) for name in _NAME.findall(part)}

    @cached_property
    def may_save(self) -> bool:
        """Whether it may produce files. Only the output of a script can be redirected."""
        is_document = format_of(self.path.name) is Format.MARKDOWN
        return self.gaps is not None and (not is_document or _SAVES.search(self.source.read()) is not None)

    @cached_property
    def phrases(self) -> list[int]:
        words = re.findall(r"\w+", self.text.casefold())
        return [hash(tuple(words[at : at + PHRASE_WORDS])) for at in range(len(words) - PHRASE_WORDS + 1)]


class _Coursework:
    def __init__(
        self,
        files: Sequence[FolderFile],
        shown_in: Mapping[PurePosixPath, PurePosixPath],
        depth: int = 0,
        declared: Collection[FolderFile] = (),
    ) -> None:
        texts = first_pages([file for file in files if kind_of(file.path, ()) in TEXTS], whole=True)
        self._files = [_File(file, texts.get(file.path, ""), file in declared) for file in files]
        self._shown_in = shown_in
        self._depth = depth

    def doubts(self, suspected: Collection[PurePosixPath] = ()) -> dict[PurePosixPath, str]:
        doubts = {file: why for file in self._files if (why := self._on_its_own(file))}
        solved = dict(self.longer_copies()) | dict(self._renderings(doubts))
        doubts |= solved
        understood = [file for file in self._files if file not in doubts and file.text]
        waiting = [file for file in doubts if file not in solved and not self._is_made_by_students(file)]
        # A helper can need another helper, or data.
        while understood:
            user = understood.pop()
            if user.path in suspected:
                continue
            for file in [each for each in waiting if each in doubts and self._needs(user, each)]:
                del doubts[file]
                understood.append(file)
        return {file.path: why for file, why in doubts.items()}

    def solved(self) -> dict[PurePosixPath, str]:
        filled = {file: why for file in self._files if (why := _filled_in(file))}
        return {file.path: why for file, why in (filled | dict(self.longer_copies())).items()}

    def _on_its_own(self, file: _File) -> str:
        """Why the file is neither a task nor a stub; empty if it is one."""
        if file.kind is Kind.ARCHIVE and not self._depth and (why := _in_archive(file)) is not None:
            return why
        if file.kind in {Kind.DATA, Kind.ARCHIVE} and is_for_data(file.path.parent):
            return ""
        if file.kind is Kind.DATA and not (self._may_be_result(file) or _has_formulas(file)):
            return ""
        if file.kind is Kind.DATA and (program := self._program_that_saves(file)):
            return _("{program} saves it, so it may be part of a solution.", program=str(program.path))
        if file.kind not in TEXTS:
            return _("No task names it, so it may be part of a solution.")
        return "" if file.path.name.casefold() in _BUILD_FILES else _in_text(file) or self._as_variant(file)

    def _as_variant(self, file: _File) -> str:
        """Returns a sentence for `hw1_wp.pdf` beside `hw1.pdf`, because answers can read like a task."""
        name = re.fullmatch(r"(.*\d) (\D+)", file.name)
        if not name or file.kind not in _SHEETS or file.is_declared or _ADDITION_OF_TASK.search(name[2]):
            return ""
        for task in self._files:
            if task.name == name[1] and task.kind in _SHEETS and task.path.parent == file.path.parent:
                return _("It may be the solution of {task}.", task=str(task.path))
        return ""

    def _may_be_result(self, data: _File) -> bool:
        """Whether a program beside it may have produced the data."""
        programs = [each for each in self._files if each.gaps and data.path.is_relative_to(each.path.parent)]
        return any(each.may_save for each in programs) or (bool(programs) and self._is_made_by_students(data))

    def _program_that_saves(self, data: _File) -> _File | None:
        beside = (each for each in self._files if each.path.parent == data.path.parent)
        name = data.path.name.casefold()
        return next((each for each in beside if each.kind is Kind.CODE and name in each.handed_in), None)

    def _is_made_by_students(self, file: _File) -> bool:
        """Whether any text near it asks students to hand it in or to write it, whoever else needs it."""
        name = file.path.name.casefold()
        return any(
            (name in each.handed_in or (file.kind is Kind.CODE and name in each.to_write))
            and (file.path.is_relative_to(each.path.parent) or each.path.is_relative_to(file.path.parent))
            for each in self._files
        )

    def _needs(self, user: _File, file: _File) -> bool:
        """Whether a task, a stub or one of their helpers needs the file."""
        name, is_near = file.path.name.casefold(), file.path.is_relative_to(user.path.parent)
        folder, is_shown = file.path.parent, self._shown_in.get(file.path) == user.path
        is_in_named_folder = folder != user.path.parent and f"{folder.name}/" in user.text
        is_in_reach = is_near or user.path.is_relative_to(folder) or is_in_named_folder or is_shown
        if not is_in_reach or name in user.handed_in:
            return False
        if file.kind not in TEXTS or name.endswith(".txt"):
            comes_with_folder = is_near and is_in_named_folder and folder.name not in user.handed_in
            return is_shown or name in user.names or comes_with_folder
        if file.kind is Kind.CODE:
            return _needs_program(user, file)
        return (is_shown or name in user.handed_out) and not (file.gaps or answer_in(file.path, file.text))

    def longer_copies(self) -> Iterator[tuple[_File, str]]:
        """The files that repeat another one and add text in between, as a solution does with its task."""
        owners: dict[int, list[_File]] = {}
        for file in self._files:
            for phrase in set(file.phrases):
                owners.setdefault(phrase, []).append(file)
        for task in self._files:
            own = [owners[each] for each in set(task.phrases) if len(owners[each]) <= COPIES_MAX]
            for file, shared in Counter(each for files in own for each in files).items():
                is_copy = len(own) >= PHRASES_MIN and 5 * shared >= 3 * len(own)
                is_longer = 4 * len(file.phrases) > 5 * len(task.phrases)
                if is_copy and is_longer and _may_solve(file, task):
                    yield file, _("It may be the solution of {task}.", task=str(task.path))

    def _renderings(self, doubts: Mapping[_File, str]) -> Iterator[tuple[_File, str]]:
        """The PDFs and pages that are made from a notebook in doubt, since they have its text."""
        sources = {_base_name(file.path): file for file in doubts if file.gaps and file.gaps.has_prose}
        for file in self._files:
            source = sources.get(_base_name(file.path))
            phrases = set(source.phrases) if source and format_of(file.path.name) in _RENDERED else set()
            if source and 2 * len(phrases.intersection(file.phrases)) > len(phrases):
                yield file, _("It shows {source}, which may be a solution.", source=str(source.path))


def _may_solve(file: _File, task: _File) -> bool:
    """Folders that differ only in a number have other tasks, or those of another year."""
    one, other = str(file.path.parent), str(task.path.parent)
    is_elsewhere = one != other and re.sub(r"\d", "", one) == re.sub(r"\d", "", other)
    return file.kind is task.kind and not is_elsewhere and not is_private(str(task.path))


def _filled_in(file: _File) -> str:
    if file.gaps and not _is_stub(file, file.gaps):
        return _("It leaves little or nothing to fill in, so it may be the solution.")
    return ""


def _in_text(file: _File) -> str:
    """Why a text or a program is neither a task nor a stub; empty if it is one."""
    if why := _filled_in(file):
        return why
    if file.kind is Kind.CODE and file.gaps:
        return ""
    words = len(re.findall(r"[^\W\d]{3,}", file.text))
    if not (words or file.gaps or file.is_declared):
        return _("I cannot read it, so it may be a solution.")
    is_lesson = _LESSON.search(file.name) or (file.gaps and file.gaps.open)
    if not (is_lesson or file.is_declared) and words > WORDS_PER_REQUEST_MAX * file.requests:
        return _("It does not read like a task, so it may be a solution.")
    signed = None if is_lesson else _SIGNED.search(file.text[:HEADER_CHARACTERS])
    if signed and not (file.is_declared or _NO_PERSON.search(words_of(signed[1]))):
        return _("It has the name “{name}” filled in, so it may be a student's work.", name=signed[1])
    return answer_in(file.path, file.text)


def _needs_program(user: _File, program: _File) -> bool:
    """A task hands out its programs, a stub imports its helpers, and tests import the stub."""
    name, stem = program.path.name.casefold(), program.path.stem.casefold()
    is_filled = program.gaps and program.gaps.filled
    if is_filled or _is_named_as_work(program.path) or _FOR_GRADING.search(program.name):
        return False
    if name in user.handed_out and user.kind is not Kind.CODE:
        return True
    if not user.gaps:
        return False
    if program.path.stem == user.path.stem:
        return name.endswith((".h", ".hpp", ".mli"))
    is_test = user.gaps.open and user.path.stem.casefold() in program.imports
    return name in user.names or stem in user.imports or bool(is_test)


def _is_stub(file: _File, gaps: Gaps) -> bool:
    is_starter = any(map(_STARTER.search, _names(file.path)))
    if gaps.open > gaps.filled:
        return gaps.outputs <= OUTPUTS_PER_GAP_MAX * gaps.open and (
            gaps.code_lines <= LINES_PER_GAP_MAX * gaps.open or is_starter
        )
    if gaps.only_examples and REQUESTS_PER_EXAMPLE_LINE_MIN * gaps.code_lines <= file.requests:
        return True
    if gaps.filled or gaps.outputs:
        return False
    # A lab may only guide students through code that they run.
    is_guided = gaps.has_prose and not file.is_graded
    return is_guided or not gaps.code_lines or is_starter


def _has_formulas(file: _File) -> bool:
    """Whether it is a workbook that calculates, and so may be solved. One that cannot be read may be too."""
    if format_of(file.path.name) is not Format.WORKBOOK:
        return False
    with suppress(ArchiveError):
        return has_formulas(file.source.read(), UNPACKED_BYTES_MAX)
    return True


def _in_archive(file: _File) -> str | None:
    """The doubt about the first text or program in the archive that is not understood. None if it has
    neither."""
    with suppress(ArchiveError):
        archive = Archive(file.source.read(), UNPACKED_BYTES_MAX, only=_is_text)
        members = [
            FolderFile(file.path / each.path.lstrip("/"), each.size, partial(archive.read, each))
            for each in archive.members
        ]
        doubts = _Coursework(members, {}, depth=1).doubts()
        return next((f"{path.name}: {why}" for path, why in doubts.items()), "" if members else None)
    return _("I cannot read it, so it may be a solution.")


def _is_text(path: str) -> bool:
    is_auxiliary = path.startswith("__MACOSX/") or path.endswith(".txt")
    return not is_auxiliary and kind_of(PurePosixPath(path), ()) in TEXTS
