"""Stored materials get the text that a newer release extracts from their files."""

from bisect import bisect_right
from collections import Counter
from collections.abc import Iterable, Sequence
from itertools import accumulate, takewhile

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext, Search
from lms_cluster.classroom.events import MailText, declare_event
from lms_cluster.classroom.materials.materials import TEXT_BYTES_MAX
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.permissions import CLUSTER
from lms_cluster.classroom.questions.outdated_answers import current_text, mark_replaced, store_citations
from lms_cluster.classroom.rules_versions import HIDDEN_PARTS_VERSION, SCRIPTS_VERSION, UNCLEAR_PARTS_VERSION
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.command_pb2 import ReextractMaterial, Section
from protos.shared import fixed_unicode
from storage.state.events import Audience
from storage.state.models.hidden_parts import HiddenPartsNotice
from storage.state.models.materials import Material, Passage
from storage.state.models.schedule import returning_materials
from storage.state.models.tutor import AnswerCitation
from storage.state.search import PassagePlaces, passages_of, replace_passages, stored_passages
from storage.state.sets import records, values

TITLES_MAX = 100
ANCHOR_LETTERS = 24
"""So many letters and digits in a row find a quote that the new text has only in pieces."""

NEARBY_LETTERS = 10_000
"""Most quotes have not moved further, so the rest of a long text is not searched."""
_LETTERS = fixed_unicode.Pattern(r"[^\W_]+")
_TERMS = fixed_unicode.Pattern(rf"{_LETTERS.pattern}|[()^\\]")
_WORDS_AND_GAPS = fixed_unicode.Pattern(f"({_LETTERS.pattern})")


def next_to_reextract(extraction: int) -> Material | None:
    """The newest material that only an older extraction has read. Withdrawn ones count if they return."""
    is_read = ~Material.withdrawn | Material.number.in_(returning_materials())
    older = Material.select().where((Material.extraction < extraction) & is_read)
    return older.order_by(Material.number.desc()).get_or_none()


def differs_only_in_markup(material: int, sections: Sequence[Section]) -> bool:
    """Whether the stored passages have the same words and formulas in the same order, under the same
    headings, and older rules have split their script rightly."""
    is_split_alike = list(passages_of(sections)) == list(passages_of(sections, all_scripts=False))
    return is_split_alike and _terms(_stored(material)) == _terms(sections)


def loses_words(material: int, sections: Sequence[Section]) -> bool:
    """Whether the stored passages have words that the sections lack."""

    def words(parts: Iterable[Passage | Section]) -> Counter[str]:
        return Counter(word for part in parts for word in _LETTERS.findall(part.text))

    def headings(parts: Iterable[Passage | Section]) -> set[str]:
        return {part.heading for part in parts} - {""}

    stored = _stored(material)
    return bool(words(stored) - words(sections) or headings(stored) - headings(sections))


def _stored(material: int) -> list[Passage]:
    return list(Passage.select().where(Passage.material == material).order_by(Passage.number))


def _terms(parts: Iterable[Passage | Section]) -> list[tuple[str, str]]:
    return [(part.heading, term) for part in parts for term in _TERMS.findall(part.text)]


@command(
    "reextract_material",
    roles=CLUSTER,
    action="read the file of a material again",
    label="the file of {material_id} is read again",
    once=False,
)
def reextract_material(data: ReextractMaterial, context: ApplyContext) -> lms.PostResponse:
    """The file is the same, so this is no new version: students are not notified, and answers stay current
    unless they quote a hidden part. Without a usable text, a material without such parts keeps its text."""
    material = ids.MATERIAL.existing(Material, data.material_id)
    if material.version != data.version or material.extraction >= data.extraction:
        raise lms_error("NOTHING_TO_REEXTRACT", material=ids.MATERIAL.id(material.number))
    sections = data.sections
    size = sum(len(section.text.encode()) for section in sections)
    is_usable = size <= TEXT_BYTES_MAX and any(section.text.strip() for section in sections)
    all_scripts = context.version >= SCRIPTS_VERSION
    if data.has_hidden_parts:
        material.passages = replace_passages(
            material.number, sections if is_usable else [], all_scripts=all_scripts
        )
        mark_replaced(ids.MATERIAL.id(material.number), current_text(material.number))
        if context.version >= UNCLEAR_PARTS_VERSION:
            # An earlier notification was about other parts.
            HiddenPartsNotice.delete().where(HiddenPartsNotice.material == material.number).execute()
        HiddenPartsNotice.insert(material=material.number).on_conflict_ignore().execute()
    elif is_usable and stored_passages(material.number) != list(
        passages_of(sections, all_scripts=all_scripts)
    ):
        before = current_text(material.number)
        material.passages = replace_passages(material.number, sections, all_scripts=all_scripts)
        _move_citations(material.number, before)
    material.extraction = data.extraction
    material.save()
    if context.version >= HIDDEN_PARTS_VERSION and next_to_reextract(data.extraction) is None:
        _report_hidden_parts(context)
    return context.accepted()


