"""Opens, fills in and confirms forms, in a page without a browser."""

from tests.bot.web.client import Json, Page, buttons_of, text_of

TASK = "a-task-of-a-place"
DUE, LATER = "2037-11-03 18:00", "2037-11-10 09:30"


async def begin(page: Page, press: str) -> Json:
    await page.post(press=press, task=TASK, blocks=True)
    await page.poll()
    return page.last


async def confirmed(page: Page, line: str) -> None:
    reply = await page.say(line)
    for button in buttons_of(reply):
        if (
            button["label"] in {"Confirm", "Release", "Give 0 points", "Withdraw"}
            and reply["kind"] != "saved"
        ):
            reply = await page.press(button["label"])
    assert reply["kind"] == "saved", (text_of(reply), buttons_of(reply))


def form_of(message: Json) -> Json:
    (form,) = (block for block in message["blocks"] if block["kind"] == "Form")
    return form


def column(message: Json, key: str) -> dict[str, str]:
    return {field["name"]: field[key] for field in form_of(message)["fields"] if field[key]}


async def submit(page: Page, message: Json, files: tuple[str, ...] = (), **words: str | None) -> Json:
    form = form_of(message)
    values = {name: word for name, word in words.items() if word}
    await page.post(line=f"/{form['command']}", values=values, pressedOn=message["id"], files=files)
    await page.poll()
    return page.last


async def with_assignment(room) -> Page:
    grace = await room.open("grace")
    await grace.say('/newassignment Sums 10 "2037-11-01 12:00" attempts=1 Add.')
    await grace.press("Confirm")
    return grace


async def send_from_page(page: Page, message: Json, **values: str) -> Json:
    form = form_of(message)
    values = dict(form["kept"]) | values
    await page.post(line=f"/{form['command']}", pressedOn=message["id"], values=values, blocks=True)
    await page.poll()
    return page.last
