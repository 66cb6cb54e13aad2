"""Students get the pictures, includes, links and order of a synced course, and nothing else that way."""

import base64
import hashlib
import io
import json
from datetime import timedelta
from unittest.mock import AsyncMock, patch

import pptx
import pytest
from PIL import Image

from bot.client import (
    Assignment,
    AssignmentContent,
    LmsClient,
    LmsError,
    Material,
    NewMaterialWithdrawal,
    Scheduled,
    assignment_change,
)
from bot.core.declarations.confirmation import PREPARED
from bot.core.richtext import Span, Style
from tests.bot.client.intercepting import intercept
from tests.bot.commands.chatting import Chat, labels
from tests.bot.commands.conftest import Clock
from tests.bot.commands.sync.term_folder import Chats
from tests.bot.course_folder.folders import everything, pictures
from tests.bot.course_folder.syncing import check_export, exported_contents, request_id, synced
from tests.waiting import eventually

pytestmark = pytest.mark.slow

START = "start = 2026-10-26\n"
"""The tests run in week 2."""
TASKS = f'{START}[[assignment]]\nfile = "week*/task.md"\npoints = 10\ndue = "sun"\n'


async def can_download(chat: Chat, item_id: str, content: str) -> bool:
    try:
        await chat.lms.download(item_id, hashlib.sha256(content.encode()).hexdigest())
    except LmsError as error:
        if error.reason not in {"NO_SUCH_FILE", "NO_SUCH_ITEM", "WRONG_ROLE"}:
            raise
        return False
    return True


async def test_a_shared_picture_is_uploaded_once(chat: Chats) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    with patch.object(LmsClient, "upload", autospec=True, side_effect=LmsClient.upload) as upload:
        await synced(grace, {"a.md": "One ![](img/c.png)", "b.md": "Two ![](img/c.png)", "img/c.png": "oak"})
    assert [call.args[1] for call in upload.call_args_list] == ["a.md", "c.png", "b.md"]
    assert pictures(await ada.run("materials", which="M2")) == [b"oak"]


async def test_an_export_starts_again_if_a_listed_item_is_gone(chat: Chats) -> None:
    grace = await chat("grace")
    await synced(grace, {"course.toml": START, "week5/a.md": "Herons"})
    with pytest.raises(LmsError) as gone:
        await grace.lms.get(Scheduled, "P99")
    replies = [gone.value, await grace.lms.get(Scheduled, "P1")]
    with pytest.MonkeyPatch.context() as meanwhile:
        intercept(meanwhile, "get", Scheduled, AsyncMock(side_effect=replies))
        files = await exported_contents(grace)
    assert files["week5/a.md"] == b"Herons"


async def test_the_text_after_a_chunk_with_backticks_in_its_options_is_not_code(chat: Chats) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    page = '```{r, fig.cap="`x`"}\nplot(x)\n```\nA **tall** tree ![](img/c.png)'
    await synced(grace, {"a.Rmd": page, "img/c.png": "oak"})
    assert pictures(await ada.run("materials", which="M1")) == [b"oak"]
    assert "A tall tree" in (await ada.lms.get(Material, "M1")).text


