"""Turns the tagged spans of a message into the words of a command's arguments.

`readers` chooses how to read a span from the declaration of its argument, so a new setting of a known kind
needs no code here. A span that no reader takes is reported as unused.

- The tagger may be slightly off. `edges` moves the ends of spans, and `implied` searches the other words
  for an item or a person that the command needs.
- A sentence gets the likely value where a typed command would ask, because the card shows it.
- An unclear name never widens the audience. It is narrowed to the argument's choices, or passed on as typed,
  so that the command asks.
- Each target is read in its own row, so that "two more days" counts from that target's own date.
- The commands' parsers decide what is valid. `loose_dates` and `number_words` only rewrite words for them.
"""

from bot.understanding.values.filling import Filled, fill
from bot.understanding.values.slot import Source

__all__ = ["Filled", "Source", "fill"]
