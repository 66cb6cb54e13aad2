"""DOCX: a section for each heading. Inserted text belongs to it, deleted and hidden text does not."""

from __future__ import annotations

import mammoth  # noqa: TID251
from lxml import etree

from documents.formats.html.reader import sections_of
from documents.formulas.markup import OFFICE_MATH, formula_text
from documents.model import Section
from documents.office import open_archive

WORD = "{http://schemas.openxmlformats.org/wordprocessingml/2006/main}"
COMPATIBILITY = "{http://schemas.openxmlformats.org/markup-compatibility/2006}"
TITLES = "p[style-name='Title'] => h1:fresh\np[style-name='Code'] => pre:separator('\\n')"
TRANSPARENT = tuple(f"{WORD}{name}" for name in ("fldSimple", "dir", "bdo"))
"""Elements that Mammoth would leave out together with their text."""


def read_word(content: bytes) -> list[Section]:
    """Raises ExtractionError."""
    page = mammoth.convert_to_html(
        open_archive(content).copy_for_library(_with_readable_text),
        style_map=TITLES,
        include_embedded_style_map=False,
        convert_image=mammoth.images.img_element(lambda _image: {}),
    )
    return sections_of(page.value) if page.value else []


def _with_readable_text(path: str, part: bytes) -> bytes:
    """The part without hidden text, and with formulas as text."""
    if not (path.startswith("word/") and path.endswith(".xml")):
        return part
    root = etree.fromstring(part, etree.XMLParser(resolve_entities=False, no_network=True, huge_tree=True))
    for formula in list(root.iter(f"{OFFICE_MATH}oMath")):
        run = etree.Element(f"{WORD}r")
        etree.SubElement(run, f"{WORD}t").text = formula_text(formula)
        _replace(formula, [run])
    for paragraph in list(root.iter(f"{OFFICE_MATH}oMathPara")):
        _replace(paragraph, list(paragraph.iter(f"{WORD}r")))
    for hidden in list(root.iter(f"{WORD}vanish")):
        run = hidden.getparent().getparent()
        if run.tag == f"{WORD}r" and hidden.get(f"{WORD}val") not in {"0", "false"}:
            _replace(run, [])
    for element in list(root.iter(*TRANSPARENT)):
        _replace(element, list(element))
    for choices in list(root.iter(f"{COMPATIBILITY}AlternateContent")):
        if choices.find(f"{COMPATIBILITY}Fallback") is None:
            _replace(choices, list(choices[0]))
    return bytes(etree.tostring(root))


def _replace(element: etree._Element, others: list[etree._Element]) -> None:
    parent = element.getparent()
    if parent is not None:
        at = parent.index(element)
        parent[at : at + 1] = others
