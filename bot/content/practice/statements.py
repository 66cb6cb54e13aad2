"""Finds the sentences of a material that state a fact, and can be understood without their neighbours."""

import re
from bisect import bisect_right
from collections.abc import Iterator
from dataclasses import dataclass
from itertools import islice, pairwise

from bot.client import Material
from documents.model import DOUBTFUL
from protos.shared.text_caches import text_cache

GAP = "____"
STATEMENTS_MAX = 2_000
STATEMENT_WORDS = range(7, 46)
CHARACTERS_READ_MAX = 400_000
STATEMENT_CHARACTERS_MAX = 320
PROSE_SHARE_MIN = 0.85
"""A sentence with fewer plain words is about a formula or a piece of code that the question would lack."""

SENTENCE_END = re.compile(r"(?<=[.!?])(?<!\.[eg]\.)(?<!vs\.)\s+(?=\(?[A-ZÄÖÜ])")
REFERS_BACK = re.compile(
    r"(?:It|This|That|They|These|Those|But|And|Then|Here|There|Es|Dies\w*|Sie|Er|Aber|Und|Dann|Hier|Dort)\b"
)
_PARAGRAPH = re.compile(r"\S.*(?:\n(?![^\S\n]*(?:[-*•]|\d+\.) )[^\S\n]*\S.*)*")
_BULLET = re.compile(r"^(?:[-*•]|\d+\.) ")
_NEXT_IS_PROSE = re.compile(r"\s+(?:- |[A-Z][a-z]* [a-z])|\s*\Z")
_CONNECTIVE = re.compile(
    r"^(?:(?:So|However|Also|Thus|Meanwhile|That is|First|Second|\w+ly(?: speaking)?"
    r"|As (?:we|it|you)[^,]+|Of course|In (?:fact|other words|short|particular)|On the other hand"
    r"|Again|Indeed|Remember),|(?:\w+ )?(?i:note):"
    r"|(?:Note|Recall|Remember|Notice|We \w+|It turns out|(?:An?|The|One) (?:\w+ ){1,4}is) that)"
    r" (?=[a-zA-Z]{2}|a )"
)
"""Leads from the previous sentence to a statement."""
_ASIDE = re.compile(
    r" \((?=[^()]*(?:\b(?:I|we|you|see|as|above|below)\b|[?…]))[^()]*\)|, named after [^,]+(?=\.$)"
)
_NAMES_PREVIOUS = re.compile(r"(?:In [\w ]+,? t|T)his (?:\w+ )?is (?:\w+ )?(?:called|known as) [\w -]+[.!]")
_NEEDS_CONTEXT = re.compile(
    r"\b(?i:following|figure|plot(?:s|ted)?|this(?! \w+ (?:--|—))|these|here|now|examples?|former|latter"
    r"|previous|again|if so|such(?! as| that)|as it did)\b|\b(?:above|below)(?! (?:the|an?|which|\d+)\b)"
    r"|^(?:So|Thus|Hence|Therefore|Also|Or|Its|Their|He|She|Such|Both|Another|Instead|Otherwise|Next|Which"
    r"|The (?:first|second|third|other))\b|^(?:\S+ ){1,3}(?:it|they|them)\b(?! \w+ to )"
)
_IS_TALK = re.compile(
    r"\b(?:I|(?i:your|let|our|my|me|(?:we|you)(?:['’]| (?:will|have|saw|did|had|should|just|may|might))"
    r"|important|useful|interesting|popular|arguably|thankfully|emphasi[sz]e|worth|is named|exam"
    r"|one of the most|lectures?|homework|lab|week|chapter))\b"
    r"|^(?:Note|Consider|Suppose|Imagine|Recall|See|Try|Use|Q|What|How|Why)\b"
)
"""The author's opinions and plans, and tasks."""
_IS_MARKUP = re.compile(r"[\\{}\[\]?…|]|::|<-|->|://|\.\.\.| [,.]|\((?:\w+ )?from ")
"""Code, a caption, or the remains of a reference."""
NO_SUBJECT = re.compile(
    r"\b(?:exercises?|examples?|exams?|syllabus|polic(?:y|ies)|grading|announcements?|references)\b",
    re.IGNORECASE,
)
_PLAIN_WORD = re.compile(r"[(\"“]?(?:a|A|-+|[–—]|\d+|[^\W\d_](?:[^\W\d_]|['’-])+)[)\"”.,;:!]*")


@dataclass(frozen=True, slots=True)
class Statement:
    text: str
    heading: str
    offset: int
    """Where its paragraph begins in the material's text."""


@text_cache(64)
def statements_of(material: Material) -> tuple[Statement, ...]:
    return tuple(islice(_statements(material), STATEMENTS_MAX))


def _statements(material: Material) -> Iterator[Statement]:
    starts = [each.offset for each in material.headings]
    for paragraph in _PARAGRAPH.finditer(material.text, endpos=CHARACTERS_READ_MAX):
        before = bisect_right(starts, paragraph.start())
        heading = material.headings[before - 1].text if before else ""
        if heading != material.title and NO_SUBJECT.search(heading):
            continue
        text = _BULLET.sub("", " ".join(paragraph[0].split()))
        # Notes often leave out the last full stop. But a sentence that leads to a formula is incomplete.
        if text[-1:].isalpha() and _NEXT_IS_PROSE.match(material.text, paragraph.end()):
            text += "."
        sentences = [_without_asides(each) for each in SENTENCE_END.split(text)]
        for sentence, following in pairwise([*sentences, ""]):
            if _stands_alone(sentence):
                whole = f"{sentence} {following}" if _NAMES_PREVIOUS.fullmatch(following) else sentence
                yield Statement(whole, heading, paragraph.start())


def _without_asides(sentence: str) -> str:
    if len(sentence) > 2 * STATEMENT_CHARACTERS_MAX:
        return ""
    rest = _CONNECTIVE.sub("", sentence)
    return _ASIDE.sub("", sentence if rest == sentence else rest[0].upper() + rest[1:])


def _stands_alone(sentence: str) -> bool:
    words = sentence.split()
    return (
        len(words) in STATEMENT_WORDS
        and len(sentence) <= STATEMENT_CHARACTERS_MAX
        and sentence[0].isalpha()
        and not words[0].islower()
        and 3 * sum(word.islower() for word in words) > len(words)  # or else it is a title
        and sentence.endswith((".", "!"))
        and sentence.count("(") == sentence.count(")")
        and sentence.count('"') % 2 == 0
        and DOUBTFUL not in sentence
        and (sentence.startswith("This") or not REFERS_BACK.match(sentence))
        and not any(pattern.search(sentence) for pattern in (_NEEDS_CONTEXT, _IS_TALK, _IS_MARKUP))
        and sum(bool(_PLAIN_WORD.fullmatch(word)) for word in words) >= PROSE_SHARE_MIN * len(words)
    )
