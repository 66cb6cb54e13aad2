"""The reader for each format. Its module is imported only for a file that needs it, since some parsers take
long to load."""

# ruff: noqa: PLC0415, PLR0911, PLR0912

from __future__ import annotations

from lms_cluster.text_extraction import Section
from protos.material_formats import Format


def read_sections(format_: Format, content: bytes) -> list[Section]:
    match format_:
        case Format.MARKDOWN:
            from lms_cluster.text_extraction import markdown

            return markdown.read_markdown(content)
        case Format.TEXT:
            from lms_cluster.text_extraction import text

            return text.read_plain(content)
        case Format.HTML:
            from lms_cluster.text_extraction import html

            return html.read_html(content)
        case Format.PDF:
            from lms_cluster.text_extraction import pdf

            return pdf.read_pdf(content)
        case Format.WORD:
            from lms_cluster.text_extraction import word

            return word.read_word(content)
        case Format.SLIDES:
            from lms_cluster.text_extraction import slides

            return slides.read_slides(content)
        case Format.DOCUMENT:
            from lms_cluster.text_extraction import opendocument

            return opendocument.read_document(content)
        case Format.PRESENTATION:
            from lms_cluster.text_extraction import opendocument

            return opendocument.read_slides(content)
        case Format.RTF:
            from lms_cluster.text_extraction import text_formats

            return text_formats.read_rtf(content)
        case Format.EPUB:
            from lms_cluster.text_extraction import packages

            return packages.read_epub(content)
        case Format.LATEX:
            from lms_cluster.text_extraction import latex

            return latex.read_latex(content)
        case Format.RST:
            from lms_cluster.text_extraction import text_formats

            return text_formats.read_rst(content)
        case Format.NOTEBOOK:
            from lms_cluster.text_extraction import text_formats

            return text_formats.read_notebook(content)
        case Format.CSV:
            from lms_cluster.text_extraction import tables

            return tables.read_csv(content)
        case Format.WORKBOOK:
            from lms_cluster.text_extraction import tables

            return tables.read_workbook(content)
        case Format.SRT | Format.VTT:
            from lms_cluster.text_extraction import text_formats

            return text_formats.read_subtitles(content)
        case Format.CODE:
            from lms_cluster.text_extraction import source_code

            return source_code.read_code(content)
        case _:
            raise ValueError(f"{format_} has no reader")
