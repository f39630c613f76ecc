"""Tests that secrets on Windows are kept only where other users have no access."""

import ctypes
from pathlib import Path

import pytest

from folkmoot.engine.home.config import Config, load_config
from folkmoot.errors import Refused
from folkmoot.support import private_files
from folkmoot.support.system.windows import security
from folkmoot.support.system.windows_permissions import get_own_account, list_other_accounts


def share_with_everyone(path: Path, rights: str) -> None:
    rules, descriptor = f"D:P(A;OICI;FA;;;{get_own_account()})(A;OICI;{rights};;;WD)", ctypes.c_void_p()
    assert security.ConvertStringSecurityDescriptorToSecurityDescriptorW(rules, 1, ctypes.byref(descriptor), None)
    assert security.SetFileSecurityW(str(path), 4, descriptor)  # DACL_SECURITY_INFORMATION


@pytest.mark.parametrize("rights", ["FR", "FW"])
def test_a_shared_home_is_refused_but_a_new_one_in_it_is_private(tmp_path: Path, rights: str) -> None:
    share_with_everyone(tmp_path, rights)
    with pytest.raises(Refused, match=r"type: icacls .* /remove:g \*S-1-1-0$"):
        load_config(tmp_path)
    with pytest.raises(Refused, match="Other users"):
        Config(tmp_path).prepare()
    load_config(tmp_path / "home").prepare()
    assert list_other_accounts(tmp_path / "home") == []


def test_a_shared_secret_in_a_private_home_is_refused(tmp_path: Path) -> None:
    token = tmp_path / "home" / "token"
    private_files.write(token, b"secret\r\n\n\x1a")
    assert private_files.read(token) == b"secret\r\n\n\x1a"
    share_with_everyone(token, "FR")
    with pytest.raises(Refused, match="Other users"):
        private_files.read(token)


def test_a_home_on_a_missing_drive_is_refused() -> None:
    with pytest.raises(Refused, match="cannot be created"):
        Config(Path("Q:/folkmoot")).prepare()


def test_an_abandoned_copy_is_deleted(tmp_path: Path) -> None:
    private_files.write(tmp_path / ".folkmoot-part-1" / "folkmoot.db", b"erased words")
    private_files.remove_abandoned_folders(tmp_path)
    assert list(tmp_path.iterdir()) == []
