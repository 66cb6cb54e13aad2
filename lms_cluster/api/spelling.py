"""CorrectSpelling: corrects typing errors in questions and searches, by the words of the course.

A word is suspicious if neither the course nor ordinary English has it, and one edit leads to a known word. A
language model then compares the text as typed with the corrected text.

Of 23,115 correct questions, GPT-2 changes 2, and it corrects 88 % of 1,913 typing errors. Without it, only
clear cases are corrected.
"""

import re
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import chain, islice, pairwise
from math import log
from threading import Lock

from peewee import fn

from documents import fences
from documents.extraction import EXTRACTION_VERSION
from documents.language.languages import english_words, is_english
from documents.language.typed_text import SHORTHAND
from documents.language.words import one_edit_away
from documents.student_copy import student_text
from lms_cluster.api.limits import Admission, Deadline
from lms_cluster.classroom import ids
from lms_cluster.classroom.deadlines.opening import has_opened
from lms_cluster.classroom.people.erased_users import last_erasure
from lms_cluster.classroom.validation import require_text
from lms_cluster.node.replication import Reader
from lms_cluster.tutor_client.client import TutorClient, TutorUnavailable
from lms_cluster.tutor_client.meaning_search import Read
from protos import lms_pb2 as lms
from protos.limits import QUESTION_CHARACTERS_MAX
from storage.state.history import applied_index
from storage.state.models.assignments import Assignment
from storage.state.models.course import Announcement, CourseTerm, TextVersion
from storage.state.models.faq import KnownAnswer
from storage.state.models.log import Applied
from storage.state.models.materials import Material, Passage, is_for_current_class
from storage.state.models.sections import is_for_class
from storage.state.search import is_in_materials, keywords
from storage.state.sets import records
from storage.state.sheet_index import assignments_with

WORDS_MAX = 100_000
"""Distinct words, about 10 MB. Beyond this, the rarer half is dropped."""
ROWS_AT_ONCE = 250
"""The rows that one call of `catch_up` reads, in about 20 ms."""
ANNOUNCEMENTS_MAX = 1_000
"""Only the newest are read, so that a node that has just started need not read those of all terms."""
DOUBTS_MAX = 3
TEXTS_MAX = 16
"""Variants of one text; the tutor's limit."""
EACH_AT_ONCE = 2
"""Concurrent texts of one user."""
COMPARED_AT_ONCE = 8
"""Concurrent requests to the tutor."""
LETTERS_MIN, LETTERS_MAX = 3, 32
"""Length of words that are checked."""
ALPHABET_MAX = 64
UNKNOWN_SHARE_MAX = 0.5
"""A text with more unknown words stays unchanged: they are more likely terms or names than typos."""
CONTEXT_CHARACTERS = 100
"""Context on either side of a word, for the model."""

FREQUENCY_WEIGHT = 2.0
"""Adds this times log(1 + n) to the score of a word that occurs n times in the course."""
LIKELIER_MIN = 9.0
"""Minimum gain in log-likelihood for a correction."""
SWAPPED_NAME_BONUS = 6.0
"""Added to the score of a name if two adjacent letters are swapped, as in "Lamprot": a language model hardly
knows how a rare name is spelled."""
UNJUDGED_LETTERS_MIN = 4
"""Minimum length for corrections without a model."""
OFTENER_MIN = 10
"""Without a model, the correction must be this many times as frequent as any other candidate."""
NAME_LETTERS_MIN = 6
"""A shorter word is often one letter away from some name by chance: "smth" and Seth."""
TERM_COUNT_MIN = 10
"""A name that the course uses this often is one of its terms, as Raft, and is expected anywhere."""

