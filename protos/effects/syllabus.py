"""The effects of changing the rules of the course."""

from protos.effects.kind import EffectKind

LISTED = {
    "REPLACES_NUMBER_GRADES": EffectKind(
        "This replaces the grades from {worst} to {best}.", is_stored_value=True
    ),
    "REPLACES_LETTERS": EffectKind("This replaces the letter grades: {letters}.", is_stored_value=True),
    "REPLACES_LATE_PENALTY": EffectKind("This replaces the default late penalty.", is_stored_value=True),
    "REPLACES_LATE_DAYS": EffectKind("Free late days until now: {count}.", is_stored_value=True),
    "REPLACES_REGRADE_DAYS": EffectKind(
        "Days for regrade requests until now: {count}.", is_stored_value=True
    ),
    "REPLACES_EXTRA_LATE_DAYS": "Extra late days of {student} until now: {count}.",
}
