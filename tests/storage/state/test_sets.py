"""Many rows at once."""

import pytest
from peewee import SqliteDatabase

from storage.state.models.people import FormerUsername, User
from storage.state.sets import ROWS_AT_ONCE, among, delete_rows, insert_rows, records, update_rows, values

pytestmark = pytest.mark.slow

NAMES = ["ann", 'say "no"', "back\\slash", "李明😀", "12", "", *(f"user{n}" for n in range(2 * ROWS_AT_ONCE))]


@pytest.fixture(autouse=True)
def _users(database: SqliteDatabase) -> None:
    User.delete().execute()
    columns = User.username, User.display_name, User.role, User.password_hash, User.created_ms
    insert_rows(columns, ((name, name.upper(), 1, "", 0) for name in NAMES))


def found(names: list[str]) -> set[str]:
    return set(values(User.select(User.username).where(among(User.username, names))))


def test_any_number_of_any_texts_is_found_exactly() -> None:
    assert found([*NAMES, *(f"nobody{n}" for n in range(300_000))]) == set(NAMES)
    assert found(["ann\0 and more", "ANN", "12.0"]) == found([]) == set()


def test_rows_are_changed_and_deleted_by_their_keys() -> None:
    update_rows([User.display_name], (User.username, User.role), [("Ann", "ann", 1), ("Twelve", "12", 2)])
    delete_rows([User.username], [(name,) for name in NAMES if name not in {"ann", "12"}])
    assert values(User.select(User.display_name).order_by(User.username)) == ["12", "Ann"]


def test_records_have_the_attributes_of_the_model() -> None:
    FormerUsername.create(name="anna", user="ann")
    assert [(row.name, row.user_id) for row in records(FormerUsername.select())] == [("anna", "ann")]
