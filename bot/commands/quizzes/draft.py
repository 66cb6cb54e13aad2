"""/draftquiz: a draft of questions from the sentences of a material, which the instructor edits.

Each question is a sentence with a gap for one of the material's frequent nouns; the other choices are nouns
that are not in the sentence. The explanation quotes the sentence.
"""

import re
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import TypedDict

from bot import arguments
from bot.chat import Chat
from bot.client import Material, QuizQuestion
from bot.commands.quizzes import router
from bot.commands.routing import menu_button
from bot.content.practice.statements import GAP, REFERS_BACK, SENTENCE_END
from bot.content.practice.terms import TOO_GENERAL
from bot.content.quiz_formats.quiz_text import source
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.declarations.args import Arg, Choice
from bot.core.declarations.roles import MAY_ASSIGN
from bot.core.i18n import N_, _, ngettext
from bot.core.messages import OutgoingFile, Reply
from bot.replies import card
from documents.model import DOUBTFUL

QUESTIONS_MAX = 8
NOUNS_MAX = 24
CHOICES_MIN, CHOICES_MAX = 3, 4
SENTENCE_WORDS = range(6, 31)

_ENGLISH_NOUN = re.compile(
    r"\b(?i:an?|the|every|each|no|its|their) ([a-z][a-z-]{2,})(?=[.,;:?!)]|$| (?:is|are|was|has|have|can|"
    r"must|may|does|do|will|of|to|in|and|or|that|which|from|by|for|with|at|on|when|if|as|before|after|until|"
    r"than)\b)"
)
_GERMAN_NOUN = re.compile(
    r"\b(?i:der|die|das|de[nms]|eine?[nmrs]?|jede[nmrs]?|keine?[nmrs]?) ([A-ZÄÖÜ][a-zäöüß-]{3,})\b"
)


async def _choices(chat: Chat, values: object) -> list[Choice]:
    return arguments.item_choices(await chat.lms.get_all(Material), _("There are no materials yet."))


class DraftQuizArgs(TypedDict):
    material: str


@router.command(
    "draftquiz",
    N_("suggest the questions of a quiz from a material"),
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
    material = await chat.lms.get(Material, values["material"])
    label = phrases.item_label(material.id, material.title)
    questions = draft_questions(material.title, material.text)
    if not questions:
        raise BadValue(_("I could not make any questions from {material}.", material=label))
    text = source(questions)
    return card(
        ngettext(
            "Suggested: {count} question from {material}",
            "Suggested: {count} questions from {material}",
            len(questions),
            material=label,
        ),
        _("Nothing is published yet. Edit the questions, then paste them into /newquiz."),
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


def sentences_in(text: str) -> Iterator[str]:
    """Yields the sentences that can be understood alone, and have no doubtful formula."""
    for paragraph in text.splitlines():
        for sentence in SENTENCE_END.split(paragraph.strip()):
            alone = len(sentence.split()) in SENTENCE_WORDS and not REFERS_BACK.match(sentence)
            if alone and sentence.endswith((".", "!")) and DOUBTFUL not in sentence:
                yield " ".join(sentence.split())


def nouns_in(sentence: str) -> list[str]:
    found = [*_ENGLISH_NOUN.findall(sentence), *_GERMAN_NOUN.findall(sentence)]
    return [noun for noun in found if noun not in TOO_GENERAL and not noun.endswith(("ing", "ed"))]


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
