"""People who answer on two devices, which go offline, get lost and have wrong clocks, and a diary of their presses."""

from typing import NamedTuple

from folkmoot.views.queries.ballots import proxies
from folkmoot.views.queries.ballots.appointment_fate import list_appointment_needs
from folkmoot.views.queries.ballots.ballots import build_vote_draft
from folkmoot.views.queries.ballots.vote_fate import list_proxy_votes, list_settling_needs
from folkmoot_protocol.council.voting.decision_record import read_decision
from folkmoot_protocol.ids import parse_did_key, parse_operation_id
from folkmoot_protocol.log.operation import Content
from folkmoot_protocol.tellers.votes_hidden_until_close import SALT_SIZE, compute_commitment, seal_boxes
from tests.life.commune import Actor
from tests.life.life_events import revoke_device
from tests.life.quick_questions import reply
from tests.life.voting_councils import DELEGATE_DEVICE, begin_voting
from tests.support.councils.secret_ballots import encrypt_vote

DEVICES, ANSWERS = ("phone", "laptop"), ("yes", "no")


class Press(NamedTuple):
    """known: this person's earlier answers to the question that the device had."""

    answer: str
    device: str
    operation: bytes
    known: frozenset[bytes]


class TwoDevices:
    """A council in one of the `SETTINGS`. A delegate has the same key on both devices.

    diary: `(name, kind of press)` -> the presses, in the order of the story.
    confirmed: the presses that a quorum of tellers has had the time to confirm.
    instruction: the answers that the delegate's commune leaves her, if it has decided.
    """

    def __init__(self, setting="plain"):
        self.c, self.questions = begin_voting(setting)
        self.ballot = self.c.council.ballot_box.ballots[self.questions["vote"]]
        self.is_sealed = self.ballot.secret or self.ballot.body.hidden
        self.offline, self.clocks, self.lost, self.diary = {}, {}, {}, {}
        self.confirmed, self.instruction = set(), None

    def do(self, name, device, verb, word=""):
        """Carry out a step such as `Ben phone vote yes`, and let 40 seconds pass."""
        c, key = self.c, (name, device)
        if self.lost.get(name) == device:
            return
        if verb in self.questions:
            self._press(name, device, verb, word)
        elif verb == "off" and key not in self.offline:
            self.offline[key] = c.copy()
        elif verb == "on" and key in self.offline:
            c._merge(self.offline.pop(key))
        elif verb == "clock":
            self.clocks[key] = int(word) * 60_000
        elif verb == "away":
            c.say(name, "member.absent", {})
        elif verb == "asleep":
            c.asleep = int(word)
        elif verb == "lost" and name not in self.lost:
            self.lost[name] = device
            self.offline.pop(key, None)
            revoke_device(c, name, DEVICES.index(device), "Ada")
        elif verb in ("instruct", "allow"):
            self._instruct([word] if verb == "instruct" else [word, "abstain"])
        c.pass_by(40_000)
        if len(c.computers) - c.asleep >= self.ballot.profile.q:
            self.confirmed.update(one.operation for _, _, presses in self.list_delivered() for one in presses)

    def list_delivered(self):
        """Yield `(name, kind, presses)`, without presses that are still on a device, which has to say so itself."""
        for (name, verb), presses in self.diary.items():
            if delivered := [one for one in presses if one.operation in self.c.council]:
                yield name, verb, delivered

    def get_device(self, name, device=None):
        """Return the number of a device's key, by default of one that is not lost."""
        device = device or next(one for one in DEVICES if one != self.lost.get(name))
        return DELEGATE_DEVICE if self.c.federation else DEVICES.index(device)

    def count(self):
        """End the ballot, and return `(name, kind)` -> the `(answer, operation)` that its certificate counts."""
        c, ballot = self.c, self.ballot
        c.asleep = 0
        c.pass_by(ballot.current.deadline + 600_000 - c.world.clock)
        record = read_decision(ballot.final.record)
        votes = {one.voter: one for one in ballot.counted(ballot.instances[record["instance"]], record["value"])}
        answers, counted = {one.operation: one.answer for presses in self.diary.values() for one in presses}, {}
        for name, verb in self.diary:
            if verb == "give":
                given = ballot.group_by_owner(ballot.listed())[0].get(c.member(name))
                counted[name, verb] = (answers[given[0].id], given[0].id) if given else ("no", None)
            else:
                vote = votes.get(c.member("Dov" if verb == "for" else name))
                counted[name, verb] = (answers.get(vote.id, vote.choice), vote.id) if vote else (None, None)
        return counted

    def _instruct(self, allowed):
        federation, self.instruction = self.c.federation, allowed
        terms = {"allowed": allowed} if len(allowed) > 1 else {"split": [[1, 1, allowed[0]]]}
        federation.below[0].decide({"kind": "instruct", "parent": federation.id, "ballot": self.ballot.id, **terms})
        federation.hears(federation.below[0].world)

    def _press(self, name, device, verb, answer):
        view, presses = self.offline.get((name, device), self.c), self.diary.setdefault((name, verb), [])
        view.world.clock = self.c.world.clock
        view.people[name] = actor = Actor(view.people[name].person, self.get_device(name, device))
        known = frozenset(one.operation for one in presses if one.operation in view.council)
        if verb == "reply":
            reply(view, name, self.questions[verb], ANSWERS.index(answer))
        else:
            kind, body, needs, parts = _DRAFTS[verb](view, view.member(name), self.questions[verb], answer)
            error, seed = self.clocks.get((name, device), 0), actor.person.device_seed(actor.device)
            view.world.clock += error
            envelope = view.world.draft(seed, kind, body, tuple(dict.fromkeys(needs)), contents=parts)
            view.world.clock -= error
            view.world.insert(envelope)
            assert view.world.said[-1] is envelope
            assert envelope.operation.id not in view.council.without_effect
        presses.append(Press(answer, device, view.world.said[-1].operation.id, known))


