"""Holds the exit codes and piped fields of the most used commands as they are at 5c5c4252, since scripts read them."""

import re
import shlex
from pathlib import Path

import pytest

from tests.support.nodes.homes import PASSPHRASE, PATIENCE, run_in_thread
from tests.support.nodes.two_computers import SPANS

VARYING = {
    "LONG_ID": r"bafy\w{55}",
    "ID": r"bafy\w{11}",
    "KEY": r"did:key:\w+",
    "NODE": r"12D3\w+",
    "TICKET": r"moot1\w+",
    "TIME": r"\d{4}-\d\d-\d\d \d\d:\d\d( [A-Z+-][A-Z\d:+-]+)?",
}
SIGN = "--passphrase-fd"
WAIT = f"--wait --seconds {PATIENCE} {SIGN}"
STEPS = [
    ("show", 1, []),
    (f"council found --name Mill --min 1 --reason few {shlex.join(SPANS)} {SIGN}", 0, None),
    ("council list", 0, ["Mill  ID  1 member"]),
    ("council show", 0, None),
    ("council roll", 0, ["ana  KEY  ID  1 device"]),
    ("council epochs", 0, ["TIME  *"]),
    ("council tellers", 0, None),
    ("key list", 0, ["ana  KEY"]),
    ("device list", 0, ["ana, membership LONG_ID  device KEY (here)", "ana, membership LONG_ID  node NODE"]),
    (f"invite {SIGN}", 0, ["TICKET"]),
    (f"join nonsense {SIGN}", 1, []),
    ("admit", 0, None),
    (f"propose Soup --text Hot. {SIGN}", 0, None),
    (f"comment Soup --text Good. {SIGN}", 0, None),
    (f"amend Soup --text Warm. {SIGN}", 0, None),
    ("show", 0, ["ID  Soup  ana  TIME  *"]),
    ("show Missing", 1, []),
    (f"assent Soup {WAIT}", 0, None),
    ("motion list --all", 0, ["ID  effective  ana  *"]),
    ("minutes", 0, ["*", "  moot minutes ID"]),
    ("council epochs", 0, ["TIME  *", "TIME  *"]),
    (f"ballot open Ferry --in 30d {WAIT}", 0, None),
    ("ballot list", 0, ["ID  Ferry  TIME  *"]),
    ("ballot show Ferry", 0, None),
    ("ballot cast", 2, []),
    (f"ballot cast Ferry perhaps {SIGN}", 1, []),
    (f"ballot cast Ferry yes {SIGN}", 0, None),
    (f"motion charter --name Barn {WAIT}", 0, None),
    ("seat list", 0, None),
    ("mandate list", 0, None),
    ("mandate check", 0, None),
    ("endorse", 0, None),
    ("hours list", 0, None),
    ("till list", 0, None),
    ("rota list", 0, None),
    ("verify", 0, None),
    ("certificate verify missing", 1, []),
    ("node status", 0, None),
]
"""Each command, its exit code, and its rows. Sentences may be reworded: `*` is one such field, None a whole output."""


@pytest.mark.slow
def test_exit_codes_and_piped_fields_stay_the_same(tmp_path: Path) -> None:
    differences = []
    with run_in_thread(tmp_path / "home") as running:
        running.home.person("ana")
        for command, code, rows in STEPS:
            words = shlex.split(command.removesuffix(SIGN))
            done = running.home.moot(*words, passphrase=PASSPHRASE if command.endswith(SIGN) else None)
            output = done.out
            for name, pattern in VARYING.items():
                output = re.sub(pattern, name, output)
            expected = "".join(re.escape(row).replace(r"\*", r"\S+( \S+)*") + "\n" for row in rows or ())
            if done.code != code or (rows is not None and not re.fullmatch(expected, output)):
                differences.append(f"moot {command}: exit code {done.code}\n{output}{done.err}")
    assert not differences, "\n".join(differences)
