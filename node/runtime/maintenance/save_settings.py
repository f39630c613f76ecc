"""Change some of a node's settings. Everything else in `settings.toml` stays as it is."""

import json
import re

from node.engine.home.config import Config
from node.support import private_files


def save_settings(config: Config, **values: str | int) -> None:
    """Write these settings, given by name, to `settings.toml` in place of their earlier values."""
    path = config.settings_path
    text = path.read_text("utf-8-sig").rstrip("\n") + "\n" if path.exists() else ""
    for name, value in values.items():
        # Remove the old line, because TOML forbids duplicate keys and the node would not start.
        text = re.sub(rf"""^[ \t]*["']?{name}["']?[ \t]*=.*\n""", "", text, flags=re.MULTILINE)
        text += f"{name} = {json.dumps(value, ensure_ascii=False)}\n"
    private_files.write(path, text.encode())
