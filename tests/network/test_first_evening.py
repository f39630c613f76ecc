"""Test of a hosted group a day after its founding: its founding rules end although no one opens the pages."""

import time
from pathlib import Path
from typing import Any

import pytest

from folkmoot.client import Client
from folkmoot.engine.councils.founding_rules import VOTE_HOURS, build_usual_charter, is_founding_charter
from folkmoot.engine.home.hosted_room import HostedRoom, HostNotice, save_hosted_room
from folkmoot.views.schemas import DraftAnswer, Outcome
from folkmoot_protocol.council.charter import parse_charter
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from folkmoot_protocol.keys import derive_public_key
from folkmoot_protocol.log.operation import Draft
from tests.support.councils.small_councils import Person, attachment, seed
from tests.support.harness.clocks import use_clock
from tests.support.nodes.homes import run_in_thread
from tests.support.pages.local_browser import Browser

ANA, BEN, CLEO, DAN = map(Person, ("Ana", "Ben", "Cleo", "Dan"))
LINK = seed("link")


class Phones:
    """The phones of a group's members, which sign operations and send them to the node."""

    def __init__(self, client: Client, council: Council) -> None:
        self.client, self.council = client, council
        self.place = f"/v1/councils/{format_operation_id(council.id)}"

    def say(self, who: Person, kind: str, body: dict[str, Any], needs: tuple[bytes, ...] = (), text: str = "") -> bytes:
        """Sign an operation as a member and send it to the node; return its id.

        needs: the operations to which it refers.
        text: its attachment, if any.
        """
        known = [format_operation_id(one) for one in needs]
        heads = self.client.post(f"{self.place}/draft", {"needs": known}, DraftAnswer)
        texts = (attachment(text),) if text else ()
        deps = tuple(sorted(map(parse_operation_id, heads.deps)))
        return self.hand_in(
            Draft(self.council.id, who.device(), heads.depth, deps, time.time_ns() // 10**6, kind, body, texts),
            who.device_seed(),
        )

    def hand_in(self, said: Draft, secret: bytes) -> bytes:
        signed = said.signed(secret)
        answer = self.client.send("/v1/operations", signed.encode(), Outcome)
        assert (answer.state, answer.without_effect) == ("accepted", None), answer
        return signed.operation.id

    def join(self, who: Person, link: bytes, by: Person) -> bytes:
        """Let `who` ask to join the group with its link, and let the member `by` agree;
        return the id of the request.
        """
        key, now = derive_public_key(LINK), time.time_ns() // 10**6
        depth = self.council.dag.depth[self.council.dag.rows[link]] + 1
        draft = Draft(self.council.id, key, depth, (link,), now, "council.request", who.enrolment(link), ())
        request = self.hand_in(draft, LINK)
        self.say(by, "motion.move", {"effect": {"kind": "admit", "request": request}}, (request,))
        return request


@pytest.mark.slow
def test_after_a_day_no_member_admits_anyone_alone(tmp_path: Path) -> None:
    home = tmp_path / "room"
    home.mkdir(mode=0o700)
    save_hosted_room(home, HostedRoom("https://k7fqm2xw9d.valley.test", HostNotice("Valley Federation")))
    with use_clock() as clock, run_in_thread(home, clock) as node:
        assert Browser.at(node.home.config).begins(ANA, "Larch House").status == 200
        (council,) = node.node.service.councils.values()
        phones, charter = Phones(node.home.client(), council), council.charter
        assert is_founding_charter(charter)
        assert not council.head.members[council.id].nodes, "the server is not the founder's"

        deadline = time.time_ns() // 10**6 + VOTE_HOURS * 3_600_000
        effect = {"kind": "charter", "charter": build_usual_charter(charter), "replaces": charter.digest()}
        terms = {"epoch": council.head.digest, "question": {"rule": "majority-simple/1"}, "title": 0}
        vote = phones.say(ANA, "ballot.open", {**terms, "deadline": deadline, "effect": effect}, text="From tomorrow")
        phones.say(ANA, "ballot.cast", {"ballot": vote, "revision": 0, "choice": "yes"}, (vote,))
        link = phones.say(ANA, "council.invite", {"key": derive_public_key(LINK), "uses": 11})
        for who, by in ((BEN, ANA), (CLEO, BEN)):
            request = phones.join(who, link, by)
            phones.client.wait(None, lambda request=request: request in council.head.members or None, 60)

        clock.reach(deadline)
        with clock.hurrying():
            phones.client.wait(None, lambda: not is_founding_charter(council.charter) or None, 60)
        assert council.charter == parse_charter(build_usual_charter(charter))
        request = phones.join(DAN, link, BEN)
        assert request not in council.coming().members
        (motion,) = council.pending().motions.values()
        assert (len(council.count(motion).yes), council.count(motion).needed) == (1, 2)
