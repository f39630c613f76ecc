"""The settings of a hosted council, whose members must not reach the other services of its server."""

from pathlib import Path

from folkmoot.engine.home.hosted_room import HostedRoom, HostNotice
from folkmoot.runtime.hosting.room_process import load_room_config


def test_a_hosted_council_has_no_chat_server_in_the_network_of_its_host(tmp_path: Path) -> None:
    (tmp_path / "settings.toml").write_text('chat_servers = ["http://chat.home.arpa"]\n')
    room = HostedRoom("https://abcdefghjk.valley.test", HostNotice("Valley"))
    assert load_room_config(tmp_path, room).settings.chat_servers == ()
