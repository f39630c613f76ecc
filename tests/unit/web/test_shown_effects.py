"""Phones have words for every decision, and pages can be translated."""

import json
import re
import shutil
import subprocess
from pathlib import Path

import pytest

from folkmoot_protocol.ids import format_operation_id
from tests.support.federations.endorsing_federations import found_named_commune
from tests.support.pages.page_client import open_pages

ROOT = Path(__file__).parents[3]
NODE = ROOT / "node" / "folkmoot"
KINDS = dict(re.findall(r"(?m)^([^:\n]+): (.*)", (ROOT / "tests/unit/council/operations/kinds.txt").read_text()))
LIST_WORDLESS = """
import { isDeciding } from "./sending/deciding_kinds.js";
import { RECEIPTS } from "./words/receipt_words.js";
import { DECIDING } from "./second_opinion/saved_operations.js";
console.log(...JSON.parse(process.argv[1]).filter((kind) => isDeciding(kind) && !(RECEIPTS.has(kind) && DECIDING.has(kind))));
"""


@pytest.mark.slow
@pytest.mark.skipif(shutil.which("node") is None, reason="`node` is not installed")
def test_every_deciding_kind_has_a_sentence(tmp_path):
    scripts = shutil.copytree(NODE / "web/static", tmp_path / "static")
    (scripts / "package.json").write_text('{"type": "module"}')
    names = json.dumps([*KINDS, "ballot.unknown"])
    command = ["node", "--input-type=module", "--eval", LIST_WORDLESS, names]
    assert subprocess.check_output(command, cwd=scripts, text=True).split() == ["ballot.unknown"]


def test_only_codes_and_recovery_words_forbid_translation():
    tags = [tag for path in NODE.rglob("*.html") for tag in re.findall(r'<[^<]*translate="no"', path.read_text())]
    allowed = re.compile(r'<(samp|code|input|textarea|ol class="words|p class="compared"|b class="(digits|host-name)")')
    assert tags
    assert [tag for tag in tags if not allowed.match(tag)] == []


def test_no_option_takes_its_value_from_words_that_may_be_translated():
    tags = [tag for path in NODE.rglob("*.html") for tag in re.findall(r"<option\b[^<]*", path.read_text())]
    assert tags
    assert [tag for tag in tags if "value=" not in tag] == []


@pytest.mark.slow
@pytest.mark.trio
async def test_a_copy_with_a_subject_does_not_keep_members_from_agreeing(tmp_path):
    mill = found_named_commune("Mill", 5)
    world, (ada, ben, cleo, dan, _) = mill.world, mill.people
    text, versions = world.proposal(ada, "A bench", "By May."), []
    for who, matter in ((ben, ""), (cleo, "water")):
        id = world.say(who, "proposal.amend", {"proposal": text, "replaces": text, "text": 0}, (text,), texts=("Now.",))
        world.move(who, {"kind": "adopt", "proposal": text, "version": id, "matter": matter}, (text, id))
        versions.append(format_operation_id(id))
    async with open_pages(tmp_path, world) as pages:
        page = await pages.page(dan, f"/p/{format_operation_id(text)}?text={versions[0]}")
        assert f'data-act="agree" data-what="{versions[0]}"' in page
        assert (await pages.press(dan, f"/agree/{versions[0]}", {"matter": ""}))[0] == 200
