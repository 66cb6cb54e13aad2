"""Stores and indexes the passages of attached sheets.

They are apart from those of materials, so that the tutor's search can neither quote a sheet that has not
opened nor rank by its words.
"""

from collections.abc import Sequence

from peewee import Database, ModelSelect, fn

from protos.command_pb2 import Section
from storage.state.models.assignments import AssignmentFile
from storage.state.models.sheets import IS_SHEET_OF_FILE, AttachedSheet, SheetIndex, SheetPassage
from storage.state.search import match_any, passages_of
from storage.state.sets import among, insert_rows, next_number, values
from storage.state.unspaced_index import TOKENIZER, spaced


def create(database: Database) -> None:
    database.execute_sql(f"CREATE VIRTUAL TABLE sheet_index USING fts5 (heading, text, {TOKENIZER})")


def store(sha256: str, name: str, extraction: int, sections: Sequence[Section]) -> None:
    """Replaces an earlier text of the sheet."""
    is_same = (AttachedSheet.file == sha256) & (AttachedSheet.name == name)
    _delete(values(AttachedSheet.select(AttachedSheet.number).where(is_same)))
    passages = list(enumerate(passages_of(sections), next_number(SheetPassage)))
    sheet = AttachedSheet.create(file=sha256, name=name, extraction=extraction, passages=len(passages))
    insert_rows(
        SheetPassage._meta.sorted_fields, ((number, sheet.number, *passage) for number, passage in passages)
    )
    insert_rows(
        (SheetIndex.rowid, SheetIndex.heading, SheetIndex.text),
        ((number, spaced(heading), spaced(text)) for number, (_, heading, _, text) in passages),
    )


def assignments_with(word: str) -> ModelSelect[AssignmentFile]:
    """Selects the numbers of the assignments whose sheets have the word, whoever may read them."""
    passages = SheetIndex.select(SheetIndex.rowid).where(SheetIndex.match(match_any([word])))
    sheets = SheetPassage.select(SheetPassage.sheet).where(SheetPassage.number.in_(passages))
    attached = AssignmentFile.select(AssignmentFile.assignment).join(AttachedSheet, on=IS_SHEET_OF_FILE)
    return attached.where(AttachedSheet.number.in_(sheets))


def delete_detached() -> None:
    """Deletes the sheets that no assignment has any more."""
    is_attached = fn.EXISTS(AssignmentFile.select().where(IS_SHEET_OF_FILE))
    _delete(values(AttachedSheet.select(AttachedSheet.number).where(~is_attached)))


def rebuild() -> None:
    """Drops the words of deleted sheets, which are otherwise only marked as deleted."""
    SheetIndex.rebuild()


def _delete(sheets: Sequence[int]) -> None:
    if not sheets:
        return
    of_sheets = among(SheetPassage.sheet, sheets)
    passages = SheetPassage.select(SheetPassage.number).where(of_sheets)
    SheetIndex.delete().where(SheetIndex.rowid.in_(passages)).execute()
    SheetPassage.delete().where(of_sheets).execute()
    AttachedSheet.delete().where(among(AttachedSheet.number, sheets)).execute()
