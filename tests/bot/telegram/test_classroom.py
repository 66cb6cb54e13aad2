"""The classroom in Telegram: what its rules and those of Telegram come to together."""

import re

import pytest

from bot.client import LmsClient, NewThread, RosterRow, Thread, ThreadAudience
from bot.replies import PAGE_ITEMS
from tests.bot.course_folder.syncing import zipped
from tests.bot.telegram.chatting import Chatting
from tests.bot.telegram.course import enter, set_assignment, submissions
from tests.bot.telegram.methods import DOWNLOAD_BYTES_MAX
from tests.bot.telegram.people import Person
from tests.bot.telegram.pictures import png
from tests.bot.telegram.server import BotApiServer
from tests.long_question import LONG_QUESTION
from tests.solo.classroom import SoloClassroom
from tests.transcripts.quoting_tutor import quoting_tutor
from tests.world import PEOPLE, sign_in

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("chatting")]


async def test_the_password_is_taken_out_of_the_chat(server: BotApiServer, ada: Person) -> None:
    ada.say("/login ada")
    await ada.hears("What is your password?")
    password = ada.say(PEOPLE["ada"].password)
    await ada.hears("Welcome")
    assert server.deleted == [(ada.chat, password["message"]["message_id"])]


async def test_a_sign_in_link_opens_the_chat_and_is_taken_out_of_it(
    server: BotApiServer, ada: Person
) -> None:
    root, newcomer = Person(server, 2001), Person(server, 2002)
    await enter(root, "root")
    root.say("/linkcode linus")
    told = await root.hears("A sign-in link for linus")
    ((bot, code),) = re.findall(r"https://t\.me/(\w+)\?start=([\w-]{43})\s", told.text)
    assert bot == "homeroom_bot"
    opened = newcomer.say(f"/start {code}")  # which is what Telegram sends for whoever opens the link
    await newcomer.hears("Welcome, Linus")
    assert (newcomer.chat, opened["message"]["message_id"]) in server.deleted
    ada.say(f"/start {code}")
    await ada.hears("This link was already used")


async def test_a_link_replaces_a_session_only_after_a_confirmation(server: BotApiServer, ada: Person) -> None:
    root = Person(server, 2001)
    await enter(root, "root")
    await enter(ada, "ada")
    root.say("/linkcode linus")
    (code,) = re.findall(r"start=([\w-]{43})", (await root.hears("A sign-in link for linus")).text)
    for answer, username in (("Cancel", "ada"), ("Sign in with this link", "linus")):
        ada.say(f"/start {code}")
        ada.tap(await ada.hears("You are signed in as ada"), answer)
        ada.say("/whoami")
        await ada.hears(f"Signed in as {username}")

    root.say("/resetpassword linus")
    root.tap(await root.hears("Reset the password of Linus"), "Confirm")
    (code,) = re.findall(r"start=([\w-]{43})", (await root.hears("It works once")).text)
    ada.say(f"/start {code}")
    await ada.hears("Welcome, Linus")


async def test_the_pictures_of_a_page_stay_below_its_text(grace: Person, ada: Person) -> None:
    notes = f"# Trees\n![An oak](oak.png)\n\n{'Leaves. ' * 150}\n\n## Roots\nBelow."
    files = {"course.toml": "start = 2020-01-06", "week1/notes.md": notes, "week1/oak.png": png(60, 40)}
    await enter(grace, "grace")
    grace.send_file("course.zip", zipped(files), caption="/sync")
    grace.tap(await grace.hears("with oak.png"), "Confirm")
    await grace.hears("Made 1 change")
    await enter(ada, "ada")
    ada.say("Week 1")
    ada.tap(await ada.hears("Week 1\n• Trees"), "Trees")
    ada.tap(await ada.hears("Page 1 of 2"), "Next ▶")
    await ada.hears("Page 2 of 2")
    first, picture, _second = ada.messages()[-3:]
    assert "Picture: An oak" in first.text
    assert (picture.picture, picture.content) == (True, png(60, 40))


async def test_nobody_signs_in_where_others_read(server: BotApiServer) -> None:
    member = Person(server, 1001, group=-77)
    member.say("/login ada")
    await member.hears("private chat")
    member.say("/whoami")
    await member.hears("/whoami only works in a private chat")


async def test_the_menu_follows_who_is_signed_in(server: BotApiServer, ada: Person, grace: Person) -> None:
    await enter(ada, "ada")
    await enter(grace, "grace")
    await server.until(lambda: str(ada.chat) in server.menus and str(grace.chat) in server.menus)
    student, instructor = ({name for name, _ in server.menus[str(one.chat)]} for one in (ada, grace))
    assert "submit" in student - instructor
    assert "grade" in instructor - student
    ada.say("/logout")
    await ada.hears("Signed out")
    await server.until(lambda: str(ada.chat) not in server.menus)
    assert not {"submit", "grade"} & {name for name, _ in server.menus["default"]}


