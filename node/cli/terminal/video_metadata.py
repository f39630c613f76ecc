"""Blank out the location and other metadata in videos from phones, cameras and drones.

Such a file (ISO/IEC 14496-12, and QuickTime before it) is a sequence of boxes, each with its size and type. Boxes refer
to positions in the file, so no data may move: what is removed stays as empty space.
"""

from collections.abc import Iterator
from typing import Final, NamedTuple

from node.errors import Refused

_FIRST_BOXES: Final = frozenset({b"ftyp", b"moov", b"mdat", b"wide", b"free", b"skip", b"pnot"})
"""The types of box with which a video can begin."""
_TEXT_BOXES: Final = frozenset({b"udta", b"meta", b"uuid"})
"""Boxes with text about a video or one of its tracks, such as the place, the author and the device."""
_CLEAR: Final = b"\0"


class _Box(NamedTuple):
    kind: bytes
    at: int
    inside: int
    end: int


def is_video(data: bytes) -> bool:
    """Return whether the data is a video or a sound recording as phones save them."""
    return data[4:8] in _FIRST_BOXES


def strip_video_location(data: bytes) -> bytes:
    """Return an MP4 or QuickTime video with its metadata and sensor tracks, such as GPS positions, blanked out.

    Raise `Refused` if the file is damaged, since the metadata could then not be found.
    """
    film = bytearray(data)
    for box in _list_boxes(film, 0, len(film)):
        if box.kind == b"moov":
            _clear_text(film, box)
            for track in _list_boxes(film, box.inside, box.end):
                if track.kind == b"trak":
                    _clear_text(film, track)
                    _clear_measurements(film, track)
        elif box.kind in _TEXT_BOXES:
            _clear(film, box)
    return bytes(film)


def _list_boxes(video: bytearray, at: int, end: int) -> Iterator[_Box]:
    while at + 8 <= end:
        size, inside = int.from_bytes(video[at : at + 4]), at + 8
        if size == 1:
            size, inside = int.from_bytes(video[at + 8 : at + 16]), at + 16
        size = size or end - at  # the last box may leave out its size
        if at + size > end or inside > at + size:
            raise Refused(
                "film-place",
                "This video is damaged, and may reveal to everyone where it was taken. Save it again, and attach the new file.",
            )
        yield _Box(bytes(video[at + 4 : at + 8]), at, inside, at + size)
        at += size


def _clear(video: bytearray, box: _Box) -> None:
    video[box.at + 4 : box.at + 8] = b"free"
    video[box.inside : box.end] = _CLEAR * (box.end - box.inside)


def _clear_text(video: bytearray, box: _Box) -> None:
    for one in _list_boxes(video, box.inside, box.end):
        if one.kind in _TEXT_BOXES:
            _clear(video, one)


def _clear_measurements(video: bytearray, track: _Box) -> None:
    """Blank out a track of an MP4 video if it contains sensor data, since some cameras record GPS positions there."""
    media = _find_box(video, track, b"mdia")
    handler = media and _find_box(video, media, b"hdlr")
    if media is None or handler is None or video[handler.inside + 8 : handler.inside + 12] != b"meta":
        return
    found = _find_box(video, media, b"minf")
    table = found and _find_box(video, found, b"stbl")
    if table is not None:
        for at, size in _list_samples(video, table):
            video[at : at + size] = _CLEAR * len(video[at : at + size])
    _clear(video, track)


def _find_box(video: bytearray, box: _Box, kind: bytes) -> _Box | None:
    return next((one for one in _list_boxes(video, box.inside, box.end) if one.kind == kind), None)


def _list_samples(video: bytearray, table: _Box) -> Iterator[tuple[int, int]]:
    """Yield `(offset, size)` in bytes for each sample of an MP4 track, such as one frame or one sensor reading.

    table: the part of the file (box) that lists the track's samples.
    """
    parts = {one.kind: _read_numbers(video, one) for one in _list_boxes(video, table.inside, table.end)}
    each, count, *sizes = [*parts.get(b"stsz", []), 0, 0]
    groups = parts.get(b"stsc", [0])[1:]
    places = parts.get(b"stco", [0])[1:]
    if b"co64" in parts:
        wide = parts[b"co64"][1:]
        places = [(high << 32) + low for high, low in zip(wide[::2], wide[1::2], strict=False)]
    first, many = groups[::3], groups[1::3]
    count = count if each else min(count, len(sizes))
    sample = group = 0
    for number, at in enumerate(places, 1):
        while group + 1 < len(first) and first[group + 1] <= number:
            group += 1
        for _ in range(min(many[group], count - sample) if group < len(many) else 0):
            size = each or sizes[sample]
            if at + size > len(video):
                return
            yield at, size
            at, sample = at + size, sample + 1  # the next sample follows directly


def _read_numbers(video: bytearray, box: _Box) -> list[int]:
    """Return the content of an MP4 box, such as a table of sample sizes, as 32-bit big-endian numbers.

    The first four bytes, which are the box's version and flags, are skipped.
    """
    data = video[box.inside + 4 : box.end]
    return [int.from_bytes(data[place : place + 4]) for place in range(0, len(data) - 3, 4)]
