"""Build the test vectors in which each epoch depends on one rule about the majority of shares (7.10)."""

from random import Random
from typing import Any, Final

from folkmoot_protocol.council.charter import ASSEMBLY_RULES, SECRET_RULES, SHARES_RULES, TELLER_PROFILES, Charter
from tests.attacks.councils import membership
from tests.support.councils.secret_ballots import SecretCouncil
from tests.support.councils.small_councils import Person, Teller, World, small_charter
from tests.vectors.council_histories import decide
from tests.vectors.council_vectors import build_council_vector
from tests.vectors.rule_cases import ADA, BEN, CYD, DAN, EVA, MAJORITY, RuleCases, office_effect

__all__ = [
    "STORIES",
    "build_owners_charter",
    "build_rekey",
    "build_shares",
    "found_owners",
    "secret_shares_vector",
    "share_rules_vector",
]

_OTHERS: Final = (BEN, CYD, DAN, EVA)
_PARENT: Final = bytes([7]) * 32
_BELIEVE: Final = {"kind": "believe", "seat": _PARENT, "epoch": _PARENT}
_ASSEMBLY: Final = {
    "notice": 1296000,
    "vote": 60,
    "quorum": ["at_least", 1, 1000000],
    "of": "heads",
    "majorities": [["ordinary", {"base": "decided", "threshold": ["more_than", 1, 2], "of": "shares"}]],
    "proxies": 2,
}


def build_shares(world: World, *shares: tuple[Person, int]) -> dict[str, Any]:
    """Return the effect that gives members these numbers of shares."""
    return {"kind": "shares", "shares": [[membership(world, who), number] for who, number in shares]}


def _build_shares(world: World, **shares: int) -> dict[str, Any]:
    return build_shares(world, *((Person(name), number) for name, number in shares.items()))


def build_rekey(world: World, who: Person, generation: int = 1) -> dict[str, Any]:
    """Return the effect that gives a member new keys."""
    member, fresh = membership(world, who), Person(who.name, generation)
    return {"kind": "rekey", "membership": member, "replaces": who.key, **fresh.enrolment(member)}


def build_owners_charter(name: str, rules: str = "folkmoot/6", profile: str = "1") -> Charter:
    """Return the charter of a council with shares, in which newcomers get one."""
    names, durations = [rules, ASSEMBLY_RULES, SHARES_RULES], {"notice": 0, "discussion": 0}
    return small_charter(name, rules=names, assembly=_ASSEMBLY, shares=1, durations=durations, tellers=profile)


def found_owners(rules: str = "folkmoot/6", profile: str = "1") -> RuleCases:
    """Return a council in which Ada has 600 shares, and Ben, Cyd, Dan and Eva 100 each."""
    others = (Teller(f"hall {number}") for number in range(1, TELLER_PROFILES[profile].n))
    tellers = tuple(sorted([Teller("hall"), *others], key=lambda teller: teller.key))
    cases = RuleCases(charter=build_owners_charter("Mill Lane", rules, profile), named=True, tellers=tellers)
    cases.gather(*_OTHERS)
    cases.decide(_build_shares(cases, Ada=600, Ben=100, Cyd=100, Dan=100, Eva=100), ADA, BEN, CYD, DAN)
    cases.epoch()
    return cases


def _add_motion_cases(cases: RuleCases) -> None:
    cases.decide(office_effect("Cook", cases.membership(BEN)), *_OTHERS)
    cases.expect("7.10: other matters need no shares", "office")
    cases.say(ADA, "member.absent", {})
    cases.epoch()
    for name, effect in {
        "`shares`": _build_shares(cases, Ada=1),
        "`charter`": cases.amend(purpose="to disown Ada"),
        "`remove`": {"kind": "remove", "membership": cases.membership(ADA)},
        "`rekey`": build_rekey(cases, ADA),
        "`believe`": _BELIEVE,
    }.items():
        cases.decide(effect, *_OTHERS)
        cases.expect(f"7.10: {name} needs the shares of absent and concerned members")
    cases.say(ADA, "member.return", {})
    fay = Person("Fay")
    admission = cases.decide({"kind": "admit", "request": cases.request(cases.invite(BEN), fay)}, *_OTHERS)
    cases.expect("7.10: an admission needs shares if newcomers get one", "return")
    cases.assent(ADA, admission)
    cases.expect("7.10: heads and shares together admit", "admit")
    cases.leave(fay)
    cases.decide(_build_shares(cases, Ada=400), ADA, BEN, CYD, DAN)
    cases.expect("7.10: heads and shares together change shares", "leave", "shares")
    joining = cases.decide({"kind": "join", "parent": _PARENT}, *_OTHERS)
    cases.expect("7.10: half of all shares is not enough")
    cases.decide(_build_shares(cases, Ada=399), ADA, BEN, CYD, DAN)
    cases.assent(BEN, joining)
    cases.expect("7.10: a motion uses the shares at its turn", "shares", "join")
    cases.decide(_build_shares(cases, Ada=600), ADA, BEN, CYD, DAN)
    cases.decide(cases.amend(shares=0), ADA, BEN, CYD, DAN)
    cases.epoch()
    cases.decide({"kind": "admit", "request": cases.request(cases.invite(BEN), Person("Gil"))}, BEN, CYD, DAN)
    cases.expect("7.10: an admission needs no shares if newcomers get none", "admit")


