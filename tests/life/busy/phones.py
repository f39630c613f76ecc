"""Read the pages of a real node as a member, and sign what their scripts sign."""

from collections import Counter
from collections.abc import Sequence
from typing import Any

from folkmoot.engine.councils.submission_result import Accepted
from folkmoot_protocol.ids import parse_operation_id
from tests.life.busy.councils import BusyCouncil, BusyFederation
from tests.life.commune import MemoryService
from tests.life.page_elements import Element, parse_page
from tests.support.councils.honest_voters import draft_vote
from tests.support.councils.small_councils import Person, wire
from tests.support.pages.page_client import PageClient

__all__ = ["Phones", "list_forms", "list_links", "open_planned_ballot", "sign", "sign_motion", "vote"]


class Phones:
    """Everyone's access to one node, which has the logs of all `councils`.

    diary: what has happened, for the report of a fault. counts: how often each kind of thing happened.
    """

    def __init__(self, client: PageClient, councils: Sequence[BusyCouncil]) -> None:
        self._client, self._councils, self._sent = client, councils, Counter[str]()
        self.diary, self.counts, self._start = list[str](), Counter[str](), self.now

    @property
    def now(self) -> int:
        return max(one.world.clock for one in self._councils)

    def note(self, council: BusyCouncil, event: str) -> None:
        self.counts[event] += 1
        self.diary.append(f"day {(self.now - self._start) // 86_400_000}, {council.name}: {event}")

    def wait(self, span: int = 60_000) -> None:
        """Let `span` ms pass everywhere, and then deliver the communes' decisions."""
        end = self.now + span
        for one in self._councils:
            one.run_teller(end - one.world.clock)
        for one in self._councils:
            if isinstance(one, BusyFederation):
                one.carry()

    async def read(self, council: BusyCouncil, who: Person, path: str = "") -> Element:
        """Return the main part of a page. path: relative to the council's pages, or the address of a link."""
        await self._update_node()
        address = f"/{path}" if path.startswith("/c/") else f"//c/{council.id}{path}"
        html = await self._client.page(who, address, device=council.get_device(who))
        return parse_page(html[html.index("<main") : html.index("</main>")])

    async def plan(self, council: BusyCouncil, who: Person, path: str, **request: Any) -> Any:
        """Ask the node what a press has to sign."""
        await self._update_node()
        status, plan = await self._client.press(who, f"//c/{council.id}{path}", request, device=council.get_device(who))
        assert status == 200, (path, plan)
        return plan

    async def _update_node(self) -> None:
        now = self.now
        for one in self._councils:
            one.world.clock = now
        for one in self._councils:
            if news := one.world.said[self._sent[one.id] :]:
                outcomes = await self._client.node.service.submit([wire(envelope) for envelope in news])
                assert all(isinstance(outcome, Accepted) for outcome in outcomes), outcomes
                self._sent[one.id] += len(news)


def list_forms(page: Element, *actions: str) -> list[Element]:
    """List the forms that call one of these functions of the scripts."""
    return [form for form in page.select("form") if form.attributes.get("data-act") in actions]


def list_links(page: Element) -> list[str]:
    """List the addresses to which a page links, without their fragments."""
    return [link.attributes.get("href", "").partition("#")[0] for link in page.select("a")]


def sign(
    council: BusyCouncil, who: Person, kind: str, body: dict[str, Any], *needs: bytes, texts: Sequence[str] = ()
) -> bytes:
    """Sign an operation on the member's phone, and return its id."""
    return council.world.say(who, kind, body, needs, texts=tuple(texts), device=council.get_device(who))


def sign_motion(council: BusyCouncil, people: Sequence[Person], effect: dict[str, Any], *needs: bytes) -> bytes:
    """Let the first person move an effect, and the others agree. Return the motion's id."""
    motion = sign(council, people[0], "motion.move", {"effect": effect}, *needs)
    for who in people[1:]:
        sign(council, who, "motion.assent", {"motion": motion}, motion)
    return motion


def open_planned_ballot(council: BusyCouncil, who: Person, body: dict[str, Any], plan: dict[str, Any]) -> bytes:
    """Open a ballot with the `needs` and `texts` of a plan, and return its id once the teller has accepted it."""
    body = {**body, "epoch": council.council.head.digest}
    ballot = sign(council, who, "ballot.open", body, *map(parse_operation_id, plan["needs"]), texts=plan["texts"])
    council.run_teller()
    assert council.council.ballot_box.ballots[ballot].accepted(), "the teller declines a vote that the pages offer"
    return ballot


def vote(council: BusyCouncil, people: Sequence[Person], ballot: bytes) -> None:
    """Let these people vote yes, if the node takes their votes."""
    state, service = council.council, MemoryService(council.world)
    for who in people:
        device = who.device(council.get_device(who))
        voter = next((id for id, member in state.head.members.items() if device in member.devices), b"")
        if draft := draft_vote(service, state, state.ballot_box.ballots[ballot], voter, "yes"):
            body, needs = draft
            sign(council, who, "ballot.cast", body, *needs)
