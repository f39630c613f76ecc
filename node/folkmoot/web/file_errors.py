"""Refuse an uploaded file, and ask for its encoding if that is the cause. `file_encodings.js` shows the questions."""

from collections.abc import Mapping, Sequence
from typing import Any

from litestar import Response

from folkmoot.formats.i18n.languages import Language
from folkmoot.support.text_decoding import EncodingPreview, UnknownEncoding
from folkmoot_protocol.errors import Malformed


def refuse_file(error: Malformed, message: str, language: Language) -> Response[Any]:
    """Return the response to a single file that cannot be read: `message`, unless a choice of encoding can help."""
    if isinstance(error, UnknownEncoding) and error.previews:
        return ask_for_encodings({0: ("", error.previews)}, language)
    return Response({"rule": error.rule, "message": message}, status_code=400)


def ask_for_encodings(files: Mapping[int, tuple[str, Sequence[EncodingPreview]]], language: Language) -> Response[Any]:
    """Return a refusal with a question for each file.

    files: the key with which the answer comes back -> the file's name, which can be empty, and its previews.
    """
    label = language.gettext("In which line are all letters right?")
    questions = [
        {
            "key": str(key),
            "label": f"{name}: {label}" if name else label,
            "choices": [preview._asdict() for preview in previews],
        }
        for key, (name, previews) in files.items()
    ]
    message = language.gettext(
        "This file is not UTF-8 text, so its letters can be read in several ways. Choose the right line above, and press again. If none is right, save the file as UTF-8."
    )
    return Response({"rule": "file.encoding", "message": message, "questions": questions}, status_code=400)
