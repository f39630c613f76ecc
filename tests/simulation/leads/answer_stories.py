"""The steps by which a commune answers one question from above. Each also notes what the members meant."""

from collections import defaultdict
from dataclasses import dataclass

from folkmoot_protocol.council.epoch.draft import MAX_EPOCH_DECISIONS
from folkmoot_protocol.council.voting.decision_record import read_decision
from tests.attacks.councils import leave
from tests.support.councils.roll_changes import enrol
from tests.support.councils.small_councils import Person
from tests.support.federations.lead_questions import Commune, Question, write_choice
from tests.support.federations.leads import LEAD_RULES, found_commune

from .intentions import Intentions
from .lying_teller import find_liar, tell_lie


class BrokenLaw(AssertionError):
    """A story went against the law with this name."""

    def __init__(self, law, story):
        super().__init__("\n".join([f"{law}: {story.setting}", *story.diary]))
        self.law = law


@dataclass(frozen=True, kw_only=True)
class Setting:
    """The councils of a story, and their question. `Question` explains `above`, `subject` and `history`."""

    size: int = 12
    version: str = LEAD_RULES
    """The rules of the commune."""
    tellers: int = 1
    """If there are four, one of them may lie about each epoch."""
    needs_two_thirds: bool = False
    quorum: int = 5
    """One in so many members has to vote in a ballot of the commune."""
    fewest_members: int = 3
    """With fewer, the commune is forming again."""
    room: int = MAX_EPOCH_DECISIONS
    """How many decisions fit into an epoch, once the question is asked."""
    above: tuple[str, ...] = (LEAD_RULES,)
    is_approval: bool = False
    subject: str = "text"
    history: str = ""


