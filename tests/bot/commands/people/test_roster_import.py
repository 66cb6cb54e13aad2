"""Roster files from school systems: columns, and errors by line."""

import pytest

from bot.client import RosterRow
from bot.content.tables import csv_files
from bot.content.tables.columns import parse_columns
from bot.content.tables.roster_files import Roster, find_unknown_column, find_unknown_status, read_roster
from bot.content.tables.workbooks import write_workbook
from bot.core.bad_values import BadValue
from tests.bot.commands.people.rosters import complaints, read
from tests.lms_cluster.course_files import zipped


def remarks(roster: Roster) -> list[str]:
    return [str(remark) for remark in roster.remarks]


def test_oneroster_s_columns_are_read_in_any_order() -> None:
    roster = read(
        "familyName,givenName,role,username,sourcedId,status,enabledUser,grades,email",
        "Dahl,Dora,student,dora,771,active,true,09,dora@example.org",
        "Falk,Frida,teacher,frida,773,active,TRUE,,",
        "Rot,Root,administrator,boss,774,,1,,",
    )
    assert roster.rows == (
        RosterRow(
            username="dora",
            display_name="Dora Dahl",
            role="student",
            sourced_id="771",
            email="dora@example.org",
        ),
        RosterRow(username="frida", display_name="Frida Falk", role="instructor", sourced_id="773"),
        RosterRow(username="boss", display_name="Root Rot", role="administrator", sourced_id="774"),
    )
    assert (roster.lines, roster.left_out, roster.remarks) == ((2, 3, 4), 0, ())


@pytest.mark.parametrize(
    "header",
    ["username,name", "User_Name;Full Name", "login id\tdisplay-name", "USER,NAME", " username , name "],
)
def test_simple_columns_go_by_many_names(header: str) -> None:
    delimiter = next(mark for mark in (";", "\t", ",") if mark in header)
    roster = read(header, f"Dora{delimiter}Dora   Dahl")
    assert roster.rows == (
        RosterRow(username="dora", display_name="Dora Dahl", role="student", sourced_id=""),
    )
    assert remarks(roster) == ["The file has no column role: new users become students."]


def test_who_is_not_enabled_is_left_out_and_counted() -> None:
    roster = read(
        "username,name,role,status,enabledUser",
        "a1,One,student,active,true",
        "a2,Two,student,tobedeleted,true",
        "a3,Three,student,active,false",
        "a4,Four,student,inactive,",
        "not a name,,dean,active,0",
    )
    assert [row.username for row in roster.rows] == ["a1"]
    assert roster.left_out == 4
    assert [row.username for row in roster.dropped] == ["a2", "a3", "a4", ""]
    nobody = complaints("username,name,status", "a1,One,waitlisted")
    assert nobody == ["Nothing to import: no user in the file is enabled."]


def test_who_may_or_may_not_be_enabled_is_not_let_in_unasked() -> None:
    assert complaints("username,name,enabledUser", "a1,One,perhaps", "a3,Three,TRUE") == [
        "line 2: enabledUser: “perhaps” is neither true nor false",
    ]


def test_spreadsheets_write_true_and_false_in_their_language() -> None:
    roster = read(
        "username;name;enabledUser", "a1;One;FALSCH", "a2;Two;WAHR", "a3;Three;VRAI", "a4;Four;FAUX"
    )
    assert [row.username for row in roster.rows] == ["a2", "a3"]


def test_an_id_that_a_spreadsheet_has_rounded_is_refused() -> None:
    assert complaints("username;name;sourcedId", "ann;Ann Lee;1,23457E+11") == [
        "line 2: sourcedId: a spreadsheet has rounded 1,23457E+11; "
        "format the column as text and export it again"
    ]


