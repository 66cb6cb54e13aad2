"""Recognises messages to the tutor that are no plain questions, in English and German.

They are told by their form, because their subject can be anything. A message that is missed is answered as a
question, and the buttons below the answer lead to the same steps.
"""

from __future__ import annotations

import re
from dataclasses import dataclass

from bot.client import Study
from protos.shared.stop_words import STOP_WORDS
from protos.shared.typed_text import has_code
from protos.shared.words import words_of

CHARACTERS_MAX = 400
"""A longer message explains itself."""
NOT_UNDERSTOOD = "I don't understand"
"""What the tutor reads if the message names no subject."""
BELIEF_WORDS_MIN = 3
OTHER_WORDS_MAX = 2
"""With more, "submit" and "fails" may be words of the course's subject."""


def _any_of(*patterns: str) -> re.Pattern[str]:
    """An apostrophe may be curly or missing."""
    return re.compile(rf"\b(?:{'|'.join(patterns)})(?!\w)".replace("'", "['’]?"), re.IGNORECASE)


_NOT = r"(?:(?:do|does|did|ca|wo|is|could)n't|cannot|not)"
_EXAM = r"(?:exams?|mid-?terms?|finals?(?! (?!exam|and|or|too)\w)|test(?! \w)|quiz|klausur|prüfung)"
_HAND_IN = (
    r"(?:submit\w*|submission|upload\w*|(?:hand|turn)(?:ed|ing)? (?!up|o[nf])(?:\w+ ){0,3}in"
    r"|abgeben|abgabe|hochladen)"
)

