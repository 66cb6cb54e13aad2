"""The effects of changing and running tests."""

from protos.effects.kind import EffectKind

DESCRIBED = {
    "CURRENT_TESTS": EffectKind("{assignment} has the tests {file}, set by {author}.", is_stored_value=True),
}
