"""Helpers of `moot` commands: common options, prompts, passphrases, choosing things by name, and formatted output."""
