"""Tests: the metadata that a camera adds to a picture is removed before it is attached to an operation."""

from contextlib import suppress
from io import BytesIO

import pytest
from hypothesis import given
from hypothesis import strategies as st
from PIL import Image

from folkmoot.errors import Refused
from folkmoot.formats.locations.cleaning import strip_location

PLACE = "Lindenweg 7"


def make_photo(file_format: str, orientation: int = 6) -> bytes:
    """Return a picture with a red and a blue half, with a description and a location in its metadata.

    orientation: the Exif code for how the camera was held.
    """
    picture, exif, out = Image.new("RGB", (40, 20), "red"), Image.Exif(), BytesIO()
    picture.paste("blue", (20, 0, 40, 20))
    exif[0x010E] = PLACE
    exif[0x0112] = orientation
    exif.get_ifd(0x8825)[29] = PLACE
    picture.save(out, file_format, exif=exif)
    return out.getvalue()


@pytest.mark.parametrize(("form", "held"), [("JPEG", 6), ("JPEG", 1), ("PNG", 1), ("WEBP", 1)])
def test_the_location_is_removed_and_the_pixels_are_unchanged(form: str, held: int) -> None:
    data = make_photo(form, held)
    assert PLACE.encode() in data
    stripped = strip_location(data)
    assert PLACE.encode() not in stripped
    before, after = Image.open(BytesIO(data)), Image.open(BytesIO(stripped))
    assert before.tobytes() == after.tobytes()
    assert after.getexif().get(0x0112, 1) == held, "which side is up"


def test_pictures_that_cannot_be_cleaned_are_refused_and_other_files_kept() -> None:
    with pytest.raises(Refused, match="Save it as a JPEG file"):
        strip_location(b"\x00\x00\x00\x18ftypheic" + PLACE.encode())
    assert strip_location(b"%PDF-1.7 bill") == b"%PDF-1.7 bill"


FILM = b"\x00\x00\x00\x18ftypmp42" + bytes(12) + b"\x00\x00\x00\x20moov" + b"+52.52+013.405/ what we said"
TRAILERS = {
    "Google, Xiaomi": FILM,
    "Samsung": b"\x00\x00\x30\x0a\x10\x00\x00\x00MotionPhoto_Data" + FILM + b"SEFH" + bytes(20) + b"SEFT",
    "Huawei": FILM + b"v2_f29      0:0           LIVE_1234",
    "a second picture, as for depth or brightness": make_photo("JPEG"),
}


@pytest.mark.parametrize("behind", TRAILERS.values(), ids=TRAILERS)
@pytest.mark.parametrize("progressive", [False, True])
def test_data_that_phones_append_to_a_picture_is_removed(behind: bytes, progressive: bool) -> None:
    out = BytesIO()
    picture = Image.effect_noise((64, 48), 90).convert("RGB")
    picture.save(out, "JPEG", progressive=progressive, icc_profile=b"colors", comment=PLACE)
    stripped = strip_location(out.getvalue() + behind)
    assert stripped.endswith(b"\xff\xd9")
    assert len(stripped) < len(out.getvalue())
    shown = Image.open(BytesIO(stripped))
    assert shown.tobytes() == Image.open(out).tobytes()
    assert shown.info["icc_profile"] == b"colors"


def test_the_cropped_part_of_a_screenshot_is_removed() -> None:
    data = make_photo("PNG")
    assert strip_location(data + data[8:]) == strip_location(data)


def test_a_truncated_picture_is_refused() -> None:
    with pytest.raises(Refused, match="damaged"):
        strip_location(make_photo("JPEG")[:-2] + FILM)


@pytest.mark.parametrize("form", ["JPEG", "PNG", "WEBP"])
def test_a_picture_that_ends_at_any_byte_is_cleaned_or_refused(form: str) -> None:
    data = make_photo(form)
    for length in range(12, len(data)):
        with suppress(Refused):
            assert PLACE.encode() not in strip_location(data[:length])


@given(st.binary(max_size=200), st.integers(0, 700), st.integers(0, 255))
def test_a_damaged_picture_is_cleaned_or_refused(rest: bytes, cut: int, byte: int) -> None:
    for data in (make_photo("JPEG"), make_photo("PNG"), make_photo("WEBP")):
        for damaged in (data[:cut] + bytes([byte]) + data[cut + 1 :] + rest, data[: cut + 8] + rest):
            with suppress(Refused):
                assert isinstance(strip_location(damaged), bytes)
