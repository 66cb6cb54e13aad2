"""Questions as students type them in a chat: shorthand, greetings, background, and several in one message."""

import re
from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import dataclass

from documents.language.code_in_prose import constructs, read_code_in_prose
from documents.language.languages import is_english
from documents.language.typed_text import SHORTHAND, has_code
from tutor.keywords import terms
from tutor.question_type import compared, example_asked, is_choice, subject_to_explain
from tutor.text import sentences
from tutor.types import Passage
from tutor.units import QUESTION_MARKS

WORDS_MIN = 3
"""A question has at least so many words, or it is not cut out of its message."""
HYPHENATED_MAX = 6
QUERIES_MAX = 3
"""The most questions that a message is divided into. The last one takes the rest."""
SUBJECT_WORDS_MAX = 4
"""A question with a pronoun gets this many words from the question before."""
ANTECEDENT_TERMS_MIN = 4
"""A pronoun after so many terms refers to one of them."""

RULE_TERMS = frozenset(
    terms(
        "absence assignment attendance campus certificate class classroom course credit deadline email exam "
        "grade homework instructor lab lecture midterm office prerequisite professor quiz quizzes semester "
        "student submission submit syllabus ta teacher textbook university week"
    )
)
"""The terms of how a course is run."""
RULE_TERMS_MIN = 2
"""A passage with this many of RULE_TERMS is about how the course is run."""

_SHORTHAND_WORD = re.compile(
    rf"(?<![\w'’/.-])(?:{'|'.join(map(re.escape, sorted(SHORTHAND, reverse=True)))})(?![\w'’/-]|\.\w)"
)
"""Only in lower case: capitals could be a name."""
_VERB = (
    r"(?:is|are|was|were|do|does|did|can|could|will|would|should|may|might|must|has|have|had)(?:n['’]?t)?\b"
)
_BY_CONTEXT = (
    (
        re.compile(
            rf"(^|(?:\b(?:me|know|but|so|and|also|plus|understand|wondering|idea)|[,;:.?!]) )"
            rf"y(?= (?:{_VERB}|(?:not|the|an?|i|you|we|they|it)\b))"
        ),
        r"\1why",
    ),
    (re.compile(r"\b(what|why|how|where|who|there|they|you|u|we|these|those) r (?!\W)"), r"\1 are "),
    (
        re.compile(
            r"\b(can|could|do|did|would|will|should|are|if|when|how|what|why|thank|help) u\b(?! ?[=<>+*/^)-])"
        ),
        r"\1 you",
    ),
    (re.compile(r"\bpre-?req(?=s?\b)"), "prerequisite"),
    (re.compile(r"\bdiff(?= (?:between|in|of|btw|from)\b)"), "difference"),
    (re.compile(r"\bbtw(?= [\w-]+(?: [\w-]+){0,4} (?:and|or|&) )"), "between"),
)
"""Shorthand that can have other meanings."""

