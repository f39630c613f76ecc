"""Tests of the npm package: it must sign exactly as the test vectors say, both from its folder and from the packed
file.
"""

import json
import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest

import scripts.npm
from folkmoot.engine.serialization.key_offers import DeviceOffer
from folkmoot.views.schemas import OperationAnswer
from scripts.npm import assemble, pack
from scripts.typescript_types import TOOLS, run_tool
from tests.support.nodes.example_programs import EXAMPLES, check_delegate_app
from tests.vectors.make import FOLDER

pytestmark = pytest.mark.skipif(shutil.which("node") is None, reason="`node` is not installed; the package is for it")


def check_package(folder: Path) -> None:
    """Run the npm package's test vectors in a folder where it is installed."""
    shutil.copy(Path(__file__).with_name("package.mjs"), folder)
    done = subprocess.run(["node", "package.mjs", FOLDER], cwd=folder, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr[-4000:]
    assert not done.stderr
    output = json.loads(done.stdout)
    assert DeviceOffer.parse(output["offer"]).membership == b"\x11" * 32
    types = (folder / "node_modules" / "folkmoot" / "index.d.ts").read_text()
    assert output["exports"] == sorted(re.findall(r"(?m)^export (?:function|class) (\w+)", types))
    example = re.search(
        r"```js\n// ([^\n]+)\n(.*?)```", (folder / "node_modules/folkmoot/README.md").read_text(), re.DOTALL
    )
    assert example is not None
    (folder / example[1]).write_text(example[2])
    output = subprocess.run(["node", example[1]], cwd=folder, capture_output=True, text=True, check=True).stdout
    assert output.startswith("bafyrei")


def test_bundlers_find_all_modules(tmp_path: Path) -> None:
    """Bundlers include the modules that are imported by name, and files that are only read from disk are left out.

    Only programs, which run in Node.js, import its modules.
    """
    assemble(tmp_path / "folkmoot")
    files = {str(path.relative_to(tmp_path / "folkmoot")): path.read_text() for path in tmp_path.rglob("*.js")}

    def follow(first: str) -> set[str]:
        found, todo = set(), [first]
        while todo:
            name = todo.pop()
            if name not in found:
                found.add(name)
                own = "" if name.startswith(("vendor/", "node:")) else files[name]
                todo += [os.path.normpath(one) for one in re.findall(r"(?:from |import\()\"([^\"]+)\"", own)]
        return found

    in_browsers, in_programs = follow("index.js"), follow("program.js")
    assert in_browsers <= files.keys()
    assert {name for name in in_browsers | in_programs if not name.startswith("node:")} == files.keys()
    assert not [name for name, text in files.items() if "import.meta" in text]


def test_signed_bytes_can_be_sent_with_fetch() -> None:
    """`fetch` rejects a plain `Uint8Array` in TypeScript 5.9 and later, since another thread could share its bytes."""
    types = (Path(scripts.npm.__file__).parent / "javascript" / "index.d.ts").read_text()
    return_types = re.findall(r"(?m)^export function \w+\(.*\): (.+);$", types)
    assert len(return_types) > 10
    assert not [name for name in return_types if "Uint8Array" in name]


def test_fields_have_the_names_of_the_specification(tmp_path: Path) -> None:
    assemble(tmp_path / "folkmoot")
    table = re.search(r"KINDS = (.*);", (tmp_path / "folkmoot" / "kinds.js").read_text())[1]
    fields = {kind: one["shape"][0]["fields"] for kind, one in json.loads(table).items()}
    assert "from" in fields["topic.idea"]
    assert "for" in fields["proxy.cast"]


@pytest.mark.slow
def test_package_matches_the_vectors(tmp_path: Path) -> None:
    (tmp_path / "node_modules").mkdir()
    assemble(tmp_path / "node_modules" / "folkmoot")
    check_package(tmp_path)


@pytest.mark.long
@pytest.mark.skipif(shutil.which("npm") is None, reason="`npm` is not installed")
@pytest.mark.skipif(not (TOOLS / "json2ts").exists(), reason="`make npm` and `make lint` install the generator")
@pytest.mark.usefixtures("preloaded_commands")
def test_package_installs_from_the_packed_file(tmp_path: Path) -> None:
    archive = pack(tmp_path / "made")
    clean = tmp_path / "clean"
    clean.mkdir()
    (clean / "package.json").write_text('{"private": true}')
    result = subprocess.run(
        ["npm", "install", "--offline", "--no-audit", "--no-fund", archive],
        cwd=clean,
        capture_output=True,
        text=True,
        check=False,
    )
    assert result.returncode == 0, result.stderr
    check_package(clean)
    # The types are generated with each package. They must match today's API, and reject the program's mistakes.
    types = (clean / "node_modules" / "folkmoot" / "api.d.ts").read_text()
    declared = types.split("export interface OperationAnswer {")[1].split("\n}")[0]
    assert tuple(re.findall(r"(?m)^  (\w+)\??:", declared)) == OperationAnswer.__struct_fields__
    shutil.copy(Path(__file__).with_name("typed_program.mts"), clean)
    shutil.copy(EXAMPLES / "delegate.mjs", clean)
    (clean / "node.d.ts").write_text("declare const process: { argv: string[] };")  # instead of @types/node
    files = ("typed_program.mts", "delegate.mjs", "node.d.ts")
    checked = run_tool("tsc", "--strict", "--checkJs", "--noEmit", "--module", "nodenext", *files, folder=clean)
    assert checked.returncode == 0, checked.stdout
    check_delegate_app("node", "delegate.mjs", folder=clean)
