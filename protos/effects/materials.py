"""The effects of publishing and changing materials."""

from protos.effects.kind import EffectKind

LISTED = {
    "SHOWS_SOLUTION": EffectKind(
        "“{text}” may be the solution of “{title}”. These students would get it while they can still hand "
        "in for points ({count}): {students}",
        is_secret=True,
    ),
    "REPLACES_MATERIAL": "This replaces the file {file} of {material}.",
}
DESCRIBED = {
    "CURRENT_MATERIAL": "{material} has the file {file}.",
    "PUBLISHES_ITEM": "Students get “{text}”.",
}
RESTORED = {"RESTORES_MATERIAL": "“{text}” is as before, with the file {file}."}
VALUES = {"material": "the material"}
