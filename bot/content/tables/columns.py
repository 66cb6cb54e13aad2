"""The columns of tables about people: their names in common systems, and those that the user chooses."""

import re
import unicodedata
from collections.abc import Iterable, Mapping, Sequence

from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.i18n import AnyText, _
from documents.tables import Row

NAME_CHARACTERS_READ = 300
"""The name of a column is cut to this length. More could keep the patterns busy for long."""

NAME_OR_PART = ("nom", "nombre", "nome", "naam")
"""Beside a column for one part of the name, these usually have the other part."""
LOCAL_NAMES = (
    *("nomcomplet", "nombrecompleto", "nomecompleto", "volledigenaam", *NAME_OR_PART),
    *("imięinazwisko", "adısoyadı", "adsoyad", "фио", "姓名", "氏名"),
)
"""A roster that also has the given and the family name takes those."""

PERSON_COLUMNS: Mapping[str, Sequence[str]] = {
    "username": (
        *("username", "user", "login", "loginid", "sisloginid", "benutzername", "anmeldename", "kennung"),
        "kürzel",
    ),
    "email": (
        "email",
        "emailaddress",
        "mail",
        "emailadresse",
        "mailadresse",
        "courriel",
        "correo",
        "correoelectrónico",
        "emailadres",
    ),
    "name": (
        *("name", "fullname", "displayname", "student", "studentname", "vollständigername", "studierende"),
        *("lastname,firstname", "name,firstname", "name,vorname", "nachname,vorname"),
        *LOCAL_NAMES,
    ),
    "given_name": (
        *("givenname", "firstname", "vorname", "givennames", "firstnames", "forename", "forenames"),
        *("fname", "legalfirstname", "studentfirstname", "vornamen", "rufname", "prénom"),
        *("prenom", "prénoms", "nombres", "primernombre", "primeironome", "nomepróprio", "voornaam"),
        *("roepnaam", "voornamen", "förnamn", "fornavn", "etunimi", "imię", "jméno", "keresztnév"),
        *("adı", "имя", "όνομα"),
    ),
    "middle_name": (
        *("middlename", "middlenames", "middleinitial", "zweitervorname", "zweitname"),
        *("deuxièmeprénom", "segundonombre", "nomedomeio", "secondonome", "drugieimię", "отчество"),
    ),
    "family_prefix": (
        *("tussenvoegsel", "tussenvoegsels", "voorvoegsel", "voorvoegsels", "surnameprefix"),
        *("lastnameprefix", "familynameprefix", "vorsatzwort", "particule"),
    ),
    "family_name": (
        *("familyname", "lastname", "surname", "nachname", "familienname", "lname", "legallastname"),
        *("studentlastname", "firstsurname", "surname1", "lastname1", "nomdefamille", "apellidos"),
        *("apellido", "primerapellido", "apellido1", "apellidopaterno", "sobrenome", "apelido", "cognome"),
        *("achternaam", "efternamn", "etternavn", "efternavn", "sukunimi", "nazwisko", "příjmení"),
        *("vezetéknév", "soyad", "soyadı", "фамилия", "επώνυμο"),
    ),
    "second_family_name": (
        *("secondsurname", "secondlastname", "surname2", "lastname2", "segundoapellido", "apellido2"),
        "apellidomaterno",
    ),
    "sourced_id": (
        *("sourcedid", "sisid", "sisuserid", "studentid", "studentnumber", "idnumber", "idnummer", "sid"),
        *("matrikelnummer", "matrikelnr.", "matrikelnr", "userid", "id"),
    ),
}
"""The usual names of columns by meaning, normalised by `plain`. If a file has several, the first one here
counts."""

NAME_PARTS = ("given_name", "middle_name", "family_prefix", "family_name", "second_family_name")
"""The meanings of the columns that together have a name, in their order."""

PLACEHOLDERS = frozenset({"", "–", "none", "null", "n/a", "#n/a", "keine"})
"""Cells that stand for no value, normalised by `plain`."""

UNUSED_COLUMNS = frozenset(
    {
        *("datelastmodified", "orgsourcedids", "userids", "identifier", "sms", "phone"),
        *("agentsourcedids", "grades", "usermasteridentifier", "resourcesourcedids", "preferredgivenname"),
        *("preferredmiddlename", "preferredfamilyname", "primaryorgsourcedid", "pronouns", "section"),
        *("sections", "group", "groups", "gruppen", "lastaccess", "letzterzugriff", "auth", "city"),
        *("country", "lang", "timezone", "integrationid", "sortablename", "shortname", "schoolsisid"),
        *("rootaccount", "institution", "department", "abteilung", "activedirectorymatchid", "availability"),
        *("orgunitpath", "lastdownloadedfromthiscourse", "zuletztausdiesemkursgeladen"),
    }
)
"""Columns of common systems that are not worth a remark if they are not used."""


def plain(name: str) -> str:
    """Normalises a name: in lower case, without spaces, hyphens, underscores, and a remark such as
    "[Required]" or "(s)"."""
    composed = unicodedata.normalize("NFC", name[:NAME_CHARACTERS_READ])
    return re.sub(r"[\s_-]|(?:\[[^]]{0,200}+\]|\((?:s|n|en)\))$", "", composed).casefold()


def find_columns(names: Sequence[str], known: Mapping[str, Sequence[str]]) -> dict[str, int]:
    """The position of each known column, by its meaning."""
    places = {plain(name): place for place, name in reversed([*enumerate(names)])}
    if {"name", "vorname"} <= places.keys() and places.keys().isdisjoint(PERSON_COLUMNS["family_name"]):
        places["nachname"] = places.pop("name")  # in German, "Name" also means the family name
    return {
        meaning: next(places[name] for name in alike if name in places)
        for meaning, alike in known.items()
        if any(name in places for name in alike)
    }


def with_student_number(
    found: Mapping[str, int], names: Sequence[str], rows: Sequence[Row]
) -> dict[str, int]:
    """Adds a column UIN or UID to those that were `found`, if it has numbers. Other systems have the user
    name or the e-mail address there."""
    for place in find_columns(names, {"uin": ["uin"], "uid": ["uid"]}).values():
        has_numbers = any(plain(row.cells[place]).isdecimal() for row in rows)
        if has_numbers and place not in found.values():
            return {"sourced_id": place, **found}
    return {**found}


def parse_columns(words: str, meanings: Iterable[str], example: AnyText) -> Mapping[str, str]:
    """Reads "username: Login, name: Last, first": the name of the column for each of the `meanings`, regular
    expressions. Raises BadValue with the example."""
    meaning = rf"({'|'.join(meanings)})\s*:"
    parts = re.split(rf"(?:^|,)\s*{meaning}", words.strip(), flags=re.IGNORECASE)
    found = {key.lower(): name.strip() for key, name in zip(parts[1::2], parts[2::2], strict=True)}
    if parts[0].strip() or not found or not all(found.values()):
        raise BadValue(str(example))
    return found


def unknown_column(name: str, names: Iterable[str]) -> str:
    return _(
        "The file has no column {name}. It has: {names}.",
        name=phrases.shorten(name),
        names=", ".join(map(phrases.shorten, names)),
    )
