"""Judges whether bytes make sense in Windows-1252.

Statistics take a list of names from several Western languages for Polish or Turkish, so this looks at each
word alone.
"""

import re

_ALPHABETS = [
    frozenset(letters)
    for letters in (
        *("àâæçèéêëîïôùûüÿœ", "áéíñóúü", "àáâãçéêíóôõúü", "àçèéíïòóúü", "àèéìòóù", "áèéëïóöü"),
        *("äéöüß", "äåéöšž", "äõöüšž", "åæéø", "áæðéíóöúýþ", "áéíóúýšž"),
    )
]
"""French, Spanish, Portuguese, Catalan, Italian, Dutch, German, Swedish and Finnish, Estonian, Danish and
Norwegian, Icelandic, and the letters of Czech that the code page has."""
_WORD = re.compile(r"[A-Za-z\x80-\U0010ffff]+")
_PART = re.compile(r"[^\W\d_ªº¹²³¼½¾µ]+")
_MISPLACED = re.compile(
    r"""(?x) [£¥¯¼¾³](?!log|ln)[a-zà-ÿ]{2} | [a-zà-ÿ][¹³¾¿¡º](?!log|ln)[a-zà-ÿ] | [a-z]{2}[aeiouyó]³
    | \b[ºª][a-z] | [ìòù][a-z] | [èÈ][aeiouyíá] | \bÈ[a-z] | ø[ií] | ñ(?![aeiouáéíóú]) | iæ\b
    | [œŒ](?![uidUID]) | õ(?![ei]) | ã[a-df-hj-np-rt-z] | \b[ðÐ] | [yY]ý | \ufffd
    | [a-zà-ÿ]þ(?![óoö]) | [‚ƒˆ‰˜][^\0-\x7f] | [^\0-\x7f][ƒˆ˜]
    | (?=[¡-ÿ]{0,3}[À-ÿ])(?![¡-ÿ]{0,3}[«»])(?!(.)\1)[¡-ÿ]{4}"""
)
"""What the letters of Central Europe and Turkey, and the words of other scripts become."""
_TURKISH = re.compile(r"[þÞ](?![orv])|Ý|(?<!r)(?<!Gu)ð|ý[a-z]")
_ICELANDIC = re.compile("[áéíóúæÁÉÍÓÚÆ]")
"""Turkish lacks these. In a text without them, ð, þ and ý are probably its ğ, ş and dotless i."""


def odd_share(sample: bytes) -> float:
    """The share of the words beyond ASCII that no Western language would spell like that."""
    text = sample.decode("cp1252", "replace")
    words = [word for word in _WORD.findall(text) if not word.isascii()]
    may_be_turkish = not _ICELANDIC.search(text)
    odd = sum(_is_odd(word) or bool(may_be_turkish and _TURKISH.search(word)) for word in words)
    return odd / max(len(words), 1)


def _is_odd(word: str) -> bool:
    accents = ({each for each in part if not each.isascii()} for part in _PART.findall(word.lower()))
    return bool(_MISPLACED.search(word)) or not all(any(map(own.issubset, _ALPHABETS)) for own in accents)
