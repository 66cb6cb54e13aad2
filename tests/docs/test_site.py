"""The manual as a site: built once and strictly, and served by the web chat."""

import json
from dataclasses import replace
from pathlib import Path
from urllib.parse import unquote, urlsplit

import pytest
from lxml import html
from playwright.async_api import expect

from bot.tools.generate import full_registry
from bot.tools.manual import site
from bot.tools.manual.build import COMMAND_PAGES, BuildFailed, build
from bot.tools.manual.pages import command_pages, guides
from tests.bot.commands.chatting import Chat
from tests.bot.web.browser.tabs import PHONE, chromium, opened
from tests.bot.web.serving import PUBLIC, serving
from tests.docs.pages import DOCS, PAGES, headings
from tests.solo.classroom import seated

pytestmark = pytest.mark.slow


@pytest.fixture(scope="module")
def built(tmp_path_factory: pytest.TempPathFactory) -> Path:
    folder = tmp_path_factory.mktemp("manual") / "site"
    build(folder, strict=True)
    return folder


@pytest.fixture
def docs(tmp_path: Path) -> Path:
    (tmp_path / "docs" / "students").mkdir(parents=True)
    for name, text in {
        "index": "# Start",
        "students": "# Students\n[A](students/a.md) `/ask`\n\n<!-- pages -->\n[B](students/b.md)",
        "students/a": "# A\n```text\nada> /submit\n```",
        "students/b": "# B\n## Hand in\n`/submit`\n```text\nada> /submit A1\nSee /grades\n```",
        "privacy": "# Privacy",
    }.items():
        (tmp_path / "docs" / f"{name}.md").write_text(text, "utf-8")
    return tmp_path / "docs"


def test_the_site_has_the_anchors_of_github_and_every_link_resolves(built: Path) -> None:
    trees = {path: html.parse(path) for path in built.rglob("*.html")}
    anchors = {path: {"", *tree.xpath("//@id")} for path, tree in trees.items()}
    for page in PAGES:
        tree = trees[built / page.relative_to(DOCS).with_suffix(".html")]
        assert tree.xpath("//*[a[@class='headerlink']]/@id") == list(headings(page.read_text("utf-8")))
    links = {
        (path.parent, path.name + link if link.startswith("#") else link)
        for path, tree in trees.items()
        for link in tree.xpath("//a[not(starts-with(@href, 'http'))]/@href | //link/@href | //@src")
    }
    links |= {(built, link) for pages in command_pages(DOCS).values() for link in pages.values()}
    for folder, link in links:
        address = urlsplit(unquote(link))
        target = (folder / address.path).resolve()
        assert target.is_relative_to(built) and target.exists(), (folder, link)
        assert address.fragment in anchors.get(target, {""}), (folder, link)
    assert full_registry().commands.keys() <= anchors[built / "commands.html"]


def test_navigation_and_the_pages_of_commands_follow_from_the_markdown(docs: Path) -> None:
    names = {guide: [page.stem for page in pages] for guide, pages in guides(docs).items()}
    assert names == {"students": ["students", "b", "a"], "more": ["privacy"]}
    assert command_pages(docs) == {"submit": {"students": "students/b.html#hand-in"}}


def test_a_broken_anchor_fails_the_strict_build(docs: Path) -> None:
    (docs / "privacy.md").write_text("# Privacy\n[B](students/b.md#gone)", "utf-8")
    with pytest.raises(BuildFailed, match="gone"):
        build(docs.parent / "site", docs.parent, strict=True)


def test_a_clone_is_not_written_to_and_shows_markdown_if_the_build_fails(
    docs: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    first = site.load(docs.parent)
    assert "privacy.html" in first
    assert list(docs.parent.iterdir()) == [docs]
    monkeypatch.setattr("sys.executable", "false")
    plain = site.load(docs.parent)
    assert plain["privacy.md"] == b"# Privacy"
    assert json.loads(plain[COMMAND_PAGES]) == json.loads(first[COMMAND_PAGES])


@pytest.mark.parametrize("url", ["", "http://127.0.0.1:8080/", f"{PUBLIC}/"])
async def test_outside_the_browser_help_links_only_to_a_public_address(url: str) -> None:
    registry = full_registry()
    registry.services = replace(registry.services, web_url=url)
    reply = await Chat(registry).run("help")
    assert (f"{url}manual/" in reply.text.plain) == url.startswith(PUBLIC)


async def test_a_phone_follows_help_to_the_manual_and_searches_it(
    built: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(site, "PACKAGED", built)
    async with (
        seated() as classroom,
        serving(classroom.client, tmp_path, prefix="/class") as served,
        chromium() as browser,
        opened(browser, served.url, **PHONE) as tab,
    ):
        page, manual = tab.page, f"{served.url}manual/"
        await tab.sign_in("ada")
        reply = await tab.say("/help submit", "Usage")
        address = await reply.get_by_role("link", name="Open the manual").get_attribute("href")
        await page.goto(address)
        assert page.url == manual + command_pages(DOCS)["submit"]["students"]
        assert await page.evaluate("document.documentElement.scrollWidth") == PHONE["viewport"]["width"]

        await page.goto(f"{manual}instructors/assignments.html")
        assert await page.locator("article img").first.evaluate("(picture) => picture.naturalWidth") > 0
        assert await page.evaluate("document.documentElement.scrollWidth") == PHONE["viewport"]["width"]
        await tab.screenshot("manual-picture")

        await page.context.clear_cookies()
        await page.get_by_role("button", name="Search").click()
        await page.get_by_role("combobox").fill("how do I restore a xylophone backup?")  # an unknown word
        await page.locator("ol a[href*='/operators/'][href*='?h=']").first.click()
        await expect(page.locator("article mark", has_text="restore").first).to_be_visible()
        assert tab.problems == []

        other = await page.context.new_page()  # its errors are expected
        await other.goto(manual)
        assert await other.evaluate("fetch('../api/chat').then(() => 'read', () => 'refused')") == "refused"
