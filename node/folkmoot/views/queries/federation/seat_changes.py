"""List how a federation's member councils changed, and what a commune keeps after leaving, for the report."""

from collections.abc import Iterator

from msgspec.structs import replace

from folkmoot.engine.councils.history_index import list_entries
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.federation.departures import (
    FollowedTier,
    date_epoch,
    is_before_departure,
    list_followed_tiers,
)
from folkmoot.views.queries.federation.federation_questions import list_federation_questions
from folkmoot.views.queries.motions.decisions import list_decisions
from folkmoot.views.schemas.news import DecidedAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import format_operation_id


def list_seat_changes(service: CouncilSource, home: Council, since: int) -> Iterator[DecidedAnswer]:
    """Yield the changes after `since` (ms) that `list_decisions` lacks, because `home` had no part in them.

    These are the departures from `home` and from the councils above it, and the seats that delegates above granted,
    suspended or removed without a ballot. Of a council that `home` has left, they are also all else that its delegates
    agreed alone. Of a council above, only the time of the membership is covered.
    """
    yield from _list_departures(service, home, since)
    for tier in list_followed_tiers(service, home):
        above = tier.council
        for row in (*_list_departures(service, above, since, tier.child), *_list_agreed(service, tier, since)):
            if _was_seated(tier, row.epoch or 0) and is_before_departure(row.time, tier.until):
                yield replace(
                    row, council=format_operation_id(above.id), council_name=collapse_spaces(above.charter.name)
                )


def _was_seated(tier: FollowedTier, epoch: int) -> bool:
    """Return whether the tier's child had a seat just before or after an epoch. It may have left and joined again."""
    links = tier.council.branch.links[max(epoch - 1, 0) : epoch + 1]
    return any(seat.council == tier.child.id for link in links for seat in link.seats.values())


def _list_departures(
    service: CouncilSource, federation: Council, since: int, reader: Council | None = None
) -> Iterator[DecidedAnswer]:
    """Yield an entry for each member council that left. reader: one to leave out, since it has its own decision."""
    names = PeopleNames(service, federation)
    for number, entry in list_entries(federation, "carried"):
        if entry["kind"] != "carried" or not entry["left"] or (reader is not None and entry["child"] == reader.id):
            continue
        time = date_epoch(federation, number)
        if not since or time > since:
            words = names.language.gettext(
                "%(name)s left %(council)s", name=names.council(entry["child"]), council=names.council(federation.id)
            )
            yield DecidedAnswer(
                sort="motion",
                id=format_operation_id(entry["reason"]),
                title=None,
                kind="carried",
                words=words,
                time=time,
                epoch=number,
                agreed=None,
                brief=None,
            )


def _list_agreed(service: CouncilSource, tier: FollowedTier, since: int) -> Iterator[DecidedAnswer]:
    """Yield the decisions by motion about seats and, after a departure, all that delegates made alone."""
    above = tier.council
    seats = {seat for seat, member in above.branch.people.items() if member.seat is not None}
    entries = (entry for kind in ("seat", "suspend", "remove") for _, entry in list_entries(above, kind))
    ids = {
        format_operation_id(entry["reason"])
        for entry in entries
        if "assents" in entry and (entry["kind"] != "remove" or entry["membership"] in seats)
    }
    for question in () if tier.until is None else list_federation_questions(service, above, None):
        if question.is_decided_alone:
            ids.update(map(format_operation_id, (question.id, *question.motions)))
    for row in list_decisions(service, above, since, with_ballots=False) if ids else ():
        if row.agreed is not None and (row.on or row.id) in ids:
            # A council that has left learns nothing of what happened later.
            yield row if tier.until is None else replace(row, ended=None, deed=None)
