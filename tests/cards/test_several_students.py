"""One card names several students, and its write is for exactly those."""

import pytest

from bot.arguments.kept_lists import KeptLists
from bot.client import Assignment, Extension, Grade, NewSections, Thread
from bot.core.bad_values import BadValue
from protos.shared.text_caches import clear_text_caches
from tests.cards.course import mid_term

pytestmark = pytest.mark.slow


async def said(course, script) -> str:
    return (await course.play(script))[-1].text.plain


def client_of(course, username):
    return course.classroom.client.as_user(course.classroom.open_session(username))


async def test_commas_divide_names_but_not_a_family_name_from_its_first_name() -> None:
    async with mid_term() as course:
        for username, name in (("alee", "Ann Lee"), ("mchen", "Mei Chen"), ("mwu", "Mei Wu")):
            course.classroom.seat(username, name, "student", "correct horse")
        for typed, expected in (
            ("Lee, Ann", " Ann Lee"),
            ("Lee,Ann", " Ann Lee"),
            ("ada, ada", " Ada"),
            ("ada,linus", "\nAda, Linus\n"),
            ("Ann Lee, Mei Chen, ada", "\nAda, Mei Chen, Ann Lee\n"),
            ("ada, Lee, Ann", "\nAda, Ann Lee\n"),
            ("ada and linus", "\nAda, Linus\n"),
            ("Ann Lee, Mei Chen, and ada", "\nAda, Mei Chen, Ann Lee\n"),
            ("Lee, Ann und ada & Mei Chen", "\nAda, Mei Chen, Ann Lee\n"),
        ):
            for line in (
                f"/extend Diary {typed} 2026-11-20 12:00",
                f"/excuse Diary {typed}",
                f"/move {typed} Hall",
            ):
                card = await said(course, f"grace: {line}")
                assert expected in card, line
                assert (" students" in card) == ("," in expected), line
                assert course.button("grace", "confirm:")
        assert "\nAda, Linus, Mei Wu\n" in await said(course, "grace: /excuse A7 ada, Mei, linus | [Mei Wu]")


async def test_and_can_be_in_the_name_of_a_section() -> None:
    async with mid_term() as course:
        moved = await said(course, "grace: /move ada and linus Bits and Bytes | [Confirm]")
        assert "Moved 2 students to Bits and Bytes" in moved
        assert "Bits and Bytes" in await said(course, "grace: /extend Diary Bits and Bytes 2026-11-20 12:00")
        assert course.button("grace", "confirm:")


async def test_an_extension_names_team_members_shortens_no_date_and_grants_requests() -> None:
    async with mid_term() as course:
        grace = client_of(course, "grace")

        async def days() -> dict[str, int]:
            return {
                extension.student: extension.due.day
                for extension in await grace.get_all(Extension, assignment_id="A3")
            }

        await course.play("grace: /extend A3 dora 2026-11-25 | [Confirm]")
        card = await said(course, "grace: /extend A3 ada, dora 2026-11-20")
        assert "because of their teams: Linus\nUnchanged, with this date or a later one: Dora Dahl" in card
        await course.play("grace: [Confirm]")
        assert await days() == {"ada": 20, "linus": 20, "dora": 25}
        assert "already have" in await said(course, "grace: /extend A3 ada, dora 2026-11-19")
        await course.play("grace: /extend A3 edsger, dora 2026-11-12 12:00 | [Confirm]")
        assert await days() == {"ada": 20, "linus": 20, "dora": 12}
        await course.play("grace: /extend A2 ada, edsger 2026-11-20 | [Confirm]")
        assert (await grace.get(Thread, "Q4")).time_request.granted_due.day == 20


async def test_an_excuse_says_what_it_replaces_and_is_a_draft() -> None:
    async with mid_term() as course:
        card = await said(course, "tess: /excuse A2 ada, edsger, dora")
        assert "replaces the points of Ada.\nHanded in, and not graded yet: Edsger" in card
        await course.play("tess: [Confirm]")
        grades = await client_of(course, "grace").get_all(Grade, assignment_id="A2")
        assert {grade.student for grade in grades if grade.excused} == {"ada", "edsger", "dora"}
        assert not any(grade.released for grade in grades)


