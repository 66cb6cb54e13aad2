"""What sort of thing each item of a week is, for the table of the place Materials."""

from dataclasses import replace
from pathlib import PurePath

from bot.client import Assignment, Material
from bot.core.blocks import SEPARATOR, Cell, Column, Narrow, Row
from bot.core.i18n import _
from documents.addresses import PICTURES, recording_type
from documents.formats import Format, format_of


def kind_of(item: Material | Assignment) -> tuple[str, str]:
    """Its label and its icon."""
    if isinstance(item, Assignment):
        return (_("Quiz"), "list") if item.questions else (_("Assignment"), "tasks")
    name = item.file.name if item.file else ""
    if recording := recording_type(name):
        return (_("Video"), "video") if recording.startswith("video") else (_("Audio"), "sound")
    if PurePath(name).suffix.lower() in PICTURES:
        return _("Picture"), "picture"
    by_format: dict[str | None, tuple[str, str]] = {
        **dict.fromkeys((Format.SLIDES, Format.PRESENTATION), (_("Slides"), "slides")),
        **dict.fromkeys((Format.CSV, Format.WORKBOOK), (_("Spreadsheet"), "table")),
        Format.PDF: ("PDF", "file"),
        Format.NOTEBOOK: (_("Notebook"), "code"),
        Format.CODE: (_("Source code"), "code"),
        Format.ZIP: (_("Zip archive"), "download"),
        None: (_("File"), "download"),
    }
    return by_format.get(format_of(name), (_("Document"), "page"))


def item_columns() -> list[Column]:
    return [
        Column(_("Title")),
        Column(_("Type")),
        Column(_("Details")),
        Column(_("Status"), narrow=Narrow.BESIDE),
    ]


def with_cells(row: Row, kind: tuple[str, str]) -> Row:
    label, icon = kind
    details = SEPARATOR.join(filter(None, row.details))
    more = Cell(f"{SEPARATOR.lstrip()}{details}" if row.when and details else details, row.when)
    return replace(row, cells=[Cell(label), more, Cell(badge=row.badge)], picture=icon)
