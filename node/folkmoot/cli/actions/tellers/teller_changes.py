"""Choose the tellers that a command proposes: from offers, or as the node has prepared them."""

from collections.abc import Sequence
from typing import TYPE_CHECKING

import click
import msgspec

from folkmoot.cli.actions.founding import choose_teller_profile
from folkmoot.cli.actions.signing import Signer, unlock_signer
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import print_notes
from folkmoot.cli.terminal.text_options import read_pasted_text
from folkmoot.errors import Refused
from folkmoot.views.messages.tellers.tellers import advise_on_exchange
from folkmoot.views.schemas import CouncilAnswer
from folkmoot.views.schemas.teller_exchange import TellerExchangeAnswer

if TYPE_CHECKING:
    from folkmoot_protocol.council.operations.kinds import TellersChange

prepared_option = click.option(
    "--prepared",
    is_flag=True,
    help="Instead of offers, use the change that `moot council tellers` advises. It keeps the computers that work.",
)


def choose_tellers(
    caller: CommandContext, offers: Sequence[str], may_be_off: int | None, *, prepared: bool
) -> "tuple[Signer, CouncilAnswer, TellersChange]":
    """Unlock the member's key, and return the signer, the council, and the change that a command's arguments name."""
    from folkmoot.engine.serialization.key_offers import TellerOffer
    from folkmoot_protocol.council.operations.kinds import TellersChange

    if prepared == bool(offers) or (prepared and may_be_off is not None):
        raise click.UsageError("Give either an OFFER for each counting computer, or only --prepared.")
    parsed = [TellerOffer.parse(read_pasted_text(text)) for text in offers]
    if parsed:
        choose_teller_profile(len(parsed), may_be_off)  # reports an impossible number before anyone types a passphrase
    signer = unlock_signer(caller)
    council = signer.client.get(signer.path, CouncilAnswer, digest="false")
    if prepared:
        return signer, council, _fetch_prepared(signer, council)
    if any(offer.context != signer.council_id for offer in parsed):
        raise Refused(
            "teller-context",
            f"One of the offers is for another council. Ask for a new one, made there with: moot node teller {council.council}",
        )
    profile = choose_teller_profile(len(parsed), may_be_off, council.profile)
    keys = [one.teller for one in parsed]
    return signer, council, TellersChange(profile, keys, bytes.fromhex(council.tellers_digest))


def _fetch_prepared(signer: Signer, council: CouncilAnswer) -> "TellersChange":
    from folkmoot_protocol.codec import decode
    from folkmoot_protocol.council.operations.kinds import TellersChange

    exchange = signer.client.get(f"{signer.path}/teller-exchange", TellerExchangeAnswer)
    if exchange.effect is None:
        raise Refused("not-prepared", f"No change is prepared. {advise_on_exchange(exchange, council)}")
    print_notes(exchange.reasons)
    return msgspec.convert(decode(exchange.effect, len(exchange.effect)), TellersChange, builtin_types=(bytes,))