async def test_the_overviews_message_is_for_the_own_section_as_it_was_at_the_press() -> None:
    async with mid_term() as course:
        await course.play("grace: /newassignment Sketch 5 +2d Draw. | [Confirm]")
        grace = client_of(course, "grace")
        await grace.post("the-section", NewSections(usernames=["tess", "ada", "linus"], sections=["Hall"]))
        sketch = next(work.id for work in await grace.get_all(Assignment) if work.title == "Sketch")
        assert "\nAda, Linus\n" in await said(
            course, f"tess: /message outstanding={sketch} | It is due soon."
        )
        await course.play(f"ada: /submit {sketch} Mine. | [Hand in]")
        assert "Sent to 2 students" in await said(course, "tess: [Send]")


def test_a_kept_list_is_only_for_its_owner_and_ends_with_an_erasure() -> None:
    lists, students = KeptLists(), [f"student{number:03}" for number in range(500)]
    key = lists.word_for("grace", students)
    assert lists.expanded("grace", key).split(",") == students
    with pytest.raises(BadValue, match="too old"):
        lists.expanded("tess", key)
    clear_text_caches()
    with pytest.raises(BadValue, match="too old"):
        lists.expanded("grace", key)


async def test_a_message_loses_no_word_to_its_recipients() -> None:
    async with mid_term() as course:
        for typed, students, text in (
            ("Ada, please come", "ada", "please come"),
            ("Dora Dahl: Linus, Ada and I wait", "dora", "Linus, Ada and I wait"),
            ("ada Hello, Linus waits", "ada", "Hello, Linus waits"),
            ("Dora: Dahl is on my list", "dora", "Dahl is on my list"),
            ("Ada, Dora Dahl Come at 10:15", "ada,dora", "Come at 10:15"),
            ("ada and linus Come and see Dora", "ada,linus", "Come and see Dora"),
            ("Ada and Dora Dahl: and Linus?", "ada,dora", "and Linus?"),
            ("ada and bring the book", "ada", "and bring the book"),
            ("ada You and Linus are next", "ada", "You and Linus are next"),
        ):
            await course.play(f"grace: /message {typed}")
            assert course.store.load("grace").dialog.words == {"students": students, "text": text}
        assert "their own sections" in await said(course, "tess: /message edsger, ada")
        assert "Sent to Edsger" in await said(course, "tess: edsger | Hello. | [Send]")


async def test_a_sentence_begins_a_message() -> None:
    async with mid_term() as course:
        for script in ("write to Dora: Ada has your keys", "send a message to Dora | Ada has your keys"):
            card = await said(course, f"grace: /cancel | {script}")
            assert card.startswith("Send this to Dora Dahl?\nAda has your keys\n")


async def test_a_section_with_a_long_name_works_in_cards_and_buttons() -> None:
    monday, friday = (
        f"Introduction to systems and networks in the large hall ({day})" for day in ("Mo", "Fr")
    )
    async with mid_term() as course:
        await course.play(f'grace: /sections "{monday}" add=ada')
        await course.play(f'grace: /sections "{friday}" add=linus')
        assert "Which one?" in await said(course, "grace: /extend Proofs networks +9d")
        choice = next(
            button
            for row in course.place.said[-1][1].buttons
            for button in row
            if button.data.endswith(friday)
        )
        (card,) = await course.press("grace", choice)
        assert card.text.plain.startswith(f"Give {friday} its own due date for Proofs?")
        await course.play("grace: [Confirm]")
        assert friday in await said(course, "grace: /move ada | [Introduction to systems]")


async def test_a_short_list_is_in_its_buttons_and_outlasts_the_bot_s_memory() -> None:
    async with mid_term() as course:
        for number in range(5):
            course.classroom.seat(f"newcomer{number}", f"Newcomer {number}", "student", "correct horse")
        await course.play("grace: /students search=newcomer")
        clear_text_caches()
        assert "5 students" in await said(course, "grace: [Send a message] | Welcome.")
