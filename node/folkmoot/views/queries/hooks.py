"""The hooks through which features add to the queries of the core. Times are in ms."""

# mypy: disable-error-code="empty-body"
# The declaration of a hook has types and a docstring, but no code.

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from typing import TYPE_CHECKING, NamedTuple

from folkmoot.support.hook_registry import find_hook, function_hook, list_hook, state_hook

if TYPE_CHECKING:
    from folkmoot.engine.councils.visitor_view import CouncilSource
    from folkmoot.views.messages.people import PeopleNames
    from folkmoot.views.queries.news_times import NewsTimes
    from folkmoot.views.schemas.news import NewsAnswer
    from folkmoot_protocol.council.council import Council
    from folkmoot_protocol.council.discussion.proposals import Proposal
    from folkmoot_protocol.council.operations.base import Body
    from folkmoot_protocol.council.voting.ballot import Ballot
    from folkmoot_protocol.errors import Refusal
    from folkmoot_protocol.ids import Membership
    from folkmoot_protocol.log.operation import Envelope

QuestionFilter = Callable[[bytes, int, int], bool]
"""Says whether a question is wanted, given its id, the index of its title among the attachments, and its end (ms)."""


class HideRequest(NamedTuple):
    """A member's request to hide a text, or to show it. reason: the index of the attachment that says why."""

    id: bytes
    author: Membership
    time: int
    hidden: bool
    reason: int | None


class Rider(NamedTuple):
    """Data that takes effect with a text.

    confirmed: the ids of entries that would count without confirmations.
    author: the member who attached it.
    """

    body: Body
    confirmed: Sequence[bytes] = ()
    author: bytes | None = None


@function_hook("queries")
def preload_data(service: CouncilSource, council: Council, /) -> Iterator[None]:
    """Read what the feature's pages need from the disk before anyone asks, yielding after each small step."""


@list_hook("queries")
def list_news(service: CouncilSource, council: Council, since: int, times: NewsTimes | None, /) -> Iterable[NewsAnswer]:
    """List what happened after `since`, for the home page, the API and `moot`. With `times`, only what is new."""


@list_hook("queries")
def list_own_requests(service: CouncilSource, person: bytes, /) -> Iterable[str]:
    """List the ids of questions to a person alone, for notifications."""


@find_hook("queries")
def check_proposed_files(service: CouncilSource, council: Council, envelope: Envelope, /) -> Refusal | None:
    """Return why this node does not take the files of a new version of a proposal that is handed in here, or None."""


@find_hook("queries")
def find_carried_data(service: CouncilSource, council: Council, version: bytes, /) -> bool | None:
    """Return True if adopting this version of a proposal puts data of the feature into effect.

    Such a text gets no suggestions.
    """


@list_hook("queries")
def list_adoption_effects(service: CouncilSource, council: Council, version: bytes, /) -> Iterable[str]:
    """List sentences on what adopting a version does besides its words and files, which need not mention it."""


@function_hook("queries")
def list_riders(council: Council, version: bytes, can_apply: Callable[[bytes], bool], /) -> Iterable[Rider]:
    """List what adopting a version puts into effect, the prevailing one first. If it changes, members read it again.

    can_apply: given the id of a rider, returns whether to include it.
    """


@list_hook("queries")
def list_ballot_notes(service: CouncilSource, council: Council, names: PeopleNames, ballot: Ballot, /) -> Iterable[str]:
    """List sentences that voters read before they answer a ballot: on its page, on paper and at a terminal."""


@list_hook("queries")
def list_text_warnings(
    service: CouncilSource, council: Council, names: PeopleNames, version: bytes, /
) -> Iterable[str]:
    """List sentences that members read before they agree to a version of a proposal, or vote on it.

    If there are any, its card on "Now" has no buttons.
    """


@find_hook("queries")
def find_assessment(service: CouncilSource, council: Council, names: PeopleNames, ballot: Ballot, /) -> str | None:
    """Return the grades as a sentence, if a counted ballot assesses an earlier decision and decides nothing itself."""


@find_hook("queries")
def find_ending(service: CouncilSource, council: Council, version: bytes, /) -> bool | None:
    """Return True if this version of a proposal ends what its earlier versions set up."""


@find_hook("queries")
def find_allocation(service: CouncilSource, council: Council, proposal: bytes, /) -> tuple[int, str] | None:
    """Return the money that a proposal's adopted versions allocate in all: its smallest coins, and its currency."""


@find_hook("queries")
def find_fund_currency(council: Council, /) -> str | None:
    """Return the code of the currency in which a council usually keeps its common money."""


@function_hook("queries")
def warm_caches(council: Council, /) -> Iterator[None]:
    """Update the feature's cached values after a change, yielding after each small step."""


@state_hook("queries")
def find_activity(council: Council, /) -> bool | None:
    """Return True if members have used the feature, so that their council no longer counts as new."""


@state_hook("queries")
def find_ignored_reason(council: Council, operation: bytes, /) -> str | None:
    """Return why the state leaves out a valid operation of the feature that has just been handed in.

    None if the state is what its author asked for, as after a second press, or if a page shows that it came too late.
    """


@state_hook("queries")
def find_question(council: Council, operation: bytes, /) -> bytes | None:
    """Return the question to whose discussion the comments on an operation belong, such as those on an idea."""


@state_hook("queries")
def find_withdrawal(council: Council, operation: bytes, /) -> bool | None:
    """Return whether a question of the feature was withdrawn or erased, which hides its comments too."""


@state_hook("queries")
def find_hide_requests(council: Council, operation: bytes, /) -> tuple[Sequence[HideRequest], bool] | None:
    """Return each member's latest request to hide or show a text of the feature, and whether it is hidden."""


@state_hook("queries")
def find_personal_data(council: Council, proposal: Proposal, /) -> bool | None:
    """Return True if a proposal has data of the feature about individual members, which guests must not see."""


@state_hook("queries")
def check_closing_report(council: Council, proposal: Proposal, adopted: bytes | None, /) -> bool | None:
    """Return whether a proposed report has closed its period, or would if it were adopted.

    adopted: the id of the proposal's adopted version, if any.
    """
