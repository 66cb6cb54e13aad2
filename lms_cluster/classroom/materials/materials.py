"""Course materials."""

from collections.abc import Iterable, Sequence
from itertools import groupby, islice, pairwise
from typing import Any

from peewee import Expression, ModelSelect

from documents.language.name_search import fit
from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext, Search
from lms_cluster.classroom.deadlines.due_dates import due_dates
from lms_cluster.classroom.events import MailText, declare_event
from lms_cluster.classroom.files import EARLIER_FILES_MAX, attached
from lms_cluster.classroom.materials.captions import (
    captions_columns,
    captions_of,
    captions_type,
    own_files,
)
from lms_cluster.classroom.materials.solution_names import solved_assignments
from lms_cluster.classroom.names import shown_name, shown_names
from lms_cluster.classroom.operations import AuditPolicy, ItemFiles, collection, command
from lms_cluster.classroom.past_terms import last_ended_term, material_existed_in
from lms_cluster.classroom.permissions import EVERYONE, INSTRUCTOR, READERS
from lms_cluster.classroom.placements import Placements, embedded_files
from lms_cluster.classroom.questions.outdated_answers import current_text
from lms_cluster.classroom.questions.tutoring import passages_meant, unquotable_materials
from lms_cluster.classroom.rules_versions import (
    CAPTIONS_VERSION,
    CODE_PAGES_VERSION,
    HIDDEN_PARTS_VERSION,
    MAC_ROMAN_VERSION,
    SCRIPTS_VERSION,
    SECOND_EXTRACTION_VERSION,
    SHEETS_VERSION,
    STUDY_VERSION,
    STYLES_VERSION,
    UNCLEAR_PARTS_VERSION,
)
from lms_cluster.classroom.times import timestamp
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.command_pb2 import PublishMaterial
from protos.limits import TITLE_CHARACTERS_MAX
from storage.state.events import Audience
from storage.state.models.assignments import Assignment
from storage.state.models.files import StoredFile
from storage.state.models.materials import (
    Material,
    MaterialVersion,
    Reading,
)
from storage.state.models.schedule import WITH_WEEK_MS, returning_materials, times_of_return
from storage.state.search import (
    SEARCH_TERMS_MAX,
    PassageRow,
    add_passages,
    question_terms,
    stored_passages,
)
from storage.state.sets import tuples
from storage.state.signed_words import SignedWords
from storage.state.word_query import materials_found_by

TEXT_BYTES_MAX = 2 * 1024 * 1024
HEADINGS_MAX = 10_000
_NEW_EXTRACTIONS = (
    SECOND_EXTRACTION_VERSION,
    HIDDEN_PARTS_VERSION,
    UNCLEAR_PARTS_VERSION,
    STYLES_VERSION,
    STUDY_VERSION,
    SHEETS_VERSION,
    CODE_PAGES_VERSION,
    MAC_ROMAN_VERSION,
)
"""The versions of the rules that came with the next version of the text extraction."""

declare_event(
    lms.EVENT_KIND_MATERIAL_PUBLISHED,
    of=lms.KIND_MATERIAL,
    mail=MailText(en="New material", de="Neues Material"),
)


@command(
    "publish_material",
    posted="material",
    roles=INSTRUCTOR,
    assistants=lms.PERMISSION_MATERIALS,
    action="publish materials",
    label="{author} publishes a material",
    has_effects=False,
    fingerprint=lambda data: data.material,
)
def publish_material(data: PublishMaterial, context: ApplyContext) -> lms.PostResponse:
    """The accepting node has extracted the text, so that all nodes store the same."""
    material = add_material(checked_version(data, context), context.author.username, context)
    return context.accepted(material_item(material))


def add_material(data: PublishMaterial, author: str, context: ApplyContext) -> Material:
    """Stores a material and notifies the students. The caller has validated `data`."""
    material = Material.create(passages=0, **columns_of(data.material, author, context))
    material.passages = add_passages(
        material.number, data.sections, all_scripts=context.version >= SCRIPTS_VERSION
    )
    material.save()
    id_ = ids.MATERIAL.id(material.number)
    if not data.material.silent:
        context.notify(lms.EVENT_KIND_MATERIAL_PUBLISHED, id_, Audience.STUDENTS, author)
    return material


def columns_of(new: lms.NewMaterial, author: str, context: ApplyContext) -> dict[str, Any]:
    """The columns of Material that a new version sets."""
    return {
        "title": new.title,
        "topic": new.topic,
        "file": new.file.sha256,
        "file_name": new.file.name,
        "media_type": new.file.media_type,
        **captions_columns(new.captions),
        "author": author,
        "published_ms": context.now_ms,
        "unquotable": new.unquotable,
        "extraction": extraction_of(context),
        "after_term": last_ended_term(context),
    }


