"""Tests of members' attachments: none is served as a web page, and only pictures are displayed inline."""

from contextlib import ExitStack, closing

import pytest
from playwright.sync_api import Request, expect

from folkmoot.errors import Refused
from folkmoot_protocol.log.operation import MAX_ATTACHMENT
from tests.pages.halls import ADA, BEN, Phones, RunningHall
from tests.pages.raw_requests import encode_upload, open_connection, propose_with_files, send_request, sign_in_headers

pytestmark = pytest.mark.long

PNG = b"\x89PNG\r\n\x1a\n" + bytes(20)
JPEG = b"\xff\xd8\xff\xe0" + bytes(20)
WEBP = b"RIFF\x10\x00\x00\x00WEBPVP8 "


def test_pictures_are_displayed_and_other_files_are_downloaded(hall: RunningHall) -> None:
    ada = sign_in_headers(hall, ADA)
    pictures = {PNG: "image/png", JPEG: "image/jpeg", WEBP: "image/webp"}
    page, drawing = (
        b"<!doctype html><script>alert(1)</script>",
        b'<svg xmlns="http://www.w3.org/2000/svg" onload="alert(1)"/>',
    )
    others = {page: "3", drawing: "4", b"GIF89a" + page: "5", b"RIFF0000WAVE": "6", b"": "7", b"%PDF-1.7": "8.pdf"}
    files = [*pictures, *others]
    # The declared content type has no effect, since files are stored without names and types.
    path = propose_with_files(hall, ADA, ada, *files)
    for number, data in enumerate(files, 2):
        sent = send_request(hall, "PUT", f"{path}/{number}", encode_upload(data), **ada, content_type="text/html")
        assert sent.status == 200, sent.said
        shown = send_request(hall, "GET", f"{path}/{number}", cookie=ada["cookie"], accept="text/html")
        assert (shown.status, shown.said) == (200, data)
        assert shown.headers["x-content-type-options"] == "nosniff"
        assert shown.headers["content-security-policy"] == "default-src 'none'; sandbox"
        if data in pictures:
            assert shown.headers["content-type"] == pictures[data]
            assert "content-disposition" not in shown.headers
        else:
            assert shown.headers["content-type"] == "application/octet-stream"
            assert shown.headers["content-disposition"].startswith('attachment; filename="')
    assert shown.headers["content-disposition"].endswith('.pdf"')
    assert send_request(hall, "GET", f"{path}/2").status == 403, "a visitor sees none"
    text = path.split("/")[-2]
    page = send_request(hall, "GET", path.replace(f"operations/{text}/contents", f"p/{text}"), cookie=ada["cookie"])
    assert page.said.count(f'<a href="{path}/'.encode()) == len(files)


IPHONE_SHARING = """
  self.shared = [];
  let presses = 0;
  Object.assign(navigator, { canShare: () => true, share: async ({ files: [file] }) => {
    if (!presses++) throw new DOMException("It took too long.", "NotAllowedError");
    shared.push([file.name, await file.text()]);
  } });
  Object.defineProperty(navigator, "standalone", { value: true });
"""
"""A script that imitates an iPhone page on the home screen, where the first file takes too long to share."""


def test_iphone_app_shares_files_instead_of_opening_them_over_the_page(phones: Phones, hall: RunningHall) -> None:
    ada = sign_in_headers(hall, ADA)
    path = propose_with_files(hall, ADA, ada, b"%PDF-1.7", PNG)
    for number, data in enumerate((b"%PDF-1.7", PNG), 2):
        assert send_request(hall, "PUT", f"{path}/{number}", encode_upload(data), **ada).status == 200
    phone = phones.of(BEN, fresh=True)
    phone.add_init_script(IPHONE_SHARING)
    text = path.split("/")[-2]
    address = f"{hall.path}/p/{text}"
    phone.goto(address)
    link = phone.locator(f'a[href="{path}/2"]')
    link.click()
    expect(phone.get_by_text("The file is ready. Press again to open it.")).to_be_visible()
    link.click()
    phone.wait_for_function("() => shared.length")
    assert phone.evaluate("shared") == [["3.pdf", "%PDF-1.7"]]
    assert phone.url == address
    phone.locator(f'a[href="{path}/3"]').click()
    phone.wait_for_url(f"**{path}/3")  # a picture is displayed


