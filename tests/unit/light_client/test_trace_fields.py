"""The specification names what covers each field of a trace, and of a survey's sum."""

import re
from pathlib import Path
from typing import get_args, get_type_hints

from folkmoot_protocol.council.operations.surveys import SurveySum
from folkmoot_protocol.light_client.trace import Trace
from folkmoot_protocol.light_client.trace_leg import TracedBallot, TraceLeg

SPECIFICATION = Path(__file__).parents[3] / "docs" / "spec" / "federation.md"
EPOCH_FIELDS = ("record", "signatures", "roll")


def test_table_names_every_field_once():
    (row,) = get_args(get_type_hints(TraceLeg)["epochs"])
    assert len(get_args(row)) == len(EPOCH_FIELDS)
    groups = {
        "": Trace.__struct_encode_fields__,
        "leg.": TraceLeg.__struct_encode_fields__,
        "epoch.": EPOCH_FIELDS,
        "ballot.": TracedBallot.__struct_encode_fields__,
        "sum.": SurveySum.__struct_encode_fields__,
    }
    table = SPECIFICATION.read_text().partition("**What covers each field.**")[2].split("\n\n")[1]
    named = [name for line in table.splitlines() for name in re.findall("`(.*?)`", line.split("|")[1])]
    assert sorted(named) == sorted(prefix + name for prefix, names in groups.items() for name in names)
