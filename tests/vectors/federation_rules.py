"""Build the vectors of the rules in chapters 4, 7, 10 and 17 that concern parent councils and seats."""

from typing import Any

import msgspec

from folkmoot_protocol.council.charter import parse_charter
from folkmoot_protocol.council.voting.decision_record import read_decision
from tests.support.councils.small_councils import Person, World, seed, small_charter
from tests.support.federations.federations import (
    build_mandate,
    decide,
    deliver_epochs,
    epochs_from,
    found_test_commune,
    make_delegate,
    pack_epochs,
    submit_application,
)
from tests.vectors.rule_cases import ADA, BEN, CYD, DAN, EVA, RuleCases, adoption_effect, office_effect
from tests.vectors.secret_ballot_rules import prove_ballot_key

__all__ = ["parent_rules_vector", "seat_rules_vector"]

_ALL = (ADA, BEN, CYD, DAN)
_THREE = (ADA, BEN, CYD)
_PARENT = seed("parent")
_NO_PARENT = "the council does not belong to that one"
_NO_DELEGATE = "nobody of the delegates is a member, or speaks here for one as long, and proven; or one is named twice"
_TERMS = "a delegate has spoken there for as many terms in a row as the charter allows"
_HALF = ["more_than", 1, 2]
_ENDORSEMENT = {"rule": "majority-qualified/1", "settings": {"base": "roll", "threshold": _HALF}}


# --- a council that belongs to others -------------------------------------------------------------


def parent_rules_vector() -> dict[str, Any]:
    """Return the test vector of a council that joins others, and gives mandates and instructions."""
    mandates = {"term": 1, "terms": 2, "notice": 0, "petition": ["at_least", 1, 5]}
    cases = RuleCases(charter=small_charter(rules=["folkmoot/1"], mandates=mandates, durations={"motion_epochs": 1000}))
    _add_limit_cases(cases)
    cases.gather(BEN, CYD, DAN)
    for add_cases in (_add_parent_lapse_cases, _add_mandate_cases, _add_subject_cases):
        add_cases(cases)
    return cases.vector("A council that belongs to others: each effect about them, and why it lapses (7.2 and 7.6).")


def _build_effect(kind: str, **fields: Any) -> dict[str, Any]:
    return {"kind": kind, "parent": _PARENT, **fields}


def _mandate(cases: RuleCases, *people: Person, **fields: Any) -> dict[str, Any]:
    """Return the effect that gives `people` a mandate of one second.

    fields: fields of the effect to override.
    """
    delegates = [msgspec.structs.asdict(make_delegate(who, cases.council.id, _PARENT)) for who in people]
    return _build_effect("mandate", delegates=delegates, since=0, until=1000) | fields


def _decide(cases: RuleCases, shows: str, effect: dict[str, Any], *effects: str) -> None:
    """Let four members decide an effect, and assert the effects of the epoch that follows."""
    cases.decide(effect, *_ALL)
    cases.expect(f"7.2: {shows}", *effects)


def _add_limit_cases(cases: RuleCases) -> None:
    for shows, effects, why in (
        ("64 parents", [_build_effect("join"), *({"kind": "join", "parent": seed("parent", n)} for n in range(64))], "the council belongs to as many others as it can"),
        ("64 matters", [_build_effect("hand-up", matter=str(n), handed=True) for n in range(65)], "the council handed up as many matters as it can"),
    ):  # fmt: skip
        for batch in (effects[:48], effects[48:64]):
            for effect in batch:
                cases.move(ADA, effect)
            cases.epoch()
        cases.move(ADA, effects[64])
        cases.expect(f"7.2: there is room for {shows}", why)


