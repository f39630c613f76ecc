"""Tests of secret keys on disk: encrypted, complete, private, and never lost by a mistake."""

import hashlib
import json
import os
import stat
import threading
import unicodedata
from collections.abc import Callable
from pathlib import Path

import pytest
from hypothesis import given
from hypothesis import strategies as st

from folkmoot.engine.home import kernel_keyring, recovery_words
from folkmoot.engine.home.keystore import INTERACTIVE_COST, HashingCost, Keystore, NodeKeys, Secrets
from folkmoot.errors import Refused
from folkmoot.support import private_files
from folkmoot_protocol.ids import format_did_key, format_operation_id
from folkmoot_protocol.keys import derive_public_key
from tests.support.files.recovery_words import RIGHT, SEED, WRONG
from tests.support.harness.table_tests import for_each_row
from tests.support.nodes.homes import PASSPHRASE, Home

CHEAP = HashingCost(1, 8192)
"""Fast hashing, so that tests do not wait. It is stored in the files that are encrypted with it."""


def make_entropy(seed: bytes = b"") -> Callable[[int], bytes]:
    """Return a stand-in for the system's randomness: its bytes differ at each call, but are the same
    for each `seed`.
    """
    count = 0

    def entropy(size: int) -> bytes:
        nonlocal count
        count += 1
        return hashlib.shake_256(seed + count.to_bytes(8, "big")).digest(size)

    return entropy


@pytest.fixture
def keystore(tmp_path: Path) -> Keystore:
    return Keystore(tmp_path / "hall" / "people", cost=CHEAP, entropy=make_entropy())


def read_files(keystore: Keystore) -> dict[str, bytes]:
    return {path.name: path.read_bytes() for path in keystore.directory.iterdir()}


def test_unlock_returns_the_created_seeds(keystore: Keystore) -> None:
    made = keystore.create("ana", b"long words")
    assert keystore.unlock("ana", b"long words") == made
    assert made.person_seed != made.device_seed


def test_public_keys_are_readable_without_a_passphrase(keystore: Keystore) -> None:
    made = keystore.create("ana", b"long words")
    person = keystore.person("ana")
    assert person.person == format_did_key(derive_public_key(made.person_seed))
    assert person.device == format_did_key(derive_public_key(made.device_seed))
    assert keystore.people() == [person]
    # Another person's damaged file does not lock her out of her own.
    (keystore.directory / "zoe.key").write_text("garbage")
    (keystore.directory / "zoe.key").chmod(0o600)
    assert keystore.people() == [person]
    assert [trouble.rule for trouble in keystore.list_problems()] == ["key-damaged"]


def test_several_people_share_a_home_and_each_has_her_own_passphrase(keystore: Keystore) -> None:
    made = {name: keystore.create(name, name.encode()) for name in ("zoë", "ana", "ben")}
    assert keystore.names() == ["ana", "ben", "zoë"]
    assert {name: keystore.unlock(name, name.encode()) for name in made} == made
    with pytest.raises(Refused, match="Wrong passphrase for ana"):
        keystore.unlock("ana", b"ben")


def test_wrong_passphrase_is_refused_and_changes_no_file(keystore: Keystore) -> None:
    keystore.create("ana", b"long words")
    before = read_files(keystore)
    with pytest.raises(Refused) as refused:
        keystore.unlock("ana", b"long wrods")
    assert refused.value.rule == "wrong-passphrase"
    assert str(refused.value).startswith("Wrong passphrase for ana. Try again, or ")
    assert str(refused.value).endswith("moot key import NEWNAME")
    with pytest.raises(Refused):
        keystore.change_passphrase("ana", b"long wrods", b"new")
    assert read_files(keystore) == before


def test_a_new_passphrase_opens_and_the_old_one_no_longer_does(keystore: Keystore) -> None:
    made = keystore.create("ana", b"old")
    before = read_files(keystore)
    keystore.change_passphrase("ana", b"old", b"new")
    assert keystore.unlock("ana", b"new") == made
    with pytest.raises(Refused, match="Wrong passphrase for ana"):
        keystore.unlock("ana", b"old")
    after = read_files(keystore)
    assert after.keys() == before.keys() == {"ana.key"}
    assert json.loads(after["ana.key"])["kdf"]["salt"] != json.loads(before["ana.key"])["kdf"]["salt"]


