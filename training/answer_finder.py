"""Fine-tunes the answer finder on students' questions, with a low-rank adapter in its upper layers.

It uses the marked answers and the examples of the reranker, which are from books. It learns which words
answer, that a text may have none, whether the text contradicts the question, and whether the answer is yes or
no.
"""

import random
import re
from collections import Counter
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

import torch
from tokenizers import Encoding, Tokenizer
from torch.nn.functional import softplus
from torch.nn.utils.rnn import pad_sequence
from transformers import RobertaForQuestionAnswering

from training import SEED
from training.data import ANSWERS, read_pairs
from training.loop import (
    BERT_OPTIONS,
    Schedule,
    begin_run,
    each_once,
    in_batches,
    sorted_batches,
    train,
)
from training.low_rank import adapt_encoder
from training.marked_answers import MarkedSentence, read_marked
from training.reranker_data import (
    HardNegatives,
    Pair,
    PairGroup,
    RankingExample,
    read_book_examples,
    read_hard_negatives,
)
from tutor.backends.answer_finder import ADAPTER, OUTPUTS, read_tokenizer
from tutor.drafting import NO, YES, without_verdict

FROZEN_LAYERS = 3
BATCH = 8
"""Groups of examples in a step."""
BOOK_GROUPS_MAX = 2_000
"""A continued run has this many groups from books, so that the model does not forget them."""
PAIRS_AT_ONCE = 12
NEGATIVES = 2
"""Sentences of the same course that do not answer, for each that does."""
HARD_NEGATIVES_USED = 0.35
"""Share of the texts with near misses and false premises."""
TOKENS_MAX = 160
LEARNING_RATE = 5e-4
INITIAL_BIAS = -2.0
"""The initial log odds that a text contradicts the question."""
OVERLAP_MIN = 0.5
"""F1 of the words that a written answer and a part of the text have in common, for the part to count as the
answer."""
ANSWER_WORDS_MAX = 50
SPAN_WEIGHT = 0.6
"""The weight of the answer's first and last word, in the loss."""
_WORD = re.compile(r"\w+(?:['’.,-]\w+)*")

Answers = Mapping[tuple[str, str], str]
"""Written answers, by question and text."""


def _new_head(model: Any) -> torch.nn.Linear:
    """The layer with the four outputs. The first two are those of `model`, a RobertaForQuestionAnswering."""
    head = torch.nn.Linear(model.config.hidden_size, 4)
    with torch.no_grad():
        head.weight.zero_()[:2] = model.qa_outputs.weight
        head.bias.copy_(torch.tensor([*model.qa_outputs.bias, INITIAL_BIAS, 0.0]))
    return head