_SENTENCE = re.compile(r"(?:[^.:!?\n()]|[.:](?=\S)|(?<=\w)\([^\s()]*\))+\??")
_ASKING = r"(?:what|why|how|when|where|which|who|whose|explain|describe|define|compare|list|give|show)\b"
_ASKS = re.compile(rf"\b(?:{_ASKING}|{_VERB}|(?:wh\w+|how)s\b|if\b)(?! about\b|\W*$)", re.IGNORECASE)
_SOMEBODY = r"(?:you|anyone|anybody|someone|somebody)\b"
_LATER_QUESTION = re.compile(
    rf"\b{_ASKING}|(?:[,;–-]|\b(?:but|so|and|me|know|wondering|understand|if|whether|hi|hey|hello|please))\s+"
    rf"(?={_VERB} (?!{_SOMEBODY}))",
    re.IGNORECASE,
)
_BEGINS_ITSELF = re.compile(
    rf"(?!{_VERB} {_SOMEBODY}|do (?:we|i) (?:have|need) to know\b)"
    rf"(?:{_VERB}|{_ASKING}|(?:if|in|with|when|for|under|using|given|after|before|while)\b)",
    re.IGNORECASE,
)
"""A question, or a condition of one. "Can you tell me" is neither."""
_CLOSING = re.compile(
    r"[ ,]+(?:thanks?|thx|ty|tia|please|asap|lol|cheers|for the (?:exam|midterm|test)"
    r"|i (?:(?:really|just|still) )*(?:do|did|ca|could)(?: not|n['’]?t)"
    r"|i(?:['’]m| am) (?:lost|confused|stuck|not sure))\b",
    re.IGNORECASE,
)
_COURTESY = re.compile(
    r"^(?:[ ,.!]*(?:(?:hi|hello|hey|dear|good (?:morning|afternoon|evening|day))\b(?!-| world)"
    r"(?: (?:everyone|everybody|all|guys|there|team|folks|prof(?:essor)?)\b"
    r"(?:\.? (?-i:[A-Z])\w+(?=[,!]))?| (?:dr|mr|mrs|ms)\.? \w+(?=[,!]))?"
    r"|@\w+(?=[,!:]| (?-i:[A-Z]))))+[ ,.!:]*"
    r"|(?<![\w:]):[a-z_]{3,30}:(?!\w)|(?<=[.!?]) @\w+$"
    r"|(?:^|(?<=[.!?,)] )|(?<=\n))(?:many thanks|thanks?|thx|cheers)\b[\w @]{0,30}\W*$",
    re.IGNORECASE,
)
"""Greetings, mentions at either end, names of emoji, and thanks."""
_EMPHASIS = re.compile(
    r"^(?:(?:ok(?:ay)?|wait|hm+|um+|oh|ah|sorry|btw|also|anyway|so|but|and)[,.]? )+(?=wh|how)"
    r"| (?:actually|basically|honestly)\b| (?:even|exactly|really)(?= (?:is|are|do|does|mean)\b)"
    r"|,? (?:exactly|really|tho|though|anyway|lol|tbh)(?=[?.! ]*$)",
    re.IGNORECASE,
)
"""The reranker looks for every word of a question, also for these."""
_STATEMENT_END = re.compile(
    r"(?<=[.!?؟])\s+|(?<=？)\s*|\n+"
    rf"|,? (?:and|also|plus),? (?=(?:what|why|how|when|where|which|who)\b|{_VERB} "
    r"(?:i|we|there|it|you)\b)",
    re.IGNORECASE,
)
_OPENS_QUESTION = re.compile(
    rf"(?:(?:and|also|plus|btw|\d[.)])\W+)*(?:(?:what|how|which|why|explain|describe|define|compare)\b|"
    rf"(?:when|where|who)(?:['’]?s| {_VERB})"
    rf"|{_VERB} (?:i|we|there|it|you|the)\b)",
    re.IGNORECASE,
)
_GOES_ON = re.compile(r"(?:or|if (?:so|yes|not?)|i mean|like|e\.g|i\.e|right)\b", re.IGNORECASE)
_PRONOUN = re.compile(
    r"\b(?:it(?! (?:be )?\w+ (?:to|if|that)\b)|its|they|them|their|that one)\b", re.IGNORECASE
)
_EMPTY_IT = (
    r"(?:(?<=\bis )|(?<=\bwas )|(?<=\bisn.t )|(?=it (?:be|is|was|take|mean|matter|make|help|cost|seem)s?\b))"
    r"it (?:\w+ ){1,3}(?:to|if|that|until)\b"
)
"""Stands for the rest of its own sentence: "is it possible to", "how long does it take to"."""
_REFERENCE = re.compile(
    rf"\b(?:(?!{_EMPTY_IT})it"
    r"|its|they|them|their|he|she|him|his|her|th(?:is|at)(?! (?:course|class|semester|term|week)\b)(?: one)?"
    r"|thats|these|those|(?<!the )(?<!which )one(?=\W*$)|(?<!is )(?<!are )there(?=\W*$))\b(?:['’]s)?",
    re.IGNORECASE,
)
_OF_TWO = re.compile(
    rf"^(?:\w+,? ){{0,2}}which (?:ones?\b|of th(?:em|[eo]se|e two)\b|{_VERB}|\w+[^\Ws]s\b(?! {_VERB}| of\b))"
    r"|\b(?:both|n?either|the other|the two)\b|\b(?:each|which)(?: one)?\W*$",
    re.IGNORECASE,
)
_OWN_PROBLEM = re.compile(
    r"`[^`\s]{1,80} [^`\n]{1,200}`|\w\w\((?!s\))[^()\n]{1,80}\)|\w(?:Error|Exception|Warning)\b"
)
_ERROR_LINE = re.compile(r"\w+(?:Error|Exception): .*")
_ERRORS_ABOUT_NAMES = ("ModuleNotFoundError", "ImportError", "NameError", "AttributeError")
"""These quote a name that the materials may explain. Other errors quote the program's data."""
_QUOTED_VALUE = re.compile(r"""(?<!\w)(?:'[^']*'|"[^"]*")""")
_NEW_CLAUSE = re.compile(r"\w{4}[,.;:?] |\w{4}(?<!happens) (?:and|when|if|before|after|once|while|because) ")
_ASKS_FOR_HELP = frozenset(
    terms(
        "advice anybody anyone correct else experience experienced facing fine fix help hints ideas issue "
        "know missing ok okay possible problem right similar solution solve somebody someone suggestions "
        "thoughts tips wrong ask question quick error care"
    )
)
"""A question of only these words, such as "Any ideas?", has no subject of its own."""
_ASKS_FOR_DIFFERENCE = frozenset(terms("differ difference different"))
"""A question of only these words follows its subjects, as in "drift and skew, how do they differ?"."""
_LEAD_IN = re.compile(r".*\b(?:me|know|but|so|explain|wondering|understand) ", re.IGNORECASE)


