"""Create the signed offer to be a delegate, and find those of the candidates whom a member names."""

from collections.abc import Callable, Sequence
from functools import partial
from typing import TYPE_CHECKING, NamedTuple, NoReturn

from folkmoot.cli.actions.members.agent_keys import list_agent_devices
from folkmoot.cli.actions.signing import Signer
from folkmoot.cli.terminal.dry_run import is_dry_run, skip_in_dry_run
from folkmoot.cli.terminal.full_names import find_named
from folkmoot.cli.terminal.text_options import read_pasted_text
from folkmoot.client.delegation import build_offer, derive_unused_key
from folkmoot.client.parent_motions import check_candidates, fetch_eligible_names, list_offered_delegates
from folkmoot.engine.home.signing_key import SeedKey, SigningKey
from folkmoot.engine.home.ssh_agent import AgentKey
from folkmoot.errors import Refused
from folkmoot.views.schemas.mandates import MandateAnswer, VoiceAnswer
from folkmoot_protocol.ids import format_did_key, parse_did_key, parse_operation_id

if TYPE_CHECKING:
    from folkmoot.engine.serialization.key_offers import DelegateOffer

_LONGEST_NAME = 120
"""The length from which a candidate is read as a signed offer, in characters."""
OfferMaker = Callable[[Signer, MandateAnswer], "DelegateOffer"]


class NamedOffer(NamedTuple):
    """The offer of a candidate whom a member has named.

    is_for_present_term: whether it is from the running mandate. Its author has not offered to serve any longer.
    """

    offer: "DelegateOffer"
    is_for_present_term: bool = False


def create_delegate_offer(signer: Signer, mandate: MandateAnswer, key: SigningKey | None = None) -> "DelegateOffer":
    """Return the signer's signed offer to be their council's delegate.

    key: the key with which they would sign in the parent council. By default, it is their key in `ssh-agent` if they
        use one there now, and otherwise the next of their derived keys.
    """
    signer.confirm()
    key = key or _find_agent_key(signer, mandate) or derive_delegate_key(signer, mandate)
    return build_offer(signer.secrets, signer.name, mandate, key.public, partial(signer.sign_proof, key))


def preview_delegate_offer(signer: Signer, mandate: MandateAnswer) -> "DelegateOffer":
    """Return a stand-in for the signer's offer, with which a summary can be worded before the passphrase is asked for.

    It is their offer in an open motion if there is one, and is otherwise unsigned.
    """
    from folkmoot.engine.serialization.key_offers import DelegateOffer
    from folkmoot_protocol.light_client.mandate import Delegate

    person = signer.caller.keystore().person(signer.name).person
    if (offer := _find_open_offer(signer, mandate, person, signer.name)) is not None:
        return offer
    usable = (one for one in mandate.delegates if one.device not in mandate.spent)
    device = next((one.device for one in usable if one.person == person), person)
    unsigned = Delegate(parse_did_key(person), parse_did_key(device), bytes(64), bytes(64))
    return DelegateOffer(parse_operation_id(mandate.council), parse_operation_id(mandate.parent), unsigned, signer.name)


def _find_agent_key(signer: Signer, mandate: MandateAnswer) -> AgentKey | None:
    in_agent = set(list_agent_devices(signer.caller, signer.name)) - set(mandate.spent)
    for delegate in mandate.delegates:
        if delegate.device in in_agent:
            key = AgentKey(parse_did_key(delegate.device))
            if not is_dry_run():
                key.check_available()
            return key
    return None


def derive_delegate_key(signer: Signer, mandate: MandateAnswer) -> SeedKey:
    """Return the first of the signer's derived keys that the parent council still accepts."""
    skip_in_dry_run("derive your key as a delegate, for which a dry run uses a stand-in")
    return derive_unused_key(signer.secrets, signer.name, mandate)


def _find_open_offer(signer: Signer, mandate: MandateAnswer, person: str, name: str) -> "DelegateOffer | None":
    """Return the signed offer of a person (`did:key`) from an open motion, or None."""
    from folkmoot.engine.serialization.key_offers import DelegateOffer

    child = parse_operation_id(mandate.council)
    parent = parse_operation_id(mandate.parent)
    for _, delegates in list_offered_delegates(signer, mandate):
        for delegate in delegates:
            if format_did_key(delegate.person) == person and delegate.proven(child, parent):
                return DelegateOffer(child, parent, delegate, name)
    return None


