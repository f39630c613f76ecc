"""Change some of a node's settings. Everything else in `settings.toml` stays as it is."""

import tomlkit

from folkmoot.engine.home.config import Config
from folkmoot.support import private_files


def save_settings(config: Config, **values: str | int) -> None:
    """Write these settings, given by name, to `settings.toml` in place of their earlier values."""
    path = config.settings_path
    settings = tomlkit.parse(path.read_text("utf-8-sig") if path.exists() else "")
    settings.update(values)
    private_files.write(path, tomlkit.dumps(settings).encode())
