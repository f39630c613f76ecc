"""Tests of starting over as the only member of a council: nothing is deleted, and the node gets new keys."""

import os
from contextlib import closing
from pathlib import Path

import pytest

from folkmoot.engine.home.config import load_config
from folkmoot.engine.home.start_record import read_node_key
from folkmoot.engine.storage.store import Store
from tests.support.councils.small_councils import Person
from tests.support.nodes.homes import CHEAP, Keystore
from tests.support.pages.local_browser import STRANGER, run_empty_node
from tests.warm_moot import PreloadedMoot

ANA, BEN = Person("Ana"), Person("Ben")


@pytest.mark.long
def test_starting_over_keeps_the_old_home_and_creates_new_node_keys(
    tmp_path: Path, real_time_moot: PreloadedMoot
) -> None:
    """Only the administrator can start over. The old data folder is kept under another name."""
    with run_empty_node(tmp_path / "home", warm=real_time_moot) as (node, browser):
        config = load_config(node.home)
        first = read_node_key(config.node_key_path)
        Keystore(config.keys_dir, cost=CHEAP).create("ana", b"what ana knows", ANA.seed)
        assert browser.begins(ANA, "Mil Street").status == 200
        assert "Did you start this council" in browser.ask("GET", "/").said
        if not os.geteuid():
            assert browser._replace(user=STRANGER).ask("POST", "/keeper/again", {}).status == 403
        assert browser.ask("POST", "/keeper/again", {}).status == 200
        node.ready()  # Wait for the restart.
        assert "How you will decide" in browser.ask("GET", "/").said
        assert read_node_key(config.home / "before-1/node.key") == first != read_node_key(config.node_key_path)
        assert load_config(node.home).settings.hall_help == "Ana"
        assert Keystore(config.keys_dir).names() == ["ana"]
        assert browser.begins(BEN).status == 200
        with closing(Store(config.home / "before-1/folkmoot.db")) as store:
            assert store.load_fact("hall port") == b"%d" % browser.port
