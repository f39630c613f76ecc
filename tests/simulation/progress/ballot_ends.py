"""The law that every ballot of a story ends: with a result if one is owed, and otherwise with a true reason.

What the tellers owe, and what is true, follows from the signed operations and from the story's own records. The product
is only asked what it tells the members.
"""

from collections.abc import Callable
from typing import Final

from folkmoot.views.messages.failure_reasons import (
    BALLOT_KEYS_LOST,
    BALLOT_NOT_OPENED,
    BALLOT_OUT_OF_TERM,
    BALLOT_WITHDRAWN,
)
from folkmoot.views.queries.ballots.ballot_states import find_standing
from folkmoot_protocol.codec import decode
from folkmoot_protocol.council import lapse_reasons
from folkmoot_protocol.log.operation import MAX_PARTS

from .members import build_service
from .story import Story
from .terms import find_opening_epoch, get_team, is_out_of_term, list_answers, list_past
from .violation import Violation

__all__ = ["DECLINED", "check_ballot_end"]

DECLINED: Final = "its tellers declined it"
_KNOWN_LIMIT: Final = "it waits for a liar, since an honest teller was exchanged before it had accepted"
"""The one way in which a ballot may stay without an end. docs/limit-catalogue.md lists it."""


def check_ballot_end(story: Story, id: bytes, now: int) -> str:
    """Check how a ballot has ended at the hall by the time `now`. Return its outcome, or the reason why it has none."""
    council = story.hall.council
    facts = _BallotFacts(story, id)
    story.tally["ballots"] += 1
    is_owed = facts.is_owed()
    story.tally["ballots that were owed a result"] += is_owed
    ballot = council.ballot_box.ballots.get(id)
    if ballot is None:
        reason = "the log does not keep its opening"
    elif ballot.final is not None:
        if id not in council.head.decided:
            raise Violation("ballots", f"no epoch records the result of a {facts.sort} ballot")
        return decode(ballot.final.record, MAX_PARTS)["outcome"]
    else:
        standing = find_standing(build_service(story.hall, now), council, ballot)
        if standing.phase == "counting" and not is_owed and facts.needs_a_liar_since_exchange():
            return _KNOWN_LIMIT
        if standing.phase != "failed":
            raise Violation("ballots", f"a {facts.sort} ballot stays {standing.phase}")
        reason = DECLINED if standing.state == "declined" else standing.void
    if is_owed:
        raise Violation("ballots", f"a {facts.sort} ballot that enough honest tellers accepted lapses: {reason}")
    if ballot is not None and not (reason in _REASONS and _REASONS[reason](facts)):
        raise Violation("reasons", f"a {facts.sort} ballot lapses with an untrue reason: {reason}")
    return reason


