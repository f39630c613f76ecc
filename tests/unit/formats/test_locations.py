"""A file loses its photos' positions, passes unchanged, or is refused: alike in Python and in the pages' script."""

import gzip
import shutil
import zlib
from base64 import a85encode, b64decode, b64encode, encodebytes
from contextlib import suppress
from io import BytesIO
from pathlib import Path
from zipfile import ZIP_BZIP2, ZIP_STORED, ZipFile, ZipInfo

import pytest
from hypothesis import given
from hypothesis import strategies as st
from PIL import Image

from folkmoot.errors import Refused
from folkmoot.formats.locations.cleaning import strip_location
from folkmoot.formats.locations.unpacking import MAX_BYTES, MAX_DEPTH, MAX_PARTS
from tests.support.files.located_files import LATITUDE, build_photo, embed_in_pdf, pack, unpack
from tests.support.files.office_documents import build_docx, build_pdf
from tests.support.pages.proof_checker import run_with_scripts
from tests.unit.formats.test_video_metadata import make_box, make_fragmented, make_track, make_video

PHOTO = build_photo()
PLAIN_PHOTO = build_photo(has_position=False)
XMP = b'<rdf:Description exif:GPSLatitude="52,31.28N"/>'
FLATE_PHOTO = "/Subtype/Image/Filter[/FlateDecode/DCTDecode]"
ASCII_PHOTO = "/Subtype/Image/Filter[/ASCII85Decode/DCTDecode]"
ATTACHED = "/Type/EmbeddedFile/Filter/FlateDecode"
ENCRYPTED = bytes(range(256))
ODT = pack(
    {
        "mimetype": b"application/vnd.oasis.opendocument.text",
        "Pictures/": b"",
        "Pictures/Tür.jpg": PHOTO,
        "Pictures/b.png": build_photo("PNG"),
        "Pictures/c": build_photo("WEBP"),
        "Pictures/plain.jpg": PLAIN_PHOTO,
        "content.xml": b"<text/>",
    }
)


def nest(data: bytes, levels: int) -> bytes:
    return nest(pack({"inner": data}), levels - 1) if levels else data


def change_entry(archive: bytes, offset: int, value: bytes) -> bytes:
    """Overwrite a field of the first entry in a ZIP file's directory."""
    at = archive.index(b"PK\x01\x02") + offset
    return archive[:at] + value + archive[at + len(value) :]


def pack_in_code_page(encoding: str) -> bytes:
    """Return a ZIP file with a photo whose name lacks the flag for UTF-8, and is repeated in Info-ZIP's field."""
    name = "Дом.jpg".encode(encoding)
    header = ZipInfo("-" * len(name))
    field = b"\x01" + zlib.crc32(name).to_bytes(4, "little") + "Дом.jpg".encode()
    header.extra = b"up" + len(field).to_bytes(2, "little") + field
    data = BytesIO()
    with ZipFile(data, "w") as archive:
        archive.writestr(header, PHOTO)
    return data.getvalue().replace(header.filename.encode(), name)


def list_names(data: bytes) -> list[tuple[str, int, bytes]]:
    with ZipFile(BytesIO(data)) as archive:
        return [(part.orig_filename, part.flag_bits, part.extra) for part in archive.infolist()]


def make_phone_video(outer: str, inner: str, *handlers: bytes) -> bytes:
    """Return a video with a position, and with boxes of these types in the file and in each track."""
    extras = [make_box(kind.encode(), bytes(4)) for kind in inner.split()]
    tracks = [make_box(b"trak", *extras, make_track(handler, [], [])[8:]) for handler in handlers]
    movie = make_box(b"moov", make_box(b"mvhd"), *tracks, make_box(b"meta", b"quicktime.location.ISO6709"))
    return b"".join(make_box(kind.encode(), bytes(4)) for kind in outer.split()) + movie


