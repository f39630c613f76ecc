"""What the door of `folkmoot/7` must do with each decision of a simulated commune, derived from what people signed.

The tellers' counts are taken as given, since other laws check them. Nothing here asks the door, or reads a `Consent`.
"""

from collections import Counter
from collections.abc import Iterator, Mapping, Set
from fractions import Fraction
from itertools import pairwise
from typing import Any, NamedTuple

from folkmoot.engine.councils.founding_rules import build_usual_charter, is_founding_charter
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.branch import BranchEpoch
from folkmoot_protocol.council.epoch.motions import count_assents
from folkmoot_protocol.council.lapse_reasons import (
    NO_WINNER_BACKED,
    NOT_BY_LOT,
    TELLERS_REPLACED,
    TOO_FEW_AGREED,
    TOO_FEW_ASKED,
)
from folkmoot_protocol.council.member_classes import divide_roll
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.council.voting.decision_record import read_decision

__all__ = ["count_verdicts", "find_wrong_verdicts", "is_ended_by_upgrade"]

_THRESHOLDS = {"admit": "admission", "remove": "removal", "rekey": "rekey", "tellers": "tellers"}
_THRESHOLDS |= dict.fromkeys(("charter", "shares", "join", "part", "hand-up"), "charter")
_LAPSES = {
    "the members replaced the teller": TELLERS_REPLACED,
    "accepted by a former teller": TELLERS_REPLACED,
    "too few were asked": TOO_FEW_ASKED,
    "too few voted": TOO_FEW_AGREED,
    "too few signed": TOO_FEW_AGREED,
    "too few shares": TOO_FEW_AGREED,
    "not by lot": NOT_BY_LOT,
    "all winners dropped": NO_WINNER_BACKED,
}
"""Why a result does not pass -> the reason that the epoch has to record."""


class _Verdict(NamedTuple):
    entry: Mapping[str, Any]
    cause: str
    """Why the decision must not pass, or an empty string."""
    dropped: Set[bytes] = frozenset()


def find_wrong_verdicts(council: Council) -> Iterator[str]:
    """Yield a sentence for each decision that passed the door wrongly, and for each that it stopped needlessly."""
    for entry, cause, dropped in _list_verdicts(council):
        why = entry.get("why") if entry.get("why") in _LAPSES.values() else None
        if cause and why != _LAPSES.get(cause, cause):
            yield f"a decision ({why or entry['kind']}) should have been refused: {cause}"
        elif why and not cause:
            yield f"an honest decision is lost: {why}"
        elif entry["kind"] != "lapse" and set(entry.get("dropped", ())) != dropped:
            yield "other winners were dropped than those with too few votes"
    if council.charter.behaviour.one_door and not council.coming_effects():
        today = _Today(council, council.branch.links[-1])
        for motion in council.pending().motions.values():
            count, shown = count_assents(council.coming(), motion), council.count(motion)
            if count.met and not (shown.met or shown.idle or today.judge_motion(motion.effect.data(), shown.yes)):
                yield "a motion is held back although enough members agree"


def count_verdicts(council: Council) -> Counter[str]:
    """Count the results of ballots that came to the door, by what became of them there."""
    ended = Counter(
        "ended by the upgrade" for one in council.ballot_box.running.values() if is_ended_by_upgrade(council, one)
    )
    return ended + Counter(
        cause or ("some winners dropped" if dropped else "passed")
        for entry, cause, dropped in _list_verdicts(council)
        if "record" in entry
    )


def is_ended_by_upgrade(council: Council, ballot: Ballot) -> bool:
    """Return whether a ballot from before the door had a former teller when the council got the door."""
    links = council.branch.links[ballot.epoch :]
    first = next((link for link in links if council.charters[link.number].behaviour.one_door), links[0])
    return ballot.accepted() and first.tellers != links[0].tellers


def _list_verdicts(council: Council) -> Iterator[_Verdict]:
    for before, link in pairwise(council.branch.links):
        today = _Today(council, before)
        for entry in link.effects if today.charter.behaviour.one_door else ():
            if "record" in entry:
                yield today.judge_result(entry)
            elif entry.get("assents") and entry["kind"] != "lapse" and entry["reason"] in council.motions:
                yield _Verdict(entry, today.judge_motion(entry, set(map(council.membership_of, entry["assents"]))))
            today.follow(entry)


