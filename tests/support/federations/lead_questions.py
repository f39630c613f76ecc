"""A commune that can hold secret ballots, and a question that comes down to it through federations of any rules."""

from random import Random

from msgspec.structs import replace

from folkmoot_protocol.council.charter import SECRET_RULES
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.ids import format_operation_id
from tests.attacks.councils import QuorumWorld, membership
from tests.support.councils.real_charters import DAY, HOUR, PLAIN, EarlyWitness, build_setup_charter
from tests.support.councils.restored_councils import carry_all
from tests.support.councils.secret_ballots import MemoryKeys, SecretCouncil
from tests.support.councils.small_councils import Person, Teller
from tests.support.federations.endorsing_federations import MORE_THAN_HALF, TieredWorld
from tests.support.federations.federations import build_mandate
from tests.support.federations.leads import LEAD_RULES, answer, build_answer, federate, find_counted_choice
from tests.vectors.council_histories import cast_in_ballot, run_tellers

WORDS = ("yes", "no", "abstain")
LISTS = ((0,), (1,), (0, 2))
"""Choices in a vote on `TREES`. They are tuples so that they can be keys, and are signed as lists."""
TREES = {"rule": "approval/1", "options": ["Oak", "Ash", "Elm"]}


def write_choice(choice):
    return list(choice) if isinstance(choice, tuple) else choice


def read_choice(choice):
    return tuple(choice) if isinstance(choice, list) else choice


class Commune(SecretCouncil):
    """A commune that can hold secret ballots. Its last person is its delegate.

    tellers: how many it has, 1 or 4.
    """

    def __init__(self, people, *, version=LEAD_RULES, tellers=1, **terms):
        self.chance = Random(0).randrange
        self.people = [Person(f"Cedar {number}") for number in range(people)]
        terms = {"durations": {"notice": 0, "discussion": 0}, "rules": [version, SECRET_RULES], **terms}
        charter = replace(build_setup_charter(people, tellers=str(tellers), **terms), name="Cedar")
        halls = tuple(Teller(f"Cedar {number}") for number in range(tellers))
        self.world = world = QuorumWorld(self.people[0], charter, halls)
        invitation = world.invite(world.founder, people)
        for person in self.people[1:]:
            request = world.request(invitation, person)
            world.move(world.founder, {"kind": "admit", "request": request}, (request,))
        world.epoch()
        assert len(self.council.head.members) == people
        self.tellers = [
            TellerTasks(self.council, hall.seed, EarlyWitness(), keys=MemoryKeys(self.chance)) for hall in halls
        ]
        self.run(0)
        self.tier = TieredWorld(world, self.people)

    def divide(self, by, first):
        """Put the `first` few people into a class of their own."""
        members = sorted(format_operation_id(membership(self.world, one)) for one in self.people[:first])
        share = {"share": [1, 2]} if by == "shares" else {}
        classes = {"by": by, "of": [{"name": "Users", **share}, {"name": "Workers", "members": members, **share}]}
        ballots = {**self.council.charter.data()["ballots"], "classes": classes}
        assert self.tier.decide(self.tier.build_charter_change(ballots=ballots))["kind"] == "charter"

    def open_ballot(self, effect, *, is_secret=False):
        """Open a ballot of a day. Return None if the rules or the tellers refuse it."""
        world = self.world
        self.run(0)
        body = {"title": 0, "epoch": self.council.head.digest, "question": PLAIN, "effect": effect}
        body["deadline"] = world.clock + DAY
        if is_secret:
            body["secret"] = self.council.ballot_box.keys.to_name([teller.key for teller in self.council.head.tellers])
        id = world.say(world.founder, "ballot.open", body, tuple(body.get("secret", ())), texts=("Do we answer so?",))
        self.run(0)
        ballot = self.council.ballot_box.ballots.get(id)
        return ballot if ballot is not None and ballot.accepted() else None

    def cast(self, ballot, person, choice):
        if ballot.secret:
            return self.vote(ballot, person, choice)
        return cast_in_ballot(self.world, ballot.id, person, choice)

    def end(self, ballot):
        """Let a ballot end, and return its entry."""
        self.run(26 * 3600)
        (certified,) = ballot.certified.values()
        return self.council.settled[certified.operation][1]


