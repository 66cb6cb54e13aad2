"""Moodle XML."""

from collections import Counter
from collections.abc import Iterator
from copy import deepcopy
from dataclasses import replace
from functools import partial

from bot.client import QuizQuestion
from bot.content.quiz_formats.accounting import Aside, Imported
from bot.content.quiz_formats.groups import unused_name
from bot.content.quiz_formats.html_pictures import QuestionPictures
from bot.content.quiz_formats.imported import (
    Range,
    essay_key,
    import_question,
    is_negative,
    lost_feedback,
    lost_solution,
    number_of,
    other_kind,
    true_or_false,
    weighted_choice_key,
    weighted_number_key,
    weighted_text_key,
    with_lost_penalties,
    without_wildcards,
)
from bot.content.quiz_formats.markup import Element, XmlLines, html_text, inner_xml, moodle_text
from bot.content.quiz_formats.matching import matching_key
from bot.content.quiz_formats.pictures import Pictures
from bot.core.i18n import _

_ANSWER_TEXTS = "answer/text"
_READ = {
    "multichoice": f"{_ANSWER_TEXTS} | single",
    "truefalse": _ANSWER_TEXTS,
    "shortanswer": f"{_ANSWER_TEXTS} | usecase",
    "numerical": f"{_ANSWER_TEXTS} | units/unit[1]",
    "matching": "subquestion/text | subquestion/answer/text",
}
"""What `_key` reads of each kind of question."""
_OF_ALL_KINDS = "name | questiontext/text | defaultgrade | generalfeedback/text | answer/tolerance"
_SETTINGS = (
    "penalty | hidden | idnumber | tags | shuffleanswers | answernumbering | showstandardinstruction"
    " | shownumcorrect | unitgradingtype | unitpenalty | showunits | unitsleft | responseformat"
    " | responserequired | responsefieldlines | attachments | attachmentsrequired | maxbytes | filetypeslist"
)
_LOST_UNITS = "units/unit[position() > 1] | self::*[unitgradingtype > 0]/units/unit/unit_name"
_FEEDBACK = "answer/feedback | correctfeedback | partiallycorrectfeedback | incorrectfeedback"
_SHUFFLED = "self::*[@type = 'multichoice']/shuffleanswers[normalize-space() = 'true' or . = 1]"


def read_moodle_xml(root: Element, lines: XmlLines, pictures: Pictures) -> Iterator[Imported | Aside]:
    """A category is a group if random questions draw from it."""
    categories, path = {}, ""
    for question in root.iter("question"):
        categories[question] = path = question.findtext("category/text", path).strip()
    asked = dict.fromkeys(each for each in categories if each.get("type") not in {"category", "random"})
    filled = {categories[each] for each in asked}
    draws = Counter(path for each, path in categories.items() if each.get("type") == "random")
    names: dict[str, str] = {}
    shuffles = any(each.xpath(_SHUFFLED) for each in asked)
    lost = _("The categories are left out, because the file does not say how many questions to draw.")
    for question, path in categories.items():
        if question.get("type") == "category" or (question not in asked and path in filled):
            is_lost = len(filled) > 1 and path in filled and not draws[path]
            yield Aside(lines.within([question]), lost if is_lost else "")
            continue
        read = _read_question(question, lines, pictures)
        if read.question is None:
            yield replace(read, lines=lines.within([question]))
            continue
        if draws[path] and path not in names:
            names[path] = unused_name(path.rpartition("/")[2], list(names.values()))
        has_order = question.get("type") in {"multichoice", "truefalse"} and not question.xpath(_SHUFFLED)
        placed = replace(read.question, group=names.get(path, ""), fixed_choices=shuffles and has_order)
        yield replace(
            read, question=placed, draw=draws[path], options={"shufflechoices": True} if shuffles else {}
        )


def _read_question(question: Element, lines: XmlLines, pictures: Pictures) -> Imported:
    read = question.xpath(f"{_OF_ALL_KINDS} | {_READ.get(question.get('type', ''), 'name')}")
    losses = [
        lost_feedback(lines.within(question.xpath(_FEEDBACK))),
        lost_solution(lines.within(question.findall("graderinfo"))),
        Aside(lines.within(question.xpath(_SETTINGS))),
        Aside(
            lines.within(question.xpath(_LOST_UNITS)),
            _("Students are told the first unit, and type a number in it. No unit is graded."),
        ),
    ]
    negative = [each for each in question.findall("answer") if is_negative(each.get("fraction", ""))]
    penalties = lines.within([text for answer in negative for text in answer.findall("text")])
    read += question.xpath("questiontext/file | answer/file | generalfeedback/file | image | image_base64")
    own, marked = QuestionPictures(pictures), deepcopy(question)
    for part in marked.xpath("questiontext | self::*[@type = 'multichoice']/answer"):
        if part.get("format", "html") in {"html", "moodle_auto_format"}:
            files = {
                f"@@PLUGINFILE@@{file.get('path', '/')}{file.get('name')}": file.text or ""
                for file in part.findall("file")
            }
            own.mark_all(part.findall("text"), files)
    # Older exports have the picture beside the text.
    address, content = (question.findtext(tag, "").strip() for tag in ("image", "image_base64"))
    beside = own.mark(f"data:,{content}" if content else address) if address or content else ""
    imported = import_question(
        _text(marked.find("questiontext")) + beside,
        partial(_key, marked),
        lines.within(read),
        title=question.findtext("name/text", ""),
        points=question.findtext("defaultgrade", ""),
        explanation=_text(question.find("generalfeedback")),
        losses=losses,
    )
    return own.attach(with_lost_penalties(imported, penalties))


def _text(element: Element | None) -> str:
    if element is None:
        return ""
    text = element.find("text")
    if text is None or not len(text):
        return moodle_text(_plain(element), element.get("format", "html").removesuffix("_auto_format"))
    # HTML that was written without escaping it.
    return html_text(inner_xml(text))


def _plain(element: Element) -> str:
    return str(element.findtext("text", "")).strip()


def _range(answer: Element) -> Range:
    return number_of(_plain(answer)), number_of(answer.findtext("tolerance", "").strip() or "0")


def _key(question: Element) -> QuizQuestion:
    kind, answers = question.get("type", ""), question.findall("answer")
    shares = {answer: number_of(answer.get("fraction") or "0") for answer in answers}
    right = [answer for answer in answers if shares[answer] >= 100]
    rewarded = {answer: share for answer, share in shares.items() if share > 0}
    if kind == "multichoice":
        several = question.findtext("single", "").strip() in {"false", "0"}
        return weighted_choice_key([(shares[each], _text(each)) for each in answers], choose_all=several)
    if kind == "truefalse" and right:
        word = _plain(right[0]).lower()
        return true_or_false(is_true=word == "true" or (word != "false" and right[0] is answers[0]))
    if kind == "shortanswer":
        match_case = question.findtext("usecase", "").strip() in {"1", "true"}
        texts = [(share, without_wildcards(_plain(answer))) for answer, share in rewarded.items()]
        return weighted_text_key(texts, match_case=match_case)
    if kind == "numerical":
        ranges = [(share, _range(answer)) for answer, share in rewarded.items()]
        return weighted_number_key(ranges, question.findtext("units/unit/unit_name", "").strip())
    if kind == "matching":
        pairs = question.findall("subquestion")
        return matching_key([(_text(each), each.findtext("answer/text", "")) for each in pairs])
    if kind == "essay" and not question.xpath("responseformat[. = 'noinline'] | attachmentsrequired[. > 0]"):
        return essay_key()
    raise other_kind(_("file upload") if kind == "essay" else kind)