def checked_version(
    data: PublishMaterial, context: ApplyContext, replaced: Sequence[str | None] = ()
) -> PublishMaterial:
    """A valid material, with the stored sizes of its files. `replaced` has the digests of the version before
    it. Raises LmsError INVALID_FIELD, TEXT_TOO_LARGE."""
    version = PublishMaterial(material=data.material, sections=data.sections)
    new, kept = version.material, replaced if context.version >= CAPTIONS_VERSION else ()
    fields = Fields()
    fields.line("title", data.material.title, TITLE_CHARACTERS_MAX)
    fields.line("topic", data.material.topic, TITLE_CHARACTERS_MAX, optional=True)
    new.file.CopyFrom(attached("file", new.file, context, fields, kept))
    if new.HasField("captions"):
        new.captions.CopyFrom(attached("captions", new.captions, context, fields, kept))
        if not captions_type(new.captions.name):
            fields.wrong("captions", "NOT_CAPTIONS")
    fields.done()
    if sum(len(section.text.encode()) for section in data.sections) > TEXT_BYTES_MAX:
        raise lms_error("TEXT_TOO_LARGE")
    return version


def extraction_of(context: ApplyContext) -> int:
    """The oldest version of the text extraction that the accepting node can have had.

    The version of the rules tells which it was, so raise that together with EXTRACTION_VERSION, and add it to
    _NEW_EXTRACTIONS.
    """
    return 1 + sum(context.version >= version for version in _NEW_EXTRACTIONS)


@command(
    "read_material",
    posted="reading",
    roles=EVERYONE,
    action="read materials",
    label="somebody reads a material",
    correctable=True,
    has_effects=False,
    audit=AuditPolicy.NOT,
)
def read_material(data: lms.NewReading, context: ApplyContext) -> lms.PostResponse:
    """Idempotent: the first reading counts."""
    number = ids.MATERIAL.number(data.material_id)
    found = Material.select().where((Material.number == number) & ~Material.withdrawn)
    if number is None or not found.exists():
        raise ids.MATERIAL.unknown(data.material_id)
    Reading.insert(
        material=number, user=context.author.username, read_ms=context.now_ms
    ).on_conflict_ignore().execute()
    return context.accepted()


def _files_of_item(item: lms.Item, _: Search) -> ItemFiles:
    earlier = [each.file for each in item.material.earlier_files]
    return ItemFiles(own_files(item.material), earlier, embedded_files(item.material.placement))


@collection(
    lms.KIND_MATERIAL,
    ids=ids.MATERIAL,
    see_all=READERS,
    filters=["assignment_id", "since", "words"],
    files=_files_of_item,
)
def find_materials(search: Search) -> list[lms.Item]:
    """A read `in_full` has the text. Only staff see withdrawn materials, and by id those of other terms."""
    items = []
    rows = search.rows(_matching, Material.number)
    placements = Placements([ids.MATERIAL.id(row.number) for row in rows], search)
    authors = shown_names(row.author_id for row in rows)
    returning = times_of_return() if search.principal.is_staff and any(row.withdrawn for row in rows) else {}
    for row in rows:
        item = material_item(row, authors[row.author_id])
        item.material.unpublished = row.number in returning
        if returning.get(row.number, WITH_WEEK_MS) != WITH_WEEK_MS:
            item.material.publish_at.CopyFrom(timestamp(returning[row.number]))
        if search.in_full:
            item.material.text = current_text(row.number)
            item.material.headings.extend(headings_of(stored_passages(row.number)))
        placements.add_all(item.id, item.material.placement, item.material.file)
        if search.keys is not None and search.principal.is_staff:
            item.material.earlier_files.extend(_earlier_files(row))
        items.append(item)
    return items


def readable_materials(query: ModelSelect[Material], search: Search) -> ModelSelect[Material]:
    """Limits the query to the materials that the reader may see."""
    if search.principal.left_term:
        # What the next class gets later stays readable for those who have had it.
        query = query.where(~Material.withdrawn | Material.number.in_(returning_materials()))
    elif not search.principal.is_staff:
        query = query.where(~Material.withdrawn)
    if search.keys is None or search.principal.sees_only_open:
        query = query.where((Material.only_term == 0) | search.may_read(Material.only_term))
    if search.principal.left_term:
        query = query.where(material_existed_in(search.principal.left_term))
    return query


