"""Build the test vectors of `folkmoot/9` in a federation: when the leads of its communes count (15.2, 15.4, 15.6)."""

from typing import Any, Final

from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.epoch.signatures import pack_signatures, sign_epoch
from folkmoot_protocol.council.lapse_reasons import COUNCILS_ANSWERED
from folkmoot_protocol.ids import digest
from tests.support.councils.small_councils import Person, seed
from tests.support.federations.federations import deliver_epochs
from tests.vectors.answer_rules import ANSWER_RULES
from tests.vectors.lead_rules import LEAD_RULES
from tests.vectors.rule_cases import ADA, MAJORITY, adoption_effect, office_effect
from tests.vectors.waiting_cases import WaitingCases, build_upward

__all__ = [
    "FederationCases",
    "leads_endorsements_vector",
    "leads_older_parent_vector",
    "leads_recount_vector",
    "leads_relays_vector",
    "leads_seats_vector",
]

_COMMUNES: Final = ("mill", "barn", "weir")
_MOST: Final = _COMMUNES[:2]


class FederationCases(WaitingCases):
    """A federation whose communes' tellers sign any effects, since a parent only reads their records."""

    def build_lead(self, ballot: bytes, *choice: Any) -> dict[str, Any]:
        """Return a commune's entry about a ballot here. Without a choice, it ends the lead."""
        return {
            "kind": "lead",
            "parent": self.council.id,
            "ballot": ballot,
            **({"choice": choice[0]} if choice else {}),
        }

    def build_instruction(self, ballot: bytes, choice: Any, **fields: Any) -> dict[str, Any]:
        return {"kind": "instruct", "parent": self.council.id, "ballot": ballot, "split": [[1, 1, choice]], **fields}

    def report(self, name: str, *effects: dict[str, Any], people: int = 0) -> None:
        """Carry an epoch with these effects that follows the commune's absorbed one, without an epoch here.

        people: if not 0, the epoch comes with a roll of so many.
        """
        ids = sorted(seed("neighbour", number) for number in range(people))
        roll = encode([[id, id, 0, [], [], False] for id in ids]) if people else None
        commune = self.communes[name]
        link = self.council.head.seats[self.seats[name]]
        record = {"version": 1, "council": link.council, "number": link.number + 1, "previous": link.digest}
        record |= {"basis": [link.council], "effects": list(effects), "roll": digest(roll) if roll else link.roll}
        record |= {"charter": commune.council.charter.digest(), "tellers": commune.council.head.tellers_digest()}
        data = encode(record)
        signatures = pack_signatures(0, [(commune.teller.key, sign_epoch(commune.teller.seed, digest(data)))])
        deliver_epochs(self, self.teller.seed, self.seats[name], [(data, signatures, roll)])

    def lead(self, choice: Any, *ballots: bytes, names: tuple[str, ...] = _MOST) -> None:
        """Let a choice lead on these ballots in these communes, and absorb that."""
        for name in names:
            self.report(name, *(self.build_lead(ballot, choice) for ballot in ballots))
        assert self.epoch() is not None

    def count_seats(self, ballot: bytes, names: tuple[str, ...] = _MOST, delegates: str = "") -> None:
        """Certify a ballot with the standpoints of these communes. delegates: their vote, if any."""
        casts = [self.cast(Person(name), ballot, delegates) for name in names if delegates]
        self.count(ballot, [*casts, *(self.tell(ballot, name) for name in names)])

    def endorse(self, effect: dict[str, Any]) -> None:
        """Carry a motion, and let two communes decide to endorse its effect."""
        ballot = self.ask_councils(self.refer(effect))
        for name in _MOST:
            self.report(name, self.build_instruction(ballot, "yes"))
        self.epoch()
        self.count_seats(ballot)
        self.epoch()

    def relay(self, question: str) -> bytes:
        return self.ask_councils(seed("text"), effect=build_upward("instruct", ballot=seed(question)))

    def ask_office(self, name: str) -> bytes:
        return self.ask(office_effect(name, self.council.id))

    def describe(self, what: str) -> dict[str, Any]:
        """Return the test vector. what: its subject."""
        return self.vector(f"{what}, under `{LEAD_RULES}`. `shows` names the rule on which a step depends.")


