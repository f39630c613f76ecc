"""Tests of how soon an applicant's page learns of her admission. Its script runs in Node.js, on a simulated clock."""

import json
import re
import shutil
import subprocess
from itertools import pairwise
from pathlib import Path

import pytest

pytestmark = pytest.mark.skipif(shutil.which("node") is None, reason="`node` is not installed; it runs the script")

SCRIPT = Path(__file__).parents[3] / "node/folkmoot/web/static/joining/admission_pending.js"
BROWSER = """
let now = 0;
const attempts = [];
const setTimeout = (then, ms) => ((now += ms), then());
const document = { hidden: isHidden, getElementById: () => null, addEventListener() {} };
const location = { pathname: "/" };
const findPageChallenge = () => null;
const forgetMembersPages = async () => {};
const go = () => {};
const isGone = async () => false;
async function signIn() {
  attempts.push(now / 1000);
  if (attempts.length % 10 === 0) throw new Error("The connection was lost.");
  if (now < 3600000) throw { rule: "asked", message: "Thank you." };
}
"""


@pytest.mark.parametrize(("is_hidden", "longest_pause"), [(False, 5), (True, 300)])
def test_an_applicants_page_asks_often_only_while_she_watches(is_hidden: bool, longest_pause: int) -> None:
    script = re.sub(r"(?m)^import .*", "", SCRIPT.read_text("utf-8"))
    program = f"const isHidden = {json.dumps(is_hidden)};{BROWSER}{script}"
    program += 'await wait({}, {}, ""); console.log(JSON.stringify(attempts));'
    attempts = json.loads(subprocess.check_output(["node", "--input-type=module"], input=program.encode()))
    assert max(later - earlier for earlier, later in pairwise(attempts)) == pytest.approx(longest_pause)
