"""A question from the top of five tiers, which real or lying tellers pass down. Place 0 is the commune."""

from contextlib import asynccontextmanager
from functools import partial
from itertools import count

import trio
import trio.testing
from msgspec import to_builtins

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.relayed_leads import LEAD_MARK
from folkmoot.engine.federation.endorsement_ballots import EndorsementBallots
from folkmoot.engine.storage.store import Store
from folkmoot.engine.tellers.relayed_questions import check_relay
from folkmoot.views.messages.federation.waiting_details import word_question
from folkmoot_protocol.council.operations.seats import Instruct
from tests.support.councils.small_councils import attachment, wire
from tests.support.federations.towers import DAY, build_tower, set_clocks
from tests.vectors.council_histories import run_tellers

TITLE, TEXT = "Union asks: do we endorse 'Heat the hall'?", "Buy a stove."
OLD_TITLE = "Province asks: do we endorse the new rules?"
"""What the region's teller asks about any text, if it runs an older release."""


class AskingTower:
    """The top asks for 27 days about a `text`, a `charter` or a `join`. ballots: the latest one's id, by place."""

    def __init__(self, folder, kind="text", height=5, now=0, people=(), **terms):
        self.tiers, self._files = build_tower(height, *people, **terms), (folder / f"{number}.db" for number in count())
        top = self.tiers[-1]
        if kind == "text":
            self.subject = top.adopt()[1]
        elif kind == "charter":
            self.subject = top.decide(top.build_charter_change(purpose="To share"))["charter"]
        else:
            self.subject = top.decide({"kind": "join", "parent": b"l" * 32})["subject"]
        top.world.clock = max(top.world.clock, now)
        self.start = set_clocks(self.tiers)
        self.ballots = {height - 1: top.ask(self.subject, deadline=self.start + 27 * DAY)}

    def get_ballot(self, place):
        return self.tiers[place].world.council.ballot_box.ballots[self.ballots[place]]

    async def send_logs(self, service, *places):
        for place in places:
            await service.submit([wire(one) for one in self.tiers[place].world.said])

    @asynccontextmanager
    async def open_node(self, *places):
        """Yield the service of the first place's teller, with the logs of these places."""
        teller = self.tiers[places[0]].world.teller
        service = CouncilService(Store(next(self._files)), partial(set_clocks, self.tiers), teller.node, teller.key)
        await self.send_logs(service, *places)
        yield service
        service.close()

    @asynccontextmanager
    async def run_teller(self, service, place):
        """Let a teller open its relays, and yield its council's running ballots."""
        task = EndorsementBallots(service, self.tiers[place].world.teller.seed, 0.0)
        task.word_effect = partial(word_question, service)
        async with trio.open_nursery() as nursery:
            nursery.start_soon(task.run)
            await trio.testing.wait_all_tasks_blocked()
            yield service.councils[self.tiers[place].id].ballot_box.running
            nursery.cancel_scope.cancel()

    async def pass_down(self, place, *, also=(), keep=True):
        """Let a real teller relay the question, and return its title and any text. also: further logs that it has."""
        async with self.open_node(place, place + 1, *also) as service, self.run_teller(service, place) as running:
            (relay,) = running.values()
            assert check_relay(service, relay)
            if keep:
                self._accept(place, service.find_envelope(relay.council, relay.id))
            contents = (service.find_attachment(relay.council, relay.id, index) for index in (0, 1))
            return tuple(one.data.decode() for one in contents if one not in (None, LEAD_MARK))

    def forge(self, place, *words, marks=(), **changes):
        """Let a sole teller relay the question with any title, text, marks and other fields. Return the ballot."""
        tier, effect = self.tiers[place], Instruct(self.tiers[place + 1].id, self.ballots[place + 1])
        body = {"epoch": tier.world.council.head.digest, "question": to_builtins(tier.question()), "title": 0}
        body |= {"deadline": self.start + 5 * place * DAY, "endorses": self.subject, "effect": effect.data()}
        body |= changes | ({"text": 1} if words[1:] else {})
        contents = (*map(attachment, words), *marks)
        self._accept(place, tier.world.draft(tier.world.teller.seed, "ballot.open", body, contents=contents))
        return self.get_ballot(place)

    def _accept(self, place, envelope):
        tier, self.ballots[place] = self.tiers[place], envelope.operation.id
        tier.world.insert(envelope)
        run_tellers(tier.world, tier.tellers, 0, "teller.accept")
