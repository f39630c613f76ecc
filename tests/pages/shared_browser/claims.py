"""Record the requests that a pressed form sends to the node, and lose their responses."""

import re
from dataclasses import dataclass, field

from folkmoot_protocol.ids import format_did_key
from folkmoot_protocol.log.operation import decode_envelope

from .record import Claim, Record

CLAIMING_PATHS = re.compile("/(operations|keys|phones)$")


@dataclass
class ClaimListener:
    """Listens to the presses of one person on one form.

    council: the council of the form's invitation.
    is_losing: whether the next request that the node takes gets no response.
    latest: the claim that the latest request made or repeated.
    """

    record: Record
    who: str
    council: str
    is_losing: bool = False
    latest: Claim | None = field(default=None, init=False)

    def forward(self, route):
        """Send an intercepted request to the node, and record it if the node takes it."""
        context = route.request.frame.page.context
        cookies = context.cookies()
        response = route.fetch()
        claim = self._read_claim(route.request, response.json()) if response.ok else None
        if claim:
            self.latest = self._add_claim(claim)
        if claim and self.is_losing:
            self.is_losing = False
            context.add_cookies(cookies)  # `fetch` has applied those of the response.
            route.abort()
            return
        if claim:
            self.latest.is_answered = True
        route.fulfill(response=response)

    def _read_claim(self, request, reply):
        if reply.get("ended"):
            return None
        if request.url.endswith("/operations"):
            return self._read_application(request, reply)
        body = request.post_data_json
        present = [one for one in self.record.claims if one.membership == body["membership"] and one.state == "granted"]
        council = present[0].council
        if request.url.endswith("/keys"):
            return Claim(self.who, "renew", council, body["membership"], body["device"], body["person"], body)
        return Claim(self.who, "type_words", council, body["membership"], body["device"], present[0].person, body)

    def _read_application(self, request, reply):
        if reply["state"] != "accepted" or reply.get("without_effect"):
            return None
        operation = decode_envelope(request.post_data_buffer).operation
        device = format_did_key(operation.body["device"])
        person = format_did_key(operation.body["person"])
        return Claim(self.who, "apply", self.council, reply["id"], device, person, {"invitation": operation.deps[0]})

    def _add_claim(self, claim):
        """Return the earlier claim that this one repeats, or else add it."""
        earlier = [one for one in self.record.claims if (one.who, one.membership) == (claim.who, claim.membership)]
        for one in earlier:
            if claim.kind == "apply" or (one.device, one.person) == (claim.device, claim.person):
                return one
        for one in earlier:
            if one.kind == claim.kind == "renew" and one.state == "open":
                one.state = "outdated"  # The hall keeps one request for new words for each member.
        self.record.claims.append(claim)
        return claim