_ALPHABET = "abcdefghijklmnopqrstuvwxyz"
_WORD = re.compile(r"[^\W\d_]+")
_SHORTHAND = frozenset([*SHORTHAND, *_WORD.findall("asap btw diff hmm huh idk lol prof sth tbh tho thx tia")])
"""Abbreviations of chats. They are not corrected, because the tutor understands them."""
_WITHIN_SENTENCE = re.compile(r"(?<=[\w,] )[A-Z][a-z]+")
"""Capitalised words that do not start a sentence."""
_QUOTATION = re.compile(r"\"[^\"]*\"|“[^”]*”|„[^“”]*[“”]|«[^»]*»|`[^`]*`|(?<!\w)['‘][^'’]*['’](?!\w)")
_PLAIN = re.compile(r"(?<!\S)[(\[]*([^\W\d_]+(?:-[^\W\d_]+)*)(?:['’]s)?[)\].,;:!?…]*(?!\S)")
"""Words without digits and signs, as in paths, calls, addresses and ids."""
_PASTED = re.compile(
    r"[a-z](?:Error|Exception|Warning)\b|\bTraceback\b|(?i:\b(?:err|error|fatal|warning|bash|zsh|sh)[:!] )"
    rf"|(?<!\S)--?[a-z][\w-]*(?![^\s=])|{fences.BACKTICKS}|^(?:\$|>>>) "
    r"|\n(?:\t|  )|\n.*(?:\w\(|[{}=;])|(?:\w\(|[{}=;]).*\n",
    re.MULTILINE,
)
"""Signs of an error message, a command line, or several lines with code."""

_HIDDEN = ~is_for_current_class()
_ADDED = (
    (
        Passage.material.not_in(Material.select(Material.number).where(_HIDDEN)),
        (Passage.number, Passage.heading, Passage.text),
    ),
    (is_for_current_class(), (Material.number, Material.title, Material.topic)),
    (
        (Announcement.number > Announcement.select(fn.MAX(Announcement.number) - ANNOUNCEMENTS_MAX))
        & (Announcement.past_term == 0)
        & is_for_class(),
        (Announcement.number, Announcement.text),
    ),
)
"""Tables that are append-only until a material is hidden or replaced: the rows that everybody may read,
the key, and the columns with text."""


@dataclass(frozen=True, slots=True)
class Candidate:
    word: str
    """Capitalised as typed."""
    count: int
    """Occurrences in the course; 0 for a word of ordinary English."""
    is_name: bool
    """The course always capitalises it."""


@dataclass(frozen=True, slots=True)
class Doubt:
    """A suspicious word, with candidates for its correction, most frequent first."""

    start: int
    typed: str
    candidates: tuple[Candidate, ...]

    @property
    def end(self) -> int:
        return self.start + len(self.typed)