def _matching(search: Search) -> ModelSelect[Material]:
    query = readable_materials(
        Material.select(Material, StoredFile).join(StoredFile, on=Material.file), search
    )
    query = search.since(query, Material.published_ms)
    if search.filter.words:
        meant = passages_meant(search.meaning, without=unquotable_materials(search.now_ms))
        about = _about(search.filter.words) | Material.number.in_([each.material for each in meant])
        query = query.where(about)
    if search.filter.assignment_id:
        number = ids.ASSIGNMENT.number(search.filter.assignment_id)
        query = query.where(Material.number.in_([row.number for row in query if _may_solve(row, number)]))
    return query


def is_late_after_solution(assignment_id: str, student: str, now_ms: int) -> bool:
    """Whether the student's date has passed, and the class has got a solution, even if that is withdrawn."""
    assignment = Assignment.get_or_none(Assignment.number == ids.ASSIGNMENT.number(assignment_id))
    if assignment is None or not due_dates(assignment, student).is_late(now_ms):
        return False
    rows = Material.select(Material, StoredFile).join(StoredFile, on=Material.file)
    was_shown = ~Material.withdrawn | (Material.published_ms >= assignment.created_ms)
    return any(_may_solve(row, assignment.number) for row in rows.where(Material.only_term == 0, was_shown))


def _may_solve(row: Material, assignment: int | None) -> bool:
    named = lms.NewMaterial(title=row.title, file=_file_of(row), unquotable=row.unquotable)
    return any(each.number == assignment for each in solved_assignments(named, row.published_ms))


def find_withdrawn(search: Search) -> list[lms.Item]:
    """Notifications get only what students already know of a withdrawn material: the id and the title."""
    return [
        lms.Item(id=ids.MATERIAL.id(row.number), material=lms.Material(title=row.title, withdrawn=True))
        for row in search.page(Material.select().where(Material.withdrawn), Material.number)
    ]


declare_event(
    lms.EVENT_KIND_MATERIAL_WITHDRAWN,
    of=lms.KIND_MATERIAL,
    mail=MailText(en="A material was withdrawn", de="Ein Material wurde zurückgezogen"),
    find=find_withdrawn,
)


def _earlier_files(material: Material) -> list[lms.EarlierFile]:
    """The files of earlier versions, the newest last."""
    rows = MaterialVersion.select(MaterialVersion, StoredFile).join(StoredFile, on=MaterialVersion.file)
    rows = rows.where(MaterialVersion.material == material.number).order_by(MaterialVersion.version)
    return [
        lms.EarlierFile(file=file, replaced_at=timestamp(successor.published_ms))
        for row, successor in pairwise([*rows, material])
        for file in _replaced_files(row, successor)
    ][-EARLIER_FILES_MAX:]


def _replaced_files(row: Material | MaterialVersion, successor: Material | MaterialVersion) -> list[lms.File]:
    if not (row.captions_id or successor.captions_id):
        return [_file_of(row)]
    kept = successor.file_id, successor.captions_id
    return [file for file in (_file_of(row), captions_of(row)) if file and file.sha256 not in kept]


def _file_of(row: Material | MaterialVersion) -> lms.File:
    return lms.File(sha256=row.file_id, name=row.file_name, media_type=row.media_type, size=row.file.size)


def _about(words: str) -> Expression:
    """Materials whose title and topic fit the words, or that have all significant words in one passage."""
    terms, signed = question_terms(words)[:SEARCH_TERMS_MAX], SignedWords.of(words)
    rows = tuples(Material.select(Material.number, Material.title, Material.topic))
    named: Expression = Material.number.in_(
        [
            number
            for number, title, topic in rows
            if (fit(words, title) or fit(" ".join(terms), f"{title} {topic}"))
            and signed.are_in(f"{title} {topic}")
        ]
    )
    return named | Material.number.in_(materials_found_by(words))


def headings_of(passages: Iterable[PassageRow]) -> list[lms.Heading]:
    firsts = (next(group) for heading, group in groupby(passages, key=lambda row: row[1]) if heading)
    return [lms.Heading(offset=at, text=heading) for _, heading, at, _ in islice(firsts, HEADINGS_MAX)]


def material_item(row: Material, author: str = "") -> lms.Item:
    """A list passes the `author`'s name, which it has read once for all rows."""
    data = lms.Material(
        title=row.title,
        topic=row.topic,
        file=_file_of(row),
        captions=captions_of(row),
        passages=row.passages,
        published_at=timestamp(row.published_ms),
        author=author or shown_name(row.author),
        unquotable=row.unquotable,
        withdrawn=row.withdrawn,
        earlier_versions=row.version - 1,
    )
    return lms.Item(id=ids.MATERIAL.id(row.number), material=data)