@pytest.mark.parametrize(
    "lines",
    [
        ("user_id,login_id,first_name,last_name,status", "7,ann,Ann,Lee,active", "8,bo,Bo,Kim,deleted"),
        ("username,firstname,lastname,idnumber,suspended,deleted", "ann,Ann,Lee,7,0,0", "bo,Bo,Kim,8,1,0"),
        ("Last Name,First Name,Username,Student ID,Availability", "Lee,Ann,ann,7,Yes", "Kim,Bo,bo,8,No"),
        ("Name,SID,Email,Role,Section", "Ann Lee,7,ann@x.example,Student,", "Pa Lee,9,pa@x.example,Parent,"),
        ("UID,Name,Email", "7,Ann Lee,ann@x.example"),
        ("SAP export 2026-12-01", "", "Vorname;Nachname;Kennung;Matrikelnummer", "Ann;Lee;ann;7"),
    ],
)
def test_the_exports_of_common_systems_are_read(lines: tuple[str, ...]) -> None:
    email = "ann@x.example" if "Email" in lines[0] else ""
    assert read(*lines).rows == (
        RosterRow(username="ann", display_name="Ann Lee", role="student", sourced_id="7", email=email),
    )


def test_the_address_is_the_first_one_of_its_cell_or_the_user_name() -> None:
    lines = "ann,Ann,Ann Lee <Ann.Lee@x.example>; a@y.example", "bo@x.example,Bo,", "cy,Cy,n/a"
    emails = [row.email for row in read("username,name,E-Mail", *lines).rows]
    assert emails == ["Ann.Lee@x.example", "bo@x.example", ""]


@pytest.mark.parametrize(
    ("cell", "address"),
    [
        ("r&d@x.example", "r&d@x.example"),
        ("anna lee@x.example", "anna lee@x.example"),
        ('"anna,lee@x.example"', "anna,lee@x.example"),
        ("o’brien@x.example", "o’brien@x.example"),
        ("mu\u0308ller@x.example", "müller@x.example"),
        ("jo\u00adhn@x.example", "john@x.example"),
        ("'ann@x.example'", "ann@x.example"),
        ("mailto:ann@x.example b@x.example", "ann@x.example"),
    ],
)
def test_an_address_is_never_shortened_to_that_of_somebody_else(cell: str, address: str) -> None:
    assert read("username,name,email", f"ann,Ann,{cell}").rows[0].email == address


def test_the_gradebook_of_canvas_is_a_list_of_students_too() -> None:
    roster = read(
        "Student,ID,SIS User ID,SIS Login ID,Section,Clocks (448)",
        ",,,,,Manual Posting",
        "    Points Possible,,,,,20.00",
        '"Lee, Ann",101,7,ann,DS,8.00',
        '"Student, Test",102,,5f2a0c,DS,',
    )
    assert roster.rows == (
        RosterRow(username="ann", display_name="Lee, Ann", role="student", sourced_id="7", sections=("DS",)),
    )


def test_people_with_other_roles_are_left_out_and_counted() -> None:
    roster = read("username,name,role", "ann,Ann,learner", "lu,Lu,TA", "pa,Pa,parent", "mo,Mo,guardian")
    assert [(row.username, row.role) for row in roster.rows] == [("ann", "student"), ("lu", "assistant")]
    assert remarks(roster) == ["Skipped 2 people with other roles: guardian, parent."]


def test_oneroster_1_2_needs_its_second_file() -> None:
    users = "sourcedId,enabledUser,username,givenName,familyName,userMasterIdentifier\nu1,true,ann,Ann,Lee,\n"
    users += "u2,true,grace,Grace,Ova,\nu3,true,pat,Pat,Lee,\n"
    assert complaints(*users.splitlines())[0].startswith("This file has no roles: they are in roles.csv")
    roles = "sourcedId,userSourcedId,roleType,role\n1,u1,primary,student\n2,u2,secondary,student\n"
    roles += "3,u2,primary,teacher\n4,u3,primary,parent\n"
    roster = read_roster(zipped({"export/users.csv": users, "export/roles.csv": roles}))
    assert [(row.username, row.role) for row in roster.rows] == [("ann", "student"), ("grace", "instructor")]


