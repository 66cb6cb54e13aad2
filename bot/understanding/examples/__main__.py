"""`python -m bot.understanding.examples [INTENT…]` checks the examples, and prints some of their messages."""

import sys
from collections import Counter, defaultdict
from collections.abc import Iterable
from random import Random

from bot.understanding.examples.courses import MadeUpCourse
from bot.understanding.examples.expansion import Expansion, Piece
from bot.understanding.examples.slots import arguments_to_say, commands, fault_of, slots_of_placeholders
from bot.understanding.intents import Intent, family, intents
from bot.understanding.tags import Span

MESSAGES_OF_EXAMPLE = 4
MESSAGES_PRINTED = 3


def marked(pieces: Iterable[Piece]) -> str:
    return "".join(f"[{piece.tag}: {piece.text}]" if piece.tag else piece.text for piece in pieces)


def faults_in(checked: Iterable[Intent], *, prints: bool = False) -> list[str]:
    """The faulty examples of these intents, and the arguments of their commands that no example has."""
    random = Random(0)  # noqa: S311
    expansion = Expansion(MadeUpCourse(random), random, is_german=False)
    faults: list[str] = []
    said: dict[str, set[str]] = defaultdict(set)
    for intent in checked:
        messages, slots = [], slots_of_placeholders(intent)
        for example in intent.examples * MESSAGES_OF_EXAMPLE:
            try:
                messages.append(expansion.pieces(example, slots))
            except ValueError as error:
                faults.append(f"[{intent.name}] {error}: {example}")
        tags = Counter(piece.tag for pieces in messages for piece in pieces if piece.tag)
        faults += (f"[{intent.name}] {fault}" for tag in tags if (fault := fault_of(tag, intent)))
        for template in intent.templates[:1]:
            said[template.command] |= {*template.words, *(Span(tag, 0, 0).arg for tag in tags)}
        if prints:
            print(f"[{intent.name}]", *(f"{tag} {count}," for tag, count in tags.most_common()))
            for pieces in random.sample(messages, min(MESSAGES_PRINTED, len(messages))):
                print("   ", marked(pieces))
    for name, args in said.items():
        if missing := arguments_to_say(commands()[name]) - args:
            faults.append(f"/{name}: no example has {', '.join(sorted(missing))}")
    return list(dict.fromkeys(faults))


def commands_without_intent() -> set[str]:
    return commands().keys() - {each.command for intent in intents().values() for each in intent.templates}


def main(names: list[str]) -> None:
    checked = [intent for name, intent in intents().items() if not names or family(name) in names]
    faults = faults_in(checked, prints=bool(names))
    if not names:
        faults += (f"/{name} has no intent" for name in sorted(commands_without_intent()))
    sys.exit("\n".join(faults) or None)


if __name__ == "__main__":
    main(sys.argv[1:])
