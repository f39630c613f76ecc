"""The event stream of an assembly in session, with previews of its open votes, their turnout and their results."""

from collections import defaultdict

from litestar import get
from litestar.params import FromPath, FromQuery
from litestar.response import ServerSentEvent

from folkmoot.features.assembly import queries
from folkmoot.features.assembly.evening_pages import OpenVote, build_own_answers
from folkmoot.features.assembly.pages import build_evening
from folkmoot.features.assembly.queries import ItemStatus
from folkmoot.views.queries.ballots import proxies
from folkmoot.views.queries.ballots.ballot_states import find_standing
from folkmoot.web import hooks
from folkmoot.web.components.ballots.cancellations import build_cancellation
from folkmoot.web.page_stream import PageStream
from folkmoot.web.previews import Preview, Values, preview_turnout
from folkmoot.web.visits import Visit, VisitDependency
from folkmoot_protocol.council.assembly.assemblies import Assembly
from folkmoot_protocol.ids import Membership, parse_operation_id


@get("/c/{council:str}/assembly/{assembly:str}/events", sync_to_thread=False, media_type="text/event-stream")
def serve_assembly_events(
    visit: VisitDependency, assembly: FromPath[str], wall: FromQuery[bool] = False, behind: FromQuery[bool] = False
) -> ServerSentEvent:
    """Send the council's changes to the page of an assembly.

    wall: whether the page is the big screen, which is updated first when a vote opens or ends.
    behind: whether the page has lost its earlier stream, and asks for a turn to reload.
    """
    id = queries.get_assembly(visit.council, parse_operation_id(assembly)).id
    return (_WallStream if wall else _AssemblyStream)(visit, id).build_response(behind=behind)


class _AssemblyStream(PageStream):
    is_wall = False

    def list_previews(self, public: Visit) -> list[Preview]:
        council = public.council
        assembly = queries.get_assembly(council, self.subject)
        if queries.get_stage(assembly, public.service.clock()) != "on":
            return []
        items = queries.list_items(public.service, council, assembly)
        running = [ballot for ballot in assembly.votes.values() if ballot.id in council.ballot_box.running]
        votes = _preview_votes(public, assembly, items, is_wall=self.is_wall)
        return [votes, *(preview_turnout(public, ballot) for ballot in running)]


class _WallStream(_AssemblyStream):
    is_wall = True


def _preview_votes(public: Visit, assembly: Assembly, items: list[ItemStatus], *, is_wall: bool) -> Preview:
    """Return the preview of the open votes, or else of the latest results. The wall and the chairs reload instead."""
    council = public.council

    async def build() -> Values:
        if is_wall:
            return {}
        appointers = defaultdict[Membership, list[Membership]](list)
        for owner, proxy in sorted(proxies.list_proxies(council, assembly)):
            appointers[proxy].append(owner)
        chairs = queries.list_chairs(council, assembly)
        return {**await build_evening(public, assembly, items), "appointers": dict(appointers), "chair_ids": chairs}

    def personalize(visit: Visit, shared: Values) -> Values | None:
        if is_wall or visit.me in shared["chair_ids"]:
            return None
        appointers = shared["appointers"].get(visit.me, [])
        return {
            "has_vote": visit.council.head.members[visit.me].has_vote,
            "own": {vote.key: _build_own_fields(visit, assembly, vote, appointers) for vote in shared["votes"]},
        }

    states = tuple((item.state, item.title) for item in items)
    phases = tuple(find_standing(public.service, council, vote).phase for item in items for vote in item.votes)
    epochs = len(council.branch.links)  # An epoch makes a result final.
    return Preview("votes", (states, phases, epochs), public, "assembly_evening.html", build, personalize)


def _build_own_fields(visit: Visit, assembly: Assembly, vote: OpenVote, appointers: list[Membership]) -> Values:
    ballot = assembly.votes[parse_operation_id(vote.counted)]
    cancel = build_cancellation(visit, ballot) if ballot.withdrawals else None
    return {**build_own_answers(visit, ballot, vote.setting, appointers), "cancel": cancel}


ROUTES = hooks.page_routes.provide([serve_assembly_events])
