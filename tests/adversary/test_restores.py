"""Federations converge after restores, and the laws notice each check for resuming that is taken out."""

from inspect import getsource
from textwrap import dedent

import pytest

from folkmoot_protocol.council.federation.carried_epochs import CarriedEpochPool, _is_signed_by_tellers
from folkmoot_protocol.council.federation.seat_votes import Standpoints
from folkmoot_protocol.council.federation.seats import absorb_carried_epochs
from folkmoot_protocol.light_client.epoch_link import read_resumed_epochs
from tests.support.harness.repetitions import repetitions

from .restores import play_restores

SAFETY, REPAIR, VOTE = "only its tellers move a seat", "a commune gets its seat back", "the last word counts"
REMOVALS = {
    "no change of tellers": (read_resumed_epochs, '== "tellers"', "is None", SAFETY, 9),
    "same tellers": (_is_signed_by_tellers, "(tip.profile, tip.tellers)", "(tip.profile, link.tellers)", SAFETY, 0),
    "following first": (CarriedEpochPool.onwards, "link.previous != tip.digest", "0", SAFETY, 78),
    "believed": (CarriedEpochPool.onwards, "link.digest == believed", "False", REPAIR, 0),
    "can be believed": (CarriedEpochPool.replaces, "self.links[epoch][0].resumes", "", REPAIR, 0),
    "presses": (absorb_carried_epochs, "step.resumes", "False", REPAIR, 2),
    "stays in the pool": (CarriedEpochPool.ahead, "in found)", "in found if not link.resumes)", REPAIR, 79),
    "order of standpoints": (Standpoints.add, "epoch is None", "True", VOTE, 9),
    "lost devices": (Standpoints._build_standpoint, "device not in devices", "False", VOTE, 9),
}
"""A check -> its function, its source, what replaces that, the law that then breaks, and the first seed to try."""


@pytest.mark.parametrize("seeds", repetitions([range(3), range(3, 10), range(10, 500)], quick=1, long=0), ids=str)
def test_no_restore_breaks_a_law(seeds):
    broken = [outcome.describe() for outcome in map(play_restores, seeds) if outcome.broken]
    assert not broken, "\n".join(broken)


@pytest.mark.long
@pytest.mark.parametrize("name", REMOVALS)
def test_a_removed_check_is_noticed(name, monkeypatch):
    function, check, instead, law, first = REMOVALS[name]
    source, names = dedent(getsource(function)), dict(function.__globals__)
    assert source.count(check) == 1
    exec(source.replace(check, instead), names)  # the project's own source
    with monkeypatch.context() as patch:
        patch.setattr(function, "__code__", names[function.__name__].__code__)
        seed = next((seed for seed in range(first, first + 300) if law in play_restores(seed).laws), None)
    assert seed is not None
    assert not play_restores(seed).broken
