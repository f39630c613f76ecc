"""Random communes and federations under `folkmoot/9`, in which a few members answer, change their minds and vote."""

from dataclasses import replace
from random import Random

from folkmoot_protocol.codec import encode
from folkmoot_protocol.ids import digest
from tests.attacks.councils import forge_epoch, leave, revoke
from tests.support.councils.roll_changes import enrol
from tests.support.councils.small_councils import Person, seed
from tests.support.federations.federations import deliver_epochs, pack_seals
from tests.support.federations.leads import LEAD_RULES, build_answer, federate, found_commune
from tests.vectors.answer_rules import ANSWER_RULES
from tests.vectors.council_histories import run_tellers
from tests.vectors.door_cases import DoorCases
from tests.vectors.rule_cases import ADA, office_effect
from tests.vectors.waiting_cases import WaitingCases, build_upward

__all__ = ["RandomCommune", "RandomTiers", "play_false_leads"]

_CHOICES = ("yes", "yes", "yes", "yes", "no", "no", "abstain")
_ODD_CHOICES = (None, [0], "agree")
_MAJORITIES = (["more_than", 1, 2], ["at_least", 2, 3], ["more_than", 2, 3])
_THRESHOLDS = (["more_than", 1, 2], ["at_least", 1, 2], ["at_least", 2, 3])
_SALT = bytes(16)


class RandomCommune:
    """A commune whose members answer questions from above, some from two devices and some while they are offline."""

    rules = LEAD_RULES
    older_rules = ANSWER_RULES

    def __init__(self, rng: Random) -> None:
        self.rng = rng
        self.people = [ADA, *(Person(f"member {number}") for number in range(rng.choice((7, 9, 11, 19))))]
        terms = {"durations": {"motion_epochs": rng.randint(2, 4)}, "ballots": {"quorum": ["at_least", 1, 8]}}
        rules = rng.choice((self.rules,) * 3 + (self.older_rules,))
        self.cases = DoorCases.found(*self.people[1:], rules=[rules], **terms)
        self.cases.decide(build_upward("join"), *self.people)
        self.cases.decide(self.cases.amend(thresholds={"adoption": rng.choice(_THRESHOLDS)}), *self.people)
        self.cases.epoch()
        assert len(self.cases.council.head.members) == len(self.people)
        self.devices = [(who, 0) for who in self.people[:8]]
        for who in self.people[1:3]:
            enrol(self.cases, who, who.device_seed(1))
            self.devices.append((who, 1))
        self.cases.epoch()
        self.question = digest(b"first")
        self.assents = []
        self.running = []

    def weigh_actions(self):
        return {self.answer: 20, self.withdraw: 3, self.ask: 2, self.vote: 6, self.count: 2, self.disturb: 3}

    def play(self, steps: int) -> DoorCases:
        actions = self.weigh_actions()
        for action in self.rng.choices([*actions], [*actions.values()], k=steps):
            action()
            if self.rng.random() < 0.4:
                self.cases.epoch()
        self.cases.epoch()
        return self.cases

    def say(self, signer, kind, body, *needs):
        """Sign an operation that builds on everything, or only on the latest epoch."""
        who, device = signer
        if device == 0 and self.rng.random() < 0.25:
            return self.cases.write(who, kind, body, needs)
        return self.cases.say(who, kind, body, needs, device=device)

    def pick_choice(self):
        return self.rng.choice(_CHOICES if self.rng.random() < 0.9 else _ODD_CHOICES)

    def pick_effect(self):
        rng = self.rng
        choice = self.pick_choice()
        others = [{"split": [[rng.randint(1, 2), 2, choice]]}, {"allowed": [choice]}]
        fields = {"split": [[1, 1, choice]]} if rng.random() < 0.85 else rng.choice(others)
        return build_upward(
            "instruct", ballot=self.question, **fields, **({"why": "Cheap."} if rng.random() < 0.2 else {})
        )

    def answer(self):
        signer = self.rng.choice(self.devices)
        if self.assents and self.rng.random() < 0.4:
            motion = self.rng.choice(self.assents[-12:])[2]
            self.assents.append((signer, self.say(signer, "motion.assent", {"motion": motion}, motion), motion))
        else:
            motion = self.say(signer, "motion.move", {"effect": self.pick_effect()})
            self.assents.append((signer, motion, motion))

    def withdraw(self):
        if self.assents:
            signer, assent, _ = self.rng.choice(self.assents[-12:])
            if signer in self.devices:
                self.say(signer, "motion.withdraw", {"assent": assent}, assent)

    def ask(self):
        hidden = {"hidden": True} if self.rng.random() < 0.3 else {}
        self.running.append((self.cases.ask(self.pick_effect(), **hidden), {}))
        for _ in range(self.rng.randint(1, 3)):
            self.vote()

    def vote(self):
        if not self.running:
            return
        ballot, casts = self.rng.choice(self.running)
        who = self.rng.choice(self.people)
        choice = self.rng.choice(_CHOICES)
        if who.name in casts or who.key not in self.cases.council.head.persons():
            return
        if self.cases.ballot(ballot).body.hidden:
            sealed = {"commitment": digest(_SALT + encode(choice)), "boxes": 0, "parts": [encode([])]}
            casts[who.name] = [self.cases.cast(who, ballot, None, **sealed), _SALT, choice]
        else:
            body = {"ballot": ballot, "revision": 0, "choice": choice}
            casts[who.name] = [self.say((who, 0), "ballot.cast", body, ballot), _SALT, choice]
        self.cases.say(ADA, "merge", {})

    def count(self):
        if self.running:
            ballot, casts = self.running.pop(0)
            openings = sorted(casts.values())
            more = {"openings": openings} if self.cases.ballot(ballot).body.hidden else {}
            self.cases.count(ballot, [cast for cast, *_ in openings], **more)

    def disturb(self):
        """Change the question, the roll, the rules or the age of the motions."""
        rng, cases = self.rng, self.cases
        action = rng.choice(("question", "question", "office", "office", "absent", "leave", "revoke", "rules"))
        who, device = rng.choice(self.devices[1:])
        cases.epoch()
        if action == "question":
            self.question = digest(rng.randbytes(8))
        elif action == "absent":
            cases.say(who, "member.absent", {})
        elif action == "revoke" and device:
            revoke(cases, who, device)
            self.devices.remove((who, device))
        elif action == "leave" and self.devices[6:]:
            leave(cases, who)
            self.people.remove(who)
            self.devices = [signer for signer in self.devices if signer[0] != who]
        elif action == "rules":
            is_new = self.rules in cases.council.charter.rules
            cases.decide(
                cases.amend(rules=[self.older_rules if is_new and rng.random() < 0.3 else self.rules]), *self.people
            )
        else:
            for _ in range(rng.randint(1, 3)):
                cases.decide(office_effect(f"Cook {rng.randrange(1000)}"), *self.people)
        cases.epoch()


