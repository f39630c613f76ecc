"""Tests of files that `moot` commands write and read."""

import codecs
from pathlib import Path

import click
import pytest
from click.testing import CliRunner

from folkmoot.cli.terminal.output_files import check_new_file, force_option, write_file
from folkmoot.cli.terminal.text_options import unify_line_ends
from folkmoot.errors import Refused
from folkmoot.support.text_decoding import decode_text
from folkmoot_protocol.errors import Malformed


@click.command()
@click.argument("file")
@force_option
def save(file: str) -> None:
    write_file(file, [b"new ", b"words"])


def test_a_file_is_replaced_only_on_request(tmp_path: Path) -> None:
    file = tmp_path / "mine"
    file.write_text("My only copy")
    refused = CliRunner().invoke(save, [str(file)]).exception
    assert isinstance(refused, Refused)
    assert refused.rule == "file-there"
    assert file.read_text() == "My only copy"
    assert CliRunner().invoke(save, [str(file), "--force"]).exit_code == 0
    assert file.read_text() == "new words"
    assert list(tmp_path.iterdir()) == [file]


def test_files_without_content_are_overwritten(tmp_path: Path) -> None:
    empty = tmp_path / "made-by-mktemp"
    empty.touch()
    assert write_file(empty, b"words") == len(b"words")
    assert write_file("/dev/null", b"words") == len(b"words")
    assert not Path("/dev/null").is_file()
    check_new_file(None, tmp_path / "nothing", tmp_path)


def test_a_file_that_cannot_be_written_is_reported(tmp_path: Path) -> None:
    with pytest.raises(Refused, match="cannot be written"):
        write_file(tmp_path / "no" / "folder", b"")


@pytest.mark.parametrize(
    "data",
    [
        "Zoë\nund Jörg\n".encode(),
        "Zoë\r\nund Jörg\r\n".encode("utf-8-sig"),
        codecs.BOM_UTF16_LE + "Zoë\r\nund Jörg\r\n".encode("utf-16-le"),
        codecs.BOM_UTF16_BE + "Zoë\rund Jörg\r".encode("utf-16-be"),
    ],
)
def test_encodings_and_line_endings_are_normalized(data: bytes) -> None:
    assert unify_line_ends(decode_text(data)) == "Zoë\nund Jörg\n"


def test_binary_data_is_not_decoded_as_text() -> None:
    for data in (b"Z\xf6e", codecs.BOM_UTF16_LE + b"\x00\xd8"):
        with pytest.raises(Malformed):
            decode_text(data)
