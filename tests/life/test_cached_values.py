"""Tests with simulated communes: the values that pages cache equal newly computed ones, whatever happened before."""

import json
import re
from pathlib import Path
from random import Random
from types import SimpleNamespace
from typing import Any

import msgspec
import pytest

from folkmoot.features.accounts import derived_values as of_book
from folkmoot.features.app.changes_queries import get_app_changes
from folkmoot.features.app.queries import list_app_entries
from folkmoot.features.hours.queries import build_hours, list_hours_entries, list_years
from folkmoot.features.money.debts_queries import group_debts_by_currency
from folkmoot.features.money.queries import build_money
from folkmoot.features.order.queries import list_orders
from folkmoot.features.till.queries import build_common_fund
from folkmoot.features.till.surplus_queries import build_effort
from folkmoot.features.year.queries import get_last_contributions, get_period_sums
from folkmoot.formats.i18n.languages import load_language
from folkmoot.support.hook_registry import feature_modules
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.pending import proposals as pending_proposals
from folkmoot.views.pending.feature import CouncilSnapshot
from folkmoot.views.pending.inbox import list_inbox_items
from folkmoot.views.pending.registry import list_debts, list_pending_items
from folkmoot.views.queries import cache
from folkmoot.views.queries.ballots import ballots
from folkmoot.views.queries.ballots.votes import map_own_votes
from folkmoot.views.queries.discussion import proposals
from folkmoot.views.queries.members.signed_operations import build_signed_operations
from folkmoot.views.queries.motions.assignments import list_assigned_decisions
from folkmoot.views.queries.motions.decisions import list_decisions
from folkmoot.views.queries.operations import resolve_operation
from folkmoot.views.queries.tellers.tellers import has_abandoned_teller
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operation_outcomes import WaitingOperation
from folkmoot_protocol.council.units import is_money
from folkmoot_protocol.log.operation import decode_envelope
from tests.life.commune import DAY, Commune, MemoryService, TranslatedService
from tests.life.page_links import serve_pages
from tests.life.stories import Start, _choose, _do, parse_steps
from tests.support.councils.operation_delivery import assert_consistent, build_replica
from tests.support.harness.repetitions import repetitions
from tests.vectors.make import FOLDER


def compute_page_values(service: Any, council: Council) -> dict[Any, Any]:
    """Return the values that pages compute from a council's whole history.

    service: the node's service, or a stand-in.
    """
    names = PeopleNames(service, council)
    values: dict[Any, Any] = {
        "decided": list_decisions(service, council),
        "latest": list_decisions(service, council, most=3),
        "running": ballots.list_running_ballots(service, council),
        "ballots": {
            id: ballots.build_ballot_answer(service, council, one) for id, one in council.ballot_box.ballots.items()
        },
        "texts": [one.id for one in proposals.list_open_proposals(council)],
        "done": list_assigned_decisions(council),
        "called": [resolve_operation(service, council, what) for what in ("last", "a", "the")],
        "stands": group_debts_by_currency(council),
        "hours": (list_hours_entries(council), list_years(council)),
        "orders": (list_orders(service, council), list_orders(service, council, 1, 1)),
        "effort": build_effort(service, council, names),
        "due": get_last_contributions(council),
        "strays": has_abandoned_teller(council),
        "year": [
            get_period_sums(service, council, names, unit, None) for unit in council.book.units() if is_money(unit)
        ],
    }
    for ballot in council.ballot_box.ballots.values():
        assert map_own_votes(ballot, ballot.roll) == {who: ballot.own(who) for who in ballot.roll}
    owed = [one._replace(words=one.words()) for one in list_debts(service, council)]
    for me in council.head.members:
        values[me] = [view(service, council, names, me) for view in (build_hours, build_money, build_common_fund)]
        values[me, "signed"] = build_signed_operations(service, council, me)
        values[me, "owes"] = [one._replace(words=one.words()) for one in list_debts(service, council, me)]
        assert values[me, "owes"] == [one for one in owed if me in (one.who, one.whom)]
        values[me, "waits"] = [list_inbox_items(service, council, me, seen) for seen in (0, service.clock() - DAY)]
    return values


def read_cached_values(council: Council, reference: Council) -> dict[str, Any]:
    """Return the cached values of a council, by the names of the functions that compute them.

    reference: a council whose cached sums of the accounts select which sums are returned.
    """
    feature_modules("queries")
    values = {function.__qualname__: function(council) for function in cache._CACHED_FUNCTIONS}
    # Those functions may have added sums.
    values |= {function.__qualname__: function(council) for function in list(of_book._SUMS.get(reference, ()))}
    entries = {
        function.__qualname__: of_book._get_entry_values(council, function).get_values(council, function)
        for function in of_book._CACHED_FUNCTIONS
    }
    return values | entries


def list_all_pending(service: Any, council: Council) -> list[Any]:
    """Return all pending items of a council, and those that the page "Now" shows to each member."""
    return [
        list_pending_items(service, council),
        *(list_inbox_items(service, council, me) for me in council.head.members),
    ]


