"""From what was typed or pressed to a call."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from bot import arguments
from bot.core.bad_values import BadValue, NotThisArgument
from bot.core.declarations.arg_kinds import FilesArg, PasswordArg, TextArg
from bot.core.declarations.args import Arg
from bot.core.i18n import N_
from bot.core.messages import FileRef
from bot.core.parsing import parser
from bot.core.parsing.parser import BadLine, Call

ONE, TWO = Arg("one", N_("?")), Arg("two", N_("?"))
REST = TextArg("rest", N_("?"))


def words(line: str, *args: Arg) -> dict[str, str]:
    call = parser.parse_call(line)
    assert call is not None
    return parser.parse_arguments(call.body, args).words


@pytest.mark.parametrize(
    ("line", "name", "body"),
    [
        ("/help", "help", ""),
        ("/HELP me", "help", "me"),
        ("/grade@homeroom_bot S1  18", "grade", "S1  18"),
        ("/submit A1\nFirst line\nSecond", "submit", "A1\nFirst line\nSecond"),
    ],
)
def test_a_line_that_begins_with_a_slash_is_a_call(line: str, name: str, body: str) -> None:
    assert parser.parse_call(line) == Call(name, body)


@pytest.mark.parametrize("line", ["", "help", "/", "/ help", "//", "/no-such", "a /help"])
def test_other_lines_are_none(line: str) -> None:
    assert parser.parse_call(line) is None


def test_words_go_to_the_arguments_in_their_order() -> None:
    assert words("/x a  b", ONE, TWO) == {"one": "a", "two": "b"}


def test_words_may_be_named() -> None:
    assert words("/x two=b a", ONE, TWO) == {"one": "a", "two": "b"}
    assert words('/x two="b c"', ONE, TWO) == {"two": "b c"}


def test_a_name_that_is_no_argument_is_part_of_a_word() -> None:
    assert words("/x url=http://a", ONE, TWO) == {"one": "url=http://a"}


def test_quotes_hold_words_together() -> None:
    assert words('/x "a b" “c d”', ONE, TWO) == {"one": "a b", "two": "c d"}
    assert words(r'/x "a \"b\" \\ c"', ONE) == {"one": r'a "b" \ c'}
    assert words('/x ""', ONE) == {"one": ""}


def test_an_argument_may_go_on_in_the_next_word() -> None:
    when = Arg("when", N_("?"), goes_on=lambda day, word: " " not in day and word.isdigit())
    assert words("/x fri 18 on", when, REST) == {"when": "fri 18", "rest": "on"}
    assert words("/x when=fri  18 a", ONE, when) == {"when": "fri 18", "one": "a"}
    assert words("/x fri at 18", when, REST) == {"when": "fri", "rest": "at 18"}
    assert words("/x fri", when, REST) == {"when": "fri"}
    # Whoever quotes has said where it ends.
    assert words('/x "fri" 18', when, REST) == {"when": "fri", "rest": "18"}
    assert words('/x fri "18"', when, REST) == {"when": "fri", "rest": "18"}


def test_an_argument_may_go_on_in_as_many_words_as_it_says() -> None:
    scores = Arg("scores", N_("?"), goes_on=lambda so_far, word: so_far.endswith(","))
    assert words("/x 8, 9, 10 11", scores, REST) == {"scores": "8, 9, 10", "rest": "11"}
    assert words("/x 8,", scores, REST) == {"scores": "8,"}


def test_an_argument_may_go_on_in_words_that_belong_to_it_only_together() -> None:
    when = Arg("when", N_("?"), goes_on=lambda day, word: " " not in day and word == "at 6 pm")
    assert words("/x fri at 6 pm on", when, REST) == {"when": "fri at 6 pm", "rest": "on"}
    assert words("/x fri at 6", when, REST) == {"when": "fri", "rest": "at 6"}


def test_an_argument_that_goes_on_ends_where_another_is_named() -> None:
    title = Arg("title", N_("?"), goes_on=lambda _title, _word: True)
    topic = Arg("topic", N_("?"), named=True)
    assert words("/x Week 1: a=b topic=Raft", title, topic) == {"title": "Week 1: a=b", "topic": "Raft"}


def an_id(word: str) -> str:
    if word.isalpha():
        raise NotThisArgument("no id")
    if word != "A1":
        raise BadValue("a mistyped id")
    return word


def test_a_word_that_was_not_meant_for_an_argument_begins_the_text() -> None:
    item, points = Arg("item", N_("?"), parse=an_id), Arg("points", N_("?"), parse=an_id)
    assert words("/x Not good", item, REST) == {"rest": "Not good"}
    assert words("/x Not good", item, points, REST) == {"rest": "Not good"}
    assert words("/x A1 Not good", item, REST) == {"item": "A1", "rest": "Not good"}
    # Mistyped, it is that argument's to refuse; and so is any word where no text follows.
    assert words("/x A1: good", item, REST) == {"item": "A1:", "rest": "good"}
    assert words("/x Not", item, points) == {"item": "Not"}


def test_an_apostrophe_is_no_quote() -> None:
    assert words("/x What's a term?", REST) == {"rest": "What's a term?"}
    assert words("/x it's 5\"", ONE, TWO) == {"one": "it's", "two": '5"'}


def test_the_rest_of_a_line_is_taken_as_typed() -> None:
    assert words('/x a  say "hi"  one=2 ', ONE, REST) == {"one": "a", "rest": 'say "hi"  one=2 '}
    assert words('/x "all of it"', REST) == {"rest": "all of it"}
    assert words('/x "not all" of it', REST) == {"rest": '"not all" of it'}
    assert words('/x "not closed', REST) == {"rest": '"not closed'}


def test_what_is_given_by_name_alone_may_stand_behind_the_text() -> None:
    late, attempts = Arg("late", N_("?"), named=True), Arg("attempts", N_("?"), named=True)

    def given_by(line: str) -> dict[str, str]:
        return words(line, late, attempts, REST)

    assert given_by("/x Why? late=5% attempts=2") == {"rest": "Why?", "late": "5%", "attempts": "2"}
    assert given_by('/x "Why so?"  late="5 %"') == {"rest": "Why so?", "late": "5 %"}
    # Elsewhere it is a part of the text; and so is what was given before, or stands in quotes with the text.
    assert given_by("/x Is late=5% fair?") == {"rest": "Is late=5% fair?"}
    assert given_by("/x late=1% Why late=5%") == {"late": "1%", "rest": "Why late=5%"}
    assert given_by('/x "Why late=5%"') == {"rest": "Why late=5%"}
    assert given_by('/x Why late="5%') == {"rest": 'Why late="5%'}


def test_a_quotation_that_is_never_closed_is_refused() -> None:
    with pytest.raises(BadLine, match="is missing"):
        words('/x "a b', ONE)


def test_words_that_no_argument_takes_are_left_over() -> None:
    assert parser.parse_arguments("a b c d", [ONE, TWO]).surplus == "c d"


def test_secrets_and_files_are_never_taken_from_the_line() -> None:
    secret, files = PasswordArg("secret", N_("?")), FilesArg("files", N_("?"))
    given_words = parser.parse_arguments("a b", [ONE, secret, files])
    assert (given_words.words, given_words.surplus) == ({"one": "a"}, "b")
    assert parser.parse_arguments("secret=b", [secret]).words == {}


def test_a_button_says_a_line() -> None:
    call = parser.parse_button("grade:S17:two words")
    assert call.name == "grade"
    assert parser.parse_arguments(call.body, [ONE, TWO]).words == {"one": "S17", "two": "two words"}
    assert parser.parse_button("help") == Call("help", "")


@given(st.lists(st.text().filter(lambda word: ":" not in word), min_size=2, max_size=2))
@pytest.mark.slow
def test_whatever_a_button_holds_arrives_as_it_was(held: list[str]) -> None:
    call = parser.parse_button(":".join(["x", *held]))
    assert parser.parse_arguments(call.body, [ONE, TWO]).words == {"one": held[0], "two": held[1]}


def test_what_only_looks_like_a_name_is_a_word() -> None:
    call = parser.parse_button("materials:page=2:a=b", ["page"])
    args = (Arg("page", N_("Which page?"), named=True), TextArg("which", N_("Which?")))
    assert parser.parse_arguments(call.body, args).words == {"page": "2", "which": "a=b"}


@pytest.mark.parametrize(
    ("line", "why"),
    [
        ("x" * 30_000, "30000 characters"),
        ("/ask a\x00b", "U\\+0000"),
        ("/ask \x1b[31mred", "U\\+001B"),
        ("/ask \udcff", "UTF-8"),
    ],
)
def test_what_is_no_text_is_refused_with_the_reason(line: str, why: str) -> None:
    with pytest.raises(BadLine, match=why):
        parser.clean_line(line)


@pytest.mark.slow
@given(st.text())
def test_any_text_is_read_or_refused(line: str) -> None:
    try:
        call = parser.parse_call(parser.clean_line(line))
        if call is not None:
            parser.parse_arguments(call.body, [ONE, TWO])
    except BadLine:
        pass


def test_a_button_can_name_an_argument() -> None:
    args = (
        Arg("submission", N_("Which?")),
        Arg("page", N_("Which page?"), required=False, named=True),
    )
    given = parser.parse_arguments(parser.parse_button("pending:page=2:A1", ["page"]).body, args)
    assert given.words == {"page": "2", "submission": "A1"}


def test_an_argument_given_by_name_alone_takes_no_word_by_its_place() -> None:
    args = (
        Arg("title", N_("?")),
        Arg("topic", N_("?"), named=True),
        TextArg("text", N_("?")),
    )
    assert parser.parse_arguments("Clocks about time", args).words == {
        "title": "Clocks",
        "text": "about time",
    }
    given = parser.parse_arguments('Clocks topic="Time itself" about time', args)
    assert given.words == {"title": "Clocks", "topic": "Time itself", "text": "about time"}


@pytest.mark.parametrize(
    ("name", "shown"),
    [
        ("essay.md", "essay.md"),
        ("Über uns 2.md", "Über uns 2.md"),
        ("../../etc/passwd", ".._.._etc_passwd"),
        ("C:\\a.md", "C:_a.md"),
        ("a\x1b[2J\nb\u2028.md", "a_[2J_b_.md"),
        ("essay\u202edm.exe", "essay_dm.exe"),
        ("\udcff.md", "_.md"),
        (" ", "file"),
        ("", "file"),
        ("ü" * 200, "ü" * 100),
    ],
)
def test_a_file_s_name_is_made_fit_to_be_shown(name: str, shown: str) -> None:
    assert parser.safe_file(FileRef(name, "", 0, "handle")) == FileRef(shown, "", 0, "handle")


@pytest.mark.parametrize("name", [".", "..", " .. "])
def test_a_file_that_is_called_as_a_folder_is_called_a_file(name: str) -> None:
    assert parser.safe_file(FileRef(name, "", 0, "handle")).name == "file"


def test_a_type_that_is_longer_than_any_is_none() -> None:
    long = FileRef("a.md", "a/" + "b" * 126, 0, "handle")
    assert parser.safe_file(long).media_type == "application/octet-stream"
    assert parser.safe_file(FileRef("a.md", "a/" + "b" * 125, 0, "handle")).media_type == "a/" + "b" * 125


@pytest.mark.parametrize("word", ["A1", "a1", "#A1", "A1:", "a1,", "A1.", "(A1)"])
def test_an_id_is_read_with_the_punctuation_around_it(word: str) -> None:
    assert arguments.item_id("A")(word) == "A1"


def test_words_for_roles_and_e_mail_addresses_are_understood() -> None:
    assert [arguments.role(word) for word in ("Learner", "TA", "Lecturer", "Admin")] == [
        *("student", "assistant", "instructor", "administrator")
    ]
    assert arguments.username("Ann.Lee@school.example") == "ann.lee"
