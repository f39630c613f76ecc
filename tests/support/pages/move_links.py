"""Links to "Move to this computer", as a host or a stranger writes them."""

from folkmoot.runtime.gateway.invitation import GatewayInvitation, format_invitation
from folkmoot.web.council_move import MovingCouncil, format_move_text
from tests.support.councils.small_councils import Teller


def write_move_link(council, name="mill.valley.test", *, gate="", back="mill.valley.test", nodes=()):
    """Return the text in a link. `gate` is the gate's domain, and `back` the host to which the browser returns."""
    invitation = format_invitation(GatewayInvitation(Teller("gate").node, 4747, name, bytes(16), gate))
    page = f"https://{back}/c/{council}/move"
    return format_move_text(MovingCouncil(council, "Mill", council, list(nodes), invitation, page))