def _add_parent_lapse_cases(cases: RuleCases) -> None:
    _decide(cases, "`part` ends the matters", _build_effect("part"), "part")
    text, handed = {"subject": bytes(32), "text": "Why?"}, _build_effect("hand-up", matter="0", handed=True)
    instruction = _build_effect("instruct", ballot=bytes(32), split=[[1, 1, "yes"]], allowed=[], why="")
    effects = [
        _build_effect("part"),
        _mandate(cases, BEN),
        instruction,
        handed,
        _build_effect("ask", **text),
        _build_effect("stay", **text),
    ]
    for effect in effects:
        _decide(cases, f"`{effect['kind']}` about a council to which this one does not belong", effect, _NO_PARENT)
    _decide(
        cases, "it joins itself", {"kind": "join", "parent": cases.council.id}, "a council does not belong to itself"
    )
    _decide(cases, "it joins again", _build_effect("join"), "join")
    _decide(cases, "it joins twice", _build_effect("join"), "the council belongs to that one already")
    for effect in [*effects[:0:-1], _build_effect("recall", person=BEN.key)]:
        cases.decide(effect, *_ALL)
    cases.expect("7.2: the order of effects about a parent", "mandate", "recall", "instruct", "hand-up", "ask", "stay")
    _decide(cases, "it hands up a matter twice", handed, "the matter was handed up already")
    cases.settle(cases.ask(instruction), ["yes"] * 3)
    cases.expect("7.2: an `instruct` that a ballot decided keeps its own `ballot`", "instruct")
    cases.settle(cases.ask({**handed, "matter": "Roads"}), ["yes", "yes", "no"])
    cases.expect("10.2: handing up a matter needs the charter's threshold", "decision")
    cases.settle(cases.ask({**handed, "handed": False}), ["yes", "yes", "no"])
    cases.expect("10.2: taking back a matter does not need the charter's threshold", "hand-up")
    _decide(cases, "a matter that was taken back is handed up again", handed, "hand-up")
    for breaks, effect in {
        "5: a blank matter is handed up": {**handed, "matter": " "},
        "15.3: the mandate begins after the motion": _mandate(cases, BEN, since=1 << 62),
        "15.4: an instruction with `split` and `allowed`": {**instruction, "allowed": ["no"]},
        "15.4: an instruction that says nothing": {**instruction, "split": []},
        "15.4: an instruction whose shares add up to more than 1": {
            **instruction,
            "split": [[2, 3, "yes"], [1, 2, "no"]],
        },
        "15.4: an instruction above 2,048 bytes": {**instruction, "split": [[1, 1, "x" * 2048]]},
    }.items():
        cases.write(ADA, "motion.move", {"effect": effect}, breaks=breaks)
    cases.open(effect=_mandate(cases, BEN, since=1 << 62), breaks="15.3: the mandate begins after the ballot")


def _add_mandate_cases(cases: RuleCases) -> None:
    (ben,) = _mandate(cases, BEN)["delegates"]
    for shows, effect, why in (
        ("a mandate ends when it begins", _mandate(cases, BEN, until=0), "the mandate would end before it begins"),
        ("a mandate is a millisecond too long", _mandate(cases, BEN, until=1001), "the mandate would be longer than the charter allows"),
        ("a delegate is no member", _mandate(cases, EVA), _NO_DELEGATE),
        ("a delegate's grant is not valid", _mandate(cases, delegates=[{**ben, "grant": bytes(64)}]), _NO_DELEGATE),
        ("a delegate's device is not proven", _mandate(cases, delegates=[{**ben, "possession": bytes(64)}]), _NO_DELEGATE),
        ("a delegate is named twice", _mandate(cases, BEN, BEN), _NO_DELEGATE),
        ("no one has a mandate to recall", _build_effect("recall", person=BEN.key), "the person has no mandate there"),
        ("a second term, without the delegate who is no member", _mandate(cases, EVA, BEN, CYD), "mandate"),
        ("someone who is no delegate is recalled", _build_effect("recall", person=DAN.key), "the person has no mandate there"),
        ("a third term, as a substitute", _mandate(cases, CYD, BEN), _TERMS),
        ("a substitute takes over", _build_effect("recall", person=BEN.key), "recall"),
        ("a second term after taking over", _mandate(cases, CYD), "mandate"),
        ("a third term after taking over", _mandate(cases, CYD), _TERMS),
    ):  # fmt: skip
        _decide(cases, shows, effect, why)
    cases.admit(EVA, *_ALL)
    _decide(cases, "a term after a pause", _mandate(cases, EVA, BEN), "mandate")
    cases.leave(EVA)
    _decide(cases, "mandates end after all other effects", office_effect("Cook"), "leave", "office", "recall")


