"""The page on which a common council follows a decision that needs its member councils' endorsement, and asks them."""

import json
from typing import Final

from litestar import Response, get
from litestar.params import FromPath
from msgspec import to_builtins

from node.api.messages.binding_decisions import describe_endorsement_figures
from node.api.messages.failure_reasons import describe_failure
from node.api.messages.parent_council import describe_endorser
from node.api.messages.referrals import find_referral
from node.api.queries.endorsements import get_endorsement
from node.errors import Refused
from node.web.components.change import build_change
from node.web.components.voted_texts import make_impersonal
from node.web.rendering import get_reader, render_page
from node.web.visits import AccessDenied, VisitDependency
from protocol.council.voting.endorsement import build_endorsement_question
from protocol.ids import parse_operation_id

_DEFAULT_DAYS: Final = 7
"""The number of days that member councils have for their answer if the charter sets no time."""
_DIGEST_CHARS: Final = 64
"""The number of hex characters in the digest that identifies new rules.

Texts are identified by the id of their version.
"""


@get("/c/{council:str}/below/{subject:str}")
async def show_endorsement(visit: VisitDependency, subject: FromPath[str]) -> Response[str]:
    """Show a decision with the member councils' answers, or with a button that asks them.

    Usually the teller asks them automatically. The button is needed if the charter lets members choose when to ask, and
    for texts that the member councils did not endorse.

    subject: the id of the text's version, or the digest, motion or ballot of another decision.
    """
    id = bytes.fromhex(subject) if len(subject) == _DIGEST_CHARS else parse_operation_id(subject)
    settings = visit.council.charter.endorsement
    try:
        endorsement = get_endorsement(visit.service, visit.council, id)
    except Refused as refused:
        raise AccessDenied from refused
    if endorsement.above is not None or (endorsement.kind == "adopt" and id not in visit.council.head.waiting()):
        raise AccessDenied
    language = get_reader(visit).language
    referral = (
        None
        if endorsement.kind == "adopt"
        else find_referral(visit.council, bytes.fromhex(endorsement.subject), endorsement.epoch)
    )
    return render_page(
        visit,
        "endorsement.html",
        "us",
        it=endorsement,
        effect=None if referral is None else referral.effect,
        version=None if endorsement.proposal is None else make_impersonal(await build_change(visit, id)),
        question=None if settings is None else json.dumps(to_builtins(build_endorsement_question(settings))),
        days=(days := max(_DEFAULT_DAYS, -(-endorsement.notice // 86_400))),
        span=days * 86_400_000 + 300_000,
        asks=settings is not None and not endorsement.closed and endorsement.state not in ("asked", "endorsed"),
        failure=None if referral is None or referral.failure is None else describe_failure(referral.failure, language),
        has_proof=endorsement.ballot is not None
        and bool(visit.council.box.ballots[parse_operation_id(endorsement.ballot)].certified),
        figures=describe_endorsement_figures(endorsement, language),
        endorser=lambda endorser: describe_endorser(endorser, language),
    )


ROUTES = [show_endorsement]
