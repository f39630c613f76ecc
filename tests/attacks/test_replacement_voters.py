"""Members without a vote cannot help a minority of the voters to replace the tellers."""

from dataclasses import replace

import pytest

from folkmoot_protocol.council.charter import ASSEMBLY_RULES, NEWEST_RULES, SHARES_RULES
from folkmoot_protocol.council.epoch.signatures import count_needed_signers
from folkmoot_protocol.council.membership.roll import SeatStatus
from folkmoot_protocol.council.operation_outcomes import InsertedOperation, RivalEpoch
from tests.attacks.councils import sign_new_teller
from tests.support.councils.former_tellers import LAST_WITHOUT_DOOR
from tests.support.councils.small_councils import broken_rule
from tests.vectors.door_cases import SIX, DoorCases, found_with_four_voters


def test_a_replacement_needs_two_thirds_of_all_and_most_voters():
    world = found_with_four_voters()
    for too_few in (SIX[:4], SIX[3:]):
        assert broken_rule(world.insert(sign_new_teller(world, *too_few))) == "epoch-signatures"
    assert isinstance(world.insert(sign_new_teller(world, *SIX[1:5])), InsertedOperation)


@pytest.mark.parametrize("version", [LAST_WITHOUT_DOOR, NEWEST_RULES])
def test_a_rival_replacement_is_judged_by_the_rules_of_the_epoch_that_it_follows(version):
    world = found_with_four_voters(version)
    replacement = sign_new_teller(world, *SIX[:4])
    world.decide(world.amend(rules=[NEWEST_RULES, ASSEMBLY_RULES, SHARES_RULES], purpose="to go on"), *SIX[2:])
    world.epoch()
    assert world.council.charter.behaviour.one_door
    assert isinstance(world.insert(replacement), RivalEpoch) == (version == LAST_WITHOUT_DOOR)


@pytest.mark.parametrize(
    ("suspended", "needed"), [(0, [4] * 7), (2, [4, 4, 5, 5, 5, 4, 4]), (6, [4] * 7)], ids=["none", "two", "all"]
)
def test_more_signers_are_needed_while_suspended_seats_stand_in_for_voters(suspended, needed):
    roll = DoorCases.found(*SIX[1:]).council.head.members
    ids = list(roll)
    seats = {who: replace(roll[who], seat=SeatStatus(0, b"", None, who in ids[:suspended])) for who in ids}
    assert [count_needed_signers(seats, set(ids[:signed]), one_door=True) for signed in range(7)] == needed
