"""A button carries the digest of the effects that its message shows."""

from bot.core.messages import Button
from bot.core.previews.effects import digest_in, with_digest


def test_a_long_button_keeps_its_digest() -> None:
    button = Button("Save", "grade:S1:10:replaces=v" + ".".join("1" * 40))
    assert digest_in(with_digest(button, 12345).data) == 12345
    assert with_digest(button, 0) == button
