"""Messages from Telegram's editor for lists, tables and formulas."""

import pytest
from telegram import Update

from bot.adapters.telegram.incoming import Edits, incoming_of
from bot.adapters.telegram.rich_messages import with_rich_message_read

PHOTO = [{"file_id": "p", "file_unique_id": "p", "width": 1, "height": 1}]


def part(kind, text=None, **fields):
    return {"type": kind, **fields} | ({"text": text} if text else {})


def item(*blocks, **fields):
    return {"label": "•", "blocks": list(blocks)} | fields


def update(*blocks, kind="message"):
    chat, rich = {"id": 7, "type": "private"}, {"blocks": list(blocks)}
    message = {"message_id": 3, "date": 1, "chat": chat, "rich_message": rich}
    return Update.de_json(with_rich_message_read({"update_id": 1, kind: message}))


FISH = part("paragraph", "Fish")
NESTED = item(FISH, part("list", items=[item(FISH, has_checkbox=True, is_checked=True)]), label="1.", value=1)


@pytest.mark.parametrize(
    ("block", "text"),
    [
        (
            part("paragraph", ["x", part("superscript", "2"), " is ", part("bold", ["big"])]),
            "x^(2) is **big**",
        ),
        (part("heading", part("mathematical_expression", expression="a_{1}")), "$a_{1}$"),
        (part("paragraph", part("url", "here", url="https://a.test")), "here (https://a.test)"),
        (part("mathematical_expression", expression="E = P t"), "$$E = P t$$"),
        (part("pre", "if a:\n  b()", language="python"), "```python\nif a:\n  b()\n```"),
        (part("list", items=[NESTED]), "1. Fish\n   - [x] Fish"),
        (
            part("table", cells=[[{"text": "a"}, {}], [FISH, FISH]]),
            "| a |  |\n| --- | --- |\n| Fish | Fish |",
        ),
        (part("details", summary="Why", blocks=[FISH, part("divider"), FISH]), "Why\nFish\n\nFish"),
        (part("of_a_later_version", part("sparkling", "Fish")), "Fish"),
    ],
)
def test_the_words_are_read_also_after_an_edit(block, text):
    assert incoming_of([update(block)], "telegram", "bot").text == text
    assert Edits().incoming_of(update(block, kind="edited_message"), "telegram").text == text


def test_the_files_arrive_under_different_names():
    photos = [part("photo", photo=PHOTO, caption={"text": "A heron"}), part("photo", photo=PHOTO)]
    essay = part("document", document={"file_id": "d", "file_unique_id": "d", "file_name": "essay.pdf"})
    incoming = incoming_of([update(part("collage", blocks=photos), essay)], "telegram", "bot")
    assert incoming.text == "A heron"
    assert [file.name for file in incoming.files] == ["photo-300.jpg", "photo-301.jpg", "essay.pdf"]