CLEANED = {
    "odt": ODT,
    "stored": pack({"a.jpg": PHOTO}, ZIP_STORED),
    "old code page": pack_in_code_page("cp866"),
    "nested": nest(PHOTO, MAX_DEPTH),
    "slides with a video": pack({"ppt/media/a.mp4": make_video()}),
    **{form: build_photo(form) for form in ("JPEG", "PNG", "WEBP")},
    **{handler: make_video(handler.encode()) for handler in ("meta", "soun", "text", "sbtl", "subt")},
    "iPhone": make_phone_video("ftyp wide mdat", "tkhd tapt edts tref meta", b"vide", b"soun", b"auxv", b"meta"),
    "Android": make_phone_video("ftyp free mdat sefd", "tkhd edts udta", b"vide", b"soun", b"meta"),
    "WhatsApp": make_phone_video("ftyp beam loop mdat", "tkhd", b"vide", b"soun"),
    "position in padding": make_fragmented(b"vide") + make_box(b"free", b"5231.28N"),
    "video without offsets": make_video().replace(b"stco", b"stcx"),
}
UNCHANGED = {
    "empty": b"",
    "text that begins like a video": "The free café".encode("cp1252"),
    "UTF-16": "Rent".encode("utf-16"),
    "bank statement": b"\x01{1:F01}{4:\r\n:20:Rent\r\n-}\x03",
    "docx": build_docx("<w:p/>"),
    "fonts and settings": pack({"word/fonts/font1.odttf": ENCRYPTED, "xl/printerSettings1.bin": ENCRYPTED}),
    "signed": pack({"_xmlsignatures/sig1.xml": b"<s/>", "a.jpg": PLAIN_PHOTO}),
    "invoice": build_pdf([["Flour", "12.34"]]),
    "scan": embed_in_pdf(PLAIN_PHOTO),
    "compressed scan": embed_in_pdf(zlib.compress(PLAIN_PHOTO), FLATE_PHOTO),
    "scan in ASCII": embed_in_pdf(a85encode(PLAIN_PHOTO, wrapcol=70) + b"~>", ASCII_PHOTO),
    "electronic invoice": embed_in_pdf(zlib.compress(b"<Invoice/>"), ATTACHED),
    "encrypted invoice": embed_in_pdf(ENCRYPTED, "/Filter/FlateDecode"),
    "email": b"Subject: Roof\n\n" + encodebytes(PLAIN_PHOTO),
    "TIFF": build_photo("TIFF", has_position=False),
    "old Word": b"\xd0\xcf\x11\xe0\0" + PLAIN_PHOTO,
    "video in fragments": make_fragmented(b"vide"),
}
REFUSED = {
    "file-place": {
        "PDF": embed_in_pdf(PHOTO),
        "compressed": embed_in_pdf(zlib.compress(PHOTO), FLATE_PHOTO),
        "ASCII": embed_in_pdf(a85encode(PHOTO) + b"~>", ASCII_PHOTO),
        "XMP": embed_in_pdf(zlib.compress(XMP), "/Type/Metadata/Filter/FlateDecode"),
        "attached document": embed_in_pdf(zlib.compress(ODT), ATTACHED),
        "encrypted photo": embed_in_pdf(ENCRYPTED),
        "encrypted attachment": embed_in_pdf(ENCRYPTED, ATTACHED),
        "PDF in ZIP": pack({"a.pdf": embed_in_pdf(PHOTO)}),
        "signed docx": pack({"_xmlsignatures/sig1.xml": b"<s/>", "a.jpg": PHOTO}),
        "signed odt": pack({"META-INF/documentsignatures.xml": b"<s/>", "a.jpg": PHOTO}),
        "encrypted ZIP": change_entry(pack({"a.txt": b"a"}), 8, b"\x01"),
        "encrypted odt": pack({"content.xml": ENCRYPTED}),
        "encrypted docx": b"\xd0\xcf\x11\xe0" + "EncryptedPackage".encode("utf-16-le"),
        "bzip2": pack({"a.txt": b"a"}, ZIP_BZIP2),
        "cut off": ODT[:-30],
        "understated size": change_entry(pack({"a.txt": b"a" * 1_000_000}), 24, bytes([9, 0, 0, 0])),
        "HEIC in ZIP": pack({"a.heic": b"\0\0\0\x18ftypheic"}),
        "email": b"Subject: Roof\n\n" + encodebytes(PHOTO),
        "drawing": b'<image href="data:image/jpeg;base64,%b"/>' % encodebytes(PHOTO).replace(b"\n", b"&#10;"),
        "contact": b"PHOTO;ENCODING=b;TYPE=JPEG:" + encodebytes(PHOTO),
        "RTF": b"{\\rtf1{\\pict\\jpegblip %b}}" % PHOTO.hex().encode(),
        "TIFF": build_photo("TIFF"),
        "old Word": b"\xd0\xcf\x11\xe0" + PHOTO,
        "gzip": gzip.compress(PHOTO),
        "WebM": b"\x1a\x45\xdf\xa3\x01\0",
        "dashcam": make_video() + make_box(b"mdat", b"$GPRMC,120000,A,5231.28,N"),
        "unknown box": make_video() + make_box(b"gps0", b"5231.28N"),
        "unknown box in the movie": make_video().replace(b"udta", b"gps "),
        "unknown box in a track": make_phone_video("ftyp mdat", "tkhd gpsd", b"vide"),
        "unknown track": make_video(b"gpsd"),
    },
    "file-unchecked": {
        "large": change_entry(pack({"a.txt": b"a"}), 24, (MAX_BYTES + 1).to_bytes(4, "little")),
        "large PDF": embed_in_pdf(zlib.compress(bytes(MAX_BYTES + 1), 1), "/Filter/FlateDecode"),
        "video that repeats its samples": make_box(b"moov", make_track(b"meta", [0, 0], [60, 60, 120])),
        "deep": nest(b"a", MAX_DEPTH + 1),
        "many": pack(dict.fromkeys(map(str, range(MAX_PARTS + 1)), b""), ZIP_STORED),
    },
    "picture-place": {"HEIC": b"\0\0\0\x18ftypheic"},
    "picture-damaged": {"cut off": PHOTO[:-2]},
    "film-place": {"cut off": make_video()[:-30], "subtitles in fragments": make_fragmented(b"sbtl")},
}
RUNNER = """
import { stripLocation } from "./file_locations.js";
const results = [];
for (const file of JSON.parse(process.getBuiltinModule("fs").readFileSync(0, "utf8"))) {
  let rule = null;
  const data = await stripLocation(Buffer.from(file, "base64"), (found) => (rule = found));
  results.push([rule, Buffer.from(data).toString("base64")]);
}
console.log(JSON.stringify(results));
"""