def _add_ballot_cases(cases: RuleCases) -> None:
    def vote(effect: dict[str, Any], **choices: str) -> None:
        ballot = cases.ask(effect)
        cases.count(ballot, [cases.cast(Person(name), ballot, choice) for name, choice in choices.items()])
        state = cases.ballot(ballot)
        assert state.lacks_shares(state.certified[0]) is (state.effect(state.certified[0]) is None)

    others = {who.name: "yes" for who in _OTHERS}
    vote(cases.amend(purpose="to disown Ada"), **others)
    cases.expect("7.10: a ballot needs more than half of the shares of all whom it asks", "decision")
    vote(cases.amend(purpose="to live here"), Ada="yes", Ben="yes", Cyd="yes", Dan="yes", Eva="no")
    cases.expect("7.10: a ballot with heads and shares", "charter")
    vote(_BELIEVE, **others)
    cases.expect("7.10: a ballot on `believe` counts shares like one on new keys", "no such council sits here")
    vote(build_rekey(cases, ADA), **others, Ada="no")
    cases.expect("7.10: an owner can object to new keys", "decision")
    thresholds = {**cases.council.charter.data()["thresholds"], "rekey": ["at_least", 1, 1]}
    cases.decide(cases.amend(thresholds=thresholds), ADA, *_OTHERS)
    cases.epoch()
    ballot = cases.ask(build_rekey(cases, ADA))
    cases.count(ballot, [cases.cast(who, ballot, "yes") for who in (BEN, CYD, DAN)])
    cases.expect("7.10: in a ballot, new keys still need the threshold of the others", "decision")
    ballot = cases.ask(build_rekey(cases, ADA))
    cases.count(ballot, [cases.cast(who, ballot, "yes") for who in (ADA, BEN, CYD, DAN)])
    cases.expect("7.10: a yes with the old keys does not stand in for another member's", "decision")
    vote(build_rekey(cases, ADA), **others)
    cases.expect("7.10: all others can give new keys in a ballot, with the shares of those who voted", "rekey")


def _add_sale(cases: RuleCases) -> None:
    zoe = cases.request(cases.invite(BEN), Person("Zoe"))
    cases.decide({"kind": "admit", "request": zoe}, BEN, CYD, DAN)
    cases.decide({"kind": "shares", "shares": [[cases.membership(ADA), 0], [zoe, 600]]}, ADA, BEN, CYD, DAN)
    cases.decide(_build_shares(cases, Ben=5000), *_OTHERS)
    cases.expect("7.10: the shares of a buyer count in the epoch that admits her", "admit", "shares")
    cases.leave(Person("Zoe"))
    cases.decide(_build_shares(cases, Ada=600), BEN, CYD, DAN)
    cases.epoch()


STORIES: Final = (_add_motion_cases, _add_sale, _add_ballot_cases)
"""The steps of the vector, in order, for a council that `found_owners` returns."""


def share_rules_vector() -> dict[str, Any]:
    """Return the test vector of a council in which one of five members holds most of the shares."""
    cases = found_owners("folkmoot/5")
    cases.decide(cases.amend(rules=["folkmoot/6", ASSEMBLY_RULES, SHARES_RULES]), *_OTHERS)
    cases.expect("7.10: older rules need no shares", "charter")
    for story in STORIES:
        story(cases)
    return cases.vector("A council with shares (7.10). `shows` names the rule on which a step depends.")


def secret_shares_vector() -> dict[str, Any]:
    """Return the test vector of two secret ballots among owners of 600, 100, 100 and 100 shares."""
    council = SecretCouncil(
        *("Ben", "Cyd", "Dan"),
        profile="1",
        rules=["folkmoot/6", SECRET_RULES, ASSEMBLY_RULES, SHARES_RULES],
        chance=Random("secret shares").randrange,
        assembly=_ASSEMBLY,
        shares=1,
    )
    world, shown = council.world, {}
    decide(world, council.people, _build_shares(world, Ada=600, Ben=100, Cyd=100, Dan=100))
    world.epoch()
    for shows, choices, kind in (
        ("7.10: in a secret ballot the smallest holdings count", ("yes", "yes", "yes", "no"), "decision"),
        ("7.10: a secret ballot counts the holdings of its voters alone", ("yes", "yes", "yes"), "join"),
    ):
        ballot = council.open(MAJORITY, effect={"kind": "join", "parent": _PARENT})
        for who, choice in zip(council.people, choices, strict=False):
            council.vote(ballot, who, choice)
        council.run(900)
        link = world.council.branch.links[-1]
        assert [(effect["kind"], effect["ballot"]) for effect in link.effects] == [(kind, ballot.id)]
        assert ballot.lacks_shares(ballot.certified[0]) is (kind == "decision")
        shown[link.operation] = shows
    what = "Secret ballots in a council with shares (7.10). `shows` names the rule on which a step depends."
    return build_council_vector(what, world.said[0], world.said[1:], {}, shown)
