"""Random communes and federations under `folkmoot/10`, in which members give lists and tellers ask for tallies."""

from dataclasses import replace
from random import Random

from folkmoot_protocol.ids import digest
from tests.attacks.councils import forge_epoch
from tests.interop.random_leads import RandomCommune
from tests.support.councils.small_councils import Teller
from tests.support.federations.federations import deliver_epochs, pack_seals
from tests.support.federations.leads import LEAD_RULES
from tests.support.federations.tallies import TALLY_RULES
from tests.vectors.door_cases import HALF
from tests.vectors.rule_cases import ADA
from tests.vectors.waiting_cases import PARENT, WaitingCases, build_upward

__all__ = ["RandomListCommune", "RandomMiddleTier"]

_OPTIONS = ["Adler", "Birk", "Cato"]
_QUESTIONS = (
    {"rule": "approval/1", "options": _OPTIONS},
    {"rule": "stv-scottish/1", "options": _OPTIONS, "seats": 2},
    {"rule": "stv-scottish/1", "options": _OPTIONS},
    {"rule": "schulze-winning/1", "options": _OPTIONS},
    {"rule": "score/1", "options": _OPTIONS, "settings": {"best": 5}},
)
_LISTS = ([0], [0], [1], [0, 2], [0, 1, 2], [[0]], [[1], [0]], [[2], [0], [1]], [[0], [2]])
_ODD_CHOICES = ([], "yes", "abstain", None, [None], [{"a": 1}], [[[[[[[[[[0]]]]]]]]]], [[[[[[[[[[[0]]]]]]]]]]])


def _pick_choice(rng):
    return rng.choice(_LISTS if rng.random() < 0.85 else _ODD_CHOICES)


class RandomListCommune(RandomCommune):
    """A commune whose members give lists. Its tellers change, and former ones still ask for recounts."""

    rules = TALLY_RULES
    older_rules = LEAD_RULES

    def __init__(self, rng: Random) -> None:
        super().__init__(rng)
        halls = [self.cases.teller, *(Teller(f"hall {number}") for number in range(5))]
        self.halls = {hall.key: hall for hall in halls}

    def weigh_actions(self):
        return super().weigh_actions() | {self.recount: 8, self.appoint: 1, self.pad: 0.5, self.overrule: 1.5}

    def pick_choice(self):
        return _pick_choice(self.rng)

    def recount(self):
        rng = self.rng
        cases = self.cases
        signer = rng.choice([teller.seed for teller in cases.tellers] * 9 + [ADA.device_seed()])
        body = {"parent": PARENT, "ballot": self.question} | rng.choice(({"tally": True},) * 5 + ({"tally": False}, {}))
        deps = (cases.base,) if rng.random() < 0.2 else None
        cases.insert(cases.draft(signer, "teller.recount", body, deps=deps))

    def appoint(self):
        """Replace the tellers, in the same epoch in which the old ones ask for a tally."""
        cases = self.cases
        while self.running:
            self.count()
        cases.epoch()
        tellers = tuple(self.rng.sample([*self.halls.values()], self.rng.choice((1, 4, 4))))
        self.recount()
        cases.decide(cases.appoint(str(len(tellers)), *tellers), *self.people)
        self.recount()
        cases.epoch()
        serving = sorted(teller.key for teller in cases.council.head.tellers)
        cases.tellers = tuple(self.halls[key] for key in serving)

    def overrule(self):
        """Hold a ballot on one answer, which about as many are for as have given lists."""
        cases = self.cases
        cases.epoch()
        ballot = cases.ask(self.pick_effect())
        voters = self.rng.sample(self.people, self.rng.randint(2, 5))
        cases.count(ballot, [cases.cast(who, ballot, "yes", cases.council.heads()) for who in voters])
        if self.rng.random() < 0.5:
            self.recount()
            self.question = digest(self.rng.randbytes(8))

    def pad(self):
        """Let everyone give a long list. In a large commune they do not all fit into the tally."""
        for who in self.people:
            choice = [bytes([self.rng.randrange(60)]) * self.rng.choice((1990, 2000, 2000))]
            self.cases.move(who, build_upward("instruct", ballot=self.question, split=[[1, 1, choice]]))
        self.recount()


