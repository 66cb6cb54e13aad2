"""The hits in assignments and their attached sheets."""

from functools import partial

from documents.student_copy import student_text
from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignments import (
    readable_assignments,
    reads_task,
    with_readable_files,
)
from lms_cluster.classroom.context import Search
from lms_cluster.classroom.search.found import Found, TitleSearch, WholeHit
from lms_cluster.classroom.search.passages import PassageMatches, first_passage, with_passage
from protos import lms_pb2 as lms
from storage.state.models.assignments import Assignment, AssignmentFile, is_published
from storage.state.models.sheets import IS_SHEET_OF_FILE, AttachedSheet, SheetIndex, SheetPassage
from storage.state.sets import among, records, tuples
from storage.state.word_query import WordQuery


class Assignments:
    """Those that the reader may see, the newest first. Before one opens, students find only its title."""

    def __init__(self, search: Search) -> None:
        self._titles = TitleSearch(search.filter.words)
        readable = search.matching(readable_assignments(search), Assignment.number)
        self._rows = {row.number: row for row in records(readable.order_by(Assignment.number.desc()))}
        self._instructions = {
            number: row.instructions if search.principal.is_staff else student_text(row.instructions)
            for number, row in self._rows.items()
            if reads_task(row, search)
        }
        attachment = AssignmentFile.assignment, AssignmentFile.place, AssignmentFile.name
        self._sheets = tuples(
            AssignmentFile.select(*attachment, first_passage(SheetPassage.sheet), AttachedSheet.passages)
            .join(AttachedSheet, on=IS_SHEET_OF_FILE)
            .where(among(AssignmentFile.assignment, with_readable_files(self._rows.values(), search)))
            .order_by(AssignmentFile.assignment.desc(), AssignmentFile.place)
        )

    def find(self, query: WordQuery) -> list[Found]:
        texts = [f"{row.title}\n{self._instructions.get(number, '')}" for number, row in self._rows.items()]
        matching, found = set(query.matching(texts)), []
        for position, row in enumerate(self._rows.values()):
            title_fit = self._titles.fit(row.title)
            if title_fit or position in matching:
                found.append(Found(self._in_instructions, [row.number], title_fit))
        return found

    def find_in_sheets(self, query: WordQuery) -> list[Found]:
        matches, found = PassageMatches([SheetIndex], SheetPassage, query), []
        for assignment, place, name, first, count in self._sheets:
            passages = range(first, first + count)
            _, keys = matches.within(passages)
            if keys:
                found.append(Found(partial(self._in_sheet, assignment, place, name, passages), keys))
        return found

    def _in_instructions(self, assignment: int) -> WholeHit:
        return WholeHit(self._hit(assignment), self._instructions.get(assignment, ""))

    def _in_sheet(self, assignment: int, place: int, name: str, passages: range, number: int) -> WholeHit:
        hit = self._hit(assignment)
        hit.file_number, hit.file_name = place + 1, name
        return with_passage(hit, SheetPassage, passages, number)

    def _hit(self, assignment: int) -> lms.SearchHit:
        row = self._rows[assignment]
        hit = lms.SearchHit(item_id=ids.ASSIGNMENT.id(assignment), title=row.title)
        hit.withdrawn = row.withdrawn_ms is not None
        hit.unpublished = not (hit.withdrawn or is_published(row))
        return hit
