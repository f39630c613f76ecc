"""Samples of all that a yes can sign, with other values for each field."""

import copy
from functools import cache

from folkmoot_protocol.council.accounting.closed_periods import compute_balances_digest
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.account_entries import confirm_entries, write_entry
from tests.support.councils.secret_ballots import RULES, MemoryKeys
from tests.support.councils.small_councils import Person, Teller, seed
from tests.support.federations.federations import found_parent, make_delegate
from tests.support.pages.signing_scenes import ADA, BEN, CLEO, DAY, Commune
from tests.support.pages.teller_proposals import pair_keys
from tests.unit.views.messages.test_charter_sentences import BASES
from tests.vectors.council_histories import PunctualWitness, run_tellers

X = seed("x")
Y = seed("y")
SPOILT = bytes(64)


def vary(text):
    """Return other words, other capitals, and the same characters with marks that reorder them."""
    return ["Something else", text.swapcase(), "\u200f".join(text)]


def change(data, path, value):
    """Return a copy with another value. A list's first item stands for the list. A dict under `+` sets several."""
    place = data = copy.deepcopy(data)
    *steps, last = path.split(".")
    for step in steps:
        place = place[step][0] if isinstance(place[step], list) else place[step]
    place.update(value["+"] if isinstance(value, dict) and "+" in value else {last: value})
    return data


def vary_consent(us, field):
    def consent(*args):
        one = make_delegate(args[0], us.council.id, us.parent.council.id, *args[1:])
        return {"+": {key: getattr(one, key) for key in one.__struct_fields__}}

    others = {"person": [consent(BEN)], "device": [X], "grant": [SPOILT], "possession": [SPOILT]}
    return {f"{field}.{key}": values for key, values in others.items()}


