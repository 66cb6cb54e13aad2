"""Turns a Canvas export or a Moodle backup into a folder of pages and files, with one folder for each module.

Everything else in it is left out, so no quiz, answer key or student's work can be ticked.
"""

import html
import re
from collections import defaultdict
from collections.abc import Iterator, Mapping
from dataclasses import replace
from datetime import UTC, datetime
from functools import partial
from pathlib import PurePosixPath
from urllib.parse import quote, unquote

from lxml import etree

from bot.content.course_folder.folder import MOODLE_INDEX, Folder, FolderFile
from bot.content.files.archives import UNPACKED_BYTES_MAX, portable_name
from bot.core.bad_values import BadFiles
from bot.core.i18n import _
from documents.addresses import is_picture
from documents.archives import MEMBERS_MAX
from documents.office import parsed_xml
from documents.text_files import readable
from protos.limits import FILE_BYTES_MAX

Files = Mapping[str, FolderFile]

_CANVAS_SYLLABUS = "course_settings/syllabus.html"
_CANVAS_FILES = "web_resources"
_CANVAS_LINK = re.compile(r"(?:\$|%24)(IMS.CC.FILEBASE|WIKI_REFERENCE)(?:\$|%24)/([^\"?#<>]*+)")
_CANVAS_META = re.compile(r'<meta name="(\w++)" content="([^"]*+)"')
_HIDDEN_FILES_TAB = re.compile(r'"id": ?"?11"?, ?"hidden": ?true')
_MOODLE_CONTENT = frozenset({"mod_resource", "mod_folder", "mod_page"})


def with_exports_read(folder: Folder) -> tuple[Folder, list[str]]:
    """Replaces each export in the folder, and returns a sentence that names it. Raises BadFiles."""
    files, notes = dict(folder.files), []
    for platform, sign, read in (
        ("Canvas", "course_settings/canvas_export.txt", _canvas),
        ("Moodle", MOODLE_INDEX, _moodle),
    ):
        for path in (each for each in folder.files if each.match(sign) and each in files):
            root = path.parents[sign.count("/")]
            inside = [
                each
                for each, file in files.items()
                if root in each.parents and file is not folder.course_file
            ]
            size, size_max = 0, UNPACKED_BYTES_MAX + 2 * sum(files[each].size for each in inside)
            try:
                for file in read({str(each.relative_to(root)): files.pop(each) for each in inside}):
                    files[root / file.path] = replace(file, path=root / file.path, platform=platform)
                    size += file.size  # an export can list the same file many times
                    if size > size_max or len(files) > MEMBERS_MAX:
                        raise BadFiles(
                            _(
                                "This {platform} export is too large. Please export fewer modules.",
                                platform=platform,
                            )
                        )
            except KeyError, ValueError, etree.XMLSyntaxError:
                raise BadFiles(
                    _(
                        "This {platform} export is incomplete or damaged. Please export the course again.",
                        platform=platform,
                    )
                ) from None
            notes.append(
                _(
                    "This is a {platform} export. I take its pages and files, and hold back those that are "
                    "unpublished or hidden there. I leave out assignments, quizzes, discussions, other "
                    "activities, dates and people.",
                    platform=platform,
                )
            )
    return Folder(files.values(), folder.omitted) if notes else folder, list(dict.fromkeys(notes))


def _canvas(files: Files) -> Iterator[FolderFile]:
    resources = _xml(files["imsmanifest.xml"]).iterfind(".//{*}resource")
    hrefs = {each.get("identifier", ""): each.get("href", "") for each in resources}
    pages = {
        href: readable(file.read())
        for href, file in files.items()
        if href.startswith("wiki_content/") or href == _CANVAS_SYLLABUS
    }
    paths = {href: PurePosixPath("pages", files[href].path.name) for href in pages}
    for href in (each for each in files if each.startswith(f"{_CANVAS_FILES}/")):
        paths[href] = PurePosixPath("images" if is_picture(href) else "files", href.partition("/")[2])
    listed: dict[str, bool] = {}
    for number, module in enumerate(_by_position(_settings(files, "module_meta"), "module"), 1):
        for place, item in enumerate(_by_position(module, "item"), 1):
            href = hrefs.get(_fields(item)["identifierref"], "")
            if href in paths and not listed.get(href):
                listed[href] = not (_is_locked(_fields(module)) or _is_locked(_fields(item)))
                paths[href] = _numbered(number, _fields(module)["title"]) / _numbered(
                    place, files[href].path.name
                )
    locked, unlisted = _canvas_restrictions(files, hrefs)
    locked |= {href for href, is_open in listed.items() if not is_open}
    locked |= {href for href, page in pages.items() if _is_locked(dict(_CANVAS_META.findall(page)))}

    def target(link: re.Match[str]) -> str:
        path = unquote(html.unescape(link[2]))
        page = path.rpartition("/")[2]
        is_page = link[1] == "WIKI_REFERENCE"
        return hrefs.get(page, f"wiki_content/{page}.html") if is_page else f"{_CANVAS_FILES}/{path}"

    linked = {target(link) for href in pages.keys() - locked for link in _CANVAS_LINK.finditer(pages[href])}
    for href, path in paths.items():
        places = {href, *map(str, PurePosixPath(href).parents)}
        is_hidden = bool(places & locked or (places & unlisted and href not in linked and href not in listed))
        if href in pages:
            title = re.search(r"<title>([^<]*+)", pages[href])
            text = _CANVAS_LINK.sub(lambda link: quote(f"../{paths.get(target(link), link[2])}"), pages[href])
            yield _page(path, html.unescape(title[1]) if title else "", text, is_hidden)
        else:
            yield replace(files[href], path=path, title=files[href].path.stem, is_hidden=is_hidden)