@dataclass(frozen=True, slots=True)
class Query:
    """One question of a message."""

    text: str
    """The question with its background, such as a pasted error."""
    core: str
    """The question alone."""
    is_about_task: bool = False
    """It asks about the assignment that the student has opened, so a task can be the answer."""

    @property
    def without_chat(self) -> str:
        """The question alone, unless the rest is its code, its error or its subject."""
        needs_rest = brings_own_problem(self.text) or refers_back(self.core) or len(terms(self.core)) <= 1
        return self.text if needs_rest else self.core


def queries_in(message: str) -> list[Query]:
    """The questions of a message in order, at least one."""
    text = _COURTESY.sub("", message).strip() or message
    text = _EMPHASIS.sub("", text) or text
    is_one_request = _is_request(text) and len(sentences(text)) == 1
    parts = [] if is_one_request else _parts(text)
    if len(parts) < 2:
        return [Query(text, _core(text))]
    queries: list[Query] = []
    for part in parts:
        core = _core(part)
        if queries and _PRONOUN.search(core):
            subject = [word for word in re.findall(r"[\w'’-]+", queries[-1].text) if terms(word)]
            part = f"{' '.join(subject[-SUBJECT_WORDS_MAX:])}: {part}"  # noqa: PLW2901
        queries.append(Query(part, core))
    return queries


def as_one_query(message: str) -> Query:
    """Makes one query of a message whose questions are not answered one by one."""
    first, *others = queries_in(message)
    return Query(message, first.core) if others else first


def back_reference(text: str) -> re.Match[str] | None:
    """The pronoun by which a message refers to an earlier one. That of "What is a saga, and who proposed it?"
    does not."""
    found = _REFERENCE.search(text)
    if found is None:
        return None
    before, after = terms(text[: found.start()]), terms(text[found.end() :])
    is_in_later_clause = _NEW_CLAUSE.search(text[: found.start()].partition(" ")[2]) is not None
    has_antecedent = len(before) >= ANTECEDENT_TERMS_MIN or (before and is_in_later_clause)
    is_conjunction = found[0].lower() == "that" and before and len(after) > 1
    return None if has_antecedent or is_conjunction else found


def brings_own_problem(text: str) -> bool:
    """Whether it has code, even one line, or an error message. Then "this" means that."""
    code = read_code_in_prose(text)
    return bool(has_code(text) or constructs(text) or (code and code.is_own) or _OWN_PROBLEM.search(text))


def error_terms(text: str) -> set[str]:
    """If the text is one error message: its terms without quoted data and names of one letter.
    `KeyError: 'b'` is not about a node B. Empty for any other text."""
    if not _ERROR_LINE.fullmatch(text):
        return set()
    subject = text if text.startswith(_ERRORS_ABOUT_NAMES) else _QUOTED_VALUE.sub("", text)
    return {term for term in terms(subject) if len(term) > 1}


def error_names(text: str) -> set[str]:
    """The terms of the errors in the text, such as KeyError, and of a name that one of them misses."""
    names = re.findall(r"\w+(?:Error|Exception)\b", text)
    if text.startswith(_ERRORS_ABOUT_NAMES):
        names += _QUOTED_VALUE.findall(text)
    return {term for term in terms(" ".join(names)) if len(term) > 1}


def is_full_question(text: str) -> bool:
    """False for a fragment, such as "what about Raft?"."""
    return _ASKS.search(text) is not None or _is_request(text)


