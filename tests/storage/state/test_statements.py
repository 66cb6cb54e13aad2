"""Homeroom translates parts of queries itself, because Peewee takes long for them. Both must agree."""

from peewee import SqliteDatabase, Tuple, fn

from storage.state.connection import LIST_PARAMETER, PARAMETER, CompiledSelect, bound_database
from storage.state.models.course import Announcement
from storage.state.models.people import User
from storage.state.models.submissions import Submission
from storage.state.sets import among


def translated(query) -> tuple[str, list[object]]:
    return bound_database().get_sql_context().sql(query).query()


def test_queries_are_translated_as_by_peewee(database):
    grader = User.alias()
    number = Submission.select(Submission.number).where(Submission.student == User.username)
    queries = [
        User.select().where(User.role == 1).order_by(User.username.desc()),
        User.select(User, grader).join(grader, on=(grader.username == User.username)).where(grader.role > 1),
        User.select(User.username.alias("name"), number.alias("work")).limit(3),
        User.update(role=User.role + 1).where(User.username == "ada"),
        User.delete().where(User.username.in_(["ada", "bob"])),
        User.select().where(User.username.in_([]) | User.role.not_in(number.where(Submission.attempt > 1))),
        User.select().where(User.role.in_(number.where(Submission.number.in_(Tuple())))),
        User.select().where(User.disabled == 1, User.username == 7, User.role.coerce(False) == "1"),
        User.select(fn.MAX(User.role > 1), fn.IIF((User.role < 3) & (User.role != User.left_term), 1, 0)),
        User.select().where(User.username.contains("a") & among(User.username, ["ada"])),
        Submission.select().join(User, on=Submission.student == User.username).where(User.role.is_null()),
        User.insert(username="ada", display_name="Ada", role=1, password_hash="", created_ms=1),
    ]
    for query in queries:
        assert translated(query) == SqliteDatabase(":memory:").get_sql_context().sql(query).query()


def test_a_created_row_is_stored_with_its_defaults_and_gets_the_next_number(database):
    ann = User.get_by_id("ann")
    numbers = [Announcement.create(text=text, author=ann, announced_ms=5).number for text in ("One", "Two")]
    assert numbers == [1, 2]
    stored = Announcement.get_by_id(2)
    assert (stored.text, stored.author_id, stored.announced_ms, stored.past_term) == ("Two", "ann", 5, 0)
    assert Announcement.create(number=7, text="Seven", author="grace", announced_ms=6).number == 7
    assert Announcement.get_by_id(7).author_id == "grace"


def test_a_compiled_select_returns_models_for_each_list_of_values(database):
    for author in ("ann", "grace", "ann"):
        Announcement.create(text=author, author=author, announced_ms=5)
    chosen = Announcement.number.in_(LIST_PARAMETER) & (Announcement.author == PARAMETER)
    chosen &= (Announcement.text != "it's") & (Announcement.announced_ms == 5)
    statement = CompiledSelect(
        Announcement.select(Announcement, User).join(User).where(chosen).order_by(Announcement.number)
    )
    assert [(row.number, row.author.username) for row in statement.rows([1, 2, 3], "ann")] == [
        (1, "ann"),
        (3, "ann"),
    ]
    assert [row.number for row in statement.rows([2], "grace")] == [2]
    assert list(statement.rows([], "ann")) == []
