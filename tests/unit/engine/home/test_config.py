"""Tests of a node's data folder, its paths and its settings."""

import os
import stat
from pathlib import Path

import pytest

from folkmoot.engine.home import config
from folkmoot.engine.home.config import Settings
from folkmoot.errors import Refused


@pytest.fixture(autouse=True)
def nobody(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    """Keep every test away from the data folder of the person who runs the tests."""
    monkeypatch.setenv("XDG_DATA_HOME", str(tmp_path / "data"))
    monkeypatch.setenv("HOME", str(tmp_path))
    monkeypatch.delenv("MOOT_HOME", raising=False)


def test_home_comes_from_the_argument_then_the_environment_then_the_default(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    assert config.load_config().home == tmp_path / "data" / "folkmoot"
    monkeypatch.setenv("MOOT_HOME", str(tmp_path / "hall"))
    assert config.load_config().home == tmp_path / "hall"
    assert config.load_config(tmp_path / "mine").home == tmp_path / "mine"
    monkeypatch.setenv("MOOT_HOME", "")
    assert config.load_config().home == tmp_path / "data" / "folkmoot"


def test_relative_home_is_made_absolute(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("MOOT_HOME", "hall")
    assert config.load_config().home == tmp_path / "hall"


def test_all_data_is_in_the_home_and_loading_creates_nothing(tmp_path: Path) -> None:
    loaded = config.load_config(tmp_path / "hall")
    paths = [
        loaded.keys_dir,
        loaded.node_key_path,
        loaded.database_path,
        loaded.token_path,
        loaded.run_path,
        loaded.log_path,
        loaded.settings_path,
    ]
    assert {path.parent for path in paths} == {loaded.home}
    assert len(set(paths)) == len(paths)
    assert not loaded.home.exists()


def test_home_is_created_with_owner_only_permissions(tmp_path: Path) -> None:
    config.load_config(tmp_path / "deep" / "hall").prepare()
    for path in (tmp_path / "deep", tmp_path / "deep" / "hall"):
        assert stat.S_IMODE(path.stat().st_mode) == 0o700
    config.load_config(tmp_path / "deep" / "hall").prepare()


def test_a_home_that_cannot_be_made_is_refused(tmp_path: Path) -> None:
    (tmp_path / "file").write_text("a file")
    with pytest.raises(Refused, match="Set MOOT_HOME to a folder that you can write to"):
        config.load_config(tmp_path / "file" / "hall").prepare()


def test_a_home_that_is_a_file_is_refused(tmp_path: Path) -> None:
    (tmp_path / "hall").write_text("a file")
    with pytest.raises(Refused, match=r"hall is a file\. Set MOOT_HOME to a folder\."):
        config.load_config(tmp_path / "hall")


@pytest.mark.skipif(bool(os.geteuid()), reason="only root may become another user")
def test_a_home_in_another_users_folder_is_refused(tmp_path: Path) -> None:
    (tmp_path / "hers").mkdir(mode=0o700)
    os.seteuid(65534)
    try:
        with pytest.raises(Refused, match="You cannot access"):
            config.load_config(tmp_path / "hers" / "hall")
    finally:
        os.seteuid(0)


def test_a_home_that_cannot_be_looked_up_is_refused(tmp_path: Path) -> None:
    (tmp_path / "loop").symlink_to("loop")
    with pytest.raises(Refused, match="Set MOOT_HOME to another folder"):
        config.load_config(tmp_path / "loop")


def test_without_a_file_settings_are_the_defaults(tmp_path: Path) -> None:
    assert config.load_config(tmp_path).settings == Settings()


def test_settings_are_read(tmp_path: Path) -> None:
    (tmp_path / "settings.toml").write_text('listen = ["/ip4/127.0.0.1/tcp/0"]\nmdns = false\napi_port = 0\n')
    settings = config.load_config(tmp_path).settings
    assert settings == Settings(listen=("/ip4/127.0.0.1/tcp/0",), mdns=False, api_port=0)


@pytest.mark.parametrize(
    ("text", "says"),
    [
        ("api_port = ", 'is not TOML: Invalid value (at end of document). A line looks like: log_level = "info"'),
        (
            "api_prot = 1",
            "contains 'api_prot', which is not a setting. The settings are: listen, announce, peers, mdns, api_port",
        ),
        ('api_port = "x"', "is wrong: api_port must be a number from 0 to 65535. Correct that line"),
        ("api_port = 65536", "is wrong: api_port must be a number from 0 to 65535."),
        ("api_port = -1", "is wrong: api_port must be a number from 0 to 65535."),
        ("examiners = 99", "is wrong: examiners must be a number from 0 to 16."),
        ('mdns = "no"', "is wrong: mdns must be true or false."),
        ('log_level = "INFO"', 'is wrong: log_level must be "debug", "info", "warning" or "error". Correct that line'),
        ('peers = "x"', 'is wrong: peers must be addresses in brackets, such as ["/ip4/192.0.2.7/tcp/4747/p2p/12D3'),
        (
            'listen = ["10.0.0.7:4747"]',
            "looks like /ip4/192.0.2.7/tcp/4001/p2p/12D3KooW...; listen must be addresses in",
        ),
        ('announce = ["hall"]', "is wrong: announce: 'hall' is not a node's address"),
        ('peers = ["/ip4/192.0.2.7/tcp/4747"]', "the peer /ip4/192.0.2.7/tcp/4747 has to end with its PeerId"),
        ('gate = "valley.example"\nrooms = 10001', "is wrong: rooms must be a number from 0 to 10000."),
        ("rooms = 5", "is wrong: with rooms, gate must be a name without a port"),
        (
            'gate = "valley.example"\nrooms = 5',
            "is wrong: with rooms, host_name must be the people who run this server",
        ),
        ('host_mail = "ana"', "is wrong: host_mail must be a mail address"),
    ],
)
def test_wrong_settings_are_refused_with_file_and_reason(tmp_path: Path, text: str, says: str) -> None:
    (tmp_path / "settings.toml").write_text(text)
    with pytest.raises(Refused) as refused:
        config.load_config(tmp_path)
    assert refused.value.rule == "settings"
    assert says in str(refused.value)
    assert str(tmp_path / "settings.toml") in str(refused.value)


def test_settings_with_a_bom_and_crlf_are_read(tmp_path: Path) -> None:
    (tmp_path / "settings.toml").write_bytes(b"\xef\xbb\xbfmdns = false\r\napi_port = 0\r\n")
    assert config.load_config(tmp_path).settings == Settings(mdns=False, api_port=0)


def test_every_setting_is_described() -> None:
    assert set(config._VALID_VALUES) == set(Settings.__struct_fields__)


def test_settings_that_are_not_utf8_are_refused(tmp_path: Path) -> None:
    (tmp_path / "settings.toml").write_bytes(b"\xff\xfe")
    with pytest.raises(Refused, match="not UTF-8 text"):
        config.load_config(tmp_path)


def test_settings_that_are_a_folder_are_refused(tmp_path: Path) -> None:
    (tmp_path / "settings.toml").mkdir()
    with pytest.raises(Refused, match="cannot be read"):
        config.load_config(tmp_path)
