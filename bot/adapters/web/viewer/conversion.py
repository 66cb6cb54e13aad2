"""The function that the server asks a worker process to run."""

from __future__ import annotations

from bot.adapters.web.viewer.jobs import Job, Shown
from bot.core.i18n import set_language


def convert(language: str, job: Job) -> Shown:
    """Converts a file for the panel, with texts in the reader's language."""
    # The server imports this module to name the function, and must not load the libraries that read files.
    from bot.adapters.web.viewer.formats import show  # noqa: PLC0415

    set_language(language)
    return show(job)
