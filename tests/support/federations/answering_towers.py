"""A yes-or-no vote at the top of three to five tiers, which real tellers pass down. Place 0 is the commune."""

from contextlib import closing
from functools import partial
from itertools import count

import trio
import trio.testing

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.federation.answer_ballots import AnswerBallots
from folkmoot.engine.storage.store import Store
from folkmoot.views.messages.federation.waiting_details import write_ballot_sheet
from folkmoot_protocol.council.rules import NEWEST_RULES
from tests.attacks.councils import leave
from tests.support.councils.small_councils import wire
from tests.support.federations.towers import DAY, build_tower, set_clocks
from tests.vectors.council_histories import run_tellers

FERRY, TEXT = "A ferry?", "It would cross every hour."


class AnsweringTower:
    """Each middle tier has only the seat below it. The top also has its founder, who opens the `vote`."""

    def __init__(self, folder, height, rules=NEWEST_RULES, start=0, **terms):
        self.tiers = build_tower(height, start=start, ways=(), rules=[rules], **terms)
        self._files = (folder / f"{number}.db" for number in count())
        self.home, self.top = self.tiers[0], self.tiers[-1]
        self.vote = b""
        for tier in self.tiers[1:]:
            for who in tier.people[1:] if tier is self.top else tier.people:
                leave(tier.world, who)
            tier.world.epoch()
        for tier in self.tiers[1:]:
            tier.bring(0)

    def open_vote(self, days=9, rule="majority-simple/1", needs=(), text=TEXT, **more):
        world = self.top.world
        terms = {"epoch": world.council.head.digest, "question": {"rule": rule}, "title": 0, "text": 1, **more}
        terms["deadline"] = set_clocks(self.tiers) + days * DAY
        self.vote = world.say(world.founder, "ballot.open", terms, needs, texts=(FERRY, text))
        run_tellers(world, self.top.tellers, 0, "teller.accept")

    def list_ballots(self, place):
        return list(self.tiers[place].world.council.ballot_box.running.values())

    async def pass_down(self):
        """Let each middle tier's teller do its task, with its own log and its parent's."""
        for place in reversed(range(1, len(self.tiers) - 1)):
            tier = self.tiers[place]
            teller = tier.world.teller
            clock = partial(set_clocks, self.tiers)
            with closing(CouncilService(Store(next(self._files)), clock, teller.node, teller.key)) as service:
                await service.submit([wire(one) for other in self.tiers[place : place + 2] for one in other.world.said])
                task = AnswerBallots(service, teller.seed, 0.0)
                task.write_sheet = partial(write_ballot_sheet, service)
                async with trio.open_nursery() as nursery:
                    nursery.start_soon(task.run)
                    await trio.testing.wait_all_tasks_blocked(0.05)
                    nursery.cancel_scope.cancel()
                for id in [id for id in service.councils[tier.id].ballot_box.running if id not in tier.world.council]:
                    tier.world.insert(service.find_envelope(tier.id, id))
                    run_tellers(tier.world, tier.tellers, 0, "teller.accept")

    def answer(self, choice):
        """Let the commune decide on its answer, and its parent's ballots hear of it."""
        parent = self.tiers[1]
        self.home.decide({"kind": "instruct", "parent": parent.id, "ballot": self.vote, "split": [[1, 1, choice]]})
        self._report(1)

    def count(self, place):
        """Let a tier's ballots end and be counted, and the tier above hear of it."""
        tier = self.tiers[place]
        tier.world.clock = self.list_ballots(place)[0].body.deadline - 1000
        run_tellers(tier.world, tier.tellers, 1200)
        if tier is not self.top:
            self._report(place + 1)

    def _report(self, place):
        set_clocks(self.tiers)
        self.tiers[place].bring(0)
        for ballot in self.list_ballots(place):
            self.tiers[place].tells(0, ballot.id)