def test_a_name_in_use_cannot_be_given_to_another_key(keystore: Keystore) -> None:
    made = keystore.create("ana", b"first")
    for name in ("ana", "Ana", "ANA"):
        with pytest.raises(Refused, match="There is already a key called 'ana' here"):
            keystore.create(name, b"second")
    assert keystore.unlock("ana", b"first") == made


def test_one_of_two_simultaneous_users_of_a_name_gets_it(keystore: Keystore) -> None:
    barrier = threading.Barrier(2)
    outcomes: dict[bytes, Secrets | str] = {}

    def create_key(passphrase: bytes) -> None:
        # Each thread has its own keystore, and both check the name before either has written.
        def wait_then_random(size: int) -> bytes:
            if size == 16:
                barrier.wait()
            return os.urandom(size)

        try:
            outcomes[passphrase] = Keystore(keystore.directory, cost=CHEAP, entropy=wait_then_random).create(
                "ana", passphrase
            )
        except Refused as refused:
            outcomes[passphrase] = refused.rule

    threads = [threading.Thread(target=create_key, args=(passphrase,)) for passphrase in (b"one", b"two")]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    lost = [passphrase for passphrase, outcome in outcomes.items() if outcome == "key-exists"]
    (won,) = outcomes.keys() - set(lost)
    assert len(lost) == 1
    assert keystore.unlock("ana", won) == outcomes[won]
    assert list(read_files(keystore)) == ["ana.key"]


@pytest.mark.parametrize("name", ["नीना", "สุดา", "மீனா", "မမ", "סָרָה", "Zoë", "李雷", "ana-2.old"])
def test_name_of_any_script_is_accepted(keystore: Keystore, name: str) -> None:
    made = keystore.create(name, b"words")
    assert keystore.names() == [unicodedata.normalize("NFC", name)]
    assert keystore.unlock(name, b"words") == made


@pytest.mark.parametrize(
    "name", ["", ".", "..", "../ana", "a/b", "-ana", ".ana", "a b", "a\0b", "a" * 33, "a\n", "\u093e", "a\u200bb"]
)
def test_invalid_key_name_is_refused(keystore: Keystore, name: str) -> None:
    with pytest.raises(Refused) as refused:
        keystore.create(name, b"words")
    assert refused.value.rule == "key-name"
    assert not keystore.directory.exists()


def test_key_name_is_unicode_normalised(keystore: Keystore) -> None:
    keystore.create("zoe\u0308", b"words")
    assert keystore.names() == ["zoë"]
    assert keystore.unlock("zoe\u0308", b"words") == keystore.unlock("zoë", b"words")


def test_pick_name_returns_the_only_or_the_named_key(keystore: Keystore) -> None:
    with pytest.raises(Refused, match=r"No one has a key here yet\. .*moot key import NAME.*moot key new NAME"):
        keystore.pick_name()
    keystore.create("ana", b"words")
    assert keystore.pick_name() == "ana"
    keystore.create("ben", b"words")
    assert keystore.pick_name("ben") == "ben"
    with pytest.raises(Refused, match=r"This computer has keys of ana and ben"):
        keystore.pick_name()
    with pytest.raises(Refused, match=r"There is no key called 'eve' here\. There are: ana, ben\."):
        keystore.pick_name("eve")


def test_files_and_folders_have_owner_only_permissions(keystore: Keystore) -> None:
    old = os.umask(0)
    try:
        keystore.create("ana", b"words")
        keystore.change_passphrase("ana", b"words", b"words")
    finally:
        os.umask(old)
    assert stat.S_IMODE((keystore.directory / "ana.key").stat().st_mode) == 0o600
    assert stat.S_IMODE(keystore.directory.stat().st_mode) == 0o700
    assert stat.S_IMODE(keystore.directory.parent.stat().st_mode) == 0o700


@pytest.mark.parametrize("mode", [0o640, 0o604, 0o620, 0o602, 0o644])
def test_key_that_others_can_access_is_refused_with_a_fix(keystore: Keystore, mode: int) -> None:
    made = keystore.create("ana", b"words")
    path = keystore.directory / "ana.key"
    path.chmod(mode)
    with pytest.raises(Refused, match=f"To fix this, type: chmod 600 {path}"):
        keystore.unlock("ana", b"words")
    path.chmod(0o600)
    assert keystore.unlock("ana", b"words") == made


