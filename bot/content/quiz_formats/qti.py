"""QTI 1.2, as Canvas exports quizzes and courses."""

import re
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from copy import deepcopy
from dataclasses import dataclass, field, replace
from fractions import Fraction
from functools import partial

from bot.client import QuizQuestion
from bot.content.quiz_formats.accounting import Aside, Imported
from bot.content.quiz_formats.groups import unused_name
from bot.content.quiz_formats.html_pictures import QuestionPictures
from bot.content.quiz_formats.imported import (
    GAP,
    PICTURE,
    Range,
    between,
    choice_key,
    essay_key,
    import_question,
    lost_feedback,
    number_of,
    opinion_key,
    other_kind,
    weighted_choice_key,
    weighted_number_key,
    weighted_text_key,
    with_lost_penalties,
)
from bot.content.quiz_formats.markup import Element, XmlLines, html_text, inner_xml
from bot.content.quiz_formats.matching import matching_key
from bot.content.quiz_formats.pictures import Pictures
from bot.content.quiz_formats.qti_settings import read_settings
from bot.content.quiz_formats.typed_answers import text_key
from bot.core.bad_values import BadValue
from bot.core.i18n import _

_KINDS = re.compile(r"(multiple_(choice|answers|response)|true_false|short_answer|numerical|fib)\b")
_WITH_GAPS = ("fill_in_multiple_blanks", "multiple_dropdowns")
"""These kinds of questions are read only if they have a single gap."""
_SCORES = ".//respcondition/setvar[1][. > 0][not(@action = 'Subtract' or @varname = 'Respondus_Incorrect')]"
"""Selects the score of each condition that gives points. Respondus also counts wrong pairs."""
_ADDED = (
    ".//respcondition/setvar[1][@action = 'Add' or @action = 'Subtract']"
    "[not(@varname = 'Respondus_Incorrect')]"
)
_NEGATIVE = ".//respcondition/setvar[. < 0 or (@action = 'Subtract' and . > 0)]"
_ASKED_FOR = ".//varequal[not(ancestor::not)]"
_POINTS = ("points_possible", "cc_weighting", "respondusapi_qpoints")
_READ = "presentation//material | resprocessing | itemfeedback[@ident='general_fb']//material"
_SETTINGS = ".//qtimetadata | .//selection_ordering | .//qticomment | assessment/duration"
_FIXED = ".//*[@shuffle = 'No' or @rshuffle = 'No'] | .//fieldentry[contains(., 'true_false')]"


@dataclass(frozen=True, slots=True)
class Export:
    """What the files of one export share."""

    pictures: Pictures
    banks: Mapping[str, tuple[Element, XmlLines]] = field(default_factory=dict)
    group_names: list[str] = field(default_factory=list)


def read_qti(
    root: Element, lines: XmlLines, export: Export, beside: Element | None = None
) -> Iterator[Imported | Aside]:
    """`beside`: the file in which Canvas has the quiz's settings."""
    options, remarks = read_settings(root, beside)
    is_survey = beside is not None and beside.findtext("quiz_type", "").endswith("survey")
    yield Aside(lines.within(root.xpath(_SETTINGS)))
    nested = root.xpath(".//section[section]/selection_ordering//selection_number")
    yield Aside(lines.within(nested), _("Students get all questions of a group."))
    from_banks: Counter[str] = Counter()
    for reference in root.iter("sourcebank_ref"):
        from_banks[(reference.text or "").strip()] += _draw(next(reference.iterancestors("section"), root))
    groups: dict[Element, tuple[str, int, str]] = {}
    for element in root.iter("item", "sourcebank_ref", "bankentry_item"):
        section, bank = next(element.iterancestors("section"), root), (element.text or "").strip()
        items, own_lines = [element], lines
        if element.tag == "sourcebank_ref" and bank in export.banks:
            if bank not in from_banks:
                continue  # All draws from one bank are one group.
            bank_root, own_lines = export.banks[bank]
            items = list(bank_root.iter("item"))
            groups[section] = _group(section, from_banks.pop(bank), len(items), export)
            yield Aside(own_lines.within(bank_root.xpath(_SETTINGS)))
        elif element.tag != "item":
            why = _("It is drawn from a question bank. Export that bank too.")
            yield Imported(section.get("title", ""), None, lines.within([element]), why)
            continue
        elif section not in groups:
            groups[section] = _group(section, _draw(section), len(section.findall("item")), export)
        name, draw, points = groups[section]
        for item in items:
            read = _read_item(item, own_lines, points, export.pictures, is_survey=is_survey)
            if read.question is None:
                yield replace(read, lines=own_lines.within([item]))
                continue
            is_fixed = "shufflechoices" in options and bool(item.xpath(_FIXED))
            question = replace(read.question, group=name, fixed_choices=is_fixed)
            yield replace(read, question=question, draw=draw, options=options, remarks=remarks)