def _add_subject_cases(cases: RuleCases) -> None:
    cases.decide(cases.amend(rules=["folkmoot/3"], mandates={"terms": 100}), *_ALL)
    fay = Person("Fay")
    cases.admit(fay, *_ALL)
    cases.decide(_mandate(cases, fay, BEN), *_ALL)
    cases.leave(fay)
    cases.decide(office_effect("Cook"), *_ALL)
    cases.expect("7.6: a mandate ends right after the effect that ends it", "mandate", "leave", "recall", "office")
    yes, no = (_build_effect("instruct", ballot=bytes(32), allowed=[answer]) for answer in ("yes", "no"))
    roads, recall = _build_effect("hand-up", matter="Roads", handed=True), _build_effect("recall", person=BEN.key)
    for shows, waiting, decided, effects in (
        ("`mandate` decides who represents the council", _mandate(cases, CYD), _mandate(cases, BEN), ["mandate"]),
        ("`mandate` decides about each delegate", recall, _mandate(cases, BEN, CYD), ["mandate"]),
        ("`recall` decides about one person only", {**recall, "person": CYD.key}, recall, ["recall", "recall"]),
        ("`instruct` decides about that ballot", yes, no, ["instruct"]),
        ("another ballot is another subject", {**yes, "ballot": _PARENT}, no, ["instruct", "instruct"]),
        ("`hand-up` decides about that matter", {**roads, "handed": False}, roads, ["hand-up"]),
        ("`part` decides about that parent", _build_effect("join"), _build_effect("part"), ["part"]),
        ("`join` decides about that parent", _build_effect("part"), _build_effect("join"), ["join"]),
    ):
        motion = cases.decide(waiting, ADA, BEN)
        cases.decide(decided, *_ALL)
        cases.assent(CYD, motion)
        cases.expect(f"7.6: {shows}", *effects)
    for shows, moved, asked in (
        ("`why` makes no difference", yes, {**yes, "why": "Cheap."}),
        ("`since` and `until` make no difference", _mandate(cases, DAN), _mandate(cases, DAN, since=1, until=2)),
    ):
        ballot, motion = cases.ask(asked), cases.decide(moved, ADA, BEN)
        cases.cast(BEN, ballot, "no", cases.council.heads())
        cases.assent(CYD, motion)
        cases.expect(f"7.6: {shows}")


# --- a council in which others have seats ---------------------------------------------------------


class _SeatCases(RuleCases):
    """A council of four people, in which a commune called the mill has a seat and a delegate."""

    def start(self) -> None:
        """Admit the people, and publish a key for secret ballots."""
        self.gather(BEN, CYD, DAN)
        key = prove_ballot_key(5, 7, self.council.id + self.teller.key)
        self.key = self.write(self.teller, "teller.key", {"key": key[:32], "proof": key[32:]})
        self.mill, (self.miller,) = found_test_commune("mill", "Miller")
        self.seat = b""

    def bring(self, effect: dict[str, Any]) -> None:
        """Let the mill decide an effect, carry its epoch here, and absorb it."""
        decide(self.mill, [self.miller], effect)
        deliver_epochs(
            self,
            seed("node", "mill 0"),
            self.seat,
            epochs_from(self.mill, self.council.head.seats[self.seat].number + 1),
        )
        self.epoch()

    def ask_seats(self, subject: bytes, breaks: str = "", **fields: Any) -> bytes:
        """Let the teller open the ballot that endorses a text or a charter, and return its id."""
        body = {"epoch": self.council.head.digest, "question": _ENDORSEMENT, "title": 0, "deadline": self.clock + 1000}
        return self.write(
            self.teller, "ballot.open", {**body, "endorses": subject, **fields}, texts=["Yes?"], breaks=breaks
        )

    def endorse(self, ballot: bytes) -> None:
        """Let the mill answer yes, and certify the ballot, without an epoch."""
        self.bring({"kind": "instruct", "parent": self.council.id, "ballot": ballot, "split": [[1, 1, "yes"]]})
        self.count(ballot, [self.write(ADA, "seat.tell", {"ballot": ballot, "seat": self.seat}, [ballot])])


