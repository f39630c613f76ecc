"""Tests of what differs on members' computers: host names, text files, paths, limits, authorities and proxies."""

import io
import json
import os
import resource
import socket
from codecs import BOM_UTF8
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from types import SimpleNamespace

import psutil
import pytest

from folkmoot.cli.terminal.passphrase import ask_passphrase, choose_passphrase
from folkmoot.client import process_of, start, stop
from folkmoot.engine.home.config import Config, load_config
from folkmoot.engine.home.keystore import HashingCost, Keystore
from folkmoot.engine.home.program_keys import read_key_file
from folkmoot.errors import Refused
from folkmoot.formats.i18n import languages
from folkmoot.runtime.maintenance import backup_encryption
from folkmoot.runtime.maintenance.gate_setup import parse_gate_domain
from folkmoot.support import system
from folkmoot.support.hall_requests import parse_hall_origin, post_to_hall
from folkmoot.support.tls import create_verifying_context
from folkmoot.web.notifications.chat_connection import parse_origin


@pytest.mark.parametrize(
    ("typed", "name"),
    [
        ("MÜHLE.test", "xn--mhle-0ra.test"),
        ("mu\u0308hle\u3002test", "xn--mhle-0ra.test"),
        ("straße.test", "xn--strae-oqa.test"),
        ("пример.рф", "xn--e1afmkfd.xn--p1ai"),
        ("☃.test", "xn--n3h.test"),
    ],
)
def test_host_names_are_converted_as_in_browsers(typed: str, name: str, tmp_path: Path) -> None:
    assert parse_hall_origin(f"{typed}:8443/c/ü") == f"https://{name}:8443"
    assert parse_origin(f"https://{typed}/hook", ()) == f"https://{name}"
    assert parse_gate_domain(Config(tmp_path), f"*.{typed}") == name
    text = 'hall = "H:8443"\nannounce = ["/dns/H/tcp/1"]\nmail_server = "smtps://a:ü@H"\nmail_from = "a@H"'
    Config(tmp_path).settings_path.write_text(text.replace("H", typed), "utf-8")
    settings = load_config(tmp_path).settings
    assert (settings.hall, settings.announce) == (f"{name}:8443", (f"/dns/{name}/tcp/1",))
    assert (settings.mail_server, settings.mail_from) == (f"smtps://a:ü@{name}", f"a@{name}")


@pytest.mark.parametrize("typed", ["a\u2100b.test", "a%2Fb.test", "a%EF%BC%A0b.test", "\ufffd.test", "ü" * 300])
def test_a_name_without_an_ascii_form_is_refused(typed: str) -> None:
    with pytest.raises(Refused, match="not the address of a hall"):
        parse_hall_origin(typed)


def test_a_byte_order_mark_is_no_part_of_a_new_passphrase(tmp_path: Path) -> None:
    (tmp_path / "lines").write_bytes("\ufeffwords\r\n\ufeff\r\n".encode() + "words".encode("utf-16"))
    with (tmp_path / "lines").open("rb") as file:
        assert choose_passphrase("?", file.fileno()) == b"words"
        for reason in ("is empty", "Save it as UTF-8"):
            with pytest.raises(Refused, match=reason):
                choose_passphrase("?", file.fileno())


