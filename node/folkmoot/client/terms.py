"""Keep a script or a program from saying yes to missing words, or to a rota or closing that it has not named."""

from collections.abc import Callable, Mapping
from typing import Any, Final

from folkmoot.client.signer import MemberSigner
from folkmoot.errors import Refused
from folkmoot.views.schemas.ballots import BallotAnswer
from folkmoot.views.schemas.terms import TermsAnswer
from folkmoot_protocol.ids import format_operation_id

YES_WORDS: Final = ("yes", "agree")
"""The choices that support a ballot's effect."""


def fetch_terms(signer: MemberSigner, id: str) -> TermsAnswer:
    """Ask the node what a yes to a version, a motion or a ballot covers."""
    return signer.client.get(f"{signer.path}/terms/{id}", TermsAnswer)


def fetch_own_key(signer: MemberSigner, version: str) -> str | None:
    """Return the key of what is attached to a version. None unless the node says that the signer attached all."""
    terms = fetch_terms(signer, version)
    return terms.attached if terms.authors == [signer.me.membership] else None


def fetch_vote_terms(signer: MemberSigner, ballot: BallotAnswer, choice: object) -> TermsAnswer | None:
    """Return what a vote covers. None unless it is a yes to a ballot's effect."""
    # The node is asked for every choice, so that it learns nothing about a hidden one.
    terms = None if ballot.effect is None else fetch_terms(signer, ballot.ballot)
    return terms if choice in YES_WORDS else None


def fetch_effect_terms(signer: MemberSigner, effect: Mapping[str, Any]) -> TermsAnswer | None:
    """Return what supporting a change, given as plain data, covers. None unless it adopts a text or allows a yes."""
    if effect["kind"] == "adopt":
        id = effect["version"]
    elif effect["kind"] == "instruct" and _allows_yes(effect):
        id = effect["ballot"]
    else:
        return None
    return fetch_terms(signer, format_operation_id(bytes.fromhex(id)))


def _allows_yes(instruction: Mapping[str, Any]) -> bool:
    choices = [*instruction.get("allowed", ()), *(part[2] for part in instruction.get("split", ()))]
    return any(choice in YES_WORDS for choice in choices)


def _advise_program(key: str) -> str:
    return f'call it again with attached="{key}"' if key else "call it again without `attached`"


def check_terms(
    terms: TermsAnswer | None, attached: str | None, advise: Callable[[str], str] = _advise_program
) -> None:
    """Raise `Refused` if words are missing, or `attached` is not the key of what is attached.

    terms: None if no yes is signed.
    advise: says how to repeat the action with a key, or without one if that is empty.
    """
    if terms is None:
        return
    if terms.missing is not None:
        raise Refused("endorsement-wording", terms.missing)
    if not terms.has_text:
        raise Refused("text-missing", "The text has not arrived on this computer yet. Try again later.")
    if terms.attached == (attached or ""):
        return
    if terms.attached:
        found = " ".join(["Something that you have not named is attached to this text.", *terms.words])
    else:
        found = "What you have named is not attached to this text, or has not arrived here yet."
    raise Refused("attached", f"{found} Your yes was not signed. If you agree, {advise(terms.attached)}")
