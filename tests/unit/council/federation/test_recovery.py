"""A federation with the usual waiting times recovers from the loss of a teller."""

import pytest

from folkmoot_protocol.council.epoch.signatures import sign_replacement
from tests.attacks.councils import new_tellers
from tests.attacks.valleys import DELEGATE, Valley
from tests.support.councils.real_charters import DAY, HOUR
from tests.support.councils.small_councils import build_epoch_operation

pytestmark = pytest.mark.slow


def ask_communes(valley, effect, delegates):
    """Let these delegates decide an effect, and return the ballot in which the communes answer."""
    before = set(valley.council.head.waiting())
    valley.move(effect, delegates)
    (subject,) = set(valley.council.head.waiting()) - before
    return valley.ask(subject)


def build_renaming(valley):
    charter = valley.council.charter
    return {"kind": "charter", "charter": {**charter.data(), "name": "Dale"}, "replaces": charter.digest()}


def test_rules_allow_four_tellers_again_within_eight_days():
    valley = Valley(4, profile="4")
    others = range(1, 4)
    remaining = valley.world.tellers[:3]
    valley.start_tellers(*remaining)
    lost_at = valley.world.clock
    valley.answer(ask_communes(valley, valley.rescue(0), others), others)
    valley.wait(6 * DAY)
    assert not valley.is_heard(0)
    valley.wait(DAY + 3 * HOUR)
    assert valley.is_heard(0)

    tellers = (*remaining, valley.communes[0].teller)
    change = new_tellers(valley.council, *tellers, profile="4")
    valley.answer(ask_communes(valley, change.data(), others), range(4))
    valley.wait(HOUR)
    assert {one.key for one in valley.council.head.tellers} == {one.key for one in tellers}
    assert valley.world.clock - lost_at < 8 * DAY


def test_only_the_new_teller_enacts_decisions_after_a_replacement():
    valley = Valley(3)
    old = valley.world.teller
    new = valley.communes[0].teller
    record = valley.council.compose_replacement(new_tellers(valley.council, new))
    people = [one.founder for one in valley.communes]
    signed = [(who.device(DELEGATE), sign_replacement(who.device_seed(DELEGATE), record.digest)) for who in people]
    valley.world.insert(build_epoch_operation(valley.council, record, signed, people[0].device_seed(DELEGATE)))
    valley.world.tellers = (new,)

    valley.start_tellers(old)
    valley.move(build_renaming(valley), range(3))
    assert valley.council.head.digest == record.digest
    valley.start_tellers(old, new)
    valley.wait()
    valley.endorse(range(3))
    assert valley.council.charter.name == "Dale"
