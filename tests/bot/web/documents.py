"""Files for the tests of the panel, and a classroom that is filled without the chat."""

import base64
import io
import json
from datetime import UTC, datetime, timedelta
from uuid import uuid4

import docx
from PIL import Image

from bot.client import AssignmentRules, File, LmsClient, NewMaterial, NewScheduledMaterial
from documents.screening import instructions_digest
from tests.world import sign_in

NOTES = r"""# Clocks

A clock never goes back, so $C(a) < C(b)$ if **a** is *before* b. Call `__init__`, or __init__ with 2*3*4.

## The rule

$$
C_j = \max(C_j, t) + 1
$$

\begin{align} x &= \frac{1}{2} \\ y &= \sqrt{x} \end{align}

1. Send
   - with the time
2. Receive

> Time is an order.

| event | time |
|---|--:|
| send | 1 |

```python
def tick(clock):
    return clock + 1
```

![A plot](plot.png) ![Elsewhere](https://example.org/pixel.png)

See [the paper](https://example.org/paper), [the rule](#the-rule) and [sorting](sort.py).
"""
SORT = '"""Sorts."""\n\n\ndef sort(items):\n    # in place\n    items.sort(key=lambda each: each + 1)\n'
SCRIPT = "<script>document.title = 'ran'; console.error('ran')</script>"
DRAWING = f'<svg xmlns="http://www.w3.org/2000/svg" width="80" height="40">{SCRIPT}<circle r="30"/></svg>'
HOSTILE = f"""# Hostile

{SCRIPT}

<img src=x onerror="console.error('ran')"> <a href="javascript:alert(1)">tag</a>
<b onclick="alert(1)">bold</b>

[one](javascript:alert(1)) [two](JaVaScRiPt:alert(1)) <javascript:alert(1)> [three](data:text/html,x)
[four](&#106;avascript:alert(1)) [five](//example.org) ![six](javascript:alert(1)) ![seven](data:text/html,x)

$\\href{{javascript:alert(1)}}{{x}}$ $\\includegraphics{{https://example.org/x.png}}$ $$x \\label{{input}}$$
"""


def png(size=(240, 120)) -> bytes:
    output = io.BytesIO()
    Image.new("RGB", size, "teal").save(output, "PNG")
    return output.getvalue()


def report() -> bytes:
    """A Word file of two pages. Its plot is cropped to half of its width, and its second page has a table."""
    document = docx.Document()
    document.add_paragraph("Count the herons").add_run("Seventeen").font.hidden = True
    plot = document.add_picture(io.BytesIO(png()))._inline.find(".//{*}blip")
    plot.addnext(plot.makeelement(plot.tag.replace("blip", "srcRect"), {"r": "50000"}))
    document.add_comment(document.paragraphs[0].runs[0], "Ask Linus")
    document.add_page_break()
    document.add_table(1, 1).cell(0, 0).text = "Herons nest in colonies."
    document.save(saved := io.BytesIO())
    return saved.getvalue()


def notebook(*cells: str | tuple) -> str:
    """A text is a Markdown cell. A tuple is code, followed by the data of its outputs."""

    def cell(content):
        if isinstance(content, str):
            return {"cell_type": "markdown", "metadata": {}, "source": content}
        outputs = [{"output_type": "display_data", "metadata": {}, "data": data} for data in content[1:]]
        return {"cell_type": "code", "metadata": {}, "source": content[0], "outputs": outputs}

    return json.dumps({"nbformat": 4, "metadata": {}, "cells": [*map(cell, cells)]})


LAB = notebook(
    r"$\newcommand{\R}{\mathbb{R}}$ Let $x \in \R$.",
    ("import pandas", {"text/html": f"<table><tr><th>n</th></tr><tr><td>7{SCRIPT}</td></tr></table>"}),
    ("plot()", {"image/png": base64.b64encode(png()).decode()}, {"image/svg+xml": DRAWING}),
    ("run()", {"text/html": SCRIPT}, {"application/javascript": "console.error('ran')"}),
    ("print(42)", {"text/plain": "42"}, {"text/latex": "$x^2$", "text/plain": "x**2"}),
)


def in_days(days: int) -> datetime:
    return datetime.now(UTC) + timedelta(days=days)


class Course:
    """Each method returns the id of the new item."""

    def __init__(self, client: LmsClient) -> None:
        self._client = client
        self._sessions: dict[str, LmsClient] = {}

    async def of(self, username: str) -> LmsClient:
        if username not in self._sessions:
            self._sessions[username] = self._client.as_user(await sign_in(self._client, username))
        return self._sessions[username]

    async def publish(self, name: str, content: str | bytes, title: str = "") -> str:
        (file,) = await self._upload("grace", {name: content})
        grace = await self.of("grace")
        approving = grace.approving([file.sha256])
        return (await approving.post(str(uuid4()), NewMaterial(title=title or name, file=file))).item.id

    async def schedule(self, name: str, content: str) -> str:
        (file,) = await self._upload("grace", {name: content})
        new = NewMaterial(title=name, file=file)
        return (
            await (await self.of("grace")).post(
                str(uuid4()), NewScheduledMaterial(at=in_days(3), material=new)
            )
        ).item.id

    async def assign(self, instructions: str = "Sort.", files: dict | None = None, **rules) -> str:
        rules = AssignmentRules(files=await self._upload("grace", files or {}), **rules)
        grace = await self.of("grace")
        approving = grace.approving(
            [instructions_digest(instructions), *(each.sha256 for each in rules.files)]
        )
        receipt = await approving.add_assignment(str(uuid4()), "Sorting", instructions, 20, in_days(7), rules)
        return receipt.item.id

    async def hand_in(self, username: str, assignment: str, files: dict, text: str = "") -> str:
        stored = await self._upload(username, files)
        return (await (await self.of(username)).submit(str(uuid4()), assignment, text, stored)).item.id

    async def _upload(self, username: str, files: dict) -> tuple[File, ...]:
        lms = await self.of(username)
        contents = {name: each.encode() if isinstance(each, str) else each for name, each in files.items()}
        return tuple(
            [await lms.upload(name, "application/octet-stream", each) for name, each in contents.items()]
        )
