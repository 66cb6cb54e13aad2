"""Which files of a folder are materials, and when they open."""

import re
from collections import Counter
from collections.abc import Collection, Mapping
from dataclasses import dataclass, replace
from datetime import datetime
from pathlib import PurePosixPath

from bot.arguments.weeks import Weeks, numbered_week, readable
from bot.client import NewMaterial
from bot.content.course_folder.choices import MATERIALS, Choice, Choices
from bot.content.course_folder.course_file import CourseFile, Table
from bot.content.course_folder.embedding import Embedder
from bot.content.course_folder.entries import (
    by_file,
    default_opening,
    described,
    id_of,
    named_by,
    published_of,
    week_of,
)
from bot.content.course_folder.folder import Folder, FolderFile
from bot.content.course_folder.folder_captions import admit_captions, find_captions
from bot.content.course_folder.kinds import SOLVED_IN_PLACE, Kind, is_common, is_for_figures, kind_of
from bot.content.course_folder.places import folders_of_students
from bot.content.course_folder.programs import finished_programs
from bot.content.course_folder.screening import Screening, is_meant_by, names_exactly
from bot.content.course_folder.staff_files import personal_files
from bot.content.course_folder.suggestions import readme_as_syllabus
from bot.content.course_folder.titles import titles_of
from bot.content.course_folder.versions import filled_versions, renderings
from bot.content.files.caption_names import is_captions
from bot.core.i18n import _
from bot.core.messages import file_too_large
from bot.settings.kinds import FileDates
from bot.settings.materials import MATERIAL_SETTINGS, Publication
from documents.addresses import is_picture
from documents.file_names import is_solution
from protos.limits import TITLE_CHARACTERS_MAX

_KEYS = ("file", "id", "week", "published", *MATERIAL_SETTINGS.file_keys)
_ABOUT_THE_FOLDER = re.compile(
    r"(?:readme|licen[sc]e|copying|contributing|changelog|code.of.conduct)(?:\..*)?|makefile|dockerfile"
)
_LIBRARIES = re.compile(r"(?:^|/)(?:site_libs|_extensions|_freeze|renv)/|_files/libs/")
"""Quarto and R Markdown put their scripts, styles and caches into these folders."""
_OF_PAGE = re.compile(r"(.+?)(?:_files|-Dateien|\.fld)/.*\.(?:s?css|m?js|map|download|woff2?|[ot]tf|eot)")
"""Browsers and editors save the styles, scripts and fonts of slides.html in slides_files."""
_OF_RENDERING = re.compile(r"(.*?)(?:libs/.*\.(?:s?css|m?js|map|woff2?|[ot]tf|eot)|[^/]*\.s?css)")
"""The themes beside a source of R Markdown or Quarto, and the libraries that its slides share."""
_HANDED_IN = frozenset({Kind.PDF, Kind.DOCUMENT, Kind.NOTEBOOK, Kind.CODE, Kind.ARCHIVE})
_JEKYLL_LAYOUT = frozenset({"_includes", "_layouts", "_sass", "css", "fonts"})


@dataclass(frozen=True, slots=True)
class FolderMaterial:
    source: FolderFile
    content: NewMaterial
    opens: datetime | None
    """None if the material opens at once."""
    entry_id: str
    week: int | None
    captions: FolderFile | None = None
    published: bool | None = None


