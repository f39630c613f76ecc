"""Transfer a member's signing key within their browser after the council's pages have moved to a new web address.

Browsers store keys by address, so the pages at the new address cannot read the key that was stored at the former one.
"""

from litestar import Response, get

from folkmoot.web.cookies import BrowserRequest
from folkmoot.web.rendering import render_public_page
from folkmoot.web.visits import AccessDenied, HallDependency


@get("/along", sync_to_thread=False)
def show_key_transfer(hall: HallDependency, request: BrowserRequest) -> Response[str]:
    """Show the page that passes a browser's signing key from the council's former web address to its current one."""
    former = hall.sign_in_links.former_url
    current = hall.public_address.origin
    if not former or not hall.address.secure:
        raise AccessDenied
    is_former = hall.address != hall.public_address
    response = render_public_page(hall, request, "key_transfer.html", gives=current if is_former else "")
    # The two windows have to communicate, which the policy of all other pages forbids.
    response.headers["cross-origin-opener-policy"] = "unsafe-none"
    return response


ROUTES = [show_key_transfer]
