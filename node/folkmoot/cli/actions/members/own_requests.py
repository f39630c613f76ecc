"""Tell people at this computer what has become of their requests to join."""

from collections.abc import Iterable, Iterator, Set
from typing import TYPE_CHECKING, Final

from folkmoot.cli.terminal.formatting import clean_text, one_line, short_id
from folkmoot.client import Client
from folkmoot.views.schemas import CouncilLine, JoinAnswer, RequestAnswer

if TYPE_CHECKING:
    from folkmoot.engine.home.keystore import Person

_STATES: Final = {
    "waiting": "None of its computers could be reached yet. Leave this computer on.",
    "delivered": "Its members have received the request, and will decide.",
    "fetching": "Its data is being copied to this computer.",
    "refused": "The request was refused.",
}
_PROGRESS: Final = ("refused", "seat", "waiting", "delivered", "fetching", "admitted")
_STATE_CLAUSES: Final = {
    "waiting": "none of its computers could be reached yet",
    "delivered": "its members have received your request, and will decide",
    "seat": "it can be read here once your council has a seat there",
}


def pick_furthest_requests(requests: Iterable[JoinAnswer]) -> list[JoinAnswer]:
    """Keep one request for each applicant and council: the one that has come furthest."""
    return list({(one.council, one.by): one for one in sorted(requests, key=_rank)}.values())


def _rank(request: JoinAnswer) -> tuple[int, bool]:
    return _PROGRESS.index(request.state), bool(request.message)


def describe_join_state(request: JoinAnswer) -> str:
    """Say how far a request has come, in words that follow a colon."""
    state = _STATE_CLAUSES.get(request.state, request.state)
    if not request.message:
        return state
    # The message gives the reason for waiting.
    return clean_text(request.message) if request.state == "waiting" else f"{state} ({clean_text(request.message)})"


def describe_undelivered(request: JoinAnswer) -> str:
    """Say why a command waits for a request that no computer has accepted, without the last full stop."""
    if request.message:
        return f"your request has not been delivered. {clean_text(request.message).removesuffix('.')}"
    return (
        "none of the council's computers could be reached yet. If their address has changed, ask for a new invitation"
    )


def describe_own_requests(client: Client, person: "Person", joined: Set[str]) -> Iterator[str]:
    """Yield a line about each open request of a person, and about a refusal while they are in no council.

    joined: the ids of the councils in which the person can act.
    """
    councils = client.get("/v1/councils", list[CouncilLine])
    states = dict[str, str]()
    for line in councils:
        if line.current and not line.reads and line.council not in joined:
            requests = client.get(f"/v1/councils/{line.council}/requests", list[RequestAnswer])
            if any(request.person == person.person for request in requests):
                states[line.council] = "Its members will decide."
    for one in sorted(client.get("/v1/joining", list[JoinAnswer]), key=_rank, reverse=True):
        is_over = one.state not in _STATES or one.council in joined or (one.state == "refused" and joined)
        if one.by in (person.person, person.device) and not is_over:
            state = one.message if one.state == "waiting" and one.message else f"{_STATES[one.state]} {one.message}"
            states.setdefault(one.council, clean_text(state).strip())
    names = {line.council: one_line(line.name) for line in councils}
    for council, state in states.items():
        yield f"{person.name} has asked to join {names.get(council, f'a council ({short_id(council)})')}. {state}"
