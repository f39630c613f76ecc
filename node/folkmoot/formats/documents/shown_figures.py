"""Turn the figures of a signed result into those that people read.

Where member councils can share their votes, the single transferable vote multiplies all weights by a *scale*.
"""

from collections.abc import Mapping
from fractions import Fraction
from typing import Any, Final

from folkmoot_protocol.counting.stv import VOTE_UNIT
from folkmoot_protocol.light_client.tally import STV_SCALE

_WEIGHT_KEYS: Final = frozenset({"cast", "exhausted", "grades", "pairwise", "paths", "sums", "votes"})
"""The fields of a round that hold sums of weights."""


def find_scale(record: Mapping[str, Any]) -> int:
    """Return `BallotTerms.scale` from a signed record, since a certificate lacks the roll that decides it.

    Without a scale, the count with one vote each cannot have more votes than voters.
    """
    first = (record.get("equal", record["result"]).get("rounds") or [{}])[0]
    is_scaled = "quota" in first and sum(map(int, first["votes"])) > record["voted"] * VOTE_UNIT
    return STV_SCALE if is_scaled else 1


def divide_stages(result: Mapping[str, Any], scale: int) -> dict[str, Any]:
    """Return a result with the votes and the quota of each stage divided by `scale`, and rounded down."""
    if scale == 1 or "quota" not in (result.get("rounds") or [{}])[0]:
        return dict(result)
    return {**result, "rounds": [_divide_stage(stage, scale) for stage in result["rounds"]]}


def _divide_stage(stage: Mapping[str, Any], scale: int) -> dict[str, Any]:
    return {
        **stage,
        **{key: int(stage[key]) // scale for key in ("exhausted", "lost", "quota")},
        "votes": [int(votes) // scale for votes in stage["votes"]],
        "transfers": [[option, int(votes) // scale] for option, votes in stage["transfers"]],
    }


def round_weights(result: Mapping[str, Any]) -> dict[str, Any]:
    """Return a result whose fractions of votes are written with two decimals: `3.08` for `37/12`."""
    rounds = [
        {key: _round_all(value) if key in _WEIGHT_KEYS else value for key, value in round.items()}
        for round in result["rounds"]
    ]
    return {**result, "rounds": rounds}


def _round_all(value: Any) -> Any:
    if isinstance(value, list):
        return [_round_all(one) for one in value]
    return format_weight(value) if isinstance(value, str) else value


def format_weight(weight: Fraction | str) -> str:
    """Format a sum of weights, with two decimals unless it is whole."""
    exact = Fraction(weight)
    hundredths = round(exact * 100)
    return str(exact) if exact.denominator == 1 else f"{hundredths // 100}.{hundredths % 100:02d}"
