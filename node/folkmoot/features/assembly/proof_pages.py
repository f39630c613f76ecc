"""Download the signed proof of an assembly's votes, and serve the page that verifies such proofs, also offline."""

from typing import Final

from litestar import Response, get, post
from litestar.params import FromPath, JSONBody
from markupsafe import Markup

from folkmoot.errors import Refused
from folkmoot.features.assembly import queries
from folkmoot.views.queries.comparisons import compare_claims, list_own_councils
from folkmoot.views.queries.federation.councils_above import is_debate_readable, list_paths
from folkmoot.views.schemas.comparisons import ClaimsList, CouncilComparison
from folkmoot.web import hooks
from folkmoot.web.cookies import BrowserRequest
from folkmoot.web.rendering import render_public_page
from folkmoot.web.static_files import load_static_text
from folkmoot.web.visits import HallDependency, VisitDependency
from folkmoot_protocol.council.assembly.assembly_file import build_assembly_file
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from folkmoot_protocol.log.operation import Envelope

_SCRIPT: Final = "check_proof"
_MAX_CLAIMS_BYTES: Final = 4 << 20


@get("/c/{council:str}/assembly/{assembly:str}/proof", sync_to_thread=False)
def download_proof(visit: VisitDependency, assembly: FromPath[str]) -> Response[bytes]:
    """Return a CBOR download with an assembly's invitation, signed results and votes, so that anyone can recount them.

    Raise `Refused` if the assembly has no result yet.
    """
    council = visit.council
    called = queries.get_assembly(visit.council, parse_operation_id(assembly))

    def load(operation: bytes) -> Envelope:
        envelope = visit.service.find_envelope(council.id, operation)
        assert envelope is not None, "what a certificate rests on is kept"
        return envelope

    if not any(vote.final is not None for vote in called.votes.values()):
        raise Refused("ballot-uncertified", "This assembly has no result yet.")
    data = build_assembly_file(called, council.branch.links, load, casts=True).encode()
    disposition = f'attachment; filename="assembly-{format_operation_id(called.id)[-8:]}.cbor"'
    return Response(data, media_type="application/cbor", headers={"content-disposition": disposition})


@get("/check", sync_to_thread=False)
def show_proof_check(hall: HallDependency, request: BrowserRequest) -> Response[str]:
    """Show the page on which anyone can verify a saved copy of a council, or a file that proves a result.

    The result is that of a vote, of an assembly, or of a decision by a council whose members are other councils.
    """
    memberships = hall.list_device_memberships(hall.find_device(request))
    comparisons = f"/c/{format_operation_id(memberships[0][0].id)}/comparisons" if memberships else None
    return render_public_page(hall, request, "check_proof.html", script=_SCRIPT, comparisons=comparisons)


@post("/c/{council:str}/comparisons", status_code=200, request_max_body_size=_MAX_CLAIMS_BYTES, sync_to_thread=False)
def compare_with_own_councils(visit: VisitDependency, data: JSONBody[ClaimsList]) -> list[CouncilComparison]:
    """Compare what a file claims with the councils in which the reader's device acts.

    Their federations are compared too, if members may read them. All other councils count as unknown.
    """
    service = visit.service
    acting = {council.id for council, _ in visit.hall.list_device_memberships(visit.device)}
    copies = {id: council for id, council in service.councils.items() if id in acting}
    own = list_own_councils(service, [visit.person]) & acting
    paths = [path for id in own for path in list_paths(service, copies[id])]
    copies |= {path[-1].id: path[-1] for path in paths if is_debate_readable(path)}
    return [compare_claims(service, claims, copies, own) for claims in data]


@get("/check/page", sync_to_thread=False)
def download_proof_check(hall: HallDependency, request: BrowserRequest) -> Response[str]:
    """Return the page that verifies proofs of votes as a self-contained HTML download that works offline."""

    def embed(name: str) -> Markup:
        return Markup(load_static_text(name))  # trusted files

    page = render_public_page(hall, request, "check_proof_file.html", embed=embed, script=_SCRIPT, comparisons=None)
    page.headers["content-disposition"] = 'attachment; filename="folkmoot-check.html"'
    return page


ROUTES = hooks.page_routes.provide([compare_with_own_councils, download_proof, download_proof_check, show_proof_check])