class RandomTiers:
    """Three communes in a federation, which sits in a league with a fourth. Both vote, and ask for endorsements."""

    def __init__(self, rng: Random) -> None:
        self.rng = rng
        communes = [found_commune(name, rng.choice((7, 8))) for name in ("Mill", "Barn", "Weir", "Ford")]
        terms = {"endorsement": {"threshold": rng.choice(_MAJORITIES), "notice": 0}}
        self.middle = federate(
            *communes[:3], rules=rng.choice((LEAD_RULES,) * 5 + (ANSWER_RULES,)), name="Valley", **terms
        )
        self.top = federate(self.middle, communes[3], name="League")
        self.worlds = [one.world for one in (self.top, self.middle, communes[0])]

    def play(self, steps: int):
        """Return the league, the federation and one commune."""
        for _ in range(steps):
            self.rng.choice((self.relay, self.relay, self.vote_on_answer, self.vote, self.endorse))()
        return self.worlds

    def hear(self, federation, ballot, *questions):
        """Let the communes answer these questions, tell the ballot their standpoints, and count it."""
        rng = self.rng
        for place in [*range(len(federation.below)), rng.randrange(len(federation.below))]:
            child = federation.below[place]
            for question in questions if not child.below else ():
                effect = build_answer(federation, question, rng.choice(("yes",) * 5 + _CHOICES + _ODD_CHOICES))
                if rng.random() < 0.1:
                    effect["split"][0][1] = 2
                for who in rng.sample(child.people, rng.choice((0, 2, 3, 3, 3, 3, 5))):
                    child.world.move(who, effect)
                child.world.epoch()
            federation.bring(place)
            federation.tells(place, ballot)
        federation.count(ballot)

    def open(self, federation, **fields):
        world = federation.world
        question = {"rule": self.rng.choice(("majority-simple/1", "majority-absolute/1", "consent/1"))}
        body = {"title": 0, "epoch": world.council.head.digest, "question": question, "deadline": world.clock + 600_000}
        ballot = world.say(world.founder, "ballot.open", body | fields, texts=("?",))
        run_tellers(world, federation.tellers, 0, "teller.accept")
        return ballot

    def pick_effect(self):
        """Return an effect on which leads count, or one on which they do not."""
        parent = digest(self.rng.randbytes(8))
        handing = {"kind": "hand-up", "parent": parent, "matter": "Roads", "handed": self.rng.random() < 0.3}
        return self.rng.choice(
            (handing, handing, {"kind": "resume", "after": parent}, {"kind": "part", "parent": parent})
        )

    def vote(self):
        effect = self.pick_effect()
        fields = {} if effect["kind"] == "resume" else {"effect": effect}  # No ballot can decide `resume`.
        ballot = self.open(self.middle, **fields)
        self.hear(self.middle, ballot, ballot)

    def vote_on_answer(self):
        question = self.open(self.top)
        choice = self.rng.choice(_CHOICES + _ODD_CHOICES[:1])
        ballot = self.open(self.middle, effect=build_answer(self.top, question, choice))
        self.hear(self.middle, ballot, question, *([ballot] if self.rng.random() < 0.3 else []))
        self.hear(self.top, question, question)

    def ask(self, federation):
        """Let a text or an effect wait, and let the teller or a member ask. Return the subject and the ballot."""
        is_text = self.rng.random() < 0.6
        subject = federation.adopt()[1] if is_text else federation.decide(self.pick_effect())["subject"]
        opener = federation.world.founder.device_seed() if is_text and self.rng.random() < 0.25 else None
        return subject, federation.ask(subject, who=opener)

    def endorse(self):
        _, ballot = self.ask(self.middle)
        self.hear(self.middle, ballot, ballot)

    def relay(self):
        subject, ballot = self.ask(self.top)
        for _ in range(self.rng.choice((1, 1, 2))):
            relay = self.middle.ask(subject, effect={"kind": "instruct", "parent": self.top.id, "ballot": ballot})
            self.hear(self.middle, relay, relay)
        self.hear(self.top, ballot, ballot)


