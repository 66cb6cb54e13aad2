"""The forms for signing in, joining and a new password."""

import pytest
from playwright.async_api import expect

from tests.bot.web.browser.devices import kept_by
from tests.bot.web.browser.tabs import PHONE
from tests.world import PEOPLE

pytestmark = pytest.mark.asyncio(loop_scope="module")

WRONG, NEW = "a mistyped secret", "a brand new secret"


def stored_by(site) -> bytes:
    return b"".join(path.read_bytes() for path in site.folder.rglob("*") if path.is_file())


async def test_a_visitor_signs_in_with_one_form_and_no_password_is_kept(site, caplog) -> None:
    await site.stop()
    await site.start(demo=False)
    tab = await site.open()
    form = tab.page.get_by_role("form", name="Sign in")
    username = form.locator("[autocomplete=username]")
    password = form.locator("[type=password][autocomplete=current-password]")
    await expect(username).to_be_focused()
    await expect(tab.button("Join with a code")).to_be_in_viewport()
    await tab.check_screen("sign-in")
    await username.fill("ada")
    await password.fill(WRONG)
    await password.press("Enter")
    await expect(form.get_by_role("alert")).to_have_text("Wrong user name or password.")
    await expect(tab.replies()).to_have_count(1)
    await expect(tab.box).to_be_visible()
    assert WRONG not in await kept_by(tab)

    await password.fill(PEOPLE["ada"].password)
    await form.get_by_role("button", name="Sign in").click()
    await expect(tab.overview).to_be_visible()
    kept = await kept_by(tab) + caplog.text + stored_by(site).decode(errors="ignore")
    assert "Welcome, Ada" in kept
    assert WRONG not in kept
    assert PEOPLE["ada"].password not in kept

    await tab.say("/logout", "Signed out.")
    await expect(password).to_be_empty()
    await tab.say("/whoami", "You are not signed in")
    await expect(form).to_have_count(0)
    await tab.replies("Signed out.").get_by_role("button", name="Sign in").click()
    await expect(password).to_be_empty()


@pytest.mark.long
async def test_a_password_is_changed_in_one_form_which_can_be_corrected(site) -> None:
    ada = await site.open("ada", **PHONE)
    await ada.say("/password", "current password")
    form = ada.page.locator("form.new-password")
    current, new = (form.locator(f"[autocomplete={kind}-password]") for kind in ("current", "new"))
    await expect(form.locator("[autocomplete=username]")).to_have_value("ada")
    await ada.check_screen("new-password-phone")
    await current.fill(WRONG)
    await new.fill("the first idea for one")
    await ada.press("Save password", "The old password")
    await expect(ada.button("Save password")).to_be_enabled()
    await current.fill(PEOPLE["ada"].password)
    await new.fill(NEW)
    await ada.press("Save password", "Password changed")
    assert (await site.client.login("ada", NEW)).user.username == "ada"
    assert NEW not in await kept_by(ada)
