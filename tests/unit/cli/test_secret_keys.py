"""Commands sign with people's keys, and never send them to the node."""

from http.client import HTTPConnection

from folkmoot.engine.home.keystore import Keystore
from tests.support.files.recovery_words import reveals_key
from tests.support.nodes.homes import PASSPHRASE, run_in_thread


def test_commands_send_no_secret_key(tmp_path, monkeypatch):
    sent, send = bytearray(), HTTPConnection.send

    def record(connection, data):
        sent.extend(data)
        send(connection, data)

    monkeypatch.setattr(HTTPConnection, "send", record)
    with run_in_thread(tmp_path / "home") as node:
        node.home.person("ana")
        node.home.sign("council", "found", "--name", "Mill")
        node.home.sign("propose", "A bench", "--text", "Of larch.")
        secrets = Keystore(node.home.config.keys_dir).unlock("ana", PASSPHRASE.encode())
    assert reveals_key(sent, secrets.person), "the same search finds the public key"
    assert not reveals_key(sent, secrets.person_seed)
    assert not reveals_key(sent, secrets.device_seed)
