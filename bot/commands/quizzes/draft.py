"""/draftquiz: a draft of questions from the sentences of a material, which the instructor edits.

Each question is a sentence with a gap for one of the material's frequent nouns; the other choices are nouns
that are not in the sentence. The explanation quotes the sentence.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import TypedDict

from bot import arguments
from bot.chat import Chat
from bot.client import QuizQuestion
from bot.commands.quizzes import router
from bot.commands.routing import menu_button
from bot.content.quiz_formats.quiz_text import source
from bot.core import phrases
from bot.core.command import MAY_ASSIGN, Arg, BadValue, Choice
from bot.core.i18n import N_, _, ngettext
from bot.core.messages import OutgoingFile, Reply
from bot.replies import card
from documents.model import DOUBTFUL

GAP = "____"
QUESTIONS_MAX = 8
NOUNS_MAX = 24
CHOICES_MIN, CHOICES_MAX = 3, 4
SENTENCE_WORDS = range(6, 31)
DEFINITION_WORDS = range(8, 46)

_ENGLISH_NOUN = re.compile(
    r"\b(?i:an?|the|every|each|no|its|their) ([a-z][a-z-]{2,})(?=[.,;:?!)]|$| (?:is|are|was|has|have|can|"
    r"must|may|does|do|will|of|to|in|and|or|that|which|from|by|for|with|at|on|when|if|as|before|after|until|"
    r"than)\b)"
)
_GERMAN_NOUN = re.compile(
    r"\b(?i:der|die|das|de[nms]|eine?[nmrs]?|jede[nmrs]?|keine?[nmrs]?) ([A-ZÄÖÜ][a-zäöüß-]{3,})\b"
)
_DEFINITION = re.compile(
    r"(?:[-*•] |\d+\. )?(?:(?:An?|The|Eine?|Der|Die|Das) )?"
    r"(?P<term>(?!(?:It|This|That|There|Here|If|In|When|What|Each|Every|Its|Their|Our|Your|One|Es|Dies)\b)"
    r"[\w-]+(?: (?!(?:an?|the|of|in|that|which|who|and|or|it|this|also|usually|to)\b)[\w-]+){0,3}?)"
    r" (?:(?:is|are) (?:an?|the) |means? |refers? to |occurs when "
    r"|(?:ist|sind) (?:eine?|der|die|das) |bezeichnet )"
)
_SENTENCE_END = re.compile(r"(?<=[.!?])\s+(?=[A-ZÄÖÜ])")
_REFERS_BACK = re.compile(
    r"(?:It|This|That|They|These|Those|But|And|Then|Here|There|Es|Dies\w*|Sie|Er|Aber|Und|Dann|Hier|Dort)\b"
)
_TOO_GENERAL = frozenset(
    {
        *("case", "course", "end", "example", "first", "kind", "last", "number", "one", "other", "part"),
        *("rest", "same", "second", "share", "thing", "time", "way"),
        *("Art", "Beispiel", "Fall", "Teil", "Weise", "Zahl", "Zeit"),
    }
)


async def _choices(chat: Chat, values: object) -> list[Choice]:
    return arguments.item_choices(await chat.lms.materials(), _("There are no materials yet."))


class DraftQuizArgs(TypedDict):
    material: str


@router.command(
    "draftquiz",
    N_("draft the questions of a quiz from a material"),
    "/draftquiz M1",
    MAY_ASSIGN,
    Arg(
        "material",
        N_("Which material?"),
        parse=arguments.never_text(arguments.item_id("M")),
        choices=_choices,
    ),
    lists=("materials",),
    title=N_("Quiz from a material"),
)
async def draft(chat: Chat, values: DraftQuizArgs) -> Reply:
    material = await chat.lms.material(values["material"])
    label = phrases.item_label(material.id, material.title)
    questions = draft_questions(material.title, material.text)
    if not questions:
        raise BadValue(_("I found no sentences in {material} that make a question.", material=label))
    text = source(questions)
    return card(
        ngettext(
            "Draft: {count} question from {material}",
            "Draft: {count} questions from {material}",
            len(questions),
            material=label,
        ),
        _("Nothing is published yet. Correct the questions, then send them with /newquiz."),
        "",
        text,
        buttons=[menu_button("newquiz")],
        files=[OutgoingFile(f"{material.id}-quiz.txt", "text/plain", text.encode())],
    )


def draft_questions(title: str, text: str) -> list[QuizQuestion]:
    """Makes questions in the order of the text, each with a gap for another noun."""
    sentences = list(sentences_in(text))
    found = (noun for sentence in sentences for noun in nouns_in(sentence))
    nouns = [noun for noun, _count in Counter(found).most_common(NOUNS_MAX)]
    questions: dict[str, QuizQuestion] = {}
    for sentence in sentences:
        for noun in nouns_in(sentence):
            question = _with_gap(sentence, noun, nouns) if noun in nouns and noun not in questions else None
            if question is not None and len(questions) < QUESTIONS_MAX:
                questions[noun] = replace(question, explanation=f"{title}: “{sentence}”")
                break
    return list(questions.values())


def definition_questions(title: str, text: str, most: int) -> list[QuizQuestion]:
    """Definitions with a gap for their term; the other choices are terms that are defined nearby. Empty if
    the text defines too few."""
    defined: dict[str, re.Match[str]] = {}
    for sentence in sentences_in(text, DEFINITION_WORDS):
        found = _DEFINITION.match(sentence)
        if found and len(defined) < most and _TOO_GENERAL.isdisjoint(found["term"].lower().split()[:1]):
            defined.setdefault(found["term"].casefold(), found)
    terms, questions = list(defined), []
    for place, (term, found) in enumerate(defined.items()):
        rest = found.string[found.end("term") :]
        nearby = sorted(
            range(max(0, place - NOUNS_MAX), len(terms))[: 2 * NOUNS_MAX], key=lambda at: abs(at - place)
        )
        others = [terms[at] for at in nearby if at != place and terms[at] not in rest.casefold()]
        if len(others) + 1 >= CHOICES_MIN and term not in rest.casefold():
            chosen = sorted([term, *others[: CHOICES_MAX - 1]])
            choices = tuple(_capitalised(defined[each]["term"]) for each in chosen)
            explanation = f"{title}: “{found.string}”"
            questions.append(
                QuizQuestion(
                    text=f"{GAP}{rest}",
                    points=1,
                    choices=choices,
                    right=(chosen.index(term),),
                    explanation=explanation,
                )
            )
    return questions


def _capitalised(term: str) -> str:
    """Capitalizes a term, so that its first letter does not show whether it had an article. "gRPC" stays."""
    return term.capitalize() if term.islower() else term


def sentences_in(text: str, lengths: range = SENTENCE_WORDS) -> Iterator[str]:
    """Yields the sentences that can be understood alone, and have no doubtful formula."""
    for paragraph in text.splitlines():
        for sentence in _SENTENCE_END.split(paragraph.strip()):
            alone = len(sentence.split()) in lengths and not _REFERS_BACK.match(sentence)
            if alone and sentence.endswith((".", "!")) and DOUBTFUL not in sentence:
                yield " ".join(sentence.split())


def nouns_in(sentence: str) -> list[str]:
    found = [*_ENGLISH_NOUN.findall(sentence), *_GERMAN_NOUN.findall(sentence)]
    return [noun for noun in found if noun not in _TOO_GENERAL and not noun.endswith(("ing", "ed"))]


def _with_gap(sentence: str, noun: str, nouns: Sequence[str]) -> QuizQuestion | None:
    """Makes a question with a gap for `noun`. Returns None if there are too few other choices, or if the
    sentence contains the noun twice."""
    start = sentence.index(noun)
    stem = noun.rstrip("es")
    rest = sentence[:start] + sentence[start + len(noun) :]
    if stem.lower() in rest.lower():
        return None
    article = sentence[:start].lower().split()[-1]
    others = [
        other
        for other in nouns
        if other.rstrip("es").lower() not in sentence.lower()
        and other.endswith("s") == noun.endswith("s")
        and other[0].isupper() == noun[0].isupper()
        and (article not in {"a", "an"} or (other[0] in "aeiou") == (noun[0] in "aeiou"))
    ]
    if len(others) + 1 < CHOICES_MIN:
        return None
    choices = tuple(sorted([noun, *others[: CHOICES_MAX - 1]]))
    text = f"{sentence[:start]}{GAP}{sentence[start + len(noun) :]}"
    return QuizQuestion(text=text, points=1, choices=choices, right=(choices.index(noun),))
