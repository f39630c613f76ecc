"""Turn the bytes of a file into text. No encoding is guessed, since a wrong guess changes people's names.

UTF-8, and UTF-16 with its byte order mark, are always read as such. For any other file, its user names the encoding.
"""

import codecs
import re
from collections.abc import Collection, Iterable, Iterator, Sequence
from contextlib import suppress
from hashlib import sha256
from itertools import islice
from typing import Final, NamedTuple

import webencodings

from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.text import replace_unprintable

UTF8: Final = "utf-8"
_OFFERED: Final = (
    *("windows-1252", "windows-1250", "windows-1254", "windows-1257", "iso-8859-15", "iso-8859-2"),
    *("cp850", "cp852", "cp857", "cp775", "mac-roman"),
    *("windows-1251", "cp866", "windows-1253", "cp737", "windows-1255", "cp862", "windows-1256", "cp720", "cp874"),
    *("gb18030", "cp950", "cp932", "cp949"),
)
_OFFERED_WITH_ZEROS: Final = ("utf-16-le", "utf-16-be")
_CHARACTER_SETS: Final = ("utf-8", "utf-16", "cp", "iso8859", "mac-", "koi8", "gb", "big5", "euc", "shift", "tis")
"""The beginnings of Python's names for encodings of files. Its other codecs unpack data, or interpret escapes."""
_CONTROL: Final = re.compile("[\x00\x80-\x9f]")
_NOT_ASCII: Final = re.compile(r"[^\x00-\x7f][^\r\n]{0,40}")
_LINE_END: Final = re.compile(r"\r\n?|\n")
_LEAD_LENGTH: Final = 20
_MAX_EXCERPTS: Final = 20_000


class EncodingPreview(NamedTuple):
    """One way to read a file.

    encoding: the value that chooses it. It names all encodings that give the same text, separated by commas.
    text: the first line that is not ASCII, and any later ones that tell this way from another. Long lines are cut.
    """

    encoding: str
    text: str


class UnknownEncoding(Malformed):
    """Raised if a text is not UTF-8, and no encoding that fits was named. `previews` can be empty.

    line: the first that is not UTF-8, counted from 1; 0 if no single line is at fault.
    """

    def __init__(self, previews: Sequence[EncodingPreview], line: int = 0) -> None:
        self.previews = previews
        self.line = line
        ways = "; ".join(f"{preview.encoding}: “{preview.text}”" for preview in previews)
        advice = f"Name the encoding in which it reads correctly: {ways}" if ways else "Save it again as UTF-8."
        super().__init__("file.encoding", f"{self.describe_cause('The file')}. {advice}")

    def describe_cause(self, name: str) -> str:
        """Say that the file with this name is not UTF-8, without a full stop."""
        return f"{name} is not UTF-8 text (line {self.line})" if self.line else f"{name} is not UTF-8 text"

    def __reduce__(self) -> tuple[type["UnknownEncoding"], tuple[Sequence[EncodingPreview], int]]:
        return UnknownEncoding, (self.previews, self.line)


def decode_text(data: bytes, encoding: str = UTF8) -> str:
    """Return the text of a file. Raise `UnknownEncoding` if someone has to choose, or `Malformed` if it is no text.

    encoding: for a file that is not UTF-8. If it names several, as a preview can, those that fit have to agree.
    """
    if (text := decode_unicode(data)) is not None:
        return text
    texts = {_decode_strictly(data, name) for name in split_encodings(encoding)}
    match [text for text in texts if text is not None]:
        case [text]:
            return text
    previews = _list_previews(data)
    if not previews and "\x00" in decode_loosely(data):
        raise Malformed(
            "file.binary",
            "This is not a text file. Use the table or the text itself, not an archive or a picture of it.",
        )
    valid, invalid, _ = decode_loosely(data).partition("\ufffd")
    raise UnknownEncoding(previews, len(_LINE_END.findall(valid)) + 1 if invalid else 0)


def decode_unicode(data: bytes) -> str | None:
    """Return a text that is UTF-8, or UTF-16 with its mark. Return None for anything else."""
    return _decode_strictly(data, UTF8)


def decode_loosely(data: bytes) -> str:
    """Decode a file in which only ASCII matters, such as a code in a greeting. Invalid bytes become U+FFFD."""
    return str(webencodings.decode(data, UTF8, "replace")[0])


def is_damaged_utf8(data: bytes) -> bool:
    """Return whether a text has invalid bytes, but at least as many UTF-8 letters, as when a letter was cut in two."""
    text = decode_loosely(data)
    not_ascii = len(text) - len(text.encode("ascii", "ignore"))
    return 0 < 2 * text.count("\ufffd") <= not_ascii