def test_a_folder_that_anyone_can_write_to_is_refused(keystore: Keystore) -> None:
    keystore.create("ana", b"words")
    keystore.directory.chmod(0o777)
    with pytest.raises(Refused, match=f"To fix this, type: chmod 700 {keystore.directory}"):
        keystore.unlock("ana", b"words")
    keystore.directory.chmod(0o1777)
    keystore.unlock("ana", b"words")


def test_nothing_secret_is_in_the_file_or_in_what_is_printed(keystore: Keystore) -> None:
    made = keystore.create("ana", b"long words")
    (content,) = read_files(keystore).values()
    for secret in (made.person_seed, made.device_seed, b"long words"):
        assert secret not in content
        assert secret.hex().encode() not in content
    assert repr(made) == "Secrets()"


def test_the_default_hashing_cost_is_libsodiums_interactive_one_and_is_stored(tmp_path: Path) -> None:
    assert HashingCost(2, 64 * 1024 * 1024) == INTERACTIVE_COST
    Keystore(tmp_path).create("ana", b"words")
    kdf = json.loads((tmp_path / "ana.key").read_bytes())["kdf"]
    assert (kdf["name"], kdf["passes"], kdf["memory"]) == ("argon2id", INTERACTIVE_COST.passes, INTERACTIVE_COST.memory)


def test_a_key_file_is_opened_at_its_own_cost_and_sealed_again_at_the_keystores(keystore: Keystore) -> None:
    made = keystore.create("ana", b"words")
    costlier = Keystore(keystore.directory, cost=HashingCost(2, 16384))
    assert costlier.unlock("ana", b"words") == made
    costlier.change_passphrase("ana", b"words", b"words")
    assert json.loads(read_files(keystore)["ana.key"])["kdf"]["passes"] == 2
    assert keystore.unlock("ana", b"words") == made


@pytest.mark.parametrize(
    "damage",
    [
        lambda file: b"",
        lambda file: b"[]",
        lambda file: b"\xff",
        lambda file: json.dumps(file)[:-9].encode(),
        lambda file: json.dumps({**file, "version": 2}).encode(),
        lambda file: json.dumps({**file, "more": 1}).encode(),
        lambda file: json.dumps({**file, "box": "AAAA"}).encode(),
        lambda file: json.dumps({**file, "person": file["device"]}).encode(),
        lambda file: json.dumps({**file, "device": file["person"]}).encode(),
        lambda file: json.dumps({**file, "kdf": {**file["kdf"], "name": "md5"}}).encode(),
        lambda file: json.dumps({**file, "kdf": {**file["kdf"], "salt": "AAAA"}}).encode(),
        lambda file: json.dumps({**file, "kdf": {**file["kdf"], "passes": 0}}).encode(),
        lambda file: json.dumps({**file, "kdf": {**file["kdf"], "passes": 1 << 40}}).encode(),
        lambda file: json.dumps({**file, "kdf": {**file["kdf"], "memory": 1 << 50}}).encode(),
        lambda file: json.dumps({**file, "kdf": {**file["kdf"], "memory": 1}}).encode(),
    ],
)
def test_a_damaged_file_is_distinguished_from_a_wrong_passphrase_and_kept(
    keystore: Keystore, damage: Callable[[dict[str, object]], bytes]
) -> None:
    keystore.create("ana", b"words")
    path = keystore.directory / "ana.key"
    damaged = damage(json.loads(path.read_bytes()))
    path.write_bytes(damaged)
    with pytest.raises(Refused) as refused:
        keystore.unlock("ana", b"words")
    assert refused.value.rule == "key-damaged"
    assert str(path) in str(refused.value)
    assert "moot restore FILE" in str(refused.value)
    assert path.read_bytes() == damaged


def test_a_write_that_fails_leaves_the_old_file_and_no_other(
    keystore: Keystore, monkeypatch: pytest.MonkeyPatch
) -> None:
    made = keystore.create("ana", b"old")

    def full(_: int) -> None:
        raise OSError(28, "No space left on device")

    monkeypatch.setattr(os, "fsync", full)
    with pytest.raises(Refused, match=r"cannot be written \(No space left on device\)\. Nothing was changed"):
        keystore.change_passphrase("ana", b"old", b"new")
    with pytest.raises(Refused, match="No space left"):
        keystore.create("ben", b"words")
    monkeypatch.undo()
    assert list(read_files(keystore)) == ["ana.key"]
    assert keystore.unlock("ana", b"old") == made


