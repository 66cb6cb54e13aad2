"""DOCX. Inserted text belongs to it, deleted and hidden text does not.

A grader must not take a missing part for a missing answer. So unknown markup keeps its text, and a `missing`
element stands in the place of each drawing.
"""

import re
from collections.abc import Iterator

from lxml import etree

from documents.formats import ZIP_SIGNATURE, Format, Reader
from documents.formats.word.drawings import pictures_in
from documents.formats.word.styles import (
    OFF,
    WORD,
    Numbering,
    Settings,
    Styles,
    number_in,
    paragraph_settings,
    settings_of,
)
from documents.formulas.markup import OFFICE_MATH, formula_text
from documents.hidden.colours import BLACK, POINTS_MIN, WHITE, Colour, colour_of, looks_alike
from documents.hidden.findings import Unseen
from documents.hidden.markers import is_placeholder
from documents.model import Element, Node, element, plain_text, within
from documents.office import HIDDEN_SHAPE, name_of, open_archive, parsed_xml, parts_named, signs_in
from documents.text_files import without_control_characters

COLUMNS_MAX = 63
"""Word's own limit."""
_STRICT = re.compile(rb"http://purl\.oclc\.org/ooxml/(wordprocessingml|officeDocument)/(main|math)")
_CHARACTERS = {"tab": "\t", "ptab": "\t", "br": "\n", "cr": "\n", "noBreakHyphen": "-"}
_NO_TEXT = frozenset({"drawing", "pict", "object", "contentPart", "altChunk"})
_FORM_FIELDS = frozenset({"checkBox", "ddList"})
_STYLES = {
    "struck": ("strike", "dstrike"),
    "underlined": ("u",),
    "highlighted": ("highlight",),
    "bold": ("b",),
}
_POSITIONS = {"superscript": "above", "subscript": "below"}
_JOINED = frozenset({"above", "below", "struck", "code"})
_SYMBOLS = {
    "Symbol": dict(
        enumerate(
            " !∀#∃%&∋()∗+,−./0123456789:;<=>?≅ΑΒΧΔΕΦΓΗΙϑΚΛΜΝΟΠΘΡΣΤΥςΩΞΨΖ[∴]⊥_‾αβχδεφγηιϕκλμνοπθρστυϖωξψζ{|}∼"
            + " " * 33
            + "€ϒ′≤⁄∞ƒ♣♦♥♠↔←↑→↓°±″≥×∝∂•÷≠≡≈…⏐⎯↵ℵℑℜ℘⊗⊕∅∩∪⊃⊇⊄⊂⊆∈∉∠∇®©™∏√⋅¬∧∨⇔⇐⇑⇒⇓◊⟨®©™∑⎛⎜⎝⎡⎢⎣⎧⎨⎩⎪ ⟩∫",
            0x20,
        )
    ),
    "Wingdings": dict(
        zip(b"JLlno\x9f\xa7\xa8\xdf\xe0\xe7\xe8\xf0\xf3\xfb\xfc\xfd\xfe", "☺☹●■☐•▪☐←→⇐⇒⇒⇔✗✓☒☑", strict=True)
    ),
}
"""The characters of two fonts by their codes."""
_IN_DROP_DOWN = etree.XPath(
    "ancestor::w:sdt/w:sdtPr[w:dropDownList or w:comboBox]", namespaces={"w": WORD[1:-1]}
)
_SIGNS = {
    Unseen.COMMENTS: rb"<\w++:comment(?:Reference)?\b",
    Unseen.CHANGES: rb"<(?!a:)\w++:(?:ins|del|delText|moveFrom|moveTo)\b",
    Unseen.OBJECTS: HIDDEN_SHAPE,
}


