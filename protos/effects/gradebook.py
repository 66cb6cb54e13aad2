"""The effects of changing the course total."""

from protos.effects.kind import EffectKind

LISTED = {
    "REPLACES_WEIGHTS": EffectKind("This replaces the course total: {groups}.", is_stored_value=True),
    "REPLACES_TOTAL_RULES": EffectKind("Rules of the course total until now: {count}.", is_stored_value=True),
    "REPLACES_FINAL_GRADE": "This replaces the final grade of {student}: {text}",
}