async def test_the_menu_is_in_the_language_of_the_person(server: BotApiServer, ada: Person) -> None:
    jana = Person(server, 1004, language="de-AT")
    jana.say("/login linus")
    await jana.hears("Passwort")
    jana.say(PEOPLE["linus"].password)
    await server.until(lambda: str(jana.chat) in server.menus)
    await enter(ada, "ada")
    await server.until(lambda: str(ada.chat) in server.menus)
    german, english = (dict(server.menus[str(one.chat)]) for one in (jana, ada))
    assert german.keys() == english.keys()
    assert german["submit"] != english["submit"]


async def test_a_file_with_the_command_as_its_caption_is_handed_in(
    client: LmsClient, ada: Person, grace: Person
) -> None:
    assignment = await set_assignment(grace)
    await enter(ada, "ada")
    ada.send_file("essay.md", b"# One leader a term", caption=f"/submit {assignment}")
    card = await ada.hears("Hand in")
    ada.tap(card, "Hand in")
    await ada.sees(card, "Handed in")
    assert await submissions(client) == ["essay.md"]


async def test_an_album_is_handed_in_whole(client: LmsClient, ada: Person, grace: Person) -> None:
    assignment = await set_assignment(grace)
    await enter(ada, "ada")
    ada.send_file("1.md", b"one", caption=f"/submit {assignment}", album="9")
    ada.send_file("2.md", b"two", album="9")
    card = await ada.hears("Hand in")
    ada.tap(card, "Hand in")
    await ada.sees(card, "Handed in")
    assert await submissions(client) == ["1.md 2.md"]


async def test_a_confirmation_delivered_twice_hands_in_once(
    chatting: Chatting, client: LmsClient, ada: Person, grace: Person
) -> None:
    assignment = await set_assignment(grace)
    await enter(ada, "ada")
    ada.say(f"/submit {assignment} Because a majority votes once.")
    confirmation = ada.tap(await ada.hears("Hand in"), "Hand in")
    await chatting.handled(confirmation)
    said = len(ada.messages())
    ada.redeliver()
    await chatting.handled(confirmation, times=2)
    assert await submissions(client) == ["Because a majority votes once."]
    assert len(ada.messages()) == said


async def test_a_confirmation_tapped_twice_hands_in_once(
    client: LmsClient, server: BotApiServer, ada: Person, grace: Person
) -> None:
    assignment = await set_assignment(grace)
    await enter(ada, "ada")
    ada.say(f"/submit {assignment} Because a majority votes once.")
    card = await ada.hears("Hand in")
    rows, answered = card.rows, len(server.notices)
    ada.tap(card, "Hand in")
    ada.tap(card, "Hand in")
    await ada.sees(card, "Handed in")
    await server.until(lambda: len(server.notices) == answered + 2)
    # An app can still show the button for a moment.
    card.rows = rows
    ada.tap(card, "Hand in")
    await server.until(lambda: [text for _, text in server.notices if "no longer works" in text])
    assert await submissions(client) == ["Because a majority votes once."]


async def test_editing_what_was_handed_in_changes_nothing(
    client: LmsClient, ada: Person, grace: Person
) -> None:
    assignment = await set_assignment(grace)
    await enter(ada, "ada")
    said = ada.say(f"/submit {assignment} First thoughts.")
    card = await ada.hears("Hand in")
    ada.tap(card, "Hand in")
    await ada.sees(card, "Handed in")
    ada.edit(said, f"/submit {assignment} Second thoughts.")
    ada.say("/whoami")
    await ada.hears("Signed in as ada")
    assert await submissions(client) == ["First thoughts."]


async def test_a_file_too_large_is_refused_with_the_limit(
    client: LmsClient, server: BotApiServer, ada: Person, grace: Person
) -> None:
    assignment = await set_assignment(grace)
    await enter(ada, "ada")
    ada.send_file("film.mp4", b"", caption=f"/submit {assignment}", size=DOWNLOAD_BYTES_MAX + 1)
    await ada.hears("the limit is 20 MB")
    assert not server.called("getFile")
    assert not await submissions(client)


async def test_markup_in_a_title_stays_what_was_typed(ada: Person, grace: Person) -> None:
    await enter(grace, "grace")
    title = "<b>Raft</b> & <a href='https://example.org'>friends</a>"
    grace.send_file("raft.md", b"# Raft", caption=f'/upload "{title}" notify=yes')
    await grace.hears("Published")
    await enter(ada, "ada")
    ada.say("/materials")
    listed = await ada.hears("1 material")
    assert title in listed.text