def _draw(section: Element) -> int:
    number = section.findtext("selection_ordering//selection_number", "").strip()
    return int(number) if re.fullmatch("[0-9]{1,4}", number) and section.find("section") is None else 0


def _group(section: Element, draw: int, size: int, export: Export) -> tuple[str, int, str]:
    """Its name, which is empty if students get all its questions; its draw; and the points of a question."""
    points = section.findtext("selection_ordering//points_per_item", "")
    if not 0 < draw < size:
        return "", 0, points
    export.group_names.append(unused_name(section.get("title", ""), export.group_names))
    return export.group_names[-1], draw, points


def _read_item(
    item: Element, lines: XmlLines, points: str, pictures: Pictures, *, is_survey: bool
) -> Imported:
    """In a survey, Canvas marks a choice as right although none is."""
    fields = {
        each.findtext("fieldlabel", "").strip(): each.findtext("fieldentry", "").strip()
        for each in item.iter("qtimetadatafield", "qti_metadatafield")
    }
    kind = fields.get("question_type") or fields.get("cc_profile", "")
    kind = kind.removeprefix("cc.").removesuffix(".v0p1").removesuffix("_question")
    if fields.get("respondusapi_qtype") in {"essay", "matching"}:
        kind = fields["respondusapi_qtype"]
    points = points or next(filter(None, map(fields.get, _POINTS)), "")
    is_opinion = is_survey or (re.fullmatch(r"0(\.0*)?", points) is not None and not item.xpath(_SCORES))
    own, marked = QuestionPictures(pictures), deepcopy(item)
    has_choices = kind not in {"matching", "fill_in_multiple_blanks"}
    shown = "presentation//material" + ("" if has_choices else "[not(ancestor::response_lid)]")
    own.mark_all(marked.xpath(f"{shown}/mattext[contains(@texttype, 'html')]"), {})
    for image in marked.xpath(f"{shown}/matimage"):
        image.tag, image.text = "mattext", own.mark(image.get("uri") or f"data:,{image.text or ''}")
    imported = import_question(
        _question_text(marked, kind),
        partial(_key, marked, kind, is_opinion=is_opinion),
        lines.within(item.xpath(_READ)),
        title=re.sub(r"^(Question|Frage) ?\d*$", "", item.get("title", "")),
        points=points,
        explanation=_text(item.xpath("itemfeedback[@ident='general_fb']//material")),
        losses=[lost_feedback(lines.within(item.xpath("itemfeedback[not(@ident = 'general_fb')]")))],
    )
    return own.attach(with_lost_penalties(imported, lines.within(item.xpath(_NEGATIVE))))


def _question_text(item: Element, kind: str) -> str:
    """The text beside the choices is either the name of a gap, or a part of the question."""
    text = _text(item.xpath("presentation//material[not(ancestor::response_lid)]"))
    if kind == "matching":
        return text
    beside = _text(item.xpath("presentation//response_lid//material[not(ancestor::response_label)]"))
    names_gap = beside and (kind in _WITH_GAPS or f"[{beside}]" in text)
    return text.replace(f"[{beside}]", GAP) if names_gap else f"{text}\n{beside}"


def _text(materials: list[Element]) -> str:
    parts = (part for material in materials for part in material)
    return "\n".join(map(_part_text, parts)).strip()


def _part_text(part: Element) -> str:
    if part.tag in {"matbreak", "altmaterial", "qticomment"}:
        return ""
    if part.tag not in {"mattext", "matemtext"}:
        return PICTURE
    text = inner_xml(part) if len(part) else part.text or ""
    return html_text(text) if len(part) or "html" in part.get("texttype", "") else text


def _key(item: Element, kind: str, *, is_opinion: bool) -> QuizQuestion:
    if kind == "essay" or (is_opinion and kind == "short_answer"):
        return essay_key()
    if kind == "matching":
        return matching_key(_pairs(item))
    return _key_of_response(item, kind, is_opinion=is_opinion)


