"""Tests: at a terminal, a refusal names the item's state, advice works for its reader, and twins need a yes."""

import re

import pytest

from tests.support.federations.timing_story import play

OVER = r"\bover\b|ended|too late|no longer|closed|already|does not represent|"
NAMES = {
    "not yet": r"nothing found|no one|not been asked|not yet|decided once|does not|no offer",
    "decided": OVER + r"decided|adopted|in force",
    "rejected": OVER + r"rejected|not in force|not accepted",
    "ended": OVER + r"not in force|did not come into force|no decision|no offer",
    "withdrawn": OVER + r"withdr[ae]w",
    "open": r"has asked|wants to join|does not (represent|belong)",
}
"""The words with which a screen can name each state."""
INSIDERS = ("member", "delegate")


def describe(cell, last=None):
    end = (last or cell)["screen"].strip()[-160:]
    return (
        f"{cell['kind']}, {cell['state']}, {cell['role']}: {cell['line'][:50]} {last['line'] if last else ''} => {end}"
    )


def list_untrue(cells):
    return [
        describe(cell)
        for cell in cells
        if cell["role"] in INSIDERS
        and cell["end"] in ("refused", "usage")
        and not re.search(NAMES.get(cell["state"], NAMES["open"]), cell["screen"], re.IGNORECASE)
    ]


def list_refused_advice(cells):
    pairs = [(cell, hint) for cell in cells for hint in cell["hints"]]
    return [describe(cell, hint) for cell, hint in pairs if hint["end"] in ("refused", "usage")]


def list_silent(repeats):
    """A warning counts only if it comes before the last question, when the person can still say no."""
    warned = re.compile(r"(already|same thing|second).*\[y/N\]", re.DOTALL)
    return [f"{one['twice']}: {one['made']}" for one in repeats if one["made"] and not warned.search(one["screen"])]


def list_misled_applicants(cells):
    """List where an applicant is told to apply, or is refused as if she were a member."""
    wrong = re.compile("moot join|only its delegate can act")
    return [describe(cell) for cell in cells if cell["role"] == "applicant" and wrong.search(cell["screen"])]


@pytest.mark.long
def test_commands_that_come_early_late_or_twice_tell_the_truth(tmp_path):
    """This is one test, since each worker would play the story again for a shared fixture."""
    story = play(tmp_path)
    faults = {
        "failed at once": [one["twice"] for one in story.repeats if one["first"] and one["first"]["end"] != "done"],
        "names no state": list_untrue(story.cells),
        "advice is refused": list_refused_advice(story.cells),
        "misleads an applicant": list_misled_applicants(story.cells),
        "creates a twin silently": list_silent(story.repeats),
    }
    lines = [f"{law}: {fault}" for law, found in faults.items() for fault in found]
    assert not lines, "\n".join(lines)