@cache
def build_motions():
    """Return a council, and for each kind a sample and the other values of its fields."""
    us = Commune("Dan", "Eva", **{key: BASES[1].data()[key] for key in ("shares", "rules", "assembly")})
    ada, cleo, dan = (us.member(who) for who in (ADA, CLEO, us.people[3]))
    up = us.parent.council.id
    other = found_parent(name="The hills").council.id
    us.decide({"kind": "join", "parent": other})
    us.decide(us.term(CLEO, BEN, days=30))
    for committee in ("Audit 12", "aUDIT 12"):
        us.decide({"kind": "form", "committee": committee, "remit": "Checks", "members": [ada]})
    for matter in ("Water 12", "wATER 12"):
        us.decide({"kind": "hand-up", "parent": up, "matter": matter, "handed": True})
    votes = [open_vote(us, ADA, question={"rule": "majority-simple/1"}, committee="Audit 12") for _ in range(2)]
    for vote in votes:
        us.say(ADA, "ballot.cast", {"ballot": vote, "revision": 0, "choice": "yes"}, (vote,))
    run_teller(us, 2 * 86_400)
    asking = [us.request(us.invite(ADA), Person(one), named=True) for one in ("Finn", "FINN")]
    text = us.proposal(ADA)
    second = us.proposal(CLEO)
    version = us.say(CLEO, "proposal.amend", {"proposal": text, "replaces": text, "text": 0}, (text,), texts=("No.",))
    real, forged = us.apply_twice()
    far, _ = us.apply_twice("Dock")
    charter = us.council.charter
    term = us.term(ADA, CLEO)
    teller = Teller("new").keys(us.council.id)
    too_early = {"+": {key: term[key] - 10 * DAY for key in ("since", "until")}}
    later = {"+": {key: term[key] + 5 * DAY for key in ("since", "until")}}
    earlier = {"+": {key: term[key] - 5 * DAY for key in ("since", "until")}}
    above = {"parent": [other]}
    review = {"subject": [Y], "text": vary("Pay 12")}
    committee = {"committee": vary("Audit 12"), "remit": vary("Spend 12"), "members": [[cleo]]}
    rekey = {"membership": dan, **Person("Dan again").enrolment(dan), "replaces": us.people[3].key}

    def claim(name, node):
        keys = pair_keys(us.council, Teller(name), node)
        return {"key": keys.key, "node": node, "possession": keys.possession}

    return us, {
        "admit": ({"request": asking[0]}, {"request": asking[1:]}),
        "remove": ({"membership": dan}, {"membership": [us.member(us.people[4])]}),
        "charter": ({"charter": charter.data() | {"purpose": "Pay 12"}, "replaces": charter.digest()},
                    {"charter": [charter.data() | {"purpose": one} for one in vary("Pay 12")], "replaces": [X]}),
        "tellers": ({"profile": "1", "tellers": [teller], "replaces": us.council.head.tellers_digest()},
                    {"profile": ["4"], "replaces": [X], "tellers.node": [X, {"+": claim("new", X)}], "tellers.possession": [SPOILT],
                     "tellers.key": [{"+": claim("other", teller["node"])}]}),
        "rekey": (rekey, {"membership": [ada], "person": [{"+": Person("Thief").enrolment(dan)}], "replaces": [X],
                          "device": [{"+": Person("Dan again").enrolment(dan, 1)}], "grant": [SPOILT], "possession": [SPOILT]}),
        "adopt": ({"proposal": text, "version": text, "matter": "Water 12"},
                  {"proposal": [second], "version": [version], "replaces": [version], "matter": ["", *vary("Water 12")]}),
        "erase": ({"operation": text, "attachment": 1}, {"operation": [second], "attachment": [0]}),
        "office": ({"office": "Key 12", "members": [ada]}, {"office": vary("Key 12"), "members": [[], [ada, cleo]]}),
        "shares": ({"shares": [[ada, 2]]}, {"shares": [[[ada, 3]], [[cleo, 2]], [[ada, 9], [ada, 2]]]}),
        "form": ({"committee": "Shed 12", "remit": "Spend 12", "members": [ada]}, committee | {"committee": vary("Shed 12")}),
        "reform": ({"committee": "Audit 12", "remit": "Spend 12", "members": [dan]}, committee),
        "dissolve": ({"committee": "Audit 12"}, {"committee": vary("Audit 12")}),
        "overrule": ({"ballot": votes[0]}, {"ballot": votes[1:]}),
        "join": ({"parent": X}, {"parent": [Y]}),
        "part": ({"parent": up}, above),
        "mandate": (term, above | vary_consent(us, "delegates") | {"since": [term["since"] - DAY, earlier, too_early],
                                                                   "until": [term["until"] + DAY // 2, term["until"] - 2 * DAY, later]}),
        "recall": ({"parent": up, "person": CLEO.key}, above | {"person": [BEN.key]}),
        "instruct": ({"parent": up, "ballot": X, "split": [[1, 1, "no"]], "why": "Pay 12"},
                     above | {"ballot": [Y], "why": ["", *vary("Pay 12")], "split": [[[1, 2, "no"], [1, 2, "yes"]]],
                              "allowed": [["yes"], {"+": {"split": [], "allowed": ["no", "yes"]}}]}),
        "hand-up": ({"parent": up, "matter": "Water 12", "handed": False}, above | {"matter": vary("Water 12"), "handed": [True]}),
        "seat": ({"application": real}, {"application": [far, forged]}),
        "suspend": ({"seat": real, "suspended": True}, {"seat": [far], "suspended": [False]}),
        "believe": ({"seat": real, "epoch": X}, {"seat": [far], "epoch": [Y]}),
        "resume": ({"after": X}, {"after": [Y]}),
        "ask": ({"parent": up, "subject": X, "text": "Pay 12"}, above | review),
        "stay": ({"parent": up, "subject": X, "text": "Pay 12"}, above | review),
        "answer": ({"subject": X, "question": X, "text": "Pay 12"}, review | {"question": [Y]}),
    }  # fmt: skip


def replay(us):
    """Return a copy of a council that can go on by itself."""
    again = copy.copy(us)
    again.said = us.said[:1]
    again.council = type(us.council).found(us.said[0])
    for envelope in us.said[1:]:
        again.insert(envelope)
    return again


def run_teller(us, seconds, keys=None):
    run_tellers(us, [TellerTasks(us.council, us.teller.seed, PunctualWitness(), keys=keys)], seconds)


def open_vote(us, who, needs=(), keys=None, **terms):
    """Open a ballot, let the teller answer, and return its id."""
    body = {"epoch": us.council.head.digest, "title": 0, "deadline": us.clock + DAY}
    ballot = us.say(who, "ballot.open", body | terms, needs, texts=("Shall we?", "Other words"))
    run_teller(us, 1, keys)
    return ballot


@cache
def build_ballots():
    """Return a council, its teller's keys, what its ballots build on, and for each field `(terms, path, values)`."""
    us = Commune(rules=RULES)
    ada, ben, cleo = map(us.member, (ADA, BEN, CLEO))
    us.decide({"kind": "form", "committee": "Audit", "remit": "Checks", "members": [ben, cleo]})
    text = us.proposal(ADA)
    term = us.term(ADA, CLEO)
    keys = MemoryKeys()
    run_teller(us, 1, keys)
    secret = us.council.ballot_box.keys.to_name([us.teller.key])
    plain = {"question": {"rule": "majority-simple/1"}, "deadline": us.clock + 3 * DAY}
    qualified = plain | {"question": {"rule": "majority-qualified/1", "settings": {"threshold": ["at_least", 2, 3]}}}
    choice = plain | {"question": {"rule": "approval/1", "options": ["A", "B"]}}
    office = choice | {"effect": {"kind": "elect", "office": "Keys", "candidates": [ada, cleo]}}
    term |= {"kind": "elect-delegates", "candidates": term.pop("delegates")}
    groups = [{"name": "A", "members": [format_operation_id(cleo)], "share": [1, 2]}, {"name": "B", "share": [1, 2]}]
    classes = plain | {"classes": {"by": "shares", "of": groups}}
    each = {"+": {"by": "each", "of": [{"name": "A", "members": [format_operation_id(cleo)]}, {"name": "B"}]}}
    uneven = [groups[0] | {"share": [9, 10]}, groups[1] | {"share": [1, 10]}]
    settings = [{"threshold": ["at_least", 3, 4]}] + [
        qualified["question"]["settings"] | more for more in ({"base": "roll"}, {"quorum": ["at_least", 1, 1]})
    ]
    own = {
        "title": (plain, [1]), "text": (plain, [1]), "deadline": (plain, [us.clock + 300 * DAY]), "hidden": (plain, [True]),
        "proposal": (plain, [text]), "pins": (plain, [[text]]), "committee": (plain, ["Audit"]),
        "effect": (plain, [{"kind": "office", "office": "treasurer", "members": [cleo]}, {"kind": "unknown"}]),
        "secret": (plain, [secret]), "endorses": (plain, [text]),
        "weights": (plain | {"weights": [[cleo, 2, 1]]}, [[], [[cleo, 900, 1]], [[ada, 2, 1]]]),
        "question.rule": (plain, ["consent/1"]), "question.options": (choice, [["A", "C"]]),
        "question.seats": (choice, [2]), "question.settings": (qualified, settings),
        "classes.by": (classes, [each]), "classes.of.name": (classes, ["Aa"]), "classes.of.members": (classes, [[format_operation_id(ada)]]),
    }  # fmt: skip
    terms = vary_consent(us, "candidates") | {"parent": [X], "since": [us.clock - DAY], "until": [us.clock + 9 * DAY]}
    return (
        us,
        keys,
        (text, *secret),
        {
            **{f"ballot.{path}": (body, path, values) for path, (body, values) in own.items()},
            "ballot.classes.of.share": (classes, "classes.of", [uneven]),
            "elect.office": (office, "effect.office", ["keys"]),
            "elect.candidates": (office, "effect.candidates", [[ada, ben], [None, cleo]]),
            **{
                f"elect-delegates.{path}": (choice | {"effect": term}, f"effect.{path}", one)
                for path, one in terms.items()
            },
        },
    )


@cache
def build_riders():
    """Return a council, a text, and for each kind of rider a sample and the other values of its fields."""
    us = Commune()
    ada, ben, cleo = map(us.member, (ADA, BEN, CLEO))
    debts = [
        write_entry(us, CLEO, (CLEO, amount), (who, -amount), unit=unit)
        for who, amount, unit in ((BEN, 87_300, "EUR"), (BEN, 300, "EUR"), (ADA, 87_300, "EUR"), (BEN, 87_300, "CHF"))
    ]
    confirm_entries(us, BEN, debts[0], no=True)
    text = us.proposal(CLEO, "Our year", "All is well.")
    other = us.proposal(CLEO, "A bench", "Of larch.")

    def close(entries):
        return {
            "entries": entries or None,
            "balances": compute_balances_digest(us.council.book.closing(entries).balances),
        }

    closings = [{"+": close(entries)} for entries in ([], debts[:2], *([debt] for debt in debts[1:]))]
    rota = {
        "on": text,
        "day": "2040-03-01",
        "days": 2,
        "tasks": [["Bins", "plain"]],
        "people": [[ada, 4], [ben, 4]],
        "shifts": [[0, 0, 0], [1, 0, 1]],
    }
    rotas = {
        "on": [other],
        "day": ["2040-03-02"],
        "days": [9],
        "tasks": [[["Drains", "plain"]]],
        "people": [[[cleo, 4], [ben, 4]]],
        "shifts": [[[0, 0, 1], [1, 0, 1]]],
    }
    return (
        us,
        text,
        {
            "book.close": ({"on": text, **close(debts[:1])}, {"on": [other], "entries": closings}),
            "rota.list": (rota, rotas),
        },
    )
