"""The only script that is written into pages. It keeps them from taking input before their other scripts are ready."""

from base64 import b64encode
from hashlib import sha256
from pathlib import Path
from typing import Final

from folkmoot.support.own_files import read_own_text
from folkmoot.web.server.script_bundle import shrink_script

INPUT_LOCK: Final = shrink_script(read_own_text(Path(__file__).parents[1] / "static/frame/input_lock.js"))
INPUT_LOCK_HASH: Final = f"'sha256-{b64encode(sha256(INPUT_LOCK.encode()).digest()).decode()}'"
"""The source by which a content security policy allows that script."""