async def test_a_grade_released_is_told_to_its_student(ada: Person, grace: Person) -> None:
    assignment = await set_assignment(grace)
    await enter(ada, "ada")
    ada.say(f"/submit {assignment} Because a majority votes once.")
    card = await ada.hears("Hand in")
    ada.tap(card, "Hand in")
    submission = (await ada.sees(card, "Handed in")).partition("Receipt: ")[2].partition("-")[0]
    grace.say(f"/grade {submission} 18")
    await grace.hears("Graded")
    grace.say(f"/release {submission}")
    told = await ada.hears("Elections was graded: 18 of 20")
    ada.tap(told, "Grades")
    await ada.hears("Elections, 18 / 20")


async def test_a_page_is_turned_in_its_message_and_a_refusal_leaves_it(
    server: BotApiServer, ada: Person, grace: Person
) -> None:
    await enter(grace, "grace")
    for number in range(1, 10):
        grace.send_file(f"week-{number}.md", b"# A term\n\nA period of time.\n", caption="/upload notify=no")
        await grace.hears("Published")
    await enter(ada, "ada")
    ada.say("/materials")
    listed = await ada.hears("Page 1 of 2")
    ada.tap(listed, "Next ▶")
    await server.until(lambda: "Page 2 of 2" in listed.text)
    assert ada.messages()[-1] is listed
    ada.say("/logout")
    await ada.hears("Signed out")
    ada.tap(listed, "◀ Previous")
    await ada.hears("/login")
    assert "Page 2 of 2" in listed.text


async def test_who_blocks_the_bot_disturbs_nobody_else(ada: Person, grace: Person) -> None:
    await enter(ada, "ada")
    ada.block()
    ada.say("/assignments")
    await set_assignment(grace)
    grace.say("/whoami")
    await grace.hears("Signed in as grace")


async def test_a_question_is_marked_as_saved_and_its_answer_grows_as_a_draft(
    server: BotApiServer, ada: Person, grace: Person, classroom, monkeypatch
) -> None:
    await enter(grace, "grace")
    page = b"# Elections\n\nA leader is elected by a majority of the servers in a term.\n"
    grace.send_file("raft.md", page, caption="/upload notify=no")
    await grace.hears("Published")
    await enter(ada, "ada")
    # A reply that is complete does not wait for its draft, so the tutor has to.
    monkeypatch.setattr("bot.commands.questions.ask.AWAY_SECONDS", 3600)
    classroom.set_tutor(None)
    asked = ada.say("/ask tutor How is a leader elected by a majority?")
    await server.until(lambda: server.drafts)
    classroom.set_tutor(quoting_tutor)
    answer = await ada.hears("A leader is elected by a majority of the servers in a term.")
    assert any(draft.chat == ada.chat and "Asking the tutor" in draft.text for draft in server.drafts)
    assert answer.versions == [answer.text]
    mark = (ada.chat, asked["message"]["message_id"], "👍")
    await server.until(lambda: mark in server.reactions)


async def test_a_reply_to_a_notice_answers_the_question(
    chatting: Chatting, ada: Person, grace: Person
) -> None:
    await enter(grace, "grace")
    await enter(ada, "ada")
    ada.say("/ask instructor Is a term a period?")
    await ada.hears("Asked the instructors")
    told = await grace.hears("Is a term a period?")
    grace.say("It is, and it has at most one leader.", reply_to=told)
    await ada.hears("It is, and it has at most one leader.")


async def test_a_similar_thread_is_shown_before_a_question_reaches_the_staff(
    classroom: SoloClassroom, ada: Person, grace: Person
) -> None:
    classroom.set_tutor(quoting_tutor)
    await enter(grace, "linus")
    grace.say("/post Why does a retry count twice? Any idea?")
    grace.tap(await grace.hears("Post this to the class?"), "Send")
    await grace.hears("Posted as")
    await enter(ada, "ada")
    ada.say("/ask tutor Why does a retry count twice?")
    ada.tap(await ada.hears("You can ask an instructor"), "Ask the instructor")
    ada.tap(await ada.hears("Any idea?"), "Send")
    await ada.hears("Sent to the instructors")
    ada.say("/ask instructor Does a retry count twice?")
    ada.tap(await ada.hears("Any idea?"), "Send")
    await ada.hears("Asked the instructors")


async def post_thread(person: Person, text: str) -> None:
    person.say(f"/post {text}")
    person.tap(await person.hears("Post this to the class?"), "Send")
    await person.hears("Posted as")


