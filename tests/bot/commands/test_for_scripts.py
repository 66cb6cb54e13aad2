"""What differs for scripts stays in `bot.commands.for_scripts`."""

from pathlib import Path

import pytest

import bot
from bot.commands.for_scripts.translations import Translations
from bot.tools.generate import full_registry

ROOT = Path(bot.__file__).parent


@pytest.fixture(scope="module")
def sources() -> dict[str, str]:
    return {path.relative_to(ROOT).as_posix(): path.read_text("utf-8") for path in ROOT.rglob("*.py")}


def test_no_command_asks_whether_the_sender_is_a_program(sources: dict[str, str]) -> None:
    uses = {name: count for name, text in sources.items() if (count := text.count("may_be_program"))}
    assert uses == {
        "adapters/console/adapter.py": 2,
        "core/registry.py": 1,
        "core/dialogs/cards.py": 1,
        "core/dispatch/plain_messages.py": 1,
        "core/messages.py": 1,
    }


def test_every_replaceable_function_is_replaced(sources: dict[str, str]) -> None:
    marked = sum(text.count("\n@Replaceable\n") for text in sources.values())
    assert marked == len(full_registry().for_scripts.replacements)


def test_a_translation_of_an_argument_that_is_gone_is_an_error() -> None:
    translations = Translations()
    translations.always_ask("release", "gone")
    with pytest.raises(ValueError, match="/release has no argument gone"):
        translations.registry(full_registry())
