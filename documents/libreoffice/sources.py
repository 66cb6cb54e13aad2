"""Decides which files become pages, and makes the copy that LibreOffice gets. Read files only in a worker."""

import re
from pathlib import PurePosixPath

from lxml import etree

from documents.addresses import recording_type
from documents.archives import emptied
from documents.extraction import in_memory
from documents.formats import OLE_SIGNATURE, ZIP_SIGNATURE, format_of, reader_of
from documents.formats.powerpoint import parts_with_written_formulas
from documents.formulas.markup import formula_text
from documents.hidden.findings import Unseen
from documents.large_files import Content, whole
from documents.office import UNPACKED_BYTES_MAX, name_of, open_archive, parsed_xml, parts_named

ENDINGS = (".docx", ".docm", ".doc", ".odt", ".rtf", ".pptx", ".ppsx", ".ppt", ".odp")
"""Workbooks stay tables: pages would cut them up, and Debian's Calc without windows fails as a library."""
_COMMENTS = (
    "{*}commentReference",
    "{*}commentRangeStart",
    "{*}commentRangeEnd",
    "{*}annotation",
    "{*}annotation-end",
)
_FORMULA = re.compile(rb"<(?:\w++:)?(?:oMath|math)\b")
_RTF_SIGNATURE = rb"{\rtf"


def ending_of(name: str) -> str:
    return PurePosixPath(name).suffix.lower()


def can_have_pages(name: str, *, is_work: bool) -> bool:
    """Any other file than handed-in work has pages only if its hidden parts can be removed first."""
    if is_work:
        return ending_of(name) in ENDINGS
    return bool((format_ := format_of(name)) and reader_of(format_).visible_parts)


def source_of(name: str, content: Content, *, is_work: bool, lacks_math: bool = False) -> bytes:
    """For a broken file it may raise anything."""
    format_ = format_of(name)
    if is_work and any(map(content.startswith, (OLE_SIGNATURE, _RTF_SIGNATURE))):
        return whole(content, UNPACKED_BYTES_MAX)
    if not content.startswith(ZIP_SIGNATURE):
        raise ValueError("LibreOffice would print the bytes as text")
    source = emptied(content, UNPACKED_BYTES_MAX, lambda path, _size: not recording_type(path))
    source = _without_comments(source)
    if not is_work and format_ and (visible_parts := reader_of(format_).visible_parts):
        source = open_archive(source).copy_with(visible_parts(source))
    if ending_of(name) in {".pptx", ".ppsx"}:
        written = parts_with_written_formulas(source, writes_all=lacks_math)
    else:
        written = _word_parts_with_written_formulas(source) if lacks_math else {}
    return open_archive(source).copy_with(written) if written else source


def _word_parts_with_written_formulas(source: bytes) -> dict[str, bytes]:
    changed = {}
    for path, part in open_archive(source).xml_parts():
        if b"oMath" not in part:
            continue
        root = parsed_xml(part)
        word = root.tag.removesuffix(name_of(root))
        for formula in list(root.iter("{*}oMath")):
            run = etree.Element(f"{word}r")
            etree.SubElement(run, f"{word}t").text = formula_text(formula)
            if name_of(formula.getparent()) == "oMathPara" and formula.getnext() is not None:
                etree.SubElement(run, f"{word}br")
            formula.getparent().replace(formula, run)
        etree.strip_elements(root, "{*}oMathParaPr")
        etree.strip_tags(root, "{*}oMathPara")
        changed[path] = etree.tostring(root)
    return changed


def has_formulas(content: Content) -> bool:
    """Returns whether the file has formulas that need LibreOffice Math. `.doc` and `.ppt` have pictures."""
    if content.startswith(ZIP_SIGNATURE):
        only_xml = emptied(content, UNPACKED_BYTES_MAX, lambda path, _size: path.endswith(".xml"))
        return any(map(_FORMULA.search, parts_named(only_xml, r".*\.xml")))
    return content.startswith(_RTF_SIGNATURE) and rb"\moMath" in whole(content, UNPACKED_BYTES_MAX)


def _without_comments(source: bytes) -> bytes:
    """Pages have no comments, and Debian's Writer without windows fails on one."""
    archive, changed = open_archive(source), {}
    for path, part in archive.xml_parts():
        if b"commentReference" in part or b"office:annotation" in part:
            etree.strip_elements(root := parsed_xml(part), *_COMMENTS, with_tail=False)
            changed[path] = etree.tostring(root)
    return archive.copy_with(changed) if changed else source


def has_unprinted_parts(format_: str, content: Content) -> bool:
    """Returns whether the file has notes, comments or hidden slides, which its pages lack."""
    reader = reader_of(format_)
    try:
        found = reader.unseen(in_memory(reader, content)) if reader.unseen else ()
        return any(each in {Unseen.NOTES, Unseen.COMMENTS, Unseen.SLIDES} for each in found)
    except Exception:  # LibreOffice reads more files than our readers, such as a renamed .doc
        return False
