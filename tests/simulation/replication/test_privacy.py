"""Tests that the oracle of privacy notices a leak in any form."""

from random import Random

import pytest

from folkmoot_protocol.log.operation import Content
from tests.support.replication.log_writing import ADA, EVE, comment, council_of

from .privacy import PrivacyOracle
from .violation import BrokenLaw


@pytest.mark.parametrize("leak", ["operation", "text", "middle of a file"])
def test_a_leak_is_found_although_its_receiver_is_admitted_later(leak):
    world = council_of(ADA)
    text = "The key of the hall is under the third pot."
    file = Content(b"s" * 16, Random(0).randbytes(100_000))
    id = comment(world, ADA, text, file)
    leaks = {
        "operation": world.said[-1].bare().encode(),
        "text": text.encode(),
        "middle of a file": file.data[50_000:60_000],
    }
    oracle = PrivacyOracle(world.said)
    oracle.record(ADA.node, EVE.node, "any", id)
    oracle.check()
    oracle.record(ADA.node, EVE.node, "any", leaks[leak])
    oracle.admit(EVE)
    with pytest.raises(BrokenLaw, match="privacy"):
        oracle.check()
