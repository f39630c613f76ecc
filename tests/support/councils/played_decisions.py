"""Find out how many a decision needs by playing it, with real signatures.
docs/reference/charter.md shows the results.
"""

from bisect import bisect_left
from collections.abc import Callable, Iterable, Sequence
from typing import Any

from msgspec.structs import replace

from folkmoot.web.pages.found_parent_council import ENDORSEMENT_THRESHOLD
from folkmoot_protocol.council.assembly.elections import build_election_choice, build_election_terms
from folkmoot_protocol.council.charter import ASSEMBLY_RULES, SHARES_RULES, TELLER_PROFILES, Charter
from folkmoot_protocol.council.epoch.motions import MAX_MOTIONS
from folkmoot_protocol.council.operation_outcomes import InsertedOperation
from folkmoot_protocol.council.voting.ballot_terms import get_notice_period, read_effect
from folkmoot_protocol.council.voting.decision_record import is_decision_adopted
from folkmoot_protocol.ids import format_operation_id
from tests.attacks.councils import QuorumWorld, insert_signed_epoch, new_tellers, sign_new_teller
from tests.support.councils.real_charters import DAY, HOUR, PLAIN, Street, build_adoption, build_setup_charter
from tests.support.councils.sleeping_councils import Vote
from tests.support.councils.small_councils import Person, Teller
from tests.support.federations.delegate_federations import DELEGATE_DEVICE
from tests.support.federations.endorsing_federations import TieredWorld, found_federation
from tests.support.federations.federations import build_mandate
from tests.vectors.council_histories import charter_change, decide

Preparation = Callable[[Street], None]
"""What a council decides before the decision that is counted."""


def find_fewest(most: int, is_enough: Callable[[int], bool], guess: int = 0) -> int | None:
    """Return the smallest number from 1 to `most` that is enough, or None. A right guess saves most of the search."""
    if guess and is_enough(guess) and not is_enough(guess - 1):
        return guess
    fewest = bisect_left(range(most + 1), True, lo=1, key=is_enough)
    return fewest if fewest <= most else None


def found_street(charter: Charter, size: int, away: int = 0, prepare: Preparation | None = None) -> Street:
    """Found a council whose founder lets everyone in at once. Those just before the last member are away."""
    street = Street(charter)
    world = street.world
    invitation = world.invite(world.founder, uses=size)
    street.people += [Person(f"Neighbour {number}") for number in range(1, min(size, MAX_MOTIONS))]
    for request in [world.request(invitation, person) for person in street.people[1:]]:
        world.move(world.founder, {"kind": "admit", "request": request}, (request,))
    world.epoch()
    street.grow(size)
    for person in street.people[size - 1 - away : size - 1]:
        world.say(person, "member.absent", {})
    world.epoch()
    if prepare:
        prepare(street)
    return street


def give_shares(street: Street, shares: int) -> None:
    """Give the last member this many shares. All others, and newcomers, have one."""
    majority = {"base": "decided", "threshold": ["more_than", 1, 2], "of": "shares"}
    assembly = {"notice": 0, "vote": 60, "quorum": ["at_least", 1, 2], "of": "shares", "proxies": 0}
    assembly["majorities"] = [["simple", majority]]
    rules = sorted([*street.council.charter.rules, ASSEMBLY_RULES, SHARES_RULES])
    street.agree(charter_change(street.world, rules=rules, assembly=assembly, shares=1))
    street.agree({"kind": "shares", "shares": [[street.id(street.people[-1]), shares]]})


def divide_into_classes(street: Street, users: int) -> None:
    """Make this many of the first members one class, and the rest another. Each class has to agree."""
    members = sorted(format_operation_id(street.id(person)) for person in street.people[:users])
    classes = {"by": "each", "of": [{"name": "users", "members": members}, {"name": "workers"}]}
    street.agree(charter_change(street.world, ballots={**street.council.charter.data()["ballots"], "classes": classes}))


def fill_board(street: Street) -> None:
    """Give the last member the role "Board"."""
    street.agree(_build_effect(street, "office")[0])


def _hold_ballot(street: Street, answers: Sequence[object], *needs: bytes, joining: int = 0, **terms: Any) -> bytes:
    """Let the first members give these answers in a ballot, and return its id once it has ended."""
    lasts = 1000 * get_notice_period(read_effect(terms.get("effect")), street.council.charter) + HOUR
    ballot = street.open(street.people[0], terms.pop("question", PLAIN), *needs, lasts=lasts, **terms)
    street.grow(len(street.people) + joining)
    for person, answer in zip(street.people, answers, strict=False):
        street.vote(ballot, [person], answer)
    street.wait(lasts + DAY)
    return ballot


