"""Tests of the votes for which the move of a council to another computer has to wait."""

from folkmoot.views.queries.group_moves import list_open_votes
from folkmoot_protocol.codec import encode
from tests.life.commune import MemoryService
from tests.support.councils.secret_ballots import SecretCouncil
from tests.unit.council.teller_tasks.test_opening_secret_votes import PLAIN, falsify_next_operation
from tests.unit.council.voting.test_secret_withdrawal import hold_withdrawn_ballot


def test_withdrawn_secret_vote_does_not_block_a_move() -> None:
    lane = SecretCouncil("Ben", "Cyd", "Dan", "Eve", profile="3-liar")
    ballot, casts, _ = hold_withdrawn_ballot(lane)
    lane.world.clock += 1000
    falsify_next_operation(
        lane, 0, lambda body, parts: (body, (encode([sorted(casts[:3]), []]),)), until="teller.close"
    )
    lane.run(3000)
    running = lane.open(PLAIN)
    assert ballot.id in lane.council.ballot_box.running, "a dishonest teller listed its votes, so it gets no result"
    assert list_open_votes(MemoryService(lane.world), lane.council) == [running]
