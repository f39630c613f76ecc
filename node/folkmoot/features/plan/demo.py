"""Sample data for the demonstration council, Mill Street: an open plan with a gap."""

import time
from collections.abc import Mapping
from typing import Final

from folkmoot.runtime.demo import hooks
from folkmoot.runtime.demo.people import Neighbour, OperationBatch
from folkmoot_protocol.council.operations.plans import PlanOpen, PlanSay
from folkmoot_protocol.time_units import DAY_MS

_FIGURES: Final = {"Grace": [(3000, 0), (1200, 0)], "Omar": [(0, 1250), (0, 800)], "Tom": [(400, 1000), (0, 600)]}


@hooks.add_demo_data.implement
def add_demo_data(batch: OperationBatch, people: Mapping[str, Neighbour]) -> None:
    """Start a plan, which three neighbours answer."""
    now = time.time_ns() // 1_000_000
    words = ("Help at home next month", "Care (hours)\nCooked meals")
    plan = batch.sign_operation(people["Grace"], "plan.open", PlanOpen(0, 1, now + 14 * DAY_MS).data(), *words)
    for name, figures in _FIGURES.items():
        batch.sign_operation(people[name], "plan.say", PlanSay(plan, 1, figures, now).data(), needs=[plan])