OUTLINE = _any_of(
    r"summar\w+|sum (?:\w+ ){0,2}up|recap\w*|overview|outline|tl;? ?dr|gist|run-?down|takeaways?"
    r"|short version",
    r"(?:main|key|big|important) (?:points?|ideas?|things?|concepts?|topics?|stuff|bits)|catch (?:me )?up",
    r"what (?:\w+ ){0,2}(?:i|we|you) (?:miss|cover|learn|do|done|go over|talk about|need to know"
    r"|know from)\w*",
    r"what(?:'s| is| was| were| does| did) (?:\S+ ){1,8}(?:about|cover)(?=\W*$|\W+(?:again|in|i)\b)",
    r"what(?:'s| is| was) (?:covered|taught|in)|what happened in|in a nutshell",
    r"zusammenfass\w+|fasse? (?:\S+ ){1,6}zusammen|überblick|worum g\w+",
)
HELP = _any_of(
    r"help|stuck|hints?|tips?|lost|struggl\w+|confus\w+|no (?:idea|clue)|walk me through|explain|solve",
    rf"{_NOT} (?:\w+ )?(?:get|understand|know|sure|figure)|where (?:\w+ ){{1,3}}(?:start|begin)|get started",
    r"how (?:do|should|would|can|am|to)|what (?:\w+ ){1,4}(?:want|asking|supposed to)"
    r"|(?:answer|solution)s? (?:to|for)",
    r"(?:you|u|just) (?:\w+ )?(?:write|do|give)|hilfe|hilf|tipp|nicht weiter|verstehe",
)
ARRANGEMENTS = _any_of(
    r"due(?! to)|optional|mandatory|compulsory|posted|released|opens|typo|cheating|plagiarism",
    r"^when (?:is|are|will)|how many (?:points|pages|words|questions)|how long (?:\S+ ){0,3}(?:should|must)",
    r"(?:are|is) there (?:\w+ )?solutions?|get to the|lay out|lost my",
)
"""A message with one of these asks about an item, and not about its subject."""
RULES = _any_of(
    rf"{_HAND_IN}|due(?! to)|deadline|late|extension|more time|grades?|graded|regrade|worth|marks",
    r"(?:my|the|get|got|any) feedback(?! loop)|los[te] (?:\w+ )?points?|access (?:to )?(?:the|my|it)",
    r"allowed|permitted|(?:can|may) (?:i|we) (?:use|work|get help|ask)|team|partners?|friends?|office hours",
    r"download|sick|ill|instructor|professor|fällig|frist|punkte|darf",
)
"""A message with one of these asks how the course is run."""
PRACTICE = _any_of(
    r"(?:quiz|test|drill) me|^(?!wh(?:y|en|ere)).*\b(?:give|got|have|get|want|need|any|some"
    r"|more) (?:\w+ ){0,3}(?<!in )practi[cs]e(?! (?:exam|quiz|mid|final|test))",
    r"(?:one|problems?|questions?|exercises?|something) (?:\S+ ){0,5}(?:i (?:can|could)|to) (?:try"
    r"|practi[cs]e)",
    r"(?:ask|give) me (?:\w+ ){1,3}(?:questions?|problems?|exercises?)(?! \d)",
)
_UNCLEAR = _any_of(
    rf"{_NOT} (?:really |quite |even |fully )?(?:understand\w*|follow(?:ing)?|get(?:ting)? (?:it|this|that))",
    r"(?<=i )(?:\w+ )?don't (?:really |quite )?get|(?:i'm|am|still|so|totally|you) (?:\w+ )?lost"
    r"|confus(?:ed|ing)",
    rf"(?:makes? (?:no|zero)|{_NOT} (?:really )?make(?: any| much)?) sense|{_NOT} click\w*|over my head",
    rf"(?:that|this|it) {_NOT} help|^huh|^(?:wait|sorry|um+)\W+what(?=\W*$)"
    rf"|no (?:idea|clue) what (?:that|this|you)",
    r"(?:can i (?:get|have) |give me )?(?:a|another|any) hints?|still stuck",
    r"versteh\w* (?:ich |das |es |immer |noch )*nicht|nicht verstanden",
)
_SIMPLER = _any_of(
    r"simpler(?! than)|more simply|(?:simple|plain|normal|easier|different) (?:words|terms|english"
    r"|language)|eli5",
    r"like i'm (?:five|\d+)|dumb (?:\w+ )?down|rephrase"
    r"|(?:explain|say|put) (?:it|that|this) \w+ (?:\w+ )?way",
    r"(?:explain|say) (?:it |that |this )?(?:again|differently)",
    r"(?:without|less|too much|too many) (?:all )?(?:the )?(?:formulas?|maths?|jargon|symbols|notation"
    r"|equations)",
    r"einfacher",
)
_OWN_RESULT = _any_of(
    r"(?:i|we)(?:'m| am| keep)? (?:got|get|getting|ended up with|calculated|computed|found|wrote|put|said"
    r"|have(?= -?\d| \S+ ?=))(?! (?:\w+ ){0,2}(?:\w*error|warning|e?mail)\b(?! (?:of|rate)))",
    r"mine|my (?:\w+ ){0,2}(?:answer|result|solution|proof|value|output|model|plot)s?|ich (?:habe|komme auf)",
)
_ASKS_FOR_CHECK = _any_of(
    r"(?:is|does|are|do) (?:that|this|it|these|those|mine|my \w+) (?:\w+ )?(?:right|correct|ok|okay|wrong"
    r"|normal"
    r"|plausible|reasonable|expected|sense)(?! (?:to|if)\b)",
    r"(?:sounds?|looks?|seems?) (?:right|ok|good)",
    r"(?:right|correct)(?=\W*$)|stimmt das|ist das richtig",
)
_CHECK_ME = _any_of(
    r"did i (?:mess|screw|(?:do|get) (?:it|that|this|something) (?:right|wrong|correctly))",
    r"(?:check|verify) my (?:answer|result|solution|proof|work|maths?|calculation)",
    r"is my (?:answer|result|solution|proof) (?:\S+ ){0,8}(?:right|correct)",
)
_ON_EXAM = _any_of(
    rf"(?:be|up|appear|asked|tested|covered|what's|is (?:\S+ ){{0,4}}\S+) [oi]n the (?:\w+ )?{_EXAM}",
    rf"(?:know|memori[sz]e|remember|study|revise|learn|prove|derive|focus) (?:\S+ ){{0,8}}(?:for"
    rf"|[oi]n) the (?:\w+ )?{_EXAM}",
    r"(?:exam|mid-?term|final) (?:\w+ ){0,2}(?:ask|cover)|be (?:tested|examined) on|examinable",
    rf"klausurrelevant|in der {_EXAM} dran",
)
_ABOUT_FORMAT = _any_of("there|when|where|how many|guides?|best way|enough|calculators?")
_HANDING_IN = _any_of(
    rf"{_HAND_IN}|resubmit\w*|abgegeben|hochgeladen|attach(?:ing)? (?:my|the|a) (?:file|pdf|zip|code|photo)s?"
)
_OWN_FILE = _any_of(r"(?:my|wrong|says(?: the)?) (?:\S+ )?(?:file|pdf|zip|notebook|homework)s?")
_NOT_TAKEN = _any_of(
    rf"{_NOT} (?:take|accept|go through)\w*|reject\w*|too (?:big|large)|sent the (?=wrong)\w+"
)
_FAILURE = _any_of(
    r"(?:ca|wo|could)n't|can ?not|unable|not able|(?:tried|trying) to|(?<!in )trouble",
    r"errors?|fail(?:s|ed|ing)|broken|crash\w*|is down|timed out|stuck|freez\w+|gr[ea]yed|nothing happens",
    rf"(?:problems?|issues?) (?:with|when|\w+ing)|{_NOT} (?:work|let|show|arrive)\w*|go through",
    r"(?:doesn't|isn't|does not|is not) (?:upload|submit)\w*|forgot to attach|(?:wrong|old|empty) \w+",
    r"(?:geht|klappt|funktioniert|kann)(?: \w+){0,3} nicht|fehler\w*|falschen?",
)
_OWN_HAND_IN = _any_of(
    r"(?:i|i'm|my|me) (?:\S+ ){0,5}(?:submit(?:ted|ting)?|submission|upload(?:ed|ing)?"
    r"|(?:hand|turn)\w* (?:it )?in)",
    rf"{_HAND_IN} (?:my|page|site|link|button)|ich",
)
_RULE_OR_RESULT = _any_of(
    r"^(?:can|may|do|should|will) (?:i|we)|graded|tests? (?:\d+|cases?|fail\w*)|fail\w+ (?:\w+ )?tests?",
    rf"^why {_NOT} (?!(?:i|my|it|the upload)\b)\w+",
)
_SUPPOSES = _any_of("if|suppose|wenn|falls")
_HYPOTHESIS = _any_of(r"(?:if|when|\w+ \w+ so) (?:i|we)")
_BEFORE_BELIEF = re.compile(
    r"(?:(?:oh|ok|okay|ah|wait|hm+|and|but|right|got it|i see)\W+)*"
    r"(?:(?:so|basically|then|i (?:thought|think|assume|guess|believe)|(?:does )?(?:that|this) means?"
    r"|is it true|am i right|ich dachte)(?: that(?= \w+ \w+ ))?\W+)*",
    re.IGNORECASE,
)
_AFTER_BELIEF = re.compile(
    r"(?:(?<!the)(?<! to)(?<! is)\W+(?:right|correct|yeah|(?:is|does|are|do)n['’]?t (?:it|they)"
    r"|is that right)"
    r"|, (?:no|yes|oder|richtig))\W*$",
    re.IGNORECASE,
)
_STATES = _any_of("so|basically|thought|think|assume|guess|believe|means?|true|am i|dachte")
_NO_STATEMENT = _any_of(
    r"^(?:wh(?:at|y|ere|ich|o|om|ose)s?|how|is|are|do|does|did|can|could|should|will|would|explain|tell"
    r"|show|give|far)",
    r"(?<!is )(?<!ly )(?<!just )(?:what|why|how)(?:'s)?(?! many)|when (?:is|do|does|are)"
    r"|(?:do|can|should) (?:i|we)",
    r"my|me|i'm|^i (?!can|should|need|just|always)\w+|thanks",
)
_CHAT = words_of(
    """
    actually again ah bit cant dont hmm honestly huh im just kinda like little lol mean means nope oh ok okay
    please pls plz quite really say said sorry still stuff tbh thats thing totally ugh um wait whole yeah
    went words terms way
    part explain try put maybe completely even now last bitte das es ich immer noch leider
    """
)


