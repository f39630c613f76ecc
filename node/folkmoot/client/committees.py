"""Build the effects that form, change and end a committee, or overturn its decision, for commands and programs."""

import unicodedata
from collections.abc import Sequence
from typing import Final

from folkmoot.client.signer import MemberSigner
from folkmoot.errors import Refused
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.schemas.committees import ComingAnswer, CommitteeAnswer
from folkmoot_protocol.council.operations.committees import Dissolve, Form, Overrule, Reform
from folkmoot_protocol.ids import parse_operation_id

_MAX_MEMBERS: Final = 100


def build_form(signer: MemberSigner, name: str, remit: str, members: Sequence[str]) -> Form:
    """Return the effect that forms a committee. Raise `Refused` if its name is taken, or an argument is invalid."""
    name = _clean_name(name)
    if not 0 < len(name) <= 80:
        raise Refused("committee-name", "The committee's name must be 1 to 80 characters long.")
    if any(one.committee.casefold() == name.casefold() for one in _list_coming(signer)):
        raise Refused(
            "committee-name", f"There is already a committee called '{name}'. To change it: moot committee change NAME"
        )
    return Form(name, parse_remit(remit), _parse_members(members))


def build_reform(committee: CommitteeAnswer, remit: str | None, members: Sequence[str] | None) -> Reform:
    """Return the effect with whatever differs from the committee as it is. Raise `Refused` if nothing does."""
    if members is not None and not members:
        raise Refused("committee-member", "The committee would have no members left. Keep one, or dissolve it.")
    if remit is not None and (remit := parse_remit(remit)) == committee.remit:
        remit = None
    if members is not None and set(members) == {one.membership for one in committee.members}:
        members = None
    if remit is None and members is None:
        raise Refused("committee-same", "Nothing would change. Add or remove a member, or give a new remit.")
    return Reform(committee.committee, remit, None if members is None else _parse_members(members))


def build_dissolve(signer: MemberSigner, name: str) -> Dissolve:
    """Return the effect that ends a committee. Raise `Refused` if there is none with this name."""
    return Dissolve(fetch_committee(signer, name).committee)


def build_overrule(signer: MemberSigner, ballot: str) -> Overrule:
    """Return the effect that overturns a committee's decision. Raise `Refused` unless that decision stands."""
    committees = signer.client.get(f"{signer.path}/committees", list[CommitteeAnswer])
    state = next((one.state for committee in committees for one in committee.decisions if one.ballot == ballot), None)
    if state is None:
        raise Refused(
            "overrule", "No committee has decided that. To see what committees have decided: moot committee show"
        )
    if state != "stands":
        raise Refused("overrule", f"That decision no longer applies: it was {state}.")
    return Overrule(parse_operation_id(ballot))


def parse_remit(text: str) -> str:
    """Return a remit as it is signed. Raise `Refused` if it is empty or too long."""
    remit = unicodedata.normalize("NFC", text.strip())
    if not 0 < len(remit) <= 1000:
        raise Refused("committee-remit", "Describe what the committee may decide, in 1 to 1,000 characters.")
    return remit


def fetch_committee(signer: MemberSigner, name: str) -> CommitteeAnswer:
    """Return a committee as it will be once all decisions take effect. Raise `Refused` if none has this name."""
    committee = next((one for one in _list_coming(signer) if one.committee in (name, _clean_name(name))), None)
    if committee is None:
        raise Refused("committee-name", f"There is no committee called '{name}'.")
    return committee


def refuse_repeated_members(members: Sequence[str]) -> None:
    """Raise `Refused` if a membership is named twice."""
    if len(set(members)) != len(members):
        raise Refused("committee-member", "You named someone twice. Name each member once.")


def _clean_name(name: str) -> str:
    return unicodedata.normalize("NFC", collapse_spaces(name))


def _parse_members(members: Sequence[str]) -> list[bytes]:
    if isinstance(members, str) or not 0 < len(members) <= _MAX_MEMBERS:
        raise Refused("committee-member", f"A committee needs a list of 1 to {_MAX_MEMBERS} members.")
    refuse_repeated_members(members)
    return [parse_operation_id(member) for member in members]


def _list_coming(signer: MemberSigner) -> list[CommitteeAnswer]:
    return signer.client.get(f"{signer.path}/coming", ComingAnswer).committees
