"""Random models with a few tiny layers, in the format of `transformers`."""

from collections.abc import Sequence
from pathlib import Path
from shutil import copyfile

import torch
from tokenizers import Tokenizer, decoders, models, pre_tokenizers, processors, trainers
from torch.nn.utils.rnn import pad_sequence
from transformers import (
    BertConfig,
    BertForSequenceClassification,
    BertModel,
    GPT2Config,
    GPT2LMHeadModel,
    PreTrainedTokenizerFast,
    RobertaConfig,
    RobertaForQuestionAnswering,
    XLMRobertaConfig,
    XLMRobertaForSequenceClassification,
    XLMRobertaModel,
)


def write_untrained(texts: Sequence[str], folder: Path) -> Path:
    """A cross-encoder with the vocabulary of `texts`."""
    torch.manual_seed(1)
    tokenizer = Tokenizer(models.WordLevel(unk_token="[UNK]"))
    tokenizer.pre_tokenizer = pre_tokenizers.Whitespace()
    special = ["[PAD]", "[UNK]", "[CLS]", "[SEP]"]
    tokenizer.train_from_iterator(texts, trainers.WordLevelTrainer(special_tokens=special))
    tokenizer.post_processor = processors.TemplateProcessing(
        single="[CLS] $A [SEP]",
        pair="[CLS] $A [SEP] $B:1 [SEP]:1",
        special_tokens=[(token, special.index(token)) for token in ("[CLS]", "[SEP]")],
    )
    PreTrainedTokenizerFast(  # type: ignore[no-untyped-call]
        tokenizer_object=tokenizer,
        **dict(zip(("pad_token", "unk_token", "cls_token", "sep_token"), special, strict=True)),
    ).save_pretrained(folder)
    configuration = BertConfig(
        vocab_size=tokenizer.get_vocab_size(),
        hidden_size=64,
        num_hidden_layers=3,
        num_attention_heads=2,
        intermediate_size=128,
        initializer_range=0.1,
    )
    configuration.num_labels = 1
    BertForSequenceClassification(configuration).save_pretrained(folder)
    return folder


def write_untrained_embedder(cross_encoder: Path, folder: Path) -> Path:
    """A BERT without a classifier, with the size and vocabulary of `cross_encoder`."""
    torch.manual_seed(2)
    BertModel(BertConfig.from_pretrained(cross_encoder)).save_pretrained(folder)
    copyfile(cross_encoder / "tokenizer.json", folder / "tokenizer.json")
    return folder


def write_untrained_gpt2(texts: Sequence[str], folder: Path) -> Path:
    """A GPT-2 with the vocabulary of `texts`, which can also spell other words."""
    torch.manual_seed(1)
    tokenizer = Tokenizer(models.BPE())
    tokenizer.pre_tokenizer = pre_tokenizers.ByteLevel(add_prefix_space=False)
    tokenizer.decoder = decoders.ByteLevel()
    alphabet = pre_tokenizers.ByteLevel.alphabet()
    end = "<|endoftext|>"
    tokenizer.train_from_iterator(
        texts,
        trainers.BpeTrainer(
            vocab_size=400, initial_alphabet=alphabet, special_tokens=[end], show_progress=False
        ),
    )
    configuration = GPT2Config(
        vocab_size=tokenizer.get_vocab_size(),
        n_positions=512,
        n_embd=64,
        n_layer=2,
        n_head=2,
        bos_token_id=0,
        eos_token_id=0,
    )
    GPT2LMHeadModel(configuration).save_pretrained(folder)
    PreTrainedTokenizerFast(tokenizer_object=tokenizer, eos_token=end).save_pretrained(folder)  # type: ignore[no-untyped-call]
    return folder


def write_reciting_gpt2(start: Path, texts: Sequence[str], folder: Path) -> Path:
    """The GPT-2 in `start`, after it has learned `texts` by heart."""
    torch.manual_seed(1)
    model, tokenizer = GPT2LMHeadModel.from_pretrained(start), PreTrainedTokenizerFast.from_pretrained(start)
    rows = [torch.tensor([*tokenizer.encode(text), 0]) for text in texts]
    labels = pad_sequence(rows, batch_first=True, padding_value=-100)
    optimizer = torch.optim.Adam(model.parameters(), lr=0.005)
    for _ in range(60):
        model(labels.clamp(min=0), labels=labels).loss.backward()
        optimizer.step()
        optimizer.zero_grad()
    model.save_pretrained(folder)
    tokenizer.save_pretrained(folder)
    return folder


def write_untrained_finder(texts: Sequence[str], folder: Path) -> Path:
    """A question-answering RoBERTa with the vocabulary of `texts`."""
    torch.manual_seed(1)
    tokenizer = Tokenizer(models.BPE())
    tokenizer.pre_tokenizer = pre_tokenizers.ByteLevel(add_prefix_space=False)
    special = ["<s>", "<pad>", "</s>", "<unk>"]
    alphabet = pre_tokenizers.ByteLevel.alphabet()
    tokenizer.train_from_iterator(
        texts,
        trainers.BpeTrainer(
            vocab_size=400, initial_alphabet=alphabet, special_tokens=special, show_progress=False
        ),
    )
    configuration = RobertaConfig(
        vocab_size=tokenizer.get_vocab_size(),
        hidden_size=64,
        num_hidden_layers=2,
        num_attention_heads=2,
        intermediate_size=128,
        max_position_embeddings=514,
        type_vocab_size=1,
        initializer_range=0.1,
        layer_norm_eps=1e-5,
    )
    RobertaForQuestionAnswering(configuration).save_pretrained(folder)
    tokenizer.model.save(str(folder))
    return folder


def write_untrained_multilingual(texts: Sequence[str], folder: Path) -> tuple[Path, Path]:
    """Writes two XLM-RoBERTas as the tutor downloads them: an embedding model in bfloat16 with the vocabulary
    of `texts`, and a reranker without a tokenizer."""
    torch.manual_seed(1)
    tokenizer = Tokenizer(models.WordLevel(unk_token="<unk>"))
    tokenizer.pre_tokenizer = pre_tokenizers.Whitespace()
    special = ["<s>", "<pad>", "</s>", "<unk>"]
    tokenizer.train_from_iterator(texts, trainers.WordLevelTrainer(special_tokens=special))
    tokenizer.post_processor = processors.TemplateProcessing(
        single="<s> $A </s>", pair="<s> $A </s> </s> $B </s>", special_tokens=[("<s>", 0), ("</s>", 2)]
    )
    configuration = XLMRobertaConfig(
        vocab_size=tokenizer.get_vocab_size(),
        hidden_size=64,
        num_hidden_layers=2,
        num_attention_heads=2,
        intermediate_size=128,
        max_position_embeddings=514,
        type_vocab_size=1,
        initializer_range=0.1,
    )
    configuration.num_labels = 1
    embedder, reranker = folder / "embedder", folder / "reranker"
    XLMRobertaForSequenceClassification(configuration).save_pretrained(reranker)
    XLMRobertaModel(configuration).bfloat16().save_pretrained(embedder)
    tokenizer.save(str(embedder / "tokenizer.json"))
    return embedder, reranker