async def test_a_page_has_its_pictures_includes_and_links_also_after_an_export(chat: Chats) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    files = {
        "course.toml": TASKS,
        "week1/notes.md": "# Input\n![A tree](img/a%20b.png){width=50%}\n\n"
        "```{figure} /figs/c.*\nCaption\n```\n"
        "{{< include ../parts/intro.md >}}\n{% include gone.md %}\n"
        "See [loops](../week2/notes.html#top), {doc}`this <../week2/task>`, [later](../week3/notes.md).",
        "week1/img/a b.png": "tree",
        "figs/c.png": "curve",
        "figs/d.png": "dots",
        "parts/intro.md": 'Welcome. <img src="/figs/d.png">',
        "week2/notes.md": "# Loops\nRepeat.",
        "week2/task.md": "# Count\nUse `range` for 2**3 and 2**4,\nin C:\\_a\\.b.\n![](../figs/c.png)",
        "week3/notes.md": "# Lists\n![](../figs/d.png)",
    }
    assert "with intro.md, a b.png, c.png, d.png; Missing in the text: gone.md" in await synced(grace, files)
    assert "Change (1)" in await synced(grace, files | {"week1/img/a b.png": "oak"})
    await check_export(grace)
    await synced(grace, await exported_contents(grace))

    page = await ada.run("materials", which="M1")
    assert pictures(page) == [b"oak", b"curve", b"dots"]
    assert all(each in page.text.plain for each in ("A tree", "Caption", "Welcome.", "gone.md is missing"))
    assert labels(page) == ["Loops", "Count", "Materials"]
    task = await ada.run("assignments", assignment="A1")
    assert pictures(task) == [b"curve"]
    assert Span("range", Style.CODE) in task.text.spans
    assert "2**3 and 2**4,\nin C:\\_a\\.b." in task.text.plain


@pytest.mark.parametrize(
    ("page", "others"),
    [
        ("<!-- ![](a.png) -->", {"week1/a.png": "SECRET"}),
        (
            "::: {.solution}\n![](a.png)\n{{< include b.md >}}\n:::",
            {"week1/a.png": "SECRET", "week1/b.md": "SECRET"},
        ),
        ("![](solution.png) ![](../week3/a.png)", {"week1/solution.png": "SECRET", "week3/a.png": "SECRET"}),
        ("Text.", {"week1/solution.md": "![](a.png)", "week1/a.png": "SECRET"}),
        ("Text.", {"week1/solution.md": '{% include "my b.py" %}', "week1/my b.py": "SECRET"}),
        ('```{r, include=FALSE}\ninclude_graphics("a.png")\n```', {"week1/a.png": "SECRET"}),
        ('```{r}\n#| eval: false\ninclude_graphics("a.png")\n```', {"week1/a.png": "SECRET"}),
        ('```{r, echo=F}\nif (key) {\ninclude_graphics("a.png")\n}\n```', {"week1/a.png": "SECRET"}),
        ('```{r, child="b.Rmd", eval=params$solutions}\n```', {"week1/b.Rmd": "SECRET"}),
        ("Text.", {"week1/a.tex": r"Add. \begin{solution}\input{b}\end{solution}", "week1/b.tex": "SECRET"}),
        ('{% include solution_figure.html src="a.png" %}', {"week1/a.png": "SECRET"}),
        ('<!-- {% include figure.html src="a.png" %} -->', {"week1/a.png": "SECRET"}),
        ("The [solution](a.png).", {"week1/a.png": "SECRET"}),
        ("Text.", {"course.toml": f'{TASKS}instructions = "![](/a.png)"', "a.png": "SECRET"}),
        ("Text.", {"week3/notes.md": "![](../a.png)", "a.png": "SECRET"}),
        ("{{< include ../week3/notes.md >}}\n{{< include ../week3/task.md >}}", {"week3/notes.md": "SECRET"}),
        (
            "{{< include ../x/a.md >}}",
            {"x/a.md": "Shown. <!-- SECRET ![](/x/b.png) -->", "x/b.png": "SECRET"},
        ),
        ("```{literalinclude} ../x/a.py\n:lines: 1\n```", {"x/a.py": "shown\nSECRET"}),
        ("![](../course.toml) ![](../x.csv) ![](.a.png)", {"x.csv": "SECRET", "week1/.a.png": "SECRET"}),
        (
            "![](../mine/a.png)\n{{< include ../x/a.md >}}",
            {"mine/a.png": "SECRET", "x/a.md": "{{< include ../x/a.md >}}"},
        ),
    ],
)
async def test_no_picture_or_include_reveals_anything(chat: Chats, page: str, others: dict[str, str]) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    course = {"course.toml": f'ignore = ["mine"] # SECRET\n{TASKS}', "week1/notes.md": f"Hello.\n\n{page}"}
    later = {"week3/task.md": "# Later\nSECRET ![](SECRET.png)", "week3/SECRET.png": "of the task"}
    await synced(grace, course | later | others, *(["publish week1/notes.md"] if "solution_" in page else []))
    shown = await everything(ada)
    assert "Hello." in shown
    assert "SECRET" not in shown
    assert await can_download(grace, "A1", "of the task")
    assert not await can_download(ada, "A1", "of the task")