class _Today:
    """The members, offices and charter of an epoch, with those entries of the next one that `follow` has been given."""

    def __init__(self, council: Council, epoch: BranchEpoch) -> None:
        self._council, self._epoch, self.charter = council, epoch, council.charters[epoch.number]
        self._shares = {who: member.shares for who, member in epoch.members.items()}
        self._keys = {who: member.person for who, member in epoch.members.items()}
        self._away = {who for who, member in epoch.members.items() if member.absent}
        self._offices = dict(epoch.offices)

    @property
    def _voters(self) -> set[bytes]:
        return {who for who in self._keys if self._shares[who]}

    def follow(self, entry: Mapping[str, Any]) -> None:
        match entry["kind"]:
            case "leave" | "remove":
                self._keys.pop(entry["membership"], None)
            case "rekey":
                self._keys[entry["membership"]] = entry["person"]
            case "absent" | "return":
                self._away ^= {entry["membership"]}
            case "shares":
                self._shares.update(entry["shares"])
            case "office":
                self._offices[entry["office"]] = entry["members"]
            case "charter":
                self.charter = self._council.charters[self._epoch.number + 1]

    def judge_motion(self, effect: Mapping[str, Any], yes: Set[bytes]) -> str:
        classes = self.charter.ballots.classes
        if classes is not None and classes.by == "each" and effect["kind"] in ("adopt", "charter"):
            present = {who: self._epoch.members[who] for who in self._voters - (self._away - yes)}
            if any(2 * len(one & yes) <= len(one) for one in divide_roll(classes, present).values() if one):
                return "a class has not agreed"
        return self._judge_signers(effect, yes & self._voters)

    def judge_result(self, entry: Mapping[str, Any]) -> _Verdict:
        ballot = next(one for one in self._council.ballot_box.ballots.values() if entry["reason"] in one.certificates)
        record, due = read_decision(ballot.final.record), ballot.effect(ballot.final)
        effect = {} if due is None else due.data()
        cause = self._judge_teller(ballot) or (
            self._judge_lot(ballot, effect) if ballot.drawn else self._judge_votes(ballot, record, effect)
        )
        if cause or ballot.drawn or effect.get("kind") != "office":
            return _Verdict(entry, cause)
        dropped = {winner for winner in effect["members"] if not self._is_backed(ballot, record, winner)}
        cause = "all winners dropped" if dropped == set(effect["members"]) else ""
        return _Verdict(entry, cause, {next(iter(self._find_today(ballot, [who])), who) for who in dropped})

    def _judge_teller(self, ballot: Ballot) -> str:
        """Judge the acceptance of a ballot. The simulated communes have one teller at a time."""
        council, links = self._council, self._council.branch.links[: self._epoch.number + 1]
        since = [entry for link in links[ballot.epoch + 1 :] for entry in link.effects]
        if any(entry["kind"] == "tellers" and entry.keys().isdisjoint(("assents", "record")) for entry in since):
            return "the members replaced the teller"
        accepted = min(council.dag.absorbed[council.dag.rows[id]] for id in ballot.accepts) - 1
        is_in_term = links[accepted].tellers == links[ballot.epoch].tellers and not is_ended_by_upgrade(council, ballot)
        return "" if is_in_term else "accepted by a former teller"

    def _judge_lot(self, ballot: Ballot, effect: Mapping[str, Any]) -> str:
        if not effect:
            return ""
        if 2 * len(self._find_today(ballot, ballot.body.effect["candidates"])) <= len(self._voters):
            return "too few were asked"
        return "not by lot" if self._count_holders(effect["office"]) else ""

    def _judge_votes(self, ballot: Ballot, record: Mapping[str, Any], effect: Mapping[str, Any]) -> str:
        is_first_day = is_founding_charter(self.charter) and effect.get("charter") == build_usual_charter(self.charter)
        if is_first_day or ballot.voters is not None:
            return ""
        count = ballot.instances[record["instance"]], record["value"]
        asked, casts = self._find_today(ballot, ballot.terms(*count).roll), ballot.counted(*count)
        if 2 * len(asked) <= len(self._voters):
            return "too few were asked"
        has_elected = "candidates" in (ballot.body.effect or ()) and record.get("result", {}).get("elected")
        if not (effect or has_elected or (ballot.assembly is not None and "result" in record)):
            return ""
        quorum = self.charter.ballots.quorum.needed(len(asked))
        voted = self._find_today(ballot, [cast.voter for cast in casts])
        if len(voted) < (quorum if ballot.assembly is None else min(2, quorum)):
            return "too few voted"
        yes = {self._find_signer(cast.id) for cast in casts if cast.choice in ("yes", "agree")}
        return self._judge_signers(effect, yes & self._voters)

    def _judge_signers(self, effect: Mapping[str, Any], yes: Set[bytes]) -> str:
        matter, people = _THRESHOLDS.get(effect.get("kind")), len(self._voters)
        if matter is None or effect.get("handed") is False:
            return ""
        if 2 * len(yes) <= people and len(yes) < max(1, self.charter.thresholds[matter].needed(people)):
            return "too few signed"
        dilutes = matter == "admission" and self.charter.shares
        by_shares = self.charter.shares is not None and (dilutes or matter in ("charter", "removal"))
        held, total = (sum(self._shares[who] for who in group) for group in (yes, self._voters))
        return "too few shares" if by_shares and 2 * held <= total else ""

    def _is_backed(self, ballot: Ballot, record: Mapping[str, Any], winner: bytes) -> bool:
        """Return whether enough votes tick a winner. Every simulated election has an option for no one."""
        count, election = (ballot.instances[record["instance"]], record["value"]), ballot.body.effect
        weights, ticks, total = ballot.terms(*count).weights, Counter[bytes | None](), Fraction(0)
        for cast in (cast for cast in ballot.counted(*count) if cast.choice):
            ticked = cast.choice if isinstance(cast.choice[0], int) else cast.choice[0]
            ticks.update({election["candidates"][option]: weights.get(cast.voter, 1) for option in ticked})
            total += weights.get(cast.voter, 1)
        seats, office = ballot.body.question.seats, election["office"]
        places = 1 if office == "treasurer" else min(seats, self._count_holders(office) or seats)
        return ticks[winner] > ticks[None] and (seats == 1 or 2 * places * ticks[winner] >= total)

    def _count_holders(self, office: str) -> int:
        return len(self._keys.keys() & set(self._offices.get(office, ())))

    def _find_today(self, ballot: Ballot, members: Any) -> set[bytes]:
        """Return today's voters among these members. Some may have left, and come back with another membership."""
        return {who for who in self._voters if any(ballot.comings.is_same_person(who, one) for one in members)}

    def _find_signer(self, vote: bytes) -> bytes | None:
        """Return the member who signed a vote, unless she has left or got new keys since."""
        council, who = self._council, self._council.membership_of(vote)
        then = council.branch.links[council.dag.epoch[council.dag.rows[vote]]].members[who]
        return who if self._keys.get(who) == then.person else None
