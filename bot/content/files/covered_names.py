"""The copy of a paper for a grader who hides names: its name field is painted over."""

from functools import partial

from bot.client import LmsClient, Regions, Submission
from bot.content.files.stored_content import stored_content
from bot.core.bad_values import BadValue
from bot.core.i18n import _
from bot.core.messages import OutgoingFile
from documents import worker
from documents.addresses import is_picture
from documents.covers import covered_pdf, covered_photo
from documents.errors import ExtractionError
from documents.formats import Format, format_of
from documents.worker.limits import Limits

_LIMITS = Limits(wall_seconds=25, cpu_seconds=10)
_PAGE_SIZE = 10_000


def paper_of(submission: Submission) -> str:
    """Returns the digest of the file that the assignment's regions are on: the first, if it is a PDF or a
    photo. In other files, a field has no fixed place."""
    for file in submission.files[:1]:
        if format_of(file.name) is Format.PDF or (
            is_picture(file.name) and not file.name.lower().endswith(".svg")
        ):
            return file.sha256
    return ""


async def covered_paper(lms: LmsClient, submission: Submission) -> OutgoingFile | None:
    """Returns None if there is no name field to cover. Raises LmsError and BadValue."""
    sha256 = paper_of(submission)
    regions = await lms.get(Regions, submission.assignment_id) if sha256 else Regions()
    if (field := regions.name_field) is None:
        return None
    is_pdf = format_of(submission.files[0].name) is Format.PDF
    box = [each / _PAGE_SIZE for each in (field.x, field.y, field.x + field.width, field.y + field.height)]
    job = partial(
        covered_pdf if is_pdf else covered_photo,
        await stored_content(lms, submission.id, sha256),
        None if regions.name_on_every_page else field.page,
        box,
    )
    try:
        content = await worker.run_async(job, _LIMITS, ["documents.formats.pdf.page_picture"])
    except ExtractionError:
        raise BadValue(_("The name in this file cannot be covered. Show the names to get it.")) from None
    ending, media_type = ("pdf", "application/pdf") if is_pdf else ("jpg", "image/jpeg")
    return OutgoingFile(f"{submission.id}.{ending}", media_type, content)
