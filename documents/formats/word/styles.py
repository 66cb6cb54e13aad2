"""Resolves Word's styles and numbered lists, as ECMA-376 part 1 describes them in 17.7 and 17.9."""

import re
from collections.abc import Iterable
from functools import cache
from string import ascii_lowercase

from lxml import etree

from documents.hidden.conditions import is_for_staff
from documents.office import STYLES_DEEP_MAX, name_of

WORD = "{http://schemas.openxmlformats.org/wordprocessingml/2006/main}"
OFF = frozenset({"", "0", "false", "off", "none"})
TOGGLES = frozenset({"vanish", "b", "i", "strike"})
"""The styles of the table, the paragraph and the run each turn these over."""
_NAMES = {"w": WORD[1:-1]}
_ROMAN = ("", "i", "ii", "iii", "iv", "v", "vi", "vii", "viii", "ix")

Settings = dict[str, str]


def settings_of(markup: etree._Element | None, path: str) -> Settings:
    """The properties at a path such as "w:rPr". One without a value is on, and a shading has its colour."""
    found = () if markup is None else markup.iterfind(f"{path}/*", _NAMES)
    return {name_of(each): each.get(f"{WORD}fill") or each.get(f"{WORD}val", "1") for each in found}


def paragraph_settings(markup: etree._Element) -> Settings:
    return settings_of(markup, "w:pPr") | settings_of(markup, "w:pPr/w:numPr")


class Styles:
    def __init__(self, root: etree._Element) -> None:
        self._styles = {each.get(f"{WORD}styleId"): each for each in root.iter(f"{WORD}style")}
        self._defaults = {
            each.get(f"{WORD}type"): key
            for key, each in self._styles.items()
            if each.get(f"{WORD}default", "") not in OFF
        }
        self._of_document = settings_of(root, "*/w:docDefaults/w:rPrDefault/w:rPr")
        self.of_paragraph = cache(self._of_paragraph)
        self.of_run = cache(self._of_run)

    def _lineage(self, kind: str, key: str) -> list[etree._Element]:
        """The style and those that it is based on, the farthest first."""
        found: list[etree._Element] = []
        key = key if key in self._styles else self._defaults.get(kind, "")
        while key in self._styles and len(found) < STYLES_DEEP_MAX:
            found.insert(0, self._styles[key])
            key = settings_of(found[0], ".").get("basedOn", "")
        return found

    def shades_table(self, key: str) -> bool:
        return any(style.find(f".//{WORD}shd") is not None for style in self._lineage("table", key))

    def _of_paragraph(self, key: str) -> Settings:
        """Also has the `name` of the style, in lower case and without spaces."""
        name = settings_of(self._styles.get(key), ".").get("name", key)
        return _merged(map(paragraph_settings, self._lineage("paragraph", key))) | {
            "name": name.lower().replace(" ", "")
        }

    def _of_run(self, table: str | None, paragraph: str, run: str) -> Settings:
        """Also has `mayVanish` if any of the styles hides text: programs differ in how they combine them.
        It has `forStaff` if one is named like a solution."""
        lineages = [] if table is None else [self._lineage("table", table)]
        lineages += [self._lineage("paragraph", paragraph), self._lineage("character", run)]
        levels = [_merged(settings_of(style, "w:rPr") for style in lineage) for lineage in lineages]
        found = _merged([self._of_document, *levels])
        for name in TOGGLES:
            is_odd = sum(level.get(name, "") not in OFF for level in levels) % 2
            found[name] = "1" if is_odd or self._of_document.get(name, "") not in OFF else ""
        names = (settings_of(self._styles.get(key), ".").get("name", key) for key in (paragraph, run))
        found["forStaff"] = "1" * any(map(is_for_staff, names))
        levels += [settings_of(style, "w:tblStylePr/w:rPr") for style in lineages[0]]
        return found | {"mayVanish": "1" * any(level.get("vanish", "") not in OFF for level in levels)}


def _merged(settings: Iterable[Settings]) -> Settings:
    return {name: value for each in settings for name, value in each.items()}


class Numbering:
    """Counts the items of a document's lists, in the order of the text."""

    def __init__(self, root: etree._Element) -> None:
        self._lists = {each.get(f"{WORD}numId"): each for each in root.iter(f"{WORD}num")}
        self._patterns = {each.get(f"{WORD}abstractNumId"): each for each in root.iter(f"{WORD}abstractNum")}
        self._counts: dict[str, dict[int, int]] = {}
        """Lists with the same pattern count on together, unless one starts anew."""
        self._begun: set[tuple[str, int]] = set()
        self._level = cache(self._read_level)

    def _read_level(self, key: str, level: int) -> Settings:
        own, place = settings_of(self._lists.get(key), "."), f"[@w:ilvl='{level}']"
        return (
            own
            | settings_of(self._patterns.get(own.get("abstractNumId")), f"w:lvl{place}")
            | settings_of(self._lists.get(key), f"w:lvlOverride{place}")
            | settings_of(self._lists.get(key), f"w:lvlOverride{place}/w:lvl")
        )

    def next_marker(self, key: str, level: int) -> tuple[str, str]:
        """Such as "b)" and its format "lowerLetter". Empty if the paragraph is in no list."""
        settings = self._level(key, level)
        form = settings.get("numFmt", "decimal" if "lvlText" in settings else "bullet")
        if "abstractNumId" not in settings or form == "none":
            return "", ""
        counts = self._counts.setdefault(settings["abstractNumId"], {})
        starts_anew = "startOverride" in settings and (key, level) not in self._begun
        self._begun.add((key, level))
        for deeper in [each for each in counts if each > level or (starts_anew and each == level)]:
            del counts[deeper]
        start = number_in(settings.get("startOverride", settings.get("start", "1")))
        counts[level] = counts.get(level, start - 1) + 1

        def written(place: re.Match[str]) -> str:
            at = int(place[1]) - 1
            return _written(counts.get(at, 1), self._level(key, at).get("numFmt", ""))

        marker = re.sub("%([1-9])", written, settings.get("lvlText", f"%{level + 1}.")[:40])
        return "-" if form == "bullet" else marker.strip(), form


def number_in(value: str) -> int:
    return int(value) if re.fullmatch("[0-9]{1,9}", value) else 0


def _written(number: int, form: str) -> str:
    if form.endswith("Letter"):
        text = ascii_lowercase[(number - 1) % 26]
    else:
        text = (
            "x" * (number // 10) + _ROMAN[number % 10]
            if form.endswith("Roman") and number < 40
            else str(number)
        )
    return text.upper() if form.startswith("upper") else text