def unpack_deeply(data: bytes) -> object:
    is_zip = data.startswith(b"PK")
    return [(name, unpack_deeply(part)) for name, part in unpack(data).items()] if is_zip else data


def test_a_document_loses_only_the_positions_of_its_photos() -> None:
    cleaned = strip_location(ODT)
    assert cleaned[30:].startswith(b"mimetypeapplication/vnd.oasis"), "this tells programs the format"
    before = unpack(ODT)
    after = unpack(cleaned)
    assert list(after) == list(before)
    changed = [name for name in before if before[name] != after[name]]
    assert changed == ["Pictures/Tür.jpg", "Pictures/b.png", "Pictures/c"]
    for name in changed:
        assert LATITUDE in before[name]
        assert LATITUDE not in after[name]
        assert Image.open(BytesIO(after[name])).tobytes() == Image.open(BytesIO(before[name])).tobytes()
    assert Image.open(BytesIO(after[changed[0]])).getexif()[0x0112] == 6, "which side is up"


@pytest.mark.parametrize("encoding", ["utf-8", "cp866", "shift_jis"])
def test_a_name_keeps_its_bytes_in_any_code_page(encoding: str) -> None:
    original = pack_in_code_page(encoding)
    assert list_names(strip_location(original)) == list_names(original)


def test_what_can_be_cleaned_is_cleaned_even_if_a_position_is_allowed() -> None:
    for name, data in CLEANED.items():
        assert strip_location(data, allow_location=True) == strip_location(data) != data, name


def test_files_without_a_position_pass_unchanged() -> None:
    for name, data in UNCHANGED.items():
        assert strip_location(data) == data, name


@pytest.mark.parametrize(("rule", "name"), [(rule, name) for rule, files in REFUSED.items() for name in files])
def test_a_file_that_may_keep_a_position_is_refused_unless_that_is_allowed(rule: str, name: str) -> None:
    data = REFUSED[rule][name]
    with pytest.raises(Refused) as caught:
        strip_location(data)
    assert caught.value.rule == rule
    assert strip_location(data, allow_location=True) == data


@given(st.integers(0, len(ODT)), st.integers(0, 255))
def test_a_damaged_document_is_refused_or_loses_its_positions(at: int, byte: int) -> None:
    with suppress(Refused):
        parts = unpack(strip_location(ODT[:at] + bytes([byte]) + ODT[at + 1 :]))
        assert not any(LATITUDE in part for part in parts.values())


@pytest.mark.skipif(shutil.which("node") is None, reason="`node` is not installed")
def test_the_pages_script_treats_each_file_as_python_does(tmp_path: Path) -> None:
    cases = [(None, name, data) for name, data in [*CLEANED.items(), *UNCHANGED.items()]]
    cases += [(rule, name, data) for rule, files in REFUSED.items() for name, data in files.items()]
    results = run_with_scripts(tmp_path, RUNNER, [b64encode(data).decode() for _, _, data in cases])
    for (rule, name, data), (found, text) in zip(cases, results, strict=True):
        assert found == rule, name
        expected = data if rule else strip_location(data)
        if expected == data:
            assert b64decode(text) == data, name
        else:
            assert unpack_deeply(b64decode(text)) == unpack_deeply(expected), name
            if expected.startswith(b"PK"):
                assert list_names(b64decode(text)) == list_names(expected), name
    assert b64decode(results[0][1])[30:].startswith(b"mimetypeapplication/vnd.oasis")