class Vocabulary:
    """The words of all texts that every member of the course may read. Call `catch_up` and `doubts` inside
    `classroom.reading()`, from any thread."""

    def __init__(self) -> None:
        self._lock = Lock()
        self._changed: object = None
        self._clear()

    def _clear(self) -> None:
        self._counts: Counter[str] = Counter()
        """The occurrences of each word, in lower case."""
        self._names: dict[str, str] = {}
        """Spelling of words that the course always capitalises, as Lamport, gRPC and CAP."""
        self._letters: Counter[str] = Counter(_ALPHABET)
        self._applied_index = -1
        self._last = [0] * len(_ADDED)
        """The last key read of each table in _ADDED."""
        self._shown: set[int] = set()
        """Hashes of the texts of _assignments_and_faq that were read."""

    def catch_up(self) -> bool:
        """Reads some new rows. Returns False if there are no more."""
        with self._lock:
            index = applied_index()
            if index == self._applied_index:
                return False
            changed = _changed_texts(), last_erasure(), CourseTerm.select().count()
            public = {hash(texts): texts for texts in _assignments_and_faq()}
            if changed != self._changed or not self._shown <= public.keys():
                self._clear()
                self._changed = changed
            for place, (is_public, (number, *texts)) in enumerate(_ADDED):
                new = number.model.select(number, *texts).where(is_public & (number > self._last[place]))
                new = new.order_by(number)
                rows = list(new.limit(ROWS_AT_ONCE).tuples().iterator())
                if rows:
                    self._add(chain.from_iterable(row[1:] for row in rows))
                    self._last[place] = rows[-1][0]
                    return True
            for key, shown in public.items():
                if key not in self._shown:
                    self._add(shown)
                    self._shown.add(key)
            self._applied_index = index
            return False

    def doubts(self, text: str) -> list[Doubt]:
        """The suspicious words, at most DOUBTS_MAX. None in a message with pasted text: its end is unknown,
        and a misspelt name in it can be the very fault that the student asks about. None in another
        language than English either: its words would be corrected to English ones."""
        if _PASTED.search(text) or not is_english(text):
            return []
        words = list(_plain_words(text))
        unknown = [(start, word) for start, word in words if not self._is_known(word.lower())]
        if len(unknown) > 1 and len(unknown) > len(words) * UNKNOWN_SHARE_MAX:
            return []
        # A word that is also in a path or a quotation is meant as it is.
        plain = {start for start, _ in words}
        meant = {found[0].lower() for found in _WORD.finditer(text) if found.start() not in plain}
        names = {found.start() for found in _WITHIN_SENTENCE.finditer(text)}
        beside_names = {
            start
            for pair in pairwise(words)
            if any(self._is_rare_name(word.lower()) for _, word in pair)
            for start, _ in pair
        }
        doubts = (
            Doubt(
                start,
                word,
                self._candidates(word, is_name=start in names, is_beside_name=start in beside_names),
            )
            for start, word in unknown
            if _may_be_slip(word) and word.lower() not in meant
        )
        found = list(islice((doubt for doubt in doubts if doubt.candidates), DOUBTS_MAX))
        return [replace(each, candidates=each.candidates[: TEXTS_MAX // len(found) - 1]) for each in found]

    def _add(self, texts: Iterable[str]) -> None:
        text = "\n".join(texts)
        names = set(_WITHIN_SENTENCE.findall(text))
        for written, count in Counter(_WORD.findall(text)).items():
            word = written.lower()
            if word not in self._counts:
                self._letters.update(word)
            if word == written:
                self._names.pop(word, None)
            elif word not in self._counts and (written in names or not _is_plain(written)):
                self._names[word] = written
            self._counts[word] += count
        if len(self._counts) > WORDS_MAX:
            self._counts = Counter(dict(self._counts.most_common(WORDS_MAX // 2)))
            self._names = {word: written for word, written in self._names.items() if word in self._counts}

    def _is_known(self, word: str) -> bool:
        """Whether the course or ordinary English has the word, in any form such as "elects" or "elected"."""
        if word in self._counts or word in _SHORTHAND or word in english_words() or not any(keywords(word)):
            return True
        return is_in_materials([word]) or _is_in_open_sheet(word)

    def _is_rare_name(self, word: str) -> bool:
        return self._names.get(word, "").istitle() and self._counts[word] < TERM_COUNT_MIN

    def _candidates(self, typed: str, *, is_name: bool, is_beside_name: bool) -> tuple[Candidate, ...]:
        """A name is only corrected to a name of the course: most others are people, as "Bilal". A short
        word becomes a name only where one is expected."""
        letters = [letter for letter, _ in self._letters.most_common(ALPHABET_MAX)]
        near = {
            word
            for word in one_edit_away(typed.lower(), letters)
            if len(word) >= LETTERS_MIN and (word in self._counts or word in english_words())
        }
        if len(typed) < NAME_LETTERS_MIN and not (is_name or is_beside_name):
            near = {word for word in near if not self._is_rare_name(word)}
        found = []
        for word in sorted(near, key=lambda word: (-self._counts[word], word)):
            written = self._names.get(word, word.capitalize() if typed.istitle() else word)
            # EPaxos is a name of its own; PrVote is a typing error for PreVote.
            if (word in self._names or not is_name) and (_is_plain(typed) or not _is_plain(written)):
                found.append(Candidate(written, self._counts[word], is_name=word in self._names))
        return tuple(found)


class SpellingCorrector:
    """Compares corrections with the tutor's GPT-2; without it, by the frequency of words."""

    def __init__(self, read: Read, tutor: TutorClient) -> None:
        self._read = read
        self._tutor = tutor
        self._vocabulary = Vocabulary()
        self._comparing = 0

    async def correct(self, text: str, deadline: Deadline) -> lms.CorrectSpellingResponse:
        """Returns the text unchanged at the deadline."""
        try:
            async with deadline.limit():
                while await self._read(self._vocabulary.catch_up):
                    pass
                doubts = await self._read(lambda: self._vocabulary.doubts(text))
        except TimeoutError:
            return lms.CorrectSpellingResponse(text=text)
        return corrected(text, doubts, await self._choose(text, doubts, deadline) if doubts else [])

    async def _choose(self, text: str, doubts: Sequence[Doubt], deadline: Deadline) -> list[str]:
        if self._comparing == COMPARED_AT_ONCE:
            return choose_by_frequency(doubts)
        self._comparing += 1
        try:
            texts = texts_to_compare(text, doubts)
            log_likelihoods = await self._tutor.log_likelihoods(texts, deadline.remaining())
        except TutorUnavailable:
            return choose_by_frequency(doubts)
        finally:
            self._comparing -= 1
        return choose_by_likelihood(doubts, log_likelihoods)


class Spelling:
    """The call CorrectSpelling: checks the session and limits the texts of each user."""

    def __init__(self, reader: Reader, tutor: TutorClient) -> None:
        self._reader = reader
        self._corrector = SpellingCorrector(reader.read, tutor)
        self._admission = Admission(EACH_AT_ONCE, "NODE_BUSY")

    async def correct(
        self, request: lms.CorrectSpellingRequest, token_sha256: bytes, deadline: Deadline
    ) -> lms.CorrectSpellingResponse:
        """Raises LmsError INVALID_FIELD, SESSION_ENDED, NO_QUORUM and NODE_BUSY."""
        require_text("text", request.text, QUESTION_CHARACTERS_MAX)
        principal = await self._reader.principal(token_sha256, deadline)
        if principal.left_term:  # the vocabulary has the words of later materials
            return lms.CorrectSpellingResponse(text=request.text)
        with self._admission.admitted(principal.username):
            correction = await self._corrector.correct(request.text, deadline)
        if len(correction.text) > QUESTION_CHARACTERS_MAX:  # too long for a question
            return lms.CorrectSpellingResponse(text=request.text)
        return correction


def texts_to_compare(text: str, doubts: Sequence[Doubt]) -> list[str]:
    """For each doubt, the context as typed and with each candidate."""
    texts = []
    for doubt in doubts:
        before = text[: doubt.start][-CONTEXT_CHARACTERS:]
        after = text[doubt.end :][:CONTEXT_CHARACTERS]
        words = [doubt.typed, *(candidate.word for candidate in doubt.candidates)]
        texts += [f"{before}{word}{after}" for word in words]
    return texts


def choose_by_likelihood(doubts: Sequence[Doubt], log_likelihoods: Sequence[float]) -> list[str]:
    """The best word for each doubt. `log_likelihoods` are those of `texts_to_compare`."""
    chosen = []
    scores = iter(log_likelihoods)
    for doubt in doubts:
        typed = next(scores)
        best, word = max((next(scores) + _prior(doubt.typed, each), each.word) for each in doubt.candidates)
        chosen.append(word if best - typed >= LIKELIER_MIN else doubt.typed)
    return chosen


def _prior(typed: str, candidate: Candidate) -> float:
    """The score of a correction, apart from its likelihood in the text."""
    is_swapped = sorted(typed.lower()) == sorted(candidate.word.lower())
    bonus = SWAPPED_NAME_BONUS if candidate.is_name and is_swapped else 0.0
    return FREQUENCY_WEIGHT * log(1 + candidate.count) + bonus


def choose_by_frequency(doubts: Sequence[Doubt]) -> list[str]:
    """The best word for each doubt, without a model. Capitalised words are corrected to names only."""
    chosen = []
    for doubt in doubts:
        first, *others = doubt.candidates
        is_clear = first.count > 0 and all(first.count >= OFTENER_MIN * other.count for other in others)
        is_short = len(doubt.typed) < UNJUDGED_LETTERS_MIN
        is_other_name = not doubt.typed.islower() and not first.is_name
        is_doubtful = is_short or is_other_name or _differs_at_an_end(doubt.typed, first.word)
        chosen.append(first.word if is_clear and not is_doubtful else doubt.typed)
    return chosen


def _differs_at_an_end(one: str, other: str) -> bool:
    """A letter more at either end, unless it is doubled, often makes another word: "grad" and "grade"."""
    short, long = sorted((one.lower(), other.lower()), key=len)
    return (long[1:] == short and long[0] != long[1]) or (long[:-1] == short and long[-1] != long[-2])


def corrected(text: str, doubts: Sequence[Doubt], chosen: Sequence[str]) -> lms.CorrectSpellingResponse:
    words: list[lms.CorrectedWord] = []
    result, end = "", 0
    for doubt, word in zip(doubts, chosen, strict=True):
        result += text[end : doubt.start] + word
        end = doubt.end
        if word != doubt.typed:
            words.append(lms.CorrectedWord(start=len(result) - len(word), end=len(result), typed=doubt.typed))
    return lms.CorrectSpellingResponse(text=result + text[end:], words=words)


def _plain_words(text: str) -> Iterator[tuple[int, str]]:
    """Words outside quotation marks, with their positions. Hyphens separate words."""
    unquoted = _QUOTATION.sub(lambda quotation: "#" * len(quotation[0]), text)
    for token in _PLAIN.finditer(unquoted):
        for word in _WORD.finditer(text, *token.span(1)):
            yield word.start(), word[0]


def _is_plain(word: str) -> bool:
    """Whether at most the first letter is a capital."""
    return word.islower() or word.istitle()


def _may_be_slip(word: str) -> bool:
    """Whether the word is checked. Scripts without capitals are not, because their words are short."""
    return LETTERS_MIN <= len(word) <= LETTERS_MAX and word.lower() != word.upper()


def _changed_texts() -> set[tuple[str, int]]:
    """The ids and versions of items that were hidden or replaced, and of corrected texts."""
    materials = Material.select(Material.number, Material.version)
    materials = materials.where(Material.version > 1)
    changed = {(ids.MATERIAL.id(number), version) for number, version in materials.tuples().iterator()}
    hidden = Material.select(Material.number).where(_HIDDEN)
    changed |= {(ids.MATERIAL.id(number), -1) for (number,) in hidden.tuples().iterator()}
    unpublished = Announcement.select(Announcement.number).where(Announcement.unpublished)
    changed |= {(ids.ANNOUNCEMENT.id(number), -1) for (number,) in unpublished.tuples().iterator()}
    # A material leaves this set when its file is read again.
    older = Material.select(Material.number).where(Material.extraction < EXTRACTION_VERSION)
    changed |= {(ids.MATERIAL.id(number), 0) for (number,) in older.tuples().iterator()}
    corrected = TextVersion.select(TextVersion.item_id, fn.COUNT(TextVersion.version))
    return changed | set(corrected.group_by(TextVersion.item_id).tuples().iterator())


def _is_in_open_sheet(word: str) -> bool:
    now_ms = Applied.select(Applied.time_ms).scalar() or 0
    rows = Assignment.select().where(Assignment.past_term == 0, Assignment.number.in_(assignments_with(word)))
    return any(has_opened(row, now_ms) and not row.on_paper for row in records(rows))


def _assignments_and_faq() -> Iterator[tuple[str, str]]:
    """Texts that may become public long after they were written, and hidden again."""
    now_ms = Applied.select(Applied.time_ms).scalar() or 0
    for row in records(Assignment.select().where(Assignment.past_term == 0)):
        if has_opened(row, now_ms):
            yield row.title, student_text(row.instructions)
    yield from KnownAnswer.select(KnownAnswer.question, KnownAnswer.answer).tuples().iterator()
