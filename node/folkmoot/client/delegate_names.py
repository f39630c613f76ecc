"""Give a federation the name of a delegate, or withdraw it."""

from typing import Any

from folkmoot.client.signer import MemberSigner
from folkmoot.views.schemas.delegate_names import DelegateNameAnswer, DelegateNamePlan
from folkmoot_protocol.ids import parse_operation_id


def _get_person(signer: MemberSigner) -> str:
    return signer.me.person if signer.seat is None else signer.seat.person


def fetch_delegate_name(signer: MemberSigner, parent: str) -> DelegateNameAnswer:
    """Fetch what the signer has told the council with the id `parent` about her name."""
    return signer.client.get(
        f"{signer.path}/delegate-name", DelegateNameAnswer, parent=parent, person=_get_person(signer)
    )


def fetch_name_plan(signer: MemberSigner, parent: str, name: str | None) -> DelegateNamePlan:
    """Fetch what the signer has to sign to give a name, or with None to withdraw it. Raise `Refused` if she cannot."""
    path = f"{signer.path}/delegate-name/draft"
    query = {"parent": parent, "person": _get_person(signer), "name": name or "", "withdraw": str(name is None).lower()}
    return signer.client.get(path, DelegateNamePlan, **query)


def sign_delegate_name(signer: MemberSigner, parent: str, plan: DelegateNamePlan) -> None:
    """Sign the operations of a plan. There are none if it changes nothing."""
    # As text, these ids would become deps, but no operation of this log has them.
    subject: dict[str, Any] = {"council": parse_operation_id(parent), "on": parse_operation_id(plan.on)}
    for comment in plan.erase:
        signer.sign("talk.erase", operation=comment, attachments=[0])
    anchor = plan.anchor or signer.sign("talk.about", **subject)
    if plan.comment is not None:
        comment = signer.sign("comment.write", on=anchor, text=plan.comment)
        signer.sign("talk.pass", **subject, source=comment, text=plan.name)