def leads_seats_vector() -> dict[str, Any]:
    """Return the vector of a commune's leads in the ballots of a federation without endorsement."""
    cases = FederationCases.federate("mill", rules=[LEAD_RULES], endorsement=None)
    mill = ("mill",)
    led, unfit, ended, removed, invalid, instructed = (cases.ask_office(f"office {number}") for number in range(6))
    admission = cases.ask(cases.apply(Person("Ben")))
    erasure = cases.ask({"kind": "erase", "operation": cases.proposal(ADA), "attachment": 0})
    taken_back = cases.ask(build_upward("hand-up", matter="roads", handed=False))
    refused = (led, ended, removed, invalid, admission, erasure, taken_back)
    cases.report("mill", *(cases.build_lead(ballot, "no") for ballot in refused), cases.build_lead(unfit, [0]))
    cases.expect("15.2, leads: changed ones press", "carried")
    cases.report("mill", cases.build_lead(seed("no ballot")))
    assert cases.epoch() is None
    cases.enrol_node(ADA)
    cases.expect("15.2, leads: the end of none does not press", "carried", "enrol-node")
    cases.report(
        "mill",
        cases.build_lead(ended),
        cases.build_instruction(removed, "no", split="not valid"),
        cases.build_lead(invalid, "n" * 2048),
        cases.build_instruction(instructed, "yes"),
        cases.build_lead(instructed, "no"),
    )
    cases.epoch()
    for shows, ballot, outcome in (
        ("15.4, leads: it comes before the delegate", led, "decision"),
        ("15.4, leads: one that the rule does not accept leaves the delegate free", unfit, "office"),
        ("15.4, table: a `lead` without a choice removes it", ended, "office"),
        ("15.4, table: an `instruct` that is not valid removes it", removed, "office"),
        ("15.4, table: a `lead` that is not valid removes it", invalid, "office"),
        ("15.4, leads: an earlier instruction comes first", instructed, "office"),
        ("15.4, takes leads: not on `erase`", erasure, "erase"),
        ("15.4, takes leads: a matter that is taken back", taken_back, "decision"),
    ):
        cases.count_seats(ballot, mill, "yes")
        cases.expect(shows, outcome)
    casts = [cases.cast(who, admission, "yes") for who in (ADA, Person("mill"))]
    cases.count(admission, [*casts, cases.tell(admission, "mill")])
    cases.expect("15.4, takes leads: not on an admission", "admit")
    return cases.describe("The leads of a member council (15.2, 15.4)")


def leads_endorsements_vector() -> dict[str, Any]:
    """Return the vector of endorsements in which two of three communes have a lead for yes."""
    cases = FederationCases.federate(*_COMMUNES, rules=[LEAD_RULES])
    texts = [cases.refer(adoption_effect(cases.proposal(ADA))) for _ in range(3)]
    asked = (
        ("takes leads: a teller's endorsement of a text", cases.ask_councils(texts[0]), "in-force"),
        ("takes leads: not a member's endorsement", cases.ask_councils(texts[1], ADA), "returned"),
        ("takes leads: not on a charter that waits", cases.ask_councils(cases.refer(cases.amend(name="Vale"))), "returned"),
        ("takes leads: not on a `join` that waits", cases.ask_councils(cases.refer(build_upward("join"))), "returned"),
        ("takes leads: not on a `resume` that waits", cases.ask_councils(cases.refer({"kind": "resume", "after": seed("lost")})), "returned"),
    )  # fmt: skip
    cases.lead("yes", *(ballot for _, ballot, _ in asked))
    for shows, ballot, outcome in asked:
        cases.count_seats(ballot)
        cases.expect(f"15.4, {shows}", outcome)

    ballot = cases.ask_councils(texts[1])
    cases.lead("yes", ballot)
    cases.count_seats(ballot)
    cases.expect("15.6, leads: they put no text into force that was returned", "returned")

    ballot = cases.ask_councils(texts[2])
    for name, fields in zip(_COMMUNES, ({"alone": True}, {"split": [[1, 2, "no"]]}, {}), strict=True):
        cases.report(name, cases.build_instruction(ballot, "no", **fields), cases.build_lead(ballot, "yes"))
    cases.epoch()
    cases.count_seats(ballot, _COMMUNES)
    cases.expect("15.6, leads: they replace an instruction that is `alone` or a part, and no other", "in-force")
    return cases.describe("Leads in endorsements (15.4, 15.6)")


def _found_middle_tier() -> FederationCases:
    cases = FederationCases.federate(*_COMMUNES, rules=[LEAD_RULES])
    cases.endorse(build_upward("join"))
    return cases


def leads_relays_vector() -> dict[str, Any]:
    """Return the vector of a middle tier that passes questions down to communes with leads."""
    cases = _found_middle_tier()
    weak, again, strong, refused = map(cases.relay, ("ferry", "ferry", "bridge", "roof"))
    cases.report(
        "mill", *(cases.build_instruction(one, "yes") for one in (weak, strong)), cases.build_lead(refused, "no")
    )
    cases.report("barn", cases.build_lead(weak, "yes"), cases.build_instruction(strong, "yes"))
    cases.report("weir", cases.build_lead(strong, "yes"))
    cases.epoch()
    for shows, ballot, outcome in (
        ("one that needs leads gives a lead", weak, "lead"),
        ("silence does not undo that", again, COUNCILS_ANSWERED),
        ("one that needs none gives an instruction", strong, "instruct"),
        ("one that is not given gives an instruction", refused, "instruct"),
    ):
        cases.count_seats(ballot, _COMMUNES)
        cases.expect(f"15.6, relays with leads: {shows}", outcome)
    ballot = cases.relay("bridge")
    cases.lead("no", ballot)
    cases.count_seats(ballot)
    cases.expect("15.6, relays with leads: leads for no do not undo a yes", COUNCILS_ANSWERED)
    _add_answer_ballots(cases)
    return cases.describe("Leads in relays, and in ballots on an `instruct` (15.6)")


