"""Fill the caches that pages need before anyone needs them.

This happens in small steps, after a member's first request and after each change.
"""

from collections.abc import Iterator
from typing import Final

import trio

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.ballots.paper_votes import is_paper_vote_comment
from folkmoot.views.messages.discussion.attachments import proposal_title
from folkmoot.views.pending.registry import list_pending_items
from folkmoot.views.queries import hooks
from folkmoot.views.queries.cache import warm_caches
from folkmoot.views.queries.discussion.text_changes import compare_versions
from folkmoot.web.search_index import SearchIndex
from folkmoot_protocol.council.council import Council

_STEP_PAUSE_SECONDS: Final = 0.02
"""The pause between two steps in seconds, in which requests are answered. Most steps take less time than that."""
_CHANGE_PAUSE_SECONDS: Final = 2.0
"""The pause after a change in seconds, in which open pages reload."""
_MAX_SUGGESTIONS: Final = 100
_TITLES_PER_STEP: Final = 200
"""The number of titles that are read in one step."""


async def keep_caches_warm(service: CouncilSource, index: SearchIndex) -> None:
    """Precompute what the councils' pages need, such as titles and account totals, so that no request waits for it.

    This runs until cancelled, and updates the cached values after each change. It works in small steps, between which
    requests are answered.

    index: the search index of the councils, which is kept up to date too.
    """
    warmed = set[bytes]()
    while True:
        changed = service.changed
        for council in list(service.councils.values()):
            if council.id not in warmed:
                warmed.add(council.id)
                for _ in warm_first_page(service, council):
                    await trio.sleep(_STEP_PAUSE_SECONDS)
            for _ in refresh_caches(service, council, index):
                await trio.sleep(_STEP_PAUSE_SECONDS)
        await changed.wait()
        await trio.sleep(_CHANGE_PAUSE_SECONDS)


def warm_first_page(service: CouncilSource, council: Council) -> Iterator[None]:
    """Preload what the home page needs, such as titles, which it would otherwise read from disk one by one.

    Then compare the latest suggestions with their texts. Yields after each small step.
    """
    for number, proposal in enumerate(list(council.discussion.proposals.values())):
        proposal_title(service, council, proposal)
        if number % _TITLES_PER_STEP == _TITLES_PER_STEP - 1:
            yield
    for preload_data in hooks.preload_data.functions:
        with service.faults.isolate("features", f"preload_data of {preload_data.__module__}"):
            yield from preload_data(service, council)
    list_pending_items(service, council)
    yield
    if council.discussion.remarks:
        is_paper_vote_comment("")  # Its first call loads the catalogues of all languages.
        yield
    suggestions = sorted(council.annotations.suggestions(*council.annotations.suggested), key=lambda one: -one[0].depth)
    for annotation, suggestion in suggestions[:_MAX_SUGGESTIONS]:
        compare_versions(service, council, suggestion.on, annotation.id, quick=True)
        yield


def refresh_caches(service: CouncilSource, council: Council, index: SearchIndex) -> Iterator[None]:
    """Update a council's caches and its search index, yielding after each small step.

    This takes almost no time if nothing has changed.
    """
    yield from warm_caches(council)
    yield from index.update_in_steps(service, council)
