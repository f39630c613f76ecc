"""Counting signers first never changes what is decided."""

import random

import pytest

from folkmoot_protocol.council.epoch.open_motions import OpenMotions
from folkmoot_protocol.council.epoch.signer_tally import SignerTally
from tests.support.councils.concurrent_logs import simultaneous_assents
from tests.support.councils.conflicting_decisions import RIVALS
from tests.support.councils.council_steps import play_steps
from tests.support.councils.operation_delivery import build_replica


def list_previews(village):
    """Return `(may_decide, is_due, effects)` after each operation."""
    council, previews = build_replica(village.founding, []), []
    for envelope in village.here[0]:
        council.insert(envelope, verified=True)
        preview = council.fold.unabsorbed.preview()
        previews.append((council.fold.unabsorbed.may_decide(), preview.is_due, list(preview.effects)))
    return previews


@pytest.mark.parametrize("seed", range(3))
def test_the_shortcuts_agree_with_the_full_computation(seed, monkeypatch):
    draw = random.Random(seed).randrange
    village = play_steps([(draw(len(RIVALS)), 0, draw(256), draw(256), draw(256)) for _ in range(25)], among=RIVALS)
    previews = list_previews(village)
    assert {is_due or bool(effects) for may_decide, is_due, effects in previews if not may_decide} == {False}
    monkeypatch.setattr(OpenMotions, "_count_fewest_needed", lambda self, motion: 0)
    assert list_previews(village) == previews


def test_a_decision_is_not_missed_if_assents_are_added_before_their_motion():
    council = simultaneous_assents(3)[0].council
    facts = council.fold.unabsorbed.fresh(council.heads())
    assert SignerTally(council.head, facts).may_decide
    assert SignerTally(council.head, reversed(facts)).may_decide
