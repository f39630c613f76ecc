"""Tests: messages about the federation to which a council belongs are whole sentences."""

import pytest

from folkmoot.formats.i18n.languages import Language
from folkmoot.views.messages.federation.parent_council import describe_delegate, describe_seat_vote
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.schemas.ballots import SeatVote
from folkmoot.views.schemas.mandates import DelegateAnswer, MandateAnswer

UNANSWERED = {
    "told": None, "discretion": False, "later": None, "late": False, "delegate": "Dan", "said": None, "verdict": "silent",
    "lapsed": [], "vote": None, "words": [],
}  # fmt: skip


@pytest.mark.parametrize(
    ("fields", "words"),
    [
        ({}, "We have not decided on a binding answer."),
        ({"later": "no", "late": True}, "We answered: No. That was not counted."),
        ({"said": "yes", "verdict": "free"}, "We have not decided on a binding answer. Dan voted: Yes."),
        ({"told": "yes", "said": "yes", "verdict": "as told"}, "We answered: Yes. Dan voted: Yes."),
        (
            {"told": "yes", "said": "no", "verdict": "differs"},
            "We answered: Yes. Dan voted: No. That has no effect: our answer here is our vote.",
        ),
        ({"later": "Ali, then Mei"}, "We have answered: Ali, then Mei. Our answer is on its way there."),
        ({"told": "yes or abstain", "discretion": True}, "We let our delegate choose from these: yes or abstain."),
    ],
)
def test_a_councils_instruction_and_its_delegates_vote_are_described(fields: dict[str, object], words: str) -> None:
    assert describe_seat_vote(SeatVote(**{**UNANSWERED, **fields}), Language()) == words


@pytest.mark.parametrize(
    ("fields", "ends"),
    [
        ({}, "Dan decides alone."),
        ({"said": "(hidden)"}, "Dan decides alone. Dan has voted."),
        ({"delegate": None}, "so our vote will be missing."),
    ],
)
def test_delegates_get_no_instructions_on_hidden_votes(fields: dict[str, object], ends: str) -> None:
    assert describe_seat_vote(SeatVote(**{**UNANSWERED, **fields}), Language(), runs=True, unseen=True).endswith(ends)


def test_our_delegate_is_described() -> None:
    dan = DelegateAnswer("Dan", "did:key:dan", "did:key:phone", 1)
    councils = {"council": "c", "council_name": "Mill Street", "parent": "p", "parent_name": "The Valley", "here": True}
    rest = {"since": 1, "until": 2, "heard": True, "limits": None, "resting": [], "spent": []}
    running = MandateAnswer(**councils, **rest, state="running", delegates=[dan], void=False)
    over = MandateAnswer(**councils, **rest, state="over", delegates=[dan], void=False)
    assert describe_delegate(running, "did:key:eva", Reader(0)) == "Dan represents us."
    assert describe_delegate(running, "did:key:dan", Reader(0)) == "You represent us."
    assert describe_delegate(over, "did:key:dan", Reader(0)) == "No one represents us in The Valley."