class Story:
    """A commune whose members are known by their numbers. Every third has two devices, and the last is the delegate."""

    def __init__(self, setting):
        self.setting = setting
        self.commune = commune = _found_commune(setting)
        self.world = commune.world
        self.council = commune.council
        self.question = Question(
            commune, setting.above, is_approval=setting.is_approval, subject=setting.subject, history=setting.history
        )
        self.people = dict(enumerate(commune.people))
        self.with_two_devices = range(0, setting.size, 3)
        for name in self.with_two_devices:
            enrol(self.world, self.people[name], self.people[name].device_seed(1))
        self.world.epoch()
        self.first_epoch = self.council.head.number + 1
        self.meant = Intentions(self.people, needs_two_thirds=setting.needs_two_thirds)
        self.is_by_heads = True
        """False once the commune has classes or seats."""
        self.signed = defaultdict(list)
        """(member, choice) -> the ids of all such answers."""
        self.latest = {}
        """A member -> the ids of what she signed last."""
        self.past = [tuple(self.council.heads())]
        """The heads of the log after each step, back to the latest change of the roll or result of a ballot."""
        self.ballot = None
        self.proposed = None
        self.votes = {}
        self.diary = []

    def require(self, law, is_kept):
        if not is_kept:
            raise BrokenLaw(law, self)

    def find_lead(self):
        """Return the choice that should lead unless the commune has decided, or None."""
        can_lead = self.setting.version == LEAD_RULES and self.is_by_heads and not self.council.head.forming
        return self.meant.find_lead() if can_lead else None

    def list_decisions(self):
        """Return the entries in which the commune has decided on the question. They are read from its log."""
        entries = (one for link in self.council.branch.links for one in link.effects)
        return [one for one in entries if one["kind"] == "instruct" and one["ballot"] == self.question.answered]

    def _note(self, step):
        self.diary.append(step)
        self.past.append(tuple(self.council.heads()))

    # --- answers ----------------------------------------------------------------------------------

    def answer(self, name, choice, *, device=0, why="", offline_since=None):
        """Let a member answer. If she is offline, she has only seen those heads, and what she signed herself."""
        effect = self.question.build_answer(choice) | ({"why": why} if why else {})
        person = self.people[name]
        motions = [one.id for one in self.council.pending().motions.values() if one.effect.data() == effect]
        if offline_since is not None:
            deps = tuple(sorted({*offline_since, *self.latest.get(name, ())}))
            signed = self.world.move(person, effect, device=device, deps=deps)
        elif motions:
            signed = self.world.assent(person, motions[0], device=device)
        else:
            signed = self.world.move(person, effect, device=device)
        self.signed[name, choice].append(signed)
        self.latest[name] = (signed,)
        self.meant.answer(name, [choice])
        self._note(f"{name} answers {choice} on device {device}, offline: {offline_since is not None}")

    def answer_all(self, names, choice):
        for name in names:
            self.answer(name, choice)

    def answer_twice(self, name, choices):
        """Let a member give one of the choices on each of her two devices, neither of which knows of the other."""
        heads = tuple(self.council.heads())
        self.latest[name] = ()
        for device, choice in enumerate(choices):
            signed = self.world.move(self.people[name], self.question.build_answer(choice), device=device, deps=heads)
            self.signed[name, choice].append(signed)
            self.latest[name] += (signed,)
        self.meant.answer(name, choices)
        self._note(f"{name} answers {choices} on two devices")

    def withdraw(self, name):
        for choice in sorted(self.meant.given.pop(name), key=str):
            for signed in self.signed[name, choice]:
                withdrawal = self.world.say(self.people[name], "motion.withdraw", {"assent": signed}, (signed,))
                self.latest[name] = (withdrawal,)
        self._note(f"{name} withdraws")

    # --- changes of the commune. Limit: none of them is followed by a count, so someone has to answer next. -------

    def admit(self):
        """Admit a newcomer, and return her number."""
        self.sign_epoch()
        name = len(self.council.branch.people)
        person = Person(f"Newcomer {name}")
        self.world.admit(person, *self.people.values())
        self.people[name] = person
        self.meant.members.add(name)
        self._note_change(f"{name} joins")
        return name

    def leave(self, name):
        self.sign_epoch()
        leave(self.world, self.people.pop(name))
        self.meant.members.remove(name)
        self._note_change(f"{name} leaves")

    def go_or_return(self, name):
        self.sign_epoch()
        kind = "member.return" if name in self.meant.away else "member.absent"
        self.world.say(self.people[name], kind, {})
        self.meant.away ^= {name}
        self._note_change(f"{name}: {kind}")

    def divide(self, by):
        self.sign_epoch()
        self.commune.divide(by, 3)
        self.is_by_heads = False
        self._note_change(f"classes by {by}")

    def give_seat(self):
        self.sign_epoch()
        self.commune.tier.seat(found_commune("Twig", 3))
        self.is_by_heads = False
        self._note_change("a council gets a seat")

    def _note_change(self, step):
        self.sign_epoch()
        self.past = []
        self._note(step)

    # --- the commune's own ballots ----------------------------------------------------------------

    def open_ballot(self, choice, *, is_secret=False):
        """Open a ballot on whether to give this answer. `ballot` stays None if it is refused."""
        self.sign_epoch()
        self.proposed = choice
        self.votes = {}
        self.ballot = self.commune.open_ballot(self.question.build_answer(choice), is_secret=is_secret)
        self._note(f"a ballot on {choice}, secret: {is_secret}, accepted: {self.ballot is not None}")

    def vote(self, names, vote):
        for name in names:
            self.votes[name] = vote
            self.latest[name] = (self.commune.cast(self.ballot, self.people[name], vote),)
            if not self.ballot.secret:
                self._note_vote(name, vote)
            self._note(f"{name} votes {vote}")

    def _note_vote(self, name, vote):
        if vote == "no":
            self.meant.vote_against(name, self.proposed)
        else:
            self.meant.against[self.proposed].discard(name)

    def end_ballot(self, *, is_recorded=True):
        """Let the tellers count the ballot.

        is_recorded: if false, they stop before the epoch with its result. The ballot must then fail.
        """
        self.sign_epoch()
        lead = None if self.list_decisions() else self.find_lead()
        yes = {name for name, vote in self.votes.items() if vote == "yes"}
        if not is_recorded:
            self.commune.run(26 * 3600, until="teller.certify")
        elif self.commune.end(self.ballot)["kind"] == "instruct":
            self.meant.ever[self.proposed] |= yes
            supporters = {name for name, choice in self.meant.list_sides().items() if choice == lead != self.proposed}
            self.require("outnumbered", len(yes) > len(supporters - yes))
        has_result = "result" in read_decision(self.ballot.final.record)
        if self.ballot.secret and has_result and 2 * len(yes) < len(self.votes):
            for name in self.votes:  # Limit: a lost secret ballot counts as the no of all its voters.
                self._note_vote(name, "no")
        self.ballot = None
        self.past = []
        self._note("the ballot ends")

    # --- tellers ----------------------------------------------------------------------------------

    def lie(self, lie, choice):
        """Let a teller tell one of the `LIES`. If it invents a lead, that is for `choice`."""
        heads = self.council.heads()
        lead = {"kind": "lead", "parent": self.question.parent.id, "ballot": self.question.answered, "reason": heads[0]}
        lead |= {"choice": write_choice(choice), "assents": sorted(heads)}
        earlier = {self.council.branch.links[-1].operation, *self.past[len(self.past) // 2]}
        tell_lie(self.world, lie, lead, tuple(sorted(earlier)))
        self.diary.append(f"the liar {lie}")
        liar = find_liar(self.world)
        self._run_tellers(*(place for place, teller in enumerate(self.world.tellers) if teller != liar))

    def sign_epoch(self):
        """Let the tellers record all that is due."""
        if self.setting.tellers > 1:
            self._run_tellers()
        else:
            while self._sign_alone():
                self.diary.append("an epoch")

    def _run_tellers(self, *places):
        self.commune.run(300, *places)
        self.require("recorded", self.council.compose() is None)

    def _sign_alone(self):
        """Sign the next epoch, and return whether one was due."""
        unabsorbed = self.council.fold.unabsorbed.method
        may_be_due = unabsorbed.may_be_due()
        preview = list(unabsorbed.effects())
        record = self.world.epoch()
        self.require("foreseen", preview == ([] if record is None else list(record.effects)))
        self.require("foreseen", may_be_due or record is None)
        return record is not None


def _found_commune(setting):
    terms = {
        "ballots": {"quorum": ["at_least", 1, setting.quorum]},
        "size": {"min": setting.fewest_members, "max": 50, "reason": "a street"},
    }
    if setting.needs_two_thirds:
        terms["thresholds"] = {"adoption": ["at_least", 2, 3]}
    return Commune(setting.size, version=setting.version, tellers=setting.tellers, **terms)
