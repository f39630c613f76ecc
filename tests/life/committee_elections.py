"""Work out from signed epochs and votes who represents each committee. All simulated elections are for one seat."""

from collections import Counter
from collections.abc import Iterator

from folkmoot.views.queries.motions.committees import list_committees
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.council.voting.decision_record import read_decision
from tests.life.commune import Commune

__all__ = ["find_wrong_representatives"]


def find_wrong_representatives(c: Commune) -> Iterator[str]:
    """Yield a sentence for each committee that is shown with others than the winner of its last standing election."""
    latest = {ballot.body.committee: ballot for ballot in _list_standing(c.council)}
    for committee in list_committees(c.shelf, c.council):
        shown = [name for one in committee.elections for name in one.winners]
        best = _list_best(latest[committee.committee]) if committee.committee in latest else []
        if shown not in ([[name] for name in best] or [[]]):
            yield f"a committee is represented by {shown}, but elected {best}"


def _list_standing(council: Council) -> list[Ballot]:
    standing = list[Ballot]()
    for link in council.branch.links:
        decided = [one["ballot"] for one in link.effects if one["kind"] == "decision" and "committee" in one]
        standing += sorted(map(council.ballot_box.ballots.get, decided), key=lambda one: (one.current.deadline, one.id))
        overturned = [one["decided"] for one in link.effects if one["kind"] == "overrule"]
        standing = [one for one in standing if one.id not in overturned and one.body.committee in link.committees]
    elections = (one for one in standing if "No one" in one.body.question.options)
    return [one for one in elections if read_decision(one.final.record)["outcome"] == "decided"]


def _list_best(ballot: Ballot) -> list[str]:
    record = read_decision(ballot.final.record)
    votes = [
        cast.choice for cast in ballot.counted(ballot.instances[record["instance"]], record["value"]) if cast.choice
    ]
    ticks = Counter(ballot.body.question.options[option] for tiers in votes for option in tiers[0])
    return [name for name, yes in ticks.items() if name != "No one" and len(votes) < 2 * yes == 2 * max(ticks.values())]
