"""Rosters that have a name in several columns."""

import pytest

from bot.content.tables.roster_files import read_roster
from bot.core.bad_values import BadFiles
from documents.language.name_order import as_spoken, by_family_name


def roster(head: str, row: str) -> bytes:
    return f"username;{head}\nab;{row}\n".encode()


@pytest.mark.parametrize(
    ("head", "row", "name", "sorted_under"),
    [
        ("First;Middle;Last", "Ann;Marie;Lee", "Ann Marie Lee", "lee"),
        ("Last Name;First Name;Middle Initial", "Null;Ann;-", "Ann Null", "null"),
        ("Given name(s);Family name", "Ann;Lloyd Webber", "Lloyd Webber, Ann", "lloyd webber"),
        ("Given name;Family name", "Martin;King Jr.", "King Jr., Martin", "king jr"),
        ("Voornaam;Tussenvoegsel;Achternaam", "Jan;van der;Berg", "Jan van der Berg", "berg"),
        ("Roepnaam;Voorvoegsel;Naam", "Jan;in 't;Veld", "Jan in 't Veld", "veld"),
        ("Voornaam;Tussenvoegsel;Achternaam", "Jan;;Smit", "Jan Smit", "smit"),
        ("Nombre;Apellidos", "Ana;García Ruiz", "García Ruiz, Ana", "garcia ruiz"),
        ("Apellido paterno;Apellido materno;Nombres", "Soto;Ruiz;Ana", "Soto Ruiz, Ana", "soto ruiz"),
        ("Nombre;Primer apellido;Segundo apellido", "Ana;Soto;", "Ana Soto", "soto"),
        ("Nom;Prénom", "Le Gall;Zoé", "Zoé Le Gall", "le gall"),
        ("Cognome;Nome", "Rossi;Ada", "Ada Rossi", "rossi"),
        ("Name;Vorname", "Groß;Uwe", "Uwe Groß", "gross"),
        ("Name;First name", "Lee;Ann", "Ann Lee", "lee"),
        ("Name;Surname", "Ann;Lee", "Ann Lee", "lee"),
        ("Name;Surname", "Ana María;García", "Ana María García", "garcia"),
        ("Name;First name", "Ann Lee;Ann", "Ann Lee", "lee"),
        ("Name;Preferred first name", "Robert Lee;Bob", "Robert Lee", "lee"),
        ("Name;Surname", "Nagy Ede;Nagy", "Nagy, Ede", "nagy"),
        ("Full name;First name;Last name", "Ana Soto Ruiz;Ana;Soto Ruiz", "Soto Ruiz, Ana", "soto ruiz"),
        ("Nazwisko;Imię", "Żak;Ewa", "Ewa Żak", "zak"),
        ("Фамилия;Имя;Отчество", "Петров;Иван;Ильич", "Иван Ильич Петров", "петров"),
        ("First name;Last name", "伟;王", "王, 伟", "王"),
        ("First name;Last name", "Sukarno;", "Sukarno", "sukarno"),
    ],
)
def test_the_parts_make_a_name_that_is_sorted_by_the_family_name(
    head: str, row: str, name: str, sorted_under: str
) -> None:
    read = read_roster(roster(head, row))
    assert (read.rows[0].display_name, by_family_name(name)[0]) == (name, sorted_under)
    assert not any("Not used" in str(remark) for remark in read.remarks)


@pytest.mark.parametrize(
    ("chosen", "name"),
    [
        ({"name": "A + b"}, "Ana Soto"),
        ({"first name": "A", "last name": "B + C"}, "Soto Ruiz, Ana"),
        ({"last name": "B"}, "Eva Marie Soto"),
        ({"name": "First + Last"}, "Eva Lee"),
    ],
)
def test_the_user_can_choose_the_columns(chosen: dict[str, str], name: str) -> None:
    content = roster("A;B;C;First;Middle;Last", "Ana;Soto;Ruiz;Eva;Marie;Lee")
    assert read_roster(content, chosen).rows[0].display_name == name


def test_unknown_columns_are_refused_with_the_next_step() -> None:
    with pytest.raises(BadFiles, match='columns="first name: A'):
        read_roster(roster("X;Y", "Ana;Soto"))
    with pytest.raises(BadFiles, match="no column Z"):
        read_roster(roster("X;Y", "Ana;Soto"), {"name": "X + Z"})


@pytest.mark.parametrize(
    ("head", "row", "name"),
    [
        ("name;first name", "Robert Smith;Bob", "Robert Smith"),
        ("name;Roepnaam", "Johannes Smit;Hans", "Johannes Smit"),
        ("name;AD", "Ada Lovelace;CORP", "Ada Lovelace"),
        ("name;last", "Sukarno;never", "Sukarno"),
        ("name;last name", "李伟;李", "李伟"),
        ("name;first name", "李伟;Wei", "李伟"),
        ("first name;last name;姓名", "Wei;Li;李伟", "Wei Li"),
        ("Legal first name;Preferred first name;Last name", "Robert;Bob;Lee", "Bob Lee"),
    ],
)
def test_a_further_column_does_not_spoil_a_complete_name(head: str, row: str, name: str) -> None:
    assert read_roster(roster(head, row)).rows[0].display_name == name


@pytest.mark.parametrize(
    ("name", "spoken"),
    [
        ("García López, José", "José García López"),
        ("王, 伟", "王伟"),
        ("Al King, Jr.", "Al King, Jr."),
        ("Gupta, Priya (pgupta)", "Priya Gupta (pgupta)"),
        ("Al King (he, him)", "Al King (he, him)"),
    ],
)
def test_a_greeting_has_the_name_as_it_is_spoken(name: str, spoken: str) -> None:
    assert as_spoken(name) == spoken
