"""Read the figures of a stored log as they were after each entry, to compare two releases' view of one book."""

import json
from collections.abc import Iterator, Sequence
from pathlib import Path

from folkmoot.features.accounts.schemas import YearAnswer
from folkmoot.features.year.cash_links_queries import CashLinks
from folkmoot.features.year.queries import get_period_sums, sum_closing
from folkmoot.formats.i18n.languages import load_language
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.log.operation import decode_envelope
from tests.life.commune import MemoryService
from tests.support.councils.small_councils import World

from .closings import sum_flows
from .year_ends import LAST_DAY


def save_figures(file: Path, log: Sequence[str]) -> None:
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(json.dumps({"log": log, "figures": list(_replay(log))}))


def check_figures(file: Path) -> dict[str, str]:
    """Return each kind of figure that this program reads otherwise than the one that saved it -> the first case."""
    book = json.loads(file.read_text())
    changed = dict[str, str]()
    for found, saved in zip(_replay(book["log"]), book["figures"], strict=True):
        for name in (name for name in saved if found[name] != saved[name]):
            changed.setdefault(name, f"after operation {saved['operations']}: {found[name]}, not {saved[name]}")
    return changed


def _replay(log: Sequence[str]) -> Iterator[dict[str, object]]:
    founding, *rest = (decode_envelope(bytes.fromhex(data)) for data in log)
    world = World()
    world.council = Council.found(founding)
    world.said = [founding]
    service = MemoryService(world)
    for envelope in rest:
        world.insert(envelope)
        world.clock = envelope.operation.time
        if "EUR" in world.council.book.units():
            yield {"operations": len(world.said)} | _read_figures(service, world.council)


def _read_figures(service: MemoryService, council: Council) -> dict[str, object]:
    names = PeopleNames(service, council)
    book = council.book
    running = [get_period_sums(service, council, names, "EUR", None, until) for until in (LAST_DAY, None)]
    adopted = [report for period in book.periods() for report in sum_closing(service, council, names, period)]
    return {
        "balances": {f"{one.sort}:{one.name.hex()}": cents for one, cents in book.balances("EUR").items()},
        "adopted": [[*_list_balances(report), *sum_flows(report)] for report in adopted],
        "starts and ends": [_list_balances(report) for report in running],
        "open totals": [list(sum_flows(report)) for report in running],
        "unasked entries": len(list(CashLinks(council).draft_second_entries(load_language("en")))),
    }


def _list_balances(report: YearAnswer) -> list[int]:
    return [report.start, report.end, *sorted(place.amount for place in report.places)]
