"""Test: a care co-op runs itself from phones, on real nodes, one of which has an earlier release."""

from pathlib import Path

import pytest

from tests.pages.co_op import committees, controls, money, plan, service
from tests.pages.co_op.earlier_node import expect_agreement, run_earlier_node
from tests.pages.co_op.fixture import CoOp, co_op  # noqa: F401  # pytest finds fixtures by name
from tests.warm_moot import PreloadedMoot

pytestmark = [pytest.mark.long, pytest.mark.slow]

STEPS = (
    money.pay_pledges,
    money.overspend_budget,
    committees.seat_a_worker,
    committees.let_the_affected_decide,
    service.end_a_bad_service,
    controls.limit_terms,
    controls.propose_on_roads,
    plan.close_a_gap,
    controls.choose_reviewer,
)
"""The steps that need the second commune come last, so that its node runs only then."""


def test_co_op_runs_itself_from_phones(co_op: CoOp, tmp_path: Path, warm_moot: PreloadedMoot) -> None:  # noqa: F811  # the fixture
    with run_earlier_node(co_op, tmp_path / "earlier", warm_moot) as earlier:
        for step in STEPS:
            step(co_op)
        # The earlier release also has to read back what it has stored.
        earlier.off()
        earlier.on()
        expect_agreement(co_op, earlier)
        expect_agreement(co_op, earlier, "Valley")
        plans = f"/v1/councils/{co_op.find_council('Hill')}/plans"
        knows_plan = [plan.TITLE in str(node.ask("GET", plans)) for node in (co_op.hill.hall, earlier)]
        assert knows_plan == [True, False], "the nodes run different programs"
