"""Tests of pausing the garbage collection: none happens during the pause, and afterwards the settings are as before."""

import gc

import pytest

from folkmoot.support.gc_pause import paused_gc


def test_gc_is_disabled_until_the_outermost_pause_ends() -> None:
    assert gc.isenabled()
    with paused_gc():
        assert not gc.isenabled()
        with paused_gc():
            assert not gc.isenabled()
        assert not gc.isenabled()
    assert gc.isenabled()


def test_gc_is_enabled_again_after_an_exception() -> None:
    with pytest.raises(ZeroDivisionError), paused_gc():
        raise ZeroDivisionError
    assert gc.isenabled()
