"""The reader for each format. Its module is imported only for a file that needs it, since some parsers take
long to load."""

# ruff: noqa: PLC0415, PLR0911, PLR0912

from __future__ import annotations

from documents.model import Section
from protos.material_formats import Format


def read_sections(format_: Format, content: bytes) -> list[Section]:
    match format_:
        case Format.MARKDOWN:
            from documents.formats.markdown import passages as markdown

            return markdown.read_markdown(content)
        case Format.TEXT:
            from documents import text

            return text.read_plain(content)
        case Format.HTML:
            from documents.formats.html import reader as html

            return html.read_html(content)
        case Format.PDF:
            from documents.formats.pdf import reader as pdf

            return pdf.read_pdf(content)
        case Format.WORD:
            from documents.formats.word import reader as word

            return word.read_word(content)
        case Format.SLIDES:
            from documents.formats import powerpoint as slides

            return slides.read_slides(content)
        case Format.DOCUMENT:
            from documents.formats import opendocument

            return opendocument.read_document(content)
        case Format.PRESENTATION:
            from documents.formats import opendocument

            return opendocument.read_slides(content)
        case Format.RTF:
            from documents.formats import rtf as text_formats

            return text_formats.read_rtf(content)
        case Format.EPUB:
            from documents.formats import zip as packages

            return packages.read_epub(content)
        case Format.LATEX:
            from documents.formats.latex import reader as latex

            return latex.read_latex(content)
        case Format.RST:
            from documents.formats import rtf as text_formats

            return text_formats.read_rst(content)
        case Format.NOTEBOOK:
            from documents.formats import rtf as text_formats

            return text_formats.read_notebook(content)
        case Format.CSV:
            from documents.formats import tables

            return tables.read_csv(content)
        case Format.WORKBOOK:
            from documents.formats import tables

            return tables.read_workbook(content)
        case Format.SRT | Format.VTT:
            from documents.formats import rtf as text_formats

            return text_formats.read_subtitles(content)
        case Format.CODE:
            from documents.formats import source_code

            return source_code.read_code(content)
        case _:
            raise ValueError(f"{format_} has no reader")
