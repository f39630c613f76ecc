"""Tests of the script that splits the lists that people type or paste into a form."""

import json
import shutil
import subprocess
from pathlib import Path

import pytest

SCRIPT = Path(__file__).parents[3] / "node/web/static/base/typed_text.js"
LISTS = {
    "- Oak\n-  Ash\n-": ["Oak", "Ash"],
    "Oak\n• Ash\n•Elm": ["Oak", "Ash", "Elm"],
    "* [ ] Oak\n* [x] Ash": ["Oak", "Ash"],
    "1)\tOak\r\n\r\n2)\tAsh": ["Oak", "Ash"],
    "a. Oak\nb. Ash": ["Oak", "Ash"],
    "": [],
}
UNCHANGED = ["1. Mai\n8. Juni", "1. Stock\n2. Stock", "A. Smith\nB. Jones", "-5\n-10", "1.5 kg\n2.5 kg", "- less\nmore"]


@pytest.mark.skipif(shutil.which("node") is None, reason="`node` is not installed; it runs the script")
def test_only_the_signs_of_a_whole_list_are_dropped() -> None:
    expected = LISTS | {text: text.split("\n") for text in UNCHANGED}
    program = f"{SCRIPT.read_text('utf-8')}\nconsole.log(JSON.stringify({json.dumps([*expected])}.map(splitList)));"
    output = subprocess.check_output(["node", "--input-type=module"], input=program.encode())
    assert dict(zip(expected, json.loads(output), strict=True)) == expected
