"""Tests: the texts and locations that a camera adds to a video are removed before it is attached to an operation."""

from contextlib import suppress

import pytest
from hypothesis import given
from hypothesis import strategies as st

from folkmoot.errors import Refused
from folkmoot.formats.locations.cleaning import strip_location

PLACE = b"+52.5200+013.4050/"


def make_box(kind: bytes, *inside: bytes) -> bytes:
    data = b"".join(inside)
    return (8 + len(data)).to_bytes(4) + kind + data


def make_table(kind: bytes, *numbers: int) -> bytes:
    return make_box(kind, bytes(4), *(one.to_bytes(4) for one in numbers))


def make_track(handler: bytes, offsets: list[int], sizes: list[int]) -> bytes:
    """Return a track of a film file whose samples are in two chunks: two samples in the first, one in the second.

    handler: the type of the track. offsets: the offsets of the chunks. sizes: the sizes of the samples.
    """
    samples = make_box(
        b"stbl",
        make_table(b"stsz", 0, 3, *sizes),
        make_table(b"stsc", 2, 1, 2, 1, 2, 1, 1),
        make_table(b"stco", 2, *offsets),
    )
    return make_box(
        b"trak", make_box(b"mdia", make_box(b"hdlr", bytes(8), handler, bytes(12)), make_box(b"minf", samples))
    )


def make_video(handler: bytes = b"meta") -> bytes:
    """Return a video file whose second track contains the camera's location three times.

    handler: the type of that track.
    """
    header, pictures = make_box(b"ftyp", b"isom"), b"PICTURES"
    at = len(header) + 8 + len(pictures)
    measured = PLACE + PLACE[:4] + b"MORE PICTURES" + PLACE
    offsets = [at, at + len(PLACE) + 4 + 13]
    user_data = make_box(b"udta", make_box(b"\xa9xyz", PLACE))
    tracks = make_track(b"vide", [at - 8, at - 8], [1, 1, 1]), make_track(handler, offsets, [len(PLACE), 4, len(PLACE)])
    return (
        header
        + make_box(b"mdat", pictures, measured)
        + make_box(b"moov", *tracks, user_data)
        + make_box(b"uuid", PLACE)
    )


@pytest.mark.parametrize("handler", [b"meta", b"text", b"sbtl", b"subt"])
def test_the_location_is_blanked_and_the_frames_keep_their_offsets(handler: bytes) -> None:
    data = make_video(handler)
    stripped = strip_location(data)
    assert data.count(PLACE) == 4
    assert (PLACE[:4] in stripped, len(stripped)) == (False, len(data))
    assert [stripped.index(one) for one in (b"PICTURES", b"MORE PICTURES")] == [
        data.index(b"PICTURES"),
        data.index(b"MORE"),
    ]
    assert strip_location(make_video(b"soun")).count(PLACE) == 2, "sound is no measurement"


def make_fragmented(handler: bytes) -> bytes:
    movie = make_box(b"moov", make_track(handler, [], []), make_box(b"mvex"))
    return make_box(b"ftyp", b"isom") + movie + make_box(b"moof") + make_box(b"mdat", PLACE)


def test_a_video_in_fragments_is_refused_only_if_it_has_subtitles_or_sensor_data() -> None:
    assert strip_location(make_fragmented(b"vide")) == make_fragmented(b"vide")
    with pytest.raises(Refused, match="where it was taken"):
        strip_location(make_fragmented(b"sbtl"))


@given(st.integers(4, 400), st.integers(0, 255))
def test_a_damaged_video_is_refused_or_keeps_its_length(cut: int, byte: int) -> None:
    data = make_video()
    with suppress(Refused):
        assert len(strip_location(data[:cut] + bytes([byte]) + data[cut + 1 :])) == len(data)