async def test_the_verb_include_in_a_hidden_part_holds_back_no_file(chat: Chats) -> None:
    page = "Hello.\n\n<!-- We include self-loops, as helpers.py shows. -->"
    listed = await synced(await chat("grace"), {"week1/lab.md": page, "week1/helpers.py": "SIZE = 4\n"})
    assert "week1/helpers.py" in listed
    assert "Held back" not in listed


async def test_latex_html_and_chunks_without_echo_have_their_figures(chat: Chats) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    pages = {
        "1.tex": "\\graphicspath{{old/}{figs/}}\\begin{document}See \\includegraphics<2>[scale=2]\n{a}"
        "\\includegraphics{figs/b.png} % \\includegraphics{c}\n\\end{document}",
        "2.html": '<p>See <img src="figs/a.png"><IMG alt="" SRC=figs/b.png><!-- <img src="figs/c.png"> -->',
        "3.qmd": 'See\n\n```{r}\n#| echo: false\nx <- "SECRET"\nknitr::include_graphics("figs/a.png")\n```\n'
        "```{r}\n#| child: 4.qmd\n```",
        "4.qmd": '```{r child="5.qmd"}\n```',
        "5.qmd": '```{r, echo=FALSE}\ninclude_graphics(\n  path = "figs/b.png")\n```',
    }
    await synced(grace, pages | {f"figs/{name}.png": name for name in "abc"})
    shown = [pictures(await ada.run("materials", which=each, text=1)) for each in ("M1", "M2", "M3")]
    assert shown == [[b"a", b"b"]] * 3
    assert "SECRET" not in await everything(ada)


async def test_a_site_has_the_figures_and_notes_of_its_templates_without_its_layout(chat: Chats) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    page = (
        """Trees{%include sidenote.html id="n" note='50% are "oaks"' %} grow."""
        """{% include marginfigure.html url="assets/a.png" description="If $$x > 1$$" %} Slowly.\n"""
        """{% include figure.liquid path='b.png' zoomable=true %}\n"""
        """Type `{% include figure.html src="c.png" %}`.\n{% include end.md %}"""
    )
    layout = dict.fromkeys(("_config.yml", "_includes/end.md", "_layouts/a.html", "fonts/a.svg"), "Goodbye")
    await synced(grace, layout | {"trees/index.md": page, "assets/a.png": "a", "trees/b.png": "b"})
    (material,) = await ada.lms.get_all(Material)
    shown = await ada.run("materials", which=material.id)
    assert pictures(shown) == [b"a", b"b"]
    for text in ('Trees (50% are "oaks") grow. Slowly.', "If x > 1", 'src="c.png"', "Goodbye"):
        assert text in shown.text.plain


async def test_latex_keeps_the_meaning_of_formulas_and_names_its_drawings(chat: Chats) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    expected = {
        r"Call \texttt{solve} \textsf{twice}.": "Call solve twice.",
        r"$\mbox{minimize }\|x\|$": "minimize ‖x‖",
        r"$\frac{a}{b}c = \frac{n}{2}$": "(a/b)c = n/2",
        r"$2\frac{1}{2}$": r"2\frac{1}{2}",  # a mixed number, or a product
        r"\underline\texttt{Root} $\sqrt\frac{a}{b}$": "Root √(a/b)",
        "``Force'' -- $f''(x) = a--b$": "“Force” – f''(x) = a--b",
        r"$\overline{A+B}$": r"\overline{A+B}",
        r"$\underbrace{a+b}_c$": r"\underbrace{a+b}_c",
        r"$A\xrightarrow{f}B$": r"A\xrightarrow{f}B",
        r"\begin{tikzpicture}\draw (0,0) node {$b$};\end{tikzpicture}": "cannot show TikZ.\nb",
    }
    await synced(grace, {"notes.tex": "\n\n".join(expected)})
    shown = (await ada.run("materials", which="M1")).text.plain
    for text in expected.values():
        assert text in shown


