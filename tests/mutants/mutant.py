"""A mutant: a line of code and a plausible mistake."""

from dataclasses import dataclass
from pathlib import Path


class DoesNotApply(Exception):
    """The source has changed, so the mutant must be updated."""


@dataclass(frozen=True, slots=True)
class Mutant:
    """`old` must occur exactly once in `file`. `bug` describes the effect of `new` in one sentence. `first`
    is the test file to try first."""

    file: str
    old: str
    new: str
    bug: str
    first: str

    def applied_to(self, root: Path) -> str:
        """Returns the changed file. Raises DoesNotApply."""
        text = (root / self.file).read_text()
        if (count := text.count(self.old)) != 1:
            raise DoesNotApply(f"{self.file} holds {count} times: {self.old!r} ({self.bug})")
        return text.replace(self.old, self.new)