def check_cache_expiry(c: Commune, chance: Random) -> None:
    """Check that cached values expire in time while no one writes anything, and are not reused for other languages.

    chance: decides how much time passes in the simulated commune.
    """
    shelf, before = c.shelf, c.world.clock
    for _ in range(2):
        for language in (None, load_language("de")):
            services = [
                service if language is None else TranslatedService(service, language)
                for service in (shelf, MemoryService(c.world))
            ]
            assert list_all_pending(services[0], c.council) == list_all_pending(services[1], c.council)
        c.world.clock += chance.choice((DAY // 24, DAY // 3, DAY, 3 * DAY))
    c.world.clock = before


@pytest.mark.slow
@pytest.mark.parametrize("seed", repetitions(range(6), quick=1, long=0))
def test_cached_values_equal_newly_computed_ones(seed: int, monkeypatch: pytest.MonkeyPatch) -> None:
    chance, later = Random(seed), Random(seed)
    c = Start(4).begin()
    for number in range(1, 30 if seed else 15):
        if _do(c, _choose(c, number, chance)):
            assert_consistent(c.council)
            check_cache_expiry(c, later)
            items = list(pending_proposals._list_items(CouncilSnapshot(c.shelf, c.council)))
            with monkeypatch.context() as patch:
                patch.setattr(pending_proposals._QuietProposals, "build_item", lambda *_: None)
                assert items == list(pending_proposals._list_items(CouncilSnapshot(c.shelf, c.council)))
            fresh = c.copy()
            assert compute_page_values(c.shelf, c.council) == compute_page_values(fresh.shelf, fresh.council)
            assert read_cached_values(c.council, c.council) == read_cached_values(fresh.council, c.council)
            for proposal in c.council.discussion.proposals:
                entries = [
                    msgspec.json.decode(one) for one in get_app_changes(c.shelf, c.council, proposal).entries or ()
                ]
                assert entries == msgspec.to_builtins(list_app_entries(fresh.shelf, fresh.council, proposal))


LOGS = {path.name: path for path in sorted(FOLDER.glob("*.json")) if path.name.startswith(("council", "federation"))}
"""Test vectors that together contain every kind of operation, with and without effect."""
QUICK = {"council-beside.json", "council-book.json", "council-ideas.json", "council-meetings.json", "council-orders.json", "council-quick.json", "council-rota.json", "council-surveys.json"}  # fmt: skip
FURTHER = [
    "council-assembly-invalid.json",
    "council-assembly.json",
    "council-ballot-rules.json",
    "council-ballots.json",
    "council-convene-back.json",
    "council-convene-chairs.json",
    "council-convene-invalid.json",
    "council-convene-older.json",
    "council-convene-overtaken.json",
    "council-convene-rounds.json",
    "council-convene-tellers.json",
    "council-divisions.json",
    "council-epoch-rules.json",
    "council-floor.json",
    "council-here.json",
    "council-openings.json",
    "council-order-rules.json",
    "council-rare.json",
    "council-refused.json",
    "council-secret-invalid.json",
    "council-secret-rules.json",
    "council-turnover.json",
    "council-turns.json",
    "federation-ballot.json",
    "federation-endorsement.json",
]
"""Logs whose kinds of operation all occur in others too."""
LONG = sorted(LOGS.keys() - {*QUICK, *FURTHER})


@pytest.mark.slow
@pytest.mark.parametrize("log", repetitions([*sorted(QUICK), *LONG, *FURTHER], quick=len(QUICK), long=len(LONG)))
def test_cached_values_are_right_after_every_kind_of_operation(log: str) -> None:
    chance = Random(log)
    founding, *todo = [
        decode_envelope(bytes.fromhex(step["envelope"])) for step in json.loads(LOGS[log].read_text())["steps"]
    ]
    council, inserted, kinds = build_replica(founding), [founding], set[str]()
    clock = max(envelope.operation.time for envelope in todo if envelope.operation.time < 2 * founding.operation.time)
    chance.shuffle(todo)
    while todo:
        rest = []
        for envelope in todo:
            if isinstance(council.insert(envelope, verified=True), WaitingOperation):
                rest.append(envelope)
                continue
            inserted.append(envelope)
            if envelope.operation.kind in kinds:
                continue
            kinds.add(envelope.operation.kind)
            assert_consistent(council)
            fresh = build_replica(founding, inserted[1:])
            pairs = [(SimpleNamespace(council=here, said=inserted, clock=clock), here) for here in (council, fresh)]
            cached, recomputed = (compute_page_values(MemoryService(world), here) for world, here in pairs)
            assert cached == recomputed
            assert read_cached_values(council, council) == read_cached_values(fresh, council)
        if len(rest) == len(todo):
            break  # they wait for operations that do not exist
        todo = rest


PAGES = ("", "/proposals", "/decided", "/month")


@pytest.mark.trio
async def test_no_page_shows_outdated_content(tmp_path: Path) -> None:
    c, steps = (
        Start(4).begin(),
        parse_steps("Ada propose; Ada call_us; Cyd agree 1; Ada ask; Ben vote 4; Dov agree 1; Ada a_day"),
    )
    assert all(_do(c, step) for step in steps[:4])
    async with serve_pages(tmp_path / "hall", c) as hall:
        who = c.people["Ben"].person
        for page in PAGES:
            await hall.page(who, page)
        for number, step in enumerate([*steps[4:], None]):
            log_length, language = len(c.world.said), "en" if step else "de"
            assert step is None or _do(c, step)
            if len(c.world.said) > log_length:
                await hall.hears()
            async with serve_pages(tmp_path / str(number), c) as another:
                for page in PAGES:
                    assert _strip_start_time(await hall.page(who, page, language)) == _strip_start_time(
                        await another.page(who, page, language)
                    ), page


def _strip_start_time(page: str) -> str:
    """Remove the node's start time from a page, so that the pages of two nodes can be compared."""
    return re.sub(r'data-moment="\w+"', "", page)