async def test_instructions_lose_a_picture_that_an_edit_hides(chat: Chats) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    task = {"course.toml": TASKS, "week2/task.md": "# Draw\n![](a.png) ![](my%20data.png)"}
    await synced(grace, task | {"week2/a.png": "result", "week2/my data.png": "data"})
    text = "<!-- ![](a.png) --> ![](my%20data.png)"
    old = await grace.lms.get(Assignment, "A1")
    change = assignment_change("A1", 0, AssignmentContent(old.title, text, 10, old.due, old.rules))
    await grace.lms.change_assignment(request_id(), change)
    assert not await can_download(ada, "A1", "result")
    assert await can_download(ada, "A1", "data")


async def test_a_picture_goes_with_its_page_and_follows_the_answers(chat: Chats) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    files = {"notes.md": "See ![](solution.png)", "solution.png": "salt"}
    for answer, is_shown in (("publish", True), ("private", False), ("publish", True)):
        await synced(grace, files, f"{answer} solution.png")
        assert await can_download(ada, "M1", "salt") is is_shown
    assert len(await ada.lms.get_all(Material)) == 1

    new = grace.attach("notes.md", b"Look: ![](solution.png)")
    assert (
        "Missing in the text"
        in (await grace.run("upload", notify=False, file=(new,), replaces="M1")).text.plain
    )
    assert not await can_download(ada, "M1", "salt")
    await synced(grace, files)
    assert pictures(await ada.run("materials", which="M1")) == [b"salt"]
    await grace.lms.post(request_id(), NewMaterialWithdrawal(material_id="M1"))
    assert not await can_download(ada, "M1", "salt")


async def test_pictures_open_with_their_week_and_reach_the_next_term(chat: Chats, clock: Clock) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    texts = {"week3/notes.md": "See ![](a.png)", "week3/task.md": "# Draw\n![](a.png)"}
    await synced(grace, texts | {"course.toml": TASKS, "week3/a.png": "tree"})
    (waiting,) = await grace.lms.get_all(Scheduled)
    assert await can_download(grace, waiting.id, "tree")
    assert not await can_download(ada, waiting.id, "tree")
    clock.pass_by(timedelta(weeks=1))
    await eventually(lambda: ada.lms.get_all(Material))
    assert pictures(await ada.run("materials", which="M1")) == [b"tree"]

    clock.pass_by(timedelta(weeks=1))
    starts = clock() + timedelta(weeks=9)
    values = {"ending": "Autumn", "term": "Spring", "starts": starts, "began": starts - timedelta(weeks=12)}
    await grace.run("newterm", **values, **{PREPARED: (await grace.preview("newterm")(values)).prepared})
    assert await can_download(grace, "A2", "tree")
    assert await can_download(ada, "A1", "tree")


