"""Name the subjects of councils above, which members discuss at home and pass arguments on."""

from collections.abc import Mapping

from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.kinds import Adopt
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.council.operations.talks import About


def find_subject(councils: Mapping[bytes, Council], council: bytes, on: bytes) -> About:
    """Return what anchors and passes name for the operation `on` of `council`.

    A version, or a ballot that adopts or endorses it, counts as its proposal. A ballot that relays a parent's question
    counts as that question. This goes as far as the logs in `councils` show.
    """
    while (log := councils.get(council)) is not None:
        if (ballot := log.ballot_box.ballots.get(on)) is not None:
            effect = read_effect(ballot.body.effect)
            if isinstance(effect, Instruct) and ballot.endorsing:
                council = effect.parent
                on = effect.ballot
                continue
            version = effect.version if isinstance(effect, Adopt) else ballot.body.endorses
            on = log.discussion.proposal_of.get(version or on, on)
        return About(council, log.discussion.proposal_of.get(on, on))
    return About(council, on)


def find_asking_council(councils: Mapping[bytes, Council], parent: bytes, ballot: bytes) -> Council | None:
    """Return the council that holds the ballot of an instruction for `parent`, or else `parent`, if its log is here.

    A commune also answers the votes one tier further up, if it may read them, and those beyond that take its lists.
    """
    council = councils.get(parent)
    tiers = [] if council is None else [council]
    for child in tiers:  # The list grows meanwhile.
        for one in (councils[id] for id in sorted(child.head.parents & councils.keys())):
            found = one.ballot_box.ballots.get(ballot) if one.charter.visibility != "members" else None
            if found and (child is council or (found.standpoints.counts_tallies and found.body.question.options)):
                return one
            tiers += [] if one in tiers else [one]
    return council


def can_pass(*path: Council) -> bool:
    """Return whether the rules of all these councils let an argument travel through them."""
    return all(council.charter.behaviour.arguments_travel for council in path)
