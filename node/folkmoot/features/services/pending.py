"""Pending items for services whose review date has come."""

from collections.abc import Iterator
from typing import Final

from folkmoot.features.services.assessment_queries import map_versions
from folkmoot.features.services.queries import build_service, find_terms_in_force, list_service_ids
from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.formats.parsing.dates import day_start
from folkmoot.views.pending import hooks
from folkmoot.views.pending.feature import ActionRequest, CouncilSnapshot, Feature, ItemKind, PendingItem
from folkmoot.views.queries.news_times import get_arrival
from folkmoot_protocol.ids import parse_operation_id

_GRADED: Final = gettext_noop("This service has been graded. Renew it, change it or end it.")
_NO_ASSESSORS: Final = gettext_noop("This service is due for review, and needs assessors.")


def _list_pending_items(snapshot: CouncilSnapshot) -> Iterator[PendingItem]:
    service = snapshot.service
    council = snapshot.council
    for id in list_service_ids(service, council):
        terms = find_terms_in_force(service, council, id)
        if terms is None or terms.is_ended or snapshot.day < terms.review:
            continue
        it = build_service(service, council, snapshot.names, id)
        if it.running or it.terms is None:
            continue  # The ballot has an item of its own.
        start = map_versions(council)[id][parse_operation_id(it.terms.version)]
        due = max(day_start(it.terms.review, snapshot.zone), council.time_of(start.operation))
        asked = {parse_operation_id(one.membership or "") for one in it.waiting if it.step == "assess"}
        requests = [ActionRequest("assess", asked, due)] if asked else []
        results = [council.ballot_box.ballots[parse_operation_id(ballot)].final for ballot in it.terms.ballots]
        if results:
            time = max(get_arrival(snapshot.service, council, result.operation) for result in results if result)
            requests.append(ActionRequest("assess", snapshot.members - asked, time, fresh=True, says=_GRADED))
        elif not asked:
            requests.append(ActionRequest("assess", snapshot.voters, due, says=_NO_ASSESSORS))
        can = dict.fromkeys(("talk.deed", "proposal.amend"), snapshot.members)
        yield PendingItem(it.proposal, tuple(requests), title=it.title, can=can, is_optional=True)


FEATURE: Final = hooks.pending_items.provide(
    Feature(
        list_items=_list_pending_items,
        item_kinds={
            "assess": ItemKind(
                6,
                gettext_noop("Has this service kept its promises? You are one of its assessors."),
                ("look",),
                "p/{id}",
                "moot show {id}",
            )
        },
    )
)