def test_a_workbook_is_read_like_a_csv_file() -> None:
    rows = [["Class of 2026"], [], ["username", "name", "sourcedId"], ["ann", "=Ann()", 1234567890123.0]]
    roster = read_roster(write_workbook("Class", rows))
    assert roster.rows == (
        RosterRow(username="ann", display_name="=Ann()", role="student", sourced_id="1234567890123"),
    )
    assert roster.lines == (4,)


def test_a_column_that_is_not_recognised_is_asked_for_with_a_guess() -> None:
    table = b"Wer,Nummer,Zugang\nAnn Lee,7,ann\nBo Kim,8,bo\n"
    unknown = find_unknown_column(table, {})
    assert unknown is not None
    assert (unknown.question, next(iter(unknown.candidates.items()))) == (
        "Which column has the user names?",
        ("Zugang", "ann"),
    )
    unknown = find_unknown_column(table, {"username": "Zugang"})
    assert unknown is not None
    assert (unknown.question, next(iter(unknown.candidates.items()))) == (
        "Which column has the people's names?",
        ("Wer", "Ann Lee"),
    )
    chosen = {"username": "Zugang", "name": "Wer"}
    assert find_unknown_column(table, chosen) is None
    roster = read_roster(table, chosen)
    assert roster.rows[0] == RosterRow(username="ann", display_name="Ann Lee", role="student", sourced_id="")
    assert "Not used: Nummer." in remarks(roster)


def test_a_column_can_have_a_comma_in_its_name() -> None:
    chosen = parse_columns("username: Login, Name: Last, first", ("username", "name"), "")
    assert chosen == {"username": "Login", "name": "Last, first"}


def test_a_roster_without_column_names_loses_nobody() -> None:
    with pytest.raises(BadValue, match="The first row must have the names of the columns"):
        find_unknown_column(b"ann,Ann Lee,7\nbo,Bo Kim,8\n", {})


def test_an_empty_column_for_passwords_holds_none() -> None:
    assert remarks(read("username,name,role,password", "dora,Dora,student,")) == []


def test_passwords_are_not_read_and_said_to_be_there() -> None:
    roster = read("username,name,role,password", "dora,Dora,student,hunter2 hunter2")
    assert "hunter2" not in str(roster)
    assert remarks(roster) == ["The file contains passwords. They are not imported; please delete the file."]


def test_every_mistake_is_named_by_its_line() -> None:
    assert complaints(
        "username,name,role,sourcedId",
        ",Nameless,student,",
        "Dora Dahl,Dora,student,",
        "",
        "emil,,student,",
        f"frida,{'x' * 101},student,",
        "gina,Gina,dean,",
        "hugo,Hugo,,",
        f"ida,Ida,student,{'9' * 101}",
        "IDA,Ida again,student,",
    ) == [
        "line 2: username: the user name is missing",
        "line 3: username: “Dora Dahl” is not a user name: "
        "use 2 to 32 of a-z, 0-9, dot, underscore and hyphen",
        "line 5: name: the name is missing",
        "line 6: name: a name has at most 100 characters",
        "line 7: role: “dean” is not a role; write student, assistant, instructor or administrator",
        "line 8: role: the role is missing; write student, assistant, instructor or administrator",
        "line 9: sourcedId: an id has at most 100 characters",
        "line 10: username: ida is already in line 9",
    ]


