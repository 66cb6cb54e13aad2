"""Telling English from other languages."""

import json
from pathlib import Path

import pytest

from documents.language.languages import is_english

ENGLISH_OR_NONE = [
    *("", "42", "👍", "quorum?", "fsync vs fdatasync", "linearizability", "kubectl nginx etcd systemd"),
    *("wat is a qourum", "hw does raft elcet a leadr", "idk lol", "thx", "ok so y tho", "example please"),
    *("El Niño", "Gödel", "José García", "von Neumann architecture", "de Morgan", "van der Waals forces"),
    *("Ongaro et al.", "MIT license", "naïve Bayes", "a priori", "per se", "die roll", "Who is 李明?"),
    *("sin cos tan", "pod?", "Ada", "Δx = αβ + λ", "Na K Ca Mg", "des vs aes", "ls -la", "ps aux"),
    "What does “Warum ist das so?” mean?",
    'print("你好，世界")',
    "def f(x, y):\n    el = x + y\n    return el",
    "var el = document.body;\nvar je = el.firstChild;",
    "Traceback (most recent call last):\n  File \"a.py\", line 1\nNameError: name 'que' is not defined",
    "| pH | Ca | Al |\n|---|---|---|\n| 5.5 | 12 | na |\n| 6.5 | 14 | na |",
]
FOREIGN = [
    *("Was ist ein Quorum?", "was ist leader election", "WAS IST EIN QUORUM", "Warum?", "Beispiel bitte"),
    *("Erkläre Two Phase Commit", "que es un quorum", "que es raft", "c'est quoi le write ahead log"),
    *("o que e um quorum", "Wat is een quorum?", "co to jest quorum", "Apa itu quorum?", "Quorum là gì?"),
    *("quorum la gi", "raft hoat dong nhu the nao", "quorum nedir", "leader election nasil calisir"),
    *("Ano ang quorum?", "quorum kya hai", "什么是 Raft leader election", "什么是Raft", "熵", "Raftとは？"),
    *("Raft가 뭐예요?", "ما هو Raft؟", "Raft क्या है?", "Raft คืออะไร", "מה זה Raft?", "кворум"),
    *("Was ist eine for Schleife?", "que es un bucle while", "for 循环是什么", "Что такое if?"),
    "Was bedeutet „the log is not up to date“?",
    "¿Por qué falla?\n```\nfor each in these:\n    if each is not None and each in those: pass\n```",
]


def test_english_terms_names_and_code_count_as_english() -> None:
    assert [text for text in ENGLISH_OR_NONE if not is_english(text)] == []


def test_other_languages_are_recognised_without_accents_and_with_english_terms() -> None:
    assert [text for text in FOREIGN if is_english(text)] == []


@pytest.mark.parametrize("course", ["course", "soils"])
def test_the_questions_of_the_demo_are_english(course: str) -> None:
    lines = (Path(__file__).parents[2] / "demo" / course / "questions.jsonl").read_text("utf-8").splitlines()
    assert [line for line in lines if not is_english(json.loads(line)["question"])] == []
