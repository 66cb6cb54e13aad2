"""Makes hostile inputs from valid samples."""

import re
from dataclasses import dataclass
from random import Random

from tests.fuzz import fragments

COUNTER = "\ue001"
"""In a repeated piece, stands for the number of the repetition."""

_TOKEN = re.compile(r"\d+|[^\W\d]+|.", re.DOTALL)
_ELEMENT = re.compile(r"(?=(<([\w:-]+)[^<>]*>.*?</\2>))", re.DOTALL)
_FILLERS = (*"     \n\n\t01a.,:;-_*#=~`$%\\/([{<\"'|@", "a ", "1 ", " \n", "a\n", "\u0301")
_NUMBERS = (*fragments.NUMBERS, "0001", "9999", "99999999", "1e999999999", "1e-999999999", "1/0", "²", "٣")


def mutated(sample: str, random: Random) -> str:
    """The sample with a few tokens replaced, added, removed or copied."""
    tokens = _TOKEN.findall(sample)
    for _ in range(random.choice((1, 1, 2, 4))):
        at, other = random.randint(0, len(tokens)), random.randint(0, len(tokens))
        numbers = [place for place, token in enumerate(tokens) if token.isdecimal()]
        match random.randrange(5):
            case 0 | 1 if numbers:
                tokens[random.choice(numbers)] = random.choice(_NUMBERS)
            case 2:
                del tokens[at : at + random.choice((1, 1, 3, 10, 1_000))]
            case 3:
                tokens[at:at] = tokens[other : other + random.randint(1, 12)]
            case _:
                tokens[at : at + random.randint(0, 1)] = [random.choice(fragments.SHORT)]
    # Neither a message nor a decoded file has lone surrogates.
    return "".join(tokens).encode(errors="replace").decode()


def damaged(content: bytes, random: Random) -> bytes:
    """The file with a few bytes overwritten."""
    changed = bytearray(content)
    for _ in range(random.randint(1, 3)):
        at = random.randint(0, len(changed))
        new = random.choice((b"\0", b"\xff\xff", b"\xff\xff\xff\xff", random.randbytes(1)))
        changed[at : at + len(new)] = new
    return bytes(changed)


@dataclass(frozen=True, slots=True)
class Stretched:
    """An input of any size, in which one piece is repeated."""

    before: str
    piece: str
    after: str

    def text(self, characters: int) -> str:
        count = characters // len(self.piece.replace(COUNTER, "00000"))
        if COUNTER not in self.piece:
            return self.before + self.piece * count + self.after
        pieces = (self.piece.replace(COUNTER, str(10_000 + number)) for number in range(count))
        return self.before + "".join(pieces) + self.after

    def __str__(self) -> str:
        return f"{self.before[-30:]!a} + {self.piece[:60]!a} * n + {self.after[:20]!a}"


def stretched(sample: str, random: Random) -> Stretched:
    """Repeats a filler, some tokens, some lines or an XML element."""
    kind = random.choice(("filler", "filler", "tokens", "tokens", "lines"))
    parts = [f"{line}\n" for line in sample.splitlines()] if kind == "lines" else _TOKEN.findall(sample)
    at = random.randrange(len(parts))
    before, piece, after = map("".join, (parts[:at], parts[at : at + random.randint(1, 4)], parts[at:]))
    if kind == "filler":
        piece = random.choice(_FILLERS)
    elif kind == "lines":
        if elements := list(_ELEMENT.finditer(sample)):
            element = random.choice(elements)
            before, piece, after = sample[: element.start()], element[1], sample[element.start() :]
        if random.random() < 0.5:
            piece = re.sub(r'(?<=\w)(?=[",.\n]|</)', COUNTER, piece, count=random.randint(1, 3))
    # A pattern backtracks most when it fails at the very end.
    return Stretched(before, piece, random.choice((after, after, f"x!{after}", "x!")))
