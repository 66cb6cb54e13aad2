"""Searches the text of one assignment. It is read with the caller's own rights, as a Get of theirs."""

from dataclasses import replace
from itertools import groupby

from documents.file_names import is_solution
from documents.model import Section
from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignments import find_assignments
from lms_cluster.classroom.context import Search
from lms_cluster.classroom.operations import COLLECTIONS, collection
from lms_cluster.classroom.permissions import READERS
from lms_cluster.classroom.questions.tutoring import unquotable_materials
from lms_cluster.classroom.sheets.blocks import closest_block, on_handing_in, stems_in
from lms_cluster.classroom.sheets.tasks import (
    Task,
    closest_task,
    instruction_sections,
    numbered_task,
    tasks_in,
    text_of,
)
from protos import lms_pb2 as lms
from storage.state.models.assignments import AssignmentFile
from storage.state.models.materials import Material
from storage.state.models.sheets import IS_SHEET_OF_FILE, AttachedSheet, SheetPassage
from storage.state.search import SEARCH_TERMS_MAX, is_in_materials, question_terms
from storage.state.sets import tuples

SHEET_ENDINGS = (".pdf", ".docx", ".odt", ".tex", ".md", ".rmd", ".qmd", ".ipynb", ".html")
CHARACTERS_MAX, PASSAGES_MAX = 60_000, 300
INTRODUCTION_WORDS_MAX = 60
"""Shorter instructions only introduce an attached sheet."""
SHARED_WORDS_MIN, SHARE_MIN = 2, 0.6
"""A paragraph fits if it has so many of the words."""


@collection(lms.KIND_SHEET, noun="sheet", see_all=READERS, filters=["subject_id", "words", "task"])
def find_sheet(search: Search) -> list[lms.Item]:
    id_, words = search.filter.subject_id, search.filter.words
    if not search.includes(id_):
        return []
    by_id = Search(search.principal, search.own, search.now_ms, in_full=True)
    sheets = []
    if number := ids.ASSIGNMENT.number(id_):
        assignments = find_assignments(replace(by_id, keys=(number,)))
        sheets = [_searched(number, each.assignment, search.filter) for each in assignments]
    elif (number := ids.MATERIAL.number(id_)) and number not in unquotable_materials(search.now_ms):
        materials = COLLECTIONS[lms.KIND_MATERIAL].find(replace(by_id, keys=(number,)))
        sheets = [_with_rules(each.material.title, each.material.text, words) for each in materials]
    return [lms.Item(id=id_, sheet=each) for each in sheets]


def _with_rules(title: str, text: str, words: str) -> lms.Sheet:
    rules = on_handing_in(words, text[:CHARACTERS_MAX])
    fit = round(100 * rules[0].score) if rules else 0
    return lms.Sheet(title=title, handing_in=[each.text for each in rules], handing_in_fit=fit)


def _searched(number: int, assignment: lms.Assignment, wanted: lms.Filter) -> lms.Sheet:
    sections = _sections(number, assignment)
    text = text_of(sections)[:CHARACTERS_MAX]
    tasks = tasks_in(text, {each.heading for each in sections})
    asked = stems_in(wanted.words) - stems_in(assignment.title)
    sheet = _with_rules(assignment.title, text, wanted.words)
    sheet.tasks.extend(lms.SheetTask(number=each.number, name=each.name) for each in tasks)
    task, is_clear = (numbered_task(wanted.task, tasks), True) if wanted.task else closest_task(asked, tasks)
    if task:
        shown = Task(task.number, task.excerpt(asked))
        sheet.meant.CopyFrom(
            lms.SheetTask(number=task.number, name=task.name, text=shown.text, wording=shown.wording)
        )
        sheet.clear, sheet.by_name = is_clear, set() < stems_in(task.name) <= asked
    sheet.closest = closest_block(asked, text)
    shared = asked & stems_in(f"{sheet.closest} {sheet.meant.name}")
    sheet.shared_words = len(shared)
    sheet.fits = len(shared) >= max(SHARED_WORDS_MIN, SHARE_MIN * len(asked))
    terms = [each for each in question_terms(wanted.words) if stems_in(each) & shared][:SEARCH_TERMS_MAX]
    # A student of a past term may not read the current materials.
    sheet.only_here = sheet.fits and bool(terms) and not (assignment.past_term or is_in_materials(terms))
    return sheet


def _sections(number: int, assignment: lms.Assignment) -> list[Section]:
    """The tutor does not help with quizzes and exams, nor with what students cannot read yet."""
    is_unpublished = assignment.awaited_week_id or assignment.unpublished
    is_hidden = assignment.withdrawn or is_unpublished or assignment.HasField("opens_later")
    if is_hidden or assignment.questions or assignment.on_paper:
        return []
    is_introduction = len(assignment.instructions.split()) <= INTRODUCTION_WORDS_MAX
    attached = _attached(number) if is_introduction and assignment.files else []
    return attached or instruction_sections(assignment.instructions)


def _attached(assignment: int) -> list[Section]:
    """The text of the first indexed sheet that is neither a solution nor kept from the tutor."""
    unquotable = Material.select(Material.file).where(Material.unquotable)
    sheets = (
        AttachedSheet.select(AttachedSheet.number, AttachedSheet.name)
        .join(AssignmentFile, on=IS_SHEET_OF_FILE)
        .where(AssignmentFile.assignment == assignment, AttachedSheet.passages > 0)
        .where(AttachedSheet.file.not_in(unquotable))
        .order_by(AssignmentFile.place)
    )
    for number, name in tuples(sheets):
        if name.lower().endswith(SHEET_ENDINGS) and not is_solution(name):
            rows = SheetPassage.select(SheetPassage.heading, SheetPassage.text)
            rows = rows.where(SheetPassage.sheet == number).order_by(SheetPassage.number).limit(PASSAGES_MAX)
            return [
                Section(
                    place="", heading=heading, text="\n\n".join(text for _, text in run if text != heading)
                )
                for heading, run in groupby(tuples(rows), lambda row: row[0])
            ]
    return []