def test_unread_download_uses_no_memory(named: RunningHall) -> None:
    ben, data = sign_in_headers(named, BEN), PNG + bytes(14 << 20)
    path = f"{propose_with_files(named, BEN, ben, data)}/2"
    assert send_request(named, "PUT", path, encode_upload(data), **ben).status == 200
    assert send_request(named, "GET", path, **ben).said == data
    before = named.node.memory()
    with ExitStack() as stack:
        for _ in range(20):
            asking = stack.enter_context(closing(open_connection(named)))
            asking.request("GET", path, headers={"Host": named.url.partition("://")[2], **ben})
            assert asking.getresponse().headers["content-length"] == str(len(data)), "it is on its way"
        assert named.node.memory() - before < 2 * len(data)


def test_oversized_or_mismatched_upload_is_refused(hall: RunningHall) -> None:
    ada = sign_in_headers(hall, ADA)
    path = propose_with_files(hall, ADA, ada, 5)
    response = send_request(hall, "PUT", f"{path}/2", **ada, content_length=str(MAX_ATTACHMENT + 65))
    assert (response.status, response.json["rule"]) == (413, "size")
    response = send_request(hall, "PUT", f"{path}/2", encode_upload(b"other"), **ada)
    assert response.status == 400, "it is not the one that was signed"


def test_files_of_a_member_cannot_exceed_the_members_share(hall: RunningHall) -> None:
    # This charter allows 32 MiB.
    with pytest.raises(Refused, match="Your files take up all the space"):
        propose_with_files(hall, ADA, sign_in_headers(hall, ADA), MAX_ATTACHMENT, MAX_ATTACHMENT)


def test_member_can_upload_only_one_file_at_a_time(hall: RunningHall) -> None:
    ben, ada = sign_in_headers(hall, BEN), sign_in_headers(hall, ADA)
    path, other = propose_with_files(hall, BEN, ben, b"first", b"second"), propose_with_files(hall, ADA, ada, b"hers")
    data = encode_upload(b"first")
    sending = open_connection(hall)
    sending.putrequest("PUT", f"{path}/2", skip_host=True)
    for name, value in {**ben, "host": hall.url.partition("://")[2], "content-length": str(len(data))}.items():
        sending.putheader(name, value)
    sending.endheaders()
    # Until the hall has started on the first file, the second one is refused for another reason: its content.
    others = (send_request(hall, "PUT", f"{path}/3", encode_upload(b"no such file"), **ben) for _ in range(100))
    assert any(other.json["rule"] == "upload" for other in others)
    assert send_request(hall, "PUT", f"{other}/2", encode_upload(b"hers"), **ada).status == 200
    sending.send(data)
    assert sending.getresponse().status == 200
    sending.close()
    assert send_request(hall, "PUT", f"{path}/3", encode_upload(b"second"), **ben).status == 200


def test_page_does_not_send_an_oversized_file(phones: Phones) -> None:
    phone = phones.of(BEN)
    phone.goto(f"{phone.url}/new?what=proposal")
    phone.get_by_label("What should happen?").fill("A film night")
    phone.get_by_label("The text").fill("Mine from the river.")
    phone.get_by_label("Pictures or other files").evaluate("""(input) => {
      const chosen = new DataTransfer();
      chosen.items.add(new File([new Uint8Array(17 << 20)], "film.mov", { type: "video/quicktime" }));
      input.files = chosen.files;
    }""")
    sent: list[Request] = []
    phone.on("request", lambda request: sent.append(request) if request.method != "GET" else None)
    phone.get_by_role("button", name="Preview").last.click()
    expect(phone.get_by_text("The limit is 16 MB.")).to_be_visible()
    assert sent == []