async def test_an_uploaded_notebook_has_its_plots_and_finds_other_uploads(chat: Chats) -> None:
    def png(content: bytes) -> dict[str, str]:
        return {"image/png": base64.b64encode(content).decode()}

    plot = {"cell_type": "code", "source": "plot()", "outputs": [{"data": png(b"plot")}, {"text": ["42\n"]}]}
    hidden = {**plot, "metadata": {"tags": ["remove-output"]}, "outputs": [{"data": png(b"hidden")}]}
    text = {
        "cell_type": "markdown",
        "source": "![](attachment:a.png) ![](img/b.png)",
        "attachments": {"a.png": png(b"a")},
    }
    grace, ada = await chat("grace"), await chat("ada")
    for name, content in (
        ("lab.ipynb", json.dumps({"cells": [text, plot, hidden]}).encode()),
        ("b.png", b"b"),
    ):
        await grace.run("upload", notify=False, file=(grace.attach(name, content),))
    page = await ada.run("materials", which="M1")
    assert pictures(page) == [b"a", b"b", b"plot"]
    assert Span("42", Style.QUOTE) in page.text.spans
    await grace.lms.post(request_id(), NewMaterialWithdrawal(material_id="M2"))
    assert "The picture img/b.png is missing." in (await ada.run("materials", which="M1")).text.plain


async def test_documents_and_scans_open_as_the_original(chat: Chats) -> None:
    grace, ada, scan = await chat("grace"), await chat("ada"), io.BytesIO()
    Image.new("L", (9, 9)).save(scan, "PDF")
    shown = await synced(
        grace, {"a.rtf": r"{\rtf1 Clocks drift.}", "board.jpg": "chalk", "c.pdf": scan.getvalue()}
    )
    assert "board.jpg: only for download" in shown
    assert "c.pdf: looks like a scan" in shown
    document = await ada.run("materials", which="M1")
    assert ([file.name for file in document.files], labels(document)) == (
        ["a.rtf"],
        ["Read the text", "Materials"],
    )
    assert "Clocks drift." in (await ada.run("materials", which="M1", text=1)).text.plain
    assert pictures(await ada.run("materials", which="M2")) == [b"chalk"]


async def test_the_text_of_slides_has_each_title_once(chat: Chats) -> None:
    grace, ada, deck = await chat("grace"), await chat("ada"), pptx.Presentation()
    bodies = {"Clocks:": "", "Myths": "🕐 " + "It is so. " * 50 + "Always.", "Facts": "They drift."}
    for title, body in bodies.items():
        slide = deck.slides.add_slide(deck.slide_layouts[1])
        slide.shapes.title.text, slide.placeholders[1].text = title, body
    deck.save(content := io.BytesIO())
    files = dict.fromkeys(("a.pptx", "week9/b.pptx"), content.getvalue())
    await synced(grace, {"course.toml": 'start = "today"', **files})
    shown = (await ada.run("materials", which="M1", text=1)).text.plain
    assert shown.split("\n\n")[1:-1] == ["Clocks:", "Myths", bodies["Myths"], "Facts", "They drift."]
    (later,) = await grace.lms.get_all(Scheduled)
    assert (await grace.lms.get(Scheduled, later.id)).headings == (await ada.lms.get(Material, "M1")).headings


async def test_the_current_week_comes_first_and_has_its_tasks(chat: Chats) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    paths = ("week1-input/a", "week2/10", "week10/b", "week3/c", "labs/d", "labs/e", "map", "week3/f")
    files = {f"{path}.mp3": path for path in paths} | {
        "week2/task.md": "# Count\nTo ten.",
        "week2/q.txt": "Two?\n* 2\n- 3",
    }
    files["course.toml"] = (
        f'{TASKS}[[material]]\nfile = "*/*.mp3"\nopens = "now"\n[[quiz]]\nfile = "week2/q.txt"\ndue = "fri"'
    )
    await synced(grace, files)
    await synced(grace, files | {"week2/9.mp3": "added later"})
    await grace.run(
        "upload", title="Extra", topic="Woche 2", notify=False, file=(grace.attach("x.mp3", b"x"),)
    )
    assert labels(await ada.run("materials")) == [
        "Week 2",
        "map",
        "Week 1: input",
        "Week 3",
        "Week 10",
        "labs",
    ]
    week = await ada.run("materials", which="Week 2")
    assert labels(week) == ["Week 2: 9", "Week 2: 10", "Extra", "Week 2: q", "Count", "Materials"]
    assert labels(await ada.run("materials", beside="M1")) == ["d", "e", "Materials"]