def seat_rules_vector() -> dict[str, Any]:
    """Return the test vector of a council in which another has a seat, and endorses what it adopts."""
    charter = small_charter(
        rules=["folkmoot/5", "folkmoot/secret/1"],
        endorsement={"threshold": _HALF, "notice": 0},
        size={"min": 1, "max": 6, "reason": "a test"},
        durations={"motion_epochs": 1000, "extensions": 0},
    )
    cases = _SeatCases(charter=charter)
    cases.start()
    for add_cases in (
        _add_seating_cases,
        _add_carrier_cases,
        _add_suspension_cases,
        _add_support_cases,
        _add_endorsement_cases,
    ):
        add_cases(cases)
    return cases.vector(
        "A council in which another has a seat: carriers (chapter 4), lapses (7.2), and ballots (7.7, 10 and 17.1)."
    )


def _add_seating_cases(cases: _SeatCases) -> None:
    def grant(shows: str, child: World, effect: str) -> bytes:
        application = submit_application(cases, ADA, child)
        _decide(cases, shows, {"kind": "seat", "application": application}, effect)
        return application

    cases.decide(_build_effect("join"), *_ALL)
    cases.epoch()
    decide(cases.mill, [cases.miller], {"kind": "join", "parent": _PARENT})
    grant("the applicant has not decided to join", cases.mill, "the council has not decided to belong to this one")
    secret, plain = cases.open(deps=[cases.key], secret=[cases.key]), cases.open()
    decide(cases.mill, [cases.miller], {"kind": "join", "parent": cases.council.id})
    cases.seat = submit_application(cases, ADA, cases.mill)
    later = cases.write(ADA, "merge", {}, [cases.seat])
    for breaks, named in (
        ("3: `application` is not a dep", cases.seat),
        ("5: `application` is of another kind", later),
    ):
        cases.write(ADA, "motion.move", {"effect": {"kind": "seat", "application": named}}, [later], breaks=breaks)
    weir, keepers = found_test_commune("weir", "Keeper")
    decide(weir, keepers, {"kind": "join", "parent": cases.council.id})
    idle = submit_application(cases, ADA, weir)
    cases.decide({"kind": "seat", "application": idle}, *_ALL)
    cases.decide({"kind": "suspend", "seat": idle, "suspended": True}, *_ALL)
    cases.epoch()
    cases.close(cases.teller, plain, people=[idle], breaks="7.7: a suspended seat is said to have joined")
    cases.decide({"kind": "remove", "membership": idle}, *_ALL)
    cases.admit(EVA, *_ALL)
    cases.decide({"kind": "seat", "application": cases.seat}, *_THREE)
    cases.decide(office_effect("Cook"), *_THREE)
    cases.expect("7.7: a new seat does not count for motions of that epoch", "seat", "office")
    cases.close(
        cases.teller, secret, people=[cases.seat], breaks="7.7: a council is said to have joined a secret ballot"
    )
    cases.show("7.7: a council can join an open ballot", cases.close(cases.teller, plain, people=[cases.seat]))
    grant("the applicant has a seat already", cases.mill, "the council sits here already")
    barn, farmers = found_test_commune("barn", "Farmer")
    decide(barn, farmers, {"kind": "join", "parent": cases.council.id})
    grant("there is no room for a seat", barn, "the council is full")
    cases.leave(EVA)
    cases.bring(build_mandate(cases.mill, cases, cases.miller))
    cases.open(deps=[cases.key], secret=[cases.key], breaks="17.1: a council is on the roll")
    ballot = cases.open()
    cases.write(ADA, "ballot.early", {"ballot": ballot}, [ballot], breaks="10.1: a ballot with a seat cannot end early")