@dataclass(frozen=True, slots=True)
class Request:
    study: Study
    subject: str
    """What the tutor reads instead of the message."""
    ids: tuple[str, ...] = ()


def is_short_prose(message: str) -> bool:
    return len(message) <= CHARACTERS_MAX and not ("\n" in message and has_code(message))


def subject_words(text: str) -> list[str]:
    words = re.findall(r"\w+", re.sub("['’]", "", text.lower()))
    return [word for word in words if word not in STOP_WORDS and word not in _CHAT]


def has_trouble_handing_in(message: str) -> bool:
    """Whether the message names handing in and a failure, and is about the student or about little else.
    "What if I cannot upload it?" asks for a rule of the course."""
    message = message[:CHARACTERS_MAX]
    failure = _NOT_TAKEN.search(message) or _FAILURE.search(message)
    if not failure or _SUPPOSES.search(message[: failure.end()]) or _RULE_OR_RESULT.search(message):
        return False
    if not _HANDING_IN.search(message):
        return bool(failure.re is _NOT_TAKEN and _OWN_FILE.search(message))
    others = subject_words(_HANDING_IN.sub("", failure.re.sub("", message)))
    return len(others) <= OTHER_WORDS_MAX or _OWN_HAND_IN.search(message) is not None


def request_in(message: str) -> Request | None:
    """Recognises the kinds that need no names of the course."""
    if not is_short_prose(message):
        return None
    if not RULES.search(message):
        if _ON_EXAM.search(message) and not _ABOUT_FORMAT.search(message):
            return Request(Study.EXAM, message)
        if _CHECK_ME.search(message) or (_OWN_RESULT.search(message) and _ASKS_FOR_CHECK.search(message)):
            rest = _OWN_RESULT.sub("", _ASKS_FOR_CHECK.sub("", _CHECK_ME.sub("", message)))
            return Request(Study.OWN_RESULT, rest.strip() or message)
        if (_SIMPLER.search(message) or _UNCLEAR.search(message)) and not _HYPOTHESIS.search(message):
            return _unclear(message)
    return _belief(message)