def _build_committee(street: Street, size: int) -> dict[str, Any]:
    return {
        "kind": "form",
        "committee": "Roads",
        "remit": "Repairs",
        "members": [*map(street.id, street.people[:size])],
    }


def _build_effect(street: Street, kind: str) -> tuple[dict[str, Any], tuple[bytes, ...]]:
    """Return an effect, and the operations that it names. If it concerns a member, that is the last one."""
    world, last = street.world, street.people[-1]
    match kind:
        case "adopt" | "erase":
            text = world.proposal(last)
            return build_adoption(text) if kind == "adopt" else {"kind": kind, "operation": text, "attachment": 1}, (
                text,
            )
        case "admit":
            request = world.request(world.invite(world.founder), Person("Newcomer"))
            return {"kind": kind, "request": request}, (request,)
        case "charter":
            return charter_change(world, name="Another name"), ()
        case "tellers":
            return new_tellers(street.council, Teller("barn")).data(), ()
        case "join":
            return {"kind": kind, "parent": bytes(32)}, ()
        case "office":
            return {"kind": kind, "office": "Board", "members": [street.id(last)]}, ()
        case "shares":
            return {"kind": kind, "shares": [[street.id(world.founder), 2]]}, ()
        case "form":
            return _build_committee(street, 1), ()
        case "reform" | "dissolve":
            street.agree(_build_committee(street, 1))
            return {"kind": kind, "committee": "Roads", **({"remit": "Gravel"} if kind == "reform" else {})}, ()
        case "overrule":
            street.agree(_build_committee(street, 1))
            ballot = _hold_ballot(street, ["yes"], committee="Roads")
            return {"kind": kind, "ballot": ballot}, (ballot,)
    keys = {**Person(last.name, 1).enrolment(street.id(last)), "replaces": last.key} if kind == "rekey" else {}
    return {"kind": kind, "membership": street.id(last), **keys}, ()


def count_assents(
    charter: Charter, kind: str, size: int, away: int = 0, prepare: Preparation | None = None
) -> int | None:
    """Let members agree to a motion in turn, those who are away last. Return how many it took, or None if it failed."""
    street = found_street(charter, size, away, prepare)
    motion = street.world.move(street.people[0], *_build_effect(street, kind))
    for count, person in enumerate(street.people, 1):
        if count > 1:
            street.world.assent(person, motion)
        if record := street.world.epoch():
            assert record.effects[0]["kind"] == kind, record.effects
            return count
    return None


def passes_ballot(
    charter: Charter,
    kind: str,
    size: int,
    answers: Sequence[str],
    *,
    away: int = 0,
    joining: int = 0,
    prepare: Preparation | None = None,
) -> bool:
    """Return whether a ballot takes effect. joining: how many are admitted while it is open."""
    street = found_street(charter, size, away, prepare)
    effect, needs = _build_effect(street, kind)
    return bool(street.entry(_hold_ballot(street, answers, *needs, joining=joining, effect=effect))["kind"] == kind)


def count_yes_votes(charter: Charter, kind: str, size: int, guess: int, **more: Any) -> int | None:
    """Return how many have to vote yes if no one else votes, or None. more: other arguments of `passes_ballot`."""
    return find_fewest(size, lambda yes: passes_ballot(charter, kind, size, ["yes"] * yes, **more), guess)


def passes_committee(street: Street, size: int, answers: Sequence[str]) -> bool:
    """Return whether a committee of this size approves a question."""
    street.agree(_build_committee(street, size))
    return is_decision_adopted(street.record(_hold_ballot(street, answers, committee="Roads")))


def is_elected(street: Street, ticks: int, others: str, office: str = "Board", seats: int = 1, rule: str = "") -> bool:
    """Return whether the founder gets an office if this many tick her. There is a candidate for each seat.

    others: whether the other members are `silent`, `abstain`, or tick all her `rivals`.
    rule: a rule that counts approvals, instead of the pages' yes or no to each candidate.
    """
    terms = build_election_terms(office, [(one.name, street.id(one)) for one in street.people[:seats]], seats, "No one")
    if rule:
        terms["question"] |= {"rule": rule, "settings": {}}
    yes, no = (ticked if rule else build_election_choice(seats, ticked) for ticked in ([0], [*range(1, seats)]))
    rest: dict[str, list[object]] = {"silent": [], "abstain": [[]], "rivals": [no]}
    _hold_ballot(street, [*[yes] * ticks, *rest[others] * len(street.people)], **terms)
    return street.id(street.people[0]) in street.holders(office)


