"""The reader of people's names: which people some words mean. The bot and the nodes both use it.

Every function takes the words, and the full names by username. They differ in how much they forgive:

- `FullNames` reads a cell of an imported file, which needs the whole name.
- `people_called` reads an argument or a field of a form, where a part of the name is enough.
- `people_fitting` and `person_fits` search a list, and return everybody who fits at all.
- `people_like` and `people_nicknamed` read a sentence, which can have a possessive, a typo or a nickname.
- `closest_person` suggests somebody after a name was not found.
- `SimilarNames` reads the name in a request to join, which staff then confirm.
- `people_named_in` finds names within a longer text.

All of them compare spellings as `name_search` does. Apply must not use them, so that they can change.
"""

from documents.language.person_names.full_names import FullNames
from documents.language.person_names.guesses import (
    closest_person,
    people_like,
    people_nicknamed,
    without_possessive,
)
from documents.language.person_names.in_texts import people_named_in
from documents.language.person_names.similar_names import Resemblance, Similarity, SimilarNames
from documents.language.person_names.typed_names import (
    Match,
    people_called,
    people_fitting,
    person_fit,
    person_fits,
)
from documents.language.person_names.words import TITLES, name_key, name_words

__all__ = [
    "TITLES",
    "FullNames",
    "Match",
    "Resemblance",
    "SimilarNames",
    "Similarity",
    "closest_person",
    "name_key",
    "name_words",
    "people_called",
    "people_fitting",
    "people_like",
    "people_named_in",
    "people_nicknamed",
    "person_fit",
    "person_fits",
    "without_possessive",
]