async def test_a_line_below_an_opened_thread_is_offered_to_it(
    classroom: SoloClassroom, ada: Person, grace: Person
) -> None:
    classroom.set_tutor(quoting_tutor)
    await enter(grace, "linus")
    await post_thread(grace, "Why does a leader need a majority?")
    await enter(ada, "ada")
    for line, first in (
        ("Because any two majorities overlap.", ""),
        ("Is a term a period?", "You can ask an instructor"),
        ("what is a quorum", "You can ask an instructor"),
        ("show my grades", "grade"),
    ):
        ada.say("/questions Q1")
        await ada.hears("to the class, ")
        ada.say(line)
        if first:
            ada.tap(await ada.hears(first), "Send as a reply")
        ada.tap(await ada.hears("Send this as a reply"), "Send")
        await ada.hears("Posted as")
        await grace.hears(line)


async def test_the_button_of_a_thread_that_became_private_says_so(ada: Person, grace: Person) -> None:
    await enter(grace, "grace")
    await post_thread(grace, "Who leads?")
    await enter(ada, "ada")
    ada.say("/questions")
    listed = await ada.hears("1 question")
    grace.say("/thread Q1 hide")
    await grace.hears("The thread is private.")
    ada.tap(listed, "“Who leads?”")
    await ada.hears("You cannot open this thread. It may be private or deleted.")


@pytest.mark.parametrize("start", ["", "Ask the class anonymously: ", "Ask the class: "])
async def test_a_photo_with_a_question_can_go_to_the_class(ada: Person, start: str) -> None:
    await enter(ada, "ada")
    ada.send_photo(
        png(8, 8), f"{start}why does the leader need a majority before it commits in this picture?"
    )
    ada.tap(await ada.hears("Hand in, or get help?"), "Post to the class")
    ada.tap(await ada.hears("Classmates and staff see a pseudonym."), "Send")
    posted = await ada.hears("Posted as")
    assert re.search(r"in this picture\?\n.*\.(jpg|png)", posted.text)


async def test_a_list_of_questions_with_pages_says_how_to_search(
    classroom: SoloClassroom, ada: Person
) -> None:
    linus = classroom.client.as_user(classroom.open_session("linus"))
    for number in range(PAGE_ITEMS + 1):
        await linus.post(
            f"thread-{number}",
            NewThread(text=f"Who leads term {number}?", audience=ThreadAudience.CLASS, named=True),
        )
    await enter(ada, "ada")
    ada.say("/questions")
    await ada.hears("To search, type /questions and a few words.")


async def test_a_long_question_that_telegram_splits_reaches_the_staff_whole(
    classroom: SoloClassroom, ada: Person, grace: Person
) -> None:
    await enter(ada, "ada")
    await enter(grace, "grace")
    lines = f"/ask instructor {LONG_QUESTION}".splitlines()
    for start in range(0, len(lines), 100):
        ada.say("\n".join(lines[start : start + 100]))
    await grace.hears("asks a question")
    grace.say("/questions Q1")
    await grace.hears("KeyError")
    thread = await classroom.client.as_user(await sign_in(classroom.client, "grace")).get(Thread, "Q1")
    assert [post.text for post in thread.posts] == [LONG_QUESTION]


async def test_a_button_holds_500_students_and_a_reply_returns_to_its_thread(
    classroom: SoloClassroom, server: BotApiServer, ada: Person
) -> None:
    root, linus = [classroom.client.as_user(classroom.open_session(name)) for name in ("root", "linus")]
    names = [f"Student Number{number:03}" for number in range(497)]
    rows = [RosterRow(username=f"student{name[-3:]}", display_name=name, role="student") for name in names]
    await root.import_roster("the-roster", rows)
    grace = Person(server, 2001)
    assignment = await set_assignment(grace)
    await enter(ada, "ada")
    grace.say(f"/outstanding {assignment}")
    grace.tap(await grace.hears("500 students"), "Send a message")
    await grace.hears("What is your message?")
    grace.say("Do you need help?")
    card = await grace.hears("can read the thread.")
    shown = " ".join(message.text for message in grace.messages())
    assert all(name.split()[1] in shown for name in names)

    await linus.submit("linus-hands-in", assignment, "Done.", ())
    classroom.seat("newcomer", "Newcomer", "student", "correct horse")
    grace.tap(card, "Send")
    await grace.hears("Sent to 500 students")
    assert len(await linus.threads(9)) == 1
    assert await classroom.client.as_user(classroom.open_session("newcomer")).threads(9) == []
    ada.say("Yes, with the proof.", reply_to=await ada.hears("Personal message from Grace"))
    assert "with the proof" in (await grace.hears("Ada has replied")).text
