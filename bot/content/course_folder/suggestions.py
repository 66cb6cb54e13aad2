"""Which folders look as if they were for students. A folder with an unknown name does not."""

import re
from collections import Counter
from collections.abc import Collection, Mapping
from pathlib import PurePosixPath

from bot.content.course_folder.folder import Folder, FolderFile
from bot.content.course_folder.kinds import SIDE_KINDS, Kind, is_for_data, is_for_figures
from bot.content.course_folder.places import holds_tasks, is_for_coursework
from documents.file_names import any_of, is_private, is_syllabus, words_of
from documents.solution_sections import TASKS

_FOR_LESSONS = (
    rf"{TASKS}|(?:week|woche|lecture|lec|lesson|episode|chapter|chap|module|unit|session|seminar|topic|tutorial"
    r"|recitation|workshop|worksheet|project|notebook|example|demo|starter|slide|note|handout)s?|code"
    r"|vorlesung(?:en)?|beispiele|kapitel|^(?:(?:day|class|part|ch|[lw]) )?\d\d?"
)
_WITH_CODE = any_of(_FOR_LESSONS)
"""A folder with another name brings no programs, which are often the tools of the staff."""
_MATERIALS = (
    r"(?:reading|paper|material|resource|dataset|doc|page|post|video)s?"
    r"|data|content|book|syllabus|folien|skript|daten"
)
_FOR_STUDENTS = any_of(
    _FOR_LESSONS, _MATERIALS, r"articles?|(?:text)?books?|biblio(?:graphy)?|literature?|references"
)
_AIDS = re.compile(r"help|cheat ?sheets?|how ?tos?")
"""A top folder with such a name is sorted by tool or subject, so its folders can have any name."""
_ABOUT_THE_COURSE = any_of(
    _FOR_LESSONS, _MATERIALS, "index|schedule|calendar|overview|welcome|policies|setup"
)
"""Stored choices depend on these words: a new one would give a private file the choice of the syllabus."""
_SYLLABUS_HEADING = re.compile(
    rb"(?im)^(?:#|\*\*|title:).{0,80}\b(?:syllabus|schedule|office hours|grading)\b"
)
_NEUTRAL = frozenset({"src", "source", "site", "www", "public", "static", "assets", "files", "course"})
"""Folders that say nothing about the folders in them."""
_LESSONS = frozenset({Kind.PDF, Kind.DOCUMENT, Kind.NOTEBOOK})
_SOURCES_OF_PAGES = frozenset({".md", ".qmd", ".rmd", ".rst", ".ipynb"})
_FOR_STAFF = any_of(
    r"admin\w*|staff|tas?|instructors?|teachers?|teaching|grad(?:ing|ers?)|marking|students|people|groups|teams"
    r"|personal|mine|old|archived?|previous|backups?|unused|tmp|temp|scratch|todo|planning|prep|build|ref|reference|completed?",
    r"finished|done|keys?|tests|results|feedback|evaluations?|(?:19|20)\d\d$",
)


def is_for_staff(folder: PurePosixPath) -> bool:
    """Whether a name in the path suggests solutions, exams, students' work or an earlier term."""
    names = (words_of(part) for part in folder.parts)
    return is_private(f"{folder}/a.pdf") or any(map(_FOR_STAFF.search, names))


def generated_sites(paths: Collection[PurePosixPath]) -> set[PurePosixPath]:
    """The top folders with a website that was built from Markdown files or notebooks outside of them."""
    tops = {path.parent for path in paths if path.name == "index.html" and len(path.parts) == 2}
    pages = [path for path in paths if path.suffix == ".html" and PurePosixPath(path.parts[0]) in tops]
    sources = {
        path.stem
        for path in paths
        if path.suffix.lower() in _SOURCES_OF_PAGES and PurePosixPath(path.parts[0]) not in tops
    } - {"index", "README"}
    return {PurePosixPath(path.parts[0]) for path in pages if path.stem in sources}


def suggested_kinds(
    folders: Mapping[PurePosixPath, Mapping[PurePosixPath, Kind]],
) -> dict[PurePosixPath, set[Kind]]:
    """The kinds of files that students probably get from each folder. `folders` has the files of each."""
    with_lessons = {
        (folder.parents[-2], part)
        for folder in folders
        for part in folder.parts[1:2]
        if _FOR_STUDENTS.search(words_of(part))
    }
    courses = {top for top, count in Counter(top for top, _part in with_lessons).items() if count > 1}
    sites = generated_sites([path for files in folders.values() for path in files])
    return {
        folder: set()
        if PurePosixPath(*folder.parts[:1]) in sites
        else _kinds(folder, files, courses) - SIDE_KINDS
        for folder, files in folders.items()
    }


def _kinds(
    folder: PurePosixPath, files: Mapping[PurePosixPath, Kind], courses: set[PurePosixPath]
) -> set[Kind]:
    """Each folder needs a reason of its own, except in a top folder such as `help`."""
    name = words_of(folder.name)
    is_named = bool(_FOR_STUDENTS.search(name))
    if is_for_staff(folder) or (is_for_figures(PurePosixPath(folder.name)) and not is_named):
        return set()
    lessons = [
        path
        for path, kind in files.items()
        if kind in _LESSONS and re.search(r"\d", path.stem) and _FOR_STUDENTS.search(words_of(path.stem))
    ]
    main = [path for path, kind in files.items() if kind in _LESSONS or kind is Kind.CODE]
    if 2 * len(lessons) > len(main) or (is_named and re.search(r"\d|week", name)):
        return set(Kind)
    top = PurePosixPath(*folder.parts[:1])
    top_name = words_of(top.name)
    if not (
        top in courses or top_name in _NEUTRAL or _FOR_STUDENTS.search(top_name) or re.search(r"\d", top_name)
    ):
        is_chapter_of_site = len(folder.parts) == 1 and folder / "index.md" in files
        return set(_LESSONS) if is_chapter_of_site or _AIDS.fullmatch(top_name) else set()
    has_code = holds_tasks(folder) or _WITH_CODE.search(name)
    if has_code or is_named:
        return set(Kind) if has_code else set(Kind) - {Kind.CODE}
    if is_for_data(folder):
        return {Kind.DATA}
    is_in_lessons = any(_WITH_CODE.search(words_of(part)) for part in folder.parts)
    is_in_lessons = is_in_lessons or is_for_coursework(folder)
    is_a_lesson = re.search(r"\d", name) or any(words_of(path.stem) in {name, "index"} for path in main)
    return set(Kind) if is_in_lessons and is_a_lesson else set()


def is_about_the_course(path: PurePosixPath, kind: Kind) -> bool:
    """Whether a file has the name of a lesson, a syllabus or the like, and is no earlier or private copy."""
    is_named = is_syllabus(path) or _ABOUT_THE_COURSE.search(words_of(path.stem))
    folders = (each for each in path.parent.parts if not each.lower().startswith("admin"))
    return kind in _LESSONS and bool(is_named) and not is_for_staff(PurePosixPath(*folders))


def readme_as_syllabus(file: FolderFile, folder: Folder) -> bool:
    """Whether it is the README at the top, and has a heading of a syllabus."""
    is_readme = str(file.path).lower() == "readme.md" and not folder.course_file
    return is_readme and bool(_SYLLABUS_HEADING.search(file.read()))
