"""Reads files in the test's own process."""

from unittest.mock import patch

from documents import worker
from documents.extraction import extracted
from documents.formats.markdown import read_markdown
from documents.passages import sections_of


def extract(format_, content):
    with patch.object(worker, "run", lambda job: job()):
        return extracted(format_, content).sections


def markdown_sections(text):
    return sections_of(read_markdown(text.encode()), infer_headings=False)
