"""The titles of a folder's materials, which tell them apart."""

import re
from collections import Counter, defaultdict
from collections.abc import Iterable, Sequence
from pathlib import PurePosixPath

from bot.arguments.weeks import readable
from bot.client import Origin
from bot.content.course_folder.entries import default_title
from bot.content.course_folder.folder import FolderFile
from bot.content.course_folder.origins import digest, remembered
from bot.content.reading.reading import shown_text
from documents.formats import Format, format_of
from protos.limits import TITLE_CHARACTERS_MAX

_LATEX_TITLE = re.compile(r"\\(?:sub)?title(?:\[[^\[\]]*+\])?\{((?:[^{}]|\{[^{}]*+\}){1,500})\}")
_LATEX_STYLE = re.compile(r"\\(?:text(?:bf|it|sc|sf|tt)|emph|bf(?:series)?|(?i:large|huge))\b|[{}]|\\(?=&)")


def titles_of(
    files: Sequence[FolderFile], held: Sequence[FolderFile], origins: Sequence[Origin]
) -> dict[FolderFile, str]:
    """Files with the same title get the first addition in which they all differ. A material keeps the form
    that an earlier sync gave it, so that neither a new file nor an upgrade renames it."""
    by_path = {each.path: each for each in origins}
    paths = {str(file.path) for file in files}
    moved = {each.content: each for each in origins if each.path not in paths}
    latex = _latex_titles([*files, *held])
    namesakes: dict[str, dict[FolderFile, list[str]]] = defaultdict(dict)
    for file in files:
        title = latex.get(file) or default_title(file)
        namesakes[title.casefold()][file] = _forms(title, file.path)
    titles = {}
    for group in namesakes.values():
        columns = zip(*group.values(), strict=True)
        best = max(columns, key=lambda column: len({each.casefold() for each in column}))
        for (file, forms), new in zip(group.items(), best, strict=True):
            synced = remembered(by_path.get(str(file.path)) or moved.get(file.sha256)).get("title")
            titles[file] = next((each for each in forms if digest(each) == synced), new)
    return titles


def _forms(title: str, path: PurePosixPath) -> list[str]:
    name, ending = readable(path.stem), path.suffix[1:].upper()
    folder, top = readable(path.parent.name), readable("".join(path.parent.parts[:1]))
    places = ["" if name in title else name, folder, top]
    additions = [ending, *places, *(f"{each}, {ending}".strip(", ") for each in places), str(path)]
    suffixes = [f" ({each[-TITLE_CHARACTERS_MAX // 2 :]})" if each else "" for each in additions]
    return [title, *(title[: TITLE_CHARACTERS_MAX - len(each)] + each for each in suffixes)]


def _latex_titles(files: Iterable[FolderFile]) -> dict[FolderFile, str]:
    r"""The \title and \subtitle of each LaTeX file, unless they need other commands. A title that several
    files share is that of the course, and is left out."""
    titles = {}
    for file in files:
        if format_of(file.path.name) is Format.LATEX:
            source = ": ".join(_LATEX_TITLE.findall(shown_text(file.path.name, file.read())))
            title = " ".join(_LATEX_STYLE.sub("", re.sub(r"\\\\|~", " ", source)).split())
            if not re.search(r"[\\$#%\[]", title):
                titles[file] = title.strip(": ")[:TITLE_CHARACTERS_MAX]
    uses = Counter(titles.values())
    return {file: title for file, title in titles.items() if uses[title] == 1}
