"""Blank out the location and other metadata in videos from phones, cameras and drones.

Such a file (ISO/IEC 14496-12, and QuickTime before it) is a sequence of boxes, each with its size and type. Boxes refer
to positions in the file, so no data may move: what is removed stays as empty space.
"""

from collections.abc import Iterator
from typing import Final, NamedTuple

from folkmoot.errors import Refused

from .unpacking import Allowance, build_refusal

_FIRST_BOXES: Final = frozenset({b"ftyp", b"moov", b"mdat", b"wide", b"free", b"skip", b"pnot"})
"""The types of box with which a video can begin."""
_TEXT_BOXES: Final = frozenset({b"udta", b"meta", b"uuid", b"sefd", b"free", b"skip"})
"""Boxes with text about a video or one of its tracks, such as the place, the author and the device.

`sefd` is Samsung's. `free` and `skip` are meant to be padding, but some dashcams write into them.
"""
_PLAIN_BOXES: Final = frozenset(
    b"ftyp moov mdat wide pnot pdin moof mfra sidx styp beam loop "
    b"mvhd iods mvex trak tkhd edts tref trgr tapt load mdia".split()
)
"""The other boxes that are known in a file, its `moov` or a track. `beam` and `loop` are WhatsApp's."""
_PLAIN_TRACKS: Final = frozenset({b"vide", b"auxv", b"soun", b"tmcd"})
"""The types of track with pictures, their depth, sound or time codes."""
_DATA_TRACKS: Final = frozenset({b"meta", b"text", b"sbtl", b"subt"})
"""The types of track with sensor data or subtitles, in which drones and dashcams record their position."""
_ZERO: Final = b"\0"
_REFUSAL: Final = (
    "This video is damaged, and may reveal to everyone where it was taken. Save it again, and attach the new file."
)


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

    Raise `Refused` if the file is damaged, has such a track in fragments, or has an unknown box or track, since not all
    could then be found.
    """
    video = bytearray(data)
    allowance = Allowance(size=len(data))  # Samples that overlap could take hours to blank out.
    _clear_text(video, _Box(b"", 0, 0, len(video)))
    for box in _list_boxes(video, 0, len(video)):
        if box.kind == b"moov":
            _clear_text(video, box)
            is_fragmented = _find_box(video, box, b"mvex") is not None
            for track in _list_boxes(video, box.inside, box.end):
                if track.kind == b"trak":
                    _clear_text(video, track)
                    _clear_sensor_track(video, track, is_fragmented, allowance)
    return bytes(video)


def _list_boxes(video: bytearray, offset: int, end: int) -> Iterator[_Box]:
    while offset + 8 <= end:
        size = int.from_bytes(video[offset : offset + 4])
        payload_start = offset + 8
        if size == 1:
            size = int.from_bytes(video[offset + 8 : offset + 16])
            payload_start = offset + 16
        size = size or end - offset  # the last box may leave out its size
        if offset + size > end or payload_start > offset + size:
            raise Refused("film-place", _REFUSAL)
        yield _Box(bytes(video[offset + 4 : offset + 8]), offset, payload_start, offset + size)
        offset += size


def _clear_box(video: bytearray, box: _Box) -> None:
    video[box.at + 4 : box.at + 8] = b"free"
    video[box.inside : box.end] = _ZERO * (box.end - box.inside)


def _clear_text(video: bytearray, box: _Box) -> None:
    for child in _list_boxes(video, box.inside, box.end):
        if child.kind in _TEXT_BOXES:
            _clear_box(video, child)
        elif child.kind not in _PLAIN_BOXES:
            raise build_refusal()


def _clear_sensor_track(video: bytearray, track: _Box, is_fragmented: bool, allowance: Allowance) -> None:
    """Blank out a track of an MP4 video if it contains sensor data or subtitles."""
    media = _find_box(video, track, b"mdia")
    handler = media and _find_box(video, media, b"hdlr")
    kind = handler and bytes(video[handler.inside + 8 : handler.inside + 12])
    if kind in _PLAIN_TRACKS:
        return
    if media is None or kind not in _DATA_TRACKS:
        raise build_refusal()
    if is_fragmented:  # The track's table omits the samples in later fragments.
        raise Refused("film-place", _REFUSAL)
    media_info = _find_box(video, media, b"minf")
    table = media_info and _find_box(video, media_info, b"stbl")
    if table is not None:
        for offset, size in _list_samples(video, table):
            allowance.spend(size, 0)
            video[offset : offset + size] = _ZERO * size
    _clear_box(video, track)


def _find_box(video: bytearray, box: _Box, kind: bytes) -> _Box | None:
    return next((child for child in _list_boxes(video, box.inside, box.end) if child.kind == kind), None)


def _list_samples(video: bytearray, table: _Box) -> Iterator[tuple[int, int]]:
    """Yield `(offset, size)` in bytes for each sample of an MP4 track, such as one frame or one sensor reading.

    table: the part of the file (box) that lists the track's samples.
    """
    tables = {box.kind: _read_numbers(video, box) for box in _list_boxes(video, table.inside, table.end)}
    fixed_size, count, *sizes = [*tables.get(b"stsz", []), 0, 0]
    runs = tables.get(b"stsc", [0])[1:]
    chunk_offsets = tables.get(b"stco", [0])[1:]
    if b"co64" in tables:
        halves = tables[b"co64"][1:]
        chunk_offsets = [(high << 32) + low for high, low in zip(halves[::2], halves[1::2], strict=False)]
    first_chunks = runs[::3]
    samples_per_chunk = runs[1::3]
    count = count if fixed_size else min(count, len(sizes))
    sample = run = 0
    for chunk, offset in enumerate(chunk_offsets, 1):
        while run + 1 < len(first_chunks) and first_chunks[run + 1] <= chunk:
            run += 1
        for _ in range(min(samples_per_chunk[run], count - sample) if run < len(samples_per_chunk) else 0):
            size = fixed_size or sizes[sample]
            if offset + size > len(video):
                return
            yield offset, size
            offset += size  # the next sample follows directly
            sample += 1


def _read_numbers(video: bytearray, box: _Box) -> list[int]:
    """Return the content of an MP4 box, such as a table of sample sizes, as 32-bit big-endian numbers.

    The first four bytes, which are the box's version and flags, are skipped.
    """
    data = video[box.inside + 4 : box.end]
    return [int.from_bytes(data[offset : offset + 4]) for offset in range(0, len(data) - 3, 4)]
