"""Markdown, with the dialects of Jekyll, Quarto, R Markdown and MyST."""

from collections.abc import Mapping

from documents import text_files
from documents.errors import ExtractionError
from documents.formats import Format, Reader
from documents.formats.markdown.dialects import Converter
from documents.formats.markdown.reader import commonmark_blocks
from documents.hidden.markup import filter_markdown
from documents.model import Element, element, within
from documents.student_copy import student_file
from documents.text import as_written, decode


def markdown_blocks(text: str, included: Mapping[str, str], *, as_typed: bool = False) -> list[Element]:
    """`included` has the texts of other files by their address."""
    body = text_files.split_front_matter(text)[1]
    converted = text.removesuffix(body) + Converter(included).commonmark(body)
    if included:
        # Settings such as `echo: false` also apply to the included text.
        converted = student_file(Format.MARKDOWN, converted.encode()).content.decode()
    return commonmark_blocks(text_files.split_front_matter(converted)[1], as_typed=as_typed)


def read_markdown(content: bytes) -> list[Element]:
    """Raises ExtractionError."""
    text = decode(content)
    blocks = [element("heading", text_files.split_front_matter(text)[0], level=1), *markdown_blocks(text, {})]
    if next(within(element("box", *blocks), "missing"), None):
        raise ExtractionError("NESTED_TOO_DEEPLY")
    return blocks


MARKDOWN = Reader(
    Format.MARKDOWN,
    (".md", ".markdown", ".rmd", ".qmd", ".jmd", ".mdx", ".myst", ".rmarkdown"),
    read_markdown,
    without_hidden=filter_markdown,
    skim=as_written,
    has_typed_headings=True,
)