def read_materials(
    folder: Folder, file: CourseFile, weeks: Weeks, embedder: Embedder, screening: Screening, choices: Choices
) -> list[FolderMaterial]:
    tables = file.entries("material")
    for table in tables:
        table.allow(_KEYS)
        table.require("file")
    entries, meant = by_file(folder, tables), named_by(folder, tables, is_meant_by)
    found_captions = _captions_in(folder, tables, embedder, screening)
    # Captions that were synced alone stay a material until their recording is admitted.
    synced = {PurePosixPath(each.path) for each in choices.origins}
    joining = {each.path for files in found_captions.values() for each in files} - synced
    candidates = _candidates(folder, tables, embedder, screening, choices, joining=joining)
    screening.examine(source for source, why in candidates.items() if not why and source.path not in meant)
    admitted = [
        source
        for source, why in candidates.items()
        if screening.admits(
            source,
            is_meant=source.path in meant,
            unusual=why,
            may_be_old=not (why or choices.is_newly_chosen(source.path) or choices.has_published(source)),
        )
    ]
    captions = admit_captions(found_captions, {source.path for source in admitted}, screening)
    joined = set(captions.values())
    admitted = [source for source in admitted if source not in joined]
    held = [source for source in candidates if str(source.path) in screening.held_back]
    materials, titles = [], titles_of(admitted, held, choices.origins)
    ids: dict[str, str] = {}
    for source in admitted:
        entry = entries.get(source.path, Table({}, {"": 1}, file.top.problems))
        published = published_of(entry)
        if source.path in meant and is_solution(str(source.path)) and published is not False:
            # Otherwise it would open together with its task.
            entry.require("opens")
        week = _week(source.path, entry, choices.of(source.path))
        entry_id = id_of(entry, str(source.path), ids)
        defaults = Publication(_default_content(source, titles[source]), default_opening(entry, week, weeks))
        values = entry.settings(MATERIAL_SETTINGS, FileDates(weeks, week))
        publication = MATERIAL_SETTINGS.with_values(defaults, values)
        own_captions = captions.get(source.path)
        content = replace(publication.content, captions=described(own_captions) if own_captions else None)
        materials.append(
            FolderMaterial(source, content, publication.at, entry_id, week, own_captions, published)
        )
    return materials


def _captions_in(
    folder: Folder, tables: list[Table], embedder: Embedder, screening: Screening
) -> dict[PurePosixPath, list[FolderFile]]:
    """A caption file that an entry asks for stays a material, with the entry's title and date."""
    asked_for = named_by(folder, tables, _names_kind)
    apart = {
        path
        for path, source in folder.files.items()
        if is_captions(path.name)
        and (path in asked_for or folder.is_auxiliary(path) or _size_problem(source, screening))
    }
    apart.update(embedder.assignment_paths)
    return find_captions(folder, (path for path in screening.paths if path not in apart))


def _names_kind(pattern: str, path: PurePosixPath) -> bool:
    return pattern.casefold().endswith((path.suffix or path.name).casefold())


def _candidates(
    folder: Folder,
    tables: list[Table],
    embedder: Embedder,
    screening: Screening,
    choices: Choices,
    *,
    joining: Collection[PurePosixPath],
) -> dict[FolderFile, str]:
    """The files that can be materials, each with the reason if neither an entry nor a choice makes it one."""
    entries, named = by_file(folder, tables), named_by(folder, tables, names_exactly)
    of_named_kind = named_by(folder, tables, _names_kind)
    candidates: dict[FolderFile, str] = {}
    to_choose = []
    rendered = {path.parent for path in folder.files if path.suffix.lower() in {".rmd", ".qmd"}}
    for path, source in folder.files.items():
        needs_entry = path in embedder.assignment_paths or folder.is_auxiliary(path)
        if source is folder.course_file or path in joining or (needs_entry and path not in named):
            continue
        if why := _size_problem(source, screening):
            screening.leave_out(path, why)
        elif path in named:
            candidates[source] = ""
        elif _ABOUT_THE_FOLDER.fullmatch(str(path).lower()) and not readme_as_syllabus(source, folder):
            candidates[source] = _("It may be about the folder, not the course.")
        elif path not in of_named_kind and (why := _part_of_something(path, folder, embedder, rendered)):
            candidates[source] = why
            screening.parts.add(path)
        elif path in of_named_kind or (path in entries and is_common(path)):
            candidates[source] = ""
        elif _is_jekyll_layout(path, folder):
            candidates[source] = _("It belongs to the layout of a website.")
            screening.parts.add(path)
        else:
            candidates[source] = _("It is not chosen for students.")
            to_choose.append(source)
    choices.decide(to_choose, embedder.shown_in)
    chosen = [source for source in to_choose if choices.of(source.path).publishes]
    candidates |= dict.fromkeys(chosen, "")
    ticked = [source for source, why in candidates.items() if why and str(source.path) in screening.ticked]
    _check_new([*chosen, *ticked], folder, choices, embedder, screening)
    # What a text shows goes with that text, unless it is a material anyway.
    return {
        source: why for source, why in candidates.items() if not (why and source.path in embedder.shown_in)
    }


