"""Every item of a list can be reached with buttons."""

from bot.core.declarations.arg_kinds import TextArg
from bot.core.i18n import N_
from bot.core.parsing import parser
from bot.replies import PAGE, PAGE_ITEMS, paginate

WORDS = TextArg("which", N_("Which?"), required=False)


def test_a_short_list_has_no_pages() -> None:
    shown = paginate(range(PAGE_ITEMS), None, "users")
    assert (list(shown.items), shown.place, shown.pager) == (list(range(PAGE_ITEMS)), (), ())


def test_taps_lead_through_the_whole_list_and_back() -> None:
    items = list(range(3 * PAGE_ITEMS + 1))
    seen: list[int] = []
    page = None
    while True:
        shown = paginate(items, page, "materials", "leader election")
        seen += shown.items
        onward = [button for button in shown.pager if button.label.startswith("Next")]
        if not onward:
            break
        given = parser.parse_arguments(
            parser.parse_button(onward[0].data, ["page"]).body, (PAGE, WORDS)
        ).words
        assert given["which"] == "leader election"
        page = PAGE.parse(given["page"])
    assert seen == items
    assert shown.place == ("Page 4 of 4",)
    assert [button.data for button in shown.pager] == ["materials:page=3:leader election"]


def test_a_page_beyond_the_last_is_the_last() -> None:
    assert list(paginate(range(PAGE_ITEMS + 1), 9, "users").items) == [PAGE_ITEMS]


def test_words_with_a_colon_are_paged_by_typing() -> None:
    shown = paginate(range(PAGE_ITEMS + 1), None, "materials", "a: b")
    assert shown.pager == ()
    assert shown.place == ("Page 1 of 2. For the next page, add page=2 before the search words.",)


def test_a_long_search_has_buttons_for_other_pages() -> None:
    words = "x" * 200
    shown = paginate(range(11 * PAGE_ITEMS), 10, "materials", words)
    assert [button.data for button in shown.pager] == [f"materials:page={page}:{words}" for page in (9, 11)]
    assert shown.place == ("Page 10 of 11",)


def test_a_page_is_given_by_its_name_alone() -> None:
    args = (PAGE, WORDS)
    assert parser.parse_arguments("2 phase commit", args).words == {"which": "2 phase commit"}
    assert parser.parse_arguments("page=2 two phase commit", args).words == {
        "page": "2",
        "which": "two phase commit",
    }