class RandomMiddleTier:
    """A federation that adds up its communes' votes. Their tellers sign entries that no count gave."""

    def __init__(self, rng: Random) -> None:
        self.rng = rng
        self.names = ["mill", "barn", "weir", "ford"][: rng.randint(2, 4)]
        self.cases = cases = WaitingCases.found(rules=[TALLY_RULES])
        cases.decide(build_upward("join"), ADA)
        seats = [cases.apply_for_seat(name) for name in self.names]
        for effect in seats:
            cases.decide(effect, ADA)
        terms = {"rules": [rng.choice((TALLY_RULES,) * 7 + (LEAD_RULES,))]}
        if rng.random() < 0.7:
            terms["endorsement"] = {"threshold": HALF, "notice": 0}
        cases.decide(cases.amend(**terms), ADA)
        cases.epoch()
        cases.epoch()
        assert len(cases.council.head.seats) == len(self.names)
        self.question = digest(b"first")

    def play(self, steps: int) -> WaitingCases:
        actions = {self.report: 10, self.answer: 8, self.recount: 8, self.vote: 1.5, self.oppose: 1, self.move_on: 0.5}
        for action in self.rng.choices([*actions], [*actions.values()], k=steps):
            action()
            if self.rng.random() < 0.5:
                self.cases.epoch()
        self.cases.epoch()
        return self.cases

    def pick_speaker(self):
        return self.rng.choice([*self.cases.list_speakers().values()])

    def build_answer(self):
        return build_upward("instruct", ballot=self.question, split=[[1, 1, _pick_choice(self.rng)]])

    def move_on(self):
        self.question = digest(self.rng.randbytes(8))

    def answer(self):
        effect = self.build_answer()
        for _ in range(self.rng.choice((1, 1, 1, 4))):
            self.cases.move(self.pick_speaker(), effect)

    def recount(self):
        body = {"parent": PARENT, "ballot": self.question, "tally": True}
        self.cases.insert(self.cases.draft(self.cases.teller.seed, "teller.recount", body))

    def report(self, name=None, ballot=None):
        """Carry a commune's epoch with random entries here, and have it absorbed."""
        rng = self.rng
        cases = self.cases
        name = name or rng.choice(self.names)
        child = cases.communes[name]
        seat = cases.seats[name]
        question = {"parent": cases.council.id, "ballot": ballot or self.question}
        effects = [question | _pick_entry(rng) for _ in range(rng.randint(1, 2))]
        link = cases.council.head.seats[seat]
        record = forge_epoch(child, effects, of=replace(child.council.head, number=link.number, digest=link.digest))
        deliver_epochs(cases, cases.teller.seed, seat, [(record.data, pack_seals(record.data, child.teller), None)])
        if cases.epoch() is None:  # It does not press.
            cases.enrol_node(ADA)
            cases.epoch()

    def vote(self):
        """Hold a ballot on lists, in which the communes' entries and the delegates' own votes compete."""
        cases = self.cases
        question = self.rng.choice(_QUESTIONS)
        cases.epoch()
        ballot = cases.open(question, cases.council.heads())
        own = {"approval/1": [1], "score/1": [0, 5, 1]}.get(question["rule"], [[1], [2]])
        casts = [cases.cast(who, ballot, own) for who in cases.list_speakers().values()]
        for name in self.names:
            self.report(name, ballot)
            casts.append(cases.tell(ballot, name))
        cases.count(ballot, casts)

    def oppose(self):
        """Hold a ballot on giving one answer."""
        cases = self.cases
        cases.epoch()
        ballot = cases.ask(self.build_answer())
        voters = [who for who in cases.list_speakers().values() if self.rng.random() < 0.8]
        cases.count(ballot, [cases.cast(who, ballot, self.rng.choice(("yes", "yes", "no"))) for who in voters])


def _pick_entry(rng: Random) -> dict:
    choice = rng.choice((*_LISTS, *_ODD_CHOICES[:4]))
    split = [[1, rng.choice((2, 3, 17, 999_983)), rng.choice(_LISTS)], [1, 2, choice]]
    others = (
        {"kind": "tally"},
        {"kind": "lead", "choice": choice},
        {"kind": "lead", "choice": choice},
        {"kind": "instruct", "split": [[1, 1, choice]]},
        {"kind": "instruct", "split": split},
        {"kind": "instruct", "split": split, "alone": rng.choice((True, True, False, 1))},
        {"kind": "instruct", "allowed": rng.sample(_LISTS, 4)},
        {"kind": "instruct", "split": 7},
    )
    return _pick_tally(rng) if rng.random() < 0.55 else rng.choice(others)


def _pick_tally(rng: Random) -> dict:
    lists = rng.choices((*_LISTS, [None], [[[[[[[[[[[0]]]]]]]]]]]), k=rng.randint(1, 5))
    if rng.random() < 0.3:
        lists += [[bytes([rng.randrange(9)]) * rng.choice((3000, 4000, 4000))] for _ in range(rng.randint(2, 7))]
    parts = [[rng.randint(1, 4), one] for one in lists]
    total = sum(units for units, _ in parts)
    tally = {"kind": "tally", "parts": parts, "of": rng.choice((total, total, total + 3, 1_000_003, 2**32))}
    faults = (
        {"of": total - 1},
        {"of": 2**32 + 1},
        {"of": True, "parts": [[1, [0]]]},
        {"parts": [[True, [0]]]},
        {"parts": []},
        {"parts": [[0, [0]]]},
        {"parts": [[1, []]]},
        {"parts": [[1, "yes"]]},
        {"parts": [[1, [0], 1]]},
        {"parts": [[1, [True]], [1, [1]]]},
        {"counted": 7},
    )
    return tally | (rng.choice(faults) if rng.random() < 0.2 else {})
