"""The page for asking a council's member councils to endorse (consent to) an adopted text, so that it takes effect."""

import json
from typing import Final

from litestar import Response, get
from litestar.params import FromPath
from msgspec import to_builtins

from node.api.queries.ballot_texts import build_pinned_text
from node.api.queries.endorsements import get_endorsement
from node.web.rendering import render_page
from node.web.visits import AccessDenied, VisitDependency
from protocol.council.voting.endorsement import build_endorsement_question
from protocol.ids import parse_operation_id

_DEFAULT_DAYS: Final = 7
"""The number of days that member councils have for their answer if the charter sets no time."""
_DIGEST_CHARS: Final = 64
"""The number of hex characters in the digest that identifies new rules.

Texts are identified by the id of their version.
"""


@get("/c/{council:str}/below/{subject:str}", sync_to_thread=False)
def show_endorsement(visit: VisitDependency, subject: FromPath[str]) -> Response[str]:
    """Show an adopted text, with a button that asks the member councils to endorse it.

    Usually the teller asks them automatically. This page is needed if the charter lets members choose when to ask, and
    for texts that the member councils did not endorse.

    subject: the id of the text's version, or the digest of a new charter.
    """
    id = bytes.fromhex(subject) if len(subject) == _DIGEST_CHARS else parse_operation_id(subject)
    settings = visit.council.charter.endorsement
    if settings is None or id not in visit.council.head.waiting():
        raise AccessDenied
    endorsement = get_endorsement(visit.service, visit.council, id)
    return render_page(
        visit,
        "endorsement.html",
        "us",
        it=endorsement,
        version=None
        if endorsement.proposal is None
        else build_pinned_text(visit.service, visit.council, visit.names, id),
        question=json.dumps(to_builtins(build_endorsement_question(settings))),
        days=(days := max(_DEFAULT_DAYS, -(-endorsement.notice // 86_400))),
        span=days * 86_400_000 + 300_000,
        asks=endorsement.state not in ("asked", "endorsed"),
    )


ROUTES = [show_endorsement]
