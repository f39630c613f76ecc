"""Propose a council's text to its parent council: a member asks, and the delegate takes it up."""

from collections.abc import Callable

from folkmoot.client.arguments import read_id
from folkmoot.client.motions import build_first_adoption
from folkmoot.client.signer import MemberSigner
from folkmoot.client.terms import check_terms, fetch_terms
from folkmoot.errors import Refused
from folkmoot.views.schemas.upward_proposals import UpwardPlanAnswer
from folkmoot_protocol.ids import parse_operation_id


def fetch_upward_plan(
    signer: MemberSigner, version: str, parent: str | None = None, matter: str = ""
) -> UpwardPlanAnswer:
    """Ask the node how far a version has come on its way to a parent council."""
    parse_operation_id(read_id(version))
    path = f"{signer.path}/upward-proposals/{version}"
    return signer.client.get(path, UpwardPlanAnswer, member=signer.me.membership, parent=parent, matter=matter or None)


def propose_up(
    signer: MemberSigner, version: str, parent: str | None, matter: str = "", attached: str | None = None
) -> str:
    """Ask the delegate, or take the text up if `signer` signs in the parent. Return its id in the signer's council."""
    plan = fetch_upward_plan(signer, version, parent, matter)

    def check_copy(copy: str) -> None:
        check_terms(fetch_terms(signer, copy), attached)

    if plan.status.parent == signer.council.council:
        return take_up(signer, plan, read_original(signer, plan), plan.matter or matter, check_copy)
    ask_delegate(signer, plan)
    return version


def ask_delegate(member: MemberSigner, plan: UpwardPlanAnswer) -> None:
    """Ask the delegate to take a text up, unless someone has."""
    if plan.status.by is None:
        member.sign(
            "talk.about",
            council=parse_operation_id(plan.status.amends or plan.status.destination or plan.status.parent),
            on=plan.status.version,
        )


def read_original(signer: MemberSigner, plan: UpwardPlanAnswer) -> list[bytes]:
    """Return the title, the text and the files that are to be copied."""
    return _read_parts(signer, plan.status.council, plan.parts)


def take_up(
    delegate: MemberSigner,
    plan: UpwardPlanAnswer,
    original: list[bytes],
    matter: str = "",
    check_copy: Callable[[str], None] | None = None,
) -> str:
    """Copy a text into the parent council, as far as that is not done. Return the copy's id.

    In its destination, move its adoption under `matter`, or sign it as a suggestion if it is one. On the way there,
    make it a draft and ask the next delegate.
    Raise `Refused` if the node names an earlier copy that differs from `original`.

    check_copy: called with the id of the copy before its adoption is moved.
    """
    title, text, *files = original
    copy = plan.status.copy
    if plan.status.amends is not None and not goes_further(plan):
        new_title = title if plan.changes_title else None
        return copy or delegate.sign(
            "proposal.suggest", on=plan.status.amends, text=text, title=new_title, note=plan.reason
        )
    if copy is None:
        copy = delegate.sign("proposal.open", title=title, text=text, files=files or None)
    elif _read_parts(delegate, plan.status.parent, plan.copied_parts) != original:
        raise Refused("upward-changed", f"The copy in {plan.status.parent_name} differs. Withdraw it, and try again.")
    if plan.status.state != "taken up":
        if any(file.name for file in plan.files):
            delegate.sign("talk.names", on=copy, names="\n".join(file.name or "" for file in plan.files))
        if goes_further(plan):
            delegate.sign("talk.draft", on=copy, draft=True)
            if plan.reason:
                delegate.sign("comment.write", on=copy, text=plan.reason)
            delegate.sign(
                "talk.about", council=parse_operation_id(plan.status.amends or plan.status.destination), on=copy
            )
        else:
            if check_copy is not None:
                check_copy(copy)
            delegate.sign("motion.move", effect=build_first_adoption(copy, matter), needs=[copy])
    return copy


def goes_further(plan: UpwardPlanAnswer) -> bool:
    """Return whether the parent council only passes a text on."""
    return plan.status.destination not in ("", plan.status.parent)


def _read_parts(signer: MemberSigner, council: str, parts: list[tuple[str, int]]) -> list[bytes]:
    paths = (f"/v1/councils/{council}/operations/{id}/contents/{index}" for id, index in parts)
    return [b"".join(signer.client.read(path)) for path in paths]
