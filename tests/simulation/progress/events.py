"""The events that a story's script can name."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from folkmoot_protocol.council.epoch.effects import compose_replacement
from folkmoot_protocol.council.epoch.record import ComposedEpoch
from folkmoot_protocol.council.epoch.signatures import sign_replacement
from folkmoot_protocol.council.operations.members import leave_message, revocation_message
from folkmoot_protocol.council.voting.ballot_closing import hash_repeatedly
from folkmoot_protocol.keys import LEAVE_DOMAIN, REVOCATION_DOMAIN, sign
from folkmoot_protocol.log.operation import Draft
from tests.simulation.count.council import MINUTE
from tests.simulation.count.fault_plan import Partition
from tests.support.councils.small_councils import Person, build_epoch_operation, public_key

from .members import Members
from .story_node import StoryNode
from .teller_changes import Replacement, TellerChanges
from .terms import get_team

if TYPE_CHECKING:
    from .story import Story

__all__ = ["Events"]


class Events:
    """Each public method is an event. It gets the honest node at which it happens, and does nothing if it cannot."""

    def __init__(self, story: Story) -> None:
        self.members = Members(story)
        self._story = story
        self._chance = story.chance
        self._changes = TellerChanges(story)
        self._ada, self._ben, _, self._dov, self._eve = story.setting.members

    # --- ballots ------------------------------------------------------------------------------------

    def open(self, node: StoryNode) -> None:
        """Open a ballot of one of the script's sorts."""
        self.members.open(node, self.members.draw_ballot(node))

    def open_early_ending(self, node: StoryNode) -> None:
        """Open a ballot that ends once all have voted."""
        body = self.members.draw_ballot(node, sort="plain")
        body["deadline"] = self._story.time + 20 * MINUTE
        ballot = self.members.open(node, body, self._ben)
        self.members.say(node, self._ben, "ballot.early", {"ballot": ballot}, (ballot,))

    def open_lot(self, node: StoryNode) -> None:
        """Open a ballot in which lots are drawn."""
        body = self.members.draw_ballot(node, sort="plain")
        body["question"] = {"rule": "sortition/1", "options": ["a", "b", "c"], "seats": 1}
        body.pop("effect", None)
        self.members.open(node, body)

    def backdate(self, node: StoryNode) -> None:
        """Open a ballot on an earlier epoch, if possible one with other tellers. Up to a quorum of those accept it."""
        # The council's first epoch has only its founder.
        _, *earlier, latest = node.council.branch.links
        if not earlier:
            return
        with_other_tellers = [link for link in earlier if get_team(link) != get_team(latest)]
        epoch = self._chance.choice(with_other_tellers or earlier)
        ballot = self.members.open(node, self.members.draw_ballot(node, epoch), epoch=epoch)
        if not with_other_tellers:
            return
        self._story.tally["ballots that name earlier tellers"] += 1
        keys, quorum = get_team(epoch)
        tellers = [one for one in self._story.all if one.up and one.seed is not None and one.key in keys]
        count = min(len(tellers), self._chance.choice((0, 1, 1, 1, quorum)))
        for teller in self._chance.sample(tellers, count):
            self._accept_after_term(teller, node, ballot, epoch)

    def _accept_after_term(self, teller: StoryNode, source: StoryNode, id: bytes, epoch: Any) -> None:
        """Let a teller fetch a ballot from the node `source`, and accept it. In all else, it behaves as before."""
        self._story._sync(source, teller)
        ballot = teller.council.ballot_box.ballots.get(id)
        if ballot is None or get_team(epoch) == get_team(teller.council.branch.links[-1]):
            return
        nonce = teller.teller._ballots._compute_nonce(ballot, 0)
        body = {"ballot": id, "commitment": hash_repeatedly(nonce, 1)}
        deps = self._chance.choice((None, (id,)))  # With the ballot alone, it pretends not to know of the change.
        envelope = teller.draft(teller.seed, "teller.accept", body, (id,), deps=deps)
        self._story.false_acceptances.add(envelope.operation.id)
        teller.hear(envelope)
        self._story.publish(teller, envelope)

    def withdraw(self, node: StoryNode) -> None:
        """Let some members ask to withdraw a running ballot."""
        running = sorted(node.council.ballot_box.running)
        if not running:
            return
        ballot = self._chance.choice(running)
        people = self.members.list_at(node)
        for who in self._chance.sample(people, self._chance.randint(1, len(people))):
            self.members.say(node, who, "ballot.withdraw", {"ballot": ballot}, (ballot,))

    # --- members and the charter --------------------------------------------------------------------

    def decide(self, node: StoryNode) -> None:
        """Pass a motion that affects no ballot."""
        self.members.appoint_founder(node, f"office {self._chance.randrange(99)}")

    def amend(self, node: StoryNode) -> None:
        """Change the charter's purpose."""
        charter = node.council.charter
        amended = {**charter.data(), "purpose": f"purpose {self._story.time}"}
        self.members.agree(node, {"kind": "charter", "charter": amended, "replaces": charter.digest()})

    def admit(self, node: StoryNode) -> None:
        """Admit someone, who then does nothing."""
        now = self._story.time
        secret = self._chance.randbytes(32)
        key = public_key(secret)
        invitation = self.members.say(node, self._ben, "council.invite", {"key": key, "uses": 1})
        newcomer = Person(f"Newcomer {now}")
        body = newcomer.enrolment(invitation) | newcomer.listing(invitation)
        depth = self._story.said[invitation].operation.depth + 1
        request = Draft(node.council.id, key, depth, (invitation,), now, "council.request", body, ()).signed(secret)
        node.hear(request)
        self._story.publish(node, request)
        self.members.agree(node, {"kind": "admit", "request": request.operation.id}, (request.operation.id,))

    def revoke(self, node: StoryNode) -> None:
        """Revoke Ada's second device."""
        council = node.council.id
        device = self._ada.device(1)
        grant = sign(self._ada.seed, REVOCATION_DOMAIN, revocation_message(council, council, device))
        self.members.say(node, self._ada, "device.revoke", {"membership": council, "device": device, "grant": grant})

    def remove(self, node: StoryNode) -> None:
        """Remove Eve."""
        membership = node.council.head.persons().get(self._eve.key)
        if membership is not None:
            self.members.agree(node, {"kind": "remove", "membership": membership})

    def leave(self, node: StoryNode) -> None:
        """Let Dov leave."""
        membership = node.council.head.persons().get(self._dov.key)
        if membership is not None:
            grant = sign(self._dov.seed, LEAVE_DOMAIN, leave_message(node.council.id, membership))
            self.members.say(node, self._dov, "member.leave", {"grant": grant})

    # --- other tellers ------------------------------------------------------------------------------

    def exchange(self, node: StoryNode) -> None:
        """Appoint other tellers by a motion."""
        self.members.agree(node, self._changes.draw(node).data())

    def enlarge(self, node: StoryNode) -> None:
        """Appoint four tellers by a motion, most of the present ones among them."""
        self.members.agree(node, self._changes.draw_four(node).data())

    def replace(self, _: StoryNode) -> None:
        """Replace the tellers by signatures, which the members began to collect at the hall, now or some time ago."""
        story = self._story
        hall = story.hall
        basis = self._chance.choice((hall.council.draft().deps, (hall.council.branch.links[-1].operation,)))
        head = hall.council.head
        record = compose_replacement(head, self._changes.draw(hall), basis)
        if not isinstance(record, ComposedEpoch) or hall.council.head is not head:
            return
        people = self.members.list_at(hall)
        signatures = [(who.device(), sign_replacement(who.device_seed(), record.digest)) for who in people]
        envelope = build_epoch_operation(hall.council, record, signatures, people[0].device_seed())
        story.replacements[record.number] = Replacement(record.digest, envelope)
        hall.hear(envelope)
        assert hall.council.head.digest == record.digest
        audience = None
        if self._chance.random() < 0.4:  # The last signer is offline for a while.
            now = story.time - story.setting.begins
            story.plan.cuts.append(Partition(now, now + self._chance.randint(0, 5 * MINUTE), frozenset({"hall"})))
            audience = frozenset()
        story.publish(hall, envelope, audience)

    # --- failing computers --------------------------------------------------------------------------

    def crash(self, node: StoryNode) -> None:
        """Let a teller crash."""
        if node.seed is not None:
            self._story.crash(node)

    def lose_keys(self, _: StoryNode) -> None:
        """Let a teller lose its keys for secret ballots."""
        if (node := self._make_faulty()) is not None:
            node.keys.kept.clear()
            self._story.crash(node)

    def vanish(self, _: StoryNode) -> None:
        """Let a teller go for good."""
        if (node := self._make_faulty()) is not None:
            node.honest = False
            node.up = False
            node.teller = None

    def restore(self, _: StoryNode) -> None:
        """Restore an old copy of a teller's disk."""
        if (node := self._make_faulty()) is not None:
            self._story.tally["restored disks"] += 1
            self._story.restore(node)

    def _make_faulty(self) -> StoryNode | None:
        """Choose a running teller that the others can do without, and note it as faulty.
        Return None if there is none.
        """
        candidates = [node for node in self._story.tellers() if node.up and self._changes.can_spare(node.name)]
        if not candidates:
            return None
        node = self._chance.choice(candidates)
        self._story.faulty.add(node.name)
        return node
