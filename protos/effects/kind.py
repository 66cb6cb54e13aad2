"""What is declared about a kind of effect, besides its sentence."""

from dataclasses import KW_ONLY, dataclass


@dataclass(frozen=True, slots=True)
class EffectKind:
    """Stands in LISTED or DESCRIBED in place of a bare sentence, if a card treats the effect specially."""

    sentence: str
    _: KW_ONLY
    quoted_below: str = ""
    """The class will read the effect's `text`. A card quotes all of it, below this line."""
    is_stored_value: bool = False
    """It only names the value that the write replaces, which the user has seen in its form."""
    is_starting_point: bool = False
    """It only names what an extension or a correction starts from."""
    is_score_change: bool = False
    """A card takes it from the response's ScoreChanges, which also have the score before."""
    is_lateness: bool = False
    """It says that the work is late."""
    is_secret: bool = False
    """It gives something away that students should not have yet, so it needs a button of its own."""
    hides_names: bool = False
    """A grader who hides names reads it without them."""
