"""Tell people at this computer what has become of their requests to join."""

from collections.abc import Iterator, Set
from typing import TYPE_CHECKING, Final

from node.cli.terminal.formatting import clean_text, one_line, short_id
from node.client import Client
from node.views.schemas import CouncilLine, JoinAnswer, RequestAnswer

if TYPE_CHECKING:
    from node.engine.home.keystore import Person

_STATES: Final = {
    "waiting": "None of its computers could be reached yet. Leave this computer on.",
    "delivered": "Its members have received the request, and will decide.",
    "fetching": "Its data is being copied to this computer.",
    "refused": "The request was refused.",
}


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
    for one in sorted(client.get("/v1/joining", list[JoinAnswer]), key=lambda one: one.state == "refused"):
        is_over = one.state not in _STATES or one.council in joined or (one.state == "refused" and joined)
        if one.by in (person.person, person.device) and not is_over:
            state = one.message if one.state == "waiting" and one.message else f"{_STATES[one.state]} {one.message}"
            states.setdefault(one.council, clean_text(state).strip())
    names = {line.council: one_line(line.name) for line in councils}
    for council, state in states.items():
        yield f"{person.name} has asked to join {names.get(council, f'a council ({short_id(council)})')}. {state}"