class _Document:
    def __init__(self, content: bytes, *, with_pictures: bool = False) -> None:
        self._archive = open_archive(content)
        self._with_pictures = with_pictures
        self.paths: dict[etree._Element, str] = {}
        """The keys are the roots of the parts."""
        self._styles = Styles(self._parts("styles"))
        self._numbering = Numbering(self._parts("numbering"))
        self._noted: dict[tuple[str, str], int] = {}
        """The numbers of the footnotes and endnotes to which visible text refers."""
        self._settings: dict[etree._Element, Settings] = {}
        """Those of each visible run."""
        self.unseen: list[Unseen | str] = []
        self._body, self._notes, self._margins = (
            self._visible(self._parts(name))
            for name in ("document", "(?:foot|end)notes", "(?:header|footer)")
        )

    def _parts(self, name: str) -> etree._Element:
        """An element around the parts with this name."""
        root = etree.Element("parts")
        for path in sorted({each.path for each in self._archive.members}):
            if re.fullmatch(rf"word/{name}\d*\.xml", path):
                part = self._archive.read_part(path)
                root.append(parsed_xml(_STRICT.sub(rb"http://schemas.openxmlformats.org/\1/2006/\2", part)))
                self.paths[root[-1]] = path
        return root

    def _visible(self, root: etree._Element) -> etree._Element:
        """Removes what Word does not show."""
        unseen = [*root.iter(f"{WORD}del", f"{WORD}moveFrom"), *root.iterfind(f".//{WORD}trPr[{WORD}del]/..")]
        shapes = [each.getparent() for each in root.iter("{*}docPr") if each.get("hidden", "") not in OFF]
        self.unseen += [each.text or "" for shape in shapes for each in shape.iter("{*}t")]
        unseen += shapes
        for choices in root.iter("{*}AlternateContent"):
            # An emoji is text only in the last choice.
            unseen += choices[1:] if choices.find("*/{*}symEx") is None else choices[:-1]
        for paragraph in root.iter(f"{WORD}p"):
            table = next(paragraph.iterancestors(f"{WORD}tbl"), None)
            of_table = None if table is None else settings_of(table, "w:tblPr").get("tblStyle", "")
            around = settings_of(paragraph, "w:pPr")
            # The runs of a text box come again with their own paragraph, which then counts.
            for run in paragraph.iter(f"{WORD}r", f"{OFFICE_MATH}r"):
                own = settings_of(run, "w:rPr")
                styled = self._styles.of_run(of_table, around.get("pStyle", ""), own.get("rStyle", ""))
                self._settings[run] = styled | own | ({"mayVanish": ""} if "vanish" in own else {})
        for run in root.iter(f"{WORD}r", f"{OFFICE_MATH}r"):
            settings = self._settings.get(run, {})
            is_hidden = settings.get("vanish", "") not in OFF
            if is_hidden or settings.get("mayVanish") or self._is_invisible(run, settings):
                self.unseen += [
                    (each.text or "").strip() or Unseen.TEXT for each in run.iter() if _is_content(each)
                ]
            elif settings.get("forStaff") and not is_placeholder("".join(run.getparent().itertext())):
                self.unseen.append(Unseen.STYLED)
            unseen += [run] if is_hidden else []
        for markup in dict.fromkeys(unseen):
            markup.getparent().remove(markup)
        return root

    def _is_invisible(self, run: etree._Element, settings: Settings) -> bool:
        """Text without a colour turns white on a dark shading, but not on a highlight."""
        if 0 < number_in(settings.get("sz", "")) < 2 * POINTS_MIN:
            return True
        ink = colour_of(f"#{settings.get('color')}")
        if (highlight := settings.get("highlight", "")) not in OFF:
            return looks_alike(ink or BLACK, colour_of(highlight))
        return bool(ink) and looks_alike(ink, colour_of(f"#{settings.get('shd')}") or self._paper(run))

    def _paper(self, run: etree._Element) -> Colour | None:
        """The colour behind the run. None if a drawing or the style of a table may give it."""
        for outer in run.iterancestors(*(WORD + name for name in ("p", "tc", "tbl", "txbxContent"))):
            own = settings_of(outer, f"w:{name_of(outer)}Pr")
            if name_of(outer) == "txbxContent" or self._styles.shades_table(own.get("tblStyle", "")):
                return None
            shading = (self._styles.of_paragraph(own.get("pStyle", "")) | own).get("shd")
            if colour := colour_of(f"#{shading}"):
                return colour
        return WHITE

    def blocks(self) -> list[Element]:
        if not len(self._body):
            raise ValueError("not a Word file")
        found = [element("margin", *self._content(self._margins)), element("box", *self._content(self._body))]
        notes = {(name_of(each), each.get(f"{WORD}id")): each for part in self._notes for each in part}
        for key, number in list(self._noted.items()):
            if key in notes:
                found.append(element("item", *self._content(notes[key]), marker=f"{number}.", form="note"))
        return found

    def _content(self, parent: etree._Element) -> list[Node]:
        """Word cuts text into runs anywhere, and code into paragraphs. Equal neighbours are joined."""
        nodes: list[Node] = []
        for node in (node for child in parent for node in self._nodes(child)):
            _append(nodes, node)
        return nodes

    def _nodes(self, markup: etree._Element) -> Iterator[Node]:
        name = name_of(markup)
        if name == "t":
            yield without_control_characters(markup.text or "")
        elif name == "r":
            yield from self._run(markup)
        elif name == "p":
            yield self._paragraph(markup)
        elif name == "tbl":
            yield self._table(markup)
        elif name == "oMath":
            yield element("equation", without_control_characters(formula_text(markup)))
        elif name in _CHARACTERS:
            yield " " if markup.get(f"{WORD}type") in {"page", "column"} else _CHARACTERS[name]
        elif name == "textpath":  # WordArt
            yield without_control_characters(markup.get("string", ""))
        elif name in _FORM_FIELDS:
            yield element("chosen", _chosen(markup)) if name == "ddList" else _chosen(markup)
        elif name == "sym":
            code = int(markup.get(f"{WORD}char", "0"), 16) & 0xFF
            yield _SYMBOLS.get(markup.get(f"{WORD}font"), {}).get(code) or element("missing")
        elif name in {"footnoteReference", "endnoteReference"}:
            key = name.removesuffix("Reference"), markup.get(f"{WORD}id")
            yield element("noted", f"[{self._noted.setdefault(key, len(self._noted) + 1)}]")
        elif name in _NO_TEXT:
            yield from [*self._drawing(markup), *self._content(markup)]
        elif not name.endswith("Pr"):
            yield from self._content(markup)

    def _drawing(self, markup: etree._Element) -> list[Element]:
        if not self._with_pictures:
            return [element("missing")]
        path = next(self.paths[each] for each in markup.iterancestors() if each in self.paths)
        return pictures_in(markup, self._archive, path)

    def _run(self, run: etree._Element) -> list[Node]:
        """The text with those styles that change its meaning."""
        nodes, settings = self._content(run), self._settings.get(run, {})
        if _IN_DROP_DOWN(run):
            nodes = [element("chosen", *nodes)]
        if "link" in settings.get("rStyle", "").lower():
            settings = settings | {"u": ""}
        kinds = [
            kind
            for kind, names in _STYLES.items()
            if any(settings.get(each, "") not in OFF for each in names)
        ]
        for kind in filter(None, [*kinds, _POSITIONS.get(settings.get("vertAlign", ""))]):
            nodes = nodes and [Element(kind, nodes)]
        return nodes

    def _paragraph(self, markup: etree._Element) -> Element:
        own = paragraph_settings(markup)
        settings, content = self._styles.of_paragraph(own.get("pStyle", "")) | own, self._content(markup)
        if not content:
            return element("typed")
        marker, form = self._numbering.next_marker(
            settings.get("numId", ""), number_in(settings.get("ilvl", ""))
        )
        if heading := re.fullmatch("title|heading([1-6])?", settings["name"]):
            return element("heading", *content, level=int(heading[1] or 1), form=form)
        paragraph = Element("typed", content)
        if settings["name"] == "code" and not any(within(paragraph, "missing", "struck", "above", "below")):
            return element("code", plain_text(content))
        return element("item", paragraph, marker=marker, form=form) if marker else paragraph

    def _table(self, markup: etree._Element) -> Element:
        table = element("table")
        above: dict[int, Element] = {}
        """The latest cell in each column."""
        for row in _own(markup, "tr"):
            table.children.append(cells := element("row"))
            column, is_header = 0, settings_of(row, "w:trPr").get("tblHeader", "") not in OFF
            for cell in _own(row, "tc"):
                settings, content = settings_of(cell, "w:tcPr"), self._content(cell)
                columns = min(number_in(settings.get("gridSpan", "")) or 1, COLUMNS_MAX)
                if settings.get("vMerge", "restart") != "restart" and column in above:
                    above[column].values["rows"] += 1
                    above[column].children += content
                else:
                    above[column] = element("cell", *content, is_header=is_header, rows=1, columns=columns)
                    cells.children.append(above[column])
                column += columns
        return table


