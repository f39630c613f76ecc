"""Check a council's decisions under `folkmoot/6` against the signed votes and invitations, without its own counts."""

from collections.abc import Iterator, Mapping
from itertools import chain, pairwise
from typing import Any

from folkmoot_protocol.council.assembly.elections import ELECTION_RULE
from folkmoot_protocol.council.assembly.item_ballot import ItemBallot
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.branch import BranchEpoch
from folkmoot_protocol.council.voting.decision_record import read_decision

__all__ = ["find_wrongful_results"]


def find_wrongful_results(council: Council) -> Iterator[str]:
    """Yield a sentence for each decision that should not have taken effect.

    Elections and shares are only checked for the first effect of an epoch, since no earlier one has changed the roll.
    """
    held = dict[bytes, set[bytes]]()
    for before, link in pairwise(council.branch.links):
        if not council.charters[before.number].behaviour.twins_count_together:
            continue
        for effect in link.effects:
            if effect["kind"] == "agenda":
                versions = (item.version for item in council.assemblies[effect["call"]].agenda if item.version)
                held[effect["call"]] = {council.discussion.proposal_of[one] for one in versions if effect["held"]}
            elif effect["kind"] == "adopt" and "assents" in effect and effect["proposal"] in chain(*held.values()):
                yield "members adopted a text that an assembly was about to decide"
        for effect in link.effects[:1]:
            if effect["kind"] == "office" and "ballot" in effect:
                yield from _check_election(council, before, effect)
            elif effect["kind"] in ("charter", "rekey", "remove", "shares") and "assents" in effect:
                yield from _check_shares(council, before, effect)


def _check_election(council: Council, before: BranchEpoch, effect: Mapping[str, Any]) -> Iterator[str]:
    ballot = council.ballot_box.ballots[effect["ballot"]]
    if ballot.body.question.rule != ELECTION_RULE or ballot.charter.ballots.classes is not None:
        return
    record, candidates = read_decision(ballot.final.record), ballot.body.effect["candidates"]
    votes = [cast.choice for cast in ballot.counted(ballot.instances[record["instance"]], record["value"])]
    is_convened = isinstance(ballot, ItemBallot) and ballot.earlier is not None
    holders = set(before.offices.get(effect["office"], ())) if is_convened else set()
    for winner in set(effect["members"]) - holders:
        yes = sum(1 for tiers in votes if tiers and candidates.index(winner) in tiers[0])
        if 2 * yes <= sum(1 for tiers in votes if tiers):
            yield "someone was elected without more yes than no"
    if is_convened and holders - set(ballot.agenda_item.ends) - set(effect["members"]):
        yield "an election removed a holder whom the invitation did not name"


def _check_shares(council: Council, before: BranchEpoch, effect: Mapping[str, Any]) -> Iterator[str]:
    if council.charters[before.number].shares is not None:
        shares = {who: member.shares for who, member in before.members.items() if member.has_vote}
        if 2 * sum(shares[council.membership_of(assent)] for assent in effect["assents"]) <= sum(shares.values()):
            yield f"no more than half of the shares decided a change ({effect['kind']})"
