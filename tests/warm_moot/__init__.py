"""A preloaded `moot` for tests, which forks for each command and uses a clock that can be moved forward."""

from tests.warm_moot.launcher import Command, PreloadedMoot, start_preloaded_moot

__all__ = ["Command", "PreloadedMoot", "start_preloaded_moot"]
