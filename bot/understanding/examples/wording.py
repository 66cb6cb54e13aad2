"""Collects the wording of the examples, which a training stores beside the weights."""

import re
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator

from bot.understanding.examples.expansion import CHOICE, PLACEHOLDER, TEXTS, fillings
from bot.understanding.intents import NONE, QUESTION, Intent, family, intents
from bot.understanding.text_orders import words_in
from bot.understanding.wording import WORD, Wording
from documents.language.words import folded, split

_MARKED = re.compile(r"\[[^\[\]]*\]")
_BEFORE_MARK = re.compile(r"(\([^()]*\)|[\w']+) (?=\[([a-z_.]+(?:=[^\s\[\]]+)?):)")
_TEXT = re.compile(r"\[(?:text|feedback|reason|question|instructions): ([^\]]*)")
_CLAUSE_END = re.compile(r"[,;:.!?§]| - ")
_REST_OF_ORDER = re.compile(r"\[order: [^\]]*\{(?:instructor|dozent)\}([^\]]*)")
_CLOSING_ORDER = re.compile(r"\S \[order: ([^\]]*)\]$", re.MULTILINE)


def collect_wording() -> Wording:
    requests = {name: each for name, each in intents().items() if family(name) not in {QUESTION, NONE}}
    examples = "\n".join(example for intent in intents().values() for example in intent.examples)
    lines = "\n".join(line for each in fillings().values() for line in each)
    orders = sorted({(command, order) for command, each in _with_texts() for order in _orders_in(each)})
    rests = _REST_OF_ORDER.findall(examples)
    return Wording(
        sentences={name: sorted(map(sorted, wordings(each.examples))) for name, each in requests.items()},
        before_tags={name: _before_tags(each) for name, each in requests.items()},
        words=sorted(set(map(folded, WORD.findall(f"{examples}\n{lines}")))),
        courtesies=sorted(set().union(*wordings(["{opening}", "{closing}"]))),
        orders=orders,
        text_openings=sorted(_text_openings(order for _command, order in orders)),
        recipients=sorted(_recipients()),
        after_recipient=sorted({word.text for rest in rests for word in split(rest)}),
        closing_words=sorted({word for each in _CLOSING_ORDER.findall(examples) for word in words_in(each)}),
    )


def wordings(examples: Iterable[str]) -> Iterator[frozenset[str]]:
    """The words of each example that are outside its marks and placeholders."""
    for example in examples:
        unmarked, count = example, 1
        while count:
            unmarked, count = _MARKED.subn(" ", unmarked)
        if whole := PLACEHOLDER.fullmatch(unmarked):  # a filling has the sentences
            for name in (whole[1], f"{whole[1]}.de"):
                yield from wordings(fillings().get(name, ()))
        else:
            yield frozenset(WORD.findall(folded(PLACEHOLDER.sub(" ", unmarked))))


def _before_tags(intent: Intent) -> dict[str, list[str]]:
    found: dict[str, set[str]] = defaultdict(set)
    for words, tag in _BEFORE_MARK.findall("\n".join(intent.examples)):
        found[tag].update(WORD.findall(folded(words)))
    return {tag: sorted(words) for tag, words in found.items()}


def _recipients() -> set[str]:
    lines = (*fillings()["instructor"], *fillings()["dozent"])
    words = (word.text for line in lines for word in split(PLACEHOLDER.sub("", line)))
    return {word for word in words if len(word) > 3 and not word.startswith(("mein", "unser"))}


def _text_openings(orders: Iterable[str]) -> set[str]:
    texts = [line for name in TEXTS for each in (name, f"{name}.de") for line in fillings().get(each, ())]
    texts += (text for _command, example in _with_texts() for text in _TEXT.findall(example))
    in_texts = Counter(
        word for text in texts for word in {word for each in _variants(text) for word in _first_word(each)}
    )
    clauses = {words_in(clause) for order in orders for clause in _CLAUSE_END.split(order)}
    return set(in_texts - Counter(word for clause in clauses for word in clause[:1]))


def _first_word(text: str) -> tuple[str, ...]:
    return () if text.startswith("{") else words_in(text.partition(" ")[0])[:1]


def _with_texts() -> Iterator[tuple[str, str]]:
    """The examples with a text, and their commands. Corrections have no order."""
    for intent in intents().values():
        for example in intent.examples if intent.templates else ():
            if _TEXT.search(example) and not example.startswith("> "):
                yield intent.templates[0].command, example


def _orders_in(example: str) -> set[str]:
    """In the pattern, "¶" stands for the text, and "§" for another value."""
    pattern, count = PLACEHOLDER.sub(_as_value, example.replace("\\n", "\n")), 1
    while count:
        pattern, count = _MARKED.subn(lambda mark: "¶" if _TEXT.match(mark[0]) else "§", pattern)
    variants = (each.replace("§'s", "§") for each in _variants(pattern) if "¶" in each)
    return {variant.partition("¶")[0].rpartition("§")[2] for variant in variants}


def _as_value(placeholder: re.Match[str]) -> str:
    """A filling can go on after its value: "Ada's question"."""
    lines = (line for line in fillings().get(placeholder[1], ()) if "]" in line)
    endings = {variant.rpartition("]")[2] for line in lines for variant in _variants(line)}
    return f"§(|{'|'.join(PLACEHOLDER.sub('§', each) for each in endings)})"


def _variants(example: str) -> set[str]:
    choice = CHOICE.search(example)
    if choice is None:
        return {example}
    before, after = example[: choice.start()], example[choice.end() :]
    return {variant for each in set(choice[1].split("|")) for variant in _variants(before + each + after)}
