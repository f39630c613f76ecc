"""Restate the rounds of a budget vote in money that exists.

The signed rounds count what is left of the voters' shares. Some rules raise these shares beyond the budget, and some
then spend the rest without charging anyone, so the shares can hold more than there is.
"""

from collections.abc import Mapping
from fractions import Fraction
from typing import Any


def list_budget_rounds(settings: Mapping[str, Any], result: Mapping[str, Any]) -> list[dict[str, Any]]:
    """Return a result's rounds, in which `left` is what remains of the budget, and no `funds` exceed that.

    A project whose supporters' shares held more than the rest of the budget also gets `cost`.
    """
    left = Fraction(settings["budget"])
    rounds = [dict(round) for round in result["rounds"]]
    for round in rounds:  # The purchases come first.
        if "left" in round:
            left -= Fraction(settings["costs"][round["project"]])
            round["left"] = left
        elif "funds" in round and Fraction(round["funds"]) > left:
            round["funds"] = left
            round["cost"] = settings["costs"][round["project"]]
    return rounds
