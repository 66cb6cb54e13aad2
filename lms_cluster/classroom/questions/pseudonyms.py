"""The names of students who do not show their own."""

_PSEUDONYM_STEP = 2_531
_REPLIER_STEP = 1_237
"""An odd step visits all names before one repeats, since their number is a power of two."""
_COLOURS = """
    Amber Ash Auburn Azure Beige Blue Brass Bronze Brown Cedar Cherry Clay Cobalt Copper Coral Cream
    Crimson Cyan Ebony Emerald Fawn Flint Ginger Golden Green Grey Hazel Indigo Iron Ivory Jade Khaki
    Lavender Lemon Lilac Lime Maroon Mauve Mint Moss Navy Ochre Olive Onyx Opal Orange Pearl Pewter Pink
    Plum Purple Quartz Red Rose Ruby Russet Saffron Sandy Scarlet Silver Slate Teal Violet White
""".split()  # noqa: SIM905
_ANIMALS = """
    Badger Bear Beaver Bison Bittern Buzzard Camel Cat Chough Cobra Condor Crane Cricket Crow Deer
    Dolphin Dove Eagle Egret Falcon Ferret Finch Fox Gecko Goat Goose Gull Hare Hawk Hedgehog Heron
    Horse Hyena Ibis Jackal Jay Kestrel Kite Koala Lark Lemur Lion Lynx Magpie Marmot Mole Moose Newt
    Octopus Orca Osprey Otter Owl Panda Panther Puffin Rabbit Raven Robin Salmon Seal Swan Tapir Tiger
""".split()  # noqa: SIM905

_PSEUDONYM_COUNT = len(_COLOURS) * len(_ANIMALS)


def pseudonym(query: int, first_post: int = 0) -> str:
    """A name that follows from the numbers of the question and of the student's first post in it, so that it
    reveals nothing. The first 4,096 askers have different names, as have the students in one thread."""
    place = (query * _PSEUDONYM_STEP + first_post * _REPLIER_STEP) % _PSEUDONYM_COUNT
    name = f"{_COLOURS[place % len(_COLOURS)]} {_ANIMALS[place // len(_COLOURS)]}"
    earlier = (query - 1) // _PSEUDONYM_COUNT
    return name if earlier == 0 else f"{name} {earlier + 1}"
