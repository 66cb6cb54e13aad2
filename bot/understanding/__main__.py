"""`python -m bot.understanding` trains the tagger. It needs the extra `torch`, and downloads the encoder."""

import argparse
import gc
from collections.abc import Sequence
from pathlib import Path
from random import Random

from bot.core.declarations.understanding import StudyKind
from bot.understanding.examples.messages import Message, Messages
from bot.understanding.examples.wording import collect_wording
from bot.understanding.intents import intents
from bot.understanding.study_kinds.examples import Writer
from bot.understanding.tagger.model import FILE
from bot.understanding.tagger.training import train

MESSAGES = 280_000
STUDY_SHARE, TALK_SHARE = 0.04, 0.06
_NOT_ONLY_FOR_TUTOR = (
    StudyKind.OTHER,
    StudyKind.OUTLINE,
    StudyKind.PRACTICE,
    StudyKind.TROUBLE,
    StudyKind.HANDING_IN,
)


def training_messages(count: int, talk: Sequence[str]) -> list[Message]:
    """Some come from the examples of the kinds of study, since "I got 8, right?" is not about grades."""
    random = Random(0)  # noqa: S311
    messages = Messages(intents(), random)
    study = iter(Writer(random).example, None)
    for_tutor = (each.text for each in study if each.text and each.kind not in _NOT_ONLY_FOR_TUTOR)
    gc.disable()  # it would go through all messages again and again
    made = []
    for _number in range(count):
        lot = random.random()
        if lot < STUDY_SHARE:
            made.append(messages.question(next(for_tutor)))
        elif talk and lot < STUDY_SHARE + TALK_SHARE:
            made.append(messages.talk(random.choice(talk)))
        else:
            made.append(messages.message())
    gc.freeze()
    gc.enable()
    return made


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--lessons", type=int, default=MESSAGES, help="how many messages the encoder reads")
    parser.add_argument("--output", type=Path, default=FILE)
    parser.add_argument("--start", type=Path, metavar="FILE", help="add only new outputs to these weights")
    parser.add_argument("--talk", type=Path, metavar="FILE", help="messages that ask for nothing, one a line")
    options = parser.parse_args()
    lines = options.talk.read_text(encoding="utf-8").splitlines() if options.talk else []
    print(f"Making {MESSAGES} messages from the examples.", flush=True)
    made = training_messages(MESSAGES, [*filter(str.strip, lines)])
    train(made, options.lessons, options.output, options.start)
    collect_wording().save(options.output.with_suffix(".wording.xz"))


if __name__ == "__main__":
    main()
