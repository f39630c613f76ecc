"""Pass the time of a member's own phone on to the teller, which ends no vote by a clock that most members contradict.

Signatures do not show that time, since phones sign with the server's. So the pages' scripts send it in the header
`clock`, in ms since 1970, with requests that they make anyway.
"""

import re
from typing import Final

from folkmoot.web.cookies import BrowserRequest
from folkmoot.web.hall import Hall

_TIME: Final = re.compile(r"[0-9]{1,15}")


def report_phone_clock(hall: Hall, request: BrowserRequest, device: bytes | None) -> None:
    """Report the time in a request to each council in which `device` acts for a member.

    A browser on this computer has the teller's own clock, so it is no witness.
    """
    time = request.headers.get("clock", "")
    if hall.address.secure and _TIME.fullmatch(time):
        for council, member in hall.list_device_memberships(device):
            hall.local.teller.handle_member_clock(council.id, member, int(time))
