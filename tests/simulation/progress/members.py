"""What the members of a story sign: motions, ballots and votes. Each acts at one node, with what that node knows."""

from __future__ import annotations

from collections.abc import Sequence
from types import SimpleNamespace
from typing import TYPE_CHECKING, Any

from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.tellers.votes_hidden_until_close import compute_commitment, seal_boxes
from tests.life.commune import MemoryService
from tests.simulation.count.council import MINUTE, SECOND
from tests.support.councils.honest_voters import draft_vote
from tests.support.councils.secret_ballots import encrypt_vote
from tests.support.councils.small_councils import Person

from .story_node import StoryNode
from .terms import get_quorum, is_out_of_term
from .violation import Violation

if TYPE_CHECKING:
    from .story import Story

__all__ = ["Members", "build_service"]


def build_service(node: StoryNode, now: int) -> MemoryService:
    """Return the service with which the product's views read a node's council at the time `now`."""
    return MemoryService(SimpleNamespace(council=node.council, said=[], clock=now))


def _choose_earlier_keys(council: Council, epoch: Any) -> list[bytes]:
    """Return an operation with a ballot key from each of an epoch's tellers, that builds on no later epoch."""
    tellers = {teller.key for teller in epoch.tellers}
    chosen: dict[bytes, bytes] = {}
    for id, (teller, key) in council.ballot_box.keys.all.items():
        is_early_enough = council.dag.epoch[council.dag.rows[id]] <= epoch.number
        is_better = teller not in chosen or not council.ballot_box.keys.ballots_of(key)
        if teller in tellers and is_early_enough and is_better:
            chosen[teller] = id
    return [chosen[teller] for teller in sorted(chosen)]


class Members:
    """The members of one story's council."""

    def __init__(self, story: Story) -> None:
        self._story = story
        self._chance = story.chance

    def list_at(self, node: StoryNode) -> list[Person]:
        """Return the people who are members according to a node."""
        memberships = node.council.head.persons()
        return [person for person in self._story.setting.members if person.key in memberships]

    def say(
        self, node: StoryNode, who: Person, kind: str, body: dict[str, Any], needs: Sequence[bytes] = (), **more: Any
    ) -> bytes:
        """Let a member sign an operation on one of her devices, and return its id. more: as in `Node.draft`."""
        head = node.council.head
        enrolled = head.members[head.persons()[who.key]].devices
        device = self._chance.choice([number for number in (0, 1) if who.device(number) in enrolled])
        envelope = node.draft(who.device_seed(device), kind, body, needs, **more)
        node.hear(envelope)
        self._story.publish(node, envelope)
        return envelope.operation.id

    def agree(self, node: StoryNode, effect: dict[str, Any], needs: Sequence[bytes] = ()) -> None:
        """Let all members assent to a motion."""
        mover, *others = self.list_at(node)
        motion = self.say(node, mover, "motion.move", {"effect": effect}, needs)
        for who in others:
            self.say(node, who, "motion.assent", {"motion": motion}, (motion,))

    def appoint_founder(self, node: StoryNode, office: str) -> None:
        """Let all members agree to give the founder an office."""
        self.agree(node, {"kind": "office", "office": office, "members": [node.council.id]})

    def draw_ballot(self, node: StoryNode, epoch: Any = None, sort: str = "") -> dict[str, Any]:
        """Return the body of a ballot's opening. By default, it names the latest epoch and is of one
        of the script's sorts.
        """
        council = node.council
        latest = council.branch.links[-1]
        epoch = epoch or latest
        sort = sort or self._chance.choice(self._story.script.sorts)
        body = {
            "epoch": epoch.digest,
            "question": {"rule": "majority-simple/1"},
            "title": 0,
            "deadline": self._story.time + self._chance.randint(MINUTE, 4 * MINUTE),
            "hidden": sort == "hidden",
        }
        tellers = [teller.key for teller in epoch.tellers]
        keys = council.ballot_box.keys.to_name(tellers) if epoch is latest else _choose_earlier_keys(council, epoch)
        if sort == "secret" and len(keys) >= get_quorum(epoch):
            body["secret"] = keys
        if self._chance.random() < 0.3:
            body["effect"] = {"kind": "office", "office": "clerk", "members": [council.id]}
        return body

    def open(self, node: StoryNode, body: dict[str, Any], opener: Person | None = None, epoch: Any = None) -> bytes:
        """Open a ballot in which most members will try to vote, and return its id. In the calm, all vote early.

        epoch: an earlier epoch on which it builds, instead of the node's latest operations.
        """
        story = self._story
        voters = self.list_at(node)
        opener = opener or self._chance.choice(voters)
        keys = body.get("secret", ())
        deps = None if epoch is None else (epoch.operation, *keys)
        ballot = self.say(node, opener, "ballot.open", body, keys, deps=deps, text="A stove?")
        assert ballot in node.council.ballot_box.ballots, node.council.without_effect.get(ballot)
        story.ballots.append(ballot)
        latest = min(body["deadline"], story.time + 4 * MINUTE)
        if story.is_calm:
            latest -= 20 * SECOND
        else:
            voters = self._chance.sample(voters, self._chance.randint(3, len(voters)))
        for who in voters:
            story.at(self._chance.randint(story.time + 5 * SECOND, latest), "vote", (who, ballot))
        return ballot

    def vote(self, node: StoryNode, who: Person, id: bytes) -> None:
        """Let an honest member vote in a ballot, if her node offers that."""
        story = self._story
        council = node.council
        ballot = council.ballot_box.ballots.get(id)
        membership = council.head.persons().get(who.key)
        if ballot is None or membership is None:
            return
        choice = self._chance.choice(("yes", "yes", "no"))
        draft = draft_vote(build_service(node, node.clock), council, ballot, membership, choice)
        is_exposed = (ballot.secret or ballot.body.hidden) and is_out_of_term(story.said, council.branch.links, id)
        if draft is None:
            story.tally["votes that were not sealed for earlier tellers"] += is_exposed
            return
        if is_exposed:
            raise Violation(
                "terms", "an honest member seals a vote for earlier tellers that did not accept in their term"
            )
        body, needs = draft
        del body["choice"]
        fields, parts = self._encode_choice(ballot, membership, choice)
        cast = self.say(node, who, "ballot.cast", body | fields, needs, parts=parts)
        story.choices[cast] = choice

    def _encode_choice(self, ballot: Ballot, membership: bytes, choice: str) -> tuple[dict[str, Any], list[bytes]]:
        """Return the fields and the attachments that contain a choice."""
        if ballot.secret:
            return {"sealed": 0}, [encrypt_vote(ballot, membership, choice, self._chance.randrange)]
        if ballot.body.hidden:
            salt = self._chance.randbytes(16)
            fields = {"commitment": compute_commitment(salt, choice), "boxes": 0}
            return fields, [seal_boxes(ballot.tellers, salt, choice)]
        return {"choice": choice}, []
