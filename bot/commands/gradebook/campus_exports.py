"""The replies of /gradebook with the file for Canvas, Moodle or the registrar."""

from bot.chat import Chat
from bot.content.tables import campus_files, csv_files, workbooks
from bot.content.tables.campus_files import MOODLE_POINTS_MAX, TOTAL
from bot.content.tables.gradebook import Gradebook, read_released, with_point_totals
from bot.core.i18n import _, unless_zero
from bot.core.messages import OutgoingFile, Reply
from bot.replies import button, card

CANVAS, MOODLE, REGISTRAR = "canvas", "moodle", "registrar"


async def export_for_campus(chat: Chat, book: Gradebook, form: str, *, with_drafts: bool) -> Reply:
    shown, has_weights = book if with_drafts else await read_released(chat, book), bool(book.totals)
    if not has_weights:
        book, shown = await with_point_totals(chat, book, shown)
    buttons, graded = [button(_("Gradebook"), "gradebook")], campus_files.only_graded(shown)
    if form == REGISTRAR:
        title, (file, notes) = _("Final grades for the registrar"), _for_registrar(book, shown)
    elif not graded.students:
        return card(_("There are no scores yet."), buttons=buttons)
    elif form == CANVAS:
        title, (file, notes) = _("CSV file for Canvas"), _for_canvas(graded)
    else:
        title, (file, notes) = _("CSV file for Moodle"), _for_moodle(graded)
    if with_drafts:
        notes.insert(0, _("Scores include the late penalty. Draft grades are included."))
    if not has_weights:
        notes.append(_("The course has no weights, so the total is the percentage of all graded work."))
    return card(title, *notes, buttons=buttons, files=[file])


def _for_canvas(book: Gradebook) -> tuple[OutgoingFile, list[str]]:
    rows = campus_files.canvas_table(book)
    advice = _(
        "In Canvas, open Grades, Import. Add “{column}” as a new assignment, and set it not to count "
        "towards the final grade.",
        column=TOTAL,
    )
    file = OutgoingFile("gradebook-canvas.csv", "text/csv", csv_files.write(rows))
    return file, [advice, *_cleared(rows, book, "Canvas")]


def _for_moodle(book: Gradebook) -> tuple[OutgoingFile, list[str]]:
    rows = campus_files.moodle_table(book)
    advice = _(
        "In Moodle, open Grades, Import, CSV file. Map the column “{key}” to the same field, and "
        "each assignment to a grade item with the same maximum. “{column}” needs one with 100 points and "
        "the weight 0. Excused work has no grade.",
        # An account that came through a link or an invitation has a user name that Moodle does not know.
        key="Email address" if "Email address" in rows[0] else "Username",
        column=TOTAL,
    )
    notes = [advice, *_cleared(rows, book, "Moodle")]
    if large := [each.title for each in book.assignments if each.maximum > 100 * MOODLE_POINTS_MAX]:
        notes.append(_("Moodle may refuse more than 100 points, as in: {titles}", titles=", ".join(large)))
    return OutgoingFile("gradebook-moodle.csv", "text/csv", csv_files.write(rows)), notes


def _cleared(rows: list[list[str]], book: Gradebook, system: str) -> list[str]:
    if all(all(row[-1 - len(book.assignments) :]) for row in rows):
        return []
    return [_("Some cells are empty. The import clears a grade that {system} has there.", system=system)]


def _for_registrar(book: Gradebook, released: Gradebook) -> tuple[OutgoingFile, list[str]]:
    """A workbook, because Excel would take the zeros off the student numbers of a CSV file."""
    rows = campus_files.registrar_table(book, released)
    waiting = sum(not grade and (book.has_letters or percent is None) for *_person, percent, grade in rows)
    notes = [
        *unless_zero(
            "{count} student has no result yet. Grade their work, and release it.",
            "{count} students have no result yet. Grade their work, and release it.",
            waiting,
        ),
        *unless_zero(
            "{count} student has no student number. An administrator can import it with the roster.",
            "{count} students have no student number. An administrator can import them with the roster.",
            sum(not each.sourced_id for each in book.students),
        ),
    ]
    if not book.has_letters:
        notes.append(_("The course has no letter grades, so the final grade is empty. Set them in /letters."))
    content = workbooks.write_workbook(_("Gradebook"), rows)
    return OutgoingFile("final-grades.xlsx", workbooks.MEDIA_TYPE, content), notes
