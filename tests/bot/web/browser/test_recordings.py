"""A recording with its captions in Chromium."""

import struct

import pytest
from playwright.async_api import expect

from tests.bot.web.browser.conftest import Site
from tests.bot.web.browser.tabs import PHONE
from tests.bot.web.documents import Course
from tests.solo.real_tutor import real_tutor

pytestmark = pytest.mark.asyncio(loop_scope="module")

GREY_FRAME = bytes.fromhex("1002009d012a100010000047088585889984880202000c0d6000fec3e000")
HERONS = "Herons wait in shallow water for fish."
WORDS = dict.fromkeys(range(0, 300, 20), "Let us look at the next slide, which has another bird.")
WORDS |= {20: "Write &lt;b&gt; for bold.", 200: HERONS}
CAPTIONS = "WEBVTT\n\n00:00.000 -> 00:01.000\nDamaged.\n" + "".join(
    f"\n{start // 60}:{start % 60}.000 --> {start // 60}:{start % 60 + 19}.000\n{words}\n"
    for start, words in WORDS.items()
)


def webm(seconds: int) -> bytes:
    """A grey video with one frame in each second."""

    def part(tag: str, *contents: bytes) -> bytes:
        return bytes.fromhex(tag) + b"\1" + sum(map(len, contents)).to_bytes(7) + b"".join(contents)

    info = part(
        "1549a966", part("2ad7b1", (10**6).to_bytes(3)), part("4489", struct.pack(">d", seconds * 1000))
    )
    size = part("e0", part("b0", b"\x10"), part("ba", b"\x10"))
    track = part("ae", part("d7", b"\1"), part("83", b"\1"), part("86", b"V_VP8"), size)
    frame = part("a3", b"\x81\0\0\x80", GREY_FRAME)
    clusters = [part("1f43b675", part("e7", (second * 1000).to_bytes(4)), frame) for second in range(seconds)]
    return part("1a45dfa3", part("4282", b"webm")) + part(
        "18538067", info, part("1654ae6b", track), *clusters
    )


async def test_a_recording_gets_captions_resumes_and_opens_at_the_tutors_quote(site: Site) -> None:
    material = await Course(site.client).publish("birds.webm", webm(300), "Birds")
    grace = await site.open("grace", fragment=f"#materials/{material}")
    await grace.view_button("Add captions").click()
    await expect(grace.page.get_by_role("button", name="Publish", exact=True)).to_be_visible()
    file = {"name": "captions.vtt", "mimeType": "text/vtt", "buffer": CAPTIONS.encode()}
    await grace.page.locator("#task input[type=file]").first.set_input_files(file)
    await grace.page.get_by_role("button", name="Publish", exact=True).click()
    await expect(grace.page.get_by_text("captions.vtt, line 3").locator("visible=true").first).to_be_visible()
    await expect(grace.reader).to_contain_text(HERONS)
    await grace.screenshot("recording-staff")

    ada = await site.open("ada", fragment=f"#materials/{material}", **PHONE)
    video = ada.page.locator("video:visible")
    await expect(video).to_have_js_property("duration", 300)
    await ada.page.get_by_role("button", name="Play from 0:20").click()
    await expect(video).to_have_js_property("paused", False)
    shown = await video.evaluate("(video) => video.textTracks[0].cues[1].getCueAsHTML().textContent")
    assert shown == "Write <b> for bold."
    await video.evaluate("(video) => { video.pause(); video.currentTime = 130; }")
    await expect(ada.page.locator(".transcript [aria-current]")).to_contain_text("2:00")
    await ada.page.reload()
    await expect(video).to_have_js_property("currentTime", 130)
    await ada.check_screen("recording")
    await ada.page.locator(".transcript:visible").evaluate("(box) => box.scrollTo(0, 0)")
    for size in ({"width": 700, "height": 375}, PHONE["viewport"]):
        await ada.resize(size)
        await expect(ada.page.locator(".transcript [aria-current]")).to_be_in_viewport(ratio=0.9)

    await ada.page.get_by_role("button", name="Leave full screen").click()
    site.classroom.set_tutor(real_tutor)
    await ada.say("/ask tutor Where do herons wait for fish?", "at 3:20")
    await ada.click("Open “Birds”")
    await expect(ada.panel.locator("video")).to_have_js_property("currentTime", 200)
    await expect(ada.panel.locator("mark")).to_be_in_viewport()
    await ada.screenshot("recording-source")

    await ada.page.evaluate(f"location.hash = 'materials/{material}/t45'")
    await expect(video).to_have_js_property("currentTime", 45)
    await ada.resize({"width": 700, "height": 375})
    await ada.page.get_by_role("button", name="Find in this file").click()
    await ada.page.keyboard.type("shallow")
    await expect(ada.page.locator(".whole").get_by_text(HERONS)).to_be_in_viewport()
    await expect(video).to_be_in_viewport(ratio=0.9)
    await ada.screenshot("recording-sideways")


@pytest.mark.long
async def test_only_a_file_that_would_replace_the_recording_gets_a_question(site: Site) -> None:
    material = await Course(site.client).publish("birds.webm", webm(1), "Birds")
    grace = await site.other("grace")
    reply = await grace.say(
        "/upload", blocks=True, files=[await grace.upload("birds.vtt", CAPTIONS.encode())]
    )
    assert "Added captions to" in str(reply)
    notes = await grace.upload("birds.txt", b"Herons.")
    reply = await grace.say(f"/upload notify=no replaces={material}", blocks=True, files=[notes])
    assert "would replace the recording" in str(reply)