def leads_recount_vector() -> dict[str, Any]:
    """Return the vector of relays in which two communes decide yes, and need the lead of a third all the same."""
    cases = _found_middle_tier()
    by_door = cases.relay("ferry")
    cases.report("weir", cases.build_lead(by_door, "yes"), people=2)
    cases.epoch()
    by_people = cases.relay("bridge")
    for name in _MOST:
        cases.report(name, *(cases.build_instruction(ballot, "yes") for ballot in (by_door, by_people)))
    cases.report("weir", cases.build_lead(by_people, "yes"))
    cases.epoch()
    cases.count_seats(by_people, _COMMUNES)
    cases.expect("15.6, relays with leads: the other yeses have too few people", "lead")
    cases.report("weir", people=1)
    cases.enact(cases.apply_for_seat("yard"))
    cases.count_seats(by_door, _COMMUNES)
    cases.expect("15.6, relays with leads: the other yeses are too few of today's councils", "lead")
    cases.move(ADA, build_upward("instruct", ballot=seed("ferry"), split=[[1, 1, "no"]]))
    cases.expect("7.13, entry: a count does not end the lead of a relay")
    return cases.describe("Relays that need leads (15.6)")


def _add_answer_ballots(cases: FederationCases) -> None:
    def ask(question: str, choice: Any, rule: dict[str, str] = MAJORITY) -> bytes:
        return cases.ask(build_upward("instruct", ballot=seed(question), split=[[1, 1, choice]]), rule)

    itself = ask("gate", "yes")
    for name in _COMMUNES:
        leads = ((seed("well"), "no"), (seed("barn"), "no"), (seed("yard"), [0]), (itself, "no"))
        cases.report(name, *(cases.build_lead(*lead) for lead in leads))
    cases.epoch()
    for shows, ballot, delegates, outcome in (
        ("it is a no to another choice", ask("well", "yes"), "yes", "decision"),
        ("it is a yes to the same choice", ask("well", "no"), "", "instruct"),
        ("it is no vote on a choice that is no text", ask("barn", [0]), "yes", "instruct"),
        ("one that is no text is no vote", ask("yard", "yes"), "yes", "instruct"),
        ("one on the ballot itself is no vote", itself, "yes", "instruct"),
    ):
        cases.count_seats(ballot, _COMMUNES, delegates)
        cases.expect(f"15.6, leads on X: {shows}", outcome)


def leads_older_parent_vector() -> dict[str, Any]:
    """Return the vector of a federation under `folkmoot/8` that absorbs leads, and then moves to `folkmoot/9`."""
    cases = FederationCases.federate("mill", rules=[ANSWER_RULES], endorsement=None)
    mill = ("mill",)
    first = cases.ask_office("cook")
    earlier = cases.ask_office("clerk")
    cases.report("mill", *(cases.build_lead(ballot, "no") for ballot in (first, earlier, seed("ferry"))))
    assert cases.epoch() is None
    basis = sorted(cases.council.heads())
    cases.count_seats(first, mill, "yes")
    due = decode(cases.council.compose().data, 1 << 20)
    only_carried = due | {"basis": basis, "effects": due["effects"][:1]}
    cases.refuse("A.8: an epoch that only absorbs changed leads", cases.publish(only_carried))
    cases.expect("A.8: a parent absorbs leads, which do not press", "carried", "office")
    answer = build_upward("instruct", ballot=seed("ferry"), split=[[1, 1, "yes"]])
    cases.carry(build_upward("join"))
    cases.epoch()
    ballot = cases.ask(answer)
    cases.count(
        ballot, [*(cases.cast(who, ballot, "yes") for who in (ADA, Person("mill"))), cases.tell(ballot, "mill")]
    )
    cases.expect("A.8: no ballot takes leads", "instruct")
    cases.enact(cases.amend(rules=[LEAD_RULES]))
    cases.count_seats(earlier, mill, "yes")
    cases.expect("A.8: a ballot from before the change takes no leads", "office")
    ballot = cases.ask(answer)
    cases.count(
        ballot, [*(cases.cast(who, ballot, "yes") for who in (ADA, Person("mill"))), cases.tell(ballot, "mill")]
    )
    cases.expect("A.8: a lead from before the change counts in a later ballot", "decision")
    ballot = cases.ask_office("chair")
    cases.enact(cases.amend(rules=[ANSWER_RULES]))
    cases.lead("no", ballot, names=mill)
    cases.count_seats(ballot, mill, "yes")
    cases.expect("A.8: leads still press after a change back, and count in a ballot from before it", "decision")
    return cases.vector("A parent under `folkmoot/8` that absorbs leads, and its changes of rules (15.4, A.8).")
