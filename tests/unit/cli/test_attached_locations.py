"""Commands and both libraries clean what they attach. A file that cannot be cleaned needs a yes or an option."""

import json
import shlex
import shutil
from functools import partial
from zipfile import ZIP_STORED

import pytest

from folkmoot import Refused
from folkmoot.runtime.demo.village import PASSPHRASE
from scripts.npm import assemble
from tests.support.files.located_files import LATITUDE, build_photo, embed_in_pdf, pack
from tests.support.harness.dialogues import converse
from tests.support.nodes.example_programs import QUICK, export_key, run_program
from tests.support.nodes.homes import Home
from tests.support.nodes.preloaded_people import preloaded_people

pytestmark = pytest.mark.slow

DOCUMENT = pack({"word/media/image1.jpeg": build_photo()}, ZIP_STORED)
EVIDENCE = embed_in_pdf(build_photo())
PROGRAM = """
import { readFileSync } from "node:fs";
import { Program } from "./package/program.js";
const program = await Program.open(process.argv[2]);
const attach = (name, options) => program.sign("talk.open", { title: name, files: [readFileSync(name)] }, options).catch((error) => error.rule);
console.log(JSON.stringify([await attach("a.docx"), await attach("a.pdf"), await attach("a.pdf", { allowLocation: true })]));
program.close();
"""


@pytest.fixture(scope="module")
def mill(real_time_moot):
    with preloaded_people(real_time_moot, "ana") as (ana,):
        yield ana, ana.at(ana.found("Mill", **QUICK))


@pytest.fixture(autouse=True)
def files(tmp_path):
    (tmp_path / "a.docx").write_bytes(DOCUMENT)
    (tmp_path / "a.pdf").write_bytes(EVIDENCE)


def read_file(program, operation):
    """Return the attachment that follows the operation's one text."""
    return program.client.download(f"/v1/councils/{program.council}/operations/{operation}/contents/1")


def check_attached(program, document, evidence):
    assert LATITUDE in DOCUMENT
    assert read_file(program, document).startswith(b"PK")
    assert LATITUDE not in read_file(program, document)
    assert read_file(program, evidence) == EVIDENCE


def test_a_person_is_asked_and_a_script_needs_the_option(mill, real_time_moot, tmp_path):
    ana, program = mill
    home = Home(ana.home)
    moot = partial(home.moot, passphrase=PASSPHRASE)
    document = moot("propose", "Roof", "--talk", "--attach", str(tmp_path / "a.docx"), "--json").json["talk"]
    comment = ("comment", document, "--text", "See.", "--attach", str(tmp_path / "a.pdf"))
    refused = moot(*comment, "--yes")
    assert (refused.code, "add --allow-location" in refused.err) == (1, True)
    check_attached(program, document, moot(*comment, "--allow-location", "--json").json["comment"])
    for reply, code in (("", 1), ("y", 0)):
        asked = converse(real_time_moot, home, shlex.join([*comment, "--dry-run"]), reply)
        assert (asked.code, "a.pdf: This file may reveal" in asked.screen) == (code, True)


def test_a_python_program_needs_the_option(mill):
    _, program = mill
    with pytest.raises(Refused, match="pass allow_location=True"):
        program.sign("talk.open", title="Wall", files=[EVIDENCE])
    evidence = program.sign("talk.open", title="Wall", files=[EVIDENCE], allow_location=True)
    check_attached(program, program.sign("talk.open", title="Door", files=[DOCUMENT]), evidence)


@pytest.mark.skipif(shutil.which("node") is None, reason="`node` is not installed; the package is for it")
def test_a_javascript_program_needs_the_option(mill, tmp_path):
    ana, program = mill
    assemble(tmp_path / "package")
    (tmp_path / "app.mjs").write_text(PROGRAM)
    key = export_key(ana, program.council, tmp_path / "app.key")
    done = run_program("node", "app.mjs", key, folder=tmp_path, home=ana.home)
    assert done.returncode == 0, done.stderr
    document, refusal, evidence = json.loads(done.stdout)
    assert refusal == "file-place"
    check_attached(program, document, evidence)