def _draft_vote(c, me, id, answer):
    ballot = c.council.ballot_box.ballots[id]
    draft = build_vote_draft(c.shelf, c.council, ballot, me, None)
    body = {"ballot": id, "revision": draft.revision, "choice": answer}
    body |= {"replaces": parse_operation_id(draft.replaces)} if draft.replaces else {}
    body |= {"choice": None, "sealed": 0} if ballot.secret else {}
    parts = (Content(b"", encrypt_vote(ballot, me, answer)),) if ballot.secret else ()
    if ballot.body.hidden:
        salt = c.world.clock.to_bytes(SALT_SIZE, "big")
        body |= {"choice": None, "commitment": compute_commitment(salt, answer), "boxes": 0}
        parts = (Content(b"", seal_boxes(tuple(map(parse_did_key, draft.tellers)), salt, answer)),)
    return "ballot.cast", body, map(parse_operation_id, draft.needs), parts


def _draft_proxy_vote(c, me, id, answer):
    ballot, owner = c.council.ballot_box.ballots[id], c.member("Dov")
    given = proxies.find_given_proxy(c.council, c.council.assemblies[ballot.body.call], owner)
    fields, replaced = _revise(proxies.find_replaced_proxy_vote(ballot, owner, me))
    needs = id, given.id, *replaced, *list_settling_needs(c.council, ballot, list_proxy_votes(ballot, owner, me))
    return "proxy.cast", {"ballot": id, "choice": answer, "for": owner, **fields}, needs, ()


def _draft_appointment(c, me, id, answer):
    """With `yes`, Ada becomes the proxy, and with `no`, no one."""
    assembly = c.council.assemblies[id]
    fields, replaced = _revise(proxies.find_replaced_proxy(assembly, me))
    body = {"call": id, "to": c.member("Ada") if answer == "yes" else None, **fields}
    return "proxy.give", body, (id, *replaced, *list_appointment_needs(c.council, assembly, me)), ()


def _revise(last):
    return ({"revision": last.revision + 1, "replaces": last.id}, [last.id]) if last else ({"revision": 0}, [])


_DRAFTS = {"vote": _draft_vote, "for": _draft_proxy_vote, "give": _draft_appointment}
