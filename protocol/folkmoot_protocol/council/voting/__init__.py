"""Ballots: their terms, voters, votes and certified results.

Start with `ballot.py`, which has a ballot's states. `all_ballots.py` checks and applies each operation. A vote then
passes through:

    ballot_votes.py     Is it valid, and which of a voter's votes counts?
    ballot_closing.py   Which of the tellers' lists of votes are used?
    ballot_count.py     What follows from these lists?
    ballot_result.py    Have enough tellers signed that result?
    certificate.py      How does a stranger verify it?
"""