def _find_offer(
    signer: Signer, mandate: MandateAnswer, names: dict[str, str], query: str, make_offer: OfferMaker
) -> NamedOffer:
    """Return the offer that the person called `query` has signed, from an open motion or the present mandate.

    names: the names of those who can be chosen, by `did:key`.
    """
    from folkmoot.engine.serialization.key_offers import DelegateOffer

    # The name of a member council stands for its delegate.
    voices = signer.client.get(f"{signer.path}/voices", list[VoiceAnswer])
    represents = {voice.person: voice.council_name for voice in voices if voice.state == "speaks"}
    seats = {voice.seat for voice in voices}
    known = sorted(names.keys() - {member.person for member in signer.roll if member.membership in seats})
    people = find_named(known, query, lambda person: [names[person], represents.get(person)], lambda person: [person])
    if len(people) > 1:
        choices = "; ".join(f"{names[person]} ({person})" for person in people[:5])
        raise Refused("ambiguous", f"{query!r} matches several people: {choices}. Enter the first characters of a key.")
    if not people:
        raise Refused(
            "delegate-stranger",
            f"No one in {mandate.council_name} is called {query[:80]!r}. Enter a name, 'me', or an offer that starts with 'mootdelegate1'.",
        )
    (person,) = people
    if (offer := _find_open_offer(signer, mandate, person, names[person])) is not None:
        return NamedOffer(offer)
    if person == signer.caller.keystore().person(signer.name).person:
        return NamedOffer(make_offer(signer, mandate))
    chosen = [delegate.person for delegate in mandate.delegates]
    if mandate.state == "running" and not mandate.void and person in chosen:
        if not mandate.offers:
            _refuse_new_term(mandate, person)
        return NamedOffer(DelegateOffer.parse(mandate.offers[chosen.index(person)]), is_for_present_term=True)
    raise Refused(
        "delegate-unoffered",
        f"No offer by {names[person]} to be the delegate has arrived here. They make one by typing this command with 'me' in place of their name.",
    )


def _refuse_new_term(mandate: MandateAnswer, person: str) -> NoReturn:
    """Raise `Refused` because a delegate or substitute, given by `did:key`, has made no offer for a further term."""
    delegate = next(one for one in mandate.delegates if one.person == person)
    role = "the delegate" if delegate == mandate.delegates[0] else "a substitute"
    raise Refused(
        "delegate-unoffered",
        f"{delegate.name} is already {role} in {mandate.parent_name}. To be chosen again, they make a new offer, by typing this command with 'me' in place of their name.",
    )


def read_offers(
    signer: Signer, mandate: MandateAnswer, raw_offers: Sequence[str], make_offer: OfferMaker
) -> list[NamedOffer]:
    """Return the offers of the candidates whom a member has named. Raise `Refused` if one has made none.

    raw_offers: each candidate's offer as text, the name of someone who is proposed or serves, or `me` for the signer.
    make_offer: returns the signer's own offer.
    """
    from folkmoot.engine.serialization.key_offers import DelegateOffer

    names = fetch_eligible_names(signer)
    offers = []
    for text in map(read_pasted_text, raw_offers):
        if text.casefold() == "me":
            offer = NamedOffer(make_offer(signer, mandate))
        elif len(text) > _LONGEST_NAME or "mootdelegate" in text:
            offer = NamedOffer(DelegateOffer.parse(text))
        else:
            offer = _find_offer(signer, mandate, names, text, make_offer)
        offers.append(offer)
    return offers


def check_new_term(
    signer: Signer, mandate: MandateAnswer, offers: Sequence[NamedOffer]
) -> "list[tuple[str, DelegateOffer]]":
    """Return `(name in the council, signed offer)` pairs. Raise `Refused` for people who cannot have a new term."""
    for one in offers:
        if one.is_for_present_term:
            _refuse_new_term(mandate, format_did_key(one.offer.delegate.person))
    return check_candidates(mandate, fetch_eligible_names(signer), [one.offer for one in offers])


def parse_candidates(
    signer: Signer, mandate: MandateAnswer, raw_offers: Sequence[str], make_offer: OfferMaker = create_delegate_offer
) -> "list[tuple[str, DelegateOffer]]":
    """Return what `check_new_term` makes of the results of `read_offers`."""
    return check_new_term(signer, mandate, read_offers(signer, mandate, raw_offers, make_offer))
