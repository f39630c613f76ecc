"""The event stream of pages without one of their own, with a preview for "Now" of what has just opened or begun."""

from functools import partial
from typing import cast

from folkmoot.views.pending.registry import find_open_requests
from folkmoot.views.queries.ballots.ballot_states import find_standing
from folkmoot.views.queries.motions.redundant_actions import list_absent_members
from folkmoot.web import hooks
from folkmoot.web.page_stream import PageStream
from folkmoot.web.previews import Preview, Values
from folkmoot.web.visits import Visit
from folkmoot_protocol.ids import format_operation_id


class CouncilStream(PageStream):
    """Its subject is the council. Pages other than "Now" lack the preview's part, and so ignore it."""

    def list_previews(self, public: Visit) -> list[Preview]:
        """Return one preview, whose version has the ids of the open ballots and the pages of current gatherings."""
        service = public.service
        council = public.council
        gatherings = [one for one in hooks.list_coming_gatherings.collect(service.faults, public) if one.is_on]
        ballots = {
            format_operation_id(id)
            for id, ballot in council.ballot_box.running.items()
            if find_standing(service, council, ballot).phase == "open"
        }
        version = frozenset(ballots | {one.page for one in gatherings})
        build = partial(_build_openings, public, ballots, gatherings)
        return [Preview("openings", version, public, "openings_preview.html", build, _select_own_ballots)]

    async def render_preview(self, preview: Preview, visit: Visit) -> str | None:
        """Return links to what has opened since the page's last turn, or since it has replaced a lost stream."""
        known = self.loaded.setdefault(preview.name, preview.version)
        new = cast("frozenset[str]", preview.version) - cast("frozenset[str]", known)
        return await preview.render(visit, new=tuple(sorted(new))) if new else ""


async def _build_openings(public: Visit, ballots: set[str], gatherings: list[hooks.Gathering]) -> Values:
    zone = public.hall.get_language(public.browser).zone
    items, _ = find_open_requests(public.service, public.council, 0, zone, ["vote"])
    return {"ballots": [item for item in items if item.id in ballots], "gatherings": gatherings}


def _select_own_ballots(visit: Visit, shared: Values) -> Values:
    """Return the ids of the ballots that ask the reader to vote. As on her page, none do while she is away."""
    if visit.me in list_absent_members(visit.council):
        return {"asked": []}
    asked = [
        item.id
        for item in shared["ballots"]
        if any(request.kind == "vote" and visit.me in request.members for request in item.requests)
    ]
    return {"asked": asked}
