"""The scripts that the server sends mean the same as their sources."""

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
import { json } from "node:stream/consumers";
import { SourceTextModule } from "node:vm";
import { API } from "typescript/sync";
using parser = new API();
function tree(text) {
  new SourceTextModule(text); // throws for a syntax error, and runs nothing
  using parsed = parser.createSourceFile("/a.ts", text); // in a .js file, JSDoc would become nodes
  const [file, nodes] = [parsed.sourceFile, []];
  file.forEachChild(function visit(node) {
    const { line } = file.getLineAndCharacterOfPosition(node.end);
    nodes.push([node.kind, node.operator, line, node.text?.replace(/\n +/g, "\n")]);
    node.forEachChild(visit);
  });
  return JSON.stringify(nodes);
}
const files = await json(process.stdin);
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
    changed = [("sign", "-a", "+a"), ("text", "'a  b'", "'a b'"), ("line", "a;\nb", "a;b")]
    command = [node, "--experimental-vm-modules", "--input-type=module", "-e", COMPARE]
    printed = subprocess.check_output(
        command, input=json.dumps(files + changed), cwd=TYPESCRIPT.parents[1], text=True
    )
    assert printed.split() == [name for name, _, _ in changed]
