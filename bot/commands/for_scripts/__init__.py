"""What a script gets where it differs from what a person gets. There is a module for each domain.

A script answers questions by position and presses buttons by number. So it gets no question and no button
that its release lacked, unless the result would be wrong. "Earlier releases" in bot/DESIGN.md has the steps.
"""

from bot.commands.for_scripts.translations import Translations

scripts = Translations()
