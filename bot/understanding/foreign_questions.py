"""Recognises a question in another language than English by its words, when it has no question mark."""

import re

from documents.language.words import words_of

_FIRST_WORDS = words_of(
    """
    was wer wie wo wann warum wieso weshalb wozu wofür welche welcher welches erkläre erklär
    quel quelle quels quelles quand comment pourquoi combien explique expliquez
    qué quién quien cuál cual cuáles cuales cuándo dónde donde cómo cuánto cuántos cuántas cuantos explica
    explícame explicame quem qual quais quando onde quanto quantos chi cosa quale quali perché perche spiega
    spiegami wat waar wanneer waarom hoe hoeveel welke co kto jak jaki jaka jakie gdzie kiedy dlaczego czy
    czym wyjaśnij kdo kde kdy proč vad vem varför hur hvad hva hvem hvor hvorfor hvordan mikä mitä miksi miten
    miért hogyan cine când cum apa apakah siapa kapan mengapa kenapa bagaimana berapa jelaskan ano bakit paano
    što kako zašto τι ποιος ποια ποιο πότε γιατί πώς что кто как какой какая какие где когда почему зачем
    сколько чем объясни що хто як коли чому поясни ما ماذا لماذا كيف متى أين هل كم اشرح מה מי למה איך מתי
    """
)
_PHRASE = re.compile(
    r"^(?:¿|(?:por|para|o) qu[eéê]\b|que (?:es|son|significa|signifie)\b|com[oe] (?:s[ei] |fun[cz]iona)"
    r"|qu['’]est|c['’]est quoi|che cos|cos['’]|no entiendo|diff?[eé]ren\w+ entre|unterschied )"
    r"|\b(?:nedir|nasıl|neden|hangi|là gì|tại sao|thế nào|kya|kaise|ejemplo|exempl[eo]|esempio|пример)\b"
    r"|什[么麼]|怎[么麼样樣]|如何|多少|解[释釋]|例子|区别|[谁誰哪]|[吗嗎]$"
    r"|なぜ|どう|とは|教えて|[でま]すか|무엇|어떻게|뭐|왜 |나요|อะไร|ทำไม|อย่างไร|ใคร|क्या|क्यों|कैसे|چیست|چرا "
)
"""In some languages the question word can stand anywhere. Others, as "que" does, also begin statements."""


def has_question_word(line: str) -> bool:
    text = line.lower()
    return text.partition(" ")[0] in _FIRST_WORDS or _PHRASE.search(text) is not None
