"""Tests of the data folders that a server gives to the councils that it hosts."""

from pathlib import Path

from folkmoot.engine.home.hosted_room import HostedRoom, HostNotice, load_hosted_room, save_hosted_room


def test_hosted_room_is_saved_and_loaded(tmp_path: Path) -> None:
    assert load_hosted_room(tmp_path) is None
    room = HostedRoom("https://k7fqm2xw9d.valley.example", HostNotice("Valley Federation", "Mill Street 4"), "Spam", 5)
    save_hosted_room(tmp_path, room)
    assert load_hosted_room(tmp_path) == room
