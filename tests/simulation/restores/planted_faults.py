"""Faults that are planted in the real commands, to show that the laws find them. Each lasts for a `with` block."""

from functools import partial
from unittest.mock import patch

_PACKAGE = "folkmoot.runtime.maintenance"

FAULTS = {
    # As in 0.4.0, a backup replaces one that has more.
    "no comparison": partial(patch, f"{_PACKAGE}.backup.list_losses", return_value=()),
    # As in 0.4.0, a host's backup believes the folders instead of the list.
    "lost is deleted": partial(patch, f"{_PACKAGE}.host_backup.load_rooms", return_value={}),
    "no expiry": partial(patch, f"{_PACKAGE}.host_backup.expire_files", return_value=[]),
    "older list": partial(patch, f"{_PACKAGE}.merge_databases.find_newer_facts", return_value={}),
}
