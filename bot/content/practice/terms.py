"""Finds the technical terms of a material. Only they become answers and choices."""

import re
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from itertools import islice

from bot.client import Material
from bot.content.practice.statements import CHARACTERS_READ_MAX, NO_SUBJECT, statements_of
from documents.language.languages import GERMAN, language_of
from documents.language.stop_words import STOP_WORDS
from documents.language.words import words_of
from protos.shared.text_caches import text_cache

TERMS_MAX = 150
LANGUAGE_CHARACTERS = 1_000
TERM_WORDS_MAX = 3
USES_MIN = 3
"""A phrase that is neither defined nor a heading must stand alone so often."""

TOO_GENERAL = frozenset(
    {
        *("case", "course", "end", "example", "first", "kind", "last", "number", "one", "other", "part"),
        *("rest", "same", "second", "share", "thing", "time", "way"),
        *("Art", "Beispiel", "Fall", "Teil", "Weise", "Zahl", "Zeit"),
    }
)
FUNCTION_WORDS = STOP_WORDS | words_of(
    """
    above across against along always among another around below called cannot during each either even every
    few following here particular itself many might never next often only over per several simply since
    still through two three under unless until up using usually versus via vs whereas whether within without
    der die das den dem des ein eine einen einem einer eines und oder ist sind wird werden von mit für auf
    im zu
    """
)
"""They separate noun phrases."""
_BEFORE_NOUN = words_of("a an the of in for with by on called der die das den dem ein eine einen")
_AFTER_NOUN = words_of("is are ist sind")
_TOKEN = re.compile(r"[^\W\d_]+(?:['’-][^\W\d_]+)*(?!\w)|\w+|\S|\n")
_NAME = r"(?P<term>[\w'’-]+(?: [\w'’-]+){0,2}?)"
_KIND = re.compile(r"(?:An? )?([\w-]+ ([a-z-]+)) [a-z]+s ")
"""The subject of "Sheet erosion removes …", with its last word."""
_DEFINITIONS = (
    re.compile(
        rf"^(?:(?:An?|The|Eine?|Der|Die|Das) )?{_NAME}(?: \([^()]*\))?"
        r" (?:(?:is|are) (?:simply |just )?(?:an?|the|defined|when)|means|refers? to|occurs when|measures"
        r"|describes|represents|states that|says that|(?:ist|sind) (?:eine?|der|die|das)|bezeichnet) "
    ),
    re.compile(
        rf"\b(?:called|known as|referred to as|termed) (?:an? |the )?[\"“]?{_NAME}[\"”]?(?=[.,;:!)]| \(| if )"
    ),
)


@dataclass(frozen=True, slots=True)
class Term:
    name: str
    is_introduced: bool
    """The material defines it, or has it as a heading."""
    offset: int | None
    """Where the material first has it. None for the term of another material."""

    @property
    def head(self) -> str:
        return self.name.split()[-1]

    @property
    def is_name(self) -> bool:
        """As that of a product. German nouns count too."""
        return " " not in self.name and not self.name.islower()

    @property
    def is_plural(self) -> bool:
        return singular(self.name) != self.name.lower()


def singular(phrase: str) -> str:
    """Returns it in lower case."""
    return re.sub(
        r"(?<=ss)es$|(?<=\w\w[^sui'’])s$", "", re.sub(r"(?<!ser)(?<!spec)ies$", "y", phrase.lower())
    )


def defined_in(sentence: str) -> str:
    """Returns the term that the sentence defines or names, or an empty text."""
    names = (found["term"] for pattern in _DEFINITIONS if (found := pattern.search(sentence)))
    return next(filter(_may_be_term, names), "")