def tune_finder(
    folder: Path,
    base: Path,
    out: Path,
    minutes: float | None,
    start: Path | None = None,
) -> None:
    """Fine-tunes the model in `base` and writes its adapter into `out`. Resumes from its checkpoint.

    `folder`: the training data. `start`: the adapter of an earlier run, to continue from.
    """
    work = begin_run(out)
    answers = {(question, text): answer for question, text, answer in read_pairs(folder / ANSWERS[0])}
    students = read_book_examples(folder, work)[1::2]  # those with units
    groups = _book_groups(students, read_hard_negatives(folder), answers)
    if start is not None:
        groups = random.Random(SEED).sample(groups, min(len(groups), BOOK_GROUPS_MAX))  # noqa: S311
    for sentence in read_marked(held_out=False):
        groups.append(_marked_group(sentence))
        for each in sentence.answers:  # only the marked words, after the yes or no
            verdict = each.answer.removesuffix(without_verdict(each.answer))
            copied = sentence.evidence.text[each.span.start : each.span.end]
            answers[each.question, str(sentence.evidence)] = verdict + copied
    # Half precision is more than twice as fast on CPUs that support it.
    model = RobertaForQuestionAnswering.from_pretrained(base, dtype=torch.bfloat16, **BERT_OPTIONS)
    model.requires_grad_(False)
    adapter, head = adapt_encoder(model.roberta.encoder.layer, FROZEN_LAYERS), _new_head(model)
    if start is not None:
        stored = adapter.load(start)[OUTPUTS]
        head.load_state_dict({"weight": stored[:, :-1], "bias": stored[:, -1]})
    # The groups of a batch are not sorted by length, so that each step has all kinds of them.
    batch = sorted_batches(each_once(groups), lambda _: 0, BATCH)
    tokenizer = read_tokenizer(base)
    tokenizer.enable_truncation(TOKENS_MAX)
    trained = torch.nn.ModuleDict({"parts": adapter, "outputs": head})
    schedule = Schedule("finding", len(groups) // BATCH, minutes, LEARNING_RATE, 0.25)
    train(trained, lambda step: _loss(model, head, tokenizer, batch(step), answers), schedule, work)
    digest = adapter.save(out / ADAPTER, {OUTPUTS: torch.hstack([head.weight, head.bias[:, None]]).detach()})
    print(f"wrote {out / ADAPTER} (sha256 {digest})")


def _marked_group(sentence: MarkedSentence) -> PairGroup:
    text = str(sentence.evidence)
    pairs = (
        *(Pair(each.question, text, answers=True, contradicts=False) for each in sentence.answers),
        *(Pair(question, text, answers=False, contradicts=False) for question in sentence.near_misses),
        *(Pair(question, text, answers=False, contradicts=True) for question in sentence.false_premises),
    )
    return PairGroup(pairs, 0)


def _book_groups(
    students: Sequence[RankingExample], hard_negatives: Sequence[HardNegatives], answers: Answers
) -> list[PairGroup]:
    """The finder reads only the sentences that the reranker prefers, so texts that are easy to reject are
    left out. All questions for yes or no are added, because they are the hardest."""
    random_source = random.Random(SEED)  # noqa: S311
    groups = [
        PairGroup(tuple(pair for pair in each.pairs(random_source) if pair.text == each.text), 0)
        for each in hard_negatives
        if random_source.random() < HARD_NEGATIVES_USED
    ]
    for example in students:
        others = [text for number, text in enumerate(example.texts) if number not in example.gold]
        pairs = (
            Pair(example.question, example.texts[min(example.gold)], answers=True, contradicts=False),
            *(Pair(example.question, text, answers=False, contradicts=False) for text in others[:NEGATIVES]),
        )
        groups.append(PairGroup(pairs, len(pairs)))
    yes_no = [
        PairGroup((Pair(question, text, answers=True, contradicts=False),), 0)
        for (question, text), answer in answers.items()
        if answer.startswith((YES, NO))
    ]
    return groups + yes_no


def _outputs(model: Any, head: torch.nn.Linear, encoded: Sequence[Encoding]) -> list[torch.Tensor]:
    """The four outputs for each token of each pair. Pairs of similar length are run together, to reduce
    padding."""
    order = sorted(range(len(encoded)), key=lambda row: len(encoded[row]))
    outputs = {}
    for rows in in_batches(order, PAIRS_AT_ONCE):
        ids = pad_sequence(
            [torch.tensor(encoded[row].ids) for row in rows], batch_first=True, padding_value=1
        )
        mask = pad_sequence([torch.tensor(encoded[row].attention_mask) for row in rows], batch_first=True)
        hidden = model.roberta(input_ids=ids, attention_mask=mask).last_hidden_state
        for row, of_row in zip(rows, head(hidden.float()), strict=True):
            outputs[row] = of_row[: len(encoded[row])]
    return [outputs[row] for row in range(len(encoded))]


def _loss(
    model: Any, head: torch.nn.Linear, tokenizer: Tokenizer, groups: Sequence[PairGroup], answers: Answers
) -> tuple[torch.Tensor, int]:
    pairs = [pair for group in groups for pair in group.pairs]
    encoded = tokenizer.encode_batch([(pair.question, pair.text) for pair in pairs])
    outputs = _outputs(model, head, encoded)
    # The log odds of any token against the start token, as the first and as the last of the answer.
    found = torch.stack([(each[1:, :2].logsumexp(0) - each[0, :2]).mean() for each in outputs])
    losses = []
    for pair, tokens, output, log_odds in zip(pairs, encoded, outputs, found, strict=True):
        losses += [
            _binary_loss(log_odds, bool(pair.answers)),
            _binary_loss(output[0, 2], bool(pair.contradicts)),
        ]
        answer = answers.get((pair.question, pair.text), "")
        if answer.startswith((YES, NO)):
            losses.append(_binary_loss(output[0, 3], answer.startswith(YES)))
        words = find_words(answer, pair.text)
        first, last = (
            (tokens.char_to_token(at, 1) for at in (words[0], words[1] - 1)) if words else (None, None)
        )
        if first and last:
            log_probs = output[1:, :2].log_softmax(0)
            losses.append(-SPAN_WEIGHT * (log_probs[first - 1, 0] + log_probs[last - 1, 1]))
    for group, log_odds in zip(groups, found.split([len(each.pairs) for each in groups]), strict=True):  # type: ignore[no-untyped-call]
        if group.listwise:
            losses.append(-log_odds.log_softmax(0)[0])
    return torch.stack(losses).sum() / len(pairs), sum(map(len, encoded))


def _binary_loss(log_odds: torch.Tensor, label: bool) -> torch.Tensor:
    return softplus(-log_odds if label else log_odds)


def find_words(answer: str, text: str) -> tuple[int, int] | None:
    """The characters of the part of `text` that has most words in common with `answer`; None if there are
    too few."""
    wanted = Counter(word.lower() for word in _WORD.findall(re.sub(r"^(?:Yes|No)[,.]", "", answer)))
    words = [(found.group().lower(), found.start(), found.end()) for found in _WORD.finditer(text)]
    best, span = 0.0, None
    for first, (word, start, _) in enumerate(words):
        if word not in wanted:
            continue
        left, shared = wanted.copy(), 0
        for length, (other, _, end) in enumerate(words[first : first + ANSWER_WORDS_MAX], start=1):
            if left[other] > 0:
                left[other] -= 1
                shared += 1
                overlap = 2 * shared / (wanted.total() + length)
                if overlap > best:
                    best, span = overlap, (start, end)
    return span if best >= OVERLAP_MIN else None
