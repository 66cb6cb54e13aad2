"""Recognises messages of distress. MODEL_CARD.md describes the model."""