def test_key_file_is_synced_before_it_gets_its_final_name(keystore: Keystore, monkeypatch: pytest.MonkeyPatch) -> None:
    seen = []
    real = os.fsync

    def watched(descriptor: int) -> None:
        seen.append((stat.S_ISDIR(os.fstat(descriptor).st_mode), (keystore.directory / "ana.key").exists()))
        real(descriptor)

    monkeypatch.setattr(os, "fsync", watched)
    keystore.create("ana", b"words")
    assert seen == [(False, False), (True, True)]


def test_a_folder_that_cannot_be_made_is_refused(tmp_path: Path) -> None:
    (tmp_path / "hall").write_text("a file")
    with pytest.raises(Refused, match="Set MOOT_HOME to a folder that you can write to"):
        Keystore(tmp_path / "hall" / "people", cost=CHEAP).create("ana", b"words")


def test_a_person_key_is_restored_from_its_recovery_words_on_a_new_device(keystore: Keystore, tmp_path: Path) -> None:
    old = keystore.create("ana", b"words")
    paper = recovery_words.seed_to_words(old.person_seed)
    new = Keystore(tmp_path / "other", cost=CHEAP, entropy=make_entropy(b"other")).create(
        "ana", b"x", recovery_words.words_to_seed(paper)
    )
    assert new.person_seed == old.person_seed
    assert new.device_seed != old.device_seed


@given(seed=st.binary(min_size=32, max_size=32), language=st.sampled_from(recovery_words.LANGUAGES))
def test_recovery_words_in_every_language_restore_the_seed(seed: bytes, language: str) -> None:
    paper = recovery_words.seed_to_words(seed, language)
    assert len(paper.split()) == recovery_words.WORD_COUNT
    assert recovery_words.words_to_seed(f"  {paper}\n") == recovery_words.words_to_seed(paper, language) == seed


def test_recovery_words_match_bip_39() -> None:
    # These words are from the test vectors of BIP 39: 32 bytes of 0x7f.
    paper = (
        "legal winner thank year wave sausage worth useful legal winner thank year wave sausage worth useful "
        "legal winner thank year wave sausage worth title"
    )
    assert recovery_words.seed_to_words(b"\x7f" * 32) == paper
    assert recovery_words.words_to_seed(paper.upper()) == b"\x7f" * 32


@for_each_row("typed", RIGHT.values())
def test_recovery_words_are_accepted_as_people_write_them(typed: str) -> None:
    assert recovery_words.words_to_seed(typed) == SEED


@pytest.mark.slow
@pytest.mark.parametrize(("typed", "named"), WRONG.items())
def test_a_typing_error_is_reported_with_the_likely_word(typed: str, named: tuple[str, ...]) -> None:
    with pytest.raises(Refused) as refused:
        recovery_words.words_to_seed(typed)
    assert [part for part in named if part not in str(refused.value)] == []


@pytest.mark.slow
def test_one_wrong_letter_that_makes_another_word_is_found() -> None:
    paper = (
        "legal winner thank year wave sausage worth useful " * 2 + "legal winner thank year wave sausage worth title"
    )
    with pytest.raises(Refused, match="Is word 7 'worth', and not 'north'"):
        recovery_words.words_to_seed(paper.replace("worth", "north", 1))


@pytest.mark.slow
def test_errors_in_recovery_words_are_distinguished() -> None:
    paper = recovery_words.seed_to_words(bytes(range(32))).split()
    with pytest.raises(Refused, match="A key has 24 recovery words, but you entered 23"):
        recovery_words.words_to_seed(" ".join(paper[:-1]))
    with pytest.raises(Refused, match="Word 3, 'moott', is not in the word list"):
        recovery_words.words_to_seed(" ".join([*paper[:2], "moott", *paper[3:]]))
    with pytest.raises(Refused, match="one is wrong, or two are swapped"):
        recovery_words.words_to_seed(" ".join([paper[1], paper[0], *paper[2:]]))


def test_words_valid_in_two_languages_require_a_language() -> None:
    # These words were found by search: they are in the English and French lists, with a valid checksum in both.
    paper = (
        "abandon amateur angle animal aspect badge bicycle bonus brave canal capable caution "
        "civil client concert correct coyote crucial cruel cycle danger animal cruel humble"
    )
    with pytest.raises(Refused, match="Choose one with --language"):
        recovery_words.words_to_seed(paper)
    assert recovery_words.seed_to_words(recovery_words.words_to_seed(paper, "english"), "english") == paper
    assert recovery_words.seed_to_words(recovery_words.words_to_seed(paper, "french"), "french") == paper