class _BallotFacts:
    """What has happened to one ballot of a story."""

    def __init__(self, story: Story, id: bytes) -> None:
        self._story = story
        self._id = id
        self._body = story.said[id].operation.body
        self._links = story.hall.council.branch.links
        self._epoch = find_opening_epoch(story.said, self._links, id)

    @property
    def sort(self) -> str:
        """`plain`, `hidden` or `secret`."""
        if "secret" in self._body:
            return "secret"
        return "hidden" if self._body["hidden"] else "plain"

    def is_owed(self) -> bool:
        """Return whether a quorum of honest tellers promised in their term to count it,
        and no one has called it off.
        """
        story = self._story
        if self._epoch is None or self.has_withdrawal():
            return False
        if any(number > self._epoch.number for number in story.replacements):
            return False
        _, quorum = get_team(self._epoch)
        return len(self._list_promising_tellers() & self._list_reliable_tellers()) >= quorum

    def has_withdrawal(self) -> bool:
        """Return whether a member has asked to withdraw it."""
        return bool(list_answers(self._story.said, "ballot.withdraw", self._id))

    def has_successors(self) -> bool:
        """Return whether the members have appointed tellers since its epoch."""
        later = self._links[self._epoch.number + 1 :]
        return any(link.number in self._story.replacements or get_team(link) != get_team(self._epoch) for link in later)

    def is_out_of_term(self) -> bool:
        """Return whether it has earlier tellers that did not accept it in their term, apart from faulty ones."""
        faulty = self._list_faulty_tellers()
        return is_out_of_term(self._story.said, self._links, self._id, ignored=faulty)

    def lacks_acceptances(self) -> bool:
        """Return whether no quorum has accepted it, apart from faulty tellers, whose operations may be void or lost."""
        keys, quorum = get_team(self._epoch)
        serving = self._story.hall.council.head.serving()
        accepts = list_answers(self._story.said, "teller.accept", self._id)
        accepting = {accept.author for accept in accepts} & keys & serving
        return len(accepting - self._list_faulty_tellers()) < quorum

    def has_many_declines(self) -> bool:
        """Return whether so many of its tellers have declined it that the others are no quorum."""
        declining = {decline.author for decline in list_answers(self._story.said, "teller.decline", self._id)}
        _, quorum = get_team(self._epoch)
        return len(self._list_counting_tellers() - declining) < quorum

    def lacks_key_holders(self) -> bool:
        """Return whether it is secret, and no quorum of reliable tellers has the keys that it names."""
        _, quorum = get_team(self._epoch)
        return self.sort == "secret" and len(self._list_key_holders()) < quorum

    def has_lost_keys(self) -> bool:
        """Return whether too few tellers have its keys. They also delete them after a withdrawal,
        which can stop counting.
        """
        return self.lacks_key_holders() or (self.has_withdrawal() and self.has_many_declines())

    def needs_a_liar_since_exchange(self) -> bool:
        """Return whether an honest teller's term ended before it accepted, and the other honest ones are no quorum."""
        keys, quorum = get_team(self._epoch)
        present, _ = get_team(self._links[-1])
        honest = keys & {node.key for node in self._story.tellers()}
        remaining = honest & (present | self._list_promising_tellers())
        return len(remaining) < quorum <= len(honest)

    def is_closed_but_sealed(self) -> bool:
        """Return whether a quorum has closed it, although no quorum of reliable tellers can and may decrypt it."""
        closing = {close.author for close in list_answers(self._story.said, "teller.close", self._id)}
        _, quorum = get_team(self._epoch)
        decrypting = self._list_key_holders() - self._list_tellers_that_closed_as_withdrawn()
        return self.sort == "secret" and len(decrypting) < quorum <= len(closing)

    def _list_key_holders(self) -> set[bytes]:
        """Return the reliable tellers that have its keys, except those whose term ended before they accepted it."""
        present, _ = get_team(self._links[-1])
        serving = present | self._list_promising_tellers()
        holders = serving & self._list_counting_tellers() & self._list_reliable_tellers()
        return holders - self._list_tellers_without_own_key()

    def _list_tellers_that_closed_as_withdrawn(self) -> set[bytes]:
        """Return the tellers that closed it early on a withdrawal, which the specification forbids to decrypt it."""
        if not self.has_withdrawal():
            return set()
        closes = list_answers(self._story.said, "teller.close", self._id)
        return {close.author for close in closes if close.body["at"] < self._body["deadline"]}

    def _list_promising_tellers(self) -> set[bytes]:
        """Return the tellers that accepted it before the next change of tellers, in operations that are not lost."""
        story = self._story
        accepts = list_answers(story.said, "teller.accept", self._id)
        valid = story.hall.receipts.keys() - story.false_acceptances
        successors = [link for link in self._links[self._epoch.number :] if link.tellers != self._epoch.tellers]
        if successors:
            valid &= list_past(story.said, successors[0].operation)
        return {accept.author for accept in accepts if accept.id in valid}

    def _list_counting_tellers(self) -> frozenset[bytes]:
        if self.sort != "secret":
            return get_team(self._epoch)[0]
        everything = [*self._story.setting.said, *self._story.said.values()]
        return frozenset(one.operation.author for one in everything if one.operation.id in self._body["secret"])

    def _list_tellers_without_own_key(self) -> set[bytes]:
        """Return the tellers that never accepted it, and whose key another ballot names too,
        since they had none left.
        """
        story = self._story
        operations = [one.operation for one in (*story.setting.said, *story.said.values())]
        others = [one for one in operations if one.kind == "ballot.open" and one.id != self._id]
        shared = {key for one in others for key in one.body.get("secret", ())} & set(self._body.get("secret", ()))
        accepting = {accept.author for accept in list_answers(story.said, "teller.accept", self._id)}
        return {one.author for one in operations if one.id in shared} - accepting

    def _list_faulty_tellers(self) -> set[bytes]:
        return {self._story.nodes[name].key for name in self._story.faulty}

    def _list_reliable_tellers(self) -> set[bytes]:
        """Return the honest tellers. For a secret ballot, leave out those that may have lost their keys."""
        honest = {node.key for node in self._story.tellers()}
        return honest - self._list_faulty_tellers() if self.sort == "secret" else honest


_REASONS: Final[dict[str, Callable[[_BallotFacts], bool]]] = {
    DECLINED: _BallotFacts.has_many_declines,
    BALLOT_WITHDRAWN: _BallotFacts.has_withdrawal,
    BALLOT_KEYS_LOST: _BallotFacts.has_lost_keys,
    BALLOT_NOT_OPENED: _BallotFacts.is_closed_but_sealed,
    BALLOT_OUT_OF_TERM: _BallotFacts.is_out_of_term,
    lapse_reasons.TELLERS_REPLACED: _BallotFacts.has_successors,
    "too few of its tellers were there before its end": _BallotFacts.lacks_acceptances,
    "its tellers were off for too long, and have deleted its keys": _BallotFacts.lacks_key_holders,
}
"""A reason that members are told -> what has to be so if it is true. No other reason can be true in a story."""