def refers_to_two(text: str) -> bool:
    """Whether "which" or "both" stands for things that the text does not name: "which scales better?"."""
    return _OF_TWO.search(text) is not None and not (is_choice(text) or " and " in text)


def refers_back(text: str) -> bool:
    return back_reference(text) is not None


def are_about_rules(passages: Sequence[Passage]) -> list[bool]:
    """Whether each passage is about the course's rules: by its own words, or because most passages of its
    material are, as in a syllabus."""
    own = [
        len(RULE_TERMS.intersection(terms(f"{each.heading} {each.text}"))) >= RULE_TERMS_MIN
        for each in passages
    ]
    votes: Counter[str] = Counter()
    for passage, is_about_rules in zip(passages, own, strict=True):
        votes[passage.material_id] += 1 if is_about_rules else -1
    return [
        is_about_rules or votes[each.material_id] >= 0
        for each, is_about_rules in zip(passages, own, strict=True)
    ]


def _is_request(text: str) -> bool:
    return bool(compared(text) or subject_to_explain(text) or example_asked(text))


def _core(text: str) -> str:
    """After a pasted error, "Has anyone else had this problem?" is not what the message is about."""
    question = main_question(text)
    return question if _has_subject(question) else text


def _has_subject(question: str) -> bool:
    return not _ASKS_FOR_HELP.issuperset(terms(question))


def _parts(text: str) -> list[str]:
    """Splits a message. Each part has one question with a subject of its own, after the statements that lead
    to it."""
    parts: list[str] = []
    pending = ""
    for statement in filter(None, _STATEMENT_END.sub("\0", text.replace("\0", " ")).split("\0")):
        pending = f"{pending} {statement}".lstrip()
        if not (statement.endswith(QUESTION_MARKS) or _OPENS_QUESTION.match(statement)):
            continue
        has_subject = _has_subject(statement)
        if parts and (not has_subject or _GOES_ON.match(statement) or len(parts) == QUERIES_MAX):
            parts[-1] += f" {pending}"
        elif has_subject:
            parts.append(pending)
        else:
            continue
        pending = ""
    return [*parts[:-1], f"{parts[-1]} {pending}".rstrip()] if parts else []


def with_hyphens(message: str, texts: Iterable[str]) -> str:
    """Spells "autocovariance" as "auto-covariance", if the texts have only that."""
    whole = " ".join(texts).lower()

    def spelled(found: re.Match[str]) -> str:
        word = found[0]
        forms = () if word in whole else (f"{word[:at]}-{word[at:]}" for at in range(2, len(word) - 2))
        return next((each for each in forms if each in whole), word)

    return re.sub(r"\b[a-z]{7,24}\b", spelled, message, count=HYPHENATED_MAX)


def expand_shorthand(text: str) -> str:
    """ "y do u need a quorum pls" becomes "why do you need a quorum please". Other languages are left alone:
    "wat" is Dutch, and "y" Spanish."""
    if not is_english(_SHORTHAND_WORD.sub("", text)):
        return text
    text = _SHORTHAND_WORD.sub(lambda found: SHORTHAND[found[0]], text)
    for shorthand, words in _BY_CONTEXT:
        text = shorthand.sub(words, text)
    return text


def main_question(text: str) -> str:
    """The part of a message that looks most like a question, without what is said before and after it."""
    sentences = [found[0].strip(" ,;-") for found in _SENTENCE.finditer(text)]
    question = max(sentences, key=_likeness, default="")
    later = None if _BEGINS_ITSELF.match(question) else _LATER_QUESTION.search(question, 1)
    if later:
        start = later.end() if later[0][-1].isspace() else later.start()
        if _ASKS_FOR_DIFFERENCE.issuperset(terms(question[start:])) and terms(question[start:]):
            start = lead_in.end() if (lead_in := _LEAD_IN.match(question, 0, start)) else 0
        question = _long_enough(question[start:]) or question
    if closing := _CLOSING.search(question):
        question = _long_enough(question[: closing.start()]) or question
    return _long_enough(question) or text


def _likeness(sentence: str) -> tuple[bool, bool, int]:
    ends = sentence.endswith("?")
    asks = _LATER_QUESTION.search(sentence) or (ends and _BEGINS_ITSELF.match(sentence))
    return bool(asks), ends, len(sentence)


def _long_enough(question: str) -> str:
    return question if len(question.split()) >= WORDS_MIN else ""