def test_a_language_without_a_list_is_refused() -> None:
    with pytest.raises(Refused, match=r"There is no word list in 'klingon'\. Choose one of: chinese_simplified"):
        recovery_words.seed_to_words(bytes(32), "klingon")


def test_a_node_keeps_its_keys(tmp_path: Path) -> None:
    path = tmp_path / "hall" / "node.key"
    made = NodeKeys.load_or_create(path)
    assert NodeKeys.load_or_create(path) == made
    assert len({made.host_seed, made.teller_seed}) == 2
    assert stat.S_IMODE(path.stat().st_mode) == 0o600
    assert repr(made) == "NodeKeys()"


def test_two_nodes_that_start_at_once_use_the_same_keys(tmp_path: Path) -> None:
    path = tmp_path / "node.key"
    first: list[NodeKeys] = []

    def slow(size: int) -> bytes:
        if not first:
            first.append(NodeKeys.load_or_create(path))
        return b"\0" * size

    assert NodeKeys.load_or_create(path, entropy=slow) == first[0]


@pytest.mark.parametrize("content", [b"", b"{}", b'{"host_seed": "AAAA", "teller_seed": "AAAA"}'])
def test_damaged_node_keys_are_kept_and_refused(tmp_path: Path, content: bytes) -> None:
    path = tmp_path / "node.key"
    private_files.write(path, content)
    with pytest.raises(Refused, match=r"node\.key is damaged"):
        NodeKeys.load_or_create(path)
    assert path.read_bytes() == content


def test_node_keys_that_others_can_read_are_refused(tmp_path: Path) -> None:
    path = tmp_path / "node.key"
    NodeKeys.load_or_create(path)
    path.chmod(0o644)
    with pytest.raises(Refused, match="chmod 600"):
        NodeKeys.load_or_create(path)


def test_delegate_seeds_differ_by_council_and_from_the_persons_other_keys(tmp_path: Path) -> None:
    made = Secrets(bytes(32), bytes([1] * 32))
    mill, valley = bytes([2] * 32), bytes([3] * 32)
    seeds = {made.delegate_seed(*place, number) for place in ((mill, valley), (valley, mill)) for number in (0, 1)}
    assert len(seeds | {made.person_seed, made.device_seed}) == 6
    # Another device of the same person derives the same seed.
    assert Secrets(made.person_seed, bytes(32)).delegate_seed(mill, valley, 0) == made.delegate_seed(mill, valley, 0)


@pytest.mark.skipif(
    not kernel_keyring.store_secret("folkmoot:test", b"x", 1),
    reason="this system has no keyring that can lock keys again",
)
def test_an_unlocked_key_signs_without_a_passphrase(tmp_path: Path) -> None:
    home = Home(tmp_path / "home")
    home.person("ana")
    keystore = Keystore(home.config.keys_dir, cost=CHEAP)
    wrong = home.moot("key", "unlock", passphrase="something else")
    assert (wrong.code, keystore.find_unlocked("ana")) == (1, None)
    done = home.moot("key", "unlock", "--for", "1h", passphrase=PASSPHRASE)
    assert done.out == "ana can sign without a passphrase for 1 hour. To stop this earlier: moot key lock\n"
    assert home.moot("device", "offer", format_operation_id(bytes(32)), "--no-node").out.startswith("mootdevice1")
    assert keystore.find_unlocked("ana") == keystore.unlock("ana", PASSPHRASE.encode())

    home.moot("key", "lock")
    assert keystore.find_unlocked("ana") is None
    home.moot("key", "unlock", passphrase=PASSPHRASE)
    keystore.change_passphrase("ana", PASSPHRASE.encode(), b"another")
    assert keystore.find_unlocked("ana") is None, "what is kept opened the file of before"
    keystore.lock("ana")


def test_unlocking_for_no_time_or_more_than_a_day_is_refused(tmp_path: Path) -> None:
    home = Home(tmp_path / "home")
    home.person("ana")
    for span in ("0", "2d"):
        assert "for at most one day" in home.moot("key", "unlock", "--for", span, passphrase=PASSPHRASE).err