def _report_hidden_parts(context: ApplyContext) -> None:
    """Sends one notification for all materials that none has listed yet."""
    is_new = HiddenPartsNotice.notice.is_null()
    if numbers := values(HiddenPartsNotice.select(HiddenPartsNotice.material).where(is_new)):
        HiddenPartsNotice.update(notice=min(numbers)).where(is_new).execute()
        id_ = ids.MATERIAL.id(min(numbers))
        context.notify(lms.EVENT_KIND_HIDDEN_PARTS_FOUND, id_, Audience.INSTRUCTORS_ONLY, "")


def find_with_hidden_parts(search: Search) -> list[lms.Item]:
    if not search.principal.is_staff:
        return []
    items = []
    for notice in search.keys or ():
        listed = Material.select(Material.title).join(HiddenPartsNotice).order_by(Material.number)
        titles = values(listed.where(HiddenPartsNotice.notice == notice))
        found = lms.MaterialsWithHiddenParts(titles=titles[:TITLES_MAX], count=len(titles))
        items.append(lms.Item(id=ids.MATERIAL.id(int(notice)), materials_with_hidden_parts=found))
    return items


declare_event(
    lms.EVENT_KIND_HIDDEN_PARTS_FOUND,
    of=lms.KIND_MATERIAL,
    mail=MailText(en="A notification", de="Eine Benachrichtigung"),
    find=find_with_hidden_parts,
)


def _move_citations(material: int, before: str) -> None:
    """Quotes stay as students have seen them. A citation that is not found opens the whole material."""
    cited = (AnswerCitation.material_id == ids.MATERIAL.id(material)) & (AnswerCitation.quote_end > 0)
    rows = records(AnswerCitation.select().where(cited))
    if not rows:
        return
    old, new = Letters(before), Letters(current_text(material))
    # Many answers have the same quote, and the text can be long.
    moves = {
        (quote, start, end): new.find(quote or before[start:end], near=old.share_before(start))
        for quote, start, end in {(row.quote, row.quote_start, row.quote_end) for row in rows}
    }
    places, moved = PassagePlaces(material), []
    for row in rows:
        span = moves[row.quote, row.quote_start, row.quote_end]
        place = (row.material_place, row.heading) if span is None else places.at(span[0])
        moved.append((row, row.quote, *(span or (0, 0)), *place))
    store_citations(moved)


class Letters:
    """A text without white space and punctuation, in which two extractions of a file differ most."""

    def __init__(self, text: str) -> None:
        # Gaps and words in turn, from a gap to a gap.
        parts = _WORDS_AND_GAPS.split(text)
        words = parts[1::2]
        self._text = text
        self._letters = "".join(words)
        self._starts = list(accumulate(map(len, parts)))[:-1:2]
        self._counts = [0, *accumulate(map(len, words))]
        """The number of letters before each word."""

    def share_before(self, position: int) -> float:
        """The share of the letters that are before this position of the text."""
        words = bisect_right(self._starts, position - 1)
        return self._counts[words] / max(1, len(self._letters))

    def find(self, quote: str, near: float) -> tuple[int, int] | None:
        """The start and end of the quote in the text, or of as much of it as the text has in one piece. Of
        several places, the closest to the share `near`."""
        letters = "".join(_LETTERS.findall(quote))
        anchors = range(0, len(letters) - ANCHOR_LETTERS + 1, ANCHOR_LETTERS // 2)
        for low, high in ((0, len(letters)), *((at, at + ANCHOR_LETTERS) for at in anchors)):
            start = self._closest(letters[low:high], int(near * len(self._letters)))
            if start is not None:
                pairs = zip(letters[low:], self._letters[start : start + len(letters)], strict=False)
                end = start + len(list(takewhile(lambda pair: pair[0] == pair[1], pairs)))
                return self._with_punctuation(self._position(start), self._position(end - 1) + 1, quote)
        return None

    def _closest(self, letters: str, near: int) -> int | None:
        for reach in (NEARBY_LETTERS, len(self._letters)) if letters else ():
            later = self._letters.find(letters, near, near + reach + len(letters))
            earlier = self._letters.rfind(letters, max(0, near - reach), near + len(letters))
            if max(later, earlier) >= 0:
                return min((at for at in (later, earlier) if at >= 0), key=lambda at: abs(at - near))
        return None

    def _position(self, letter: int) -> int:
        word = bisect_right(self._counts, letter) - 1
        return self._starts[word] + letter - self._counts[word]

    def _with_punctuation(self, start: int, end: int, quote: str) -> tuple[int, int]:
        """Adds what the quote has before its first and after its last letter, if the text has it too."""
        first, *_, last = _LETTERS.split(quote)
        return (
            start - len(first) if self._text.endswith(first, 0, start) else start,
            end + len(last) if self._text.startswith(last, end) else end,
        )