def _canvas_restrictions(files: Files, hrefs: Mapping[str, str]) -> tuple[set[str], set[str]]:
    """Returns the files and folders that students cannot open, and those that they reach only by a link."""
    locked, unlisted = set(), set()
    for each in _settings(files, "files_meta").iter("{*}file", "{*}folder"):
        href = hrefs.get(each.get("identifier", "")) or f"{_CANVAS_FILES}/{each.get('path')}"
        if _is_locked(_fields(each)):
            locked.add(href)
        elif _fields(each)["hidden"] == "true":
            unlisted.add(href)
    if _HIDDEN_FILES_TAB.search(_fields(_settings(files, "course_settings"))["tab_configuration"]):
        unlisted.add(_CANVAS_FILES)
    return locked, unlisted


def _is_locked(fields: Mapping[str, str]) -> bool:
    """Canvas writes its times in UTC."""
    now = datetime.now(UTC).isoformat()
    return (
        fields.get("workflow_state", "active") not in {"active", "published"}
        or "true" in map(fields.get, ("locked", "hide_from_students", "only_visible_to_overrides"))
        or not fields.get("unlock_at", "") <= now <= (fields.get("lock_at") or now)
    )


def _settings(files: Files, name: str) -> etree._Element:
    file = files.get(f"course_settings/{name}.xml")
    return _xml(file) if file else etree.Element(name)


def _by_position(parent: etree._Element, tag: str) -> list[etree._Element]:
    return sorted(parent.iter(f"{{*}}{tag}"), key=lambda each: int(_fields(each)["position"] or 0))


def _moodle(files: Files) -> Iterator[FolderFile]:
    stored = defaultdict(list)
    for each in map(_fields, _xml(files["files.xml"]) if "files.xml" in files else ()):
        # A folder has an entry without content, and so has each file in a backup that was made without files.
        file = files.get(f"files/{each['contenthash'][:2]}/{each['contenthash']}")
        if file and file.size and each["component"] in _MOODLE_CONTENT and each["filearea"] == "content":
            names = filter(None, f"{each['filepath']}/{each['filename']}".split("/"))
            stored[each["contextid"]].append(replace(file, path=PurePosixPath(*map(portable_name, names))))
    for folder, place, entry, is_hidden in _moodle_activities(files):
        kind, title = entry["modulename"], entry["title"]
        activity = _xml(files[f"{entry['directory']}/{kind}.xml"])
        own, inner = stored[activity.get("contextid", "")], _numbered(place, title)
        for file in own:
            if kind == "resource" and len(own) == 1:
                path = folder / _numbered(place, file.path.name)
                yield replace(file, path=path, title=title, is_hidden=is_hidden)
            else:
                yield replace(file, path=folder / inner / file.path, is_hidden=is_hidden)
        if kind == "page":
            text = activity.findtext("page/content", "").replace("@@PLUGINFILE@@", quote(str(inner)))
            yield _page(folder / f"{inner}.html", title, f'<meta charset="utf-8">\n{text}', is_hidden)


def _moodle_activities(files: Files) -> Iterator[tuple[PurePosixPath, int, Mapping[str, str], bool]]:
    """Yields the folder, the place and the entry of each page, file and folder, and whether it is hidden."""
    index = _xml(files[MOODLE_INDEX])
    entries = {each["directory"]: each for each in map(_fields, index.iterfind(".//contents/*/*"))}
    settings = {
        directory: _fields(_xml(files[f"{directory}/{'module' if each['moduleid'] else 'section'}.xml"]))
        for directory, each in entries.items()
        if each["sectionid"]
    }
    places: dict[str, int] = defaultdict(int)
    for directory, entry in entries.items():
        if f"mod_{entry['modulename']}" in _MOODLE_CONTENT:
            section = f"sections/section_{entry['sectionid']}"
            places[section] += 1
            # A subsection is an activity of another section.
            outer = f"activities/subsection_{entries.get(section, {}).get('parentcmid')}"
            around = directory, section, outer, f"sections/section_{entries.get(outer, {}).get('sectionid')}"
            is_hidden = any(_is_restricted(settings[each]) for each in around if each in settings)
            fields = settings.get(section, {})
            folder = _numbered(int(fields.get("number", 0)), fields.get("name", ""))
            yield folder, places[section], entry, is_hidden


def _is_restricted(fields: Mapping[str, str]) -> bool:
    """Any condition counts, such as a date, a group or a grade."""
    has_condition = '"type"' in fields["availability"] + fields["availabilityjson"]
    return has_condition or "0" in {fields["visible"], fields["visibleoncoursepage"]}


def _xml(file: FolderFile) -> etree._Element:
    if file.size > FILE_BYTES_MAX:
        raise ValueError(file.path)
    return parsed_xml(file.read())


def _fields(element: etree._Element) -> Mapping[str, str]:
    """Returns the text of each child by its tag. A missing child has an empty text."""
    texts = {etree.QName(each).localname: (each.text or "").strip() for each in element.iterchildren("*")}
    return defaultdict(str, {tag: text for tag, text in texts.items() if text != "$@NULL@$"})


def _numbered(number: int, name: str) -> PurePosixPath:
    return PurePosixPath(portable_name(f"{number} {name}"))


def _page(path: PurePosixPath, title: str, text: str, is_hidden: bool) -> FolderFile:
    content = text.encode()
    return FolderFile(path, len(content), partial(bytes, content), title=title, is_hidden=is_hidden)