def _check_new(
    chosen: list[FolderFile], folder: Folder, choices: Choices, embedder: Embedder, screening: Screening
) -> None:
    """Notes the doubts about new files that only the choice of their folder would publish."""
    new = [file for file in chosen if not choices.has_published(file)]
    offered = {*embedder.assignment_paths, *(file.path for file in chosen)}
    contents = Counter(
        file.sha256
        for path, file in folder.files.items()
        if path in offered and not _size_problem(file, screening)
    )
    screening.copies |= {file.path for file in new if contents[file.sha256] > 1}
    if not new:
        return
    usable = {path: file for path, file in folder.files.items() if not _size_problem(file, screening)}
    screening.brought_along |= personal_files(new, usable.values())
    # An export says itself what students get.
    unsettled = [file for file in new if not file.platform]
    screening.finished_work |= _finished_work(unsettled, usable, screening)


def _finished_work(
    new: Collection[FolderFile], files: Mapping[PurePosixPath, FolderFile], screening: Screening
) -> dict[PurePosixPath, str]:
    """Returns a sentence for each of the new files that looks solved beside the folder's other files."""
    reasons = {
        path: _("It may be the solution of {task}.", task=str(sheet))
        for path, sheet in finished_programs(files.values()).items()
    }
    versions = filled_versions(files.values())
    for path, original in versions.items():
        reasons[path] = _("It looks like {original} with answers filled in.", original=str(original))
    students = folders_of_students(files)
    for path in (file.path for file in new if kind_of(file.path, ()) in _HANDED_IN):
        if not students.isdisjoint(path.parents):
            reasons[path] = _("It may be the work of a student.")
    notebooks = [file for file in new if file.path.suffix.lower() in SOLVED_IN_PLACE]
    screening.examine(notebooks)
    solved = [file for file in notebooks if file.path in versions or screening.shows_solutions(file.path)]
    for path, source in renderings(solved, files).items():
        reasons.setdefault(path, _("It is made from {source}, which may be solved.", source=str(source)))
    return {file.path: reasons[file.path] for file in new if file.path in reasons}


def _week(path: PurePosixPath, entry: Table, choice: Choice) -> int | None:
    week = week_of(entry, None if choice is Choice.NOW else path)
    return numbered_week(path) if week is None and choice is Choice.WEEKLY else week


def _part_of_something(
    path: PurePosixPath, folder: Folder, embedder: Embedder, rendered: Collection[PurePosixPath]
) -> str:
    """Why the file is no material of its own; empty if it can be one. The `rendered` folders have sources of
    R Markdown or Quarto."""
    is_theme = (found := _OF_RENDERING.fullmatch(str(path))) and PurePosixPath(found[1]) in rendered
    if is_theme or _LIBRARIES.search(str(path)) or _is_layout_of_page(path, folder):
        return _("It belongs to the layout of a website.")
    if not is_picture(path.name):
        return ""
    if page := embedder.shown_in.get(path) or embedder.named_in.get(path):
        return _("It is a figure of {page}.", page=str(page))
    if is_for_figures(path.parent):
        return _("It is among the figures, but no text shows it.")
    return ""


def _is_layout_of_page(path: PurePosixPath, folder: Folder) -> bool:
    found = _OF_PAGE.fullmatch(str(path))
    endings = (".html", ".htm", ".qmd", ".Rmd")
    return found is not None and any(PurePosixPath(found[1] + each) in folder.files for each in endings)


def _size_problem(source: FolderFile, screening: Screening) -> str:
    """The reason if the file is empty or too large to be a material."""
    if source.size > screening.bytes_max:
        return file_too_large(source.path.name, screening.bytes_max)
    return "" if source.size else _("It is empty.")


def _is_jekyll_layout(path: PurePosixPath, folder: Folder) -> bool:
    folders = (each for each in path.parents if each.name in _JEKYLL_LAYOUT)
    return any(each.with_name("_config.yml") in folder.files for each in folders)


def _default_content(source: FolderFile, title: str) -> NewMaterial:
    folders = [part for part in source.path.parent.parts if part.lower() != MATERIALS]
    return NewMaterial(
        title=title,
        topic=" / ".join(map(readable, folders))[:TITLE_CHARACTERS_MAX],
        file=described(source),
        unquotable=is_solution(str(source.path)),
    )
