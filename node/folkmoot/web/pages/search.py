"""The page for searching the people, rules, decisions and texts of the reader's councils and of those above."""

from collections.abc import Sequence
from dataclasses import replace
from functools import partial
from itertools import chain

from litestar import Response, get
from litestar.params import FromQuery

from folkmoot.support.unicode_forms import normalize
from folkmoot.web.components import search_rows
from folkmoot.web.components.federation.search_rows_above import list_rows_above
from folkmoot.web.components.search_rows import DECIDED, IN_FORCE, PEOPLE, TOPICS, SearchRow
from folkmoot.web.rendering import render_page
from folkmoot.web.search_index import MAX_RESULTS
from folkmoot.web.search_text import find_word, parse_query
from folkmoot.web.visits import VisitDependency

_MAX_QUERY_LENGTH = 200


@get("/c/{council:str}/search", sync_to_thread=False)
def show_search(visit: VisitDependency, q: FromQuery[str] = "") -> Response[str]:
    """Show everything in the reader's councils that contains the words `q`, in sections with the newest first."""
    visits = [replace(visit, council=one, me=me) for one, me in visit.hall.list_device_memberships(visit.device)]
    visits.sort(key=lambda one: one.council is not visit.council)
    query = q[:_MAX_QUERY_LENGTH]
    search = partial(visit.hall.search_index.search, visit.service, [one.council for one in visits], query)
    terms = parse_query(query)
    results = search()
    if has_more := len(results) == MAX_RESULTS:  # Many new comments must not hide an old decision.
        ids = {one.id for one in results}
        results += [one for one in search(only_decided=True) if one.id not in ids]
    sections = {name: list[tuple[SearchRow, str]]() for name in (PEOPLE, IN_FORCE, DECIDED, TOPICS)}
    decided = set[str]()
    for one in visits:
        for row in chain(
            search_rows.list_people_rows(one, terms),
            search_rows.list_rule_rows(one, terms),
            search_rows.list_effect_rows(one, terms),
            search_rows.list_text_rows(one, [result for result in results if result.council is one.council]),
            list_rows_above(one, terms),
        ):
            if row.outcome and row.address in decided:
                continue  # A vote can be found by its effect, its question and its text.
            decided.update([row.address] if row.outcome else [])
            sections.setdefault(row.section, []).append((row, one.council.charter.name if len(visits) > 1 else ""))
    return render_page(
        visit,
        "search.html",
        None,
        sections={
            name: sorted(rows, key=lambda row: -row[0].time)[:MAX_RESULTS] for name, rows in sections.items() if rows
        },
        has_more=has_more or any(len(rows) >= MAX_RESULTS for rows in sections.values()),
        split=partial(_split_at_match, terms),
        q=q,
    )


def _split_at_match(terms: Sequence[str], title: str) -> tuple[str, str, str]:
    """Return a whole title in three parts, of which the second is the first term that it has, if any."""
    title = normalize("NFC", title)
    start, end = next(filter(None, (find_word(title, term) for term in terms)), (0, 0))
    return title[:start], title[start:end], title[end:]


ROUTES = [show_search]