@pytest.mark.parametrize("locked_with", [BOM_UTF8 + b"words", BOM_UTF8 * 2 + b"words", BOM_UTF8])
def test_what_was_locked_with_a_mark_opens(locked_with: bytes, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "line").write_bytes(locked_with)
    with (tmp_path / "line").open("rb") as file:
        passphrase = ask_passphrase("?", file.fileno())
    keystore = Keystore(tmp_path / "people", cost=HashingCost(1, 8192))
    keystore.create("ana", locked_with)
    assert keystore.unlock("ana", passphrase) == keystore.unlock("ana", locked_with)
    monkeypatch.setattr(backup_encryption, "WORK_FACTOR", 2)
    writer = backup_encryption.EncryptingWriter(backup := io.BytesIO(), locked_with)
    writer.write(b"minutes")
    writer.finish()
    assert backup_encryption.DecryptingReader(io.BytesIO(backup.getvalue()), passphrase, "backup").read() == b"minutes"


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
def test_a_program_key_from_powershell_is_read(encoding: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("HOME", str(tmp_path))
    (tmp_path / "key").write_text(json.dumps({"name": "bot", "council": "", "seed": "0" * 64, "kinds": None}), encoding)
    assert read_key_file("~/key").name == "bot"


@pytest.mark.parametrize("path", ["~/moot", "$HOME/moot", "${HOME}/moot"])
def test_a_home_is_expanded_unless_it_exists(path: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("HOME", str(tmp_path / "ana"))
    monkeypatch.setenv("MOOT_HOME", path)
    assert load_config().home == load_config(Path(path)).home == tmp_path / "ana" / "moot"
    (tmp_path / path).mkdir(parents=True)
    assert load_config().home == tmp_path / path


def test_catalogues_may_have_windows_line_ends(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    codes = languages.list_languages()[1:]
    for code in codes:
        (tmp_path / f"{code}.po").write_text(f'\nmsgid "Yes"\nmsgstr "{code}"\n', newline="\r\n")
    monkeypatch.setattr(languages, "CATALOGUES", tmp_path)
    assert languages.list_translations("Yes") == ["Yes", *codes]


@pytest.mark.slow
def test_a_node_leaves_the_folder_and_file_limit_of_its_shell(tmp_path: Path) -> None:
    config, limits = Config(tmp_path), resource.getrlimit(resource.RLIMIT_NOFILE)
    config.settings_path.write_text('listen = ["/ip4/127.0.0.1/tcp/0"]\nmdns = false\napi_port = 0\nhall_port = 0\n')
    resource.setrlimit(resource.RLIMIT_NOFILE, (1000, limits[1]))
    try:
        start(config)
    finally:
        resource.setrlimit(resource.RLIMIT_NOFILE, limits)
    try:
        node = psutil.Process(process_of(config))
        assert tmp_path.samefile(node.cwd())
        if psutil.LINUX:  # Other systems do not show the limits of another process.
            assert node.rlimit(resource.RLIMIT_NOFILE)[0] == min(4096, limits[1])
    finally:
        stop(config)


@pytest.mark.parametrize(
    ("platform", "chosen", "is_added"),
    [("win32", "", True), ("darwin", "", True), ("linux", "", False), ("win32", os.devnull, False)],
)
def test_authorities_are_added_only_where_some_may_be_missing(
    platform: str, chosen: str, is_added: bool, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("SSL_CERT_FILE", chosen)  # Even an empty value hides the system's own list from OpenSSL.
    monkeypatch.setenv("SSL_CERT_DIR", "")
    monkeypatch.setattr(system, "sys", SimpleNamespace(platform=platform))
    assert ("ISRG Root X1" in str(create_verifying_context().get_ca_certs())) == is_added


def test_an_unreachable_hall_is_tried_through_the_proxy(monkeypatch: pytest.MonkeyPatch) -> None:
    def refuse_tunnel() -> bytes:
        with proxy.accept()[0] as client, client.makefile("rb") as stream:
            request = b"".join(iter(stream.readline, b"\r\n"))
            client.sendall(b"HTTP/1.1 403 Not today\r\n\r\n")
        return request

    with socket.create_server(("127.0.0.1", 0)) as proxy, socket.socket() as closed, ThreadPoolExecutor() as pool:
        proxy.settimeout(60)
        closed.bind(("127.0.0.1", 0))
        hall, request = f"127.0.0.1:{closed.getsockname()[1]}", pool.submit(refuse_tunnel)
        monkeypatch.setenv("https_proxy", f"http://ana:a%40b@127.0.0.1:{proxy.getsockname()[1]}")
        monkeypatch.setenv("no_proxy", "")
        with pytest.raises(Refused, match="403 Not today"):
            post_to_hall(f"https://{hall}", "/", {})
        assert request.result().startswith(f"CONNECT {hall} ".encode())
        assert b"Proxy-Authorization: Basic YW5hOmFAYg==" in request.result()
        monkeypatch.setenv("no_proxy", "127.0.0.1")
        with pytest.raises(Refused, match="Connection refused"):
            post_to_hall(f"https://{hall}", "/", {})
