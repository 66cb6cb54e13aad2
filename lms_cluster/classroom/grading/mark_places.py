"""Checks where a grader puts a comment. Apply opens no file, so its pages and lines are only bounded."""

from lms_cluster.classroom.files import files_of
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import invalid_field
from protos import lms_pb2 as lms
from protos.limits import PATH_CHARACTERS_MAX
from storage.state.models.submissions import Submission, SubmissionFile

_PAGE_SIZE = 10_000
_PAGES_MAX = 10_000
_LINES_MAX = 1_000_000


def checked_place(sent: lms.MarkPlace, submission: int) -> lms.MarkPlace:
    """Returns the place with its last line, and its file's name and hash. Raises LmsError INVALID_FIELD."""
    place = lms.MarkPlace(**{field.name: value for field, value in sent.ListFields()})
    place.last_line = place.last_line or place.first_line
    has_box = place.x or place.y or place.width or place.height
    if sum(map(bool, (place.page, place.last_line, place.cell))) != 1 or (has_box and not place.page):
        raise invalid_field("place", "NOT_A_PLACE")
    fields, lines = Fields(), _LINES_MAX
    if place.sha256 or place.name:
        files = files_of(SubmissionFile.submission, [submission])[submission]
        same = [each for each in files if each.sha256 == place.sha256]
        named = [each for each in (same if place.sha256 else files) if each.name == place.name]
        if (file := next(iter(named or same), None)) is None:
            raise invalid_field("place", "NOT_IN_WORK")
        place.sha256, place.name = file.sha256, file.name
    else:
        text = Submission.get_by_id(submission).text
        if not text or place.member or not place.last_line:
            raise invalid_field("place", "NOT_IN_WORK")
        lines = text.count("\n") + 1
    fields.line("place.member", place.member, PATH_CHARACTERS_MAX, optional=True)
    fields.at_most("place", place.page or place.cell, _PAGES_MAX, "TOO_HIGH")
    if max(place.x + place.width, place.y + place.height) > _PAGE_SIZE:
        fields.wrong("place", "OUTSIDE_OF_PAGE")
    if place.last_line:
        fields.between("place.first_line", place.first_line, 1, place.last_line)
        fields.between("place.last_line", place.last_line, 1, lines)
    fields.done()
    return place


def check_rectangle(place: lms.MarkPlace) -> None:
    """Raises LmsError INVALID_FIELD."""
    fields = Fields()
    fields.between("place.page", place.page, 1, _PAGES_MAX)
    fields.between("place.width", place.width, 1, _PAGE_SIZE)
    fields.between("place.height", place.height, 1, _PAGE_SIZE)
    if max(place.x + place.width, place.y + place.height) > _PAGE_SIZE:
        fields.wrong("place", "OUTSIDE_OF_PAGE")
    fields.done()