def _add_carrier_cases(cases: _SeatCases) -> None:
    node, ballot = seed("node", "mill 0"), cases.open()
    cases.refuse("4, standing: a carrier writes another kind", cases.draft(node, "merge", {}))
    body = {"ballot": ballot, "seat": cases.seat}
    early = cases.draft(node, "seat.tell", body, deps=(cases.council.id,))
    cases.refuse("4, standing: a carrier on an epoch before its council had a seat", early)
    cases.refuse("4, standing: `seat.tell` by a stranger", cases.draft(seed("stranger"), "seat.tell", body, (ballot,)))
    answer = cases.draft(node, "seat.tell", body, (ballot,))
    cases.insert(answer)
    cases.show("4, standing: a carrier writes `seat.tell`", answer.operation.id)
    cases.write(ADA, "seat.tell", body, [answer.operation.id], breaks="3: `ballot` of seat.tell is not a dep")
    cases.write(ADA, "seat.tell", {**body, "seat": cases.council.id}, [ballot], breaks="15.4: `seat` is a person")
    hidden = cases.open(hidden=True)
    cases.write(ADA, "seat.tell", {**body, "ballot": hidden}, [hidden], breaks="15.4: the ballot is hidden")
    number = cases.mill.council.head.number
    for name in ("Cook", "Baker"):
        decide(cases.mill, [cases.miller], office_effect(name))
    first, second = epochs_from(cases.mill, number + 1)
    after = deliver_epochs(cases, node, cases.seat, [first])
    body, later = {"seat": cases.seat, "epochs": 0, "after": after}, cases.write(ADA, "merge", {}, [after])
    cases.write(
        ADA, "seat.carry", body, [later], parts=[pack_epochs([second])], breaks="3: `after` of seat.carry is not a dep"
    )
    cases.write(ADA, "seat.carry", body, [after], parts=[pack_epochs([second])])
    cases.say(cases.miller, "member.absent", {}, device=5)
    cases.enrol_node(ADA)
    cases.expect("7.2: own acts do not apply to a seat", "carried", "enrol-node")
    keys = Person("Mill", 1).enrolment(cases.seat)
    rekey = {"kind": "rekey", "membership": cases.seat, "replaces": cases.mill.council.id, **keys}
    _decide(cases, "a seat gets no new keys", rekey, "the membership does not have the key that was to be replaced")


def _add_suspension_cases(cases: _SeatCases) -> None:
    suspend = {"kind": "suspend", "seat": cases.seat, "suspended": True}
    motion = cases.decide(suspend, ADA, BEN)
    cases.assent(cases.miller, motion, device=5)
    cases.expect("7.2: the assent of the seat that a motion concerns does not count")
    waiting = cases.decide({**suspend, "suspended": False}, ADA, BEN)
    cases.assent(CYD, motion)
    cases.assent(CYD, waiting)
    cases.expect("7.6: `suspend` decides about that seat", "suspend")
    _decide(cases, "the seat is suspended twice", suspend, "the seat is suspended already")
    cases.assent(cases.miller, cases.decide(office_effect("Baker"), ADA, BEN), device=5)
    cases.expect("7.2: the assent of a suspended seat does not count")
    ballot = cases.open()
    vote = cases.say(
        cases.miller, "ballot.cast", {"ballot": ballot, "revision": 0, "choice": "yes"}, (ballot,), device=5
    )
    assert vote in cases.council.without_effect
    cases.broken[vote] = "10.2: no ballot asks a suspended seat"
    assert read_decision(cases.settle(ballot, ["yes"] * 2))["people"] == 4
    cases.expect("10.2: `people` is without suspended seats", "decision")
    _decide(cases, "the suspension ends", {**suspend, "suspended": False}, "suspend")


def _add_support_cases(cases: _SeatCases) -> None:
    """Let the mill support a proposal, under a charter that requires two supporters, and then suspend its seat."""
    proposal = cases.proposal(ADA, "A pump")
    support = cases.say(cases.miller, "ballot.support", {"proposal": proposal}, (proposal,), device=5)
    change = cases.amend(ballots={"supporters": 2})
    cases.decide(change, *_ALL)
    cases.epoch()
    cases.endorse(cases.ask_seats(parse_charter(change["charter"]).digest()))
    cases.expect("7.2: a charter comes into force once it is endorsed", "charter")
    backed: dict[str, Any] = {"deps": [proposal, support], "proposal": proposal, "supports": [support]}
    cases.show("10.1: a seat supports a proposal", cases.open(**backed))
    for suspended in (True, False):
        cases.decide({"kind": "suspend", "seat": cases.seat, "suspended": suspended}, *_ALL)
        cases.epoch()
        cases.open(breaks="10.1: its only supporter is a suspended seat" if suspended else "", **backed)


