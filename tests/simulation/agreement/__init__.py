"""An exhaustive search of the tellers' agreement, on the real classes. `README.md` lists its shortcuts."""
