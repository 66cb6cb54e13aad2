"""The scripts that the server sends mean the same as their sources."""

from __future__ import annotations

import json
import shutil
import subprocess
from pathlib import Path

import pytest

from bot.adapters.web import minifying
from bot.adapters.web.texts import PAGE
from tests.bot.web.browser.tabs import require

pytestmark = pytest.mark.slow

TYPESCRIPT = Path(__file__).parents[3] / ".ci/page/node_modules/typescript"
COMPARE = r"""
const ts = require(process.argv[1]);
function tree(text) {
  const file = ts.createSourceFile("a.js", text, ts.ScriptTarget.Latest);
  const nodes = [file.parseDiagnostics.length];
  ts.forEachChild(file, function visit(node) {
    const { line } = file.getLineAndCharacterOfPosition(node.end);
    nodes.push([node.kind, node.operator, line, node.text?.replace(/\n +/g, "\n")]);
    ts.forEachChild(node, visit);
  });
  return JSON.stringify(nodes);
}
const files = JSON.parse(require("fs").readFileSync(0, "utf8"));
for (const [name, source, sent] of files) if (tree(source) !== tree(sent)) console.log(name);
"""


def test_each_script_keeps_its_syntax_tree_and_its_line_numbers() -> None:
    node = shutil.which("node")
    require(node and TYPESCRIPT.exists(), "TypeScript is not installed. Run `npm ci` in .ci/page.")
    files = [
        (str(path), path.read_text("utf-8"), minifying.script(path.read_bytes()).decode())
        for path in PAGE.rglob("*.js")
        if path.parent.name != "vendor"
    ]
    command = [node, "-e", COMPARE, str(TYPESCRIPT)]
    compared = subprocess.run(command, input=json.dumps(files), capture_output=True, text=True, check=True)
    assert compared.stdout == ""
