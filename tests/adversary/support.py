"""Read from the diary who stood behind a motion or a ballot."""

from dataclasses import dataclass, field
from fractions import Fraction
from typing import Any

from folkmoot_protocol.council.epoch.record import EpochState

from .diary import Act, Diary

QUORUMS = {1: 1, 4: 3}


@dataclass
class Support:
    """The people behind a proposed effect.

    asked: None for everyone.
    signatures: the member and the device of each signature in favour.
    votes: each voter's choices.
    certain: the voters whose only choice the tellers had to count.
    begun: the epoch before the one that absorbed the last acceptance that was needed. None if too few were in term.
    """

    way: str
    opening: Act
    asked: set[bytes] | None = None
    signatures: set[tuple[bytes, bytes]] = field(default_factory=set)
    votes: dict[bytes, list[Any]] = field(default_factory=dict)
    certain: set[bytes] = field(default_factory=set)
    begun: EpochState | None = None
    traits: set[str] = field(default_factory=set)

    @property
    def effect(self) -> dict[str, Any]:
        return self.opening.body.get("effect") or {}


def normalize(effect: dict[str, Any]) -> dict[str, Any]:
    """Return an effect without the differences of spelling that twin motions may have."""
    return {name: sorted(one, key=repr) if isinstance(one, list) else one for name, one in effect.items() if one}


def read_motion(diary: Diary, motion: Act, number: int) -> Support:
    """Return the assents to a motion and its twins, up to the epoch `number`."""
    wish = normalize(motion.body["effect"])
    twins = [act for act in diary.find("motion.move") if normalize(act.body["effect"]) == wish]
    assents = twins + [act for twin in twins for act in diary.find("motion.assent", motion=twin.id)]
    assents = [act for act in assents if act.bit & diary.absorbed[number]]
    withdrawn = {
        (act.body["assent"], act.member)
        for act in diary.find("motion.withdraw")
        if act.bit & diary.absorbed[number - 1]
    }
    signatures = {(act.member, act.author) for act in assents if (act.id, act.member) not in withdrawn}
    return Support("motion", motion, signatures=signatures)


def read_ballot(diary: Diary, certificate: Act) -> Support:
    """Return the votes that were signed before a certificate. Of the certificate, only the ballot's id is read."""
    opening = diary.acts[certificate.body["ballot"]]
    body, opened = opening.body, diary.states[opening.epoch]
    way = "lot" if body["question"]["rule"] == "sortition/1" else opening.kind.partition(".")[0]
    accepts = [act for act in diary.find("teller.accept", ballot=opening.id) if certificate.knows(act)]
    support = Support(way, opening, begun=_find_beginning(diary, opened, accepts))
    support.traits = {name for name in ("secret", "hidden", "weights", "committee") if body.get(name)}
    if way == "lot":
        support.asked = {one for one in support.effect.get("candidates", ()) if isinstance(one, bytes)}
        return support
    is_honest = opening.id not in diary.miscounted
    last = diary.states[max(act.epoch for act in accepts) if is_honest else certificate.epoch]
    support.asked = {who for who, one in {**last.members, **opened.members}.items() if one.has_vote}
    casts = [(act.member, act) for act in diary.find("ballot.cast", ballot=opening.id)]
    for act in diary.find("proxy.cast", ballot=opening.id):
        if any(give.member == act.body["for"] for give in diary.find("proxy.give", to=act.member)):
            casts.append((act.body["for"], act))
            support.traits.add("proxy")
    roll = diary.states[certificate.epoch].members
    for who, act in casts:
        if certificate.knows(act):
            choice = diary.choices.get(act.id, act.body.get("choice"))
            support.votes.setdefault(who, []).append(choice)
            if choice in ("yes", "agree"):
                support.signatures.add((who, act.author))
            is_plain = who in roll and who in opened.members and act.author in roll[who].devices
            if is_honest and is_plain and act.id in diary.choices and act.time < body["deadline"]:
                support.certain.add(who)
    for who, member in {**opened.members, **roll}.items():
        if answer := diary.answers.get((opening.id, member.person)):
            support.votes.setdefault(who, []).append(answer)
            support.signatures |= {(who, b"")} if answer == "yes" else set()
            support.traits.add("instruction")
    support.certain = {who for who in support.certain & support.asked if len(support.votes[who]) == 1}
    return support


def _find_beginning(diary: Diary, opened: EpochState, accepts: list[Act]) -> EpochState | None:
    keys, in_term = {one.key for one in opened.tellers}, set()
    for act in sorted(accepts, key=lambda act: diary.find_state_before(act).number):
        state = judge = diary.find_state_before(act)
        if not has_door(state):  # The epoch that adopts the door judges the earlier acceptances.
            judge = next((later for later in diary.states[state.number :] if has_door(later)), state)
        if act.author in keys and keys in ({one.key for one in when.tellers} for when in (state, judge)):
            in_term.add(act.author)
        if len(in_term) == QUORUMS[len(keys)]:
            return state
    return None


def has_door(state: EpochState) -> bool:
    return int(state.charter.rules[0].removeprefix("folkmoot/")) >= 7


def read_backed(rule: str, choice: Any, candidates: list[Any]) -> set[int] | None:
    """Return the options that a vote is for, or None if it abstains."""
    heights = [0] * len(candidates)
    if not isinstance(choice, list):
        return None
    if rule == "approval/1":
        heights = [int(option in choice) for option in range(len(candidates))]
    elif rule in ("score/1", "majority-judgement/1"):
        heights = choice or heights
    else:
        is_complete = len(choice) > 1 and sum(map(len, choice)) == len(candidates)
        for height, tier in enumerate(reversed(choice), 0 if is_complete else 1):
            for option in tier:
                heights[option] = height
    if None in candidates and not any(heights):
        return None
    bar = heights[candidates.index(None)] if None in candidates else 0
    return {option for option, height in enumerate(heights) if height > bar}


def count_backing(support: Support, option: int) -> tuple[int, int, Fraction]:
    """Return the votes for a candidate, those for no candidate, and her share. Doubtful votes count in her favour."""
    rule, candidates = support.opening.body["question"]["rule"], support.effect["candidates"]
    yes = nobody = others = 0
    for who, choices in support.votes.items():
        backed = [read_backed(rule, choice, candidates) for choice in choices]
        if any(option in one for one in backed if one):
            yes += 1
        elif who in support.certain and backed[0] is not None:
            nobody, others = nobody + (not backed[0]), others + 1
    return yes, nobody, Fraction(yes, yes + others or 1)
