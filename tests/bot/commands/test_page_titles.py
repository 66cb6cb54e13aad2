"""The headings of forms and of the message box."""

import re

from bot.tools.generate import full_registry

WORDS_MAX = 4
_AS_IN_THE_HELP = re.compile(r"^[a-z]|^(Show|List) | or |[,;./]")


def test_every_command_has_the_title_of_a_page() -> None:
    unfit = [
        command.name
        for command in full_registry().commands.values()
        if not (command.title or command.label)
        or len(command.page_title.split()) > WORDS_MAX
        or _AS_IN_THE_HELP.search(command.page_title)
    ]
    assert unfit == [], 'Declare a short heading, such as title=N_("Letter grades").'