def play_false_leads(rng: Random, steps: int) -> WaitingCases:
    """Return a federation in which the teller of a commune signs leads and instructions that no count gave."""
    cases = WaitingCases.federate("mill", rules=[rng.choice((LEAD_RULES,) * 3 + (ANSWER_RULES,))])
    seat = cases.seats["mill"]
    child = cases.communes["mill"]
    for _ in range(steps):
        ballot = cases.ask(office_effect("Cook"))
        for _ in range(3):
            effects = [_pick_entry(rng, cases.council.id, ballot) for _ in range(rng.randint(1, 2))]
            if rng.random() < 0.05:
                lead = {"kind": "lead", "parent": cases.council.id, "choice": "yes"}
                effects += [lead | {"ballot": rng.randbytes(32)} for _ in range(256)]
            link = cases.council.head.seats[seat]
            record = forge_epoch(child, effects, of=replace(child.council.head, number=link.number, digest=link.digest))
            signed = (record.data, pack_seals(record.data, child.teller), None)
            deliver_epochs(cases, seed("node", child.teller.name), seat, [signed])
            if cases.epoch() is None:  # It does not press.
                cases.decide(office_effect(f"Cook {link.number}"), *cases.list_speakers().values())
                cases.epoch()
        cases.count(ballot, [cases.tell(ballot, "mill")])
        cases.epoch()
    return cases


def _pick_entry(rng: Random, parent: bytes, ballot: bytes) -> dict:
    choice = rng.choice((*_CHOICES, *_ODD_CHOICES, "x" * rng.randint(2038, 2041)))
    question = {"parent": parent, "ballot": ballot}
    if rng.random() < 0.6:
        faults = ({"ballot": ballot[:31]}, {"parent": 7}, {"assents": 7}, {"split": 7}, {"why": 7}, {"alone": True})
        lead = {"kind": "lead", **question, **({"choice": choice} if rng.random() < 0.85 else {})}
        return lead | (rng.choice(faults) if rng.random() < 0.3 else {})
    whole = {"split": [[1, 1, choice]]}
    faults = ({}, {"split": 7}, {"split": [[2, 1, choice]]}, {"split": [[0, 0, choice]]}, whole | {"allowed": [choice]})
    others = (whole, whole | {"why": 7}, whole | {"why": "x" * 281}, whole | {"alone": 7}, whole | {"other": 7})
    return {"kind": "instruct", **question, **rng.choice((*faults, *others))}
