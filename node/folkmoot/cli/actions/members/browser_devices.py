"""Let browsers and phones sign for a member who has a key on this computer, so that no one has to type the 24 recovery
words there.
"""

from folkmoot.cli.actions.signing import Signer, unlock_keys
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.client import Client
from folkmoot.views.schemas import CouncilLine, MemberAnswer
from folkmoot.views.schemas.hall import KnockAnswer
from folkmoot_protocol.ids import parse_did_key, parse_operation_id
from folkmoot_protocol.keys import ENROLMENT_DOMAIN, sign


def enrol_browser(caller: CommandContext, client: Client, browser: KnockAnswer, first: str | None = None) -> list[str]:
    """Register a browser's key as a member's device, so that the browser can sign for the member.

    This is done in every council for which the browser requested it and is not registered yet. Return these councils'
    names. Asks for the passphrase if there is one.

    first: the council in which to register it before all others.
    """
    from folkmoot_protocol.council.operations.kinds import enrolment_message

    lines = sorted(client.get("/v1/councils", list[CouncilLine]), key=lambda line: line.council != first)
    todo = [
        (line, me)
        for line in lines
        for me in client.get(f"/v1/councils/{line.council}/roll", list[MemberAnswer])
        if me.membership in browser.proofs and browser.device not in me.devices
    ]
    if not todo:
        return []
    name, secrets = unlock_keys(caller)
    device = parse_did_key(browser.device or "")
    for line, me in todo:
        membership = parse_operation_id(me.membership)
        grant = sign(secrets.person_seed, ENROLMENT_DOMAIN, enrolment_message(membership, secrets.person, device))
        signer = Signer(client, line, me, name, lambda: secrets)
        possession = bytes.fromhex(browser.proofs[me.membership])
        signer.sign("device.enrol", membership=membership, device=device, grant=grant, possession=possession)
    return [line.name for line, _ in todo]
