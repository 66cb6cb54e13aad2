"""Common nicknames that are not the beginning of the given name."""

_NAMES = """
alexander alexandra alejandro aleksandr: sasha sascha xander sandy lexi
andrew: andy drew
andreas andrea: andi andy
anthony antonio anton antonia: tony toni
charles charlotte: charlie chuck lotte lottie
daniel danielle: danny dani
david: dave
dmitri dmitry: dima
edward eduardo: ted eddie lalo
elizabeth elisabeth: liz lizzie beth betty lisa libby ellie
francisco: paco pancho
giuseppe: beppe
henry: hank harry
ignacio: nacho
isabel isabella isabelle: bella izzy
jacob jakob: jake
james: jim jimmy jamie
jennifer: jenny
john johannes: jack johnny hans hannes
jose joseph josef: joe joey pepe sepp
katherine catherine kathryn katharina ekaterina: kate katie kathy cathy katja katya
margaret margarete: maggie meg peggy greta
maria: masha
matthew matthias: matt
michael mikhail: mike micha misha
mohammed muhammad mohamed: mo
nicholas nikolaus nicolas: nick klaus
rebecca: becky becca
richard: rick ricky dick
robert: bob bobby robbie
sebastian: basti
stephen steven: steve
susan susanne: sue susie susi
thomas: tom tommy
victoria viktoria: vicky tori
william wilhelm: bill billy liam
"""
_PAIRS = frozenset(
    frozenset({name, nickname})
    for names, _, nicknames in (line.partition(":") for line in _NAMES.splitlines())
    for name in names.split()
    for nickname in nicknames.split()
)


def is_nickname(one: str, other: str) -> bool:
    """Whether either name is a nickname of the other. Both must be in lower case."""
    return frozenset({one, other}) in _PAIRS
