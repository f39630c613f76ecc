"""Before a node's first start, the people's keys show whose a backup is."""

import pytest

from folkmoot.engine.home.config import Config
from folkmoot.engine.home.keystore import HashingCost, Keystore
from folkmoot.errors import Refused
from folkmoot.runtime.maintenance.backup import create_backup

PASSPHRASE = b"three plain words"


def make_home(folder, name):
    config = Config(folder)
    config.prepare()
    keystore = Keystore(config.keys_dir, cost=HashingCost(1, 8192))
    keystore.create(name, PASSPHRASE)
    return config, keystore


@pytest.mark.parametrize("name", ["ana", "ben"])
def test_a_backup_does_not_replace_another_persons_key(tmp_path, name):
    file = tmp_path / "folkmoot.backup"
    create_backup(make_home(tmp_path / "first", "ana")[0], file, 1000)
    before = file.read_bytes()
    with pytest.raises(Refused, match="not a backup of this computer"):
        create_backup(make_home(tmp_path / "second", name)[0], file, 2000)
    assert file.read_bytes() == before


def test_a_backup_replaces_its_own_after_a_new_passphrase_and_a_further_key(tmp_path):
    file = tmp_path / "folkmoot.backup"
    config, keystore = make_home(tmp_path / "home", "ana")
    create_backup(config, file, 1000)
    keystore.change_passphrase("ana", PASSPHRASE, b"three other words")
    keystore.create("ben", PASSPHRASE)
    assert create_backup(config, file, 2000).people == ("ana", "ben")
