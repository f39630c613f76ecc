"""The page that lists what the founder of a federation decided alone, and offers to leave."""

from litestar import Response, get
from litestar.params import FromPath

from folkmoot.views.messages.motions.effect_wording import read_entry_effect
from folkmoot.views.queries.federation.founder_decisions import describe_lone_decisions, list_lone_decisions
from folkmoot.views.queries.federation.seats import find_seat
from folkmoot.web.components.federation.parting import build_parting
from folkmoot.web.effect_views import EffectView, view_elsewhere
from folkmoot.web.rendering import render_page
from folkmoot.web.visits import AccessDenied, Visit, VisitDependency
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch_entry import EpochEntry
from folkmoot_protocol.ids import parse_operation_id


@get("/c/{council:str}/founder/{parent:str}", sync_to_thread=False)
def show_founder_decisions(visit: VisitDependency, parent: FromPath[str]) -> Response[str]:
    """Show what the founder of a council in which this one has a seat decided without the communes."""
    above = visit.service.councils.get(parse_operation_id(parent))
    is_ours = above is not None and find_seat(above, visit.council.id) is not None
    if above is None or not is_ours or not (decisions := describe_lone_decisions(visit.service, above)):
        raise AccessDenied
    return render_page(
        visit,
        "founder_decisions.html",
        "now",
        parent=parent,
        parent_name=visit.names.council(above.id),
        decisions=[
            _view_entry(visit, above, entry) or words
            for entry, words in zip(list_lone_decisions(above), decisions, strict=True)
        ],
        left_behind=build_parting(visit, above.id).warnings,
    )


def _view_entry(visit: Visit, parent: Council, entry: EpochEntry) -> EffectView | None:
    effect = read_entry_effect(parent, entry)
    return None if effect is None else view_elsewhere(visit, parent, effect, entry.get("reason"))


ROUTES = [show_founder_decisions]