def _add_endorsement_cases(cases: _SeatCases) -> None:
    def adopt_text(title: str) -> bytes:
        text = cases.proposal(BEN, title)
        cases.decide(adoption_effect(text), *_ALL)
        cases.epoch()
        return text

    text = cases.proposal(BEN, "A road")
    cases.decide(adoption_effect(text, matter="Roads"), *_ALL)
    cases.epoch()
    cases.ask_seats(text, "10.2: it would ask no one, because no council handed up the matter")
    text = adopt_text("A bench")
    cases.ask_seats(bytes(32), "15.6: what it endorses does not wait")
    cases.ask_seats(text, "15.6: it is hidden", hidden=True)
    cases.ask_seats(text, "15.6: it has another question", question={"rule": "majority-simple/1"})
    cases.ask_seats(text, "15.6: `epoch` is an earlier one", epoch=cases.council.id)
    cases.ask_seats(text, "15.6: a pin is not a dep", pins=[text])
    first, second, missed = (cases.ask_seats(text) for _ in range(3))
    cases.count(missed, [], attended=False)
    cases.expect("7.8: a ballot that endorses lapses if its end is missed", "decision")
    for ballot in (first, second):
        cases.endorse(ballot)
    cases.expect("7.2: a text is endorsed twice", "the text is in force already")
    text = adopt_text("A swing")
    ballot = cases.ask_seats(text)
    cases.decide(adoption_effect(text, replaces=text), *_ALL)
    cases.endorse(ballot)
    cases.expect(
        "7.2: a text is adopted again while the seats are asked", "it was adopted anew after the ballot was opened"
    )
    ballot = cases.open(_ENDORSEMENT, endorses=text)
    vote = cases.say(
        cases.miller, "ballot.cast", {"ballot": ballot, "revision": 0, "choice": "yes"}, (ballot,), device=5
    )
    cases.broken[vote] = "15.6: a delegate votes in a ballot that endorses"
    assert vote in cases.council.without_effect
    fay = cases.admit(Person("Fay"), *_ALL)
    cases.close(
        cases.teller, ballot, people=[fay], breaks="7.7: a person is said to have joined a ballot that endorses"
    )
    cases.leave(Person("Fay"))
    for kind in ("ballot.withdraw", "ballot.early"):
        cases.write(ADA, kind, {"ballot": ballot}, [ballot], breaks=f"10.1: `{kind}` of a ballot that endorses")
    cases.say(BEN, "talk.erase", {"operation": text, "attachments": [0]}, (text,))
    cases.endorse(ballot)
    cases.expect("7.2: a text comes into force although its author erased it", "in-force")
    for shows, change, why in (
        ("the council erases a text", lambda text: {"kind": "erase", "operation": text, "attachment": 1}, "the text was erased"),
        ("another version is adopted", lambda text: adoption_effect(text, version=_amend(cases, text), replaces=text), "another version was adopted meanwhile"),
    ):  # fmt: skip
        text = adopt_text(shows)
        ballot = cases.ask_seats(text)
        cases.decide(change(text), *_ALL)
        cases.endorse(ballot)
        cases.expect(f"7.2: {shows} while the seats are asked", why)
    _decide(
        cases,
        "a council whose seats were not asked instructs alone",
        _build_effect("instruct", ballot=text, allowed=["no"]),
        "instruct",
    )
    change = cases.amend(size={"min": 5})
    waiting = parse_charter(change["charter"]).digest()
    _decide(cases, "a charter waits", change, "charter")
    ballot = cases.ask_seats(waiting)
    cases.decide(change, *_ALL)
    cases.endorse(ballot)
    cases.expect(
        "7.2: a charter is adopted again while the seats are asked", "it was adopted anew after the ballot was opened"
    )
    ballot = cases.ask_seats(waiting)
    cases.leave(DAN)
    cases.endorse(ballot)
    cases.expect(
        "7.2: an endorsed charter no longer fits", "the council has fewer members than the new charter asks for"
    )
    cases.bring({"kind": "part", "parent": cases.council.id})
    cases.refuse("4, standing: a carrier whose council has left", cases.draft(seed("node", "mill 0"), "seat.tell", {"ballot": ballot, "seat": cases.seat}))  # fmt: skip


def _amend(cases: RuleCases, proposal: bytes) -> bytes:
    """Write a second version of a proposal, and return its id."""
    body = {"proposal": proposal, "replaces": proposal, "text": 0}
    return cases.write(BEN, "proposal.amend", body, [proposal], texts=["Two."])
