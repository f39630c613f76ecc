"""Upload attachments of operations, such as pictures, and serve them as pictures to be shown or as files to be saved.

An attachment can contain anything. Only its first bytes show whether it is a picture, and it is never served as a page.
"""

import re
from typing import Final
from urllib.parse import quote

from litestar import get, put
from litestar.params import FromPath
from litestar.response import Stream

from folkmoot.api.streaming import stream_attachment
from folkmoot.errors import Refused
from folkmoot.views.messages.discussion.attachments import find_file_name
from folkmoot.views.schemas import Accepted
from folkmoot.web.cookies import BrowserRequest
from folkmoot.web.upload_limits import check_value_count
from folkmoot.web.visits import Visit, VisitDependency
from folkmoot_protocol.codec import decode
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import parse_operation_id
from folkmoot_protocol.log.operation import MAX_ATTACHMENT, Content

_PATH: Final = "/c/{council:str}/operations/{operation:str}/contents/{index:int}"
_MAX_BODY_BYTES: Final = MAX_ATTACHMENT + 64
SANDBOX_HEADERS: Final = {"x-content-type-options": "nosniff", "content-security-policy": "default-src 'none'; sandbox"}
_PDF: Final = b"%PDF-"
_SIGNATURE_BYTES: Final = 16  # bytes at the start of a file that show its type


def detect_image_type(data: bytes) -> str | None:
    """Return the media type of a picture that pages can show.

    None for everything else, whatever type the file claims to have.
    """
    if data.startswith(b"\x89PNG\r\n\x1a\n"):
        return "image/png"
    if data.startswith(b"\xff\xd8\xff"):
        return "image/jpeg"
    if data[:4] == b"RIFF" and data[8:12] == b"WEBP":
        return "image/webp"
    return None


def is_picture(visit: Visit, operation: bytes, index: int) -> bool:
    """Return whether an attachment is here, and is a picture that pages can show."""
    attachment = visit.service.open_attachment(visit.council.id, operation, index)
    return attachment is not None and detect_image_type(attachment.read(0, _SIGNATURE_BYTES) or b"") is not None


@put(_PATH, request_max_body_size=_MAX_BODY_BYTES)
async def upload_attachment(
    visit: VisitDependency, request: BrowserRequest, operation: FromPath[str], index: FromPath[int]
) -> Accepted:
    """Upload an attachment that is too large to be sent together with its operation.

    The body is CBOR: `[salt, bytes]`.
    """
    if visit.hall.space is not None:
        visit.hall.space.check_file()
    with visit.hall.upload_slots.reserve(visit.me):
        body = await request.body()
        check_value_count(body)
        match decode(body, _MAX_BODY_BYTES):
            case [bytes(salt), bytes(data)]:
                content = Content(salt, data)
            case _:
                raise Malformed("content", "An attachment must consist of a salt and its bytes.")
        refusal = await visit.hall.local.service.add_attachment(
            visit.council.id, parse_operation_id(operation), index, content
        )
    if refusal is not None:
        raise Refused(refusal.rule, refusal.message)
    return Accepted()


@get(_PATH, sync_to_thread=False)
def serve_attachment(visit: VisitDependency, operation: FromPath[str], index: FromPath[int]) -> Stream:
    """Send the browser attachment number `index` of an operation: inline if it is a picture, otherwise as a download.

    Raises `Refused` if it was deleted or has not reached this node yet.
    """
    attachment = visit.service.open_attachment(visit.council.id, parse_operation_id(operation), index)
    if attachment is None:
        raise Refused("unknown-content", "That attachment is not here. It was deleted, or has not been fetched yet.")
    prefix = attachment.read(0, _SIGNATURE_BYTES) or b""
    if (media_type := detect_image_type(prefix)) is not None:
        return stream_attachment(attachment, media_type, SANDBOX_HEADERS)
    # Phones open a file according to its extension.
    name = f"{index + 1}{'.pdf' if prefix.startswith(_PDF) else ''}"
    headers = {
        **SANDBOX_HEADERS,
        "content-disposition": f'attachment; filename="{name}"{_format_filename_parameter(visit, operation, index)}',
    }
    return stream_attachment(attachment, "application/octet-stream", headers)


def _format_filename_parameter(visit: Visit, operation: str, index: int) -> str:
    """Return the header parameter with a file's original name, for browsers that support names in every script.

    Folders in the name are removed. Empty if the name is unknown.

    operation, index: the operation that the file is attached to, and its index there.
    """
    name = find_file_name(visit.service, visit.council, parse_operation_id(operation), index)
    return "" if name is None else "; filename*=UTF-8''" + quote(re.split(r"[/\\]", name)[-1], safe="")


ROUTES = [upload_attachment, serve_attachment]
