"""The phones' scripts accept every list of changes that the node writes, and only for its own two texts."""

import json
import random
import shutil
import subprocess
import unicodedata
from pathlib import Path

import pytest

from node.texts.changes import compare_texts
from node.texts.stacked_marks import limit_stacked_marks
from node.web import static_files
from node.web.server.script_bundle import bundle_script

pytestmark = pytest.mark.skipif(shutil.which("node") is None, reason="`node` is not installed")

WORDS = ["dogs", "Members pay", "10", "1.5", "euros.", "quiet!", "…", "花园", "。", "สวนที่", "حديقة", "*very*", ":"]
WORDS += ["\u200f", "\u200b", "\ufeff", "\xa0", " ", "👩‍🌾", "The shed stays locked. Keys hang inside.", "x" * 70]
BREAKS = [
    "\r\n",
    "\n\n",
    "\n# Allowed\n",
    "\n## Banned\n",
    "\n- ",
    "\n  - ",
    "\n1. ",
    "\n> ",
    "\nAll:\n",
    "\n§ 3 Fees\n",
]


def write_pieces(chance, most):
    return [
        chance.choice(BREAKS) if chance.random() < 0.2 else chance.choice(WORDS) + chance.choice([" ", " ", ""])
        for _ in range(chance.randint(0, most))
    ]


def build_case(seed):
    """Return a text, an edited one, and their changes as a phone reads them from a page."""
    chance = random.Random(seed)
    pieces = write_pieces(chance, 50)
    before = "".join(pieces)
    for _ in range(3):
        start = chance.randint(0, len(pieces))
        pieces[start : start + chance.randint(0, 3)] = write_pieces(chance, 3)
    rows = [
        {
            "spans": [[span.start, span.stop] for span in (one.old, one.new)],
            "parts": one.parts,
            "places": [[*filter(None, (place.section, place.after))] for place in (one.origin, one.place) if place],
        }
        for one in compare_texts(before, "".join(pieces)).changes
    ]
    return before, "".join(pieces), rows


def compare_each(function, cases):
    scripts = {path.name: path.read_text() for path in Path(static_files.__file__).parent.glob("static/text_*.js")}
    scripts["main.js"] = (
        f'import {{ {function} }} from "./text_comparison.js";\n'
        f"console.log(JSON.stringify({json.dumps(cases)}.map((one) => {function}(...one))));"
    )
    script = bundle_script("main.js", scripts)
    result = subprocess.run(["node", "--input-type=module"], input=script, text=True, capture_output=True, check=True)
    return json.loads(result.stdout)


@pytest.mark.slow
def test_only_true_changes_are_accepted():
    true = [build_case(seed) for seed in range(300)]
    false = [(before, after.replace("10", "100", 1), rows) for before, after, rows in true if "10" in after]
    assert compare_each("areAllChanges", true + false) == [True] * len(true) + [False] * len(false)


@pytest.mark.slow
def test_stacked_accents_are_accepted_as_a_phone_reads_them_from_a_page():
    chance, marks = random.Random(0), "\u0301\u0302\u0313\u0323\u0334\u0345\u05b8\u05bc\u05c1\u0e35\u0e48\u20e3"
    signed = [chance.choice("eשωท") + "".join(chance.choices(marks, k=count % 12)) for count in range(300)]
    cases = [(unicodedata.normalize("NFC", limit_stacked_marks(text)), text) for text in signed]
    assert compare_each("isSameText", cases) == [True] * len(cases)