def _key_of_response(item: Element, kind: str, *, is_opinion: bool) -> QuizQuestion:
    responses = item.xpath("presentation//*[starts-with(name(), 'response_') and name() != 'response_label']")
    if len(responses) != 1 or (kind and not _KINDS.match(kind) and kind not in _WITH_GAPS):
        raise other_kind(kind.replace("_", " ") or "QTI")
    if responses[0].get("rcardinality") == "Ordered":
        raise other_kind("ordering")
    choose_all = kind == "multiple_answers" or responses[0].get("rcardinality") == "Multiple"
    conditions = _rewarded(item)
    values = [
        (percent, (equal.text or "").strip())
        for percent, condition in conditions
        for equal in condition.xpath(_ASKED_FOR)
    ]
    if kind == "numerical" or item.xpath(".//render_fib[@fibtype='Decimal' or @fibtype='Integer']"):
        return weighted_number_key(
            [(percent, each) for percent, rule in conditions for each in _ranges(rule)]
        )
    if responses[0].tag != "response_lid":
        return weighted_text_key(
            values, match_case=bool(item.xpath(".//respcondition//varequal[@case='Yes']"))
        )
    labels = list(responses[0].iter("response_label"))
    idents = [label.get("ident", "") for label in labels]
    texts = [_text(label.findall(".//material")) for label in labels]
    if kind == "fill_in_multiple_blanks":
        return text_key(texts)
    if is_opinion:
        return opinion_key(texts, choose_all=choose_all)
    best = {value: percent for percent, value in sorted(values)}
    percents = [best.get(ident, Fraction()) for ident in idents]
    if choose_all and (added := _added_percents(item, idents)):
        percents = added
    elif choose_all:
        right = [percent == 100 for percent in percents]
        if kind != "multiple_answers" or not any(right):
            return choice_key(list(zip(texts, right, strict=True)), choose_all=True)
        # Canvas gives each right choice its share, and takes as much for each wrong one.
        percents = [Fraction(100 if each else -100, sum(right)) for each in right]
    return weighted_choice_key(list(zip(percents, texts, strict=True)), choose_all=choose_all)


def _added_percents(item: Element, idents: Sequence[str]) -> list[Fraction]:
    """Returns what each choice adds to the score. Empty if only whole answers get points."""
    points = dict.fromkeys(idents, Fraction())
    for score in item.xpath(_ADDED):
        asked = [(each.text or "").strip() for each in score.getparent().xpath(_ASKED_FOR)]
        sign = -1 if score.get("action") == "Subtract" else 1
        if len(asked) == 1 and asked[0] in points:
            points[asked[0]] += sign * number_of(score.text or "0")
    most = sum(each for each in points.values() if each > 0)
    return [max(Fraction(-100), 100 * points[ident] / most) for ident in idents] if most else []


def _pairs(item: Element) -> list[tuple[str, str]]:
    """Each response is an item, and lists all choices."""
    right = {
        equal.get("respident"): (equal.text or "").strip()
        for score in item.xpath(_SCORES)
        for equal in score.getparent().iter("varequal")
    }
    pairs = []
    for response in item.iter("response_lid"):
        choices = {
            each.get("ident"): _text(each.findall(".//material")) for each in response.iter("response_label")
        }
        pairs.append((_text(response.findall("material")), choices.get(right.get(response.get("ident")), "")))
        pairs += [("", choice) for choice in choices.values()]
    return pairs


def _rewarded(item: Element) -> list[tuple[Fraction, Element]]:
    """Returns the conditions that give points, each with its percentage of the highest score."""
    scores = {score: number_of(score.text or "0") for score in item.xpath(_SCORES)}
    most = max(scores.values(), default=0)
    return [(100 * points / most, score.getparent()) for score, points in scores.items() if points]


def _ranges(condition: Element) -> list[Range]:
    low, high, exact = (
        [number_of(limit.text or "") for limit in condition.iter(*tags)]
        for tags in (("vargte", "vargt"), ("varlte", "varlt"), ("varequal",))
    )
    if len(low) != len(high):
        raise BadValue(_("It has several right numbers."))
    return [*map(between, low, high, strict=False), *((number, Fraction()) for number in exact)]