@pytest.mark.parametrize(
    ("columns", "enrolled", "dropped"),
    [
        ("status", "active|invited", "inactive|deleted"),
        ("Status", "Active|", "Suspended"),
        ("suspended", "0|", "1"),
        ("Registration Status", "**Web Registered**|RE|RW", "Drop/Delete|**Web Drop**|DW|Withdrawn Course"),
        ("STDNT_ENRL_STATUS", "E", "D|W"),
        ("Status,Status Note", "Enrolled,", "Dropped,|Enrolled,Withdrawn|Dropped,Anything"),
        ("Active", "TRUE|1|", "false|0"),
        ("Enrolled", "yes|Enrolled|2026-09-01", "No|Dropped"),
        ("Drop Date", "|N/A", "2026-09-03"),
        ("Anmeldestatus", "zugelassen|AN", "abgemeldet|Storniert|zurückgetreten"),
    ],
)
def test_registrars_mark_dropped_students_in_many_ways(columns: str, enrolled: str, dropped: str) -> None:
    cells = {"in": enrolled.split("|"), "out": dropped.split("|")}
    lines = [f"{kind}{n},Al Ito,Ohio,{cell}" for kind in cells for n, cell in enumerate(cells[kind])]
    content = "\n".join([f"username,name,state,{columns}", *lines]).encode()
    roster = read_roster(content)
    assert [row.username for row in roster.rows] == [f"in{n}" for n in range(len(cells["in"]))]
    assert [row.username for row in roster.dropped] == [f"out{n}" for n in range(len(cells["out"]))]
    assert find_unknown_status(content, {}) is None


def test_numbers_that_classmates_can_read_leave_a_class_to_personal_links() -> None:
    header, secret = "username,name,sourcedId,email", "al,Al Ito,47110,al@uni.example"
    assert read(header, secret).has_secret_numbers
    assert not read(
        header, secret, "s47111,Bo Li,47111,", "cy,Cy Wu,47112,47112@uni.example"
    ).has_secret_numbers


def test_an_unknown_status_is_asked_about_and_changes_nobody_until_then() -> None:
    content = b"username,name,status\na1,A,Enrolled\na2,B,On leave\na3,C,Wait list\na4,D,Audit\na5,E,audit"
    unknown = find_unknown_status(content, {"dropped": "on leave"})
    assert unknown and (unknown.cell, unknown.names) == ("Audit", ("D", "E"))
    assert (len(read_roster(content).rows), read_roster(content).dropped) == (1, ())
    roster = read_roster(content, {"dropped": "x + onleave", "enrolled": "Audit"})
    assert [row.username for row in (*roster.rows, *roster.dropped)] == ["a1", "a4", "a5", "a2"]


def test_a_registrar_marks_those_who_left_or_wait_in_several_columns() -> None:
    header = "Login,Last Name,Preferred/First Name,Registration Type,Waitlist Position,Dropped On"
    roster = read(header, "a1,Ito,Al,,0,N/A", "b1,B,B,withdrawn,,", "c1,C,C,,2,", "d1,D,D,,,3 Sep")
    assert ([row.display_name for row in roster.rows], roster.left_out) == (["Al Ito"], 3)


def test_a_placeholder_is_neither_a_student_number_nor_a_section() -> None:
    roster = read("username,name,student number,section", "a1,A,N/A,NULL", "a2,B,-,#N/A")
    assert [(row.sourced_id, row.sections) for row in roster.rows] == [("", ())] * 2


def test_beside_vorname_the_column_name_has_the_family_name() -> None:
    assert read("Kennung,Name,Vorname", "am,Maier,Anna").rows[0].display_name == "Anna Maier"


def test_a_workbook_with_too_many_rows_is_refused_and_not_cut(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(csv_files, "ROWS_MAX", 2)
    rows = [["username", "name"], ["a1", "One"], ["a2", "Two"], ["a3", "Three"]]
    assert len(read_roster(write_workbook("Class", rows[:3])).rows) == 2
    with pytest.raises(BadValue, match="more than 2 rows"):
        read_roster(write_workbook("Class", rows))


@pytest.mark.parametrize("uid", ["ann", "4711"])
def test_a_column_uid_can_have_the_user_names(uid: str) -> None:
    content = f"uid,name\n{uid},Ann Lee".encode()
    assert find_unknown_column(content, {}).candidates == {"uid": uid}
    (row,) = read_roster(content, {"username": "uid"}).rows
    assert (row.username, row.sourced_id) == (uid, "")
