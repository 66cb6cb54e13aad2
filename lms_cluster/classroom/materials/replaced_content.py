"""Keeps what a write replaces in a material, for as long as that write can be undone."""

from collections.abc import Sequence
from hashlib import sha256
from itertools import groupby

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.materials.materials import material_item
from lms_cluster.classroom.questions.outdated_answers import current_text
from lms_cluster.classroom.rules_versions import REPLACED_FILES_VERSION
from protos import lms_pb2 as lms
from protos.command_pb2 import PublishMaterial, Section
from storage.state.models.materials import Material
from storage.state.models.schedule import Scheduled, ScheduledText
from storage.state.models.undo import ReplacedContent
from storage.state.search import SECTION_BORDER, PassageRow, stored_passages

type Holder = Material | Scheduled
"""The row with a material's content: its waiting row, if it has one."""


def content_in(holder: Holder) -> lms.NewMaterial:
    """Returns the titles, files and settings, without the choice whether to notify."""
    if isinstance(holder, Material):
        return _content(material_item(holder).material)
    return _content(lms.Scheduled.FromString(bytes(holder.content)).material)


def _content(of: lms.Material | lms.NewMaterial) -> lms.NewMaterial:
    captions = of.captions if of.HasField("captions") else None
    return lms.NewMaterial(
        title=of.title, topic=of.topic, file=of.file, captions=captions, unquotable=of.unquotable
    )


def content_digest(content: lms.NewMaterial) -> str:
    """Leaves out the sizes of the files, which a request need not state."""
    known = _content(content)
    known.file.size = 0
    if known.HasField("captions"):
        known.captions.size = 0
    return sha256(known.SerializeToString(deterministic=True)).hexdigest()


def is_undoable(holder: Holder, new: lms.NewMaterial, context: ApplyContext) -> bool:
    """Whether this new content gets an undo."""
    is_other = content_digest(content_in(holder)) != content_digest(new)
    return is_other and context.version >= REPLACED_FILES_VERSION


def keep_replaced(holder: Holder, new: lms.NewMaterial, context: ApplyContext, *, notifies: bool) -> None:
    """Call it before `new` is stored."""
    if not is_undoable(holder, new, context):
        return
    content = content_in(holder)
    sections, extraction = _text_in(holder)
    ReplacedContent.create(
        log_index=context.index,
        time_ms=context.now_ms,
        digest=content_digest(content),
        version=PublishMaterial(material=content, sections=sections).SerializeToString(deterministic=True),
        file=content.file.sha256,
        captions=content.captions.sha256 or None,
        extraction=extraction,
        was_notified=notifies,
    )


def _text_in(holder: Holder) -> tuple[Sequence[Section], int]:
    """Returns the text, and the version of the extraction that has read it."""
    if isinstance(holder, Material):
        return _sections(current_text(holder.number), stored_passages(holder.number)), holder.extraction
    if own := ScheduledText.get_or_none(ScheduledText.scheduled == holder.number):
        return PublishMaterial.FromString(bytes(own.sections)).sections, holder.extraction
    return _text_in(Material.get_by_id(holder.material_id))


def _sections(text: str, passages: Sequence[PassageRow]) -> list[Section]:
    """Splits the text again where the place or the heading of its passages changes."""
    firsts = [next(group) for _, group in groupby(passages, key=lambda passage: passage[:2])]
    sections, start = [], 0
    for position, (place, heading, _, _) in enumerate(firsts, start=1):
        end = text.rfind(SECTION_BORDER, 0, firsts[position][2]) if position < len(firsts) else len(text)
        sections.append(Section(place=place, heading=heading, text=text[start:end]))
        start = end + len(SECTION_BORDER)
    return sections


def replaced_content(digest: str) -> ReplacedContent:
    """It is kept as long as a reversal has this digest."""
    rows = ReplacedContent.select().where(ReplacedContent.digest == digest)
    return rows.order_by(ReplacedContent.log_index.desc()).get()


def version_in(kept: ReplacedContent) -> PublishMaterial:
    return PublishMaterial.FromString(bytes(kept.version))
