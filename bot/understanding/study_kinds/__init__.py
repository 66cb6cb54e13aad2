"""The model for the kind of a message to the tutor. See MODEL_CARD.md."""
