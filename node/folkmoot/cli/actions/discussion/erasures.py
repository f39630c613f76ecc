"""Erase attachments of one's own, together with the names of a message's files."""

from collections.abc import Set

from folkmoot.cli.actions.signing import Signer
from folkmoot.support.remaining_names import format_remaining_names
from folkmoot.views.schemas import OperationAnswer
from folkmoot_protocol.ids import parse_operation_id


def sign_erasure(signer: Signer, item: OperationAnswer, indexes: Set[int]) -> str:
    """Erase these attachments of an operation, and return the id of that erasure."""
    files = _list_message_files(item)
    remaining = ""
    if not indexes.isdisjoint(files) and (namings := _list_annotations(signer, "talk.names", item.id)):
        deleted = indexes | {content.index for content in item.contents if content.state == "erased"}
        latest = max(namings, key=lambda one: (one.depth, parse_operation_id(one.id)))
        remaining = format_remaining_names(zip(files, _fetch_names(signer, latest), strict=False), deleted)
        _erase_field(signer, namings, "names")
    erasure = signer.sign("talk.erase", operation=item.id, attachments=sorted(indexes))
    if remaining:  # This comes last, so that someone who has used up their space can still delete.
        signer.sign("talk.names", on=item.id, names=remaining)
    return erasure


def _list_message_files(item: OperationAnswer) -> list[int]:
    """Return the indexes of the files of a comment or talk. Names of other files are frozen by a first vote."""
    if item.kind == "talk.open":
        return list(item.body.get("files") or ())
    if item.kind == "comment.write":
        return [one.index for one in item.contents if one.sort == "attachment" and one.index != item.body.get("text")]
    return []


def _list_annotations(signer: Signer, kind: str, on: str) -> list[OperationAnswer]:
    """Return the valid operations of one kind about the operation `on`."""
    target = parse_operation_id(on).hex()
    found = list[OperationAnswer]()
    after = ""
    while page := signer.client.get(f"{signer.path}/operations?kind={kind}&most=1000{after}", list[OperationAnswer]):
        found += [one for one in page if one.body.get("on") == target and one.without_effect is None]
        after = f"&after={page[-1].id}"
    return found


def _fetch_names(signer: Signer, naming: OperationAnswer) -> list[str]:
    content = naming.contents[naming.body["names"]]
    if content.state != "here":
        return []
    data = b"".join(signer.client.read(f"{signer.path}/operations/{naming.id}/contents/{content.index}"))
    return data.decode("utf-8", "replace").split("\n")


def _erase_field(signer: Signer, operations: list[OperationAnswer], field: str) -> None:
    for one in operations:
        if one.contents[one.body[field]].state != "erased":
            signer.sign("talk.erase", operation=one.id, attachments=[one.body[field]])