def is_filled_by_lot(street: Street, candidates: int, office: str = "Board") -> bool:
    """Return whether a drawing of lots among this many members changes who holds an office."""
    pool = street.people[:candidates]
    question = {"rule": "sortition/1", "options": [person.name for person in pool]}
    effect = {"kind": "elect", "office": office, "candidates": [*map(street.id, pool)]}
    before = street.holders(office)
    _hold_ballot(street, [], question=question, effect=effect)
    return street.holders(office) != before


def is_cancelled(street: Street, asking: int) -> bool:
    """Return whether this many members, the opener among them, cancel a ballot that another member has answered."""
    ballot = street.open(street.people[0], PLAIN)
    street.vote(ballot, street.people[-1:], "yes")
    street.ask_to_withdraw(ballot, street.people[:asking])
    street.wait(HOUR)
    return street.council.ballot_box.ballots[ballot].withdrawn()


def count_replacing_members(charter: Charter, size: int, away: int = 0) -> int | None:
    """Return how many members have to sign to replace the teller without its help, as they also do in a rescue."""
    street = found_street(charter, size, away)
    for count in range(1, size + 1):
        street.world.insert(sign_new_teller(street.world, *street.people[:count]))
        if street.council.head.tellers[0].key != street.world.teller.key:
            return count
    return None


def _found_with_tellers(profile: str) -> QuorumWorld:
    tellers = tuple(Teller(f"hall {number}") for number in range(TELLER_PROFILES[profile].n))
    return QuorumWorld(charter=build_setup_charter(1, tellers=profile), tellers=tellers)


def count_signing_tellers(profile: str) -> int | None:
    """Return how many tellers have to sign an epoch."""

    def is_enough(count: int) -> bool:
        world = _found_with_tellers(profile)
        world.move(world.founder, charter_change(world, name="Another name"))
        outcome = insert_signed_epoch(world, world.council.compose(), *world.tellers[:count])
        return isinstance(outcome, InsertedOperation)

    return find_fewest(TELLER_PROFILES[profile].n, is_enough)


def miss_every_deadline(profile: str) -> tuple[int, bool]:
    """Switch all tellers off at each deadline. Return how often the ballot is extended, and whether it is counted."""
    world = _found_with_tellers(profile)
    people = [world.founder]
    for number in range(world.charter.durations.extensions + 1):
        world.admit(newcomer := Person(f"Neighbour {number}"), *people)
        people.append(newcomer)
    vote = Vote(world, "hall")
    tellers = [name for name in vote.all if name != "hall"]
    vote.id = vote.ask("hall", world.founder, 2 * DAY // 1000)
    vote.run(60)
    while vote.outcome == "open":
        vote.switch_off(*tellers)
        vote.cast("hall", people.pop(), vote.id, "yes")
        vote.run_to_end(3600)
        vote.switch_on(*tellers)
        vote.run(120)
    return vote.ballot.current.number, vote.outcome != "lapsed"


def found_valley(sizes: Iterable[int]) -> TieredWorld:
    """Found a federation of communes with this many people, whose approval it needs as if founded in the browser."""
    charters = [(replace(build_setup_charter(size), name=f"Commune {n}"), size) for n, size in enumerate(sizes)]
    streets = [found_street(charter, size) for charter, size in charters]
    return found_federation(
        *(TieredWorld(street.world, street.people) for street in streets),
        endorsement={"threshold": list(ENDORSEMENT_THRESHOLD), "notice": 0},
        thresholds={"admission": ["at_least", 1, 4], "adoption": ["at_least", 1, 4]},  # The founders suffice.
    )


def is_text_approved(valley: TieredWorld, agreeing: Iterable[int]) -> bool:
    """Return whether a text comes into force if the communes at these places say yes, and the others are silent."""
    return bool(valley.endorse(valley.adopt()[1], dict.fromkeys(agreeing, "yes"))["kind"] == "in-force")


def count_approvals(communes: int) -> tuple[int | None, int | None]:
    """Return how many communes of equal size have to approve a text, and how many others the suspension of one."""
    valley = found_valley([communes] * communes)
    for_text = find_fewest(communes, lambda yes: is_text_approved(valley, range(yes)))
    for place, commune in enumerate(valley.below):
        commune.decide(build_mandate(commune.world, valley.world, commune.people[place]))
        valley.bring(place)
    for yes in range(1, communes):
        motion = decide(
            valley.world, [*valley.people], {"kind": "suspend", "seat": valley.seats[-1], "suspended": True}
        )
        for place in range(communes - 1):
            valley.world.assent(valley.below[place].people[place], motion, device=DELEGATE_DEVICE)
        waiting = valley.world.epoch().effects[0]
        if valley.endorse(waiting["subject"], dict.fromkeys(range(yes), "yes"))["kind"] == "suspend":
            return for_text, yes
    return for_text, None