def _unclear(message: str) -> Request:
    study = Study.OTHER_WORDS if _SIMPLER.search(message) else Study.UNCLEAR
    words = _UNCLEAR.sub("", _SIMPLER.sub("", message)).split()
    named = [at for at, word in enumerate(words) if subject_words(word)]
    if not named:
        return Request(study, NOT_UNDERSTOOD)
    if asking := re.search(r"\b(?:wh(?:at|y|en|ere|ich)|how|wa(?:s|rum)|wie)s?\b.*", " ".join(words), re.I):
        return Request(study, asking[0] if len(asking[0].split()) >= len(words) - named[0] else message)
    is_name = named[-1] - named[0] <= BELIEF_WORDS_MIN
    name = " ".join(words[named[0] : named[-1] + 1]).strip(",.?!")
    return Request(study, f"What is {name}?" if is_name else message)


def _belief(message: str) -> Request | None:
    """A statement after "so" or "I thought", or before "right?"."""
    rest = _BEFORE_BELIEF.sub("", message, count=1)
    statement, tags = _AFTER_BELIEF.subn("", rest)
    statement = statement.rstrip("?!. ")
    is_marked = tags or _STATES.search(message[: len(message) - len(rest)])
    is_statement = len(statement.split()) >= BELIEF_WORDS_MIN and not _NO_STATEMENT.search(statement)
    is_one = "?" not in statement and subject_words(statement) and not RULES.search(statement)
    return Request(Study.BELIEF, statement) if is_marked and is_statement and is_one else None