def find_other_reading(names: Iterable[str], known: Collection[str]) -> tuple[str, str] | None:
    """Return the first unknown name that is a `known` one in another encoding, and that one. None if there is none."""
    earlier = {form: name for name in known if not name.isascii() for form in _list_encoded_forms(name)}
    for name in names:
        if name not in known and (shared := _list_encoded_forms(name) & earlier.keys()):
            return name, earlier[min(shared)]
    return None


def _list_encoded_forms(text: str) -> set[bytes]:
    """Return a text in each offered encoding that can hold it. Two readings of the same bytes share one of these."""
    forms = set[bytes]()
    for name in _OFFERED:
        with suppress(UnicodeEncodeError):
            forms.add(text.encode(name))
    return forms


def check_shared_encoding(parts: Iterable[bytes], encoding: str) -> None:
    """Raise as `decode_text` does for texts from one source, so that one choice is right for all of them."""
    try:
        # The separator has two bytes, which keeps UTF-16 aligned.
        decode_text(b"\n\n".join(part for part in parts if decode_unicode(part) is None), encoding)
    except UnknownEncoding as error:
        raise UnknownEncoding(error.previews) from None  # Its line is not that of any one part.


def split_encodings(encoding: str) -> list[str]:
    """Return the names in a choice of encoding. Raise `Malformed` if one of them is unknown."""
    names = [name.strip() for name in encoding.split(",", len(_OFFERED))]
    for name in names:
        _find_encoding(name)
    return names


def _find_encoding(name: str) -> webencodings.Encoding:
    # The library's own labels lack the encodings of DOS, which banks and wholesalers still use.
    with suppress(LookupError, ValueError):
        codec = codecs.lookup(name)
        if codec.name.startswith(_CHARACTER_SETS):
            return webencodings.Encoding(name, codec)
    if (
        name.isascii()
        and (encoding := webencodings.lookup(name))
        and encoding.codec_info.name.startswith(_CHARACTER_SETS)
    ):
        return encoding
    raise Malformed("file.encoding-name", f"{name[:40]!r} is not a text encoding. Use a name such as windows-1252.")


def _decode_strictly(data: bytes, name: str) -> str | None:
    """Return None if the bytes are invalid in this encoding, or give control characters that no text contains."""
    try:
        text = str(webencodings.decode(data, _find_encoding(name), "strict")[0])
    except UnicodeError:
        return None
    has_controls = "\x00" in text if name == UTF8 else _CONTROL.search(text)
    return None if has_controls else text


def _list_previews(data: bytes) -> list[EncodingPreview]:
    """Return one preview for each different text that the offered encodings give."""
    names = dict[bytes, list[str]]()
    excerpts = dict[bytes, list[str]]()
    for name in _OFFERED_WITH_ZEROS if b"\x00" in data else _OFFERED:
        text = _decode_strictly(data, name)
        # Many short binary files are valid UTF-16.
        if text is None or (name in _OFFERED_WITH_ZEROS and not (text[:1].isascii() or "\n" in text)):
            continue
        digest = sha256(text.encode()).digest()
        names.setdefault(digest, []).append(name)
        excerpts[digest] = list(islice(_find_excerpts(text), _MAX_EXCERPTS)) or text[:60].splitlines()
    return [
        EncodingPreview(",".join(names[digest]), _join_excerpts(own, names[digest][0], excerpts.values()))
        for digest, own in excerpts.items()
    ]


def _find_excerpts(text: str) -> Iterator[str]:
    """Yield the parts of lines around the characters that are not ASCII."""
    for match in _NOT_ASCII.finditer(text):
        before = text[max(0, match.start() - _LEAD_LENGTH) : match.start()]
        yield _LINE_END.split(before)[-1] + match[0]


def _join_excerpts(own: Sequence[str], name: str, rivals: Iterable[Sequence[str]]) -> str:
    """Join the first excerpt, and the first that differs from each rival. Headings often read alike in several.

    If the file mixes UTF-8 with the encoding `name`, an excerpt shows how that part would be garbled.
    """
    garbled = (index for index, one in enumerate(own) if decode_unicode(one.encode(name, "replace")) is not None)
    shown = {0, next(garbled, 0)}
    for rival in rivals:
        differing = (index for index, (one, other) in enumerate(zip(own, rival, strict=False)) if one != other)
        shown.add(next(differing, 0))
    words = " … ".join(own[index] for index in sorted(shown)).split()
    return replace_unprintable(" ".join(words), "\ufffd")
