"""An old offline assent against a later withdrawal, in the terminal."""

import shutil

import pytest

from folkmoot.cli.actions.motions import motions
from tests.support.nodes.homes import PASSPHRASE, Home, run_in_thread

WARNING = "even if you withdraw or answer differently"
ASKED = "You also answered on another device. For now, your agreement counts."


@pytest.mark.slow
def test_offline_assent_is_warned_of_and_then_asked_about_or_reported(tmp_path, monkeypatch):
    names = ("ana", "ben", "cyd", "dov")
    with run_in_thread(tmp_path / "home") as running:
        home = running.home
        for name in names:
            home.person(name)
        home.moot("council", "found", "--name", "Mill", *names, passphrase="\n".join([PASSPHRASE] * 4))
        for title in ("Bench", "Stove"):
            home.sign("--as", "ana", "propose", title, "--text", "Soon.")
            home.sign("--as", "ana", "assent", title)
    laptop = Home(shutil.copytree(home.path, tmp_path / "laptop"))
    for title in ("Bench", "Stove"):
        assert WARNING in laptop.sign("--as", "ben", "assent", title, "--offline", str(tmp_path / title)).err
    with run_in_thread(home.path):

        def read(*words):
            return " ".join(home.moot("--as", "ben", *words).out.split())

        for title in ("Bench", "Stove"):
            assert WARNING not in home.sign("--as", "ben", "assent", title).err
            home.sign("--as", "ben", "assent", title, "--withdraw")
        home.sign("--as", "cyd", "assent", "Stove")
        # Within one epoch, the ids could decide which of his answers stands.
        home.sign("--as", "ana", "propose", "Well", "--text", "Now.")
        for name, *options in (["ana"], ["cyd"], ["dov", "--wait"]):
            home.sign("--as", name, "assent", "Well", *options)
        for title in ("Bench", "Stove"):
            assert home.moot("submit", str(tmp_path / title)).code == 0
        assert ASKED in read()
        assert "This was decided with your agreement. Your withdrawal did not stop it." in read()
        shown = read("show", "Bench")
        assert ASKED in shown
        home.sign("--as", "ben", *shown.partition("To withdraw: moot ")[2].split()[:3])
        assert ASKED not in read() + read("show", "Bench")

        def withdraw_and_wait(signer, motion, seconds, wait=motions.wait_for_decision):
            motions.withdraw_from_motion(signer, motion)
            return wait(signer, motion, seconds)

        monkeypatch.setattr(motions, "wait_for_decision", withdraw_and_wait)
        home.moot("--as", "ben", "assent", "Bench", "--wait", "--seconds", "0.1", passphrase=PASSPHRASE)
        (motion,) = home.moot("show", "Bench", "--json").json["motions"]
        assert motion["yes"] == 1, "the waiting command agreed again"