class Question:
    """A question that comes down to a commune through one federation for each of the `rules`, the lowest first.

    Each federation has four founders. In a middle tier they vote two against two, so that the commune decides.

    subject: `text` or `charter`. A vote can also be on `trees`, and an approval on `erase` or `resume`.
    history: what came before an approval. If it was `refused`, the commune has decided on no, and is asked again, by
        the top's teller or in a second relay. If it is `raced`, a delegate asks just before the teller. If it is
        `hurried`, only a delegate asks.
    """

    def __init__(self, commune, rules=(LEAD_RULES,), *, is_approval=False, subject="text", history=""):
        self.commune = commune
        self.is_approval = is_approval
        self.tiers = [commune.tier]
        endorsement = MORE_THAN_HALF | {"notice": 86_400 if history == "raced" else 0}
        for number, version in enumerate(rules):
            self.tiers.append(federate(self.tiers[-1], rules=version, name=f"Tier {number}", endorsement=endorsement))
        self.parent = self.tiers[1]
        self.top = self.tiers[-1]
        commune.tier.decide(build_mandate(commune.world, self.parent.world, commune.people[-1]))
        self.parent.bring(0)
        waiting = self._propose(subject) if is_approval else None
        for tier in self.tiers[1:]:
            tier.tellers = [TellerTasks(tier.world.council, tier.world.teller.seed, EarlyWitness())]
        self.id = None
        """The top's ballot."""
        self.answered = None
        """The ballot that the commune's answers name."""
        self.ballots = {}
        """The parent's ballots, by the choice that each would pass up, or by None if there is only one."""
        if is_approval:
            self._ask_approval(waiting, history)
        else:
            self._ask_vote(subject)

    def _propose(self, subject):
        """Let the top decide something that waits for approval, and return its id."""
        top = self.top
        if subject == "charter":
            return top.decide(top.build_charter_change(purpose="Roads"))["charter"]
        if subject == "resume":
            return top.decide({"kind": "resume", "after": bytes(32)})["subject"]
        _, text = top.adopt()
        if subject == "text":
            return text
        assert top.endorse(text)["kind"] == "in-force"
        return top.decide({"kind": "erase", "operation": text, "attachment": 1}, text)["subject"]

    def _ask_approval(self, waiting, history):
        top = self.top
        delegate = top.people[1].device_seed()
        if history == "raced":
            asked = [top.ask(waiting, who=who, deadline=top.world.clock + DAY + HOUR) for who in (delegate, None)]
            self.id = next(id for id in asked if top.world.council.ballot_box.ballots[id].accepted())
        else:
            self.id = top.ask(waiting, who=delegate if history == "hurried" else None)
        self.answered = self.id if self.parent is top else self._relay(waiting)
        if history == "refused":
            self.parent.answer(0, self.answered, "no")
            self.parent.count(self.answered)
            if self.parent is top:
                self.id = self.answered = top.ask(waiting)
            else:
                self.answered = self._relay(waiting)
        self.ballots = {None: self.answered}

    def _relay(self, waiting):
        return self.parent.ask(waiting, effect={"kind": "instruct", "parent": self.top.id, "ballot": self.id})

    def _ask_vote(self, subject):
        top = self.top
        effect = top.build_charter_change(purpose="Roads") if subject == "charter" else None
        self.id = self.answered = _open_tied_ballot(top, TREES if subject == "trees" else PLAIN, effect)
        if self.parent is top:
            self.ballots = {None: self.id}
            return
        for choice in LISTS if subject == "trees" else WORDS:
            effect = build_answer(top, self.id, write_choice(choice))
            self.ballots[choice] = _open_tied_ballot(self.parent, {"rule": "majority-absolute/1"}, effect)

    def build_answer(self, choice):
        return build_answer(self.parent, self.answered, write_choice(choice))

    def answer(self, places, choice):
        return answer(self.commune.tier, places, self.build_answer(choice))

    def report(self):
        """Bring the commune's epochs to its parent, and tell the ballots there how it stands."""
        carry_all(self.parent.world, self.commune.world, self.parent.seats[0])
        self.parent.world.epoch()
        for ballot in self.ballots.values():
            self.parent.tells(0, ballot)

    def count(self, delegate=None):
        """End all ballots. Return the vote that the top counts, or for an approval whether it is given.

        delegate: the choice for which the commune's delegate votes, unless this is an approval.
        """
        top = self.top
        if delegate is not None and not self.is_approval:
            self._vote_as_delegate(delegate)
        self.report()
        if self.parent is not top:
            run_tellers(self.parent.world, self.parent.tellers, 2 * 3600)
            top.bring(0)
            top.tells(0, self.id)
        run_tellers(top.world, top.tellers, 26 * 3600)
        if self.is_approval:
            return top.came_of(self.id)["kind"] in ("in-force", "charter", "erase", "resume")
        return read_choice(find_counted_choice(top.world.council.ballot_box.ballots[self.id], top.seats[0]))

    def _vote_as_delegate(self, wish):
        for proposed, ballot in self.ballots.items():
            choice = write_choice(wish) if proposed is None else WORDS[proposed != wish]
            body = {"ballot": ballot, "revision": 0, "choice": choice}
            self.parent.world.say(self.commune.people[-1], "ballot.cast", body, (ballot,), device=5)


def _open_tied_ballot(tier, question, effect):
    """Open a ballot of an hour in a federation, in which its founders vote two against two."""
    world = tier.world
    body = {"title": 0, "epoch": world.council.head.digest, "question": question, "deadline": world.clock + HOUR}
    if effect is not None:
        body["effect"] = effect
    id = world.say(world.founder, "ballot.open", body, texts=("?",))
    run_tellers(world, tier.tellers, 0)
    choices = LISTS if question is TREES else WORDS
    for place, person in enumerate(tier.people):
        cast_in_ballot(world, id, person, write_choice(choices[place % 2]))
    return id