def _chosen(field: etree._Element) -> str:
    """Returns the state of a check box or a drop-down list, which Word does not store as text."""
    settings = settings_of(field, ".")
    state = settings.get("checked", settings.get("result", settings.get("default", "")))
    if name_of(field) == "checkBox":
        return "☐" if state.lower() in OFF else "☒"
    entries = dict(enumerate(each.get(f"{WORD}val", "") for each in field.iter(f"{WORD}listEntry")))
    return without_control_characters(entries.get(number_in(state), ""))


def _is_content(markup: etree._Element) -> bool:
    name = name_of(markup)
    has_text = name != "instrText" and bool((markup.text or "").strip())
    return has_text or name in {*_NO_TEXT, *_FORM_FIELDS, "footnoteReference", "endnoteReference", "sym"}


def _own(parent: etree._Element, name: str) -> Iterator[etree._Element]:
    """The rows or cells, also those in content controls, but not those of an inner table."""
    for child in parent:
        yield from [child] if name_of(child) == name else _own(child, name)


def _append(nodes: list[Node], node: Node) -> None:
    last = nodes[-1] if nodes else ""
    if isinstance(last, Element) and isinstance(node, Element) and last.kind == node.kind in _JOINED:
        last.children += ["\n", *node.children] if node.kind == "code" else node.children
    elif node:
        nodes.append(node)


def read_word(content: bytes, *, with_pictures: bool = False) -> list[Element]:
    return _Document(content, with_pictures=with_pictures).blocks()


def visible_parts(content: bytes) -> dict[str, bytes]:
    """LibreOffice would print deleted text, and inserted text in the colour of its author."""
    paths = _Document(content).paths
    for part in paths:
        etree.strip_tags(part, f"{WORD}ins", f"{WORD}moveTo")
    return {path: etree.tostring(part) for part, path in paths.items()}


def unseen_parts(content: bytes) -> list[Unseen | str]:
    parts = parts_named(content, r"word/(?:document|comments|header|footer|footnotes|endnotes)\d*\.xml")
    return [*signs_in(parts, _SIGNS), *_Document(content).unseen]


DOCX = Reader(
    Format.WORD,
    (".docx",),
    read_word,
    signature=ZIP_SIGNATURE,
    unseen=unseen_parts,
    visible_parts=visible_parts,
    related_endings=(".docm", ".dotx"),
)
