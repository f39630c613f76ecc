"""An exhaustive search of the tellers' agreement, on the real classes. `docs/testing.md` lists its shortcuts."""
