"""The function that the server asks a worker process to run."""

from bot.adapters.web.viewer.jobs import Job, Shown
from bot.core.i18n import set_language

# The server imports this module to name the function, and must not load the libraries that read files.
lazy from bot.adapters.web.viewer.formats import show


def convert(language: str, job: Job) -> Shown:
    """Converts a file for the panel, with texts in the reader's language."""
    set_language(language)
    return show(job)