@text_cache(64)
def terms_of(material: Material) -> tuple[Term, ...]:
    """The introduced ones come first."""
    text = material.text[:CHARACTERS_READ_MAX]
    sentences = [each.text for each in statements_of(material)]
    lowered, stated = text.lower(), " ".join(sentences).lower()
    uses = Counter(_noun_phrases(text))
    counts = Counter(map(singular, uses.elements()))
    introduced = [*_defined(text, sentences, counts), *_of_headings(material, stated, counts)]
    heads = {singular(name.split()[-1]) for name in introduced}
    kinds = [found[1] for each in sentences if (found := _KIND.match(each)) and found[2] in heads]
    frequent = [
        name
        for name in uses
        if " " in name and counts[singular(name)] >= USES_MIN and singular(name) in stated
    ]
    terms: dict[str, Term] = {}
    for place, name in enumerate([*introduced, *kinds, *frequent]):
        key = re.sub("[- ]", "", singular(name))
        if len(terms) < TERMS_MAX and key not in terms and _may_be_term(name):
            terms[key] = Term(
                _as_within_sentence(name, text), place < len(introduced), lowered.find(name.lower())
            )
    return tuple(terms.values())


def pattern_of(name: str) -> str:
    """Matches the term as whole words, with hyphens or spaces. The "s" of a plural may follow."""
    words = "[- ]".join(map(re.escape, re.split("[- ]", name)))
    return rf"(?<![\w-])(?i:{words})(?=s?(?![\w'’-]))(?: \([A-Z-]+s?\))?"


def _defined(text: str, sentences: Sequence[str], counts: Counter[str]) -> Iterator[str]:
    for sentence in sentences:
        name = defined_in(sentence)
        may_be_adjective = (
            " " not in name and f"called {name}" in sentence and not name.endswith(("ion", "ing"))
        )
        if name and not (_is_remark(sentence, counts) or (may_be_adjective and counts[name] < USES_MIN)):
            yield name
    for found in islice(_DEFINITIONS[1].finditer(text), TERMS_MAX):
        if " " in found["term"] and text.count(found["term"]) > 1:
            yield found["term"]


def _of_headings(material: Material, stated: str, counts: Counter[str]) -> Iterator[str]:
    """A heading is a term if the text uses it too."""
    prose = " ".join([*counts, stated])
    for heading in material.headings[:TERMS_MAX]:
        for part in () if NO_SUBJECT.search(heading.text) else re.split(r" and |[,:()]", heading.text):
            name = re.sub(r"(?i)^(?:the|an?) ", "", part.strip(" !"))
            if singular(name) in prose if " " in name else counts[singular(name)] > 1:
                yield name


def _is_remark(sentence: str, counts: Counter[str]) -> bool:
    """ "The result is a …" has the form of a definition, but the material hardly uses its subject again."""
    name = defined_in(sentence)
    return sentence.startswith(f"The {name}") and counts[singular(name)] < (
        2 if " " in name else USES_MIN + 1
    )


def _noun_phrases(text: str) -> Iterator[str]:
    """Yields the runs of words that follow an article or a preposition, or are the subject of "is"."""
    before, words = "", list[str]()
    for token in _TOKEN.findall(text):
        if token[0].isalpha() and token.lower() not in FUNCTION_WORDS:
            words.append(token)
            continue
        if words and (before in _BEFORE_NOUN or token in _AFTER_NOUN):
            yield " ".join(words)
        before, words = token.lower(), []


def _may_be_term(name: str) -> bool:
    words = name.lower().split()
    return (
        0 < len(words) <= TERM_WORDS_MAX
        and all(len(word) > 1 and re.sub("['’-]", "", word).isalpha() for word in words)
        and len(name) > 2
        and FUNCTION_WORDS.isdisjoint(words)
        and TOO_GENERAL.isdisjoint({name, singular(words[-1]), *(words[:1] if words[0] != "time" else ())})
        and not re.search(r"(?:[^e]ed|[^p]ly)$", name)
    )


def _as_within_sentence(name: str, text: str) -> str:
    """A capital stays only if it is a part of the name, so that it does not mark one of the choices."""
    found = Counter[str](re.findall(rf"(?<=[a-z,] )(?i:{re.escape(name)})", text)).most_common(1)
    if found:
        return found[0][0]
    if language_of(text[:LANGUAGE_CHARACTERS]) == GERMAN:
        return name
    return name.lower() if name[1:].islower() and not re.search("['’]", name) else name
