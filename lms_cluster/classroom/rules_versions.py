"""The versions of the rules of apply. Every command contains the version by which it is applied."""

from typing import Final

FIRST_RULES_VERSION: Final = 5
"""That of release 0.1.0."""
SECOND_RULES_VERSION: Final = 8
"""That of release 0.2.0."""
THIRD_RULES_VERSION: Final = 9
"""That of release 0.3.0."""
RULES_VERSION: Final = 10
"""The newest. The first change of the rules after a release increases it, so that old entries are replayed by
the old rules. A new command or field is such a change: it is proposed only when all nodes know it."""
